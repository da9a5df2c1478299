/**
 * Tests the rule for a program that ends with exit status 0 before its work is done.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HookReport } from '../../../../tools/try/hook-report.ts';
import { Recording } from './findings/recording.ts';
import { judged, ONE, type Program, type Ran } from './programs.ts';

const FAULT = 'break before command of next sadd';
const NAMES = ['ann', 'bob', 'eve'];
const NOTHING_SEEN: HookReport = { rejected: [], unsettled: [], failedWith: null, uncaught: [] };

function saving(names: readonly string[], recording = new Recording(), connection = 1): Recording {
  for (const name of names) recording.call(50, `sadd users ${name}`, { ...ONE, connection });
  return recording;
}

const stopped = (): Recording =>
  new Recording().lost(0, 'sadd users ann', { outcome: 'not-executed' }).closed(0, 1);

function proofsOf(underFault: () => Ran): readonly string[] {
  const program: Program = faults => (faults === '' ? [saving(NAMES), { output: 'saved 3' }] : underFault());
  return judged(program, [FAULT]).findings.flatMap(({ status, rule }) => (status === 'risk' ? [] : rule));
}

test('a program that stops at the failed call fails if its last line is missing', () => {
  assert.equal(
    proofsOf(() => [stopped(), { output: '' }]),
    ['ended-early'],
  );
});

type End = NonNullable<Ran[1]>;

function rulesFor(usual: End, record: () => Recording, end: End): readonly string[] {
  const program: Program = faults => (faults === '' ? [saving(NAMES), usual] : [record(), end]);
  const { findings } = judged(program, [FAULT]);
  return findings.flatMap(({ rule, finding }) => (finding.kind === 'ended-early' ? rule : []));
}

const endingAt = (...endings: readonly string[]): End => ({ hookReport: { ...NOTHING_SEEN, endings } });
const skippedOne = (): Recording => saving(NAMES.slice(1), stopped().opened(10, 2), 2);

test('a program with fewer writes gets a risk if it has reached its end, or may have', () => {
  const risk = ['tolerable-state'];
  assert.equal(rulesFor({ output: 'saved 3' }, stopped, { output: 'saved 0' }), risk);
  assert.equal(rulesFor({}, stopped, {}), risk);
  assert.equal(rulesFor({ output: 'saved 3' }, stopped, { hasReturned: true }), risk);
  assert.equal(rulesFor(endingAt('main.js:9'), stopped, endingAt('main.js:9')), risk);
  const closesIfOpen = { ...endingAt('main.js:9'), output: 'saved 3' };
  assert.equal(rulesFor(closesIfOpen, stopped, { ...endingAt(), output: 'saved 0' }), risk);
});

test('a loop that skips an item after an error, and prints a line for each other item, gets a risk', () => {
  const lines = (count: number): End => ({
    output: NAMES.slice(0, count)
      .map((_, at) => `saved ${at}\n`)
      .join(''),
  });
  const skippedLast = (): Recording =>
    saving(NAMES.slice(0, 2)).lost(60, 'sadd users eve', { outcome: 'not-executed' }).closed(60, 1);
  for (const record of [skippedOne, skippedLast])
    assert.equal(rulesFor(lines(3), record, lines(2)), ['tolerable-state']);
});

test('a silent program fails if it never reaches the line that ends it without faults', () => {
  assert.equal(rulesFor(endingAt('main.js:9'), stopped, endingAt()), ['ended-early']);
  assert.equal(rulesFor(endingAt('main.js:9'), stopped, endingAt('main.js:2')), ['ended-early']);
});

test('any other line counts as the report of an error, unless an error listener has only logged it', () => {
  const output = 'no luck today\n';
  assert.equal(
    proofsOf(() => [stopped(), { output, hookReport: NOTHING_SEEN }]),
    [],
  );
  const hookReport = { ...NOTHING_SEEN, loggedByListeners: [output] };
  assert.equal(
    proofsOf(() => [stopped(), { output, hookReport }]),
    ['ended-early'],
  );
});

test('a program that makes up for the call, or that is asked to stop, has not ended early', () => {
  assert.equal(
    proofsOf(() => [saving(NAMES, stopped().opened(10, 2), 2), { output: 'saved 3' }]),
    [],
  );
  assert.equal(
    proofsOf(() => [stopped(), { how: 'ended' }]),
    [],
  );
});

test('a program that calls process.exit gets a risk only if all missing writes are those of a library', () => {
  const call = { id: '1.1', words: ['sadd'], source: null };
  const origin = { process: '1', id: call.id, after: [], joinsBatch: false };
  const waiting = { ...NOTHING_SEEN, unsettled: [call] };
  const exited = { ...waiting, hasCalledExit: true };
  const ofLibrary = { libraryLine: 'queue/worker.js:7' };
  const rulesOf = (place: object, hookReport: HookReport): readonly string[] => {
    const placed = (recording: Recording): Recording => {
      recording.events = recording.events.map(event =>
        event.kind === 'call' ? { ...event, ...place, origin } : event,
      );
      return recording;
    };
    const program: Program = faults =>
      faults === '' ? [placed(saving(NAMES)), { hookReport: exited }] : [placed(stopped()), { hookReport }];
    const { findings } = judged(program, [FAULT]);
    return findings.flatMap(({ rule, finding }) => (finding.kind === 'ended-early' ? rule : []));
  };
  assert.equal(rulesOf(ofLibrary, exited), ['tolerable-state']);
  assert.equal(rulesOf(ofLibrary, { ...exited, unsettled: [], rejected: [call] }), ['tolerable-state']);
  assert.equal(rulesOf({ source: 'save.js:3' }, exited), ['ended-early']);
  assert.equal(rulesOf({}, exited), ['ended-early']);
  assert.equal(rulesOf(ofLibrary, waiting), ['ended-early']);
});

test('an early end that does not repeat is undecided', () => {
  let runs = 0;
  const retried = (): Recording => saving(NAMES, stopped().opened(10, 2), 2);
  assert.equal(
    proofsOf(() => (runs++ === 0 ? [stopped(), { output: '' }] : [retried(), { output: 'saved 3' }])),
    ['inconclusive'],
  );
});

test('a cache may do without its write', () => {
  const miss = (): Recording => new Recording().call(0, 'get page', { told: '(nil)' });
  const program: Program = faults => [
    faults === ''
      ? miss().call(1, 'set page hello')
      : miss().lost(1, 'set page hello', { outcome: 'not-executed' }).closed(1, 1),
  ];
  assert.is(judged(program, ['break before command of next set']).verdict, 'pass');
});

test.run();
