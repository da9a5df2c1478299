/** @module Tests the blocking pops of a cluster below level 8, and the sessions in which they are executed once. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OnceCaller } from '../../../../src/store/engine/waiting/once-caller.js';
import { PollingRoom } from '../../../../src/store/engine/waiting/polling-room.js';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.js';
import { error, NULL_ARRAY } from '../../../../src/store/kv/replies/reply.js';
import { MAX_RESULTS_PER_SESSION } from '../../../../src/store/kv/sessions.js';
import { REFUSED, REJECTED, replied, requestOf, ScriptedStore, STOPPED, UNKNOWN } from './scripted-store.js';

const NO_SESSION = replied(error('NOSESSION gone'));

function caller(level = 7) {
  const store = new ScriptedStore();
  store.reachedLevel = level;
  const once = new OnceCaller(store);
  const { command } = requestOf('BLPOP q 0');
  const call = (key: string, retries?: 'until-executed') =>
    once.call(command, [key, '0'], store.answer, retries);
  return { store, once, call };
}

test('commands wait for one session, and a retry has the same number', () => {
  const { store, once, call } = caller();
  for (const key of ['a', 'b']) call(key);
  assert.equal([store.lines, once.pending], [['log.hold'], ['BLPOP a', 'BLPOP b']]);
  store.settle(REFUSED);
  store.pass(100);
  store.settle(replied(7));
  store.settle(UNKNOWN);
  store.pass(99);
  assert.equal(store.lines, ['7.2 blpop b 0']);
  store.pass(1);
  assert.equal(store.lines, ['7.2 blpop b 0', '7.1 blpop a 0']);
  store.settle(replied('job'), 1);
  assert.equal([store.answers, once.pending], [['job'], ['BLPOP b']]);
});

test('an error is certain only if no earlier attempt may have been executed', () => {
  for (const [first, second, answers, lines] of [
    [REFUSED, STOPPED, ['CLUSTERDOWN'], []],
    [UNKNOWN, STOPPED, ['TIMEOUT'], []],
    [REFUSED, REJECTED, ['READONLY'], []],
    [UNKNOWN, REJECTED, [], ['7.1 blpop a 0']],
    [REFUSED, NO_SESSION, [], ['log.hold']],
    [UNKNOWN, NO_SESSION, ['TIMEOUT'], []],
    [UNKNOWN, replied(WRONG_TYPE), ['WRONGTYPE'], []],
  ] as const) {
    const { store, once, call } = caller();
    call('a');
    for (const result of [replied(7), first, second]) {
      store.settle(result);
      store.pass(200);
    }
    const pending = first === UNKNOWN && second === STOPPED ? 1 : lines.length;
    assert.equal([store.answers, store.lines, once.pending.length], [answers, lines, pending]);
  }
});

test('a lasting refusal ends no command that carries an element, but a stop does', () => {
  const { store, once, call } = caller();
  call('a');
  call('b', 'until-executed');
  store.settle(REJECTED);
  assert.equal([store.answers, once.pending], [['READONLY'], ['BLPOP b']]);
  for (const result of [replied(7), REJECTED, NO_SESSION]) {
    store.pass(100);
    store.settle(result);
  }
  assert.is(store.answers.length, 1);
  store.settle(STOPPED);
  assert.equal([store.answers, once.pending], [['READONLY', 'CLUSTERDOWN'], ['BLPOP b']]);
});

test('a command can be withdrawn only while no log can hold it', () => {
  const { store, once, call } = caller();
  const [queued, sent, refused, unknown] = ['a', 'b', 'c', 'd'].map(key => call(key));
  assert.ok(queued?.());
  store.settle(replied(7));
  store.settle(REFUSED, 1);
  store.settle(UNKNOWN, 1);
  assert.equal([sent?.(), refused?.(), refused?.(), unknown?.()], [false, true, false, false]);
  store.pass(100);
  assert.equal(store.lines, ['7.1 blpop b 0', '7.3 blpop d 0']);
  assert.equal(
    [store.answers, once.pending, unknown?.()],
    [['CLUSTERDOWN', 'CLUSTERDOWN'], ['BLPOP b', 'BLPOP d'], false],
  );
});

test('no command runs so far ahead of the oldest one that the session would forget its result', () => {
  const { store, call } = caller();
  const limit = MAX_RESULTS_PER_SESSION / 2;
  for (let number = 0; number < limit + 5; number++) call('a');
  store.settle(replied(7));
  store.settle(replied('job'), 1);
  assert.is(store.open.length, limit - 1);
  store.settle(replied('job'));
  assert.is(store.open.length, limit);
});

test('large results are released up to the oldest command in flight, in a session that holds them', () => {
  const large = replied('x'.repeat(256 * 1024));
  const { store, call } = caller();
  for (const key of ['a', 'b', 'c', 'd']) call(key);
  store.settle(replied(7));
  store.settle(large, 1);
  assert.is(store.open.length, 3);
  for (const _ of ['a', 'c']) store.settle(replied('job'));
  assert.equal(store.lines, ['7.4 blpop d 0', 'log.hold 7 2']);
  const old = caller(6);
  old.call('a');
  assert.equal(old.store.lines, ['raft.session']);
  for (const result of [replied(7), large]) old.store.settle(result);
  old.store.reachedLevel = 7;
  old.call('b');
  assert.equal(old.store.lines, ['log.hold']);
  old.store.settle(replied(8));
  assert.equal(old.store.lines, ['8.1 blpop b 0']);
});

/** Clients wait in `BLPOP q other` for 500 ms. The session is open. */
function waiting(count: number) {
  const store = new ScriptedStore();
  store.reachedLevel = 7;
  const room = new PollingRoom(store, () => store.reachedLevel > 7);
  const enter = () => room.enter(requestOf('BLPOP q other 0', 500), store.answer);
  const place = enter();
  for (let more = 1; more < count; more++) enter();
  store.settle(replied(7));
  const fill = (items: number, key = 'q', type = 'list'): void => {
    if (items === 0) store.supplies.delete(key);
    else store.supplies.set(key, { type, count: items });
    room.keyChanged(key);
    store.pass(0);
  };
  return { store, room, place, enter, fill };
}

