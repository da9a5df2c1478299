/**
 * Runs every experiment in virtual time, alone and as a series. Naive code then computes the figures of the calls again from the history,
 * and looks for them in the terminal, the JSON, the CSV files and the page.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import { LOCAL_CONFIG } from '../../src/cluster/library/local-config.ts';
import { killLeaderTable } from '../../src/harness/experiment-tables.ts';
import {
  EXPERIMENTS,
  type ExperimentName,
  type ExperimentOptions,
  runExperiment,
} from '../../src/harness/experiments.ts';
import { measureHistoryUntil } from '../../src/harness/load/measure.ts';
import { reportPage } from '../../src/harness/report/page.ts';
import { resultScreen } from '../../src/harness/screen/result-screen.ts';
import type { SeriesLoad } from '../../src/harness/series/cell-run.ts';
import { cellsOf } from '../../src/harness/series/cells.ts';
import { parseParameters } from '../../src/harness/series/parameters.ts';
import { runSeries, type Turn } from '../../src/harness/series/series.ts';
import { seriesCsvFiles, seriesJson, seriesPage } from '../../src/harness/series/series-report.ts';
import { seriesText } from '../../src/harness/series/series-text.ts';
import { summaryJson, summaryText } from '../../src/harness/summary.ts';
import { CONCURRENT } from '../../src/harness/test-kinds.ts';
import { type TestResult, TestRun } from '../../src/harness/test-run.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { runSimulatedCell } from '../../src/sim/cluster/simulated-run.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { casesOf } from '../helpers/long-form.ts';
import { description } from './report/sample-report.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-figures-'));
const historyPath = join(folder, 'history.jsonl');
test.after(() => rmSync(folder, { recursive: true, force: true }));

const CLIENTS = 2;
const DURATIONS_MS = {
  static: 1_000,
  dynamic: 3_000,
  'kill-leader': 8_000,
  'value-size': 1_000,
  'kill-nodes': 3_000,
};
const SETTINGS = { timeoutMs: 200, distribution: 'uniform', faultIntervalMs: 500 } as const;

interface Call {
  readonly op: string;
  readonly phase: string;
  readonly ok: boolean | 'unknown';
  readonly error?: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly ms: number;
}
type Calls = readonly Call[];
type Row = readonly (string | number)[];

const readHistory = (): Calls =>
  readFileSync(historyPath, 'utf8')
    .trim()
    .split('\n')
    .map(line => JSON.parse(line))
    .filter(({ op, phase }) => !op.startsWith('probe/') && !['final', 'marker', 'warm-up'].includes(phase))
    .map(call => {
      const fromMs = call.call_ns / 1e6;
      const toMs = call.return_ns === null ? fromMs + call.waited_ms : call.return_ns / 1e6;
      return { ...call, fromMs, toMs, ms: (call.late_ms ?? 0) + toMs - fromMs };
    });

const ascending = (values: readonly number[]): number[] => values.toSorted((a, b) => a - b);
const having = <Field extends keyof Call>(calls: Calls, field: Field, value: Call[Field]): Calls =>
  calls.filter(call => call[field] === value);
const namesOf = (calls: Calls, field: 'op' | 'phase'): string[] => [
  ...new Set(calls.map(call => call[field])),
];
const writesOf = (calls: Calls): Calls => calls.filter(({ op }) => op !== 'get');
const startOf = (calls: Calls): number => Math.min(...calls.map(({ fromMs }) => fromMs));
const repliesOf = (calls: Calls): number[] => ascending(having(calls, 'ok', true).map(({ toMs }) => toMs));
const tenths = (value: number): number => Math.round(10 * value) / 10;

function speedOf(calls: Calls) {
  const timed = calls.filter(({ ok, error, ms }) => ok === true || error === 'timeout' || ms >= 100);
  const times = ascending(timed.map(({ ms }) => ms));
  return {
    ok: having(calls, 'ok', true).length,
    failed: having(calls, 'ok', false).length,
    unknown: having(calls, 'ok', 'unknown').length,
    timed: times.length,
    p50Ms: times[Math.floor(0.5 * times.length)] ?? 0,
    p99Ms: times[Math.floor(0.99 * times.length)] ?? 0,
    maxMs: times.at(-1) ?? 0,
  };
}

function gapsOf(calls: Calls, fromMs: number, toMs: number): number[] {
  const times = [fromMs, ...repliesOf(calls).filter(ms => ms > fromMs && ms < toMs), toMs];
  return times.slice(1).map((ms, at) => ms - (times[at] ?? 0));
}

function stepsOf(experiment: ExperimentName, calls: Calls): readonly Row[] {
  if (experiment !== 'kill-nodes' && experiment !== 'value-size') return [];
  const phases = namesOf(calls, 'phase');
  const stepMs = DURATIONS_MS[experiment] / phases.length;
  return phases.map(phase => {
    const step = having(calls, 'phase', phase);
    const speed = (part: Calls): Row => {
      const { timed, p50Ms, p99Ms } = speedOf(part);
      const inTime = repliesOf(part).filter(ms => ms <= startOf(step) + stepMs);
      return [
        Math.round((1000 * inTime.length) / stepMs),
        ...[p50Ms, p99Ms].map(ms => (timed === 0 ? '-' : tenths(ms))),
      ];
    };
    const value = Number.parseInt(phase, 10);
    return experiment === 'kill-nodes'
      ? [value, ...speed(step), speedOf(step).failed, speedOf(step).unknown]
      : [value, ...speed(having(step, 'op', 'put')), ...speed(having(step, 'op', 'get'))];
  });
}

const asNumbers = (rows: readonly Row[]): readonly Row[] =>
  rows.map(row => row.map(cell => (cell === '-' ? 0 : cell)));

/** The history does not say who was elected, or when. */
function roundsOf(calls: Calls, { faults, table, measurements }: TestResult): readonly Row[] {
  const starts = faults.map(({ fromMs }) => Math.max(...repliesOf(calls).filter(ms => ms <= fromMs)));
  assert.ok(starts.length >= 3);
  return starts.map((fromMs, at) => [
    ...(table?.rows[at]?.slice(0, -1) ?? []),
    tenths(Math.max(...gapsOf(calls, fromMs, starts[at + 1] ?? measurements.toMs))),
  ]);
}

