/**
 * The calls of a run at which a fault can strike, and the words by which a fault finds one of them again.
 *
 * @module
 */
import type { CommandPattern } from '../../../src/contract/calls/client-fault.ts';
import { actorOf, type RecordedCall, type RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { keysOf } from '../../../src/store/kv/execution/command.ts';
import { globMatcher } from '../../../src/store/kv/glob.ts';
import { memoized } from './grouping.ts';
import { isUnknown } from './unknown-command.ts';

interface CallCommand {
  /** In lower case. */
  readonly name: string;
  readonly words: readonly string[];
  /** The channel of a Pub/Sub command counts as its key. */
  readonly keys: readonly string[];
  readonly isWrite: boolean;
}

export interface ProgramCall {
  /** For a transaction, this is the call of EXEC. */
  readonly event: RecordedCall;
  /** The command, or the commands of the transaction. */
  readonly commands: readonly CallCommand[];
  /** The command that names the call: the first with a key. */
  readonly main: CallCommand;
  readonly keys: readonly string[];
  readonly isWrite: boolean;
  /** For a transaction, the number of its MULTI among those of the run, from 1 on. Null for other calls. */
  readonly transaction: number | null;
}

const PUBLISHES = /^s?publish$/;
const SUBSCRIBES = /^[ps]?subscribe$/;

export const isPubSub = ({ main: { name } }: ProgramCall): boolean =>
  PUBLISHES.test(name) || SUBSCRIBES.test(name);

export const blocks = ({ main, transaction }: ProgramCall): boolean =>
  transaction === null && commandNamed(main.name)?.waiting !== undefined;

/** Returns the pattern of a command that concerns all matching keys or channels. Null for other commands. */
function globOf({ args: [word = '', ...args] }: RecordedCall): string | null {
  return /^psubscribe$/i.test(word) ? (args[0] ?? '*') : (commandNamed(word)?.pattern?.(args) ?? null);
}

/** Number of written keys that a pattern stands for. */
const MAX_MATCHED_KEYS = 16;

/** Gives each call with a pattern the written keys that match it, so that it conflicts with these writes. */
function withMatchedKeys(calls: readonly ProgramCall[]): readonly ProgramCall[] {
  let written: readonly string[] | undefined;
  const matched = new Map<string, readonly string[]>();
  return calls.map(call => {
    const glob = globOf(call.event);
    if (glob === null) return call;
    written ??= [...new Set(calls.flatMap(({ isWrite, keys }) => (isWrite ? keys : [])))];
    const keys = matched.get(glob) ?? written.filter(globMatcher(glob)).slice(0, MAX_MATCHED_KEYS);
    matched.set(glob, keys);
    return { ...call, keys };
  });
}

function commandOf(event: RecordedCall): readonly CallCommand[] {
  const words = event.args;
  const [word = '', ...args] = words;
  const name = word.toLowerCase();
  if (PUBLISHES.test(name) || SUBSCRIBES.test(name)) {
    return [{ name, words, keys: args.slice(0, 1), isWrite: PUBLISHES.test(name) }];
  }
  // A write that comes before WATCH does not abort the transaction, so the order of the two matters.
  if (name === 'watch') return [{ name, words, keys: args, isWrite: false }];
  const command = commandNamed(name);
  // A command that this project does not have may write. The gateway does not know its keys.
  if (command === undefined) return isUnknown(event) ? [{ name, words, keys: [], isWrite: true }] : [];
  if (command.keys === null) return globOf(event) === null ? [] : [{ name, words, keys: [], isWrite: false }];
  return [{ name, words, keys: keysOf(command, args), isWrite: command.access === 'write' }];
}

/** Returns the calls that concern data or channels, in the order of the record. */
export function callsIn(events: readonly RecordedEvent[]): readonly ProgramCall[] {
  const open = new Map<number, { readonly place: number; readonly commands: CallCommand[] }>();
  let transactions = 0;
  const calls = events.flatMap(event => {
    if (event.kind !== 'call') return [];
    const name = event.args[0]?.toLowerCase();
    if (name === 'multi') open.set(event.connection, { place: ++transactions, commands: [] });
    const queue = open.get(event.connection);
    if (event.outcome === 'queued') {
      queue?.commands.push(...commandOf(event));
      return [];
    }
    if (name === 'exec' || name === 'discard') open.delete(event.connection);
    const transaction = name === 'exec' ? queue : undefined;
    const commands = transaction?.commands ?? commandOf(event);
    const main = commands.find(({ keys }) => keys.length > 0) ?? commands[0];
    if (main === undefined) return [];
    const keys = [...new Set(commands.flatMap(command => command.keys))];
    const isWrite = commands.some(command => command.isWrite);
    return [{ event, commands, main, keys, isWrite, transaction: transaction?.place ?? null }];
  });
  return withMatchedKeys(calls);
}

/** Whether the store lacked the script of the call. The call that follows with the script is the one that matters. */
export const lacksScript = ({ event }: ProgramCall): boolean => errorCodeOf(event.reply) === 'NOSCRIPT';

export const sharesKey = (one: ProgramCall, other: ProgramCall): boolean =>
  one.event.database === other.event.database && one.keys.some(key => other.keys.includes(key));

export const isSameActor = (one: ProgramCall, other: ProgramCall): boolean =>
  actorOf(one.event) === actorOf(other.event);

/** Whether the order of the two calls can matter. */
export const conflicts = (one: ProgramCall, other: ProgramCall): boolean =>
  (one.isWrite || other.isWrite) && sharesKey(one, other);

/** Whether the calls outside fixtures come from several requests, or without a hook from several connections, so that their order may differ in the next run. */
export const hasSeveralActors = (calls: readonly ProgramCall[]): boolean =>
  new Set(calls.flatMap(({ event }) => (event.isFixture === true ? [] : (event.request ?? event.connection))))
    .size > 1;

/** The gateway does not match the keys of WATCH, so a fault finds it by its name alone. */
export const isWatch = ({ main }: ProgramCall): boolean => main.name === 'watch';

/** A call by its position among all calls that match a pattern. */
export interface CallAddress {
  readonly pattern: CommandPattern;
  /** From 1 on. */
  readonly place: number;
}

/** Each fault of each site looks for its calls, and a record may have tens of thousands. */
const matchesIn = memoized((_: readonly ProgramCall[]) => new Map<string, readonly ProgramCall[]>());

/** Counts as the gateway does: a transaction matches once if any of its commands matches. */
export function callsMatching(
  { name, key }: CommandPattern,
  calls: readonly ProgramCall[],
): readonly ProgramCall[] {
  const known = matchesIn(calls);
  const id = JSON.stringify([name, key]);
  const isKey = key === null ? null : globMatcher(key);
  const found =
    known.get(id) ??
    calls.filter(({ commands }) =>
      commands.some(each => each.name === name && (isKey === null || each.keys.some(isKey))),
    );
  known.set(id, found);
  return found;
}

export function addressOf(call: ProgramCall, calls: readonly ProgramCall[], key: string | null): CallAddress {
  const { name } = call.main;
  const named = callsMatching({ name, key: null }, calls);
  const matching = isWatch(call) ? named : callsMatching({ name, key }, named);
  return {
    pattern: { name, key: matching.length === named.length ? null : key },
    place: matching.indexOf(call) + 1,
  };
}
