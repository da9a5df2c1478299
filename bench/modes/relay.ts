/**
 * Measures what the gateway in front of an existing Redis costs, beside a relay in a Node thread that parses nothing. Both take turns in each
 * round, so that the ratios are valid on a busy machine too. A second table shows what it costs to restore keys; `relay COMMIT` and
 * `--build FOLDER` add an earlier build to it.
 *
 * @module
 */
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { Worker } from 'node:worker_threads';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { startTarget } from '../../tools/try/proxy/start-target.ts';
import { withEarlierBuild } from '../earlier-build.ts';
import type { BenchFlags } from '../flags.ts';
import { versionOf } from '../peers/peer.ts';
import { startRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureLoad } from '../run-load.ts';
import { spreadOf } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';
import { measureRestoring, restoringTable } from '../try/relay-restoring.ts';

const MANY_CLIENTS = 64;
/** Without other options, the benchmark ends after about three minutes. */
const ROUNDS = 5;
const PIECE_MS = 800;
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
  const bare = new Worker(new URL('../bare-relay.ts', import.meta.url), { workerData: { port: redis.port } });
  const [{ port: barePort }] = (await once(bare, 'message')) as [AddressInfo];
  const { cluster } = await startTarget({
    target: { host: '127.0.0.1', port: redis.port },
    config: { ...LOCAL_CONFIG, controlPort: null },
  });
  const { nodes } = await cluster.status();
  const ports = { direct: redis.port, bare: barePort, gateway: nodes[0]?.port ?? 0 };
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
      };
      if (round > 0) rounds.push(ways);
    }
  } finally {
    await cluster.stop();
    await bare.terminate();
    await redis.stop();
  }
  const [commit] = flags.names;
  const restore = (earlier: string | null) =>
    measureRestoring({ port: flags.port, rounds: wantedRounds, durationMs, earlier });
  const isPaired = commit !== undefined || flags.build !== null;
  const restoring = await (isPaired ? withEarlierBuild(flags, commit, restore) : restore(null));
  const median = (of: (ways: (typeof rounds)[number]) => number): number => spreadOf(rounds.map(of)).median;
  const added = median(({ gateway, bare }) => gateway.callUs - bare.callUs);
  const share = median(({ gateway, bare }) => gateway.perSecond / bare.perSecond);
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
    ...(['direct', 'bare', 'gateway'] as const).map(
      way =>
        `| ${way} | ${median(ways => ways[way].callUs).toFixed(0)} | ${median(ways => ways[way].perSecond).toFixed(0)} |`,
    ),
    '',
    ...restoringTable(restoring),
    '',
    targets.table(),
  ];
  const result = { rounds, added, share, restoring };
  process.stdout.write(flags.json ? `${JSON.stringify(result)}\n` : `${lines.join('\n')}\n`);
  say(`kept in ${keepResult('relay', result)}`);
}
