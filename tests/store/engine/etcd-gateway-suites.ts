/**
 * The suites of `etcd-gateway.test.ts`. They are in one module because all of them must be loaded before the first one runs.
 *
 * @module
 */
import './etcd-setup.ts';
import '../../cluster/gateway/libraries/ioredis.test.ts';
import '../../cluster/gateway/libraries/node-redis.test.ts';
import '../../cluster/gateway/libraries/redis-cli.test.ts';
import '../../cluster/gateway/libraries/redis-comparison.test.ts';
import '../../cluster/gateway/transactions.test.ts';
import '../../cluster/gateway/limits/pipeline.test.ts';
import '../../cluster/gateway/outcomes/crosstalk.test.ts';
import './etcd-agreement.ts';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../../src/base/client/index.ts';
import { type EngineStatus, engineText, parseStatus } from '../../../src/cli/remote/gateway-status.ts';
import { startGateway, type TestGateway } from '../../cluster/gateway/helpers.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { startServer } from '../../helpers/serve.ts';
import { etcdMembers, stopEtcd } from './etcd-setup.ts';

const test = suite('a gateway in front of etcd');
let server: TestGateway;

test.before(async () => {
  server = await startGateway();
});
test.after(async () => {
  await server.gateway.close();
  // This is the last suite, so etcd is stopped after all others.
  await stopEtcd();
});

/** Returns the reply, or the text of the error. */
async function ask(line: string): Promise<unknown> {
  const client = await connect({ host: '127.0.0.1', port: server.port, timeoutMs: HANG_MS });
  const outcome = await client.execute(line.split(' '));
  client.close();
  return outcome.kind === 'ok' ? plain(outcome.reply) : outcome.error.message;
}

test('the program serves until it is told to stop', async () => {
  const { endpoints } = await etcdMembers();
  const own = ['--etcd-prefix', 'program/', '--port', '0'];
  const program = await startServer(['--engine', 'etcd', '--endpoints', endpoints.join(','), ...own]);
  const port = Number(/^ready: gateway at localhost:(\d+) in front of etcd /m.exec(program.output())?.[1]);
  const client = await connect({ host: 'localhost', port, timeoutMs: HANG_MS });
  assert.is(plain(await client.command(['INCR', 'n'])), 1);
  client.close();
  assert.is(await program.end('SIGTERM'), 0);
});

test('says what it is and which members there are', async () => {
  const { engine, members } = JSON.parse(String(await ask('RAFT STATUS')));
  assert.is(engine, 'etcd');
  assert.is(members.length, 3);
  assert.match(String(await ask('INFO')), /# Engine\r\nengine:etcd\r\netcd_prefix:test /);
  assert.not.match(String(await ask('INFO')), /# Raft/);
  assert.match(String(await ask('CLUSTER INFO')), /cluster_state:ok/);
  assert.equal(await ask('RAFT LEADER'), [0, '127.0.0.1', server.port]);
});

test('its status has a line for each member', async () => {
  const text = engineText(parseStatus(String(await ask('RAFT STATUS'))) as EngineStatus);
  assert.match(text, /^etcd behind this gateway\n/);
  assert.is((text.match(/^ {2}endpoint 127\.0\.0\.1:\d+, reachable true, /gm) ?? []).length, 3);
});

for (const [line, refusal] of [
  ['RANDOMKEY', /^ERR RANDOMKEY is not offered on etcd: /],
  ['RAFT.SESSION', /^ERR RAFT.SESSION is not offered on etcd: /],
  ['RAFT.ONCE 1 1 INCR n', /^ERR RAFT.ONCE is not offered on etcd: /],
  ['SUBSCRIBE __keyspace@0__:k', /^ERR this engine does not tell which keys change/],
  ['PSUBSCRIBE __key*__:*', /^ERR this engine does not tell which keys change/],
  ['CHAOS kill leader', /^ERR there is no cluster control behind this gateway/],
  ['RAFT TRANSFER 1', /^ERR there is no cluster control behind this gateway/],
  ['RAFT BACKUP BEGIN', /^ERR there is nothing to take a backup of/],
  ['PEXPIREAT k 99999999999999999', /^ERR etcd cannot carry an expiry that far/],
] as const) {
  test(`refuses ${line}`, async () => {
    await ask('SET k v');
    assert.match(String(await ask(line)), refusal);
    assert.is(await ask('GET k'), 'v');
  });
}

test.run();
