/** Tests backups of a running cluster with users and TLS, and new clusters that are restored from them. */
import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClient, type NodeAddress, plain } from '../../src/base/client/index.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { restoreBackup } from '../../src/ops/backup/restore-backup.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { eventually, hasProgram, RAFTKV, type Ran } from '../helpers/serve.ts';
import { Authority } from '../helpers/servers/certificates.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

const NODES = 3;
const PASSWORD = 'admin-Secret-1';
const EVERY_BYTE = Array.from({ length: 256 }, (_, code) => String.fromCharCode(code)).join('');
/** The test repeats no write, so no outcome may be unknown. */
const PATIENT = { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 };
const backups = suite('backup and restore');
const secured = hasProgram('openssl') ? new Authority() : null;

let folder: string;
let file: string;
/** The keys from `during0` up to this number were acknowledged before the backup started. */
let before = 0;

type Ask = (...words: string[]) => Promise<ReturnType<typeof plain>>;

/** Runs asynchronously, because the nodes are in this process. */
async function raftkv(
  environment: Readonly<Record<string, string>>,
  ...args: readonly string[]
): Promise<Ran> {
  const child = spawn(process.execPath, [RAFTKV, ...args], {
    timeout: HANG_MS,
    env: { ...process.env, ...environment },
  });
  let stdout = '';
  let stderr = '';
  child.stdout.on('data', chunk => {
    stdout += chunk;
  });
  child.stderr.on('data', chunk => {
    stderr += chunk;
  });
  const code = await new Promise<number | null>(resolve => child.once('close', resolve));
  return { code, stdout, stderr };
}

async function addressesOf(cluster: Cluster): Promise<readonly NodeAddress[]> {
  const { nodes } = await cluster.status();
  return nodes.map(({ port }) => ({ host: '127.0.0.1', port: port ?? 0 }));
}

const access = (): object =>
  secured === null ? {} : { username: 'keeper', password: PASSWORD, tls: { ca: secured.ca } };

async function withAsked(
  cluster: Cluster,
  credentials: object,
  use: (ask: Ask, nodes: readonly NodeAddress[]) => Promise<void>,
): Promise<void> {
  const nodes = await addressesOf(cluster);
  const client = new ClusterClient({ ...credentials, nodes, timeoutMs: HANG_MS, deadlineMs: HANG_MS });
  try {
    await use(async (...words) => plain(await client.command(words)), nodes);
  } finally {
    client.close();
    await cluster.stop();
  }
}

/** Returns the users and TLS settings. Without openssl the cluster has neither. */
function sourceConfig(): object {
  if (secured === null) return {};
  const { certFile, keyFile } = secured.issue('server', ['IP:127.0.0.1']);
  const usersFile = join(folder, 'users');
  writeFileSync(usersFile, `keeper admin ${PASSWORD}\nreader read-only reader-Secret-2\n`, { mode: 0o600 });
  return { usersFile, tlsCertFile: certFile, tlsKeyFile: keyFile };
}

backups.before(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  file = join(folder, 'data.backup');
});
backups.after(() => {
  rmSync(folder, { recursive: true, force: true });
  secured?.remove();
});

backups('a backup under load is for who may have it, and is not written over', async () => {
  const cluster = await startCluster({
    nodes: NODES,
    dataDirectory: join(folder, 'data'),
    config: { ...PATIENT, ...sourceConfig() },
  });
  await withAsked(cluster, access(), async (ask, [node]) => {
    await ask('SETBIT', 'bits', '7', '1');
    await ask('RPUSH', 'list', ...Array.from({ length: 50 }, (_, i) => `item${i} ${EVERY_BYTE}`));
    await ask('SET', 'volatile', 'x', 'EX', '10000');
    const take = ['backup', file, '--connect', `127.0.0.1:${node?.port}`];
    const passwordFile = join(folder, 'password');
    if (secured !== null) {
      const ca = ['--ca', secured.caFile];
      const stranger = await raftkv({}, ...take, ...ca);
      assert.is(stranger.code, 1);
      assert.match(stranger.stderr, /Authentication required/i);
      const asReader = { RAFTKV_PASSWORD: 'reader-Secret-2' };
      const reader = await raftkv(asReader, ...take, ...ca, '--user', 'reader');
      assert.is(reader.code, 1);
      assert.match(reader.stderr, /permission/i);
      assert.not(existsSync(file));
      writeFileSync(passwordFile, `${PASSWORD}\n`);
      take.push(...ca, '--user', 'keeper', '--password-file', passwordFile);
    }
    let written = 0;
    let isStopped = false;
    const load = (async () => {
      for (; !isStopped; written += 1) {
        await ask('SET', `during${written}`, 'x'.repeat(500));
        await delay(2);
      }
    })();
    await eventually('load', async () => (written > 20 ? true : undefined));
    before = written;
    const taken = await raftkv({}, ...take);
    isStopped = true;
    await load;
    assert.is(taken.code, 0, taken.stderr);
    assert.match(taken.stdout, /everything up to entry \d+/);
    // The number is higher than the limit of open backups per node. A failed backup must therefore be closed immediately.
    for (let i = 0; i < 5; i += 1) {
      const again = await raftkv({}, ...take);
      assert.is(again.code, 1);
      assert.match(again.stderr, /exists already/);
    }
    const nowhere = await raftkv({}, take[0] ?? '', join(folder, 'no', 'folder'), ...take.slice(2));
    assert.match(nowhere.stderr, /cannot be written: there is no folder .*no$/m);
  });
});

