/**
 * Tests which of the tests that reach a site gets its faults.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../../src/base/random.ts';
import { callsIn } from '../../../../tools/try/search/calls.ts';
import { hasIdlePauses, inOrderOfCost, lacksCalls } from '../../../../tools/try/suite/test-order.ts';
import { Recording } from '../verdict/findings/recording.ts';

/** @param calls those that begin with `+` come over a second connection, and those with `!` from a fixture */
function surveyed(name: string, elapsedMs: number, ...calls: readonly string[]) {
  const recording = new Recording();
  for (const call of calls)
    recording.call(0, call.replace(/^[+!]/, ''), { connection: call.startsWith('+') ? 2 : 1 });
  const events = recording.events.map((event, at) =>
    calls[at]?.startsWith('!') === true ? { ...event, isFixture: true as const } : event,
  );
  return { name, elapsedMs, events };
}

const namesOf = (...tests: readonly ReturnType<typeof surveyed>[]): string =>
  inOrderOfCost(tests)
    .map(({ name }) => name)
    .join('');

test('the order depends neither on small differences in time, nor on polling, nor on the test that ran first', () => {
  const random = new Random(1);
  for (let round = 0; round < 50; round++) {
    const tests = [...'abcde'].map(name => {
      const polls = Array.from({ length: 1 + random.below(5) }, () => 'get k');
      const fixtures = random.below(2) === 0 ? ['!del k'] : [];
      return surveyed(name, random.below(1000), ...fixtures, ...polls);
    });
    const shuffled = tests.map(() => 0).flatMap(() => tests.splice(random.below(tests.length), 1));
    assert.is(namesOf(...shuffled), 'abcde');
  }
});

test('a test that pauses for seconds comes after the quick ones, whatever it calls', () => {
  const quick = surveyed('c', 900, 'get k', '+set k 1');
  assert.is(namesOf(surveyed('a', 6000, 'get k'), surveyed('b', 1000, 'get k'), quick), 'cba');
});

test('a test without concurrent calls comes first, and then the one that reaches less code', () => {
  const tests = [
    surveyed('a', 1, 'get k', '+get k'),
    surveyed('b', 2, 'get k', 'del k'),
    surveyed('c', 3, 'get k'),
  ];
  assert.is(namesOf(...tests), 'cba');
});

/** Returns a call for each line. A number before it is the process whose hook has noted it. */
function eventsOf(...lines: readonly string[]) {
  return lines.flatMap(line => {
    const [, process, words = ''] = /^(\d)?(.*)/.exec(line) ?? [];
    const origin =
      process === undefined ? {} : { origin: { process, id: line, after: [], joinsBatch: false } };
    return new Recording().call(0, words).events.map(event => ({ ...event, ...origin }));
  });
}

test('a late call of the test before is not missed in the next run', () => {
  const lacks = (...earlier: readonly string[]): boolean =>
    lacksCalls(callsIn(eventsOf('1get k')), callsIn(eventsOf(...earlier)));
  assert.equal(
    [lacks('del k', '1get k'), lacks('1del k', '1get k'), lacks('del k', 'get k')],
    [false, true, true],
  );
});

test('a test may be waiting for another process that calls the store', () => {
  const isIdle = (...lines: readonly string[]): boolean =>
    hasIdlePauses({ pausedMs: 2000, events: eventsOf(...lines) });
  assert.equal([isIdle('1del k', '1get k'), isIdle('1del k', '2get k')], [true, false]);
});

test.run();
