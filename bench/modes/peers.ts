/**
 * Compares one process of this store with a Redis with two replicas, a single Redis and three etcd members. All are durable and take turns in one run.
 * One process saves the network between its nodes, so the manual publishes the mode `stores` instead.
 *
 * The replicated Redis is the closest comparison. All three of its servers sync every write (`appendfsync always`), and its clients send `WAIT 1`
 * after their writes. That still guarantees less than a write to this store, because a failover of Redis can lose the write.
 *
 * Every store first receives the load until it no longer becomes faster. Each ratio compares results of the same round, in which all stores
 * were measured one after the other, and the order changes from round to round. The processes of the other stores stay up and idle during a
 * measurement. `--quick` leaves out the measurements of idle cores.
 *
 * @module
 */

import { AwakeCores, canKeepAwake, LATENCY_FILE } from '../../src/cluster/node-worker/awake-cores.ts';
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { startEtcd } from '../peers/etcd-cluster.ts';
import {
  ALONE,
  ASLEEP,
  AWAKE,
  MEASURES,
  type Measure,
  NO_CORE_ASLEEP,
  type Target,
  type Unpromised,
} from '../peers/measures.ts';
import { endedProcess, type Peer, type PeerName, versionOf, whileItRuns } from '../peers/peer.ts';
import { benchRealWork } from '../peers/real-work.ts';
import { startRedis, startReplicatedRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, type MeasuredLoad, measureLoad, warmUp } from '../run-load.ts';
import { type Served, serve } from '../serve.ts';
import { type Spread, showSpread, spreadOf, thousands } from '../statistics/spread.ts';

const NODES = 3;
const PEER_PORT_OFFSET = 20;
const ROUNDS = 3;
const LIFETIME_MS = 3_600_000;

type Store = 'ours' | PeerName;

const PEERS: Readonly<Record<PeerName, { program: string; start: (port: number) => Promise<Peer> }>> = {
  redis: { program: 'redis-server', start: startRedis },
  etcd: { program: 'etcd', start: startEtcd },
  replicated: { program: 'redis-server', start: startReplicatedRedis },
};
/** Number of ports reserved for each other store. */
const PORTS_OF_A_PEER = 6;

/** Port offset of the nodes that read by lease. These nodes are a cluster of their own. */
const LEASE_PORT_OFFSET = 10;
/** Port offset of the nodes that let idle cores sleep. These nodes are also a cluster of their own. */
const ASLEEP_PORT_OFFSET = 15;
/** Interval at which the benchmark renews its request to keep the cores awake. Without renewal the cores go back to sleep. */
const TOUCH_MS = 100;

type Verdict = (Target | Unpromised) & {
  readonly measure: string;
  readonly ratio: Spread;
};

/** Versions of the other stores; null if a program is not installed. */
type Versions = ReadonlyMap<PeerName, string | null>;

interface MeasureResult {
  readonly measure: string;
  readonly stores: Readonly<Partial<Record<Store, readonly MeasuredLoad[]>>>;
  readonly verdicts: readonly Verdict[];
}

/** `peers work` measures only real work, and `peers small` only small values. */
export async function benchPeers(flags: BenchFlags): Promise<void> {
  const [part, ...words] = flags.names;
  if (part !== 'work') await benchSmallValues(flags);
  if (part !== 'small' && flags.against.includes('replicated')) await benchRealWork(flags, words);
}

