/** @module Tests which blocked client gets which element, and what the dispatcher reports about that. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isErrorReply } from '../../../../src/store/kv/replies/reply.ts';
import { NEVER } from '../../../../src/store/kv/waiters/key-gaps.ts';
import { CLAIM_MS } from '../../../../src/store/kv/waiters/reservations.ts';
import { NOW_MS, resultOf, roomOf, WaiterParts } from './waiter-parts.ts';

const CONSUME = 'XREADGROUP GROUP g ada BLOCK 0 STREAMS s >';
const CREATE_STREAM = 'XGROUP CREATE s g 0 MKSTREAM';
const NO_NEWS = { isChanged: false, woken: [], keepAlives: 0 };
/** Lets a pop find nothing although its key is ready. */
const MISSES = { forKeys: () => ['missing', '0'] };

test('the keys report their changes from the first client until the last one is removed', () => {
  const parts = new WaiterParts();
  const { dispatcher, room } = parts;
  const { shared } = parts.context.databases;
  const [first, second] = [parts.begin('BLPOP a 0'), parts.begin('BLPOP b 0')];
  assert.equal([dispatcher.size, [...room.waits.keys()], dispatcher.hasGaps], [2, [1, 2], false]);
  assert.ok(parts.newsOf(() => dispatcher.remove(first)).isChanged);
  assert.equal([dispatcher.size, [...room.waits.keys()], shared.waited === dispatcher], [1, [2], true]);
  dispatcher.remove(second);
  assert.equal([dispatcher.size, shared.waited], [0, null]);
});

test('a key is waited for while a client of an answering or a silent node has no result', () => {
  const parts = new WaiterParts();
  const { dispatcher } = parts;
  const silent = roomOf(2);
  parts.run('RPUSH full a');
  for (const key of ['active', 'full']) parts.begin(`BLPOP ${key} 0`);
  const passedOver = parts.begin('BLPOP silent 0', { room: silent });
  dispatcher.silence(silent);
  const waited = () => ['active', 'silent', 'full', 'other'].filter(key => dispatcher.isWaiting(0, key));
  assert.equal([waited(), dispatcher.isWaiting(1, 'active')], [['active', 'silent'], false]);
  dispatcher.remove(passedOver);
  assert.equal(waited(), ['active']);
});

test('a client takes from its own database, when it begins and when it is served', () => {
  const parts = new WaiterParts();
  parts.run('RPUSH q a', 2);
  parts.run('RPUSH q wrong');
  const waits = [1, 2].map(() => parts.begin('BLPOP q 0', { database: 2 }));
  parts.run('RPUSH q b', 2);
  parts.write('RPUSH q wrong');
  assert.equal(waits.map(resultOf), ['reserved q,a', 'reserved q,b']);
});

test('the clients of a snapshot wait again, unless they have a result', () => {
  const parts = new WaiterParts();
  const silent = { ...roomOf(2), silentSinceMs: 1 };
  const served = parts.waitOf('BLPOP q 0');
  served.result = { reply: 'old', state: 'claimed', dueMs: NEVER, batch: null };
  const waits = [served, parts.waitOf('BLPOP q 0', { room: silent }), parts.waitOf('BLPOP q 0')];
  parts.dispatcher.load(waits);
  parts.write('RPUSH q a b');
  assert.equal([waits.map(resultOf), parts.dispatcher.size], [['claimed old', 'waiting', 'reserved q,a'], 3]);
  parts.dispatcher.resume(silent);
  assert.equal(waits.map(resultOf), ['claimed old', 'reserved q,b', 'reserved q,a']);
});

test('a removed client keeps its element, and a dismissed one only if it is not listed as returning', () => {
  const parts = new WaiterParts();
  const { dispatcher } = parts;
  parts.run('RPUSH q a b c');
  const pop = () => parts.begin('BLPOP q 0');
  const [removed, kept, returning, idle] = [pop(), pop(), pop(), pop()];
  dispatcher.remove(removed);
  assert.is(dispatcher.hasGaps, true);
  const news = parts.newsOf(() => dispatcher.dismiss([kept, returning, idle], [returning]));
  assert.equal(news, { isChanged: true, woken: [], keepAlives: 1 });
  assert.equal([parts.list('q'), dispatcher.size, dispatcher.hasGaps], ['c', 0, false]);
});

