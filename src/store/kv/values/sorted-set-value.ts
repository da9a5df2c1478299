/**
 * A Redis sorted set. It finds scores by member and members by score.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';
import { formatDouble, parseDouble } from '../numbers/double.ts';
import { ChangeLog, type Changes } from './change-log.ts';
import type { Collection, CollectionType, Tracked } from './collection.ts';
import { hashText, mix } from './content-hash.ts';
import { LISTPACK_ELEMENTS, LISTPACK_TEXT } from './encoding-limits.ts';
import { IndexedScores } from './indexed-scores.ts';
import { PackedScores, putScore } from './packed-scores.ts';
import { type PackedContent, putText } from './packed-texts.ts';
import type { Visit } from './score-tree.ts';
import type { Page } from './text-map.ts';

export const SCORE_BYTES = 8;
/** Number of members that `blocks` returns at a time. */
let TAKEN_AT_ONCE = 256;

shrinkable(size => {
  TAKEN_AT_ONCE = size(TAKEN_AT_ONCE, 2);
});

export class SortedSetValue implements Collection {
  readonly type = 'zset';
  #scores: IndexedScores | PackedScores;
  #hash: number;
  #byteSize: number;
  /** Null unless the changes are tracked. */
  changes: Changes<SortedSetValue> | null = null;

  constructor(packed?: PackedContent) {
    this.#scores = packed === undefined ? new IndexedScores() : new PackedScores(packed.texts, packed.size);
    this.#hash = packed?.contentHash ?? 0;
    this.#byteSize = packed?.byteSize ?? 0;
  }

  get size(): number {
    return this.#scores.size;
  }

  get byteSize(): number {
    return this.#byteSize;
  }

  get contentHash(): number {
    return this.#hash;
  }

  get encoding(): string {
    if (this.size > LISTPACK_ELEMENTS) return 'skiplist';
    let longest = 0;
    this.visit(0, this.size, member => {
      longest = Math.max(longest, member.length);
    });
    return longest > LISTPACK_TEXT ? 'skiplist' : 'listpack';
  }

  get textCount(): number {
    return 2 * this.size;
  }

  /** Returns undefined if the member does not exist. */
  scoreOf(member: string): number | undefined {
    return this.#used().get(member);
  }

  /** Sets the score of a member. Returns true if the member is new. Minus zero is stored as zero. */
  set(member: string, given: number): boolean {
    const score = given === 0 ? 0 : given;
    const before = this.#used(member.length + SCORE_BYTES).set(member, score);
    if (before === score) return false;
    const textHash = hashText(member);
    if (before === undefined) this.#byteSize += member.length + SCORE_BYTES;
    else this.#hash = (this.#hash - scoredHashOf(textHash, member.length, before)) | 0;
    this.#hash = (this.#hash + scoredHashOf(textHash, member.length, score)) | 0;
    this.changes?.add(member.length, set =>
      before === undefined ? set.delete(member) : set.set(member, before),
    );
    return before === undefined;
  }

  delete(member: string): boolean {
    const score = this.#used().take(member);
    if (score === undefined) return false;
    this.#hash = (this.#hash - scoredHashOf(hashText(member), member.length, score)) | 0;
    this.#byteSize -= member.length + SCORE_BYTES;
    this.changes?.add(member.length, set => set.set(member, score));
    return true;
  }

  /**
   * Returns how many members come before the position of `member`, which need not exist. Null stands for a position after all members with this
   * score.
   */
  rankOf(score: number, member: string | null): number {
    return this.#used().rankOf(score, member);
  }

  /** Visits the members from rank `start` (included) to `end` (not included), in reverse order if `backwards`. */
  visit(start: number, end: number, visit: Visit, backwards = false): void {
    this.#used().visit(start, end, visit, backwards);
  }

