/**
 * Tests the rules for a test of a suite that fails under a fault, and the three levels of findings.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HookReport } from '../../../../tools/try/hook-report.ts';
import { scheduleOf } from '../../../../tools/try/schedule.ts';
import type { PlannedFault } from '../../../../tools/try/search/planned-fault.ts';
import type { Acceptance } from '../../../../tools/try/verdict/acceptance.ts';
import { Judge, type JudgeOptions } from '../../../../tools/try/verdict/judge.ts';
import { reportedLevelOf } from '../../../../tools/try/verdict/rules.ts';
import { fc } from '../../../helpers/properties.ts';
import { Recording } from './findings/recording.ts';
import { execute, FAILED, HUNG, judged, ONE, observe, type Program } from './programs.ts';

const LOST_SET = 'clients break before reply of next set';
const ORIGIN = { process: '1', id: '1.1', after: [], joinsBatch: false };
const NOTHING_SEEN: HookReport = { rejected: [], unsettled: [], failedWith: null, uncaught: [] };
const SET_CALL = { id: '1.1', words: ['set'], source: 'shop.js:1' };

/** Judges one run of a test. `runs` counts the further runs that the judge has asked for. */
function judgedTest(program: Program, fault = LOST_SET, options: Partial<JudgeOptions> = {}) {
  const judge = new Judge({ accepted: [], isStrict: false, ...options });
  judge.addBaseline(observe(program, []), 'test');
  const runs = execute(judge.replay(scheduleOf([fault]), 1, 'test'), program) - 1;
  const { verdict, findings } = judge.verdict();
  const rules = findings.map(({ rule, finding }) => `${rule} ${finding.kind}`);
  return { verdict, findings, rules, runs };
}

/** Sends SET, again if its reply is lost. */
const setting = (faults: string): Recording =>
  faults === ''
    ? new Recording().call(0, 'set a 1')
    : new Recording().lost(0, 'set a 1').closed(0, 1).opened(30, 2).call(40, 'set a 1', { connection: 2 });

/** Sends SET, and nothing after its reply is lost. */
function lostSet(): Recording {
  const recording = new Recording().lost(0, 'set a 1').closed(0, 1);
  Object.assign(recording.events[0] ?? {}, { origin: ORIGIN });
  return recording;
}

test('a failed test is an observation that costs no further run, however it fails, and only --strict fails on it', async () => {
  const end = fc.oneof(
    fc.constant(HUNG),
    fc.string().map(output => ({ ...FAILED, output })),
  );
  await fc.assert(
    fc.property(end, fc.boolean(), (failure, hasAcceptedFile) => {
      const program: Program = faults => [setting(faults), faults === '' ? {} : failure];
      const { verdict, findings, runs } = judgedTest(program, LOST_SET, { hasAcceptedFile });
      assert.equal([verdict, findings.map(({ rule }) => rule), runs], ['pass', ['test-failed'], 0]);
      assert.equal(findings.map(reportedLevelOf), ['risk']);
      assert.is(judgedTest(program, LOST_SET, { isStrict: true }).verdict, 'fail');
    }),
  );
});

test('the same failure is a proof in a program that is no test suite, and an observation in a whole suite', () => {
  const program: Program = faults => [setting(faults), faults === '' ? {} : FAILED];
  const rules = [false, true].map(isSuite => {
    const judge = new Judge({ accepted: [], isStrict: false });
    if (isSuite) judge.noteSuite();
    execute(judge.replay(scheduleOf([LOST_SET])), program);
    return judge.verdict().findings.map(({ rule }) => rule);
  });
  assert.equal(rules, [['program-failed'], ['test-failed']]);
});

test('an observation names the first call that differs', () => {
  const differenceOf = (goOn: (recording: Recording) => Recording): string | undefined =>
    judgedTest(faults =>
      faults === ''
        ? [setting('').call(1, 'get c', { told: '"1"' }).call(2, 'set b 1')]
        : [goOn(setting(faults)), { ...FAILED, hookReport: NOTHING_SEEN }],
    ).findings[0]?.finding.difference;
  assert.is(
    differenceOf(recording => recording.call(50, 'get c', { connection: 2, told: '"2"' })),
    'GET c got "2" instead of "1"',
  );
  assert.is(
    differenceOf(recording => recording.call(50, 'get c', { connection: 2, told: '"1"' })),
    'the program never sent SET b 1, as it does without faults',
  );
});

