/**
 * The report page of a test.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import { shellCommand } from '../../base/text/shell.ts';
import type { Violation } from '../check.ts';
import { endingsText } from '../conversations/endings.ts';
import { isConversation } from '../conversations/history-lines.ts';
import { namedProofs, verdictCells } from '../guarantees/verdict-text.ts';
import { READS } from '../history/history.ts';
import { intervalsOf, operationTexts } from '../history/picture.ts';
import { firstNumberOf, withFirstNumbers } from '../history/proof-text.ts';
import { lengthOf } from '../load/gaps.ts';
import { formsText } from '../met-forms.ts';
import { isRace } from '../probes/races/check-race.ts';
import {
  callsPerSecond,
  electionsOf,
  lackTexts,
  operationGroups,
  phaseSummary,
  type ReadCounts,
  readCounts,
  type TestDescription,
} from '../summary.ts';
import type { TestResult } from '../test-run.ts';
import { timeScale } from './chart.ts';
import { countTile, framed, type Tile } from './frame.ts';
import { escapeHtml, grouped, type Section, table, wordsHtml } from './html.ts';
import { type OverTime, timelineData, timelineSections } from './timeline.ts';

const MAX_ROWS = 200;
const MAX_VIOLATIONS = 20;

/** Explains violations in words, and draws their operations from call to return. */
function violationsHtml(violations: readonly Violation[]): string {
  const shown = violations.slice(0, MAX_VIOLATIONS).map(violationHtml);
  const rest = violations.length - shown.length;
  return shown.join('') + (rest > 0 ? `<p>and ${grouped(rest)} more keys</p>` : '');
}

export function violationHtml(violation: Violation): string {
  const { key } = violation;
  const explanation = withFirstNumbers(violation.explanation, violation);
  const operations = violation.operations.map(call => ({
    ...call,
    clientName: call.clientName ?? firstNumberOf(call.client),
  }));
  if (isConversation({ operations }) || isRace({ operations }))
    return `<article class="violation"><h3>Key ${escapeHtml(key)}</h3><pre>${wordsHtml(explanation)}</pre></article>`;
  const [summary = ''] = explanation.split('\n', 1);
  const shown = operations.slice(-MAX_ROWS);
  const operationText = operationTexts(shown);
  const rows = shown.map(operation => {
    const { clientName, node, callNs, returnNs } = operation;
    const ms = (ns: number | null): string => (ns === null ? 'unknown' : (ns / 1e6).toFixed(3));
    return [clientName, node ?? '-', operationText(operation), ms(callNs), ms(returnNs)];
  });
  return `<article class="violation"><h3>Key ${escapeHtml(key)}</h3><p>${wordsHtml(summary)}</p>${picture(shown)}<details><summary>${grouped(operations.length)} operations</summary>${table(['client', 'node', 'operation', 'called at ms', 'returned at ms'], rows, `Operations of key ${key}`)}</details></article>`;
}

/** Draws a label and a track for each operation. On a narrow page, the label is above the track. */
function picture(operations: Violation['operations']): string {
  const { intervals, events } = intervalsOf(operations);
  const operationText = operationTexts(operations);
  const column = (rank: number): number => (100 * rank) / Math.max(1, events - 1);
  const rows = operations.map((operation, index) => {
    const { from, to } = intervals[index] ?? { from: 0, to: 0 };
    const isOpen = to === Number.POSITIVE_INFINITY;
    const left = column(from).toFixed(2);
    const width = ((isOpen ? 100 : column(to)) - column(from)).toFixed(2);
    const text = wordsHtml(`client ${operation.clientName}: ${operationText(operation)}`);
    return `<div><span>${text}</span><span class="track"><i class="${isOpen ? 'unknown' : 'ok'}" style="left:min(${left}%, 100% - 5px);width:max(5px, ${width}%)"></i></span></div>`;
  });
  return `<div class="picture" role="img" aria-label="The operations from call to return, in the order of events">${rows.join('')}</div>`;
}

const MAX_LOST = 100;

/** @param plots the steps of the experiment, as SVG */
export function reportPage(
  description: TestDescription,
  result: TestResult,
  plots: readonly string[] = [],
): string {
  const { measurements, timeline, faults, ok, reasons, check } = result;
  const conversations = result.conversations?.phase ?? null;
  const scale = timeScale(
    measurements.fromMs,
    Math.max((conversations ?? measurements).toMs, measurements.fromMs + 1),
  );
  const over: OverTime = { scale, faults, measurements, timeline, conversations };
  const { store, clients, seed, circumstances } = description;
  return framed({
    ...(result.isUndecided && { verdict: 'UNDECIDED' }),
    title: description.title,
    ok,
    lead: ok
      ? `All replies are linearizable (${grouped(check.keys)} keys), and no acknowledged write is missing.`
      : `${capital(reasons.join('; '))}.`,
    facts: `${store}, ${plainCount(clients, 'client')}, seed ${seed}`,
    circumstances,
    tiles: tilesOf(result),
    sections: [
      ...verdictSection(result),
      { id: 'guarantees', title: 'Guarantees', body: guaranteesHtml(result) },
      ...plotSection(plots),
      ...timelineSections(over),
      { id: 'counters', title: 'Counters', body: countersHtml(result) },
      { id: 'repeat', title: 'How to repeat', body: repeatHtml(description) },
    ],
    data: timelineData(over),
  });
}

function plotSection(plots: readonly string[]): readonly Section[] {
  const figures = plots.map(svg => `<figure>${svg}</figure>`).join('');
  return figures === ''
    ? []
    : [{ id: 'steps', title: 'Steps', body: `<div class="figures">${figures}</div>` }];
}

