/**
 * Reads the row of a command by its name, in upper or lower case.
 *
 * @module
 */
import { commandNamed } from './commands/all-commands.ts';
import { hasTrait, type Trait, type Usage } from './execution/usage.ts';

/** Whether the store has this command, and its row has one of the traits. */
export const isCommandWith = (name: string, ...traits: readonly Trait[]): boolean =>
  traits.some(trait => hasTrait(commandNamed(name) ?? {}, trait));

/** Returns undefined unless the command runs a script. */
export const scriptFormOf = (name = ''): Usage['script'] => commandNamed(name)?.script;

/** Whether the command runs a script that is given as its text or its hash. */
export const isEval = (name = ''): boolean => (scriptFormOf(name) ?? 'function') !== 'function';

/** Returns the text of the script that a call runs or loads. */
export const scriptTextIn = ([name = '', second = '', third]: readonly string[]): string | undefined =>
  scriptFormOf(name) === 'text' ? second : /^script load$/i.test(`${name} ${second}`) ? third : undefined;
