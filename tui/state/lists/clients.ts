/**
 * The connected clients, as the clients panel shows them.
 *
 * @module
 */
import type { ClientsStatus, ConnectedClient } from '../../../src/cluster/control/clients/client-api.ts';
import type { ClientsView, ShownClient } from '../../../src/explain/view/activity-views.ts';
import { ordered, type SortColumn } from '../ordering.ts';
import type { State } from '../state.ts';

/** Command that returns the clients as JSON. */
export const CLIENTS_QUERY = 'debug clients';

export const isSameClient = (one: ConnectedClient, other: ConnectedClient): boolean =>
  one.node === other.node && one.id === other.id && one.connectedAtMs === other.connectedAtMs;

/**
 * @param text the reply to `CLIENTS_QUERY`
 * @param before the previous view, for computing the calls per second
 */
export function readClients(text: string, before: ClientsView | null, nowMs: number): ClientsView {
  const { clients, faults } = JSON.parse(text) as ClientsStatus;
  const seconds = before === null ? 0 : (nowMs - before.atMs) / 1000;
  const shown = clients
    .map(client => {
      const known = before?.clients.find(other => isSameClient(other, client));
      const calls = known === undefined ? 0 : client.calls - known.calls;
      return { ...client, callsPerSecond: seconds <= 0 ? 0 : calls / seconds };
    })
    .sort((one, other) => one.node - other.node || one.id - other.id);
  return { atMs: nowMs, clients: shown, faults, problem: '' };
}

export const CLIENT_ORDERS: readonly SortColumn<ShownClient>[] = [
  { name: 'node', value: ({ node }) => node },
  { name: 'name', value: ({ name }) => name },
  { name: 'last', value: ({ lastCommand }) => lastCommand },
  { name: 'calls', value: ({ callsPerSecond }) => callsPerSecond, isDescending: true },
];

export const listedClients = ({ clients, clientOrder }: Pick<State, 'clients' | 'clientOrder'>) =>
  ordered(clients?.clients ?? [], CLIENT_ORDERS, clientOrder);

/** The past lists no clients, so none is selected there. */
export const selectedClient = (state: State): ShownClient | null =>
  state.present === null ? (listedClients(state)[state.client] ?? null) : null;

/** Returns the position of the selected client in the new list. If this client has disconnected, the next one is selected. */
export function placeOfSelected(state: State, next: ClientsView): number {
  const selected = listedClients(state)[state.client] ?? null;
  const place =
    selected === null
      ? -1
      : listedClients({ ...state, clients: next }).findIndex(other => isSameClient(other, selected));
  return place >= 0 ? place : Math.max(0, Math.min(state.client, next.clients.length - 1));
}

/** Returns the beginning of a command that selects exactly this client. */
export const namedClient = ({ node, address }: ConnectedClient): string =>
  `clients at ${node} from ${address}`;
