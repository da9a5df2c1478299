/**
 * Finds a title, label or comment that gives percent as the unit of a matrix. Below "Packet loss (%)", 0.5 may mean 0.5 % or 50 %.
 *
 * @module
 */
import { withoutComments } from './matrix-layout.ts';

/** A percent sign or word, with the number or range before it. */
const PERCENT =
  /(?:(?<![\d.,])(\d{1,3} ?(?:[-–…]|\.\.+|to) ?)?(\d{1,3}(?:[.,]\d{1,9})?)[ \u00a0\u202f]?)?(?:[%％]|per ?cent(?!ile)|prozent|pour ?cent|por ?c[ie]+nt|(?<![a-z])pct(?![a-z]))/gi;
/** A URL may have escapes. A line such as "fractions, not percent" denies the unit. */
const NO_UNIT = /\bhttps?:\/\/\S+|^.*\bnot (?:an? |in )?(?:per ?cent|%).*$/gim;
/** The signs that begin a comment in MATLAB or a magic line in a notebook. */
const LEADING_SIGNS = /^[ \t]*%+/gm;

const blanks = (part: string): string => ' '.repeat(part.length);

/**
 * Returns the position of the unit, or null. An amount is no unit: any amount in a comment, and one in a title that equals a value.
 *
 * @param values the cells, none of which has a percent sign
 */
export function percentUnitAt(text: string, values: readonly number[]): number | null {
  if (values.every(value => value === 0)) return null;
  const code = withoutComments(text);
  const signless = text.replace(LEADING_SIGNS, blanks).replace(NO_UNIT, blanks);
  for (const { 0: whole, 1: range, 2: amount, index } of signless.matchAll(PERCENT)) {
    const isComment = code.slice(index, index + whole.length).trim() === '';
    const isValue = values.includes(Number(`${amount?.replace(',', '.')}e-2`)) && amount !== '0';
    const isScale = amount === '100' && range !== undefined;
    if (amount === undefined || isScale || !(isComment || isValue)) return index;
  }
  return null;
}
