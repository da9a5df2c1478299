/**
 * The data plane: applies the faults of the links to the messages between nodes.
 *
 * A link without faults forwards a frame unchanged. Otherwise, the link decides separately for each message of the
 * frame. All random decisions come from one seeded generator, so the same seed and the same frames lead to the same
 * decisions.
 *
 * If a frame would be forwarded unchanged, the sender can deliver it directly. The router
 * marks these links in the forwarding table.
 *
 * @module
 */

import { Random } from '../../base/random.js';
import { isPerfect, type LinkFaults } from '../../contract/link-faults.js';
import type { LinkCounters } from '../../contract/status/status.js';
import { nodeIndex } from '../../store/node/peer-id.js';
import { bodyBytes, type Frame } from '../../store/node/wire/frame.js';
import type { DeliveredMessage } from '../common/actions/action.js';
import type { Pace } from '../common/time/pace.js';
import { FaultLayers } from './fault-layers.js';
import type { Forwarded, ForwardingTable, Generation } from './forwarding-table.js';
import { messageCount, type PackedMessage, packFrame } from './frame-pack.js';
import { DEFAULT_QUEUE_LIMITS, type QueuedMessage, type QueueLimits } from './link-queue.js';
import { type MessageLanguage, RAFT_LANGUAGE } from './message-language.js';
import { copiesOf, type MessageListener, MessageTap, type SeenMessages } from './message-tap.js';
import { type DropReason, longestDelayMs, RouterLink } from './router-link.js';

/** Delivers a frame to a node. Returns false if the node's mailbox is full and the frame is lost. */
export type Deliver = (frame: Frame) => boolean;

export interface Drop {
  readonly from: number;
  readonly to: number;
  readonly reason: DropReason;
  /** Type of the lost message. Null for a whole frame, or for a type that this version does not know. */
  readonly kind: string | null;
}

/** A message that waits on a link for its due time. */
export interface HeldMessage {
  readonly from: number;
  readonly to: number;
  readonly message: QueuedMessage;
}

export interface RouterOptions {
  readonly size: number;
  readonly seed: number;
  /** Current time of a monotonic clock, in milliseconds. */
  readonly now: () => number;
  /** Speed of time for the messages that links hold. Default: the speed of `now`. */
  readonly pace?: Pace;
  /** Minimum and maximum travel time of a message while the cluster is slowed down, so that users can see it. */
  readonly travelMs?: readonly [min: number, max: number];
  /** Runs `action` once after a delay. Returns a function that cancels it. */
  readonly schedule: (action: () => void, delayMs: number) => () => void;
  readonly limits?: QueueLimits;
  /** Default: the message types of this project's own nodes. */
  readonly language?: MessageLanguage;
  /** Table for nodes of this process that deliver frames directly. Without it, all frames pass through the router. */
  readonly forwarding?: ForwardingTable;
  /** Called for every lost message or frame. It runs on the data path, so it must be fast. */
  readonly onDrop?: (drop: Drop) => void;
  /** Called after the faults of a link were changed. */
  readonly onFaults?: () => void;
}

export class Router {
  readonly language: MessageLanguage;
  readonly #options: RouterOptions;
  readonly #random: Random;
  readonly #limits: QueueLimits;
  readonly #tap: MessageTap;
  readonly #mailboxes = new Map<number, Deliver>();
  /** Current generations of the nodes that may have direct connections to each other. */
  readonly #generations = new Map<number, Generation>();
  /** `#links[from][to]`. */
  readonly #links: RouterLink[][] = [];
  /** Keys of the links that hold messages. */
  readonly #holding = new Set<string>();
  #messages = 0;
  #dropped = 0;
  #cancelTimer: (() => void) | null = null;
  #timerDueMs = Number.POSITIVE_INFINITY;
  /** True while the cluster is slowed down and messages have a travel time. */
  #isSlowed = false;
  /** Type of message at which a step stops time. Null: any message. */
  soughtKind: string | null = null;
  #stoppedBy: DeliveredMessage | null = null;
  /** Every change of a link's faults passes here. */
  readonly layers: FaultLayers;

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.#limits = options.limits ?? DEFAULT_QUEUE_LIMITS;
    this.language = options.language ?? RAFT_LANGUAGE;
    this.#tap = new MessageTap(options.now, options.schedule, this.language, () => this.#tableAll());
    this.#addLinks(options.size);
    this.layers = new FaultLayers(options.size, (from, to, faults) => this.#applyFaults(from, to, faults));
  }

