import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { LogTerms } from '../../../tools/challenge/state/log-terms.ts';

const test = suite('terms of a log');

test('a log grows in its term, is cut, and grows in another', () => {
  const log = LogTerms.NONE.withLength(2, 1).withLength(4, 1).withLength(5, 3);
  assert.equal(log.tail(9), [1, 1, 1, 1, 3]);
  assert.equal(log.withLength(3, 4).withLength(5, 4).tail(9), [1, 1, 1, 4, 4]);
  assert.equal(log.withLength(0, 4).withLength(1, 4).tail(9), [4]);
  assert.equal(log.tail(2), [1, 3]);
  assert.equal([log.length, log.at(4), log.at(5), log.at(6), log.at(0)], [5, 1, 3, 0, 1]);
});

test('two logs are equal up to the last entry with the same term', () => {
  const log = LogTerms.of([1, 1, 2, 2]);
  assert.is(log.match(LogTerms.of([1, 1, 2, 2, 2])), 4);
  assert.is(log.match(LogTerms.of([1, 1, 1, 3])), 2);
  assert.is(log.match(LogTerms.NONE), 0);
});

test.run();
