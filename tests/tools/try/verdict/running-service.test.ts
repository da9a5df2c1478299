/**
 * Tests the verdicts on services that never fail by themselves. Each service is a function from its fault and its duration to a record.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NotedTimer } from '../../../../tools/try/hook-notes.ts';
import { linesOf } from '../../../../tools/try/schedule.ts';
import { dutiesOf, lapsesIn } from '../../../../tools/try/verdict/duties.ts';
import { FailedRun } from '../../../../tools/try/verdict/failed-calls.ts';
import { Judge } from '../../../../tools/try/verdict/judge.ts';
import type { ObservedRun, RunOn } from '../../../../tools/try/verdict/run.ts';
import { BEGAN_AT_MS, Recording } from './findings/recording.ts';
import { observe, planOf } from './programs.ts';

type Service = (hasFault: boolean, forMs: number) => Recording;

interface Setting {
  readonly faults?: readonly string[];
  /** `exited`: the program exits by itself after its usual time. */
  readonly how?: 'ended' | 'exited';
  /** The program exits with status 0 after this time, if it still runs. */
  readonly exitsAfterMs?: (hasFault: boolean) => number;
  /** What the hook sees at the end of a run. Default: there is no hook. */
  readonly timers?: (hasFault: boolean) => readonly Omit<NotedTimer, 'dueAtMs'>[];
  readonly isPartial?: true;
  /** The hook runs only in a launcher, such as `npm start`, and sees no call. */
  readonly isLaunched?: true;
  readonly hasLongLimit?: boolean;
}

const USUAL_MS = 10_000;
const LIMIT_MS = 120_000;
const NEVER = Number.POSITIVE_INFINITY;
const LOADING = 'cause loading at next brpop';
const ORIGIN = { process: '1', id: '1', after: [], joinsBatch: false };

/** Returns the verdict with its findings, and the seconds of all runs after the first. */
function judged(service: Service, setting: Setting = {}) {
  const {
    faults = [LOADING],
    how = 'ended',
    timers,
    isPartial,
    isLaunched,
    exitsAfterMs,
    hasLongLimit = false,
  } = setting;
  const runFor = (lines: readonly string[], elapsedMs: number): ObservedRun => {
    const run = observe(() => [service(lines.length > 0, elapsedMs), { how, elapsedMs }], lines);
    if (timers === undefined) return run;
    const atMs = BEGAN_AT_MS + elapsedMs;
    const noted = timers(lines.length > 0).map(timer => ({ ...timer, dueAtMs: atMs + 1 }));
    const events = run.events.map(event => (event.kind === 'call' ? { ...event, origin: ORIGIN } : event));
    return {
      ...run,
      ...(isLaunched ? {} : { events }),
      timerNotes: [{ process: '1', atMs, timers: noted, ...(isPartial && { isPartial }) }],
    };
  };
  const execute = (lines: readonly string[], runOn?: RunOn): ObservedRun => {
    const limitMs = USUAL_MS + (runOn === undefined ? 0 : (runOn.forMs ?? LIMIT_MS));
    for (let ms = USUAL_MS; ; ms += 1000) {
      const exitMs = exitsAfterMs?.(lines.length > 0) ?? NEVER;
      const run = runFor(lines, Math.min(ms, limitMs, exitMs));
      if (ms >= exitMs) return { ...run, end: { ...run.end, how: 'exited' } };
      if (ms >= limitMs || runOn?.until(run) === true) return run;
    }
  };
  const judge = new Judge({ accepted: [], isStrict: false, hasLongLimit });
  judge.addBaseline(execute([]));
  const runs = judge.search(planOf(faults));
  const seconds: number[] = [];
  for (let next = runs.next(); !next.done;) {
    const { schedule, runOn } = next.value;
    const run = execute(schedule === 'script' ? [] : linesOf(schedule), runOn);
    seconds.push(run.end.elapsedMs / 1000);
    next = runs.next(run);
  }
  const { verdict, findings } = judge.verdict();
  const kinds = findings.flatMap(({ rule, finding }) =>
    ['never-recovered', 'inconclusive'].includes(rule) ? finding.kind : [],
  );
  return { verdict: [verdict, ...kinds].join(' '), seconds };
}

