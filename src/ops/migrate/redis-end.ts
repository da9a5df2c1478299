/**
 * A store with the Redis protocol: a gateway of this project, or Redis.
 *
 * @module
 */

import type { ConnectOptions } from '../../base/client/connection.ts';
import { type ClientConnection, ClientError, connect, plain } from '../../base/client/index.ts';
import { lackOf, ServerSurvey } from '../../base/client/server-survey.ts';
import { clientAccess } from '../../base/config/client-access.ts';
import { InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { DataMissing } from '../../base/console/missing-data.ts';
import { credentialsFor, credentialsIn } from '../../base/console/store-credentials.ts';
import { withoutPassword } from '../../base/console/without-password.ts';
import { ClusterEnd, type SlotRange, slotRangesOf } from './cluster-end.ts';
import {
  type Census,
  type CommandWords,
  ConnectionClosed,
  type Libraries,
  LibrariesHidden,
  type PlainReply,
  type StoreEnd,
  type StoreSettings,
  ValueTooLarge,
} from './store-end.ts';

const CONNECT_TIMEOUT_MS = 5_000;
/** Timeout of a reply, because a large store may be slow. */
const ANSWER_TIMEOUT_MS = 60_000;
/** The timeout of a reply starts when its command is sent, so the entries of a long stream are not all sent at once. */
const WRITES_AT_ONCE = 4096;
const DEFAULT_PORT = 6379;
/** Key for a test whether a command works. Some versions list a command that they reject. */
const NO_HASH = 'raftkv migrate: no such hash';
/** Matches the replies of Redis and of this project to a string or element above their limit. */
const TOO_LARGE = /invalid bulk length|value of \d+ bytes exceeds the limit/;

/** Address of a store and the credentials for it. */
export interface RedisAddress extends Omit<ConnectOptions, 'timeoutMs' | 'encoding'> {
  /**
   * Credentials that are sent only if the store requires a password. A store that requires none may belong to another user and must not get
   * this password.
   */
  readonly whenAsked?: Identity;
}

type StorePlace = Omit<RedisAddress, 'whenAsked'>;
type Identity = Pick<ConnectOptions, 'username' | 'password'>;

/**
 * Credentials come from the address, otherwise from the store's own variables, otherwise from those of this cluster's clients.
 *
 * @param text `redis://HOST[:PORT][/DATABASE]`, or `rediss://` for TLS
 * @throws InvalidOperation if the text is not such an address
 */
export function redisAddressOf(text: string, store: 'FROM' | 'TO'): RedisAddress {
  const url = URL.canParse(text) ? new URL(text) : null;
  const database = url === null ? null : databaseInUrl(url);
  if (url === null || url.hostname === '' || database === null || url.search !== '') {
    throw new InvalidOperation(
      `expected redis://HOST:PORT or redis://HOST:PORT/DATABASE, found ${JSON.stringify(withoutPassword(text))}`,
    );
  }
  const secured = url.protocol === 'rediss:' ? { RAFTKV_TLS: '1' } : {};
  const { tls, ...own } = clientAccess(null, { ...process.env, ...secured });
  const given = { ...credentialsFor(store, process.env), ...credentialsIn(url, store) };
  return {
    ...(given.password === undefined ? { whenAsked: { ...own, ...given } } : given),
    ...(tls === undefined ? {} : { tls }),
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || DEFAULT_PORT),
    ...(database === undefined ? {} : { database }),
  };
}

/** Returns whether the store would get the credentials in `whenAsked`. @throws OperationFailed if no server replies */
export const wantsWhenAsked = async ({ whenAsked = {}, ...place }: RedisAddress): Promise<boolean> =>
  whenAsked.password !== undefined && (await asksWho(place));

/** Opens a store. For a Redis Cluster, the address of any node is enough. @throws OperationFailed if no server replies */
export async function openRedis(given: RedisAddress): Promise<StoreEnd> {
  const { whenAsked, ...place } = given;
  const address = (await wantsWhenAsked(given)) ? { ...place, ...whenAsked } : place;
  const one = await openOne(address);
  const slots = await one.slots().catch((error: unknown) => {
    one.close();
    throw failureOf(error, one.name);
  });
  const masters = new Map<string, SlotRange[]>();
  for (const range of slotRangesOf(slots, address.host)) {
    const place = `${range.host} ${range.port}`;
    masters.getOrInsert(place, []).push(range);
  }
  // The only master of a cluster may announce an address that cannot be reached from here.
  const isWhole =
    masters.size === 1 &&
    (await one.read([['DBSIZE']]).then(
      ([size]) => size !== 0,
      () => false,
    ));
  if (slots === null || isWhole) return one;
  one.close();
  const opened: { readonly ranges: readonly SlotRange[]; readonly store: StoreEnd }[] = [];
  try {
    for (const ranges of masters.values()) {
      const { host = '', port = 0 } = ranges[0] ?? {};
      opened.push({ ranges, store: await openOne({ ...address, host, port }) });
    }
    return new ClusterEnd(one.name, opened);
  } catch (error) {
    for (const { store } of opened) store.close();
    throw error;
  }
}

