/**
 * Finds secrets in a text. The time grows with the length of the text, and not with the number or the size of the secrets.
 *
 * Programs cut long text and wrap it. So the search also finds a part of a long secret: it looks for the secret's blocks, and extends
 * each match in both directions. Upper and lower case count as equal.
 *
 * @module
 */

/** The characters from `start` up to, but not including, `end`. */
export interface Range {
  readonly start: number;
  readonly end: number;
}

/** A secret of at most this length is found only as a whole, because a part of a path or URL also occurs in harmless text. */
export const LONGEST_WHOLE = 128;
const BLOCK_LENGTH = 32;
/** Number of characters by which a block is looked up. No secret may be shorter. */
const PREFIX_LENGTH = 4;

interface Block {
  readonly secret: string;
  readonly offset: number;
}

/** Returns the text in lower case, with the same length. The two special letters depend on their context otherwise. */
export const foldCase = (text: string): string =>
  text.replaceAll('İ', 'i').toLowerCase().replaceAll('ς', 'σ');

function prefixHash(text: string, at: number): number {
  let hash = 0;
  for (let i = at; i < at + PREFIX_LENGTH; i++) hash = (hash * 131 + text.charCodeAt(i)) & 0x3fffffff;
  return hash;
}

export class SecretSearch {
  readonly #blocks = new Map<string, Block>();
  readonly #lengthsByPrefix = new Map<number, Set<number>>();

  add(text: string): void {
    const secret = foldCase(text);
    const length = secret.length <= LONGEST_WHOLE ? secret.length : BLOCK_LENGTH;
    const lastOffset = secret.length - length;
    for (let offset = 0; offset < lastOffset; offset += length) this.#addBlock({ secret, offset }, length);
    this.#addBlock({ secret, offset: lastOffset }, length);
  }

  /** Returns the matches, which may overlap. @param folded the result of `foldCase` */
  find(folded: string): Range[] {
    const ranges: Range[] = [];
    if (this.#blocks.size === 0) return ranges;
    let coveredTo = 0;
    for (let at = 0; at <= folded.length - PREFIX_LENGTH; at++) {
      const lengths = this.#lengthsByPrefix.get(prefixHash(folded, at));
      if (lengths === undefined) continue;
      for (const length of lengths) {
        if (at + length <= coveredTo) continue;
        const block = this.#blocks.get(folded.slice(at, at + length));
        if (block === undefined) continue;
        const range = extended(folded, at, block, coveredTo);
        ranges.push(range);
        coveredTo = Math.max(coveredTo, range.end);
      }
    }
    return ranges;
  }

  #addBlock(block: Block, length: number): void {
    const text = block.secret.slice(block.offset, block.offset + length);
    if (!this.#blocks.has(text)) this.#blocks.set(text, block);
    const hash = prefixHash(text, 0);
    this.#lengthsByPrefix.getOrInsert(hash, new Set()).add(length);
  }
}

/** Returns the range around the block at `at` in which the text equals the secret. Characters before `floor` are covered already. */
function extended(text: string, at: number, { secret, offset }: Block, floor: number): Range {
  const shift = offset - at;
  let start = at;
  while (start > floor && text[start - 1] === secret[start - 1 + shift]) start--;
  let end = at;
  while (end < text.length && text[end] === secret[end + shift]) end++;
  return { start, end };
}

/** Sorts the ranges, and joins those that overlap or touch. */
export function merged(ranges: readonly Range[]): readonly Range[] {
  const result: Range[] = [];
  for (const range of ranges.toSorted((a, b) => a.start - b.start)) {
    const last = result.at(-1);
    if (last === undefined || range.start > last.end) result.push(range);
    else result[result.length - 1] = { start: last.start, end: Math.max(last.end, range.end) };
  }
  return result;
}
