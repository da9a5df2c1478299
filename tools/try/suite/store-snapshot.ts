/**
 * The data of the store at the start of a test, so that each run of the test can begin with it.
 *
 * @module
 */
import { type ClientConnection, connect, plain } from '../../../src/base/client/index.ts';
import { OPERATOR_NAME } from '../../../src/contract/calls/client-fault.ts';
import type { StoreLogin } from '../operator/key-copies.ts';

export interface SavedKey {
  readonly database: number;
  readonly key: string;
  /** Result of DUMP. */
  readonly payload: string;
  /** Time that the key had left; 0: it does not expire. */
  readonly ttlMs: number;
}

export type StoreSnapshot = ReadonlyMap<string, SavedKey>;

const TIMEOUT_MS = 30_000;

/** Runs `work` on a connection that faults and the record leave out. It is closed at once, because a fault may restart its node. */
async function connected<Result>(
  login: StoreLogin,
  work: (store: ClientConnection) => Promise<Result>,
): Promise<Result> {
  using store = await connect({ ...login, timeoutMs: TIMEOUT_MS, encoding: 'latin1' });
  await store.command(['CLIENT', 'SETNAME', OPERATOR_NAME]);
  return await work(store);
}

async function read(store: ClientConnection): Promise<StoreSnapshot> {
  const saved = new Map<string, SavedKey>();
  const keyspace = String(plain(await store.command(['INFO', 'keyspace'])));
  for (const [, number = ''] of keyspace.matchAll(/^db(\d+):/gm)) {
    const [, names] = await Promise.all([store.command(['SELECT', number]), store.command(['KEYS', '*'])]);
    const copy = async (key: string): Promise<void> => {
      const [dump, ttl] = await Promise.all([store.command(['DUMP', key]), store.command(['PTTL', key])]);
      const ttlMs = Math.max(0, Number(plain(ttl)));
      if (dump.kind === 'bulk')
        saved.set(`${number}:${key}`, { database: Number(number), key, payload: dump.text, ttlMs });
    };
    await Promise.all([plain(names)].flat().map(key => copy(String(key))));
  }
  return saved;
}

export const takeSnapshot = (login: StoreLogin): Promise<StoreSnapshot> => connected(login, read);

/** Writes only the keys that differ, so that a client which watches or waits for another key notices nothing. TTLs begin again. */
export const restoreSnapshot = (login: StoreLogin, snapshot: StoreSnapshot): Promise<void> =>
  connected(login, async store => {
    const now = await read(store);
    const added = [...now].flatMap(([id, { database, key }]) =>
      snapshot.has(id) ? [] : [{ database, words: ['DEL', key] }],
    );
    const changed = [...snapshot].flatMap(([id, { database, key, payload, ttlMs }]) => {
      const isSame = now.get(id)?.payload === payload && ttlMs === 0 && now.get(id)?.ttlMs === 0;
      return isSame ? [] : [{ database, words: ['RESTORE', key, String(ttlMs), payload, 'REPLACE'] }];
    });
    await Promise.all(
      [...added, ...changed].flatMap(({ database, words }) => [
        store.command(['SELECT', String(database)]),
        store.command(words),
      ]),
    );
  });
