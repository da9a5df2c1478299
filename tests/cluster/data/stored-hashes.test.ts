/** @module Tests the file with the hashes of a node, and which nodes differ according to these files. */
import * as assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import {
  hashEvidence,
  readStoredHashes,
  writeStoredHashes,
} from '../../../src/cluster/data/stored-hashes.ts';
import { HashKeeper } from '../../../src/cluster/node-worker/hash-keeper.ts';
import { THIS_COMPUTER } from '../../../src/cluster/node-worker/this-computer.ts';
import { CopyMark } from '../../../src/store/storage/copy-mark.ts';
import { RealDisk } from '../../../src/store/storage/disk/real-disk.ts';
import { needsPosix } from '../../helpers/needs-posix.ts';
import { withLeader } from '../../store/node/script/script.ts';
import { corrupt, lagBehindSnapshot } from '../../store/node/script/steps.ts';
import { folderForEach } from './patches.ts';
import { storeHashes } from './stopped-nodes.ts';

const test = suite('stored hashes');
const folder = folderForEach(test);
const STORED = { hashes: [{ index: 5, hash: 'aa' }], differsAt: 5, isOutvoted: true } as const;
const NOTHING = { hashes: [], differsAt: null };
const file = (): string => join(folder.path, 'state-hashes');

function evidenceOf(directory: DataDirectory) {
  const { expected, different } = hashEvidence(directory);
  return { expected: Object.fromEntries(expected), different: Object.fromEntries(different) };
}

test('hashes are read as they were written, and a missing or changed file has none', async () => {
  assert.deepEqual(readStoredHashes(folder.path), NOTHING);
  await writeStoredHashes(folder.path, STORED);
  assert.deepEqual([readStoredHashes(folder.path), readdirSync(folder.path)], [STORED, ['state-hashes']]);
  writeFileSync(file(), readFileSync(file(), 'utf8').replace('aa', 'ab'));
  assert.deepEqual(readStoredHashes(folder.path), NOTHING);
});

test('a failed write keeps the old hashes, and is no error', async () => {
  await writeStoredHashes(folder.path, STORED);
  mkdirSync(`${file()}.new`);
  await writeStoredHashes(folder.path, NOTHING);
  assert.deepEqual(readStoredHashes(folder.path), STORED);
});

needsPosix(test, 'it needs the file modes of POSIX')('only the owner can read the hashes', async () => {
  await writeStoredHashes(folder.path, STORED);
  assert.equal(statSync(file()).mode & 0o777, 0o600);
});

test('a node differs from its first hash that most nodes do not share, and does not count against the others then', async () => {
  const directory = DataDirectory.open(folder.path, 4);
  for (const node of [0, 1]) await storeHashes(directory, node, { 1: 'a', 2: 'b', 3: 'c' });
  await storeHashes(directory, 2, { 1: 'a', 2: 'x', 3: 'y', 4: 'z' });
  assert.deepEqual(evidenceOf(directory), { expected: { 1: 'a', 2: 'b', 3: 'c' }, different: { 2: 2 } });
});

test('in a tie all nodes differ', async () => {
  const directory = DataDirectory.open(folder.path, 2);
  await storeHashes(directory, 0, { 1: 'a' });
  await storeHashes(directory, 1, { 1: 'b' });
  assert.deepEqual(evidenceOf(directory), { expected: {}, different: { 0: 1, 1: 1 } });
});

test('a node that knows that it differs has no vote, and neither has a removed node', async () => {
  const directory = DataDirectory.open(folder.path, 3);
  await storeHashes(directory, 0, { 1: 'a' });
  await storeHashes(directory, 1, { 1: 'x' }, 7);
  await storeHashes(directory, 2, { 1: 'x' });
  directory.removeNode(2);
  assert.deepEqual(evidenceOf(directory), { expected: { 1: 'a' }, different: { 1: 7 } });
});

test('a copy decides no tie against a node that has stopped', async () => {
  const { script, a, b, c } = withLeader({ limits: { logTailEntries: 1, auditTicks: 100_000 } });
  corrupt(script, b);
  const absence = script.isolate(c);
  lagBehindSnapshot(script, c);
  script.ended(a.control({ kind: 'audit' }));
  absence.end();
  script.isolate(b);
  script.until(() => c.status.keys === a.status.keys);
  script.ended(a.control({ kind: 'audit' }));
  const directory = DataDirectory.open(folder.path, 3);
  const marks = [a, b, c].map(({ node }) => new CopyMark(new RealDisk(directory.nodeDirectory(node))));
  for (const { node, driver, storage } of [a, b, c]) {
    if (storage.copyMark.isSet) marks[node]?.set();
    const keeper = new HashKeeper(THIS_COMPUTER.hashFile(directory.nodeDirectory(node)), () => true);
    keeper.note(driver.audited, driver.comparison);
    await keeper.written();
  }
  assert.deepEqual([...hashEvidence(directory).different.keys()], [0, 1, 2]);
  marks[c.node]?.clear();
  assert.deepEqual([...hashEvidence(directory).different.keys()], [b.node]);
});

test.run();
