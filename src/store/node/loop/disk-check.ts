/**
 * Ends a node whose disk contradicts the log or the leader. This needs no other host.
 *
 * @module
 */
import type { AppendEntries, Heartbeat } from '../../raft/types/message.ts';
import { isUnknownEpoch } from '../../storage/epochs.ts';
import { NodeError } from '../node-error.ts';
import type { NodeParts } from './node-parts.ts';

type Parts = Pick<NodeParts, 'raft' | 'machine' | 'storage'>;

/** @throws NodeError `disk-outdated` if the applied state has a batch from a start of this node that its disk does not know */
export function checkOwnStarts({ raft, machine, storage }: Parts): void {
  if (!storage.mayRevert || !isUnknownEpoch(storage.recovery, machine.epochOf(raft.id))) return;
  throw new NodeError(
    'disk-outdated',
    'its files are out of date: the log has a start of this node, which the files lack',
  );
}

/** A heartbeat commits only entries that the follower has acknowledged. @throws NodeError `disk-outdated` */
export function checkHeartbeat({ raft, storage }: Parts, { term, commit }: Heartbeat): void {
  if (!storage.mayRevert || term < raft.term || commit <= raft.lastIndex) return;
  throw new NodeError(
    'disk-outdated',
    `its files are out of date: it has acknowledged entry ${commit}, but its log ends at entry ${raft.lastIndex}`,
  );
}

/**
 * A leader has all committed entries, unless a node has voted for it after an undetected loss. This node may then have the only copy of
 * acknowledged writes, so it must not be rebuilt. If it went on, it would never catch up, and would flood the leader with replies.
 * @throws NodeError `history-differs`
 */
export function checkHistory({ raft, storage }: Parts, message: AppendEntries): void {
  const { prevLogIndex, prevLogTerm, entries } = message;
  if (message.term < raft.term || prevLogIndex > raft.commitIndex) return;
  const index = Math.min(raft.commitIndex, prevLogIndex + entries.length);
  const term = index === prevLogIndex ? prevLogTerm : (entries[index - prevLogIndex - 1]?.term ?? 0);
  const own = raft.termAt(index);
  // A compacted entry has no later term than the last committed one.
  if (own === undefined ? term <= (raft.termAt(raft.commitIndex) ?? term) : term === own) return;
  throw new NodeError(
    'history-differs',
    storage.mayRevert
      ? `the leader lacks the committed entry ${index}, so another disk has lost data. ` +
          'This node may have the only copy of acknowledged writes: save them with raftkv backup --data'
      : `the leader's log contradicts the committed entry ${index} of this node`,
  );
}
