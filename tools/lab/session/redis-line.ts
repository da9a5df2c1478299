/**
 * Parses Redis commands on the command line: `LPUSH jobs a` goes to the leader, `n2> LPUSH jobs a` to node 2.
 *
 * @module
 */
import { isCommandName } from '../../../src/cluster/chaos/language/command-table.ts';
import { wordsOf } from '../../../src/cluster/chaos/language/parse.ts';
import { CommandSyntaxError } from '../../../src/cluster/chaos/language/syntax-error.ts';
import { COMMAND_TABLE } from '../../../src/cluster/gateway/commands/lookup.ts';

export interface RedisLine {
  readonly node: number | null;
  /** Words as latin1 strings, one character per byte. */
  readonly words: readonly string[];
}

/**
 * Returns null if the line belongs to the command language. A name that exists in both languages means the Redis command if it is in capitals, or if
 * it follows the name of a node.
 */
export function redisLineOf(line: string): RedisLine | null {
  const [, node, rest = ''] = /^(?:n(\d{1,3})>\s*)?(.*)$/s.exec(line.trim()) ?? [];
  let words: readonly string[];
  try {
    words = wordsOf(rest).map(({ bytes }) => bytes);
  } catch (error) {
    if (error instanceof CommandSyntaxError) return null;
    throw error;
  }
  const [name = ''] = words;
  if (name === '') return null;
  if (node !== undefined) return { node: Number(node), words };
  const isOther = isCommandName(name.toLowerCase()) && name !== name.toUpperCase();
  const isRedis = !isOther && COMMAND_TABLE.find(name) !== undefined;
  return isRedis ? { node: null, words } : null;
}

/** Returns the Redis commands that begin with this text, for completion. */
export const redisNames = (start: string): readonly string[] =>
  start === ''
    ? []
    : COMMAND_TABLE.all
        .map(({ command }) => command.name.toUpperCase())
        .filter(name => name.startsWith(start.toUpperCase()));
