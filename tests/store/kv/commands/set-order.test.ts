/**
 * Tests that sets of integers are returned in numerical order, as in Redis. Programs and their tests rely on that order.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FIRST_LEVEL } from '../../../../src/store/kv/level.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { appendWords, Replica, type Words } from '../replica.ts';

const set = (...items: string[]): Reply => ({ kind: 'set', items });

function answers(commands: readonly Words[]): readonly Reply[] {
  const replica = new Replica();
  return commands.map(words => replica.run(...words));
}

test('SMEMBERS, SSCAN, intersections, unions and differences of integers are answered by value', () => {
  const [, , members, scanned, common, all, rest] = answers([
    ['sadd', 'a', '10', '9007199254740993', '9', '-3', '2'],
    ['sadd', 'b', '10', '7', '-3'],
    ['smembers', 'a'],
    ['sscan', 'a', '0'],
    ['sinter', 'a', 'b'],
    ['sunion', 'a', 'b'],
    ['sdiff', 'a', 'b'],
  ]);
  assert.equal(members, set('-3', '2', '9', '10', '9007199254740993'));
  assert.equal(scanned, ['0', ['-3', '2', '9', '10', '9007199254740993']]);
  assert.equal(common, set('-3', '10'));
  assert.equal(all, set('-3', '2', '7', '9', '10', '9007199254740993'));
  assert.equal(rest, set('2', '9', '9007199254740993'));
});

test('a set with anything else in it, or with more than 512 members, keeps the order in which they were added', () => {
  const many = Array.from({ length: 513 }, (_, at) => String(1000 - at));
  const replies = answers([
    ['sadd', 'mixed', '3', '01', '2'],
    ['smembers', 'mixed'],
    ['sadd', 'many', ...many],
    ['smembers', 'many'],
  ]);
  assert.equal(replies[1], set('3', '01', '2'));
  assert.equal(replies[3], set(...many));
});

test('at level 1 SMEMBERS answers as the versions of that level do', () => {
  const replica = new Replica(undefined, FIRST_LEVEL);
  appendWords(replica.builder, ['sadd', 's', '3', '2']);
  replica.apply(replica.builder.finish(1, 1, 1, FIRST_LEVEL));
  assert.equal(replica.read('smembers', 's'), set('3', '2'));
});

test.run();
