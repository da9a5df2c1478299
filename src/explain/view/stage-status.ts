/**
 * The status of a cluster at one stage of a recorded election. The stage knows the roles, terms and votes. Its excerpt has the logs and the
 * faults.
 *
 * @module
 */

import {
  hasArrived,
  type NodeRole,
  type StatusExcerpt,
} from '../../cluster/common/actions/recorded-election.ts';
import { PERFECT_LINK } from '../../contract/link-faults.ts';
import type { ClusterStatus, LinkCounters, LinkStatus, NodeStatus } from '../../contract/status/status.ts';
import type { RaftStatus } from '../../store/node/status/driver-status.ts';
import type { ElectionStage } from './election-stages.ts';

const NO_COUNTERS: LinkCounters = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

/** Returns the nodes whose votes or pre-votes a candidate has counted. */
function votesAt({ parts, travelling, arrived }: ElectionStage, node: number): readonly number[] {
  const part = parts.get(node);
  if (part === undefined || !('votes' in part) || part.kind === 'leader') return [];
  const counted = [...arrived, ...travelling].filter(({ to, purpose }) => to === node && purpose === 'yes');
  const agreeing = [...parts].filter(
    ([, other]) => other.kind !== 'refused' && 'candidate' in other && other.candidate === node,
  );
  const voters = new Set([
    node,
    ...counted.filter(hasArrived).map(({ from }) => from),
    ...agreeing.map(([voter]) => voter),
  ]);
  return [...voters].slice(0, part.votes);
}

function voteAt({ parts }: ElectionStage, { node, role, term }: NodeRole, raft: RaftStatus): number | null {
  const part = parts.get(node);
  if (role === 'candidate' || role === 'leader') return node;
  if (part?.kind === 'voted') return part.candidate;
  return term === raft.term ? raft.vote : null;
}

function raftAt(stage: ElectionStage, standing: NodeRole, reported: RaftStatus): RaftStatus {
  const { node, role, term, isLearner } = standing;
  const winner = [...stage.nodes.values()].find(other => other.role === 'leader' && other.term === term);
  const { lacksVote: _lacksVote, ...log } = reported;
  const isSame = role === reported.role && term === reported.term;
  return {
    ...log,
    role,
    term,
    vote: voteAt(stage, standing, reported),
    leader:
      isSame && winner === undefined
        ? reported.leader
        : role === 'follower' || role === 'leader'
          ? (winner?.node ?? null)
          : null,
    votesGranted: votesAt(stage, node),
    ...(isLearner && { lacksVote: true }),
    ...(!isSame && { electionElapsedMs: 0, progress: [] }),
  };
}

function nodeAt(stage: ElectionStage, status: NodeStatus): NodeStatus {
  const standing = stage.nodes.get(status.node);
  if (standing?.isUp !== true) return status;
  const { role, term } = standing;
  return {
    ...status,
    ...(status.raft !== null && { raft: raftAt(stage, standing, status.raft) }),
    ...(status.inferred !== undefined && role !== 'pre-candidate' && { inferred: { role, term } }),
  };
}

/** Returns the leader that a majority follows. */
function leaderAt({ nodes: standings, quorum }: ElectionStage, nodes: readonly NodeStatus[]): number | null {
  const running = [...standings.values()].filter(({ node }) => nodes[node]?.state === 'up');
  const hasMajority = ({ term }: NodeRole): boolean =>
    running.filter(other => other.term === term && !other.role.endsWith('candidate')).length >= quorum;
  return running.find(one => one.role === 'leader' && hasMajority(one))?.node ?? null;
}

function linksAt(near: ClusterStatus, { nodes, links }: StatusExcerpt): readonly LinkStatus[] {
  // An older trace lacks the newer faults.
  const faulty = new Map(
    links.map(link => [`${link.from} ${link.to}`, { ...link, faults: { ...PERFECT_LINK, ...link.faults } }]),
  );
  const countersOf = (from: number, to: number): LinkCounters =>
    (nodes.length === near.nodes.length ? near.links[from * nodes.length + to]?.counters : null) ??
    NO_COUNTERS;
  return nodes.flatMap(({ node: from }) =>
    nodes.map(
      ({ node: to }) =>
        faulty.get(`${from} ${to}`) ?? { from, to, faults: PERFECT_LINK, counters: countersOf(from, to) },
    ),
  );
}

/** @param near a status from about that time. It gives the figures that the record lacks, such as the throughput */
export function statusAtStage(near: ClusterStatus, stage: ElectionStage): ClusterStatus {
  const excerpt = stage.excerpt ?? near;
  const nodes = excerpt.nodes.map(node => nodeAt(stage, node));
  const members = nodes.filter(({ state }) => state !== 'removed');
  return {
    ...near,
    ...excerpt,
    ...(near.speed !== undefined && { speed: 1 }),
    nodes,
    links: linksAt(near, excerpt),
    leader: leaderAt(stage, nodes),
    quorum: stage.quorum,
    term: Math.max(0, ...members.map(({ raft, inferred }) => (raft ?? inferred)?.term ?? 0)),
    commit: Math.max(0, ...members.map(({ raft }) => raft?.commit ?? 0)),
  };
}
