/**
 * Creates and fills the directory of one node for measurements.
 *
 * @module
 */
import { BatchBuilder } from '../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../src/store/kv/commands/all-commands.ts';
import { nodeIndex, raftIdOf } from '../../src/store/node/peer-id.ts';
import { NONE } from '../../src/store/raft/types/ids.ts';
import { RealDisk } from '../../src/store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../src/store/storage/node-storage.ts';
import type { StoreDone } from '../../src/store/storage/segment-writer.ts';

export const SELF = raftIdOf(nodeIndex(0), 0);
export const MEMBERS = { voters: [SELF], outgoing: [], learners: [], learnersNext: [], autoLeave: false };
export const TERM = 1;

export const openNode = (path: string, clusterId = 'bench'): NodeStorage =>
  NodeStorage.open(new RealDisk(path), {
    clusterId,
    node: 0,
    incarnation: 0,
    raftId: SELF,
    initialMembers: MEMBERS,
  });

const SET = commandNamed('set')?.opcode ?? 0;

/** Encodes a batch with one command, SET key value, like a gateway. */
export function setBatch(builder: BatchBuilder, key: string, value: string, sequence: number): Uint8Array {
  builder.append(SET, [key, value]);
  return builder.finish(1, 1, sequence);
}

/** Writes a log of `count` committed entries. Each entry sets one of `keys` keys to 100 bytes. */
export async function fillLog(path: string, count: number, keys: number, clusterId?: string): Promise<void> {
  const storage = openNode(path, clusterId);
  const builder = new BatchBuilder();
  const value = 'x'.repeat(100);
  const step = 1_000;
  for (let first = 1; first <= count; first += step) {
    const entries = Array.from({ length: Math.min(step, count - first + 1) }, (_, i) => {
      const index = first + i;
      return {
        index,
        term: TERM,
        type: 'normal' as const,
        data: setBatch(builder, `key${index % keys}`, value, index),
      };
    });
    const commit = first + entries.length - 1;
    await settled(done => storage.append(entries, { term: TERM, vote: NONE, commit }, done));
  }
  storage.close();
}

export function settled(start: (done: StoreDone) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    start(error => (error === null ? resolve() : reject(error)));
  });
}
