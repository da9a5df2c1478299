/**
 * Tests which events count as findings, and that correct programs cause none.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { recordedReply } from '../../../../../src/contract/calls/recorded-reply.ts';
import { findingsIn, racesIn, rulingsIn } from '../../../../../tools/try/verdict/findings/find.ts';
import { operationsIn } from '../../../../../tools/try/verdict/findings/operation.ts';
import { storeAfter } from '../../../../../tools/try/verdict/findings/operation-effects.ts';
import { writePairsIn } from '../../../../../tools/try/verdict/findings/patterns/write-pairs.ts';
import { reportedLevelOf } from '../../../../../tools/try/verdict/rules.ts';
import { BEGAN_AT_MS, Recording } from './recording.ts';

const FAULTS = new Map([[7, 'clients lose reply of next lpush']]);

/** @param calm recordings of the program without faults */
function judge({ events }: Recording, ...calm: readonly Recording[]) {
  const options = {
    beganAtMs: BEGAN_AT_MS,
    faults: FAULTS,
    baseline: calm.map(recording => recording.events),
  };
  const findings = findingsIn(events, options);
  // No finding may depend on the text of a reply.
  const reworded = events.map(event => (event.kind === 'call' ? { ...event, told: 'reworded' } : event));
  const verdicts = (all: typeof findings) => all.map(({ kind, level, atMs }) => ({ kind, level, atMs }));
  assert.equal(verdicts(findingsIn(reworded, options)), verdicts(findings));
  return findings;
}

const kinds = (recording: Recording, ...calm: readonly Recording[]) =>
  judge(recording, ...calm).map(({ kind, level }) => `${kind} ${level}`);

test('a job that was pushed, not answered, and pushed again is there twice: the finding says so in two sentences', () => {
  const recording = new Recording()
    .opened(0, 1)
    .call(1, 'client setinfo LIB-NAME ioredis')
    .call(5, 'lpush jobs a', { told: '(integer) 1' })
    .lost(1204, 'lpush jobs b')
    .closed(1204, 1)
    .opened(1250, 2)
    .call(1251, 'client setinfo LIB-NAME ioredis', { connection: 2 })
    .call(1256, 'lpush jobs b', { connection: 2, told: '(integer) 3' });
  const [finding, ...others] = judge(recording);
  assert.equal(others, []);
  assert.is(finding?.level, 'wrong');
  assert.is(
    finding?.text,
    'LPUSH jobs b was executed after 1.204 s, but the client got no reply («clients lose reply of next lpush»). The program sent it again 52 ms later: jobs contains b twice',
  );
  assert.match(finding?.remedy ?? '', /autoResendUnfulfilledCommands/);
  assert.equal(
    finding?.calls.map(({ connection, told }) => [connection, told]),
    [
      [1, null],
      [2, '(integer) 3'],
    ],
  );
});

test('what may come twice is no finding, whatever the command: only what the second one changed counts', () => {
  const twice = (line: string, ...before: readonly string[]) => {
    const recording = new Recording();
    for (const [at, earlier] of before.entries()) recording.call(at, earlier);
    return recording.lost(100, line).call(110, line);
  };
  assert.equal(kinds(twice('set k v')), []);
  assert.equal(kinds(twice('hset h field v')), []);
  assert.equal(kinds(twice('zadd z 1 a')), []);
  assert.equal(kinds(twice('set k v px 5000')), []);
  assert.equal(kinds(twice('del k', 'set k v')), []);
  assert.equal(kinds(twice('eval return(redis.call("set",KEYS[1],"v")) 1 k')), []);
  assert.equal(kinds(twice('rpush l a')), ['sent-twice wrong']);
  assert.equal(kinds(twice('eval return(redis.call("incr",KEYS[1])) 1 k')), ['sent-twice wrong']);
});

test('what has expired may be stored again, unless somebody deleted it meanwhile', () => {
  const storing = () => new Recording().lost(10, 'set page text PX 40');
  assert.equal(kinds(storing().call(90, 'set page text PX 40')), []);
  const deleted = storing().call(20, 'del page', { connection: 5, told: '(integer) 1' });
  assert.equal(kinds(deleted.call(30, 'set page text PX 40')), ['sent-twice risk']);
});

test('a client that frees its lock after a lost reply, and then asks again, has not taken it twice', () => {
  const free = 'eval return(redis.call("get",KEYS[1])==ARGV[1]and(redis.call("del",KEYS[1]))) 1 lock token';
  const retriedAfter = (release: string, connection: number): readonly string[] =>
    kinds(
      new Recording()
        .lost(10, 'set lock token PX 1000 NX')
        .closed(10, 1)
        .opened(12, 2)
        .call(20, release, { connection, told: '(integer) 1' })
        .call(90, 'set lock token PX 1000 NX', { connection: 2 }),
    );
  assert.equal([retriedAfter(free, 2), retriedAfter('del lock', 2)], [[], []]);
  assert.equal(retriedAfter('del lock', 5), ['sent-twice risk']);
});

test('what only time changed was not done twice: a window that slides, a mark that expired', () => {
  const again = (script: string, gapMs: number, told = '(integer) 1') =>
    new Recording()
      .call(5, 'zadd seen 5 early', { told: '(integer) 1' })
      .lost(10, `eval ${script.replaceAll(' ', '\t')} 1 seen b`)
      .closed(10, 1)
      .opened(12, 2)
      .call(10 + gapMs, `eval ${script.replaceAll(' ', '\t')} 1 seen b`, { connection: 2, told });
  const window =
    'local t = redis.call("TIME") local now = (t[1] - 1700000000) * 1000 + t[2] / 1000 ' +
    'redis.call("ZREMRANGEBYSCORE", KEYS[1], 0, now - 50) if redis.call("ZSCORE", KEYS[1], ARGV[1]) then return 1 end ' +
    'redis.call("ZADD", KEYS[1], now, ARGV[1]) return 1';
  assert.equal(kinds(again(window, 48)), []);
  const mark =
    'if redis.call("EXISTS", "mark") == 1 then return 0 end redis.call("SET", "mark", "x", "PX", 20) return 1';
  assert.equal(kinds(again(mark, 30)), []);
  const counting = 'redis.call("ZREMRANGEBYSCORE", KEYS[1], 0, 5) return redis.call("INCR", "total")';
  assert.equal(kinds(again(counting, 48, '(integer) 2')), ['sent-twice wrong']);
});

test('a field or a score that was added to twice is named with both values', () => {
  const told = (line: string, first: string, second: string) =>
    judge(
      new Recording()
        .call(5, line, { told: first })
        .lost(10, line.replace('5', '7'))
        .call(20, line.replace('5', '7'), { told: second }),
    )[0]?.text ?? '';
  assert.match(
    told('hincrby ann owes 5', '(integer) 5', '(integer) 19'),
    /: owes in ann is 19 instead of 12$/,
  );
  assert.match(told('zincrby top 5 ann', '(double) 5', '(double) 19'), /: ann in top is 19 instead of 12$/);
});

test('SET sent again brings back an old value if another write came between', () => {
  const recording = new Recording()
    .lost(10, 'set k old')
    .call(20, 'set k new', { connection: 5 })
    .call(30, 'set k old');
  const [finding] = judge(recording);
  assert.match(finding?.text ?? '', /: k is old instead of new$/);
});

