/**
 * Running hash of the whole content: a sum over all entries.
 *
 * If the same keys are written again and again, changed entries wait in a list until the hash is needed, so that many writes cost one hash. If most
 * writes change different keys, each entry is hashed at once, while it is in the processor cache.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { hashBytes, hashText } from '../values/content-hash.ts';
import type { Value } from '../values/value-types.ts';
import {
  COUNTING,
  type EntryLog,
  FLAG_BITS,
  HASHED,
  HEADER_BYTES,
  HEAP_PLACE,
  KEY_BYTES,
  KEY_HASH,
  NO_REF,
  OBJECT,
  PACKED,
  VALUE,
  VALUE_HASH,
  VERSION,
  wordAt,
} from './entry-log.ts';
import type { ExpiryHeap } from './expiry-heap.ts';
import { HashTerms, type HashWords } from './hash-terms.ts';
import type { IntList } from './int-list.ts';
import type { Objects } from './objects.ts';
import type { OpenCollections } from './open-collections.ts';
import { sizeAt } from './packed-value.ts';
import { copyBytes } from './text-bytes.ts';
import { wholeDeadline } from './unix-deadline.ts';

/**
 * Hash state of an entry in its flags. `WAITING`: the sum does not include the entry, whose slot is in the list of waiting entries. `COUNTED`: the
 * sum includes the entry as it is. 0: the sum does not include the entry.
 */
const WAITING = 2;
const COUNTED = 4;
/** The slot is in the list, but the entry is being changed and must not be hashed yet. */
const CHANGING = 6;

/** Maximum number of waiting entries. When it is reached, all of them are hashed, which takes a few milliseconds. */
let WAITING_MAX = 16_384;
/**
 * Number of characters hashed at once. A longer text is hashed in pieces between commands, because it is often replaced before the hash is needed.
 */
let LONG_TEXT = 256 * 1024;
/** Mean number of writes per key from which deferring the hash saves time. */
const WRITES_A_KEY_MIN = 2;

shrinkable(size => {
  WAITING_MAX = size(WAITING_MAX, 4);
  LONG_TEXT = size(LONG_TEXT, 32);
});

/** The structures that hold the entries. */
export interface HashedEntries {
  readonly log: EntryLog;
  readonly slots: IntList;
  readonly objects: Objects;
  readonly open: OpenCollections;
  readonly expiry: ExpiryHeap;
}

/** A long text that is being hashed. */
interface LongText {
  readonly slot: number;
  readonly version: number;
  /** Hash of the characters before `at`. */
  hash: number;
  at: number;
}

export class StoreHash {
  readonly #entries: HashedEntries;
  readonly #terms = new HashTerms();
  /** Slots of waiting entries. An entry that moved to another slot is in the list twice. */
  #waiting: number[] = [];
  #waits = true;
  /** The long text being hashed, or null. There is at most one: hashing several at once would block the thread when the hash is needed. */
  #long: LongText | null = null;
  /** Number of the last change when all entries were last hashed, and the number of entries changed since. */
  #countedAt = 0;
  #changedEntries = 0;

  constructor(entries: HashedEntries) {
    this.#entries = entries;
  }

  /**
   * Returns the hash of the current content.
   *
   * @param changeCount number of the last change
   */
  words(changeCount: number): HashWords {
    this.#finishLong();
    this.#countWaiting();
    const changes = changeCount - this.#countedAt;
    this.#waits = this.#changedEntries <= WAITING_MAX && changes >= WRITES_A_KEY_MIN * this.#changedEntries;
    this.#countedAt = changeCount;
    this.#changedEntries = 0;
    return this.#terms.sum();
  }

  /** Subtracts an entry from the sum. Call it before the entry changes or is removed. */
  uncount(ref: number): void {
    const { log } = this.#entries;
    const flags = log.flagsOf(ref);
    if ((flags & COUNTING) !== COUNTED) return;
    this.#add(ref, -1);
    log.setFlags(ref, flags & ~COUNTING);
  }

