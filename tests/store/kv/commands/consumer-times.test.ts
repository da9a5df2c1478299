/**
 * Tests the information of XINFO about consumers and groups: when a consumer last received an entry, and how far a group is behind.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../replica.ts';

const run = (replica: Replica, text: string): Reply => replica.run(...text.split(' '));

/** Returns a field of the first map in a reply. */
function factOf(reply: Reply, name: string): Reply | undefined {
  const first = Array.isArray(reply) ? reply[0] : reply;
  if (typeof first !== 'object' || first === null || !('items' in first)) return undefined;
  const at = first.items.indexOf(name);
  return at < 0 ? undefined : first.items[at + 1];
}

const timesOf = (replica: Replica): readonly unknown[] => {
  const reply = replica.read('xinfo', 'consumers', 's', 'g');
  return [factOf(reply, 'idle'), factOf(reply, 'inactive')];
};

test('a consumer is idle since it was heard of, and inactive since it was given an entry', () => {
  const replica = new Replica();
  run(replica, 'xgroup create s g $ mkstream');
  run(replica, 'xreadgroup group g c streams s >');
  assert.equal(timesOf(replica), [0, -1]);
  run(replica, 'xadd s 1-1 f v');
  run(replica, 'xreadgroup group g c streams s >');
  replica.tick(500);
  const before = replica.read('raft.version', 's');
  run(replica, 'xreadgroup group g c streams s >');
  assert.equal(replica.read('raft.version', 's'), before, 'nothing for it is no change for who watches');
  run(replica, 'xreadgroup group g c streams s 0');
  replica.tick(20);
  assert.equal(timesOf(replica), [20, 520]);
  const hash = replica.machine.hash();
  replica.restart();
  assert.equal(timesOf(replica), [20, 520]);
  assert.is(replica.machine.hash(), hash);
  run(replica, 'xclaim s g c 0 1-1');
  assert.equal(timesOf(replica), [0, 0]);
});

test('at level 2 nobody notes when a consumer was given an entry', () => {
  const replica = new Replica(undefined, 2);
  for (const text of ['xadd s 1-1 f v', 'xgroup create s g 0', 'xreadgroup group g c streams s >'])
    run(replica, text);
  assert.equal(timesOf(replica), [0, undefined]);
});

test('a group that begins behind the stream is as far behind as the stream is long', () => {
  const replica = new Replica();
  run(replica, 'xadd s 1-1 f v');
  run(replica, 'xgroup create s g 0 entriesread 7');
  const lag = () => factOf(replica.read('xinfo', 'groups', 's'), 'lag');
  assert.is(lag(), 1);
  run(replica, 'xreadgroup group g c streams s >');
  assert.is(lag(), 0);
  for (const id of ['2-1', '3-1', '4-1']) run(replica, `xadd s ${id} f v`);
  run(replica, 'xdel s 1-1');
  assert.is(lag(), 3);
});

test.run();
