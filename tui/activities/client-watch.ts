/**
 * Reads the connected clients while the clients panel is shown.
 *
 * @module
 */

import { messageOf } from '../../src/base/text/errors.ts';
import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { ClientsView } from '../../src/explain/view/activity-views.ts';
import { CLIENTS_QUERY, readClients } from '../state/lists/clients.ts';
import { type Poll, poll } from './poll.ts';

const LOOK_MS = 500;

export interface ClientWatchContext {
  readonly handle: ClusterHandle;
  readonly isShown: (panel: 'clients') => boolean;
  readonly show: (changed: { readonly clients: ClientsView }) => void;
}

export function watchClients({ handle, isShown, show }: ClientWatchContext): Poll {
  let clients: ClientsView | null = null;
  return poll(LOOK_MS, async () => {
    if (!isShown('clients')) return;
    try {
      const { kind, text } = await handle.execute(CLIENTS_QUERY, 'tui');
      clients = kind === 'done' ? readClients(text, clients, Date.now()) : failed(text);
    } catch (error) {
      clients = failed(messageOf(error));
    }
    show({ clients });
  });
}

const failed = (problem: string): ClientsView => ({ atMs: Date.now(), clients: [], faults: [], problem });
