/**
 * Reads the connected clients while the clients panel is shown.
 *
 * @module
 */

import { messageOf } from '../../src/base/text/errors.js';
import type { ClusterHandle } from '../../src/cluster/control/handle.js';
import type { ClientsView } from '../../src/explain/view/activity-views.js';
import { CLIENTS_QUERY, readClients } from '../state/lists/clients.js';

const LOOK_MS = 500;

export interface ClientWatchContext {
  readonly handle: ClusterHandle;
  readonly isShown: (panel: 'clients') => boolean;
  readonly show: (changed: { readonly clients: ClientsView }) => void;
}

export class ClientWatch {
  readonly #context: ClientWatchContext;
  readonly #timer: NodeJS.Timeout;
  #view: ClientsView | null = null;
  #isLooking = false;

  constructor(context: ClientWatchContext) {
    this.#context = context;
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    const { handle, isShown, show } = this.#context;
    if (this.#isLooking || !isShown('clients')) return;
    this.#isLooking = true;
    try {
      const { kind, text } = await handle.execute(CLIENTS_QUERY, 'tui');
      this.#view = kind === 'done' ? readClients(text, this.#view, Date.now()) : failed(text);
    } catch (error) {
      this.#view = failed(messageOf(error));
    } finally {
      this.#isLooking = false;
    }
    show({ clients: this.#view });
  }
}

const failed = (problem: string): ClientsView => ({ atMs: Date.now(), clients: [], faults: [], problem });