test('there is work after a change of a waited key, a return, or the claim that ends a postponement', () => {
  const parts = new WaiterParts();
  const { dispatcher } = parts;
  const makesWork = (action: () => unknown): boolean => {
    action();
    const { hasReady } = dispatcher;
    dispatcher.serve();
    assert.is(dispatcher.hasReady, false);
    return hasReady;
  };
  const holder = parts.begin('BLPOP high 0');
  assert.not.ok(makesWork(() => parts.run('RPUSH low l')));
  assert.ok(makesWork(() => parts.run('RPUSH high h')));
  const postponed = parts.begin('BLPOP high low 0');
  assert.ok(makesWork(() => parts.reservations.claim(holder)));
  assert.ok(makesWork(() => parts.leave(postponed)));
});

test('a change of a key changes the waiters only if that key has a gap', () => {
  for (const hasGap of [true, false]) {
    const parts = new WaiterParts();
    const { dispatcher } = parts;
    const store = parts.context.databases.at(0);
    parts.run('RPUSH q a b; RPUSH other a b');
    parts.begin(hasGap ? 'BLPOP q 0' : 'BLPOP other 0');
    const value = store.peek('q')?.value;
    assert.ok(typeof value === 'object');
    for (const report of [
      () => dispatcher.changed(store, 'q', value, 0),
      () => dispatcher.continued(store, 'q', value, 'tail'),
      () => dispatcher.expires(store, 'q', () => NOW_MS + 5),
      () => dispatcher.vacated(store, 'q'),
      () => dispatcher.deleted(store, 'q'),
    ])
      assert.is(parts.newsOf(report).isChanged, hasGap, String(report));
  }
});

test('a flush and a swap of databases change the waiters', () => {
  const parts = new WaiterParts();
  assert.ok(parts.newsOf(() => parts.dispatcher.cleared({ database: 0 })).isChanged);
  assert.ok(parts.newsOf(() => parts.dispatcher.rearranged()).isChanged);
});

test('a missing key concerns only the consumers of its database', () => {
  for (const event of ['vacated', 'deleted', 'cleared'] as const) {
    for (const [line, database, hasReady] of [
      [CONSUME, 0, true],
      [CONSUME, 1, false],
      ['BLPOP t s 0', 2, false],
    ] as const) {
      const parts = new WaiterParts();
      parts.run(CREATE_STREAM);
      parts.begin(line, { database: line === CONSUME ? 0 : database });
      parts.dispatcher.serve();
      parts.dispatcher[event]({ database }, 's');
      assert.is(parts.dispatcher.hasReady, hasReady, `${event} in ${database}, ${line}`);
    }
  }
});

test('a push wakes each served client, and passes the clients of another type', () => {
  const parts = new WaiterParts();
  const waits = ['BLPOP', 'BZPOPMIN', 'BRPOP', 'BLPOP'].map(name => parts.begin(`${name} q 0`));
  parts.run('RPUSH q a b');
  const news = parts.newsOf(() => parts.dispatcher.serve());
  assert.equal(news, { isChanged: true, woken: [1, 3], keepAlives: 2 });
  assert.equal(waits.map(resultOf), ['reserved q,a', 'waiting', 'reserved q,b', 'waiting']);
});

test('a served client leaves the queues of all its keys, and skips a key of another type', () => {
  const parts = new WaiterParts();
  const wait = parts.begin('BLPOP text empty q 0');
  parts.write('SET text x; RPUSH q a');
  assert.equal([resultOf(wait), parts.dispatcher.isWaiting(0, 'empty')], ['reserved q,a', false]);
});

test('the search for clients ends when their key is gone', () => {
  const parts = new WaiterParts();
  const asked = new Set<number>();
  parts.begin('BLPOP q 0');
  for (const ordinal of [2, 3, 4]) {
    const isReady = (): boolean => {
      asked.add(ordinal);
      return false;
    };
    parts.begin('BLPOP q 0', { waiting: { isReady } });
  }
  parts.write('RPUSH q a');
  assert.equal([...asked], [2]);
});

