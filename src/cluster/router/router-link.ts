/**
 * One cell of the connection matrix: a directed link with its faults, its counters and the messages that it holds.
 *
 * @module
 */

import type { Random } from '../../base/random.ts';
import type { LinkFaults } from '../../contract/link-faults.ts';
import { holdsAll, isPerfect, longestDelayMs, PERFECT_LINK } from '../../contract/link-faults.ts';
import type { LinkCounters } from '../../contract/status/status.ts';
import type { PackedMessage } from './frame-pack.ts';
import { LinkQueue, type QueueLimits } from './link-queue.ts';
import type { MessageLanguage } from './message-language.ts';

/** Maximum additional delay of a message that the reorder fault has selected. */
export const REORDER_LAG_MS = 20;

export type DropReason = 'drop' | 'filter' | 'overflow' | 'node-down' | 'mailbox-full';

/** Returns the travel time of a type of message, which adds to the delay of its link. Null: none, and the message overtakes held ones. */
export type TravelMs = (kind: number) => number | null;

/** The faults that `Router.receive` and `dueTimes` apply. The compiler rejects a new fault until it stands here. */
type AppliedFaults = Pick<
  LinkFaults,
  'drop' | 'delayMs' | 'jitterMs' | 'duplicate' | 'reorder' | 'clogged' | 'filtered'
>;

export class RouterLink {
  readonly from: number;
  readonly to: number;
  readonly queue: LinkQueue;
  readonly #language: MessageLanguage;
  #faults: AppliedFaults = PERFECT_LINK;
  #perfect = true;
  #holdsAll = false;
  /** Due time of the last message that keeps its order. Reordered messages do not count. */
  #inOrderDueMs = 0;
  readonly #filteredKinds = new Set<number>();
  readonly #counters = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

  constructor(from: number, to: number, limits: QueueLimits, language: MessageLanguage) {
    this.from = from;
    this.to = to;
    this.queue = new LinkQueue(limits);
    this.#language = language;
  }

  get faults(): LinkFaults {
    return this.#faults;
  }

  get counters(): LinkCounters {
    return { ...this.#counters };
  }

  /** True if no message needs a decision, so that a whole frame can pass unchanged. */
  get isPerfect(): boolean {
    return this.#perfect && this.queue.length === 0;
  }

  /** True if the link delivers nothing until a fault ends, as in a clog. */
  get holdsAll(): boolean {
    return this.#holdsAll;
  }

  set(faults: Partial<LinkFaults>): void {
    const next: LinkFaults = { ...this.#faults, ...faults };
    this.#faults = next;
    this.#perfect = isPerfect(next);
    this.#holdsAll = holdsAll(next);
    this.#filteredKinds.clear();
    for (const kind of next.filtered) this.#filteredKinds.add(this.#language.numberOf(kind) ?? -1);
  }

  /**
   * Applies a shorter delay to the held messages too, because new messages wait behind them. While the link reorders, messages that
   * hold up no others keep their time, so that a script can let one message arrive late.
   */
  shortenWaits(nowMs: number): void {
    const latestMs = nowMs + longestDelayMs(this.#faults);
    if (this.#faults.reorder > 0 && this.#inOrderDueMs <= latestMs) return;
    this.queue.bringForward(latestMs);
    this.#inOrderDueMs = Math.min(this.#inOrderDueMs, latestMs);
  }

  countSent(messages: number, bytes: number): void {
    this.#counters.sent += messages;
    this.#counters.bytes += bytes;
  }

  countDelivered(messages: number): void {
    this.#counters.delivered += messages;
  }

  countDropped(messages: number): void {
    this.#counters.dropped += messages;
  }

  filters(kind: number): boolean {
    return this.#filteredKinds.has(kind);
  }

  /**
   * Returns the time at which each copy of a message is due. The random numbers are drawn in a fixed order: duplicate, then for each copy
   * travel time, reorder and jitter.
   */
  dueTimes({ kind }: PackedMessage, nowMs: number, random: Random, travelMs: TravelMs): readonly number[] {
    // If the link holds nothing, forget the due time of its last message. That message may have been released early, and new messages
    // need not wait for its original time.
    if (this.queue.length === 0) this.#inOrderDueMs = 0;
    const isDuplicated = random.chance(this.#faults.duplicate);
    const dueMs = this.#dueMs(nowMs, random, travelMs(kind));
    if (!isDuplicated) return [dueMs];
    this.#counters.duplicated++;
    return [dueMs, this.#dueMs(nowMs, random, travelMs(kind))];
  }

  /**
   * Returns the due time of a message. Jitter alone keeps the order of messages, like a TCP connection. Only the
   * reorder fault changes the order.
   */
  #dueMs(nowMs: number, random: Random, travelMs: number | null): number {
    const { delayMs, jitterMs, reorder } = this.#faults;
    const isReordered = random.chance(reorder);
    const delay = delayMs + (jitterMs > 0 ? random.unit() * jitterMs : 0) + (travelMs ?? 0);
    if (travelMs === null) return nowMs + delay;
    if (isReordered) return nowMs + delay + random.unit() * REORDER_LAG_MS;
    this.#inOrderDueMs = Math.max(nowMs + delay, this.#inOrderDueMs);
    return this.#inOrderDueMs;
  }

  /** @returns false if the queue is full */
  hold(message: PackedMessage, dueMs: number): boolean {
    this.#counters.delayed++;
    return this.queue.hold(message, dueMs);
  }
}
