/**
 * Tests that less evidence gives a finding a lower level, and does not remove it.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RecordedCall } from '../../../../src/contract/calls/recorded-call.ts';
import type { HookReport } from '../../../../tools/try/hook-report.ts';
import { isTestCommand } from '../../../../tools/try/session/test-command.ts';
import { patternsIn } from '../../../../tools/try/verdict/check-runs.ts';
import { racesIn } from '../../../../tools/try/verdict/findings/find.ts';
import { isProofOrRisk, type Ruling } from '../../../../tools/try/verdict/rules.ts';
import { Recording } from './findings/recording.ts';
import { FAILED, ONE, observe, type Ran } from './programs.ts';

const NOTHING_SEEN: HookReport = { rejected: [], unsettled: [], failedWith: null, uncaught: [] };
const REFUSED = { outcome: 'refused', fault: 7, told: '(error) READONLY replica' } as const;
const ZERO = { told: '(integer) 0' };

const namesOf = (rulings: readonly Ruling[]): readonly string[] =>
  rulings.filter(isProofOrRisk).map(({ rule, finding }) => `${rule} ${finding.kind}`);

function rulesIn(struck: Ran, calm: Recording, faults: readonly string[] = []): readonly string[] {
  return namesOf(
    patternsIn(
      observe(() => struck, faults),
      [observe(() => [calm], [])],
    ),
  );
}

/** Changes each call. The id of a call is its place in the record. */
function withEach(recording: Recording, fieldsOf: (at: number) => Partial<RecordedCall>): Recording {
  recording.events = recording.events.map((event, at) =>
    event.kind === 'call' ? { ...event, ...fieldsOf(at) } : event,
  );
  return recording;
}

const hooked = (recording: Recording): Recording =>
  withEach(recording, at => ({ origin: { process: '1', id: String(at), after: [], joinsBatch: false } }));

const pushed = (): Recording => new Recording().call(0, 'rpush recent a b c', { told: '(integer) 3' });
const trimmed = (): Recording => pushed().call(1, 'lpop recent', { told: '"a"' });
const lostPop = (): Recording => pushed().lost(1, 'lpop recent');
const poppedAgain = (): Recording => lostPop().call(9, 'lpop recent', { told: '"b"' });

test('without the hook, a repeated call of a suite may be the retry of a test, unless its library resends', () => {
  const ofLibrary = (name: string): Recording => new Recording().call(0, `client setinfo lib-name ${name}`);
  const once = (name: string): Recording => ofLibrary(name).call(1, 'rpush jobs a');
  const twice = (name: string): Recording => ofLibrary(name).lost(1, 'rpush jobs a').call(9, 'rpush jobs a');
  const rulesOf = (struck: Recording, calm: Recording, isSuite = true): string => {
    const [run, baseline] = [observe(() => [struck], []), observe(() => [calm], [])];
    return namesOf(patternsIn(run, [baseline], { isSuite })).join();
  };
  assert.equal(
    [rulesOf(twice('node-redis'), once('node-redis')), rulesOf(poppedAgain(), trimmed())],
    ['tolerable-state sent-twice', 'tolerable-state taken-and-lost'],
  );
  assert.equal(
    [
      rulesOf(twice('node-redis'), once('node-redis'), false),
      rulesOf(hooked(twice('node-redis')), hooked(once('node-redis'))),
      rulesOf(twice('go-redis(,go1.23)'), once('go-redis(,go1.23)')),
      rulesOf(poppedAgain(), trimmed(), false),
    ],
    [...Array(3).fill('data-harmed sent-twice'), 'data-harmed taken-and-lost'],
  );
});

test('a worker that reads its queue before it waits again has lost a job, and a bounded list that does so may not have', () => {
  const rulesOf = (pop: string): string => {
    const struck = pushed().lost(1, pop).call(5, 'llen recent', { told: '(integer) 2' }).call(9, pop);
    return rulesIn([struck, FAILED], pushed().call(1, pop)).join();
  };
  assert.equal(['brpop recent 1', 'rpop recent'].map(rulesOf), [
    'data-harmed taken-and-lost',
    'tolerable-state taken-and-lost',
  ]);
});

