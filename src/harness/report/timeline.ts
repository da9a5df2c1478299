/**
 * Shows all events of a run in charts with a common time axis, and the details of a selected time.
 *
 * @module
 */

import { count } from '../../base/text/count.ts';
import { colourOf } from '../../contract/faults/fault-kinds.ts';
import { type FaultPeriod, faultCount } from '../../contract/faults/fault-period.ts';
import { GAP_MS, lengthOf } from '../load/gaps.ts';
import type { Measurements } from '../load/measure.ts';
import type { MatrixChange, Timeline } from '../observer.ts';
import { barHtml, chartHtml, seconds, type TimeScale } from './chart.ts';
import { embeddedJson, escapeHtml, grouped, heading, type Section, swatch, table } from './html.ts';
import { faultLane, phaseLane } from './lanes.ts';
import { latencyChart, throughputChart } from './speed-charts.ts';

const PITCH = 24;
const STRIP = 20;

/** Shows the role of each node over time, one strip per node. */
function roleChart(timeline: Timeline, faults: readonly FaultPeriod[], scale: TimeScale): string {
  const strips = timeline.roles.flatMap((changes, node) =>
    changes.map(({ atMs, role, term }, index) => {
      const fromMs = index === 0 ? scale.fromMs : atMs;
      const toMs = changes[index + 1]?.atMs ?? scale.toMs;
      if (toMs <= fromMs || toMs <= scale.fromMs) return '';
      // Followers have no label, because most nodes are followers most of the time.
      const text = role === 'leader' ? `leader, term ${term}` : role === 'follower' ? '' : role;
      const title = `n${node}: ${role}, term ${term}, from ${seconds(atMs)}`;
      return barHtml({ fromMs, toMs, y: node * PITCH, classes: `role ${role}`, text, title }, scale);
    }),
  );
  return chartHtml({
    label: `Role of each of ${timeline.roles.length} nodes over time`,
    height: timeline.roles.length * PITCH,
    scale,
    faults,
    marks: timeline.roles.map((_, node) => ({
      y: node * PITCH + STRIP / 2,
      text: `n${node}`,
      hasLine: false,
    })),
    bars: strips.join(''),
  });
}

const ROLES = [
  'leader',
  'follower',
  'candidate',
  'pre-candidate',
  'down',
  'paused',
  'starting',
  'faulty',
] as const;

const CELL = 10;

const percent = (drop: number): number => Math.round(drop * 100);

function thumbnail(rows: MatrixChange['rows']): string {
  const size = rows.length * CELL;
  const cells = rows.flatMap((row, from) =>
    row.map((drop, to) => {
      const kind = from === to ? 'self' : drop > 0 ? 'cut' : 'open';
      const opacity = kind === 'cut' ? ` fill-opacity="${0.25 + 0.75 * drop}"` : '';
      return `<rect class="cell ${kind}"${opacity} x="${to * CELL}" y="${from * CELL}" width="${CELL - 1}" height="${CELL - 1}"/>`;
    }),
  );
  return `<svg viewBox="0 0 ${size} ${size}" aria-hidden="true">${cells.join('')}</svg>`;
}

/** Describes the matrix: `all links perfect`, or the number of cut and lossy links. */
function describeMatrix(rows: MatrixChange['rows']): string {
  const drops = rows.flatMap((row, from) => row.filter((_, to) => from !== to));
  const cut = drops.filter(drop => drop === 1).length;
  const lossy = drops.filter(drop => drop > 0 && drop < 1);
  if (cut + lossy.length === 0) return 'all links perfect';
  const parts = [];
  if (cut > 0) parts.push(`${cut} of ${drops.length} links cut`);
  if (lossy.length > 0) {
    const [low, high] = [Math.min(...lossy), Math.max(...lossy)].map(percent);
    parts.push(`${lossy.length} lose ${low === high ? `${low}` : `${low}–${high}`} %`);
  }
  return parts.join(', ');
}

/** Changes that are close together get their milliseconds, and those of the same millisecond get a number. */
function changeLabels(changes: readonly MatrixChange[]): readonly string[] {
  const rough = Map.groupBy(changes, ({ atMs }) => seconds(atMs));
  const seen = new Map<string, number>();
  return changes.map(({ atMs }) => {
    const time = rough.get(seconds(atMs))?.length === 1 ? seconds(atMs) : `${(atMs / 1000).toFixed(3)} s`;
    const number = (seen.get(time) ?? 0) + 1;
    seen.set(time, number);
    return number === 1 ? time : `${time} (${number})`;
  });
}

