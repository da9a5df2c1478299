/**
 * Tests the table of verdicts. The judge is pure, so each program here is a function from a schedule to a record.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RecordedCall } from '../../../../src/contract/calls/recorded-call.ts';
import type { HookReport } from '../../../../tools/try/hook-report.ts';
import { linesOf, scheduleOf } from '../../../../tools/try/schedule.ts';
import { type Acceptance, acceptanceOf } from '../../../../tools/try/verdict/acceptance.ts';
import { Judge, type Plan } from '../../../../tools/try/verdict/judge.ts';
import type { RunEnd } from '../../../../tools/try/verdict/run.ts';
import { BEGAN_AT_MS, Recording } from './findings/recording.ts';
import {
  execute,
  FAILED,
  HUNG,
  judged,
  ONE,
  observe,
  type Program,
  planOf,
  type Ran,
  readsClock,
} from './programs.ts';

const accepted = (...texts: readonly string[]): { accepted: Acceptance[] } => ({
  accepted: texts.flatMap(text => acceptanceOf(text) ?? []),
});

/** Sends one command, again on a new connection if it gets no reply. */
function retrying(line: string, told: string, toldAgain: string, before: readonly string[] = []) {
  return (faults: string): Recording => {
    const recording = new Recording();
    for (const [at, earlier] of before.entries()) recording.call(at, earlier, ONE);
    if (!faults.includes(line.split(' ')[0] ?? '')) return recording.call(50, line, { told });
    const isExecuted = faults.includes('before reply');
    return recording
      .lost(50, line, { outcome: isExecuted ? 'done' : 'not-executed' })
      .closed(50, 1)
      .opened(80, 2)
      .call(90, line, { connection: 2, told: isExecuted ? toldAgain : told });
  };
}

const LOST_GET = 'break before reply of next get';
const get = retrying('get price', '"7"', '"7"');
const givingUp: Program = faults =>
  faults === '' ? [get('')] : [new Recording().lost(50, 'get price').closed(50, 1), FAILED];

test('a failed check is a failure if it repeats and a run without faults passes', () => {
  const { verdict, kinds, findings } = judged(
    faults => [get(faults), faults === '' ? {} : FAILED],
    [LOST_GET],
  );
  assert.equal([verdict, kinds, findings[0]?.again], ['fail', ['fail check-failed'], { failed: 2, runs: 2 }]);
});

/** Runs three faults, of which the first is slow. Returns the commands in the order of their runs, and the verdict. */
function withSlowRun(end: Partial<RunEnd>, mayPostpone: (runs: number) => boolean) {
  const order: string[] = [];
  const judge = new Judge({ accepted: [], isStrict: false, mayPostpone: () => mayPostpone(order.length) });
  const program: Program = faults => [get(faults), faults.endsWith('get') ? end : {}];
  judge.addBaseline(observe(program, []));
  const runs = judge.search(planOf(['get', 'set', 'del'].map(name => `break before reply of next ${name}`)));
  for (let next = runs.next(); !next.done;) {
    const { schedule, purpose, seed, mayPostpone } = next.value;
    const lines = schedule === 'script' ? [] : linesOf(schedule);
    if (purpose === 'search') order.push(`${lines[0]?.split(' ').at(-1)} ${seed}`);
    const run = observe(program, lines);
    const isStopped = mayPostpone === true && lines.join().endsWith('get');
    next = runs.next(isStopped ? { ...run, end: { ...run.end, ...HUNG }, isPostponed: true } : run);
  }
  const { verdict, runs: count } = judge.verdict();
  return [order.join(', '), verdict, count];
}

test('a postponed run proves nothing, and gets its verdict after the other runs or when the time gets short', () => {
  assert.equal(
    withSlowRun({}, () => true),
    ['get 1, set 2, del 3, get 1', 'pass', 3],
  );
  assert.equal(
    withSlowRun(HUNG, () => true),
    ['get 1, set 2, del 3, get 1', 'fail', 3],
  );
  assert.equal(
    withSlowRun(HUNG, runs => runs < 2),
    ['get 1, set 2, get 1, del 3', 'fail', 3],
  );
  assert.equal(
    withSlowRun(HUNG, () => false),
    ['get 1, set 2, del 3', 'fail', 3],
  );
});

test('a failure that does not repeat is undecided', () => {
  let runs = 0;
  const { verdict, doubt } = judged(faults => [get(faults), ++runs === 2 ? FAILED : {}], [LOST_GET]);
  assert.equal(
    [verdict, doubt],
    ['undecided', 'the program failed once, but not again with the same faults'],
  );
});

test('the plan learns whether a failure has repeated', () => {
  const isUnsteadyWith = (failures: number): boolean | undefined => {
    const results: (boolean | undefined)[] = [];
    const program: Program = faults => [get(faults), faults !== '' && failures-- > 0 ? FAILED : {}];
    const judge = new Judge({ accepted: [], isStrict: false });
    judge.addBaseline(observe(program, []));
    const report: Plan['report'] = (_attempt, { isUnsteady }) => void results.push(isUnsteady);
    execute(judge.search({ ...planOf([LOST_GET]), report }), program);
    return results[0];
  };
  assert.equal([0, 1, 9].map(isUnsteadyWith), [false, true, false]);
});

test('a failure that repeats only once is undecided, unless the record shows its cause both times', () => {
  const failingTwice = (failure: Recording) => {
    let left = 2;
    return judged(faults => (faults !== '' && left-- > 0 ? [failure, FAILED] : [get(faults)]), [LOST_GET]);
  };
  assert.is(
    failingTwice(get(LOST_GET)).doubt,
    'the program failed several times, but not always with the same faults',
  );
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
  assert.equal(failingTwice(new Recording().call(10, 'evalsha abc 1 k', missing)).kinds, [
    'fail never-reloaded',
  ]);
});

test('a failure is undecided if the program also fails without faults, however late that shows', () => {
  for (const firstBad of [2, 7]) {
    let runs = 0;
    const program: Program = faults => [get(faults), faults !== '' || ++runs * 2 > firstBad ? FAILED : {}];
    const twoSites: Program = faults => {
      const [recording, end] = program(faults);
      return [recording.call(100, 'ttl price', ONE), end ?? {}];
    };
    const { verdict, doubt } = judged(twoSites, [LOST_GET, 'cause break-others at next ttl']);
    assert.equal([verdict, doubt], ['undecided', 'the program also fails without faults']);
  }
});

test('an error that the program passes on is listed and no failure, whatever it prints, except with --strict', () => {
  for (const output of ['', 'ECONNRESET', 'AssertionError: 503 !== 200']) {
    const program: Program = faults => [givingUp(faults)[0], faults === '' ? {} : { ...FAILED, output }];
    const { verdict, kinds } = judged(program, [LOST_GET]);
    assert.equal([verdict, kinds], ['pass', ['passed-on error-passed-on']]);
  }
  assert.equal(judged(givingUp, [LOST_GET], { isStrict: true }).kinds, ['fail error-passed-on']);
});

