/** @module Writes the files that stopped nodes leave in a data directory. */
import * as assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DataDirectory } from '../../../src/cluster/data/data-directory.ts';
import { writeStoredHashes } from '../../../src/cluster/data/stored-hashes.ts';
import { idOf } from '../../../src/cluster/data/stored-membership.ts';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { StateMachine } from '../../../src/store/kv/state-machine.ts';
import { type ConfChangeKind, encodeConfChange } from '../../../src/store/raft/types/conf-change.ts';
import type { Entry } from '../../../src/store/raft/types/entry.ts';
import { NONE } from '../../../src/store/raft/types/ids.ts';
import type { ConfState } from '../../../src/store/raft/types/snapshot.ts';
import { RealDisk } from '../../../src/store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../../src/store/storage/node-storage.ts';
import type { Undelivered } from '../../../src/store/storage/undelivered-file.ts';
import { id, membership } from '../../helpers/stubs.ts';
import { patch } from './patches.ts';

/** A batch, or the content of another kind of entry. */
export type Logged = Uint8Array | Pick<Entry, 'type' | 'data'>;

export interface NodeFiles {
  readonly log?: readonly Logged[];
  readonly term?: number;
  readonly commit?: number;
  /** Default: the founders are the voters. */
  readonly members?: ConfState;
  readonly snapshot?: { readonly index: number; readonly data: Uint8Array; readonly members?: ConfState };
  readonly undelivered?: Undelivered;
}

/** A batch that sets a key. Its sequence is 0, so it is never a duplicate. */
export function setting(key: string, value = 'v'): Uint8Array {
  const builder = new BatchBuilder();
  builder.append(commandNamed('set')?.opcode ?? 0, [key, value]);
  return builder.finish(1, 1, 0);
}

export const change = (kind: ConfChangeKind, ...ids: readonly number[]): Logged => ({
  type: 'conf-change-v2',
  data: encodeConfChange({ transition: 'auto', operations: ids.map(each => ({ kind, id: id(each) })) }),
});

export function machineAfter(log: readonly Uint8Array[]): StateMachine {
  const machine = new StateMachine();
  for (const [at, data] of log.entries()) machine.apply(at + 1, 1, data);
  return machine;
}

export function snapshotAfter(log: readonly Uint8Array[]): { index: number; data: Uint8Array } {
  const cursor = machineAfter(log).beginSnapshot();
  const parts: Uint8Array[] = [];
  for (let part = cursor.next(4096); part !== null; part = cursor.next(4096)) parts.push(part);
  return { index: log.length, data: Buffer.concat(parts) };
}

export async function writeNode(
  directory: DataDirectory,
  node: number,
  files: NodeFiles = {},
): Promise<void> {
  const founders = membership(Array.from({ length: directory.founders }, (_, at) => at + 1));
  const { log = [], term = 1, commit = 0, members = founders, snapshot, undelivered } = files;
  const record = directory.nodes.find(each => each.node === node);
  assert.ok(record);
  const storage = NodeStorage.open(new RealDisk(directory.nodeDirectory(node)), {
    clusterId: directory.clusterId,
    node,
    incarnation: record.incarnation,
    raftId: idOf(record),
    initialMembers: members,
    preallocateBytes: 0,
  });
  const entries = log.map(
    (each, at): Entry => ({
      index: at + 1,
      term,
      ...(each instanceof Uint8Array ? { type: 'normal' as const, data: each } : each),
    }),
  );
  if (entries.length > 0)
    assert.equal(
      await new Promise(done => storage.append(entries, { term, vote: NONE, commit }, done)),
      null,
    );
  if (snapshot !== undefined) {
    const writer = storage.snapshotWriter({
      index: snapshot.index,
      term,
      confState: snapshot.members ?? members,
    });
    writer.write(snapshot.data);
    assert.equal(await new Promise(done => storage.commitSnapshot(writer, done)), null);
  }
  if (undelivered !== undefined) storage.undelivered.write(undelivered);
  storage.close();
  directory.markStarted(node);
}

export const damage = (directory: DataDirectory, node: number): void =>
  writeFileSync(join(directory.nodeDirectory(node), 'meta'), 'damaged');

/** @param hashes the hash at each index */
export const storeHashes = (
  directory: DataDirectory,
  node: number,
  hashes: Readonly<Record<number, string>>,
  differsAt: number | null = null,
): Promise<void> =>
  writeStoredHashes(directory.nodeDirectory(node), {
    hashes: Object.entries(hashes).map(([index, hash]) => ({ index: Number(index), hash })),
    differsAt,
  });

/** Counts the storages that are opened from now on and not closed. */
export function countOpenStorages(): { readonly count: number } {
  const open = { count: 0 };
  const original = NodeStorage.open.bind(NodeStorage);
  patch(NodeStorage, 'open', (...args: Parameters<typeof original>) => {
    const storage = original(...args);
    open.count++;
    const close = storage.close.bind(storage);
    storage.close = () => {
      open.count--;
      close();
    };
    return storage;
  });
  return open;
}
