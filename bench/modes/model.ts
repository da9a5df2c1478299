/**
 * Runs one series on real clusters and with `--simulated`, and checks that both agree where delay and loss set the speed. Then does the
 * same for the time of a failover, and for the throughput of a leader with a bandwidth.
 *
 * @module
 */

import { cellName } from '../../src/harness/series/cells.ts';
import type { Figure } from '../../src/harness/series/figures.ts';
import type { CellResult } from '../../src/harness/series/series.ts';
import type { BenchFlags } from '../flags.ts';
import { describeMachine } from '../machine.ts';
import { writeIntoReadme } from '../readme.ts';
import { keepResult, say } from '../results.ts';
import { seriesOf } from '../series-run.ts';
import { THIS_BUILD } from '../serve.ts';
import { thousands } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';

const SERIES = 'concurrent-test static --clients 4 --seed 1 --vary clients_at=followers';
/** Each word after the mode is the argument of a `--vary`. Without any, these apply. */
const USUAL_PARAMETERS = ['delay=5ms,20ms', 'loss=0,0.2,0.4'];
const FAILOVERS =
  'test kill-leader --seconds 40 --rate 10 --repeat 2 --seed 1 --vary election_timeout=150-300ms,500-1000ms';
/** The link must be far slower than the machine. */
const LIMITED_LEADER =
  'test static --ratio 0 --seconds 6 --repeat 3 --seed 1 --vary nodes=3 --vary bandwidth=200kB/s --vary value_size=1000 --vary clients_at=leader --vary clients=8 --vary election_timeout=1-2s --vary timeout=5s';
/** Largest difference between a simulated and a real figure, as a share of the real one. */
const MAX_DIFFERENCE = 0.25;

const TITLES = { throughput: 'throughput', p50Ms: 'median latency', failoverMs: 'median failover' } as const;

interface Pair {
  readonly real: CellResult;
  readonly simulated: CellResult;
}

function speedArguments(flags: BenchFlags): readonly string[] {
  const parameters = flags.names.length > 0 ? flags.names : USUAL_PARAMETERS;
  const args = [...SERIES.split(' '), ...parameters.flatMap(parameter => ['--vary', parameter])];
  if (flags.roundsGiven) args.push('--repeat', String(flags.rounds));
  return [...args, '--seconds', String(flags.durationMs / 1000)];
}

async function runBoth(args: readonly string[]): Promise<readonly Pair[]> {
  const real = await seriesOf(THIS_BUILD, args);
  const simulated = await seriesOf(THIS_BUILD, [...args, '--simulated']);
  return real.flatMap((cell, at) => {
    const twin = simulated[at];
    return twin === undefined ? [] : [{ real: cell, simulated: twin }];
  });
}

function nameOf({ real }: Pair): string {
  const { clients_at: _place, ...varied } = real.values;
  return cellName(varied);
}

const medianOf = (cell: CellResult, figure: Figure): number => cell[figure]?.median ?? Number.NaN;

function tableOf(pairs: readonly Pair[]): string {
  const speed = (cell: CellResult): string =>
    `${thousands(medianOf(cell, 'throughput'))}/s (${medianOf(cell, 'p50Ms').toFixed(1)} / ${medianOf(cell, 'p99Ms').toFixed(1)})`;
  const rows = pairs.map(pair => {
    const ratio = medianOf(pair.simulated, 'throughput') / medianOf(pair.real, 'throughput');
    return `| ${nameOf(pair)} | ${speed(pair.real)} | ${speed(pair.simulated)} | ${ratio.toFixed(2)} |`;
  });
  return ['| cell | real | simulated | ratio of the throughputs |', '|---|---|---|---|', ...rows].join('\n');
}

function addTargets(
  targets: Targets,
  pairs: readonly Pair[],
  figures: readonly (keyof typeof TITLES)[],
): void {
  for (const pair of pairs) {
    for (const figure of figures) {
      const difference = medianOf(pair.simulated, figure) / medianOf(pair.real, figure) - 1;
      targets.add({
        measure: `${nameOf(pair)}: simulated ${TITLES[figure]}, difference from the real one`,
        value: Math.abs(difference),
        shown: difference.toFixed(2),
        better: 'lower',
        floor: MAX_DIFFERENCE,
        goal: null,
      });
    }
  }
}

export async function benchModel(flags: BenchFlags): Promise<void> {
  const pairs = await runBoth(speedArguments(flags));
  const targets = new Targets();
  addTargets(targets, pairs, ['throughput', 'p50Ms']);
  if (!flags.quick && flags.names.length === 0) {
    addTargets(targets, await runBoth(FAILOVERS.split(' ')), ['failoverMs']);
    addTargets(targets, await runBoth(LIMITED_LEADER.split(' ')), ['throughput']);
  }
  for (const target of targets.rows) flags.targets.add(target);
  const table = tableOf(pairs);
  process.stdout.write(flags.json ? `${JSON.stringify(pairs)}\n` : `${table}\n\n${targets.table()}\n`);
  if (flags.readme) writeIntoReadme('model', `${describeMachine()}\n\n${table}`);
  say(`kept in ${keepResult('model', pairs)}`);
}