/** Looks for the words in a row. A number may be rounded to the digits that are shown. */
function assertShows(text: string, ...row: Row): void {
  const words = text
    .replace(/<[^>]*>/g, ' ')
    .replace(/[,()≥%]/g, '')
    .split(/\s+/);
  const wanted = row.flatMap((part): Row => (typeof part === 'string' ? part.split(' ') : [part]));
  const fits = (part: string | number, word = '?'): boolean =>
    typeof part === 'string'
      ? word === part
      : Math.abs(Number(word) - part) <= 0.501 / 10 ** (word.split('.')[1]?.length ?? 0);
  const isShown = words.some((_, start) => wanted.every((part, at) => fits(part, words[start + at])));
  assert.ok(isShown, `${row.join(' ')} is missing in\n${text.slice(0, 3_000)}`);
}

interface Variant extends Partial<ExperimentOptions> {
  readonly fault?: string;
}

function runAlone(experiment: ExperimentName, { fault, ...options }: Variant = {}): Promise<TestResult> {
  writeFileSync(historyPath, '');
  const plan = faultlessPlan({
    seed: 1,
    nodes: 3,
    config: LOCAL_CONFIG,
    syncMs: 5,
    workload: { clients: 0 },
  });
  return withSimulatedCluster({ plan }, async ({ underTest }) => {
    await underTest.controls.execute('wait until converged within 30s');
    if (fault !== undefined) await underTest.controls.execute(fault);
    const run = new TestRun(underTest, {
      ...SETTINGS,
      clients: CLIENTS,
      seed: 1,
      historyPath,
      valueBytes: 16,
      signal: new AbortController().signal,
      cleanUp: false,
      check: { isInThisThread: true },
    });
    run.probes.maxConversations = 1;
    return runExperiment(experiment, run, {
      durationMs: DURATIONS_MS[experiment],
      readShare: 0.65,
      workloads: ['register'],
      rate: 50,
      kill: 2,
      allMove: true,
      ...options,
    });
  });
}

