/**
 * Reads the messages of all links while the ring is shown.
 *
 * @module
 */

import type { ClusterHandle } from '../../src/cluster/control/handle.js';
import type { SeenMessages } from '../../src/cluster/router/message-tap.js';
import { messagesIn } from '../../src/explain/view/messages.js';
import { FLIGHTS_QUERY } from '../state/flights.js';

const LOOK_MS = 150;

export interface FlightWatchContext {
  readonly handle: ClusterHandle;
  readonly isRingShown: () => boolean;
  readonly show: (changed: { readonly flights: SeenMessages }) => void;
}

export class FlightWatch {
  readonly #context: FlightWatchContext;
  readonly #timer: NodeJS.Timeout;
  #isLooking = false;

  constructor(context: FlightWatchContext) {
    this.#context = context;
    this.#timer = setInterval(() => void this.#look(), LOOK_MS);
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  async #look(): Promise<void> {
    const { handle, isRingShown, show } = this.#context;
    if (this.#isLooking || !isRingShown()) return;
    this.#isLooking = true;
    try {
      show({ flights: messagesIn(await handle.execute(FLIGHTS_QUERY, 'tui')) });
    } catch {
      // An older cluster does not support this request. The ring then shows only the nodes.
    } finally {
      this.#isLooking = false;
    }
  }
}
