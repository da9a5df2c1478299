/**
 * Compares what the nodes of this host report with each other, and finds states that Raft's rules exclude. A report is a sample, so the watch
 * can miss a violation. It reports only what no delay and no crash of a correct node explains.
 *
 * @module
 */
import type { SafetyDetail } from '../../contract/status/event-detail.ts';
import { reportedTerm } from '../../contract/status/reported-term.ts';
import type { RaftStatus } from '../../contract/status/status.ts';

interface Vote {
  readonly term: number;
  readonly candidate: number;
}

/** Beyond this number, the watch forgets the oldest leaders and findings. */
const MAX_REMEMBERED = 256;

function forgetOldest(known: Map<number, unknown> | Set<string>): void {
  if (known.size > MAX_REMEMBERED) known.delete(known.keys().next().value as never);
}

export class SafetyWatch {
  readonly #onViolation: (node: number, detail: SafetyDetail) => void;
  /** By term: its leader, with the commit index of that leader's first report. */
  readonly #leaders = new Map<number, { readonly node: number; readonly commit: number }>();
  /** By voter: the newest vote that has reached its candidate, and must therefore be durable. */
  readonly #votes = new Map<number, Vote>();
  /** The votes that nodes had given when they ended, until their next report. */
  readonly #owed = new Map<number, Vote>();
  /** The first report of the highest commit index. */
  #furthest: { readonly node: number; readonly raft: RaftStatus } | null = null;
  readonly #told = new Set<string>();

  constructor(onViolation: (node: number, detail: SafetyDetail) => void) {
    this.#onViolation = onViolation;
  }

  /** Call this when a vote has reached its candidate. */
  voted(voter: number, vote: Vote): void {
    const { term, candidate } = vote;
    const earlier = this.#votes.get(voter);
    if (earlier === undefined || earlier.term < term) this.#votes.set(voter, vote);
    else if (earlier.term === term && earlier.candidate !== candidate)
      this.#tell(voter, { code: 'two-votes', term, candidates: [earlier.candidate, candidate] });
  }

  ended(node: number): void {
    const vote = this.#votes.get(node);
    if (vote !== undefined) this.#owed.set(node, vote);
  }

  /** @param keepsVotes false if the node may have begun again with empty files */
  reported(node: number, raft: RaftStatus, keepsVotes: boolean): void {
    const owed = this.#owed.get(node);
    this.#owed.delete(node);
    if (keepsVotes && owed !== undefined && hasForgotten(raft, owed))
      this.#tell(node, { code: 'vote-forgotten', ...owed });
    if (raft.role === 'leader') this.#checkLeader(node, raft);
    this.#checkCommit(node, raft);
  }

  #checkLeader(node: number, raft: RaftStatus): void {
    const { term, commit } = raft;
    const first = this.#leaders.getOrInsert(term, { node, commit });
    forgetOldest(this.#leaders);
    if (first.node !== node) this.#tell(node, { code: 'two-leaders', term, other: first.node });
    else if (commit > first.commit && (reportedTerm(raft, commit) || term) < term)
      this.#tell(node, { code: 'old-entry-committed', term, index: commit });
    const furthest = this.#furthest;
    // A leader has every entry that was committed in an earlier term.
    if (furthest === null || furthest.raft.term >= term) return;
    const index = furthest.raft.commit;
    if (raft.lastIndex < index || differ(raft, furthest.raft, index))
      this.#tell(node, { code: 'leader-lacks-commit', term, index, other: furthest.node });
  }

  /** Logs that agree at an index also agree before it, so one index is enough. */
  #checkCommit(node: number, raft: RaftStatus): void {
    const furthest = this.#furthest;
    if (furthest === null || raft.commit > furthest.raft.commit) this.#furthest = { node, raft };
    if (furthest === null) return;
    const index = Math.min(raft.commit, furthest.raft.commit);
    if (!differ(raft, furthest.raft, index)) return;
    const [term = 0, otherTerm = 0] = [raft, furthest.raft].map(each => reportedTerm(each, index));
    this.#tell(node, { code: 'commits-differ', index, term, other: furthest.node, otherTerm });
  }

  /** Later reports repeat a violation, perhaps at another index. */
  #tell(node: number, detail: SafetyDetail): void {
    const key = `${detail.code} ${node} ${detail.term}`;
    if (this.#told.has(key)) return;
    forgetOldest(this.#told.add(key));
    this.#onViolation(node, detail);
  }
}

const hasForgotten = (raft: RaftStatus, { term, candidate }: Vote): boolean =>
  raft.term < term || (raft.term === term && raft.vote !== candidate);

function differ(one: RaftStatus, other: RaftStatus, index: number): boolean {
  const [term, otherTerm] = [reportedTerm(one, index), reportedTerm(other, index)];
  // A report has the term 0 for an entry that a snapshot has replaced.
  return term !== undefined && otherTerm !== undefined && term > 0 && otherTerm > 0 && term !== otherTerm;
}
