/**
 * The numbers of the status, such as `commit of 2`, and the condition that compares them.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../../../contract/status/status.ts';
import type { ArgumentReader } from '../argument-reader.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';
import { resolvePick, statusOf } from '../execution/resolve-nodes.ts';
import { compare, type Operator } from '../operator.ts';
import { type NodePick, printPick, readPick } from '../selector.ts';
import type { ConditionRow } from './condition-row.ts';
import { type Reading, undecided, unknown } from './observation.ts';
import { numberOf, type Operand, printOperand, readMirrored, readOperand, readOperator } from './operand.ts';

/** `last` is the index of the last log entry. `lag` counts the committed entries that a node has not applied. */
export const NODE_MEASURES = ['term', 'commit', 'applied', 'last', 'snapshot', 'keys', 'lag'] as const;
/** `up` is the number of nodes that are up. `elections` counts those that were won since the script began. */
export const MEASURES = [...NODE_MEASURES, 'up', 'elections'] as const;

export interface Measured {
  readonly measure: (typeof MEASURES)[number];
  /** The node to measure. Null: the whole cluster. */
  readonly node: NodePick | null;
}

/** Returns null if the next word is no measure. */
export function readMeasured(reader: ArgumentReader): Measured | null {
  const measure = MEASURES.find(word => reader.keyword(word));
  if (measure === undefined) return null;
  const hasNode = NODE_MEASURES.some(word => word === measure) && reader.keyword('of');
  return { measure, node: hasNode ? readPick(reader) : null };
}

export const printMeasured = ({ measure, node }: Measured): string =>
  node === null ? measure : `${measure} of ${printPick(node)}`;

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
    ? unknown(`${name} was never reported`)
    : { value, isKnown: true, seen: `${name} is ${value}` };
}

export interface Comparison extends Measured {
  readonly kind: 'compare';
  readonly operator: Operator;
  readonly operand: Operand | Measured;
}

const isMeasured = (operand: Comparison['operand']): operand is Measured =>
  typeof operand === 'object' && 'measure' in operand;

export const COMPARISON: ConditionRow<Comparison> = {
  kinds: ['compare'],
  forms: [
    ...MEASURES.map(measure => `${measure} OPERATOR N`),
    ...NODE_MEASURES.map(measure => `${measure} of NODE OPERATOR N`),
  ],
  manual: {
    '`term > $before`, `commit of 2 >= 10`':
      'The Raft term or the commit index passes the comparison. `of 2` takes the number of node 2; otherwise the highest of all nodes counts. A dead or paused node counts with the number that it last reported.',
    '`applied`, `last`, `snapshot`, `keys`':
      'These are compared like `commit`. They are the index of the last applied entry, of the last log entry and of the snapshot, and the number of stored keys.',
    '`lag of 2 < 10`':
      "Node 2 has applied all but this many committed entries. Without `of`, the slowest member counts. Under load, the age of the node's last report adds to its lag.",
    '`up = 3`': 'This number of nodes is up.',
    '`elections <= 1`':
      'This number of elections was won since the script began. A `transfer` counts, and a split vote does not. Outside a script, the count begins with the start of the cluster.',
    '`commit of 1 = commit of 2`': 'Both sides can be any of these numbers.',
  },
  reads: 'cluster',
  parse(reader) {
    const mirrored = readMirrored(reader, MEASURES);
    const measured = readMeasured(reader);
    if (measured === null) return null;
    const rest = mirrored ?? {
      operator: readOperator(reader),
      operand: readMeasured(reader) ?? readOperand(reader),
    };
    return { kind: 'compare', ...measured, ...rest };
  },
  print: ({ operator, operand, ...own }) =>
    `${printMeasured(own)} ${operator} ${isMeasured(operand) ? printMeasured(operand) : printOperand(operand)}`,
  check({ operator, operand, ...measured }, context) {
    const own = readMeasure(measured, context);
    if (!own.isKnown) return undecided(own.seen);
    if (!isMeasured(operand))
      return { holds: compare(own.value, operator, numberOf(operand, context)), seen: own.seen };
    const other = readMeasure(operand, context);
    if (!other.isKnown) return undecided(other.seen);
    return { holds: compare(own.value, operator, other.value), seen: `${own.seen}, ${other.seen}` };
  },
  needsRoles: ({ measure }) => measure === 'term',
};
