/**
 * How an entry of level 5 used its budget: it rejected single commands, also in the middle of a transaction.
 *
 * @module
 */

import { estimatedWork, workRefusal } from '../execution/charging.ts';
import { type Command, type Context, isGrowing } from '../execution/command.ts';
import { OLD_SCRIPT_LIMITS } from '../limits.ts';
import { type ErrorReply, error } from '../replies/reply.ts';

/** Number of scripts of the greatest length that fit into one entry. */
const SCRIPTS_AT_ONCE = 32;
/** A command of at most this work ran in any case. */
const SHORT_WORK = 256;

const TOO_LONG_AT_ONCE = error(
  'BUSY command not executed: the commands before it have run too long, send it again',
);
const REPLIES_TOO_LARGE = error(
  'OOM command not allowed: the replies to the commands before it are too large, send fewer commands at once',
);

/** Later commands depend on SELECT, and gateways put elements back with the others. */
const RAN_DESPITE_REPLIES = new Set(['lpush', 'rpush', 'zadd', 'select']);

/** Whether the entry has taken `times` its time. */
export const isEntrySpent = ({ budget, entryScriptLimits }: Context, times: number): boolean =>
  budget.meter.totalSteps >=
  times * SCRIPTS_AT_ONCE * Math.max(entryScriptLimits.steps, OLD_SCRIPT_LIMITS.steps);

/** Returns the error of a command that the entry has no room for. Otherwise returns null, and counts the work that is known in advance. */
export function level5Refusal(
  context: Context,
  command: Command,
  args: readonly string[],
  isInTransaction: boolean,
): ErrorReply | null {
  if (!context.isBounded) return null;
  const { budget } = context;
  const { cost, family, name } = command;
  if (budget.hasLargeReplies && family !== 'raft' && !RAN_DESPITE_REPLIES.has(name)) return REPLIES_TOO_LARGE;
  const fullness = cost.amplifies && isGrowing(command, args) ? budget.growthRefusal(isInTransaction) : null;
  if (fullness !== null) return fullness;
  const work = estimatedWork(context, command, args);
  if (work <= SHORT_WORK && cost.wasAlwaysTimed?.(args) !== true) return null;
  const refusal =
    workRefusal(context, work) ?? (isEntrySpent(context, isInTransaction ? 2 : 1) ? TOO_LONG_AT_ONCE : null);
  if (refusal === null) budget.meter.work += work;
  return refusal;
}
