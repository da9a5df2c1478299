/**
 * The results page of a run, for submission. One file contains the verdict, speed and faults over time, and all calls, messages and logs.
 *
 * @module
 */
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { plainCount } from '../../../src/base/text/count.ts';
import { type Measurements, measureHistory } from '../../../src/harness/load/measure.ts';
import { inForceMs } from '../../../src/harness/nemesis.ts';
import { timeScale } from '../../../src/harness/report/chart.ts';
import { runMetadataOf } from '../../../src/harness/report/collect-metadata.ts';
import { countTile, framed, type Tile } from '../../../src/harness/report/frame.ts';
import { escapeHtml, grouped, type Section, table } from '../../../src/harness/report/html.ts';
import { timelineData, timelineSections } from '../../../src/harness/report/timeline.ts';
import { measuredText } from '../challenge/limits.ts';
import { isGood, type NodeTestResult, verdictOf } from '../challenge/node-test.ts';
import { isOk } from '../checkers/call.ts';
import { faultText, type RuleViolation } from '../checkers/check-result.ts';
import { clientLanes } from './client-lanes.ts';
import { lamportData, lamportSection } from './lamport.ts';
import type { Run } from './read-run.ts';

const MAX_LOG_LINES = 500;

export interface PageOptions {
  readonly outcome: NodeTestResult;
  readonly run: Run;
  readonly startedAt: Date;
  readonly title: string;
  /** The command that repeats the run. */
  readonly command: string;
  /** A page next to this one that plays the run, or null. */
  readonly replay: string | null;
}

export function programPage({ outcome, run, startedAt, title, command, replay }: PageOptions): string {
  const { test, result, periods, zeroMs } = outcome;
  const measurements = measured(outcome);
  // The reads at the end can take much longer than the load, and would leave little room for it.
  const load = result.calls.filter(({ isFinal }) => !isFinal);
  const endMs = load.reduce((last, { returnNs }) => Math.max(last, returnNs / 1e6 + zeroMs), 1);
  const proofMs = proofMsOf(outcome);
  const scale = timeScale(0, Math.max(endMs, proofMs ?? 0));
  const over = {
    scale,
    faults: periods,
    measurements,
    timeline: null,
    ...(proofMs === null ? {} : { momentMs: proofMs }),
  };
  const lanes = clientLanes(load, zeroMs, periods, scale);
  const { program, nodes, workload, seed } = test;
  return framed({
    title,
    ok: isGood(outcome),
    lead: `${verdictOf(outcome)}${isGood(outcome) ? `: every rule of ${workload} was kept.` : ''}`,
    facts: `${plainCount(nodes, 'node')} of ${program}, seed ${seed}`,
    circumstances: runMetadataOf(startedAt, settingsOf(outcome)),
    tiles: tilesOf(outcome),
    sections: [
      ...verdictSection(outcome),
      ...timelineSections(over),
      { id: 'clients', title: 'Calls of clients', body: lanes },
      { id: 'figures', title: 'Figures', body: figuresHtml(outcome) },
      lamportSection(run, replay),
      { id: 'logs', title: 'Logs of the nodes', body: logsHtml(run) },
      { id: 'repeat', title: 'How to repeat', body: `<pre>${escapeHtml(command)}</pre>` },
    ],
    data: timelineData(over) + lamportData(run, proofMs),
  });
}

/** Returns the moment at which the page opens: the start of the last call of the first proof. Null if there is none. */
function proofMsOf({ result, zeroMs }: NodeTestResult): number | null {
  const [fault] = result.faults;
  const atNs = fault?.atNs ?? fault?.calls.at(-1)?.callNs;
  return atNs === undefined ? null : Math.floor(atNs / 1e6 + zeroMs);
}

