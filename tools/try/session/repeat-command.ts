/**
 * The command that repeats a result of `raftkv try`, with all options that can change it.
 *
 * @module
 */
import { shellCommand } from '../../../src/base/text/shell.ts';

/** Options that only choose the faults or the output, with the number of their values. */
const OF_OUTPUT: Readonly<Record<string, number>> = {
  '--save': 1,
  '--shorten': 1,
  '--report': 1,
  '--json': 0,
  '--quiet': 0,
  '--accept-all': 0,
};
const OF_SEARCH: Readonly<Record<string, number>> = {
  '--runs': 1,
  '--search-time': 1,
  '--jobs': 1,
  '--bail': 0,
  '--seed': 1,
  '--faults': 1,
  '--test': 1,
  '--script': 1,
  '--nodes': 1,
};

/**
 * @param given the arguments of this process after `try`
 * @param words the program and its arguments
 * @param script the file with the faults; null: the command repeats the search
 * @param test the test of a suite that gets these faults
 */
export function repeatCommand(
  given: readonly string[],
  words: readonly string[],
  script: string | null,
  test?: string,
): string {
  const end = given.indexOf('--');
  const options = end === -1 ? given.filter(word => !words.includes(word)) : given.slice(0, end);
  const isOwnScript = options.some(word => /^--script(=|$)/.test(word));
  const dropped = script === null || isOwnScript ? OF_OUTPUT : { ...OF_OUTPUT, ...OF_SEARCH };
  const kept: string[] =
    script === null || isOwnScript
      ? []
      : ['--script', script, ...(test === undefined ? [] : ['--test', test])];
  for (let at = 0; at < options.length; at++) {
    const word = options[at] ?? '';
    const [name = ''] = word.split('=', 1);
    if (!Object.hasOwn(dropped, name)) kept.push(withoutPassword(word));
    else if (name === word) at += dropped[name] ?? 0;
  }
  return shellCommand(['raftkv', 'try', ...kept, '--', ...words]);
}

/** The command is saved in scripts and reports. The password of a target can also come from RAFTKV_TARGET_PASSWORD. */
const withoutPassword = (word: string): string =>
  word.replace(
    /(:\/\/)([^:/@]*):.*@/s,
    (_, scheme: string, user: string) => `${scheme}${user === '' ? '' : `${user}@`}`,
  );