test('a client whose timeout has ended is removed and woken, and the element goes to the next one', () => {
  const parts = new WaiterParts();
  const waits = [NOW_MS, NOW_MS + 1].map(untilMs => parts.begin('BLPOP q 1', { untilMs }));
  assert.equal(parts.newsOf(() => parts.write('RPUSH q a')).woken, [1, 2]);
  assert.equal([waits.map(resultOf), [...parts.room.waits.keys()]], [['waiting', 'reserved q,a'], [2]]);
});

test('a client whose command finds nothing after all waits on', () => {
  const parts = new WaiterParts();
  const wait = parts.begin('BLPOP q 0', { waiting: MISSES });
  parts.write('RPUSH q a');
  assert.equal([resultOf(wait), parts.dispatcher.isWaiting(0, 'q')], ['waiting', true]);
});

test('an error as a result changes the waiters, although it leaves no gap', () => {
  const parts = new WaiterParts();
  const wait = parts.begin('BLMOVE q text LEFT LEFT 0');
  parts.run('SET text x; RPUSH q a');
  assert.ok(parts.newsOf(() => parts.dispatcher.serve()).isChanged);
  assert.ok(isErrorReply(wait.result?.reply ?? null));
});

test('the element that a served BLMOVE adds serves the next client in the same step', () => {
  const parts = new WaiterParts();
  const waits = ['BLPOP second 0', 'BLMOVE first second LEFT LEFT 0'].map(line => parts.begin(line));
  parts.write('RPUSH first a');
  assert.equal(waits.map(resultOf), ['reserved second,a', 'reserved a']);
});

// ── silent nodes ──────────────────────────────────────────────────────────────────────────────────────────────

test('silence returns the unclaimed elements that can return, and ends all time limits', () => {
  const parts = new WaiterParts();
  const { dispatcher, room, reservations } = parts;
  parts.run('RPUSH q a b; RPUSH deleted d');
  const claimed = parts.begin('BLPOP q 0');
  const others = ['q', 'deleted', 'empty'].map(key => parts.begin(`BLPOP ${key} 0`));
  reservations.claim(claimed);
  parts.run('DEL deleted');
  assert.equal(parts.newsOf(() => dispatcher.silence(room)).woken, []);
  parts.write('RPUSH empty e; RPUSH deleted new');
  assert.equal([claimed, ...others].map(resultOf), [
    'claimed q,a',
    'waiting',
    'reserved deleted,d',
    'waiting',
  ]);
  assert.equal([parts.list('q'), room.silentSinceMs, reservations.nextDueMs], ['b', NOW_MS, null]);
  assert.equal([dispatcher.isWaiting(0, 'q'), dispatcher.isWaiting(0, 'deleted')], [true, false]);
  const news = parts.newsOf(() => dispatcher.resume(room));
  assert.equal(others.map(resultOf), ['reserved q,b', 'reserved deleted,d', 'reserved empty,e']);
  assert.equal([news.woken, room.silentSinceMs, dispatcher.isWaiting(0, 'q')], [[2, 4], null, false]);
});

test('silence changes the waiters even if no element returns', () => {
  const parts = new WaiterParts();
  parts.begin('BLPOP q 0');
  assert.ok(parts.newsOf(() => parts.dispatcher.silence(parts.room)).isChanged);
});

test('a result counts as one of the present batch unless older elements have come into play', () => {
  const events: readonly (readonly [(parts: WaiterParts) => void, boolean])[] = [
    [({ dispatcher, room }) => dispatcher.resume(room), true],
    [({ dispatcher }) => dispatcher.resume({ ...roomOf(2), silentSinceMs: 1 }), false],
    [({ dispatcher }) => dispatcher.dismiss([], []), false],
  ];
  for (const [event, isOfThisBatch] of events) {
    const parts = new WaiterParts();
    const wait = parts.begin('BLPOP q 0');
    parts.reservations.beginBatch();
    event(parts);
    parts.write('RPUSH q a');
    assert.is(parts.reservations.isOfThisBatch(wait), isOfThisBatch, String(event));
  }
});

