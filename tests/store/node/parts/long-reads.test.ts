/** @module Tests how long reads share the turns of a node. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PausingReply } from '../../../../src/store/kv/execution/command.js';
import { LongReads } from '../../../../src/store/node/requests/long-reads.js';
import { Calls } from '../../../helpers/stubs.js';

/** A command that pauses `pauses` times, and then replies with its name. */
function* command(calls: Calls, name: string, pauses: number): PausingReply {
  try {
    for (let pause = 0; pause < pauses; pause++) {
      calls.add(name);
      yield;
    }
    return name;
  } finally {
    calls.add(name, 'ends');
  }
}

test('a turn runs two steps, and the reads take turns', () => {
  const calls = new Calls();
  const reads = new LongReads();
  assert.equal(reads.work(), []);
  for (const [id, name] of ['a', 'b', 'c'].entries())
    reads.add({ id, replies: [command(calls, name, 9)], index: 1, term: 1 });
  assert.equal(
    [reads.work(), calls.take(), reads.work(), calls.take(), reads.count],
    [[], 'a; b', [], 'c; a', 3],
  );
});

test('a read is done when all its commands are, with the replies in their places', () => {
  const calls = new Calls();
  const reads = new LongReads();
  reads.add({ id: 7, replies: [command(calls, 'a', 1), 'plain', command(calls, 'b', 0)], index: 5, term: 2 });
  assert.equal([reads.work(), calls.take()], [[], 'a; a ends']);
  assert.equal(reads.work(), [{ kind: 'done', id: 7, replies: ['a', 'plain', 'b'], index: 5, term: 2 }]);
  assert.is(reads.count, 0);
});

test('a node that takes its reads back ends their commands', () => {
  const calls = new Calls();
  const reads = new LongReads();
  reads.add({ id: 7, replies: ['plain', command(calls, 'a', 9)], index: 5, term: 2 });
  reads.work();
  assert.equal([reads.takeAll().map(({ id }) => id), calls.take(), reads.count], [[7], 'a; a; a ends', 0]);
});

test.run();