/**
 * Shows the connection matrix at each change as a strip of small pictures. A click on a picture selects its time, and the page's script shows that
 * matrix enlarged.
 */
function matrixHtml(changes: readonly MatrixChange[]): string {
  if (changes.length === 0) return '<p>The matrix was not seen.</p>';
  const labels = changeLabels(changes);
  const buttons = changes.map(({ atMs, rows }, at) => {
    const text = describeMatrix(rows);
    return `<li><button type="button" class="thumb" data-at="${atMs}" title="${escapeHtml(text)}" aria-label="Matrix from ${labels[at]} on: ${escapeHtml(text)}">${thumbnail(rows)}<span>${labels[at]}</span></button></li>`;
  });
  return `<div class="now"><div class="large" tabindex="0" role="region" aria-label="Matrix at this moment"><table class="matrix" id="matrix"><caption>From row to column: probability that a message is dropped</caption></table></div><ul class="nodes" id="nodes" aria-label="Nodes at this moment"></ul></div><ol class="strip" tabindex="0" aria-label="The matrix at each change">${buttons.join('')}</ol>`;
}

export interface OverTime {
  /** The phase of the conversations, which follows the measured phases. */
  readonly conversations?: { readonly fromMs: number; readonly toMs: number } | null;
  readonly scale: TimeScale;
  /** Moment at which the page opens. Default: the beginning. */
  readonly momentMs?: number;
  readonly faults: readonly FaultPeriod[];
  /** Measurements of the load. Null if there was no load. */
  readonly measurements: Measurements | null;
  /** Roles, events and matrix changes over time. Null for a third-party store, which reports no status. */
  readonly timeline: Timeline | null;
}

/** Number of positions of the time slider. */
const MOMENTS = 400;

const inSeconds = (ms: number): string => (ms / 1000).toFixed(2);

export function timelineSections(over: OverTime): readonly Section[] {
  const { timeline } = over;
  if (timeline === null) return [chartsSection(over)];
  return [
    chartsSection(over),
    { id: 'matrices', title: 'Matrix', body: matrixHtml(timeline.matrices) },
    ...faultSection(over),
    { id: 'events', title: 'Events', body: eventsHtml(timeline) },
  ];
}

/** In virtual time, a command and its change of the matrix have one time, which two clocks round differently. */
const ROUNDING_MS = 0.001;

/** In a test, a period lasts until its repair has replied. The matrix can be perfect earlier, and then a fault of the matrix has ended. */
function shownEndOf({ kind, line, fromMs, toMs }: FaultPeriod, matrices: readonly MatrixChange[]): number {
  if (!['partition', 'drop'].includes(colourOf(kind)) || /\bfilter\b/i.test(line)) return toMs;
  // The first change may still show the repair of an earlier fault.
  const healed = matrices
    .filter(({ atMs }) => atMs >= fromMs - ROUNDING_MS)
    .find(({ rows }, at) => at > 0 && rows.flat().every(drop => drop === 0));
  return Math.min(toMs, healed?.atMs ?? toMs);
}

export const timelineData = ({ scale, faults, timeline }: OverTime): string =>
  embeddedJson('timeline-data', {
    fromMs: scale.fromMs,
    toMs: scale.toMs,
    roles: timeline?.roles ?? [],
    matrices: timeline?.matrices ?? [],
    faults: faults.map(fault => ({
      fromMs: fault.fromMs - ROUNDING_MS,
      toMs: shownEndOf(fault, timeline?.matrices ?? []) - ROUNDING_MS,
      line: fault.line,
    })),
  });

