/**
 * Draws the acknowledged calls per second of a test as text, with the faults below them.
 *
 * @module
 */
import { compact } from '../../base/display/format.ts';
import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import type { Measurements } from '../load/measure.ts';

export interface ChartSize {
  /** Cells left of the bars. */
  readonly margin: number;
  readonly columns: number;
  readonly barRows: number;
}

type Load = Pick<Measurements, 'windows' | 'windowMs' | 'fromMs' | 'toMs'>;

/** A phase begins where the one before it ends. The last one may follow the load. */
export interface ChartPhase {
  readonly name: string;
  readonly toMs: number;
}

const BARS = ' ▁▂▃▄▅▆▇█';
/** Marks the time after the load. An empty column would look like an outage. */
const UNMEASURED = '·';
const STEPS_PER_ROW = BARS.length - 1;

const columnOf = (ms: number, { fromMs, toMs }: Load, columns: number): number =>
  Math.round((columns * (ms - fromMs)) / (toMs - fromMs));

/** Returns the rate of each column. A window counts for a column as far as the two overlap. */
function ratesOf({ windows, windowMs, fromMs, toMs }: Load, columns: number): readonly number[] {
  const columnMs = (toMs - fromMs) / columns;
  return Array.from({ length: columns }, (_, column) => {
    const [startMs, endMs] = [fromMs + column * columnMs, fromMs + (column + 1) * columnMs];
    let calls = 0;
    for (let at = Math.floor(startMs / windowMs); at * windowMs < endMs; at++) {
      // The load covers only a part of the first and of the last window.
      const [first, last] = [Math.max(fromMs, at * windowMs), Math.min(toMs, (at + 1) * windowMs)];
      const overlapMs = Math.min(endMs, last) - Math.max(startMs, first);
      if (overlapMs > 0) calls += ((windows[at]?.ok ?? 0) * overlapMs) / Math.max(last - first, windowMs / 2);
    }
    return (1000 * calls) / columnMs;
  });
}

/** Only a column without any acknowledged call is empty. */
function barRowsOf(rates: readonly number[], peak: number, rows: number): readonly string[] {
  const heights = rates.map(rate =>
    rate === 0 ? 0 : Math.max(1, Math.round((rate / peak) * rows * STEPS_PER_ROW)),
  );
  return Array.from({ length: rows }, (_, row) => {
    const below = (rows - 1 - row) * STEPS_PER_ROW;
    return heights.map(height => BARS[Math.max(0, Math.min(STEPS_PER_ROW, height - below))]).join('');
  });
}

/** Returns a row that marks the faults. A second row names them, if at least half of the names fit. */
function faultRowsOf(faults: readonly FaultPeriod[], load: Load, columns: number): readonly string[] {
  if (2 * faults.length > columns) {
    const gapMs = (load.toMs - load.fromMs) / faults.length;
    return [`one every ${(gapMs / 1000).toFixed(1)} s, too many to draw`.slice(0, columns)];
  }
  const marks = Array<string>(columns).fill(' ');
  const spans: { readonly first: number; end: number; readonly kinds: Set<string> }[] = [];
  for (const { kind, fromMs, toMs } of [...faults].sort((a, b) => a.fromMs - b.fromMs)) {
    const first = Math.max(0, Math.min(columns - 1, columnOf(fromMs, load, columns)));
    const end = Math.max(first + 1, columnOf(toMs, load, columns));
    marks.fill('━', first, end);
    const last = spans.at(-1);
    if (last === undefined || first >= last.end) spans.push({ first, end, kinds: new Set([kind]) });
    else {
      last.end = Math.max(last.end, end);
      last.kinds.add(kind);
    }
  }
  let names = '';
  let fitting = 0;
  for (const [at, { first, kinds }] of spans.entries()) {
    const room = (spans[at + 1]?.first ?? columns + 1) - first - 1;
    const [one = ''] = kinds;
    const name = [[...kinds].join('+'), `${one}+${kinds.size - 1}`].find(text => text.length <= room);
    if (name === undefined) continue;
    names = names.padEnd(first) + name;
    fitting++;
  }
  return 2 * fitting >= spans.length ? [marks.join(''), names] : [marks.join('')];
}

/** The times count from the start of the run, like those of a proof. */
const secondsText = (ms: number, { toMs }: Load): string =>
  `${(ms / 1000).toFixed(toMs < 100_000 ? 1 : 0)} s`;

/** Marks the start of each phase, with as much of its name as fits. */
function axisOf(phases: readonly ChartPhase[], whole: Load, columns: number): string {
  const last = ` ${secondsText(whole.toMs, whole)}`;
  const named = phases.reduce(
    (axis, { name, toMs }, at) => {
      // The last name keeps its room, even if its mark then stands a little early.
      const reserved = at === phases.length - 1 ? 0 : 1 + (phases.at(-1)?.name.length ?? 0);
      const end = Math.min(columnOf(toMs, whole, columns), columns - last.length - reserved);
      return `${axis}${at === 0 ? '─' : '┴'}${name}`.padEnd(end, '─').slice(0, end);
    },
    ` ${secondsText(whole.fromMs, whole)} `,
  );
  return named.padEnd(columns - last.length, '─') + last;
}

export function throughputChart(
  load: Load,
  faults: readonly FaultPeriod[],
  { margin, columns, barRows }: ChartSize,
  phases: readonly ChartPhase[] = [],
): readonly string[] {
  if (load.toMs <= load.fromMs) return [];
  const whole = { ...load, toMs: phases.at(-1)?.toMs ?? load.toMs };
  const rates = ratesOf(load, Math.max(1, columnOf(load.toMs, whole, columns)));
  const peak = Math.max(...rates);
  const row = (label: string, edge: string, cells: string): string =>
    `${label.padStart(margin - 2)} ${edge}${cells}`.trimEnd();
  const labels = barRows === 1 ? [`${compact(peak)}/s`] : [compact(peak), 'calls/s'];
  const labelOf = (at: number): string => labels[at] ?? (at === barRows - 1 ? '0' : '');
  return [
    ...barRowsOf(rates, peak, barRows).map((cells, at) =>
      row(labelOf(at), '│', at === barRows - 1 ? cells.padEnd(columns, UNMEASURED) : cells),
    ),
    ...(faults.length === 0 ? [] : faultRowsOf(faults, whole, columns)).map((cells, at) =>
      row(at === 0 ? 'faults' : '', '│', cells),
    ),
    row('', '└', axisOf(phases, whole, columns)),
  ];
}