/** Sends a write without a retry, and then these calls. It fails if `hasFailed` says so. */
function writingOnce(
  hasFailed: (faults: string) => boolean,
  later: (faults: string) => readonly string[] = () => ['get order'],
  earlier: readonly string[] = [],
): Program {
  return faults => {
    const recording = new Recording();
    for (const line of earlier) recording.call(0, line, { told: '(nil)' });
    const isLost = faults.includes('before command');
    if (faults === '') recording.call(10, 'set order paid');
    else recording.lost(10, 'set order paid', { outcome: isLost ? 'not-executed' : 'done' }).closed(10, 1);
    recording.opened(20, 2);
    for (const line of later(faults))
      recording.call(30, line, { connection: 2, told: isLost ? '(nil)' : '"paid"' });
    return [recording, hasFailed(faults) ? FAILED : {}];
  };
}

const LOST_ORDER = ['break before reply of next set', 'break before command of next set'];
const missesWrite = (faults: string): boolean => faults.includes('before command');

test('a program that ignores the error of a write and then misses its data fails, whichever fault comes first', () => {
  for (const fault of LOST_ORDER) {
    const { kinds, findings } = judged(writingOnce(missesWrite), [fault]);
    assert.equal(
      [kinds, findings[0]?.schedule],
      [['fail error-swallowed'], scheduleOf(['clients break before command of next set'])],
    );
  }
});

test('a program that also fails if only the reply is lost has passed the error on, although it reads the key', () => {
  const program = writingOnce(faults => faults !== '');
  assert.equal(judged(program, LOST_ORDER).kinds, ['passed-on error-passed-on']);
});

test('a program that checks after an error whether its write was executed has not ignored the error', () => {
  const reads = (faults: string): readonly string[] =>
    faults.includes('before reply') ? ['get order', 'get order'] : ['get order'];
  assert.equal(judged(writingOnce(missesWrite, reads), LOST_ORDER).kinds, ['passed-on error-passed-on']);
});

test('a cache, and a lock or limiter that only writes again, may ignore the error of a write', () => {
  const cache = judged(writingOnce(missesWrite, undefined, ['get order']), LOST_ORDER);
  assert.equal([cache.verdict, cache.first?.excuse], ['pass', 'a cache']);
  const limiter = writingOnce(missesWrite, () => ['incr order']);
  assert.equal(judged(limiter, LOST_ORDER).kinds, ['passed-on error-passed-on']);
});

test('a cache may not ignore the error of a call that removes an old value', () => {
  const program: Program = faults => {
    const recording = new Recording().call(0, 'get page', { told: '(nil)' }).call(5, 'set page old');
    if (faults === '') recording.call(10, 'del page', ONE);
    else recording.lost(10, 'del page', { outcome: missesWrite(faults) ? 'not-executed' : 'done' });
    recording.closed(10, 1).opened(20, 2);
    const told = missesWrite(faults) ? '"old"' : '(nil)';
    return [recording.call(30, 'get page', { connection: 2, told }), missesWrite(faults) ? FAILED : {}];
  };
  assert.equal(judged(program, ['break before reply of next del']).kinds, ['fail error-swallowed']);
});

test('a server has passed the error on if it sent an HTTP error, or if no hook sees its responses', () => {
  const server: Program = faults => {
    const [recording, end = {}] = writingOnce(missesWrite)(faults);
    for (const event of recording.events) Object.assign(event, { precedesHttpError: true });
    return [recording, end];
  };
  assert.is(judged(server, LOST_ORDER).verdict, 'pass');
  assert.is(judged(writingOnce(missesWrite), LOST_ORDER, { hasServer: true }).verdict, 'pass');
});

test('a program that overwrites a value which it could not read fails, unless it writes the usual one or none was there', () => {
  const kindsOf = (written: string, told = '"7"') =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'set stock 7');
        if (faults === '') recording.call(10, 'get stock', { told });
        else recording.lost(10, 'get stock').closed(10, 1);
        const value = faults === '' ? '8' : written;
        recording.opened(20, 2).call(30, `set stock ${value}`, { connection: 2 });
        return [recording.call(40, 'strlen stock', { connection: 2, ...ONE }), faults === '' ? {} : FAILED];
      },
      [LOST_GET],
    ).kinds;
  assert.equal([kindsOf('1'), kindsOf('8')], [['fail error-swallowed'], ['passed-on error-passed-on']]);
  assert.equal(kindsOf('1', '(nil)'), ['passed-on error-passed-on']);
});

test('a script that the server had before the first run is replayed, once a run has sent its text', () => {
  const script = "return(redis.call('incrby',KEYS[1],5))";
  const line = `evalsha ${createHash('sha1').update(script).digest('hex')} 1 owes`;
  const program: Program = faults => [
    faults.includes('noscript')
      ? new Recording().call(10, `eval ${script} 1 owes`, { told: '(integer) 5' })
      : retrying(line, '(integer) 5', '(integer) 10')(faults),
  ];
  const { kinds, first } = judged(program, ['break before reply of next evalsha']);
  assert.equal(kinds, ['fail sent-twice']);
  assert.match(first?.text ?? '', 'owes is 10 instead of 5');
});

test('a program that fails from its second run on does not pass as one that passes errors on', () => {
  let runs = 0;
  const program: Program = faults => [givingUp(faults)[0], ++runs > 1 ? FAILED : {}];
  assert.is(judged(program, [LOST_GET]).verdict, 'undecided');
});

test('the same call of the next test is no retry', () => {
  const program: Program = faults =>
    faults === '' ? [get('').call(90, 'get price', { told: '"7"' })] : [get(faults), FAILED];
  assert.equal(judged(program, [LOST_GET]).kinds, ['passed-on error-passed-on']);
  const refused = { outcome: 'refused', told: '(error) CLUSTERDOWN no leader', fault: 7 } as const;
  const withoutBreak: Program = faults => [
    new Recording().call(0, 'get price', faults === '' ? {} : refused).call(10, 'get price'),
    faults === '' ? {} : FAILED,
  ];
  assert.equal(judged(withoutBreak, ['error CLUSTERDOWN of next get']).kinds, ['passed-on error-passed-on']);
});

test('a call that never left its broken connection counts as failed', () => {
  const begin = (): Recording => new Recording().call(0, 'set a 1').call(5, 'set b 1', { connection: 2 });
  const program: Program = faults =>
    faults === ''
      ? [begin().call(10, 'get b').call(20, 'incr n', { connection: 2 })]
      : [begin().closed(10, 2).call(10, 'get b'), FAILED];
  assert.equal(judged(program, ['cause break-others at next get']).kinds, ['passed-on error-passed-on']);
});

test('a late reply is a timeout if the program ends before it, and a failure if the program saw other data', () => {
  const withOther = (told: string, faults: string): Ran => [
    new Recording()
      .call(0, 'get a', faults === '' ? {} : { fault: 7 })
      .call(100, 'get b', { connection: 2, told: faults === '' ? '"1"' : told }),
    faults === '' ? {} : FAILED,
  ];
  const kindsWith = (told: string) =>
    judged(faults => withOther(told, faults), ['delay 500ms of next get']).kinds;
  assert.equal(
    [kindsWith('"1"'), kindsWith('(nil)')],
    [['passed-on error-passed-on'], ['fail check-failed']],
  );
});

test('a hang names the call that never returned', () => {
  const { kinds, first, findings } = judged(
    faults => [givingUp(faults)[0], faults === '' ? {} : HUNG],
    [LOST_GET],
  );
  assert.equal([kinds, findings[0]?.symptom], [['fail hang'], 'hang']);
  assert.match(first?.text ?? '', /^GET price, .* this call never returned: .* within 120 s/);
});

