/**
 * Runs a cluster with all kinds of faults. Leaders are killed, frozen, cut off and replaced, messages are dropped and duplicated, and
 * snapshots are taken continuously. Every client connects through a proxy that closes connections and loses replies.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { type Cluster, startCluster } from '../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../helpers/hang-limit.ts';
import { FaultyProxy } from '../../helpers/servers/faulty-proxy.ts';

const LEADER_FAULTS = ['kill', 'pause', 'isolate', 'transfer'] as const;
type LeaderFault = (typeof LEADER_FAULTS)[number];

export interface Torment {
  readonly cluster: Cluster;
  /** The proxies to which clients connect, one for each node. */
  readonly proxies: readonly FaultyProxy[];
  /**
   * Causes faults for at least `durationMs` and until the clients have seen enough failures. Each fault happens at least once. Finally
   * everything is repaired.
   */
  run(durationMs: number, isEnough: () => boolean): Promise<void>;
}

interface TormentOptions {
  readonly seed: number;
  readonly redirect: boolean;
  /** Faults of the client connections, in addition to the others. */
  readonly loseReply: number;
  readonly cutAfterRequest: number;
}

/** On a slow machine the clients see fewer failures in the same time. */
const WAIT_TIMEOUT_MS = 60_000;
const NODES = 3;
const SNAPSHOT_ENTRIES = 40;

/** Runs `use` with such a cluster, then stops the cluster. */
export async function withTorment(
  options: TormentOptions,
  use: (torment: Torment) => Promise<void>,
): Promise<void> {
  const { seed, redirect, loseReply, cutAfterRequest } = options;
  const followerWrites = redirect ? 'redirect' : 'forward';
  const cluster = await startCluster({
    nodes: NODES,
    seed,
    config: { followerWrites, snapshotEntries: SNAPSHOT_ENTRIES, rpcTimeoutMs: 1000 },
    restartPolicy: { type: 'temporary' },
  });
  const random = randomFrom(seed);
  const proxies: FaultyProxy[] = [];
  try {
    const { nodes } = await cluster.status();
    for (const { host, port } of nodes) proxies.push(await FaultyProxy.open({ host, port }, random));
    const run: Torment['run'] = async (durationMs, isEnough) => {
      for (const proxy of proxies) proxy.faults = { loseReply, cutAfterRequest };
      await cluster.setLink(null, null, { drop: 0.02, duplicate: 0.1, reorder: 0.1 });
      const endMs = performance.now() + durationMs;
      await strikeLeaders(cluster, () => {
        const lateMs = performance.now() - endMs;
        return lateMs > WAIT_TIMEOUT_MS || (lateMs > 0 && isEnough());
      });
      assert.ok(isEnough(), isEnough.toString());
      await cluster.heal();
      for (const proxy of proxies) proxy.faults = { loseReply: 0, cutAfterRequest: 0 };
    };
    await use({ cluster, proxies, run });
  } finally {
    for (const proxy of proxies) await proxy.close();
    await cluster.stop();
  }
}

async function strikeLeaders(cluster: Cluster, isOver: () => boolean): Promise<void> {
  for (let round = 0; round < LEADER_FAULTS.length || !isOver(); round++) {
    const leader = await cluster.waitForLeader(PATIENTLY);
    await strike(cluster, leader, LEADER_FAULTS[round % LEADER_FAULTS.length] ?? 'kill');
  }
}

async function strike(cluster: Cluster, leader: number, fault: LeaderFault): Promise<void> {
  const another = () =>
    cluster.waitFor(status => status.leader !== null && status.leader !== leader, {
      timeoutMs: HANG_MS,
      what: `another leader than ${leader} after ${fault}`,
    });
  switch (fault) {
    case 'kill':
      await cluster.kill(leader);
      await another();
      return cluster.revive(leader);
    case 'pause':
      await cluster.pause(leader);
      await another();
      return cluster.resume(leader);
    case 'isolate':
      await cluster.isolate(leader);
      await another();
      await cluster.setLink(leader, null, { drop: 0.02 });
      return cluster.setLink(null, leader, { drop: 0.02 });
    case 'transfer':
      // This message can be lost like any other. The leader then stays the same.
      return cluster.transferLeadership((leader + 1) % NODES).catch(() => undefined);
  }
}

/** Returns a generator of random numbers from 0 up to, but excluding, 1 (xorshift32). */
function randomFrom(seed: number): () => number {
  let state = seed | 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 0x1_0000_0000;
  };
}
