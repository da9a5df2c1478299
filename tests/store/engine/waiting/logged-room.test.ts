/** @module Tests the states of a wait at its node: which record follows each result, and what the client is told. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ENDED, ENDED_EXPOSED } from '../../../../src/store/engine/waiting/blocked-request.ts';
import { LoggedRoom } from '../../../../src/store/engine/waiting/logged-room.ts';
import type { SubmitResult } from '../../../../src/store/engine/waiting/waiting-store.ts';
import type { Reply } from '../../../../src/store/kv/replies/reply.ts';
import { REFUSED, REJECTED, replied, requestOf, ScriptedStore, STOPPED, UNKNOWN } from './scripted-store.ts';

const RESULTS: Readonly<Record<string, SubmitResult>> = {
  refused: REFUSED,
  unknown: UNKNOWN,
  rejected: REJECTED,
  stopped: STOPPED,
  taken: replied(['taken', 'job']),
  ...Object.fromEntries(
    ['waiting', 'reserved', 'postponed', 'gone'].map(status => [status, replied(status)]),
  ),
};

/** Runs one wait with a timeout of 500 ms through some events. A number lets milliseconds pass, and `full` begins with an element in the list. */
function run(events: string) {
  const store = new ScriptedStore();
  if (events.startsWith('full')) store.supplies.set('q', { type: 'list', count: 1 });
  const room = new LoggedRoom(store);
  const place = room.enter(requestOf('BLPOP q 0', 500), store, store.answer);
  store.supplies.clear();
  const actions: Readonly<Record<string, () => unknown>> = {
    full: () => {},
    woken: () => room.woken(1),
    snapshot: () => room.allWoken(),
    pushed: () => room.pushed(store, 'q'),
    drain: () => room.drain(true),
    resume: () => room.drain(false),
    leaves: () => place.leave(),
    unblock: () => place.unblock(true),
  };
  for (const event of events.split(' ').filter(Boolean)) {
    const result = RESULTS[event];
    if (result !== undefined) store.settle(result);
    else actions[event]?.();
    store.pass(Number(event) || 0);
  }
  return { store, room, place };
}

