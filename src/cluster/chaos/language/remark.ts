/**
 * Explains how an ambiguous argument was interpreted.
 *
 * @module
 */

import { found } from '../../../base/text/found.ts';
import type { Token } from './tokenizer.ts';
import { nameIn, textsIn } from './word.ts';

const CLOCK_WITHOUT_UNIT = /^\s*(?:try\s+)?clock\s+\S+\s+([+\u2212-]?\d[\d.,]*)(?:\s+[^\s\p{L}]|\s*$)/iu;

const PARTITION_WITHOUT_BAR = /^\s*(?:try\s+)?partition\s([^|#]*)(?:#.*)?$/i;

/** Returns a remark on a line that ran, or null if the line was unambiguous. */
export const remarkOn = (line: string): string | null => remarkOnClock(line) ?? remarkOnPartition(line);

/** Returns a remark on the first word that looks like a variable, but that the parsed line has as text. */
export function remarkOnNames(
  tokens: readonly Token[],
  action: object,
  names: ReadonlySet<string>,
): string | null {
  const suspects = tokens.filter(({ quoted, text }) => !quoted && /\$\{?[a-z_]/i.test(text));
  if (suspects.length === 0) return null;
  const texts = new Set(textsIn(action));
  for (const token of suspects) {
    const name = nameIn(token);
    const isReplaced = name !== null && names.has(name) && texts.has(name);
    if (isReplaced || !(texts.has(token.bytes) || texts.has(token.text))) continue;
    const cause =
      name === null
        ? 'a variable must be a whole word'
        : names.has(name)
          ? 'this place takes no variable'
          : 'no `let` has set it';
    return `${found(token.text)} was read as text, because ${cause}: put it in quotes if you mean that`;
  }
  return null;
}

function remarkOnPartition(line: string): string | null {
  const nodes = PARTITION_WITHOUT_BAR.exec(line)?.[1] ?? '';
  const lists = nodes.trim().replace(/\s+/g, ' ').replace(/ ?, ?/g, ',').split(' ');
  if (lists.length < 2) return null;
  return `${lists.join(' ')} was read as one group: for several groups, write ${lists.join(' | ')} with every node in a group (in a shell, quote the bar)`;
}

function remarkOnClock(line: string): string | null {
  const offset = CLOCK_WITHOUT_UNIT.exec(line)?.[1];
  if (offset === undefined || !/[1-9]/.test(offset)) return null;
  return `${offset} was read as milliseconds: write ${offset}ms, or ${offset}s for seconds`;
}