test('a lost pop whose element was on its way to another key is one proof, although the caller saw the error', () => {
  const moved = trimmed().call(2, 'rpush done a', ONE);
  const atLines = (recording: Recording): Recording =>
    withEach(hooked(recording), at => ({ source: `move.js:${at}` }));
  const pop = { id: '1', words: ['lpop'], source: null };
  const hookReport = { ...NOTHING_SEEN, rejected: [pop], failedWith: pop };
  assert.equal(rulesIn([atLines(lostPop()), { ...FAILED, hookReport }], atLines(moved)), [
    'data-harmed taken-and-lost',
  ]);
});

test('a lost pop is a risk if the caller saw the error, and a proof if the client or the program took the next element', () => {
  const pop = { id: '1', words: ['lpop'], source: null };
  const rulesSeeing = (recording: Recording, seen: Partial<HookReport>): string =>
    rulesIn(
      [hooked(recording), { ...FAILED, hookReport: { ...NOTHING_SEEN, ...seen } }],
      hooked(trimmed()),
    ).join();
  const risks = [
    rulesSeeing(lostPop(), { rejected: [pop] }),
    rulesSeeing(lostPop().call(5, 'rpush recent d').call(9, 'lpop recent', { told: '"b"' }), {
      rejected: [pop],
    }),
    rulesSeeing(poppedAgain(), { rejected: [pop], passedToTest: [pop] }),
    rulesSeeing(poppedAgain(), { rejected: [pop], failedWith: pop }),
    rulesSeeing(
      withEach(poppedAgain(), () => ({ precedesHttpError: true })),
      { rejected: [pop] },
    ),
    rulesIn([lostPop(), FAILED], trimmed()).join(),
  ];
  const proofs = [
    rulesSeeing(lostPop(), {}),
    rulesSeeing(poppedAgain(), { rejected: [pop] }),
    rulesIn([poppedAgain(), FAILED], trimmed()).join(),
  ];
  assert.equal(
    risks,
    risks.map(() => 'tolerable-state taken-and-lost'),
  );
  assert.equal(
    proofs,
    proofs.map(() => 'data-harmed taken-and-lost'),
  );
});

/** Refuses the second write. */
function rulesOfPair(
  first: string,
  second: string,
  withHook: (recording: Recording) => Recording,
  ...later: readonly string[]
) {
  const calm = new Recording().call(0, first).call(1, second, ONE);
  for (const line of later) calm.call(5, line, line.startsWith('set') ? {} : ONE);
  return rulesIn([withHook(new Recording().call(0, first).call(1, second, REFUSED)), FAILED], withHook(calm));
}

const unhooked = (recording: Recording): Recording => recording;

test('without source lines, two writes that belong together are a risk', () => {
  assert.equal(rulesOfPair('set code 7', 'expire code 60', hooked), ['data-harmed never-expires']);
  assert.equal(rulesOfPair('set code 7', 'expire code 60', unhooked), ['tolerable-state never-expires']);
  assert.equal(rulesOfPair('decrby ann 30', 'incrby bob 30', hooked), ['data-harmed half-done']);
  assert.equal(rulesOfPair('decrby ann 30', 'incrby bob 30', unhooked), ['tolerable-state half-done']);
  assert.equal(rulesOfPair('hset user:4711 name ann', 'sadd users 4711', unhooked), [
    'tolerable-state half-done',
  ]);
});

test('without source lines, a parallel operation with the same id does not complete the index of another', () => {
  const recorded = (firstEntry: object): Recording =>
    new Recording()
      .call(0, 'hset user:4711 name ann', ONE)
      .call(1, 'hset eu:user:4711 name ann', ONE)
      .call(2, 'sadd users 4711', firstEntry)
      .call(3, 'sadd eu:users 4711', ONE);
  assert.equal(rulesIn([recorded(REFUSED), FAILED], recorded(ONE)), ['tolerable-state half-done']);
});

