/**
 * Converts recorded calls to operations. An operation is a single command or a whole transaction. A request is an operation,
 * or a call that concerns channels, scripts or modules.
 *
 * @module
 */

import { createHash } from 'node:crypto';
import type { RecordedCall, RecordedEvent } from '../../../../src/contract/calls/recorded-call.ts';
import { errorCodeOf } from '../../../../src/contract/calls/recorded-reply.ts';
import { scriptFormOf, scriptTextIn } from '../../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../../src/store/kv/commands/all-commands.ts';
import { type Command, keysOf } from '../../../../src/store/kv/execution/command.ts';
import { hasTrait, type Stored, type Trait } from '../../../../src/store/kv/execution/usage.ts';
import { memoized } from '../../search/grouping.ts';
import { isUnknown } from '../../search/unknown-command.ts';
import { formOf, keyFormOf } from './text-form.ts';

/** A command that reads or writes data. */
export interface DataCommand {
  readonly command: Command;
  /** Arguments without the command name. */
  readonly args: readonly string[];
  readonly database: number;
  /** Start of the script that EVAL or EVALSHA runs. Null if its text was never sent. */
  readonly script: string | null;
  /** The whole script of an EVALSHA, if the store had it before the record began. */
  readonly cachedScript?: string | undefined;
}

export interface ProgramOperation {
  /** The recorded call. For a transaction, this is the call of EXEC, which has the outcome. */
  readonly call: RecordedCall;
  /** Empty for a request that changes no key of this store. */
  readonly commands: readonly DataCommand[];
  /** Equal for operations that request the same. */
  readonly identity: string;
  /** Equal for the same commands on the same keys, even if the ids in the keys or the other arguments differ. */
  readonly shape: string;
  /** Keys with their database, as in `0:jobs`. */
  readonly keys: readonly string[];
  /** The script calls of a transaction that did not run, because the script was missing or the server was a replica. */
  readonly skipped: readonly DataCommand[];
  readonly isWrite: boolean;
  /** True if the client knows the outcome. */
  readonly isAnswered: boolean;
  /** True if the client closed the connection while it could still have received the reply. */
  readonly isAbandoned: boolean;
}

/** The only error that leaves open whether the command was executed. */
const UNKNOWN_ERROR = 'TIMEOUT';

const SCRIPT_ID_LENGTH = 8;

const OTHER_REQUESTS = /^(?:s?publish|[ps]?subscribe|watch|wait)$/i;

/** Returns the requests in the order in which they began. Calls such as PING and CLIENT are omitted. */
export const requestsIn = memoized((events: readonly RecordedEvent[]): readonly ProgramOperation[] => {
  const queued = new Map<number, RecordedCall[]>();
  const left = new Set(
    events.flatMap(event => (event.kind === 'closed' && event.by === 'client' ? [event.connection] : [])),
  );
  const scripts = new Map([...scriptsIn(events)].map(([hash, text]) => [hash, startOf(text)]));
  return events.flatMap(call => {
    if (call.kind !== 'call') return [];
    const name = call.args[0]?.toLowerCase() ?? '';
    const waiting = queued.get(call.connection) ?? [];
    if (call.outcome === 'queued') {
      queued.set(call.connection, [...waiting, call]);
      return [];
    }
    if (/^(multi|discard|exec)$/.test(name)) queued.delete(call.connection);
    const calls = name === 'exec' ? waiting : [call];
    const commands = calls.flatMap(each => dataCommandOf(each, scripts));
    if (commands.length === 0 && !OTHER_REQUESTS.test(name) && !isUnknown(call)) return [];
    const keys = [...new Set(commands.flatMap(keysIn))];
    const names = commands.map(({ command }) => (command.family === 'scripting' ? 'eval' : command.name));
    const words = commands.length === 0 ? [name, call.args[1] ?? ''] : [...names, ...keys];
    return {
      call,
      commands,
      identity: JSON.stringify(calls.map(identityOf)),
      shape: JSON.stringify(words.map(keyFormOf)),
      keys,
      skipped: skippedIn(call, calls, commands),
      isWrite: commands.some(({ command }) => command.access === 'write'),
      isAnswered: call.reply !== null && errorCodeOf(call.reply) !== UNKNOWN_ERROR,
      isAbandoned: left.has(call.connection) && call.reply === null && call.fault === null,
    };
  });
});

export const operationsIn = memoized((events: readonly RecordedEvent[]): readonly ProgramOperation[] =>
  requestsIn(events).filter(({ commands }) => commands.length > 0),
);

/** Returns the operations that have this one's identity or shape. */
export const alikeIn = (
  operations: readonly ProgramOperation[],
  like: ProgramOperation,
  field: 'identity' | 'shape' = 'shape',
): readonly ProgramOperation[] => operations.filter(other => other[field] === like[field]);

function skippedIn(
  { reply }: RecordedCall,
  calls: readonly RecordedCall[],
  commands: readonly DataCommand[],
): readonly DataCommand[] {
  if (reply?.type !== 'array' || calls[0]?.outcome !== 'queued') return [];
  const results = reply.items.filter((_, at) => commandNamed(calls[at]?.args[0] ?? '') !== undefined);
  return commands.filter((_, at) =>
    ['NOSCRIPT', 'READONLY'].includes(errorCodeOf(results[at] ?? null) ?? ''),
  );
}

