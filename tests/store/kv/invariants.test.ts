/**
 * Tests that `verify` notices a wrong state, and that no command causes one.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { KeyTable } from '../../../src/store/kv/store/key-table.ts';
import { Dispatcher } from '../../../src/store/kv/waiters/dispatcher.ts';
import { Gaps } from '../../../src/store/kv/waiters/gaps.ts';
import { KeyGaps } from '../../../src/store/kv/waiters/key-gaps.ts';
import { Priorities } from '../../../src/store/kv/waiters/priorities.ts';
import { WaitQueues } from '../../../src/store/kv/waiters/wait-queues.ts';
import { Replica } from './replica.ts';
import { WaitingReplica } from './waiters/waiting-replica.ts';

const DAMAGES: readonly (readonly [RegExp, (table: KeyTable) => void])[] = [
  [/knows its slot/, ({ log, slots }) => log.setSlot(slots.get(0), 1)],
  [
    /finds each entry/,
    ({ log, slots }) =>
      log.chunkOf(slots.get(0)).bytes.fill(0, log.keyStart(slots.get(0)), log.valueStart(slots.get(0))),
  ],
  [/only the entries of the slots/, ({ slots }) => slots.pop()],
  [/a past change/, ({ log, slots }) => log.setVersion(slots.get(0), 1000)],
  [/each object belongs/, ({ objects }) => objects.add('orphan')],
  [/each deadline belongs/, ({ log, slots }) => log.setHeapPlace(slots.get(0), -1)],
  [/its place in the heap/, ({ log, slots }) => log.setHeapPlace(slots.get(0), 1)],
  [/counts the bytes/, table => table.contentBytes++],
];

test('the check of the key table notices each structure that disagrees with the others', () => {
  for (const [message, damage] of DAMAGES) {
    const replica = new Replica();
    replica.run('SET', 'first', '1', 'PX', '100');
    replica.run('SET', 'second', '2', 'PX', '200');
    replica.run('RPUSH', 'list', 'a');
    replica.machine.verify();
    damage(replica.databases.at(0).table);
    assert.throws(() => replica.machine.verify(), message);
  }
});

test('the check notices a list of hosts that contradicts itself', () => {
  const { machine } = new Replica();
  machine.hosts = { version: 1, founders: 3, hosts: [] };
  assert.throws(() => machine.verify(), /it has no host/);
});

/** Two clients take jobs, one of them with a postponed result. The list gets shorter, and both leave. */
function competeForJobs(): void {
  const replica = new WaitingReplica();
  replica.wait(1, 'BRPOP high 0');
  replica.wait(2, 'BLPOP high low 0');
  replica.do('RPUSH high a');
  replica.do('RPUSH low b');
  replica.do('LPUSH high c d');
  replica.do('LPOP high');
  replica.send('claim', 1);
  for (const id of [1, 2]) replica.send('leave', id);
}

/** Lets the compiler check the name. */
const skipped = <Owner extends object>(prototype: Owner, name: keyof Owner) => ({ prototype, name });

const SKIPPED_METHODS: readonly (readonly [{ prototype: object; name: PropertyKey }, RegExp])[] = [
  [skipped(Dispatcher.prototype, 'serve'), /clients of each changed key are served/],
  [skipped(WaitQueues.prototype, 'append'), /in the queue of each key/],
  [skipped(WaitQueues.prototype, 'remove'), /queues have only waiting clients/],
  [skipped(Priorities.prototype, 'add'), /hold back lower priorities/],
  [skipped(Priorities.prototype, 'remove'), /hold back lower priorities/],
  [skipped(Gaps.prototype, 'close'), /a gap belongs to a result/],
  [skipped(KeyGaps.prototype, 'open'), /without gaps and movers is forgotten/],
  [skipped(KeyGaps.prototype, 'close'), /a gap belongs to a result/],
];

test('the checks of the waiters notice a method that does nothing', () => {
  competeForJobs();
  for (const [{ prototype, name }, message] of SKIPPED_METHODS) {
    const original: unknown = Reflect.get(prototype, name);
    Reflect.set(prototype, name, () => {});
    try {
      assert.throws(competeForJobs, message);
    } finally {
      Reflect.set(prototype, name, original);
    }
  }
});

test.run();