  /**
   * Changes an entry for which `EntryLog.isPlainFor` holds, as most changes do. The new value reaches from `start` (included) to `end` (not
   * included). Returns by how many bytes it is longer than the old value.
   */
  overwrite(ref: number, value: Uint8Array, start: number, end: number, version: number): number {
    const { log } = this.#entries;
    const { words, bytes } = log.chunkOf(ref);
    const header = log.headerOf(ref);
    const before = wordAt(words, header + VALUE);
    let counting = before & COUNTING;
    const low = wordAt(words, header + VERSION);
    const high = wordAt(words, header + VERSION + 1);
    if (counting === COUNTED) {
      const keyHash = wordAt(words, header + KEY_HASH);
      // The sum includes the entry, so word 3 holds the hash of its value.
      this.#terms.add(-1, keyHash, wordAt(words, header + VALUE_HASH), before >>> FLAG_BITS, 0, low, high);
      counting = 0;
    }
    if ((low >>> 0) + high * 0x1_0000_0000 <= this.#countedAt) this.#changedEntries++;
    copyBytes(value, start, end, bytes, (header << 2) + HEADER_BYTES + wordAt(words, header + KEY_BYTES));
    words[header + VALUE] = ((end - start) << FLAG_BITS) | counting;
    this.#countText(ref, words, bytes, header, version);
    return end - start - (before >>> FLAG_BITS);
  }

  /** Counts the first version of a string without a deadline. Returns the length of key and value in bytes. */
  enter(ref: number, version: number): number {
    const { log } = this.#entries;
    const { words, bytes } = log.chunkOf(ref);
    const header = log.headerOf(ref);
    this.#changedEntries++;
    this.#countText(ref, words, bytes, header, version);
    return wordAt(words, header + KEY_BYTES) + (wordAt(words, header + VALUE) >>> FLAG_BITS);
  }

  /** Counts the entry at `header` after its text changed. The entry has no deadline. */
  #countText(ref: number, words: Int32Array, bytes: Uint8Array, header: number, version: number): void {
    const versionHigh = version / 0x1_0000_0000;
    words[header + VERSION] = version;
    words[header + VERSION + 1] = versionHigh;
    const text = wordAt(words, header + VALUE);
    // The entry is already in the list of waiting entries.
    if ((text & COUNTING) !== 0) return;
    if (this.#waits) {
      words[header + VALUE] = text | WAITING;
      this.#wait(this.#entries.log.slotOf(ref));
      return;
    }
    const start = (header << 2) + HEADER_BYTES + wordAt(words, header + KEY_BYTES);
    const length = text >>> FLAG_BITS;
    const content = hashBytes(bytes, start, start + length);
    words[header + VALUE_HASH] = content;
    words[header + VALUE] = text | COUNTED | HASHED;
    this.#terms.add(1, wordAt(words, header + KEY_HASH), content, length, 0, version, versionHigh);
  }

  /** Call this before an entry changes in several steps, because the hash may be needed between two of them. */
  hold(ref: number): void {
    const { log } = this.#entries;
    const flags = log.flagsOf(ref);
    if ((flags & COUNTING) === WAITING) log.setFlags(ref, flags | CHANGING);
  }

  /** Call this after an entry changed. `lastChange` is its previous version. */
  count(ref: number, lastChange: number): void {
    if (lastChange <= this.#countedAt) this.#changedEntries++;
    const { log } = this.#entries;
    const flags = log.flagsOf(ref);
    const counting = flags & COUNTING;
    if (counting === WAITING) {
      // The text that was being hashed has changed, so start again.
      if (this.#long?.slot === log.slotOf(ref)) this.#beginLong(ref);
    } else if (counting === CHANGING) {
      log.setFlags(ref, (flags & ~COUNTING) | WAITING);
    } else if (this.#longText(ref) !== null) {
      this.#finishLong();
      log.setFlags(ref, (log.flagsOf(ref) & ~COUNTING) | WAITING);
      this.#beginLong(ref);
    } else if (this.#waits) {
      log.setFlags(ref, (flags & ~COUNTING) | WAITING);
      this.#wait(log.slotOf(ref));
    } else this.#countNow(ref);
  }

  #beginLong(ref: number): void {
    const { log } = this.#entries;
    this.#long = { slot: log.slotOf(ref), version: log.versionOf(ref), hash: 0, at: 0 };
  }

  /** Returns the text of the entry if it is long and not hashed yet, otherwise null. */
  #longText(ref: number): string | null {
    const { log, objects } = this.#entries;
    if ((log.flagsOf(ref) & (OBJECT | HASHED)) !== OBJECT) return null;
    const value = objects.get(log.objectOf(ref));
    return typeof value === 'string' && value.length > LONG_TEXT ? value : null;
  }

