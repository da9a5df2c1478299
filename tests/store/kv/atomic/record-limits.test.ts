/**
 * Tests the limits of level 6 one by one: what they stop, what they defer, and what they leave alone.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { DEFERRED, ENTRY_STEPS } from '../../../../src/store/kv/execution/entry-budget.ts';
import { DEFAULT_LIMITS, DEFAULT_SCRIPT_LIMITS } from '../../../../src/store/kv/limits.ts';
import { isErrorReply, OK, type Reply } from '../../../../src/store/kv/replies/reply.ts';
import { sha1 } from '../../../../src/store/kv/scripts/sha1.ts';
import { appendWords, Replica, type Words } from '../replica.ts';

const MIB = 1024 * 1024;
const times = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));
const errorOf = (reply: Reply | undefined): string =>
  reply !== undefined && isErrorReply(reply) ? reply.text : 'no error';
const withSteps = (steps: number, level?: number): Replica =>
  new Replica({ ...DEFAULT_LIMITS, script: { steps, bytes: 64 * MIB } }, level);
/** Takes `steps` at once: the insertion pays a step for four places, and then fails, because the table is read-only. */
const taking = (steps: number): Words => ['eval', `table.insert(string, -${4 * steps}, 1)`, '0'];
const ENDLESS = 'table.insert({}, -2^63, 1)';

function appendGroup({ builder }: Replica, commands: readonly Words[]): void {
  builder.openGroup([]);
  for (const words of commands) appendWords(builder, words);
  builder.closeGroup();
}

function exec(replica: Replica, commands: readonly Words[]): Reply {
  appendGroup(replica, commands);
  return replica.applyBuilt().replies[0] ?? null;
}

test('a script that a limit stops keeps no write, and a script with an error of its own keeps them', () => {
  const replica = new Replica();
  assert.match(
    errorOf(replica.run('eval', `redis.call('incr', 'n') ${ENDLESS}`, '0')),
    /steps and has changed nothing/,
  );
  assert.is(replica.read('get', 'n'), null);
  assert.match(errorOf(replica.run('eval', "redis.call('incr', 'n') error('mine')", '0')), 'mine');
  assert.is(replica.read('get', 'n'), '1');
});

test('pcall catches an error that Redis has too, and no limit of the store', () => {
  const replica = new Replica();
  const writing = (offset: number): Reply =>
    replica.run('eval', `redis.pcall('setrange', 'k', ${offset}, 'x') return redis.call('incr', 'n')`, '0');
  assert.is(writing(512 * MIB), 1);
  assert.match(errorOf(writing(8 * MIB)), 'maximum allowed size');
  assert.is(replica.read('get', 'n'), '1');
});

test('each limit on depth undoes its script, and at level 5 keeps its writes', () => {
  const nested = 'local t = {} for i = 1, 10001 do t = {t} end';
  const scripts = [
    'local function f() return 1 + f() end coroutine.wrap(f)()',
    `${nested} return t`,
    `${nested} cjson.encode_max_depth(1e5) cjson.encode(t)`,
    "cjson.decode_max_depth(1e5) cjson.decode(('['):rep(10001))",
    "cmsgpack.unpack(('\\145'):rep(2000))",
    "('a'):rep(300):find(('a?'):rep(300))",
  ];
  const kept = (script: string, level?: number): Reply => {
    const replica = new Replica(undefined, level);
    assert.match(
      errorOf(replica.run('eval', `redis.call('incr', 'n'); ${script}`, '0')),
      /stack|nest|complex/,
    );
    return replica.read('get', 'n');
  };
  for (const script of scripts) assert.equal([kept(script), kept(script, 5)], [null, '1'], script);
  assert.is(kept("cjson.decode(('['):rep(1001))"), '1', 'Redis has this error too');
});

test('a key that a stopped transaction has changed still matches its WATCH', () => {
  const replica = new Replica();
  replica.run('set', 'k', 'v');
  const version = replica.machine.versionOf('k');
  assert.match(
    errorOf(
      exec(replica, [
        ['del', 'k'],
        ['eval', ENDLESS, '0'],
      ]),
    ),
    /^EXECABORT .* steps/,
  );
  replica.builder.openGroup([{ key: 'k', version }]);
  appendWords(replica.builder, ['get', 'k']);
  replica.builder.closeGroup();
  assert.equal(replica.applyBuilt().replies, [['v']]);
});

