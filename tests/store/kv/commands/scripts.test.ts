/**
 * Tests scripts and functions in the log. They have the same result on every replica, and snapshots contain them.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Restorer } from '../../../../src/store/kv/snapshot/snapshot-restorer.ts';
import { StateMachine } from '../../../../src/store/kv/state-machine.ts';
import { appendWords, Replica, takeChunks } from '../replica.ts';

const LIBRARY = `#!lua name=counters
local calls = 0
redis.register_function('count', function(keys) calls = calls + 1 return {calls, redis.call('incr', keys[1])} end)`;

function restored({ machine }: Replica): StateMachine {
  const restorer = new Restorer();
  for (const chunk of takeChunks(machine, 1000)) restorer.push(chunk);
  const copy = new StateMachine();
  copy.restore(restorer.finish());
  return copy;
}

test('functions are registered while their library is loaded, and at no other time', () => {
  const library = `#!lua name=late
local register = redis.register_function
register('f', function() register('g', function() end) return 'done' end)`;
  for (const level of [2, 3]) {
    const replica = new Replica(undefined, level);
    replica.run('function', 'load', library);
    const reply = replica.run('fcall', 'f', '0');
    if (level === 2) assert.is(reply, 'done');
    else
      assert.match(
        JSON.stringify(reply),
        'redis.register_function can only be called on FUNCTION LOAD command',
      );
    assert.match(JSON.stringify(replica.run('fcall', 'g', '0')), 'Function not found');
  }
});

test('a snapshot holds scripts and functions, and goes on to the same state', () => {
  const replica = new Replica();
  const sha = replica.run('script', 'load', 'return redis.call("incr", KEYS[1])');
  replica.run('eval', 'return 1', '0');
  replica.run('function', 'load', LIBRARY);
  const copy = restored(replica);
  assert.is(copy.hash(), replica.machine.hash());
  for (const words of [
    ['evalsha', String(sha), '1', 'a'],
    ['fcall', 'count', '1', 'a'],
    ['eval', 'return {math.random(1000000), tostring({})}', '0'],
  ]) {
    const [name = '', ...args] = words;
    const answer = replica.run(...words);
    const data = replica.lastBatch;
    assert.equal(copy.apply(copy.lastApplied + 1, 1, data).replies[0], answer, `${name} ${args.join(' ')}`);
  }
  assert.is(copy.hash(), replica.machine.hash());
});

test('variables of a library do not outlive a call: a replica that started later would have others', () => {
  const replica = new Replica();
  replica.run('function', 'load', LIBRARY);
  assert.equal(replica.run('fcall', 'count', '1', 'a'), [1, 1]);
  assert.equal(replica.run('fcall', 'count', '1', 'a'), [1, 2]);
});

test('scripts and libraries written for Valkey call their commands by `server`', () => {
  const replica = new Replica();
  assert.is(replica.run('eval', 'return server.call("incr", KEYS[1])', '1', 'a'), 1);
  const library = `#!lua name=v
server.register_function('more', function(keys) return server.call('incr', keys[1]) end)`;
  assert.is(replica.run('function', 'load', library), 'v');
  assert.is(replica.run('fcall', 'more', '1', 'a'), 2);
});

test('the state hash tells which scripts are loaded, and in which order', () => {
  const hashes = [[], ['return 1'], ['return 1', 'return 2'], ['return 2', 'return 1']].map(texts => {
    const replica = new Replica();
    while (replica.machine.lastApplied < 2)
      replica.run('script', 'load', texts[replica.machine.lastApplied] ?? '=');
    return replica.machine.hash();
  });
  assert.is(new Set(hashes).size, 4);
});

test('a script that fails keeps what it had written, as in Redis', () => {
  const replica = new Replica();
  replica.run('eval', 'redis.call("set", "a", "1") error("no")', '0');
  assert.is(replica.run('get', 'a'), '1');
});

test('ECHO, PING and TIME in a script reject surplus arguments from format level 10 on', () => {
  const call = (level: number, ...words: string[]): string =>
    JSON.stringify(
      new Replica(undefined, level).run('eval', 'return redis.call(unpack(ARGV))', '0', ...words),
    );
  assert.match(call(10, 'echo', 'a', 'b'), 'ERR Wrong number of args calling Redis command from script');
  assert.match(call(10, 'time', 'a'), 'ERR Wrong number of args calling Redis command from script');
  assert.match(call(10, 'ping', 'a', 'b'), "ERR wrong number of arguments for 'ping' command");
  assert.is(call(10, 'echo', 'a'), '"a"');
  assert.is(call(9, 'echo', 'a', 'b'), '"a"');
});

test('a script that may only read publishes nothing: whoever may run it may not publish', () => {
  const { machine } = new Replica();
  const heard: string[] = [];
  machine.observe({
    keyChanged: () => undefined,
    allChanged: () => undefined,
    published: channel => heard.push(channel),
  });
  for (const name of ['publish', 'SPUBLISH']) {
    const reply = machine.readWords(['eval_ro', `return redis.call("${name}", "news", "x")`, '0']);
    assert.match(JSON.stringify(reply), 'Write commands are not allowed from read-only scripts.');
  }
  assert.equal(heard, []);
});

test('at level 5, a script at its limit ends with an error, the same on all replicas', () => {
  const [one, other] = [new Replica(undefined, 5), new Replica(undefined, 5)];
  for (const replica of [one, other]) {
    const reply = replica.run('eval', 'while true do redis.call("incr", "n") end', '0');
    assert.match(JSON.stringify(reply), 'ERR script took more than 3000000 steps script: ');
  }
  assert.is(one.machine.hash(), other.machine.hash());
  assert.is(one.run('get', 'n'), other.run('get', 'n'));
});

test('TIME in a script is log time', () => {
  const replica = new Replica();
  replica.nowMs = 1_700_000_123_456;
  assert.equal(replica.run('eval', 'return redis.call("time")', '0'), ['1700000123', '456000']);
});

test('of the scripts that came with EVAL 500 are kept, the oldest goes first', () => {
  const replica = new Replica();
  const first = replica.run('eval', 'return redis.sha1hex("return 0")', '0');
  replica.run('eval', 'return 0', '0');
  assert.is(replica.run('evalsha', String(first), '0'), 0);
  for (let i = 1; i <= 500; i++) replica.run('eval', `return ${i}`, '0');
  assert.match(JSON.stringify(replica.run('evalsha', String(first), '0')), 'NOSCRIPT');
});

test('an entry of many long scripts is applied in parts, to the same end', () => {
  const [whole, parted] = [new Replica(), new Replica()];
  const script = 'for i = 1, 50000 do end return {redis.call("incr", KEYS[1]), math.random(1000)}';
  const commands = Array.from({ length: 20 }, (_, i) => ['eval', script, '1', `k${i % 3}`]);
  const replies = whole.runAll(commands);
  let outcome = parted.machine.apply(1, 1, whole.lastBatch, 100_000);
  let parts = 1;
  while (outcome.outcome === 'paused') {
    assert.ok(parted.machine.isWithinEntry);
    parted.machine.readWords(['get', 'k1']);
    outcome = parted.machine.resume(100_000);
    parts++;
  }
  assert.is(parts, 10);
  assert.equal(outcome.replies, replies);
  assert.is(parted.machine.hash(), whole.machine.hash());
});

test('who needs the state between two entries gets it, and the replies still come', () => {
  const replica = new Replica();
  const script = 'for i = 1, 50000 do end return redis.call("incr", "n")';
  const replies = replica.runAll(Array.from({ length: 10 }, () => ['eval', script, '0']));
  const other = new Replica();
  assert.is(other.machine.apply(1, 1, replica.lastBatch, 100_000).outcome, 'paused');
  assert.is(other.machine.hash(), replica.machine.hash());
  assert.not.ok(other.machine.isWithinEntry);
  assert.equal(other.machine.resume().replies, replies);
});

test('a script pays for a command by its arguments, and below level 4 for some by the size of the key', () => {
  const script = "for i = 1, 40 do redis.call('HTTL', KEYS[1], 'FIELDS', 1, 'f1') end return 'done'";
  const replyAt = (level: number) => {
    const replica = new Replica(undefined, level);
    for (let from = 0; from < 320_000; from += 10_000) {
      const fields = Array.from({ length: 10_000 }, (_, at) => [`f${from + at}`, 'v']).flat();
      replica.run('hset', 'large', ...fields);
    }
    return replica.run('eval', script, '1', 'large');
  };
  assert.is(replyAt(4), 'done');
  assert.match(JSON.stringify(replyAt(3)), 'ERR script took more than 3000000 steps');
});

test('at level 5, the scripts of one transaction have the steps of one script', () => {
  const replica = new Replica(
    {
      keyBytes: 100,
      valueBytes: 1000,
      script: { steps: 100_000, bytes: 2 ** 20 },
    },
    5,
  );
  replica.builder.openGroup([]);
  for (let i = 0; i < 3; i++) appendWords(replica.builder, ['eval', 'for i = 1, 60000 do end return 1', '0']);
  replica.builder.closeGroup();
  const [[first, ...others]] = replica.applyBuilt().replies as [readonly unknown[]];
  assert.is(first, 1);
  for (const reply of others) assert.match(JSON.stringify(reply), 'ERR script took more than');
});

test('exactly-once sessions keep the answer of a script', () => {
  const replica = new Replica();
  const session = String(replica.run('raft.session'));
  const words = ['raft.once', session, '1', 'eval', 'return redis.call("incr", "n")', '0'];
  assert.is(replica.run(...words), 1);
  assert.is(replica.run(...words), 1);
  assert.is(replica.run('get', 'n'), '1');
});

test.run();
