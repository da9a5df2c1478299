/**
 * Copies keys of the store and puts the copies back, over a connection that faults and the record leave out.
 *
 * @module
 */

import type { ConnectOptions } from '../../../src/base/client/connection.ts';
import { type ClientConnection, connect, plain } from '../../../src/base/client/index.ts';
import { OperationFailed } from '../../../src/base/console/cli-error.ts';
import { OPERATOR_NAME } from '../../../src/contract/calls/client-fault.ts';

export type StoreLogin = Omit<ConnectOptions, 'timeoutMs' | 'encoding'>;

interface KeyName {
  readonly database: number;
  readonly key: string;
}

export interface KeyCopy extends KeyName {
  /** Result of DUMP; null if the key does not exist. */
  readonly payload: string | null;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
}

const TIMEOUT_MS = 10_000;
const BATCH = 500;
const NOTIFY = 'notify-keyspace-events';

export class KeyCopies {
  hasWritten = false;
  readonly #connection: ClientConnection;

  static async open(login: StoreLogin): Promise<KeyCopies> {
    const connection = await connect({ ...login, timeoutMs: TIMEOUT_MS, encoding: 'latin1' });
    await connection.command(['CLIENT', 'SETNAME', OPERATOR_NAME]);
    return new KeyCopies(connection);
  }

  private constructor(connection: ClientConnection) {
    this.#connection = connection;
  }

  /** Returns the keys of all databases. @throws OperationFailed if there are more than `max` */
  async names(max: number): Promise<readonly KeyName[]> {
    const counts = [...String(await this.#ask('INFO', 'keyspace')).matchAll(/^db(\d+):keys=(\d+)/gm)];
    if (counts.reduce((sum, [, , keys]) => sum + Number(keys), 0) > max)
      throw new OperationFailed('too many keys to copy');
    const names: KeyName[] = [];
    for (const [, database = ''] of counts) {
      await this.#ask('SELECT', database);
      const keys = await this.#ask('KEYS', '*');
      for (const key of Array.isArray(keys) ? keys : [])
        names.push({ database: Number(database), key: String(key) });
    }
    return names;
  }

  async take(keys: readonly KeyName[]): Promise<readonly KeyCopy[]> {
    const copies: KeyCopy[] = [];
    for (let at = 0; at < keys.length; at += BATCH) {
      const batch = keys.slice(at, at + BATCH).map(async ({ database, key }, place) => {
        const isThere = place > 0 && keys[at + place - 1]?.database === database;
        const [, dump, ttl] = await Promise.all([
          isThere ? null : this.#ask('SELECT', String(database)),
          this.#ask('DUMP', key),
          this.#ask('PTTL', key),
        ]);
        const payload = typeof dump === 'string' ? dump : null;
        return { database, key, payload, expiresAtMs: Number(ttl) < 0 ? null : Date.now() + Number(ttl) };
      });
      copies.push(...(await Promise.all(batch)));
    }
    return copies;
  }

  /** Subscribers get no keyspace event for this, because no client of a real Redis would have written these keys. */
  async restore(copies: readonly KeyCopy[]): Promise<void> {
    this.hasWritten = true;
    const events = await this.#events();
    if (events !== '') await this.#ask('CONFIG', 'SET', NOTIFY, '');
    try {
      for (const { database, key, payload, expiresAtMs } of copies) {
        const leftMs = expiresAtMs === null ? 0 : Math.max(1, expiresAtMs - Date.now());
        await this.#ask('SELECT', String(database));
        await (payload === null
          ? this.#ask('DEL', key)
          : this.#ask('RESTORE', key, String(leftMs), payload, 'REPLACE'));
      }
    } finally {
      if (events !== '') await this.#ask('CONFIG', 'SET', NOTIFY, events);
    }
  }

  /**
   * Removes the key as `maxmemory` does. Returns false if the key is missing, or if the policy of the server protects it. A server
   * without a limit, and this project's own store, stand for a cache that may evict any key.
   */
  async evict(name: KeyName): Promise<boolean> {
    const [copy] = await this.take([name]);
    const policy = await this.#setting('maxmemory-policy');
    const isForbidden =
      policy === 'noeviction' &&
      Number(await this.#setting('maxmemory')) > 0 &&
      !/^server_name:raftkv/m.test(String(await this.#ask('INFO', 'server')));
    if (copy?.payload == null || isForbidden || (policy.startsWith('volatile') && copy.expiresAtMs === null))
      return false;
    await this.restore([{ ...copy, payload: null }]);
    const events = await this.#events();
    if (!/[eA]/.test(events)) return true;
    const { database, key } = name;
    if (events.includes('K')) await this.#ask('PUBLISH', `__keyspace@${database}__:${key}`, 'evicted');
    if (events.includes('E')) await this.#ask('PUBLISH', `__keyevent@${database}__:evicted`, key);
    return true;
  }

  /** This project's store sends events to the channels that name them, also while the setting is empty. */
  async #events(): Promise<string> {
    return (await this.#setting(NOTIFY)) || this.#setting('key-events-in-effect');
  }

  /** Returns an empty text if the server does not tell. */
  async #setting(name: string): Promise<string> {
    const pair = await this.#ask('CONFIG', 'GET', name).catch(() => null);
    return Array.isArray(pair) ? String(pair[1] ?? '') : '';
  }

  /** @throws Error for an error reply */
  async #ask(...words: readonly string[]): Promise<unknown> {
    const reply = await this.#connection.command(words);
    if (reply.kind === 'error') throw new OperationFailed(`${words[0]}: ${reply.text}`);
    return plain(reply);
  }

  /** Lets the key expire after this time at the latest; 0: now. */
  async shortenTtl({ database, key, expiresAtMs }: KeyCopy, ms: number): Promise<void> {
    const leftMs = Math.max(0, Math.min(ms, (expiresAtMs ?? 0) - Date.now()));
    this.hasWritten = true;
    await this.#ask('SELECT', String(database));
    await this.#ask('PEXPIRE', key, String(leftMs));
  }

  close(): void {
    this.#connection.close();
  }
}
