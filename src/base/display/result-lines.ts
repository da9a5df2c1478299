/**
 * Prepares the lines of a result for a terminal.
 *
 * @module
 */
import { textWidth } from './clusters.ts';
import { wrap } from './text.ts';

const VERDICTS = ['PASS', 'FAIL', 'UNDECIDED'] as const;
export type Verdict = (typeof VERDICTS)[number];

const MIN_WIDTH = 20;

export const verdictAtStart = (line: string): Verdict | null =>
  VERDICTS.find(verdict => verdict === /^\w+/.exec(line)?.[0]) ?? null;

/** Breaks a line between words, and indents its further rows. A command stays one line, so that it can be copied. */
export function wrapResultLine(line: string, columns: number): readonly string[] {
  const text = line.trimStart();
  const indent = ' '.repeat(line.length - text.length);
  const width = columns - indent.length - 2;
  if (textWidth(line) <= columns || width < MIN_WIDTH || text.startsWith('again with: ')) return [line];
  return wrap(text, width).map((row, at) => `${indent}${at === 0 ? '' : '  '}${row}`);
}
