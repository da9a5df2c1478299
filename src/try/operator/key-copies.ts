/**
 * Copies keys of the store and puts the copies back, over a connection that faults and the record leave out.
 *
 * @module
 */
import type { ConnectOptions } from '../../base/client/connection.js';
import { type ClientConnection, connect, plain } from '../../base/client/index.js';
import { OPERATOR_NAME } from '../../check/calls/client-fault.js';

export type StoreLogin = Omit<ConnectOptions, 'timeoutMs' | 'encoding'>;

export interface KeyCopy {
  readonly database: number;
  readonly key: string;
  /** Result of DUMP; null if the key does not exist. */
  readonly payload: string | null;
  /** Milliseconds since the epoch; null if the key does not expire. */
  readonly expiresAtMs: number | null;
}

const TIMEOUT_MS = 10_000;

export class KeyCopies {
  readonly #connection: ClientConnection;

  static async open(login: StoreLogin): Promise<KeyCopies> {
    const connection = await connect({ ...login, timeoutMs: TIMEOUT_MS, encoding: 'latin1' });
    await connection.command(['CLIENT', 'SETNAME', OPERATOR_NAME]);
    return new KeyCopies(connection);
  }

  private constructor(connection: ClientConnection) {
    this.#connection = connection;
  }

  /** Returns the names of all keys; null if there are more than `max`. */
  async names(database: number, max: number): Promise<readonly string[] | null> {
    await this.#connection.command(['SELECT', String(database)]);
    if (Number(plain(await this.#connection.command(['DBSIZE']))) > max) return null;
    const names = plain(await this.#connection.command(['KEYS', '*']));
    return Array.isArray(names) ? names.map(String) : null;
  }

  async take(database: number, keys: readonly string[]): Promise<readonly KeyCopy[]> {
    await this.#connection.command(['SELECT', String(database)]);
    return Promise.all(
      keys.map(async key => {
        const [dump, ttl] = await Promise.all([
          this.#connection.command(['DUMP', key]),
          this.#connection.command(['PTTL', key]),
        ]);
        const leftMs = Number(plain(ttl));
        const payload = dump.kind === 'bulk' ? dump.text : null;
        return { database, key, payload, expiresAtMs: leftMs < 0 ? null : Date.now() + leftMs };
      }),
    );
  }

  async restore(copies: readonly KeyCopy[]): Promise<void> {
    for (const { database, key, payload, expiresAtMs } of copies) {
      const leftMs = expiresAtMs === null ? 0 : Math.max(1, expiresAtMs - Date.now());
      await this.#connection.command(['SELECT', String(database)]);
      await this.#connection.command(
        payload === null ? ['DEL', key] : ['RESTORE', key, String(leftMs), payload, 'REPLACE'],
      );
    }
  }

  close(): void {
    this.#connection.close();
  }
}