test('a counter that is counted on is no repetition: what the program does without faults tells', () => {
  const counting = (times: number, lostAt: number) => {
    const recording = new Recording();
    for (let n = 1; n <= times; n++) {
      if (n === lostAt) recording.lost(10 * n, 'incr n');
      else recording.call(10 * n, 'incr n', { told: `(integer) ${n}` });
    }
    return recording;
  };
  const calm = counting(5, 0);
  assert.equal(kinds(counting(5, 3), calm), []);
  assert.equal(kinds(counting(6, 3), calm), ['sent-twice wrong']);
  // It is unknown whether the event was the same. The finding is therefore reported as a risk, with a text that is true in both cases.
  assert.equal(kinds(counting(6, 3)), ['sent-twice risk']);
  assert.match(judge(counting(6, 3))[0]?.text ?? '', /perhaps for another event: n is 4 instead of 3$/);
});

test('a transaction is one thing, sent twice as a whole', () => {
  const transaction = (recording: Recording, atMs: number, told: string | null) => {
    recording.call(atMs, 'multi').call(atMs, 'incr n', { outcome: 'queued', told: 'QUEUED' });
    return recording.call(atMs, 'exec', { told, ...(told === null ? { fault: 7 } : {}) });
  };
  const recording = transaction(transaction(new Recording(), 10, null), 40, '[(integer) 2]');
  const [finding, ...others] = judge(recording, new Recording().call(0, 'ping'));
  assert.equal(others, []);
  assert.match(finding?.text ?? '', /^MULTI; INCR n; EXEC was executed .*: n is 2 instead of 1$/);
});

test('a node that died before it knew the outcome: the next answer tells whether the command was executed', () => {
  const pushing = (told: string) =>
    new Recording()
      .call(0, 'lpush jobs a', { told: '(integer) 1' })
      .call(10, 'lpush jobs b', { outcome: 'unknown', told: null })
      .opened(300, 2)
      .call(310, 'lpush jobs b', { connection: 2, told });
  assert.equal(kinds(pushing('(integer) 3')), ['sent-twice wrong']);
  assert.equal(kinds(pushing('(integer) 2')), []);
});

test('work that is moved to another list twice is not lost, and what expires meanwhile was changed by nobody', () => {
  const moving = new Recording()
    .call(0, 'rpush jobs a b c', { told: '(integer) 3' })
    .lost(10, 'lmove jobs doing left right')
    .call(60, 'lmove jobs doing left right', { told: '"b"' });
  const [finding] = judge(moving, new Recording().call(0, 'ping'));
  assert.equal([finding?.kind, finding?.level], ['sent-twice', 'risk']);
  assert.match(finding?.remedy ?? '', /stalled jobs/);
  const expiring = new Recording().call(0, 'set other v px 20').lost(10, 'set k v').call(60, 'set k v');
  assert.equal(kinds(expiring), []);
});

test('a lock that is deleted twice may be that of somebody else', () => {
  const recording = new Recording()
    .call(0, 'set lock a NX PX 5000')
    .lost(10, 'del lock')
    .call(15, 'set lock b NX PX 5000', { connection: 2 })
    .opened(50, 3)
    .call(60, 'del lock', { connection: 3, told: '(integer) 1' });
  const calm = new Recording().call(0, 'set lock a NX PX 5000').call(10, 'del lock');
  const [finding] = judge(recording, calm);
  assert.is(finding?.level, 'wrong');
  assert.match(finding?.text ?? '', /: lock, which contained b, is gone$/);
  assert.match(finding?.remedy ?? '', /only if it still has your own value/);
});

test('what comes twice to whoever works it off himself, and a count that soon begins anew, are risks', () => {
  const adding = (...then: readonly string[]) => {
    const recording = new Recording().lost(10, 'xadd events * id 7').call(60, 'xadd events * id 7');
    for (const [at, line] of then.entries()) recording.call(100 + at, line, { told: '["a"]' });
    return kinds(recording, new Recording().call(0, 'ping'));
  };
  assert.equal(adding(), ['sent-twice wrong']);
  assert.equal(adding('xrange events - +'), ['sent-twice risk']);
  assert.equal(adding('xrange others - +'), ['sent-twice wrong']);
  const writing = (line: string): readonly string[] => {
    const recording = new Recording();
    for (const [atMs, told] of [[10, null] as const, [60, '["a"]'] as const]) {
      recording.call(atMs, 'multi').call(atMs, line, { outcome: 'queued', told: 'QUEUED' });
      recording.call(atMs, 'xadd events * id 7', { outcome: 'queued', told: 'QUEUED' });
      recording.call(atMs, 'exec', { told, ...(told === null ? { fault: 7 } : {}) });
    }
    return kinds(
      recording.call(100, 'xrange events - +', { told: '["a"]' }),
      new Recording().call(0, 'ping'),
    );
  };
  assert.equal(writing('hset orders 7 new'), ['sent-twice risk'], 'an outbox');
  assert.equal(writing('hincrby orders count 1'), ['sent-twice wrong']);
  const pushing = (script: string) =>
    kinds(
      new Recording()
        .lost(10, 'lpush jobs 1 2')
        .call(60, 'lpush jobs 1 2', { told: '(integer) 4' })
        .call(70, `eval ${script} 1 jobs`, { told: '"1"' }),
      new Recording().call(0, 'ping'),
    );
  assert.equal(pushing('return(redis.call("rpop",KEYS[1]))'), ['sent-twice risk']);
  assert.equal(pushing('return(redis.call("llen",KEYS[1]))'), ['sent-twice wrong']);
  const waking = (line: string) => {
    const calm = new Recording().call(10, line).call(20, line).call(30, line);
    const struck = new Recording().call(10, line).lost(20, line).call(25, line).call(30, line);
    return kinds(struck.call(40, 'rpop wake', { told: '"1"' }), calm);
  };
  assert.equal(waking('lpush wake 1'), ['sent-twice risk']);
  assert.equal(waking('lpush audit login'), ['sent-twice wrong'], 'nobody takes it');
  assert.equal(waking('incr calls'), ['sent-twice wrong']);
  const counting = (limit: string) =>
    kinds(
      new Recording().lost(10, 'incr hits').call(60, 'incr hits', { told: '(integer) 2' }).call(61, limit),
      new Recording().call(10, 'incr hits').call(61, limit),
    );
  assert.equal(counting('expire hits 60'), ['sent-twice risk']);
  assert.equal(
    counting('expire hits 2592000'),
    ['sent-twice wrong'],
    'a count of a month is wanted for itself',
  );
  assert.equal(counting('expire other 60'), ['sent-twice wrong']);
});

