/**
 * Tests sorted sets as part of the replicated state.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SortedSetValue } from '../../../../src/store/kv/values/sorted-set-value.ts';
import { seededDraw } from '../random/random.ts';
import { Replica } from '../replica.ts';

test('the hash depends on members and scores only, not on the way there', () => {
  const draw = seededDraw(3);
  const lived = new SortedSetValue();
  for (let step = 0; step < 5_000; step++) {
    const member = `m${draw(700)}`;
    if (draw(4) === 0) lived.delete(member);
    else lived.set(member, draw(100) / 7);
  }
  const rebuilt = new SortedSetValue();
  rebuilt.addTexts([...lived.texts()]);
  for (const same of [rebuilt, lived.copy()]) {
    assert.is(same.contentHash, lived.contentHash);
    assert.is(same.byteSize, lived.byteSize);
    assert.equal([...same.texts()], [...lived.texts()]);
  }
  rebuilt.set('m0', 0.1);
  const before = rebuilt.contentHash;
  rebuilt.set('m0', 0.2);
  assert.is.not(rebuilt.contentHash, before);
});

test('a snapshot holds a large sorted set as it was, and costs the first change to it next to nothing', () => {
  const replica = new Replica();
  const add = (from: number, to: number) =>
    replica.run(
      'zadd',
      'big',
      ...Array.from({ length: to - from }, (_, i) => [`${i % 977}.5`, `m${from + i}`]).flat(),
    );
  for (let from = 0; from < 100_000; from += 10_000) add(from, from + 10_000);
  const [hash, whole] = [replica.machine.hash(), replica.read('zrange', 'big', '0', '-1', 'withscores')];
  const cursor = replica.machine.beginSnapshot();
  const chunks = [cursor.next(64 * 1024)];
  replica.run('zincrby', 'big', '1000', 'm0');
  // Only the header and the current changes wait, not 2 MB.
  assert.ok(cursor.waitingBytes < 200_000, `${cursor.waitingBytes} bytes wait`);
  for (let step = 0; step < 500; step++) replica.run('zrem', 'big', `m${step * 13}`);
  for (let chunk = cursor.next(64 * 1024); chunk !== null; chunk = cursor.next(64 * 1024)) chunks.push(chunk);
  const restored = new Replica();
  restored.restore(chunks.filter(chunk => chunk !== null));
  assert.is(restored.machine.hash(), hash);
  assert.equal(restored.read('zrange', 'big', '0', '-1', 'withscores'), whole);
});

test.run();
