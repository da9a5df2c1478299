/**
 * Checks the options that a program passes to the library. No compiler checks them in JavaScript.
 *
 * @module
 */
import { closest } from '../text/closest.ts';
import { InvalidValue } from '../text/invalid-value.ts';

/** Has each name of the options. The compiler demands a new option here too. */
export type OptionNames<Options> = Readonly<Record<keyof Options, unknown>>;

/**
 * An ignored option could leave a cluster without its password, its certificate or its data directory.
 *
 * @throws InvalidValue
 */
export function rejectUnknown(place: string, given: unknown, names: object): void {
  const known = Object.keys(names);
  if (given !== undefined && typeof given !== 'object')
    throw new InvalidValue(`${place}: expected an object with ${known.join(', ')}, found a ${typeof given}`);
  for (const [name, value] of Object.entries(given ?? {})) {
    if (value === undefined || known.includes(name)) continue;
    const meant = known.find(each => each.startsWith(name)) ?? closest(name, known);
    const hint = meant === null ? `the options are ${known.join(', ')}` : `did you mean ${meant}?`;
    throw new InvalidValue(`${place} has no option ${name}; ${hint}`);
  }
}

/** Returns the error message for a value that is none of the choices, otherwise null. */
export const choiceProblem = (name: string, value: unknown, choices: readonly unknown[]): string | null =>
  choices.includes(value) ? null : `${name}: expected ${choices.join(' or ')}, found ${String(value)}`;
