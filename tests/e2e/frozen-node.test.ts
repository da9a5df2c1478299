/**
 * Freezes real servers with signals. A node that wakes must execute no write whose client has moved on, and must keep its other clients.
 *
 * @module
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { FREEZE_MS } from '../../src/cluster/common/time/pulse.ts';
import { encode, RawClient, until } from '../cluster/gateway/helpers.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { runOnPosix } from '../helpers/needs-posix.ts';
import { eventually, LASTING_LEADER, PATIENT_REQUESTS, startServer, workspace } from '../helpers/serve.ts';
import { ALL, addressOf, ThreeHosts } from './three-hosts.ts';

const test = suite('a frozen node');
const LONG_SCRIPT = 'local x = 0 for i = 1, 3000000 do x = x + #tostring(i) end return x';
let port: number;
let hosts: ThreeHosts;

test.before(async () => {
  port = await freePorts(10);
  hosts = new ThreeHosts(port, ['election_timeout_start: 1', 'election_timeout_end: 1.5', PATIENT_REQUESTS]);
  for (const host of ALL) hosts.launch(host);
  await hosts.settle();
});
test.after(() => hosts.close());

/** Returns a connection that the node has accepted. */
async function accepted(at: number, host?: string): Promise<RawClient> {
  const client = await RawClient.open(at, host);
  client.command('PING');
  await client.expect('+PONG\r\n');
  return client;
}

/** The clients that must survive. The returned function checks them. */
async function bystandersAt(at: number, host?: string): Promise<() => Promise<void>> {
  const [idle, subscriber, blocked] = [
    await accepted(at, host),
    await accepted(at, host),
    await accepted(at, host),
  ];
  subscriber.command('SUBSCRIBE', 'news');
  await subscriber.expect('*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n');
  blocked.command('BLPOP', 'jobs', '0');
  await eventually('the blocked client', async () => {
    idle.received = '';
    idle.command('INFO', 'clients');
    await until('INFO', () => /blocked_clients:\d+\r\n.*\r\n\r\n$/s.test(idle.received));
    return idle.received.includes('blocked_clients:1') || undefined;
  });
  idle.received = '';
  return async () => {
    idle.command('RPUSH', 'jobs', 'j');
    idle.command('PUBLISH', 'news', 'n');
    await blocked.expect('*2\r\n$4\r\njobs\r\n$1\r\nj\r\n');
    await subscriber.expect('*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$1\r\nn\r\n');
    for (const client of [idle, subscriber, blocked]) client.close();
  };
}

const STALE_WRITES: Readonly<Record<string, string>> = {
  plain: encode(['SET', 'plain', 'old']),
  script: encode(['EVAL', "return redis.call('set', KEYS[1], 'old')", '1', 'script']),
  transaction: [['MULTI'], ['SET', 'transaction', 'old'], ['EXEC']].map(encode).join(''),
  mixed: [['MULTI'], ['ECHO', 'x'], ['CLIENT', 'ID'], ['SET', 'mixed', 'old'], ['EXEC']].map(encode).join(''),
  pipeline: encode(['SET', 'pipeline', 'old']).repeat(1500),
};
const STALE_KEYS = [...Object.keys(STALE_WRITES), 'reset', 'unaccepted'];

/** Returns a function that sends each kind of write to the frozen node, and closes its socket. */
async function leaversAt(at: number, host?: string): Promise<() => Promise<void>> {
  const leavers = await Promise.all(
    Object.values(STALE_WRITES).map(async text => ({ text, client: await accepted(at, host) })),
  );
  const reset = await accepted(at, host);
  const sent = ({ socket }: RawClient, text: string) => new Promise(resolve => socket.write(text, resolve));
  return async () => {
    for (let count = 0; count < 50; count++)
      leavers.push({ text: encode(['SET', 'unaccepted', 'old']), client: await RawClient.open(at, host) });
    for (const { client, text } of leavers) await sent(client, text).then(() => client.close());
    await sent(reset, encode(['SET', 'reset', 'old']));
    reset.socket.resetAndDestroy();
  };
}

async function setAll(host: number, keys: readonly string[]): Promise<void> {
  const words = keys.flatMap(key => [key, 'new']);
  await hosts.until('the newer write', async () => (await hosts.ask(host, 'MSET', ...words)) === 'OK');
}

