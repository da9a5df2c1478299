/** @module Tests which client sends a pop below level 8, when it does so, and what ends its wait. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PollingRoom } from '../../../../src/store/engine/waiting/polling-room.js';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.js';
import { error, NULL_ARRAY } from '../../../../src/store/kv/replies/reply.js';
import { Replica } from '../../kv/replica.js';
import { REFUSED, replied, requestOf, ScriptedStore, UNKNOWN } from './scripted-store.js';

const NOTHING = replied(NULL_ARRAY);
const JOB = replied(['q', 'job']);

/** The session is open, and the test ends each catch-up. */
function setUp() {
  const store = new ScriptedStore();
  store.reachedLevel = 7;
  store.isLagging = true;
  const room = new PollingRoom(store, () => store.reachedLevel > 7);
  const enter = (line = 'BLPOP q 0', timeoutMs = 0) => room.enter(requestOf(line, timeoutMs), store.answer);
  /** Changes a key without telling the room. */
  const put = (count: number, key = 'q', type = 'list') => store.supplies.set(key, { type, count });
  const push = (count: number, key = 'q', type = 'list'): void => {
    put(count, key, type);
    room.keyChanged(key);
    store.pass(0);
  };
  /** The open commands, without their numbers in the session. */
  const sent = () => store.open.map(({ words }) => words.slice(1).join(' '));
  enter().leave();
  store.settle(replied(7));
  return { store, room, enter, put, push, sent };
}

test('a client without an element and a timeout sends nothing, has no timer, and is settled', () => {
  const { store, room, enter, put, sent } = setUp();
  put(0);
  const place = enter('BLPOP q other 0');
  store.pass(0);
  assert.equal([sent(), store.timers, place.isSettled(), room.size], [[], [], true, 1]);
  room.keyChanged('unknown');
  assert.equal(store.timers, []);
});

test('a new client sends its own command at once if one of its keys has an element', () => {
  const { store, room, enter, put, sent } = setUp();
  put(1);
  enter('BLPOP empty q 5', 5000);
  assert.equal([sent(), room.unresolved], [['blpop empty q 5'], ['BLPOP empty q']]);
  store.settle(JOB);
  assert.equal([store.answers, store.timers, room.size], [['q,job'], [], 0]);
});

test('a new client does not overtake a waiting one, and then looks for a further element', () => {
  for (const [count, commands] of [
    [1, ['brpop q 0']],
    [2, ['brpop q 0', 'blpop q 0']],
  ] as const) {
    const { store, enter, put, sent } = setUp();
    enter('BRPOP q 0');
    store.pass(0);
    put(count);
    enter();
    assert.equal(sent(), []);
    store.pass(0);
    assert.equal(sent(), commands);
  }
});

test('a new client sends its command at once if the node refuses all commands', () => {
  const { store, enter, sent } = setUp();
  store.lastingRefusal = error('LOADING not yet');
  enter();
  assert.equal(sent(), ['blpop q 0']);
});

test('the changes of one step are served together, and only once', () => {
  const { store, room, enter, put, sent } = setUp();
  for (const key of ['a', 'b', 'c']) enter(`BLPOP ${key} ${key} 0`);
  store.pass(0);
  for (const key of ['a', 'b', 'c']) put(1, key);
  for (const key of ['a', 'b']) room.keyChanged(key);
  assert.equal(store.timers, [0]);
  store.pass(0);
  assert.equal(sent(), ['blpop a 0', 'blpop b 0']);
  room.allChanged();
  store.pass(0);
  assert.equal(sent(), ['blpop a 0', 'blpop b 0', 'blpop c 0']);
});

test('an element passes the clients of another type, and those with a command in flight', () => {
  const { store, enter, push, sent } = setUp();
  for (const line of ['BZPOPMIN q 0', 'BLPOP other q 0', 'BRPOP q 0']) enter(line);
  push(1, 'other');
  push(1);
  assert.equal([sent(), store.answers], [['blpop other q 0', 'brpop q 0'], []]);
});

