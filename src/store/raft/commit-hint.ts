/**
 * Learns a commit index from a peer that need not be the leader.
 *
 * A membership change takes effect when it is applied, so two nodes with the same entry can disagree about who votes. If the node with the
 * longer log takes itself for a learner, it never campaigns, and rejects the candidate that needs its vote. Only the commit index ends that.
 *
 * @module
 */
import { becomeFollower } from './roles.ts';
import type { RaftState } from './state.ts';
import { NONE } from './types/ids.ts';

/** A node in `term` knows that the entry with this `index` and `logTerm` is committed. */
export interface CommittedEntry {
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
}

/** A log that has a committed entry also has all entries before it (paper 5.3, Log Matching). So a late or repeated hint is harmless. */
export function learnCommit(state: RaftState, { term, index, logTerm }: CommittedEntry): void {
  const { log } = state;
  if (state.role === 'leader' || index <= log.committed || !log.matches(index, logTerm)) return;
  // A leader of an earlier term than the sender's may lack the entry. A campaign must not go on with other voters than it began with.
  if (term > state.term || state.role !== 'follower') becomeFollower(state, Math.max(term, state.term), NONE);
  log.commitTo(index);
}