const outputsOf = (result: TestResult) => ({
  text: summaryText(description, result),
  screen: resultScreen(description, result, [], { columns: 100, rows: 60 }).join('\n'),
  page: reportPage(description, result),
  json: JSON.parse(JSON.stringify(summaryJson(description, result))),
});

function assertTotals(calls: Calls, { text, screen, page, json }: ReturnType<typeof outputsOf>): void {
  const { measurements } = json;
  const { ok, failed, unknown, ...latency } = speedOf(calls);
  const [reads, writes] = [speedOf(having(calls, 'op', 'get')), speedOf(writesOf(calls))];
  const seconds = (measurements.toMs - startOf(calls)) / 1000;
  const gapMs = Math.max(...gapsOf(calls, startOf(calls), measurements.toMs));
  assert.deepEqual(measurements, {
    ...measurements,
    operations: calls.length,
    ok,
    failed,
    unknown,
    latency,
    reads,
    writes,
  });
  assert.equal(json.longestGapMs, gapMs);
  assertShows(text, 'Operations', calls.length, 'in', seconds, 's', ok / seconds, 'acknowledged');
  assertShows(text, 'Longest gap', gapMs);
  assertShows(text, 'Reads compared', `${reads.ok}:`);
  assertShows(screen, ok, 'acknowledged', failed, 'refused', unknown, 'with unknown');
  assertShows(screen, reads.ok / seconds, 'reads/s median', reads.p50Ms);
  assertShows(screen, writes.ok / seconds, 'writes/s median', writes.p50Ms);
  assertShows(screen, 'Longest stall', gapMs);
  assertShows(
    page,
    calls.length,
    'operations',
    ok / seconds,
    'acknowledged per second',
    gapMs,
    'ms longest gap',
  );
  assertShows(page, unknown, unknown === 1 ? 'unknown outcome' : 'unknown outcomes');
}

function assertParts(calls: Calls, { text, page, json }: ReturnType<typeof outputsOf>): void {
  const { byOperation, windows, windowMs, errors } = json.measurements;
  for (const [at, op] of namesOf(calls, 'op').sort().entries()) {
    const speed = speedOf(having(calls, 'op', op));
    const times = [speed.p50Ms, speed.p99Ms, speed.maxMs];
    assert.deepEqual(byOperation[at], { op, ...speed });
    assertShows(text, op, speed.timed, ...times);
    assertShows(page, op, op === 'get' ? 'read' : 'write', speed.ok, speed.failed, speed.unknown, ...times);
  }
  for (const [at, phase] of namesOf(calls, 'phase').entries()) {
    const all = having(calls, 'phase', phase);
    const counts = [writesOf(all), having(all, 'op', 'get')].flatMap(part => [part.length, speedOf(part).ok]);
    const row = [phase, ...counts, speedOf(all).failed, speedOf(all).unknown];
    assert.deepEqual(Object.values(json.phases[at]), row);
    for (const output of [text, page]) assertShows(output, ...row);
  }
  for (const error of new Set(calls.flatMap(call => call.error ?? []))) {
    assert.equal(errors[error], having(calls, 'error', error).length);
    assertShows(page, error, errors[error]);
  }
  const windowOf = ({ ok, fromMs, toMs }: Call): number =>
    Math.floor((ok === 'unknown' ? fromMs : toMs) / windowMs);
  for (const at of new Set(calls.map(windowOf)))
    assert.deepEqual(windows[at], speedOf(calls.filter(call => windowOf(call) === at)));
}