test('an error that has reached the test is listed as passed on, and one that the program has kept as a failed test', () => {
  const rejected = [{ ...SET_CALL, error: 'Socket closed' }];
  const rulesWith = (report: Partial<HookReport>) =>
    judgedTest(faults =>
      faults === ''
        ? [setting('')]
        : [lostSet(), { ...FAILED, hookReport: { ...NOTHING_SEEN, rejected, ...report } }],
    ).rules;
  assert.equal(rulesWith({ failedWith: rejected[0] ?? null }), ['call-failed error-passed-on']);
  assert.equal(rulesWith({ passedToTest: rejected }), ['call-failed error-passed-on']);
  assert.equal(rulesWith({}), ['test-failed error-swallowed']);
});

test('a call that never settles is a proof only if its client is back, and the test hangs again with more time', () => {
  const rulesIf = (isBack: boolean, recoversAfterMs: number) =>
    judgedTest((faults, extraMs = 0) => {
      if (faults === '' || extraMs > recoversAfterMs) return [setting(faults)];
      const hookReport = { ...NOTHING_SEEN, unsettled: [SET_CALL] };
      return [isBack ? lostSet().opened(30, 2) : lostSet(), { ...HUNG, hookReport }];
    }).rules;
  assert.equal(rulesIf(true, Number.POSITIVE_INFINITY), ['call-never-settled hang']);
  assert.equal(rulesIf(true, 10_000), ['test-failed hang']);
  assert.equal(rulesIf(false, Number.POSITIVE_INFINITY), ['test-failed hang']);
});

test('a subscriber that stays away is a proof only if its test has waited for it', () => {
  const rulesWith = (end: object) =>
    judgedTest(faults => {
      const recording = new Recording().call(0, 'subscribe news', { connection: 3 });
      if (faults === '') return [recording.call(5, 'publish news a', ONE)];
      return [recording.closed(5, 3).call(5, 'publish news a', { told: '(integer) 0' }).opened(60, 4), end];
    }, 'clients cause break-others at next publish').rules;
  assert.equal(rulesWith(HUNG), ['never-recovered never-resubscribed']);
  assert.equal(rulesWith({ ...FAILED, elapsedMs: 400 }), ['test-failed never-resubscribed']);
});

test('a hang after a client was closed too early is a proof only at a line of the program', () => {
  const findingWith = (closedEarly: NonNullable<HookReport['closedEarly']>) => {
    const hookReport = { ...NOTHING_SEEN, closedEarly };
    const [first] = judgedTest(faults =>
      faults === '' ? [setting('')] : [lostSet(), { ...HUNG, hookReport }],
    ).findings;
    return [first?.rule, first?.finding.aim?.source];
  };
  assert.equal(findingWith({ source: 'src/a.js:9' }), ['call-never-settled', 'src/a.js:9']);
  assert.equal(findingWith({ source: 'a.js:9', isByTest: true }), ['test-failed', undefined]);
  assert.equal(findingWith({ source: null }), ['test-failed', undefined]);
});

test('an unhandled rejection is a crash, unless its client was closed or the fault cannot fail a call', () => {
  const call = { ...SET_CALL, error: 'Connection is closed' };
  const floating = [{ call, source: 'shop.js:5', mayBeOfTest: false }];
  const rulesWith = (report: Partial<HookReport>, fault = LOST_SET) =>
    judgedTest(
      faults => [setting(''), faults === '' ? {} : { hookReport: { ...NOTHING_SEEN, floating, ...report } }],
      fault,
    ).rules;
  assert.equal(rulesWith({}), ['process-died process-died']);
  assert.equal(rulesWith({ closedEarly: { source: 'a.js:9', isByTest: true } }), []);
  assert.equal(rulesWith({}, 'clients delay 500ms of next set'), []);
});

test('a risk fails the job with --strict, or if a file of accepted findings lacks it', () => {
  const limiter: Program = faults => {
    const recording = new Recording().call(0, 'set rate 1 ex 60');
    if (faults !== '') recording.lost(5, 'incr rate').closed(5, 1).opened(10, 2);
    return [recording.call(20, 'incr rate', { connection: 2, told: `(integer) ${faults === '' ? 2 : 3}` })];
  };
  const statusWith = (options: Partial<JudgeOptions>) => {
    const { verdict, findings } = judgedTest(limiter, 'clients break before reply of next incr', options);
    return `${verdict} ${findings.map(({ rule, status }) => `${rule} ${status}`)}`;
  };
  const accepted = [{ kind: 'sent-twice', command: 'incr', key: null }] as const;
  assert.equal(
    [{}, { isStrict: true }, { hasAcceptedFile: true }, { hasAcceptedFile: true, accepted }].map(statusWith),
    [
      'pass tolerable-state risk',
      'fail tolerable-state fail',
      'fail tolerable-state fail',
      'pass tolerable-state accepted',
    ],
  );
});