test('each script of a transaction has its own steps, and all together have those of sixteen', () => {
  const { steps } = DEFAULT_SCRIPT_LIMITS;
  const scripts = (count: number): Words[] => [['incr', 'n'], ...times(count, () => taking(0.99 * steps))];
  const replica = new Replica();
  assert.is((exec(replica, scripts(16)) as Reply[]).length, 17);
  assert.match(errorOf(exec(replica, scripts(18))), /^EXECABORT .* too long together/);
  assert.is(replica.read('get', 'n'), '1');
});

/** Returns how often a script can run `body` before a limit stops it. */
function iterations(body: string, level?: number): number {
  const replica = new Replica({ ...DEFAULT_LIMITS, script: { steps: 20_000, bytes: MIB } }, level);
  let count = 0;
  replica.run('zadd', 'z', '0', 'm');
  for (let bit = 2 ** 14; bit > 0; bit >>= 1) {
    const script = `local t = {} for i = 1, ${count + bit} do ${body} end redis.call('del', 'new')`;
    if (!isErrorReply(replica.run('eval', script, '0'))) count += bit;
    else replica.run('del', 'new');
  }
  return count;
}

test('a script pays more for a slow command and for a new element, and at level 5 it does not', () => {
  const bodies = ["'hset', 'new', 'f', i", "'hset', 'new', i, i", "'zincrby', 'z', 1, 'm'"];
  const counts = (level?: number): number[] => bodies.map(body => iterations(`redis.call(${body})`, level));
  assert.equal(counts(5), [570, 570, 570]);
  assert.equal(counts(), [568, 311, 321]);
});

test('a script pays more for setting a TTL than for reading it', () => {
  const field = "'fields', 1, 'f'";
  const pairs = [
    ["'expire', 'new', 9", "'ttl', 'new'"],
    ["'getex', 'new', 'ex', 9", "'ttl', 'new'"],
    [`'hexpire', 'new', 9, ${field}`, `'httl', 'new', ${field}`],
    [`'hgetex', 'new', 'ex', 9, ${field}`, `'httl', 'new', ${field}`],
    [`'hsetex', 'new', 'fxx', 'ex', 9, ${field}, i`, `'httl', 'new', ${field}`],
  ];
  for (const pair of pairs) {
    const [writes = 0, reads = 0] = pair.map(words => iterations(`redis.call(${words})`));
    assert.ok(writes > 0 && writes < 0.8 * reads, `${pair[0]}: ${writes} against ${reads}`);
  }
});

test('a number as a key outside the array takes the memory of an entry, and at level 5 that of a slot', () => {
  const filling = (index: string, level?: number): string => {
    const replica = new Replica({ ...DEFAULT_LIMITS, script: { steps: 10 ** 6, bytes: MIB } }, level);
    return errorOf(replica.run('eval', `local t = {} for i = 1, 3e4 do t[${index}] = i end`, '0'));
  };
  assert.match(filling('2 * i'), 'bytes of memory');
  assert.equal([filling('i'), filling('2 * i', 5)], ['no error', 'no error']);
});

test('a transaction may use the reserve above the data limit, and is undone beyond it', () => {
  const bitmaps = (count: number): Words[] =>
    times(count, at => ['setbit', `k${at}`, String(8 * MIB - 1), '1']);
  const replica = new Replica();
  replica.builder.dataLimit = { bytes: 4 * MIB, isFull: false };
  assert.match(errorOf(exec(replica, bitmaps(21))), /^EXECABORT .*: OOM /);
  assert.is(replica.machine.keyCount, 0);
  exec(replica, bitmaps(20));
  assert.is(replica.machine.keyCount, 20);
  assert.match(errorOf(replica.run('copy', 'k0', 'copy')), /^OOM /);
});

test('a session does not keep a refusal, so the retry is executed', () => {
  const replica = new Replica();
  replica.builder.dataLimit = { bytes: MIB, isFull: false };
  replica.runAll([['raft.session'], ['setrange', 'large', String(MIB), 'x'], ['set', 'k', 'v']]);
  const copy = ['raft.once', '1', '1', 'copy', 'k', 'copy'];
  assert.match(errorOf(replica.run(...copy)), /^OOM /);
  replica.run('del', 'large');
  assert.equal([replica.run(...copy), replica.run(...copy)], [1, 1]);
});

