/**
 * Shortens text between two characters as a reader sees them. A letter keeps its accents, and a joined emoji stays whole.
 *
 * @module
 */

/** Created on demand, because it loads tables that ASCII does not need. */
let segmenter: Intl.Segmenter | undefined;
/** No character below the first combining mark joins its neighbour. */
const FIRST_MARK = 0x300;

/** Returns the offsets at which the character around `offset` begins and ends. */
function characterAt(text: string, offset: number): readonly [start: number, end: number] {
  if (text.charCodeAt(offset - 1) < FIRST_MARK && text.charCodeAt(offset) < FIRST_MARK)
    return [offset, offset + 1];
  segmenter ??= new Intl.Segmenter();
  const { index = offset, segment = '' } = segmenter.segment(text).containing(offset) ?? {};
  return [index, index + segment.length];
}

/** Returns the longest beginning that has at most `max` code units. */
export function beginningOf(text: string, max: number): string {
  if (text.length <= max) return text;
  // A value may have megabytes, and only the next code point decides whether a character goes on.
  return text.slice(0, characterAt(text.slice(0, max + 2), max)[0]);
}

/** Returns the longest end that has at most `max` code units. */
export function endingOf(text: string, max: number): string {
  if (text.length <= max) return text;
  const offset = text.length - max;
  const [start, end] = characterAt(text, offset);
  return text.slice(start === offset ? start : end);
}

/** Returns a text of at most `max` code units unchanged. Of a longer text, it returns at most `kept` of them, and an ellipsis. */
export const shorten = (text: string, max: number, kept = max): string =>
  text.length <= max ? text : `${beginningOf(text, kept)}…`;
