/**
 * Measures what it costs that the gateway of `--target` can restore keys, on an empty database. It is compared with the gateway that restores
 * nothing, and with the restoring gateway of an earlier build. Each has a Redis of its own, without a disk, and all take turns in each round.
 *
 * @module
 */
import { connect } from '../../src/base/client/index.ts';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { moduleOfBuild } from '../../tests/helpers/build-module.ts';
import { startTarget } from '../../tools/try/proxy/start-target.ts';
import { startRedis } from '../peers/redis-server.ts';
import { DEFAULT_LOAD, measureLoad } from '../run-load.ts';
import { spreadOf } from '../statistics/spread.ts';

/** So many that almost every SET creates a key. */
const NEW_KEYS = 100_000_000;
const WARMUP_MS = 100;
const LOADS = [
  { title: 'GET, 1 client', command: 'get', connections: 1, pipeline: 1, keys: 1 },
  { title: 'GET, 64 clients', command: 'get', connections: 64, pipeline: 1, keys: 1 },
  { title: 'GET, pipelines of 16', command: 'get', connections: 1, pipeline: 16, keys: 1 },
  { title: 'further SET, 1 client', command: 'set', connections: 1, pipeline: 1, keys: 1 },
  { title: 'first SET, 1 client', command: 'set', connections: 1, pipeline: 1, keys: NEW_KEYS },
  { title: 'first SET, 64 clients', command: 'set', connections: 64, pipeline: 1, keys: NEW_KEYS },
  { title: 'first SET, pipelines of 16', command: 'set', connections: 1, pipeline: 16, keys: NEW_KEYS },
] as const;

export interface RestoringOptions {
  /** The first of three ports. */
  readonly port: number;
  readonly rounds: number;
  readonly durationMs: number;
  /** Output folder of the earlier build, or null. */
  readonly earlier: string | null;
}

interface Figures {
  readonly perSecond: number;
  /** Of gateway and Redis together, for each command. */
  readonly cpuMicroseconds: number;
}

export interface RestoringRow {
  readonly title: string;
  /** For each round, the figures of the restoring gateway, the plain one, and the earlier one. */
  readonly rounds: readonly (readonly Figures[])[];
}

interface Way {
  readonly measure: (load: (typeof LOADS)[number], durationMs: number) => Promise<Figures>;
  readonly stop: () => Promise<void>;
}

export async function measureRestoring(options: RestoringOptions): Promise<readonly RestoringRow[]> {
  const { port, durationMs, earlier } = options;
  const ways: Way[] = [];
  try {
    ways.push(await openWay(startTarget, port, true));
    ways.push(await openWay(startTarget, port + 1, false));
    if (earlier !== null) ways.push(await openWay(await startTargetIn(earlier), port + 2, true));
    const rows = LOADS.map(load => ({ load, rounds: [] as Figures[][] }));
    // In the first round, the gateways only compile their code.
    for (let round = 0; round <= options.rounds; round++) {
      for (const { load, rounds } of rows) {
        const figures: Figures[] = [];
        for (const way of ways) figures.push(await way.measure(load, durationMs));
        if (round > 0) rounds.push(figures);
      }
    }
    return rows.map(({ load, rounds }) => ({ title: load.title, rounds }));
  } finally {
    for (const way of ways) await way.stop();
  }
}

export function restoringTable(rows: readonly RestoringRow[]): readonly string[] {
  const others = ['plain gateway', 'earlier build'].slice(0, (rows[0]?.rounds[0]?.length ?? 1) - 1);
  const titles = others.flatMap(other => [`rate / ${other}`, `CPU / ${other}`]);
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  const cellsOf = ({ title, rounds }: RestoringRow): readonly string[] => {
    const median = (field: keyof Figures, other: number | null): number =>
      spreadOf(rounds.map(all => (all[0]?.[field] ?? 0) / (other === null ? 1 : (all[other]?.[field] ?? 0))))
        .median;
    const ratios = others.flatMap((_, at) => [
      median('perSecond', at + 1),
      median('cpuMicroseconds', at + 1),
    ]);
    return [title, median('perSecond', null).toFixed(0), ...ratios.map(ratio => ratio.toFixed(2))];
  };
  const head = ['restoring gateway, empty database', 'per second', ...titles];
  return [line(head), line(head.map(() => '---')), ...rows.map(row => line(cellsOf(row)))];
}

async function startTargetIn(folder: string): Promise<typeof startTarget> {
  const href = moduleOfBuild(folder, 'tools/try/proxy/start-target');
  return ((await import(href)) as { startTarget: typeof startTarget }).startTarget;
}

async function openWay(start: typeof startTarget, redisPort: number, takesBack: boolean): Promise<Way> {
  const host = '127.0.0.1';
  const redis = await startRedis(redisPort, { appendonly: 'no' });
  const config = { ...LOCAL_CONFIG, controlPort: null };
  const { cluster, reset } = await start({ target: { host, port: redisPort }, config, takesBack }).catch(
    async error => {
      await redis.stop();
      throw error;
    },
  );
  const port = (await cluster.status()).nodes[0]?.port ?? 0;
  return {
    async measure(load, durationMs) {
      // MONITOR begins with the first write, and then slows reads down, too.
      const client = await connect({ host, port, timeoutMs: 60_000 });
      await client.command(['SET', 'first', '1']).finally(() => client.close());
      const { perSecond, cpuMicroseconds } = await measureLoad([process.pid, ...redis.pids], {
        ...DEFAULT_LOAD,
        ...load,
        ports: [port],
        warmupMs: WARMUP_MS,
        durationMs,
      });
      await reset(!takesBack);
      return { perSecond, cpuMicroseconds };
    },
    async stop() {
      await cluster.stop();
      await redis.stop();
    },
  };
}
