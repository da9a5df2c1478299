/**
 * The faults of a soak test. Each lasts for a while and is then repaired.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterStatus, RaftStatus } from '../../src/contract/status/status.ts';
import { THIS_BUILD } from '../serve.ts';
import type { Monitor } from './monitor.ts';

export interface Stage {
  readonly monitor: Monitor;
  readonly ports: readonly number[];
  readonly leader: number;
  readonly follower: number;
  /** Duration of a simple fault. */
  readonly lastsMs: number;
  /** Delay of the messages to a slow follower. It receives 1 MiB of a snapshot in this time. */
  readonly slowLinkMs: number;
}

export interface Fault {
  readonly name: string;
  /** @throws Error if the cluster does not cope with the fault */
  readonly run: (stage: Stage) => Promise<void>;
}

export const RECOVERS_WITHIN_MS = 900_000;

const simple = (name: string, lines: (stage: Stage) => readonly [begin: string, end: string]): Fault => ({
  name,
  run: async stage => {
    const [begin, end] = lines(stage);
    await stage.monitor.chaos(begin);
    await delay(stage.lastsMs);
    await stage.monitor.chaos(end);
  },
});

const raftOf = ({ nodes }: ClusterStatus, node: number | null): RaftStatus | null =>
  nodes.find(other => other.node === node)?.raft ?? null;

/** Waits until there is a leader, and every node has applied what is committed now. */
export async function untilCaughtUp(monitor: Monitor): Promise<ClusterStatus> {
  const { commit } = await monitor.status();
  const isThere = (status: ClusterStatus): boolean =>
    status.leader !== null &&
    status.nodes.every(({ state, raft }) => state === 'up' && (raft?.applied ?? 0) >= commit);
  return monitor.until('all nodes to catch up', isThere, RECOVERS_WITHIN_MS);
}

/** Runs `raftkv backup -` into a pipe that is not read while `held` runs, which begins with the first bytes. */
async function backUp(port: number, held?: () => Promise<unknown>): Promise<void> {
  const child = spawn(process.execPath, [THIS_BUILD, 'backup', '-', '--connect', `127.0.0.1:${port}`], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: RECOVERS_WITHIN_MS,
  });
  let said = '';
  child.stderr.on('data', chunk => {
    said += String(chunk);
  });
  const closed = once(child, 'close');
  await once(child.stdout, 'readable');
  try {
    await held?.();
  } finally {
    child.stdout.resume();
  }
  const [code] = (await closed) as [number | null];
  if (code !== 0) throw new Error(`a backup failed: ${said.trim()}`);
}

/**
 * A follower receives a snapshot over a slow link, and a backup reads a snapshot into a slow pipe. Meanwhile a second backup makes the leader
 * replace that snapshot. The follower must catch up with one transfer.
 */
async function slowFollower({ monitor, ports, leader, follower, slowLinkMs }: Stage): Promise<void> {
  const port = ports[leader] ?? 0;
  await monitor.chaos(`kill ${follower}`);
  const before = await monitor.status();
  const last = raftOf(before, follower)?.lastIndex ?? 0;
  // The follower's last report may be older than its log, and the leader keeps a tail of its own.
  const needed = Math.max(last, before.commit) + 50;
  // Both other nodes must drop these entries, because either may lead when the follower returns.
  for (const node of ports.keys()) {
    while (node !== follower && (raftOf(await monitor.status(), node)?.firstIndex ?? 0) <= needed) {
      await delay(1_000);
      await monitor.chaos(`snapshot ${node}`);
    }
  }
  const { installed } = monitor;
  await monitor.chaos(`delay * ${follower} ${slowLinkMs}ms`);
  await monitor.chaos(`revive ${follower}`);
  const isSending = (status: ClusterStatus): boolean =>
    monitor.installed > installed ||
    raftOf(status, status.leader)?.progress.some(({ snapshotBytes }) => snapshotBytes !== undefined) === true;
  await monitor.until('the transfer to begin', isSending, RECOVERS_WITHIN_MS);
  await backUp(port, () => backUp(port));
  const { term } = await untilCaughtUp(monitor);
  await monitor.chaos('heal');
  const transfers = monitor.installed - installed;
  if (transfers !== 1 && term === before.term)
    throw new Error(`the follower installed ${transfers} snapshots`);
}

const SLOW_FOLLOWER: Fault = { name: 'slow follower, two backups', run: slowFollower };

export const FAULTS: readonly Fault[] = [
  SLOW_FOLLOWER,
  simple('leader killed', ({ leader }) => [`kill ${leader}`, `revive ${leader}`]),
  simple('follower cut off', ({ follower }) => [`isolate ${follower}`, 'heal']),
  SLOW_FOLLOWER,
  simple('follower killed', ({ follower }) => [`kill ${follower}`, `revive ${follower}`]),
  simple('leader paused', ({ leader }) => [`pause ${leader}`, `resume ${leader}`]),
  SLOW_FOLLOWER,
  simple('leader cut off', ({ leader }) => [`isolate ${leader}`, 'heal']),
  simple('a tenth of all messages lost', () => ['edit * * 0.1', 'reset']),
];
