/**
 * Tests commands with hundreds of thousands of arguments and collections with as many elements. No such command may crash a replica.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Replica, takeChunks, type Words } from '../replica.ts';

const test = suite('long commands');

const COUNT = 200_000;
const numbers = Array.from({ length: COUNT }, (_, number) => String(number));

/** Like `Replica.run`, which accepts fewer arguments. */
const run = (replica: Replica, ...words: readonly (string | readonly string[])[]) => {
  const all: Words = words.flat();
  return replica.runAll([all])[0];
};

test('SORT of many elements', () => {
  const replica = new Replica();
  for (const [add, key] of [
    ['RPUSH', 'list'],
    ['SADD', 'set'],
  ] as const) {
    run(replica, add, key, numbers);
    assert.is(run(replica, 'SORT', key, 'STORE', 'sorted'), COUNT);
    assert.equal(run(replica, 'LRANGE', 'sorted', '0', '2'), ['0', '1', '2']);
  }
});

test('BITFIELD and BITOP with many words', () => {
  const replica = new Replica();
  const replies = run(
    replica,
    'BITFIELD',
    'bits',
    numbers.flatMap(() => ['SET', 'u8', '8', '7']),
  );
  assert.is((replies as readonly unknown[]).length, COUNT);
  assert.is(run(replica, 'BITOP', 'OR', 'result', 'bits', numbers), 2);
  assert.is(run(replica, 'GET', 'result'), '\0\x07');
});

test('a stream entry with many fields is dumped, and kept in a snapshot', () => {
  const replica = new Replica();
  run(
    replica,
    'XADD',
    'stream',
    '1-1',
    numbers.flatMap(number => [number, 'v']),
  );
  assert.is(typeof run(replica, 'DUMP', 'stream'), 'string');
  const other = new Replica();
  other.restore(takeChunks(replica.machine, 1024 * 1024));
  assert.is(other.machine.hash(), replica.machine.hash());
});

test('many members drawn at once', () => {
  const replica = new Replica();
  run(replica, 'SADD', 'set', numbers);
  const drawn = run(replica, 'SPOP', 'set', String(COUNT / 2)) as { readonly items: readonly string[] };
  assert.is(new Set(drawn.items).size, COUNT / 2);
  assert.is(run(replica, 'SCARD', 'set'), COUNT / 2);
});

test.run();
