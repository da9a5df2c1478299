/**
 * Fits the result of a test on one screen of a terminal. Pipes and `--details` get the tables of `summary.ts` instead.
 *
 * @module
 */

import { textWidth } from '../../base/display/clusters.js';
import { tableLines } from '../../base/display/table.js';
import { fit, printable, wrap } from '../../base/display/text.js';
import { count, grouped } from '../../base/text/count.js';
import { hideSecrets } from '../../base/text/secrets.js';
import { endingsText } from '../conversations/endings.js';
import { shortestFirst } from '../guarantees/findings.js';
import { GUARANTEES, type GuaranteeVerdict } from '../guarantees/guarantees.js';
import { namedProofs } from '../guarantees/verdict-text.js';
import { needsWorkload } from '../judge.js';
import { lengthOf, type Speed } from '../load/measure.js';
import {
  commonestErrors,
  electionsOf,
  harmTexts,
  lackTexts,
  millisecondsText,
  type TestDescription,
  titleLine,
  unsentText,
  verdictLine,
} from '../summary.js';
import type { ExperimentTable, TestResult } from '../test-run.js';
import { type ChartPhase, throughputChart } from './throughput-chart.js';

export interface ScreenSize {
  readonly columns: number;
  /** The rows that the result may use. */
  readonly rows: number;
}

interface ScreenDescription
  extends Pick<TestDescription, 'title' | 'command' | 'store' | 'clients' | 'seed'> {
  /** Set by the terminal UI, whose tests have no `--details`. */
  readonly lacksDetails?: true;
}

/** A label and its text. A list is cut after `maxLines` if the screen is tight. */
type Fact = readonly [label: string, text: string, maxLines?: number];

interface Layout {
  readonly barRows: number;
  readonly hasGaps: boolean;
  readonly cutsLists: boolean;
  readonly tableRows: number;
}

/** The first layout that fits is used. */
const LAYOUTS: readonly Layout[] = [
  { barRows: 4, hasGaps: true, cutsLists: false, tableRows: 20 },
  { barRows: 3, hasGaps: true, cutsLists: false, tableRows: 20 },
  { barRows: 3, hasGaps: false, cutsLists: false, tableRows: 20 },
  { barRows: 2, hasGaps: false, cutsLists: false, tableRows: 20 },
  { barRows: 2, hasGaps: false, cutsLists: true, tableRows: 5 },
  { barRows: 2, hasGaps: false, cutsLists: true, tableRows: 3 },
  { barRows: 1, hasGaps: false, cutsLists: true, tableRows: 2 },
];

const MARGIN = 12;
const MAX_COLUMNS = 100;
const MIN_COLUMNS = 40;
/** If the chosen workloads leave out more guarantees, the screen only counts them. */
const MAX_NAMED_LEFT_OUT = 3;

/** Secrets are hidden first, because the filter of the output would not find one across two lines. */
const wrapped = (text: string, width: number): string[] => wrap(printable(hideSecrets(text)), width);

/** Indents the further lines of a text by two more cells than its first line. */
function hanging(text: string, columns: number): readonly string[] {
  const indent = ' '.repeat(text.length - text.trimStart().length);
  if (textWidth(text) <= columns) return [printable(text)];
  return wrapped(text.trimStart(), columns - indent.length - 2).map(
    (line, at) => `${indent}${at === 0 ? '' : '  '}${line}`,
  );
}

function factLines([label, text, maxLines]: Fact, columns: number, { cutsLists }: Layout): readonly string[] {
  const width = columns - MARGIN;
  const lines = textWidth(text) <= width ? [printable(text)] : wrapped(text, width);
  if (cutsLists && maxLines !== undefined && lines.length > maxLines)
    lines.splice(maxLines - 1, lines.length, fit(lines.slice(maxLines - 1).join(' '), width));
  return lines.map((line, at) => `${(at === 0 ? label : '').padEnd(MARGIN)}${line}`);
}