async function benchSmallValues(flags: BenchFlags): Promise<void> {
  const versions: Versions = new Map(flags.against.map(peer => [peer, versionOf(PEERS[peer].program)]));
  const peers: Peer[] = [];
  const durable = { nodes: NODES, durable: true, lifetimeMs: LIFETIME_MS } as const;
  const ours = await serve({ ...durable, portStart: flags.port });
  const leasePort = flags.port + LEASE_PORT_OFFSET;
  const withLease = await serve({ ...durable, portStart: leasePort, reads: 'lease' });
  const asleep = await serve({
    ...{ ...durable, portStart: flags.port + ASLEEP_PORT_OFFSET },
    settings: { idle_cores: 'sleep' },
  });
  try {
    let port = flags.port + PEER_PORT_OFFSET;
    for (const [peer, version] of versions) {
      if (version !== null) peers.push(await PEERS[peer].start(port));
      port += PORTS_OF_A_PEER;
    }
    const results: MeasureResult[] = [];
    const add = (measure: Measure, stores: MeasureResult['stores']): void => {
      const result = judge(measure, stores);
      results.push(result);
      for (const line of describe(result)) say(line);
    };
    for (const measure of [...MEASURES, ALONE]) {
      add(measure, await interleave(measure, measure.lease ? withLease : ours, peers, flags));
    }
    if (flags.quick) return report(results, versions, flags);
    for (const measure of ASLEEP) add(measure, await interleave(measure, asleep, peers, flags));
    if (canKeepAwake()) {
      await whileAwake(async () => {
        for (const measure of AWAKE) add(measure, await interleave(measure, ours, peers, flags));
      });
    } else say(`${NO_CORE_ASLEEP}: not measured: ${LATENCY_FILE} cannot be written`);
    report(results, versions, flags);
  } finally {
    const stores = [ours, withLease, asleep, ...peers];
    await Promise.all(stores.map(store => store.stop()));
  }
}

const roundsOf = (flags: BenchFlags): number => (flags.roundsGiven ? flags.rounds : ROUNDS);

async function whileAwake<T>(run: () => Promise<T>): Promise<T> {
  const cores = new AwakeCores(say);
  const touching = setInterval(() => cores.touch(), TOUCH_MS);
  try {
    return await run();
  } finally {
    clearInterval(touching);
    cores.release();
  }
}

async function interleave(
  measure: Measure,
  ours: Served,
  peers: readonly Peer[],
  flags: BenchFlags,
): Promise<MeasureResult['stores']> {
  const { command, connections, pipeline, against } = measure;
  const load = { ...DEFAULT_LOAD, command, connections, pipeline, durationMs: flags.durationMs };
  const runs = new Map<Store, () => Promise<MeasuredLoad | null>>();
  await warmUp({ ...load, ports: [await leaderPort(ours.ports)] });
  runs.set('ours', async () => measureLoad([ours.pid], { ...load, ports: [await leaderPort(ours.ports)] }));
  for (const peer of peers) {
    if (!against.includes(peer.name) || endedProcess(peer) !== undefined) continue;
    const waitForReplica = peer.name === 'replicated' && command === 'set';
    const options = { ...load, ports: [peer.port], waitForReplica, protocol: peer.protocol };
    if ((await whileItRuns(peer, () => warmUp(options).then(() => true))) === null) continue;
    runs.set(peer.name, () => whileItRuns(peer, () => measureLoad(peer.pids, options)));
  }
  const results: Partial<Record<Store, MeasuredLoad[]>> = {};
  const rounds = roundsOf(flags);
  for (let round = 0; round < rounds; round++) {
    const order = [...runs];
    if (round % 2 === 1) order.reverse();
    for (const [store, run] of order) {
      const measured = await run();
      if (measured === null) {
        runs.delete(store);
        delete results[store];
      } else results[store] = [...(results[store] ?? []), measured];
    }
  }
  return results;
}

function judge(measure: Measure, stores: MeasureResult['stores']): MeasureResult {
  const ours = stores.ours ?? [];
  const verdicts = measure.targets.flatMap((target): Verdict[] => {
    const theirs = stores[target.peer];
    if (theirs === undefined) return [];
    const isSpeed = target.figure === 'throughput';
    const figure = (load: MeasuredLoad | undefined): number =>
      (isSpeed ? load?.perSecond : load?.p50Ms) ?? Number.NaN;
    const ratio = spreadOf(ours.map((own, round) => figure(own) / figure(theirs[round])));
    return [{ ...target, measure: measure.name, ratio }];
  });
  return { measure: measure.name, stores, verdicts };
}