/** Returns whether the store requires a password. @throws OperationFailed if no server replies */
async function asksWho(address: StorePlace): Promise<boolean> {
  try {
    const connection = await connect({ ...address, database: 0, timeoutMs: CONNECT_TIMEOUT_MS });
    const outcome = await connection.execute(['ECHO', '']).finally(() => connection.close());
    return outcome.kind !== 'ok' && outcome.error.replyCode === 'NOAUTH';
  } catch (error) {
    throw failureOf(error);
  }
}

async function openOne(address: StorePlace): Promise<RedisEnd> {
  const scheme = address.tls === undefined ? 'redis' : 'rediss';
  const { host, port, database = 0 } = address;
  try {
    const probe = await connect({ ...address, timeoutMs: CONNECT_TIMEOUT_MS });
    probe.close();
    const connection = await connect({ ...address, timeoutMs: ANSWER_TIMEOUT_MS, encoding: 'latin1' });
    const path = database === 0 ? '' : `/${database}`;
    try {
      const askedAtMs = Date.now();
      const survey = await ServerSurvey.of(words => connection.execute(words));
      const store = new RedisEnd(`${scheme}://${host}:${port}${path}`, address.database, connection, survey);
      store.clockAheadMs = clockAheadMs(Number(survey.facts.server_time_usec) / 1000, askedAtMs, Date.now());
      // Test whether the server has HPEXPIRETIME. A refusal for lack of permission proves that it has. The copy then fails at the first
      // hash, instead of silently dropping the TTLs of its fields.
      store.hasFieldDeadlines =
        (await survey.ask('HPEXPIRETIME', NO_HASH, 'FIELDS', '1', 'f').catch(ifMoved)).kind !== 'no';
      store.lacksExpireTime = (await survey.ask('PEXPIRETIME', NO_HASH).catch(ifMoved)).kind === 'no';
      return store;
    } catch (error) {
      connection.close();
      throw error;
    }
  } catch (error) {
    throw failureOf(error);
  }
}

/**
 * Returns how far the server's clock is at least ahead of this machine's; negative if it is behind. The server has read `serverMs` between
 * `askedAtMs` and `answeredAtMs`, so a time within that range gives 0.
 */
function clockAheadMs(serverMs: number, askedAtMs: number, answeredAtMs: number): number {
  if (serverMs < askedAtMs) return serverMs - askedAtMs;
  return serverMs > answeredAtMs ? serverMs - answeredAtMs : 0;
}

/** Takes a redirection as proof that the server has the command, because a node of a Redis Cluster rejects unknown commands first. */
function ifMoved(error: unknown): { readonly kind: 'yes' } {
  if (error instanceof ClientError && /^(?:MOVED|ASK|CLUSTERDOWN)$/.test(error.replyCode ?? ''))
    return { kind: 'yes' };
  throw error;
}

class RedisEnd implements StoreEnd {
  readonly name: string;
  readonly runId: string | undefined;
  readonly formerRunIds: readonly string[];
  readonly isReplica: boolean;
  hasFieldDeadlines = false;
  lacksExpireTime = false;
  clockAheadMs = 0;
  readonly #survey: ServerSurvey;
  /** Whether the address names a database. The other databases are then out of reach. */
  readonly #isOneDatabase: boolean;
  #database: number;
  readonly #connection: ClientConnection;

  constructor(
    name: string,
    database: number | undefined,
    connection: ClientConnection,
    survey: ServerSurvey,
  ) {
    this.name = name;
    const { role, run_id: runId = '', master_replid: history, master_replid2: continued } = survey.facts;
    this.isReplica = !survey.isRaftkv && role === 'slave';
    // The `run_id` of this project names a node, and a restart keeps it. One address may lead to any node.
    if (survey.isRaftkv || runId === '') this.runId = undefined;
    // A replica keeps its `run_id` when its master restarts, but gets another replication id.
    else this.runId = this.isReplica ? `${runId} ${history}` : runId;
    // A failover keeps the data, and moves the replication id to `master_replid2`. Version 0.13.0 has recorded only the `run_id`.
    this.formerRunIds = [`${runId} ${continued}`, runId];
    this.#survey = survey;
    this.#isOneDatabase = database !== undefined;
    this.#database = database ?? 0;
    this.#connection = connection;
  }

  async settings(): Promise<StoreSettings | null> {
    const get = async (name: string): Promise<string | null> => {
      const answer = await this.#survey.ask('CONFIG', 'GET', name);
      return answer.kind === 'yes' && Array.isArray(answer.reply) ? String(answer.reply[1] ?? '') : null;
    };
    const [keyEvents, policy] = [await get('notify-keyspace-events'), await get('maxmemory-policy')];
    if (keyEvents === null || policy === null) return null;
    // This project's store keeps any policy, and follows none.
    return {
      keyEvents,
      eviction: this.#survey.isRaftkv || ['', 'noeviction'].includes(policy) ? null : policy,
    };
  }