/** The events, and then the open record, whether the pop is unresolved, the client's reply, and whether the wait is over. */
const CASES: readonly (readonly [string, string])[] = [
  ['', 'wait'],
  ['full', 'wait-claiming unresolved'],
  ['full taken', 'job over'],
  ['full refused', ''],
  ['full refused 100', 'wait'],
  ['full unknown 99', 'unresolved'],
  ['full unknown 100', 'wait-claiming unresolved'],
  ['full unknown 100 refused 199', 'unresolved'],
  ['full unknown 100 waiting', ''],
  ['full rejected', 'READONLY over'],
  ['full unknown 100 rejected', 'unresolved TIMEOUT'],
  ['full stopped', 'CLUSTERDOWN over'],
  ['full unknown 100 stopped', 'unresolved TIMEOUT over'],
  ['full leaves unknown 100 stopped', 'unresolved over'],
  ['full leaves taken stopped', 'unresolved over'],
  ['full leaves taken', 'leave unresolved'],
  ['full leaves taken unknown 100', 'leave unresolved'],
  ['full leaves taken gone', 'over'],
  ['full 2499', 'wait-claiming unresolved'],
  ['full 2500', 'wait-claiming unresolved TIMEOUT'],
  ['refused leaves', 'over'],
  ['refused leaves 1000', 'over'],
  ['unknown leaves 100', 'leave'],
  ['500 refused', 'nil over'],
  ['500 unknown 100', 'wait'],
  ['woken waiting', 'claim unresolved'],
  ['reserved', 'claim unresolved'],
  ['waiting snapshot', 'claim unresolved'],
  ['waiting woken refused', ''],
  ['waiting woken refused 100', 'claim unresolved'],
  ['waiting woken unknown', 'unresolved'],
  ['waiting woken unknown 100', 'claim unresolved'],
  ['waiting woken waiting', ''],
  ['waiting woken woken waiting', 'claim unresolved'],
  ['waiting woken gone', 'TRYAGAIN over'],
  ['waiting pushed', 'accept unresolved'],
  ['waiting pushed pushed', 'accept unresolved'],
  ['waiting pushed refused', ''],
  ['waiting pushed refused pushed', 'accept unresolved'],
  ['waiting pushed woken refused', 'claim unresolved'],
  ['waiting pushed unknown pushed', 'unresolved'],
  ['waiting pushed unknown 100', 'accept unresolved'],
  ['waiting pushed unknown woken 100', 'claim unresolved'],
  ['waiting leaves', 'leave'],
  ['waiting leaves gone pushed 5000', 'over'],
  ['waiting 499', ''],
  ['waiting 500', 'timeout'],
  ['waiting 500 gone', 'nil over'],
  ['waiting 500 reserved taken', 'job over'],
  ['waiting 2500', 'timeout nil'],
  ['waiting 2500 gone', 'nil over'],
  ['postponed 2499', ''],
  ['postponed pushed', ''],
  ['postponed 2500', 'timeout'],
  ['postponed 2500 postponed 2000', 'timeout'],
  ['postponed 4500', 'timeout nil'],
  ['postponed woken 2500 taken', 'job over'],
  ['postponed woken 4500', 'claim unresolved TIMEOUT'],
  ['postponed woken unknown', 'unresolved'],
  ['postponed leaves', 'leave'],
  ['waiting drain', 'leave CLUSTERDOWN'],
  ['full drain', 'wait-claiming unresolved'],
  ['full drain taken', 'job over'],
  ['full drain waiting', 'leave CLUSTERDOWN'],
  ['waiting unblock', 'leave UNBLOCKED'],
  ['full unblock taken', 'job over'],
  ['full unblock waiting gone', 'UNBLOCKED over'],
  ['full 500 unblock waiting gone', 'UNBLOCKED over'],
  ['full unblock 500 waiting gone', 'UNBLOCKED over'],
  ['full unblock 1999', 'wait-claiming unresolved'],
  ['full unblock 2000', 'wait-claiming unresolved TIMEOUT'],
  ['full 500 1000 unblock 1000', 'wait-claiming unresolved TIMEOUT'],
  ['waiting 500 unblock', 'timeout UNBLOCKED'],
  ['waiting leaves waiting', 'over'],
  ['waiting leaves taken', 'over'],
  ['waiting leaves refused', ''],
  ['waiting leaves rejected 100', 'leave'],
  ['waiting leaves stopped', 'over'],
  ['waiting leaves leaves gone', 'over'],
  ['waiting woken rejected', 'READONLY'],
  ['waiting woken rejected 100', 'leave READONLY'],
  ['waiting woken stopped', 'CLUSTERDOWN over'],
  ['waiting woken postponed', ''],
  ['waiting woken woken postponed', 'claim unresolved'],
  ['waiting 500 refused 100', 'timeout'],
  ['waiting 500 unknown 100', 'timeout'],
  ['waiting 500 woken refused 100', 'claim unresolved'],
  ['waiting 500 refused woken 99', ''],
  ['waiting 500 refused woken 100', 'claim unresolved'],
  ['waiting pushed taken', 'job over'],
  ['waiting pushed waiting pushed', 'accept unresolved'],
  ['waiting pushed rejected', ''],
  ['waiting pushed stopped', 'CLUSTERDOWN over'],
  ['waiting pushed 500 refused', 'timeout'],
  ['waiting pushed unknown 100 rejected', 'unresolved TIMEOUT'],
  ['waiting pushed unknown leaves 100', 'leave unresolved'],
  ['waiting woken postponed pushed', ''],
  ['refused pushed', ''],
  ['unknown', ''],
  ['unknown 100', 'wait'],
  ['unknown drain', 'CLUSTERDOWN'],
  ['refused drain', 'CLUSTERDOWN over'],
  ['drain', 'wait CLUSTERDOWN'],
  ['drain waiting', 'leave CLUSTERDOWN'],
  ['full drain refused', 'CLUSTERDOWN over'],
  ['waiting drain gone', 'CLUSTERDOWN over'],
  ['waiting resume', ''],
  ['full drain resume waiting', ''],
  ['full taken woken snapshot', 'job over'],
  ['waiting woken leaves waiting', 'leave'],
  ['postponed 2500 postponed woken taken', 'job over'],
  ['postponed 2500 gone', 'nil over'],
];

