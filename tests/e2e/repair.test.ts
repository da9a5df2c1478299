/** Tests the inspection of data directories, and the repair of damaged nodes from the other nodes. */
import { cpSync, existsSync, lchownSync, lstatSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { inspectData, problemsOf } from '../../src/cluster/data/inspect-data.ts';
import { planRepair } from '../../src/cluster/data/repair-node.ts';
import { type Cluster, startCluster } from '../../src/index.ts';
import { getSurely, putSurely } from '../cluster/cluster-helpers.ts';
import { haveEqualStates } from '../equal-states.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { raftkv, workspace } from '../helpers/serve.ts';

const PORT = await freePorts(10);
const NODES = 3;
const repairs = suite('inspect and repair');

const place = workspace(NODES, PORT);
const { data } = place;

repairs.after(() => place.remove());

async function withCluster(use: (cluster: Cluster) => Promise<void>): Promise<void> {
  await using cluster = await startCluster({ nodes: NODES, dataDirectory: data });
  await use(cluster);
}

/** Changes one byte in the records of the first log segment. */
function damage(node: number): string {
  const folder = join(data, `node-${node}`);
  const name = readdirSync(folder).find(file => file.startsWith('wal-')) ?? '';
  const bytes = readFileSync(join(folder, name));
  bytes[300] = (bytes[300] ?? 0) ^ 0x55;
  writeFileSync(join(folder, name), bytes);
  return name;
}

repairs('a damaged node is explained, and is rebuilt from its peers when asked', async () => {
  await withCluster(async cluster => {
    for (let i = 0; i < 20; i += 1) await putSurely(cluster, `key${i}`, `value${i}`);
  });
  const healthy = raftkv('inspect', data);
  assert.is(healthy.code, 0, healthy.stdout + healthy.stderr);
  assert.match(healthy.stdout, /node-1: incarnation 0, 1 starts/);
  assert.match(healthy.stdout, /hard state: term \d+, vote .*, commit \d+/);
  assert.is(planRepair(data, 1).objection?.code, 'nothing-to-repair');

  const segment = damage(1);
  const broken = raftkv('inspect', data, '--json');
  assert.is(broken.code, 1);
  assert.match(
    JSON.parse(broken.stdout).problems[0],
    new RegExp(`node-1: log-damaged: ${segment} at offset`),
  );
  const explained = raftkv('repair', data, '1');
  assert.is(explained.code, 1);
  assert.match(explained.stdout, /node 1: refused \(log-damaged\).*offset/);
  assert.match(explained.stdout, /2 of the voters 0, 1, 2 must be intact/);
  assert.match(explained.stdout, /again with --yes/);

  const repaired = raftkv('repair', data, '1', '--yes');
  assert.is(repaired.code, 0, repaired.stderr);
  assert.match(repaired.stdout, /rejoin as a new member/);
  await withCluster(async cluster => {
    await cluster.waitFor(
      ({ nodes, leader }) => haveEqualStates(nodes) && nodes[leader ?? 0]?.raft?.voters.length === NODES,
      { what: 'the rebuilt node to hold everything', timeoutMs: HANG_MS },
    );
    assert.match(raftkv('repair', data, '1', '--yes').stderr, /in use by process/);
    assert.is(await getSurely(cluster, 'key19', 1), 'value19');
  });
  assert.is(inspectData(data).nodes[1]?.report?.meta?.incarnation, 1);
  assert.equal(problemsOf(inspectData(data)), []);
});

repairs('a cluster with a data directory refuses to corrupt or lose a disk, and its node keeps running', () =>
  withCluster(async cluster => {
    for (const line of ['disk 0 corrupt', 'disk 0 lose'])
      assert.match((await cluster.execute(line)).text, /this cluster has a data directory/);
    const [first] = (await cluster.status()).nodes;
    assert.equal([first?.state, first?.restarts], ['up', 0]);
  }),
);

inLongForm(repairs)(
  'an older copy of a node is explained, and an older cluster.json reuses no incarnation',
  async () => {
    const [folder, copy, clusterFile] = [
      join(data, 'node-2'),
      join(place.folder, 'copy'),
      join(data, 'cluster.json'),
    ];
    const incarnation = (): number | undefined => inspectData(data).nodes[2]?.report?.meta?.incarnation;
    const runUntilRebuilt = (): Promise<void> =>
      withCluster(async cluster =>
        assert.is((await cluster.execute('expect node 2 is voter within 30s')).kind, 'done'),
      );
    const older = readFileSync(clusterFile);
    cpSync(folder, copy, { recursive: true });
    await runUntilRebuilt();
    cpSync(copy, folder, { recursive: true });
    assert.is(planRepair(data, 2).diagnosis.code, 'disk-outdated');
    await runUntilRebuilt();
    assert.is(incarnation(), 1);
    writeFileSync(clusterFile, older);
    await runUntilRebuilt();
    assert.is(incarnation(), 2);
  },
);

(process.getuid?.() === 0 ? repairs : repairs.skip)(
  'a repair and a server under root leave all data to its owner',
  async () => {
    const paths = (): string[] => ['', ...readdirSync(data, { recursive: true, encoding: 'utf8' })];
    const ofRoot = (): string[] => paths().filter(path => lstatSync(join(data, path)).uid === 0);
    for (const path of paths()) lchownSync(join(data, path), 4321, 4321);
    writeFileSync(join(data, 'notes'), '');
    damage(0);
    assert.is(raftkv('repair', data, '0', '--yes').code, 0);
    assert.equal(ofRoot(), ['notes']);
    await withCluster(async cluster => void (await cluster.execute('expect node 0 is voter within 30s')));
    assert.equal(ofRoot(), ['notes']);
  },
);

repairs('a repair that could lose acknowledged data is refused', () => {
  damage(0);
  damage(2);
  const refused = raftkv('repair', data, '0', '--yes');
  assert.is(refused.code, 1);
  assert.match(refused.stderr, /2 other members must be whole.*only 1 are; not whole, or not here: 2/);
  assert.match(refused.stdout, /Put the current files back, or restore a backup/);
  assert.ok(existsSync(join(data, 'node-0', 'meta')));
  assert.throws(() => planRepair(data, 7), /no member 7/);
});

repairs.run();
