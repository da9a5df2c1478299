/**
 * Formats the result of a test as text and as JSON.
 *
 * @module
 */

import { tableLines } from '../base/display/table.ts';
import { plainCount } from '../base/text/count.ts';
import { printableLine } from '../base/text/printable.ts';
import type { CheckResult } from './check.ts';
import { endingsText } from './conversations/endings.ts';
import { isConversation } from './conversations/history-lines.ts';
import { tableJson } from './experiment-tables.ts';
import { MAX_LOST } from './guarantees/key-histories.ts';
import { guaranteesText } from './guarantees/verdict-text.ts';
import { READS } from './history/history.ts';
import { lengthOf } from './load/gaps.ts';
import type { Measurements, OperationCounts, PhaseCounts } from './load/measure.ts';
import { isBehind, unsentCalls } from './load/open-loop.ts';
import { perSecond } from './load/window-figures.ts';
import { formsText } from './met-forms.ts';
import type { RunMetadata } from './run-metadata.ts';
import type { ExperimentTable, TestResult } from './test-run.ts';

/** The data of a report besides the result itself. */
export interface TestDescription {
  readonly title: string;
  /** Command that repeats the test. */
  readonly command: string;
  readonly store: string;
  readonly nodes: number;
  readonly clients: number;
  readonly seed: number;
  readonly history: string;
  /** Says whether the figures of speed are cold or warm. Absent if the test does not know. */
  readonly warmUp?: string;
  readonly circumstances: RunMetadata;
}

/** Counters of one phase: requests and replies. */
export interface PhaseSummary {
  readonly phase: string;
  readonly puts: number;
  readonly putsAcknowledged: number;
  readonly gets: number;
  readonly getsAnswered: number;
  readonly failed: number;
  readonly unknown: number;
}

const sum = (operations: readonly OperationCounts[], of: (counts: OperationCounts) => number): number =>
  operations.reduce((total, counts) => total + of(counts), 0);

const all = ({ ok, failed, unknown }: OperationCounts): number => ok + failed + unknown;

export function phaseSummary({ phase, operations }: PhaseCounts): PhaseSummary {
  const reads = operations.filter(({ op }) => READS.has(op));
  const writes = operations.filter(({ op }) => !READS.has(op));
  return {
    phase,
    puts: sum(writes, all),
    putsAcknowledged: sum(writes, ({ ok }) => ok),
    gets: sum(reads, all),
    getsAnswered: sum(reads, ({ ok }) => ok),
    failed: sum(operations, ({ failed }) => failed),
    unknown: sum(operations, ({ unknown }) => unknown),
  };
}

export interface ReadCounts {
  /** Answered reads of all keys that could be decided. */
  readonly compared: number;
  /** Reads of keys without a violation. */
  readonly correct: number;
  /** Reads that are part of the proof of a violation. */
  readonly wrong: number;
  /** Other reads of keys with a violation. It is unknown which of them are wrong. */
  readonly doubtful: number;
}

export function readCounts(check: CheckResult, { readsByKey }: Measurements): ReadCounts {
  const undecided = new Set(check.undecidedKeys);
  const violated = new Set(check.violations.map(({ key }) => key));
  const counts = { compared: 0, correct: 0, wrong: 0, doubtful: 0 };
  for (const [key, reads] of readsByKey) {
    if (undecided.has(key) || check.keys === 0) continue;
    counts.compared += reads;
    if (violated.has(key)) counts.doubtful += reads;
    else counts.correct += reads;
  }
  const proven = check.violations.flatMap(({ operations }) => operations.filter(({ op }) => READS.has(op)));
  counts.wrong = Math.min(proven.length, counts.doubtful);
  counts.doubtful -= counts.wrong;
  return counts;
}

const millisecondsText = (value: number): string => (value < 10 ? value.toFixed(2) : value.toFixed(0));

export function tableText({ title, columns, rows }: ExperimentTable): string {
  const cells = [columns, ...rows.map(row => row.map(String))];
  const lines = tableLines(cells, { align: 'right' });
  return [title, ...lines.map(line => `  ${line}`)].join('\n');
}

function readsText({ compared, correct, wrong, doubtful }: ReadCounts): string {
  const rest = doubtful === 0 ? '' : `, ${doubtful} undecided`;
  return `Reads compared  ${compared}: ${correct} correct, ${wrong} wrong${rest}`;
}

const PHASE_COLUMNS = ['phase', 'writes', 'acknowledged', 'reads', 'answered', 'refused', 'unknown'] as const;

/** Maximum number of faults in one line. The JSON summary has all. */
const MAX_NAMED_FAULTS = 12;

export function faultList(lines: readonly string[]): string {
  const more = lines.length - MAX_NAMED_FAULTS;
  return lines.slice(0, MAX_NAMED_FAULTS).join('; ') + (more > 0 ? `; and ${more} more` : '');
}

