/**
 * Messages in flight between the nodes. The ring shows them while time runs slowly.
 *
 * @module
 */

import type { SeenMessage, SeenMessages } from '../../src/cluster/router/message-tap.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { isRoutine } from '../../src/explain/view/messages.ts';
import { standsStill } from '../../src/explain/view/status-facts.ts';
import { isGuided } from './guided.ts';
import { isOverview } from './overview.ts';
import type { State } from './state.ts';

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

/** Whether the ring of the overview shows single messages. That needs slow time, because the router then sees every message anyway. */
export function hasSingleFlights(state: State): boolean {
  const speed = state.status?.speed ?? 1;
  return isOverview(state) && state.cursor === null && speed < 1 && (speed > 0 || !isGuided(state));
}

/**
 * Returns the messages to draw. While time is stopped, this is only the last delivered message, so that each step shows
 * one arrow.
 */
export function flightsOf({ flights, status, check }: State): readonly Flight[] {
  if (flights === null || status === null) return [];
  // Without a leader, the nodes repeat the requests of a load so often that they would hide the votes.
  const hidesRequests = check !== null && status.leader === null && !standsStill(status);
  return recentFlights(flights, status).filter(({ kind }) => !hidesRequests || !OF_CLIENTS.test(kind));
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