test('a cache may be emptied twice: who finds nothing stores it anew', () => {
  const emptying = (found: string, store = 'set page new EX 30') =>
    new Recording()
      .call(1, 'get page', { connection: 2, told: '(nil)' })
      .call(2, 'set page old EX 30', { connection: 2 })
      .lost(10, 'del page')
      .call(20, 'get page', { connection: 2, told: found })
      .call(22, store, { connection: 2 })
      .call(60, 'del page', { told: '(integer) 1' });
  assert.is(judge(emptying('(nil)'), new Recording())[0]?.excuse, 'a cache');
  assert.equal(
    kinds(emptying('"old"'), new Recording()),
    ['sent-twice risk'],
    'who changes what he found keeps data there',
  );
  assert.equal(kinds(emptying('(nil)', 'rpush page new'), new Recording()), ['sent-twice risk']);
  const stale = emptying('(nil)').lost(70, 'set page a EX 30').call(80, 'del page', { connection: 2 });
  stale.call(85, 'get page', { connection: 2, told: '(nil)' }).call(90, 'set page a EX 30');
  assert.not.ok(kinds(stale, new Recording()).includes('sent-twice wrong'));
});

test('a script that notices its repetition may count it, and nothing more', () => {
  const code = `redis.call('incr', KEYS[1]) if redis.call('setnx', KEYS[2], 1) == 1 then redis.call('rpush', KEYS[3], 1) end`;
  const noticing = `eval ${code.replaceAll(' ', '\t')} 3 calls seen jobs`;
  assert.equal(kinds(new Recording().lost(0, noticing).call(60, noticing, { told: '(nil)' })), [
    'sent-twice risk',
  ]);
});

test('a job that is claimed for a time comes again by itself, and a time that grows by each call is a mistake', () => {
  const claim = (code: string): string => `eval ${code.replaceAll(' ', '\t')} 1 later ${BEGAN_AT_MS + 5_000}`;
  const first = `local j = redis.call('zrange', KEYS[1], 0, 0)[1] `;
  const claimed = (code: string): Recording =>
    new Recording()
      .call(0, `zadd later ${BEGAN_AT_MS - 2_000} a ${BEGAN_AT_MS - 1_000} b`)
      .lost(10, claim(first + code))
      .call(60, claim(first + code), { told: '"b"' });
  assert.equal(kinds(claimed(`redis.call('zadd', KEYS[1], ARGV[1], j) return j`)), ['sent-twice risk']);
  const inHash = `for i = 1, 2 do local k = 'job:' .. i if redis.call('hget', k, 'state') == 'new' then
    redis.call('hset', k, 'state', 'lent', 'until', ARGV[1]) return k end end`;
  const lent = new Recording().call(0, 'hset job:1 state new').call(1, 'hset job:2 state new');
  lent
    .lost(10, claim(inHash.replace('\n', ' ')))
    .call(60, claim(inHash.replace('\n', ' ')), { told: '"job:2"' });
  assert.equal(kinds(lent), ['sent-twice risk']);
  assert.equal(kinds(claimed(`redis.call('zincrby', KEYS[1], 1, 'a') return 'b'`)), ['sent-twice wrong']);
});

test('who did not get a lock and asks again does nothing twice', () => {
  const recording = new Recording()
    .call(0, 'set lock b NX PX 5000', { connection: 2 })
    .lost(10, 'set lock a NX PX 5000')
    .call(20, 'del lock', { connection: 2, told: '(integer) 1' })
    .call(60, 'set lock a NX PX 5000');
  assert.equal(kinds(recording, new Recording().call(0, 'ping')), []);
});

test('what was taken out and reached nobody is lost, unless somebody puts it back', () => {
  const taking = () =>
    new Recording().call(0, 'rpush jobs a b').lost(10, 'lpop jobs').call(60, 'lpop jobs', { told: '"b"' });
  const [finding, ...others] = judge(taking());
  assert.equal(others, []);
  assert.match(
    finding?.text ?? '',
    /^LPOP jobs was executed .*: "a" was removed from the store, and no client received it$/,
  );
  assert.equal(kinds(taking().call(900, 'rpush jobs a')), []);
  assert.equal(kinds(new Recording().call(0, 'rpush jobs a').lost(10, 'lmove jobs doing left right')), [
    'unconfirmed risk',
  ]);
  const waking = new Recording().call(0, 'zadd q 0 0').lost(10, 'bzpopmin q 5');
  const woken = (...members: readonly string[]) =>
    members.reduce(
      (recording, member, at) =>
        recording
          .call(at, 'bzpopmin q 5', { reply: ['q', member, { kind: 'double', value: 0 }] })
          .call(at, 'llen jobs'),
      new Recording(),
    );
  assert.is(judge(waking, woken('0', '0'))[0]?.excuse, 'a signal');
  assert.equal(kinds(waking, woken('0', '1')), ['taken-and-lost wrong']);
});

test('a blocked pop whose reply is lost takes the element that was pushed while it waited', () => {
  const waiting = () => new Recording().lost(0, 'brpop jobs 0').call(50, 'lpush jobs a', { connection: 2 });
  // A command that had to wait has no log index.
  const blocked = ({ events }: Recording) =>
    events.map((event, at) => {
      if (event.kind !== 'call' || at > 0) return event;
      const { index: _index, ...call } = event;
      return call;
    });
  const isLoss = (recording: Recording): boolean =>
    findingsIn(blocked(recording), {}).some(({ kind }) => kind === 'taken-and-lost');
  assert.equal(storeAfter(operationsIn(blocked(waiting()))).keys(), []);
  assert.ok(isLoss(waiting()));
  assert.not.ok(isLoss(waiting().call(90, 'lpush jobs a', { connection: 2 })), 'the element was put back');
});

test('work that was moved for a worker who never heard of it waits until somebody looks', () => {
  const moving = () =>
    new Recording()
      .call(0, 'rpush jobs a', { told: '(integer) 1' })
      .lost(10, 'rpoplpush jobs doing')
      .call(20, 'rpoplpush jobs doing', { told: '(nil)' });
  const [finding, ...others] = judge(moving());
  assert.equal(others, []);
  assert.equal([finding?.kind, finding?.level], ['taken-and-lost', 'risk']);
  assert.match(finding?.text ?? '', /: "a" was moved to doing, and no client looked for it there$/);
  assert.equal(kinds(moving().call(30, 'lrange doing 0 -1', { told: '["a"]' })), []);
  assert.equal(kinds(moving().call(30, 'lrem doing 1 a', { told: '(integer) 1' })), []);
  assert.equal(kinds(moving().call(30, 'llen doing', { told: '(integer) 1' })).length, 1);
});

test('a write that was refused for certain and never tried again is given up', () => {
  const refused = () =>
    new Recording().call(10, 'set k v', {
      outcome: 'refused',
      told: '(error) CLUSTERDOWN no leader',
      fault: 7,
    });
  assert.equal(kinds(refused()), ['given-up risk']);
  assert.equal(kinds(refused().call(60, 'set k v')), []);
  assert.equal(kinds(refused().call(60, 'get k', { told: '(nil)' })), []);
  assert.equal(kinds(new Recording().lost(10, 'set k v', { outcome: 'not-executed' })), ['given-up risk']);
  assert.equal(
    kinds(new Recording().call(10, 'get k', { outcome: 'refused', told: '(error) CLUSTERDOWN' })),
    [],
  );
});

test('a read that was not answered and not sent again is given up; who left by himself gave nothing up', () => {
  assert.equal(kinds(new Recording().lost(10, 'get k')), ['given-up risk']);
  assert.equal(kinds(new Recording().lost(10, 'get k').call(20, 'get k', { told: '(nil)' })), []);
  assert.equal(kinds(new Recording().call(10, 'set k v', { told: null }).closed(20, 1, 'client')), []);
});

