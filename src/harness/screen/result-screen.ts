/**
 * Fits the result of a test on one screen of a terminal. Pipes and `--details` get the tables of `summary.ts` instead.
 *
 * @module
 */

import { textWidth } from '../../base/display/clusters.ts';
import { tableLines } from '../../base/display/table.ts';
import { fit, printable, wrap } from '../../base/display/text.ts';
import { count } from '../../base/text/count.ts';
import { hideSecrets } from '../../base/text/secrets.ts';
import { shortestFirst } from '../guarantees/findings.ts';
import { namedProofs } from '../guarantees/verdict-text.ts';
import { type TestDescription, titleLine, verdictLine } from '../summary.ts';
import type { ExperimentTable, TestResult } from '../test-run.ts';
import { answersOf, type Fact } from './answers.ts';
import { type ChartPhase, throughputChart } from './throughput-chart.ts';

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

const MARGIN = 15;
const MAX_COLUMNS = 100;
const MIN_COLUMNS = 40;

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

/** The axis names the phases in plain words. `--details` has the names of the manual. */
function phasesOf({ measurements: { speed, toMs }, conversations }: TestResult): readonly ChartPhase[] {
  if (speed === undefined) return [];
  const last = conversations?.phase ?? null;
  return [
    { name: 'speed', toMs: speed.toMs },
    { name: 'mixed load', toMs },
    ...(last === null ? [] : [{ name: 'more checks', toMs: last.toMs }]),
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
  const hasDetails = description.lacksDetails !== true;
  const otherCommand = hasDetails ? 'raftkv concurrent-test' : ':concurrent-test';
  const fullTest = description.title.startsWith('concurrent-test') ? '--workload all' : otherCommand;
  const answers = answersOf(result, files, { fullTest, hasDetails });
  const chart = { margin: MARGIN, columns: columns - MARGIN - 1, barRows: layout.barRows };
  const sections = [
    hanging(`${titleLine(description)}, seed ${description.seed}`, columns),
    result.table === null ? [] : tableOf(result.table, layout.tableRows),
    throughputChart(result.measurements, result.faults, chart, phasesOf(result)),
    answers.flatMap(fact => factLines(fact, columns, layout)),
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
