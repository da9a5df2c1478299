/**
 * Records the latest messages: those in transit, and those that have arrived or were lost recently.
 *
 * @module
 */

import type { DeliveredMessage } from '../../../../src/cluster/common/actions/action.ts';
import { messageAt, packFrame } from '../../../../src/cluster/router/frame-pack.ts';
import { fieldsOfMessage, type MessageFields } from '../../../../src/cluster/router/message-language.ts';
import { isPerfect } from '../../../../src/contract/link-faults.ts';
import type { Machine } from '../../../../src/sim/machine/machine.ts';
import type { Flight } from '../../../../src/sim/machine/network.ts';
import { decodeMessage } from '../../../../src/store/node/wire/codec.ts';
import type { Frame } from '../../../../src/store/node/wire/frame.ts';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';

export interface LoggedFlight {
  /** Sequence number among all messages of the run. */
  readonly id: number;
  readonly from: number;
  readonly to: number;
  readonly kind: NodeMessage['type'];
  readonly fields: MessageFields;
  readonly sentMs: number;
  readonly arrivesMs: number;
  readonly isLost: boolean;
}

/** Time in milliseconds that a lost message stays visible. */
const LOST_MS = 14;
/** Number of messages that are kept, so that the explanation of a message can refer to related ones. */
const KEPT = 1_500;
/** Frequent messages that usually change nothing. Stepping to the next message skips them. */
const QUIET: ReadonlySet<string> = new Set<NodeMessage['type']>([
  'Heartbeat',
  'HeartbeatReply',
  'ClockQuery',
  'ClockReading',
  'StateHash',
]);

export const isQuiet = (kind: string): boolean => QUIET.has(kind);

export class FlightLog {
  /** Numbers of the messages that the user has dropped. */
  readonly dropped: number[] = [];
  #flights: LoggedFlight[] = [];
  readonly #machine: Machine;
  readonly #wired = new WeakMap<LoggedFlight, Flight>();
  /** The messages that the router delays, by their tag. The picture shows them on their way already. */
  readonly #delayed = new Map<number, Flight[]>();
  #lastTag = 0;
  #count = 0;
  /** Arrival time of the next message that is not quiet. */
  #nextArrivalMs = Number.POSITIVE_INFINITY;