  /** Hashes the next piece of a long text, so that a later call of `words` takes less time. Call it between two commands. */
  goOn(): void {
    const long = this.#long;
    if (long === null) return;
    const { log, slots } = this.#entries;
    const ref = long.slot < slots.length ? slots.get(long.slot) : NO_REF;
    const text = ref === NO_REF || log.versionOf(ref) !== long.version ? null : this.#longText(ref);
    if (text === null) {
      // The text was changed or removed. The entry that has its slot now may be marked as waiting without being in the list, so add its slot.
      this.#long = null;
      if (ref !== NO_REF && (log.flagsOf(ref) & COUNTING) !== COUNTED) this.#wait(long.slot);
      return;
    }
    long.hash = hashText(text.substring(long.at, long.at + LONG_TEXT), long.hash);
    long.at += LONG_TEXT;
    if (long.at < text.length) return;
    this.#long = null;
    log.setValueHash(ref, long.hash);
    this.#countNow(ref);
  }

  #finishLong(): void {
    while (this.#long !== null) this.goOn();
  }

  /** Updates the list after an entry moved to another slot. */
  moved(ref: number, slot: number): void {
    const counting = this.#entries.log.flagsOf(ref) & COUNTING;
    if (counting === WAITING || counting === CHANGING) this.#wait(slot);
  }

  #wait(slot: number): void {
    this.#waiting.push(slot);
    if (this.#waiting.length <= WAITING_MAX) return;
    this.#waits = false;
    this.#countWaiting();
  }

  #countNow(ref: number): void {
    const { log } = this.#entries;
    this.#add(ref, 1);
    log.setFlags(ref, (log.flagsOf(ref) & ~COUNTING) | COUNTED);
  }

  #countWaiting(): void {
    const { log, slots } = this.#entries;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const slot of waiting) {
      if (slot >= slots.length) continue;
      const ref = slots.get(slot);
      const counting = log.flagsOf(ref) & COUNTING;
      if (counting === WAITING) this.#countNow(ref);
      else if (counting === CHANGING) this.#waiting.push(slot);
    }
  }

  #add(ref: number, sign: 1 | -1): void {
    const { log, expiry } = this.#entries;
    const { words } = log.chunkOf(ref);
    const header = log.headerOf(ref);
    const text = wordAt(words, header + VALUE);
    let content = wordAt(words, header + VALUE_HASH);
    let kind = text >>> FLAG_BITS;
    if ((text & (PACKED | HASHED)) === (PACKED | HASHED))
      kind = -sizeAt(log.chunkOf(ref).bytes, log.valueStart(ref));
    else if ((text & PACKED) !== 0) {
      const { value } = this.#entries.open.of(ref);
      content = value.contentHash;
      kind = -value.size;
    } else if ((text & (HASHED | OBJECT)) !== HASHED) {
      const value = this.#objectOf(ref);
      content = typeof value === 'string' ? this.#hashText(ref, value) : value.contentHash;
      if ((text & OBJECT) !== 0) kind = typeof value === 'string' ? value.length : -value.size;
    }
    const place = wordAt(words, header + HEAP_PLACE);
    const deadlineMs = place < 0 ? 0 : wholeDeadline(expiry.deadlineAt(place));
    this.#terms.add(
      sign,
      wordAt(words, header + KEY_HASH),
      content,
      kind,
      deadlineMs,
      wordAt(words, header + VERSION),
      wordAt(words, header + VERSION + 1),
    );
  }

  /** Returns the object of the entry, or an empty string if its value is in the log. */
  #objectOf(ref: number): Value {
    const { log, objects } = this.#entries;
    return (log.flagsOf(ref) & OBJECT) === 0 ? '' : objects.get(log.objectOf(ref));
  }

  /** @param value the string if it is an object; unused if the string is in the log */
  #hashText(ref: number, value: string): number {
    const { log } = this.#entries;
    const flags = log.flagsOf(ref);
    if ((flags & HASHED) !== 0) return log.valueHashOf(ref);
    const start = log.valueStart(ref);
    const hash =
      (flags & OBJECT) === 0
        ? hashBytes(log.chunkOf(ref).bytes, start, start + log.valueBytes(ref))
        : hashText(value);
    log.setValueHash(ref, hash);
    return hash;
  }
}
