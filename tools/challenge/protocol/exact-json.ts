/**
 * JSON parser and writer that keep all digits of long numbers. Programs may send 64-bit numbers, but a double has only 53 bits.
 *
 * Such a number is stored as a string that begins with a mark, and is written as a number again.
 *
 * @module
 */
import type { Json } from './message.ts';

const MARK = '\u0000number ';
/** Strings are matched first, so that digits in them stay unchanged. */
const TEXT_OR_LONG_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d{16,}(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
const MARKED = /"\\u0000number ([^"]*)"/g;

/** @throws SyntaxError like `JSON.parse` */
export function parseExactly(text: string): Json {
  if (!/\d{16}/.test(text)) return JSON.parse(text) as Json;
  const exact = text.replace(TEXT_OR_LONG_NUMBER, part =>
    part.startsWith('"') || String(Number(part)) === part ? part : JSON.stringify(`${MARK}${part}`),
  );
  return JSON.parse(exact) as Json;
}

export const writeExactly = (value: Json): string => JSON.stringify(value).replace(MARKED, '$1');