// ── postponed results ─────────────────────────────────────────────────────────────────────────────────────────

/** In database 2, wait 1 holds the only element of `high`, and wait 2 has a postponed result from `low`. */
function behindHolder() {
  const parts = new WaiterParts();
  parts.run('RPUSH high h; RPUSH low l1 l2', 2);
  const holder = parts.begin('BLPOP high 0', { database: 2, room: roomOf(2) });
  const postponed = parts.begin('BLPOP high low 0', { database: 2 });
  return { parts, holder, postponed };
}

test('the claim of the higher element admits a postponed result, and starts its time limit', () => {
  const { parts, holder, postponed } = behindHolder();
  parts.pass(50);
  parts.reservations.claim(holder);
  const news = parts.newsOf(() => parts.dispatcher.serve());
  assert.equal(news, { isChanged: true, woken: [2], keepAlives: 1 });
  assert.equal([resultOf(postponed), postponed.result?.dueMs], ['reserved low,l1', NOW_MS + 50 + CLAIM_MS]);
});

test('silence wakes a postponed client, because its node rests until it has news', () => {
  const { parts } = behindHolder();
  assert.equal(parts.newsOf(() => parts.dispatcher.silence(parts.room)).woken, [2]);
});

test('a returned element replaces the result of the first postponed client, and the next one stays postponed', () => {
  const { parts, holder, postponed } = behindHolder();
  const next = parts.begin('BLPOP high low 0', { database: 2 });
  parts.leave(holder);
  parts.context.select(0);
  const news = parts.newsOf(() => parts.dispatcher.serve());
  assert.equal(news, { isChanged: true, woken: [2], keepAlives: 1 });
  assert.equal([postponed, next].map(resultOf), ['reserved high,h', 'postponed low,l2']);
  assert.equal([parts.list('low', 2), parts.dispatcher.isWaiting(2, 'high')], ['l1', false]);
});

test('a postponed client keeps a result that cannot return, and the returned element goes to the next one', () => {
  const { parts, holder, postponed } = behindHolder();
  parts.run('DEL low; RPUSH low new', 2);
  const next = parts.begin('BLPOP high low 0', { database: 2 });
  parts.leave(holder);
  parts.dispatcher.serve();
  assert.equal([postponed, next].map(resultOf), ['reserved low,l1', 'reserved high,h']);
});

test('a postponed client keeps its result if the returned element has another type', () => {
  const parts = new WaiterParts();
  parts.run('ZADD high 1 member; RPUSH low l');
  const holder = parts.begin('BZPOPMIN high 0');
  const postponed = parts.begin('BLPOP high low 0');
  const { result } = postponed;
  parts.leave(holder);
  assert.equal(parts.newsOf(() => parts.dispatcher.serve()).woken, [2]);
  assert.is(postponed.result, result);
  assert.is(resultOf(postponed), 'reserved low,l');
});

test('an earlier client gets a returned element before a postponed one, and a later client after it', () => {
  for (const [elements, results] of [
    ['a', ['reserved high,a', 'postponed low,l', 'waiting']],
    ['a b', ['reserved high,a', 'reserved high,b', 'waiting']],
    ['a b c', ['reserved high,a', 'reserved high,b', 'reserved high,c']],
  ] as const) {
    const parts = new WaiterParts();
    parts.run(`RPUSH high ${elements}; RPUSH low l`);
    const holder = parts.begin('BLMPOP 0 1 high LEFT COUNT 3');
    const waits = ['high', 'high low', 'high'].map(keys => parts.begin(`BLPOP ${keys} 0`));
    parts.leave(holder);
    parts.dispatcher.serve();
    assert.equal(waits.map(resultOf), results);
  }
});

test('after SWAPDB, a postponed element returns to its old keys, and the client takes from the new ones', () => {
  const { parts, postponed } = behindHolder();
  parts.run('RPUSH high swapped', 3);
  const other = parts.begin('BLPOP high 0', { database: 3 });
  parts.write('SWAPDB 2 3');
  parts.leave(other);
  parts.dispatcher.serve();
  assert.equal([resultOf(postponed), parts.list('low', 3)], ['reserved high,swapped', 'l1,l2']);
});

