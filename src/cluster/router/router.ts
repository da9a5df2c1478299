/**
 * The router applies the connection matrix to the messages between nodes.
 *
 * `matrix[from][to]` is the link in one direction. Its loss rate, `faults.drop`, is the number in the file `matrix`. A link can also filter,
 * delay, duplicate and reorder messages, and have a bandwidth. Nodes send *frames* of one or more messages, and the router drops, holds or delivers each message.
 * The router never tells the sender, and never retries: Raft must cope.
 *
 * One seeded generator makes all random decisions, so the same seed and the same frames give the same run.
 *
 * @module
 */

import { Random } from '../../base/random.ts';
import { isPerfect, type LinkFaults } from '../../contract/link-faults.ts';
import type { LinkCounters } from '../../contract/status/status.ts';
import { nodeIndex } from '../../store/node/peer-id.ts';
import { bodyBytes, type Frame } from '../../store/node/wire/frame.ts';
import { DirectLinks } from './direct-links.ts';
import { FaultLayers } from './fault-layers.ts';
import type { Generation } from './forwarding-table.ts';
import { messageAt, messageCount, type PackedMessage, packFrame } from './frame-pack.ts';
import { HeldMessages } from './held-messages.ts';
import { DEFAULT_QUEUE_LIMITS } from './link-queue.ts';
import { type MessageLanguage, RAFT_LANGUAGE } from './message-language.ts';
import { copiesOf, MessageTap } from './message-tap.ts';
import { type DropReason, RouterLink } from './router-link.ts';
import type { RouterOptions } from './router-options.ts';
import { SlowMotion } from './slow-motion.ts';
import { Stepping } from './stepping.ts';

/** Delivers a frame to a node. Returns false if the node's mailbox is full and the frame is lost. */
export type Deliver = (frame: Frame) => boolean;

export class Router {
  readonly language: MessageLanguage;
  /** Every change of the matrix passes here, so that it can be undone. */
  readonly layers: FaultLayers;
  /** Releases delayed messages when they are due. */
  readonly held: HeldMessages;
  /** Shows the messages to users. */
  readonly tap: MessageTap;
  readonly slowMotion: SlowMotion;
  readonly stepping: Stepping;
  readonly #matrix: RouterLink[][] = [];
  readonly #mailboxes = new Map<number, Deliver>();
  /** Lets the frames of healthy links skip the router. Those frames never reach `receive`. */
  readonly #direct: DirectLinks;
  readonly #random: Random;
  readonly #options: RouterOptions;
  #messages = 0;
  #dropped = 0;

  /** Takes a frame from its sender, and applies the matrix. */
  receive(frame: Frame): void {
    const link = this.#matrix[frame.from]?.[frame.to];
    if (link === undefined) return;
    const count = messageCount(frame);
    this.#messages += count;
    link.countSent(count, bodyBytes(frame));
    if (link.isPerfect && !this.slowMotion.isOn) this.#deliverWhole(link, frame);
    else this.#routeEach(link, frame);
  }

  /** Drops, holds or delivers each message of a frame. Each message has its own draw against the loss rate. */
  #routeEach(link: RouterLink, frame: Frame): void {
    const nowMs = this.slowMotion.nowMs();
    const passing: PackedMessage[] = [];
    for (let position = 0; position < messageCount(frame); position++) {
      const message = messageAt(frame, position);
      if (link.filters(message.kind)) {
        this.#drop(link, message, 'filter');
        continue;
      }
      // A message that the link loses has used the bandwidth too.
      const sentMs = link.transmit(message, nowMs, this.#matrix[link.from] ?? []);
      if (sentMs === null) {
        this.#drop(link, message, 'overflow');
      } else if (this.#random.chance(link.faults.drop)) {
        this.#drop(link, message, 'drop');
      } else {
        // Without a delay, a message is due now. A duplicated message has two due times.
        for (const dueMs of link.dueTimes(message, sentMs, this.#random, this.slowMotion.travelMs)) {
          if (dueMs > nowMs || link.holdsAll) this.#hold(link, message, dueMs);
          else passing.push(message);
        }
      }
    }
    this.tap.notePassing(link.from, link.to, passing);
    if (passing.length > 0) this.#deliver(link, passing);
    this.held.watch(link);
  }

  #drop(link: RouterLink, message: PackedMessage, reason: DropReason): void {
    link.countDropped(1);
    this.tap.note(link.from, link.to, message, reason);
    this.#reportLoss(link, reason, message.kind);
    this.#traceLoss([message.id]);
  }

