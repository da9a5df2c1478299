/**
 * Starts clusters for tests and reads their state.
 *
 * @module
 */

import { mkdtempDisposableSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BugWatch } from '../../src/base/text/bug-log.ts';
import { type Cluster, type ClusterOptions, startCluster } from '../../src/index.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

/** `TEST_THREADS=one` runs the same tests with all nodes in one thread. */
const THREADS: Pick<ClusterOptions, 'threads'> = process.env.TEST_THREADS === 'one' ? { threads: 'one' } : {};

/** Runs `use` with a cluster, and always stops the cluster afterwards. */
export async function withCluster(
  options: ClusterOptions,
  use: (cluster: Cluster) => Promise<void>,
): Promise<void> {
  const config = { ...STABLE_ELECTIONS, ...options.config };
  const bugs = new BugWatch();
  const cluster = await startCluster({ nodes: 3, seed: 7, ...THREADS, ...options, config });
  try {
    await use(cluster);
  } finally {
    await cluster.stop();
  }
  // The test runner checks every file. This check also works in a file that runs alone.
  if (process.env.RAFTKV_BUG_LOG === undefined) bugs.throwIfFound();
}

export async function withDirectory(use: (path: string) => Promise<void>): Promise<void> {
  using path = mkdtempDisposableSync(join(tmpdir(), 'raftkv-'));
  await use(path.path);
}

/** Retries a write until the cluster acknowledges it. */
export async function putSurely(cluster: Cluster, key: string, value: string): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  for (;;) {
    const result = await cluster.put(key, value).catch((error: Error) => error);
    if (!(result instanceof Error) && result.ok) return;
    const text = result instanceof Error ? result.message : result.text;
    if (performance.now() > endMs) throw new Error(`put ${key} was never acknowledged: ${text}`);
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}

/** Returns the value at a node (default: the leader). Retries until the reply is certain. */
export async function getSurely(cluster: Cluster, key: string, node?: number): Promise<string | null> {
  const endMs = performance.now() + HANG_MS;
  for (;;) {
    const result = await cluster.get(key, node).catch((error: Error) => error);
    if (!(result instanceof Error) && result.ok) return result.value;
    const text = result instanceof Error ? result.message : result.text;
    if (performance.now() > endMs) throw new Error(`get ${key} was never answered: ${text}`);
    await new Promise(resolve => setTimeout(resolve, 20));
  }
}

export const portOf = async (cluster: Cluster, node: number): Promise<number> => {
  const { nodes } = await cluster.status();
  return nodes[node]?.port ?? 0;
};

/** Returns the reply to an inline command at this port, or null after a timeout or without a connection. */
export function ask(port: number, line: string, limitMs: number): Promise<string | null> {
  return new Promise(resolve => {
    const socket = connect(port, '127.0.0.1');
    const settle = (answer: string | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(answer);
    };
    const timer = setTimeout(() => settle(null), limitMs);
    socket.on('error', () => settle(null));
    socket.on('close', () => settle(null));
    socket.on('data', data => settle(data.toString('latin1').trim()));
    socket.write(`${line}\r\n`);
  });
}
