/**
 * Limits the time of one command, and of all commands of a log entry or of a pipeline of reads. Time is counted in the steps of scripts, so every
 * replica decides alike. A command is rejected before it begins, and never interrupted.
 *
 * @module
 */
import { type ErrorReply, error } from '../replies/reply.js';
import type { Command, Context } from './command.js';
import { measuredSteps } from './command-costs.js';

/** One command may take these steps, and one more for every few bytes of the data. That is enough to read all data several times. */
const SPARE_COMMAND_STEPS = 16_000_000;
const DATA_BYTES_A_STEP = 8;

const TOO_LONG_AT_ONCE = error(
  'BUSY command not executed: the commands before it have run too long, send it again',
);
const TOO_MUCH_WORK = error('ERR the command would read the same data too many times, name fewer keys');

/**
 * Returns the error of a command for which there is no time. Otherwise returns null, and counts the time that is known in advance.
 *
 * @param isInTransaction a transaction has twice the time, so that it usually ends whole
 */
export function timeRefusal(
  context: Context,
  command: Command,
  args: readonly string[],
  isInTransaction = false,
): ErrorReply | null {
  if (!context.isBounded) return null;
  const steps = measuredSteps(context, command, args);
  if (steps === null) return null;
  if (steps > SPARE_COMMAND_STEPS + context.dataBytes / DATA_BYTES_A_STEP) return TOO_MUCH_WORK;
  const { meter } = context;
  if (meter.isSpent(isInTransaction ? 2 : 1)) return TOO_LONG_AT_ONCE;
  meter.steps += steps;
  return null;
}
