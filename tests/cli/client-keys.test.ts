/**
 * Tests that `raftkv client` executes an operation on keys as typed, for a user who is no admin. The first node of the config is isolated, and
 * followers redirect writes.
 *
 * @module
 */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadConfig } from '../../src/base/config/load-config.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { eventually, LASTING_LEADER, PATIENT_REQUESTS, RAFTKV, workspace } from '../helpers/serve.ts';

const test = suite('operations on keys of raftkv client');
const PASSWORD = 'ein-längeres-geheimnis';
const USERS = `# name role password\nguest read-only ${PASSWORD}3\nshop read-write "${PASSWORD}"\nroot admin ${PASSWORD}2\n`;
const settings = [PATIENT_REQUESTS, ...LASTING_LEADER, 'follower_writes: redirect', 'users_file: users'];
const PORT = await freePorts(3);
const space = workspace(3, PORT, settings);
let cluster: Cluster;

test.before(async () => {
  writeFileSync(join(space.folder, 'users'), USERS, {
    mode: 0o600,
  });
  cluster = await startCluster({ config: loadConfig({ path: space.config }).config, threads: 'one' });
  if ((await cluster.waitForLeader()) !== 2) await cluster.transferLeadership(2);
  await cluster.isolate(0);
});
test.after(async () => {
  await cluster.stop();
  space.remove();
});

/** Returns the exit status and the output. */
const client = (line: string, place = space.config): Promise<[unknown, string]> =>
  new Promise(resolve => {
    const env = { ...process.env, RAFTKV_USER: 'shop', RAFTKV_PASSWORD: PASSWORD };
    const words = [RAFTKV, 'client', place, ...line.split(' ')];
    execFile(process.execPath, words, { env, timeout: HANG_MS }, (error, stdout, stderr) =>
      resolve([error === null ? 0 : error.code, (stdout + stderr).trimEnd()]),
    );
  });

test('each operation reaches the majority, in the chosen database', async () => {
  assert.equal(await client('incr n'), [0, '(integer) 1']);
  assert.equal(await client('cas n 1 5'), [0, 'OK']);
  assert.equal(await client('del n --database 2'), [0, '(integer) 0']);
  assert.equal(await client('scan n'), [0, '1) "n"']);
});

test('--connect needs no admin', async () => {
  assert.equal(await client('incr connected', `--connect=localhost:${PORT + 2}`), [0, '(integer) 1']);
});

test('a read prints the types of its reply', async () => {
  const ended = await client('eval_ro redis.setresp(3)return{true,{double=1.5}} 0');
  assert.equal(ended, [0, '1) (true)\n2) (double) 1.5']);
});

test('a blocking pop waits for its element', async () => {
  const popped = client('blpop jobs 0');
  await eventually('the blocked client', async () =>
    (await cluster.clients.list()).clients.find(({ state }) => state === 'waits'),
  );
  await cluster.command(['RPUSH', 'jobs', 'first']);
  assert.equal(await popped, [0, '1) "jobs"\n2) "first"']);
});

test('a script runs once, although its error looks like a refusal', async () => {
  const ended = await client("eval redis.call('incr',KEYS[1]);return{err='TRYAGAIN\\32later'} 1 runs");
  assert.equal(ended, [1, 'raftkv: (error) TRYAGAIN later']);
  assert.is((await cluster.get('runs')).value, '1');
});

test('words with a leading hyphen are stored, and a mistyped option deletes nothing', async () => {
  assert.equal(await client('rpush words -Vx3k9 -5 -- --force --help --'), [0, '(integer) 5']);
  assert.is((await client('unlink words --databse 2'))[0], 2);
  const { text } = await cluster.command(['LRANGE', 'words', '0', '-1']);
  assert.is(text, '1) "-Vx3k9"\n2) "-5"\n3) "--force"\n4) "--help"\n5) "--"');
});

test('JSON has the bytes of a value that is no UTF-8', async () => {
  await cluster.put('binary', Uint8Array.of(0xff));
  assert.is(JSON.parse((await client('get binary --json'))[1]).base64, '/w==');
});

test('a workload logs in as a user of users_file, and says if that file has only digests', async () => {
  const file = join(space.folder, 'users');
  rmSync(file);
  assert.match((await cluster.execute('workload counter')).text, file);
  writeFileSync(file, `shop read-write sha256:${'1'.repeat(64)}\n`);
  assert.match((await cluster.execute('workload counter')).text, 'need a password: add password_file');
  writeFileSync(file, USERS);
  await eventually('an acknowledged call', async () => {
    assert.match((await cluster.execute('workload counter rate 50')).text, 'clients: counter');
    const { text } = await cluster.execute('workload stop');
    return /^[1-9]\d* calls? acknowledged/.test(text) ? true : undefined;
  });
});

test.run();