backups(
  'what was acknowledged before it is in the cluster that begins with it, and stays there',
  async () => {
    const data = join(folder, 'restored');
    const restored = await raftkv({}, 'restore', file, '--data', data, '--nodes', '1');
    assert.is(restored.code, 0, restored.stderr);
    const begun = await startCluster({ nodes: 1, dataDirectory: data, config: PATIENT });
    await withAsked(begun, {}, async ask => {
      for (let i = 0; i < before; i += 1) assert.is(await ask('GET', `during${i}`), 'x'.repeat(500));
      assert.is(await ask('GET', 'bits'), '\u0001');
      assert.is(await ask('LINDEX', 'list', '49'), `item49 ${EVERY_BYTE}`);
      assert.ok(Number(await ask('TTL', 'volatile')) > 9000);
      for (let i = 0; i < 20; i += 1) await ask('SET', `after${i}`, 'written');
    });
    const again = await startCluster({ nodes: 1, dataDirectory: data, config: PATIENT });
    await withAsked(again, {}, async ask => assert.is(await ask('GET', 'after19'), 'written'));
    assert.match(await failureOf(data), /not empty/);
  },
);

backups('a folder that was prepared is filled as it is', async () => {
  const prepared = join(folder, 'prepared');
  mkdirSync(prepared, { mode: 0o700 });
  // A separate disk contains this directory, too.
  mkdirSync(join(prepared, 'lost+found'));
  const { ino } = statSync(prepared);
  const link = join(folder, 'link');
  symlinkSync('prepared', link);
  await restoreBackup(file, link, 1);
  assert.equal([statSync(prepared).ino, statSync(prepared).mode & 0o777], [ino, 0o700]);
  assert.equal(readdirSync(prepared).sort(), ['cluster.json', 'lost+found', 'node-0']);
  assert.match(await failureOf(link), /is not empty \(cluster\.json\)/);
  const cluster = await startCluster({ nodes: 1, dataDirectory: link });
  await cluster.stop();
});

backups('a restore that was cut short is no cluster, and the next one clears it away', async () => {
  const data = join(folder, 'cut-short');
  for (const part of ['node-0', 'restore.unfinished/node-1'])
    mkdirSync(join(data, part), { recursive: true });
  const start = startCluster({ nodes: 2, dataDirectory: data });
  assert.match(await start.then(String, String), /cut short: run raftkv restore again/);
  await restoreBackup(file, data, 1);
  assert.equal(readdirSync(data).sort(), ['cluster.json', 'node-0']);
});

backups('the empty mark of a finished restore does not allow the next one to delete the nodes', async () => {
  const data = join(folder, 'finished');
  await restoreBackup(file, data, 1);
  mkdirSync(join(data, 'restore.unfinished'));
  rmSync(join(data, 'cluster.json'));
  assert.match(await failureOf(data), /is not empty \(node-0\)/);
  assert.ok(existsSync(join(data, 'node-0', 'meta')));
});

inLongForm(backups)(
  'a damaged backup is refused wherever the damage is, and no directory is left behind',
  async () => {
    const whole = readFileSync(file);
    const data = join(folder, 'from-damaged');
    for (let position = 0; position < whole.length; position += 1 + Math.floor(whole.length / 20)) {
      const bytes = Buffer.from(whole);
      bytes[position] = (bytes[position] ?? 0) ^ 0x10;
      writeFileSync(file, bytes);
      assert.match(await failureOf(data), /damaged|no backup|format/, `byte ${position}`);
      assert.not(existsSync(data));
    }
    const noFile = await raftkv({}, 'restore', folder, '--data', data);
    assert.match(noFile.stderr, /cannot be read: expected a file, found a folder/);
    const refused = await raftkv({}, 'restore', file, '--data', data);
    assert.is(refused.code, 1);
    assert.match(refused.stderr, /damaged|no backup|format/);
  },
);

async function failureOf(data: string): Promise<string> {
  try {
    await restoreBackup(file, data, null);
    return 'none';
  } catch (error) {
    return String(error);
  }
}

backups.run();
