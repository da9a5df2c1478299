/** Tests that a node with a full disk or deleted files says so everywhere, serves reads, and can be backed up. */
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, mkdtempSync, renameSync, rmSync, truncateSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { connect, plain } from '../../src/base/client/index.ts';
import { statusText } from '../../src/cluster/chaos/status-text.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { loadBackup } from '../../src/ops/backup/load-backup.ts';
import { type MetricsServer, startMetricsServer } from '../../src/ops/metrics/metrics-server.ts';
import { StateMachine } from '../../src/store/kv/state-machine.ts';
import { segmentName } from '../../src/store/storage/segment-header.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { casesOf, inLongForm } from '../helpers/long-form.ts';
import { eventually, RAFTKV } from '../helpers/serve.ts';

const test = suite('health');
let folder: string;
let cluster: Cluster;
let metrics: MetricsServer;
let log: string[];

test.before.each(() => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-test-'));
  log = [];
});
test.after.each(async () => {
  await metrics.close();
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

async function start(nodes: number): Promise<void> {
  const config = { electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 2_000 };
  cluster = await startCluster({
    nodes,
    dataDirectory: join(folder, 'data'),
    config,
    onNotice: text => log.push(text),
  });
  metrics = await startMetricsServer({ host: '127.0.0.1', port: 0, status: () => cluster.status() });
}

const portOf = async (node: number): Promise<number> => (await cluster.status()).nodes[node]?.port ?? 0;
const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${metrics.port}${path}`);

/** Repeats a command until its reply or error matches. */
const until = (node: number, words: readonly string[], wanted: RegExp): Promise<string> =>
  eventually(`${words.join(' ')}: ${wanted}`, async () => {
    const client = await connect({ host: '127.0.0.1', port: await portOf(node), timeoutMs: 10_000 });
    const outcome = await client.execute(words).finally(() => client.close());
    const text = outcome.kind === 'ok' ? String(plain(outcome.reply)) : outcome.error.message;
    return wanted.test(text) ? text : undefined;
  });

async function isShownEverywhere(node: number, state: string, httpStatus: number): Promise<void> {
  const status = await cluster.waitFor(
    ({ nodes, leader }) => leader !== null && nodes[node]?.health?.state === state,
    { timeoutMs: HANG_MS },
  );
  const line = `node ${node}: health ${state}`;
  assert.match(statusText(status), line);
  await eventually('the log', async () => log.find(text => text.startsWith(line)));
  const health = await eventually('/health', async () => {
    const response = await get('/health');
    const text = await response.text();
    return response.status === httpStatus ? text : undefined;
  });
  assert.match(health, `{"node":${node},"state":"${state}","cause":"the `);
  assert.match(await (await get('/metrics')).text(), `raftkv_node_health{node="${node}",state="${state}"} 1`);
  assert.match(await until(node, ['INFO'], /aof_last_write_status:err/), `raft_health_state:${state}`);
}

/** Returns the value of `k` in a backup that is requested from this node. */
async function backedUp(node: number): Promise<unknown> {
  const file = join(folder, 'backup');
  await promisify(execFile)(process.execPath, [
    RAFTKV,
    'backup',
    file,
    '--connect',
    `127.0.0.1:${await portOf(node)}`,
  ]);
  return new StateMachine(loadBackup(file).state).readWords(['GET', 'k']);
}

test('a follower with a full disk says so, and its reads and backups have the writes that it lacks', async () => {
  await start(3);
  const leader = await cluster.waitForLeader(PATIENTLY);
  const full = (leader + 1) % 3;
  await until(full, ['SET', 'k', 'old'], /OK/);
  await until(leader, ['CHAOS', `disk ${full} full`], /./);
  await until(leader, ['SET', 'k', 'new'], /OK/);
  await isShownEverywhere(full, 'disk-full', 200);
  assert.is(await until(full, ['GET', 'k'], /^(old|new)$/), 'new');
  assert.match(await until(full, ['RAFT', 'BACKUP', 'BEGIN'], /lacks|"id"/), 'lacks recent writes');
  assert.is(await backedUp(full), 'new');
  await until(leader, ['CHAOS', `disk ${full} ok`], /./);
  await until(full, ['SET', 'k', 'again'], /OK/);
  await eventually('the log', async () => log.find(text => text === `node ${full}: health ok`));
});

test('a cluster whose disk is full is not healthy, and is backed up from memory', async () => {
  await start(1);
  await until(0, ['MSET', 'k', 'kept', 'chunks', 'x'.repeat(600_000)], /OK/);
  await until(0, ['CHAOS', 'disk 0 full'], /./);
  await until(0, ['SET', 'other', 'x'], /READONLY/);
  await isShownEverywhere(0, 'disk-full', 503);
  assert.is(await backedUp(0), 'kept');
});

test('without cluster.json a node rejects writes, and a start changes nothing', async () => {
  await start(1);
  await until(0, ['SET', 'k', 'kept'], /OK/);
  const [file, aside] = [join(folder, 'data', 'cluster.json'), join(folder, 'aside.json')];
  renameSync(file, aside);
  await until(0, ['SET', 'other', 'x'], /READONLY the data files/);
  await cluster.stop();
  const options = { nodes: 1, dataDirectory: join(folder, 'data') };
  const refusal = await startCluster(options).then(
    started => started.stop(),
    (error: Error) => error.message,
  );
  assert.match(String(refusal), /has the data of node-0, but no cluster\.json/);
  assert.not(existsSync(file));
  renameSync(aside, file);
  cluster = await startCluster(options);
  await until(0, ['GET', 'k'], /kept/);
});

inLongForm(test)(
  'a node whose directory is gone rejects writes until it is back, and can be backed up',
  async () => {
    await start(1);
    await until(0, ['SET', 'k', 'kept'], /OK/);
    await until(0, ['SAVE'], /OK/);
    renameSync(join(folder, 'data'), join(folder, 'moved'));
    await until(0, ['SET', 'other', 'x'], /READONLY the data files/);
    await isShownEverywhere(0, 'data-missing', 503);
    assert.is(await backedUp(0), 'kept');
    renameSync(join(folder, 'moved'), join(folder, 'data'));
    await until(0, ['SET', 'other', 'y'], /OK/);
    rmSync(join(folder, 'data', 'node-0', 'meta'));
    await until(0, ['SET', 'other', 'z'], /READONLY the data files/);
    await cluster.kill(0);
    rmSync(join(folder, 'data', 'node-0'), { recursive: true });
    await cluster.revive(0).catch(() => undefined);
    await cluster.waitFor(
      ({ nodes }) => nodes[0]?.health?.cause.includes('files of this node are gone') === true,
      { timeoutMs: HANG_MS },
    );
  },
);

const HARM: Readonly<Record<string, (file: string) => void>> = {
  truncated: file => truncateSync(file, 100),
  'replaced by a copy': file => {
    copyFileSync(file, `${file}.copy`);
    renameSync(`${file}.copy`, file);
  },
};
for (const [what, harm] of casesOf(Object.entries(HARM), 1)) {
  test(`a node whose log is ${what} rejects writes, and can be backed up`, async () => {
    await start(1);
    await until(0, ['SET', 'k', 'kept'], /OK/);
    harm(join(folder, 'data', 'node-0', segmentName(1)));
    // A large write makes the file longer than it was.
    await until(0, ['SET', 'other', 'x'.repeat(400_000)], /READONLY the data files/);
    await isShownEverywhere(0, 'data-missing', 503);
    assert.is(await backedUp(0), 'kept');
  });
}

test.run();