test('the search for clients ends at the first one for which no element is left', () => {
  const { store, room, enter, push } = setUp();
  for (let client = 0; client < 10; client++) enter();
  push(0);
  let looks = 0;
  store.supply = () => {
    looks++;
    return { type: 'list', count: 0 };
  };
  room.keyChanged('q');
  store.pass(0);
  assert.is(looks, 1);
});

test('the next round of a key begins when the last pop of this round has returned', () => {
  const { store, enter, push, sent } = setUp();
  for (let client = 0; client < 3; client++) enter();
  enter('BRPOP q 0');
  push(3);
  for (const left of [2, 1]) {
    store.settle(JOB);
    push(5);
    assert.is(sent().length, left);
  }
  store.settle(JOB);
  assert.equal(sent(), ['brpop q 0']);
});

test('a client whose pop has found nothing looks at all its keys again', () => {
  const { store, enter, put, push, sent } = setUp();
  enter('BLPOP q other 0');
  push(1);
  put(0);
  push(1, 'other');
  store.settle(NOTHING);
  assert.equal([sent(), store.answers], [['blpop q other 0'], []]);
});

test('a waiting client gets the error of its destination, and any error but that of a type', () => {
  for (const [line, reply, answer] of [
    ['BLMOVE q mine LEFT LEFT 0', WRONG_TYPE, 'WRONGTYPE'],
    ['BLPOP q 0', error('OOM no memory'), 'OOM'],
  ] as const) {
    const { store, enter, push } = setUp();
    enter(line);
    push(1);
    store.settle(replied(reply));
    assert.equal(store.answers, [answer]);
  }
});

/** The stream `s` has the groups `g` and `h`, each with the consumer `ada`. */
function withStream() {
  const parts = setUp();
  const replica = new Replica();
  const change = (line: string): void => {
    replica.run(...line.split(' '));
    parts.room.keyChanged('s');
    parts.store.pass(0);
  };
  const consume = (group: string, consumer = 'ada') =>
    parts.enter(`XREADGROUP GROUP ${group} ${consumer} BLOCK 0 STREAMS s >`);
  parts.store.read = words => replica.read(...words);
  for (const group of ['g', 'h']) {
    change(`XGROUP CREATE s ${group} $ MKSTREAM`);
    change(`XGROUP CREATECONSUMER s ${group} ada`);
  }
  return { ...parts, change, consume };
}

test('a consumer that begins to wait is created if its group does not know it', () => {
  const { store, consume, sent } = withStream();
  for (const consumer of ['ada', 'bob']) consume('g', consumer);
  assert.equal(sent(), ['xgroup CREATECONSUMER s g bob']);
  store.settle(replied(1));
  assert.equal([sent(), store.answers], [[], []]);
});

test('a consumer without entries does not keep a later consumer from its entry or its error', () => {
  const { store, room, change, consume, sent } = withStream();
  for (const group of ['g', 'h']) consume(group);
  change('XGROUP DESTROY s h');
  assert.equal([store.answers, room.size, sent()], [['NOGROUP'], 1, []]);
  change('XADD s 1-1 job a');
  assert.equal(sent(), ['xreadgroup GROUP g ada BLOCK 0 STREAMS s >']);
});

test('the entry of a consumer that has left stays pending', () => {
  const { store, change, consume, sent } = withStream();
  const place = consume('g');
  change('XADD s 1-1 job a');
  place.leave();
  store.settle(replied(['s', 'entry']));
  assert.equal([sent(), store.answers], [[], []]);
});

test('at its timeout, a client without an element gets nil after a catch-up', () => {
  const { store, room, enter, put, sent } = setUp();
  enter('BLPOP q other 0', 500);
  put(0);
  put(1, 'other', 'zset');
  store.pass(499);
  assert.is(store.catchUps.length, 0);
  store.pass(1);
  assert.equal(store.answers, []);
  store.endCatchUp();
  assert.equal([store.answers, sent(), room.size], [['nil'], [], 0]);
});

