/**
 * Redis with `appendfsync always`, so that every acknowledged write is on the disk. Redis runs alone, or with two replicas that also sync
 * every write.
 *
 * @module
 */
import { connect, plain } from '../../src/base/client/index.ts';
import { type Child, startChild } from '../child.ts';
import { scratchFolder } from '../scratch.ts';
import type { Peer } from './peer.ts';

const LIFETIME_MS = 3_600_000;
const REPLICAS = 2;
const REPLICATED_WITHIN_MS = 30_000;
const ASK_AGAIN_MS = 50;

interface Server {
  readonly child: Child;
  stop(): Promise<void>;
}

export async function startRedis(
  port: number,
  settings: Readonly<Record<string, string>> = {},
  program?: string,
): Promise<Peer> {
  const { child, stop } = await startServer(port, settings, program);
  return { name: 'redis', pids: [child.pid], port, protocol: 'resp', stop };
}

/** Uses three ports, starting at `port` with the primary. The promise resolves when both replicas follow the primary. */
export async function startReplicatedRedis(port: number): Promise<Peer> {
  const servers: Server[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map(server => server.stop()));
  };
  try {
    servers.push(await startServer(port, { 'repl-diskless-sync-delay': '0' }));
    for (let replica = 1; replica <= REPLICAS; replica++) {
      servers.push(await startServer(port + replica, { replicaof: `127.0.0.1 ${port}` }));
    }
    await untilFollowed(port);
  } catch (error) {
    await stop();
    throw error;
  }
  return { name: 'replicated', pids: servers.map(({ child }) => child.pid), port, protocol: 'resp', stop };
}

async function startServer(
  port: number,
  more: Readonly<Record<string, string>>,
  program = 'redis-server',
): Promise<Server> {
  const scratch = scratchFolder('redis');
  const settings = {
    port: String(port),
    bind: '127.0.0.1',
    dir: scratch.path,
    appendonly: 'yes',
    appendfsync: 'always',
    // Background rewrites and snapshots are disabled. They would slow down Redis, not this store.
    save: '',
    'auto-aof-rewrite-percentage': '0',
    daemonize: 'no',
    ...more,
  };
  try {
    const child = await startChild({
      command: program,
      args: Object.entries(settings).flatMap(([name, value]) => [`--${name}`, ...value.split(' ')]),
      readyText: /Ready to accept connections/,
      readyWithinMs: 15_000,
      lifetimeMs: LIFETIME_MS,
    });
    const stop = async (): Promise<void> => {
      await child.stop();
      scratch.remove();
    };
    return { child, stop };
  } catch (error) {
    scratch.remove();
    throw error;
  }
}

/** @throws Error if a replica has not caught up before the timeout */
async function untilFollowed(port: number): Promise<void> {
  using client = await connect({ host: '127.0.0.1', port, timeoutMs: REPLICATED_WITHIN_MS });
  const dueMs = performance.now() + REPLICATED_WITHIN_MS;
  for (;;) {
    const text = String(plain(await client.command(['INFO', 'replication'])));
    if ((text.match(/state=online/g) ?? []).length === REPLICAS) return;
    if (performance.now() > dueMs) throw new Error(`the replicas of Redis do not follow:\n${text}`);
    await new Promise(resolve => setTimeout(resolve, ASK_AGAIN_MS));
  }
}
