/**
 * Compares like with like: three hosts of this store, three etcd members, and a Redis with two replicas. One process of this store is a row
 * of its own. The stores take turns in short rounds, because the speed of a machine drifts within seconds.
 *
 * @module
 */
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { DelayedNetwork } from '../network/delayed-network.ts';
import { versionNumberOf } from '../peers/peer.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD } from '../run-load.ts';
import { prepareSavedCode } from '../saved-code.ts';
import {
  type Contender,
  etcdMembers,
  oneProcess,
  replicatedRedis,
  threeHosts,
} from '../stores/contenders.ts';
import { measureRound, type Round } from '../stores/round.ts';
import { figureTable, type Row, ratiosOf, type StoreName } from '../stores/tables.ts';

const CLIENTS = 64;
const ROUNDS = 5;
const ROUND_MS = 1_000;
/** Time in which the connections of a round get going. */
const RUN_UP_MS = 100;
/** Code that runs once for each batch becomes warm only after some 10,000 batches. */
const WARM_UP_MS = {
  writes: 8_000,
  reads: 3_000,
  single: 28_000,
  distant: 38_000,
} as const;
const SHORT_WARM_UP_MS = 700;
const PORTS_PER_STORE = 10;

type LoadName = keyof typeof WARM_UP_MS;

interface Turn extends Row {
  readonly load: LoadName;
  readonly contender: Contender;
}

/** @throws Error if a call fails */
async function measure({ load, store, contender }: Turn, durationMs: number): Promise<Round> {
  const { host, port } = await contender.leader();
  const clients = load === 'writes' || load === 'reads' ? CLIENTS : 1;
  const connections = store === 'sharedEtcd' ? 1 : clients;
  return measureRound(`${store}, ${load}`, contender.pids, {
    ...DEFAULT_LOAD,
    ...contender.client,
    host,
    ports: [port],
    command: load === 'reads' ? 'get' : 'set',
    connections,
    pipeline: clients / connections,
    warmupMs: RUN_UP_MS,
    durationMs,
  });
}

type Stores = Partial<Record<StoreName, Contender>>;

const turnsOf = (load: LoadName, stores: Stores, ...names: readonly StoreName[]): readonly Turn[] =>
  names.flatMap(store => {
    const contender = stores[store === 'sharedEtcd' ? 'etcd' : store];
    return contender === undefined ? [] : [{ load, store, contender, rounds: [] }];
  });

async function warmUp(turns: readonly Turn[], { quick }: BenchFlags): Promise<void> {
  // The first round begins with the load that came last.
  for (const turn of turns.toReversed())
    await measure(turn, turn.contender.needsWarmUp && !quick ? WARM_UP_MS[turn.load] : SHORT_WARM_UP_MS);
}

async function alternate(turns: readonly Turn[], flags: BenchFlags): Promise<readonly Row[]> {
  const usualRounds = flags.quick ? 1 : ROUNDS;
  const rounds = flags.roundsGiven ? flags.rounds : usualRounds;
  for (let round = 0; round < rounds; round++) {
    say(`round ${round + 1} of ${rounds}`);
    for (const turn of round % 2 === 0 ? turns : turns.toReversed())
      turn.rounds.push(await measure(turn, flags.secondsGiven ? flags.durationMs : ROUND_MS));
  }
  return turns.map(({ contender: _, ...row }) => row);
}

const stopAll = (stores: Stores): Promise<unknown> =>
  Promise.all(Object.values(stores).map(store => store.stop()));

async function onLoopback(flags: BenchFlags, hasEtcd: boolean, hasRedis: boolean): Promise<readonly Row[]> {
  const stores: Stores = {};
  const nextPort = (): number => flags.port + PORTS_PER_STORE * Object.keys(stores).length;
  try {
    stores.hosts = await threeHosts(nextPort(), null);
    stores.process = await oneProcess(nextPort());
    if (hasEtcd) stores.etcd = await etcdMembers(nextPort(), null);
    if (hasRedis) stores.redis = await replicatedRedis(nextPort());
    if (flags.build !== null) {
      stores.otherProcess = await oneProcess(nextPort(), flags.build);
      stores.otherHosts = await threeHosts(nextPort(), null, flags.build);
    }
    const last = ['redis', 'process', 'otherProcess', 'otherHosts'] as const;
    const turns = [
      ...turnsOf('writes', stores, 'hosts', 'etcd', 'sharedEtcd', ...last),
      ...(hasEtcd ? turnsOf('reads', stores, 'hosts', 'etcd', 'sharedEtcd') : []),
      ...turnsOf('single', stores, 'hosts', 'etcd', ...last),
    ];
    await warmUp(turns, flags);
    return await alternate(turns, flags);
  } finally {
    await stopAll(stores);
  }
}

async function withDelay(flags: BenchFlags): Promise<readonly Row[]> {
  const network = new DelayedNetwork();
  const stores: Stores = {};
  try {
    stores.hosts = await threeHosts(flags.port, network);
    stores.etcd = await etcdMembers(flags.port + PORTS_PER_STORE, network);
    const turns = turnsOf('distant', stores, 'hosts', 'etcd');
    await warmUp(turns, flags);
    network.delayMs = 1;
    return await alternate(turns, flags);
  } finally {
    await stopAll(stores);
    network.close();
  }
}

export async function benchStores(flags: BenchFlags): Promise<void> {
  const etcd = flags.against.includes('etcd') ? versionNumberOf('etcd') : undefined;
  const redis = flags.against.includes('replicated') ? versionNumberOf('redis-server') : undefined;
  if (flags.readme && (etcd === undefined || redis === undefined || flags.build !== null || flags.quick))
    throw new Error('--readme needs etcd and redis-server, and takes neither --build nor --quick');
  if (flags.build !== null) await prepareSavedCode(flags.build, flags.port);
  const rows = [
    ...(await onLoopback(flags, etcd !== undefined, redis !== undefined)),
    ...(etcd === undefined ? [] : await withDelay(flags)),
  ];
  const ratios = ratiosOf(rows);
  for (const target of ratios.rows) flags.targets.add(target);
  const versions = `etcd ${etcd ?? 'absent'}, Redis ${redis ?? 'absent'}.`;
  const figures = `${describeMachine()} ${versions}\n\n${figureTable(rows)}`;
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${figures}\n\n${ratios.table()}\n`);
  if (flags.readme && writeIntoReadme('stores', figures))
    writeIntoReadme('stores-goals', ratios.figures(), 0);
  say(`kept in ${keepResult('stores', { etcd, redis, rows })}`);
}
