/**
 * Sorts tables by a column that the user selects with the arrow keys, as in btop.
 *
 * @module
 */
import { CLIENT_ORDERS } from '../state/lists/clients.ts';
import { KEY_ORDERS } from '../state/lists/key-list.ts';
import { NODE_ORDERS } from '../state/lists/node-list.ts';
import { moveSelection } from '../state/lists/selection.ts';
import { nextColumn, type Order } from '../state/ordering.ts';
import { isOverview } from '../state/overview.ts';
import type { State } from '../state/state.ts';
import { type ActionHandler, only } from '../state/step.ts';

/** State field with the order of each sortable panel, and its number of columns. */
const TABLES = {
  nodes: { field: 'nodeOrder', columns: NODE_ORDERS.length },
  store: { field: 'keyOrder', columns: KEY_ORDERS.length },
  clients: { field: 'clientOrder', columns: CLIENT_ORDERS.length },
} as const;

function withOrder(state: State, change: (order: Order, columns: number) => Order): State | null {
  if (state.focus !== 'nodes' && state.focus !== 'store' && state.focus !== 'clients') return null;
  // The ring has no columns, so the arrows select a node there.
  if (state.focus === 'nodes' && isOverview(state) && state.filters.nodes === '') return null;
  const { field, columns } = TABLES[state.focus];
  return { ...state, [field]: change(state[field], columns) };
}

export const reverseOrder: ActionHandler = state =>
  only(withOrder(state, order => ({ ...order, isReversed: !order.isReversed })) ?? state);

export const sortOrMove =
  (right: number): ActionHandler =>
  state =>
    only(
      withOrder(state, (order, columns) => nextColumn(order, right, columns)) ??
        moveSelection(state, 0, right),
    );
