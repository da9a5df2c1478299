/** Tests that `--target` does no harm to a real Redis, and names what it has met there. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { LoadRandom } from '../../src/base/load-random.ts';
import { openTarget } from '../../src/cli/test-target.ts';
import { JobQueueWorkload } from '../../src/harness/workloads/job-queue.ts';
import { KeySpace } from '../../src/harness/workloads/key-space.ts';
import { openProxy, type Tamper } from '../harness/guarantees/breaking-proxy.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, hasProgram, RAFTKV } from '../helpers/serve.ts';
import { skipFile } from '../helpers/skip-file.ts';

const test = suite('the guard of --target');

const PORT = await freePorts(3);
const TARGET = `redis://127.0.0.1:${PORT}`;
const AS_USER = `redis://ann:pw@127.0.0.1:${PORT}`;
const MEGABYTE = 2 ** 20;
const PATIENCE_MS = 60_000;

type Call = (line: string) => Promise<unknown>;

async function withRedis(options: readonly string[], use: (call: Call) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-guard-'));
  const args = ['--bind', '127.0.0.1', '--port', String(PORT), '--save', '', '--dir', folder, ...options];
  const redis = spawn('redis-server', args, { stdio: 'ignore' });
  const ended = once(redis, 'exit');
  try {
    const connection = await eventually('redis-server', () =>
      connect({ host: '127.0.0.1', port: PORT, timeoutMs: PATIENCE_MS }).catch(() => undefined),
    );
    await use(async line => plain(await connection.command(line.split(' '))));
  } finally {
    redis.kill('SIGKILL');
    await ended;
    rmSync(folder, { recursive: true, force: true });
  }
}

const refusalOf = (target: string, { valueBytes = 16, isForced = false } = {}): Promise<string> =>
  openTarget({ target }, { clients: 1, valueBytes, isForced }).then(
    opened => opened.close().then(() => 'accepted'),
    (error: Error) => error.message,
  );

/** Runs `concurrent-test static` through a proxy, and returns its output. */
async function outputOf(options: string, tamper: Tamper): Promise<string> {
  const proxy = await openProxy(PORT, tamper);
  const line = `concurrent-test static --clients 2 --timeout 20000 --target redis://127.0.0.1:${proxy.port} ${options}`;
  const output = await new Promise<string>(resolve =>
    execFile(process.execPath, [RAFTKV, ...line.split(' ')], (_, stdout, stderr) => resolve(stdout + stderr)),
  );
  proxy.close();
  return output;
}

/** The load's keys have this form. The guard's key does not. */
const isOfLoad = (key = ''): boolean => /:\d+\.\d+$/.test(key);

test('a cache that is more than half full is refused under each policy, unless it is empty or the user insists', () =>
  withRedis(['--maxmemory', '40mb'], async call => {
    await call(`SETRANGE user ${24 * MEGABYTE} x`);
    await call('EXPIRE user 1000');
    const policies = ['lru', 'lfu', 'random'].flatMap(name => [`allkeys-${name}`, `volatile-${name}`]);
    for (const policy of [...policies, 'volatile-ttl']) {
      await call(`CONFIG SET maxmemory-policy ${policy}`);
      assert.match(
        await refusalOf(TARGET),
        new RegExp(`evicts keys \\(${policy}\\) and uses \\d+ %.*--force$`),
      );
    }
    assert.match(await refusalOf(`${TARGET}/1`), 'evicts keys', 'the keys of another database count');
    assert.is(await refusalOf(TARGET, { isForced: true }), 'accepted');
    assert.is(await call('DBSIZE'), 1);
    await call('FLUSHALL');
    await call('CONFIG SET maxmemory 4mb');
    assert.is(await refusalOf(TARGET), 'accepted');
  }));

test('a server with keys needs room for the values of the test, also if it evicts nothing', () =>
  withRedis(['--maxmemory', '40mb'], async call => {
    await call('SET user 1');
    assert.is(await refusalOf(TARGET), 'accepted');
    assert.match(
      await refusalOf(TARGET, { valueBytes: MEGABYTE }),
      /left below maxmemory.*refuses the writes/,
    );
    await call('CONFIG SET maxmemory-policy allkeys-lru');
    assert.is(await refusalOf(TARGET), 'accepted');
    assert.match(await refusalOf(TARGET, { valueBytes: MEGABYTE }), /left below maxmemory.*evicts keys/);
  }));

test('a server with keys must tell through INFO or CONFIG that it evicts nothing', () =>
  withRedis([], async call => {
    await call('ACL SETUSER ann on >pw ~* +@all -info -config');
    assert.is(await refusalOf(AS_USER), 'accepted', 'it is empty');
    await call('SET user 1');
    assert.match(await refusalOf(AS_USER), 'does not tell whether it evicts keys');
    for (const rights of ['+info -config', '-info +config']) {
      await call(`ACL SETUSER ann ${rights}`);
      assert.is(await refusalOf(AS_USER), 'accepted', rights);
    }
  }));

