/**
 * The packed members of a sorted set, in their order. Each member is followed by the text of its score: a whole number from 0 to 2^48 − 1 in as
 * few bytes as it needs, highest byte first, and any other score as a double.
 *
 * @module
 */
import { textOf } from '../bytes/latin1.ts';
import { framed, PackedReader, PackedTexts } from './packed-texts.ts';
import type { Visit } from './score-tree.ts';

const DOUBLE_BYTES = 8;
const WHOLE_END = 2 ** 48;

const double = new DataView(new ArrayBuffer(DOUBLE_BYTES));
const scoreBytes = new Uint8Array(1 + DOUBLE_BYTES);

/** Writes a score with its length. Returns the position after it. */
export function putScore(score: number, to: Uint8Array, at: number): number {
  let length = 0;
  if (Number.isInteger(score) && score >= 0 && score < WHOLE_END) {
    for (let end = 1; score >= end; end *= 256) length++;
    for (let place = length, rest = score; place > 0; place--, rest = Math.floor(rest / 256))
      to[at + place] = rest & 0xff;
  } else {
    length = DOUBLE_BYTES;
    double.setFloat64(0, score);
    for (let place = 0; place < DOUBLE_BYTES; place++) to[at + 1 + place] = double.getUint8(place);
  }
  to[at] = length;
  return at + 1 + length;
}

/** Reads the next text as a score. */
export function readScore(reader: PackedReader): number {
  const length = reader.byte();
  if (length === DOUBLE_BYTES) {
    for (let at = 0; at < DOUBLE_BYTES; at++) double.setUint8(at, reader.byte());
    return double.getFloat64(0);
  }
  let score = 0;
  for (let left = length; left > 0; left--) score = 256 * score + reader.byte();
  return score;
}

export class PackedScores extends PackedTexts {
  constructor(packed: string, size: number) {
    super(packed, size, 2);
  }

  get(member: string): number | undefined {
    const place = this.find(member, true);
    return place < 0 ? undefined : this.#scoreAt(this.after(place));
  }

  /** Sets a score and returns the previous one. */
  set(member: string, score: number): number | undefined {
    const before = this.take(member);
    const { place } = this.#search(score, member);
    this.splice(place, place, framed(member) + textOf(scoreBytes, 0, putScore(score, scoreBytes, 0)));
    this.size++;
    return before;
  }

  /** Removes a member and returns its score. */
  take(member: string): number | undefined {
    const place = this.find(member, true);
    if (place < 0) return undefined;
    const scorePlace = this.after(place);
    const score = this.#scoreAt(scorePlace);
    this.splice(place, this.after(scorePlace), '');
    this.size--;
    return score;
  }

  /** As in `ScoreTree`. */
  rankOf(score: number, member: string | null): number {
    return this.#search(score, member).rank;
  }

  /** As in `ScoreTree`. */
  visit(start: number, end: number, visit: Visit, backwards = false): void {
    const first = Math.max(0, start);
    const count = Math.min(end, this.size) - first;
    if (!(count > 0)) return;
    // Read all members first, because `visit` may use another reader.
    const reader = PackedReader.of(this.packed);
    for (let left = 2 * first; left > 0; left--) reader.skip();
    const members = new Array<string>(count);
    const scores = new Array<number>(count);
    for (let at = 0; at < count; at++) {
      members[at] = reader.text();
      scores[at] = readScore(reader);
    }
    for (let done = 0; done < count; done++) {
      const at = backwards ? count - 1 - done : done;
      visit(members[at] ?? '', scores[at] ?? 0);
    }
  }

  copy(): PackedScores {
    return new PackedScores(this.packed, this.size);
  }

  /** Like `readScore`, without a copy of the string. */
  #scoreAt(place: number): number {
    const { packed } = this;
    const length = packed.charCodeAt(place);
    if (length === DOUBLE_BYTES) {
      for (let at = 0; at < DOUBLE_BYTES; at++) double.setUint8(at, packed.charCodeAt(place + 1 + at));
      return double.getFloat64(0);
    }
    let score = 0;
    for (let at = 1; at <= length; at++) score = 256 * score + packed.charCodeAt(place + at);
    return score;
  }

  /** Finds the first member that does not come before `member`. Null stands for a position after all members with this score. */
  #search(score: number, member: string | null): { readonly rank: number; readonly place: number } {
    let place = 0;
    let rank = 0;
    for (; rank < this.size; rank++) {
      const scorePlace = this.after(place);
      const there = this.#scoreAt(scorePlace);
      const isBefore =
        there < score ||
        (there === score && (member === null || this.packed.slice(this.startOf(place), scorePlace) < member));
      if (!isBefore) break;
      place = this.after(scorePlace);
    }
    return { rank, place };
  }
}
