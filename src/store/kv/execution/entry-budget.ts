/**
 * Limits the memory that one log entry can take: the data that it adds, and the replies that it holds.
 *
 * A gateway checks the data limit before it proposes a command. That is enough for a command that stores its arguments, but a short command can also
 * create megabytes. So each replica checks such commands again when it applies them. The decision depends only on the batch header and on the counted
 * size of the data, which are the same on every replica.
 *
 * @module
 */
import { type DataLimit, NO_DATA_LIMIT } from '../limits.js';
import { DATA_FULL } from '../replies/error-replies.js';
import { type ErrorReply, error, type Reply, replyOverhead, replySize } from '../replies/reply.js';

const MIB = 1024 * 1024;
/** Data that one entry may add if the store has no data limit. */
const UNLIMITED_GROWTH_BYTES = 512 * MIB;
/** A script or transaction that has begun to write may exceed the limit by a quarter, and at least by this much, so that it usually ends whole. */
const MIN_RESERVE_BYTES = 16 * MIB;
/** Size by which the replies of an entry, or the values that one command looks up, may exceed the size of the data. */
const SPARE_REPLY_BYTES = 128 * MIB;

const TOO_MUCH_AT_ONCE = error(
  `OOM command not allowed: the commands before it have added ${UNLIMITED_GROWTH_BYTES / MIB} MiB at once, send it again`,
);
export const REPLIES_TOO_LARGE = error(
  'OOM command not allowed: the replies to the commands before it are too large, send fewer commands at once',
);
export const RESULT_TOO_LARGE = error(
  `OOM command not allowed: its result would be ${SPARE_REPLY_BYTES / MIB} MiB larger than the data`,
);

const REPLY_DROPPED = error(
  `ERR the command was executed, but its reply would be ${SPARE_REPLY_BYTES / MIB} MiB larger than the data`,
);

/** Commands that can add much more than their arguments, besides those whose cost depends on the size of their keys. */
const AMPLIFYING = new Set(['setbit', 'setrange', 'bitfield', 'xgroup', 'function']);

/** Whether the command may add much more data than its arguments contain, if it adds data at all. */
export const amplifies = ({
  name,
  scriptCost,
}: {
  readonly name: string;
  readonly scriptCost?: string;
}): boolean => scriptCost === 'size' || AMPLIFYING.has(name);

/** Returns the most bytes that one command may collect from data of `dataBytes`. A command can name the same key many times. */
export const maxResultBytes = (dataBytes: number): number => dataBytes + SPARE_REPLY_BYTES;

export class EntryBudget {
  readonly #dataBytes: () => number;
  #limit = NO_DATA_LIMIT;
  #limitBytes = Number.POSITIVE_INFINITY;
  #maxReplyBytes = Number.POSITIVE_INFINITY;
  #replyBytesLeft = Number.POSITIVE_INFINITY;

  constructor(dataBytes: () => number) {
    this.#dataBytes = dataBytes;
  }

  /** Starts an entry. `limit` is null for an entry of a level without a budget. */
  begin(limit: DataLimit | null): void {
    const dataBytes = limit === null ? Number.POSITIVE_INFINITY : this.#dataBytes();
    this.#limit = limit ?? NO_DATA_LIMIT;
    this.#limitBytes = this.#limit.bytes || dataBytes + UNLIMITED_GROWTH_BYTES;
    this.#maxReplyBytes = maxResultBytes(dataBytes);
    this.#replyBytesLeft = this.#maxReplyBytes;
  }

  /** Whether the gateway was rejecting new data when it sent the entry. */
  get wasFull(): boolean {
    return this.#limit.isFull;
  }

  /**
   * Returns the error for a command that adds data, or null if there is room.
   *
   * @param mayUseReserve whether the command belongs to a transaction, or to a script that has already written
   */
  growthRefusal(mayUseReserve: boolean): ErrorReply | null {
    const reserve = mayUseReserve ? Math.max(MIN_RESERVE_BYTES, this.#limitBytes / 4) : 0;
    if (this.#dataBytes() < this.#limitBytes + reserve) return null;
    return this.#limit.bytes === 0 ? TOO_MUCH_AT_ONCE : DATA_FULL;
  }

  /**
   * Counts a reply. The entry holds all its replies until its last command ends.
   *
   * @returns the reply, or an error if it repeats the same data so often that no node could send or store it
   */
  counted(reply: Reply, hasWritten: boolean): Reply {
    const bytes = replySize(reply);
    // An earlier command of the entry may have added the data.
    if (bytes > this.#maxReplyBytes && bytes > this.#maxReplyBytes + this.#dataBytes())
      return hasWritten ? REPLY_DROPPED : RESULT_TOO_LARGE;
    this.#replyBytesLeft -= bytes + replyOverhead(reply);
    return reply;
  }

  /** Returns the error for the next command if the replies so far are too large, otherwise null. */
  get replyRefusal(): ErrorReply | null {
    return this.#replyBytesLeft < 0 ? REPLIES_TOO_LARGE : null;
  }
}
