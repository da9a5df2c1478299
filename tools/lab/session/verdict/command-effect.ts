/**
 * Decides what a typed Redis command means for the checker. A command that this module does not know may change every key, so a new command can
 * stop the checker, but cannot make it blame the store.
 *
 * @module
 */

import { COMMAND_TABLE } from '../../../../src/cluster/gateway/commands/lookup.ts';
import { type CommandFamily, keysOf } from '../../../../src/store/kv/execution/command.ts';

export type KeySet = readonly string[] | 'all';

export interface CommandEffect {
  /** The keys that the command may change. */
  readonly writes: KeySet;
  /** Whether later commands on the connection may mean something else, as after MULTI or SELECT. */
  readonly changesConnection: boolean;
}

/** Families whose commands can change keys that they do not name. */
const UNBOUNDED: ReadonlySet<CommandFamily> = new Set(['scripting', 'server', 'raft'] as const);

const names = (text: string): ReadonlySet<string> => new Set(text.split(' '));
const INFORMING = names('command echo info lastsave latency ping publish pubsub role slowlog spublish time');
const OF_CONNECTION = names(
  'auth client discard exec hello monitor multi psubscribe punsubscribe quit readonly readwrite reset select ssubscribe subscribe sunsubscribe ' +
    'unsubscribe unwatch wait waitaof watch',
);

export function effectOf([name = '', ...args]: readonly string[]): CommandEffect {
  const entry = COMMAND_TABLE.find(name);
  if (entry === undefined || INFORMING.has(entry.command.name))
    return { writes: [], changesConnection: false };
  if (OF_CONNECTION.has(entry.command.name)) return { writes: [], changesConnection: true };
  if (entry.kind !== 'store') return { writes: 'all', changesConnection: true };
  const { command } = entry;
  if (command.access === 'read') return { writes: [], changesConnection: false };
  const isBounded = command.keys !== null && !UNBOUNDED.has(command.family);
  return { writes: isBounded ? keysOf(command, args) : 'all', changesConnection: false };
}

/** Returns the keys that a command names if it only reads the store, and null for any other command. */
export function keysReadBy([name = '', ...args]: readonly string[]): readonly string[] | null {
  const entry = COMMAND_TABLE.find(name);
  if (entry?.kind !== 'store' || entry.command.access !== 'read' || INFORMING.has(entry.command.name))
    return null;
  return entry.command.keys === null ? [] : keysOf(entry.command, args);
}

/** Commands with their number of words. The pictures and the sentences of the lab explain only these. */
const PLAIN = names('SET/3 GET/2 INCR/2');

/** Returns null for a plain SET, GET or INCR that the checker can follow. */
export function obstacleIn(words: readonly string[]): 'command' | 'text' | 'number' | null {
  if (!PLAIN.has(`${words[0]?.toUpperCase()}/${words.length}`)) return 'command';
  // A key beyond ASCII has two spellings: bytes in `effectOf`, and text in the history. The checker counts exactly only up to 2^53.
  if (words.some(word => /[^ -~]/.test(word))) return 'text';
  return words.some(word => /\d{15}/.test(word)) ? 'number' : null;
}
