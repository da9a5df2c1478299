/**
 * One cell of the connection matrix: a directed link with its faults, its counters and the messages that it holds.
 *
 * @module
 */

import type { Random } from '../../base/random.ts';
import { BANDWIDTH_QUEUE_MS } from '../../contract/bandwidth.ts';
import type { LinkFaults } from '../../contract/link-faults.ts';
import { holdsAll, isPerfect, longestDelayMs, PERFECT_LINK } from '../../contract/link-faults.ts';
import type { LinkCounters } from '../../contract/status/status.ts';
import type { PackedMessage } from './frame-pack.ts';
import { LinkQueue, type QueuedMessage, type QueueLimits } from './link-queue.ts';
import { type MessageLanguage, namesMeantBy } from './message-language.ts';

/** Maximum additional delay of a message that the reorder fault has selected. */
export const REORDER_LAG_MS = 20;

export type DropReason = 'drop' | 'filter' | 'overflow' | 'node-down' | 'mailbox-full';

/** Returns the travel time of a type of message, which adds to the delay of its link. Null: none, and the message overtakes held ones. */
export type TravelMs = (kind: number) => number | null;

/** The faults that `Router.receive` and `dueTimes` apply. The compiler rejects a new fault until it stands here. */
type AppliedFaults = Pick<
  LinkFaults,
  'drop' | 'delayMs' | 'jitterMs' | 'duplicate' | 'reorder' | 'bytesPerSecond' | 'clogged' | 'filtered'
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
  /** Time at which the last byte of this link's messages leaves the sender. */
  #sentUntilMs = 0;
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
    for (const name of next.filtered.flatMap(name => namesMeantBy(name, this.#language)))
      this.#filteredKinds.add(this.#language.numberOf(name) ?? -1);
  }

  /**
   * Queues a message for the bandwidth, behind the messages of all links that share it. A message of any size enters a short queue.
   *
   * @param ofSender all links from the same node
   * @returns the time at which the message has left the sender; null if the queue is full
   */
  transmit({ bytes }: PackedMessage, nowMs: number, ofSender: readonly RouterLink[]): number | null {
    const { bytesPerSecond } = this.#faults;
    if (bytesPerSecond === 0) return nowMs;
    let startMs = nowMs;
    for (const link of ofSender)
      if (link.#faults.bytesPerSecond === bytesPerSecond) startMs = Math.max(startMs, link.#sentUntilMs);
    if (startMs - nowMs > BANDWIDTH_QUEUE_MS) return null;
    this.#sentUntilMs = startMs + (1000 * bytes.length) / bytesPerSecond;
    return this.#sentUntilMs;
  }

  /** If the bandwidth has risen or ended, sends the waiting bytes at the new rate. @returns whether it has */
  speedUp({ bytesPerSecond: before, delayMs, jitterMs }: LinkFaults, nowMs: number): boolean {
    const ratio = before / (this.#faults.bytesPerSecond || Number.POSITIVE_INFINITY);
    if (before === 0 || ratio >= 1) return false;
    const shortened = (fromMs: number, untilMs: number): number =>
      Math.min(untilMs, fromMs + ratio * (untilMs - fromMs));
    const newDueMs = (dueMs: number): number => shortened(nowMs + delayMs + jitterMs, dueMs);
    this.queue.bringForward(newDueMs);
    this.#inOrderDueMs = newDueMs(this.#inOrderDueMs);
    this.#sentUntilMs = shortened(nowMs, this.#sentUntilMs);
    return true;
  }

  /**
   * Applies a shorter delay to the held messages too, because new messages wait behind them. While the link reorders, messages that
   * hold up no others keep their time, so that a script can let one message arrive late.
   */
  shortenWaits(nowMs: number): void {
    const latestMs = this.#latestDueMs(nowMs);
    if (this.#faults.reorder > 0 && this.#inOrderDueMs <= latestMs) return;
    this.queue.bringForward(() => latestMs);
    this.#inOrderDueMs = Math.min(this.#inOrderDueMs, latestMs);
  }

  /** Empties the sender's queue for the bandwidth. Returns the messages that have not left the sender, for the caller to drop. */
  abandonUnsent(nowMs: number): readonly QueuedMessage[] {
    if (this.#sentUntilMs <= nowMs) return [];
    this.#sentUntilMs = nowMs;
    const latestMs = this.#latestDueMs(nowMs);
    this.#inOrderDueMs = Math.min(this.#inOrderDueMs, latestMs);
    return this.queue.messages.filter(({ dueMs }) => dueMs > latestMs);
  }

  #latestDueMs(nowMs: number): number {
    return Math.max(nowMs, this.#sentUntilMs) + longestDelayMs({ ...this.#faults, bytesPerSecond: 0 });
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
   *
   * @param sentMs time at which the message has left the sender
   */
  dueTimes({ kind }: PackedMessage, sentMs: number, random: Random, travelMs: TravelMs): readonly number[] {
    // If the link holds nothing, forget the due time of its last message. That message may have been released early, and new messages
    // need not wait for its original time.
    if (this.queue.length === 0) this.#inOrderDueMs = 0;
    const isDuplicated = random.chance(this.#faults.duplicate);
    const dueMs = this.#dueMs(sentMs, random, travelMs(kind));
    if (!isDuplicated) return [dueMs];
    this.#counters.duplicated++;
    return [dueMs, this.#dueMs(sentMs, random, travelMs(kind))];
  }

  /**
   * Returns the due time of a message. Jitter alone keeps the order of messages, like a TCP connection. Only the
   * reorder fault changes the order.
   */
  #dueMs(sentMs: number, random: Random, travelMs: number | null): number {
    const { delayMs, jitterMs, reorder } = this.#faults;
    const isReordered = random.chance(reorder);
    const delay = delayMs + (jitterMs > 0 ? random.unit() * jitterMs : 0) + (travelMs ?? 0);
    if (travelMs === null) return sentMs + delay;
    if (isReordered) return sentMs + delay + random.unit() * REORDER_LAG_MS;
    this.#inOrderDueMs = Math.max(sentMs + delay, this.#inOrderDueMs);
    return this.#inOrderDueMs;
  }

  /** @returns false if the queue is full */
  hold(message: PackedMessage, dueMs: number): boolean {
    this.#counters.delayed++;
    return this.queue.hold(message, dueMs);
  }
}
