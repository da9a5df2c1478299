/**
 * Bounds the commands that a full store accepts although they can add data. Workers need them to empty a queue. But XREADGROUP creates a
 * consumer for each new name, and SMOVE a set for each member. So beyond the reserve, the store undoes such a command if it has added data.
 *
 * @module
 */
import { DATA_COST_LEVEL, LOGGED_LIMIT_LEVEL } from '../level.ts';
import { DATA_FULL } from '../replies/error-replies.ts';
import type { Reply } from '../replies/reply.ts';
import type { Command, Context } from './command.ts';

/** These commands may exceed the reserve by a quarter of it, so that scripts which have filled the reserve do not stop the workers. */
const WORKERS_SHARE = 1.25;

/** Whether a full store accepts the command although it can add a little. A move between lists adds at most an empty list. */
export const growsIncidentally = ({ growth, traits }: Command, level: number): boolean =>
  growth === 'incidental' || (level >= LOGGED_LIMIT_LEVEL && traits?.includes('moves-element') === true);

/** Returns the size of the data that a call may leave, or null if it has no such bound. */
export function growthCeiling(context: Context, command: Command): number | null {
  const { level, budget } = context;
  if (level < DATA_COST_LEVEL || !growsIncidentally(command, level)) return null;
  return budget.isReserveSpent(level < LOGGED_LIMIT_LEVEL ? 1 : WORKERS_SHARE) ? context.dataBytes : null;
}

/** Returns the reply of a call, or the error that undoes its record. */
export const belowCeiling = (context: Context, ceiling: number | null, reply: Reply): Reply =>
  ceiling !== null && context.dataBytes > ceiling ? DATA_FULL : reply;
