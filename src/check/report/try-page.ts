/**
 * The report page of a program that ran under faults: the findings about the program, next to the timeline.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.js';
import type { FaultPeriod } from '../nemesis.js';
import type { Timeline } from '../observer.js';
import type { RunMetadata } from '../run-metadata.js';
import { timeScale } from './chart.js';
import { framed } from './frame.js';
import { escapeHtml, type Section, table } from './html.js';
import { timelineData, timelineSections } from './timeline.js';

interface ReportedCall {
  readonly atMs: number;
  readonly node: number;
  readonly connection: number;
  readonly command: string;
  readonly outcome: string;
  readonly told: string | null;
  /** Sentences that describe the outcome of the call. */
  readonly life: readonly string[];
}

export interface ReportedFinding {
  readonly kind: string;
  readonly level: 'wrong' | 'risk';
  readonly text: string;
  readonly remedy: string;
  readonly atMs: number;
  readonly calls: readonly ReportedCall[];
}

/** Call sites against kinds of fault. */
export interface CoverageGrid {
  readonly summary: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Times are in milliseconds since the program started. */
export interface TriedProgram {
  readonly ok: boolean;
  readonly failure: string | null;
  /** Why there is neither a pass nor a failure. */
  readonly doubt?: string | null;
  readonly grid?: CoverageGrid | null;
  /** The calls of a race in two columns. */
  readonly race?: readonly string[];
  readonly command: string;
  readonly nodes: number;
  readonly runs: number;
  readonly seed: number | null;
  readonly exitCode: number;
  /** Duration of the run that is shown. */
  readonly lastedMs: number;
  readonly calls: number;
  readonly findings: readonly ReportedFinding[];
  readonly faults: readonly FaultPeriod[];
  readonly timeline: Timeline | null;
  /** A script in the command language that repeats the run. */
  readonly script: string;
  readonly repeat: string;
  readonly circumstances: RunMetadata;
}

export function tryPage(tried: TriedProgram): string {
  const { ok, command, nodes, runs, seed, findings, faults, timeline, lastedMs, script, repeat } = tried;
  const marks = findings.map(findingPeriod);
  const over = {
    scale: timeScale(0, Math.max(1, lastedMs)),
    faults,
    findings: marks,
    timeline,
    measurements: null,
  };
  return framed({
    title: command,
    ok,
    ...(tried.doubt == null ? {} : { verdict: 'UNDECIDED' }),
    lead: leadOf(tried),
    facts: `${plainCount(nodes, 'node')} in memory, ${seed === null ? 'no faults' : `run ${runs}, seed ${seed}`}`,
    circumstances: tried.circumstances,
    tiles: tilesOf(tried),
    sections: [
      findingsSection(findings),
      ...searchSections(tried),
      ...timelineSections(over),
      { id: 'script', title: 'Script', body: `<pre>${escapeHtml(script)}</pre>` },
      { id: 'repeat', title: 'How to repeat', body: `<pre>${escapeHtml(repeat)}</pre>` },
    ],
    data: timelineData(over),
  });
}

function searchSections({ race = [], grid = null }: TriedProgram): readonly Section[] {
  const columns = { id: 'race', title: 'The race', body: `<pre>${escapeHtml(race.join('\n'))}</pre>` };
  const sections = race.length === 0 ? [] : [columns];
  if (grid === null) return sections;
  const body = `<p>${escapeHtml(grid.summary)}</p>${table(grid.columns, grid.rows, 'Call sites and their faults')}`;
  return [...sections, { id: 'coverage', title: 'Coverage', body }];
}

const leadOf = ({ ok, failure, doubt }: TriedProgram): string =>
  ok ? 'The program handled these faults correctly.' : `${failure ?? doubt ?? 'The program failed'}.`;

const tilesOf = ({ findings, exitCode, calls, faults, lastedMs }: TriedProgram) => {
  const wrong = findings.filter(({ level }) => level === 'wrong').length;
  return [
    { name: 'went wrong', value: wrong, tone: wrong === 0 ? 'good' : 'bad' },
    { name: 'risks', value: findings.length - wrong },
    { name: 'exit status', value: exitCode, tone: exitCode === 0 ? 'good' : 'bad' },
    { name: 'faults', value: faults.length },
    { name: 'calls', value: calls },
    { name: 'seconds', value: (lastedMs / 1000).toFixed(1) },
  ] as const;
};

/** Returns a finding as a bar from its first call to its last. */
const findingPeriod = ({ kind, level, atMs, calls }: ReportedFinding): FaultPeriod => ({
  kind: level,
  line: kind,
  fromMs: atMs,
  toMs: Math.max(atMs, ...calls.map(call => call.atMs)),
});

function findingsSection(findings: readonly ReportedFinding[]): Section {
  const body = findings.length === 0 ? '<p>Nothing was found.</p>' : findings.map(findingHtml).join('');
  return { id: 'findings', title: 'What the program did', body };
}

function findingHtml({ kind, level, text, remedy, calls }: ReportedFinding): string {
  const rows = calls.map(({ atMs, node, connection, command, outcome, told, life }) => [
    `${(atMs / 1000).toFixed(3)} s`,
    `n${node}, connection ${connection}`,
    life.length === 0 ? command : { text: command, lines: life },
    outcome,
    told ?? 'nothing',
  ]);
  const columns = ['at', 'where', 'call', 'outcome', 'reply to the client'];
  const details = rows.length === 0 ? '' : table(columns, rows, 'Calls and what happened to them');
  return `<article class="violation ${level}"><h3>${escapeHtml(kind.replaceAll('-', ' '))}</h3><p>${escapeHtml(text)}.</p><p class="soft">${escapeHtml(remedy)}.</p>${details}</article>`;
}