  get size(): number {
    return this.#links.length;
  }

  /** Totals of all links since the start. */
  get totals(): { readonly messages: number; readonly dropped: number } {
    let messages = this.#messages;
    for (let from = 0; from < this.size; from++) {
      for (let to = 0; to < this.size; to++) messages += this.#forwarded(from, to).messages;
    }
    return { messages, dropped: this.#dropped };
  }

  /** Adds the links of new nodes, with the faults that they inherit. Existing links do not change. */
  grow(size: number): void {
    if (size <= this.size) return;
    this.#addLinks(size);
    this.layers.grow(size);
  }

  #addLinks(size: number): void {
    while (this.#links.length < size) this.#links.push([]);
    for (const row of this.#links) {
      while (row.length < size) row.push(new RouterLink(this.#limits, this.language));
    }
  }

  /** @param generation number of the node's current run if it may have direct links */
  attach(node: number, deliver: Deliver, generation: Generation | null = null): void {
    this.#mailboxes.set(node, deliver);
    this.admit(node, generation);
  }

  /** Names the run of a node that may send and receive frames directly. Null: all its frames pass this router. */
  admit(node: number, generation: Generation | null): void {
    if (generation === (this.#generations.get(node) ?? null)) return;
    if (generation === null) this.#generations.delete(node);
    else this.#generations.set(node, generation);
    this.#tableNode(node);
  }

  /** Disconnects a node. From then on, all messages to it are lost. */
  detach(node: number): void {
    this.#mailboxes.delete(node);
    this.#generations.delete(node);
    this.#tableNode(node);
  }

  faults(from: number, to: number): LinkFaults {
    return this.#link(from, to).faults;
  }

  counters(from: number, to: number): LinkCounters {
    const counters = this.#link(from, to).counters;
    const { messages, bytes } = this.#forwarded(from, to);
    return {
      ...counters,
      sent: counters.sent + messages,
      delivered: counters.delivered + messages,
      bytes: counters.bytes + bytes,
    };
  }

  /** Returns the latest messages of all links. They are recorded under the same conditions as in `messagesBetween`. */
  latestMessages(count: number): SeenMessages {
    return this.#tap.latest(count);
  }

  /**
   * Returns the latest messages between two nodes. Recording starts with the first request and stops a while after the
   * last one.
   */
  messagesBetween(one: number, other: number): SeenMessages {
    return this.#tap.between(one, other);
  }

  /** Sets the only listener for all messages. While it is set, no frame skips the router. Null removes it. */
  listen(listener: MessageListener | null): void {
    this.#tap.listen(listener);
  }

  /** Returns the messages in flight, in the order in which they are due. A clogged link has none. */
  heldMessages(): readonly HeldMessage[] {
    return this.#released()
      .flatMap(({ from, to, link }) => link.queue.messages.map(message => ({ from, to, message })))
      .sort((one, other) => one.message.dueMs - other.message.dueMs);
  }

  /** Returns the messages that wait on the links from a node, also on clogged links. */
  queuedFrom(node: number): readonly QueuedMessage[] {
    return (this.#links[node] ?? []).flatMap(link => link.queue.messages);
  }

  /** Delivers a held message now. The messages before it on its link arrive first. */
  deliverHeld({ from, to, message }: HeldMessage): void {
    const link = this.#link(from, to);
    this.#release(from, to, link, link.queue.takeThrough(message));
  }

  dropHeld({ from, to, message }: HeldMessage): void {
    const link = this.#link(from, to);
    if (!link.queue.remove(message)) return;
    link.countDropped(1);
    this.#dropped += 1;
    this.#tap.noteRelease(from, to, message, 'drop');
    this.#release(from, to, link, []);
  }

  /** Changes faults of a link. When a clog or a delay ends, the link releases the messages that the other does not hold. */
  setFaults(from: number, to: number, faults: Partial<LinkFaults>): void {
    this.layers.set(from, to, faults);
  }

  #applyFaults(from: number, to: number, faults: LinkFaults): void {
    const link = this.#link(from, to);
    const before = link.faults;
    if (isPerfect(before) && isPerfect(faults)) return;
    link.set(faults);
    const isFaster = longestDelayMs(link.faults) < longestDelayMs(before);
    if (isFaster) link.shortenWaits(this.#pacedMs());
    if ((before.clogged || isFaster) && !link.faults.clogged) {
      this.#release(from, to, link, link.queue.takeDue(this.#pacedMs()));
      if (link.queue.length > 0) this.#wakeAt(link.queue.nextDueMs);
    }
    this.#table(from, to);
    this.#options.onFaults?.();
  }

  /** The message at which the last step stopped time. */
  get stoppedBy(): DeliveredMessage | null {
    return this.#stoppedBy;
  }

  /** Call this after the pace has changed. */
  paceChanged(): void {
    const { pace } = this.#options;
    this.#isSlowed = pace?.isSlowed === true;
    this.#tableAll();
    this.#replan();
  }

  /** Delivers all held messages, even if they are not due yet. Clogged links keep their messages. */
  releaseHeld(): void {
    for (const key of [...this.#holding]) {
      const [from, to] = parseKey(key);
      const link = this.#link(from, to);
      if (!link.faults.clogged) this.#release(from, to, link, link.queue.takeAll());
    }
  }

  receive(frame: Frame): void {
    const link = this.#links[frame.from]?.[frame.to];
    if (link === undefined) return;
    const count = messageCount(frame);
    this.#messages += count;
    link.countSent(count, bodyBytes(frame));
    if (link.isPerfect && !this.#isSlowed) {
      this.#pass(frame, link);
      return;
    }
    const { from, to } = frame;
    const nowMs = this.#pacedMs();
    const { isOn } = this.#tap;
    const passing = link.admit(
      frame,
      nowMs,
      this.#random,
      (reason, message) => {
        if (isOn && reason === 'overflow') this.#tap.noteRelease(from, to, message, reason);
        else if (isOn) this.#tap.note(from, to, message, reason);
        this.#report(from, to, reason, message.kind);
      },
      message => {
        if (isOn) this.#tap.note(from, to, message, 'held');
      },
      this.#isSlowed ? this.#travelMs : undefined,
    );
    if (isOn) for (const message of new Set(passing)) this.#tap.note(from, to, message, 'held');
    if (passing.length > 0) this.#release(from, to, link, passing);
    if (link.queue.length > 0) {
      this.#holding.add(keyOf(from, to));
      if (!link.faults.clogged) this.#wakeAt(link.queue.nextDueMs);
    }
  }

  /** Delivers a frame from a node on another host. The router of that host has already applied the faults of the link. */
  arrive(frame: Frame): void {
    const count = messageCount(frame);
    const mailbox = this.#mailboxes.get(frame.to);
    if (mailbox?.(frame) === true) return;
    this.#report(frame.from, frame.to, mailbox === undefined ? 'node-down' : 'mailbox-full', null, count);
  }

  dispose(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#tap.dispose();
    this.#mailboxes.clear();
    this.#generations.clear();
    this.#holding.clear();
    this.#tableAll();
  }

  /** Updates the forwarding table for a link. Call this after every change that affects whether frames can skip this thread. */
  #table(from: number, to: number): void {
    const { forwarding } = this.#options;
    if (forwarding === undefined) return;
    const isPassed = this.#link(from, to).isPerfect && !this.#isSlowed && !this.#tap.isOn;
    const isFree = isPassed && this.#generations.has(from);
    forwarding.set(from, to, isFree ? (this.#generations.get(to) ?? null) : null);
  }

  #tableNode(node: number): void {
    this.#options.forwarding?.admit(node, this.#generations.get(node) ?? null);
    for (let other = 0; other < this.size; other++) {
      if (other === node) continue;
      this.#table(node, other);
      this.#table(other, node);
    }
  }

  #tableAll(): void {
    for (let node = 0; node < this.size; node++) this.#tableNode(node);
  }

  #forwarded(from: number, to: number): Forwarded {
    return this.#options.forwarding?.forwarded(from, to) ?? NOTHING_FORWARDED;
  }

  /** Forwards a frame on a link without faults. */
  #pass(frame: Frame, link: RouterLink): void {
    if (!this.#tap.isOn) {
      this.#deliver(frame, link);
      return;
    }
    const messages = copiesOf(frame);
    this.#tap.noteFrame(frame, messages, this.#deliver(frame, link) ?? 'delivered');
  }

  #link(from: number, to: number): RouterLink {
    const link = this.#links[from]?.[to];
    if (link === undefined) throw new RangeError(`no link ${from} → ${to}`);
    return link;
  }

  /** Delivers messages that a link has released. @returns whether they were delivered */
  #release(from: number, to: number, link: RouterLink, messages: readonly PackedMessage[]): boolean {
    const isDrained = link.queue.length === 0 && this.#holding.delete(keyOf(from, to));
    let lost: DropReason | null = null;
    if (messages.length > 0) {
      lost = this.#deliver(packFrame(nodeIndex(from), nodeIndex(to), messages), link);
      if (this.#tap.isOn) {
        for (const message of messages) this.#tap.noteRelease(from, to, message, lost ?? 'delivered');
      }
    }
    // Update the table only after the delivery, so that later frames cannot overtake the held messages.
    if (isDrained) this.#table(from, to);
    return lost === null;
  }

  /** Delivers a frame. @returns the reason if the frame was lost, otherwise null */
  #deliver(frame: Frame, link: RouterLink): DropReason | null {
    // Count the messages first, because the arrays of a delivered frame may already belong to another thread.
    const count = messageCount(frame);
    const mailbox = this.#mailboxes.get(frame.to);
    if (mailbox?.(frame) === true) {
      link.countDelivered(count);
      return null;
    }
    link.countDropped(count);
    const reason = mailbox === undefined ? 'node-down' : 'mailbox-full';
    this.#report(frame.from, frame.to, reason, null, count);
    return reason;
  }

  #report(from: number, to: number, reason: DropReason, kind: number | null, count = 1): void {
    this.#dropped += count;
    this.#options.onDrop?.({
      from,
      to,
      reason,
      kind: kind === null ? null : this.language.nameOf(kind),
    });
  }

  /** Current time on the clock that is slowed down together with the cluster. The due times of held messages use this clock. */
  #pacedMs(): number {
    const { now, pace } = this.#options;
    return now() - (pace?.lostMs ?? 0);
  }

  /**
   * Random travel time of a message. Clock messages have none: users do not need to see them, and late replies would be
   * useless.
   */
  readonly #travelMs = (kind: number): number | null => {
    const { travelMs: [min, max] = [0, 0] } = this.#options;
    return this.language.isAside?.(kind) ? null : min + this.#random.unit() * (max - min);
  };

  /** Sets the timer for held messages. While time stands still, no message becomes due. */
  #wakeAt(dueMs: number): void {
    const speed = this.#options.pace?.speed ?? 1;
    if (dueMs >= this.#timerDueMs || speed === 0) return;
    this.#cancelTimer?.();
    this.#timerDueMs = dueMs;
    const delayMs = Math.max(0, dueMs - this.#pacedMs()) / speed;
    this.#cancelTimer = this.#options.schedule(() => this.#deliverDue(), delayMs);
  }

  #replan(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#timerDueMs = Number.POSITIVE_INFINITY;
    const dueMs = Math.min(...this.#released().map(({ link }) => link.queue.nextDueMs));
    if (Number.isFinite(dueMs)) this.#wakeAt(dueMs);
  }

  #deliverDue(): void {
    const nowMs = this.#pacedMs();
    if (this.#options.pace?.stopsAt === 'message') this.#deliverSingly(nowMs);
    else
      for (const { from, to, link } of this.#released()) {
        this.#release(from, to, link, link.queue.takeDue(nowMs));
      }
    this.#replan();
  }

  /** Delivers due messages one at a time, in order of their due times, until a message stops time. */
  #deliverSingly(nowMs: number): void {
    for (;;) {
      const [first] = this.#released().sort(
        (one, other) => one.link.queue.nextDueMs - other.link.queue.nextDueMs,
      );
      if (first === undefined || first.link.queue.nextDueMs > nowMs) return;
      const { from, to, link } = first;
      const messages = link.queue.takeFirst();
      const [message] = messages;
      if (!this.#release(from, to, link, messages) || message === undefined) continue;
      const kind = this.language.nameOf(message.kind) ?? 'unknown';
      const isSought = this.soughtKind === null || this.soughtKind === kind;
      if (!isSought || !this.#options.pace?.stopNow('message')) continue;
      this.#stoppedBy = { from, to, kind, fields: this.language.fieldsOf(message) };
      return;
    }
  }

  /** Links whose held messages only wait for their due time. */
  #released(): { readonly from: number; readonly to: number; readonly link: RouterLink }[] {
    return [...this.#holding]
      .map(key => {
        const [from, to] = parseKey(key);
        return { from, to, link: this.#link(from, to) };
      })
      .filter(({ link }) => !link.faults.clogged && link.queue.length > 0);
  }
}

const NOTHING_FORWARDED: Forwarded = { messages: 0, bytes: 0 };

const keyOf = (from: number, to: number): string => `${from},${to}`;

function parseKey(key: string): readonly [number, number] {
  const [from = '0', to = '0'] = key.split(',');
  return [Number(from), Number(to)];
}
