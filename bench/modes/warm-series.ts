/**
 * Checks that a real series measures warm nodes. It compares one cell with a cluster that has served the same clients
 * for 30 s: five nodes in memory, and four clients that write at the followers.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startCluster } from '../../src/cluster/library/start-cluster.ts';
import { Load } from '../../src/harness/load/load.ts';
import { DEFAULT_NODES, DEFAULT_TIMEOUT_MS, SERIES } from '../../src/harness/test-kinds.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { keepResult, say } from '../results.ts';
import { scratchFolder } from '../scratch.ts';
import { seriesOf } from '../series-run.ts';
import { THIS_BUILD } from '../serve.ts';
import { showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';

const CLIENTS = 4;
const CELL = `concurrent-test static --clients ${CLIENTS} --ratio 0 --seed 1 --vary clients_at=followers`;
const SERVED_MS = 30_000;
const QUICK_SERVED_MS = 15_000;
const FLOOR = 0.8;

/** Returns the throughputs of a cluster that has served its clients for `servedMs`, one for each run of a cell. */
async function measureLongRun(servedMs: number): Promise<readonly number[]> {
  const scratch = scratchFolder('warm-series');
  const historyPath = join(scratch.path, 'history.jsonl');
  writeFileSync(historyPath, '');
  const cluster = await startCluster({ nodes: DEFAULT_NODES });
  const { nodes } = await cluster.status();
  const load = new Load({
    nodes,
    clients: CLIENTS,
    seed: 1,
    historyPath,
    timeoutMs: DEFAULT_TIMEOUT_MS,
    access: {},
  });
  const run = async (durationMs: number): Promise<number> => {
    const leader = await cluster.waitForLeader();
    const clientNodes = [...nodes.keys()].filter(node => node !== leader);
    const before = load.counts().ok;
    await load.run({ name: 'mixed', workloads: SERIES.workloads, readShare: 0, durationMs, clientNodes });
    return (1000 * (load.counts().ok - before)) / durationMs;
  };
  try {
    await run(servedMs);
    const throughputs: number[] = [];
    while (throughputs.length < SERIES.repeats) throughputs.push(await run(1000 * SERIES.staticSeconds));
    return throughputs;
  } finally {
    await load.close();
    await cluster.stop();
    scratch.remove();
  }
}

export async function benchWarmSeries(flags: BenchFlags): Promise<void> {
  const program = flags.build === null ? THIS_BUILD : join(flags.build, 'src/cli/main.js');
  const cells = await seriesOf(program, CELL.split(' '));
  const ofCell = cells.flatMap(({ runs }) => runs.map(run => run.throughput));
  const servedMs = flags.quick ? QUICK_SERVED_MS : SERVED_MS;
  const ofLongRun = await measureLongRun(servedMs);
  say(
    `runs of the cell: ${ofCell.map(thousands).join(', ')}; warm cluster: ${ofLongRun.map(thousands).join(', ')}`,
  );
  const warm = spreadOf(ofLongRun).median;
  const ratio = spreadOf(ofCell.map(throughput => throughput / warm));
  const target = {
    measure: `throughput of a real cell / that of a cluster after ${servedMs / 1000} s`,
    value: ratio.median,
    shown: showSpread(ratio, 2),
    better: 'higher',
    floor: FLOOR,
    goal: null,
  } as const;
  const targets = new Targets();
  targets.add(target);
  flags.targets.add(target);
  const result = { ofCell, ofLongRun };
  process.stdout.write(
    flags.json ? `${JSON.stringify(result)}\n` : `${describeMachine()}\n\n${targets.table()}\n`,
  );
  say(`kept in ${keepResult('warm-series', result)}`);
}
