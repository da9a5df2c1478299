/**
 * What the log says about the data limit. It survives restarts and travels in snapshots, so all nodes derive the same limit from it.
 *
 * No command in the log reads this state, and the hash leaves it out. A node reads it to write the limit into the header of its next batch.
 *
 * @module
 */
import type { ByteReader } from './bytes/byte-reader.ts';
import type { ByteWriter } from './bytes/byte-writer.ts';
import { DATA_COST_LEVEL, LOGGED_LIMIT_LEVEL } from './level.ts';
import type { DataLimit } from './limits.ts';

const UNBOUNDED = Number.POSITIVE_INFINITY;

export class LoggedLimit {
  /** The limits of the members, as the leader has written them (`cluster-limit.ts`). Empty if it has written none. */
  members = '';
  /** The highest format level of a batch or snapshot so far. */
  #level = 0;
  #reserveFromBytes = UNBOUNDED;
  #lastLimitBytes = UNBOUNDED;
  #creditBytes = 0;

  /**
   * Returns the size above which a full store has its reserve: the last limit that had room, or the least size since then. So workers also
   * have a reserve if the operator lowers the limit far below the data, and a restart grants no second reserve.
   */
  reserveFromBytes(level: number): number {
    return level >= LOGGED_LIMIT_LEVEL && this.#level < LOGGED_LIMIT_LEVEL
      ? UNBOUNDED
      : this.#reserveFromBytes;
  }

  /** The last limit that had room. A node compares it with the present limit, to see how far the operator has raised the limit since. */
  get lastLimitBytes(): number {
    return this.#lastLimitBytes;
  }

  /**
   * The most bytes that the limit leaves uncounted. An upgrade from below `DATA_COST_LEVEL` counts the same data higher, and gets the
   * difference as a credit. The credit shrinks with such data, and never grows again.
   */
  get creditBytes(): number {
    return this.#creditBytes;
  }

  /** Takes the format level of each batch, and of a snapshot before its records. */
  noteLevel(level: number): void {
    if (level <= this.#level) return;
    this.#reserveFromBytes = this.reserveFromBytes(level);
    if (this.#reserveFromBytes === UNBOUNDED) this.#lastLimitBytes = UNBOUNDED;
    this.#level = level;
    if (level < LOGGED_LIMIT_LEVEL) this.#creditBytes = level < DATA_COST_LEVEL ? UNBOUNDED : 0;
  }

  /** Takes the limit in a batch of clients, and the size of the data before that batch. */
  noteBatch(level: number, { bytes, isFull }: DataLimit, dataBytes: number): void {
    // A late batch from before an upgrade counts the data differently.
    if (level < this.#level) return;
    const limitBytes = bytes || UNBOUNDED;
    if (isFull) this.#reserveFromBytes = Math.min(this.#reserveFromBytes, dataBytes);
    else if (dataBytes < limitBytes) {
      this.#reserveFromBytes = limitBytes;
      this.#lastLimitBytes = limitBytes;
    }
  }

  /** @param extraBytes what `DATA_COST_LEVEL` adds to the size of the present data */
  shrinkCredit(extraBytes: number): void {
    if (this.#level >= LOGGED_LIMIT_LEVEL)
      this.#creditBytes = Math.min(this.#creditBytes, Math.max(0, extraBytes));
  }

  get isUnused(): boolean {
    return this.members === '' && this.#reserveFromBytes === UNBOUNDED && this.#creditBytes === 0;
  }

  write(out: ByteWriter): void {
    out.f64(this.reserveFromBytes(LOGGED_LIMIT_LEVEL));
    out.f64(this.#creditBytes);
    out.text(this.members);
    out.f64(this.#level < LOGGED_LIMIT_LEVEL ? UNBOUNDED : this.#lastLimitBytes);
  }

  read(input: ByteReader, end: number): void {
    this.#reserveFromBytes = input.f64();
    this.#creditBytes = input.f64();
    this.members = input.text();
    if (input.position < end) this.#lastLimitBytes = input.f64();
  }
}
