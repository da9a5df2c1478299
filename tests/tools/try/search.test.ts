/**
 * Tests which faults and orders the search plans for a record, and how it counts them.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from '../../../src/cluster/chaos/language/parse.ts';
import { print } from '../../../src/cluster/chaos/language/print.ts';
import type { RecordedCall, RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import { coverageText, partialText } from '../../../tools/try/search/coverage.ts';
import { FAULT_KINDS, type FaultKind } from '../../../tools/try/search/fault-kinds.ts';
import { replayFaults } from '../../../tools/try/search/replay-faults.ts';
import { Search } from '../../../tools/try/search/search.ts';
import { Sites } from '../../../tools/try/search/sites.ts';
import { repeatCommand } from '../../../tools/try/session/repeat-command.ts';
import { causesIn } from '../../../tools/try/verdict/causes.ts';
import { lastErrorIn } from '../../../tools/try/verdict/exit-text.ts';
import { expiringKeysIn } from '../../../tools/try/verdict/findings/expiry.ts';
import { Recording } from './verdict/findings/recording.ts';

/** Runs all steps as if the program survived them. */
function linesFor(
  kinds: readonly FaultKind[],
  { events }: { readonly events: readonly RecordedEvent[] },
): readonly string[] {
  const search = new Search(kinds, events, { expiringKeysIn });
  const lines: string[] = [];
  for (let attempt = search.next(); attempt !== null; attempt = search.next()) {
    lines.push(attempt.lines.join('; '));
    search.report(attempt, { events, wasInjected: true, hasFailed: false });
  }
  return lines;
}

test('keys that differ in an id or in their last part are one site', () => {
  const recording = new Recording();
  const keys = ['job:17', 'job:18', 'user:ann', 'user:bob', 'user:eve', 'total', 'a*b'];
  for (const [at, key] of keys.entries()) recording.call(10 * at, `incr ${key}`);
  assert.equal(
    new Search([], recording.events).coverage.sites.map(({ site }) => site),
    ['INCR job:*', 'INCR user:*', 'INCR total', 'INCR a\\\\*b'],
  );
});

test('writes come before reads, and a transaction can lose all its replies', () => {
  const recording = new Recording().call(0, 'get a').call(10, 'incr a');
  recording.call(20, 'multi').call(20, 'incr a', { outcome: 'queued' }).call(21, 'exec');
  assert.equal(linesFor(['reply'], recording), [
    'clients break before reply of next incr',
    'clients break before reply of 2nd incr',
    'clients break before replies of next multi',
    'clients break before reply of next get',
  ]);
});

test('one text, one list and one message are cut, and each blocking command gets UNBLOCKED', () => {
  const recording = new Recording()
    .call(0, 'get a', { told: '"7"' })
    .call(5, 'get b', { told: '"a long page"' });
  recording
    .call(10, 'brpop jobs 1', { reply: ['jobs', 'a long job'] })
    .call(15, 'lrange c 0 1', { reply: ['x'] });
  recording.call(20, 'publish news x', { reply: 0 }).call(25, 'publish news y', { reply: 1 });
  assert.equal(linesFor(['cut', 'unblock'], recording).toSorted(), [
    'clients break amid reply of next get b',
    'clients break amid reply of next lrange',
    'clients cause cut-message at 2nd publish',
    'clients error UNBLOCKED of next brpop',
  ]);
});

test('a program that only listens loses its connection after its last subscription', () => {
  const recording = new Recording().call(0, 'subscribe news').call(5, 'psubscribe alerts:*');
  const breaks = (): readonly string[] =>
    linesFor(['connect'], recording).filter(line => line.includes('after'));
  assert.equal(breaks(), ['clients break after reply of next psubscribe']);
  recording.call(10, 'publish news x', { connection: 2 });
  assert.equal(breaks(), []);
});

test('a read also loses a reply that has data, because a program may take the error for a miss', () => {
  const recording = new Recording();
  for (const [at, told] of ['(nil)', '"7"', '(nil)', '(nil)', '(nil)'].entries())
    recording.call(10 * at, 'get a', { told });
  assert.ok(linesFor(['reply'], recording).includes('clients break before reply of 2nd get'));
});

