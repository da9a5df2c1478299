/**
 * Charts of the latency of sampled calls, and of calls per second by outcome, with gaps.
 *
 * @module
 */

import type { FaultPeriod } from '../../contract/faults/fault-period.ts';
import { lengthOf } from '../load/gaps.ts';
import type { Measurements } from '../load/measure.ts';
import { chartHtml, round, type TimeScale, ticks } from './chart.ts';
import { escapeHtml, grouped } from './html.ts';

const HEIGHT = 260;
const MS_MIN = 0.1;

type Points = Measurements['points'];

/** The conversations at the end of a test have no measured clients, and neither has a script while its workload pauses. */
const unmeasuredIn = ({ idle = [], toMs }: Measurements, scale: TimeScale) => [
  ...idle,
  { fromMs: toMs, toMs: scale.toMs },
];

/** Draws the calls as dots. All dots with the same operation and outcome share one SVG path, because thousands of elements would be slow. */
function dots(points: Points, scale: TimeScale, y: (ms: number) => number): string {
  const groups = new Map<string, Points[number][]>();
  for (const point of points) {
    const name = `${point.outcome} ${point.op}`;
    const group = groups.get(name);
    if (group === undefined) groups.set(name, [point]);
    else group.push(point);
  }
  const paths = [...groups.values()].map(group => {
    const [{ op = '', outcome = 'ok' } = {}] = group;
    const path = group.map(({ atMs, latencyMs }) => `M${round(scale.x(atMs))} ${round(y(latencyMs))}h0`);
    return `<path class="dots ${outcome}" data-op="${escapeHtml(op)}" d="${path.join('')}"/>`;
  });
  return `<g id="points">${paths.join('')}</g>`;
}

interface LinePoint {
  readonly x: number;
  readonly low: number;
  readonly high: number;
}

/** Draws the p50 and p99 latency of each window. A window without replies interrupts the lines. */
function lines(measured: Measurements, scale: TimeScale, y: (ms: number) => number): string {
  const runs: LinePoint[][] = [[]];
  for (const [index, { p50Ms, p99Ms }] of measured.windows.entries()) {
    const atMs = (index + 0.5) * measured.windowMs;
    if (p99Ms === 0 || atMs < scale.fromMs || atMs > scale.toMs) {
      runs.push([]);
      continue;
    }
    runs[runs.length - 1]?.push({ x: round(scale.x(atMs)), low: round(y(p50Ms)), high: round(y(p99Ms)) });
  }
  const drawn = runs.filter(run => run.length > 0);
  const join = (run: readonly LinePoint[], of: (point: LinePoint) => number): string =>
    run.map(point => `${point.x},${of(point)}`).join(' ');
  const between = drawn.map(
    run =>
      `<polygon class="between" points="${join(run, ({ high }) => high)} ${join(run.toReversed(), ({ low }) => low)}"/>`,
  );
  const curve = (name: string, of: (point: LinePoint) => number): string =>
    drawn.map(run => `<polyline class="${name}" points="${join(run, of)}"/>`).join('');
  return between.join('') + curve('p50', ({ low }) => low) + curve('p99', ({ high }) => high);
}

export function latencyChart(
  measured: Measurements,
  faults: readonly FaultPeriod[],
  scale: TimeScale,
): string {
  const highest = Math.max(10, ...measured.points.map(({ latencyMs }) => latencyMs));
  const decades = Math.ceil(Math.log10(highest / MS_MIN));
  const y = (ms: number): number =>
    HEIGHT - (Math.log10(Math.max(MS_MIN, ms) / MS_MIN) / decades) * (HEIGHT - 10);
  const marks = Array.from({ length: decades + 1 }, (_, power) => MS_MIN * 10 ** power);
  return chartHtml({
    label: `Latency over time, logarithmic, ${grouped(measured.points.length)} calls drawn`,
    height: HEIGHT,
    scale,
    faults,
    unmeasured: unmeasuredIn(measured, scale),
    marks: marks.map(ms => ({ y: y(ms), text: `${grouped(ms)} ms`, hasLine: true })),
    shapes: dots(measured.points, scale, y) + lines(measured, scale, y),
  });
}

