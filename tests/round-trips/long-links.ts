/**
 * Runs a cluster with delayed links in virtual time, and measures the calls of its clients.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import * as assert from 'uvu/assert';
import { type ClientConnection, connect } from '../../src/base/client/connection.ts';
import type { ClusterConfig } from '../../src/base/config/cluster-config.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import { TRAVEL_MS } from '../../src/sim/machine/memory-network.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

/** Round trip between a client and its node. The measured times leave it out. */
const CLIENT_TRIP_MS = 2 * TRAVEL_MS;
const TIMERS = {
  heartbeatMs: 200,
  electionTimeoutMinMs: 2000,
  electionTimeoutMaxMs: 4000,
  rpcTimeoutMs: 10_000,
};

export interface LongLinks {
  readonly cluster: Cluster;
  readonly leader: number;
  readonly followers: readonly number[];
  readonly chaos: (line: string) => Promise<void>;
  readonly connectTo: (node: number) => Promise<ClientConnection>;
}

interface Layout {
  readonly nodes?: number;
  /** Delay of each link in one direction. */
  readonly delayMs: number;
  readonly config?: Partial<ClusterConfig>;
}

export function withLongLinks(
  { nodes = 3, delayMs, config }: Layout,
  use: (links: LongLinks) => Promise<void>,
) {
  return withVirtualCluster({ nodes, config: { ...TIMERS, ...config } }, async cluster => {
    const connections: ClientConnection[] = [];
    const chaos = async (line: string) => {
      const result = await cluster.execute(line);
      assert.is(result.kind, 'done', JSON.stringify(result));
    };
    const connectTo = async (node: number) => {
      const port = (await cluster.status()).nodes[node]?.port ?? 0;
      const connection = await connect({ host: '127.0.0.1', port, timeoutMs: 600_000 });
      connections.push(connection);
      return connection;
    };
    const leader = await cluster.waitForLeader();
    const followers = Array.from({ length: nodes }, (_, node) => node).filter(node => node !== leader);
    await sleep(1000);
    await chaos(`delay * * ${delayMs}ms`);
    try {
      await use({ cluster, leader, followers, chaos, connectTo });
    } finally {
      for (const connection of connections) connection.close();
    }
  });
}

export async function timeOf(call: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await call();
  return performance.now() - startMs - CLIENT_TRIP_MS;
}

/** Starts calls at random times, `gapMs` apart on average, without waiting for their replies. */
export async function atRate(count: number, gapMs: number, call: (number: number) => Promise<unknown>) {
  const calls: Promise<number>[] = [];
  for (let number = 0; number < count; number++) {
    calls.push(timeOf(() => call(number)));
    await sleep(Math.round(-gapMs * Math.log(1 - Math.random())));
  }
  const times = (await Promise.all(calls)).sort((one, other) => one - other);
  return {
    medianMs: times[count >> 1] ?? Number.NaN,
    p99Ms: times[Math.ceil(0.99 * count) - 1] ?? Number.NaN,
  };
}
