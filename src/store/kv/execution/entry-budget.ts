/**
 * Limits the time and the memory of one log entry, and of each record in it. All decisions depend only on the batch header and on counts that are
 * the same on every replica.
 *
 * - A full **entry** is back pressure. Its remaining records are `DEFERRED`, and the gateway sends them again.
 * - A **record** that alone exceeds a limit is stopped and undone.
 *
 * A gateway checks the data limit before it proposes a command. That is enough for a command that stores its arguments, but a short command can also
 * create megabytes. So each replica checks such commands again. Level 5 used the same counts to reject single commands (`../old-levels/`).
 *
 * @module
 */
import { type DataLimit, DEFAULT_SCRIPT_LIMITS, NO_DATA_LIMIT, type ScriptLimits } from '../limits.ts';
import { DATA_FULL } from '../replies/error-replies.ts';
import { limitError } from '../replies/limit-errors.ts';
import { type ErrorReply, error, type Reply, replyOverhead, replySize } from '../replies/reply.ts';
import { WorkMeter } from './work-meter.ts';

const MIB = 1024 * 1024;
/** Data that one entry, or one record, may add if the store has no data limit. */
const UNLIMITED_GROWTH_BYTES = 512 * MIB;
/** A script or transaction that has begun to write may exceed the limit by a quarter, and at least by this much. */
const MIN_RESERVE_BYTES = 16 * MIB;
/** Size by which the replies of an entry or a record, or the values that one command looks up, may exceed the size of the data. */
const SPARE_REPLY_BYTES = 128 * MIB;
/** Share of the data limit that the texts of EVAL may take. They are a cache, which must not keep the store full. */
const EVAL_TEXTS_SHARE = 1 / 4;
/** Steps after which an entry or a pipeline of reads lets other clients go first: some tenths of a second. See also `fresh-stamps.ts`. */
export const ENTRY_STEPS = 16_000_000;
/** Number of scripts of the greatest length in the time of one transaction. */
const SCRIPTS_IN_A_RECORD = 16;

/** Reply of a record that was not begun, because its entry or pipeline was full. Gateways recognise this object, so clients never see it. */
export const DEFERRED = error(
  'BUSY command not executed: the commands before it have run too long, send it again',
);

const TOO_MUCH_AT_ONCE = error(
  `OOM command not allowed: the commands before it have added ${UNLIMITED_GROWTH_BYTES / MIB} MiB at once, send it again`,
);
const ADDS_TOO_MUCH = limitError(
  `OOM command not allowed: it would add more than ${UNLIMITED_GROWTH_BYTES / MIB} MiB at once`,
);
export const RESULT_TOO_LARGE = limitError(
  `OOM command not allowed: its result would be ${SPARE_REPLY_BYTES / MIB} MiB larger than the data`,
);
const REPLY_DROPPED = error(
  `ERR the command was executed, but its reply would be ${SPARE_REPLY_BYTES / MIB} MiB larger than the data`,
);
const RECORD_TOO_LONG = limitError('ERR its commands take too long together, send fewer at once', 'time');

/** Returns the most bytes that one command may collect from data of `dataBytes`. A command can name the same key many times. */
export const maxResultBytes = (dataBytes: number): number => dataBytes + SPARE_REPLY_BYTES;

const reserveOf = (limitBytes: number): number => Math.max(MIN_RESERVE_BYTES, limitBytes / 4);

export class EntryBudget {
  meter = new WorkMeter();
  readonly #dataBytes: () => number;
  #limit = NO_DATA_LIMIT;
  #maxSteps = ENTRY_STEPS;
  /** Counts at the start of the entry. */
  #entryDataBytes = Number.POSITIVE_INFINITY;
  #replyBytes = 0;
  #hasGrown = false;
  /** Counts at the start of the record. Level 5 has no limits of records, so there they stay those of the entry. */
  #recordDataBytes = Number.POSITIVE_INFINITY;
  #recordReplyBytes = 0;
  #recordSteps = 0;
  #isInRecord = false;

  constructor(dataBytes: () => number) {
    this.#dataBytes = dataBytes;
  }