test('a lock is used after its time when its holder releases it while somebody else has it', () => {
  const held = (releasedAtMs: number) =>
    new Recording()
      .call(0, 'set lock a NX PX 100', { connection: 1 })
      .call(130, 'set lock b NX PX 100', { connection: 2 })
      .call(releasedAtMs - 1, 'set balance 5', { connection: 1 })
      .call(releasedAtMs, 'eval release 1 lock a', { connection: 1, told: '(integer) 0' });
  assert.equal(kinds(held(120)), []);
  const [finding] = judge(held(150));
  assert.is(finding?.kind, 'lock-overtime');
  assert.match(
    finding?.text ?? '',
    /^The lock lock, taken after 0\.000 s for 100 ms, was released 50 ms after it had expired/,
  );
  assert.match(finding?.text ?? '', /while b held the lock, and made 1 write$/);
});

test('a late holder is no culprit when a script compares his number, when he wrote nothing, or when the key is a cache', () => {
  const late = (key: string, ...then: readonly string[]) => {
    const recording = new Recording()
      .call(0, `set ${key} 7 NX PX 100`, { connection: 1 })
      .call(130, `set ${key} 8 NX PX 100`, { connection: 2 });
    for (const [at, line] of then.entries())
      recording.call(140 + at, line, { connection: 1, told: '(integer) 1' });
    return recording;
  };
  const release = 'eval release 1 lock 7';
  assert.equal(kinds(late('lock', 'set balance 5', release)), ['lock-overtime wrong']);
  assert.equal(kinds(late('lock', 'eval compare 1 balance 7 5', release)), ['lock-overtime risk']);
  assert.match(
    judge(late('lock', release))[0]?.text ?? '',
    /its holder may have continued while 8 held the lock$/,
  );
  for (const compared of ['delifeq lock 7', 'delex lock ifeq 7'])
    assert.match(
      judge(late('lock', compared))[0]?.text ?? '',
      /its holder may have continued while 8 held the lock$/,
    );
  const [deleted] = judge(late('lock', 'del lock'));
  assert.is(deleted?.level, 'wrong');
  assert.match(
    deleted?.text ?? '',
    /continued while 8 held the lock, and deleted the lock of the other client$/,
  );
  const nameless = new Recording()
    .call(0, 'set lock 1 NX PX 100', { connection: 1 })
    .call(130, 'set lock 1 NX PX 100', { connection: 2 })
    .call(140, 'del lock', { connection: 1, told: '(integer) 1' });
  assert.match(
    judge(nameless)[0]?.text ?? '',
    /while another client held the lock, and deleted the lock of the other client$/,
  );
  assert.equal(kinds(late('price', 'set seen 7', 'del price')), ['lock-overtime wrong']);
  const filling = late('price', 'set seen 7', 'del price');
  filling.events.unshift(...new Recording().call(-5, 'get price', { told: '(nil)' }).events);
  assert.is(judge(filling)[0]?.excuse, 'a cache');
});

test('a number that is drawn for a name leaves a gap when it is drawn twice, and a count is wrong', () => {
  const drawing = (isLost: boolean, line: (drawn: number, turn: number) => string) => {
    const recording = new Recording();
    for (let turn = 1, drawn = 1; turn <= 4; turn++, drawn++) {
      if (isLost && turn === 2) recording.lost(100 * turn, 'incr n') && drawn++;
      recording.call(100 * turn + 50, 'incr n', { told: `(integer) ${drawn}` });
      recording.call(100 * turn + 60, line(drawn, turn));
    }
    return recording;
  };
  const judged = (line: (drawn: number, turn: number) => string) =>
    kinds(drawing(true, line), drawing(false, line));
  assert.equal(
    judged((drawn, turn) => `hset user:${drawn} name u${turn}`),
    ['sent-twice risk'],
  );
  assert.equal(
    judged((_, turn) => `set order:${turn} done`),
    ['sent-twice wrong'],
  );
  assert.equal(
    judged(() => 'set last done'),
    ['sent-twice wrong'],
  );
});

test('who counts by reading and writing overwrites what another client counted in between', () => {
  const counting = (next: (read: number) => number, isInTurn = false) => {
    const recording = new Recording();
    let value = 0;
    for (let turn = 0; turn < 3; turn++) {
      const told = value === 0 ? '(nil)' : `"${value}"`;
      const atMs = turn * 100;
      const write = `set total ${next(value)}`;
      recording.call(atMs, 'get total', { connection: 1, told });
      if (isInTurn) recording.call(atMs + 2, write, { connection: 1 });
      else {
        recording.call(atMs + 1, 'get total', { connection: 2, told });
        recording.call(atMs + 10, write, { connection: 1 }).call(atMs + 10, write, { connection: 2 });
      }
      value = next(value);
    }
    return recording;
  };
  const [finding, ...others] = judge(counting(read => read + 1));
  assert.equal(others, []);
  assert.equal([finding?.kind, finding?.level], ['lost-update', 'wrong']);
  assert.match(finding?.text ?? '', /^SET total 1 after 0\.010 s was based on the reply to GET total/);
  assert.match(finding?.text ?? '', /its change is lost\. This happened 3 times$/);
  assert.equal(kinds(counting(read => read + 1, true)), []);
  assert.equal(
    kinds(counting(read => 2 * read + 7)),
    [],
    'times and cached numbers are written anew as well',
  );
});

test('who collects in one text loses what another client added in between, unless it is written again', () => {
  /** Two clients read the same value and write one after the other. */
  const collecting = (textOf: (names: readonly string[], turn: number) => string, turns = 4) => {
    const recording = new Recording();
    const names: string[] = [];
    for (let turn = 0; turn < turns; turn++) {
      const reply = turn === 0 ? null : textOf(names, turn - 1);
      const [one, two] = [`a${turn}`, `b${turn}`];
      recording.call(turn * 100, 'get cart', { connection: 1, reply });
      recording.call(turn * 100 + 1, 'get cart', { connection: 2, reply });
      recording.call(turn * 100 + 10, `set cart ${textOf([...names, one], turn)}`, { connection: 1 });
      names.push(two);
      recording.call(turn * 100 + 20, `set cart ${textOf(names, turn)}`, { connection: 2 });
    }
    return recording;
  };
  const [finding, ...others] = judge(collecting(names => JSON.stringify(names)));
  assert.equal(others, []);
  assert.equal([finding?.kind, finding?.level], ['lost-update', 'wrong']);
  assert.match(
    finding?.text ?? '',
    /SET cart .*b0.* was based on the reply to GET cart, but another client had sent SET cart .*a0/,
  );
  assert.match(finding?.text ?? '', /This happened 4 times$/);
  assert.equal(
    kinds(collecting(names => JSON.stringify(names), 40)),
    ['lost-update wrong'],
    'also of long texts',
  );
  const whole = collecting(names => JSON.stringify(names));
  whole.call(900, 'get cart', { told: '["b0","b1","b2","b3"]' });
  assert.equal(kinds(whole.call(901, 'set cart ["a0","a1","a2","a3","b0","b1","b2","b3"]')), []);
  const page = collecting((_, turn) => `<h1>${['red', 'blue', 'green', 'gold'][turn]}</h1>`);
  assert.equal(kinds(page), [], 'a cache is written anew');
});

