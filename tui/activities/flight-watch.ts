/**
 * Reads the messages of all links while the ring is shown.
 *
 * @module
 */

import type { ClusterHandle } from '../../src/cluster/control/handle.ts';
import type { SeenMessages } from '../../src/cluster/router/message-tap.ts';
import { messagesIn } from '../../src/explain/view/messages.ts';
import { FLIGHTS_QUERY } from '../state/flights.ts';
import { type Poll, poll } from './poll.ts';

const LOOK_MS = 150;

export interface FlightWatchContext {
  readonly handle: ClusterHandle;
  readonly isRingShown: () => boolean;
  readonly show: (changed: { readonly flights: SeenMessages }) => void;
}

export function watchFlights({ handle, isRingShown, show }: FlightWatchContext): Poll {
  return poll(LOOK_MS, async () => {
    if (!isRingShown()) return;
    try {
      show({ flights: messagesIn(await handle.execute(FLIGHTS_QUERY, 'tui')) });
    } catch {
      // An attached cluster may not answer. The ring then shows only the nodes.
    }
  });
}
