/** @module Tests what ends the wait of a consumer, and what a restored backup does with blocked clients. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WAITING_GROUP_READ } from '../../../../src/store/kv/commands/streams/xread-waiting.ts';
import type { Waiting } from '../../../../src/store/kv/execution/command.ts';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { takeChunks } from '../replica.ts';
import { resultOf, WaiterParts } from './waiter-parts.ts';
import { NODE, OTHER_NODE, WaitingReplica } from './waiting-replica.ts';

const consume = (group: string, name: string): string =>
  `XREADGROUP GROUP ${group} ${name} COUNT 1 BLOCK 0 STREAMS s >`;

for (const line of [
  'DEL s',
  'RENAME s other',
  'MOVE s 1',
  'FLUSHDB',
  'FLUSHALL',
  'SWAPDB 0 1',
  'XGROUP DESTROY s g',
]) {
  test(`${line} ends the wait of a consumer with an error, but not that of a list`, () => {
    const replica = new WaitingReplica();
    replica.do('XGROUP CREATE s g 0 MKSTREAM');
    replica.wait(1, 'XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
    replica.wait(2, 'BLPOP q 0');
    replica.do(line);
    assert.match(JSON.stringify(replica.send('claim', 1)), /taken.*(NOGROUP|UNBLOCKED)/);
    assert.is(replica.send('claim', 2), 'waiting');
  });
}

test('a client of a list does not keep a later consumer of the same key from its error', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP s 0');
  replica.do('XGROUP CREATE s g 0 MKSTREAM');
  replica.wait(2, 'XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
  replica.do('DEL s');
  assert.match(JSON.stringify(replica.send('claim', 2)), /taken.*(NOGROUP|UNBLOCKED)/);
});

test('a pop that removes an expired stream ends the wait of its consumer', () => {
  const parts = new WaiterParts();
  parts.run('XGROUP CREATE s g 0 MKSTREAM; PEXPIRE s 100');
  const consumer = parts.begin(consume('g', 'ada'));
  parts.dispatcher.serve();
  // An entry removes only some of the expired keys in advance.
  parts.pass(200);
  const pop = parts.begin('BLPOP s 0');
  parts.dispatcher.serve();
  assert.match(JSON.stringify(consumer.result), /NOGROUP/);
  assert.is(resultOf(pop), 'waiting');
});

test('each group gets each entry, and the consumers of all groups are served in the order of their arrival', () => {
  const parts = new WaiterParts();
  parts.run('XGROUP CREATE s g 0 MKSTREAM; XGROUP CREATE s h 0; XGROUP CREATE s ahead 9');
  parts.run('XGROUP CREATE t g 0 MKSTREAM');
  const groups = ['ahead', 'h', 'g', 'g', 'h', 'g', 'h'];
  const waits = groups.map((group, at) => parts.begin(consume(group, `c${at}`)));
  const elsewhere = parts.begin('XREADGROUP GROUP g both COUNT 1 BLOCK 0 STREAMS s t > >');
  const woken = (lines: string) => parts.newsOf(() => parts.write(lines)).woken;
  assert.equal(woken('XADD s 1 job a; XADD s 2 job b'), [2, 3, 4, 5]);
  assert.equal(
    waits.map(wait => /job,(\w)/.exec(JSON.stringify(wait.result).replaceAll('"', ''))?.[1] ?? '-').join(''),
    '-aabb--',
  );
  // A group whose first consumers have left is still served, and one without consumers delays no other.
  parts.leave(waits[5] ?? elsewhere);
  assert.equal(woken('XADD t 1 job c'), [8]);
  assert.equal(woken('XADD s 3 job d'), [7]);
  assert.equal(woken('XGROUP SETID s ahead 0'), [1]);
});

test('the number of consumers that are asked for an entry does not grow with those that wait', () => {
  const askedWith = (consumers: number): number => {
    const parts = new WaiterParts();
    parts.run('XGROUP CREATE s g 0 MKSTREAM; XGROUP CREATE s ahead 9');
    let asked = 0;
    const isReady: Waiting['isReady'] = (...given) => {
      asked++;
      return WAITING_GROUP_READ.isReady?.(...given) === true;
    };
    for (let at = 0; at < consumers; at++) {
      parts.begin(consume(at % 2 === 0 ? 'ahead' : 'g', `c${at}`), { waiting: { isReady } });
      parts.dispatcher.serve();
    }
    assert.equal(parts.newsOf(() => parts.write('XADD s 1 job a')).woken, [2]);
    return asked;
  };
  assert.is(askedWith(200), askedWith(4));
});

test('SWAPDB serves the clients of the keys that it brings, the oldest client first', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLMOVE z done LEFT RIGHT 0');
  replica.wait(2, 'BLMOVE a done LEFT RIGHT 0');
  for (const line of ['SELECT 1', 'RPUSH a second', 'RPUSH z first', 'SWAPDB 0 1', 'SELECT 0'])
    replica.do(line);
  assert.is(replica.list('done'), 'first,second');
});

test('a new cluster from this state has no clients, and its reserved elements are back in their order', () => {
  const replica = new WaitingReplica();
  replica.do('RPUSH q a b c d');
  replica.wait(1, 'BLPOP q 0', { node: OTHER_NODE });
  replica.wait(1, 'BLPOP q 0', { mayTake: true });
  replica.wait(2, 'BLPOP q 0', { node: NODE });
  const restorer = new Restorer();
  for (const chunk of takeChunks(replica.machine, 4096)) restorer.push(chunk);
  const state = restorer.finish();
  state.waiters.clear();
  replica.machine.restore(state);
  replica.machine.verify();
  assert.equal([replica.list('q'), state.waiters.isUnused], ['a,c,d', true]);
});

test.run();
