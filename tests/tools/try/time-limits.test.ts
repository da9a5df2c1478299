/**
 * Tests the time limits of the runs of `raftkv try`, and what it prints about a slow run.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseScript } from '../../../src/cluster/chaos/script/script.ts';
import { startCluster } from '../../../src/cluster/library/start-cluster.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import type { ProgramEnd } from '../../../tools/try/program.ts';
import { scheduleOf } from '../../../tools/try/schedule.ts';
import { ProgramRunner } from '../../../tools/try/session/program-runner.ts';
import { RunProgress } from '../../../tools/try/session/run-progress.ts';
import { TimeLimits } from '../../../tools/try/time-limits.ts';
import { needsPosix } from '../../helpers/needs-posix.ts';

const test = suite('time limits of try');
const programTest = needsPosix(test, 'try needs process groups');
const LOST_REPLY = parseScript('clients break before reply of next lpop');

function limitsAfter(elapsedMs: number, givenS?: number, how: ProgramEnd['how'] = 'exited'): TimeLimits {
  const limits = new TimeLimits(givenS);
  limits.noteBaseline({ end: { how, elapsedMs, exitCode: 0, output: '' } });
  return limits;
}

/** A run that began at 0, made its last call at this time, and was stopped after two minutes. */
const hungAfter = (atMs: number, elapsedMs = 120_000) => ({
  beganAtMs: 0,
  end: { how: 'limit', exitCode: 143, elapsedMs, output: '' } as const,
  events: [
    { kind: 'call', atMs },
    { kind: 'closed', atMs: 120_000 },
  ] as unknown as RecordedEvent[],
});

test('a fast program gets two minutes to recover, and a slow one three times its own time', () => {
  assert.is(limitsAfter(300).limitMs(LOST_REPLY), 120_000);
  assert.is(limitsAfter(99_900).limitMs(LOST_REPLY), 300_000);
  assert.is(limitsAfter(120_000, undefined, 'limit').limitMs(LOST_REPLY), 120_000);
});

test('the first run may take half an hour, so that a long suite is no failure', () => {
  assert.is(new TimeLimits(undefined).baselineLimitMs, 30 * 60_000);
  assert.is(limitsAfter(600_000).baselineLimitMs, 30 * 60_000);
  assert.is(limitsAfter(300).baselineLimitMs, 120_000);
});

test('the repeat of a hang is short, unless the program still sent calls or the faults make it wait', () => {
  assert.is(limitsAfter(300).limitMs(LOST_REPLY, hungAfter(400)), 10_000);
  assert.is(limitsAfter(4_000).limitMs(LOST_REPLY, hungAfter(20_000)), 40_000);
  assert.is(limitsAfter(30_000).limitMs(LOST_REPLY, hungAfter(400)), 120_000);
  assert.is(limitsAfter(300).limitMs(LOST_REPLY, hungAfter(90_000)), 70_000);
  assert.is(limitsAfter(300).limitMs(LOST_REPLY, hungAfter(9_000, 10_000)), 70_000, 'after a short limit');
  const held = parseScript('clients hold next set until get within 10s\nclients delay 500ms of next get');
  assert.is(limitsAfter(300).limitMs(held, hungAfter(400)), 20_500);
});

test('a limit that the user has set holds for every run', () => {
  assert.is(limitsAfter(20_000, 30).limitMs(LOST_REPLY), 30_000);
  assert.is(limitsAfter(300, 300).limitMs(LOST_REPLY, hungAfter(400)), 300_000);
});

test('a run is postponed after ten seconds and the waits of its faults, if that saves most of its limit', () => {
  const held = parseScript('clients hold next set until get within 2s');
  assert.is(limitsAfter(300).postponeMs(LOST_REPLY, 120_000), 10_000);
  assert.is(limitsAfter(300).postponeMs(held, 70_000), 12_000);
  assert.is(limitsAfter(5_000).postponeMs(LOST_REPLY, 120_000), 20_000);
  assert.is(limitsAfter(300).postponeMs(LOST_REPLY, 29_000), null);
  assert.is(limitsAfter(20_000).postponeMs(LOST_REPLY, 120_000), null);
});

programTest('a postponed run runs again, unless it has had its whole limit', async () => {
  await using cluster = await startCluster({ nodes: 1, threads: 'one' });
  let [printed, limitMs] = ['', 120_000];
  const progress = new RunProgress({ write: (text: string) => (printed += text) } as never);
  const limits = Object.assign(new TimeLimits(undefined), { postponeMs: () => 50, limitMs: () => limitMs });
  const runner = new ProgramRunner({
    words: [process.execPath, '-e', 'setTimeout(() => {}, 100_000)'],
    flags: { env: {}, sourceLines: false },
    environment: {
      cluster,
      nodes: (await cluster.status()).nodes,
      access: {},
      script: null,
      execute: line => cluster.execute(line),
    },
    limits,
    signal: new AbortController().signal,
    onSlow: run => progress.tellSlowRun(run, 300),
  });
  const schedule = scheduleOf(['clients break before reply of next lpop']);
  const request = { purpose: 'search', schedule, seed: 1 } as const;
  const postponed = await runner.run({ ...request, mayPostpone: true });
  assert.is(postponed.isPostponed, true);
  assert.match(printed, /fault: clients break .*\n.*\n.* repeats this run later and waits up to 120 s/);
  limitMs = 1;
  const same = await runner.run({ ...request, postponed });
  assert.equal([same.end === postponed.end, same.isPostponed], [true, undefined]);
  limitMs = Math.ceil(postponed.end.elapsedMs) + 1;
  const again = await runner.run({ ...request, postponed });
  assert.equal([again.end === postponed.end, again.end.how, again.isPostponed], [false, 'limit', undefined]);
});

/** Every run is slow at once. */
class Impatient extends TimeLimits {
  override get slowMs(): number {
    return 1;
  }
}

programTest('a slow run goes on, and the user learns its fault and its limit', async () => {
  await using cluster = await startCluster({ nodes: 1, threads: 'one' });
  const stop = new AbortController();
  let printed = '';
  const progress = new RunProgress({ write: (text: string) => (printed += text) } as never);
  const limits = new Impatient(undefined);
  const trial = await new ProgramRunner({
    words: [process.execPath, '-e', 'setTimeout(() => {}, 100_000)'],
    flags: { env: {}, sourceLines: false },
    environment: {
      cluster,
      nodes: (await cluster.status()).nodes,
      access: {},
      script: null,
      execute: line => cluster.execute(line),
    },
    limits,
    signal: stop.signal,
    onSlow: run => {
      progress.tellSlowRun(run, 300);
      stop.abort('SIGTERM');
    },
  }).run({ purpose: 'search', schedule: scheduleOf(['clients break before reply of next lpop']), seed: 1 });
  assert.is(trial.end.how, 'called-off');
  assert.match(
    printed,
    /takes 0\.3 s\n {2}fault: clients break before reply of next lpop\n.*no command\n.* up to 120 s/,
  );
});

test.run();
