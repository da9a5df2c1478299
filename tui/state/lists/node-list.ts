/**
 * The nodes as the panels list them: filtered with `/`, in the selected order.
 *
 * @module
 */
import { hasLeftWithHost } from '../../../src/cluster/control/status/host-states.ts';
import type { ClusterStatus, NodeStatus } from '../../../src/contract/status/status.ts';
import { ordered, type SortColumn } from '../ordering.ts';
import { type Activity, activityOf } from '../samples.ts';
import type { State } from '../state.ts';
import { textFilter } from '../text-filter.ts';

const ofLog =
  (pick: 'term' | 'lastIndex' | 'commit') =>
  ({ raft }: NodeStatus): number =>
    raft?.[pick] ?? -1;

const ROLE_ORDER: readonly Activity[] = [
  'leader',
  'candidate',
  'pre-candidate',
  'follower',
  'serving',
  'starting',
  'paused',
  'down',
  'faulty',
  'removed',
];

/** Sortable columns. Busy, lagging and stopped nodes come first, because users look for these. */
export const NODE_ORDERS: readonly SortColumn<NodeStatus>[] = [
  { name: 'number', value: ({ node }) => node },
  { name: 'role', value: node => ROLE_ORDER.indexOf(activityOf(node)) },
  { name: 'term', value: ofLog('term'), isDescending: true },
  { name: 'log', value: ofLog('lastIndex') },
  { name: 'commit', value: ofLog('commit') },
  { name: 'busy', value: ({ busy }) => busy, isDescending: true },
  { name: 'keys', value: ({ keys }) => keys, isDescending: true },
  { name: 'conns', value: ({ clients }) => clients, isDescending: true },
];

function nodeText(node: NodeStatus): string {
  const faults = [node.diskFault === null ? '' : `disk ${node.diskFault}`, node.lastError ?? ''];
  return [`n${node.node}`, activityOf(node), node.state, `${node.host}:${node.port}`, ...faults].join(' ');
}

export function listedNodes({ filters, nodeOrder }: State, status: ClusterStatus): readonly NodeStatus[] {
  const nodes = status.nodes.filter(node => !hasLeftWithHost(status, node));
  const keeps = textFilter(filters.nodes);
  const kept = filters.nodes === '' ? nodes : nodes.filter(node => keeps(nodeText(node)));
  return ordered(kept, NODE_ORDERS, nodeOrder);
}

/** Selects a listed node if the selected node is not listed. Without any listed node, the selection stays. */
export function withListedNode(state: State): State {
  if (state.status === null || state.filters.nodes === '') return state;
  const listed = listedNodes(state, state.status);
  const [first] = listed;
  return first === undefined || listed.some(({ node }) => node === state.node)
    ? state
    : { ...state, node: first.node };
}