/** Hangs at the call that its fault names. */
const dropping =
  (isDropped: (name: string) => boolean): Program =>
  faults => {
    const name = faults.split(' ').at(-1) ?? '';
    if (faults === '') return [get('').call(60, 'llen price', ONE).call(70, 'ttl price', ONE)];
    const recording = new Recording().lost(50, `${name} price`).closed(50, 1);
    Object.assign(recording.events[0] ?? {}, { origin: { process: '1', id: '1.1', after: [] } });
    const unsettled = [{ id: '1.1', words: [name], source: null, isConnected: isDropped(name) }];
    const hookReport = { rejected: [], unsettled, failedWith: null, uncaught: [] };
    return [recording, { ...HUNG, hookReport }];
  };

test('accepting a call that the client library has dropped accepts each such call, and no other hang', () => {
  const program = dropping(name => name !== 'ttl');
  const faults = ['get', 'llen', 'ttl'].map(name => `break before reply of next ${name}`);
  const openWith = (entry: string) =>
    judged(program, faults, accepted(entry)).findings.flatMap(({ status, acceptance }) =>
      status === 'fail' ? acceptance.command : [],
    );
  assert.equal(['hang:get', 'hang:llen', 'hang:ttl'].map(openWith), [['ttl'], ['ttl'], ['get', 'llen']]);
  assert.match(judged(program, faults).first?.remedy ?? '', 'Upgrade the client');
});

test('only the first hang on a dropped call is repeated, and each other hang', () => {
  const repeatsOf = (isDropped: boolean, options = {}) => {
    const program = dropping(() => isDropped);
    const { kinds, findings } = judged(program, [LOST_GET, 'break before reply of next llen'], options);
    assert.is(kinds[0], 'accepted' in options ? 'accepted hang' : 'fail hang');
    return findings.map(({ again }) => again?.runs ?? 0);
  };
  assert.equal(
    [repeatsOf(true), repeatsOf(false)],
    [
      [1, 0],
      [1, 1],
    ],
  );
  assert.equal(repeatsOf(true, accepted('hang:get')), [0, 0], 'one entry accepts all dropped calls');
});

test('a call that the restart of its node has kept out of the record was passed on', () => {
  const kindsOf = (isSentAgain: boolean) =>
    judged(
      faults => {
        const recording = new Recording().call(10, 'get stock', ONE);
        // The key differs in each run, so no run without faults shows which call should come next.
        if (faults === '') return [new Recording().call(10, 'get order', ONE).call(20, 'set order 1')];
        recording.closed(20, 1);
        return [
          isSentAgain
            ? recording.opened(30, 2).call(40, 'set order 1', { connection: 2 })
            : recording.opened(30, 2).call(40, 'get order', { connection: 2 }),
          FAILED,
        ];
      },
      ['run "try restart 0" at next set'],
    ).kinds;
  assert.equal([kindsOf(false), kindsOf(true)], [['passed-on error-passed-on'], ['fail check-failed']]);
});

test('an owner whose lock is taken over fails only if its renewal has told it nothing, also after NOSCRIPT', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
  const kindsWith = (told: string | null) =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'set lock ann px 900 nx');
        if (faults !== '') recording.call(10, 'set lock bob px 900 nx', { connection: 2 });
        recording.call(20, 'evalsha abc 1 lock ann', missing);
        if (faults !== '')
          Object.assign(recording.events.at(-1) ?? {}, { held: { fault: 7, forMs: 15, isOvertaken: true } });
        const reply = faults === '' ? ONE.told : told;
        return [recording.call(30, 'eval renew 1 lock ann', { told: reply }), faults === '' ? {} : FAILED];
      },
      ['cause takeover at next evalsha'],
    ).verdict;
  assert.equal([ONE.told, '(integer) 0', null].map(kindsWith), ['fail', 'pass', 'pass']);
});

test('only NX or a script takes an expired key from its owner', () => {
  const kindsWith = (take: string) =>
    judged(
      faults => {
        const recording = new Recording().call(0, take, ONE);
        recording.call(10, take, { connection: 2, told: `(integer) ${Number(faults !== '')}` });
        if (faults !== '') Object.assign(recording.events.at(-1) ?? {}, { held: { fault: 7, forMs: 0 } });
        return [recording.call(20, 'expire lock 9', ONE), faults === '' ? {} : FAILED];
      },
      [`cause expire at 2nd ${take.split(' ')[0]}`],
    ).findings[0]?.rule;
  assert.equal(['setnx lock 1', 'sadd lock 1'].map(kindsWith), ['tolerable-state', 'harmless']);
});

test('a short hang is undecided while the program polls a job that is due later', () => {
  const kindsOf = (dueMs: number, elapsedMs: number): readonly string[] =>
    judged(
      faults => {
        const recording = get(faults).call(100, `zadd locked ${BEGAN_AT_MS + dueMs} job`, ONE);
        if (faults === '') return [recording];
        for (const atMs of [1000, 2000, 3000])
          recording.call(atMs, 'zrangebyscore locked 0 1', { told: '[]' });
        return [recording, { ...HUNG, elapsedMs }];
      },
      [LOST_GET],
    ).kinds;
  assert.equal(
    [kindsOf(60_000, 30_000), kindsOf(10_000, 30_000), kindsOf(600_000, 120_000)],
    [['undecided hang'], ['fail hang'], ['fail hang']],
  );
});

test('a hang is undecided if the time limit leaves the program hardly more than its usual time', () => {
  const program: Program = faults => [get(faults), faults === '' ? { elapsedMs: 100_000 } : HUNG];
  assert.equal(judged(program, [LOST_GET]).kinds, ['undecided hang']);
});

test('NOSCRIPT is a failure only if the program never loads the script again', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
  const sha = 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db';
  const kindsOf = (then: (recording: Recording) => unknown) =>
    judged(
      faults => {
        const recording = new Recording().call(10, `evalsha ${sha} 1 k`, faults === '' ? {} : missing);
        if (faults !== '') then(recording);
        return [recording, faults === '' ? {} : FAILED];
      },
      ['cause noscript at next evalsha'],
    ).kinds;
  const load = (text: string) => (recording: Recording) => {
    const [event] = recording.call(20, 'script load x').events.splice(-1);
    if (event?.kind === 'call')
      recording.events.push({ ...event, args: ['script', 'load', text], lengths: [6, 4, text.length] });
  };
  assert.equal(
    kindsOf(() => {}),
    ['fail never-reloaded'],
  );
  assert.equal(kindsOf(load('return 2')), ['fail never-reloaded']);
  assert.equal(kindsOf(load('return 1')), ['passed-on error-passed-on']);
  const loseReply = (recording: Recording): void => {
    load('return 1')(recording);
    Object.assign(recording.events.at(-1) ?? {}, { reply: null, fault: 7 });
  };
  assert.equal(kindsOf(loseReply), ['passed-on error-passed-on']);
  const breakOff = (recording: Recording): unknown => recording.closed(12, 1);
  assert.equal(kindsOf(breakOff), ['passed-on error-passed-on']);
});

