/**
 * Derives the members of a cluster from the files of one of its nodes: the membership in the snapshot, or at the
 * beginning of the log, plus every later membership change in the log. `cluster.json` only lists the nodes that have
 * ever lived in a directory.
 *
 * @module
 */
import { nodeIndex, nodeOf, raftIdOf } from '../../store/node/peer-id.ts';
import { Raft } from '../../store/raft/raft.ts';
import { decodeConfChange } from '../../store/raft/types/conf-change.ts';
import { RaftError } from '../../store/raft/types/errors.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { ConfState } from '../../store/raft/types/snapshot.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import type { NodeRecord } from './cluster-file.ts';

export interface StoredMembership {
  /** Term and index of the last log entry. They show how recent this membership is. */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /**
   * The committed membership, followed by the membership after each later change in the log. These changes may have
   * been committed too.
   */
  readonly configurations: readonly ConfState[];
}

const READ_BYTES = 1024 * 1024;

/** @throws StorageError if the log cannot be read */
export function storedMembership(id: RaftId, storage: NodeStorage): StoredMembership {
  const { hardState, confState } = storage.initialState();
  const commit = hardState?.commit ?? 0;
  const lastIndex = storage.lastIndex();
  const raft = new Raft(
    { id, electionTicks: 10, heartbeatTicks: 1, drawElectionTimeout: () => 10, asyncStorageWrites: true },
    storage,
  );
  let configurations: ConfState[] = [confState];
  let next = Math.max(storage.firstIndex(), (storage.snapshot()?.index ?? 0) + 1);
  while (next <= lastIndex) {
    const entries = storage.entries(next, lastIndex + 1, READ_BYTES);
    for (const entry of entries) {
      if (entry.type === 'normal') continue;
      const changed = applied(raft, entry);
      if (changed !== null) configurations = [...(entry.index <= commit ? [] : configurations), changed];
    }
    next += entries.length;
  }
  return { lastTerm: storage.term(lastIndex) ?? 0, lastIndex, configurations };
}

/** Returns null if the change was invalid and therefore had no effect. */
function applied(raft: Raft, entry: Parameters<typeof decodeConfChange>[0]): ConfState | null {
  try {
    return raft.applyConfChange(decodeConfChange(entry));
  } catch (error) {
    if (error instanceof RaftError) return null;
    throw error;
  }
}

export const isNewer = (one: StoredMembership, other: StoredMembership): boolean =>
  one.lastTerm > other.lastTerm || (one.lastTerm === other.lastTerm && one.lastIndex > other.lastIndex);

/** Groups of voters that must each have a majority. There are two groups during joint consensus. */
export const voterGroups = ({ voters, outgoing }: ConfState): readonly (readonly RaftId[])[] =>
  outgoing.length === 0 ? [voters] : [voters, outgoing];

export const majorityOf = (voters: readonly RaftId[]): number => Math.floor(voters.length / 2) + 1;

export const nodesOf = (ids: readonly RaftId[]): readonly number[] =>
  ids.map(nodeOf).toSorted((a, b) => a - b);

export const idOf = ({ node, incarnation }: NodeRecord): RaftId => raftIdOf(nodeIndex(node), incarnation);