test('only calls of different connections that conflict on a key are ordered', () => {
  const other = { connection: 2 };
  const recording = new Recording().call(0, 'get a').call(10, 'get a', other).call(20, 'set b 1', other);
  assert.equal(linesFor(['order'], recording), []);
  assert.equal(linesFor(['order'], recording.call(50, 'del a', other)), [
    'clients hold next get until del a within 400ms',
  ]);
});

test('the last calls of a site get orders too, and so do processes that ran one after the other', () => {
  const recording = new Recording();
  for (const guest of [1, 2, 3]) {
    const [atMs, own] = [100 * guest, { connection: guest }];
    recording.opened(atMs, guest).call(atMs, 'scard room', own);
    if (guest < 3) recording.call(atMs + 5, `sadd room ${guest}`, own);
    recording.closed(atMs + 10, guest, 'client');
  }
  assert.ok(linesFor(['order'], recording).includes('clients hold 2nd sadd until scard room within 500ms'));
});

test('KEYS, SCAN and PSUBSCRIBE conflict with the writes that match their pattern', () => {
  const linesOf = (write: string, read: string): readonly string[] =>
    linesFor(['order'], new Recording().call(0, write).call(50, read, { connection: 2 }));
  assert.equal(linesOf('set user:ann 1', 'keys user:*'), ['clients hold next set until keys within 400ms']);
  assert.is(linesOf('set user:ann 1', 'scan 0 match user:*').length, 1);
  assert.is(linesOf('publish news:eu x', 'psubscribe news:*').length, 1);
  assert.equal(linesOf('set job:1 1', 'scan 0 match user:*'), []);
});

test('WATCH waits for a write of another client, because a read before WATCH may be stale', () => {
  const recording = new Recording().call(0, 'get stock').call(1, 'watch stock');
  assert.ok(
    linesFor(['order'], recording.call(50, 'set stock 0', { connection: 2 })).includes(
      'clients hold next watch until set stock within 400ms',
    ),
  );
  const overtaken = new Recording().call(0, 'set stock 0').call(50, 'watch stock', { connection: 2 });
  assert.equal(linesFor(['order'], overtaken), ['clients hold next set until watch within 400ms']);
});

test('a held transaction is named by a command that no other connection sends', () => {
  const [other, queued] = [{ connection: 2 }, { outcome: 'queued' }] as const;
  const recording = new Recording().call(0, 'hset job a 1', other).call(10, 'multi');
  recording.call(10, 'hset job b 1', queued).call(10, 'sadd waiting b', queued).call(10, 'exec');
  assert.equal(linesFor(['order'], recording.call(60, 'smembers waiting', other)), [
    'clients hold next sadd waiting until smembers waiting within 400ms',
    'clients hold next hset until hset job within 400ms',
  ]);
});

test('a delay comes after the orders', () => {
  const recording = new Recording().call(0, 'set a 1').call(2, 'get a', { connection: 2 });
  const lines = linesFor(
    ['delay', 'order'],
    recording.call(4, 'set b 1').call(6, 'get b', { connection: 2 }),
  );
  assert.equal(
    lines.slice(0, 3).map(line => line.split(' ')[1]),
    ['hold', 'hold', 'delay'],
  );
});

test('a lock expires while its DEL is on its way, however it got its TTL and however long that is', () => {
  const takeovers = (take: readonly string[], release: string): readonly string[] => {
    const recording = new Recording();
    for (const connection of [1, 2]) {
      for (const words of take) recording.call(100 * connection, words, { connection, told: '(integer) 1' });
      recording.call(100 * connection + 50, release, { connection });
    }
    return linesFor(['order'], recording).filter(line => line.includes('takeover'));
  };
  const planned = ['clients cause takeover at next del'];
  assert.equal(takeovers(['set lock 1 nx ex 86400'], 'del lock'), planned);
  assert.equal(takeovers(['setnx lock 1', 'expire lock 2'], 'del lock'), planned);
  assert.equal(
    [takeovers(['setnx lock 1'], 'del lock'), takeovers(['set lock 1 nx ex 2'], 'evalsha abc 1 lock')],
    [[], []],
  );
});

test('a lock that another client wants expires at the script that renews it, and not at the one that frees it', () => {
  const recording = new Recording()
    .call(0, 'set lock a nx ex 9', { told: 'OK' })
    .call(1, 'evalsha abc 1 lock');
  recording.call(2, 'evalsha def 1 lock').call(3, 'set lock b nx ex 9', { connection: 2 });
  assert.equal(
    linesFor(['expire'], recording).filter(line => line.includes('takeover')),
    ['clients cause takeover at next evalsha'],
  );
});