test('a NOSCRIPT after which the program loads and runs its script neither causes nor excuses a failed check', () => {
  const script = 'return(1)';
  const hash = createHash('sha1').update(script).digest('hex');
  // redis-py 2 sends an empty hash until it has loaded the script.
  for (const first of [hash, '']) {
    const program: Program = faults => {
      const recording = get(faults)
        .call(100, `evalsha ${first} 1 k`, { told: '(error) NOSCRIPT No matching script' })
        .call(110, `script load ${script}`, { told: `"${hash}"` })
        .call(120, `evalsha ${hash} 1 k`, ONE);
      return faults === '' ? [recording.call(130, `evalsha ${hash} 1 k`, ONE)] : [recording, FAILED];
    };
    assert.equal(judged(program, ['cause evict at next ttl']).kinds, ['fail check-failed']);
  }
});

test('a subscriber that never subscribes again is told from one that only misses a message', () => {
  const kindsOf = (isBack: boolean) =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'subscribe news', { connection: 2 });
        if (faults === '') return [recording.call(10, 'publish news x', ONE)];
        recording.closed(15, 2).call(10, 'publish news x', { told: '(integer) 0', tookMs: 70 }).opened(60, 3);
        return [
          isBack ? recording.call(61, 'subscribe news', { connection: 3 }) : recording,
          { ...FAILED, elapsedMs: 400 },
        ];
      },
      ['cause break-others at next publish'],
    ).kinds;
  assert.equal([kindsOf(false), kindsOf(true)], [['fail never-resubscribed'], ['fail missed-message']]);
});

test('a worker that stops while the program waits is a failure, and one whose error ends the program is not', () => {
  const refused = { outcome: 'refused', told: '(error) CLUSTERDOWN no leader', fault: 7 } as const;
  const kindsOf = (elapsedMs: number) =>
    judged(
      faults =>
        faults === ''
          ? [
              new Recording()
                .call(0, 'brpop jobs 1', { told: '(nil)' })
                .call(10, 'brpop jobs 1', { told: '(nil)' }),
            ]
          : [new Recording().call(0, 'brpop jobs 1', refused), { ...FAILED, elapsedMs }],
      ['error CLUSTERDOWN of next brpop'],
    ).kinds;
  assert.equal([kindsOf(3000), kindsOf(200)], [['fail worker-stopped'], ['passed-on error-passed-on']]);
});

test('a worker that shares its client has stopped if its request ends while its process lives on', () => {
  const refused = { outcome: 'refused', told: '(error) CLUSTERDOWN no leader', fault: 7 } as const;
  /** The worker is request 1. A timer on the same connection makes the last call. */
  const kindsOf = (timer: Partial<RecordedCall>, hasHttpError = false): readonly string[] => {
    const program: Program = faults => {
      const recording = new Recording().call(0, 'brpop jobs 1', { connection: 2, told: '["jobs", "7"]' });
      if (faults === '') return [recording.call(10, 'hget job:7 data')];
      const { events } = recording.call(10, 'hget job:7 data', refused).call(2000, 'get stalled');
      for (const [at, event] of events.entries()) {
        const origin = { process: '1', id: String(at), after: [], joinsBatch: false };
        Object.assign(
          event,
          { origin, request: 'request 1', precedesHttpError: hasHttpError },
          at === 2 && timer,
        );
      }
      return [recording, { ...FAILED, elapsedMs: 3000 }];
    };
    return judged(program, ['error CLUSTERDOWN of next hget']).kinds;
  };
  const other = { process: '2', id: '2', after: [], joinsBatch: false };
  assert.equal(kindsOf({ request: 'request 2' }), ['fail worker-stopped']);
  for (const kinds of [
    kindsOf({}),
    kindsOf({ request: 'request 2', origin: other }),
    kindsOf({ request: 'request 2' }, true),
  ])
    assert.equal(kinds, ['passed-on error-passed-on']);
});

test('a program that ends between a usual NOSCRIPT and its EVAL has not failed to reload the script', () => {
  const missing = { told: '(error) NOSCRIPT No matching script' };
  const evalsha = `evalsha ${createHash('sha1').update('return').digest('hex')} 1 k`;
  const start = (): Recording => new Recording().call(0, evalsha, missing);
  const kindsOf = (failure: Recording): readonly string[] =>
    judged(
      faults => (faults === '' ? [start().call(5, 'eval return 1 k').call(6, 'set a 1')] : [failure, FAILED]),
      ['error CLUSTERDOWN of next set'],
    ).kinds;
  const refused = { outcome: 'refused', told: '(error) CLUSTERDOWN no leader', fault: 7 } as const;
  assert.equal(kindsOf(start().call(1, 'set a 1', refused)), ['passed-on error-passed-on']);
  assert.equal(kindsOf(start().call(5, 'eval return 1 k').call(20, evalsha, missing)), [
    'fail never-reloaded',
  ]);
});

test('a slow start of the run without faults does not hide a worker that has stopped', () => {
  const refused = { outcome: 'refused', told: '(error) CLUSTERDOWN no leader', fault: 7 } as const;
  const none = { told: '(nil)' };
  const program: Program = faults =>
    faults === ''
      ? [
          new Recording().call(2800, 'brpop jobs 1', none).call(2810, 'brpop jobs 1', none),
          { elapsedMs: 3000 },
        ]
      : [new Recording().call(0, 'brpop jobs 1', refused), { ...FAILED, elapsedMs: 3000 }];
  assert.equal(judged(program, ['error CLUSTERDOWN of next brpop']).kinds, ['fail worker-stopped']);
});

test('a crash before EXPIRE names the key that never expires, unless the restarted program gives it a TTL', () => {
  const locked = (): Recording => new Recording().call(0, 'setnx lock 1', ONE);
  const judgedWith = (restarted: string) =>
    judged(
      faults =>
        faults === ''
          ? [locked().call(5, 'expire lock 2', ONE)]
          : [locked().call(500, restarted, { connection: 2, told: '(integer) 0' }), FAILED],
      ['cause crash at next expire'],
    );
  const { kinds, first } = judgedWith('setnx lock 2');
  assert.equal(kinds, ['fail never-expires']);
  assert.match(first?.text ?? '', 'killed between SETNX lock 1 and its EXPIRE, so the key never expires');
  assert.equal(judgedWith('expire lock 9').kinds, ['fail check-failed']);
});

test('a finding whose call the record lacks is accepted only for the command and key of its fault', () => {
  const program: Program = faults => [new Recording().call(0, 'get a'), faults === '' ? {} : FAILED];
  const [index, mails] = ['cause crash at next set index', 'cause crash at next lpush mails'];
  const entries = judged(program, [index]).findings.map(({ acceptance }) => acceptance);
  assert.equal(entries, accepted('check-failed:set:index').accepted);
  assert.equal(judged(program, [index, mails], { accepted: entries }).kinds, [
    'fail check-failed',
    'accepted check-failed',
  ]);
});

const LOST_ZREM = 'break before reply of next zrem';
const claim = retrying('zrem due job', '(integer) 1', '(integer) 0', ['zadd due 0 job']);
const LOST_SET = 'break before reply of next set';
const mark = retrying('set seen 1 nx', 'OK', '(nil)');
const printing =
  (record: (faults: string) => Recording, afterLostReply: string, otherwise: string): Program =>
  faults => [record(faults), { output: faults.includes('before reply') ? afterLostReply : otherwise }];

