/**
 * Tells lost messages from slow ones. A missing reply alone cannot: the link, a disk or a busy node may only be slow, and early resends would
 * then add to the load.
 *
 * With each resend, the node sends probes. A probe is a `ClockQuery` without a time, which every node answers at once with the `askedMs` of the
 * query. Links keep the order of messages. So if a probe is answered and an earlier probe to the same node is not, a message was lost.
 *
 * @module
 */
import type { RaftId } from '../../raft/types/ids.ts';
import type { ClockReading } from '../wire/messages.ts';

/**
 * Number of resends after a lost probe for which the node assumes loss. While links lose messages, another probe is lost much earlier. When the
 * loss ends, at most this many resends are too early.
 */
const RESENDS_AFTER_LOSS = 64;
/** Maximum number of unanswered probes that the node remembers for one peer. It forgets the oldest one first. */
const MAX_UNANSWERED = 16;
/** Number of probes of which the fastest counts, because a busy node delays single ones. */
const RECENT_PROBES = 4;

interface Probe {
  readonly askedMs: number;
  readonly sentMs: number;
}

export class LossProbes {
  /** The unanswered probes to each peer, oldest first. */
  readonly #unanswered = new Map<RaftId, Probe[]>();
  #resendsLeft = 0;
  #roundTripsMs: readonly number[] = [];

  /** Shortest round trip of the last few probes. Infinite until a probe is answered. */
  get roundTripMs(): number {
    return Math.min(...this.#roundTripsMs);
  }

  /** Whether a probe was lost recently. */
  get isLossy(): boolean {
    return this.#resendsLeft > 0;
  }

  countResend(): void {
    this.#resendsLeft = Math.max(0, this.#resendsLeft - 1);
  }

  /**
   * Starts up to `count` probes, and returns the `askedMs` of each. These are the last whole milliseconds, without those that are in use. An
   * earlier `askedMs` only makes the reading of the peer's clock less precise.
   */
  start(to: RaftId, count: number, nowMs: number): readonly number[] {
    const unanswered = this.#unanswered.get(to) ?? [];
    const lastUsedMs = unanswered.at(-1)?.askedMs ?? -1;
    const times = Array.from({ length: count }, (_, index) => Math.floor(nowMs) - count + 1 + index);
    const free = times.filter(askedMs => askedMs > lastUsedMs);
    const started = free.map(askedMs => ({ askedMs, sentMs: nowMs }));
    this.#unanswered.set(to, [...unanswered, ...started].slice(-MAX_UNANSWERED));
    return free;
  }

  /** @returns whether the reply shows that a probe was lost */
  answered({ from, askedMs }: ClockReading, nowMs: number): boolean {
    const unanswered = this.#unanswered.get(from) ?? [];
    const position = unanswered.findIndex(probe => probe.askedMs === askedMs);
    const probe = unanswered[position];
    if (probe === undefined) return false;
    this.#roundTripsMs = [...this.#roundTripsMs, nowMs - probe.sentMs].slice(-RECENT_PROBES);
    if (position > 0) this.#resendsLeft = RESENDS_AFTER_LOSS;
    unanswered.splice(0, position + 1);
    return position > 0;
  }
}