/** Client 1 renews a lock, and client 2 needs it for a moment. */
function lockRun(order: 'owner first' | 'rival first' | 'taken over' | 'still taken'): Recording {
  const recording = new Recording();
  const take = (ms: number, connection: number, told = 'OK') =>
    recording.call(ms, `set lock t${connection} nx ex 9`, { connection, told });
  const free = (ms: number, connection: number) => recording.call(ms, 'evalsha def 1 lock', { connection });
  const visit = (ms: number) => take(ms, 2) && free(ms + 10, 2);
  if (order === 'rival first') visit(0);
  take(20, 1);
  if (order === 'taken over') visit(200);
  if (order === 'still taken') take(590, 2);
  recording.call(600, 'evalsha abc 1 lock', { connection: 1 });
  Object.assign(recording.events.at(-1) ?? {}, { held: { fault: 7, forMs: 500 } });
  if (order === 'still taken') free(610, 2);
  if (order === 'owner first') take(610, 2, '(nil)');
  free(700, 1);
  if (order === 'owner first') visit(710);
  return recording;
}

test('a takeover is tried in both orders until the rival has come and gone, or else leaves a doubt', () => {
  type Order = Parameters<typeof lockRun>[0];
  const triesOf = (baseline: Order, ...runs: Order[]) => {
    const search = new Search(['expire'], lockRun(baseline).events, { expiringKeysIn });
    const next = () => search.next(({ line }) => line.includes('takeover'));
    const tries: string[] = [];
    for (let attempt = next(); attempt !== null; attempt = next()) {
      assert.is(attempt.lines.at(-1), 'clients cause takeover at next evalsha');
      tries.push(attempt.lines.some(line => line.includes('hold')) ? 'swapped' : 'plain');
      search.report(attempt, {
        events: lockRun(runs.shift() ?? 'rival first').events,
        wasInjected: true,
        hasFailed: false,
      });
    }
    return [...tries, ...(search.doubts().length === 0 ? [] : ['doubt'])];
  };
  assert.equal(triesOf('owner first', 'taken over'), ['plain']);
  assert.equal(triesOf('rival first', 'taken over'), ['swapped']);
  assert.equal(triesOf('owner first', 'rival first', 'still taken', 'taken over'), [
    'plain',
    'swapped',
    'swapped',
  ]);
  assert.equal(
    triesOf('owner first', ...Array<Order>(9).fill('owner first')),
    Array(4).fill('plain'),
    'the rival may await the renewal',
  );
  assert.is(triesOf('owner first').at(-1), 'doubt');
});

test('a key expires only at calls that find it with a TTL, and not on a shared server', () => {
  const recording = new Recording()
    .call(0, 'set a 1 ex 60')
    .call(1, 'incr a')
    .call(2, 'incr b')
    .call(3, 'get b');
  assert.equal(linesFor(['expire'], recording), ['clients cause expire at next incr a']);
  const shared = new Search(['expire'], recording.events, { expiringKeysIn, isShared: true });
  assert.equal([shared.next(), shared.coverage.notTried.includes('expire')], [null, true]);
});

test('two different reads of one key are not ordered', () => {
  assert.equal(
    linesFor(['order'], new Recording().call(0, 'get a').call(50, 'strlen a', { connection: 2 })),
    [],
  );
});

test('a fault whose key pattern did not match gets a second run without the key', () => {
  const { events } = new Recording().call(0, 'incr total').call(1, 'incr visits:ann');
  const search = new Search(['refuse'], events);
  const lines = [1, 2].map(() => {
    const attempt = search.next();
    assert.ok(attempt);
    search.report(attempt, { events, wasInjected: false, hasFailed: false });
    return attempt.lines.join();
  });
  assert.equal(lines, [
    'clients error CLUSTERDOWN of next incr total',
    'clients error CLUSTERDOWN of next incr',
  ]);
  assert.equal(search.coverage.faults, { planned: 2, tried: 1, missed: 1 });
});

test('a fault strikes an early, a middle and the last call of a site', () => {
  const recording = new Recording();
  for (let count = 0; count < 7; count++) recording.call(count, 'evalsha abc 1 k');
  assert.equal(
    linesFor(['noscript'], recording).map(line => line.split(' ')[4]),
    ['next', '4th', '7th'],
  );
});

