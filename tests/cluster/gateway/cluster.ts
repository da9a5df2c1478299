/**
 * Starts a real cluster in memory with its gateways.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../../src/base/client/index.ts';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';

const NODES = 3;

async function addressesOf(cluster: Cluster): Promise<NodeAddress[]> {
  const { nodes } = await cluster.status();
  return nodes.map(({ host, port }) => ({ host, port }));
}

/** Runs `use` with a cluster whose followers forward or redirect commands, then stops the cluster. */
export async function withCluster(
  redirect: boolean,
  use: (cluster: Cluster, nodes: readonly NodeAddress[]) => Promise<void>,
): Promise<void> {
  await using cluster = await startCluster({
    nodes: NODES,
    seed: 11,
    config: { ...STABLE_ELECTIONS, followerWrites: redirect ? 'redirect' : 'forward' },
  });
  await use(cluster, await addressesOf(cluster));
}

/** Retries a write until it succeeds, like an application. */
async function writesThrough(write: () => Promise<unknown>): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  for (;;) {
    const done = await write().then(
      reply => reply === 'OK',
      () => false,
    );
    if (done) return;
    if (performance.now() > endMs) throw new Error('no write went through');
    await new Promise(resolve => setTimeout(resolve, 50));
  }
}

/**
 * Retries a read until it returns the value. A client that has just lost the leader may read from a follower with `READONLY`, and the
 * follower can be some milliseconds behind.
 */
async function readsAtLast(read: () => Promise<string | null>, value: string): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  for (;;) {
    const found = await read();
    if (found === value) return;
    if (performance.now() > endMs) assert.is(found, value);
    await new Promise(resolve => setTimeout(resolve, 5));
  }
}

/** The functions that any cluster-mode client offers. */
export interface Writer {
  readonly set: (key: string, value: string) => Promise<unknown>;
  readonly get: (key: string) => Promise<string | null>;
}

/** Kills the leader `rounds` times, each time between two writes of every cluster-mode client. */
export async function surviveKills(
  cluster: Cluster,
  rounds: number,
  writers: readonly Writer[],
): Promise<void> {
  const all = (write: (writer: Writer, key: string) => Promise<void>, round: number) =>
    Promise.all(writers.map((writer, at) => write(writer, `key${round}.${at}`)));
  for (let round = 0; round < rounds; round++) {
    await all((writer, key) => writesThrough(() => writer.set(key, 'x')), round);
    const leader = await cluster.waitForLeader(PATIENTLY);
    await cluster.kill(leader);
    await cluster.waitFor(status => status.leader !== null && status.leader !== leader, {
      what: 'another leader',
      timeoutMs: HANG_MS,
    });
    await all(async (writer, key) => {
      await writesThrough(() => writer.set(key, 'y'));
      await readsAtLast(() => writer.get(key), 'y');
    }, round);
    await cluster.revive(leader);
    await cluster.waitForConverged(PATIENTLY);
  }
}