  constructor(machine: Machine) {
    this.#machine = machine;
    machine.route = (frame, toRouter) => {
      if (isPerfect(machine.runtime.router.faults(frame.from, frame.to))) toRouter(frame);
      else for (const position of frame.kinds.keys()) this.#route(frame, position, toRouter);
    };
    machine.network.onFlight = flight => {
      const [tag = 0] = flight.frame.ids ?? [];
      const shown = this.#delayed.get(tag)?.shift();
      if (this.#delayed.get(tag)?.length === 0) this.#delayed.delete(tag);
      if (shown === undefined) this.#add(flight);
      else if (shown.arrivesMs !== null) this.#correct(shown, flight.arrivesMs);
      return shown ?? flight;
    };
  }

  /** Gives a delayed message the time of arrival that the network has drawn. Its earlier time was an estimate, which must not change the run. */
  #correct(wired: Flight, arrivesMs: number | null): void {
    wired.arrivesMs = arrivesMs;
    const at = this.#flights.findLastIndex(flight => this.#wired.get(flight) === wired);
    const flight = this.#flights[at];
    if (flight === undefined) return;
    const corrected = { ...flight, arrivesMs: arrivesMs ?? flight.arrivesMs, isLost: arrivesMs === null };
    this.#flights[at] = corrected;
    this.#wired.set(corrected, wired);
    if (flight.arrivesMs === this.#nextArrivalMs) this.waitForNext(this.#machine.time.now());
  }

  /** Passes one message to a link with faults, and records it if the router drops or delays it. */
  #route(whole: Frame, position: number, toRouter: (frame: Frame) => void): void {
    const { router } = this.#machine.runtime;
    const tag = ++this.#lastTag;
    const frame = packFrame(whole.from, whole.to, [{ ...messageAt(whole, position), id: tag }]);
    const { dropped } = router.counters(frame.from, frame.to);
    toRouter(frame);
    if (router.counters(frame.from, frame.to).dropped > dropped) this.#add({ frame, arrivesMs: null });
    const delayed = router.held
      .inFlight()
      .filter(({ message }) => message.id === tag)
      .map(({ message }) => ({ frame, arrivesMs: message.dueMs + this.#machine.plan.network.minMs }));
    for (const flight of delayed) this.#add(flight);
    if (delayed.length > 0) this.#delayed.set(tag, delayed);
  }

  #add(wired: Flight): void {
    const { frame, arrivesMs } = wired;
    const { kind, bytes } = messageAt(frame, 0);
    const message = decodeMessage(kind, bytes);
    const sentMs = this.#machine.time.now();
    const flight = {
      id: ++this.#count,
      from: frame.from,
      to: frame.to,
      kind: message.type,
      fields: { ...fieldsOfMessage(message), ...(frame.quiet !== undefined && { quiet: true }) },
      sentMs,
      arrivesMs: arrivesMs ?? sentMs + LOST_MS,
      isLost: arrivesMs === null,
    };
    this.#flights.push(flight);
    this.#wired.set(flight, wired);
    if (arrivesMs !== null && !isQuiet(message.type))
      this.#nextArrivalMs = Math.min(this.#nextArrivalMs, arrivesMs);
    if (this.#flights.length > 2 * KEPT) this.#flights = this.#flights.slice(-KEPT);
  }

  /** Drops one message. Returns the message, or null if it is not in transit. */
  drop(id: number, nowMs: number): LoggedFlight | null {
    const at = this.#flights.findIndex(flight => flight.id === id);
    const flight = this.#flights[at];
    const wired = flight === undefined ? undefined : this.#wired.get(flight);
    if (flight === undefined || wired === undefined || flight.isLost || flight.arrivesMs <= nowMs)
      return null;
    wired.arrivesMs = null;
    this.#flights[at] = { ...flight, isLost: true };
    this.dropped.push(id);
    return flight;
  }

  get count(): number {
    return this.#count;
  }

  /** The recorded messages, oldest first. */
  get kept(): readonly LoggedFlight[] {
    return this.#flights;
  }

  /** Returns the messages with a higher number than `id`. */
  since(id: number): readonly LoggedFlight[] {
    const first = this.#flights.findIndex(flight => flight.id > id);
    return first === -1 ? [] : this.#flights.slice(first);
  }

  /** Prepares a step: from now on, `hasArrived` reports the next message that is not quiet. */
  waitForNext(nowMs: number): void {
    const coming = this.#flights.filter(
      ({ kind, arrivesMs, isLost }) => !isLost && arrivesMs > nowMs && !isQuiet(kind),
    );
    this.#nextArrivalMs = Math.min(Number.POSITIVE_INFINITY, ...coming.map(({ arrivesMs }) => arrivesMs));
  }

  hasArrived(nowMs: number): boolean {
    return nowMs >= this.#nextArrivalMs;
  }

  /** Returns the number of the last message that has arrived and is not quiet, or null if there is none. */
  lastArrival(nowMs: number): number | null {
    const arrived = this.#flights.filter(
      ({ isLost, arrivesMs, kind }) => !isLost && arrivesMs <= nowMs && !isQuiet(kind),
    );
    return (
      arrived.reduce<LoggedFlight | null>(
        (last, flight) => (last === null || flight.arrivesMs >= last.arrivesMs ? flight : last),
        null,
      )?.id ?? null
    );
  }

  /** Returns a message that has arrived since then, or null if there is none. */
  arrivedSince(sinceMs: number, kind: string | null, nowMs: number): DeliveredMessage | null {
    const found = this.#flights.find(
      flight =>
        !flight.isLost &&
        flight.arrivesMs > sinceMs &&
        flight.arrivesMs <= nowMs &&
        (kind === null ? !isQuiet(flight.kind) : flight.kind === kind),
    );
    if (found === undefined) return null;
    const { from, to, fields } = found;
    return { from, to, kind: found.kind, fields };
  }
}