test('a kind of fault loses one rank for every eight runs', () => {
  const recording = new Recording();
  for (const [at, key] of [...'abcdefghijklmnopqrst'].entries())
    recording.call(100 * at, `set ${key} 1`).call(100 * at + 50, `get ${key}`, { connection: 2 });
  const verbs = linesFor(['order', 'connect'], recording).map(line => line.split(' ')[1]);
  assert.equal(verbs.slice(0, 17), [...Array(8).fill('hold'), ...Array(8).fill('cause'), 'hold']);
});

test('a first round gets only the promising steps, and leaves the others for later', () => {
  const { events } = new Recording().call(0, 'get a', { told: '"1"' }).call(5, 'incr b');
  const search = new Search(['reply', 'delay'], events);
  const isPromising = ({ rank }: { readonly rank: number }): boolean => rank <= 0;
  const lines = [isPromising, isPromising, undefined].map(isDue => search.next(isDue)?.lines[0]);
  assert.equal(lines, [
    'clients break before reply of next incr',
    undefined,
    'clients break before reply of next get',
  ]);
});

test('another client writes between a write whose reply was lost and its retry', () => {
  const baseline = new Recording().call(0, 'del lock');
  const search = new Search(['reply', 'order'], baseline.events);
  const first = search.next();
  assert.ok(first);
  const { events } = new Recording()
    .lost(0, 'del lock')
    .call(50, 'del lock', { connection: 3 })
    .call(60, 'setnx lock 2', { connection: 2 });
  const marked = events.map((event, at) => (at === 0 ? { ...event, fault: 1 } : event));
  search.report(first, { events: marked, wasInjected: true, hasFailed: false });
  assert.equal(search.next()?.lines, [...first.lines, 'clients hold next del until setnx lock within 1s']);
});

test('the order around a retry comes before the other orders', () => {
  const baseline = new Recording().call(0, 'del lock');
  for (const [at, key] of [...'abcdefghijkl'].entries())
    baseline.call(100 * at + 10, `set ${key} 1`).call(100 * at + 60, `get ${key}`, { connection: 2 });
  const search = new Search(['reply', 'order'], baseline.events);
  const { events } = new Recording()
    .lost(0, 'del lock')
    .call(50, 'del lock', { connection: 3 })
    .call(60, 'setnx lock 2', { connection: 2 });
  for (let attempt = search.next(); attempt !== null; attempt = search.next()) {
    const isLost = attempt.lines.join() === 'clients break before reply of next del';
    search.report(attempt, { events: isLost ? events : [], wasInjected: true, hasFailed: false });
    if (isLost) break;
  }
  assert.is(search.next()?.lines[1], 'clients hold next del until setnx lock within 1s');
});

test('of the tests that reach a site, one gets each fault, and four lose a published message', () => {
  const [sites, aims] = [new Sites(), new Set<string>()];
  const claim = (aim: string): boolean => aims.size < aims.add(aim).size;
  const { events } = new Recording().opened(0, 2).call(10, 'publish news a');
  const planned = [...'abcde'].map(
    unit => new Search(['connect'], events, { suite: { unit, sites, claim } }).coverage.faults.planned,
  );
  assert.equal(planned, [2, 1, 1, 1, 0]);
});

test('a subscription that a client repeats by itself gets no second fault in a test', () => {
  const plannedAfter = (about: object): number => {
    const usual = new Recording().call(0, 'incr a');
    const suite = { unit: 'test', sites: new Sites(), claim: () => true };
    const search = new Search(['reply'], usual.events, { suite });
    const { events } = usual.call(60, 'subscribe news');
    Object.assign(events[1] ?? {}, {
      origin: { process: '1', id: '2', after: [], joinsBatch: false },
      ...about,
    });
    search.report(search.next() ?? { lines: [], step: null }, {
      events,
      wasInjected: true,
      hasFailed: false,
    });
    return search.coverage.faults.planned;
  };
  assert.equal([{}, { source: 'src/news.js:4' }].map(plannedAfter), [1, 2]);
});