for (const experiment of EXPERIMENTS)
  test(`the figures of ${experiment} equal its history`, async () => {
    const result = await runAlone(experiment);
    const calls = readHistory();
    const outputs = outputsOf(result);
    assertTotals(calls, outputs);
    assertParts(calls, outputs);
    const rows = experiment === 'kill-leader' ? roundsOf(calls, result) : stepsOf(experiment, calls);
    assert.deepEqual(outputs.json.table?.rows ?? [], asNumbers(rows));
    for (const output of [outputs.text, outputs.screen, outputs.page]) assertShows(output, ...rows.flat());
  });

const SPEED_PHASES = ['put', 'get', 'put-then-get', 'register'];

for (const experiment of casesOf(['static', 'dynamic'] as const, 1))
  test(`the headline of concurrent-test ${experiment} equals the speed phases of its history`, async () => {
    const { text, screen, page, json } = outputsOf(
      await runAlone(experiment, { workloads: CONCURRENT.workloads }),
    );
    const all = readHistory();
    const calls = all.filter(({ phase }) => SPEED_PHASES.includes(phase));
    assert.ok(calls.length > 0 && calls.length < all.length);
    const [fromMs, toMs] = [startOf(calls), Math.max(...calls.map(call => call.toMs))];
    const seconds = (toMs - fromMs) / 1000;
    const [reads, writes] = [speedOf(having(calls, 'op', 'get')), speedOf(writesOf(calls))];
    const byOperation = namesOf(calls, 'op')
      .sort()
      .map(op => ({ op, ...speedOf(having(calls, 'op', op)) }));
    assert.deepEqual(json.measurements.speed, {
      phases: SPEED_PHASES,
      fromMs,
      toMs,
      reads,
      writes,
      byOperation,
    });
    assertShows(screen, reads.ok / seconds, 'reads/s median', reads.p50Ms);
    assertShows(screen, writes.ok / seconds, 'writes/s median', writes.p50Ms);
    for (const output of [text, page])
      assertShows(output, speedOf(calls).ok / seconds, 'acknowledged per second');
    for (const { op, timed, p50Ms, p99Ms, maxMs } of byOperation)
      assertShows(text, op, timed, p50Ms, p99Ms, maxMs);
    assertShows(text, 'Operations', all.length);
    assertShows(screen, speedOf(all).ok, 'acknowledged');
    assertShows(screen, 'Longest stall', Math.max(...gapsOf(all, fromMs, json.measurements.toMs)));
  });

test('a round of kill-leader does not count the time before the first call', async () => {
  const call = { op: 'get', key: 'a', ok: true, phase: 'mixed', call_ns: 800e6, return_ns: 1_100e6 };
  writeFileSync(historyPath, `${JSON.stringify(call)}\n`);
  const measured = await measureHistoryUntil(new AbortController().signal, historyPath, 1_200, {});
  const kill = { node: 0, atMs: 700, election: { leader: 1, elapsedMs: 200 } };
  assert.deepEqual(killLeaderTable([kill], measured).rows, [[1, 0, 1, 200, 300]]);
});

test('a step without calls shows no latency, and has only numbers in JSON', async () => {
  const { text, json } = outputsOf(await runAlone('value-size', { rate: 1 }));
  assertShows(text, 0, '- -');
  assert.ok(json.table.rows.flat().every(Number.isFinite));
});

test('a test that timeouts have used up names --timeout and --seconds', async () => {
  const { isUndecided, reasons } = await runAlone('static', { fault: 'partition 0 | 1 | 2' });
  assert.ok(isUndecided);
  assert.match(reasons.join(), /calls timed out.*--timeout.*--seconds/);
});

