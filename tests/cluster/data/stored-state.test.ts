/** @module Tests whose files give the state of a stopped cluster, and what a skipped entry does to it. */
import * as assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { APPLYING } from '../../../src/cluster/data/log-replay.ts';
import { entryLines, storedEntry } from '../../../src/cluster/data/stored-entry.ts';
import { storedState } from '../../../src/cluster/data/stored-state.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { encodePart } from '../../../src/store/kv/batch/batch-parts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { WAIT_OPCODES } from '../../../src/store/kv/commands/log-commands.ts';
import { NONE } from '../../../src/store/raft/types/ids.ts';
import { RealDisk } from '../../../src/store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import { id, membership } from '../../helpers/stubs.ts';
import { appendWords } from '../../store/kv/replica.ts';

function batchOf(sequence: number, ...words: readonly string[]): Uint8Array {
  const builder = new BatchBuilder();
  appendWords(builder, words);
  return builder.finish(1, 1, sequence);
}

const LARGE = batchOf(3, 'set', 'large', 'x'.repeat(300));
/** The third batch has two parts, and the fourth stands between them. */
const LOG = [
  batchOf(1, 'append', 'text', 'a'),
  batchOf(2, 'append', 'text', 'b'),
  encodePart(LARGE, 0, 200),
  batchOf(4, 'append', 'text', 'c'),
  encodePart(LARGE, 200, 200),
];

const path = mkdtempSync(join(tmpdir(), 'raftkv-stored-'));
test.after(() => rmSync(path, { recursive: true, force: true }));

/** Node 0 has two entries of the log, node 1 all five, and node 2 has lost its files. Node 3 is no voter. */
test.before(async () => {
  const directory = DataDirectory.open(path, 3);
  directory.addNode(3);
  for (const [node, length] of [
    [0, 2],
    [1, 5],
    [3, 1],
  ] as const) {
    const { clusterId } = directory;
    const identity = {
      clusterId,
      node,
      incarnation: 0,
      raftId: id(node + 1),
      initialMembers: membership([1, 2, 3]),
    };
    const storage = NodeStorage.open(new RealDisk(directory.nodeDirectory(node)), identity);
    const entries = LOG.slice(0, length).map((data, at) => ({
      index: at + 1,
      term: 1,
      type: 'normal' as const,
      data,
    }));
    await new Promise(done => storage.append(entries, { term: 1, vote: NONE, commit: 1 }, done));
    storage.close();
  }
  for (const node of [0, 1, 2, 3]) directory.markStarted(node);
});

test('the state has every entry of the newest log, and says how many voters are intact', () => {
  const applying = new Float64Array(APPLYING.length);
  const { machine, node, commit, voters, wholeVoters, checkedIndex } = storedState(path, { applying });
  assert.deepEqual([machine.readWords(['get', 'text']), machine.keyCount], ['abc', 2]);
  assert.deepEqual(
    { node, commit, voters, wholeVoters, checkedIndex },
    { node: 1, commit: 1, voters: 3, wholeVoters: 2, checkedIndex: null },
  );
  assert.deepEqual(
    [applying[APPLYING.node], applying[APPLYING.index], applying[APPLYING.largest]],
    [1, 0, 5],
  );
});

test('a named node gives its own state, or the reason why it has none', () => {
  assert.equal(storedState(path, { node: 0 }).machine.readWords(['get', 'text']), 'ab');
  assert.throws(() => storedState(path, { node: 2 }), {
    code: 'nothing-stored',
    message: /node 2: .* is empty or gone/,
  });
});

test('a skipped entry has no effect, and must be in the log', () => {
  const { machine } = storedState(path, { skip: [1, 5] });
  assert.deepEqual([machine.readWords(['get', 'text']), machine.keyCount], ['bc', 1]);
  for (const index of [0, 6])
    assert.throws(() => storedState(path, { skip: [index] }), { code: 'no-such-entry' });
});

test('an entry shows its commands, and the last part of a large batch those of the whole batch', () => {
  assert.deepEqual(entryLines(storedEntry(path, 1, 4)), ['APPEND text c']);
  assert.deepEqual(storedEntry(path, 1, 5).commands, [['set', 'large', 'x'.repeat(300)]]);
  assert.match(entryLines(storedEntry(path, 1, 3)).join(), /a part of a large batch/);
  assert.deepEqual(storedEntry(path, 9, 1), { index: 1, commands: null });
});

test('the elements that a node has not delivered at its stop are back in their list', async () => {
  const stopped = join(path, 'stopped');
  const directory = DataDirectory.open(stopped, 1);
  const storage = NodeStorage.open(new RealDisk(directory.nodeDirectory(0)), {
    clusterId: directory.clusterId,
    node: 0,
    incarnation: 0,
    raftId: id(1),
    initialMembers: membership([1]),
  });
  const batch = new BatchBuilder();
  appendWords(batch, ['rpush', 'jobs', 'a', 'b', 'c']);
  const pop = ['1', '0', String(commandNamed('blpop')?.opcode), 'jobs', '0'];
  for (const wait of ['1', '2']) batch.append(WAIT_OPCODES.wait, ['0', '', wait, ...pop]);
  const entry = { index: 1, term: 1, type: 'normal' as const, data: batch.finish(1, 1, 1) };
  await new Promise(done => storage.append([entry], { term: 1, vote: NONE, commit: 0 }, done));
  storage.undelivered.write({ epoch: 1, waits: [2] });
  storage.close();
  directory.markStarted(0);
  assert.deepEqual(storedState(stopped).machine.readWords(['lrange', 'jobs', '0', '-1']), ['b', 'c']);
});

test.run();
