/** @module Tests when a client in XREAD reads, and what ends its wait. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { StreamReaders } from '../../../../src/store/engine/waiting/stream-readers.ts';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import { error, NULL_ARRAY, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { Replica } from '../../kv/replica.ts';
import { requestOf, ScriptedStore } from './scripted-store.ts';

/** The streams are empty until `show`, and the test ends each catch-up. */
function setUp() {
  const store = new ScriptedStore();
  store.isLagging = true;
  const readers = new StreamReaders(store);
  const show = (reply: Reply): void => {
    store.read = () => reply;
  };
  const enter = (timeoutMs = 0, streams = 'a 0') =>
    readers.enter(requestOf(`XREAD BLOCK ${timeoutMs} STREAMS ${streams}`, timeoutMs), store.answer);
  /** Adds a client that has found nothing. */
  const wait = (timeoutMs = 0, streams = 'a 0') => {
    const place = enter(timeoutMs, streams);
    store.endCatchUp();
    store.looks.length = 0;
    return place;
  };
  show(NULL_ARRAY);
  return { store, readers, show, enter, wait };
}

test('a new client reads and is settled only after the replica has caught up', () => {
  const { store, readers, enter } = setUp();
  const place = enter();
  readers.keyChanged('a');
  store.pass(0);
  assert.equal([store.looks, place.isSettled(), readers.size], [[], false, 1]);
  store.endCatchUp();
  assert.equal([store.looks, place.isSettled()], [['xread BLOCK 0 STREAMS a 0'], true]);
  assert.equal([store.answers, store.timers, readers.size], [[], [], 1]);
});

test('a new client gets the entries or the error that it finds', () => {
  for (const [reply, answer] of [
    ['entry', 'entry'],
    [WRONG_TYPE, 'WRONGTYPE'],
  ] as const) {
    const { store, readers, show, enter } = setUp();
    show(reply);
    enter(500);
    store.endCatchUp();
    assert.equal([store.answers, store.timers, readers.size], [[answer], [], 0]);
  }
});

test('"$" means the last entry at the end of the catch-up', () => {
  const { store, readers, enter } = setUp();
  const replica = new Replica();
  store.read = words => replica.read(...words);
  enter(0, 'a $');
  replica.run('XADD', 'a', '5-1', 'field', 'old');
  store.endCatchUp();
  assert.equal([store.looks.at(-1), readers.size], ['xread BLOCK 0 STREAMS a 5-1', 1]);
  replica.run('XADD', 'a', '6-1', 'field', 'new');
  readers.keyChanged('a');
  store.pass(0);
  assert.is(readers.size, 0);
});

test('a command without words for "now" reads with its own arguments', () => {
  const { store, readers } = setUp();
  readers.enter(requestOf('BLPOP a 0'), store.answer);
  store.endCatchUp();
  assert.equal(store.looks, ['blpop a 0']);
});

test('a failed catch-up is repeated after 100 ms, unless the node refuses all commands', () => {
  const { store, readers, enter } = setUp();
  enter();
  store.endCatchUp(false);
  assert.equal([store.timers, store.catchUps.length, store.looks, store.answers], [[100], 0, [], []]);
  store.pass(100);
  store.lastingRefusal = error('LOADING not yet');
  store.endCatchUp(false);
  assert.equal([store.timers, store.looks, store.answers, readers.size], [[], [], ['LOADING'], 0]);
});

test('a client that has left neither reads nor catches up again', () => {
  for (const isCaughtUp of [true, false]) {
    const { store, readers, enter } = setUp();
    enter(500).leave();
    store.endCatchUp(isCaughtUp);
    assert.equal([store.timers, store.looks, store.answers, readers.size], [[], [], [], 0]);
  }
});

test('only the clients of changed keys read, and each one once', () => {
  const { store, readers, wait } = setUp();
  for (const streams of ['a b 0 0', 'b 0', 'c 0']) wait(0, streams);
  readers.keyChanged('unknown');
  assert.equal([store.timers, readers.readChanged()], [[], false]);
  for (const key of ['a', 'b']) readers.keyChanged(key);
  assert.equal([store.timers, store.looks], [[0], []]);
  assert.equal([readers.readChanged(), readers.readChanged()], [true, false]);
  store.pass(0);
  assert.equal(store.looks, ['xread BLOCK 0 STREAMS a b 0 0', 'xread BLOCK 0 STREAMS b 0']);
});

test('all clients read soon after a change of all keys', () => {
  const { store, readers, show, wait } = setUp();
  for (const streams of ['a 0', 'b 0']) wait(0, streams);
  show('entry');
  readers.allChanged();
  store.pass(0);
  assert.equal(store.answers, ['entry', 'entry']);
});

test('a waiting client outlasts a key of another type, but no other error', () => {
  const { store, readers, show, wait } = setUp();
  wait();
  for (const reply of [WRONG_TYPE, error('ERR other')]) {
    show(reply);
    readers.keyChanged('a');
    readers.readChanged();
  }
  assert.equal(store.answers, ['ERR']);
});

test('at its timeout, a client reads a last time after a catch-up', () => {
  for (const [reply, answer] of [
    ['entry', 'entry'],
    [NULL_ARRAY, 'nil'],
    [WRONG_TYPE, 'nil'],
  ] as const) {
    const { store, readers, show, wait } = setUp();
    wait(500);
    assert.equal(store.timers, [500]);
    store.pass(500);
    assert.equal([store.answers, store.timers], [[], []]);
    show(reply);
    store.endCatchUp();
    assert.equal([store.answers, readers.size], [[answer], 0]);
  }
});

test('a client whose timeout ends before its first read gets the result of that read', () => {
  for (const [reply, answer] of [
    ['entry', 'entry'],
    [NULL_ARRAY, 'nil'],
  ] as const) {
    const { store, show, enter } = setUp();
    enter(500);
    store.pass(500);
    assert.equal([store.timers, store.catchUps.length], [[2000], 1]);
    show(reply);
    store.endCatchUp();
    assert.equal([store.answers, store.timers], [[answer], []]);
  }
});

test('a client whose replica never catches up gets nil after the further time', () => {
  const { store, enter } = setUp();
  enter(500);
  store.pass(2500);
  assert.equal([store.answers, store.looks], [['nil'], []]);
});

test('CLIENT UNBLOCK ends a wait once, and a drain ends all others', () => {
  const { store, readers, wait } = setUp();
  const [first, second] = [wait(500), wait(), wait(500), wait()];
  assert.equal([first.unblock(true), second.unblock(false), first.unblock(true)], [true, true, false]);
  readers.dismiss();
  assert.equal(store.answers, ['UNBLOCKED', 'nil', 'CLUSTERDOWN', 'CLUSTERDOWN']);
  assert.equal([store.timers, readers.size], [[], 0]);
});

test.run();