test('two clients that both find nothing do the same work twice, unless the store decides who is the first', () => {
  /** Two clients handle the same order. The second one looks before the first one has written, or after it. */
  const paying = (isAtOnce: boolean, claim: string, work: string) => {
    const [told, later] = ['(nil)', isAtOnce ? 4 : 40];
    const recording = new Recording()
      .call(1, 'get paid:7', { connection: 1, told })
      .call(later, 'get paid:7', { connection: 2, told: isAtOnce ? told : '"1"' })
      .call(5 + later, work, { connection: 1, told: '(integer) 1' })
      .call(6 + later, claim, { connection: 1 });
    if (isAtOnce) {
      recording.call(7 + later, work, { connection: 2, told: '(integer) 2' });
      recording.call(8 + later, claim, { connection: 2 });
    }
    return recording;
  };
  const kindsOf = (claim: string, work: string) =>
    kinds(paying(true, claim, work), paying(false, claim, work));
  const [finding, ...others] = judge(
    paying(true, 'set paid:7 1', 'rpush payments order-7'),
    paying(false, 'set paid:7 1', 'rpush payments order-7'),
  );
  assert.equal(others, []);
  assert.equal([finding?.kind, finding?.level, finding?.calls.length], ['claimed-twice', 'wrong', 4]);
  assert.match(
    finding?.text ?? '',
    /^GET paid:7 told two clients .* RPUSH payments order-7 was executed twice$/,
  );
  assert.equal(kindsOf('setex paid:7 60 1', 'decrby balance 30'), ['claimed-twice wrong']);
  assert.equal(kindsOf('set paid:7 1 NX', 'rpush payments order-7'), []);
  assert.equal(kindsOf('setex page:7 60 <h1>', 'incrby bytes 512'), [], 'a cache and its statistics');
  assert.equal(kindsOf('set paid:7 1', 'incr visits'), [], 'one visit more');
  assert.equal(kindsOf('set paid:7 1', 'increx visits EX 60'), [], 'any counter');
  assert.equal(kindsOf('set paid:7 1', 'increx balance BYINT -30'), ['claimed-twice wrong']);
  assert.equal(kindsOf('set paid:7 1', 'set seen:7 1'), [], 'a second SET changes nothing');
  assert.equal(kinds(paying(true, 'set paid:7 1', 'rpush payments order-7')), [], 'no run without faults');
  const always = paying(true, 'set paid:7 1', 'rpush payments order-7');
  const [usual] = judge(always, always);
  assert.equal(
    [usual?.kind, usual?.doubt !== undefined],
    ['claimed-twice', true],
    'twice without faults too',
  );
  always.call(50, 'rpush payments order-7', { connection: 3, told: '(integer) 3' });
  assert.equal(kinds(always, always), [], 'another client does the work without a look at the key');
});

test('an update of a field is lost like that of a string, whichever command has read the field', () => {
  const reads = {
    'hget ann used': (used: number) => `"${used}"`,
    'hmget ann plan used': (used: number) => `["free", "${used}"]`,
    'hgetall ann': (used: number) => `["plan", "used", "used", "${used}"]`,
  };
  for (const [read, told] of Object.entries(reads)) {
    const kindsWith = (field: string) =>
      kinds(
        new Recording()
          .call(0, read, { told: told(0) })
          .call(2, `hset ann ${field} 1`)
          .call(4, read, { told: told(1) })
          .call(6, read, { told: told(1), connection: 2 })
          .call(8, `hset ann ${field} 2`, { connection: 2 })
          .call(10, `hset ann ${field} 2`),
      );
    assert.equal([kindsWith('used'), kindsWith('other')], [['lost-update wrong'], []], read);
  }
});

test('an update of a score is lost too', () => {
  const recording = new Recording()
    .call(0, 'zscore board ann', { told: '(nil)' })
    .call(2, 'zadd board 5.0 ann')
    .call(4, 'zscore board ann', { told: '"5"' })
    .call(6, 'zscore board ann', { told: '"5"', connection: 2 })
    .call(8, 'zadd board 10.0 ann', { connection: 2 });
  assert.equal(kinds(recording.call(10, 'zadd board 10.0 ann')), ['lost-update wrong']);
});

test('an update is also lost if both writes share a log entry, or a connection to another server', () => {
  const depositing = (change: (at: number) => object): Recording => {
    const recording = new Recording();
    for (const line of ['get sum', 'set sum 10'])
      for (let count = 0; count < 3; count++)
        recording.call(line === 'get sum' ? 0 : 10, line, line === 'get sum' ? { told: '(nil)' } : {});
    for (const [at, event] of recording.events.entries()) Object.assign(event, change(at % 3));
    return recording;
  };
  assert.equal(kinds(depositing(at => ({ connection: at, index: 5 }))), ['lost-update wrong']);
  assert.equal(kinds(depositing(at => ({ request: `request ${at}`, index: undefined }))), [
    'lost-update wrong',
  ]);
});

test('a number inside a text is counted like one alone, and a time is no count', () => {
  const counting = (textOf: (turn: number) => string) => {
    const recording = new Recording();
    for (let turn = 1; turn < 5; turn++) {
      const [reply, write] = [textOf(turn - 1), `set seats ${textOf(turn)}`];
      recording.call(turn * 1000, 'get seats', { connection: 1, reply });
      recording.call(turn * 1000 + 1, 'get seats', { connection: 2, reply });
      recording
        .call(turn * 1000 + 10, write, { connection: 1 })
        .call(turn * 1000 + 20, write, { connection: 2 });
    }
    return recording;
  };
  assert.equal(kinds(counting(turn => `{"hall":7,"left":${100 - turn}}`)), ['lost-update wrong']);
  assert.equal(kinds(counting(turn => `{"seen":${BEGAN_AT_MS / 1000 + turn}}`)), []);
  assert.equal(kinds(counting(turn => `${BEGAN_AT_MS / 1000 + turn}`)), []);
});

const kindsWithLines = (struck: Recording, calm: Recording): readonly string[] =>
  kinds(struck.withLines(), calm.withLines());

test('a counter whose time limit was to come behind a lost answer counts for ever', () => {
  const calm = () =>
    new Recording()
      .call(10, 'incr logins', { told: '(integer) 1' })
      .call(12, 'expire logins 60', { told: '(integer) 1' })
      .call(500, 'incr logins', { told: '(integer) 2' });
  const struck = () => new Recording().lost(10, 'incr logins');
  const on = struck().call(500, 'incr logins', { told: '(integer) 2' });
  const [finding, ...others] = judge(on.withLines(), calm().withLines());
  assert.equal(others, []);
  assert.equal([finding?.kind, finding?.level], ['never-expires', 'wrong']);
  assert.match(finding?.text ?? '', /logins never expires$/);
  assert.equal(kinds(on), ['sent-twice risk'], 'without a calm run nobody knows that it is to expire');
  assert.equal(kindsWithLines(struck(), calm()), ['never-expires wrong', 'unconfirmed risk']);
  const late = struck().call(500, 'incr logins', { told: '(integer) 2' });
  assert.equal(kindsWithLines(late.call(501, 'expire logins 60', { told: '(integer) 1' }), calm()), []);
  const kept = calm().call(600, 'persist logins', { told: '(integer) 1' });
  assert.equal(kindsWithLines(struck().call(500, 'incr logins', { told: '(integer) 2' }), kept), [
    'never-expires risk',
  ]);
});