for (const [events, expected] of CASES) {
  test(`after "${events}": ${expected || 'the wait rests'}`, () => {
    const { store, room } = run(events);
    const records = store.open.map(
      ({ words }) => `${words[0]?.slice(4)}${words[4] === '1' ? '-claiming' : ''}`,
    );
    const unresolved = room.undelivered.map(() => 'unresolved');
    assert.is(
      [...records, ...unresolved, ...store.answers, ...(room.size === 0 ? ['over'] : [])].join(' '),
      expected,
    );
    assert.equal(
      room.unresolved,
      unresolved.map(() => 'BLPOP q'),
    );
  });
}

test('a client is settled when the log has its wait and no news for it, or when a record has failed', () => {
  for (const events of ['waiting', 'refused', 'waiting pushed', 'waiting woken', 'full taken'])
    assert.ok(run(events).place.isSettled(), events);
  for (const events of ['', 'postponed', 'postponed woken', 'waiting pushed woken', 'refused 100 postponed'])
    assert.not.ok(run(events).place.isSettled(), events);
});

test('a client can be unblocked only while it waits', () => {
  const { place, store } = run('waiting');
  assert.equal([place.unblock(false), place.unblock(false), store.answers], [true, false, ['nil']]);
});

test('a delivered result is released by the next record, or by its own after a second, until the log has that', () => {
  const { store, room } = run('full taken 999');
  assert.equal(store.lines, []);
  store.pass(1);
  assert.equal(store.lines, ['log.release 1 1']);
  store.settle(UNKNOWN);
  room.enter(requestOf('BLPOP q 0'), store, store.answer);
  assert.match(store.lines.join(), /^log.wait 1 1 2 0 0 \d+ q 0$/);
  store.settle(replied('waiting'));
  store.pass(5000);
  assert.equal(store.lines, []);
});

test('the floor stays below each wait whose first record may be on its way', () => {
  const { store, room } = run('');
  const floorOfNext = (): string | undefined => {
    room.enter(requestOf('BLPOP q 0'), store, store.answer);
    return store.open.at(-1)?.words[1];
  };
  assert.is(floorOfNext(), '0');
  store.settle(replied('waiting'));
  assert.is(floorOfNext(), '1');
});

test('a first record may wait for the next batch only if earlier clients wait for all its keys', () => {
  for (const [line, urgency] of [
    ['BLPOP q 0', 'with-next'],
    ['BLPOP q other 0', 'now'],
    ['XREADGROUP GROUP g c BLOCK 0 STREAMS q >', 'now'],
  ] as const) {
    const { store, room } = run('waiting');
    room.enter(requestOf(line), store, store.answer);
    assert.is(store.open[0]?.urgency, urgency, line);
  }
});

const WAITING = replied('waiting');
const TAKEN = replied(['taken', 'job']);
const GONE = replied('gone');
const BLPOP = requestOf('BLPOP q 0').command.opcode;

function emptyRoom() {
  const store = new ScriptedStore();
  const room = new LoggedRoom(store);
  const enter = (line = 'BLPOP q 0', timeoutMs = 0, database = store) =>
    room.enter(requestOf(line, timeoutMs), database, store.answer);
  const fill = (key = 'q', count = 1, type = 'list') => store.supplies.set(key, { type, count });
  return { store, room, enter, fill };
}

test('the first record has the timeout and the command, and later records only the id', () => {
  const { store, room, enter } = emptyRoom();
  enter('BLPOP a b 7', 7000);
  assert.equal(store.open[0]?.words, ['log.wait', '0', '', '1', '0', '7000', `${BLPOP}`, 'a', 'b', '7']);
  assert.equal(store.open[0]?.reported, store.open[0]?.words.slice(1));
  store.settle(WAITING);
  room.woken(1);
  assert.equal(store.lines, [], 'the replica is still applying the log');
  store.pass(0);
  assert.equal([store.open[0]?.words, store.open[0]?.urgency], [['log.claim', '1', '', '1'], 'now']);
});

