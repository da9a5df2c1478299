/**
 * How a connection looks while a fault imitates a state of Redis: an empty script cache, a demoted primary, or a lagging replica.
 *
 * Where it can, the gateway lets the store give the answer: it sends a command that has the same result as the original would have in that
 * state. `tests/tools/try/imitations.test.ts` compares the answers with those of a real Redis.
 *
 * @module
 */
import { WRITING_SCRIPT_COMMANDS } from '../../../base/command-names.ts';
import { STALE_PREFIX } from '../../../contract/calls/client-fault.ts';
import { commandNamed } from '../../../store/kv/commands/all-commands.ts';
import { keyPlaces } from '../../../store/kv/execution/key-places.ts';
import { error, isArrayReply, isErrorReply, type Reply } from '../../../store/kv/replies/reply.ts';
import { faultReply } from './refusals.ts';

export type Imitation =
  /** The gateway answers, and the store never gets the command. */
  | { readonly kind: 'answer'; readonly reply: Reply }
  /** The store gets these words. `asReplica`: the reply must pass through `textAtReplica`. */
  | { readonly kind: 'send'; readonly args: string[]; readonly asReplica?: true };

const NO_SCRIPT = error('NOSCRIPT No matching script. Please use EVAL.');
const UNKNOWN_HASH = '0'.repeat(40);

/** @param loaded hashes of the scripts that clients have sent since the cache was emptied */
export function withoutScripts(
  args: readonly string[],
  loaded: ReadonlySet<string>,
  isQueued: boolean,
): Imitation | null {
  const [name = '', second = '', ...rest] = args;
  const known = (hash: string): string => (loaded.has(hash.toLowerCase()) ? hash : UNKNOWN_HASH);
  if (/^script$/i.test(name) && /^exists$/i.test(second))
    return { kind: 'send', args: [name, second, ...rest.map(known)] };
  if (!/^evalsha(_ro)?$/i.test(name) || loaded.has(second.toLowerCase())) return null;
  const [keyCount = '', ...words] = rest;
  const isWellFormed = /^(0|[1-9]\d*)$/.test(keyCount) && Number(keyCount) <= words.length;
  // Redis reports a missing script of a transaction among the results of EXEC, and wrong arguments before a missing script.
  return isQueued || !isWellFormed
    ? { kind: 'send', args: [name, UNKNOWN_HASH, ...rest] }
    : { kind: 'answer', reply: NO_SCRIPT };
}

const LOADING = error('LOADING Redis is loading the dataset in memory');

/** A Redis that loads its data refuses the commands that use keys. */
export const whileLoading = ([name = '']: readonly string[]): Imitation | null =>
  (commandNamed(name)?.keys ?? null) === null ? null : { kind: 'answer', reply: LOADING };

const READ_ONLY = "READONLY You can't write against a read only replica.";
const NO_WAIT =
  'ERR WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.';
/** A primary that becomes a replica sends this to its blocked clients, and closes their connections. */
export const UNBLOCKED = `-${faultReply('UNBLOCKED', '').text}\r\n`;

/** What a store answers if the read-only form of a script call writes, or if it is too old to have that form. */
const SCRIPT_WRITES =
  /ERR (?:Write commands are not allowed from read-only scripts\.|Can not execute a script with write flag using \*_ro command\.|unknown command [`'](?:eval|evalsha)_ro[`'][^\r]*)/i;

/** The state of a connection that decides what a replica does with a command. */
export interface ReplicaClient {
  /** Null outside of a transaction. */
  readonly queued: readonly (readonly string[])[] | null;
  /** Whether the transaction began at the replica, so that its scripts can only read. */
  readonly isQueuedAtReplica: boolean;
  readonly primary: { readonly host: string; readonly port: number };
}

/** These go through the log of this store, but change no data. */
const isAllowed = ([name = '', action = '']: readonly string[]): boolean =>
  /^script$/i.test(name) || (/^function$/i.test(name) && /^(list|dump|stats|kill|help)$/i.test(action));

const writes = (args: readonly string[]): boolean =>
  commandNamed(args[0] ?? '')?.access === 'write' && !isAllowed(args);

export function atReplica(args: readonly string[], client: ReplicaClient): Imitation | null {
  const { queued, isQueuedAtReplica, primary } = client;
  const [word = '', ...rest] = args;
  const name = word.toLowerCase();
  const answer = (reply: Reply): Imitation => ({ kind: 'answer', reply });
  if (name === 'exec' && !isQueuedAtReplica && queued?.some(writes) === true)
    return answer(error(`EXECABORT Transaction discarded because of: ${READ_ONLY}`));
  if (WRITING_SCRIPT_COMMANDS.includes(name))
    return { kind: 'send', args: [`${name}_ro`, ...rest], asReplica: true };
  if (writes(args)) return answer(error(READ_ONLY));
  if (name === 'exec' || name === 'info' || name === 'hello')
    return { kind: 'send', args: [...args], asReplica: true };
  if (queued !== null) return null;
  if (name === 'role') return answer(['slave', primary.host, primary.port, 'connected', 0]);
  return name === 'wait' ? answer(error(NO_WAIT)) : null;
}

const ROLE_IN_INFO = /([$=])(\d+)(\r\n(?:txt:)?# .*?\r\nrole:)master\r\n/s;
const REPLICA_FIELDS = 'slave\r\nmaster_link_status:up\r\n';

/** Turns the encoded reply of a primary into that of a replica. */
export const textAtReplica = (text: string): string =>
  text
    .replace(new RegExp(`(?<=(?:^|\r\n)-)${SCRIPT_WRITES.source}`, 'gi'), READ_ONLY)
    .replace(
      '$4\r\nrole\r\n$6\r\nmaster\r\n$7\r\nmodules',
      () => '$4\r\nrole\r\n$7\r\nreplica\r\n$7\r\nmodules',
    )
    .replace(
      ROLE_IN_INFO,
      (_, type: string, length: string, before: string) =>
        `${type}${Number(length) + REPLICA_FIELDS.length - 'master\r\n'.length}${before}${REPLICA_FIELDS}`,
    );

/** Does the same for the errors of scripts in a reply that is recorded. */
export function replyAtReplica(reply: Reply): Reply {
  if (isErrorReply(reply)) return SCRIPT_WRITES.test(reply.text) ? error(READ_ONLY) : reply;
  return isArrayReply(reply) ? reply.map(replyAtReplica) : reply;
}

/** Lets a read use the old values that `raftkv try` has stored under other names. The real keys stay as they are, and so does a WATCH. */
export function onStaleCopies(args: readonly string[]): string[] {
  const places = keyPlaces(commandNamed(args[0] ?? '')?.keys ?? null, place => args[place], args.length);
  return args.map((word, at) => (places.includes(at) ? `${STALE_PREFIX}${word}` : word));
}
