/**
 * Measures how long a host needs for a snapshot through a link of 100 and 500 kB/s, and what it receives while the cluster is idle.
 *
 * @module
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, plain } from '../../src/base/client/index.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import type { BenchFlags } from '../flags.ts';
import { DelayedNetwork } from '../network/delayed-network.ts';
import { type DistantHosts, startDistantHosts } from '../network/distant-stores.ts';
import { Throttle } from '../network/throttle.ts';
import { keepResult, say } from '../results.ts';
import { THIS_BUILD } from '../serve.ts';
import { Targets } from '../targets.ts';

const [LEADER, FOLLOWER] = [0, 2];
/** Time that the link needs for the data. */
const IDEAL_SECONDS = 10;
const VALUES_A_SECOND = 8;
const POLL_MS = 100;
const CALL_TIMEOUT_MS = 10_000;
const IDLE_SECONDS = 4;
const GIVE_UP_SECONDS = 8 * IDEAL_SECONDS;
const MAX_IDLE_KB = 2;
/** The shipped timers, and a log that is trimmed all the time. */
const SETTINGS = {
  heartbeat_timeout: 0.05,
  election_timeout_start: 0.3,
  election_timeout_end: 0.6,
  snapshot_entries: 20,
};

/** Writers fill half of the link. */
const CELLS = [100_000, 500_000].flatMap(bytesPerSecond => [
  { bytesPerSecond, hasWriters: false, maxSeconds: 1.3 * IDEAL_SECONDS + 3 },
  { bytesPerSecond, hasWriters: true, maxSeconds: 3 * IDEAL_SECONDS },
]);

type Cell = (typeof CELLS)[number];

const nameOf = ({ bytesPerSecond, hasWriters }: Cell): string =>
  `snapshot at ${bytesPerSecond / 1000} kB/s${hasWriters ? ' beside writers' : ''}`;

async function idleKilobytes(throttle: Throttle): Promise<number> {
  await sleep(1_000);
  const before = throttle.bytes;
  await sleep(1_000 * IDLE_SECONDS);
  return (throttle.bytes - before) / IDLE_SECONDS / 1000;
}

async function catchUp(hosts: DistantHosts, throttle: Throttle, { bytesPerSecond, hasWriters }: Cell) {
  const client = await connect({ ...hosts.address(LEADER), timeoutMs: CALL_TIMEOUT_MS });
  const status = async () =>
    JSON.parse(String(plain(await client.command(['RAFT', 'STATUS'])))) as ClusterStatus;
  // The link compresses snapshots, so the values are random.
  const write = (key: string) => client.command(['SET', key, randomBytes(bytesPerSecond / VALUES_A_SECOND)]);
  await client.command(['CHAOS', 'transfer', String(LEADER)]);
  await hosts.kill(FOLLOWER);
  for (let key = 0; key < IDEAL_SECONDS * VALUES_A_SECOND; key++) await write(`key:${key}`);
  await client.command(['CHAOS', 'snapshot', String(LEADER)]);
  const { term, atMs: sinceMs } = await status();

  throttle.bytesPerSecond = bytesPerSecond;
  const before = throttle.bytes;
  const revived = hosts.revive(FOLLOWER);
  while (throttle.bytes === before) await Promise.race([revived, sleep(10)]);
  const startMs = performance.now();
  const seconds = (): number => (performance.now() - startMs) / 1000;
  const snapshots = new Set<number>();
  let now = await status();
  for (let writes = 0, due = now.commit; seconds() < GIVE_UP_SECONDS; due = now.commit) {
    for (; hasWriters && writes < (seconds() * VALUES_A_SECOND) / 2; writes++) await write('hot');
    await sleep(POLL_MS);
    now = await status();
    for (const { atMs, detail } of now.events)
      if (atMs >= sinceMs && detail?.code === 'snapshot-sent' && detail.to === FOLLOWER) snapshots.add(atMs);
    const member = now.nodes[now.leader ?? LEADER]?.raft?.progress.find(({ node }) => node === FOLLOWER);
    if (member?.state === 'replicate' && member.match >= due) break;
  }
  const result = { seconds: seconds(), snapshots: snapshots.size, elections: now.term - term };
  throttle.bytesPerSecond = Number.POSITIVE_INFINITY;
  await revived;
  client.close();
  return result;
}

async function withHosts<Result>(
  { port }: BenchFlags,
  use: (hosts: DistantHosts, throttle: Throttle) => Promise<Result>,
): Promise<Result> {
  const network = new DelayedNetwork();
  const throttle = new Throttle();
  network.throttles.set(FOLLOWER, throttle);
  try {
    const hosts = await startDistantHosts(network, port, THIS_BUILD, SETTINGS);
    return await use(hosts, throttle).finally(() => hosts.stop());
  } finally {
    network.close();
  }
}

export async function benchSlowLink(flags: BenchFlags): Promise<void> {
  const targets = new Targets();
  const add = (measure: string, value: number, floor: number, shown = String(value)): void =>
    targets.add({ measure, value, shown, better: 'lower', floor, goal: null });
  const idle = await withHosts(flags, async (hosts, throttle) => {
    const client = await connect({ ...hosts.address(LEADER), timeoutMs: CALL_TIMEOUT_MS });
    await client.command(['CHAOS', 'transfer', String(LEADER)]);
    client.close();
    return idleKilobytes(throttle);
  });
  add('an idle host receives, kB/s', idle, MAX_IDLE_KB, idle.toFixed(1));
  for (const cell of flags.quick ? CELLS.slice(-1) : CELLS) {
    const name = nameOf(cell);
    say(name);
    const { seconds, snapshots, elections } = await withHosts(flags, (...parts) => catchUp(...parts, cell));
    add(`${name}: seconds for ${IDEAL_SECONDS} s of data`, seconds, cell.maxSeconds, seconds.toFixed(1));
    add(`${name}: snapshots sent`, snapshots, 1);
    add(`${name}: elections`, elections, 0);
  }
  for (const target of targets.rows) flags.targets.add(target);
  process.stdout.write(`${flags.json ? JSON.stringify(targets.rows) : targets.table()}\n`);
  say(`kept in ${keepResult('slow-link', targets.rows)}`);
}