test('with --strict, an entry of any kind that a failed test can have accepts that test', () => {
  const program: Program = faults => [setting(faults), faults === '' ? {} : FAILED];
  const verdictWith = (kind: Acceptance['kind']): string =>
    judgedTest(program, LOST_SET, { isStrict: true, accepted: [{ kind, command: 'set', key: null }] })
      .verdict;
  assert.equal([verdictWith('other-answer'), verdictWith('never-expires')], ['pass', 'fail']);
});

test('a whole suite that also fails without faults is listed, and another program is undecided', () => {
  const verdicts = [true, false].map(isSuite => {
    const judge = new Judge({ accepted: [], isStrict: false });
    if (isSuite) judge.noteSuite();
    execute(judge.replay(scheduleOf([LOST_SET])), faults => [setting(faults), FAILED]);
    return [judge.verdict().verdict, judge.verdict().findings[0]?.finding.kind];
  });
  assert.equal(verdicts, [
    ['pass', 'flaky'],
    ['undecided', 'flaky'],
  ]);
});

test('an interrupted repeat leaves a hung test as an observation', () => {
  const program: Program = faults =>
    faults === ''
      ? [setting('')]
      : [lostSet().opened(30, 2), { ...HUNG, hookReport: { ...NOTHING_SEEN, unsettled: [SET_CALL] } }];
  const judge = new Judge({ accepted: [], isStrict: false });
  judge.addBaseline(observe(program, []), 'test');
  const request = { purpose: 'search', schedule: [], seed: 1, unit: 'test' } as const;
  assert.is(judge.examine(request, observe(program, [LOST_SET])).next().done, false);
  assert.equal(
    judge.verdict().findings.map(({ rule, status }) => [rule, status]),
    [['test-failed', 'risk']],
  );
});

test('an error in a control run does not explain a failed check in which no call had an error', () => {
  const rejected = [{ id: '1.1', words: ['set'], source: null, error: 'Socket closed' }];
  const program: Program = faults => {
    if (faults === '') return [setting('').call(5, 'get a', { told: '"1"' })];
    const recording = faults === LOST_SET ? setting(faults) : new Recording().lost(0, 'set a 1').closed(0, 1);
    for (const event of recording.events) Object.assign(event, { origin: ORIGIN });
    return faults === LOST_SET
      ? [recording.call(41, 'get a', { connection: 2, told: '"2"' }), { ...FAILED, hookReport: NOTHING_SEEN }]
      : [
          recording,
          { ...FAILED, hookReport: { ...NOTHING_SEEN, rejected, failedWith: rejected[0] ?? null } },
        ];
  };
  assert.equal(judged(program, ['break before reply of next set']).kinds, ['fail check-failed']);
});

test('a program that ends with another error has had no chance to load its script again', () => {
  const kindsIf = (error: string): readonly string[] => {
    const failedWith = { id: '1', words: ['evalsha'], source: null, error };
    const missing = { outcome: 'refused', told: '(error) NOSCRIPT No matching script' } as const;
    const program: Program = faults =>
      faults === ''
        ? [new Recording().call(0, 'evalsha abc 0')]
        : [
            new Recording().call(0, 'evalsha abc 0', missing),
            { ...FAILED, hookReport: { ...NOTHING_SEEN, failedWith } },
          ];
    return judged(program, ['cause noscript at next evalsha']).kinds;
  };
  assert.equal(['NOSCRIPT No matching script', "Stream isn't writeable"].flatMap(kindsIf), [
    'fail never-reloaded',
    'passed-on error-passed-on',
  ]);
});

test('a resent message is named as the cause, and a subscriber gets time to subscribe again', () => {
  const listening = (): Recording => new Recording().call(0, 'subscribe news', { connection: 3 });
  const usual = listening().call(5, 'publish news a', ONE);
  const twice = listening()
    .lost(5, 'publish news a')
    .closed(5, 1)
    .opened(30, 2)
    .call(40, 'publish news a', { connection: 2, ...ONE });
  const unheard = listening().closed(5, 3).call(5, 'publish news a', { told: '(integer) 0' }).opened(60, 4);
  const kindsOf = (recording: Recording, elapsedMs: number): readonly string[] =>
    judged(
      faults => (faults === '' ? [usual] : [recording, { ...FAILED, elapsedMs }]),
      ['break before reply of next publish'],
    ).kinds;
  assert.equal([kindsOf(twice, 200), kindsOf(unheard, 70), kindsOf(unheard, 400)].flat(), [
    'fail sent-twice',
    'fail missed-message',
    'fail never-resubscribed',
  ]);
});

