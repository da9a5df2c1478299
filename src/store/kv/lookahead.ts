/**
 * Prefetches the entries of a batch's commands before the commands are executed.
 *
 * A look-up waits for memory several times in a row, because each access depends on the previous one. Look-ups of different commands are independent:
 * if the same short step runs for many commands in a row, the processor waits for many accesses at once. The found entries are not kept, because an
 * earlier command may move them. Each command looks up its key again, when everything is in the processor cache.
 *
 * @module
 */

import { shrinkable } from '../thresholds.ts';
import { FIRST_COMMAND_OPCODE } from './batch/batch.ts';
import { commandOfOpcode } from './commands/all-commands.ts';
import { type EntryLog, NO_REF } from './store/entry-log.ts';
import type { KeyIndex } from './store/key-index.ts';
import type { KeyTable } from './store/key-table.ts';

/** Maximum number of commands to look ahead. With more, the first entries would leave the processor cache before they are used. */
export let LOOKAHEAD = 256;

shrinkable(size => {
  LOOKAHEAD = size(LOOKAHEAD, 4);
});

/** Hash value for a key that was not looked up. */
export const NOT_LOOKED_AT = 0;

/** Works in three passes: first the hashes of the keys, then the places in the index, then the entries. */
export class Lookahead {
  readonly #hashes = new Int32Array(LOOKAHEAD);
  readonly #found = new Int32Array(LOOKAHEAD);
  #count = 0;
  /** Index for which the hashes were computed. */
  #index: KeyIndex | null = null;
  /** Result of the reads that only load memory into the cache. Without storing it, the engine could optimise the reads away. */
  touched = 0;

  /**
   * Looks up the keys of the next records of a well-formed batch: at most `LOOKAHEAD` and at most `count` records, up to the first record that is not
   * a single command.
   *
   * @param table table that the commands work on
   * @param view view of `data`
   */
  look({ index, log }: KeyTable, data: Uint8Array, view: DataView, position: number, count: number): void {
    this.#count = this.#hashKeys(index, data, view, position, Math.min(count, LOOKAHEAD));
    this.#touch(index, log);
  }

  /**
   * Looks up the keys of a single command from `position` on. Each key is followed by `others` further texts. All texts must be present.
   *
   * @returns number of keys that were looked up
   */
  lookAtKeys(
    { index, log }: KeyTable,
    data: Uint8Array,
    view: DataView,
    position: number,
    count: number,
    others: number,
  ): number {
    this.#count = Math.min(count, LOOKAHEAD);
    let at = position;
    for (let i = 0; i < this.#count; i++) {
      const end = at + 4 + view.getUint32(at, true);
      this.#hashes[i] = index.hashOf(data, at + 4, end);
      at = end;
      for (let left = others; left > 0; left--) at += 4 + view.getUint32(at, true);
    }
    this.#touch(index, log);
    return this.#count;
  }

  #touch(index: KeyIndex, log: EntryLog): void {
    this.#index = index;
    const found = this.#found;
    const hashes = this.#hashes;
    for (let i = 0; i < this.#count; i++) found[i] = index.candidate(hashes[i] ?? 0);
    let touched = 0;
    for (let i = 0; i < this.#count; i++) {
      const ref = found[i] ?? NO_REF;
      if (ref !== NO_REF) touched |= log.slotOf(ref);
    }
    this.touched = touched;
  }

  /** Returns the hash of the first key of record `at`, or `NOT_LOOKED_AT` if the key was not looked up in this index. */
  hashOf(at: number, index: KeyIndex): number {
    return at < this.#count && index === this.#index ? (this.#hashes[at] ?? NOT_LOOKED_AT) : NOT_LOOKED_AT;
  }

  /** Releases the index, so that it can be garbage-collected. */
  forget(): void {
    this.#index = null;
    this.#count = 0;
  }

  #hashKeys(index: KeyIndex, data: Uint8Array, view: DataView, position: number, count: number): number {
    let at = position;
    for (let i = 0; i < count; i++) {
      const opcode = view.getUint16(at, true);
      if (opcode < FIRST_COMMAND_OPCODE) return i;
      const words = view.getUint32(at + 2, true);
      at += 6;
      const hasKey = words > 0 && commandOfOpcode(opcode)?.keys?.first === 1;
      this.#hashes[i] = hasKey
        ? index.hashOf(data, at + 4, at + 4 + view.getUint32(at, true))
        : NOT_LOOKED_AT;
      for (let left = words; left > 0; left--) at += 4 + view.getUint32(at, true);
    }
    return count;
  }
}