/** Returns the lines that lose the reply to LPOP. The client makes this call only in the runs that `pops` chooses. */
function triesOfPop(connection: number, pops: (lines: string) => boolean): readonly string[] {
  const start = (): Recording => new Recording().call(0, 'set a 1').call(50, 'get a', { connection });
  const [short, long] = [start().events, start().call(60, 'lpop b', { connection }).events];
  const search = new Search(['reply', 'order'], long);
  const tries: string[] = [];
  for (let attempt = search.next(); attempt !== null; attempt = search.next()) {
    const lines = attempt.lines.join('; ');
    if (lines.includes('lpop')) tries.push(lines);
    const wasInjected = pops(lines) || !lines.includes('lpop');
    search.report(attempt, { events: pops(lines) ? long : short, wasInjected, hasFailed: false });
  }
  assert.is(search.coverage.faults.planned, 3);
  return tries;
}

test('a fault that has missed its site in a concurrent program is tried behind an order that has led there', () => {
  assert.equal(
    triesOfPop(2, lines => lines.includes('hold')),
    [
      'clients break before reply of next lpop',
      'clients hold next set until get a within 400ms; clients break before reply of next lpop',
    ],
  );
});

test('a fault that always misses gets three further tries in a concurrent program, and none in another', () => {
  assert.equal([triesOfPop(2, () => false).length, triesOfPop(1, () => false).length], [4, 1]);
});

/** Returns the record with these fields added to its calls, in order. */
const noted = (
  { events }: Recording,
  ...fields: readonly Partial<RecordedCall>[]
): { events: readonly RecordedEvent[] } => ({
  events: events.map((event, at) => (event.kind === 'call' ? { ...event, ...fields[at] } : event)),
});

test('random keys of one line are one site, and its namespaces are several', () => {
  const keys = ['Zm9v', '=YmFy', 'xy9', 'user:ann', 'user:7', 'cart:ann'];
  const recording = new Recording();
  for (const key of keys) recording.call(0, `del ${key}`);
  const { events } = noted(recording, ...keys.map(() => ({ source: 'app.js:3' })));
  assert.equal(
    new Search([], events).coverage.sites.map(({ site }) => site),
    ['DEL *', 'DEL user:*', 'DEL cart:ann'],
  );
});

test('calls of tests get faults only if the program makes no others', () => {
  const sitesOf = (...calls: readonly object[]): readonly string[] => {
    const { events } = noted(new Recording().call(0, 'set a 1').call(1, 'get a'), ...calls);
    return new Search([], events).coverage.sites.map(({ site }) => site);
  };
  const ofTest = (line: string) => ({ source: line, testLine: line });
  assert.equal(sitesOf(ofTest('a.js:1'), { source: 'ab-test.js:1', testLine: 'a.js:2' }), ['GET a']);
  assert.equal(sitesOf(ofTest('a.js:1'), ofTest('a.js:2')), ['SET a', 'GET a']);
});

test('an empty script cache and the first break of each kind come before all other faults', () => {
  const recording = new Recording().opened(0, 1).opened(0, 2);
  for (const key of ['a', 'b', 'c']) recording.call(1, `incr ${key}`);
  const { events } = recording.call(2, 'evalsha abc 1 d');
  const search = new Search(['reply', 'connect', 'noscript'], events);
  const firsts = Array.from({ length: 3 }, () => search.next()?.lines.join());
  assert.equal(firsts.toSorted(), [
    'clients break before reply of next incr a',
    'clients cause break-others at next incr a',
    'clients cause noscript at next evalsha',
  ]);
});

test('two requests on one connection are ordered inside the client, unless one has waited for the other', () => {
  const linesOf = (after: readonly string[], connection = 1): readonly string[] => {
    const origin = { process: '7', id: 'first', after: [], joinsBatch: false };
    const second = { request: 'request 2', connection, origin: { ...origin, id: 'second', after } };
    return linesFor(
      ['order'],
      noted(new Recording().call(0, 'set a 1').call(50, 'del a'), { request: 'request 1', origin }, second),
    );
  };
  assert.equal(linesOf([]), ['clients hold request at next set a until del a within 400ms']);
  assert.equal(linesOf(['first']), []);
  assert.equal(linesOf(['first'], 2), ['clients hold next set until del a within 400ms']);
});

/** The record of a run in which fault 1 has held the last call until the calls before it had overtaken it. */
function withHeld({ events }: Recording, overtakers: number): readonly RecordedEvent[] {
  const held = { fault: 1, forMs: 50, isOvertaken: true, overtakers };
  return events.map(event => (event === events.at(-1) ? { ...event, held } : event));
}