test('a message that nobody has received after a break is named as the cause', () => {
  const program: Program = faults =>
    faults === ''
      ? [
          setting('')
            .call(1, 'subscribe news', { connection: 3 })
            .call(50, 'publish news a', { told: '(integer) 1' }),
        ]
      : [setting(faults).call(50, 'publish news a', { connection: 2, told: '(integer) 0' }), HUNG];
  assert.equal(judged(program, ['break before reply of next set']).kinds, ['fail missed-message']);
});

test('a call that its client has sent again has not failed, although the test ends early', () => {
  const kindsIf = (rejected: HookReport['rejected']) =>
    judged(
      faults => {
        if (faults === '') return [setting('').call(50, 'set a 1')];
        const recording = setting(faults);
        for (const event of recording.events) Object.assign(event, { origin: ORIGIN });
        return [recording, { ...FAILED, output: 'Socket closed', hookReport: { ...NOTHING_SEEN, rejected } }];
      },
      ['break before reply of next set'],
    ).kinds.filter(kind => kind.includes('passed-on')).length;
  assert.equal(
    [kindsIf([]), kindsIf([{ id: '1.1', words: ['set'], source: null, error: 'Socket closed' }])],
    [0, 1],
  );
});

test('the line that closes a reconnecting client is one finding, and an entry for the struck call still accepts it', () => {
  const hookReport = { ...NOTHING_SEEN, closedEarly: { source: 'src/a.js:9' } };
  const program: Program = faults =>
    faults === ''
      ? [setting('').call(1, 'get a')]
      : [
          new Recording().lost(0, faults.endsWith('set') ? 'set a 1' : 'get a').closed(0, 1),
          { ...HUNG, hookReport },
        ];
  const faults = ['break before command of next set', 'break before command of next get'];
  assert.equal(
    judged(program, faults).findings.map(({ finding }) => finding.aim?.source),
    ['src/a.js:9'],
  );
  const accepted = ['set', 'get'].map(command => ({ kind: 'hang', command, key: null }) as const);
  assert.is(judged(program, faults, { accepted }).verdict, 'pass');
});

test('after three dropped calls, a plain break replaces each further outage, unless an accepted hang may still come', () => {
  const names = ['a', 'b', 'c', 'd', 'e'];
  const outagesWith = (accepted: readonly Acceptance[]): number => {
    const struck = new Set<string>();
    const program: Program = faults => {
      const [, key] = /outage at next get (\w)/.exec(faults) ?? [];
      if (key === undefined) return [setting('')];
      struck.add(key);
      const unsettled = [{ id: '1', words: ['get'], source: null, isConnected: true }];
      return [
        new Recording().lost(0, `get ${key}`).closed(0, 1),
        { ...HUNG, hookReport: { ...NOTHING_SEEN, unsettled } },
      ];
    };
    const left = names.map(key => ({
      lines: [`clients cause outage at next get ${key}`],
      step: { plainLine: `clients break before command of next get ${key}` } as PlannedFault,
    }));
    const judge = new Judge({ accepted, isStrict: false });
    execute(judge.search({ next: () => left.shift() ?? null, report: () => {} }), program);
    assert.is(judge.verdict().verdict, accepted.length === 0 ? 'fail' : 'pass');
    return struck.size;
  };
  assert.equal(
    [[], ...['a', 'd'].map(key => [{ kind: 'hang', command: 'get', key }] as const)].map(outagesWith),
    [3, 1, 4],
  );
});

test('a program that fails in a long outage passes only if it also fails when a reply takes as long', () => {
  const verdictIf = (failsAfterPause: boolean): string => {
    const late = new Recording().lost(0, 'set a 1').closed(0, 1).opened(8000, 2);
    late.call(8001, 'set a 1', { connection: 2 }).call(8002, 'del other', { connection: 2 });
    const program: Program = faults =>
      faults.includes('outage')
        ? [late, FAILED]
        : [setting(''), faults !== '' && failsAfterPause ? FAILED : {}];
    return judged(program, ['cause long-outage at next set']).verdict;
  };
  assert.equal([true, false].map(verdictIf), ['pass', 'fail']);
});

test.run();
