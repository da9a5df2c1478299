/**
 * Tests that a replica with other data is noticed everywhere: in the log, the health state, the metrics, `repair` and `backup --data`.
 *
 * @module
 */
import { cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { DataDirectory } from '../../src/cluster/data/data-directory.ts';
import { readStoredHashes, writeStoredHashes } from '../../src/cluster/data/stored-hashes.ts';
import { idOf } from '../../src/cluster/data/stored-membership.ts';
import { storedState } from '../../src/cluster/data/stored-state.ts';
import { stampTime } from '../../src/store/kv/batch/batch.ts';
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { RealDisk } from '../../src/store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../src/store/storage/node-storage.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { eventually, raftkv, startServer, workspace } from '../helpers/serve.ts';
import { appendWords } from '../store/kv/replica.ts';

const PORT = await freePorts(10);
const METRICS_PORT = PORT + 8;
const NOBODY = { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false };

const test = suite('a replica that differs');
const space = workspace(3, PORT);
test.after(() => space.remove());

const serve = () => startServer([space.config, '--data', space.data, '--metrics-port', String(METRICS_PORT)]);
const page = async (path: string): Promise<string> =>
  (await fetch(`http://127.0.0.1:${METRICS_PORT}${path}`)).text();
const nodeDirectory = (node: number): string => DataDirectory.existing(space.data).nodeDirectory(node);
let backups = 0;
const backUp = (data: string, ...flags: string[]) =>
  raftkv('backup', join(space.folder, `backup-${++backups}`), '--data', data, ...flags);

/** Appends an entry with the same term and time to the log of every node. The entry of `odd` has another value, as if that node had a bug. */
async function diverge(odd: number): Promise<void> {
  const directory = DataDirectory.existing(space.data);
  const { lastApplied, lastTerm: term, logTimeMs } = storedState(space.data).machine;
  for (const record of directory.nodes) {
    const { node, incarnation } = record;
    const storage = NodeStorage.open(new RealDisk(nodeDirectory(node)), {
      clusterId: directory.clusterId,
      node,
      incarnation,
      raftId: idOf(record),
      initialMembers: NOBODY,
    });
    assert.is(storage.lastIndex(), lastApplied);
    const builder = new BatchBuilder();
    appendWords(builder, ['set', 'k', node === odd ? 'wrong' : 'right']);
    const data = builder.finish(0, 0, 0);
    stampTime(data, logTimeMs);
    await new Promise(resolve =>
      storage.append([{ index: lastApplied + 1, term, type: 'normal', data }], null, resolve),
    );
    storage.close();
  }
}

test('backup --data compares its result with the hashes that the nodes stored when they stopped', async () => {
  const server = await serve();
  assert.is(raftkv('client', space.config, 'put', 'k', 'v').code, 0);
  await eventually('all nodes have applied the write', async () =>
    (await page('/metrics')).match(/^raftkv_store_keys\{.*\} 1$/gm)?.length === 3 ? true : undefined,
  );
  await server.end('SIGTERM');
  assert.match(backUp(space.data).stdout, /equal to the stored hash at entry \d+/);
});

test('backup --data saves nothing if its replay has another result than the nodes had, unless it is told to', async () => {
  const copy = join(space.folder, 'copy');
  cpSync(space.data, copy, { recursive: true });
  for (const node of [0, 1, 2]) {
    const path = DataDirectory.existing(copy).nodeDirectory(node);
    const hashes = readStoredHashes(path).hashes.map(({ index }) => ({ index, hash: '0123456789abcdef' }));
    await writeStoredHashes(path, { hashes, differsAt: null });
  }
  const refused = backUp(copy);
  assert.is(refused.code, 1);
  assert.match(refused.stderr, /no node .* has the hash.*--unchecked/s);
  assert.match(backUp(copy, '--unchecked').stdout, 'not compared');
  rmSync(copy, { recursive: true });
});

test('a node gives no backup of data that only its peers know to be wrong, even before their first audit', async () => {
  await diverge(0);
  const copy = join(space.folder, 'copy');
  cpSync(space.data, copy, { recursive: true });
  await using _server = await startServer([space.config, '--data', copy]);
  const file = join(space.folder, 'live');
  assert.is(raftkv('backup', file, '--port', String(PORT)).code, 1);
  assert.not.ok(existsSync(file));
  const { code, stderr } = raftkv('backup', file, '--port', String(PORT + 1));
  assert.equal([code, stderr], [0, '']);
});

test('the log, the health state and the metrics name the node, in a cluster without writes', async () => {
  const server = await serve();
  try {
    const health = await eventually('the audit', async () => {
      const { status, problems } = JSON.parse(await page('/health')) as {
        status: string;
        problems: { node: number; state: string }[];
      };
      return status === 'degraded' ? problems : undefined;
    });
    assert.equal(
      health.map(({ node, state }) => [node, state]),
      [[0, 'state-differs']],
    );
    assert.match(await page('/metrics'), /^raftkv_node_health\{node="0",state="state-differs"\} 1$/m);
    await eventually('the alarm', async () =>
      /differs on node 0$/m.test(server.output()) ? true : undefined,
    );
  } finally {
    await server.end('SIGTERM');
  }
});

test('backup --data takes the data of another node', () => {
  const { stdout, stderr } = backUp(space.data);
  assert.match(stdout, /of node [12], .*equal to the stored hash/);
  assert.match(stderr, 'the data of node 0 differs');
});

test('repair explains it, and rebuilds the node from its peers', async () => {
  assert.is(raftkv('repair', space.data, '1').code, 0);
  const explained = raftkv('repair', space.data, '0');
  assert.is(explained.code, 1);
  assert.match(explained.stdout, /node 0: differs .*--yes/s);
  assert.is(raftkv('repair', space.data, '0', '--yes').code, 0);
  const server = await serve();
  try {
    await eventually('an audit of the new member', async () =>
      readStoredHashes(nodeDirectory(0)).hashes.length > 0 ? true : undefined,
    );
    assert.match(await page('/health'), '"problems":[]');
  } finally {
    await server.end('SIGTERM');
  }
  assert.is(raftkv('repair', space.data, '0').code, 0);
});

test.run();
