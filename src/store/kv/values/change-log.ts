/**
 * The changes of one collection since `Collection.track`, each as the operation that reverses it. So tracking takes time in the number of changes,
 * not in the size of the collection.
 *
 * When the log has grown to a fraction of the collection, it copies the collection and ignores all later changes. This bounds its memory however
 * often a script changes the same elements, and the changes before the copy have paid for its time.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import type { Collection, Tracked } from './collection.ts';

/** Estimated memory of a logged change, without the texts that it keeps. */
const CHANGE_BYTES = 128;
let MIN_LOG_BYTES = 4096;
const LOG_SHARE = 1 / 8;

shrinkable(size => {
  MIN_LOG_BYTES = size(MIN_LOG_BYTES, 256);
});

interface Logged<Value> extends Pick<Collection, 'size' | 'byteSize'> {
  changes: Changes<Value> | null;
  copy(): Value;
}

export interface Changes<Value> {
  /**
   * Call this after a change.
   *
   * @param keptBytes length of the texts that `reverse` keeps in memory
   */
  add(keptBytes: number, reverse: (value: Value) => void): void;
}

export class ChangeLog<Value extends Logged<Value>> implements Changes<Value>, Tracked<Value> {
  /** The collection, or its copy, as the last logged change has left it. */
  #value: Value;
  readonly #reversals: ((value: Value) => void)[] = [];
  #bytesLeft: number;

  constructor(value: Value) {
    this.#value = value;
    this.#bytesLeft = MIN_LOG_BYTES + LOG_SHARE * (value.byteSize + CHANGE_BYTES * value.size);
    value.changes = this;
  }

  add(keptBytes: number, reverse: (value: Value) => void): void {
    this.#reversals.push(reverse);
    this.#bytesLeft -= CHANGE_BYTES + keptBytes;
    if (this.#bytesLeft >= 0) return;
    this.end();
    this.#value = this.#value.copy();
  }

  end(): void {
    this.#value.changes = null;
  }

  undo(): Value {
    this.end();
    for (const reverse of this.#reversals.reverse()) reverse(this.#value);
    return this.#value;
  }
}
