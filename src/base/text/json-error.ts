/**
 * Finds the position and cause of a JSON syntax error. The errors of JSON.parse often lack the position, and never explain a trailing comma that is
 * left after the last item was deleted.
 *
 * @module
 */
import { found } from './found.js';

const STRING_OR_COMMA = /"(?:[^"\\]|\\.)*"|,(?=\s*[}\]])/gs;

/** @param error the error of JSON.parse */
export function jsonError(text: string, error: unknown): string {
  for (const match of text.matchAll(STRING_OR_COMMA)) {
    if (match[0] === ',') return `${placeOf(text, match.index)}: a comma with no item after it`;
  }
  const message = error instanceof Error ? error.message : '';
  if (text.trim() === '') return 'the file is empty';
  if (/end of JSON/.test(message)) return 'the file is not whole: it ends within the JSON';
  const at = /at position (\d+)/.exec(message)?.[1];
  if (at === undefined) return `the file is not JSON: it begins with ${found(text.trim(), 30)}`;
  const [line = ''] = text.slice(Number(at)).split('\n', 1);
  return `${placeOf(text, Number(at))}: this is not JSON: ${found(line, 30)}`;
}

function placeOf(text: string, at: number): string {
  const before = text.slice(0, at).split('\n');
  return `line ${before.length}, column ${(before.at(-1) ?? '').length + 1}`;
}
