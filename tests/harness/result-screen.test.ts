/** Tests the screen of a result with more content than a short run has, and the numbers of its timeline. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FAULT_KINDS } from '../../src/contract/faults/fault-kinds.ts';
import { GUARANTEE_NAMES } from '../../src/harness/guarantees/guarantees.ts';
import { judgeHistory } from '../../src/harness/judge.ts';
import { resultScreen } from '../../src/harness/screen/result-screen.ts';
import { throughputChart } from '../../src/harness/screen/throughput-chart.ts';
import type { TestResult } from '../../src/harness/test-run.ts';
import { description, result } from './report/sample-report.ts';

/** A terminal of 80×24 also shows the command, a note and the prompt. */
const SIZE = { columns: 80, rows: 21 };
const times = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));
const windowOf = (ok: number) => ({ ok, failed: 0, unknown: 0, p50Ms: 1, p99Ms: 1 });

const passed: TestResult = {
  ...result,
  ...{ ok: true, reasons: [], lost: [], checkedWrites: 120, skipped: {}, table: null },
  check: { ...result.check, verdict: 'linearizable', violations: [] },
  guarantees: GUARANTEE_NAMES.map((guarantee, at) =>
    at < 17
      ? { guarantee, status: 'held', evidence: 1 }
      : { guarantee, status: 'not-tested', reason: 'no case' },
  ),
  measurements: {
    ...result.measurements,
    ...{ ok: 1_234_567, failed: 12_345, unknown: 1_234, toMs: 60_000, windows: times(60, windowOf) },
    errors: { timeout: 1_234, CLUSTERDOWN: 1_000 },
    errorTexts: { CLUSTERDOWN: `CLUSTERDOWN \x1b[2J${'no leader '.repeat(15)}` },
  },
  faults: times(90, at => ({
    kind: FAULT_KINDS[at % FAULT_KINDS.length] ?? '',
    ...{ line: '', fromMs: 660 * at, toMs: 660 * at + 400 },
  })),
};

test('a pass fits the screen and has at most 70 words below the timeline, whatever its faults, errors and table', () => {
  const table = { title: 'Leader killed', columns: ['round', 'gap ms'], rows: times(30, at => [at, 250]) };
  const ofKills = { ...passed, table, faults: result.faults };
  const long = { ...description, store: '10 nodes of its own, in memory', clients: 100, seed: 2 ** 32 - 1 };
  const figures = { ok: 123_456, failed: 0, unknown: 0, timed: 1, p50Ms: 1.25, p99Ms: 1_234, maxMs: 0 };
  const speed = { phases: [], fromMs: 0, toMs: 10_000, reads: figures, writes: figures, byOperation: [] };
  const early = (['error', 'no-reply', 'fault', 'stopped'] as const).map(kind => ({
    kind,
    commands: ['HSET'],
    count: 1_000,
  }));
  const withPhases = {
    ...passed,
    measurements: { ...passed.measurements, speed },
    conversations: {
      played: 9_000,
      complete: 5_000,
      early,
      skipped: [],
      phase: { fromMs: 60_000, toMs: 80_000 },
    },
  };
  assert.match(
    resultScreen(long, withPhases, [], SIZE).join('\n'),
    /^Speed +12,346 reads\/s \(median 1.3 ms\), 12,346 writes\/s/m,
  );
  const broken = { ...withPhases, startingFaults: times(90, at => `drop ${at}→0 0.2`) };
  for (const each of [passed, ofKills, withPhases, broken]) {
    const lines = resultScreen(long, each, [['Report', 'report/report.html']], SIZE);
    const text = lines.join('\n');
    assert.ok(lines.length <= SIZE.rows && lines.every(line => line.length <= SIZE.columns), text);
    const below = lines.slice(lines.findIndex(line => line.includes('└')) + 1).join('\n');
    assert.ok(below.trim().split(/\s+/).length <= 70, below);
    assert.match(
      below,
      /^Writes lost +none.*\nLinearizable +yes.*\nGuarantees +15 more held; 2 not tested \(--details says why\)/m,
    );
    assert.not.match(text, /conversations|probes|unpredictable/);
    assert.not.match(text, '\x1b');
  }
});

