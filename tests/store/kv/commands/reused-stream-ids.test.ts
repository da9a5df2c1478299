/** @module Tests streams in which XSETID has moved the last id below a deleted entry, as after an XADD with a wrong id. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { NEWEST_LEVEL } from '../../../../src/store/kv/level.ts';
import { isErrorReply, OK } from '../../../../src/store/kv/replies/reply.ts';
import { Replica, takeChunks } from '../replica.ts';

const adds = (ids: readonly number[]): string[] => ids.map(id => `xadd s ${id} f v`);
const setBackTo = (id: number): string[] => ['xsetid s 900 maxdeletedid 0-1', `xsetid s ${id}`];
const entriesOf = (ids: readonly number[]) => ids.map(id => [`${id}-0`, ['f', 'v']]);
const UP_TO_99 = Array.from({ length: 99 }, (_, at) => at + 1);

/** The commands, and the entries that they leave. */
const HISTORIES: Readonly<Record<string, readonly [readonly string[], readonly number[]]>> = {
  'lower ids': [
    [...adds([1, 900]), 'xdel s 900', ...setBackTo(1), ...adds([2, 3])],
    [1, 2, 3],
  ],
  'the same id': [
    [...adds([1, 900]), 'xdel s 900', ...setBackTo(1), ...adds([900])],
    [1, 900],
  ],
  'a node without entries': [
    [...adds([5, 900]), 'xdel s 900', 'xtrim s minid 6', ...setBackTo(1), ...adds([2, 7])],
    [2, 7],
  ],
  'a full node': [
    [...adds([...UP_TO_99, 900]), 'xdel s 900', ...setBackTo(99), ...adds([100, 101])],
    [...UP_TO_99, 100, 101],
  ],
};

function after(lines: readonly string[], level: number): Replica {
  const replica = new Replica(undefined, level);
  for (const line of lines) assert.not(isErrorReply(replica.run(...line.split(' '))), line);
  return replica;
}

for (const [name, [lines, ids]] of Object.entries(HISTORIES)) {
  test(`${name}: the snapshot opens at every level`, () => {
    for (let level = 2; level <= NEWEST_LEVEL; level++) {
      const replica = after(lines, level);
      replica.restart();
      assert.equal(replica.run('xrange', 's', '-', '+'), entriesOf(ids));
    }
  });

  test(`${name}: commands find each entry`, () => {
    const replica = after(lines, NEWEST_LEVEL);
    replica.machine.verify();
    assert.is(replica.run('restore', 'copy', '0', String(replica.run('dump', 's'))), OK);
    for (const [at, id] of ids.entries()) {
      assert.equal(replica.run('xrange', 'copy', '-', String(id)), entriesOf(ids.slice(0, at + 1)));
      assert.is(replica.run('xdel', 's', String(id)), 1);
    }
  });
}

test('after an upgrade, a new node does not replace an unsorted node with the same first id', () => {
  const old = after([...adds([5, 900]), 'xdel s 900', 'xtrim s minid 6', ...setBackTo(1), ...adds([2])], 13);
  const replica = new Replica();
  replica.restore(takeChunks(old.machine, 4096));
  replica.epoch++;
  const long = 'x'.repeat(5000);
  replica.run('xadd', 's', '5', 'f', long);
  replica.restart();
  assert.equal(replica.run('xrange', 's', '-', '+'), [...entriesOf([2]), ['5-0', ['f', long]]]);
});

test.run();
