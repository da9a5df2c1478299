/**
 * Prepares text for terminal cells: escapes unsafe characters, measures the width, and cuts text.
 *
 * @module
 */
import { escapeByte, textOfStart } from '../stored-text.ts';
import { clustersOf, isSimple, textWidth } from './clusters.ts';

/**
 * Characters that must be escaped before they reach the terminal: they move the cursor, reverse the text direction or
 * are invisible, or they are marks without a base character or too many marks on one character. Joiners and variation
 * selectors of emoji are allowed.
 */
const UNSAFE = new RegExp(
  [
    String.raw`(?<![\p{Extended_Pictographic}\ufe0f\p{Emoji_Modifier}])\u200d|\u200d(?!\p{Extended_Pictographic})`,
    String.raw`(?<![\p{Extended_Pictographic}#*0-9])\ufe0f`,
    String.raw`(?![\u200d\ufe0f])[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]`,
    String.raw`(?<![\p{L}\p{N}\p{P}\p{S}\p{M}])(?!\ufe0f)\p{M}`,
    String.raw`(?<=\p{M}{4})\p{M}`,
  ].join('|'),
  'gu',
);
const PLAIN = /^[ -~]*$/;
/** Letters, arrows, lines and ideographs. Most texts contain nothing else and need no further check. */
const HARMLESS =
  /^[ -~\u00a1-\u00ac\u00ae-\u02ff\u2010-\u2027\u2030-\u205e\u2070-\u20cf\u2100-\u2bff\u4e00-\u9fff]*$/;

/** Returns the text with all characters that could control a terminal written as `\xNN`, so that stored data cannot affect the display. */
export function printable(text: string): string {
  if (HARMLESS.test(text)) return text;
  return text.replace(UNSAFE, character => {
    const code = character.codePointAt(0) ?? 0;
    return code < 0x100 ? `\\x${code.toString(16).padStart(2, '0')}` : `\\u{${code.toString(16)}}`;
  });
}

/** Formats stored bytes (one character for each byte, possibly cut off): UTF-8 as text, other bytes as `\xNN`. */
export function storedText(bytes: string): string {
  const text = textOfStart(bytes);
  return text === null ? bytes.replace(/[^ -~]/g, escapeByte) : printable(text);
}

/** Returns the longest prefix that fits in `width` cells. */
function cut(text: string, width: number): string {
  if (text.length <= width && textWidth(text) <= width) return text;
  if (isSimple(text)) return text.slice(0, width);
  let used = 0;
  let result = '';
  for (const cluster of clustersOf(text)) {
    used += cluster.width;
    if (used > width) break;
    result += cluster.text;
  }
  return result;
}

/** Returns the longest suffix that fits in `width` cells. */
export function lastCells(text: string, width: number): string {
  const clusters = [...clustersOf(text)];
  let start = clusters.length;
  let used = 0;
  while (start > 0 && used + (clusters[start - 1]?.width ?? 0) <= width)
    used += clusters[--start]?.width ?? 0;
  return clusters
    .slice(start)
    .map(cluster => cluster.text)
    .join('');
}

/** Returns exactly `width` cells: the text is padded on the right, or cut with an ellipsis. */
export function fit(text: string, width: number, ellipsis = '…'): string {
  const actual = textWidth(text);
  if (actual <= width) return text + ' '.repeat(width - actual);
  if (width <= ellipsis.length) {
    const start = cut(text, width);
    return start + ' '.repeat(width - textWidth(start));
  }
  const head = cut(text, width - ellipsis.length);
  return head + ellipsis + ' '.repeat(width - ellipsis.length - textWidth(head));
}

/** Returns exactly `width` cells: the text is padded on the left, or cut on the right with an ellipsis. */
export function fitRight(text: string, width: number): string {
  const actual = textWidth(text);
  if (actual <= width) return ' '.repeat(width - actual) + text;
  return fit(text, width);
}

const ASCII_FORMS: Readonly<Record<string, string>> = {
  '→': '>',
  '←': '<',
  '·': '.',
  '–': '-',
  '−': '-',
  '…': '~',
};

/** Replaces all non-ASCII characters. The width stays the same. */
export function asciiText(text: string): string {
  if (PLAIN.test(text)) return text;
  let result = '';
  for (const { text: part, width } of clustersOf(text)) {
    result += PLAIN.test(part) ? part : (ASCII_FORMS[part] ?? '?'.repeat(width));
  }
  return result;
}

/** Cuts a word into pieces of at most `width` cells. Each piece has at least one character. */
function piecesOf(word: string, width: number): string[] {
  const pieces: string[] = [];
  if (isSimple(word)) {
    const length = Math.max(1, width);
    for (let start = 0; start < word.length; start += length) pieces.push(word.slice(start, start + length));
    return pieces;
  }
  let [start, end, used] = [0, 0, 0];
  for (const cluster of clustersOf(word)) {
    if (used + cluster.width > width && end > start) {
      pieces.push(word.slice(start, end));
      [start, used] = [end, 0];
    }
    end += cluster.text.length;
    used += cluster.width;
  }
  pieces.push(word.slice(start));
  return pieces;
}

/** Wraps text into lines of at most `width` cells, in linear time. A word that is longer than a line is cut. */
export function wrap(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  let used = 0;
  for (const word of text.split(' ')) {
    const cells = textWidth(word);
    if (line !== '' && used + 1 + cells <= width) {
      line += ` ${word}`;
      used += 1 + cells;
      continue;
    }
    if (line !== '') lines.push(line);
    const pieces = cells > width ? piecesOf(word, width) : [word];
    line = pieces.pop() ?? '';
    used = textWidth(line);
    for (const piece of pieces) lines.push(piece);
  }
  if (line !== '' || lines.length === 0) lines.push(line);
  return lines;
}