test('a postponed client whose command then finds nothing waits again', () => {
  const parts = new WaiterParts();
  parts.run('RPUSH high h; RPUSH low l');
  const holder = parts.begin('BLPOP high 0');
  const postponed = parts.begin('BLPOP high low 0', { waiting: MISSES });
  parts.leave(holder);
  parts.dispatcher.serve();
  assert.equal([resultOf(postponed), parts.dispatcher.isWaiting(0, 'high')], ['waiting', true]);
});

// ── elements that expire ──────────────────────────────────────────────────────────────────────────────────────

const DEADLINE_MS = NOW_MS + 100;

/** Wait 1 of another node holds all elements of `signal`, which expires after 100 ms. */
function holdingSignal(elements = 'a', line = 'BLMPOP 0 1 signal LEFT COUNT 9') {
  const parts = new WaiterParts();
  parts.run(`RPUSH signal ${elements}; PEXPIRE signal 100`);
  const holder = parts.begin(line, { room: roomOf(2) });
  return { parts, holder };
}

test('expired elements go to the clients of their type, keep their deadline, and the rest disappears', () => {
  const { parts, holder } = holdingSignal('a b c');
  const waits = ['BZPOPMIN', 'BLPOP', 'BLPOP'].map(name => parts.begin(`${name} signal 0`));
  parts.pass(100);
  assert.equal(parts.newsOf(() => parts.dispatcher.silence(holder.room)).woken, [3, 4]);
  assert.equal([holder, ...waits].map(resultOf), [
    'waiting',
    'waiting',
    'reserved signal,a',
    'reserved signal,b',
  ]);
  const deadlines = [3, 4].flatMap(ordinal => parts.gaps.of(ordinal).map(({ deadlineMs }) => deadlineMs));
  assert.equal([deadlines, parts.run('EXISTS signal')], [[DEADLINE_MS, DEADLINE_MS], 0]);
});

test('one expired element wakes only one client', () => {
  const { parts, holder } = holdingSignal();
  const waits = [1, 2].map(() => parts.begin('BLPOP signal 0'));
  parts.pass(100);
  assert.equal(parts.newsOf(() => parts.leave(holder)).woken, [2]);
  assert.equal(waits.map(resultOf), ['reserved signal,a', 'waiting']);
});

test('an expired element stays with its client unless another has waited before the expiry and waits still', () => {
  for (const [arrivalMs, untilMs, isPassedOn] of [
    [99, NEVER, true],
    [100, NEVER, false],
    [0, NOW_MS + 201, true],
    [0, NOW_MS + 200, false],
  ] as const) {
    const { parts, holder } = holdingSignal();
    parts.pass(arrivalMs);
    const next = parts.begin('BLPOP signal 0', { untilMs });
    parts.pass(200 - arrivalMs);
    parts.dispatcher.silence(holder.room);
    const results = isPassedOn ? ['waiting', 'reserved signal,a'] : ['reserved signal,a', 'waiting'];
    assert.equal([holder, next].map(resultOf), results, `${arrivalMs} ${untilMs}`);
  }
});

test('an element that has not expired returns to its key, even if no client wants all of it', () => {
  const { parts, holder } = holdingSignal('a b');
  parts.begin('BLPOP signal 0');
  parts.pass(99);
  parts.leave(holder);
  parts.dispatcher.serve();
  assert.equal([parts.list('signal'), parts.run('PTTL signal')], ['b', 1]);
});

test('an expired element does not touch a key that exists again', () => {
  const { parts, holder } = holdingSignal();
  const next = parts.begin('BLPOP signal 0');
  parts.pass(100);
  parts.run('RPUSH signal new newer');
  parts.leave(holder);
  assert.equal([resultOf(next), parts.list('signal')], ['waiting', 'new,newer']);
});

test('an expired element does not go to a client that is dismissed with its holder', () => {
  const { parts, holder } = holdingSignal();
  const [leaving, staying] = [parts.begin('BLPOP signal 0'), parts.begin('BLPOP signal 0')];
  parts.pass(100);
  parts.dispatcher.dismiss([holder, leaving], [holder]);
  assert.is(resultOf(staying), 'reserved signal,a');
});

