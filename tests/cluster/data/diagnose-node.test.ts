/** @module Tests what the examination of a stopped node reports about its files. */
import * as assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import {
  type ExaminedNode,
  examineNode,
  examineWithHashes,
} from '../../../src/cluster/data/diagnose-node.ts';
import { explain } from '../../../src/store/storage/explain.ts';
import { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import { membership } from '../../helpers/stubs.ts';
import { record } from './host-lists.ts';
import { failCalls, folderForEach } from './patches.ts';
import {
  countOpenStorages,
  damage,
  setting,
  snapshotAfter,
  storeHashes,
  writeNode,
} from './stopped-nodes.ts';

const test = suite('the diagnosis of a node');
const folder = folderForEach(test);
const STARTED = record(1, { hasStarted: true });
const NO_PROBLEM = { node: 1, code: null, explanation: null, repairs: [] };

let directory: DataDirectory;
test.before.each(() => {
  directory = DataDirectory.open(folder.path, 2);
});

/** Checks a node that cannot start from its files. Returns its message and the meaning of its problem. */
function assertProblem(examined: ExaminedNode, condition: string, code: string | null): string {
  const { message, explanation, ...facts } = examined.diagnosis;
  assert.deepEqual(facts, { node: 1, condition, code, repairs: [] });
  assert.deepEqual([examined.membership, explanation?.rebuildHelps], [null, true]);
  return `${message}: ${explanation?.meaning}`;
}

test('a node without files is unused before its first start, and missing after it', () => {
  for (const prepare of [() => undefined, () => rmSync(directory.nodeDirectory(1), { recursive: true })]) {
    prepare();
    assert.deepEqual(examineNode(directory, record(1)), {
      diagnosis: { ...NO_PROBLEM, condition: 'unused', message: 'it has no data yet' },
      membership: null,
    });
    assert.match(
      assertProblem(examineNode(directory, STARTED), 'missing', null),
      /is empty or gone: Everything/,
    );
  }
});

test('a node with intact files is whole, even if its start is not recorded yet', async () => {
  await writeNode(directory, 1, { log: [setting('a')], term: 2 });
  const open = countOpenStorages();
  for (const examine of [examineNode, examineWithHashes]) {
    assert.deepEqual(examine(directory, record(1)), {
      diagnosis: { ...NO_PROBLEM, condition: 'whole', message: 'all files are in order' },
      membership: { lastTerm: 2, lastIndex: 1, configurations: [membership([1, 2])] },
      start: { id: 2, epoch: 2, skipped: [], lastIndex: 1, lastTerm: 2 },
    });
  }
  assert.equal(open.count, 0);
});

test('the repairs of the next start are listed, but not made', async () => {
  await writeNode(directory, 1);
  const unfinished = join(directory.nodeDirectory(1), 'snapshot.tmp');
  writeFileSync(unfinished, '');
  const { condition, repairs } = examineNode(directory, STARTED).diagnosis;
  assert.deepEqual([condition, repairs], ['whole', ['an unfinished file was removed']]);
  assert.ok(existsSync(unfinished));
});

test('a node whose first start was interrupted knows no members', () => {
  writeFileSync(join(directory.nodeDirectory(1), 'meta.tmp'), '');
  assert.deepEqual(examineNode(directory, record(1)).membership?.configurations, [membership([])]);
});

test('damaged files are refused with the explanation of the storage', () => {
  damage(directory, 1);
  const examined = examineNode(directory, STARTED);
  assertProblem(examined, 'refused', 'meta-damaged');
  assert.deepEqual(examined.diagnosis.explanation, explain('meta-damaged'));
});

test('an intact snapshot whose content cannot be read is refused', async () => {
  const log = [setting('a')];
  const { index, data } = snapshotAfter(log);
  await writeNode(directory, 1, { log, snapshot: { index, data: data.subarray(0, -1) } });
  const open = countOpenStorages();
  const problem = assertProblem(examineNode(directory, STARTED), 'refused', 'snapshot-corrupt');
  assert.match(problem, /its content cannot be read/);
  assert.equal(open.count, 0);
});

test('a folder that cannot be listed is a problem of the disk, not an empty folder', () => {
  rmSync(directory.nodeDirectory(1), { recursive: true });
  writeFileSync(directory.nodeDirectory(1), '');
  const problem = assertProblem(examineNode(directory, record(1)), 'refused', 'access-denied');
  assert.match(problem, /The operating system could not read/);
});

test('a bug is no diagnosis', () => {
  damage(directory, 1);
  failCalls(NodeStorage, 'open', new TypeError('bug'));
  assert.throws(() => examineNode(directory, STARTED), TypeError);
});

test('a whole node with other hashes differs, but damage comes first', async () => {
  await writeNode(directory, 1);
  await storeHashes(directory, 1, {}, 7);
  const examined = examineWithHashes(directory, STARTED);
  assert.deepEqual(examined.membership?.configurations, [membership([1, 2])]);
  assert.match(
    assertProblem({ ...examined, membership: null }, 'differs', 'state-differs'),
    /at entry 7: The files/,
  );
  damage(directory, 1);
  assertProblem(examineWithHashes(directory, STARTED), 'refused', 'meta-damaged');
});

test.run();