test('an entry that is full of replies, of time or of new data defers all later records', () => {
  const fillers: readonly (readonly [Words[], number])[] = [
    [times(200, () => ['get', 'page']), 129],
    [times(9, () => taking(ENTRY_STEPS / 4)), 4],
    [times(70, at => ['setbit', `k${at}`, String(64 * MIB - 1), '1']), 64],
  ];
  for (const [commands, executed] of fillers) {
    const replica = new Replica();
    replica.run('set', 'page', 'x'.repeat(MIB));
    for (const words of [...commands, ['lpush', 'l', 'x']]) appendWords(replica.builder, words);
    appendGroup(replica, [['incr', 'n']]);
    const { replies } = replica.applyBuilt();
    assert.equal(
      replies.map(reply => reply === DEFERRED),
      replies.map((_, at) => at >= executed),
    );
    assert.is(replica.read('exists', 'l', 'n'), 0);
  }
});

test('the replies of other clients do not count against a transaction that has begun', () => {
  const replica = new Replica();
  replica.run('set', 'page', 'x'.repeat(MIB));
  for (let i = 0; i < 120; i++) appendWords(replica.builder, ['get', 'page']);
  appendGroup(replica, [...times<Words>(120, () => ['get', 'page']), ['incr', 'n']]);
  assert.is((replica.applyBuilt().replies.at(-1) as Reply[]).at(-1), 1);
});

test('the texts of EVAL take at most a quarter of the data limit, and those of SCRIPT LOAD stay', () => {
  const text = (at: number): string => `return #'${'x'.repeat(100_000)}' + ${at}`;
  const old = new Replica(undefined, 5);
  old.runAll([['script', 'load', text(-1)], ...times<Words>(30, at => ['eval', text(at), '0'])]);
  const replica = new Replica();
  replica.apply(old.lastBatch.slice().fill(0, 24, 32));
  replica.builder.dataLimit = { bytes: 2 * MIB, isFull: true };
  assert.is(replica.run('flushall'), OK);
  assert.ok(replica.machine.byteSize < 0.65 * MIB);
  replica.runAll(times(30, at => ['eval', text(100 + at), '0']));
  assert.ok(replica.machine.byteSize < 0.65 * MIB);
  assert.equal(replica.run('script', 'exists', ...[-1, 100, 129].map(at => sha1(text(at)))), [1, 0, 1]);
});

test('at level 5, a script with very many arguments gets all steps in a transaction, whatever the pauses', () => {
  const commands: Words[] = [
    taking(90_000),
    ['eval', 'for i = 1, 50000 do end return 1', '0', ...times(9000, String)],
  ];
  const [straight, paused] = [withSteps(100_000, 5), withSteps(100_000, 5)];
  const replies = exec(straight, commands) as Reply[];
  assert.is(replies[1], 1);
  assert.equal(paused.apply(straight.lastBatch, () => {}).replies, [replies]);
});

test('a stale read in a transaction does not give its clock to the rest of the transaction', () => {
  const [straight, paused] = [new Replica(), new Replica()];
  const replies = exec(straight, [
    ['set', 'k', 'v', 'px', '1000'],
    ...times<Words>(2000, () => ['exists', 'k']),
  ]);
  const read = (): void => void paused.machine.readWordsAt(['get', 'k'], straight.nowMs + 5000);
  assert.equal(paused.apply(straight.lastBatch, read).replies, [replies]);
});

test('a stopped script does not change the random choices of the commands after it', () => {
  const [stopped, plain] = [withSteps(10_000), withSteps(10_000)];
  for (const replica of [stopped, plain]) replica.run('sadd', 's', ...times(100, at => `m${at}`));
  const pop: Words = ['spop', 's', '5'];
  const [, popped] = stopped.runAll([['eval', `redis.call('spop', 's') ${ENDLESS}`, '0'], pop]);
  assert.equal([popped], plain.runAll([pop]));
});

test('a key that a stopped script has found expired counts as expired only once', () => {
  const replica = withSteps(10_000);
  const keys = times(5000, at => `k${at}`);
  replica.runAll(keys.map((key, at) => ['set', key, 'v', 'px', String(1000 + at)]));
  // An entry removes only some expired keys, so the script is the first to meet the last one.
  replica.nowMs += 10_000;
  assert.match(
    errorOf(replica.run('eval', `redis.call('incr', 'k4999') ${ENDLESS}`, '0')),
    /changed nothing/,
  );
  for (let entry = 0; entry < 10; entry++) replica.run('del', 'other');
  assert.is(replica.machine.tally.expired, keys.length);
});

test('a field TTL that a stopped script has set leaves no deadline behind', () => {
  const replica = withSteps(10_000);
  const script = `redis.call('hset', 'h', 'f', 1) redis.call('hexpire', 'h', 9, 'fields', 1, 'f') ${ENDLESS}`;
  assert.match(errorOf(replica.run('eval', script, '0')), /has changed nothing/);
  assert.is(replica.databases.at(0).fields.nextDeadlineMs, null);
});

