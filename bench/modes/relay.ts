/**
 * Measures what the gateway in front of an existing Redis costs, beside a relay in a Node thread that parses nothing. Both take turns in each
 * round, so that the ratios are valid on a busy machine too. `restoring` is the gateway of `--target` without `--flush`, on an empty database.
 *
 * @module
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Worker } from 'node:worker_threads';
import { LOCAL_CONFIG } from '../../src/cluster/cluster-options.js';
import { startTarget } from '../../src/try/proxy/start-target.js';
import type { BenchFlags } from '../flags.js';
import { versionOf } from '../peers/peer.js';
import { startRedis } from '../peers/redis-server.js';
import { keepResult, say } from '../results.js';
import { DEFAULT_LOAD, measureLoad } from '../run-load.js';
import { spreadOf } from '../statistics/spread.js';
import { Targets } from '../targets.js';

const MANY_CLIENTS = 64;
/** Without other options, the benchmark ends after about a minute. */
const ROUNDS = 5;
const PIECE_MS = 800;
/** So many that almost every SET creates a key. */
const NEW_KEYS = 1_000_000;
const MAX_ADDED_US = 25;
const MIN_SHARE = 0.7;

/** Figures of one way to the server: median latency of a lone client, and throughput of many. */
interface Way {
  readonly callUs: number;
  readonly perSecond: number;
}

export async function benchRelay(flags: BenchFlags): Promise<void> {
  if (versionOf('redis-server') === null) {
    say('redis-server is not installed');
    return;
  }
  const wantedRounds = flags.roundsGiven ? flags.rounds : ROUNDS;
  const durationMs = flags.secondsGiven ? flags.durationMs : PIECE_MS;
  const redis = await startRedis(flags.port);
  const bare = new Worker(new URL('../bare-relay.js', import.meta.url), { workerData: { port: redis.port } });
  const [{ port: barePort }] = (await once(bare, 'message')) as [AddressInfo];
  const { cluster } = await startTarget({
    target: { host: '127.0.0.1', port: redis.port },
    config: { ...LOCAL_CONFIG, controlPort: null },
  });
  // MONITOR slows a server down, so the gateway that can restore keys has a server of its own.
  const shared = await startRedis(flags.port + 1);
  const restoring = await startTarget({
    target: { host: '127.0.0.1', port: shared.port },
    config: { ...LOCAL_CONFIG, controlPort: null },
    takesBack: true,
  });
  const portOf = async (of: typeof cluster): Promise<number> => (await of.status()).nodes[0]?.port ?? 0;
  const ports = {
    direct: redis.port,
    bare: barePort,
    gateway: await portOf(cluster),
    restoring: await portOf(restoring.cluster),
  };
  const setsPerSecond = async (port: number): Promise<number> => {
    const load = { ...DEFAULT_LOAD, command: 'set', pipeline: 1, keys: NEW_KEYS, connections: 1 } as const;
    return (await measureLoad([], { ...load, ports: [port], durationMs })).perSecond;
  };
  const setShares: number[] = [];
  const measure = async (port: number): Promise<Way> => {
    const load = {
      ...DEFAULT_LOAD,
      command: 'get',
      pipeline: 1,
      ports: [port],
      durationMs,
    } as const;
    const one = await measureLoad([], { ...load, connections: 1 });
    const many = await measureLoad([], { ...load, connections: MANY_CLIENTS });
    return { callUs: one.p50Ms * 1_000, perSecond: many.perSecond };
  };
  const rounds: Record<keyof typeof ports, Way>[] = [];
  try {
    // In the first round, both relays only compile their code.
    for (let round = 0; round <= wantedRounds; round++) {
      const ways = {
        direct: await measure(ports.direct),
        bare: await measure(ports.bare),
        gateway: await measure(ports.gateway),
        restoring: await measure(ports.restoring),
      };
      if (round > 0) rounds.push(ways);
    }
    for (let round = 0; round < wantedRounds; round++) {
      setShares.push((await setsPerSecond(ports.restoring)) / (await setsPerSecond(ports.gateway)));
      await restoring.reset(false);
    }
  } finally {
    await restoring.cluster.stop();
    await shared.stop();
    await cluster.stop();
    await bare.terminate();
    await redis.stop();
  }
  const median = (of: (ways: (typeof rounds)[number]) => number): number => spreadOf(rounds.map(of)).median;
  const added = median(({ gateway, bare }) => gateway.callUs - bare.callUs);
  const share = median(({ gateway, bare }) => gateway.perSecond / bare.perSecond);
  const firstSetShare = spreadOf(setShares).median;
  const targets = new Targets();
  targets.add({
    measure: 'in front of Redis: a GET beyond a relay that parses nothing, µs',
    value: added,
    shown: added.toFixed(0),
    better: 'lower',
    floor: MAX_ADDED_US,
    goal: null,
  });
  targets.add({
    measure: `in front of Redis: throughput of ${MANY_CLIENTS} clients / that of such a relay`,
    value: share,
    shown: share.toFixed(2),
    better: 'higher',
    floor: MIN_SHARE,
    goal: null,
  });
  for (const row of targets.rows) flags.targets.add(row);
  const lines = [
    `medians of ${wantedRounds} rounds`,
    `| way to Redis | a GET, µs | ${MANY_CLIENTS} clients, GET/s |`,
    '|---|---|---|',
    ...(['direct', 'bare', 'gateway', 'restoring'] as const).map(
      way =>
        `| ${way} | ${median(ways => ways[way].callUs).toFixed(0)} | ${median(ways => ways[way].perSecond).toFixed(0)} |`,
    ),
    '',
    `first SET of a key in an empty database, restoring / gateway: ${firstSetShare.toFixed(2)} of the rate`,
    '',
    targets.table(),
  ];
  const result = { rounds, added, share, firstSetShare };
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('relay', result)}`);
}
