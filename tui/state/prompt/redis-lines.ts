/**
 * Lets the user type Redis commands: `SET a 1` goes to the leader, `n2> GET a` to node 2. Both become the `redis` command of the language.
 *
 * @module
 */
import { GATEWAY_COMMANDS, READ_COMMANDS, WRITE_COMMANDS } from '../../../src/base/command-names.ts';
import { isCommandName } from '../../../src/cluster/chaos/language/command-table.ts';
import { parseQuietly } from '../../../src/cluster/chaos/local-files.ts';

export const REDIS_NAMES: ReadonlySet<string> = new Set([
  ...READ_COMMANDS,
  ...WRITE_COMMANDS,
  ...GATEWAY_COMMANDS,
]);

/** A colon before a command is allowed, as in a pasted `:kill 1`. */
export const withoutColon = (line: string): string => line.replace(/^\s*:+\s*/, '');

/** These commands of the language do what Redis does, but take only one key. */
const OF_ONE_KEY: ReadonlySet<string> = new Set(['del']);

/**
 * Returns the line in the command language. A name of both languages means the command of the language, unless only Redis accepts the line,
 * as in `DEL a b`, or it is Redis's SCAN: in capitals, or with a cursor as in `scan 0`. `scan "0"` takes the number for a prefix.
 */
export function inCommandLanguage(line: string): string {
  const [, node, rest = '', name = ''] = /^\s*(?:n(\d{1,3})>\s*)?((\S*).*)$/s.exec(line) ?? [];
  if (node !== undefined) return `via ${node} redis ${rest}`;
  const lower = name.toLowerCase();
  if (!REDIS_NAMES.has(lower)) return line;
  if (!isCommandName(lower) || name === 'SCAN' || /^scan\s+\d+(\s|$)/i.test(rest)) return `redis ${rest}`;
  const isRedisOnly =
    (OF_ONE_KEY.has(lower) || name === name.toUpperCase()) &&
    (parseQuietly(rest)?.kind ?? 'redis') === 'redis';
  return isRedisOnly ? `redis ${rest}` : line;
}

/** Returns the Redis commands that begin with this text, in the case in which it is typed. */
export function redisNames(typed: string): readonly string[] {
  if (typed === '') return [];
  const isUpper = typed !== typed.toLowerCase();
  return [...REDIS_NAMES]
    .filter(name => !name.startsWith('raft.'))
    .map(name => (isUpper ? name.toUpperCase() : name))
    .filter(name => name.startsWith(typed))
    .sort();
}