test('an expired element that has left the destination of its BLMOVE stays expired', () => {
  const { parts, holder } = holdingSignal('a', 'BLMOVE signal mine LEFT LEFT 0');
  const next = parts.begin('BLPOP signal 0');
  parts.run('LPOP mine');
  parts.pass(100);
  parts.dispatcher.silence(holder.room);
  assert.equal([resultOf(next), parts.gaps.of(1)[0]?.deadlineMs], ['waiting', DEADLINE_MS]);
});

test('an expired element disappears if the command of the next client does not take it', () => {
  const { parts, holder } = holdingSignal();
  parts.begin('BLPOP signal 0', { waiting: MISSES });
  parts.pass(100);
  assert.equal([parts.newsOf(() => parts.leave(holder)).woken, parts.run('EXISTS signal')], [[], 0]);
});

/** A client of a silent node waits for each key. The dispatcher has looked at these keys once. */
function silentClients(...keys: readonly string[]) {
  const parts = new WaiterParts();
  const waits = keys.map(key => parts.begin(`BLPOP ${key} 0`));
  parts.dispatcher.silence(parts.room);
  parts.dispatcher.rescueExpiring(NOW_MS);
  const rescued = (timeMs: number) => parts.newsOf(() => parts.dispatcher.rescueExpiring(timeMs)).woken;
  return { parts, waits, rescued };
}

test('a client of a silent node gets an element just before its expiry, without a time limit', () => {
  const { parts, waits, rescued } = silentClients('late', 'early', 'lasting', 'missing', 'latest');
  for (const key of ['late', 'early', 'lasting', 'latest']) parts.write(`RPUSH ${key} a`);
  parts.write('PEXPIRE late 200; PEXPIRE early 100; PEXPIRE latest 300');
  const woken = [99, 100, 199, 200, 350].map(afterMs => rescued(NOW_MS + afterMs));
  assert.equal(woken, [[], [2], [], [1], [5]]);
  assert.equal(waits.slice(1, 4).map(resultOf), ['reserved early,a', 'waiting', 'waiting']);
  assert.equal([parts.reservations.nextDueMs, parts.dispatcher.isWaiting(0, 'early')], [null, false]);
});

test('an element with a TTL is rescued after its node falls silent, or after SWAPDB has brought it', () => {
  const { parts, rescued } = silentClients('swapped');
  parts.write('RPUSH swapped a; PEXPIRE swapped 100', 1);
  parts.write('SWAPDB 0 1');
  assert.equal(rescued(NOW_MS + 100), [1]);
  const room = roomOf(2);
  parts.run('RPUSH q a; PEXPIRE q 200');
  parts.begin('BLPOP q 0', { room });
  parts.dispatcher.silence(room);
  assert.equal(rescued(NOW_MS + 200), [2]);
});

test('a string that expires at the key of a silent consumer does not end its wait', () => {
  const parts = new WaiterParts();
  parts.run(CREATE_STREAM);
  parts.begin(CONSUME);
  parts.dispatcher.silence(parts.room);
  parts.write('SET s text PX 100');
  assert.equal(
    parts.newsOf(() => parts.dispatcher.rescueExpiring(DEADLINE_MS)),
    NO_NEWS,
  );
});

test('the keys of silent clients are searched only when one of them may expire', () => {
  const { parts, rescued } = silentClients('q', 'lasting');
  parts.write('RPUSH q a; PEXPIRE q 100; RPUSH lasting a; RPUSH other a; PEXPIRE other 10');
  const store = parts.context.databases.at(0);
  const peek = store.peek.bind(store);
  let searches = 0;
  store.peek = key => {
    if (key === 'lasting') searches++;
    return peek(key);
  };
  const isSearchedAfter = (afterMs: number): boolean => {
    searches = 0;
    rescued(NOW_MS + afterMs);
    return searches > 0;
  };
  assert.equal([99, 100].map(isSearchedAfter), [false, true]);
  // The rescue itself has changed a key with a TTL, which may cost one more search.
  rescued(NOW_MS + 101);
  assert.is(isSearchedAfter(102), false);
});

test.run();
