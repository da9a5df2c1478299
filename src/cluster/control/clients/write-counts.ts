/**
 * Counts the writes of each key. A key with more writes than a recording has sent is shared with another client.
 *
 * The gateways of a host share one count-min sketch, which outlives a killed node and has a fixed size. A count can be too high, but never too low.
 *
 * @module
 */
import { keysTouchedBy } from '../../../contract/calls/touched-keys.ts';

const SLOT_BITS = 21;
const MAX_COUNT = 0xff_ff;
/** Odd numbers that turn one hash into three slots. */
const MIXERS = [0x9e37_79b1, 0x85eb_ca6b, 0xc2b2_ae35];
/** The slot after the counts is 1 while the gateways count. */
const IS_ON = 2 ** SLOT_BITS;
/** The last slot is 1 after the first write, even if nobody has watched. */
const HAS_WRITES = IS_ON + 1;

/** Uses the hash FNV-1a. */
function slotsOf(key: string): readonly number[] {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < key.length; at++) hash = Math.imul(hash ^ key.charCodeAt(at), 0x0100_0193);
  return MIXERS.map(mixer => Math.imul(hash ^ (hash >>> 15), mixer) >>> (32 - SLOT_BITS));
}

export class WriteCounts {
  /** Its pages take memory only when a write touches them. */
  readonly shared: SharedArrayBuffer;
  readonly #slots: Uint16Array;
  readonly #watchers = new Set<string>();
  #wasOn = false;

  constructor(shared = new SharedArrayBuffer((HAS_WRITES + 1) * Uint16Array.BYTES_PER_ELEMENT)) {
    this.shared = shared;
    this.#slots = new Uint16Array(shared);
  }

  /** The gateways count while anybody watches. The first watcher begins with counts of 0. */
  watch(watcher: string, isOn: boolean): void {
    if (isOn && this.#wasOn && this.#watchers.size === 0) this.#slots.fill(0, 0, IS_ON);
    this.#wasOn ||= isOn;
    if (isOn) this.#watchers.add(watcher);
    else this.#watchers.delete(watcher);
    this.#slots[IS_ON] = Math.min(1, this.#watchers.size);
  }

  get hasWrites(): boolean {
    return this.#slots[HAS_WRITES] === 1;
  }

  /** @param words any command, with its name first */
  count(words: readonly string[]): void {
    if (this.#slots[IS_ON] === 0 && this.hasWrites) return;
    const { written } = keysTouchedBy(words);
    if (written.length > 0) this.#slots[HAS_WRITES] = 1;
    if (this.#slots[IS_ON] === 0) return;
    for (const key of written)
      for (const slot of slotsOf(key)) this.#slots[slot] = Math.min(MAX_COUNT, (this.#slots[slot] ?? 0) + 1);
  }

  /** Returns null if nobody watches. */
  of(keys: readonly string[]): readonly number[] | null {
    if (this.#slots[IS_ON] === 0) return null;
    return keys.map(key => Math.min(...slotsOf(key).map(slot => this.#slots[slot] ?? 0)));
  }
}