async function runAsSeries(experiment: ExperimentName, maxCalls: number | null = null) {
  const parameters = parseParameters(['delay=10']);
  const cells = cellsOf(
    parameters,
    {},
    { nodes: 3, clients: CLIENTS, readShare: 0.65, valueBytes: 16, config: LOCAL_CONFIG },
  );
  const load: SeriesLoad = {
    ...SETTINGS,
    experiment,
    durationMs: DURATIONS_MS[experiment],
    warmUpMs: 10,
    maxCalls,
    workloads: ['register'],
    rate: null,
    kill: null,
  };
  writeFileSync(historyPath, '');
  const run = ({ cell: { settings }, seed }: Turn) => runSimulatedCell({ settings, load, seed, historyPath });
  const result = await runSeries(
    { parameters, cells, load, repeats: 1, seed: 1 },
    { parallel: 1, run },
    new AbortController().signal,
  );
  const about = { ...description, model: null };
  const [cell] = JSON.parse(JSON.stringify(seriesJson(about, result))).cells;
  return {
    outputs: [seriesText(about, result, 200), seriesPage(about, result)],
    csv: (name: string): string => seriesCsvFiles(result).get(name)?.replaceAll(',', ' ') ?? '',
    cell,
    run: cell.runs[0],
  };
}

/** The median, the minimum and the maximum of a single run. */
const thrice = (row: Row): Row => row.flatMap(value => [value, value, value]);

/** A call may take 100 ms longer than the delays of its two or four messages. */
const DEADLINES_MS = [150, 100];

for (const experiment of EXPERIMENTS)
  test(`the figures of a series of ${experiment} equal its history`, async () => {
    const { outputs, csv, run } = await runAsSeries(experiment);
    const calls = readHistory();
    const endMs = startOf(calls) + 1000 * run.seconds;
    const { p50Ms, p99Ms, failed, unknown } = speedOf(calls);
    const row = [
      repliesOf(calls).filter(ms => ms <= endMs).length / run.seconds,
      p50Ms,
      p99Ms,
      failed + unknown,
    ];
    assert.deepEqual([run.calls, run.throughput, run.p50Ms, run.p99Ms, run.errors], [calls.length, ...row]);
    const gaps = gapsOf(calls, startOf(calls), endMs);
    const [least = 0, most = 0] = DEADLINES_MS.map(limit =>
      gaps.filter(ms => ms >= limit).reduce((sum, ms) => sum + ms, 0),
    );
    const downMs = 1000 * run.seconds * run.unavailableShare;
    assert.ok(least - 1 <= downMs && downMs <= most + 1, `${least} ≤ ${downMs} ≤ ${most}`);
    assert.ok(Math.abs(run.longestOutageMs - (downMs === 0 ? 0 : Math.max(...gaps))) < 1);
    const steps = stepsOf(experiment, calls);
    assert.deepEqual(run.table?.rows ?? [], asNumbers(steps));
    for (const output of outputs) {
      assertShows(output, 'PASS', ...row, run.elections);
      assertShows(output, run.seconds, 100 * run.unavailableShare, run.messagesPerWrite, run.longestOutageMs);
      assertShows(output, ...steps.flat());
    }
    assertShows(csv('series.csv'), 'PASS', 1, ...thrice([...row, run.elections]));
    assertShows(
      csv('series.csv'),
      ...thrice([run.unavailableShare, run.messagesPerWrite, run.longestOutageMs]),
    );
    for (const [step = '', ...figures] of steps) assertShows(csv('steps.csv'), step, ...thrice(figures));
  });

test('a run that is shorter than an election timeout shows its length, but no errors, elections or outages', async () => {
  const { outputs, csv, cell, run } = await runAsSeries('static', 12);
  assert.ok(run.isTooShort);
  for (const figure of ['errors', 'elections', 'unavailableShare', 'longestOutageMs'])
    assert.deepEqual(
      [run[figure], cell[figure]],
      [0, { median: 0, min: 0, max: 0 }],
      'JSON keeps its numbers',
    );
  assertShows(csv('series.csv'), ...thrice([run.p99Ms, 0, 0, 0, run.messagesPerWrite, 0]));
  assertShows(csv('series.csv'), ...thrice([run.seconds]), 1);
  for (const output of outputs) {
    assertShows(output, run.seconds, '-', run.messagesPerWrite, '-');
    assertShows(output, '1 of 1 run ended too soon');
  }
});

test.run();