test('an answer says yes only with evidence, and a failure names each broken guarantee and reason', () => {
  const textOf = (change: Partial<TestResult>): string =>
    resultScreen(description, { ...passed, ...change }, [], SIZE).join('\n');
  const untested = GUARANTEE_NAMES.map(
    guarantee => ({ guarantee, status: 'not-tested', reason: 'no case' }) as const,
  );
  assert.match(
    textOf({ guarantees: untested }),
    /Writes lost +not tested: no case\nLinearizable +not tested/,
  );
  const check = { ...passed.check, verdict: 'undecided' } as const;
  assert.match(
    textOf({ ok: false, isUndecided: true, reasons: ['too few replies'], check, unreadKeys: ['k'] }),
    /Writes lost +unknown: 1 key.*Linearizable +unknown.*UNDECIDED: too few replies/s,
  );
  assert.match(
    textOf({ ok: false, reasons: result.reasons, check: result.check }),
    /Writes lost +none of 120 checked, but a later write can hide a loss\nLinearizable +NO/,
  );
  const guarantees = GUARANTEE_NAMES.map(
    guarantee => ({ guarantee, status: 'broken', violations: 1, proofs: [] }) as const,
  );
  const failed = textOf({ ok: false, reasons: ['broken'], guarantees });
  assert.match(failed, /Writes lost +YES.*Linearizable +NO.*0 more held, 17 broken/s);
  for (const name of GUARANTEE_NAMES) assert.match(failed, name);
});

test('the screen names the command that tries the other guarantees', () => {
  const { guarantees } = judgeHistory([]);
  const textOf = (title: string): string =>
    resultScreen({ ...description, title }, { ...passed, guarantees }, [], SIZE).join('\n');
  assert.match(textOf('test static'), '17 not tried (raftkv concurrent-test tries them)');
  assert.match(textOf('concurrent-test static'), '17 not tried (--workload all tries them)');
});

test('a failure ends with its shortest proof, and a long proof keeps its rule and its last call', () => {
  const proofOf = (calls: number) => ({
    key: 'k',
    operations: times(calls, () => result.check.violations[0]?.operations ?? []).flat(),
    explanation: [`rule of ${calls}`, ...times(calls, at => `  call ${at + 1}`)].join('\n'),
  });
  const endOf = (...calls: readonly number[]): string =>
    resultScreen(
      description,
      { ...result, check: { ...result.check, violations: calls.map(proofOf) } },
      [],
      SIZE,
    )
      .slice(-SIZE.rows)
      .join('\n');
  assert.match(
    endOf(9, 2, 5),
    /\nFAIL: .*\n\nrule of 2\n {2}call 1\n {2}call 2\n\nagain with: raftkv .* --seed 7$/,
  );
  assert.match(
    endOf(50),
    /^FAIL: .*\n\nrule of 50\n {2}\(35 earlier lines left out\)\n.*call 50\n\nagain with/s,
  );
});

test('the timeline shows an outage above the fault that caused it', () => {
  const load = { fromMs: 0, toMs: 4_000, windowMs: 1_000, windows: [200, 0, 50, 100].map(windowOf) };
  const faults = [{ kind: 'kill', line: 'kill leader', fromMs: 1_000, toMs: 2_000 }];
  assert.equal(throughputChart(load, faults, { margin: 9, columns: 20, barRows: 2 }), [
    '    200 │█████',
    'calls/s │█████     ▄▄▄▄▄█████',
    ' faults │     ━━━━━',
    '        │     kill',
    '        └ 0.0 s ─────── 4.0 s',
  ]);
});

test('the timeline marks the phases, and shows no outage after the load', () => {
  const load = { fromMs: 0, toMs: 3_000, windowMs: 1_000, windows: [80, 80, 40].map(windowOf) };
  const phases = [
    { name: 'one', toMs: 2_000 },
    { name: 'two', toMs: 3_000 },
    { name: 'last', toMs: 5_000 },
  ];
  assert.equal(throughputChart(load, [], { margin: 6, columns: 30, barRows: 1 }, phases), [
    '80/s │████████████▄▄▄▄▄▄············',
    '     └ 0.0 s ─one─┴two──┴last─ 5.0 s',
  ]);
});

test.run();
