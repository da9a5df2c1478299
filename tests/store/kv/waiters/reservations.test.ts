/** @module Tests how a result is reserved, claimed and returned, and when its claim is due. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { WAITERS_LEVEL } from '../../../../src/store/kv/level.ts';
import { WRONG_TYPE } from '../../../../src/store/kv/replies/error-replies.ts';
import { NEVER } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { Priorities } from '../../../../src/store/kv/waiters/priorities.ts';
import { CLAIM_MS, Reservations } from '../../../../src/store/kv/waiters/reservations.ts';
import { isUnclaimed, type Wait } from '../../../../src/store/kv/waiters/wait.ts';
import { NOW_MS, resultOf, roomOf, WaiterParts } from './waiter-parts.ts';

function setUp(lines: string) {
  const parts = new WaiterParts();
  parts.run(lines);
  return { parts, reservations: parts.reservations, priorities: parts.priorities };
}

test('a result is reserved for 2 s, and holds back lower priorities until its claim', () => {
  const { parts, reservations, priorities } = setUp('RPUSH q a');
  assert.is(reservations.nextDueMs, null);
  const wait = parts.begin('BLPOP empty q 0');
  assert.equal(wait.result, { reply: ['q', 'a'], state: 'reserved', dueMs: NOW_MS + 2000, batch: null });
  assert.equal(
    [reservations.nextDueMs, priorities.keyOf(wait), isUnclaimed(wait)],
    [NOW_MS + 2000, 'q', true],
  );
  reservations.claim(wait);
  assert.equal(wait.result, { reply: ['q', 'a'], state: 'claimed', dueMs: NEVER, batch: null });
  assert.equal([reservations.nextDueMs, priorities.keyOf(wait), isUnclaimed(wait)], [null, null, false]);
});

test('a wait without a result has nothing to claim, to return, or to keep', () => {
  const { parts, reservations } = setUp('RPUSH other a');
  const wait = parts.begin('BLMOVE q mine LEFT LEFT 0');
  reservations.claim(wait);
  reservations.endTimeLimit(wait);
  assert.equal([reservations.putBack(wait), wait.result, isUnclaimed(wait)], [false, null, false]);
  assert.equal([reservations.nextDueMs, parts.gaps.isEmpty], [null, true]);
});

test('a consumer that is only created leaves no gap', () => {
  const { parts } = setUp('XGROUP CREATE s g 0 MKSTREAM');
  const wait = parts.begin('XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
  assert.equal([wait.result, parts.gaps.isEmpty], [null, true]);
});

test('an error and an entry of a stream await their claim, but hold back no priority', () => {
  const { parts, reservations, priorities } = setUp(
    'RPUSH q a; SET text x; XGROUP CREATE s g 0 MKSTREAM; XADD s 1-1 job a',
  );
  const failed = parts.begin('BLMOVE q text LEFT LEFT 0');
  assert.equal([failed.result?.reply, parts.gaps.isEmpty], [WRONG_TYPE, true]);
  const consumer = parts.begin('XREADGROUP GROUP g ada BLOCK 0 STREAMS s >');
  for (const wait of [failed, consumer])
    assert.equal([wait.result?.dueMs, priorities.keyOf(wait)], [NOW_MS + CLAIM_MS, null]);
  assert.is(reservations.putBack(failed), false);
});

test('an error is not postponed behind a reserved element of an earlier key', () => {
  const { parts } = setUp('RPUSH high h; SET text x');
  parts.begin('BLPOP high 0');
  assert.is(parts.begin('BLPOP high text 0').result?.state, 'reserved');
});

test('the result of a silent node has no time limit, and holds back no priority', () => {
  const { parts, reservations, priorities } = setUp('RPUSH q a');
  const wait = parts.begin('BLPOP q 0', { room: { ...roomOf(2), silentSinceMs: 1 } });
  assert.equal([resultOf(wait), wait.result?.dueMs], ['reserved q,a', NEVER]);
  assert.equal([reservations.nextDueMs, priorities.keyOf(wait)], [null, null]);
  assert.is(parts.dispatcher.isWaiting(0, 'q'), false);
});

test('a postponed result has no time limit and cannot be claimed, until it stays with its client', () => {
  const { parts, reservations, priorities } = setUp('RPUSH high h; RPUSH low l');
  parts.begin('BLPOP high 0');
  const wait = parts.begin('BLPOP high low 0');
  reservations.claim(wait);
  assert.equal([resultOf(wait), wait.result?.dueMs, isUnclaimed(wait)], ['postponed low,l', NEVER, true]);
  reservations.endTimeLimit(wait);
  assert.equal([resultOf(wait), priorities.keyOf(wait)], ['reserved low,l', null]);
  reservations.claim(wait);
  reservations.endTimeLimit(wait);
  assert.is(resultOf(wait), 'claimed low,l');
});

test('the command of a wait runs at least at level 8, and is the cause of its changes', () => {
  for (const level of [WAITERS_LEVEL - 1, WAITERS_LEVEL + 1]) {
    const parts = new WaiterParts();
    const { context, reservations } = parts;
    const { shared } = context.databases;
    const wait = parts.waitOf('BLPOP a b 0');
    const execute = () => [context.level, shared.cause, ...shared.args];
    context.level = level;
    const probing: Wait = { ...wait, command: { ...wait.command, execute } };
    assert.is(reservations.reserve(probing, ['b', '0']), true);
    assert.equal(probing.result?.reply, [Math.max(level, WAITERS_LEVEL), 'blpop', 'b', '0']);
    assert.is(context.level, level);
  }
});

test('a result is of the present batch only if that batch has pushed its element', () => {
  const { parts, reservations } = setUp('RPUSH q a b c d');
  const pop = () => parts.begin('BLPOP q 0');
  const waits = [pop()];
  const ofThisBatch = () => waits.map(wait => reservations.isOfThisBatch(wait));
  assert.equal(ofThisBatch(), [false]);
  for (const _ of [1, 2]) {
    reservations.beginBatch();
    waits.push(pop());
  }
  waits.push(parts.begin('BLPOP empty 0'));
  assert.equal(ofThisBatch(), [false, false, true, false]);
  reservations.expectOlderElements();
  waits.push(pop());
  assert.equal(ofThisBatch(), [false, false, false, false, false]);
});

test('a node is overdue from the moment at which a claim is due, and a renewal grants the time anew', () => {
  const { parts, reservations } = setUp('RPUSH q a b c');
  const waits = [3, 2, 4].map(origin => {
    const wait = parts.begin('BLPOP q 0', { room: roomOf(origin) });
    parts.pass(1);
    return wait;
  });
  const overdue = () => [...reservations.overdueRooms()].map(({ origin }) => origin);
  parts.pass(CLAIM_MS - 4);
  assert.equal(overdue(), []);
  parts.pass(2);
  assert.equal(overdue(), [3, 2]);
  reservations.renew();
  const dueMs = parts.context.nowMs + CLAIM_MS;
  assert.equal([overdue(), waits.map(({ result }) => result?.dueMs)], [[], [dueMs, dueMs, dueMs]]);
});

test('after a snapshot, the claims are due in their order, and the awaited results hold back priorities', () => {
  const { parts, reservations } = setUp('RPUSH high h; RPUSH low l1 l2 l3; SET text x');
  const early = parts.begin('BLPOP high 0');
  const postponed = parts.begin('BLPOP high low 0');
  parts.pass(10);
  const [late, claimed] = [parts.begin('BLPOP low 0'), parts.begin('BLPOP low 0')];
  const others = [claimed, parts.begin('BLPOP text 0'), parts.begin('BLPOP empty 0')];
  reservations.claim(claimed);
  const priorities = new Priorities();
  const loaded = new Reservations(parts.context, parts.gaps, priorities);
  const waits = [late, postponed, early, ...others];
  loaded.load(waits);
  assert.equal(
    waits.map(wait => priorities.keyOf(wait)),
    ['low', 'low', 'high', null, null, null],
  );
  assert.equal([loaded.nextDueMs, priorities.higherKeys(postponed)], [NOW_MS + CLAIM_MS, ['high']]);
  loaded.claim(early);
  assert.is(loaded.nextDueMs, NOW_MS + 10 + CLAIM_MS);
});

test('a returned element leaves nothing of its result', () => {
  const { parts, reservations, priorities } = setUp('RPUSH q a b; RPUSH mine old');
  const wait = parts.begin('BLMOVE q mine LEFT RIGHT 0');
  parts.run('LPUSH mine front; RPUSH mine a');
  assert.is(reservations.putBack(wait), true);
  assert.equal([parts.list('q'), parts.list('mine')], ['a,b', 'front,old,a']);
  assert.equal([wait.result, reservations.nextDueMs, priorities.keyOf(wait)], [null, null, null]);
  assert.is(parts.gaps.isEmpty, true);
});

test('a moved element stays if its source is deleted, or if it has left its destination', () => {
  for (const [line, lists] of [
    ['DEL q', ['', 'a,old']],
    ['LPOP mine', ['b', 'old']],
  ] as const) {
    const { parts, reservations } = setUp('RPUSH q a b; RPUSH mine old');
    const wait = parts.begin('BLMOVE q mine LEFT LEFT 0');
    parts.run(line);
    assert.equal([reservations.putBack(wait), resultOf(wait)], [false, 'reserved a']);
    assert.equal([parts.list('q'), parts.list('mine')], lists);
  }
});

test('a result stays if its command cannot restore the elements', () => {
  const { parts, reservations } = setUp('RPUSH q a');
  const wait = parts.begin('BLPOP q 0', { waiting: { restore: () => false } });
  assert.equal([reservations.putBack(wait), resultOf(wait)], [false, 'reserved q,a']);
});

test('after SWAPDB, an element returns to the keys that it came from', () => {
  const { parts, reservations } = setUp('RPUSH q a b');
  const wait = parts.begin('BLPOP q 0');
  parts.run('SWAPDB 0 1');
  reservations.putBack(wait);
  assert.equal([parts.list('q'), parts.list('q', 1)], ['', 'a,b']);
});

test.run();
