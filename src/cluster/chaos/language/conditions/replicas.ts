/**
 * The conditions that compare the replicas.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../../../contract/status/status.ts';
import { lastInheritedIndex } from '../../../control/status/conditions.ts';
import { NotLogged } from '../execution/resolve-nodes.ts';
import type { ConditionRow } from './condition-row.ts';
import { type Observation, undecided } from './observation.ts';
import { leaderSeen } from './roles.ts';

/** Holds if all nodes that are up follow the same leader and have applied every committed entry, with equal state hashes. */
const converged = (status: ClusterStatus): Observation => {
  const up = status.nodes.filter(node => node.state === 'up');
  if (status.leader === null) return { holds: false, seen: leaderSeen(status) };
  const commit = Math.max(...up.map(node => node.raft?.commit ?? 0));
  const inherited = lastInheritedIndex(status);
  if (commit < inherited)
    return {
      holds: false,
      seen: `commit ${commit}; the new leader has not yet committed entry ${inherited}`,
    };
  const behind = up.filter(node => {
    const { raft } = node;
    return raft === null || raft.applied !== commit || raft.leader !== status.leader;
  });
  if (behind.length === 0) {
    const unhashed = up.find(({ hashedIndex }) => hashedIndex !== commit);
    if (unhashed === undefined) return hashesEqual(up);
    const { node, hashedIndex } = unhashed;
    return { holds: false, seen: `the state of node ${node} is hashed up to index ${hashedIndex}` };
  }
  const seen = behind.map(
    ({ node, raft }) => `node ${node} applied ${raft?.applied ?? 0}, leader ${raft?.leader ?? '-'}`,
  );
  return { holds: false, seen: `commit ${commit}; ${seen.join('; ')}` };
};

/** Nodes that applied the same entries must have equal state hashes. Nodes at different log positions are not compared. */
const hashesEqual = (up: readonly NodeStatus[]): Observation => {
  const byIndex = new Map<number, NodeStatus[]>();
  for (const node of up) {
    byIndex.set(node.hashedIndex, [...(byIndex.get(node.hashedIndex) ?? []), node]);
  }
  for (const [index, nodes] of byIndex) {
    const hashes = new Set(nodes.map(node => node.stateHash));
    if (hashes.size > 1) {
      const seen = nodes.map(node => `node ${node.node} has ${node.stateHash}`).join(', ');
      return { holds: false, seen: `at index ${index}: ${seen}` };
    }
  }
  const compared = [...byIndex.values()].some(nodes => nodes.length > 1);
  if (!compared && up.length > 1) return undecided('no two nodes applied equally far');
  return { holds: true, seen: 'state hashes are equal' };
};

export const CONVERGED: ConditionRow<{ readonly kind: 'converged' }> = {
  kinds: ['converged'],
  forms: ['converged'],
  manual: {
    '`converged`':
      'All running nodes follow one leader, have applied all committed entries, and have the same state. After a write, add `within`. Under load, `for` allows a lag of 1 s; `within` and `wait until` allow any lag.',
  },
  reads: 'cluster',
  parse: reader => (reader.keyword('converged') ? { kind: 'converged' } : null),
  print: () => 'converged',
  check(_, { control }) {
    const status = control.status();
    if (status.leaderSource !== undefined) throw new NotLogged('the applied entries');
    return converged(status);
  },
};

export const HASHES: ConditionRow<{ readonly kind: 'hashes-equal' }> = {
  kinds: ['hashes-equal'],
  forms: ['state hashes equal'],
  manual: {
    '`state hashes equal`': 'Nodes that have applied the same entries have the same state.',
  },
  reads: 'cluster',
  parse(reader) {
    if (!reader.keyword('state')) return null;
    reader.expectKeyword('hashes');
    reader.expectKeyword('equal');
    return { kind: 'hashes-equal' };
  },
  print: () => 'state hashes equal',
  check(_, { control }) {
    const members = control.status().nodes.filter(({ state }) => state !== 'removed');
    const up = members.filter(({ state }) => state === 'up');
    // A hash comparison proves nothing unless at least two nodes are up.
    return up.length < Math.min(2, members.length)
      ? undecided(`${up.length} of ${members.length} nodes are up`)
      : hashesEqual(up);
  },
};