test('a session stays for ever unless a later call sets its TTL', () => {
  const session = (recording: Recording, atMs: number, id: number): Recording =>
    recording.call(atMs, `hset sess:${id} user ann`).call(atMs + 1, `expire sess:${id} 60`);
  const calm = session(session(new Recording(), 10, 1), 20, 2);
  const struck = () => new Recording().lost(10, 'hset sess:1 user ann');
  assert.ok(kindsWithLines(session(struck(), 20, 2), calm).includes('never-expires wrong'));
  assert.ok(kindsWithLines(struck().call(20, 'set other 1'), calm).includes('never-expires wrong'));
  const late = session(struck(), 20, 2).call(30, 'expire sess:1 60');
  assert.not.ok(kindsWithLines(late, calm).includes('never-expires wrong'));
});

test('two lines of a test are two operations, so the first leaves nothing half done', () => {
  const kindsWith = (secondTestLine: number): readonly string[] => {
    const located = (recording: Recording): Recording => {
      for (const [at, event] of recording.events.entries())
        Object.assign(event, {
          source: `lib/a.js:${at}`,
          callers: [`test/a.js:${at === 0 ? 1 : secondTestLine}`],
          testLine: `test/a.js:${at === 0 ? 1 : secondTestLine}`,
        });
      return recording;
    };
    const calm = new Recording().call(10, 'set code 7').call(11, 'expire code 60', { told: '(integer) 1' });
    return kinds(located(new Recording().lost(10, 'set code 7')), located(calm));
  };
  assert.equal(
    [kindsWith(1), kindsWith(2)],
    [['never-expires wrong', 'unconfirmed risk'], ['unconfirmed risk']],
  );
});

test('half-done writes are at the line that sends both, although an await has shortened the second stack', () => {
  const stacks = [
    ['lib/store.js:9', 'lib/session.js:6', 'test/a.js:1'],
    ['lib/store.js:9', 'lib/app.js:4', 'test/a.js:1'],
  ];
  const located = ({ events }: Recording) =>
    events.map((event, at) => ({
      ...event,
      source: stacks[at]?.[0] ?? '',
      callers: stacks[at]?.slice(1) ?? [],
    }));
  const calm = new Recording().call(10, 'set code 7').call(11, 'expire code 60', { told: '(integer) 1' });
  assert.equal(
    writePairsIn(located(calm)).map(({ source }) => source),
    ['lib/store.js:9'],
  );
});

/** Returns the findings of an operation whose last write is refused. */
function withLastRefused(
  fixture: readonly string[],
  writes: readonly string[],
  afterwards = '',
): readonly string[] {
  const recorded = (isStruck: boolean): Recording => {
    const recording = new Recording();
    const refusal = { outcome: 'refused', fault: 7, told: '(error) READONLY replica' } as const;
    for (const [at, line] of [...fixture, ...writes].entries()) {
      const isLast = at === fixture.length + writes.length - 1;
      recording.call(
        at,
        line,
        isStruck && isLast ? refusal : { told: /^(rename|set) /.test(line) ? 'OK' : '(integer) 1' },
      );
      Object.assign(
        recording.events[at] ?? {},
        at < fixture.length ? { isFixture: true } : { source: `a.js:${at}` },
      );
    }
    return isStruck || afterwards === '' ? recording : recording.call(50, afterwards, { told: '(nil)' });
  };
  return kinds(recorded(true), recorded(false)).filter(kind => !kind.startsWith('given-up'));
}

test('a relation that is stored in both directions is half done in one', () => {
  assert.equal(withLastRefused([], ['sadd roles@ann admin', 'sadd users@admin bob']), ['half-done risk']);
  const both = ['sadd following:ann bob', 'sadd followers:bob ann'];
  assert.equal(withLastRefused(both, ['srem following:ann bob', 'srem followers:bob ann']), [
    'half-done risk',
  ]);
  assert.equal(withLastRefused(['sadd a:ann x', 'sadd b:bob x'], ['sadd a:ann bob', 'sadd b:bob ann']), [
    'half-done risk',
  ]);
  assert.equal(withLastRefused(['sadd a:ann x', 'sadd b:bob x'], ['sadd a:ann bob', 'sadd b:bob cy']), []);
});

test('a field and the index of its value are half done without each other', () => {
  const user = ['hset user:{7} name ann city rome', 'sadd city:{rome} 7 8'];
  assert.equal(withLastRefused(user, ['hdel user:{7} city', 'srem city:{rome} 7']), ['half-done risk']);
  assert.equal(withLastRefused(user, ['hset user:{7} city oslo', 'sadd city:{oslo} 7']), ['half-done risk']);
  assert.equal(withLastRefused(user, ['hset user:{7} city oslo', 'sadd seen 7']), []);
});

test('a hash can be the index of keys', () => {
  const token = ['hset token:t7 user ann', 'hset tokens t7 2030'];
  assert.equal(withLastRefused([], token), ['half-done risk']);
  assert.equal(withLastRefused(token, ['del token:t7', 'hdel tokens t7']), ['half-done risk']);
  assert.equal(withLastRefused([], ['hset token:t7 user ann', 'hset stats last t7']), []);
  assert.equal(withLastRefused([], ['set user:ann 1', 'hset users ann 2030']), ['half-done risk']);
  assert.equal(withLastRefused([], ['set user:name ann', 'hset profile name ann age 30']), []);
});

test('DEL and RENAME begin no move, and a whole move ends none', () => {
  assert.equal(withLastRefused(['sadd a x', 'sadd b x'], ['srem a x', 'smove b c x']), []);
  assert.equal(withLastRefused(['sadd a x'], ['srem a x', 'sadd b x']), ['half-done wrong']);
  assert.equal(withLastRefused(['sadd a x'], ['del a', 'sadd b x']), []);
  assert.equal(
    withLastRefused(['hset draft x 1', 'hset live x 0'], ['rename draft live', 'hset next x 2']),
    [],
  );
});

test('a TTL counts as unwanted if the program removes it, and not if a script creates the key anew', () => {
  const writes = ['sadd locks x', 'expire locks 60'];
  const anew = "eval redis.call('del',KEYS[1]);redis.call('sadd',KEYS[1],1) 1 locks";
  assert.equal(withLastRefused([], writes, anew), ['never-expires wrong']);
});

test('a queued job that gets its TTL from its worker is only a risk, but the result of that worker is not', () => {
  const job = ['hset job:7 state queued', 'rpush jobs 7', 'lpop jobs', 'expire job:7 60'];
  assert.ok(withLastRefused([], job).includes('never-expires risk'));
  const result = ['lpop jobs', 'hset result:7 state done', 'expire result:7 60'];
  assert.ok(withLastRefused(['rpush jobs 7'], result).includes('never-expires wrong'));
  const session = ['hset session:7 user ann', 'srem pending 7', 'expire session:7 60'];
  assert.ok(withLastRefused(['sadd pending 7'], session).includes('never-expires wrong'));
  const otherJob = ['hset job:7 state queued', 'lpop jobs', 'expire job:7 60'];
  assert.ok(withLastRefused(['rpush jobs 8'], otherJob).includes('never-expires wrong'));
});