  /** Returns member and score at each of `ranks`, which must be less than the size. */
  at(ranks: readonly number[]): [string, number][] {
    const found: [string, number][] = [];
    for (const rank of ranks) this.visit(rank, rank + 1, (member, score) => found.push([member, score]));
    return found;
  }

  /**
   * Returns the members with their scores from last to first, which is Redis's order, several at a time. The set must not change during the
   * iteration.
   */
  *blocks(): Generator<readonly [string, number][], undefined> {
    for (let end = this.size; end > 0; end -= TAKEN_AT_ONCE) {
      const taken: [string, number][] = [];
      this.visit(end - TAKEN_AT_ONCE, end, (member, score) => taken.push([member, score]), true);
      yield taken;
    }
  }

  *[Symbol.iterator](): Generator<[string, number], undefined> {
    for (const block of this.blocks()) yield* block;
  }

  /** Returns about `count` members in an order that changes of other members and of scores do not affect. See `TextMap.page`. */
  page(cursor: number, count: number, isExact = true): Page<number> {
    return this.#unpacked().page(cursor, count, isExact);
  }

  track(): Tracked<SortedSetValue> {
    return new ChangeLog<SortedSetValue>(this);
  }

  copy(): SortedSetValue {
    const copy = new SortedSetValue();
    copy.#scores = this.#scores.copy();
    copy.#hash = this.#hash;
    copy.#byteSize = this.#byteSize;
    return copy;
  }

  texts(): Generator<string, undefined> {
    return this.frozenTexts();
  }

  frozenTexts(): Generator<string, undefined> {
    return textsOf(this.#scores instanceof PackedScores ? this.#scores.copy() : this.#scores.frozenOrder());
  }

  addTexts(texts: readonly string[]): void {
    for (let at = 0; at < texts.length; at += 2)
      this.set(texts[at] ?? '', parseDouble(texts[at + 1] ?? '') ?? 0);
  }

  /** Writes the members as `PackedScores` has them. Returns the position after them. */
  pack(to: Uint8Array, start: number): number {
    if (this.#scores instanceof PackedScores) return this.#scores.pack(to, start);
    let end = start;
    this.#scores.visit(0, this.size, (member, score) => {
      end = putScore(score, to, putText(member, to, end));
    });
    return end;
  }

  /** Returns the members for one operation. */
  #used(addedBytes = 0): IndexedScores | PackedScores {
    const scores = this.#scores;
    return scores instanceof PackedScores && scores.isHot(addedBytes) ? this.#unpacked() : scores;
  }

  #unpacked(): IndexedScores {
    if (this.#scores instanceof IndexedScores) return this.#scores;
    const scores = new IndexedScores();
    this.#scores.visit(0, this.size, (member, score) => scores.set(member, score));
    this.#scores = scores;
    return scores;
  }
}

function* textsOf(order: Pick<PackedScores, 'size' | 'visit'>): Generator<string, undefined> {
  for (let start = 0; start < order.size; start += TAKEN_AT_ONCE) {
    const texts: string[] = [];
    order.visit(start, start + TAKEN_AT_ONCE, (member, score) => texts.push(member, formatDouble(score)));
    yield* texts;
  }
}

const scoreBits = new DataView(new ArrayBuffer(8));

/** @param textHash hash of the member's text */
export function scoredHashOf(textHash: number, memberBytes: number, score: number): number {
  scoreBits.setFloat64(0, score, true);
  const scored = mix(mix(textHash, scoreBits.getInt32(0, true)), scoreBits.getInt32(4, true));
  return mix(scored, memberBytes);
}

export const SORTED_SET_TYPE: CollectionType<SortedSetValue> = {
  name: 'zset',
  snapshotNumber: 4,
  etcdLetter: 'z',
  textsPerElement: 2,
  create: packed => new SortedSetValue(packed),
  commands: {
    read: key => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    add: (key, texts) => ['ZADD', key, ...texts.map((_, at) => texts[at ^ 1] ?? '')],
    isOrdered: true,
  },
};