function dataCommandOf(call: RecordedCall, scripts: ReadonlyMap<string, string>): readonly DataCommand[] {
  const [name = '', ...args] = call.args;
  const command = commandNamed(name);
  if (command === undefined) return [];
  const { database, cachedScript } = call;
  const script = cachedScript === undefined ? scripts.get(hashOf(call) ?? '') : startOf(cachedScript);
  return [{ command, args, database, script: script ?? null, cachedScript }];
}

/**
 * Returns a value that is equal for equal commands. A script counts as equal whether it is sent as text or as a hash,
 * because a client sends the text again after it reconnects: the store may have forgotten the script.
 */
function identityOf(call: RecordedCall): unknown {
  const { args, lengths, database } = call;
  const name = args[0]?.toLowerCase();
  const hash = hashOf(call);
  if (hash === null || name === 'script') return [database, name, args.slice(1), lengths.slice(1)];
  return [database, name?.replace('evalsha', 'eval'), hash, args.slice(2), lengths.slice(2)];
}

/** Returns the hash of the script in a call. Null if there is no script, if its text was truncated, or for a placeholder of a hash. */
export function hashOf(call: RecordedCall): string | null {
  const [name = '', script = ''] = call.args;
  if (scriptFormOf(name) === 'hash') return script === '' ? null : script.toLowerCase();
  const text = scriptTextIn(call.args);
  return text !== undefined && text.length === call.lengths[call.args.indexOf(text)] ? sha1(text) : null;
}

const sha1 = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

/** Returns the same short text for scripts that differ only in their numbers and ids, which programs may put into them. */
export function scriptIdOf({ commands }: ProgramOperation): string | undefined {
  const texts = commands.flatMap(({ command, script }) => (command.family === 'scripting' ? [script] : []));
  const forms = new Set(texts.map(text => formOf(text ?? '')));
  return texts.length === 0 || texts.includes(null)
    ? undefined
    : sha1([...forms].join()).slice(0, SCRIPT_ID_LENGTH);
}

/** Lets a script begin with its first words: those of its comment, or else of its code. */
const startOf = (script: string): string => script.replace(/^[\s\-[\]]+/, '').replace(/\s+/g, ' ');

/** Returns the scripts that clients have sent, by their hashes. */
export function scriptsIn(events: readonly RecordedEvent[]): ReadonlyMap<string, string> {
  const texts = new Set(
    events.flatMap(event => (event.kind === 'call' ? (scriptTextIn(event.args) ?? []) : [])),
  );
  return new Map([...texts].map(text => [sha1(text), text]));
}

const keysIn = ({ command, args, database }: DataCommand): readonly string[] =>
  keysOf(command, args).map(key => `${database}:${key}`);

/** Returns the command of an operation that has only one. */
export const onlyCommand = ({ commands: [first, other] }: ProgramOperation): DataCommand | undefined =>
  other === undefined ? first : undefined;

/** True if the operation is a single command on one key that has this trait. */
export function isSingle(operation: ProgramOperation, trait: Trait): boolean {
  const only = onlyCommand(operation);
  return only !== undefined && operation.keys.length === 1 && hasTrait(only.command, trait);
}

/** Returns what a single command stores. Null for any other operation. */
export function storedBy(operation: ProgramOperation): Stored | null {
  const only = onlyCommand(operation);
  return only?.command.stores?.(only.args) ?? null;
}

export const isNamed = ({ call }: ProgramOperation, name: RegExp): boolean => name.test(call.args[0] ?? '');

export const SUBSCRIBE = /^[ps]?subscribe$/i;

export const waits = ({ commands }: ProgramOperation): boolean =>
  commands.some(({ command }) => command.waiting !== undefined);

export const isExecuted = ({ isWrite, call }: ProgramOperation): boolean =>
  isWrite && call.outcome === 'done';

export const shareKey = (one: ProgramOperation, other: ProgramOperation): boolean =>
  one.keys.some(key => other.keys.includes(key));

/** True if a write was executed but its client does not know this. */
export const isLost = (operation: ProgramOperation): boolean =>
  isExecuted(operation) && !operation.isAnswered && !operation.isAbandoned;

export const isDeletion = ({ commands }: ProgramOperation): boolean =>
  commands.every(({ command }) => hasTrait(command, 'deletes-key'));

/** True if the operation stores whole strings. It changes the data again only if another client has written in between. */
export const isOverwrite = ({ commands }: ProgramOperation): boolean =>
  commands.every(({ command }) => hasTrait(command, 'replaces-string') && command.stores !== undefined);

/** True if the operation makes stream entries pending. A second XREADGROUP returns other entries, so it does not repeat any work. */
export const isDelivery = ({ commands }: ProgramOperation): boolean =>
  commands.every(({ command }) => hasTrait(command, 'delivers-entries'));

/**
 * True if the operation removed data but the client received no reply. If the client sends the command again, it gets
 * the next element, so this is no repetition.
 */
export const isTaken = (operation: ProgramOperation): boolean =>
  isLost(operation) && operation.commands.length === 1 && operation.commands[0]?.command.takes === true;