/** Calculates the measurements with the code of all other reports, which reads a file. */
function measured({ result, zeroMs, test }: NodeTestResult): Measurements {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-page-'));
  const path = join(folder.path, 'calls.jsonl');
  const names = { ok: true, failed: false, unknown: 'unknown' } as const;
  const lines = result.calls.map(({ f, outcome, isFinal, problem, callNs, returnNs }) =>
    JSON.stringify({
      op: f,
      key: '',
      ok: names[outcome],
      phase: isFinal ? 'final' : 'load',
      ...(problem === null ? {} : { error: problem.slice(0, 80) }),
      call_ns: callNs,
      return_ns: returnNs,
    }),
  );
  writeFileSync(path, lines.join('\n'));
  return measureHistory(path, 1_000 * test.seconds + zeroMs, { offsetMs: zeroMs });
}

const settingsOf = ({ test }: NodeTestResult): Readonly<Record<string, string>> => ({
  workload: test.workload,
  load: `${test.seconds} s, ${test.rate === undefined ? 'as fast as the program replies' : `${test.rate} calls a second`}`,
  latency: `${test.latency.meanMs} ms, ${test.latency.distribution}`,
  faults: test.faults.length === 0 ? 'none' : test.faults.join(', '),
});

function tilesOf({ result, periods, measured, ended }: NodeTestResult): readonly Tile[] {
  const ok = result.calls.filter(isOk).length;
  const broken = result.faults.length + ended.length;
  return [
    { ...countTile(broken, 'broken rule'), tone: broken === 0 ? 'good' : 'bad' },
    ...measured.map(
      ({ name, value, unit, isKept }): Tile => ({
        name,
        value: `${value < 100 ? value.toFixed(1) : Math.round(value)}${unit === '' ? '' : ` ${unit}`}`,
        tone: isKept ? 'good' : 'bad',
      }),
    ),
    countTile(result.calls.length, 'call'),
    { name: 'acknowledged', value: ok },
    { name: 'faults in force', value: `${(inForceMs(periods) / 1_000).toFixed(1)} s` },
  ];
}

const faultHtml = (fault: RuleViolation): string => {
  const [first = '', ...rest] = faultText(fault).split('\n');
  const more = rest.length === 0 ? '' : `<pre>${escapeHtml(rest.join('\n'))}</pre>`;
  return `<article class="violation"><h3>${escapeHtml(first)}</h3>${more}</article>`;
};

function verdictSection(outcome: NodeTestResult): readonly Section[] {
  const { result, ended, undecided, notices, measured: limits } = outcome;
  const parts = [
    ...result.faults.map(faultHtml),
    ...ended.map(
      text => `<article class="violation"><h3>A node exited</h3><pre>${escapeHtml(text)}</pre></article>`,
    ),
    ...(undecided === null || result.faults.length > 0 ? [] : [`<p>${escapeHtml(undecided)}</p>`]),
    ...(limits.length === 0
      ? []
      : [`<ul>${limits.map(limit => `<li>${escapeHtml(measuredText(limit))}</li>`).join('')}</ul>`]),
    ...(notices.length === 0
      ? []
      : [`<h3>Protocol violations and other problems</h3><pre>${escapeHtml(notices.join('\n'))}</pre>`]),
  ];
  return parts.length === 0 ? [] : [{ id: 'verdict', title: 'Verdict', body: parts.join('') }];
}

function figuresHtml({ result }: NodeTestResult): string {
  const rows = result.figures.map(({ name, value, unit }) => [name, grouped(Number(value.toFixed(2))), unit]);
  return table(['figure', 'value', 'unit'], rows, 'Latencies of acknowledged calls');
}

function logsHtml({ logs }: Run): string {
  const nodes = [...new Set(logs.map(({ node }) => node))].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  if (nodes.length === 0) return '<p>The nodes wrote nothing to standard error.</p>';
  return nodes
    .map(node => {
      const lines = logs.filter(log => log.node === node);
      const shown = lines
        .slice(-MAX_LOG_LINES)
        .map(({ atMs, line }) => `${(atMs / 1_000).toFixed(3)} ${line}`);
      const count =
        lines.length > shown.length
          ? `the last ${shown.length} of ${lines.length} lines`
          : plainCount(lines.length, 'line');
      return `<details><summary>${escapeHtml(node)}: ${count}</summary><pre>${escapeHtml(shown.join('\n'))}</pre></details>`;
    })
    .join('');
}