test('a later write without a TTL lowers a missing TTL to a risk, unless the same line has a key that must expire', () => {
  const rulesBefore = (...later: readonly string[]) =>
    rulesOfPair('set code:1 7', 'expire code:1 60', hooked, ...later);
  assert.equal(rulesBefore('set code:1 8'), ['tolerable-state never-expires']);
  assert.equal(rulesBefore('persist code:1'), ['tolerable-state never-expires']);
  assert.equal(rulesBefore('set motto 8'), ['data-harmed never-expires']);
  assert.equal(rulesBefore('set code:2 7', 'expire code:2 60', 'persist code:1'), [
    'data-harmed never-expires',
  ]);
});

test('a later write without a TTL also only lowers a key that an expiry has left without one', () => {
  const rulesOf = (write: string, ...later: readonly string[]): readonly string[] => {
    const recording = new Recording().call(0, 'set hits 1 ex 60').call(1, write, ONE);
    for (const line of later) recording.call(5, line);
    withEach(hooked(recording), at =>
      at === 1 ? { held: { fault: 7, forMs: 1, isOvertaken: false, overtakers: 0 } } : {},
    );
    return rulesIn([recording], recording, [`clients cause expire at next ${write.split(' ')[0]}`]);
  };
  assert.equal(rulesOf('incr hits'), ['data-harmed never-expires']);
  assert.equal(rulesOf('incr hits', 'set hits 0'), ['tolerable-state never-expires']);
  assert.equal(rulesOf('set hits 0'), []);
});

const SECOND = { connection: 2 };

test('two requests that store different values after EXISTS are a risk', () => {
  const rulesOf = (read: string, told: string, other: string): readonly string[] => {
    const recording = new Recording().call(0, read, { told }).call(2, read, { told, ...SECOND });
    recording.call(4, `set user:ann ${other}`, SECOND).call(6, 'set user:ann {"hash":1}');
    return namesOf(racesIn(recording.events, {}));
  };
  assert.equal(rulesOf('exists user:ann', ZERO.told, '{"hash":2}'), ['tolerable-state claimed-twice']);
  assert.equal(rulesOf('exists user:ann', ZERO.told, '{"hash":1}'), [], 'the same value');
  assert.equal(rulesOf('get user:ann', '(nil)', '{"hash":2}'), [], 'a cache');
});

test('two requests that remove the element which both have read are a risk, unless the test notices the loser', () => {
  const rulesOf = (read: string, passesOwnChecks: boolean, late = ZERO): readonly string[] => {
    const recording = new Recording().call(0, 'zrange jobs 0 0', { told: read });
    recording
      .call(2, 'zrange jobs 0 0', { told: '["a"]', ...SECOND })
      .call(4, 'zrem jobs a', { ...ONE, ...SECOND });
    return namesOf(racesIn(recording.call(6, 'zrem jobs a', late).events, { passesOwnChecks }));
  };
  assert.equal(rulesOf('["a"]', true), ['tolerable-state claimed-twice']);
  assert.equal([rulesOf('["a"]', false), rulesOf('[]', true), rulesOf('["a"]', true, ONE)], [[], [], []]);
});

test('the words of a command show a suite that no hook sees', () => {
  const suites = [
    'bundle exec rspec',
    'go test ./...',
    'vendor/bin/phpunit',
    'node --test',
    'npm run test:unit',
    'python3 -m unittest',
    'ruby cache_test.rb',
    './gradlew test',
  ];
  const programs = [
    'go run .',
    'ruby worker.rb',
    'npm start',
    'node app.js --mode test',
    './check --test',
    'python3 latest.py',
  ];
  const isSuite = (line: string): boolean => isTestCommand(line.split(' '));
  assert.equal([suites.filter(isSuite), programs.filter(isSuite)], [suites, []]);
  assert.ok(isTestCommand(['sh', '-c', 'cd api && go test']));
});

test.run();
