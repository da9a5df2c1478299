/**
 * Shortens the values of a proof so that different values still look different.
 *
 * @module
 */
import { printableLine } from './printable.ts';
import { beginningOf, endingOf } from './shorten.ts';

/** Of more places at which other values begin to differ, a value shows the first one and the last ones. */
const MAX_DIFFERENCES = 4;
/** The number of characters that count as one item of a list. */
const ITEM_CHARACTERS = 8;

type Range = [from: number, to: number];

/** Returns the parts to keep: the beginning, and the surroundings of each place at which another value begins to differ. */
function keptRanges(
  own: ArrayLike<string>,
  others: readonly ArrayLike<string>[],
  max: number,
): readonly Range[] {
  if (own.length <= max) return [[0, own.length]];
  const differences = others.flatMap(other => {
    let at = 0;
    while (at < own.length && own[at] === other[at]) at++;
    return at === own.length && at === other.length ? [] : at;
  });
  const places = [...new Set(differences)].sort((one, other) => one - other);
  places.splice(1, places.length - MAX_DIFFERENCES);
  const half = Math.ceil(max / 2);
  const ranges: Range[] = [[0, places.every(at => at < half) ? max - 1 : half]];
  for (const at of places) {
    const [from, to] = [at - half, Math.min(own.length, at + half)];
    const last = ranges.at(-1) as Range;
    // An ellipsis for one character saves nothing.
    if (from <= last[1] + 1) last[1] = Math.max(last[1], to);
    else ranges.push([from, to]);
  }
  return ranges;
}

function shortText(text: string, others: readonly string[], max: number): string {
  const ranges = keptRanges(text, others, max);
  const parts = ranges.map(([from, to]) => {
    const beginning = beginningOf(text, to);
    return endingOf(beginning, Math.max(0, beginning.length - from));
  });
  return parts.join('…') + (ranges.at(-1)?.[1] === text.length ? '' : '…');
}

/** Texts look the same if they differ only in how their letters are composed, in the kind of their spaces, or in invisible characters. */
const lookOf = (text: string): string =>
  text.normalize('NFKC').replace(/\p{Default_Ignorable_Code_Point}/gu, '');

const withEscapes = (json: string): string =>
  json.replace(/[^ -~…]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/**
 * Returns a function that writes one of the values as JSON. A cut text keeps its closing quote, so a page can tell where a right-to-left
 * value ends. Control characters for text direction are escaped, because they would reorder the text next to them.
 *
 * @param max the length up to which a value stays whole
 */
export function shortenApart(values: readonly unknown[], max: number): (value: unknown) => string {
  const json = (value: unknown): string => JSON.stringify(value) ?? 'null';
  const lists = values.filter(Array.isArray).map(list => list.map(json));
  const texts = [...new Set(values.flat().map(item => (typeof item === 'string' ? item : json(item))))];
  const alike = Map.groupBy(texts, lookOf);
  const item = (value: unknown): string => {
    const text = typeof value === 'string' ? value : json(value);
    const short = typeof value === 'string' ? json(shortText(text, texts, max)) : shortText(text, texts, max);
    return (alike.get(lookOf(text))?.length ?? 0) > 1 ? withEscapes(short) : short;
  };
  const list = (items: readonly unknown[]): string => {
    const ranges = keptRanges(
      items.map(json),
      lists,
      json(items).length <= max ? max : max / ITEM_CHARACTERS,
    );
    const parts = ranges.map(([from, to]) => items.slice(from, to).map(item).join());
    return `[${parts.join(',…,')}${ranges.at(-1)?.[1] === items.length ? '' : ',…'}]`;
  };
  return value => printableLine(Array.isArray(value) ? list(value) : item(value));
}