test('the first record claims only if this replica has an element of the right type at one of the keys', () => {
  for (const [key, count, type, claims] of [
    ['a', 1, 'list', '1'],
    ['b', 1, 'list', '1'],
    ['b', 0, 'list', '0'],
    ['b', 1, 'zset', '0'],
    ['c', 1, 'list', '0'],
  ] as const) {
    const { store, enter, fill } = emptyRoom();
    fill(key, count, type);
    enter('BLPOP a b 0');
    assert.is(store.open[0]?.words[4], claims, `${key} ${count} ${type}`);
  }
});

test('a retry that claims a new element makes the pop unresolved', () => {
  const { store, room, enter, fill } = emptyRoom();
  enter();
  store.settle(UNKNOWN);
  fill();
  store.pass(100);
  store.settle(UNKNOWN);
  assert.equal(room.undelivered, [1]);
});

test('only the pops that may have taken an element are unresolved', () => {
  const { room, enter, fill } = emptyRoom();
  fill('full');
  for (const key of ['empty', 'full', 'empty']) enter(`BLPOP ${key} 0`);
  assert.equal([room.size, room.undelivered, room.unresolved], [3, [2], ['BLPOP full']]);
});

test('the pause between retries doubles, and begins anew after a reply', () => {
  const { store, room, enter } = emptyRoom();
  enter();
  for (const pauseMs of [100, 200, 400]) {
    store.settle(REFUSED);
    assert.equal(store.timers, [pauseMs]);
    store.pass(pauseMs);
  }
  store.settle(WAITING);
  room.woken(1);
  store.pass(0);
  store.settle(REFUSED);
  assert.equal(store.timers, [100]);
});

test('a wait that is over leaves no timer and no record', () => {
  for (const events of [
    'refused leaves',
    'waiting leaves gone',
    'waiting 500 gone',
    'full rejected',
    'full stopped',
    'full unblock waiting gone',
    'full 500 unblock waiting gone',
    'postponed 2500 gone',
  ]) {
    const { store, room, place } = run(events);
    assert.equal([store.timers, store.lines, room.size], [[], [], 0], events);
    assert.equal([place.isSettled(), place.unblock(true)], [true, false], events);
  }
});

test('a client without a timeout has no timer', () => {
  const { store, enter } = emptyRoom();
  enter();
  assert.equal(store.timers, []);
});

test('CLIENT UNBLOCK replaces the timeout of an unresolved pop with the further time', () => {
  const { store, place } = run('full');
  assert.is(place.unblock(false), true);
  assert.equal(store.timers, [2000]);
  store.settle(WAITING);
  store.settle(GONE);
  assert.equal(store.answers, ['nil']);
});

test('a stop tells a client whether it may have taken an element', () => {
  for (const [first, expected] of [
    [REFUSED, ENDED],
    [UNKNOWN, ENDED_EXPOSED],
  ] as const) {
    const { store, room, fill } = emptyRoom();
    const replies: Reply[] = [];
    fill();
    room.enter(requestOf('BLPOP q 0'), store, reply => replies.push(reply));
    store.settle(first);
    store.pass(100);
    store.settle(STOPPED);
    assert.equal(replies, [expected]);
  }
});

test('a client is not settled from its news until it has asked for that news', () => {
  assert.not.ok(run('woken').place.isSettled());
  assert.not.ok(run('waiting woken woken').place.isSettled());
  assert.ok(run('waiting 500').place.isSettled());
  const { room, place } = run('waiting');
  room.woken(1);
  assert.not.ok(place.isSettled());
});

test('a push lets only the first idle client of that key and database accept', () => {
  const { store, room, enter } = emptyRoom();
  const other = new ScriptedStore();
  enter('BLPOP q 0', 0, other);
  other.settle(WAITING);
  for (const line of ['BLPOP x 0', 'BLPOP y q 0', 'BLPOP q 0']) {
    enter(line);
    store.settle(WAITING);
  }
  room.pushed(new ScriptedStore(), 'q');
  room.pushed(store, 'unknown');
  assert.equal(store.lines, []);
  room.pushed(store, 'q');
  assert.equal([store.lines, other.lines], [['log.accept 4  3'], []]);
  store.settle(TAKEN);
  room.pushed(store, 'q');
  assert.equal(store.lines, ['log.accept 4 3 4']);
});

test('a client with news is no longer the first idle client of its key', () => {
  const { store, room, enter } = emptyRoom();
  for (const _ of [1, 2]) {
    enter();
    store.settle(WAITING);
  }
  room.woken(1);
  room.pushed(store, 'q');
  assert.equal(store.lines, ['log.accept 2  2']);
});

