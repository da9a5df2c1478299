/**
 * Reads a history from a text in any supported format: JSON lines, a JSON list, objects spread over several lines, or the
 * formats of Jepsen and porcupine.
 *
 * @module
 */
import { foreignFormOf, foreignOperations } from './foreign/foreign-history.ts';
import { jsonObjects } from './foreign/json-objects.ts';
import { HistoryError, type Operation, parseHistory } from './history.ts';

/** Number of characters that are examined to detect the format. */
const START_CHARACTERS = 64 * 1024;

/** Returns the operations, and the line at which each operation begins. @throws HistoryError naming the invalid line */
export function readNumberedHistory(given: string): {
  readonly operations: readonly Operation[];
  readonly lines: readonly number[];
} {
  const text = given.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
  const start = text.slice(0, START_CHARACTERS);
  const form = foreignFormOf(start);
  const rows = form === null && isSpread(start) ? [...objectsOf([text])].join('') : text;
  const linesByTime = new Map<number, number>();
  const operations = form === null ? parseHistory(rows) : [...foreignOperations([text], form, linesByTime)];
  if (operations.length === 0) throw new HistoryError(1, 'the text contains no operations');
  const lines =
    form === null
      ? rows.split('\n').flatMap((row, at) => (row.trim() === '' ? [] : [at + 1]))
      : operations.map(({ callNs }) => linesByTime.get(callNs) ?? 0);
  return { operations, lines };
}

/** Returns whether the text is a single JSON list of operations, or has objects spread over several lines. */
export const isSpread = (text: string): boolean => /^\s*(\[\s*(\{|$)|\{\s*\n)/.test(text);

/**
 * Yields each operation on one line. Where possible, operations keep their line number, because error messages name it.
 *
 * @param pieces pieces of the text
 */
export function* objectsOf(pieces: Iterable<string>): Iterable<string> {
  let next = 1;
  for (const { text, line } of jsonObjects(pieces)) {
    yield `${'\n'.repeat(Math.max(0, line - next))}${text.replaceAll('\n', ' ')}\n`;
    next = Math.max(next, line) + 1;
  }
}
