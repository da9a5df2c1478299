/** @module Tests when a node may be rebuilt from its peers, and what the rebuild changes. */
import * as assert from 'node:assert/strict';
import { cpSync, readdirSync } from 'node:fs';
import { suite } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { planRepair, planRepairWithReplay, rebuildNode } from '../../../src/cluster/data/repair-node.ts';
import { membership } from '../../helpers/stubs.ts';
import { record, residence } from './host-lists.ts';
import { ImitatedThread } from './imitated-thread.ts';
import { folderForEach } from './patches.ts';
import { change, damage, type NodeFiles, setting, storeHashes, writeNode } from './stopped-nodes.ts';

const test = suite('the repair of a node');
const folder = folderForEach(test);
test.before.each(() => ImitatedThread.install());

/** @param nodes the files of each founder, or null if they are damaged */
async function clusterOf(...nodes: readonly (NodeFiles | null)[]): Promise<DataDirectory> {
  const directory = DataDirectory.open(folder.path, nodes.length);
  for (const [node, files] of nodes.entries()) {
    if (files === null) damage(directory, node);
    else await writeNode(directory, node, files);
  }
  return directory;
}

const objectionTo = (node: number): string => {
  const { objection } = planRepair(folder.path, node);
  return objection === null ? 'none' : `${objection.code}: ${objection.message}`;
};

test('only a member of this directory can be repaired', () => {
  DataDirectory.open(folder.path, 3).removeNode(1);
  for (const node of [1, 3])
    assert.throws(() => planRepair(folder.path, node), { code: 'no-such-node', message: /only 0, 2$/ });
});

test('a whole node and an unused node need no repair, whatever their peers are like', async () => {
  (await clusterOf({}, null)).addNode(2);
  for (const node of [0, 2])
    assert.equal(objectionTo(node), `nothing-to-repair: node ${node} starts as it is`);
  assert.throws(() => rebuildNode(folder.path, 0), { name: 'RepairError', code: 'nothing-to-repair' });
  assert.equal(readdirSync(folder.path).length, 4);
});

test('a node with the files of another node may be rebuilt, as by a server', async () => {
  const directory = await clusterOf(null, {}, {});
  cpSync(directory.nodeDirectory(1), directory.nodeDirectory(0), { recursive: true });
  assert.equal(objectionTo(0), 'none');
});

test('a rebuild keeps the damaged files under another name, and leaves the next incarnation to the running cluster', async () => {
  const directory = await clusterOf({}, null, {});
  const { diagnosis, peers, ...plan } = planRepair(folder.path, 1);
  assert.deepEqual(plan, { voters: [0, 1, 2], quorum: 2, objection: null });
  assert.deepEqual(
    [diagnosis, ...peers].map(({ node, condition }) => `${node} ${condition}`),
    ['1 refused', '0 whole', '2 whole'],
  );
  assert.deepEqual(readdirSync(rebuildNode(folder.path, 1) ?? ''), ['meta']);
  assert.deepEqual(readdirSync(directory.nodeDirectory(1)), []);
  assert.deepEqual(DataDirectory.existing(folder.path).nodes[1], record(1, { hasStarted: true }));
});

test('a node that differs can be rebuilt, but is no whole peer', async () => {
  const directory = await clusterOf({}, {}, {});
  await storeHashes(directory, 0, {}, 7);
  assert.equal(objectionTo(0), 'none');
  damage(directory, 1);
  assert.match(objectionTo(1), /^quorum-at-risk: .* only 1 are; not whole, or not here: 0$/);
});

test('one of two voters cannot be rebuilt, although no peer is at fault', async () => {
  await clusterOf(null, {});
  assert.equal(objectionTo(0), 'quorum-at-risk: 2 other members must be whole to rebuild node 0, only 1 are');
});

test('the objection names exactly the other voters that are not whole', async () => {
  await clusterOf(null, {}, null, {}, null);
  assert.match(objectionTo(0), /3 other members .* only 2 are; not whole, or not here: 2, 4$/);
});

test('the newest log of the peers names the voters', async () => {
  await clusterOf(null, {}, { log: [change('remove', 2)], commit: 1 }, {}, null);
  const { voters, quorum, peers } = planRepair(folder.path, 0);
  assert.deepEqual([voters, quorum], [[0, 2, 3, 4], 3]);
  assert.deepEqual(
    peers.map(({ isVoter }) => isVoter),
    [false, true, true, true],
  );
});

test('in joint consensus the outgoing voters need a majority too', async () => {
  const members = membership([1, 2, 3], { outgoing: [1, 2, 4] });
  await clusterOf(null, { members }, { members });
  assert.match(objectionTo(0), /only 1 are; not whole, or not here: 3$/);
});

test('without an intact peer the voters are the recorded members of all hosts', () => {
  const residences = [
    residence(0, 'a'),
    residence(1, 'b'),
    residence(2, 'b', { isRemoved: true }),
    residence(3, 'c'),
  ];
  damage(DataDirectory.found(folder.path, { clusterId: 'c', founders: 4, host: 'a' }, residences), 0);
  const { voters, quorum, peers } = planRepair(folder.path, 0);
  assert.deepEqual([voters, quorum, peers], [[0, 1, 3], 2, []]);
  assert.match(objectionTo(0), /only 0 are; not whole, or not here: 1, 3$/);
});

test('the log of a damaged node is not replayed', async () => {
  await clusterOf(null);
  const plan = planRepairWithReplay(folder.path, 0);
  assert.throws(() => ImitatedThread.latest, /no thread/);
  assert.deepEqual(await plan, planRepair(folder.path, 0));
});

test('a replay of the node that succeeds changes nothing in the plan', async () => {
  await clusterOf(null, {});
  const plan = planRepairWithReplay(folder.path, 1);
  ImitatedThread.latest.emit('message', {});
  assert.deepEqual(await plan, planRepair(folder.path, 1));
  assert.equal(ImitatedThread.latest.task[1]?.node, 1);
});

test('an entry that crashes the node forbids a rebuild, and the advice is to skip it', async () => {
  await clusterOf({ log: [setting('a'), setting('b')] });
  const plan = planRepairWithReplay(folder.path, 0);
  ImitatedThread.latest.crash(new Error('bug'), { index: 2 });
  const { diagnosis, objection, voters } = await plan;
  const { node, condition, code, message, explanation } = diagnosis;
  assert.deepEqual(
    [node, condition, code, explanation?.rebuildHelps],
    [0, 'refused', 'entry-crashes', false],
  );
  assert.match(message, /^entry 2 cannot be applied: bug/);
  assert.match(explanation?.advice ?? '', /--data .*raftkv-\S+ --skip-entry 2$/);
  assert.deepEqual([objection?.code, voters], ['no-rebuild', [0]]);
});

test('a failure of the replay that no entry has caused is passed on', async () => {
  await clusterOf({});
  const plan = planRepairWithReplay(folder.path, 0);
  ImitatedThread.latest.crash(new Error('bug'));
  await assert.rejects(plan, { message: 'bug' });
});

test.run();
