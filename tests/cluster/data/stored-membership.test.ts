/** @module Tests which members a cluster has according to the files of one node. */
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import {
  idOf,
  isNewer,
  majorityOf,
  nodesOf,
  type StoredMembership,
  storedMembership,
  voterGroups,
} from '../../../src/cluster/data/stored-membership.ts';
import { openReadOnly } from '../../../src/cluster/data/stored-state.ts';
import { Raft } from '../../../src/store/raft/raft.ts';
import { id, membership } from '../../helpers/stubs.ts';
import { record } from './host-lists.ts';
import { failCalls, folderForEach } from './patches.ts';
import { change, type NodeFiles, setting, snapshotAfter, writeNode } from './stopped-nodes.ts';

const test = suite('stored membership');
const folder = folderForEach(test);

/** The first voter is member 1. */
async function membershipOf(files: NodeFiles): Promise<StoredMembership> {
  const directory = DataDirectory.open(folder.path, 1);
  await writeNode(directory, 0, files);
  const storage = openReadOnly(directory, record(0));
  try {
    return storedMembership(id(1), storage);
  } finally {
    storage.close();
  }
}

const votersIn = ({ configurations }: StoredMembership) => configurations.map(({ voters }) => voters.join());

test('an empty log has the first members', async () => {
  assert.deepEqual(await membershipOf({}), { lastTerm: 0, lastIndex: 0, configurations: [membership([1])] });
});

test('a committed change replaces the members, and each later change adds a possible membership', async () => {
  const log = [
    change('add-voter', 2),
    change('add-voter', 3),
    change('add-voter', 4),
    setting('a'),
    change('remove', 2),
  ];
  const stored = await membershipOf({ log, term: 3, commit: 2 });
  assert.deepEqual(votersIn(stored), ['1,2,3', '1,2,3,4', '1,3,4']);
  assert.deepEqual([stored.lastTerm, stored.lastIndex], [3, 5]);
});

test('the changes up to the snapshot are not applied again, and the one after it is', async () => {
  const snapshot = { ...snapshotAfter([setting('a'), setting('a')]), members: membership([1, 5]) };
  const log = [change('add-voter', 2), change('add-voter', 3), change('add-voter', 4)];
  assert.deepEqual(votersIn(await membershipOf({ log, snapshot })), ['1,5', '1,4,5']);
});

test('an invalid change has no effect', async () => {
  const log = [change('remove', 1), change('add-voter', 2)];
  assert.deepEqual(votersIn(await membershipOf({ log })), ['1', '1,2']);
});

test('a bug is not taken for an invalid change', async () => {
  failCalls(Raft.prototype, 'applyConfChange', new TypeError('bug'));
  await assert.rejects(membershipOf({ log: [change('add-voter', 2)] }), TypeError);
});

test('a log is newer by its last term, and in the same term by its length', () => {
  const at = (lastTerm: number, lastIndex: number) => ({ lastTerm, lastIndex, configurations: [] });
  const others = [at(1, 9), at(2, 4), at(2, 5), at(2, 6), at(3, 1)];
  assert.deepEqual(
    others.map(other => isNewer(at(2, 5), other)),
    [true, true, false, false, false],
  );
});

test('joint consensus has two groups of voters, and learners are in none', () => {
  assert.deepEqual(voterGroups(membership([1, 2], { learners: [3] })), [[1, 2]]);
  assert.deepEqual(voterGroups(membership([1, 2], { outgoing: [3] })), [[1, 2], [3]]);
});

test('a majority is more than half', () => {
  const majorities = [1, 2, 3, 4, 5].map(length => majorityOf(Array.from({ length }, (_, at) => id(at + 1))));
  assert.deepEqual(majorities, [1, 2, 2, 3, 3]);
});

test('members are named by their nodes in ascending order, whatever their incarnations', () => {
  const ids = [record(10), record(0, { incarnation: 1 }), record(2)].map(idOf);
  assert.deepEqual(ids, [11, 257, 3]);
  assert.deepEqual(nodesOf(ids), [0, 2, 10]);
});

test.run();