  /** Starts an entry. `limit` is null for an entry of a level without a budget. */
  begin(limit: DataLimit | null, maxSteps = ENTRY_STEPS): void {
    this.#maxSteps = maxSteps;
    this.meter = new WorkMeter();
    this.#limit = limit ?? NO_DATA_LIMIT;
    this.#entryDataBytes = limit === null ? Number.POSITIVE_INFINITY : this.#dataBytes();
    this.#recordDataBytes = this.#entryDataBytes;
    this.#replyBytes = 0;
    this.#hasGrown = false;
    this.#isInRecord = false;
  }

  /** Starts a record that can take much time or memory. Its limits do not depend on the records before it. */
  beginRecord(): void {
    this.#isInRecord = true;
    this.#recordDataBytes = this.#dataBytes();
    this.#recordReplyBytes = this.#replyBytes;
    this.#recordSteps = this.meter.totalSteps;
  }

  endRecord(): void {
    this.#isInRecord = false;
    this.#hasGrown = this.#dataBytes() >= this.#entryDataBytes + UNLIMITED_GROWTH_BYTES;
  }

  /** Whether the remaining records of the entry must be deferred. */
  get isFull(): boolean {
    return this.hasLargeReplies || this.#hasGrown || this.meter.totalSteps >= this.#maxSteps;
  }

  /** Whether the replies so far are too large. The entry holds all of them until its last command ends. */
  get hasLargeReplies(): boolean {
    return this.#replyBytes > maxResultBytes(this.#entryDataBytes);
  }

  /** Whether the gateway was rejecting new data when it sent the entry. */
  get wasFull(): boolean {
    return this.#limit.isFull;
  }

  /** Infinity if the store has no limit. */
  get limitBytes(): number {
    return this.#limit.bytes || Number.POSITIVE_INFINITY;
  }

  get entryDataBytes(): number {
    return this.#entryDataBytes;
  }

  /** Whether the data have filled the limit, and `share` times its reserve. */
  isReserveSpent(share = 1): boolean {
    const { bytes, isReserveSpent = false } = this.#limit;
    return isReserveSpent || (bytes > 0 && this.#dataBytes() >= bytes + share * reserveOf(bytes));
  }

  get maxEvalTextBytes(): number {
    return EVAL_TEXTS_SHARE * (this.#limit.bytes || UNLIMITED_GROWTH_BYTES);
  }

  /** Returns the error that stops the record before its next command, or null if it may go on. */
  recordRefusal({ steps }: ScriptLimits): ErrorReply | null {
    const maxSteps = SCRIPTS_IN_A_RECORD * Math.max(steps, DEFAULT_SCRIPT_LIMITS.steps);
    if (this.meter.totalSteps - this.#recordSteps >= maxSteps) return RECORD_TOO_LONG;
    const replyBytes = this.#replyBytes - this.#recordReplyBytes;
    const isTooLarge =
      replyBytes > maxResultBytes(this.#recordDataBytes) && replyBytes > maxResultBytes(this.#dataBytes());
    return isTooLarge ? RESULT_TOO_LARGE : null;
  }

  /**
   * Returns the error for a command that adds data, or null if there is room.
   *
   * @param mayUseReserve whether the command belongs to a transaction, or to a script that has already written
   */
  growthRefusal(mayUseReserve: boolean): ErrorReply | null {
    if (this.#limit.isReserveSpent) return DATA_FULL;
    const limitBytes = this.#limit.bytes || this.#recordDataBytes + UNLIMITED_GROWTH_BYTES;
    const reserve = mayUseReserve ? reserveOf(limitBytes) : 0;
    if (this.#dataBytes() < limitBytes + reserve) return null;
    if (this.#limit.bytes > 0) return DATA_FULL;
    return this.#isInRecord ? ADDS_TOO_MUCH : TOO_MUCH_AT_ONCE;
  }

  /**
   * Counts a reply.
   *
   * @param isFinal whether the command has written, and nothing can undo that
   * @returns the reply, or an error if it repeats the same data so often that no node could send or store it
   */
  counted(reply: Reply, isFinal: boolean): Reply {
    const bytes = replySize(reply);
    const maxBytes = maxResultBytes(this.#isInRecord ? this.#recordDataBytes : this.#entryDataBytes);
    // An earlier command may have added the data.
    if (bytes > maxBytes && bytes > maxBytes + this.#dataBytes())
      return isFinal ? REPLY_DROPPED : RESULT_TOO_LARGE;
    this.#replyBytes += bytes + replyOverhead(reply);
    return reply;
  }
}
