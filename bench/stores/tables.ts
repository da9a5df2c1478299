/**
 * Turns the rounds of the modes `stores` and `fresh` into the tables of the manual, the lines of the README, and the goals.
 *
 * @module
 */
import { type Spread, showSpread, spreadOf, thousands } from '../statistics/spread.ts';
import { Targets } from '../targets.ts';
import type { Round } from './round.ts';

const LOAD_TITLES = {
  writes: 'writes, 64 clients',
  reads: 'reads, 64 clients',
  single: 'writes, one client',
  distant: 'writes, one client, 1 ms per link',
  cold: 'cold writes',
  warm: 'warm writes',
} as const;

const STORE_TITLES = {
  hosts: 'raftkv, three hosts',
  etcd: 'etcd',
  sharedEtcd: 'etcd, one shared connection',
  redis: 'Redis',
  process: 'raftkv, one process',
  oneThread: 'raftkv, `--threads one`',
  otherHosts: 'other build, three hosts',
  otherProcess: 'other build, one process',
} as const;

type LoadName = keyof typeof LOAD_TITLES;
export type StoreName = keyof typeof STORE_TITLES;

export interface Row {
  readonly load: LoadName;
  readonly store: StoreName;
  readonly rounds: Round[];
}

const FIGURE_TITLES = {
  perSecond: 'throughput',
  p50Ms: 'median latency',
  cpuMicroseconds: 'CPU time',
} as const;

type Figure = keyof typeof FIGURE_TITLES | 'p99Ms' | 'clientMicroseconds';

const valuesOf = (
  rows: readonly Row[],
  load: LoadName,
  store: StoreName,
  figure: Figure,
): readonly number[] =>
  rows.find(row => row.load === load && row.store === store)?.rounds.map(round => round[figure]) ?? [];

const wholeSpread = ({ median, lowest, highest }: Spread, unit = ''): string =>
  `${thousands(median)}${unit} (${thousands(lowest)}–${thousands(highest)})`;

export function figureTable(rows: readonly Row[]): string {
  const lines = rows.map(({ load, store }) => {
    const of = (figure: Figure): Spread => spreadOf(valuesOf(rows, load, store, figure));
    const cells = [
      LOAD_TITLES[load],
      STORE_TITLES[store],
      wholeSpread(of('perSecond'), '/s'),
      showSpread(of('p50Ms'), 2),
      of('p99Ms').median.toFixed(1),
      wholeSpread(of('cpuMicroseconds')),
      load === 'distant' ? '–' : thousands(of('clientMicroseconds').median),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  const head =
    '| load | store | throughput | median ms | p99 ms | CPU µs of the servers | CPU µs of the client |';
  return [head, '|---|---|---|---|---|---|---|', ...lines].join('\n');
}

type Ratio = readonly [
  LoadName,
  keyof typeof FIGURE_TITLES,
  ours: StoreName,
  theirs: StoreName,
  goal?: number,
];

const RATIOS: readonly Ratio[] = [
  ['writes', 'perSecond', 'hosts', 'etcd', 3],
  ['writes', 'perSecond', 'hosts', 'sharedEtcd'],
  ['writes', 'perSecond', 'hosts', 'redis'],
  ['writes', 'cpuMicroseconds', 'hosts', 'process', 1.25],
  ['single', 'p50Ms', 'hosts', 'etcd', 1],
  ['distant', 'p50Ms', 'hosts', 'etcd', 1],
  ['cold', 'perSecond', 'process', 'etcd', 1.5],
  ['warm', 'perSecond', 'process', 'etcd', 3],
  ['warm', 'cpuMicroseconds', 'process', 'oneThread'],
  ...(['writes', 'single', 'cold', 'warm'] as const).flatMap(load =>
    (['perSecond', 'cpuMicroseconds'] as const).flatMap((figure): Ratio[] => [
      [load, figure, 'hosts', 'otherHosts'],
      [load, figure, 'process', 'otherProcess'],
    ]),
  ),
];

/** Each ratio compares two figures of the same round. */
export function ratiosOf(rows: readonly Row[]): Targets {
  const targets = new Targets();
  for (const [load, figure, ours, theirs, goal = null] of RATIOS) {
    const own = valuesOf(rows, load, ours, figure);
    const ratios = valuesOf(rows, load, theirs, figure).map(
      (value, round) => (own[round] ?? Number.NaN) / value,
    );
    if (ratios.length === 0 || own.length === 0) continue;
    const spread = spreadOf(ratios);
    targets.add({
      measure: `${FIGURE_TITLES[figure]} of ${LOAD_TITLES[load]}: ${STORE_TITLES[ours]} ÷ ${STORE_TITLES[theirs]}`,
      value: spread.median,
      shown: showSpread(spread, 2),
      better: figure === 'perSecond' ? 'higher' : 'lower',
      floor: null,
      goal,
    });
  }
  return targets;
}

export function freshReadmeLines(rows: readonly Row[]): string {
  const line = (title: string, store: StoreName): string => {
    const rates = (['cold', 'warm'] as const).map(
      load => `${thousands(spreadOf(valuesOf(rows, load, store, 'perSecond')).median)}/s`,
    );
    return `| ${title} | ${rates.join(' | ')} |`;
  };
  return [
    '| | the first 6,000 writes | after 12,000 writes |',
    '|---|---|---|',
    line(`raftkv on Node.js ${Number.parseInt(process.versions.node, 10)}`, 'process'),
    line('the same with `--threads one`', 'oneThread'),
    line('etcd', 'etcd'),
  ].join('\n');
}
