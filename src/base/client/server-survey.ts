/**
 * Asks another server what it is and what it holds, for `migrate`, `--from` and `--target`. A refusal is not an absence: each question has
 * the answers yes, no and "not allowed to know".
 *
 * @module
 */
import { COMMANDS_WITH_SUBCOMMANDS } from '../command-names.ts';
import type { CommandOutcome } from './connection.ts';
import { type PlainReply, plain } from './reply.ts';

export type Answer =
  | { readonly kind: 'yes'; readonly reply: PlainReply }
  /** The server lacks the feature. */
  | { readonly kind: 'no'; readonly message: string }
  /** `why` names the missing right. */
  | { readonly kind: 'forbidden'; readonly why: string };

/** What the server has shown, and a warning for what it may have kept back. */
export interface Seen<Value> {
  readonly value: Value;
  readonly gap: string | null;
}

export interface DatabaseSize {
  readonly database: number;
  readonly keys: number;
  /** Number of keys with a TTL. Null if the server does not tell. */
  readonly expiring: number | null;
  /** Whether a hash has fields with a TTL. Null if the server does not tell. */
  readonly hasExpiringFields: boolean | null;
}

/** Name and source of a function library. */
export type Library = readonly [name: string, code: string];

export type Execute = (words: readonly string[]) => Promise<CommandOutcome>;
type Facts = Readonly<Record<string, string>>;

export const listOf = (reply: PlainReply | undefined): readonly PlainReply[] =>
  Array.isArray(reply) ? reply : [];

/** Returns what a user lacks, who has got this NOPERM error for this command. */
export function lackOf([name = '', second = '']: readonly unknown[], error: string): string {
  const words = COMMANDS_WITH_SUBCOMMANDS.includes(String(name).toLowerCase())
    ? [String(name), String(second)]
    : [String(name)];
  if (/ access .*database/.test(error))
    return 'this user may not use that database (it needs the right alldbs)';
  if (/ access .*key/.test(error)) return 'this user may not use all keys (it needs the right ~*)';
  return `this user may not call ${words.join(' ').toUpperCase()} (it needs the right +${words.join('|').toLowerCase()})`;
}

/** @throws ClientError if the connection fails, or if the server cannot answer now, as with LOADING */
export async function ask(execute: Execute, ...words: readonly string[]): Promise<Answer> {
  const outcome = await execute(words);
  if (outcome.kind === 'ok') return { kind: 'yes', reply: plain(outcome.reply) };
  const { replyCode, message } = outcome.error;
  if (replyCode === 'NOPERM') return { kind: 'forbidden', why: lackOf(words, message) };
  // An error code is in capitals. miniredis sends some errors without one.
  const hasNoCode = replyCode !== null && /[a-z]/.test(replyCode);
  if (replyCode === 'ERR' || replyCode === 'NOPROTO' || hasNoCode) return { kind: 'no', message };
  throw outcome.error;
}

/** Reads a list of names and values in turn. */
const fieldsIn = (reply: PlainReply): Facts =>
  Object.fromEntries(
    listOf(reply).flatMap((name, at, all) => (at % 2 === 0 ? [[String(name), String(all[at + 1])]] : [])),
  );

const factsIn = (info: string): Facts =>
  Object.fromEntries(
    [...info.matchAll(/^([\w-]+):(.*?)\r?$/gm)].map(([, name = '', value = '']) => [name, value]),
  );

export const sizesIn = (info: string): readonly DatabaseSize[] =>
  [...info.matchAll(/^db(\d+):keys=(\d+),expires=(\d+)(.*)/gm)]
    .map(([, database, keys, expiring, rest = '']) => ({
      database: Number(database),
      keys: Number(keys),
      expiring: Number(expiring),
      hasExpiringFields: /(?:subexpiry|keys_with_volatile_items)=[1-9]/.test(rest),
    }))
    .filter(({ keys }) => keys > 0);

/** The first versions with a command. If a later version does not know the command, its config has disabled it. */
const SINCE: Readonly<Record<string, { readonly Redis: number; readonly Valkey: number }>> = {
  FUNCTION: { Redis: 7, Valkey: 7 },
  HPTTL: { Redis: 7.4, Valkey: 9 },
  HPEXPIRETIME: { Redis: 7.4, Valkey: 9 },
};
const MAX_DATABASES = 2 ** 16;

export class ServerSurvey {
  /** The fields of INFO. Without INFO, those that HELLO gives too. */
  readonly facts: Facts;
  readonly #execute: Execute;

  private constructor(execute: Execute, facts: Facts) {
    this.#execute = execute;
    this.facts = facts;
  }

  /** @throws like `ask` */
  static async of(execute: Execute): Promise<ServerSurvey> {
    const info = await ask(execute, 'INFO');
    if (info.kind === 'yes') return new ServerSurvey(execute, factsIn(String(info.reply)));
    // No ACL can forbid HELLO.
    const hello = await ask(execute, 'HELLO', '2');
    if (hello.kind !== 'yes') return new ServerSurvey(execute, {});
    const { server = 'redis', version = '', mode = '', role = '' } = fieldsIn(hello.reply);
    return new ServerSurvey(execute, {
      ...{ server_name: server, [server === 'valkey' ? 'valkey_version' : 'redis_version']: version },
      ...{ redis_mode: mode, role },
    });
  }

  /** A node of this project answers CLUSTER commands for clients that need them, but holds all keys. */
  get isRaftkv(): boolean {
    return this.facts.server_name === 'raftkv';
  }