function faultsText(result: TestResult): string {
  const { faults, userFaults = [], startingFaults = [] } = result;
  const kinds = new Map<string, number>();
  for (const { kind } of faults) kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
  const list = [...kinds]
    .sort(([, a], [, b]) => b - a)
    .map(([kind, times]) => (times === 1 ? kind : `${kind}×${times}`));
  const ofOthers = userFaults.length === 0 ? '' : ` (${userFaults.length} set by others)`;
  const parts = [
    ...(faults.length === 0 ? [] : [`${faults.length}${ofOthers}: ${list.join(', ')}`]),
    ...(startingFaults.length === 0 ? [] : [`from the start: ${startingFaults.join('; ')}`]),
  ];
  const elections = electionsOf(result) ?? 0;
  return `${parts.length === 0 ? 'none' : parts.join('; ')}${elections === 0 ? '' : `; ${count(elections, 'election')}`}`;
}

function loadFacts(result: TestResult): readonly Fact[] {
  const { ok, failed, unknown, longestGap, speed: alone } = result.measurements;
  const { fromMs, toMs, reads, writes } = alone ?? result.measurements;
  const seconds = Math.max(0.001, (toMs - fromMs) / 1000);
  const cellsOf = (speed: Speed | undefined): readonly string[] =>
    speed === undefined || speed.timed === 0
      ? ['0/s']
      : [
          `${grouped(speed.ok / seconds)}/s`,
          ...['  p50', `${millisecondsText(speed.p50Ms)} ms`, '  p99', `${millisecondsText(speed.p99Ms)} ms`],
        ];
  const [ofReads = '', ofWrites = ''] = tableLines([cellsOf(reads), cellsOf(writes)], {
    gap: ' ',
    align: 'right',
  });
  const outcomes = `${grouped(ok)} acknowledged, ${grouped(failed)} refused, ${grouped(unknown)} unknown`;
  return [
    ['Faults', faultsText(result), 2],
    ['Not reset', (result.unrestoredFaults ?? []).join('; '), 1],
    ['Calls', `${outcomes}; longest gap ${grouped(lengthOf(longestGap))} ms`, 1],
    ['Errors', commonestErrors(result.measurements).join('; '), 1],
    ['Not sent', unsentText(result) ?? ''],
    ['Reads', ofReads + coverageOf(result, 'GET')],
    ['Writes', ofWrites + coverageOf(result, 'SET')],
  ];
}

function coverageOf({ measurements, hasProbes }: TestResult, command: string): string {
  if (measurements.speed !== undefined) return `   ${command} in the speed phase`;
  return hasProbes === true ? '   slowed by probes' : '';
}

function phasesOf({ measurements: { speed, toMs }, conversations }: TestResult): readonly ChartPhase[] {
  if (speed === undefined) return [];
  const last = conversations?.phase ?? null;
  return [
    { name: 'speed', toMs: speed.toMs },
    { name: 'mixed+probes', toMs },
    ...(last === null ? [] : [{ name: 'conversations', toMs: last.toMs }]),
  ];
}

function guaranteeFacts(result: TestResult): readonly Fact[] {
  const { guarantees, skipped, conversations, measurements } = result;
  const namesOf = (verdicts: readonly GuaranteeVerdict[]): string =>
    verdicts.map(({ guarantee }) => guarantee).join(', ');
  const withStatus = (wanted: GuaranteeVerdict['status']) =>
    guarantees.filter(({ status }) => status === wanted);
  const leftOut = guarantees.filter(
    verdict =>
      verdict.status === 'not-tested' &&
      verdict.reason === needsWorkload(GUARANTEES[verdict.guarantee].workload ?? ''),
  );
  const folded = leftOut.length > MAX_NAMED_LEFT_OUT ? leftOut : [];
  // A later write hides most refused writes, and an aborted transaction also counts as refused.
  const untestedText = ({ guarantee }: GuaranteeVerdict): string =>
    guarantee === 'refusals' && measurements.failed > 0 && result.ok
      ? 'refusals (no refused call could show it)'
      : guarantee;
  const untested = [
    withStatus('not-tested')
      .filter(verdict => !folded.includes(verdict))
      .map(untestedText)
      .join(', '),
    folded.length === 0 ? '' : `${folded.length} guarantees that need --workload all`,
  ];
  const reasons = [...new Set(Object.values(skipped))].map(
    reason =>
      `${Object.keys(skipped)
        .filter(name => skipped[name] === reason)
        .join(', ')}: ${reason}`,
  );
  return [
    ['Played', conversations === undefined ? '' : endingsText(conversations), 2],
    ['BROKEN', namesOf(withStatus('broken'))],
    ['Held', namesOf(withStatus('held'))],
    ['Not tested', untested.filter(text => text !== '').join(', and ')],
    ['Skipped', [...reasons, ...lackTexts(result)].join('; '), 2],
  ];
}