test('a user without the needed rights and a replica are refused with the cause', () =>
  withRedis([], async call => {
    await call('ACL SETUSER ann on >pw ~app:* +@all');
    assert.match(await refusalOf(AS_USER, { isForced: true }), /refuses GET: NOPERM .*needs the right ~\*/);
    await call('ACL SETUSER ann ~* -del');
    assert.match(await refusalOf(AS_USER), /keys of the test would stay.*needs the right \+del/);
    await call('CONFIG SET min-replicas-to-write 1');
    assert.match(await refusalOf(TARGET), 'refuses SET: NOREPLICAS');
    await call(`REPLICAOF 127.0.0.1 ${PORT + 1}`);
    assert.match(
      await refusalOf(TARGET),
      `is a replica and takes no writes: its master is 127.0.0.1:${PORT + 1}`,
    );
    assert.is(await call('DBSIZE'), 0);
  }));

test('a node of a Redis Cluster is refused', () =>
  withRedis(['--cluster-enabled', 'yes', '--cluster-port', String(PORT + 2)], async () => {
    assert.match(await refusalOf(TARGET, { isForced: true }), 'belongs to a Redis Cluster');
  }));

test('a mock that lists its own slots and sends errors without a code is accepted', () =>
  withRedis([], async () => {
    const proxy = await openProxy(PORT, ({ toStore, toClient }) => ({
      request: words => {
        if (words[0] === 'CLUSTER') toClient('*1\r\n*2\r\n:0\r\n:16383\r\n');
        else if (words.join() === 'INFO') toClient('+connected_clients:1\r\n');
        else if (words[0] === 'INFO' || words[0] === 'CONFIG') toClient('-section is not supported\r\n');
        else toStore(words);
      },
    }));
    assert.is(await refusalOf(`redis://127.0.0.1:${proxy.port}`).finally(proxy.close), 'accepted');
  }));

test('the conversations stay below the limit of connections', () =>
  withRedis(['--maxclients', '50'], async call => {
    assert.match(await outputOf('--seconds 2 --rate 50 --workload transactions', () => ({})), /^Played /m);
    assert.match(String(await call('INFO stats')), /^rejected_connections:0\r$/m);
  }));

test('the test stops before a cache is full, and deletes its keys', () =>
  withRedis(['--maxmemory', '40mb', '--maxmemory-policy', 'allkeys-lru'], async call => {
    await call('SET user 1');
    let calls = 0;
    const output = await outputOf('--seconds 60 --rate 100 --workload register', ({ toStore }) => ({
      request: words => {
        if (isOfLoad(words[1]) && calls++ === 0) void call('CONFIG SET maxmemory 5mb');
        toStore(words);
      },
    }));
    assert.match(output, /^UNDECIDED: the test stopped early: .* left below maxmemory/m, output);
    assert.is(await call('DBSIZE'), 1);
  }));

test('behind a proxy that hangs up, the test skips what the proxy lacks, and names the keys and errors that remain', () =>
  withRedis([], async () => {
    let writes = 0;
    const output = await outputOf('--seconds 1 --force --workload register,bank,messages', wire => ({
      request: words => {
        const [name = '', key] = words;
        if (name === 'DEL') wire.toClient('-ERR no deletes here\r\n');
        else if (name === 'SET' && isOfLoad(key) && writes++ === 0) wire.toClient('-ERR not this write\r\n');
        else if (/^(?:PING|GET|SET)$/.test(name)) wire.toStore(words);
        else wire.hangUp();
      },
    }));
    assert.match(output, /^Skipped +bank: the store rejects WATCH$/m, output);
    assert.match(output, /^Skipped +messages: the store rejects PUBLISH$/m, output);
    assert.match(output, /^Commonest error 1 call: ERR not this write$/m, output);
    assert.match(
      output,
      /^Keys left +up to \d+ test keys named t\w+:\* remain.*ERR no deletes here$/m,
      output,
    );
    assert.match(output, /^PASS$/m, output);
  }));

test('the test deletes its keys in a store that limits the keys of a command, as etcd does', () =>
  withRedis([], async call => {
    const output = await outputOf('--seconds 1 --force --workload register', wire => ({
      request: words => {
        if (words[0] === 'DEL' && words.length > 3) wire.toClient('-ERR too many operations\r\n');
        else wire.toStore(words);
      },
    }));
    assert.not.match(output, 'Keys left', output);
    assert.is(await call('DBSIZE'), 0);
  }));

test('the job queue creates a group before it reads from it, because not every store reports a missing group', () =>
  withRedis([], async call => {
    const connection = await connect({ host: '127.0.0.1', port: PORT, timeoutMs: PATIENCE_MS });
    const writes = KeySpace.memory(5);
    const keys = new KeySpace({
      prefix: 'jobs:',
      keys: 5,
      distribution: 'uniform',
      writesPerKey: 60,
      writes,
    });
    const draw = { random: new LoadRandom(1, 0), keys, readShare: 0, valueBytes: 16, swap: 'watch' } as const;
    const workload = new JobQueueWorkload();
    for (let at = 0; at < 50; at++) await workload.next({ ...draw, token: `j${at}` }).perform(connection);
    const info = String(await call('INFO everything'));
    assert.match(info, 'cmdstat_xreadgroup');
    assert.not.match(info, 'errorstat_NOGROUP');
  }));

if (hasProgram('redis-server')) test.run();
else skipFile('the guard of --target');
