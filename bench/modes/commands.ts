/**
 * Measures one command of each kind next to a single Redis with `appendfsync always`. Both stores are durable and take turns within each
 * round.
 *
 * A command must not cost much more here, compared to SET, than it costs in Redis. The ratio to Redis is therefore compared with the ratio
 * for SET.
 *
 * Before that, `command-growth.ts` measures every command on small and large values.
 *
 * @module
 */
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import type { LoadCommand } from '../loads/load-commands.ts';
import { describeMachine } from '../machine.ts';
import { versionOf } from '../peers/peer.ts';
import { startRedis } from '../peers/redis-server.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, type MeasuredLoad, measureLoad, warmUp } from '../run-load.ts';
import { serve } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { benchCommandGrowth } from './command-growth.ts';

/** SET comes first, because the other commands are compared with it. ZRANGEBYSCORE reads the elements that ZADD has added. */
const COMMANDS: readonly LoadCommand[] = [
  'set',
  'get',
  'zadd',
  'zrangebyscore',
  'hset',
  'lpush',
  'sadd',
  'xadd',
];
/** Lowest acceptable ratio of a command, as a share of the ratio of SET. */
const FLOOR = 0.7;
const REDIS_PORT_OFFSET = 20;

interface Row {
  readonly command: LoadCommand;
  readonly ours: MeasuredLoad[];
  readonly redis: MeasuredLoad[];
}

export async function benchCommands(flags: BenchFlags): Promise<void> {
  if (versionOf('redis-server') === null) throw new Error('redis-server is not installed');
  await benchCommandGrowth(flags);
  if (flags.names.length > 0) return;
  const ours = await serve({ nodes: 3, durable: true, portStart: flags.port });
  const redis = await startRedis(flags.port + REDIS_PORT_OFFSET);
  const rows: Row[] = [];
  try {
    for (const command of COMMANDS) {
      const load = { ...DEFAULT_LOAD, command, connections: 64, pipeline: 1, durationMs: flags.durationMs };
      const row: Row = { command, ours: [], redis: [] };
      rows.push(row);
      await warmUp({ ...load, ports: [await leaderPort(ours.ports)] });
      for (let round = 0; round < flags.rounds; round++) {
        row.ours.push(await measureLoad([ours.pid], { ...load, ports: [await leaderPort(ours.ports)] }));
        row.redis.push(await measureLoad(redis.pids, { ...load, ports: [redis.port] }));
      }
      say(`${command}: ${showSpread(ratioOf(row), 2)} of Redis`);
    }
  } finally {
    await Promise.all([ours.stop(), redis.stop()]);
  }
  report(rows, flags);
}

const ratioOf = ({ ours, redis }: Row) =>
  spreadOf(ours.map((load, round) => load.perSecond / (redis[round]?.perSecond ?? Number.NaN)));

const speedOf = (loads: readonly MeasuredLoad[]): string =>
  thousands(spreadOf(loads.map(({ perSecond }) => perSecond)).median);

function report(rows: readonly Row[], flags: BenchFlags): void {
  const [first] = rows;
  const least = FLOOR * (first === undefined ? Number.NaN : ratioOf(first).median);
  const lines = rows.map(row => {
    const ratio = ratioOf(row);
    const isEnough = ratio.median >= least;
    flags.targets.check(`throughput of ${row.command}`, isEnough);
    const errors = [...row.ours, ...row.redis].reduce((sum, load) => sum + load.errors, 0);
    return (
      `| ${row.command.toUpperCase()} | ${speedOf(row.ours)} | ${speedOf(row.redis)} | ${showSpread(ratio, 2)} | ` +
      `≥ ${least.toFixed(2)} ${isEnough ? '✓' : '✗'} | ${errors} |`
    );
  });
  const head = [
    describeMachine(),
    `3 nodes and one Redis, both durable, 64 connections; at least ${FLOOR} × the ratio of SET.`,
    '',
    '| command | operations/s here | at Redis | ratio | floor | errors |',
    '|---|---|---|---|---|---|',
  ];
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${[...head, ...lines].join('\n')}\n`);
  const plots = rows.map(({ command, ours, redis }) => ({
    title: command.toUpperCase(),
    unit: 'operations/s',
    bars: Object.entries({ ours, redis }).map(([name, loads]) => ({
      name,
      values: loads.map(({ perSecond }) => perSecond),
    })),
  }));
  say(`kept in ${keepResult('commands', rows, plots)}`);
}
