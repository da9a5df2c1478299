/**
 * The report page of a script that ran against a cluster, and an index page for several reports.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import { shorten } from '../../base/text/shorten.ts';
import { type FaultPeriod, faultCount } from '../../contract/faults/fault-period.ts';
import type { Violation } from '../check.ts';
import { withFirstNumbers } from '../history/proof-text.ts';
import { lengthOf } from '../load/gaps.ts';
import type { Measurements } from '../load/measure.ts';
import type { Timeline } from '../observer.ts';
import type { RunMetadata } from '../run-metadata.ts';
import { timeScale } from './chart.ts';
import { countTile, framed, type Tile } from './frame.ts';
import { escapeHtml, grouped, type Section, sentenceHtml, table, wordsHtml } from './html.ts';
import { operationsTable, violationHtml } from './page.ts';
import { timelineData, timelineSections } from './timeline.ts';

/** One command that ran. Times are in milliseconds since the script began. */
export interface ReportedStep {
  readonly line: number;
  readonly command: string;
  readonly atMs: number;
  readonly elapsedMs: number;
  readonly ok: boolean;
  readonly answer: string;
}

export interface ScriptResult {
  readonly script: string;
  /** The text of the script file. */
  readonly text: string;
  readonly ok: boolean;
  readonly verdict: 'PASS' | 'FAIL' | 'UNDECIDED';
  /** What limits the verdict, such as a fault that never hit anything. */
  readonly notes: readonly string[];
  /** Unless the script passed: the faults so far, the last events and the table of nodes. */
  readonly explanation: readonly string[];
  /** Set if the script failed because its history is not linearizable. */
  readonly proof?: Violation | undefined;
  readonly simulated: boolean;
  readonly nodes: number;
  readonly seed: number;
  readonly elapsedMs: number;
  readonly expectations: number;
  readonly steps: readonly ReportedStep[];
  readonly faults: readonly FaultPeriod[];
  readonly timeline: Timeline;
  /** Measurements of the workload. Null if the script had none. */
  readonly measurements: Measurements | null;
  /** Command that repeats the run. */
  readonly command: string;
  readonly circumstances: RunMetadata;
}

const MAX_STEPS = 2_000;
const MAX_SEEN = 500;

const inSeconds = (ms: number): string => (ms / 1000).toFixed(3);