test('repeats of one request lose an update only if each would change the value further', () => {
  const raced = (
    read: string,
    write: (value: string) => string[],
    old: string | null,
    next: string,
    third: string,
  ) => {
    const recording = new Recording();
    const store = (atMs: number, value: string, connection: number): void => {
      const lines = write(value);
      for (const [at, line] of lines.entries())
        recording.call(atMs, line, { connection, outcome: at < lines.length - 1 ? 'queued' : 'done' });
    };
    recording.call(0, read, { reply: old }).call(10, read, { reply: old, connection: 2 });
    store(20, next, 2);
    store(30, next, 1);
    recording.call(40, read, { reply: next, connection: 3 });
    store(50, third, 3);
    return racesIn(recording.events, {}).map(({ finding }) => finding.kind);
  };
  const set = (value: string) => [`set k ${value}`];
  const inMulti = (value: string) => [`hset k f ${value}`, 'exec'];
  assert.equal(raced('get k', set, null, '1', '2'), ['lost-update']);
  assert.equal(raced('hget k f', inMulti, 'a', 'ab', 'abb'), ['lost-update']);
  assert.equal(raced('get k', set, null, '1', '1'), [], 'a flag');
  assert.equal(raced('get k', set, 'old', 'at:1700000000', 'at:1700000001'), [], 'a timestamp');
});

test('a lock that two requests take after a look at it is a proof whatever its value, and a cache is not', () => {
  const free = "eval redis.call('del',KEYS[1]) 1 busy";
  const raced = (...lines: readonly string[]) => {
    const recording = new Recording();
    const nothing = lines[0]?.startsWith('get') ? '(nil)' : '(integer) 0';
    for (const [at, line] of lines.entries())
      for (const connection of [1, 2])
        recording.call(10 * at + connection, line.replace('TOKEN', `f3a9-${connection}`), {
          connection,
          told: at === 0 ? nothing : 'OK',
        });
    return racesIn(recording.events, {}).map(ruling => `${ruling.finding.kind} ${reportedLevelOf(ruling)}`);
  };
  for (const value of ['1', 'TOKEN', '{"owner":7}']) {
    assert.equal(raced('exists busy', `set busy ${value} px 900`, 'del busy'), ['claimed-twice wrong']);
    assert.equal(raced('get busy', `set busy ${value} px 900`, `${free} ${value}`), ['claimed-twice wrong']);
    assert.equal(raced('get busy', `set busy ${value} px 900`, 'get busy'), []);
  }
  assert.equal(raced('get busy', 'set busy TOKEN px 900', 'del busy'), ['claimed-twice risk']);
  assert.equal(raced('get page', 'set page <p>7</p> px 900', 'del page'), []);
});

test('two writes belong together, however many other writes lie between them', () => {
  for (const count of [0, 1, 3, 20]) {
    const between = Array.from({ length: count }, (_, at) => `rpush log line${at}`);
    const found = (first: string, second: string) =>
      withLastRefused(['sadd a x'], [first, ...between, second]);
    assert.equal(found('decrby from 30', 'incrby to 30'), ['half-done wrong']);
    assert.equal(found('srem a x', 'sadd b x'), ['half-done wrong']);
    assert.equal(found('set code 7', 'expire code 60'), ['never-expires wrong']);
    assert.equal(found('decr stock', 'incr visits'), [count === 0 ? 'half-done wrong' : 'half-done risk']);
  }
});

test('of parallel transfers with one amount, only one that has failed and was not undone is half done', () => {
  const transfers = (count: number, end: 'complete' | 'refused' | 'undone'): Recording => {
    const recording = new Recording();
    const send = (request: number, line: string, source: string, details = {}): void => {
      recording.call(recording.events.length, line, { told: '(integer) 1', ...details });
      Object.assign(recording.events.at(-1) ?? {}, { source, request: `request ${request}` });
    };
    const refusal = { outcome: 'refused', fault: 7, told: '(error) READONLY replica' };
    for (let at = 0; at < count; at++) send(at, `decrby from${at} 30`, 'bank.js:1');
    for (let at = 0; at < count; at++)
      send(at, `incrby to${at} 30`, 'bank.js:2', at === 0 && end !== 'complete' ? refusal : {});
    if (end === 'undone') send(0, 'incrby from0 30', 'bank.js:3');
    return recording;
  };
  for (let count = 1; count <= 10; count++) {
    const harmsOf = (end: 'refused' | 'undone') =>
      kinds(transfers(count, end), transfers(count, 'complete')).filter(kind => kind.endsWith('wrong'));
    assert.equal([harmsOf('refused'), harmsOf('undone')], [['half-done wrong'], []]);
  }
});

test('a clean-up does not give a key its TTL, and the operation itself may remove the key', () => {
  const harmsAfter = (line: string, place: object, isUsual: boolean): readonly string[] => {
    const recorded = (isRefused: boolean): Recording => {
      const refusal = { outcome: 'refused', fault: 7, told: '(error) READONLY replica' } as const;
      const recording = new Recording().call(0, 'set code 7');
      recording.call(1, 'expire code 60', isRefused ? refusal : { told: '(integer) 1' });
      for (const [at, event] of recording.events.entries())
        Object.assign(event, { source: `lib.js:${at}`, callers: ['main.js:5'] });
      if (isRefused || isUsual) Object.assign(recording.call(2, line).events.at(-1) ?? {}, place);
      return recording;
    };
    return kinds(recorded(true), recorded(false)).filter(kind => kind.endsWith('wrong'));
  };
  const found = ['never-expires wrong'];
  assert.equal(harmsAfter('flushdb', { source: 'main.js:7' }, true), found);
  assert.equal(harmsAfter('del code', { source: 'main.js:7' }, true), found);
  assert.equal(harmsAfter('del code', { source: 'a.js:7', testLine: 'a.js:7' }, false), found);
  assert.equal(harmsAfter('del code', { source: 'lib.js:3', callers: ['main.js:5'] }, true), []);
  assert.equal(harmsAfter('del code', { source: 'main.js:6' }, false), []);
});

test('a line that sets a TTL only sometimes leaves nothing half done where it sets none', () => {
  const recorded = (failsRead: boolean): Recording => {
    const recording = new Recording().call(0, 'set a 1').call(1, 'expire a 60', { told: '(integer) 1' });
    recording.call(2, 'set b 1').call(3, 'get b', failsRead ? { told: null, fault: 7 } : { told: '"1"' });
    for (const [at, event] of recording.events.entries())
      Object.assign(event, { source: `lib.js:${[1, 2, 1, 3][at]}` });
    return recording;
  };
  assert.equal(kinds(recorded(true), recorded(false)), ['given-up risk']);
});

test('a node that may be behind is told apart from one that was', () => {
  const reading = (told: string) =>
    new Recording()
      .call(0, 'readonly', { connection: 2, node: 1 })
      .call(5, 'set k old')
      .call(10, 'set k new')
      .call(20, 'get k', { connection: 2, node: 1, told });
  assert.equal(kinds(reading('"new"')), []);
  assert.equal(kinds(reading('"old"')), ['stale-read wrong']);
});