test('a check that fails only if the command was executed blames the lost reply', () => {
  const { kinds, first } = judged(
    faults => [mark(faults), faults.includes('reply') ? FAILED : {}],
    [LOST_SET],
  );
  assert.equal(kinds, ['fail other-answer']);
  assert.match(
    first?.text ?? '',
    /but its reply, OK, was lost .* got \(nil\): the program ended with exit status 1$/,
  );
});

test('an element that was removed for nobody is lost if the program then does less', () => {
  const { kinds, first } = judged(printing(claim, '0 jobs done', '1 jobs done'), [LOST_ZREM]);
  assert.equal(kinds, ['fail other-answer']);
  assert.match(first?.text ?? '', /the program printed “0 jobs done” instead of “1 jobs done”$/);
});

test('another result is a risk if the checks pass, and names the key and the field', () => {
  assert.is(
    judged(printing(claim, 'was not planned', 'cancelled'), [LOST_ZREM]).findings[0]?.rule,
    'tolerable-state',
  );
  const program: Program = faults => {
    const recording = mark(faults).call(100, 'hset job state done', ONE);
    return [faults.includes('reply') ? recording.call(110, 'hincrby job stalls 1', ONE) : recording];
  };
  const { kinds, first } = judged(program, [LOST_SET]);
  assert.equal(kinds, ['risk other-answer']);
  assert.match(first?.text ?? '', /job has 2 elements at the end instead of 1 \(new: stalls = 1\)$/);
  assert.is(judged(program, [LOST_SET], accepted('other-answer:set:seen')).kinds[0], 'accepted other-answer');
});

test('a difference proves nothing if a lost command causes it too, or chance', () => {
  const broken: Program = faults => [claim(faults), { output: faults === '' ? '1 done' : '0 done' }];
  const { kinds, runs: needed } = judged(broken, [LOST_ZREM]);
  assert.equal([kinds, needed], [[], 3]);
  let runs = 0;
  assert.equal(judged(faults => [claim(faults), { output: `${runs++} ms` }], [LOST_ZREM]).kinds, []);
  runs = 0;
  assert.equal(
    judged(faults => [claim(faults), { output: ++runs === 2 ? '0 done' : '1 done' }], [LOST_ZREM]).kinds,
    [],
  );
});

/** Sends `before`, a GET, and `after`. If the GET fails, it sends `again` on a new connection instead. Its checks always pass. */
function retryingWith(
  before: readonly string[],
  after: readonly string[],
  again: readonly string[],
): Program {
  return faults => {
    const recording = new Recording();
    for (const line of before) recording.call(0, line, ONE);
    if (faults !== '') recording.lost(10, 'get price').closed(10, 1).opened(20, 2);
    for (const line of faults === '' ? ['get price', ...after] : again)
      recording.call(30, line, { connection: faults === '' ? 1 : 2, ...ONE });
    return [recording];
  };
}
const repeating = (...lines: readonly string[]): Program => retryingWith(lines, [], [...lines, 'get price']);

test('a retry that repeats an acknowledged write is a risk, names the key, and can be accepted', () => {
  const program = repeating('incrby owes 5');
  const { kinds, first, judge, findings } = judged(program, [LOST_GET]);
  assert.equal(kinds, ['risk other-data']);
  assert.match(first?.text ?? '', /INCRBY owes 5 more often .*: owes is 10 at the end instead of 5$/);
  assert.is(judged(program, [LOST_GET], accepted('other-data:incrby:owes')).kinds[0], 'accepted other-data');
  const [entry] = findings;
  assert.ok(entry);
  execute(
    judge.shorten({ ...entry, again: null }, () => false),
    program,
  );
  assert.equal(judge.verdict().findings[0]?.again, { failed: 3, runs: 3 });
});

test('a retry on a connection that was open before counts too', () => {
  const pooled: Program = faults => {
    const recording = new Recording().opened(0, 2).call(5, 'incrby owes 5', ONE);
    if (faults === '') return [recording.call(10, 'get price')];
    recording.lost(10, 'get price').closed(10, 1);
    return [
      recording.call(20, 'incrby owes 5', { connection: 2, ...ONE }).call(30, 'get price', { connection: 2 }),
    ];
  };
  assert.is(judged(pooled, [LOST_GET]).kinds[0], 'risk other-data');
});

test('another value or a new key after a retry is a risk', () => {
  const textOf = (...again: readonly string[]): string =>
    judged(retryingWith([], ['hset job tries 1'], ['get price', ...again]), [LOST_GET]).first?.text ?? '';
  assert.match(textOf('hset job tries 2'), /tries in job is 2 at the end instead of 1$/);
  assert.match(
    textOf('hset job tries 1', 'set alarm 1'),
    /alarm exists at the end, and without faults it does not$/,
  );
});

test('a retry may repeat a harmless write, and may change the order of writes', () => {
  const swapping = retryingWith(
    [],
    ['rpush log a', 'rpush log b'],
    ['rpush log b', 'get price', 'rpush log a'],
  );
  for (const program of [repeating('sadd seen a'), swapping]) {
    const { kinds, runs } = judged(program, [LOST_GET]);
    assert.equal(kinds, []);
    assert.ok(runs <= 2);
  }
});

test('requests that overlap only after a reconnect have raced', () => {
  const kindsOf = (overlapsAnyway: boolean) =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'get price');
        if (faults !== '') recording.closed(1, 1).opened(2, 2).opened(2, 3);
        const turns =
          faults !== '' || overlapsAnyway
            ? ['get 2', 'get 3', 'set 2', 'set 3']
            : ['get 2', 'set 2', 'get 3', 'set 3'];
        for (const turn of turns) {
          const line = turn.startsWith('get') ? 'hget account sum' : 'hset account sum 10';
          recording.call(10, line, { connection: Number(turn.at(-1)), ...ONE });
        }
        return [recording, faults === '' ? {} : FAILED];
      },
      ['cause break-others at next hget'],
    ).kinds;
  assert.equal([kindsOf(false), kindsOf(true)], [['fail race'], ['fail check-failed']]);
});

/** Calls a script of a job queue. `Recording` splits at spaces. */
const queueScript = (...calls: readonly string[]): string =>
  `eval ${calls.map(call => `redis.call('${call.replaceAll(' ', "','")}')`).join(';')} 0`;
const takeJob = (lockMs: number): string =>
  queueScript('rpoplpush wait active', 'hincrby job:ann starts 1', `set job:ann:lock 1 px ${lockMs}`);
const putBack = (...more: readonly string[]): string =>
  queueScript('lmove active wait right right', 'hincrby job:ann stalls 1', 'xadd events * job ann', ...more);
const NIL = { told: '(nil)' };
const LOST_EVAL = 'break before reply of next eval';

