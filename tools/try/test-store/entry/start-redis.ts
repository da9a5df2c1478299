/**
 * Starts a store for a test.
 *
 * @module
 */
import { resolve } from 'node:path';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import type { StoreSpec } from './protocol.ts';
import { RedisServer } from './redis-server.ts';
import { restoreAtExit } from './shared-server.ts';
import { StoreThread } from './store-thread.ts';

const MAX_NODES = 50;
const LAST_PORT = 65_535;
const LAST_DATABASE = 99_999;

export interface RedisOptions {
  /** Number of nodes; default 1. A failover needs three. */
  readonly nodes?: number;
  /** Port of the first node; the other nodes use the following ports. Default: free ports. */
  readonly port?: number;
  /** True: the process keeps running until `stop`. Default false: a server that was not stopped ends with the tests. */
  readonly keepAlive?: boolean;
  /** Seed of all random choices. The same seed gives the same choices. Default: a random seed. */
  readonly seed?: number;
  /**
   * Address of a Redis server that already runs, such as `redis://localhost:6379/1`. The faults then lie between the test and this server.
   * `reset` and `stop` take back what the test wrote; `advance` and `failover` are refused. Default: a store of its own.
   */
  readonly target?: string;
  /**
   * Shell command of a real server, such as `redis-server` or `valkey-server`. It is started on a free port with a temporary folder, and
   * ends with this process. The faults then lie between the test and this server; `advance` and `failover` are refused.
   */
  readonly spawn?: string;
  /** With `spawn`: a `dump.rdb` with the data that the server has at the start and after each `reset`. The file is only read. */
  readonly rdb?: string;
  /**
   * Address of a running Redis server, such as `redis://localhost:6379`. Its data is read once and never written. The store, or the server
   * of `spawn`, has a copy at the start and after each `reset`.
   */
  readonly from?: string;
  /** With `from`: the only database that is copied. Clients begin there. Default: the one in the address, or all databases. */
  readonly database?: number;
  /** With `from`: pattern of the keys that are copied, such as `user:*`. Default: all keys. */
  readonly match?: string;
  /** True: `reset` empties the whole target, including data from before the test. Default false. */
  readonly flush?: boolean;
}

const KNOWN: ReadonlySet<string> = new Set([
  'nodes',
  'port',
  'keepAlive',
  'seed',
  'target',
  'flush',
  'spawn',
  'rdb',
  'from',
  'database',
  'match',
] satisfies (keyof RedisOptions)[]);

/**
 * Starts a store in memory, in its own thread. The store runs until `stop` or until the process ends.
 *
 * @example
 * const server = await startRedis({ nodes: 3 });
 * const redis = new Redis(server.url);
 *
 * @throws ControlError `bad-value` for invalid options; `port-in-use`; `refused` if the store cannot start for another
 * reason
 */
export async function startRedis(options: RedisOptions = {}): Promise<RedisServer> {
  const { nodes = 1, port = 0, keepAlive = false, seed = null, target = null, flush = false } = options;
  const unknown = Object.keys(options).find(name => !KNOWN.has(name));
  if (unknown !== undefined) fail('options', [...KNOWN].join(', '), unknown);
  if (!isWithin(nodes, 1, MAX_NODES)) fail('nodes', `1 to ${MAX_NODES}`, nodes);
  if (!isWithin(port, 0, LAST_PORT + 1 - nodes))
    fail('port', `one with room for ${nodes} up to ${LAST_PORT}`, port);
  if (seed !== null && !Number.isSafeInteger(seed)) fail('seed', 'a whole number', seed);
  if (target !== null && typeof target !== 'string') fail('target', 'an address as text', target);
  if (target !== null && nodes !== 1) fail('nodes', '1 with a target, which is a single server', nodes);
  if (target === null && flush) fail('flush', 'a target to empty', 'none');
  const spawn = spawnOf(options);
  const thread = new StoreThread(
    { nodes, port, seed, target, spawn, flush, from: sourceOf(options) },
    keepAlive,
  );
  try {
    const { ports, password, copies } = await thread.call('start');
    if (target !== null || spawn !== null) {
      const forget = copies === undefined ? null : restoreAtExit(copies, () => thread.stop());
      thread.beforeStop(() => thread.call('close').finally(forget));
    }
    return new RedisServer(thread, ports, password);
  } catch (error) {
    await thread.stop();
    throw error;
  }
}

function spawnOf({ spawn, rdb, target, nodes = 1 }: RedisOptions): StoreSpec['spawn'] {
  if (spawn === undefined) return rdb === undefined ? null : fail('rdb', 'a server to spawn', 'none');
  if (typeof spawn !== 'string' || spawn.trim() === '')
    fail('spawn', 'a command such as redis-server', spawn);
  if (target !== undefined) fail('spawn', 'no target beside it', 'one');
  if (nodes !== 1) fail('nodes', '1 with spawn, which starts a single server', nodes);
  if (rdb !== undefined && typeof rdb !== 'string') fail('rdb', 'the path of a file', rdb);
  return { command: spawn, ...(rdb === undefined ? {} : { dump: resolve(rdb) }) };
}

function sourceOf({ from, database, match, target, rdb }: RedisOptions): StoreSpec['from'] {
  if (from === undefined) {
    if (database !== undefined)
      fail('database', 'a server to copy from; the address of a target names its database', 'none');
    return match === undefined ? null : fail('match', 'a server to copy from', 'none');
  }
  if (typeof from !== 'string') fail('from', 'an address as text', from);
  if (target !== undefined || rdb !== undefined) fail('from', 'no target or rdb beside it', 'one');
  if (database !== undefined && !isWithin(database, 0, LAST_DATABASE))
    fail('database', 'a whole number', database);
  if (match !== undefined && typeof match !== 'string') fail('match', 'a pattern as text', match);
  return { url: from, database: database ?? null, match: match ?? null };
}

const isWithin = (value: number, min: number, max: number): boolean =>
  Number.isInteger(value) && value >= min && value <= max;

function fail(name: string, expected: string, found: unknown): never {
  throw new ControlError('bad-value', `${name}: expected ${expected}; found ${String(found)}`);
}