test('many attempts to connect are a storm only when each connection makes many', () => {
  const attempts = (everyMs: number) => {
    const recording = new Recording();
    for (let n = 1; n <= 30; n++) recording.opened(n * everyMs, n).closed(n * everyMs, n);
    return recording;
  };
  assert.equal(kinds(attempts(10)), ['reconnect-storm risk']);
  assert.equal(kinds(attempts(200)), []);
  const pool = new Recording();
  for (let n = 1; n <= 30; n++) pool.opened(n, n);
  assert.equal(kinds(pool), []);
});

test('a worker that repeats its rejected call without a pause is wrong, and a loop that may end is a risk', () => {
  const rejected = (line: string, everyMs: number, tookMs = 1, calls = 300) => {
    const recording = new Recording();
    const refusal = { outcome: 'refused', fault: 7, told: '(error) LOADING wait', tookMs } as const;
    for (let n = 0; n < calls; n++) recording.call(n * everyMs, line, refusal);
    return kinds(recording.call(4000, line, { told: '(nil)' }));
  };
  assert.equal(rejected('brpoplpush jobs mine 0', 2), ['retry-storm wrong']);
  assert.equal(rejected('get price', 2), ['retry-storm risk']);
  assert.equal(rejected('brpoplpush jobs mine 0', 2, 1, 80), ['retry-storm risk'], 'the loop has ended');
  assert.equal(rejected('brpoplpush jobs mine 0', 10), [], 'with a pause');
  assert.equal(rejected('get price', 1, 400), [], 'calls that were sent together');
});

test('the loop of a worker on a busy machine is a risk, unless each of its pauses is long enough for a timer', () => {
  const rulesWith = (shortestPauseMs: number): readonly string[] => {
    const recording = new Recording();
    const refusal = { outcome: 'refused', fault: 7, told: '(error) LOADING wait' } as const;
    let atMs = 0;
    for (let n = 0; n < 50; n++) {
      recording.call(atMs, 'brpoplpush jobs mine 0', refusal);
      atMs += 1 + (n % 10 === 0 ? shortestPauseMs : 20);
    }
    recording.call(4000, 'brpoplpush jobs mine 0', { told: '(nil)' });
    return rulingsIn(recording.events).map(({ rule, finding }) => `${finding.kind} ${rule}`);
  };
  assert.equal(rulesWith(2), ['retry-storm tolerable-state']);
  assert.equal(rulesWith(5), []);
});

test('who connects for each command makes no storm', () => {
  const recording = new Recording();
  for (let n = 1; n <= 30; n++)
    recording
      .opened(n * 10, n)
      .call(n * 10 + 1, 'set k v', { connection: n })
      .closed(n * 10 + 5, n, 'client');
  assert.equal(kinds(recording), []);
});

test('entries of a stream that were delivered to nobody wait for whoever asks for what is pending', () => {
  const reading = () =>
    new Recording()
      .call(0, 'xgroup create jobs g 0 mkstream')
      .call(1, 'xadd jobs 1-1 job a', { told: '"1-1"' })
      .call(2, 'xadd jobs 2-1 job b', { told: '"2-1"' })
      .lost(10, 'xreadgroup GROUP g me COUNT 1 STREAMS jobs >')
      .call(60, 'xreadgroup GROUP g me COUNT 1 STREAMS jobs >', { told: '["jobs", ["2-1", ["job", "b"]]]' });
  const [finding] = judge(reading(), new Recording().call(0, 'ping'));
  assert.equal([finding?.kind, finding?.level], ['sent-twice', 'risk']);
  assert.match(finding?.remedy ?? '', /^Read the pending entries/);
  const looking = reading().call(70, 'xreadgroup GROUP g me STREAMS jobs 0', { told: '(nil)' });
  assert.equal(kinds(looking, new Recording().call(0, 'ping')), []);
});

test('what was there before the recording began is not guessed at', () => {
  const recording = new Recording()
    .call(0, 'incr n', { told: '(integer) 41' })
    .lost(10, 'incr n')
    .call(20, 'incr n', { told: '(integer) 43' });
  const calm = new Recording().call(0, 'incr n').call(10, 'incr n');
  assert.match(judge(recording, calm)[0]?.text ?? '', /: n changed again$/);
});

test('of a command that only another server knows, the finding says no more than is certain', () => {
  const about = {
    node: 0,
    connection: 1,
    clientName: '',
    user: '',
    database: 0,
    fault: 7,
    protocol: 2,
  } as const;
  const call = (atMs: number, line: string, told: string | null) => {
    const args = line.split(' ');
    const lengths = args.map(({ length }) => length);
    const toldAtMs = told === null ? null : BEGAN_AT_MS + atMs;
    return {
      ...about,
      kind: 'call',
      atMs: BEGAN_AT_MS + atMs,
      args,
      lengths,
      outcome: 'done',
      reply: told === null ? null : recordedReply([2]),
      told,
      toldAtMs,
    } as const;
  };
  const options = { beganAtMs: BEGAN_AT_MS, faults: FAULTS };
  const lost = call(10, 'json.arrappend doc $ 1', null);
  const [finding, ...others] = findingsIn(
    [lost, call(30, 'json.arrappend doc $ 1', '[(integer) 2]')],
    options,
  );
  assert.equal(others, []);
  assert.is(finding?.level, 'risk');
  assert.is(
    finding?.text,
    'JSON.ARRAPPEND doc "$" 1 was executed after 0.010 s, but the client got no reply («clients lose reply of next lpush»). The program sent it again 20 ms later',
  );
  assert.equal(findingsIn([lost, call(30, 'json.arrappend doc $ 2', '[(integer) 2]')], options), []);
});

test('commands of two clients in one log entry are replayed in the order of their arrival, even if one gets no reply', () => {
  const recording = new Recording()
    .opened(0, 1)
    .opened(0, 2)
    .call(5, 'set lock ann NX')
    .call(100, 'set lock bob NX', { connection: 2, told: '(nil)', tookMs: 30 })
    .lost(101, 'del lock', { sharesEntry: true })
    .call(140, 'set lock cem NX', { connection: 2 })
    .opened(150, 3)
    .call(160, 'del lock', { connection: 3, told: '(integer) 1' });
  assert.match(judge(recording)[0]?.text ?? '', /: lock, which contained cem, is gone$/);
});

test('an element that is taken, noted in a hash and given back makes one pair: the note completes its move', () => {
  const { events } = new Recording()
    .call(0, 'rpush free seat1')
    .call(1, 'lpop free', { told: '"seat1"' })
    .call(2, 'hset taken seat1 now')
    .call(3, 'eval redis.call("hdel",KEYS[1],ARGV[1])redis.call("lpush",KEYS[2],ARGV[1]) 2 taken free seat1');
  const located = events.map((event, at) =>
    at === 0 ? { ...event, isFixture: true as const } : { ...event, source: `pool.js:${at}` },
  );
  assert.equal(
    writePairsIn(located).map(({ first, second }) => [first.call.args[0], second.call.args[0]]),
    [['lpop', 'hset']],
  );
});

test.run();
