/**
 * Checks the options that a program passes to the library. No compiler checks them in JavaScript.
 *
 * @module
 */
import { closest } from '../text/closest.js';
import { InvalidValue } from '../text/invalid-value.js';

/** Has each name of the options. The compiler demands a new option here too. */
export type OptionNames<Options> = Readonly<Record<keyof Options, unknown>>;

export const warnOfOption = (message: string): void =>
  process.emitWarning(message, { code: 'RAFTKV_UNKNOWN_OPTION' });

/** A cluster that ignores one of these options loses its data, or serves everyone. */
const VITAL: readonly unknown[] = ['dataDirectory', 'users', 'passwordFile', 'usersFile', 'tlsClients'];

/**
 * Only warns, because a program that passes a further key must keep working.
 *
 * @throws InvalidValue if a key seems to stand for a vital option
 */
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
    if (VITAL.includes(meant) && !Object.hasOwn(given ?? {}, meant ?? ''))
      throw new InvalidValue(`${place} has no option ${name}; ${hint}`);
    warnOfOption(`${place} ignores the unknown option ${name}; ${hint}`);
  }
}

/** Returns the error message for a value that is none of the choices, otherwise null. */
export const choiceProblem = (name: string, value: unknown, choices: readonly unknown[]): string | null =>
  choices.includes(value) ? null : `${name}: expected ${choices.join(' or ')}, found ${String(value)}`;