function tableOf({ title, columns, rows }: ExperimentTable, maxRows: number): readonly string[] {
  const shown = rows.length > maxRows ? rows.slice(0, maxRows - 1) : rows;
  const lines = tableLines([columns, ...shown.map(row => row.map(String))], { align: 'right' });
  const more = shown.length < rows.length ? [`and ${rows.length - shown.length} more rows`] : [];
  const labels = wrap(title, MARGIN - 1);
  return [...lines, ...more].map((line, at) => `${(labels[at] ?? '').padEnd(MARGIN)}${line}`);
}

/** @param files labels and paths of the files that the test has written */
function summaryLines(
  description: ScreenDescription,
  result: TestResult,
  files: readonly Fact[],
  columns: number,
  layout: Layout,
): readonly string[] {
  const linesOf = (facts: readonly Fact[]): readonly string[] =>
    facts.filter(([, text]) => text !== '').flatMap(fact => factLines(fact, columns, layout));
  const chart = { margin: MARGIN, columns: columns - MARGIN - 1, barRows: layout.barRows };
  const notes = `seed ${description.seed}; the figures are cold${description.lacksDetails ? '' : '; --details shows all tables'}`;
  const sections = [
    hanging(titleLine(description), columns),
    throughputChart(result.measurements, result.faults, chart, phasesOf(result)),
    linesOf(loadFacts(result)),
    result.table === null ? [] : tableOf(result.table, layout.tableRows),
    linesOf([...guaranteeFacts(result), ...harmTexts(result), ...files, ['Notes', notes]]),
  ];
  return sections
    .filter(lines => lines.length > 0)
    .flatMap(lines => (layout.hasGaps ? [...lines, ''] : lines));
}

/** Keeps the rule of a proof and its last calls, which end with the wrong reply. */
function proofLinesWithin(proof: string, { columns, rows }: ScreenSize): readonly string[] {
  const [rule = [], ...calls] = proof.split('\n').map(line => hanging(line, columns));
  let left = 0;
  const linesOf = (): readonly string[] => [
    ...rule,
    ...(left === 0 ? [] : [`  (${count(left, 'earlier line')} left out)`]),
    ...calls.slice(left).flat(),
  ];
  while (linesOf().length > rows && left < calls.length - 1) left++;
  return linesOf();
}

/** Returns the proofs of a failure, the shortest first. */
function proofsOf({ guarantees, check, lost }: TestResult): readonly string[] {
  const violations = [...namedProofs(guarantees, Number.POSITIVE_INFINITY), ...check.violations];
  const texts = shortestFirst(violations).map(({ explanation }) => explanation);
  return [...texts, ...lost.map(({ text }) => `lost: ${text}`)];
}

/**
 * Returns the lines of the result. A result without a failure fits the screen. A failure ends with a screen that says what broke, proves it,
 * and has the command that repeats the run.
 */
export function resultScreen(
  description: ScreenDescription,
  result: TestResult,
  files: readonly Fact[],
  size: ScreenSize,
): readonly string[] {
  const columns = Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, size.columns));
  const verdict = hanging(verdictLine(result), columns);
  // The terminal wraps the command, so that it can be copied as one line.
  const again = result.ok ? [] : [`again with: ${description.command}`];
  const againRows = Math.ceil(textWidth(again.join('')) / size.columns);
  const [proof] = proofsOf(result);
  const proofRows = size.rows - verdict.length - againRows - 2;
  const shown = proof === undefined ? [] : ['', ...proofLinesWithin(proof, { columns, rows: proofRows }), ''];
  const summaries = LAYOUTS.map(layout => summaryLines(description, result, files, columns, layout));
  const fitting = summaries.find(
    lines => proof !== undefined || lines.length + verdict.length + againRows <= size.rows,
  );
  return [...(fitting ?? summaries.at(-1) ?? []), ...verdict, ...shown, ...again];
}