function faultLines({
  faults,
  userFaults = [],
  startingFaults = [],
  unrestoredFaults = [],
}: TestResult): readonly string[] {
  if (startingFaults.length + userFaults.length === 0) return [`Faults          ${faults.length}`];
  const injected = `${faults.length - userFaults.length} injected by the test`;
  const lines = [
    `Faults          ${userFaults.length === 0 ? injected : `${faults.length}: ${injected}, ${userFaults.length} set by others`}`,
  ];
  const timed = userFaults.map(({ line, fromMs }) => `${line} (at ${(fromMs / 1000).toFixed(1)} s)`);
  if (startingFaults.length > 0) lines.push(`Starting faults ${faultList(startingFaults)}`);
  if (userFaults.length > 0) lines.push(`Set by others   ${faultList(timed)}`);
  const ending =
    unrestoredFaults.length === 0
      ? 'the test removed these only for its final reads'
      : `could not be set again after the test: ${faultList(unrestoredFaults)}`;
  return [...lines, `                ${ending}`];
}

/** Returns the number of terms that began during the test. Null if the store does not report its leader. */
export const electionsOf = ({ timeline }: TestResult): number | null =>
  timeline?.firstTerm === undefined ? null : timeline.term - timeline.firstTerm;

export function unsentText({ measurements, backlogs = [] }: TestResult): string | null {
  const unsent = unsentCalls(backlogs);
  if (!isBehind(measurements.operations, unsent)) return null;
  return `about ${plainCount(unsent, 'call')}: the clients did not keep up with --rate`;
}

/** Returns the commonest error of the calls, and the store's commonest error reply if that is another. A lost race is no error. */
export function commonestErrors({
  errors,
  errorTexts = {},
  unknownErrors = {},
}: Measurements): readonly string[] {
  const sorted = Object.entries(errors)
    .filter(([word]) => word !== 'conflict')
    .sort(([, a], [, b]) => b - a);
  const reply = sorted.find(([word]) => Object.hasOwn(errorTexts, word));
  return sorted
    .filter((entry, at) => at === 0 || entry === reply)
    .map(([word, calls]) => {
      // A transaction that fails before its EXEC has no effect, and so counts as refused.
      const unknown = unknownErrors[word] ?? 0;
      const parts = unknown > 0 && unknown < calls ? ` (${calls - unknown} refused, ${unknown} unknown)` : '';
      return `${plainCount(calls, 'call')}: ${printableLine(errorTexts[word] ?? word)}${parts}`;
    });
}

/** Returns what the test has done to a store that keeps running. */
export const harmTexts = ({ evictedKeys, leftKeys }: TestResult): readonly (readonly [string, string])[] => [
  ...(evictedKeys === undefined
    ? []
    : [['Evicted', `the server evicted ${plainCount(evictedKeys, 'key')} to stay below maxmemory`] as const]),
  ...(leftKeys === undefined
    ? []
    : [
        [
          'Keys left',
          `up to ${plainCount(leftKeys.count, 'test key')} named ${leftKeys.prefix}:* remain, because DEL failed: ${printableLine(leftKeys.error)}`,
        ] as const,
      ]),
];

/** Returns PASS, or FAIL or UNDECIDED with the reasons. */
export function verdictLine({ ok, isUndecided, reasons, conversations }: TestResult): string {
  const { prevented = 0, known } = conversations?.forms ?? {};
  const missed = `the test missed ${prevented} of ${known} forms of commands`;
  if (ok) return prevented === 0 ? 'PASS' : `PASS, but because of faults ${missed}`;
  return `${isUndecided ? 'UNDECIDED' : 'FAIL'}: ${[...reasons, ...(prevented === 0 ? [] : [missed])].join('; ')}`;
}

export const titleLine = ({
  title,
  store,
  clients,
}: Pick<TestDescription, 'title' | 'store' | 'clients'>): string =>
  `${title}: ${store}, ${plainCount(clients, 'client')}`;

/** Names the commands that the conversations have left out, or returns nothing. */
export function lackTexts({ conversations }: TestResult): readonly string[] {
  const { skipped = [] } = conversations ?? {};
  const named = skipped.filter(feature => !skipped.some(other => feature.startsWith(`${other} `)));
  return named.length === 0 ? [] : [`the store lacks ${named.join(', ')}`];
}

/** Returns the operations in groups that were measured alike. Each note continues a title. */
export function operationGroups({
  measurements,
  hasProbes,
}: TestResult): readonly (readonly [note: string, rows: readonly OperationCounts[]])[] {
  const { speed, byOperation } = measurements;
  if (speed === undefined) return [[hasProbes === true ? ', beside probes' : '', byOperation]];
  const others = byOperation.filter(({ op }) => speed.byOperation.every(row => row.op !== op));
  const alone = [', in the speed phases', speed.byOperation] as const;
  return others.length === 0 ? [alone] : [alone, [', of other operations beside probes', others]];
}

