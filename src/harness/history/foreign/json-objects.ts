/**
 * Reads the objects of a JSON text one by one. The objects can be in a list, one per line, or spread over several lines.
 *
 * The text can come in pieces, so it can be larger than memory.
 *
 * @module
 */
import { HistoryError } from '../history.ts';

export interface JsonObject {
  readonly text: string;
  /** Line number where the object begins, starting at 1. */
  readonly line: number;
}

const BETWEEN = /[\s,[\]]*/y;
const NEW_LINE = 0x0a;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPEN = 0x7b;
const CLOSE = 0x7d;
const OPEN_LIST = 0x5b;
const CLOSE_LIST = 0x5d;
/** Deeper values would overflow the stack of the code that compares them. */
const MAX_DEPTH = 100;
/** Maximum length of an object in characters. A longer one is not an operation: a quote or bracket is missing. */
const LONGEST = 64 * 1024 * 1024;

/** @throws HistoryError if there is other text between the objects, or if the last object is incomplete */
export function* jsonObjects(pieces: Iterable<string>): Generator<JsonObject> {
  let rest = '';
  let line = 1;
  const refusal = (): HistoryError => new HistoryError(line, 'expected a JSON object of one operation');
  for (const piece of pieces) {
    const text = rest + piece;
    let at = 0;
    for (;;) {
      BETWEEN.lastIndex = at;
      const start = at + (BETWEEN.exec(text)?.[0].length ?? 0);
      line += linesIn(text, at, start);
      at = start;
      if (at >= text.length) break;
      if (text.charCodeAt(at) !== OPEN) throw refusal();
      const end = endOfObject(text, at, line);
      if (end === null) break;
      yield { text: text.slice(at, end), line };
      line += linesIn(text, at, end);
      at = end;
    }
    rest = text.slice(at);
    if (rest.length > LONGEST) throw refusal();
  }
  if (rest !== '') throw refusal();
}

function linesIn(text: string, from: number, to: number): number {
  let lines = 0;
  for (let at = from; at < to; at += 1) if (text.charCodeAt(at) === NEW_LINE) lines += 1;
  return lines;
}

/** Returns the end of the object, or null if the text ends first. */
function endOfObject(text: string, start: number, line: number): number | null {
  let depth = 0;
  let lists = 0;
  let isQuoted = false;
  for (let at = start; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (isQuoted) {
      if (code === BACKSLASH) at += 1;
      else if (code === QUOTE) isQuoted = false;
    } else if (code === QUOTE) isQuoted = true;
    else if (code === OPEN) depth += 1;
    else if (code === OPEN_LIST) lists += 1;
    else if (code === CLOSE_LIST) lists -= 1;
    else if (code === CLOSE) {
      depth -= 1;
      if (depth === 0) return at + 1;
    }
    if (depth + lists > MAX_DEPTH)
      throw new HistoryError(line, `expected at most ${MAX_DEPTH} brackets within each other`);
  }
  return null;
}