test('a held call also runs between two calls of the client that has overtaken it', () => {
  const other = { connection: 2 };
  const baseline = new Recording().call(0, 'mset a 1 b 1').call(50, 'get a', other).call(51, 'get b', other);
  const search = new Search(['order'], baseline.events);
  const first = search.next();
  assert.ok(first);
  const overtaken = new Recording()
    .call(50, 'get a', other)
    .call(51, 'get b', other)
    .call(80, 'mset a 1 b 1');
  search.report(first, { events: withHeld(overtaken, 2), wasInjected: true, hasFailed: false });
  assert.equal(
    [search.next()?.lines, search.next()?.lines],
    [
      ['clients hold next mset until get b within 500ms'],
      [
        'clients hold next mset until get a within 400ms',
        'clients hold next get b until 1st mset a within 400ms',
      ],
    ],
  );
});

test('a second hold does not wait for a write that its own connection would have to send first', () => {
  const other = { connection: 2 };
  const baseline = new Recording().call(0, 'set stock 0').call(50, 'get stock', other);
  const search = new Search(['order'], baseline.events);
  const first = search.next();
  assert.ok(first);
  const overtaken = new Recording().call(50, 'get stock', other).call(51, 'watch stock', other);
  overtaken.call(52, 'set stock 5', other).call(80, 'set stock 0');
  search.report(first, { events: withHeld(overtaken, 3), wasInjected: true, hasFailed: false });
  const seconds = [search.next(), search.next(), search.next()].map(attempt => attempt?.lines[1]);
  assert.ok(seconds.includes('clients hold next watch until 1st set stock within 400ms'), seconds.join('; '));
});

test('a failed run says what a fault of the deployment did, and at which call', () => {
  const causesOf = (line: string, { events }: Recording): readonly string[] => {
    const action = parse(`clients cause ${line}`);
    assert.ok(action?.kind === 'clients-fault');
    return causesIn([{ ...action, clients: {}, id: 7, setAtMs: 0 }], events);
  };
  const refused = { outcome: 'refused', told: '(error) READONLY no' } as const;
  const recording = new Recording().call(0, 'set a 1').call(1, 'set a 2', { ...refused, fault: 7 });
  assert.equal(causesOf('readonly at 2nd set', recording.call(2, 'set a 3', refused)), [
    'From this call on, the open connections led to a replica (2 calls got READONLY):',
    '  SET a 2 → (error) READONLY no',
  ]);
  assert.match(causesOf('noscript at next set', recording)[1] ?? '', 'SET a 1');
  assert.match(causesOf('break-others at 3rd set', recording)[1] ?? '', 'SET a 3');
  assert.equal(causesOf('break-others at 2nd set', new Recording().call(0, 'set a 1')), []);
});

test('a replay names the calls that went first, and keeps the other client from starting too early', () => {
  const other = { connection: 2 };
  const recording = new Recording().call(0, 'smembers dirty').call(50, 'sadd dirty b', other);
  recording.call(51, 'incr events', other).call(80, 'del dirty');
  const action = parse('clients hold next del until sadd dirty within 400ms');
  assert.ok(action?.kind === 'clients-fault');
  assert.equal(replayFaults([{ ...action, clients: {}, id: 1, setAtMs: 0 }], withHeld(recording, 2)), [
    [
      'clients hold next sadd until 1st smembers within 10s',
      'clients hold next del until incr events within 10s',
    ],
  ]);
});

test('a lost reply that fails only sometimes gets the order around its retry', () => {
  const { events } = new Recording()
    .lost(0, 'del lock')
    .call(5, 'setnx lock 1', { connection: 2 })
    .call(9, 'del lock', { connection: 3 });
  const nextAfter = (isUnsteady: boolean): readonly string[] | undefined => {
    const search = new Search(['reply', 'order'], new Recording().call(0, 'del lock').events);
    const first = search.next();
    assert.ok(first);
    search.report(first, { events, wasInjected: true, hasFailed: true, isUnsteady });
    return search.next()?.lines;
  };
  assert.equal(nextAfter(true), [
    'clients break before reply of next del',
    'clients hold next del until setnx lock within 1s',
  ]);
  assert.is(nextAfter(false), undefined);
});

