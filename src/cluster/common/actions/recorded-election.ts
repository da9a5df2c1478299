/**
 * The record of an election that has run at full speed, or of a part of a lesson. It contains only what the nodes have reported, and the
 * messages that the router has seen.
 *
 * @module
 */

import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { LogStatus } from '../../../store/node/trace/log-status.ts';
import type { RefusalReason } from '../../../store/raft/types/decision.ts';
import type { Role } from '../../../store/raft/types/ready.ts';
import { type Decided, type Fact, type FollowedMessage, isRepair, type LossCause } from '../reasons/fact.ts';

export interface RecordedMessage extends FollowedMessage {
  readonly cause?: LossCause;
}

/** `election` ends with the next winner. `fault` also has repairs of logs. `lesson` also has learners, and goes on until it is replaced. */
export type RecordingKind = 'election' | 'fault' | 'lesson';

export interface NodeRole {
  readonly node: number;
  readonly role: Role;
  readonly term: number;
  readonly isUp: boolean;
  readonly isLearner: boolean;
  /** The log begins after this entry. */
  readonly compacted: number;
}

/** The cluster just before a node has reported a step, with the log that came with the report. `links` has only the links with a fault. */
export type StatusExcerpt = Pick<ClusterStatus, 'atMs' | 'nodes' | 'links' | 'calls'>;

/** Gives a node the log that it has reported. */
export function withLog(excerpt: StatusExcerpt, node: number, log: LogStatus): StatusExcerpt {
  const own = excerpt.nodes[node];
  if (own?.raft == null) return excerpt;
  const { firstIndex, lastIndex, lastTerm, commit, applied, tailTerms, olderTerms = [] } = log;
  const raft = { ...own.raft, firstIndex, lastIndex, lastTerm, commit, applied, tailTerms, olderTerms };
  const { lag: _lag, ...withoutLag } = own;
  return {
    ...excerpt,
    nodes: excerpt.nodes.with(node, { ...(lastIndex === own.raft.lastIndex ? own : withoutLag), raft }),
  };
}

/** One request for votes or pre-votes to all voters. */
export interface Ballot {
  /** One request for each voter. If the candidate has repeated a request, a copy that has arrived counts. */
  readonly requests: readonly RecordedMessage[];
  /** At most one answer of each voter, in the order of their arrival. */
  readonly answers: readonly RecordedMessage[];
  readonly refusals: readonly { readonly voter: number; readonly reason: RefusalReason<number> }[];
  /** The votes that the candidate has counted, in their order. Empty if the candidate reports none. */
  readonly votes: readonly number[];
  /** The role of each voter when it answered. */
  readonly voters: readonly NodeRole[];
}

/** One attempt of a node to become the leader of a term. */
export interface Campaign {
  readonly candidate: number;
  readonly term: number;
  readonly preVote: Ballot;
  readonly vote: Ballot;
  /** The leaders that have stepped down during the round: because of the candidate's term, or for a reason of their own. */
  readonly deposed: readonly Decided<'stepped-down'>[];
  readonly hasWon: boolean;
  /** Set if the record has ended before the round, which the candidate may still win. */
  readonly isRunning?: true;
  /** The cluster when the last vote for the winner arrived. */
  readonly atWin?: StatusExcerpt | undefined;
  /** The first message of the winner to each node. Empty if the candidate has not won. */
  readonly announcements: readonly RecordedMessage[];
  readonly followers: readonly number[];
}

/** The campaigns of all candidates of one term, or one campaign that has not passed the pre-vote. */
export type Round = readonly Campaign[];

export type Episode = {
  /** The cluster before the episode. Absent in the traces of 0.15.0. */
  readonly before?: StatusExcerpt | undefined;
} /** `nodes` are the roles before the round. A failed round also stands for the `otherFailures` since the previous winner. */ & (
  | {
      readonly kind: 'round';
      readonly nodes: readonly NodeRole[];
      /** The number of voters before the round; null: no node has reported its members. */
      readonly voters: number | null;
      readonly campaigns: Round;
      readonly otherFailures: number;
    }
  /** Something outside a round, such as a step in the repair of a log. `nodes` are the roles afterwards. */
  | { readonly kind: 'moment'; readonly nodes: readonly NodeRole[]; readonly fact: Fact }
);

export interface RecordedElection {
  /** Increases with each recording. */
  readonly id: number;
  readonly voters: number;
  readonly quorum: number;
  /** In the order of time. */
  readonly episodes: readonly Episode[];
  /** Whether a majority follows a leader now. That may still be the old one. */
  readonly hasLeader: boolean;
  /** Whether nothing more will be recorded. */
  readonly isOver: boolean;
  /** Set if the nodes run another program. All roles then come from its messages. */
  readonly isInferred?: true;
}

export const isWon = (episode: Episode): boolean =>
  episode.kind === 'round' && episode.campaigns.some(({ hasWon }) => hasWon);

export const isFailed = (episode: Episode): boolean => episode.kind === 'round' && !isWon(episode);

export const isRepairStep = (episode: Episode): boolean =>
  episode.kind === 'moment' && isRepair(episode.fact);

export const hasArrived = ({ fate }: FollowedMessage): boolean => fate === 'arrived';