const VERDICTS = { linearizable: 'yes', 'not-linearizable': 'no', undecided: 'undecided' } as const;

const capital = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);

function tilesOf(result: TestResult): readonly Tile[] {
  const { check, measurements, lost, checkedWrites, faults } = result;
  const elections = electionsOf(result);
  const ofChecked = checkedWrites === undefined ? '' : `, of ${grouped(checkedWrites)} checked`;
  const reads = readCounts(check, measurements);
  const isLinearizable = check.verdict === 'linearizable';
  return [
    { name: 'linearizable', value: VERDICTS[check.verdict], tone: isLinearizable ? 'good' : 'bad' },
    {
      name: `acknowledged ${lost.length === 1 ? 'write' : 'writes'} lost${ofChecked}`,
      value: lost.length,
      tone: lost.length === 0 ? 'good' : 'bad',
    },
    readsTile(reads),
    countTile(measurements.operations, 'operation'),
    {
      name: `acknowledged per second${measurements.speed === undefined ? '' : ', without probes'}`,
      value: callsPerSecond(measurements),
    },
    { name: 'longest gap', value: `${grouped(Math.round(lengthOf(measurements.longestGap)))} ms` },
    countTile(faults.length, 'fault'),
    ...(elections === null ? [] : [countTile(elections, 'election')]),
    countTile(measurements.unknown, 'unknown outcome'),
  ];
}

/** If a key has a violation, its other reads may be wrong too. They are counted as doubtful. */
const readsTile = ({ compared, wrong, doubtful }: ReadCounts): Tile =>
  wrong + doubtful === 0
    ? countTile(compared, 'read, correct', 'reads, all correct')
    : {
        name: `${wrong === 1 ? 'read' : 'reads'} proven wrong of ${grouped(compared)}`,
        value: wrong,
        tone: 'bad',
      };

const CLIENT_NUMBERS =
  '<p class="soft">Each phase of a test gives its clients new numbers, so there are more numbers than clients. The client “marker” writes the keys that show a lost write.</p>';

/** Shown only if the test failed. The result itself is at the top of the page. */
function verdictSection({ ok, reasons, check, lost, guarantees }: TestResult): readonly Section[] {
  if (ok) return [];
  const parts = [`<ul>${reasons.map(reason => `<li>${escapeHtml(reason)}</li>`).join('')}</ul>`];
  if (check.violations.length + namedProofs(guarantees).length > 0) parts.push(CLIENT_NUMBERS);
  parts.push(violationsHtml(namedProofs(guarantees)));
  if (check.violations.length > 0) parts.push(violationsHtml(check.violations));
  if (lost.length > 0) {
    const rows = lost
      .slice(0, MAX_LOST)
      .map(({ key, text, operation }) => [
        key,
        withFirstNumbers(text, { operations: operation === null ? [] : [operation] }),
      ]);
    parts.push(
      table(
        ['key', 'what'],
        rows,
        lost.length === 1 ? '1 acknowledged write lost' : `${grouped(lost.length)} acknowledged writes lost`,
      ),
    );
  }
  return [{ id: 'verdict', title: 'Verdict', body: parts.join('') }];
}

function guaranteesHtml(result: TestResult): string {
  const { guarantees, skipped, conversations } = result;
  const notes =
    conversations === undefined
      ? []
      : [
          endingsText(conversations),
          ...(conversations.forms ? [formsText(conversations.forms)] : []),
          ...lackTexts(result),
        ];
  const workloads = Object.entries(skipped);
  return [
    table(
      ['guarantee', 'verdict', 'evidence or reason'],
      guarantees.map(verdictCells),
      'By guarantee',
      row => (guarantees[row]?.status === 'broken' ? 'failed' : ''),
    ),
    ...notes.map(text => `<p>${escapeHtml(capital(text))}.</p>`),
    workloads.length === 0 ? '' : table(['workload', 'reason'], workloads, 'Skipped workloads'),
  ].join('');
}

function countersHtml(result: TestResult): string {
  const { measurements, table: experiment } = result;
  const phases = measurements.byPhase
    .map(phaseSummary)
    .map(row => [
      row.phase,
      row.puts,
      row.putsAcknowledged,
      row.gets,
      row.getsAnswered,
      row.failed,
      row.unknown,
    ]);
  const errors = Object.entries(measurements.errors);
  return [
    experiment === null ? '' : table(experiment.columns, experiment.rows, experiment.title),
    table(['phase', 'writes', 'acknowledged', 'reads', 'answered', 'refused', 'unknown'], phases, 'By phase'),
    ...operationGroups(result).map(([note, byOperation]) => operationsTable({ byOperation }, note)),
    errors.length === 0
      ? ''
      : table(['reason', 'calls'], errors, 'Why calls were rejected or have an unknown outcome'),
  ].join('');
}

export function operationsTable(
  { byOperation }: Pick<TestResult['measurements'], 'byOperation'>,
  note = '',
): string {
  const rows = byOperation.map(row => [
    row.op,
    READS.has(row.op) ? 'read' : 'write',
    row.ok,
    row.failed,
    row.unknown,
    ...[row.p50Ms, row.p99Ms, row.maxMs].map(ms => (row.timed === 0 ? '-' : Number(ms.toFixed(2)))),
  ]);
  const columns = ['operation', 'kind', 'acknowledged', 'refused', 'unknown', 'p50 ms', 'p99 ms', 'max ms'];
  return table(columns, rows, `By operation${note}`);
}

function repeatHtml({ command, history }: TestDescription): string {
  return `<pre>${escapeHtml(command)}\n${escapeHtml(shellCommand(['raftkv', 'check', history]))}</pre><p class="soft">The seed repeats what clients call and which faults come; threads and sockets decide the rest.</p>`;
}
