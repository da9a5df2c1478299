/**
 * Quotes keys, values and names for command lines, and reads them back.
 *
 * A command line is text, while keys and values are bytes (latin1 strings, one character per byte). Text is stored as its UTF-8 bytes. In double
 * quotes, each of `\n \r \t \\ \"` and `\xHH` stands for one byte. Single quotes support only `\'` and `\\`.
 *
 * @module
 */
import { bytesOfText, printBytes, textOfBytes } from '../../../base/stored-text.ts';
import { TYPOGRAPHIC_QUOTE } from '../../../base/text/typographic-quotes.ts';

/** Fast path for plain ASCII words. Most words match it, and even a value of one megabyte is checked quickly. */
const SIMPLE = /^[\w.:+@/-]+$/;
const BARE = /^[^\s"'\\#;|,\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Zs}\p{Cs}\p{Cn}\p{Co}]+$/u;
const VARIABLE = /^\$\{?[a-z_]\w*\}?$/i;

/** Returns the bytes as one word of a command line, in quotes where another meaning would be possible. */
export const quoteBytes = (bytes: string): string => {
  if (SIMPLE.test(bytes)) return bytes;
  const text = textOfBytes(bytes);
  const isBare = text !== null && BARE.test(text) && !VARIABLE.test(text) && !TYPOGRAPHIC_QUOTE.test(text);
  return isBare ? text : `"${printBytes(bytes)}"`;
};

/** Quotes text, such as the name of a file. */
export const quoteText = (text: string): string => quoteBytes(bytesOfText(text));

const MAX_LISTED_KEYS = 50;

/** Names keys in a comment or a message. */
export function keyList(keys: readonly string[]): string {
  const more = keys.length - MAX_LISTED_KEYS;
  return keys.slice(0, MAX_LISTED_KEYS).map(quoteBytes).join(', ') + (more > 0 ? `, and ${more} more` : '');
}

/** Joins the parts of a line, without the empty ones. */
export const words = (...parts: readonly (string | number)[]): string =>
  parts.filter(part => part !== '').join(' ');

/**
 * Joins separate arguments, as received from a Redis client or a shell, into one command line. A single argument is taken as the whole line.
 *
 * @param words latin1 strings, one character per byte
 */
export const lineOfArguments = (words: readonly string[]): string => {
  const [only] = words;
  if (words.length === 1 && only !== undefined) return textOfBytes(only) ?? only;
  return words.map(word => (isPlain(word) ? word : quoteBytes(word))).join(' ');
};

/** Returns whether a word needs no quotes. This includes operators that a shell passes as separate words or within a word. */
const isPlain = (word: string): boolean => /^[\w.,;|*$<>=!+@%/:-]+$/.test(word);
