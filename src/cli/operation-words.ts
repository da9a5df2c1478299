/**
 * Separates the options of `client` and `chaos` from the words of their operation. A key or a value may begin with a hyphen, and commander would
 * read `-Vx3k9` as a request for the version.
 *
 * @module
 */
import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import { InvalidOperation } from '../base/console/cli-error.ts';
import { textOfBytes } from '../base/stored-text.ts';
import { readProc } from '../base/system/proc-files.ts';
import { closest } from '../base/text/closest.ts';

/** Options of redis-cli and its relatives that choose the server, the database or the user, with what replaces them here. Each takes a value. */
const OF_REDIS_CLI: ReadonlyMap<string, string> = new Map([
  ['-n', '--database'],
  ['-p', '--port'],
  ['-u', '--connect'],
  ['--url', '--connect'],
  ['--host', '--connect'],
  ['-a', 'RAFTKV_PASSWORD'],
  ['--pass', 'RAFTKV_PASSWORD'],
  ['--password', 'RAFTKV_PASSWORD'],
  ['--user', 'RAFTKV_USER'],
  ['--username', 'RAFTKV_USER'],
]);
const DATABASE_OPTIONS: readonly string[] = ['--database', '--db'];
const TAKE_NUMBERS: readonly string[] = [...DATABASE_OPTIONS, '--port'];
/** With one of these options, the program exits with 0 and executes nothing. */
const QUESTIONS: ReadonlyMap<string, string> = new Map([
  ['-V', 'version'],
  ['--version', 'version'],
  ['-h', 'help'],
  ['--help', 'help'],
]);
/** Number of words of the operations that the store's table lacks, or has with another syntax. */
const OWN_ARITIES: ReadonlyMap<string, number> = new Map([
  ['put', 3],
  ['cas', 4],
  ['scan', 1],
  ['publish', 3],
  ['spublish', 3],
]);
/** What may stand before a key command in a line of `chaos`, with its number of words. */
const PREFIXES: ReadonlyMap<string, number> = new Map([
  ['try', 1],
  ['as', 2],
  ['via', 2],
  ['start', 1],
  ['redis', 1],
]);
/** Matches `--server`, `-host`, `-P` and `-p7001`, but no number and few random tokens. */
const OPTION_FORM = /^(?!-inf(?:inity)?$)-(?:-[a-zA-Z][\w-]*|[a-z][a-z-]*\d*|[A-Z]\d*)$/;
const AS_DATA = 'If it is a key or a value, put -- before it';

/** A word of the operation that resembles an option. */
interface Suspect {
  readonly at: number;
  readonly name: string;
  /** Null if it resembles no known option. */
  readonly meant: string | null;
}

export const takesOperation = (command: Command): boolean => ['client', 'chaos'].includes(command.name());

/**
 * Returns the words after the name of the command as `OPTIONS -- OPERATION`.
 * @throws InvalidOperation if a word before `--` was probably meant as an option
 */
export async function withOptionsFirst(
  command: Command,
  words: readonly string[],
): Promise<readonly string[]> {
  demandText(words);
  const [options, operands]: [string[], string[]] = [[], []];
  const rest = [...words];
  const suspects: Suspect[] = [];
  for (let word = rest.shift(); word !== undefined && word !== '--'; word = rest.shift()) {
    const [name = ''] = word.split('=', 1);
    const option = command.options.find(({ long }) => long === name);
    if (option === undefined && !QUESTIONS.has(word)) {
      const meant = optionMeant(command, name, name === word ? rest[0] : word.slice(name.length + 1));
      if (meant !== null || OPTION_FORM.test(name)) suspects.push({ at: operands.length, name, meant });
      operands.push(word);
    } else if (option?.required !== true || name !== word) options.push(word);
    else if (rest.length === 0) throw new InvalidOperation(`option '${option.flags}' argument missing`);
    else options.push(`${name}=${rest.shift()}`);
  }
  operands.push(...rest);
  const nameAt = existsSync(operands[0] ?? '') ? 1 : 0;
  for (const suspect of suspects) {
    const isOfRedisCli = suspect.meant !== null && OF_REDIS_CLI.has(suspect.name);
    if (isOfRedisCli || !(await isData(operands.slice(nameAt), suspect.at - nameAt)))
      throw new InvalidOperation(`unknown option ${suspect.name}${guess(command, suspect)}. ${AS_DATA}`);
  }
  if (operands.length > nameAt + 1) refuseQuestion(command, options);
  return [...options, '--', ...operands];
}

function guess(command: Command, { meant }: Suspect): string {
  if (meant === null) return '';
  const isOfClient = command.name() === 'chaos' && DATABASE_OPTIONS.includes(meant);
  return ` (did you mean ${isOfClient ? 'raftkv client ' : ''}${meant}?)`;
}

/** A word is data only if the operation would be incomplete without it, as in `get --row`. Otherwise the command might change the wrong store. */
async function isData(operation: readonly string[], at: number): Promise<boolean> {
  const name = operation[0]?.toLowerCase() ?? '';
  const skipped = PREFIXES.get(name);
  if (skipped !== undefined) return at >= skipped && isData(operation.slice(skipped), at - skipped);
  // SET rejects every word after its value that is not one of its own options.
  if (name === 'set' && at === 2) return true;
  // This module is loaded late, because it imports the whole store.
  const { commandNamed } = await import('../store/kv/commands/all-commands.ts');
  return operation.length === Math.abs(OWN_ARITIES.get(name) ?? commandNamed(name)?.arity ?? 0);
}

/** Returns null if the word resembles no known option. An abbreviation or an option of redis-cli counts only with a value that fits. */
function optionMeant(command: Command, name: string, value: string | undefined): string | null {
  const fits = (meant: string): boolean =>
    value !== undefined && (!TAKE_NUMBERS.includes(meant) || /^\d*$/.test(value));
  const replacement = OF_REDIS_CLI.get(name);
  if (replacement !== undefined) return fits(replacement) ? replacement : null;
  const known = [...command.options.flatMap(({ long }) => long ?? []), ...DATABASE_OPTIONS];
  if (!/^--[a-z]{2}/i.test(name)) {
    const doubled = name.replace(/^[-\u2010-\u2015\u2212]/, '--');
    return (
      known.find(long => long === doubled) ?? (doubled === name ? null : closest(doubled, ['--database']))
    );
  }
  const abbreviated = command.options.find(
    ({ long = '', required }) => long.startsWith(name) && (!required || fits(long)),
  );
  return closest(name, known) ?? abbreviated?.long ?? null;
}

/** `client put --help` and `chaos kill leader --help` ask for the help. `client put KEY --help` must not look like a stored value. */
function refuseQuestion(command: Command, options: readonly string[]): void {
  for (const option of options) {
    const asked = QUESTIONS.get(option);
    if (asked === 'version' || (asked === 'help' && command.name() === 'client'))
      throw new InvalidOperation(`${option} prints the ${asked}, and executes nothing. ${AS_DATA}`);
  }
}

/** Node.js replaces the invalid bytes of an argument with U+FFFD. Only `/proc` shows whether the user has typed that character. */
function demandText(words: readonly string[]): void {
  if (words.some(word => word.includes('\ufffd')) && textOfBytes(readProc('self/cmdline')) === null)
    throw new InvalidOperation(
      'an argument is not valid UTF-8: send binary data with a Redis client, such as redis-cli -x',
    );
}
