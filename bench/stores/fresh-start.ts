/**
 * Starts new clusters as users do, and sends them rounds of writes in turns. The clients are spread over all nodes, and each waits for its
 * reply.
 *
 * @module
 */
import { startEtcd } from '../peers/etcd-cluster.ts';
import { DEFAULT_LOAD } from '../run-load.ts';
import { serve } from '../serve.ts';
import { programOf } from './contenders.ts';
import { measureRound, type Round } from './round.ts';

const CLIENTS = 20;
const ROUND_WITHIN_MS = 300_000;
const PORTS_PER_STORE = 10;

export type FreshStore = 'process' | 'oneThread' | 'otherProcess' | 'etcd';

export interface FreshStart {
  /** In the order of their turns in the first round. */
  readonly stores: readonly FreshStore[];
  readonly nodes: number;
  readonly rounds: number;
  readonly writesPerRound: number;
  /** Each store uses ten ports. */
  readonly port: number;
  /** The build of `otherProcess`. */
  readonly build: string | null;
}

export interface StoreRounds {
  readonly store: FreshStore;
  readonly rounds: Round[];
}

interface Cluster {
  readonly pids: readonly number[];
  readonly ports: readonly number[];
  stop(): Promise<void>;
}

async function startCluster(store: FreshStore, port: number, { nodes, build }: FreshStart): Promise<Cluster> {
  if (store === 'etcd') {
    const { pids, clientPorts, stop } = await startEtcd(port, { count: nodes });
    return { pids, ports: clientPorts, stop };
  }
  const { pid, ports, stop } = await serve({
    nodes,
    durable: true,
    portStart: port,
    program: programOf(store === 'otherProcess' ? build : null),
    ...(store === 'oneThread' && { threads: 'one' }),
  });
  return { pids: [pid], ports, stop };
}

function write(
  store: FreshStore,
  { pids, ports }: Cluster,
  round: number,
  start: FreshStart,
): Promise<Round> {
  return measureRound(`${store}, round ${round + 1}`, pids, {
    ...DEFAULT_LOAD,
    protocol: store === 'etcd' ? 'grpc' : 'resp',
    ports,
    command: 'fill',
    keys: start.writesPerRound,
    connections: CLIENTS,
    pipeline: 1,
    warmupMs: 0,
    durationMs: ROUND_WITHIN_MS,
  });
}

/** @throws Error if a write fails */
export async function measureFreshStart(start: FreshStart): Promise<readonly StoreRounds[]> {
  const turns: (StoreRounds & { readonly cluster: Cluster })[] = [];
  try {
    for (const store of start.stores) {
      const cluster = await startCluster(store, start.port + PORTS_PER_STORE * turns.length, start);
      turns.push({ store, cluster, rounds: [] });
    }
    for (let round = 0; round < start.rounds; round++)
      for (const { store, cluster, rounds } of round % 2 === 0 ? turns : turns.toReversed())
        rounds.push(await write(store, cluster, round, start));
    return turns.map(({ store, rounds }) => ({ store, rounds }));
  } finally {
    await Promise.all(turns.map(({ cluster }) => cluster.stop()));
  }
}
