/**
 * Messages in flight between the nodes. The ring shows them while time runs slowly.
 *
 * @module
 */

import type { SeenMessage, SeenMessages } from '../../src/cluster/router/message-tap.js';
import type { ClusterStatus } from '../../src/contract/status/status.js';
import { isRoutine } from '../../src/explain/view/messages.js';
import { standsStill } from '../../src/explain/view/status-facts.js';
import { isOverview } from './overview.js';
import type { State } from './state.js';

/** Command that returns the messages in flight. Any node can reply, because the data belongs to the router. */
export const FLIGHTS_QUERY = 'debug flights 0';

export interface Flight {
  readonly from: number;
  readonly to: number;
  readonly kind: string;
  readonly isLost: boolean;
  /** Share of its path that the message has covered; 1: it has arrived. */
  readonly progress: number;
  readonly message: SeenMessage;
}

/** Time for which a message stays visible after its arrival. */
const SHOWN_MS = 700;
/** Assumed travel time until the first message has arrived. */
const USUAL_MS = 300;
/** Maximum share of the path for a message that has not arrived yet. */
const MAX_PROGRESS = 0.85;

/** The messages that carry the requests of clients to the leader, and their replies. */
const OF_CLIENTS = /^(?:Propose|ReadIndex)/;

/** Whether the ring of messages is shown instead of the matrix: in the tour or while time runs slowly, unless the user uses the matrix. */
export const isRingShown = (state: State): boolean => !isOverview(state) && replacesMatrix(state);

/** Whether the ring of the overview shows single messages. That needs slow time, because the router then sees every message anyway. */
export const hasSingleFlights = (state: State): boolean =>
  isOverview(state) && state.present === null && (state.status?.speed ?? 1) < 1;

const replacesMatrix = ({ status, focus, metric, replay, filters, tour }: State): boolean =>
  status?.speed !== undefined &&
  (status.speed < 1 || tour !== null) &&
  status.program === undefined &&
  replay === null &&
  focus !== 'links' &&
  metric === 'loss' &&
  filters.links === '';

/**
 * Returns the messages to draw. While time is stopped, this is only the last delivered message, so that each step shows
 * one arrow. The tour keeps the messages of its step on top of the heartbeats.
 */
export function flightsOf({ flights, status, tour, stepMessages, check }: State): readonly Flight[] {
  if (flights === null || status === null) return [];
  if (tour === null) {
    // Without a leader, the nodes repeat the requests of a load so often that they would hide the votes.
    const hidesRequests = check !== null && status.leader === null && !standsStill(status);
    return recentFlights(flights, status).filter(({ kind }) => !hidesRequests || !OF_CLIENTS.test(kind));
  }
  const heartbeats = standsStill(status)
    ? []
    : recentFlights(flights, status).filter(({ kind }) => kind.startsWith('Heartbeat'));
  const kept = stepMessages.messages.map(message =>
    flightOf(message, message.fate === 'held' ? MAX_PROGRESS / 2 : 1),
  );
  // Lost messages would hide those that arrived. The text below the ring lists both.
  const arrived = kept.filter(({ isLost }) => !isLost);
  return [...heartbeats, ...(arrived.length > 0 ? arrived : kept)];
}

function recentFlights(flights: SeenMessages, status: ClusterStatus): readonly Flight[] {
  const { messages, nowMs } = flights;
  if (standsStill(status)) {
    const last = messages
      .filter(({ fate }) => fate === 'delivered')
      .reduce<SeenMessage | null>(
        (late, one) => (late === null || one.settledAtMs >= late.settledAtMs ? one : late),
        null,
      );
    return last === null ? [] : [flightOf(last, 1)];
  }
  const usualMs = usualTravel(flights);
  return messages.flatMap(message => {
    if (message.fate === 'held')
      return [flightOf(message, Math.min(MAX_PROGRESS, (nowMs - message.atMs) / usualMs))];
    return nowMs - message.settledAtMs < SHOWN_MS ? [flightOf(message, 1)] : [];
  });
}

function flightOf(message: SeenMessage, progress: number): Flight {
  const { from, to, kind, fate } = message;
  return { from, to, kind, progress, message, isLost: fate !== 'held' && fate !== 'delivered' };
}

function usualTravel({ messages }: SeenMessages): number {
  const times = messages
    .filter(({ fate }) => fate === 'delivered')
    .map(({ atMs, settledAtMs }) => settledAtMs - atMs);
  times.sort((one, other) => one - other);
  return Math.max(50, times[Math.floor(times.length / 2)] ?? USUAL_MS);
}

/** Returns the message to describe in words: the newest one that is not routine. */
export const spokenOf = (flights: readonly Flight[]): Flight | null =>
  flights.findLast(({ kind }) => !isRoutine(kind)) ?? flights.at(-1) ?? null;