test('a push sends one pop for each element, and the next round starts when all have returned', () => {
  const { store, room, enter, fill } = waiting(3);
  fill(1, 'other', 'zset');
  fill(2);
  assert.equal(store.lines, ['7.1 blpop q 0', '7.2 blpop q 0']);
  fill(0, 'other');
  enter();
  store.settle(replied(NULL_ARRAY));
  assert.is(store.open.length, 1);
  fill(1);
  store.settle(replied(['q', 'job']));
  assert.equal([store.lines, store.answers, room.size], [['7.3 blpop q other 0'], ['q,job'], 3]);
});

test('a key of another type is an error for a new client, and empty for one that waits', () => {
  const { store, enter, fill } = waiting(1);
  fill(1);
  fill(1, 'q', 'string');
  store.settle(replied(WRONG_TYPE));
  assert.equal(store.answers, []);
  enter();
  store.settle(replied(WRONG_TYPE));
  assert.equal(store.answers, ['WRONGTYPE']);
});

test('an element whose client has left is pushed back until that succeeds', () => {
  for (const [reply, lines] of [
    [['q', 'job'], ['7.2 lpush q job']],
    [NULL_ARRAY, []],
    [error('ERR any'), []],
  ] as const) {
    const { store, room, place, fill } = waiting(1);
    fill(1);
    place.leave();
    store.settle(replied(reply));
    if (lines.length > 0) store.settle(REJECTED);
    store.pass(5000);
    assert.equal(
      [store.lines, store.answers, room.unresolved.length, place.unblock(false)],
      [lines, [], lines.length, false],
    );
  }
});

test('after its timeout, a client gets nil only if it has certainly taken nothing', () => {
  for (const [result, answer] of [
    [replied(NULL_ARRAY), 'nil'],
    [REFUSED, 'nil'],
    [UNKNOWN, 'TIMEOUT'],
  ] as const) {
    for (const isSeenLate of [false, true]) {
      const { store, fill } = waiting(1);
      if (isSeenLate) store.supplies.set('other', { type: 'list', count: 1 });
      else fill(1);
      store.pass(2499);
      assert.equal(store.answers, []);
      store.settle(result);
      store.pass(1);
      assert.equal(store.answers, [answer]);
    }
  }
  const { store } = waiting(1);
  store.lastingRefusal = error('LOADING not yet');
  store.pass(500);
  assert.equal(store.answers, ['LOADING']);
});

test('CLIENT UNBLOCK and a drain wait for the result of a pop that may have taken an element', () => {
  for (const [end, answer] of [
    ['unblock', 'UNBLOCKED'],
    ['drain', 'CLUSTERDOWN'],
  ] as const) {
    const { store, room, place, fill } = waiting(2);
    fill(1);
    room.drain(false);
    if (end === 'drain') room.drain(true);
    else assert.ok(place.unblock(true));
    assert.equal(store.answers.splice(0), end === 'drain' ? [answer] : []);
    store.settle(replied(NULL_ARRAY));
    assert.equal(store.answers, [answer]);
  }
  const { store, place } = waiting(1);
  place.unblock(false);
  assert.equal(store.answers, ['nil']);
});

test('when the level rises, the idle clients wait anew, and one with a pop in flight stays', () => {
  const { store, room, fill } = waiting(2);
  fill(1);
  store.reachedLevel = 8;
  room.allChanged();
  store.pass(0);
  assert.equal([store.answers, room.size], [['TRYAGAIN'], 1]);
});

test.run();