function chartsSection(over: OverTime): Section {
  const { scale, faults, measurements, timeline } = over;
  const last = over.conversations ? [{ phase: 'conversations', operations: [], ...over.conversations }] : [];
  const parts = [momentHtml(scale, over.momentMs)];
  if (measurements !== null && measurements.byPhase.length > 1)
    parts.push(phaseLane([...measurements.byPhase, ...last], scale));
  if (faults.length > 0) parts.push(faultLane(faults, scale));
  if (measurements !== null) {
    parts.push(heading('Latency'), choicesHtml(measurements), latencyChart(measurements, faults, scale));
    parts.push(
      heading('Calls a second'),
      callsKey(measurements),
      throughputChart(measurements, faults, scale),
    );
  }
  if (timeline !== null) parts.push(heading('Roles'), rolesKey(timeline), roleChart(timeline, faults, scale));
  if (measurements !== null) parts.push(gapsHtml(measurements));
  return { id: 'timeline', title: 'Over time', body: parts.join('') };
}

function momentHtml({ fromMs, toMs }: TimeScale, momentMs = fromMs): string {
  const step = Math.max(1, Math.round((toMs - fromMs) / MOMENTS));
  return `<div class="moment screen"><label for="moment-at">Moment</label><input id="moment-at" type="range" min="${Math.floor(fromMs)}" max="${Math.ceil(toMs)}" step="${step}" value="${Math.floor(momentMs)}"><output id="moment-time" for="moment-at">${seconds(momentMs)}</output><span id="moment-text" aria-live="polite"></span></div>`;
}

/** Returns checkboxes for operations and outcomes. They show the colours of the outcomes. */
function choicesHtml({ byOperation }: Measurements): string {
  const box = (name: string, text: string): string =>
    `<label><input type="checkbox" checked data-choose="${escapeHtml(name)}">${text}</label>`;
  const outcomes = ['ok', 'failed', 'unknown'].map(name => box(name, swatch(name, name)));
  const operations = byOperation.map(({ op }) => box(op, escapeHtml(op)));
  return `<fieldset class="key"><legend>Show</legend>${[...outcomes, ...operations].join('')}${swatch('p50', 'p50')}${swatch('p99', 'p99')}</fieldset>`;
}

/** Returns the legend of the calls. It lists only what the chart contains. */
function callsKey(measured: Measurements): string {
  const outcomes = (['ok', 'failed', 'unknown'] as const).filter(name => measured[name] > 0);
  const shown = outcomes.map(name => swatch(name, name));
  if (measured.gaps.length > 0) shown.push(swatch('gap', `nothing acknowledged for ${GAP_MS} ms or more`));
  return `<div class="key">${shown.join('')}</div>`;
}

/** Returns the legend of the roles. It lists only roles that occurred. */
function rolesKey({ roles }: Timeline): string {
  const seen = new Set(roles.flat().map(({ role }) => role));
  const shown = ROLES.filter(role => seen.has(role));
  return `<div class="key">${shown.map(role => swatch(`role ${role}`, role)).join('')}</div>`;
}

function gapsHtml({ gaps }: Measurements): string {
  if (gaps.length === 0) return `<p class="soft">Never ${GAP_MS} ms without an acknowledgement.</p>`;
  const rows = gaps.map(gap => [inSeconds(gap.fromMs), inSeconds(gap.toMs), Math.round(lengthOf(gap))]);
  const times = gaps.length === 1 ? '1 time' : `${grouped(gaps.length)} times`;
  const caption = `${times} of ${GAP_MS} ms or more without an acknowledgement`;
  return `<details><summary>${caption}</summary>${table(['from s', 'to s', 'ms'], rows, 'Gaps')}</details>`;
}

function faultSection({ faults }: OverTime): readonly Section[] {
  if (faults.length === 0) return [];
  const rows = faults
    .toSorted((a, b) => a.fromMs - b.fromMs)
    .map(({ line, fromMs, toMs, isRest }) => [
      inSeconds(fromMs),
      inSeconds(toMs),
      isRest ? `still ${line}` : line,
    ]);
  return [
    {
      id: 'faults',
      title: 'Faults',
      body: table(['from s', 'to s', 'command'], rows, count(faultCount(faults), 'fault')),
    },
  ];
}

function eventsHtml({ events }: Timeline): string {
  const rows = events.map(({ atMs, kind, node, text }) => [
    inSeconds(atMs),
    kind,
    node === null ? '' : `n${node}`,
    text,
  ]);
  return `<p class="screen"><label>Show only <input id="event-filter" type="search" placeholder="all"></label></p>${table(['s', 'kind', 'node', 'event'], rows, `${grouped(events.length)} events of the cluster`)}`;
}