/** Blocks for 2 s at a time. Its second call gets the fault. It makes no call after `deadlineMs`. */
const worker =
  (backOffMs: number, deadlineMs = NEVER): Service =>
  (hasFault, forMs) => {
    const recording = new Recording().opened(0, 1);
    for (let [atMs, count] = [0, 1]; atMs < Math.min(forMs, deadlineMs); count++) {
      const line = count % 2 === 0 ? 'brpop high low 2' : 'brpop low high 2';
      const isStruck = hasFault && count === 2;
      if (isStruck) recording.call(atMs, line, { outcome: 'refused', told: '(error) LOADING', fault: 7 });
      else recording.call(atMs, line, { told: atMs + 2000 > forMs ? null : '(nil)', tookMs: 2000 });
      atMs += isStruck ? backOffMs : 2001;
    }
    return recording;
  };

test('a worker that stays silent for a whole time limit fails if a hook sees its long waits', () => {
  assert.equal(judged(worker(NEVER), { timers: () => [], isPartial: true }), {
    verdict: 'fail worker-stopped',
    seconds: [10, 10, 130, 130],
  });
});

test('without a hook, a silent worker fails only under a long limit of the user', () => {
  assert.is(judged(worker(600_000)).verdict, 'undecided worker-stopped');
  assert.is(judged(worker(NEVER), { hasLongLimit: true }).verdict, 'fail worker-stopped');
});

test('the timers of a launcher say nothing about a worker without a hook', () => {
  assert.is(
    judged(worker(600_000), { timers: () => [], isLaunched: true }).verdict,
    'undecided worker-stopped',
  );
});

test('a worker without any timer needs no long wait', () => {
  assert.equal(judged(worker(NEVER), { timers: () => [] }), {
    verdict: 'fail worker-stopped',
    seconds: [10, 10, 13, 13],
  });
});

test('a worker that recovers within the run costs no further run', () => {
  assert.equal(judged(worker(1500)), { verdict: 'pass', seconds: [10] });
});

test('a worker that backs off for longer than the run passes, and the judge waits for it only once', () => {
  assert.equal(judged(worker(60_000), { faults: [LOADING, LOADING] }), {
    verdict: 'pass',
    seconds: [10, 10, 63, 10],
  });
});

test('a back-off beyond the time limit is undecided if the hook sees its timer', () => {
  const heartbeat = { ms: 100_000, isOwn: true };
  const backOff = (hasFault: boolean) => [heartbeat, ...(hasFault ? [{ ms: 600_000, isOwn: true }] : [])];
  assert.is(judged(worker(600_000), { timers: backOff }).verdict, 'undecided worker-stopped');
  assert.is(judged(worker(NEVER), { timers: () => [heartbeat] }).verdict, 'fail worker-stopped');
});

test('a worker that has finished its work passes, also if it finishes only after the usual run', () => {
  assert.equal(judged(worker(NEVER, 5000)), { verdict: 'pass', seconds: [10] });
  assert.is(judged(worker(30_000, 20_000)).verdict, 'pass');
});

test('a service must not exit with status 0 after a fault, unless it exits without faults too', () => {
  const afterFault = (hasFault: boolean): number => (hasFault ? 3000 : NEVER);
  assert.is(judged(worker(NEVER), { exitsAfterMs: afterFault }).verdict, 'fail worker-stopped');
  const atDeadline = (hasFault: boolean): number => (hasFault ? 32_000 : 20_000);
  assert.is(judged(worker(30_000, 20_000), { exitsAfterMs: atDeadline }).verdict, 'pass');
});

