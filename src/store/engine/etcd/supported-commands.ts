/**
 * Defines which commands this engine supports. Most fetch the keys that they name, a few scan the keys themselves, and the rest is refused.
 *
 * @module
 */

import type { BatchRecord, RecordedCommand } from '../../kv/batch-records.ts';
import { looksUpKeys } from '../../kv/commands/sort.ts';
import { type Command, hasRightArity } from '../../kv/execution/command.ts';
import { hasTrait } from '../../kv/execution/usage.ts';
import { unknownCommand } from '../../kv/replies/error-replies.ts';
import type { KeyRange } from './key-range.ts';

/** Commands of the command table that are not supported, with the reason. */
export const NOT_SUPPORTED: ReadonlyMap<string, string> = new Map([
  ['randomkey', 'etcd cannot choose a key at random'],
  ...['function', 'fcall', 'fcall_ro'].map((name): [string, string] => [
    name,
    'libraries of functions are not kept in etcd',
  ]),
  ['raft.session', 'results are not kept in etcd, so a command cannot be kept from running twice'],
  ['raft.once', 'results are not kept in etcd, so a command cannot be kept from running twice'],
]);

/** Commands on all keys. Each needs its own request, so none of them can be part of a transaction. */
export const isOfKeyspace = (command: Command): boolean =>
  command.keys === null &&
  (command.access === 'read' || (hasTrait(command, 'changes-databases') && command.name !== 'swapdb'));

export type CommandLimits = { readonly range: KeyRange; readonly maxOperations: number };

/** Returns the reason why a command is refused regardless of its keys, or null if it is accepted. */
export function refusalOfCommand({ command, args }: RecordedCommand): string | null {
  if (command === undefined) return unknownCommand('?', args).text.replace(/^ERR /, '');
  const why = NOT_SUPPORTED.get(command.name) ?? refusalOfArguments(command, args);
  return why === undefined ? null : `${command.name.toUpperCase()} is not offered on etcd: ${why}`;
}

function refusalOfArguments(command: Command, args: readonly string[]): string | undefined {
  const isOpen = hasTrait(command, 'looks-up-keys') && looksUpKeys(args.slice(1));
  return isOpen ? 'with BY or GET it reads keys that only the elements name' : undefined;
}

/** Returns the reason why a record is refused, or null if it is accepted. */
export function refusalOfRecord(record: BatchRecord, { range, maxOperations }: CommandLimits): string | null {
  if (record.isOnce) return `RAFT.ONCE is not offered on etcd: ${NOT_SUPPORTED.get('raft.once')}`;
  for (const recorded of record.commands) {
    const refusal = refusalOfCommand(recorded);
    if (refusal !== null) return refusal;
    if (record.isTransaction && isAboutAllKeys(recorded)) {
      return `${recorded.command?.name.toUpperCase()} cannot be part of a transaction on etcd`;
    }
  }
  if (record.keys.length > maxOperations) {
    return `${record.keys.length} keys at once: etcd takes up to ${maxOperations} in a transaction`;
  }
  const refused = record.keys.find(key => !range.canHold(key));
  if (refused === undefined) return null;
  return refused === ''
    ? 'etcd has no empty key; give the store a prefix'
    : 'this key is reserved for PUBLISH';
}

/** Returns whether a command concerns all keys. With a wrong number of arguments it does not, and gets the usual error reply. */
export function isAboutAllKeys({ command, args }: RecordedCommand): boolean {
  return command !== undefined && isOfKeyspace(command) && hasRightArity(command, args.length);
}
