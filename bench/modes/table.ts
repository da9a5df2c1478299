/**
 * Measures throughput and latency of three nodes, durable and in memory, for the table in bench/figures.md.
 *
 * @module
 */
import { leaderPort } from '../cluster-leader.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { DEFAULT_LOAD, measureLoad, warmUp } from '../run-load.ts';
import { serve } from '../serve.ts';
import type { Plot } from '../statistics/plots.ts';
import { markdownTable, type Row } from '../table.ts';

/** `npm run bench -- nodes` measures other sizes. */
const NODES = 3;

/** The manual takes this load from the mode `stores`. */
const isInStores = (row: Row): boolean => row.durable && row.command === 'set' && row.pipeline === 1;

export async function benchTable(flags: BenchFlags): Promise<void> {
  const rows: Row[] = [];
  for (const durable of [true, false]) {
    rows.push(...(await measure(NODES, durable, flags)));
  }
  const tableOf = (some: readonly Row[]): string => `${describeMachine()}\n\n${markdownTable(some)}`;
  if (flags.readme) writeIntoReadme('bench', tableOf(rows.filter(row => !isInStores(row))));
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : `${tableOf(rows)}\n`);
  say(`kept in ${keepResult('table', rows, [plotOf(rows)])}`);
  const failed = rows.find(row => row.errors > 0);
  flags.targets.check(`no error replies (${failed?.firstError})`, failed === undefined);
}

function plotOf(rows: readonly Row[]): Plot {
  const bars = rows.map(({ nodes, durable, command, pipeline, perSecond }) => ({
    name: `${nodes} nodes ${durable ? 'durable' : 'memory'} ${command} pipeline ${pipeline}`,
    values: [perSecond],
  }));
  return { title: 'Throughput', unit: 'operations/s', bars };
}

async function measure(nodes: number, durable: boolean, flags: BenchFlags): Promise<Row[]> {
  await using cluster = await serve({ nodes, durable, portStart: flags.port });
  const ports = [await leaderPort(cluster.ports)];
  const rows: Row[] = [];
  for (const [command, pipeline] of flags.loads) {
    const load = { ...DEFAULT_LOAD, ports, command, pipeline, durationMs: flags.durationMs };
    await warmUp(load);
    const result = await measureLoad([cluster.pid], load);
    rows.push({ nodes, durable, command, pipeline, ...result });
    const disk = durable ? 'durable' : 'memory';
    say(`${nodes} nodes ${disk} ${command} pipeline ${pipeline}: ${Math.round(result.perSecond)}/s`);
  }
  return rows;
}
