/**
 * One directed link of the router: its faults, its counters and the messages that it holds. The link decides what
 * happens to each message, but does not deliver it.
 *
 * @module
 */

import type { Random } from '../../base/random.js';
import type { LinkFaults } from '../../contract/link-faults.js';
import { isPerfect, PERFECT_LINK } from '../../contract/link-faults.js';
import type { LinkCounters } from '../../contract/status/status.js';
import type { Frame } from '../../store/node/wire/frame.js';
import { messageAt, messageCount, type PackedMessage } from './frame-pack.js';
import { LinkQueue, type QueueLimits } from './link-queue.js';
import type { MessageLanguage } from './message-language.js';

/** Maximum additional delay of a message that the reorder fault has selected. */
export const REORDER_LAG_MS = 20;

export type DropReason = 'drop' | 'filter' | 'overflow' | 'node-down' | 'mailbox-full';

/** Returns the travel time of a message of this type, in addition to the faults of its link. Null: see `admit`. */
export type TravelMs = (kind: number) => number | null;

export const longestDelayMs = ({ delayMs, jitterMs }: LinkFaults): number => delayMs + jitterMs;

const NO_TIME: TravelMs = () => 0;

/** The faults that `decide` and `admit` apply. The compiler rejects a new fault until it stands here. */
type AppliedFaults = Pick<
  LinkFaults,
  'drop' | 'delayMs' | 'jitterMs' | 'duplicate' | 'reorder' | 'clogged' | 'filtered'
>;

export class RouterLink {
  readonly queue: LinkQueue;
  readonly #language: MessageLanguage;
  #faults: AppliedFaults = PERFECT_LINK;
  #perfect = true;
  /** Due time of the last message that keeps its order. Reordered messages do not count. */
  #inOrderDueMs = 0;
  readonly #filteredKinds = new Set<number>();
  readonly #counters = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };

  constructor(limits: QueueLimits, language: MessageLanguage) {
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

  set(faults: Partial<LinkFaults>): void {
    const next: LinkFaults = { ...this.#faults, ...faults };
    this.#faults = next;
    this.#perfect = isPerfect(next);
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

  /**
   * Decides what happens to each message of a frame. Returns the messages that pass immediately. The others are held or
   * dropped.
   *
   * `travelMs` returns the travel time for a type of message while the cluster is slowed down, so that users can see
   * the messages travel. Null: the message has no travel time and does not wait for earlier messages.
   */
  admit(
    frame: Frame,
    nowMs: number,
    random: Random,
    onDrop: (reason: DropReason, message: PackedMessage) => void,
    onHold: (message: PackedMessage) => void,
    travelMs: TravelMs = NO_TIME,
  ): readonly PackedMessage[] {
    const passing: PackedMessage[] = [];
    for (let position = 0; position < messageCount(frame); position++) {
      const message = messageAt(frame, position);
      // If the link holds nothing, forget the due time of its last message. That message may have been released early, and new messages
      // need not wait for its original time.
      if (this.queue.length === 0) this.#inOrderDueMs = 0;
      const fate = this.decide(message.kind, nowMs, random, travelMs);
      if (typeof fate === 'string') {
        this.#counters.dropped++;
        onDrop(fate, message);
        continue;
      }
      this.#counters.duplicated += fate.length - 1;
      for (const dueMs of fate) {
        if (dueMs <= nowMs && !this.#faults.clogged) passing.push(message);
        else {
          onHold(message);
          this.#hold(message, dueMs, onDrop);
        }
      }
    }
    return passing;
  }

  /**
   * Returns why the link drops a message, or the time at which each of its copies is due. The simulator decides its
   * messages here, too. The random numbers are drawn in a fixed order: drop, duplicate, then for each copy travel time,
   * reorder and jitter.
   */
  decide(kind: number, nowMs: number, random: Random, travelMs: TravelMs): DropReason | readonly number[] {
    if (this.#filteredKinds.has(kind)) return 'filter';
    if (random.chance(this.#faults.drop)) return 'drop';
    const isDuplicated = random.chance(this.#faults.duplicate);
    const dueMs = this.#dueMs(nowMs, random, travelMs(kind));
    return isDuplicated ? [dueMs, this.#dueMs(nowMs, random, travelMs(kind))] : [dueMs];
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

  #hold(
    message: PackedMessage,
    dueMs: number,
    onDrop: (reason: DropReason, message: PackedMessage) => void,
  ): void {
    this.#counters.delayed++;
    if (this.queue.hold(message, dueMs)) return;
    this.#counters.dropped++;
    onDrop('overflow', message);
  }
}
