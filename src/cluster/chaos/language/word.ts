/**
 * An argument that is either given, or stored with `let`.
 *
 * @module
 */

import type { ArgumentReader, ParseContext } from './argument-reader.ts';
import { quoteBytes } from './quote.ts';
import { variableIn } from './selector.ts';
import type { Token } from './tokenizer.ts';

/** Bytes, or the name of a variable. */
export type Word = string | { readonly name: string };

/** Returns the name in an unquoted `$name`. `$5` is no name. */
export const nameIn = ({ text, quoted }: Token): string | null =>
  quoted || /^\$\{?\d/.test(text) ? null : variableIn(text);

/** Reads a word in which `$name` must be set. */
export function readWord(reader: ArgumentReader, expected: string): Word {
  const token = reader.next(expected);
  const name = nameIn(token);
  return name === null ? token.bytes : { name: reader.knownName(name, token.start) };
}

/** Returns a word in which a `$name` that is not set is plain text. */
export function lenientWord(token: Token, { names, isLiteral }: ParseContext): Word {
  const name = isLiteral === true ? null : nameIn(token);
  return name !== null && names?.has(name) === true ? { name } : token.bytes;
}

/** Like `lenientWord`, for a word that is never stored. A program that does not know the names leaves the decision to the cluster. */
export function readNameOrText(reader: ArgumentReader, expected: string): Word {
  const token = reader.next(expected);
  const name = nameIn(token);
  return name !== null && reader.context.names?.has(name) !== false ? { name } : token.bytes;
}

/** Returns the texts in a parsed line, at all depths. */
export function textsIn(part: unknown): readonly string[] {
  if (typeof part === 'string') return [part];
  return typeof part === 'object' && part !== null ? Object.values(part).flatMap(textsIn) : [];
}

export const printWord = (word: Word): string =>
  typeof word === 'string' ? quoteBytes(word) : `$${word.name}`;
