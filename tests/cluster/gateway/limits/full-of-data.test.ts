/**
 * Tests a node that has reached the limit of CONFIG SET maxmemory. Commands that remove data still work, also in transactions and scripts.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inMemoryOnly, RawClient, startGateway, type TestGateway, until } from '../helpers.ts';

const test = suite('full of data');
const inMemory = inMemoryOnly(test);

const OOM = "OOM command not allowed when used memory > 'maxmemory'.";
const RELEASE =
  'if redis.call("get", KEYS[1]) == ARGV[1] then return redis.call("del", KEYS[1]) end return 0';

let server: TestGateway;
let client: RawClient;
let other: RawClient;

test.before.each(async () => {
  server = await startGateway({ dataBytes: () => 1000 });
  client = await RawClient.open(server.port);
  other = await RawClient.open(server.port);
});
test.after.each(async () => {
  client.close();
  other.close();
  await server.gateway.close();
});

async function answer(...command: string[]): Promise<string> {
  client.received = '';
  client.command(...command);
  await until(`a reply to ${command.join(' ')}`, () => client.received.endsWith('\r\n'));
  return client.received.trimEnd();
}

async function fill(): Promise<void> {
  other.command('CONFIG', 'SET', 'maxmemory', '1');
  await other.expect('+OK\r\n');
}

inMemory('EXEC is refused whole when there is no room any more for what it would add', async () => {
  assert.is(await answer('MULTI'), '+OK');
  assert.is(await answer('SET', 'a', '1'), '+QUEUED');
  await fill();
  assert.is(await answer('EXEC'), `-EXECABORT Transaction discarded because of: ${OOM}`);
  assert.is(await answer('EXISTS', 'a'), ':0');
  assert.is(await answer('MULTI'), '+OK');
  assert.is(await answer('DEL', 'a'), '+QUEUED');
  assert.is(await answer('EXEC'), '*1\r\n:0');
});

inMemory('a script runs unless its first change would add data', async () => {
  assert.is(await answer('SET', 'lock', 'me'), '+OK');
  const sha = (await answer('SCRIPT', 'LOAD', RELEASE)).split('\r\n')[1] ?? '';
  const adding = (await answer('SCRIPT', 'LOAD', "local c = redis.call; return c('set', KEYS[1], 1)")).split(
    '\r\n',
  )[1];
  await fill();
  assert.is(await answer('EVALSHA', sha, '1', 'lock', 'another'), ':0');
  assert.is(await answer('EVALSHA', sha, '1', 'lock', 'me'), ':1');
  assert.match(await answer('EVALSHA', 'a'.repeat(40), '0'), /^-NOSCRIPT /);
  assert.is(await answer('EVAL', RELEASE, '1', 'lock', 'me'), ':0');
  assert.match(await answer('EVALSHA', adding ?? '', '1', 'lock'), /^-OOM /);
  assert.match(await answer('EVAL', "return redis.call('incr', KEYS[1])", '1', 'a'), /^-OOM /);
  assert.match(await answer('EVAL', 'return redis.call(ARGV[1], KEYS[1])', '1', 'a', 'incr'), /^-OOM /);
  const stored = 'local call = redis.call; return call(ARGV[1], KEYS[1], 1)';
  assert.match(await answer('EVAL', stored, '1', 'a', 'set'), /^-OOM /);
  assert.is(await answer('EVAL', 'return {pcall(function() return 7 end)}', '0'), '*2\r\n:1\r\n:7');
  assert.is(await answer('EXISTS', 'a', 'lock'), ':0');
});

inMemory('of a family only the subcommands that add are refused', async () => {
  await answer('XGROUP', 'CREATE', 'stream', 'group', '0', 'MKSTREAM');
  await fill();
  assert.is(await answer('SCRIPT', 'EXISTS', 'x'), '*1\r\n:0');
  assert.is(await answer('FUNCTION', 'FLUSH'), '+OK');
  assert.is(await answer('XGROUP', 'CREATE', 'stream', 'other', '0'), `-${OOM}`);
  assert.is(await answer('XGROUP', 'DESTROY', 'stream', 'group'), ':1');
  assert.is(await answer('GET', 'missing'), '$-1');
});

inMemory('a script or function that has taken a job may record that, whatever its text is', async () => {
  const finish = "local call = redis.call; return call('sadd', 'done', call('lpop', 'jobs'))";
  await answer('RPUSH', 'jobs', 'a', 'b', 'c');
  await answer(
    'FUNCTION',
    'LOAD',
    `#!lua name=queue\nredis.register_function('finish', function() ${finish} end)`,
  );
  await fill();
  assert.is(await answer('EVAL', finish, '0'), ':1');
  assert.is(await answer('FCALL', 'finish', '0'), ':1');
  await answer('MULTI');
  await answer('EVAL', finish, '0');
  assert.is(await answer('EXEC'), '*1\r\n:1');
});

inMemory('a script may begin by moving a job, but an empty queue gives it no room', async () => {
  const take = (move: string) =>
    answer('EVAL', `redis.call(${move}) return redis.call('incr', 'taken')`, '0');
  await answer('RPUSH', 'jobs', 'a', 'b');
  await fill();
  assert.is(await take("'rpoplpush', 'jobs', 'active'"), ':1');
  assert.is(await take("'lmove', 'jobs', 'active', 'left', 'left'"), ':2');
  assert.match(await take("'rpoplpush', 'jobs', 'active'"), /^-OOM /);
  assert.is(await answer('LLEN', 'active'), ':2');
});

test.run();