test('the attempts that a queue notes for a job that it has put back are no finding, but other data is', () => {
  const verdictOf = (...recovery: readonly string[]): string =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'lpush wait ann', ONE);
        recording.call(0, 'hset owes bob 5', ONE).call(0, 'lpush wait eve', { told: '(integer) 2' });
        recording
          .call(0, 'hset job:ann name mail', ONE)
          .call(0, 'xadd events 1-1 job ann', { told: '"1-1"' });
        if (faults !== '') {
          const outcome = faults === `clients ${LOST_EVAL}` ? 'done' : 'not-executed';
          recording.lost(10, takeJob(50), { outcome }).closed(10, 1).opened(20, 2);
          for (const line of outcome === 'done' ? recovery : [])
            recording.call(100, line, { connection: 2, ...NIL });
        }
        return [recording.call(110, takeJob(50), { connection: faults === '' ? 1 : 2, ...NIL })];
      },
      [LOST_EVAL],
      { hasAcceptedFile: true },
    ).verdict;
  assert.is(verdictOf(putBack()), 'pass');
  assert.is.not(verdictOf(putBack('hincrby owes bob 5')), 'pass');
  assert.is.not(verdictOf(putBack('lpush wait bob')), 'pass');
});

test('the attempts of a job that was put back are no finding after the retry of another call either', () => {
  const take = takeJob(50);
  const start = ['hset job:ann name mail', 'lpush wait ann', take];
  const verdictOf = (...again: readonly string[]): string =>
    judged(retryingWith(start, [], ['get price', ...again]), [LOST_GET], { hasAcceptedFile: true }).verdict;
  assert.equal([verdictOf(putBack(), take), verdictOf('hincrby job:ann starts 1')], ['pass', 'fail']);
});

test('a hang is undecided if the run was stopped before a queue would recover its locked job', () => {
  const hanging = (lockMs: number) =>
    judged(
      faults => {
        const recording = new Recording().call(0, 'lpush wait ann', ONE);
        if (faults === '') return [recording.call(10, takeJob(lockMs), NIL)];
        const isExecuted = faults.includes('before reply');
        recording.lost(10, takeJob(lockMs), { outcome: isExecuted ? 'done' : 'not-executed' });
        recording
          .closed(10, 1)
          .opened(20, 2)
          .call(30, 'llen wait', { connection: 2, ...ONE });
        return [recording, isExecuted ? HUNG : {}];
      },
      [LOST_EVAL],
    );
  const { verdict, doubt, first } = hanging(90_000);
  assert.is(verdict, 'undecided');
  assert.match(doubt ?? '', 'under the lock job:ann:lock for 90 s');
  assert.match(first?.remedy ?? '', 'Raise the time limit to over 181 s');
  assert.is(hanging(30_000).verdict, 'fail');
});

test('a hang that also occurs if the lost element stays in the store is a second finding', () => {
  const kindsOf = (element: string, alwaysHangs: boolean) =>
    judged(
      faults => {
        const recording = new Recording().call(0, `lpush jobs ${element}`, ONE);
        if (faults === '') return [recording.call(10, 'brpop jobs 1', { told: `["jobs", "${element}"]` })];
        const isExecuted = faults.includes('before reply');
        recording.lost(10, 'brpop jobs 1', { outcome: isExecuted ? 'done' : 'not-executed' }).closed(10, 1);
        recording.opened(20, 2).call(30, 'brpop jobs 1', { connection: 2, ...NIL });
        return [recording, isExecuted || alwaysHangs ? HUNG : {}];
      },
      ['break before reply of next brpop'],
    ).kinds;
  assert.equal(
    [kindsOf('0', true), kindsOf('7', false), kindsOf('mail', true)],
    [['fail taken-and-lost', 'fail hang'], ['fail taken-and-lost'], ['fail taken-and-lost', 'fail hang']],
  );
});

test('data under another id is no finding if a lost reply has skipped an id', () => {
  const draw = retrying('incr ids', '(integer) 1', '(integer) 2');
  const program: Program = faults => [
    draw(faults).call(100, `hset user:${faults.includes('reply') ? 2 : 1} name ann`, ONE),
  ];
  assert.equal(judged(program, ['break before reply of next incr']).kinds, ['risk sent-twice']);
});

test('a number inside a random id does not make a counter one of ids', () => {
  const count = retrying('incr done', '(integer) 1', '(integer) 2');
  for (const idWith of ['aaaaaaa#-bbbb-cccc-dddd-eeeeeeeeeeee', 'abcdef#abcdefabcdef']) {
    const program: Program = faults => [
      count(faults).call(100, `sadd jobs ${idWith.replace('#', faults === '' ? '1' : '2')}`, ONE),
    ];
    assert.equal(judged(program, ['break before reply of next incr']).kinds, ['fail sent-twice']);
  }
});

test('a control run whose fault strikes another call does not turn a passed-on error into a failure', () => {
  const kindsOf = (struck: string) =>
    judged(
      faults => {
        const recording = new Recording();
        const key = faults.includes('before replies') ? 'job' : faults === '' ? null : struck;
        for (const [connection, each] of ['other', 'job'].entries()) {
          const outcome = faults.includes('before replies') ? 'done' : 'not-executed';
          recording.call(10, 'multi', { connection });
          recording.call(10, `set ${each} 1`, { connection, outcome: 'queued', told: 'QUEUED' });
          if (each === key) recording.lost(10, 'exec', { connection, outcome }).closed(10, connection);
          else recording.call(10, 'exec', { connection, told: '[OK]' });
        }
        assert.not.match(faults, /before command .* multi/);
        recording.opened(20, 2).call(30, 'get job', { connection: 2, told: '"1"' });
        return [recording, faults.includes('before replies') ? FAILED : {}];
      },
      ['break before replies of 2nd multi'],
    ).kinds;
  assert.equal([kindsOf('job'), kindsOf('other')], [['fail unconfirmed'], ['passed-on error-passed-on']]);
});

test('a popped job is named as lost, also if a later write mentions it', () => {
  const program: Program = faults => {
    const recording = new Recording().call(0, 'rpush jobs a', ONE);
    if (faults === '') recording.call(10, 'lpop jobs', { told: '"a"' });
    else if (faults.includes('before reply')) recording.lost(10, 'lpop jobs').closed(10, 1);
    else recording.lost(10, 'lpop jobs', { outcome: 'not-executed' }).closed(10, 1);
    recording.opened(20, 2).call(30, 'sadd awaited a', { connection: 2, ...ONE });
    recording.call(40, 'llen jobs', { connection: 2, told: '(integer) 0' });
    return [recording, faults.includes('before reply') ? FAILED : {}];
  };
  assert.equal(judged(program, ['break before reply of next lpop']).kinds, ['fail taken-and-lost']);
});

test('other data needs a retry, which the first load of a script is not, and arguments that are the same in each run', () => {
  const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
  const hash = createHash('sha1').update('return(1)').digest('hex');
  const loading: Program = faults => [
    new Recording()
      .call(0, `evalsha ${hash} 1 k`, missing)
      .call(10, 'eval return(1) 1 k', ONE)
      .call(20, `set winner ${faults === '' ? 'ann' : 'bob'}`),
  ];
  assert.equal(judged(loading, ['delay 500ms of next eval']).kinds, []);
  let runs = 0;
  const stamping: Program = faults => [
    get(faults).call(100, `hset job stamp ${runs++} slow ${faults !== ''}`, ONE),
  ];
  assert.equal(judged(stamping, [LOST_GET]).kinds, []);
});

test('a hang after an outage is not blamed on a lost reply that the program survives alone', () => {
  const program: Program = faults => {
    if (!faults.includes('outage')) return [mark(faults)];
    const recording = new Recording().call(50, 'set seen 1 nx', { told: null }).closed(50, 1);
    return [recording, HUNG];
  };
  assert.equal(judged(program, ['cause outage at next get']).kinds, ['fail hang']);
});