  async read(commands: readonly CommandWords[]): Promise<readonly PlainReply[]> {
    try {
      this.#connection.cork();
      return await Promise.all(
        commands.map(words =>
          this.#reply(words).catch((error: unknown) => {
            if (!(error instanceof ClientError) || error.replyCode !== 'NOPERM') throw error;
            throw new OperationFailed(`${this.name}: ${error.message}; ${lackOf(words, error.message)}`);
          }),
        ),
      );
    } catch (error) {
      throw failureOf(error, this.name);
    }
  }

  /** Returns the reply to CLUSTER SLOTS, or null if this server has all keys. @throws OperationFailed */
  async slots(): Promise<PlainReply> {
    if ((await this.#survey.mode()).value !== 'cluster') return null;
    const answer = await this.#survey.ask('CLUSTER', 'SLOTS');
    if (answer.kind === 'yes') return answer.reply;
    const why = answer.kind === 'no' ? 'it refuses CLUSTER SLOTS' : answer.why;
    throw new OperationFailed(
      `${this.name} belongs to a Redis Cluster, whose other masters would be missing: ${why}`,
    );
  }

  async databases(): Promise<readonly number[]> {
    await this.#mustFollowMaster();
    const mode = await this.#survey.mode().catch(this.#fail);
    if (mode.gap !== null) throw new DataMissing(this.name, { kind: 'hidden-masters', why: mode.gap });
    if (this.#isOneDatabase) return [];
    const { value, gap } = await this.#survey.databases(this.#database).catch(this.#fail);
    if (gap !== null) throw new DataMissing(this.name, { kind: 'hidden-databases', why: gap });
    return value.map(({ database }) => database);
  }

  /** Asks anew, because the link may have ended during the copy. */
  async #mustFollowMaster(): Promise<void> {
    const survey = await ServerSurvey.of(words => this.#connection.execute(words)).catch(this.#fail);
    const link = survey.masterLink;
    if (link === 'down' || link === 'hidden') throw new DataMissing(this.name, { kind: 'replica', link });
  }

  async select(database: number): Promise<boolean> {
    if (this.#isOneDatabase) return database === 0;
    if (database === this.#database) return true;
    const answer = await this.#survey.ask('SELECT', String(database)).catch(this.#fail);
    if (answer.kind === 'forbidden') throw new OperationFailed(`${this.name}: ${answer.why}`);
    if (answer.kind === 'yes') this.#database = database;
    return answer.kind === 'yes';
  }

  async census(): Promise<Census> {
    const { value } = await this.#survey.databases(this.#database).catch(this.#fail);
    const own = value.find(({ database }) => database === this.#database);
    return {
      lastingKeys: own?.expiring === null ? null : (own?.keys ?? 0) - (own?.expiring ?? 0),
      hasExpiringFields: own?.hasExpiringFields === true,
    };
  }

  /** Returns no libraries for Redis versions before 7, which do not support them. */
  async libraries(): Promise<Libraries> {
    const { value, gap } = await this.#survey.libraries().catch(this.#fail);
    if (gap === null) return new Map(value);
    // INFO of Redis and Valkey counts the libraries, even for a user who may not list them.
    // Servers that only imitate Redis 7 have no such line, and no functions.
    const { number_of_libraries: count, used_memory: memory } = this.#survey.facts;
    if (count === '0' || (count === undefined && memory !== undefined)) return new Map();
    throw new LibrariesHidden(`${this.name}: ${gap}`);
  }

  readonly #fail = (error: unknown): never => {
    throw failureOf(error, this.name);
  };

  async write(commands: readonly CommandWords[]): Promise<void> {
    for (let at = 0; at < commands.length; at += WRITES_AT_ONCE)
      await this.read(commands.slice(at, at + WRITES_AT_ONCE));
  }

  close(): void {
    this.#connection.close();
  }

  async #reply(words: CommandWords): Promise<PlainReply> {
    const connection = this.#connection;
    if (!this.lacksExpireTime || words[0] !== 'PEXPIRETIME') return plain(await connection.command(words));
    const replies = await Promise.all([
      connection.command(['TIME']),
      connection.command(['PTTL', ...words.slice(1)]),
    ]);
    const [time, leftMs] = replies.map(plain);
    const [seconds, microseconds] = Array.isArray(time) ? time : [];
    if (Number(leftMs) < 0) return Number(leftMs);
    return 1000 * Number(seconds) + Math.floor(Number(microseconds) / 1000) + Number(leftMs);
  }
}

function failureOf(error: unknown, name?: string): unknown {
  if (!(error instanceof ClientError)) return error;
  const message = `${name === undefined ? '' : `${name}: `}${error.message.replace(/^ERR /, '')}`;
  if (error.code === 'closed') return new ConnectionClosed(message);
  return TOO_LARGE.test(error.message) ? new ValueTooLarge(message) : new OperationFailed(message);
}

/**
 * Reads the database number in an address: `redis://HOST:PORT/1`. Returns undefined if there is no path, or null if the path is not a
 * number.
 */
function databaseInUrl({ pathname }: URL): number | null | undefined {
  if (pathname === '' || pathname === '/') return undefined;
  return /^\/\d{1,5}$/.test(pathname) ? Number(pathname.slice(1)) : null;
}