/** Returns the comment at the top of the script, which describes its purpose. */
function purposeOf(text: string): string {
  const lines = text.split(/\r?\n/);
  const end = lines.findIndex(line => !line.startsWith('#'));
  const comment = lines.slice(0, end === -1 ? lines.length : end).map(line => line.replace(/^#\s?/, ''));
  return comment.join(' ').trim();
}

const QUOTED_OR_COMMENT = /(?<=^|\s)("(?:[^"\\\n]|\\.)*"|'[^'\n]*'|#.*)/;

/** The commands keep the order of their words, and each comment is a sentence. */
const scriptHtml = (text: string): string =>
  text
    .split(QUOTED_OR_COMMENT)
    .map((part, at) =>
      at % 2 === 1 && part.startsWith('#') ? `#${sentenceHtml(part.slice(1))}` : wordsHtml(part),
    )
    .join('');

const failureOf = ({ steps }: ScriptResult): ReportedStep | undefined => steps.findLast(({ ok }) => !ok);

/** The page draws the proof, so only the first line of its text remains. */
function answerOf(step: ReportedStep, { proof }: ScriptResult): string {
  return step.ok || proof === undefined
    ? step.answer
    : withFirstNumbers(step.answer.split('\n', 1).join(''), proof);
}

function leadOf(result: ScriptResult): string {
  const failure = failureOf(result);
  if (result.ok) return purposeOf(result.text) || `All ${result.expectations} expectations held.`;
  if (failure === undefined) return result.notes[0] ?? '';
  const [answer = ''] = answerOf(failure, result).split('\n', 1);
  const seen = result.proof === undefined ? shorten(answer, MAX_SEEN) : answer;
  return `Line ${failure.line}, «${failure.command}»: ${seen}`;
}

export function scriptPage(result: ScriptResult): string {
  const { script, ok, nodes, seed, elapsedMs, faults, timeline, measurements } = result;
  const over = { scale: timeScale(0, Math.max(1, elapsedMs)), faults, timeline, measurements };
  return framed({
    title: script,
    ok,
    ...(result.verdict === 'UNDECIDED' && { verdict: result.verdict }),
    lead: leadOf(result),
    hasCommand: !ok,
    facts: `${plainCount(nodes, 'node')} in ${result.simulated ? 'virtual time' : 'memory'}, seed ${seed}`,
    circumstances: result.circumstances,
    tiles: tilesOf(result),
    sections: [
      ...failureSection(result),
      ...notesSection(result),
      ...timelineSections(over),
      { id: 'steps', title: 'Steps', body: stepsHtml(result) },
      ...(measurements === null
        ? []
        : [{ id: 'counters', title: 'Counters', body: operationsTable(measurements) }]),
      { id: 'script', title: 'Script', body: `<pre>${scriptHtml(result.text)}</pre>` },
      { id: 'repeat', title: 'How to repeat', body: `<pre>${escapeHtml(result.command)}</pre>` },
    ],
    data: timelineData(over),
  });
}

function tilesOf({ ok, steps, expectations, elapsedMs, faults, timeline, measurements }: ScriptResult) {
  const leaders = new Set(
    timeline.roles.flat().flatMap(({ role, term }) => (role === 'leader' ? [term] : [])),
  );
  const tiles: Tile[] = [
    { ...countTile(expectations, 'expectation held', 'expectations held'), tone: ok ? 'good' : 'bad' },
    countTile(steps.length, 'step'),
    { name: 'seconds', value: (elapsedMs / 1000).toFixed(1) },
    countTile(faultCount(faults), 'fault'),
    countTile(leaders.size, 'leader seen', 'leaders seen'),
    { name: 'highest term', value: timeline.term },
  ];
  if (measurements === null) return tiles;
  const { operations, unknown, longestGap } = measurements;
  return [
    ...tiles,
    countTile(operations, 'call of the workload', 'calls of the workload'),
    countTile(unknown, 'unknown outcome'),
    { name: 'longest gap', value: `${grouped(Math.round(lengthOf(longestGap)))} ms` },
  ];
}

function failureSection(result: ScriptResult): readonly Section[] {
  const failure = failureOf(result);
  if (result.ok || failure === undefined) return [];
  const { line, command, answer } = failure;
  const { proof, explanation } = result;
  const text = (proof === undefined ? [answer, ...explanation] : explanation).join('\n');
  const body = `<p>Line ${line}: <code>${wordsHtml(command)}</code></p>${proof === undefined ? '' : violationHtml(proof)}<pre>${wordsHtml(text)}</pre>`;
  return [{ id: 'verdict', title: 'Verdict', body }];
}

function notesSection({ notes }: ScriptResult): readonly Section[] {
  const body = notes.map(note => `<p>${escapeHtml(note)}</p>`).join('');
  return notes.length === 0 ? [] : [{ id: 'notes', title: 'Notes', body }];
}

function stepsHtml(result: ScriptResult): string {
  const { steps } = result;
  // Only the last steps are shown, because the failure is among them.
  const shown = steps.slice(-MAX_STEPS);
  const rows = shown.map(step => [
    step.ok ? '✓' : '✗',
    inSeconds(step.atMs),
    Math.round(step.elapsedMs),
    step.line,
    step.command,
    /^say\b/i.test(step.command) ? { sentence: step.answer } : answerOf(step, result),
  ]);
  const left = steps.length - shown.length;
  const note = left > 0 ? `<p class="soft">${left} earlier steps are not shown.</p>` : '';
  const columns = ['', 'at s', 'ms', 'line', 'command', 'answer'];
  return note + table(columns, rows, 'Every command that ran', index => (shown[index]?.ok ? '' : 'failed'));
}

/** One row of the index page. */
export interface ScriptLink {
  readonly result: ScriptResult;
  /** Link to the report, relative to the index page. */
  readonly href: string;
}

const MARKS = { PASS: '✓', FAIL: '✗', UNDECIDED: 'UNDECIDED' } as const;

export function scriptsPage(links: readonly ScriptLink[]): string {
  const passed = links.filter(({ result }) => result.ok).length;
  const undecided = links.filter(({ result }) => result.verdict === 'UNDECIDED').length;
  const rows = links.map(({ result, href }) => {
    const { script, ok, verdict, expectations, steps, elapsedMs, text } = result;
    const says = ok ? purposeOf(text) : leadOf(result);
    return `<tr${verdict === 'FAIL' ? ' class="failed"' : ''}><td>${MARKS[verdict]}</td><td><a href="${escapeHtml(href.split('/').map(encodeURIComponent).join('/'))}">${escapeHtml(script)}</a></td><td class="number">${expectations}</td><td class="number">${steps.length}</td><td class="number">${(elapsedMs / 1000).toFixed(1)}</td><td>${ok ? sentenceHtml(says) : wordsHtml(says)}</td></tr>`;
  });
  const head = ['', 'script', 'held', 'steps', 's', 'what it shows'].map(
    name => `<th scope="col">${name}</th>`,
  );
  const body = `<div class="scroll whole" tabindex="0" role="region" aria-label="Scripts"><table><caption>One row a script, in the order they ran</caption><thead><tr>${head.join('')}</tr></thead><tbody>${rows.join('')}</tbody></table></div>`;
  const sum = (of: (result: ScriptResult) => number): number =>
    links.reduce((total, { result }) => total + of(result), 0);
  const empty = { scale: timeScale(0, 1), faults: [], timeline: null, measurements: null };
  return framed({
    title: plainCount(links.length, 'script'),
    ok: passed === links.length,
    ...(undecided > 0 && passed + undecided === links.length && { verdict: 'UNDECIDED' }),
    lead: `${passed} of ${plainCount(links.length, 'script')} passed${undecided === 0 ? '' : `, and ${undecided} ${undecided === 1 ? 'is' : 'are'} undecided`}.`,
    facts: `each against a fresh cluster in ${links[0]?.result.simulated ? 'virtual time' : 'memory'}`,
    ...(links[0] === undefined ? {} : { circumstances: links[0].result.circumstances }),
    tiles: [
      { name: 'passed', value: passed, tone: passed === links.length ? 'good' : 'bad' },
      countTile(
        sum(({ expectations }) => expectations),
        'expectation held',
        'expectations held',
      ),
      countTile(
        sum(({ faults }) => faultCount(faults)),
        'fault',
      ),
      { name: 'seconds', value: (sum(({ elapsedMs }) => elapsedMs) / 1000).toFixed(1) },
    ],
    sections: [{ id: 'scripts', title: 'Scripts', body }],
    data: timelineData(empty),
  });
}

/** Returns the result as JSON-compatible data, without the points of the charts. */
export function scriptSummary(result: ScriptResult): object {
  const { text: _text, proof: _proof, measurements, timeline, ...rest } = result;
  const failure = failureOf(result);
  return {
    ...rest,
    failure: result.ok ? null : (failure ?? null),
    roles: timeline.roles,
    matrices: timeline.matrices,
    events: timeline.events,
    load: measurements === null ? null : loadSummary(measurements),
  };
}

function loadSummary(measurements: Measurements): object {
  const { points: _points, readsByKey: _readsByKey, ...rest } = measurements;
  return { ...rest, longestGapMs: lengthOf(measurements.longestGap) };
}
