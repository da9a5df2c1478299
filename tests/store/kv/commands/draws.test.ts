/**
 * Tests the random choice of elements. Thousands of elements are drawn in steps, each with the same probability, and whole collections are
 * returned in the order of Redis.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isSteps } from '../../../../src/store/kv/execution/steps.ts';
import { SEEN_IN_A_STEP, STEP_ELEMENTS } from '../../../../src/store/kv/pausing.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica, type Words } from '../replica.ts';

const test = suite('draws');

const SIZE = 4 * SEEN_IN_A_STEP;
const numbers = Array.from({ length: SIZE }, (_, number) => number);
const members = numbers.map(number => `m${number}`);

function filled(): Replica {
  const replica = new Replica();
  replica.runAll([
    ['SADD', 'set', ...members],
    ['HSET', 'hash', ...members.flatMap((member, at) => [member, `v${at}`])],
    ['ZADD', 'zset', ...members.flatMap((member, at) => [String(at), member])],
  ]);
  return replica;
}

/** Runs a read one step at a time. */
function readInSteps(replica: Replica, words: Words, between: () => void) {
  const begun = replica.machine.beginRead(words);
  if (!isSteps(begun)) return { reply: begun, pauses: 0 };
  for (let pauses = 1; ; pauses++) {
    between();
    const { done, value } = begun.next();
    if (done === true) return { reply: value, pauses };
  }
}

const textsOf = (reply: Reply): string[] =>
  (Array.isArray(reply) ? reply : (reply as { readonly items: readonly Reply[] }).items).map(String);

for (const [name, key] of [
  ['SRANDMEMBER', 'set'],
  ['HRANDFIELD', 'hash'],
  ['ZRANDMEMBER', 'zset'],
] as const) {
  test(`${name} by the thousand pauses, and answers for the moment at which it began`, () => {
    const replica = filled();
    replica.run('RENAME', key, `kept:${key}`);
    for (const count of [SIZE / 16, SIZE / 2, SIZE - 1, SIZE, 2 * SIZE, -SIZE]) {
      replica.run('COPY', `kept:${key}`, key);
      const { reply, pauses } = readInSteps(replica, [name, key, String(count)], () => {
        replica.run('DEL', key);
      });
      const drawn = textsOf(reply);
      const handled = count > 0 && count < SIZE / 8 ? count / STEP_ELEMENTS : SIZE / SEEN_IN_A_STEP;
      assert.ok(pauses >= handled - 1, `${pauses} pauses for ${count}`);
      assert.is(drawn.length, count < 0 ? -count : Math.min(count, SIZE));
      assert.ok(drawn.every(member => /^m\d+$/.test(member) && Number(member.slice(1)) < SIZE));
      // With repetition, about 63 of 100 draws are different.
      const different = new Set(drawn).size / drawn.length;
      assert.ok(
        count < 0 ? Math.abs(different - 0.632) < 0.02 : different === 1,
        `${different} for ${count}`,
      );
    }
  });
}

test('what is drawn in steps does not follow from what others do in the pauses', () => {
  const replies = [1, 2].map(reads => {
    const replica = filled();
    for (const count of [SIZE / 16, SIZE / 4]) replica.builder.append(382, ['set', String(count)]);
    let applied = replica.machine.apply(
      replica.machine.lastApplied + 1,
      1,
      replica.builder.finish(1, 1, 1000),
      1,
    );
    let pauses = 0;
    while (applied.outcome === 'paused') {
      pauses++;
      for (let read = 0; read < reads; read++) replica.machine.readWords(['RANDOMKEY'], 0, 3);
      applied = replica.machine.resume(1);
    }
    assert.ok(pauses > SIZE / 4 / STEP_ELEMENTS, `${pauses} pauses`);
    return [applied.replies, replica.machine.hash()];
  });
  assert.equal(replies[0], replies[1]);
});

test('each element is drawn as often as any other, at each place of the reply', () => {
  const replica = new Replica();
  replica.run('SADD', 'set', 'a', 'b', 'c', 'd', 'e', 'f');
  const ROUNDS = 6000;
  for (const count of [2, 5]) {
    const found = new Map<string, number>();
    for (let round = 0; round < ROUNDS; round++) {
      for (const [place, member] of textsOf(replica.read('SRANDMEMBER', 'set', String(count))).entries())
        found.set(member + place, (found.get(member + place) ?? 0) + 1);
    }
    assert.is(found.size, 6 * count);
    for (const [where, times] of found) assert.ok(Math.abs(times - ROUNDS / 6) < 150, `${where}: ${times}`);
  }
});

test('a whole set of integers comes by value, a sorted set from its end, as in Redis', () => {
  const replica = new Replica();
  replica.run('SADD', 'set', '30', '-4', '5', '1000');
  replica.run('ZADD', 'zset', '1', 'a', '2', 'b');
  const sorted = ['-4', '5', '30', '1000'];
  assert.equal(replica.read('SRANDMEMBER', 'set', '4'), sorted);
  assert.equal(replica.read('SRANDMEMBER', 'set', '9'), sorted);
  assert.equal(replica.read('ZRANDMEMBER', 'zset', '2'), ['b', 'a']);
  assert.equal(replica.run('SPOP', 'set', '4'), { kind: 'set', items: sorted });
  assert.is(replica.run('EXISTS', 'set'), 0);
});

test.run();
