/**
 * Tests blocked clients in the state machine: who is served, and where an element goes that reaches no client.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeTimeTick } from '../../../../src/store/kv/batch/batch.ts';
import { WAIT_OPCODES } from '../../../../src/store/kv/commands/log-commands.ts';
import { ListValue } from '../../../../src/store/kv/values/list-value.ts';
import { CLAIM_MS } from '../../../../src/store/kv/waiters/reservations.ts';
import { SILENCE_MS } from '../../../../src/store/kv/waiters/waiters.ts';
import { testSeed } from '../../../helpers/test-seed.ts';
import { Random } from '../random/random.ts';
import { appendWords, Replica, takeChunks } from '../replica.ts';
import { NODE, OTHER_NODE, WaitingReplica } from './waiting-replica.ts';

const taken = (...reply: readonly string[]) => ['taken', reply];

test('a push serves the clients of all nodes in their order, before the next command of its batch', () => {
  const replica = new WaitingReplica();
  assert.is(replica.wait(1, 'BLPOP q 0', { node: OTHER_NODE }), 'waiting');
  assert.is(replica.wait(1, 'BLPOP q 0'), 'waiting');
  const replies = replica.runAll([
    ['RPUSH', 'q', 'a', 'b', 'c'],
    ['LLEN', 'q'],
    ['DEL', 'q'],
  ]);
  assert.equal(replies, [3, 1, 1]);
  assert.equal(replica.send('claim', 1), taken('q', 'b'));
  assert.equal(replica.send('claim', 1, OTHER_NODE), taken('q', 'a'));
});

test('a client with several keys takes the first ready one', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BRPOP high low 0');
  replica.run('EVAL', "redis.call('lpush', 'low', 'l') redis.call('lpush', 'high', 'h')", '0');
  assert.equal(replica.send('claim', 1), taken('high', 'h'));
});

for (const order of [
  [1, 2, 3],
  [3, 2, 1],
  [2, 1, 3],
  [2, 3, 1],
]) {
  test(`elements return to their places if their clients leave in the order ${order}`, () => {
    const replica = new WaitingReplica();
    for (const id of [1, 2, 3]) replica.wait(id, id === 2 ? 'BLMOVE q mine LEFT RIGHT 0' : 'BLPOP q 0');
    replica.do('RPUSH q a b c d');
    replica.do('RPUSH mine other');
    replica.do('LPUSH q new');
    replica.do('RPUSH q last');
    for (const id of order) replica.send('leave', id);
    assert.equal([replica.list('q'), replica.list('mine')], ['new,a,b,c,d,last', 'other']);
    assert.is(replica.machine.waiterCount, 0);
  });
}

test('an element that is taken a second time keeps its place', () => {
  const replica = new WaitingReplica();
  for (const id of [1, 2]) replica.wait(id, 'BRPOP q 0');
  replica.do('LPUSH q a b c');
  replica.send('leave', 1);
  assert.equal(replica.wait(3, 'BLMPOP 0 1 q RIGHT', { mayTake: true }), ['taken', ['q', ['a']]]);
  for (const id of [2, 3]) replica.send('leave', id);
  assert.is(replica.list('q'), 'c,b,a');
});

for (const removal of [
  'DEL q',
  'UNLINK other q',
  'FLUSHALL',
  'FLUSHDB',
  'PEXPIRE q 50',
  'PEXPIRE q 0',
  'SET q text',
]) {
  for (const [wait, push] of [
    ['BLPOP q 0', 'RPUSH q a'],
    ['BLPOP q 0', 'RPUSH q a b'],
    ['BZPOPMIN q 0', 'ZADD q 1 a'],
    ['BRPOPLPUSH q mine 0', 'RPUSH q a'],
  ] as const) {
    test(`nothing returns after ${wait}, ${push} and ${removal}`, () => {
      const replica = new WaitingReplica();
      replica.do('SELECT 3');
      replica.wait(1, wait);
      replica.do(push);
      replica.do(removal);
      replica.tick(100);
      replica.send('leave', 1);
      assert.equal(replica.read('TYPE', 'q'), {
        kind: 'simple',
        text: removal.startsWith('SET') ? 'string' : 'none',
      });
    });
  }
}

for (const [lines, left] of [
  [['RPUSH fresh b', 'RENAME fresh q'], 'b'],
  [['SET q text', 'DEL q'], ''],
] as const) {
  test(`the only element of a list does not return after ${lines.join(' and ')}`, () => {
    const replica = new WaitingReplica();
    replica.wait(1, 'BLPOP q 0');
    replica.do('RPUSH q a');
    for (const line of lines) replica.do(line);
    replica.send('leave', 1);
    assert.is(replica.list('q'), left);
  });
}

test('an element returns with the TTL of its key, and a member with its score', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BZMPOP 0 1 z MAX COUNT 2');
  replica.run('EVAL', "redis.call('zadd', 'z', 1.5, 'a', 'inf', 'b') redis.call('pexpire', 'z', 900)", '0');
  replica.tick(100);
  replica.send('leave', 1);
  assert.is(replica.read('PTTL', 'z'), 800);
  assert.equal(
    [replica.read('ZCOUNT', 'z', '1.5', '1.5'), replica.read('ZCOUNT', 'z', 'inf', 'inf')],
    [1, 1],
  );
});

test('a DEL that a limit has undone lets the element return', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  replica.do('RPUSH q a b');
  replica.run(
    'EVAL',
    "redis.call('lpush', 'q', 'x') redis.call('del', 'q') return string.rep('x', 2 ^ 31)",
    '0',
  );
  replica.send('leave', 1);
  assert.is(replica.list('q'), 'a,b');
});

test('a node that does not claim loses its elements to the next client, and keeps its place for later', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  replica.wait(2, 'BLPOP q 0');
  for (const id of [1, 2]) replica.wait(id, 'BLPOP q 0', { node: OTHER_NODE });
  replica.do('RPUSH q a');
  assert.is(replica.machine.nextExpiryMs(), replica.nowMs + CLAIM_MS);
  replica.tick(CLAIM_MS);
  assert.equal(replica.send('claim', 1, OTHER_NODE), taken('q', 'a'));
  assert.is(replica.send('claim', 1), 'waiting');
  replica.do('RPUSH q b');
  assert.equal(replica.send('claim', 1), taken('q', 'b'));
});

test('a node accepts only an element that the same batch has reserved', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0', { node: OTHER_NODE });
  for (const id of [1, 2]) replica.wait(id, 'BLPOP q 0');
  assert.is(replica.doAndAccept('RPUSH q a', 1), 'waiting');
  assert.equal(replica.doAndAccept('RPUSH q b', 1), taken('q', 'b'));
  assert.equal(replica.send('accept', 1), taken('q', 'b'), 'a retry learns the outcome');
  replica.do('RPUSH q c');
  assert.is(replica.doAndAccept('RPUSH q d', 2), 'reserved');
  replica.tick(CLAIM_MS);
  assert.is(replica.list('q'), 'a,c,d');
  assert.is(replica.doAndAccept('RPUSH q e', 2), 'reserved');
});

test('a node accepts no older element that it gets because the same batch ends its silence', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  replica.do('RPUSH q older');
  replica.tick(CLAIM_MS);
  replica.builder.append(WAIT_OPCODES.release, ['0', '']);
  assert.is(replica.doAndAccept('RPUSH q new', 1), 'reserved');
});

test('a new leader grants the time for a claim anew', () => {
  const replica = new WaitingReplica();
  const { machine } = replica;
  replica.wait(1, 'BLPOP q 0');
  replica.do('RPUSH q a');
  machine.apply(machine.lastApplied + 1, 2, encodeTimeTick(replica.nowMs + 3 * CLAIM_MS));
  assert.equal([replica.list('q'), machine.nextExpiryMs()], ['', replica.nowMs + 4 * CLAIM_MS]);
});

for (const ttlMs of [CLAIM_MS / 2, 2 * CLAIM_MS]) {
  test(`a stalled client gets a signal with a TTL of ${ttlMs} ms`, () => {
    const replica = new WaitingReplica();
    replica.wait(1, 'BLPOP signal 0');
    replica.run('EVAL', `redis.call('lpush', 'signal', 1) redis.call('pexpire', 'signal', ${ttlMs})`, '0');
    for (let tick = 0; tick < 4; tick++) replica.tick(CLAIM_MS);
    assert.is(replica.machine.nextExpiryMs(), null);
    assert.equal(replica.send('claim', 1), taken('signal', '1'));
  });
}

test('a replica from a snapshot keeps the same state when a string expires at the key of a silent consumer', () => {
  const replica = new WaitingReplica();
  replica.do('XGROUP CREATE feed group $ MKSTREAM');
  replica.wait(1, 'XREADGROUP GROUP group ada BLOCK 0 STREAMS feed >');
  replica.wait(2, 'BLPOP q 0');
  replica.do('RPUSH q a');
  replica.tick(CLAIM_MS);
  replica.do('SET feed text PX 100');
  const restored = new Replica();
  restored.restore(takeChunks(replica.machine, 1024));
  replica.tick(200);
  restored.apply(replica.lastBatch);
  assert.is(restored.machine.hash(), replica.machine.hash());
});

test('the elements of many silent clients return in their order, without moving each other', () => {
  const replica = new WaitingReplica();
  const jobs = Array.from({ length: 300 }, (_, job) => `job${job}`);
  for (const at of jobs.keys()) replica.wait(at + 1, 'BLPOP q 0');
  replica.run('RPUSH', 'q', ...jobs);
  const { pushHead } = ListValue.prototype;
  let pushes = 0;
  ListValue.prototype.pushHead = function (item) {
    pushes++;
    return pushHead.call(this, item);
  };
  try {
    replica.tick(CLAIM_MS);
  } finally {
    ListValue.prototype.pushHead = pushHead;
  }
  assert.is(replica.list('q'), jobs.join());
  assert.is(pushes, jobs.length);
});

const SIGNAL = "redis.call('rpush', 'signal', unpack(ARGV)) redis.call('pexpire', 'signal', 1000)";

const FAILURES: Readonly<Record<string, (replica: WaitingReplica) => void>> = {
  'is silent': replica => replica.tick(CLAIM_MS),
  'loses the client': replica => replica.send('leave', 1),
  restarts: replica => {
    replica.epochs.set(NODE, 2);
    replica.release([]);
  },
};

for (const [failure, fail] of Object.entries(FAILURES)) {
  test(`an expired signal goes to a client that waited before the expiry, if the first node ${failure}`, () => {
    const replica = new WaitingReplica();
    replica.wait(1, 'BLMPOP 0 1 signal LEFT COUNT 3');
    replica.wait(1, 'BLPOP signal 0', { node: OTHER_NODE });
    replica.run('EVAL', SIGNAL, '0', 'a', 'b', 'c');
    replica.tick(500);
    replica.wait(2, 'BLMOVE signal mine LEFT LEFT 0', { node: OTHER_NODE });
    replica.tick(500);
    replica.wait(3, 'BLPOP signal 0', { node: OTHER_NODE });
    replica.restart();
    fail(replica);
    assert.is(replica.read('EXISTS', 'signal'), 0);
    assert.equal(
      [1, 2, 3].map(id => replica.send('claim', id, OTHER_NODE)),
      [taken('signal', 'a'), ['taken', 'b'], 'waiting'],
    );
    replica.send('leave', 1, OTHER_NODE);
    assert.equal([replica.read('EXISTS', 'signal'), replica.send('claim', 3, OTHER_NODE)], [0, 'waiting']);
  });
}

test('a replica from a snapshot keeps the same state when an appended string has replaced a reserved element', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 0');
  replica.do('RPUSH q a');
  replica.do('SET q text');
  replica.run('APPEND', 'q', 'x'.repeat(5000));
  const restored = new Replica();
  restored.restore(takeChunks(replica.machine, 1024));
  for (const line of ['PEXPIRE q 100', 'GETDEL q']) {
    replica.do(line);
    restored.apply(replica.lastBatch);
    assert.is(restored.machine.hash(), replica.machine.hash(), line);
  }
});

test('a client whose timeout has ended delays no element', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP q 1', { timeoutMs: 1000 });
  replica.tick(1000);
  replica.do('RPUSH q a');
  assert.equal([replica.list('q'), replica.send('claim', 1)], ['a', 'gone']);
});

test('a restart of a node returns its reserved elements, but not its claimed ones', () => {
  const replica = new WaitingReplica();
  for (const id of [1, 2, 3]) replica.wait(id, 'BLPOP q 0');
  replica.do('RPUSH q a b');
  replica.send('claim', 1);
  replica.epochs.set(NODE, 2);
  replica.release([]);
  assert.equal([replica.list('q'), replica.machine.waiterCount], ['b', 0]);
});

test('the clients of a node that stays silent are dropped', () => {
  const replica = new WaitingReplica();
  for (const id of [1, 2]) replica.wait(id, 'BLPOP q 0');
  replica.do('RPUSH q a');
  replica.tick(CLAIM_MS);
  replica.tick(SILENCE_MS);
  assert.equal([replica.list('q'), replica.machine.waiterCount], ['a', 0]);
});

test('a repeated or late record takes no second element', () => {
  const replica = new WaitingReplica();
  replica.do('RPUSH q a b c');
  const pop = (id: number) => replica.wait(id, 'BLPOP q 0', { mayTake: true });
  assert.equal([pop(1), pop(1)], [taken('q', 'a'), taken('q', 'a')]);
  replica.release([1]);
  replica.send('leave', 2);
  assert.equal([pop(1), pop(2)], ['gone', 'gone']);
  replica.release([], 3);
  assert.equal([pop(3), replica.list('q')], ['gone', 'b,c']);
});

test('finished waits leave nothing in a snapshot', () => {
  const replica = new WaitingReplica();
  const sizes = [10, 1000].map(last => {
    for (let id = last - 9; id <= last; id++) {
      replica.wait(id, 'BLPOP q 0');
      replica.do('RPUSH q a');
      replica.send('claim', id);
      replica.release([id], id);
    }
    return takeChunks(replica.machine, 2 ** 20)[0]?.length;
  });
  assert.is(sizes[0], sizes[1]);
});

for (const option of ['COUNT 1', 'NOACK']) {
  test(`an entry of a stream goes to the next consumer if the first one is dead (${option})`, () => {
    const replica = new WaitingReplica();
    replica.do('XGROUP CREATE s g $ MKSTREAM');
    const read = (consumer: string): string => `XREADGROUP GROUP g ${consumer} ${option} BLOCK 0 STREAMS s >`;
    replica.wait(1, read('dead'));
    replica.do('XADD s 1-1 job a');
    replica.do('XADD s 2-1 job b');
    assert.match(JSON.stringify(replica.wait(1, read('live'), { node: OTHER_NODE, mayTake: true })), '2-1');
    replica.wait(2, read('live'), { node: OTHER_NODE });
    replica.tick(CLAIM_MS);
    assert.match(JSON.stringify(replica.send('claim', 2, OTHER_NODE)), '1-1');
    assert.not.match(JSON.stringify(replica.read('XINFO', 'CONSUMERS', 's', 'g')), 'returned');
    assert.is(replica.send('claim', 1), 'waiting');
  });
}

test('consumers that leave in any order leave their group as it was', () => {
  const replica = new WaitingReplica();
  replica.do('XADD s 1-1 job old');
  replica.do('XGROUP CREATE s g $');
  for (const id of [1, 2]) replica.wait(id, 'XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
  for (const id of ['2-1', '3-1']) replica.do(`XADD s ${id} job new`);
  for (const id of [1, 2]) replica.send('leave', id);
  const info = JSON.stringify(replica.read('XINFO', 'GROUPS', 's'));
  assert.match(info, '"consumers",1,"pending",0,"last-delivered-id","1-1","entries-read",1,"lag",2');
});

test('a replica that restarts from snapshots, and one with an observer, keep the same state', () => {
  const keys = ['a', 'b', 'c'];
  for (let seed = testSeed(); seed < testSeed() + 25; seed++) {
    const random = new Random(seed);
    const key = (): string => random.pick(keys);
    const replica = new WaitingReplica();
    const restarting = new Replica();
    restarting.machine.observe({ keyChanged: () => {}, allChanged: () => {} });
    const node = (): number => random.pick([NODE, OTHER_NODE]);
    const write = (): string =>
      random.pick([
        `RPUSH ${key()} x y`,
        `LPUSH ${key()} ${random.draw(9)}`,
        `LPOP ${key()}`,
        `RPOP ${key()}`,
        `DEL ${key()}`,
        `PEXPIRE ${key()} 2500`,
        `PERSIST ${key()}`,
        `RENAME ${key()} ${key()}`,
        `LREM ${key()} 1 x`,
        `SET ${key()} 1`,
        'ZADD z 1 a 2 b',
        'XGROUP CREATE s g 0 MKSTREAM',
        'XADD s * f v',
        'SWAPDB 0 1',
        'FLUSHDB',
        `GETDEL ${key()}`,
        `SORT ${key()} ALPHA STORE ${key()}`,
        `COPY ${key()} ${key()}`,
        `MOVE ${key()} 1`,
        `ZADD ${key()} 1 a`,
        `${random.pick(['DEL', 'PERSIST'])} ${random.pick(['z', 's', 't'])}`,
        `PEXPIRE ${random.pick(['z', 's'])} 1000`,
        'XGROUP CREATE t g 0 MKSTREAM',
        'XADD t * f v',
      ]);
    const wait = (): string =>
      random.pick([
        `BLPOP ${key()} ${key()} 0`,
        'BLPOP a b c 0',
        `BRPOP ${key()} 0`,
        `BLMOVE ${key()} ${key()} LEFT RIGHT 0`,
        `BLMPOP 0 1 ${key()} RIGHT COUNT 3`,
        `BZPOPMIN z ${key()} 0`,
        'XREADGROUP GROUP g c NOACK BLOCK 0 STREAMS t s > >',
        'XREADGROUP GROUP g c BLOCK 0 STREAMS s >',
      ]);
    let lastId = 0;
    const recentId = (): number => lastId - random.draw(6);
    const actions = [
      () =>
        replica.wait(++lastId, wait(), {
          node: node(),
          mayTake: random.draw(2) === 0,
          timeoutMs: random.pick([0, 0, 1500]),
        }),
      () => replica.send(random.pick(['claim', 'leave', 'timeout']), recentId(), node()),
      () => replica.doAndAccept(write(), recentId(), node()),
      () => replica.release([recentId()], lastId - 6, node()),
      () => replica.do(write()),
      () => {
        for (let count = 0; count < 3; count++) appendWords(replica.builder, write().split(' '));
        replica.applyBuilt();
      },
      () => replica.tick(random.draw(1500)),
    ];
    for (let step = 0; step < 100; step++) {
      if (random.draw(50) === 0) replica.epochs.set(node(), step + 2);
      random.pick(actions)();
      restarting.apply(replica.lastBatch);
      assert.is(restarting.machine.hash(), replica.machine.hash(), `seed ${seed}, step ${step}`);
      assert.is(restarting.machine.nextExpiryMs(), replica.machine.nextExpiryMs());
      if (random.draw(4) === 0) restarting.restart();
    }
  }
});

test.run();