test('a call that still waits at the end has not failed, also after a dropped command', () => {
  const waiting = { outcome: 'not-executed', told: null } as const;
  const resent: Service = hasFault => {
    const recording = new Recording().opened(0, 1).call(1, 'brpop jobs 0', waiting);
    return hasFault
      ? recording
          .closed(1, 1)
          .opened(50, 2)
          .call(60, 'brpop jobs 0', { ...waiting, connection: 2 })
      : recording;
  };
  assert.equal(judged(resent, { faults: ['break before command of next brpop'] }), {
    verdict: 'pass',
    seconds: [10],
  });
});

test('a fault that never ends accuses nobody', () => {
  assert.equal(judged(worker(NEVER), { faults: ['error LOADING of brpop'] }), {
    verdict: 'pass',
    seconds: [10],
  });
});

test('a worker that exits by itself fails only if none of its timers may restart it', () => {
  const verdictWith = (timers?: Setting['timers']): string =>
    judged(worker(NEVER), { how: 'exited', ...(timers && { timers }) }).verdict;
  assert.is(verdictWith(), 'undecided worker-stopped');
  assert.is(
    judged(worker(NEVER), { how: 'exited', timers: () => [], isPartial: true }).verdict,
    'undecided worker-stopped',
  );
  assert.is(
    verdictWith(hasFault => (hasFault ? [{ ms: 15_000, isOwn: false }] : [])),
    'undecided worker-stopped',
  );
  assert.is(
    verdictWith(() => [{ ms: 30_000, isOwn: true }]),
    'undecided worker-stopped',
  );
  assert.is(
    verdictWith(() => [
      { ms: 30_000, isOwn: false },
      { ms: 500, isOwn: true },
    ]),
    'fail worker-stopped',
  );
});

test('the usual NOSCRIPT of a first use is not the call that has stopped a worker', () => {
  const waiting = { outcome: 'not-executed', told: null } as const;
  const started = () =>
    new Recording()
      .opened(0, 1)
      .call(1, 'evalsha abc 0', { outcome: 'refused', told: '(error) NOSCRIPT No matching script' })
      .call(5, 'brpop jobs 0', waiting);
  const runOf = (recording: Recording) =>
    observe(() => [recording, { how: 'ended', elapsedMs: USUAL_MS }], []);
  const run = runOf(started().closed(6, 1));
  const [lapse] = lapsesIn(new FailedRun(run, []), dutiesOf([runOf(started())]));
  assert.is(lapse?.failedCall?.call.args[0], 'brpop');
});

const subscriber =
  (again: string | null): Service =>
  hasFault => {
    const recording = new Recording().opened(0, 1).call(1, 'subscribe news').call(2, 'subscribe alerts');
    if (hasFault) recording.closed(500, 1).opened(600, 2);
    return hasFault && again !== null ? recording.call(700, again, { connection: 2 }) : recording;
  };

test('a subscriber must subscribe to each of its channels again, in any order', () => {
  const verdicts = [null, 'subscribe news', 'subscribe alerts news'].map(
    again =>
      judged(subscriber(again), { faults: ['cause break-others at next get'], hasLongLimit: true }).verdict,
  );
  assert.equal(verdicts, ['fail never-resubscribed', 'fail never-resubscribed', 'pass']);
});

/** Each request runs a script. `reaction` follows each NOSCRIPT. */
const limiter =
  (requests: number, reaction?: string): Service =>
  hasFault => {
    const recording = new Recording().opened(0, 1);
    const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script', fault: 7 } as const;
    for (let atMs = 100; atMs <= 100 * requests; atMs += 100) {
      recording.call(atMs, 'evalsha abc 1 visits', hasFault ? missing : {});
      if (hasFault && reaction !== undefined) recording.call(atMs + 10, reaction);
    }
    return recording;
  };

