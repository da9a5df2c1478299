/**
 * Releases the messages that links hold. One timer waits for the earliest due time of all links.
 *
 * @module
 */
import { holdsAll, type LinkFaults, longestDelayMs } from '../../contract/link-faults.ts';
import type { PackedMessage } from './frame-pack.ts';
import type { QueuedMessage } from './link-queue.ts';
import type { SetTimer } from './message-tap.ts';
import type { RouterLink } from './router-link.ts';
import type { SlowMotion } from './slow-motion.ts';
import type { Stepping } from './stepping.ts';

/** A message that waits on a link for its due time. */
export interface HeldMessage {
  readonly from: number;
  readonly to: number;
  readonly message: QueuedMessage;
}

interface HeldParts {
  readonly clock: Pick<SlowMotion, 'nowMs' | 'speed'>;
  readonly stepping: Stepping;
  readonly schedule: SetTimer;
  readonly link: (from: number, to: number) => RouterLink;
  /** Returns false if the messages are lost. */
  readonly deliver: (link: RouterLink, messages: readonly PackedMessage[]) => boolean;
  readonly onDropped: (held: HeldMessage) => void;
  readonly onEmptied: (link: RouterLink) => void;
}

export class HeldMessages {
  readonly #parts: HeldParts;
  /** The links that hold messages. */
  readonly #holding = new Set<RouterLink>();
  #cancelTimer: (() => void) | null = null;
  #timerDueMs = Number.POSITIVE_INFINITY;

  constructor(parts: HeldParts) {
    this.#parts = parts;
  }

  /** Schedules the delivery of the messages that a link holds, if it holds any. */
  watch(link: RouterLink): void {
    if (link.queue.length === 0) return;
    this.#holding.add(link);
    if (!link.holdsAll) this.#wakeAt(link.queue.nextDueMs);
  }

  /** When a clog, a delay or a bandwidth ends, the link releases the messages that the other faults do not hold. */
  faultsChanged(link: RouterLink, before: LinkFaults): void {
    const { clock } = this.#parts;
    const isWider = link.speedUp(before, clock.nowMs());
    const isFaster = longestDelayMs(link.faults) < longestDelayMs(before);
    if (isFaster) link.shortenWaits(clock.nowMs());
    if (link.holdsAll || !(holdsAll(before) || isFaster || isWider)) return;
    this.#release(link, link.queue.takeDue(clock.nowMs()));
    this.watch(link);
  }

  /** Returns the messages in flight, in the order in which they are due. A clogged link has none. */
  inFlight(): readonly HeldMessage[] {
    return this.#flowing()
      .flatMap(({ from, to, queue }) => queue.messages.map(message => ({ from, to, message })))
      .sort((one, other) => one.message.dueMs - other.message.dueMs);
  }

  /** Returns the messages that wait on the links from a node, also on clogged links. */
  sentBy(node: number): readonly QueuedMessage[] {
    return [...this.#holding].filter(({ from }) => from === node).flatMap(link => link.queue.messages);
  }

  /** Delivers a message now. The messages before it on its link arrive first. */
  deliver({ from, to, message }: HeldMessage): void {
    const link = this.#parts.link(from, to);
    this.#release(link, link.queue.takeThrough(message));
  }

  /** Delivers all messages, even if they are not due yet. Clogged links keep their messages. */
  deliverAll(): void {
    for (const link of this.#flowing()) this.#release(link, link.queue.takeAll());
  }

  drop(held: HeldMessage): void {
    const link = this.#parts.link(held.from, held.to);
    if (!link.queue.remove(held.message)) return;
    link.countDropped(1);
    this.#parts.onDropped(held);
    this.#release(link, []);
  }

  /** Sets the timer again. Call this after the clock has changed its speed. */
  reschedule(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#timerDueMs = Number.POSITIVE_INFINITY;
    const dueMs = Math.min(...this.#flowing().map(link => link.queue.nextDueMs));
    if (Number.isFinite(dueMs)) this.#wakeAt(dueMs);
  }

  dispose(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#holding.clear();
  }

  /** While time stands still, no message becomes due. */
  #wakeAt(dueMs: number): void {
    const { clock, schedule } = this.#parts;
    const { speed } = clock;
    if (dueMs >= this.#timerDueMs || speed === 0) return;
    this.#cancelTimer?.();
    this.#timerDueMs = dueMs;
    this.#cancelTimer = schedule(() => this.#deliverDue(), Math.max(0, dueMs - clock.nowMs()) / speed);
  }

  #deliverDue(): void {
    const nowMs = this.#parts.clock.nowMs();
    if (this.#parts.stepping.isOn) this.#deliverSingly(nowMs);
    else for (const link of this.#flowing()) this.#release(link, link.queue.takeDue(nowMs));
    this.reschedule();
  }

  /** Delivers due messages one at a time, in order of their due times, until a message stops time. */
  #deliverSingly(nowMs: number): void {
    for (;;) {
      const [link] = this.#flowing().sort((one, other) => one.queue.nextDueMs - other.queue.nextDueMs);
      if (link === undefined || link.queue.nextDueMs > nowMs) return;
      const messages = link.queue.takeFirst();
      const [message] = messages;
      if (!this.#release(link, messages) || message === undefined) continue;
      if (this.#parts.stepping.stopAt(link, message)) return;
    }
  }

  /** Delivers messages that were taken from the queue of a link. @returns false if they are lost */
  #release(link: RouterLink, messages: readonly PackedMessage[]): boolean {
    const isEmptied = link.queue.length === 0 && this.#holding.delete(link);
    const isDelivered = messages.length === 0 || this.#parts.deliver(link, messages);
    // An empty link may become direct. That must follow the delivery, so that later frames cannot overtake the held messages.
    if (isEmptied) this.#parts.onEmptied(link);
    return isDelivered;
  }

  /** Returns the links whose messages only wait for their due time. */
  #flowing(): RouterLink[] {
    return [...this.#holding].filter(link => !link.holdsAll && link.queue.length > 0);
  }
}
