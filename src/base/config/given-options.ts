/**
 * Checks the options that a program passes to the library. No compiler checks them in JavaScript.
 *
 * @module
 */
import { closest } from '../text/closest.js';

/** Has each name of the options. The compiler demands a new option here too. */
export type OptionNames<Options> = Readonly<Record<keyof Options, unknown>>;

export const warnOfOption = (message: string): void =>
  process.emitWarning(message, { code: 'RAFTKV_UNKNOWN_OPTION' });

/** Warns instead of throwing, because a program that passes a further key must keep working. */
export function warnOfUnknown(place: string, given: unknown, names: object): void {
  const known = Object.keys(names);
  if (given !== undefined && typeof given !== 'object') {
    warnOfOption(`${place} ignores a ${typeof given}: pass an object with ${known.join(', ')}`);
    return;
  }
  for (const [name, value] of Object.entries(given ?? {})) {
    if (value === undefined || known.includes(name)) continue;
    const meant = known.find(each => each.startsWith(name)) ?? closest(name, known);
    const hint = meant === null ? `the options are ${known.join(', ')}` : `did you mean ${meant}?`;
    warnOfOption(`${place} ignores the unknown option ${name}; ${hint}`);
  }
}

/** Returns the error message for a value that is none of the choices, otherwise null. */
export const choiceProblem = (name: string, value: unknown, choices: readonly unknown[]): string | null =>
  choices.includes(value) ? null : `${name}: expected ${choices.join(' or ')}, found ${String(value)}`;