test('no read sees the change of a long first command of a transaction that is undone', () => {
  const names = times(10_000, at => `m${at}`);
  const scored = names.flatMap(name => ['1', name]);
  const cases: readonly (readonly [fill: Words, change: Words, count: string])[] = [
    [['rpush', 'k', ...names], ['lpop', 'k', '9000'], 'llen'],
    [['sadd', 'k', ...names], ['spop', 'k', '9000'], 'scard'],
    [['zadd', 'k', ...scored], ['zpopmin', 'k', '9000'], 'zcard'],
    [['zadd', 'k', ...scored], ['zrangestore', 'k', 'k', '0', '9000'], 'zcard'],
  ];
  for (const [fill, change, count] of cases) {
    const replica = new Replica();
    replica.run(...fill);
    appendGroup(replica, [change, ['eval', ENDLESS, '0']]);
    const seen = new Set<Reply>();
    replica.applyBuilt(() => {
      if (!replica.machine.isHalfDone) seen.add(replica.read(count, 'k'));
    });
    seen.add(replica.read(count, 'k'));
    assert.equal([...seen], [names.length], change[0]);
  }
});

test('an observer that arrives during a transaction hears of its undo, and of none of its changes', () => {
  const [straight, paused] = [new Replica(), new Replica()];
  exec(straight, [...times<Words>(3000, () => ['incr', 'n']), ['eval', ENDLESS, '0']]);
  const heard: string[] = [];
  const observer = {
    keyChanged: (key: string) => heard.push(key),
    allChanged: () => heard.push('all'),
    undone: () => heard.push('undone'),
  };
  paused.apply(straight.lastBatch, () => paused.machine.observe(observer));
  straight.run('set', 'later', '1');
  paused.apply(straight.lastBatch);
  assert.equal(heard, ['undone', 'later']);
});

test('an observer that needs only keys hears of every changed key, and not of every change', () => {
  const replica = new Replica();
  const heard: string[] = [];
  replica.machine.observe({
    needsOnlyKeys: true,
    keyChanged: (key, _event, _cause, database) => heard.push(`${database} ${key}`),
    allChanged: () => {},
  });
  replica.run(
    'eval',
    "for i = 1, 9000 do redis.call('incr', 'n') end redis.call('select', 1) redis.call('incr', 'n')",
    '0',
  );
  assert.equal([...new Set(heard)], ['0 n', '1 n']);
  assert.ok(heard.length < 2000);
});

test('a script that changes a few elements copies no collection, whether it ends or is undone', () => {
  const replica = new Replica();
  const all = times(5000, at => `m${at}`);
  replica.runAll([
    ['rpush', 'l', ...all],
    ['sadd', 's', ...all],
    ['hset', 'h', ...all, ...all],
    ['zadd', 'z', ...all.flatMap(member => ['1', member])],
    ...all.map((member): Words => ['xadd', 'x', '*', 'f', member]),
  ]);
  const changes =
    "redis.call('lpop', 'l') redis.call('spop', 's') redis.call('hset', 'h', 'm2', math.random()) redis.call('zpopmin', 'z') redis.call('xadd', 'x', '*', 'f', 'v')";
  for (const key of ['l', 's', 'h', 'z', 'x']) {
    const collection = replica.machine.inspect(0).peek(key)?.value;
    assert.ok(typeof collection === 'object');
    collection.copy = () => {
      throw new Error('a collection was copied');
    };
  }
  assert.is(replica.run('eval', changes, '0'), null);
  assert.match(errorOf(replica.run('eval', `${changes} ${ENDLESS}`, '0')), 'steps');
  assert.equal([replica.read('llen', 'l'), replica.read('xlen', 'x')], [4999, 5001]);
});

test('the cursor of ZSCAN depends on the members alone, not on earlier sizes of the set', () => {
  const replica = new Replica();
  const pairs = (count: number, from: number): string[] => times(count, at => ['1', `m${from + at}`]).flat();
  replica.runAll([
    ['zadd', 'grown', ...pairs(200, 0)],
    ['zadd', 'shrunk', ...pairs(900, 0)],
    ['zrem', 'shrunk', ...times(700, at => `m${200 + at}`)],
  ]);
  for (let count = 1; count <= 200; count++) {
    const [one, other] = ['grown', 'shrunk'].map(key =>
      replica.run('zscan', key, '0', 'count', String(count)),
    );
    assert.equal(one, other, `COUNT ${count}`);
  }
});

test.run();
