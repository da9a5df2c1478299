/**
 * Tests that no client gets an element of a later key while an element of an earlier key may still return.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isArrayReply, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { CLAIM_MS } from '../../../../src/store/kv/waiters/reservations.ts';
import { Random } from '../random/random.ts';
import { NODE, OTHER_NODE, WaitingReplica } from './waiting-replica.ts';

const taken = (...reply: readonly string[]) => ['taken', reply];

/** The other node has reserved the only element of `high`, and client 1 of this node has found an element in `low`. */
function behindReservedElement(): WaitingReplica {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP high low 0', { node: OTHER_NODE });
  replica.do('RPUSH high h');
  replica.do('RPUSH low l1 l2');
  assert.is(replica.wait(1, 'BLPOP high low 0', { mayTake: true }), 'postponed');
  assert.is(replica.list('low'), 'l2');
  return replica;
}

test('a client keeps its element of the second key when the element of the first key is claimed', () => {
  const replica = behindReservedElement();
  replica.do('RPUSH high later');
  for (const verb of ['claim', 'timeout'] as const) assert.is(replica.send(verb, 1), 'postponed');
  replica.send('claim', 1, OTHER_NODE);
  assert.equal(replica.send('claim', 1), taken('low', 'l1'));
});

const RETURNS: Record<string, (replica: WaitingReplica) => unknown> = {
  'is silent': replica => replica.tick(CLAIM_MS),
  'loses its client': replica => replica.send('leave', 1, OTHER_NODE),
  'starts again': replica => {
    replica.epochs.set(OTHER_NODE, 2);
    replica.release([], 0, OTHER_NODE);
  },
};

for (const [event, cause] of Object.entries(RETURNS)) {
  test(`a client gets the element of the first key instead when the other node ${event}`, () => {
    const replica = behindReservedElement();
    replica.restart();
    cause(replica);
    assert.equal(replica.send('claim', 1), taken('high', 'h'));
    assert.is(replica.list('low'), 'l1,l2');
  });
}

test('a client keeps its element when the element of the first key cannot return', () => {
  const replica = behindReservedElement();
  replica.do('DEL high');
  replica.tick(CLAIM_MS);
  assert.equal(replica.send('claim', 1), taken('low', 'l1'));
});

test('a postponed client keeps its place among the clients that wait for the returned elements', () => {
  const replica = new WaitingReplica();
  for (const id of [1, 2]) replica.wait(id, 'BLPOP high 0', { node: OTHER_NODE });
  replica.wait(1, 'BLPOP high 0');
  replica.wait(2, 'BLPOP high low 0');
  replica.wait(3, 'BLPOP high 0');
  replica.do('RPUSH high a b');
  replica.do('RPUSH low l');
  replica.tick(CLAIM_MS);
  const replies = [1, 2, 3].map(id => replica.send('claim', id));
  assert.equal(replies, [taken('high', 'a'), taken('high', 'b'), 'waiting']);
});

test('a postponed client delays no client of other keys', () => {
  const replica = behindReservedElement();
  for (const id of [2, 3]) replica.wait(id, 'BLPOP x y 0');
  replica.do('RPUSH x 1');
  replica.do('RPUSH y 2');
  assert.equal([replica.send('claim', 2), replica.send('claim', 3)], [taken('x', '1'), taken('y', '2')]);
});

test('a postponed element returns too if its node dies', () => {
  const replica = behindReservedElement();
  replica.send('claim', 1, OTHER_NODE);
  replica.tick(CLAIM_MS);
  assert.is(replica.list('low'), 'l1,l2');
});

test('a reserved element delays no client of the same key, of another order, or of streams', () => {
  const replica = behindReservedElement();
  assert.equal(replica.wait(2, 'BLPOP low high 0', { mayTake: true }), taken('low', 'l2'));
  replica.do('RPUSH high h2');
  assert.equal(replica.wait(3, 'BLPOP high low 0', { mayTake: true }), taken('high', 'h2'));
  for (const key of ['s', 't']) replica.do(`XGROUP CREATE ${key} g 0 MKSTREAM`);
  const read = 'XREADGROUP GROUP g c BLOCK 0 STREAMS s t > >';
  replica.wait(2, read, { node: OTHER_NODE });
  for (const key of ['s', 't']) replica.do(`XADD ${key} 1-1 f v`);
  assert.ok(isArrayReply(replica.wait(4, read, { mayTake: true })));
});

test('clients that name two keys in opposite orders do not wait for each other', () => {
  const replica = new WaitingReplica();
  replica.wait(1, 'BLPOP a b 0');
  replica.wait(2, 'BLPOP b a 0');
  replica.do('RPUSH b 1');
  replica.do('RPUSH a 2');
  assert.is(replica.send('claim', 2), 'postponed');
  assert.equal([replica.send('claim', 1), replica.send('claim', 2)], [taken('b', '1'), taken('a', '2')]);
});

test('workers get all jobs once and in the order of priority, wherever the workers of a dead node waited', () => {
  const keys = ['high', 'middle', 'low'];
  const pop = `BLPOP ${keys.join(' ')} 0`;
  for (let seed = 1; seed <= 100; seed++) {
    const random = new Random(seed);
    const replica = new WaitingReplica();
    const live = new Set<number>();
    let lastId = 0;
    const begin = (node: number): void => {
      replica.wait(++lastId, pop, { node });
      if (node === NODE) live.add(lastId);
    };
    for (let worker = 0; worker < 6; worker++) begin(random.pick([NODE, OTHER_NODE]));
    begin(NODE);
    const jobs = keys.flatMap(key => Array.from({ length: 1 + random.draw(4) }, (_, job) => [key, `${job}`]));
    for (const [key, job] of jobs) replica.do(`RPUSH ${key} ${job}`);
    const received: Reply[] = [];
    for (let round = 0; round < 40 && received.length < jobs.length; round++) {
      // The replies of one round are concurrent, so they have no order.
      const replies = [...live].map(id => ({ id, reply: replica.send('claim', id) }));
      const served = replies.flatMap(({ id, reply }) =>
        isArrayReply(reply) ? [{ id, job: reply[1] ?? null }] : [],
      );
      const rankOf = (job: Reply): number => keys.indexOf(String(isArrayReply(job) && job[0]));
      received.push(...served.map(({ job }) => job).sort((one, other) => rankOf(one) - rankOf(other)));
      for (const { id } of served) {
        live.delete(id);
        begin(NODE);
      }
      replica.tick(CLAIM_MS / 4);
      if (random.draw(3) === 0) replica.restart();
    }
    const keyOf = (job: Reply): unknown => isArrayReply(job) && job[0];
    assert.equal(received.map(keyOf), jobs.map(keyOf), `seed ${seed}`);
    assert.equal(received.map(String).sort(), jobs.map(String).sort(), `seed ${seed}`);
  }
});

test.run();
