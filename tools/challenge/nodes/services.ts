/**
 * The services that own nodes can ask: `lin-kv`, `seq-kv`, `lww-kv` and `lin-tso`.
 *
 * https://github.com/jepsen-io/maelstrom/blob/v0.2.3/doc/services.md
 *
 * @module
 */

import { LoadRandom } from '../../../src/base/load-random.ts';
import { canonical } from '../checkers/call.ts';
import type { Json, RpcBody, Service } from '../protocol/message.ts';

interface KvAnswer {
  readonly reply: RpcBody;
  /** The new value. Undefined if nothing changes. */
  readonly written?: Json;
}

const error = (code: number, text: string): KvAnswer => ({ reply: { type: 'error', code, text } });

/** Executes one request on the current value of its key. @param current undefined if the key does not exist */
function answerKv(body: RpcBody, current: Json | undefined): KvAnswer {
  const { from = null, to = null, value = null } = body;
  switch (body.type) {
    case 'read':
      if (current === undefined) return error(20, 'key does not exist');
      return { reply: { type: 'read_ok', value: current } };
    case 'write':
      return { reply: { type: 'write_ok' }, written: value };
    case 'cas':
      if (current === undefined && body.create_if_not_exists !== true) return error(20, 'key does not exist');
      if (current !== undefined && canonical(current) !== canonical(from)) {
        return error(22, `current value ${JSON.stringify(current)} is not ${JSON.stringify(from)}`);
      }
      return { reply: { type: 'cas_ok' }, written: to };
    default:
      return error(10, `expected read, write or cas, got ${body.type}`);
  }
}

/** `lin-kv`: a linearizable key-value store. */
function createLinKvService(): Service {
  const values = new Map<string, Json>();
  return {
    id: 'lin-kv',
    handle: ({ body }) => {
      const key = canonical(body.key);
      const { reply, written } = answerKv(body, values.get(key));
      if (written !== undefined) values.set(key, written);
      return reply;
    },
  };
}

/** Number of states that a reply may use. */
const KEPT_STATES = 32;

interface Version {
  /** Number of the first state with this version. */
  readonly since: number;
  readonly value: Json;
}

/**
 * `seq-kv`: a sequentially consistent key-value store. Each client sees the states in order, but may lag behind the latest one.
 * Requests that change nothing use any state between the client's last one and the latest, so that a client that reads
 * repeatedly catches up. All other requests use the latest state. This matches `Sequential` in
 * https://github.com/jepsen-io/maelstrom/blob/72935e2/src/maelstrom/service.clj
 */
function createSeqKvService(random: LoadRandom): Service {
  /** Versions of each key, oldest first. */
  const versions = new Map<string, Version[]>();
  const seenBy = new Map<string, number>();
  let latest = 0;

  const valueAt = (key: string, state: number): Json | undefined =>
    versions.get(key)?.findLast(({ since }) => since <= state)?.value;

  const write = (key: string, value: Json): void => {
    latest += 1;
    const known = versions.get(key) ?? [];
    const needed = known.findLastIndex(({ since }) => since <= latest - KEPT_STATES);
    versions.set(key, [...known.slice(Math.max(0, needed)), { since: latest, value }]);
  };

  return {
    id: 'seq-kv',
    handle: ({ src, body }): RpcBody => {
      const key = canonical(body.key);
      const oldest = Math.max(seenBy.get(src) ?? 0, latest - KEPT_STATES + 1);
      const state = oldest + random.below(latest - oldest + 1);
      const current = valueAt(key, state);
      const past = answerKv(body, current);
      const changesNothing =
        past.written === undefined ||
        (current !== undefined && canonical(past.written) === canonical(current));
      if (changesNothing) {
        seenBy.set(src, state);
        return past.reply;
      }
      const now = answerKv(body, valueAt(key, latest));
      if (now.written !== undefined) write(key, now.written);
      seenBy.set(src, latest);
      return now.reply;
    },
  };
}

const REPLICAS = 2;

interface Replica {
  /** A Lamport clock. */
  clock: number;
  readonly values: Map<string, { readonly time: number; readonly value: Json }>;
}

/**
 * `lww-kv`: two replicas that reply independently and sometimes merge their data. The last write wins, and other writes are
 * lost. It matches `Eventual` and `LWWKV` in https://github.com/jepsen-io/maelstrom/blob/72935e2/src/maelstrom/service.clj
 */
function createLwwKvService(random: LoadRandom): Service {
  const replicas = Array.from({ length: REPLICAS }, (): Replica => ({ clock: 0, values: new Map() }));
  const anyone = (): Replica => replicas[random.below(REPLICAS)] as Replica;
  return {
    id: 'lww-kv',
    handle: ({ body }) => {
      merge(anyone(), anyone());
      const replica = anyone();
      const key = canonical(body.key);
      // In this service, `cas` never creates a key.
      const request: RpcBody = { ...(body as RpcBody), create_if_not_exists: false };
      const { reply, written } = answerKv(request, replica.values.get(key)?.value);
      if (written !== undefined) {
        replica.values.set(key, { time: replica.clock, value: written });
        replica.clock += 1;
      }
      return reply;
    },
  };
}

/** Merges the data of `from` into `to`. If two writes have the same time, the write of `from` wins. Otherwise the replicas could differ forever. */
function merge(from: Replica, to: Replica): void {
  for (const [key, written] of from.values) {
    if (written.time >= (to.values.get(key)?.time ?? -1)) to.values.set(key, written);
  }
  to.clock = Math.max(to.clock, from.clock);
}

/** A timestamp oracle. It returns integers, each greater than all earlier ones. */
function createLinTsoService(): Service {
  let next = 0;
  return {
    id: 'lin-tso',
    handle: ({ body }) => {
      if (body.type === 'ts') return { type: 'ts_ok', ts: next++ };
      return { type: 'error', code: 10, text: `expected ts, got ${body.type}` };
    },
  };
}

export const createServices = (seed: number): readonly Service[] => [
  createLinKvService(),
  createSeqKvService(new LoadRandom(seed, 0)),
  createLwwKvService(new LoadRandom(seed, 1)),
  createLinTsoService(),
];