  /** Name and version, as in `Redis 7.0.15`. */
  get program(): string {
    const { dragonfly_version: dragonfly, valkey_version: valkey, redis_version: redis } = this.facts;
    if (this.isRaftkv) return 'raftkv';
    if (dragonfly !== undefined) return `Dragonfly ${dragonfly}`;
    if (valkey !== undefined) return `Valkey ${valkey}`;
    return redis === undefined ? 'a Redis server' : `Redis ${redis}`;
  }

  async mode(): Promise<Seen<'standalone' | 'cluster' | 'sentinel'>> {
    const { redis_mode: ofRedis, server_mode: mode = ofRedis, cluster_enabled: enabled } = this.facts;
    if (this.isRaftkv) return { value: 'standalone', gap: null };
    if (mode === 'sentinel' || mode === 'cluster') return { value: mode, gap: null };
    if (mode !== undefined || enabled !== undefined)
      return { value: enabled === '1' ? 'cluster' : 'standalone', gap: null };
    // miniredis answers CLUSTER SLOTS for the sake of cluster clients, so HELLO counts first.
    const hello = await this.ask('HELLO', '2');
    const stated = hello.kind === 'yes' ? fieldsIn(hello.reply).mode : undefined;
    if (stated === 'standalone' || stated === 'cluster' || stated === 'sentinel')
      return { value: stated, gap: null };
    const slots = await this.ask('CLUSTER', 'SLOTS');
    if (slots.kind === 'forbidden') return { value: 'standalone', gap: slots.why };
    return {
      value: slots.kind === 'yes' && listOf(slots.reply).length > 0 ? 'cluster' : 'standalone',
      gap: null,
    };
  }

  /**
   * Returns why a client of a single server cannot use this one, or null. The text continues the address of the server.
   *
   * @param flag the option that names the server
   */
  async unfitness(flag: string, needsWrites: boolean): Promise<string | null> {
    const { value: mode } = await this.mode();
    if (mode === 'sentinel')
      return `is a sentinel: ${flag} needs the server itself, which SENTINEL MASTERS names`;
    if (mode === 'cluster')
      return `belongs to a Redis Cluster, whose clients go to every node: ${flag} needs a single server`;
    const { role, master_host: host, master_port: port } = this.facts;
    if (!needsWrites || (role !== 'slave' && role !== 'replica')) return null;
    return `is a replica and takes no writes${host === undefined ? '' : `: its master is ${host}:${port}`}`;
  }

  /** Returns the state of a replica's link to its master, or null for any other server. Only HELLO calls the role `replica`, and omits the link. */
  get masterLink(): 'up' | 'down' | 'hidden' | null {
    const { role, master_link_status: status } = this.facts;
    if (this.isRaftkv) return null;
    if (status === undefined) return role === 'replica' ? 'hidden' : null;
    return status === 'down' ? 'down' : 'up';
  }

  /** Like the function `ask`, but a command that this version must have counts as forbidden if the server does not know it. */
  async ask(...words: readonly string[]): Promise<Answer> {
    const answer = await ask(this.#execute, ...words);
    const [name = ''] = words;
    const isValkey = this.facts.valkey_version !== undefined;
    const version = Number.parseFloat(this.facts.valkey_version ?? this.facts.redis_version ?? '');
    const isExpected = version >= (SINCE[name]?.[isValkey ? 'Valkey' : 'Redis'] ?? Number.NaN);
    return answer.kind === 'no' && isExpected && !this.isRaftkv
      ? {
          kind: 'forbidden',
          why: `the server refuses ${name}, although its version has that command`,
        }
      : answer;
  }

  async libraries(): Promise<Seen<readonly Library[]>> {
    const answer = await this.ask('FUNCTION', 'LIST', 'WITHCODE');
    return {
      value: answer.kind === 'yes' ? librariesIn(answer.reply) : [],
      gap: answer.kind === 'forbidden' ? answer.why : null,
    };
  }

  /** Returns the databases that have keys. @param selected the database of the connection, which is selected again at the end */
  async databases(selected: number): Promise<Seen<readonly DatabaseSize[]>> {
    const info = await this.ask('INFO', 'keyspace');
    if (info.kind === 'yes' && /^# Keyspace/m.test(String(info.reply)))
      return { value: sizesIn(String(info.reply)), gap: null };
    const sizes = new Map<number, number>();
    let gap: string | null = null;
    const measure = async (database: number): Promise<void> => {
      const size = await this.ask('DBSIZE');
      // A database of unknown size may have keys.
      sizes.set(database, size.kind === 'yes' ? Number(size.reply) : Number.NaN);
    };
    await measure(selected);
    // Valkey can forbid single databases, so one refusal does not end the search.
    for (let database = 0, refusals = 0; database < MAX_DATABASES && refusals < 16; database++) {
      const answer = database === selected ? null : await this.ask('SELECT', String(database));
      if (answer?.kind === 'yes') await measure(database);
      if (answer?.kind === 'forbidden') [gap, refusals] = [gap ?? answer.why, refusals + 1];
      if (answer?.kind !== 'no') continue;
      if (!/out of range|cluster mode/.test(answer.message)) gap ??= 'the server refuses INFO and SELECT';
      break;
    }
    if (sizes.size > 1) await this.ask('SELECT', String(selected));
    const value = [...sizes]
      .map(([database, keys]) => ({ database, keys, expiring: null, hasExpiringFields: null }))
      .filter(({ keys }) => keys !== 0);
    return { value: value.sort((a, b) => a.database - b.database), gap };
  }
}

/** Reads the reply to FUNCTION LIST WITHCODE. The libraries are sorted by name. */
export const librariesIn = (reply: PlainReply): readonly Library[] =>
  listOf(reply)
    .map(fieldsIn)
    .map(({ library_name: name = '', library_code: code = '' }) => [name, code] as const)
    .sort(([a], [b]) => (a < b ? -1 : 1));