test('a call that got NOSCRIPT gets its faults after the call that brings the script', () => {
  const missing = { told: '(error) NOSCRIPT No matching script' };
  const recording = new Recording().call(0, 'evalsha abc 1 k', missing).call(5, 'eval return 1 k');
  assert.equal(linesFor(['delay'], recording), [
    'clients delay 500ms of next eval',
    'clients delay 500ms of next evalsha',
  ]);
  const orders = linesFor(
    ['order'],
    recording.call(6, 'evalsha def 1 k', { ...missing, connection: 2 }).call(50, 'del k', { connection: 3 }),
  );
  assert.is(orders[0], 'clients hold next eval until del k within 400ms');
});

test('a client gets one broken handshake, one long outage and one period of errors, and so does a blocking command', () => {
  const recording = new Recording()
    .call(0, 'select 1')
    .call(1, 'get a')
    .call(2, 'set b 1')
    .call(3, 'blpop jobs 0');
  assert.equal(linesFor(['outage', 'loading'], recording), [
    'clients cause long-outage at next blpop',
    'clients cause loading at next blpop',
    'clients cause long-outage at next get',
    'clients cause loading at next get',
  ]);
  assert.equal(
    linesFor(['connect'], recording).filter(line => line.includes('select')),
    ['blpop', 'get'].map(
      name => `clients break before command of next ${name}; clients break before command of 2nd select`,
    ),
  );
});

test('each recorded call has one state, and only a complete search is not partial', () => {
  const origin = { process: '7', id: 'a', after: [], joinsBatch: false };
  const { events } = noted(
    new Recording().call(0, 'del a').call(1, 'incr a').call(2, 'incr a').call(3, 'lpush b 1'),
    ...['a.test.js:1', 'a.js:1', 'a.js:1', 'a.js:2'].map(source => ({
      source,
      origin,
      testLine: 'a.test.js:1',
    })),
  );
  const statesAfter = (...struck: readonly boolean[]) => {
    const search = new Search(['refuse'], events);
    for (const wasInjected of struck) {
      const attempt = search.next();
      assert.ok(attempt);
      search.report(attempt, { events, wasInjected, hasFailed: false });
    }
    const states = Object.entries(search.coverage.calls).filter(([, count]) => count > 0);
    return [Object.fromEntries(states), partialText(search.coverage) !== null];
  };
  assert.equal(statesAfter(true), [{ struck: 2, test: 1, notReached: 1 }, true]);
  assert.equal(statesAfter(true, false), [{ struck: 2, test: 1, missed: 1 }, true]);
  assert.equal(statesAfter(true, true), [{ struck: 3, test: 1 }, false]);
});

test('a write after an unguarded read of its value is an untested race', () => {
  const racesAfter = (first: string, told: string): readonly string[] => {
    const { events } = new Recording().call(0, first).call(1, 'get used', { told }).call(2, 'set used 2');
    return new Search(['order'], events).coverage.untestedRaces.map(({ site }) => site);
  };
  assert.equal(racesAfter('get other', '"1"'), ['SET used']);
  assert.equal(racesAfter('get other', '(nil)'), ['SET used']);
  assert.equal([racesAfter('watch used', '"1"'), racesAfter('set lock 1 nx', '"1"')], [[], []]);
});

test('a claim stays an untested race although the program survives it, and an update does not', () => {
  const racesAfterOrders = (read: string, before: string, after: string, hasFailed = false): number => {
    const other = { connection: 2 };
    const recording = new Recording().call(0, read, { told: before }).call(1, 'set name 5');
    const { events } = recording.call(60, read, { ...other, told: after });
    const search = new Search(['order'], events);
    for (let attempt = search.next(); attempt; attempt = search.next())
      search.report(attempt, { events, wasInjected: true, hasFailed });
    assert.ok(search.coverage.orders.tried > 0);
    return search.coverage.untestedRaces.length;
  };
  const claim = ['exists name', '(integer) 0', '(integer) 1'] as const;
  assert.equal(
    [
      racesAfterOrders(...claim),
      racesAfterOrders(...claim, true),
      racesAfterOrders('get name', '"4"', '"5"'),
    ],
    [1, 0, 0],
  );
});

