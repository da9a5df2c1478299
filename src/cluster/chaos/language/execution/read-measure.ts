/**
 * Reads a number such as `commit of 2` from the status.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../../../contract/status/status.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { Measured, NODE_MEASURES } from '../measure.ts';
import type { ExecutionContext } from './execution-context.ts';
import { resolvePick } from './resolve-nodes.ts';

export interface Reading {
  readonly value: number;
  /** False if no node has reported the number. */
  readonly isKnown: boolean;
  readonly seen: string;
}

export const statusOf = (node: number, status: ClusterStatus): NodeStatus => {
  const found = status.nodes.find(candidate => candidate.node === node);
  if (found === undefined) throw new ControlError('bad-node', `there is no node ${node}`);
  return found;
};

type Read = (node: NodeStatus, cluster: ClusterStatus) => number | undefined;

const OF_NODE: Readonly<Record<(typeof NODE_MEASURES)[number], Read>> = {
  term: ({ raft, inferred }) => (raft ?? inferred)?.term,
  commit: ({ raft }) => raft?.commit,
  applied: ({ raft }) => raft?.applied,
  last: ({ raft }) => raft?.lastIndex,
  snapshot: ({ raft }) => raft?.snapshotIndex,
  keys: ({ raft, keys }) => (raft === null ? undefined : keys),
  lag: ({ raft, state }, { commit }) =>
    raft === null || state === 'removed' ? undefined : Math.max(0, commit - raft.applied),
};

/** Without a node, the highest value of all nodes counts. */
function numberIn(
  measure: Measured['measure'],
  node: number | null,
  status: ClusterStatus,
  { electionsBefore }: ExecutionContext,
): number | undefined {
  if (measure === 'up') return status.nodes.filter(({ state }) => state === 'up').length;
  if (measure === 'elections')
    return status.elections === undefined ? undefined : status.elections - electionsBefore;
  if (node !== null) return OF_NODE[measure](statusOf(node, status), status);
  const values = status.nodes.flatMap(each => OF_NODE[measure](each, status) ?? []);
  if (values.length === 0) return undefined;
  return measure === 'term' || measure === 'commit' ? status[measure] : Math.max(...values);
}

export function readMeasure({ measure, node: pick }: Measured, context: ExecutionContext): Reading {
  const node = pick === null ? null : resolvePick(pick, context);
  const value = numberIn(measure, node, context.control.status(), context);
  const name = node === null ? measure : `${measure} of ${node}`;
  return value === undefined
    ? { value: 0, isKnown: false, seen: `${name} was never reported` }
    : { value, isKnown: true, seen: `${name} is ${value}` };
}
