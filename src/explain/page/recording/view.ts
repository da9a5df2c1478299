/**
 * Describes the state at one moment in the terms of the Raft paper.
 *
 * @module
 */
import {
  cellOf,
  endsOf,
  type Field,
  isLink,
  type LinkFault,
  type PageRole,
  QUORUM,
  type Recording,
  ROLES,
} from './page-recording.ts';

export interface NodeView {
  readonly node: number;
  readonly role: PageRole;
  readonly term: number;
  /** The node that received this node's vote in the current term; null: none. */
  readonly vote: number | null;
  /** The votes or pre-votes that a candidate has counted, with its own. 0 or absent: unknown. */
  readonly voteCount?: number;
  /** The number of voters, as far as the node knows. */
  readonly voterCount?: number;
  /** A snapshot covers the entries before this one. */
  readonly first: number;
  readonly last: number;
  /** Where the log ended before the node deleted entries at this moment. */
  readonly deletedTo?: number | undefined;
  readonly commit: number;
  /** Remaining sixths of the election timeout; null: unknown, or no timeout. */
  readonly timer: number | null;
  /** The terms in the log, as alternating first index and term. */
  readonly shape: readonly number[];
}

export interface LinkView {
  readonly from: number;
  readonly to: number;
  readonly fault: LinkFault;
}

export interface View {
  readonly atMs: number;
  /** The nodes that exist at this moment. */
  readonly nodes: readonly NodeView[];
  /** Number of nodes in the whole recording. */
  readonly places: number;
  readonly links: readonly LinkView[];
  readonly quorum: number;
  /** The leader with the highest term; null if there is none. */
  readonly leader: NodeView | null;
  readonly commit: number;
}

export const isUp = ({ role }: NodeView): boolean => !['removed', 'down', 'faulty'].includes(role);

/** Returns the label of a candidate's votes; empty if they are unknown. The total is that of the sentence about its majority. */
export const votesText = (role: PageRole, count: number, voters: number): string =>
  count === 0 ? '' : `${count} of ${voters} ${role === 'candidate' ? 'votes' : 'pre-votes'}`;

export function viewOf(recording: Recording, table: ReadonlyMap<number, number>, atMs: number): View {
  const read = (node: number, field: Field): number => table.get(cellOf(node, field)) ?? 0;
  const nodes = Array.from({ length: recording.nodes }, (_, node): NodeView => {
    const vote = read(node, 'vote');
    const timer = read(node, 'timer');
    return {
      node,
      role: ROLES[read(node, 'activity')] ?? 'removed',
      term: read(node, 'term'),
      vote: vote === 0 ? null : vote - 1,
      voteCount: read(node, 'votes'),
      voterCount: read(node, 'voters'),
      first: read(node, 'first'),
      last: read(node, 'last'),
      commit: read(node, 'commit'),
      timer: timer === 0 ? null : timer - 1,
      shape: recording.shapes[read(node, 'shape') - 1] ?? [],
    };
  }).filter(({ role }) => role !== 'removed');
  const links: LinkView[] = [];
  for (const [cell, value] of table) {
    const fault = recording.faults[value - 1];
    if (isLink(cell) && fault !== undefined) links.push({ ...endsOf(cell), fault });
  }
  const leaders = nodes.filter(({ role }) => role === 'leader');
  const leader = leaders.reduce<NodeView | null>(
    (best, node) => (best === null || node.term > best.term ? node : best),
    null,
  );
  const commit = Math.max(0, ...nodes.map(node => node.commit));
  return { atMs, nodes, places: recording.nodes, links, quorum: table.get(QUORUM) ?? 0, leader, commit };
}
