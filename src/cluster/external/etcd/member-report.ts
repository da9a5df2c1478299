/**
 * Creates a node report from the status of an etcd member and from the messages seen on its links.
 *
 * @module
 */

import { NO_FIGURES } from '../../../contract/status/no-figures.ts';
import type { FollowerProgress, RaftStatus } from '../../../contract/status/status.ts';
import { problemOfAlarms } from '../../../store/engine/etcd/alarms.ts';
import type { NodeReport } from '../../control/status/node-report.ts';
import type { MemberMetrics, MemberStatus } from './member-status.ts';
import type { PeerMessage } from './peer-message.ts';

/** Facts about one member, taken from its messages. */
export class MemberSightings {
  /** Last term for which this member requested votes. */
  campaignTerm = 0;
  #vote: { readonly term: number; readonly node: number } | null = null;
  /** Index up to which the member's log is known to match, according to its replies. */
  matchIndex = 0;

  /** @returns the term of a new election that this member started, or null */
  see(to: number, { name, term, index, reject }: PeerMessage): number | null {
    if (name === 'RequestVote' && term > this.campaignTerm) {
      this.campaignTerm = term;
      return term;
    }
    if (name === 'RequestVoteReply' && !reject) this.#vote = { term, node: to };
    if (name === 'AppendEntriesReply' && !reject) this.matchIndex = Math.max(this.matchIndex, index);
    return null;
  }

  /** Node that this member voted for in the term, if its vote was seen. A candidate votes for itself. */
  voteIn(term: number, self: number): number | null {
    if (this.campaignTerm === term) return self;
    return this.#vote?.term === term ? this.#vote.node : null;
  }
}

export interface ReportParts {
  readonly node: number;
  readonly status: MemberStatus;
  /** Null if not queried yet. */
  readonly metrics: MemberMetrics | null;
  readonly syncMs: { readonly p50: number; readonly p99: number };
  readonly busy: number;
  /** Returns the node with a member id, or null if that member has not reported its id yet. */
  readonly nodeOf: (id: string) => number | null;
  readonly sightings: readonly MemberSightings[];
  readonly electionTimeoutMs: number;
  /** Status of the gateway in front of the member. */
  readonly gatewayReport: Pick<NodeReport, 'clients' | 'writes' | 'reads' | 'writeLatency' | 'gateway'>;
}

export function reportOf(parts: ReportParts): NodeReport {
  const { status, metrics, syncMs, busy, gatewayReport } = parts;
  const trouble = problemOfAlarms(status.alarms);
  return {
    raft: raftStatus(parts),
    ...(trouble === undefined ? {} : { trouble }),
    ...NO_FIGURES,
    heapBytes: metrics?.residentBytes ?? 0,
    busy,
    keys: metrics?.keys ?? 0,
    dataBytes: status.dataBytes,
    syncMsP50: syncMs.p50,
    syncMsP99: syncMs.p99,
    ...gatewayReport,
  };
}

/** etcd does not report the first index and the uncommitted part of the log. These fields contain only values that are certain. */
function raftStatus({ node, status, nodeOf, sightings, electionTimeoutMs }: ReportParts): RaftStatus {
  const { term, committed, applied, leaderId } = status;
  const leader = nodeOf(leaderId);
  const campaigns = leader === null && sightings[node]?.campaignTerm === term;
  const voters = sightings.map((_, index) => index);
  return {
    role: leader === node ? 'leader' : campaigns ? 'candidate' : 'follower',
    term,
    vote: sightings[node]?.voteIn(term, node) ?? null,
    leader,
    firstIndex: 1,
    lastIndex: committed,
    lastTerm: term,
    commit: committed,
    applied,
    snapshotIndex: 0,
    electionElapsedMs: 0,
    electionTimeoutMs,
    voters,
    learners: [],
    joint: false,
    progress: leader === node ? voters.filter(other => other !== node).map(progressOf(sightings)) : [],
    tailTerms: [],
    votesGranted: [],
  };
}

const progressOf =
  (sightings: readonly MemberSightings[]) =>
  (node: number): FollowerProgress => {
    const match = sightings[node]?.matchIndex ?? 0;
    return { node, state: 'replicate', match, next: match + 1, inflight: 0, active: true, learner: false };
  };