test('a look and a claim, a read and a removal, or a count and an addition are an untested race', () => {
  const countOf = (read: string, told: string, write: string): number =>
    new Search(['order'], new Recording().call(0, read, { told }).call(1, write).events).coverage
      .untestedRaces.length;
  const races = [
    countOf('exists name', '(integer) 0', 'set name ann'),
    countOf('sismember names ann', '(integer) 0', 'sadd names ann'),
    countOf('zrangebyscore jobs 0 9', '["a"]', 'zrem jobs a'),
    countOf('lrange jobs 0 -1', '["a"]', 'ltrim jobs 1 -1'),
    countOf('get token', '"a"', 'del token'),
    countOf('scard seats', '(integer) 0', 'sadd seats ann'),
  ];
  const others = [
    countOf('exists name', '(integer) 0', 'set name ann nx'),
    countOf('exists name', '(integer) 1', 'del name'),
    countOf('zrange jobs 0 0', '[]', 'zrem jobs a'),
    countOf('zrange jobs 0 0', '["a"]', 'zadd jobs 1 b'),
    countOf('zrange jobs 0 0', '["a"]', 'zrem others a'),
  ];
  assert.equal(
    [races, others],
    [
      [1, 1, 1, 1, 1, 1],
      [0, 0, 0, 0, 0],
    ],
  );
});

test('every planned line is attached to a call, and reads back as itself', () => {
  const recording = new Recording().call(0, 'set until 1').call(5, 'set within 1');
  recording.call(10, 'get until', { connection: 2 }).call(20, 'evalsha abc 1 k').call(30, 'publish news x');
  const lines = linesFor(FAULT_KINDS, recording);
  assert.ok(lines.length > 20);
  for (const line of lines) {
    assert.match(line, / (next|\d+\w\w) (set|get|evalsha|publish)\b/);
    const action = parse(line);
    assert.is(action && print(action), line);
  }
});

test('a site that appears only after a fault gets its faults behind that fault', () => {
  const search = new Search(['reply'], new Recording().call(0, 'incr a').events);
  const first = search.next();
  assert.ok(first);
  const { events } = new Recording().lost(0, 'incr a').call(50, 'lpush failed a');
  search.report(first, { events, wasInjected: true, hasFailed: false });
  const second = search.next();
  assert.ok(second);
  assert.equal(second.lines, [...first.lines, 'clients break before reply of next lpush']);
  assert.match(coverageText(search.coverage), /^2 call sites, 1 of 2 faults tried\. Not tried: connect, /);
  search.report(second, { events, wasInjected: false, hasFailed: false });
  assert.match(coverageText(search.coverage), '2 of 2 faults tried (1 did not strike)');
});

test('the last error keeps its own brackets', () => {
  assert.equal(
    ["AssertionError: ['tea']", '[Error: no stack]', 'Error: values differ:\n1 !== 2'].map(lastErrorIn),
    ["AssertionError: ['tea']", 'Error: no stack', 'Error: values differ'],
  );
});

test('the command that repeats a failure keeps the options that matter, without a password', () => {
  const given = '--runs 5 --json --target redis://:secret@db:1 --env A=b --seed=3 -- npm test'.split(' ');
  assert.match(
    repeatCommand(given, ['npm', 'test'], 'x.chaos').replaceAll("'", ''),
    'raftkv try --script x.chaos --target redis://db:1 --env A=b -- npm test',
  );
});

test('only a client that asks for the master gets a dead one, and only if the other nodes can go on', () => {
  const deadMasters = (first: string, nodes: number): readonly string[] => {
    const { events } = new Recording().call(0, first).call(1, 'set a 1').call(2, 'get a').call(3, 'del a');
    const steps = [...new Search(['node'], events, { nodes }).steps.keys()].filter(({ line }) =>
      line.includes('kill'),
    );
    return steps.map(({ before = [], line }) => [...before, line].join('; '));
  };
  for (const first of ['sentinel get-master-addr-by-name mymaster', 'CLUSTER SLOTS'])
    assert.equal(deadMasters(first, 3), ['try transfer 1; clients run "try kill 1" at next get']);
  assert.equal([deadMasters('cluster info', 3), deadMasters('cluster slots', 2)], [[], []]);
});

test('a worker gets its outage and its error replies before the lost replies of most writes', () => {
  const recording = new Recording();
  for (const [at, key] of [...'abcdef'].entries()) recording.call(10 * at, `incr ${key}`);
  const lines = linesFor(['reply', 'outage', 'loading'], recording.call(100, 'blpop jobs 0'));
  assert.equal(
    lines.slice(0, 4).filter(line => line.includes('cause')),
    ['clients cause long-outage at next blpop', 'clients cause loading at next blpop'],
  );
});

test.run();