test('a script that gets NOSCRIPT again fails, unless the program has another way', () => {
  const verdicts = [limiter(3), limiter(1), limiter(3, 'incr visits')].map(
    service => judged(service, { faults: ['cause noscript at next evalsha'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['fail never-reloaded', 'pass', 'pass']);
});

test('a NOSCRIPT after which the program has sent the script does not count', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
  const script = 'return';
  const call = `evalsha ${createHash('sha1').update(script).digest('hex')} 1 visits`;
  // The client loads the script at its first use. After the fault, it makes this many calls, and exits.
  const loadsOnce =
    (calls: number): Service =>
    hasFault => {
      const recording = new Recording()
        .opened(0, 1)
        .call(1, call, missing)
        .call(10, `eval ${script} 1 visits`);
      for (let atMs = 100; atMs <= 100 * calls; atMs += 100)
        recording.call(atMs, call, hasFault ? { ...missing, fault: 7 } : {});
      return recording;
    };
  const verdicts = [loadsOnce(1), loadsOnce(2)].map(
    service => judged(service, { faults: ['cause noscript at 2nd evalsha'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['pass', 'fail never-reloaded']);
});

test('two calls that get NOSCRIPT together count as one', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script', fault: 7 } as const;
  const twoCalls =
    (secondAtMs: number): Service =>
    hasFault => {
      const recording = new Recording().opened(0, 1);
      for (const atMs of [100, secondAtMs])
        recording.call(atMs, 'evalsha abc 1 visits', {
          ...(hasFault && missing),
          tookMs: 0,
        });
      return recording;
    };
  const verdicts = [twoCalls(100), twoCalls(101)].map(
    service => judged(service, { faults: ['cause noscript at next evalsha'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['pass', 'fail never-reloaded']);
});

test('the other way may be a command that the program also sends without faults', () => {
  const withRead =
    (service: Service): Service =>
    (hasFault, forMs) =>
      service(hasFault, forMs).call(500, 'get visits');
  const verdicts = [limiter(3, 'get visits'), limiter(3)].map(
    service =>
      judged(withRead(service), { faults: ['cause noscript at next evalsha'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['pass', 'fail never-reloaded']);
});

test('retries of a missing script do not hide the other way', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script', fault: 7 } as const;
  const retries =
    (hasFallback: boolean): Service =>
    hasFault => {
      const recording = new Recording().opened(0, 1);
      for (const atMs of [100, 200, 300]) {
        recording.call(atMs, 'get visits').call(atMs + 10, 'evalsha abc 1 visits', hasFault ? missing : {});
        if (hasFault) recording.call(atMs + 20, 'evalsha abc 1 visits', missing);
        if (hasFault && hasFallback) recording.call(atMs + 30, 'get visits');
      }
      return recording;
    };
  const verdicts = [retries(true), retries(false)].map(
    service => judged(service, { faults: ['cause noscript at next evalsha'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['pass', 'fail never-reloaded']);
});

test('a retry of the whole request is no other way', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script', fault: 7 } as const;
  const repeats: Service = hasFault => {
    const recording = new Recording().opened(0, 1);
    for (const atMs of hasFault ? [100, 130, 200, 230] : [100, 200])
      recording.call(atMs, 'get visits').call(atMs + 10, 'evalsha abc 1 visits', hasFault ? missing : {});
    return recording;
  };
  const { verdict } = judged(repeats, { faults: ['cause noscript at next evalsha'], how: 'exited' });
  assert.is(verdict, 'fail never-reloaded');
});

test('a program has reconnected, even if another request still gets READONLY on the old connection', () => {
  const refused = { outcome: 'refused', told: '(error) READONLY replica', fault: 7 } as const;
  const writer =
    (secondWritesAtMs: readonly number[]): Service =>
    hasFault => {
      const recording = new Recording().opened(0, 1).call(100, 'set a 1', hasFault ? refused : {});
      const writesAt = (atMs: number): boolean => hasFault && secondWritesAtMs.includes(atMs);
      if (writesAt(120)) recording.opened(110, 2).call(120, 'set c 1', { connection: 2 });
      recording.call(200, 'set b 1', hasFault ? refused : {});
      return writesAt(210) ? recording.call(210, 'set b 1', { connection: 2 }) : recording;
    };
  const verdicts = [writer([120, 210]), writer([120]), writer([])].map(
    service => judged(service, { faults: ['cause readonly at next set'], how: 'exited' }).verdict,
  );
  assert.equal(verdicts, ['pass', 'fail never-reconnected', 'fail never-reconnected']);
});

test.run();