const latencyTables = (result: TestResult): readonly string[] =>
  operationGroups(result).map(([note, rows]) =>
    tableText({
      title: `Latency, including calls that timed out${note}`,
      columns: ['operation', 'count', 'p50 ms', 'p99 ms', 'max ms'],
      rows: rows.map(row => [
        row.op,
        row.timed,
        ...[row.p50Ms, row.p99Ms, row.maxMs].map(ms => (row.timed === 0 ? '-' : millisecondsText(ms))),
      ]),
    }),
  );

/** Returns the acknowledged calls per second, in the speed phases if the test has any. */
export function callsPerSecond(measurements: Measurements): number {
  const { speed, ok } = measurements;
  const calls = speed === undefined ? ok : speed.reads.ok + speed.writes.ok;
  return Math.round(perSecond(calls, speed ?? measurements));
}

function operationsLine(measurements: Measurements): string {
  const { operations, speed } = measurements;
  const covered = speed === undefined ? '' : ` in the speed phases (${speed.phases.join(', ')})`;
  return `Operations      ${operations} in ${(lengthOf(measurements) / 1000).toFixed(1)} s, ${callsPerSecond(measurements)} acknowledged per second${covered}`;
}

/** Example: `3 of 120 checked`. */
export function lostWritesText({ lost, checkedWrites = 0, unreadKeys }: TestResult, none = '0'): string {
  const number = lost.length === 0 ? none : `${lost.length}${lost.length < MAX_LOST ? '' : ' or more'}`;
  const unread = unreadKeys.length === 0 ? '' : `; ${plainCount(unreadKeys.length, 'key')} unchecked`;
  return `${number} of ${checkedWrites} checked${unread}`;
}

function linearizableText({ verdict, violations }: CheckResult): string {
  if (verdict === 'linearizable') return 'yes';
  return verdict === 'not-linearizable' && violations.every(isConversation)
    ? 'no, a reply was wrong'
    : verdict;
}

export function summaryText(
  description: Omit<TestDescription, 'circumstances' | 'command'>,
  result: TestResult,
): string {
  const { measurements, check } = result;
  const phases = measurements.byPhase.map(phaseSummary);
  const reads = readCounts(check, measurements);
  const gap = measurements.longestGap;
  const elections = electionsOf(result);
  const unsent = unsentText(result);
  const counters = tableText({
    title: 'Counters',
    columns: PHASE_COLUMNS,
    rows: phases.map(row => [
      row.phase,
      row.puts,
      row.putsAcknowledged,
      row.gets,
      row.getsAnswered,
      row.failed,
      row.unknown,
    ]),
  });
  const lines = [
    `${titleLine(description)}, seed ${description.seed}`,
    counters,
    ...latencyTables(result),
    ...(result.table === null ? [] : [tableText(result.table)]),
    operationsLine(measurements),
    ...(description.warmUp === undefined ? [] : [`Warm-up         ${description.warmUp}`]),
    ...(unsent === null ? [] : [`Not sent        ${unsent}`]),
    ...commonestErrors(measurements).map(text => `Commonest error ${text}`),
    ...harmTexts(result).map(([label, text]) => `${label.padEnd(16)}${text}`),
    ...faultLines(result),
    ...(elections === null ? [] : [`Elections       ${elections}`]),
    readsText(reads),
    `Linearizable    ${linearizableText(check)} (${plainCount(check.keys, 'key')}, ${(result.checkMs / 1000).toFixed(2)} s)`,
    ...(result.conversations === undefined ? [] : [`Played          ${endingsText(result.conversations)}`]),
    ...(result.conversations?.forms === undefined
      ? []
      : [`Forms           ${formsText(result.conversations.forms)}`]),
    `Writes lost     ${lostWritesText(result)}`,
    `Longest gap     ${millisecondsText(lengthOf(gap))} ms without an acknowledged call, ${(gap.fromMs / 1000).toFixed(2)} s into the run`,
    `History         ${description.history}`,
    ...Object.entries(result.skipped).map(([workload, reason]) => `Skipped         ${workload}: ${reason}`),
    ...lackTexts(result).map(text => `Skipped         ${text}`),
    guaranteesText(result.guarantees),
  ];
  return lines.join('\n');
}

/** Returns everything except the points of the charts. */
export function summaryJson(description: TestDescription, result: TestResult): object {
  const { measurements, check, timeline, backlogs = [], ...rest } = result;
  const { points: _points, readsByKey: _readsByKey, ...measured } = measurements;
  return {
    ...description,
    ...rest,
    table: result.table && tableJson(result.table),
    verdict: check.verdict,
    violations: check.violations,
    undecidedKeys: check.undecidedKeys,
    keys: check.keys,
    reads: readCounts(check, measurements),
    elections: electionsOf(result),
    unsent: unsentCalls(backlogs),
    longestGapMs: lengthOf(measurements.longestGap),
    phases: measurements.byPhase.map(phaseSummary),
    measurements: measured,
    events: timeline?.events ?? [],
  };
}