test('the last pop of a client treats a key of another type as empty', () => {
  const { store, enter, put, sent } = setUp();
  enter('BLPOP other q 0', 500);
  store.pass(500);
  put(1);
  put(1, 'other', 'zset');
  store.endCatchUp();
  assert.equal([sent(), store.timers], [['blpop q 0'], [2000]]);
  store.settle(replied(WRONG_TYPE));
  assert.equal([store.answers, store.timers], [['nil'], []]);
});

test('the catch-up after a timeout sends no pop for a client that has one in flight or has left', () => {
  const { store, enter, put, push, sent } = setUp();
  enter('BLPOP q 0', 500);
  const leaving = enter('BLPOP other 0', 500);
  store.pass(500);
  push(1);
  put(1, 'other');
  leaving.leave();
  for (const _ of [1, 2]) store.endCatchUp();
  assert.equal([sent(), store.answers], [['blpop q 0'], []]);
});

test('a timeout during a pop starts the further time, without a catch-up', () => {
  const { store, enter, push } = setUp();
  enter('BLPOP q 0', 500);
  push(1);
  assert.equal(store.timers, [500]);
  store.pass(500);
  assert.equal([store.timers, store.catchUps.length], [[2000], 0]);
});

test('a client whose timeout has ended does not move to the log', () => {
  const { store, room, enter } = setUp();
  enter('BLPOP q 0', 500);
  store.pass(500);
  store.reachedLevel = 8;
  room.allChanged();
  store.pass(0);
  store.endCatchUp();
  assert.equal(store.answers, ['nil']);
});

test('CLIENT UNBLOCK ends an idle client at once', () => {
  const { store, enter } = setUp();
  const [first, second] = [enter('BLPOP q 0', 500), enter()];
  assert.equal([first.unblock(true), second.unblock(false), first.unblock(true)], [true, true, false]);
  store.pass(0);
  assert.equal([store.answers, store.timers], [['UNBLOCKED', 'nil'], []]);
});

test('CLIENT UNBLOCK during a pop replaces the timeout with the further time, once', () => {
  const { store, enter, push } = setUp();
  const place = enter('BLPOP q 0', 500);
  push(1);
  assert.is(place.unblock(false), true);
  assert.equal(store.timers, [2000]);
  store.pass(1000);
  assert.is(place.unblock(true), true);
  assert.equal([store.timers, store.answers], [[1000], []]);
  store.pass(1000);
  assert.equal(store.answers, ['TIMEOUT']);
  store.settle(JOB);
  assert.equal([store.lines, store.answers], [['7.2 lpush q job'], ['TIMEOUT']]);
});

test('a drain withdraws a refused pop, but waits for one that a log may hold', () => {
  for (const [result, answers, unresolved] of [
    [REFUSED, ['CLUSTERDOWN'], []],
    [UNKNOWN, [], ['BLPOP q']],
  ] as const) {
    const { store, room, enter, push } = setUp();
    enter();
    push(1);
    store.settle(result);
    room.drain(true);
    store.pass(0);
    assert.equal([store.answers, room.unresolved], [answers, unresolved]);
  }
});

test('a drain dismisses a client whose earlier pop has found nothing', () => {
  const { store, room, enter, put, push } = setUp();
  enter();
  push(1);
  put(0);
  store.settle(NOTHING);
  room.drain(false);
  assert.equal(store.answers, []);
  room.drain(true);
  assert.equal(store.answers, ['CLUSTERDOWN']);
});

test('after the end of a drain, a client whose pop finds nothing waits on', () => {
  const { store, room, enter, put, push } = setUp();
  enter();
  push(1);
  room.drain(true);
  room.drain(false);
  put(0);
  store.settle(NOTHING);
  assert.equal([store.answers, room.size], [[], 1]);
});

test.run();
