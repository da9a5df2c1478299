/**
 * Bounds the commands that a full store accepts although they can add data. Workers need them to empty a queue. But XREADGROUP creates a
 * consumer for each new name, and SMOVE a set for each member. So beyond the reserve, the store undoes such a command if it has added data.
 *
 * @module
 */
import { DATA_COST_LEVEL } from '../level.js';
import { DATA_FULL } from '../replies/error-replies.js';
import type { Reply } from '../replies/reply.js';
import type { Command, Context } from './command.js';

/** Returns the size of the data that a call may leave, or null if it has no such bound. */
export const growthCeiling = (context: Context, { growth }: Command): number | null =>
  growth === 'incidental' && context.level >= DATA_COST_LEVEL && context.budget.isReserveSpent
    ? context.dataBytes
    : null;

/** Returns the reply of a call, or the error that undoes its record. */
export const belowCeiling = (context: Context, ceiling: number | null, reply: Reply): Reply =>
  ceiling !== null && context.dataBytes > ceiling ? DATA_FULL : reply;