  /** Queues a message on its link. `held` passes it to `#deliver` when it is due and the link is not clogged. A full queue drops it. */
  #hold(link: RouterLink, message: PackedMessage, dueMs: number): void {
    this.tap.note(link.from, link.to, message, 'held');
    if (link.hold(message, dueMs)) return;
    link.countDropped(1);
    this.tap.noteRelease(link.from, link.to, message, 'overflow');
    this.#reportLoss(link, 'overflow', message.kind);
    this.#traceLoss([message.id]);
  }

  /** Delivers messages as one new frame. @returns false if they are lost */
  #deliver(link: RouterLink, messages: readonly PackedMessage[]): boolean {
    const { from, to } = link;
    const fate = this.#post(link, packFrame(nodeIndex(from), nodeIndex(to), messages));
    for (const message of messages) this.tap.noteRelease(from, to, message, fate);
    return fate === 'delivered';
  }

  #deliverWhole(link: RouterLink, frame: Frame): void {
    const copies = this.tap.isOn ? copiesOf(frame) : null;
    const fate = this.#post(link, frame);
    if (copies !== null) this.tap.noteFrame(frame, copies, fate);
  }

  /** Puts a frame into the mailbox of its receiver. The frame is lost if the receiver is down, or if the mailbox is full. */
  #post(link: RouterLink, frame: Frame): 'delivered' | DropReason {
    // Count the messages first, because the arrays of a delivered frame may already belong to another thread.
    const count = messageCount(frame);
    const mailbox = this.#mailboxes.get(frame.to);
    if (mailbox?.(frame) === true) {
      link.countDelivered(count);
      return 'delivered';
    }
    link.countDropped(count);
    const reason = mailbox === undefined ? 'node-down' : 'mailbox-full';
    this.#reportLoss(link, reason, null, count);
    this.#traceLoss(frame.ids);
    return reason;
  }

  /** Delivers a frame from a node on another host. The router of that host has already applied the matrix. */
  arrive(frame: Frame): void {
    const count = messageCount(frame);
    const mailbox = this.#mailboxes.get(frame.to);
    if (mailbox?.(frame) === true) return;
    this.#reportLoss(frame, mailbox === undefined ? 'node-down' : 'mailbox-full', null, count);
  }

  #reportLoss({ from, to }: RouterLink | Frame, reason: DropReason, kind: number | null, count = 1): void {
    this.#dropped += count;
    this.#options.onDrop?.({ from, to, reason, kind: kind === null ? null : this.language.nameOf(kind) });
  }

  #traceLoss(ids: readonly (number | undefined)[] = []): void {
    for (const id of ids) if (id !== undefined && id > 0) this.#options.onTracedDrop?.(id);
  }

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#random = new Random(options.seed);
    this.language = options.language ?? RAFT_LANGUAGE;
    this.#addLinks(options.size);
    this.#direct = new DirectLinks(options.forwarding, {
      size: () => this.size,
      needsRouter: (from, to) => !this.#link(from, to).isPerfect || this.slowMotion.isOn || this.tap.isOn,
    });
    this.tap = new MessageTap(options.now, options.schedule, this.language, () => this.#direct.updateAll());
    this.stepping = new Stepping(options.pace, this.language);
    this.slowMotion = new SlowMotion(options, this.stepping, this.#random, () => {
      this.#direct.updateAll();
      this.held.reschedule();
    });
    this.held = new HeldMessages({
      clock: this.slowMotion,
      stepping: this.stepping,
      schedule: options.schedule,
      link: (from, to) => this.#link(from, to),
      deliver: (link, messages) => this.#deliver(link, messages),
      onDropped: ({ from, to, message }) => {
        this.#dropped += 1;
        this.tap.noteRelease(from, to, message, 'drop');
        this.#traceLoss([message.id]);
      },
      onEmptied: ({ from, to }) => this.#direct.update(from, to),
    });
    this.layers = new FaultLayers(options.size, (from, to, faults) => this.#changeLink(from, to, faults));
  }

  /** Number of rows and of columns of the matrix. */
  get size(): number {
    return this.#matrix.length;
  }

  faults(from: number, to: number): LinkFaults {
    return this.#link(from, to).faults;
  }

  /** Returns the receivers of a node's cut links. */
  cutFrom(from: number): readonly number[] {
    return this.#matrix.flatMap((_, to) => (to !== from && this.faults(from, to).drop === 1 ? to : []));
  }

  /** Changes faults of a link. When a clog or a delay ends, the link releases the messages that the other does not hold. */
  setFaults(from: number, to: number, faults: Partial<LinkFaults>): void {
    this.layers.set(from, to, faults);
  }

  #changeLink(from: number, to: number, faults: LinkFaults): void {
    const link = this.#link(from, to);
    const before = link.faults;
    if (isPerfect(before) && isPerfect(faults)) return;
    link.set(faults);
    this.held.faultsChanged(link, before);
    this.#direct.update(from, to);
    this.#options.onFaults?.();
  }

  /** Adds the links of new nodes, with the faults that they inherit. Existing links do not change. */
  grow(size: number): void {
    if (size <= this.size) return;
    this.#addLinks(size);
    this.layers.grow(size);
  }

  #addLinks(size: number): void {
    const limits = this.#options.limits ?? DEFAULT_QUEUE_LIMITS;
    while (this.#matrix.length < size) this.#matrix.push([]);
    for (const [from, row] of this.#matrix.entries()) {
      while (row.length < size) row.push(new RouterLink(from, row.length, limits, this.language));
    }
  }

  #link(from: number, to: number): RouterLink {
    const link = this.#matrix[from]?.[to];
    if (link === undefined) throw new RangeError(`no link ${from} → ${to}`);
    return link;
  }

  /** @param generation number of the node's current run if it may have direct links */
  attach(node: number, deliver: Deliver, generation: Generation | null = null): void {
    this.#mailboxes.set(node, deliver);
    this.admit(node, generation);
  }

  /** Names the run of a node that may send and receive frames directly. Null: all its frames pass this router. */
  admit(node: number, generation: Generation | null): void {
    this.#direct.admit(node, generation);
  }

  /** Disconnects a node. From then on, all messages to it are lost, and so are those that wait for its bandwidth. */
  detach(node: number): void {
    this.#mailboxes.delete(node);
    this.#direct.remove(node);
    for (const link of this.#matrix[node] ?? [])
      for (const message of link.abandonUnsent(this.slowMotion.nowMs()))
        this.held.drop({ from: node, to: link.to, message });
  }

  counters(from: number, to: number): LinkCounters {
    const counters = this.#link(from, to).counters;
    const { messages, bytes } = this.#direct.forwarded(from, to);
    return {
      ...counters,
      sent: counters.sent + messages,
      delivered: counters.delivered + messages,
      bytes: counters.bytes + bytes,
    };
  }

  /** Totals of all links since the start. */
  get totals(): { readonly messages: number; readonly dropped: number } {
    let messages = this.#messages;
    for (let from = 0; from < this.size; from++) {
      for (let to = 0; to < this.size; to++) messages += this.#direct.forwarded(from, to).messages;
    }
    return { messages, dropped: this.#dropped };
  }

  dispose(): void {
    this.held.dispose();
    this.tap.dispose();
    this.#mailboxes.clear();
    this.#direct.dispose();
  }
}
