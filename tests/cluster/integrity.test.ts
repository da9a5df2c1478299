/**
 * Tests that a replica with a silently wrong state is detected and named by the other replicas.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { suite } from 'uvu';
import type { Cluster, ClusterStatus } from '../../src/index.ts';
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { loadMachine } from '../../src/store/node/load-machine.ts';
import { nodeIndex, raftIdOf } from '../../src/store/node/peer-id.ts';
import { RealDisk } from '../../src/store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../src/store/storage/node-storage.ts';
import { HANG_MS, PATIENTLY } from '../helpers/hang-limit.ts';
import { putSurely, withCluster, withDirectory } from './cluster-helpers.ts';

const integrity = suite('integrity');
const VICTIM = 1;
const CHECKPOINT_ENTRIES = 256;
/** Long election timeouts, because each change of leader discards the hashes that were to be compared. */
const CALM = { electionTimeoutMinMs: 600, electionTimeoutMaxMs: 1_200 } as const;

/**
 * Gives a stopped node a snapshot with valid checksums but one wrong key. This simulates a memory error while a committed entry was
 * applied.
 */
async function makeWrong(data: string): Promise<void> {
  const { clusterId } = JSON.parse(readFileSync(join(data, 'cluster.json'), 'utf8')) as { clusterId: string };
  const raftId = raftIdOf(nodeIndex(VICTIM), 0);
  const storage = NodeStorage.open(new RealDisk(join(data, `node-${VICTIM}`)), {
    clusterId,
    node: VICTIM,
    incarnation: 0,
    raftId,
    initialMembers: { voters: [], outgoing: [], learners: [], learnersNext: [], autoLeave: false },
  });
  const machine = loadMachine(storage);
  const { hardState, confState } = storage.initialState();
  const commit = hardState?.commit ?? 0;
  let isChanged = false;
  for (const entry of storage.entries(machine.lastApplied + 1, commit + 1, 1e9)) {
    const isBatch = entry.type === 'normal' && entry.data.length > 0;
    machine.apply(entry.index, entry.term, isBatch && !isChanged ? otherBatch() : entry.data);
    isChanged ||= isBatch;
  }
  assert.ok(isChanged, 'there was nothing to falsify');
  const writer = storage.snapshotWriter({ index: machine.lastApplied, term: machine.lastTerm, confState });
  const cursor = machine.beginSnapshot();
  for (let part = cursor.next(65_536); part !== null; part = cursor.next(65_536)) writer.write(part);
  await new Promise<void>((resolve, reject) => {
    storage.commitSnapshot(writer, error => (error === null ? resolve() : reject(error)));
  });
  storage.close();
}

function otherBatch(): Uint8Array {
  const builder = new BatchBuilder();
  builder.append(commandNamed('set')?.opcode ?? 0, ['key', 'wrong']);
  return builder.finish(9, 1, 1);
}

/** Runs a writer at each running node until the status meets the condition. */
async function loadUntil(
  cluster: Cluster,
  what: string,
  isReached: (status: ClusterStatus) => boolean,
): Promise<ClusterStatus> {
  const { nodes } = await cluster.status();
  const writers = nodes.filter(({ state }) => state === 'up').map(({ node }) => node);
  let isEnough = false;
  const reached = cluster.waitFor(isReached, { what, timeoutMs: HANG_MS }).finally(() => {
    isEnough = true;
  });
  const lanes = writers.map(async node => {
    for (let i = 0; !isEnough; i++) {
      const result = await cluster.command(['SET', `key${i % 7}`, `${node} ${i}`], node).catch(() => null);
      if (result?.ok !== true) await new Promise(resolve => setTimeout(resolve, 20));
    }
  });
  await Promise.all([reached, ...lanes]);
  return reached;
}

const lastIndexOf = ({ nodes, leader }: ClusterStatus): number => nodes[leader ?? -1]?.raft?.lastIndex ?? 0;

/** Writes until the log has `count` more entries. */
async function load(cluster: Cluster, count: number): Promise<void> {
  await cluster.waitForLeader(PATIENTLY);
  const wanted = lastIndexOf(await cluster.status()) + count;
  await loadUntil(cluster, `${count} entries`, status => lastIndexOf(status) >= wanted);
}

const isAlarm = ({ kind }: { readonly kind: string }): boolean => kind === 'alarm';

integrity('equal replicas raise no alarm, through a restart and a snapshot; one that differs is named', () =>
  withDirectory(async dataDirectory => {
    await withCluster({ dataDirectory, config: { ...CALM, snapshotEntries: 300 } }, async cluster => {
      await putSurely(cluster, 'key', 'value');
      await load(cluster, CHECKPOINT_ENTRIES);
      await cluster.kill(VICTIM);
      await load(cluster, CHECKPOINT_ENTRIES / 4);
      await cluster.revive(VICTIM);
      await load(cluster, CHECKPOINT_ENTRIES);
      const { events } = await cluster.waitForConverged(PATIENTLY);
      assert.deepEqual(events.filter(isAlarm), []);
      // The snapshot must not contain everything, because the entries after it will be falsified.
      await cluster.snapshot(VICTIM);
      for (let i = 0; i < 5; i++) await putSurely(cluster, 'key', `after ${i}`);
      await cluster.waitForConverged(PATIENTLY);
    });
    await makeWrong(dataDirectory);
    await withCluster({ dataDirectory, config: CALM }, async cluster => {
      const { events } = await loadUntil(cluster, 'an alarm', status => status.events.some(isAlarm));
      const alarms = events.filter(isAlarm).map(({ text }) => text);
      assert.equal(alarms.length, 1, alarms.join('\n'));
      assert.match(alarms[0] ?? '', new RegExp(`differs on node ${VICTIM}$`));
    });
  }),
);

integrity.run();
