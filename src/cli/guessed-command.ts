/**
 * Names the right command for one that a user has guessed, such as `raftkv start` or `raftkv kill leader`.
 *
 * @module
 */
import { READ_COMMANDS, WRITE_COMMANDS } from '../base/command-names.ts';
import { shellCommand } from '../base/text/shell.ts';
import { isCommandName } from '../cluster/chaos/language/command-table.ts';
import { EXPERIMENTS } from '../harness/experiments.ts';

/** The words of other tools, by the command line that replaces them. Their arguments mean something else here. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  'raftkv serve': ['start', 'up', 'server', 'cluster', 'launch'],
  'raftkv-tui': ['tui', 'ui', 'gui', 'top', 'watch', 'monitor', 'dashboard', 'demo'],
  'raftkv status': ['ps', 'info', 'ping', 'health', 'endpoint', 'nodes', 'leader', 'get nodes'],
  'raftkv client --help': ['cli'],
  'raftkv client del KEY': ['delete', 'rm'],
  'raftkv chaos kill NODE; Ctrl-C stops a whole server': ['stop', 'down', 'shutdown'],
  'raftkv hosts': ['member', 'members'],
  'raftkv backup FILE': ['snapshot save'],
  'raftkv sim': ['simulate'],
  'raftkv bench': ['benchmark'],
  'raftkv --version': ['version'],
};

const isOneOf = (words: readonly string[], word: string): boolean => words.includes(word);

/** Returns the words that belong before a guessed command, or null. */
function prefixOf(name: string): string | null {
  if (name === 'put' || name === 'debug') return 'raftkv client';
  if (isOneOf(READ_COMMANDS, name) || isOneOf(WRITE_COMMANDS, name)) return 'raftkv client';
  if (isOneOf(EXPERIMENTS, name)) return 'raftkv test';
  if (isCommandName(name)) return 'raftkv chaos';
  return name.endsWith('.chaos') ? 'raftkv run' : null;
}

/**
 * Returns the command line that the user probably meant, or null.
 *
 * @param words arguments after the program's name. The first one is no command.
 */
export function guessedCommand([first = '', ...rest]: readonly string[]): string | null {
  const name = first.toLowerCase();
  const [second = ''] = rest;
  if (name === 'start' && /^\d+$/.test(second)) return `raftkv chaos revive ${second}`;
  const synonym = Object.entries(SYNONYMS).find(
    ([, words]) => words.includes(name) || words.includes(`${name} ${second}`),
  );
  if (synonym !== undefined) return synonym[0];
  const prefix = prefixOf(name);
  return prefix === null ? null : shellCommand([...prefix.split(' '), first, ...rest]);
}
