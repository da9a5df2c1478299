/**
 * The state of each host, derived from its link and from the leader's view of its nodes.
 *
 * @module
 */
import type { ClusterStatus, HostStatus, NodeStatus } from '../../../contract/status/status.ts';
import { canServe, hasVote } from './can-serve.ts';
import { membersOf } from './votes.ts';

/**
 * - `added`: the host is in the list, but none of its nodes has joined.
 * - `learner`: a node of the host receives the data, and does not vote yet.
 * - `voter`: the nodes of the host vote.
 * - `empty`: all nodes of the host are removed.
 */
export type HostRole = 'added' | 'learner' | 'voter' | 'empty';

export function roleOfHost(status: ClusterStatus, { nodes }: HostStatus): HostRole {
  if (nodes.length === 0) return 'empty';
  const { voters, learners, promoting = [] } = membersOf(status);
  if (nodes.some(node => learners.includes(node) || promoting.includes(node))) return 'learner';
  return nodes.some(node => voters.includes(node)) ? 'voter' : 'added';
}

/** Whether the node's host is no longer in the list. Such a node only keeps its place in the matrix, until a new host takes its number. */
export const hasLeftWithHost = ({ hosts }: ClusterStatus, { host, state }: NodeStatus): boolean =>
  state === 'removed' && hosts?.every(({ name }) => name !== host) === true;

export const unreachableNameText = (host: string): string =>
  `host ${host} runs, but no other host can reach it at that name, to which clients are sent: ` +
  'open its link port, give the machine its address back, or run raftkv readdress';

export interface HostRow extends HostStatus {
  readonly role: HostRole;
  readonly isLeader: boolean;
  /** Whether a node of the host can serve, as for `ready` and `/health`. */
  readonly canServe: boolean;
  /** Why it cannot. Empty if it can. */
  readonly problem: string;
  /** The nodes of the host that vote, and those of them that can serve. */
  readonly voters: number;
  readonly servingVoters: number;
}

export function hostRows(status: ClusterStatus): readonly HostRow[] {
  const members = status.nodes.filter(({ state }) => state !== 'removed');
  const onlyHost = { name: members[0]?.host ?? '', nodes: members.map(({ node }) => node), isReached: true };
  const group = membersOf(status);
  return (status.hosts ?? [onlyHost]).map(host => {
    const own = members.filter(({ node }) => host.nodes.includes(node));
    const serving = own.filter(node => canServe(status, node));
    return {
      ...host,
      role: roleOfHost(status, host),
      isLeader: host.nodes.some(node => node === status.leader),
      canServe: serving.length > 0,
      problem: serving.length > 0 ? '' : problemOf(status, host, own[0]),
      voters: host.nodes.filter(node => group.voters.includes(node)).length,
      servingVoters: serving.filter(node => hasVote(group, node)).length,
    };
  });
}

function problemOf(
  { leader }: ClusterStatus,
  { isReached }: HostStatus,
  first: NodeStatus | undefined,
): string {
  if (!isReached) return 'not reached';
  if (first === undefined) return 'no nodes';
  const { node, state, lastError, health, phase = 'serving' } = first;
  if (state !== 'up') return `node ${node} is ${state}${lastError === null ? '' : ` (${lastError})`}`;
  if (health?.state === 'stalled') return `node ${node} is stalled`;
  if (phase !== 'serving')
    return phase === 'differs' ? `node ${node} has wrong data` : `node ${node} is ${phase}`;
  return leader === null ? 'no leader' : `node ${node} is cut off from the leader`;
}