function describe({ measure, stores, verdicts }: MeasureResult): string[] {
  const lines = Object.entries(stores).map(([store, loads]) => {
    const speed = spreadOf(loads.map(({ perSecond }) => perSecond));
    const p50 = spreadOf(loads.map(({ p50Ms }) => p50Ms));
    const p99 = spreadOf(loads.map(({ p99Ms }) => p99Ms));
    const cpu = spreadOf(loads.map(({ cpuMicroseconds }) => cpuMicroseconds));
    const errors = loads.reduce((sum, load) => sum + load.errors, 0);
    const range = `${thousands(speed.lowest)}–${thousands(speed.highest)}`;
    return (
      `| ${measure} | ${store} | ${thousands(speed.median)} (${range}) | ${p50.median.toFixed(2)} | ` +
      `${p99.median.toFixed(2)} | ${cpu.median.toFixed(1)} | ${errors} |`
    );
  });
  return [...lines, ...verdicts.map(show)];
}

const reaches = (figure: Target['figure'], value: number, bound: number): boolean =>
  figure === 'throughput' ? value >= bound : value <= bound;

function show({ measure, peer, figure, ratio, floor, goal }: Verdict): string {
  const digits = figure === 'throughput' && peer === 'etcd' ? 1 : 2;
  const bound = (least: number | null): string => {
    if (least === null) return '';
    const mark = reaches(figure, ratio.median, least) ? '✓' : '✗';
    return `${figure === 'throughput' ? '≥' : '≤'} ${least.toFixed(digits)} ${mark}`;
  };
  return `| ${measure} | ${figure} / ${peer} | ${showSpread(ratio, 2)} | ${bound(floor)} | ${bound(goal)} |`;
}

function report(results: readonly MeasureResult[], versions: Versions, flags: BenchFlags): void {
  const verdicts = results.flatMap(result => result.verdicts);
  const absent = flags.against.filter(peer => versions.get(peer) === null);
  const lines = [
    describeMachine(),
    ...flags.against.map(peer => `${peer}: ${versions.get(peer) ?? 'absent, not measured'}`),
    'replicated: one Redis with two replicas, every write synced by all three, WAIT 1 behind what a client writes.',
    `${roundsOf(flags)} rounds; median (range). etcd is driven over gRPC by the same closed loop in Node.`,
    '',
    '| measure | store | operations/s | p50 ms | p99 ms | CPU µs/op | errors |',
    '|---|---|---|---|---|---|---|',
    ...results.flatMap(result => describe({ ...result, verdicts: [] })),
    '',
    '| measure | ratio | median (range) | floor | goal |',
    '|---|---|---|---|---|',
    ...verdicts.map(show),
  ];
  process.stdout.write(
    flags.json
      ? `${JSON.stringify({ versions: Object.fromEntries(versions), results })}\n`
      : `${lines.join('\n')}\n`,
  );
  for (const { measure, peer, figure, ratio, floor, goal } of verdicts) {
    const better = figure === 'throughput' ? 'higher' : 'lower';
    const row = {
      measure: `${measure}, ${figure} / ${peer}`,
      value: ratio.median,
      shown: showSpread(ratio, 2),
    };
    flags.targets.add({ ...row, better, floor, goal });
  }
  const plots = results.map(({ measure, stores }) => ({
    title: measure,
    unit: 'operations/s',
    bars: Object.entries(stores).map(([name, loads]) => ({
      name,
      values: loads.map(({ perSecond }) => perSecond),
    })),
  }));
  say(`kept in ${keepResult('peers', { versions: Object.fromEntries(versions), results }, plots)}`);
  for (const peer of absent) say(`${peer} is absent: nothing is said about it`);
}
