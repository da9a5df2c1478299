/**
 * Splits a large batch over several log entries, so that other batches can go in between. Otherwise they would wait until all bytes of the large
 * batch are sent, written and applied.
 *
 * Each part is a batch without commands. Its header says which part it is, and the next bytes of the whole batch follow the header. The whole batch
 * is executed with the last part. The parts of two batches never alternate. If the leader's term ends before the last part, the batch is never
 * completed, and the node that sent it retries.
 *
 * @module
 */
import { BATCH_HEADER_BYTES, encodeTimeTick, flagBitsOf, levelOf, PART_AT } from './batch.ts';

/** Level from which a log may contain parts. */
export const PARTS_LEVEL = 2;

export const PART = { none: 0, first: 1, next: 2, last: 3 } as const;

export const partOf = (data: Uint8Array): number =>
  levelOf(data) < PARTS_LEVEL ? PART.none : (data[PART_AT] ?? PART.none) & ~flagBitsOf(data);

/** Returns the part of `whole` that begins at `start`, with at most `max` bytes of it. */
export function encodePart(whole: Uint8Array, start: number, max: number): Uint8Array {
  const end = Math.min(start + max, whole.length);
  const data = new Uint8Array(BATCH_HEADER_BYTES + end - start);
  data.set(encodeTimeTick(0, Math.max(PARTS_LEVEL, levelOf(whole))));
  data[PART_AT] = end === whole.length ? PART.last : start === 0 ? PART.first : PART.next;
  data.set(whole.subarray(start, end), BATCH_HEADER_BYTES);
  return data;
}

export interface BegunBatch {
  readonly term: number;
  readonly parts: readonly Uint8Array[];
}

/** The parts in the log of a batch whose last part has not arrived yet. */
export class BatchParts {
  #term = 0;
  #parts: Uint8Array[] = [];

  /** Adds the part in entry `data`. Call `termIs` first. Returns the whole batch after its last part, otherwise null. */
  add(term: number, data: Uint8Array): Uint8Array | null {
    const part = partOf(data);
    if (part === PART.first) this.#parts = [];
    else if (this.#parts.length === 0) return null;
    this.load(term, data.subarray(BATCH_HEADER_BYTES));
    if (part !== PART.last) return null;
    const whole = Buffer.concat(this.#parts);
    this.#parts = [];
    return whole;
  }

  /** Discards the parts of an earlier term: the new leader never completes that batch. */
  termIs(term: number): void {
    if (term !== this.#term) this.#parts = [];
  }

  /** Returns a copy of the parts so far. */
  begun(): BegunBatch {
    return { term: this.#term, parts: [...this.#parts] };
  }

  /** Adds a part from a snapshot. The parts must come in their order. */
  load(term: number, bytes: Uint8Array): void {
    this.#term = term;
    this.#parts.push(bytes);
  }
}