test('a snapshot lets every client ask for its result, and news for an unknown wait does nothing', () => {
  const { store, room, enter } = emptyRoom();
  for (const _ of [1, 2]) {
    enter();
    store.settle(WAITING);
  }
  room.woken(3);
  assert.equal(store.timers, []);
  room.allWoken();
  store.pass(0);
  assert.equal(store.lines, ['log.claim 2  1', 'log.claim 2  2']);
});

test('a first record that claims, or that a log may hold, does not wait for the next batch', () => {
  const { store, enter, fill } = emptyRoom();
  enter();
  store.settle(WAITING);
  enter();
  store.settle(UNKNOWN);
  store.pass(100);
  fill();
  enter();
  assert.equal(
    store.open.map(({ urgency }) => urgency),
    ['now', 'now'],
  );
});

test('the floor passes a wait that has ended without a reply', () => {
  const { store, enter } = emptyRoom();
  const place = enter();
  store.settle(REFUSED);
  place.leave();
  enter();
  assert.is(store.open[0]?.words[1], '1');
});

test('the results of one second share one release, and the next second has its own', () => {
  const { store, enter, fill } = emptyRoom();
  fill();
  for (const _ of [1, 2, 3]) enter();
  for (const _ of [1, 2]) store.settle(TAKEN);
  assert.equal(store.timers, [1000]);
  store.pass(1000);
  assert.equal([store.open[1]?.words, store.open[1]?.urgency], [['log.release', '2', '1 2'], 'now']);
  store.settle(replied('OK'), 1);
  assert.equal(store.timers, []);
  store.settle(TAKEN);
  store.pass(1000);
  assert.equal(store.lines, ['log.release 3 3']);
});

test('a release is repeated after each failure, unless the node has stopped', () => {
  for (const [result, lines] of [
    [REFUSED, ['log.release 1 1']],
    [UNKNOWN, ['log.release 1 1']],
    [REJECTED, ['log.release 1 1']],
    [STOPPED, []],
  ] as const) {
    const { store } = run('full taken 1000');
    store.settle(result);
    store.pass(1000);
    assert.equal(store.lines, lines, result.kind);
  }
});

/** Lets some workers wait with a timeout of one second, until that timeout has ended. */
function overdueWorkers(count: number, status = WAITING) {
  const parts = emptyRoom();
  for (let worker = 0; worker < count; worker++) {
    parts.enter('BLPOP q 1', 1000);
    parts.store.settle(status);
  }
  parts.store.pass(1000);
  return parts;
}

test('after a shared timeout, the next idle waits begin together, but a pop of an element begins at once', () => {
  const { store, enter, fill } = overdueWorkers(2);
  for (const _ of [1, 2]) store.settle(GONE);
  enter('BLPOP q 1', 1000);
  fill('full');
  enter('BLPOP full 1', 1000);
  const ids = () => store.open.map(({ words }) => words[3]);
  store.pass(9);
  assert.equal(ids(), ['4']);
  store.pass(1);
  assert.equal(ids(), ['4', '3']);
});

test('a timeout stays shared while its result is postponed', () => {
  const { store, enter } = overdueWorkers(2, replied('postponed'));
  store.pass(2000);
  for (const _ of [1, 2]) store.settle(GONE);
  enter('BLPOP q 1', 1000);
  assert.equal(store.lines, []);
});

test('after a timeout of its own or CLIENT UNBLOCK, the next wait begins at once', () => {
  const single = overdueWorkers(1);
  single.store.settle(GONE);
  single.enter('BLPOP q 1', 1000);
  const { store, room } = run('full unblock waiting gone');
  room.enter(requestOf('BLPOP q 1', 1000), store, store.answer);
  assert.equal([single.store.open.length, store.open.length], [1, 1]);
});

test('a client that leaves while it is being gathered sends no record', () => {
  const { store, room, enter } = overdueWorkers(2);
  for (const _ of [1, 2]) store.settle(GONE);
  enter('BLPOP q 1', 1000).leave();
  store.pass(10);
  assert.equal([store.lines, room.size], [[], 0]);
});

test.run();