const OUTCOMES = ['ok', 'failed', 'unknown'] as const;

interface Bar extends Record<(typeof OUTCOMES)[number], number> {
  readonly fromMs: number;
  toMs: number;
  /** The time in which the clients ran. */
  measuredMs: number;
}

/**
 * Returns a bar for each window. The clients run only in a part of the first window, the last one, and those around a pause. If that part is
 * too short for a steady rate, the window shares the bar of its neighbour.
 */
function barsOf({ windows, windowMs, idle = [], ...run }: Measurements): readonly Bar[] {
  const bars: Bar[] = [];
  let previous: Bar | null = null;
  for (const [index, { ok, failed, unknown }] of windows.entries()) {
    const fromMs = Math.max(run.fromMs, index * windowMs);
    const toMs = Math.max(fromMs, Math.min(run.toMs, (index + 1) * windowMs));
    const pausedMs = idle.reduce(
      (sum, pause) => sum + Math.max(0, Math.min(toMs, pause.toMs) - Math.max(fromMs, pause.fromMs)),
      0,
    );
    const measuredMs = toMs - fromMs - pausedMs;
    if (measuredMs <= 0 && ok + failed + unknown === 0) previous = null;
    else if (previous !== null && Math.min(measuredMs, previous.measuredMs) < windowMs / 4) {
      previous.ok += ok;
      previous.failed += failed;
      previous.unknown += unknown;
      previous.measuredMs += measuredMs;
      if (measuredMs > 0) previous.toMs = toMs;
    } else {
      previous = { fromMs, toMs, measuredMs, ok, failed, unknown };
      bars.push(previous);
    }
  }
  return bars;
}

export function throughputChart(
  measured: Measurements,
  faults: readonly FaultPeriod[],
  scale: TimeScale,
): string {
  const height = 150;
  const windows = barsOf(measured);
  // Late replies may arrive while no client runs.
  const perSecond = (count: number, { measuredMs }: Bar): number =>
    (count * 1000) / (measuredMs > 0 ? measuredMs : measured.windowMs);
  const totals = windows.map(window => perSecond(window.ok + window.failed + window.unknown, window));
  const highest = Math.max(1, ...totals);
  const y = (rate: number): number => height - (rate / highest) * (height - 10);
  const bars = windows.map(window => {
    const x = scale.x(window.fromMs);
    const width = Math.max(1, scale.x(window.toMs) - x - 0.6);
    let below = 0;
    const parts = OUTCOMES.map(outcome => {
      const rate = perSecond(window[outcome], window);
      const top = y(below + rate);
      const bar = `<rect class="bar ${outcome}" x="${round(x)}" y="${round(top)}" width="${round(width)}" height="${round(y(below) - top)}"/>`;
      below += rate;
      return rate === 0 ? '' : bar;
    });
    const words = OUTCOMES.map(
      outcome => `${grouped(Math.round(perSecond(window[outcome], window)))} ${outcome}`,
    );
    const title = `${round(window.fromMs / 1000)} s: ${words.join(', ')} a second`;
    return below === 0 ? '' : `<g><title>${title}</title>${parts.join('')}</g>`;
  });
  const gaps = measured.gaps.map(gap => {
    const x = scale.x(gap.fromMs);
    const title = `${grouped(Math.round(lengthOf(gap)))} ms without an acknowledgement`;
    return `<rect class="gap" x="${round(x)}" y="0" width="${round(Math.max(2, scale.x(gap.toMs) - x))}" height="6"><title>${title}</title></rect>`;
  });
  return chartHtml({
    label: `Calls a second by outcome; ${measured.gaps.length} gaps, the longest ${grouped(Math.round(lengthOf(measured.longestGap)))} ms`,
    height,
    scale,
    faults,
    unmeasured: unmeasuredIn(measured, scale),
    marks: ticks(0, highest, 4).map(rate => ({ y: y(rate), text: grouped(rate), hasLine: true })),
    shapes: bars.join('') + gaps.join(''),
  });
}