test('two workers that swap their jobs during a retry leave no finding', () => {
  const program: Program = faults => {
    const recording = get(faults);
    const [first, second] = faults === '' ? [3, 4] : [4, 3];
    recording.call(100, `hset done a ${first}`, { connection: first, ...ONE });
    return [recording.call(110, `hset done b ${second}`, { connection: second, ...ONE })];
  };
  assert.equal(judged(program, [LOST_GET]).kinds, []);
});

test('data that differs after a retry proves nothing if it does not repeat, or if it follows the clock', () => {
  for (const isOther of [(run: number) => run === 2, (run: number) => run === 2 || run > 3]) {
    let runs = 0;
    const program: Program = faults => [get(faults).call(100, `set minute ${isOther(++runs) ? 8 : 7}`)];
    assert.equal(judged(program, [LOST_GET]).kinds, []);
  }
});

test('other data is left to the finding about a call that was never retried', () => {
  const program = retryingWith([], ['set price 8'], ['set fallback 1']);
  assert.equal(judged(program, [LOST_GET]).kinds, ['risk given-up']);
});

test('a rate limiter that counts a request twice is a risk, and a counter that lasts fails', () => {
  const resultOf = (before: readonly string[]) => {
    const count = retrying('incr rate', '(integer) 2', '(integer) 3', before);
    return judged(printing(count, '4 let in', '5 let in'), ['break before reply of 2nd incr']);
  };
  assert.equal(resultOf(['incr rate', 'expire rate 60']).kinds, ['risk sent-twice']);
  assert.equal(resultOf(['incr rate', 'expire rate 31536000']).kinds, ['fail sent-twice']);
});

test('a job that a retry moves is no lost write, so another result is only a risk', () => {
  const move = retrying('rpoplpush jobs active', '"a"', '"b"', ['lpush jobs a b']);
  const { kinds } = judged(printing(move, 'b first', 'a first'), ['break before reply of next rpoplpush']);
  assert.equal(kinds, ['risk sent-twice', 'risk taken-and-lost']);
});

/** Prints three addresses. Each call has the reply of the one before it if the first reply is late. */
function pages(stalledRuns: readonly number[], hasControl = true): Program {
  let runs = 0;
  return faults => {
    const delayMs = Number(/delay (\d+)ms/.exec(faults)?.[1] ?? 0);
    const isStalled = stalledRuns.includes(runs++);
    const isWithheld = faults.includes('break');
    const users = ['ann', 'bob', 'cem'];
    const recording = new Recording();
    for (const [at, user] of users.entries()) {
      const isStruck = at === 0 && faults !== '' && (hasControl || !isWithheld);
      const atMs = at === 0 || faults === '' ? at : 500 + at;
      recording.call(atMs, `get ${user}`, { told: `"${user}@shop"`, ...(isStruck ? { fault: 7 } : {}) });
    }
    // A stalled baseline lags by one call. A stalled run under the fault has not timed out.
    const lag = isWithheld ? users.length : Number(delayMs > 0 !== isStalled);
    const lines = users.map((user, at) => `${user}: ${at < lag ? 'later' : `${users[at - lag]}@shop`}`);
    return [recording, { output: lines.join('\n') }];
  };
}

test('a late reply that reaches another call is found, whichever other run a stalled machine spoils', () => {
  for (const stalled of [[], [0], [2], [3], [4], [3, 4]]) {
    const { kinds } = judged(pages(stalled), ['delay 750ms of next get']);
    assert.equal([stalled, kinds], [stalled, ['fail crossed-reply']]);
  }
});

test('a late reply that reaches another call is a risk if no control run succeeds', () => {
  assert.equal(judged(pages([], false), ['delay 750ms of next get']).kinds, ['risk crossed-reply']);
});

test('an empty text in a late reply gets a verdict', () => {
  let runs = 0;
  const program: Program = faults => [
    new Recording()
      .call(0, 'get first', { told: '"alpha"', ...(faults === '' ? {} : { fault: 7 }) })
      .call(600, 'get note', { told: '""' }),
    { output: `alpha\nprocess ${runs++}` },
  ];
  assert.is(judged(program, ['delay 500ms of next get']).verdict, 'pass');
});

/** Has two bugs, each behind its own fault. A test notices both. */
const twoBugs: Program = faults => {
  const recording = new Recording();
  for (const [atMs, line] of [[0, 'rpush audit login'] as const, [50, 'incrby owes 5'] as const]) {
    if (faults.includes(line.split(' ')[0] ?? '')) recording.lost(atMs, line);
    recording.call(atMs + 10, line, ONE);
  }
  return [recording, faults.includes('reply') ? FAILED : {}];
};
const [LOST_PUSH, LOST_INCR] = ['break before reply of next rpush', 'break before reply of next incrby'];

test('the search goes on after a failure, and stops at it with --bail', () => {
  const told: string[] = [];
  const { kinds } = judged(twoBugs, [LOST_PUSH, LOST_INCR], {
    onFinding: ({ finding }) => told.push(finding.kind),
  });
  assert.equal([kinds, told.length], [['fail sent-twice', 'fail sent-twice'], 2]);
  assert.equal(judged(twoBugs, [LOST_PUSH, LOST_INCR], { bails: true }).kinds, ['fail sent-twice']);
});

test('an accepted finding explains its failed test, never ends the search, and unused acceptances are named', () => {
  const options = { ...accepted('sent-twice:rpush:audit', 'hang'), bails: true };
  const { kinds, unused } = judged(twoBugs, [LOST_PUSH, LOST_INCR], options);
  assert.equal(
    [kinds, unused.map(({ kind }) => kind)],
    [['fail sent-twice', 'accepted sent-twice'], ['hang']],
  );
});

test('a finding in the record needs no further runs to explain the failed check', () => {
  const next = { told: '(integer) 2' };
  const program: Program = faults =>
    faults === ''
      ? [
          new Recording()
            .call(0, 'incr n', ONE)
            .call(5, 'expire n 60', ONE)
            .call(10, 'incr n', next)
            .withLines(),
        ]
      : [new Recording().lost(0, 'incr n').call(10, 'incr n', next).withLines(), FAILED];
  assert.equal(judged(program, ['break before reply of next incr']).kinds, ['fail never-expires']);
});

test('a shorter schedule must show the same finding, not another bug', () => {
  const { judge, findings } = judged(twoBugs, [[LOST_PUSH, LOST_INCR]]);
  for (const entry of findings)
    execute(
      judge.shorten(entry, () => false),
      twoBugs,
    );
  assert.equal(
    judge.verdict().findings.map(({ schedule, again }) => [schedule, again]),
    [LOST_PUSH, LOST_INCR].map(line => [scheduleOf([`clients ${line}`]), { failed: 3, runs: 3 }]),
  );
});

test('a finding is listed once, also if only one of its runs has a site', () => {
  const site = { label: 'RPUSH a*', key: 'a*', source: null };
  const attempts = [{ site }, null].map(step => ({ lines: [`clients ${LOST_PUSH}`], step }));
  const judge = new Judge({ accepted: [], isStrict: false });
  execute(judge.search({ next: () => (attempts.shift() ?? null) as never, report: () => {} }), twoBugs);
  assert.equal(
    judge.verdict().findings.map(({ acceptance }) => acceptance.key),
    ['a*'],
  );
});