/** A write at the woken node follows all writes that this node has kept. */
async function assertAllNew(host: number, keys: readonly string[]): Promise<void> {
  await hosts.write(host, 3);
  const values = await eventually('the values', () => hosts.ask(host, 'MGET', ...keys));
  assert.equal(
    keys.filter((_, at) => (values as string[])[at] !== 'new'),
    [],
  );
}

test('a leader that wakes in a later term undoes no write, also with fifty writes in flight', async () => {
  const leader = await hosts.leader();
  const address = addressOf(leader);
  const [checkBystanders, leave] = [await bystandersAt(port, address), await leaversAt(port, address)];
  const lingering = await accepted(port, address);
  const callers = await Promise.all(Array.from({ length: 50 }, () => accepted(port, address)));
  let isCalling = true;
  let calls = 0;
  for (const [at, caller] of callers.entries()) {
    const call = (): void => void (isCalling && ++calls && caller.command('SET', `caller-${at}`, 'old'));
    caller.socket.on('data', call);
    call();
  }
  await until('the load', () => calls > 500);
  hosts.signal(leader, 'SIGSTOP');
  isCalling = false;
  await leave();
  lingering.command('SET', 'lingering', 'old');
  const keys = [...STALE_KEYS, 'lingering', ...callers.map((_, at) => `caller-${at}`)];
  await setAll((leader + 1) % 3, keys);
  hosts.signal(leader, 'SIGCONT');
  await until('the refusal', () => lingering.received.endsWith('\r\n'));
  assert.match(lingering.received, /^-CLUSTERDOWN .* frozen.* not executed\r\n$/);
  await assertAllNew(leader, keys);
  lingering.received = '';
  lingering.command('SET', 'lingering', 'newer');
  await lingering.expect('+OK\r\n');
  await checkBystanders();
  for (const client of [lingering, ...callers]) client.close();
});

test('a follower that wakes refuses the clients that have left, and serves one that waits', async () => {
  const leader = await hosts.leader();
  const follower = (leader + 1) % 3;
  const address = addressOf(follower);
  const [checkBystanders, leave] = [await bystandersAt(port, address), await leaversAt(port, address)];
  using waiting = await accepted(port, address);
  hosts.signal(follower, 'SIGSTOP');
  await leave();
  waiting.command('SET', 'waiting', 'served');
  await setAll(leader, STALE_KEYS);
  await sleep(2 * FREEZE_MS);
  hosts.signal(follower, 'SIGCONT');
  await waiting.expect('+OK\r\n');
  await assertAllNew(follower, STALE_KEYS);
  await checkBystanders();
});

for (const threads of ['many', 'one']) {
  test(`a whole cluster wakes and serves the client that has waited, with --threads ${threads}`, async () => {
    const at = await freePorts(10);
    using space = workspace(3, at, LASTING_LEADER);
    await using server = await startServer([space.config, '--memory', '--threads', threads]);
    const [checkBystanders, leave] = [await bystandersAt(at), await leaversAt(at)];
    using waiting = await accepted(at);
    server.child.kill('SIGSTOP');
    await leave();
    waiting.command('SET', 'waiting', 'served');
    await sleep(2 * FREEZE_MS);
    server.child.kill('SIGCONT');
    await waiting.expect('+OK\r\n');
    await checkBystanders();
    waiting.command('EXISTS', ...STALE_KEYS);
    await waiting.expect(':0\r\n');
  });

  test(`a long script is no freeze for a client that has closed its sending side, with --threads ${threads}`, async () => {
    const at = await freePorts(10);
    using space = workspace(1, at, LASTING_LEADER);
    await using _server = await startServer([space.config, '--memory', '--threads', threads]);
    // A busy machine can really freeze the node, but not each time.
    await eventually('the replies behind a script', async () => {
      using client = await accepted(at);
      client.socket.end(encode(['EVAL', LONG_SCRIPT, '0']) + encode(['SET', 'k', 'v']).repeat(3));
      await until('four replies', () => client.received.split('\r\n').length > 4);
      return client.received.endsWith('+OK\r\n'.repeat(3)) || undefined;
    });
  });
}

runOnPosix(test, 'it needs SIGSTOP');