test('a control run whose fault has missed blames no lost reply', () => {
  const program: Program = faults => [
    mark(faults),
    faults.includes('before command') ? { missed: [faults] } : faults.includes('reply') ? FAILED : {},
  ];
  assert.equal(judged(program, [LOST_SET]).kinds, ['fail check-failed']);
});

test('a check that also fails when the same time passes without a fault is listed as excused', () => {
  const program: Program = faults => [
    get(faults.includes('break') ? faults : ''),
    faults === '' ? {} : FAILED,
  ];
  readsClock.add(program);
  const { verdict, first } = judged(program, [LOST_GET]);
  assert.equal([verdict, first?.kind, first?.excuse !== undefined], ['pass', 'check-failed', true]);
});

function kindsSeeing(end: Partial<RunEnd>, seen: Partial<HookReport>, goesOn = false): readonly string[] {
  const hookReport = { rejected: [], unsettled: [], failedWith: null, uncaught: [], ...seen };
  const program: Program = faults => {
    const [recording] = givingUp(faults);
    Object.assign(recording.events[0] ?? {}, {
      origin: { process: '1', id: '1', after: [], joinsBatch: false },
    });
    if (goesOn) recording.opened(60, 2).call(70, 'get tax', { connection: 2, told: '"1"' });
    return [recording, faults === '' ? {} : { ...FAILED, ...end, hookReport }];
  };
  return judged(program, [LOST_GET]).kinds;
}

test('a failed call is a proof only if an assertion fails after it, whatever the program prints', () => {
  const call = { id: '1', words: ['get'], source: null, error: 'Socket closed' };
  const output = 'AssertionError: 0 == 7';
  const uncaught = [{ text: '0 == 7', isErrorEvent: false, isAssertion: true, client: null }];
  assert.equal(kindsSeeing({ output }, { rejected: [call], failedWith: call, uncaught }, true), [
    'passed-on error-passed-on',
  ]);
  for (const printed of ['', 'Socket closed'])
    assert.equal(kindsSeeing({ output: printed }, { rejected: [call], uncaught }, true), [
      'fail error-swallowed',
    ]);
  assert.equal(kindsSeeing({ output }, { rejected: [{ ...call, precedesHttpError: true }] }), [
    'passed-on error-passed-on',
  ]);
  assert.equal(kindsSeeing({ output: 'Error: write EPIPE', hasSocketError: true }, { rejected: [call] }), [
    'passed-on error-passed-on',
  ]);
  const caught = (printed: string) => kindsSeeing({ output: printed }, { rejected: [call] }).join();
  assert.equal([output, 'wrong total', 'Error: Socket closed'].map(caught), [
    'risk error-swallowed',
    'risk error-swallowed',
    'passed-on error-passed-on',
  ]);
  assert.equal(kindsSeeing({}, { unsettled: [call] }), ['risk hang']);
  assert.equal(kindsSeeing({ exitCode: 13 }, { unsettled: [call] }), ['fail hang']);
});

test('an assertion that fails after a timeout of the program, while its call still waits, is no proof', () => {
  const call = { id: '1', words: ['get'], source: null };
  const uncaught = [{ text: '0 == 7', isErrorEvent: false, isAssertion: true, client: null }];
  const kindsWith = (seen: Partial<HookReport>) => kindsSeeing({}, { ...seen, uncaught }, true);
  // The waiting call is not the one whose reply was lost, so only this rule speaks for the program.
  assert.equal(kindsWith({ unsettled: [{ ...call, id: '2' }] }), ['passed-on error-passed-on']);
  assert.equal(kindsWith({ unsettled: [{ ...call, id: '2' }], rejected: [call] }), ['fail error-swallowed']);
  assert.equal(kindsWith({}), ['fail error-swallowed']);
});

test('a client without an error listener fails the job, unless a test has made it', () => {
  const kindsOf = (isClientOfTest: boolean) =>
    kindsSeeing({}, { uncaught: [{ text: 'closed', isErrorEvent: true, client: 'a.js:3', isClientOfTest }] });
  assert.equal([kindsOf(false), kindsOf(true)], [['fail process-died'], ['risk process-died']]);
});

test('a slow run of a plain program gets its repeat after the time or the runs of the search are used up', () => {
  for (const [end, limit, expected] of [
    [HUNG, 'time', 'fail'],
    [{}, 'time', 'pass'],
    [HUNG, 'runs', 'fail'],
  ] as const) {
    let isOver = false;
    const limits = limit === 'time' ? { isOver: () => isOver } : { runs: 1 };
    const judge = new Judge({ accepted: [], isStrict: false, mayPostpone: () => true, ...limits });
    const program: Program = faults => [get(faults), faults === '' ? {} : end];
    judge.addBaseline(observe(program, []));
    const runs = judge.search(planOf([LOST_GET, LOST_GET]));
    runs.next();
    isOver = true;
    const stopped = observe(faults => [get(faults), HUNG], [`clients ${LOST_GET}`]);
    for (let next = runs.next({ ...stopped, isPostponed: true }); !next.done;) {
      const { schedule } = next.value;
      next = runs.next(observe(program, schedule === 'script' ? [] : linesOf(schedule)));
    }
    assert.equal([judge.verdict().verdict, judge.started], [expected, 1]);
  }
});

test('a slow run of a suite gets its whole limit only if it still sends calls', () => {
  const searchesAfter = (lastCallMs: number): number => {
    const judge = new Judge({ accepted: [], isStrict: false });
    const program: Program = faults => [
      get(faults).call(faults === '' ? 60 : lastCallMs, 'ping'),
      faults === '' ? {} : { ...HUNG, elapsedMs: 10_000 },
    ];
    judge.noteSuite();
    judge.addBaseline(observe(program, []));
    const runs = judge.search(planOf([LOST_GET]));
    let searches = 0;
    for (let next = runs.next(); !next.done;) {
      const { schedule, purpose, mayPostpone } = next.value;
      if (purpose === 'search') searches++;
      const run = observe(program, schedule === 'script' ? [] : linesOf(schedule));
      next = runs.next(mayPostpone === true ? { ...run, isPostponed: true } : run);
    }
    assert.is(judge.verdict().verdict, 'pass');
    return searches;
  };
  assert.equal([searchesAfter(100), searchesAfter(9_000)], [1, 2]);
});

test('a run that was stopped as slow is undecided if the search is interrupted before its repeat', () => {
  let isOver = false;
  const judge = new Judge({ accepted: [], isStrict: false, mayPostpone: () => true, isOver: () => isOver });
  const runs = judge.search(planOf([LOST_GET]));
  runs.next();
  isOver = true;
  runs.next({
    ...observe(faults => [givingUp(faults)[0], HUNG], [`clients ${LOST_GET}`]),
    isPostponed: true,
  });
  assert.equal(
    judge.verdict().findings.map(({ status, finding }) => [status, finding.kind]),
    [['undecided', 'hang']],
  );
});

test('no fault, no pass', () => {
  assert.is(judged(givingUp, []).verdict, 'undecided');
});

test.run();
