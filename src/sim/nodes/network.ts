/**
 * The network of a run. It delays, drops, duplicates, reorders and holds messages, according to the plan and the active faults.
 *
 * The router's own links decide what the faults of single links do. The network adds the wire: it passes messages without encoding them, and knows
 * each arrival time in advance, so that the lab can show messages in flight.
 *
 * @module
 */

import { DEFAULT_QUEUE_LIMITS } from '../../cluster/router/link-queue.js';
import { RAFT_LANGUAGE } from '../../cluster/router/message-language.js';
import { RouterLink } from '../../cluster/router/router-link.js';
import type { LinkFaults } from '../../contract/link-faults.js';
import { PERFECT_LINK } from '../../contract/link-faults.js';
import { nodeOf } from '../../store/node/peer-id.js';
import { ByteWriter } from '../../store/node/wire/byte-writer.js';
import { decodeMessage, encodeMessage, kindNumber } from '../../store/node/wire/codec.js';
import type { NodeMessage } from '../../store/node/wire/messages.js';
import type { SimulationCoverage } from '../coverage.js';
import type { EventQueue } from '../event-queue.js';
import type { NetworkPlan } from '../plan/plan.js';
import { exponential, type Random } from '../random.js';

/** A message in transit, for code that displays it. */
export interface Flight {
  readonly from: number;
  readonly to: number;
  readonly message: NodeMessage;
  readonly sentMs: number;
  /** Arrival time. Null if the message is lost. */
  readonly arrivesMs: number | null;
}

/** A message that is held until the user removes the clog of its link. */
interface Clogged {
  readonly from: number;
  readonly to: number;
  readonly message: NodeMessage;
}

/** All messages that a node sends to another node at the same time. They arrive together and in order. */
interface Parcel {
  readonly sentMs: number;
  readonly arrivesMs: number;
  readonly messages: NodeMessage[];
  isDelivered: boolean;
}

const keyOf = (from: number, to: number): number => from * 256 + to;

/** Links through which no message passes. The blocks are counted per link, because faults can overlap. */
class LinkBlocks {
  readonly #counts = new Map<number, number>();
  #blocked = 0;

  change(from: number, to: number, by: 1 | -1): void {
    const link = keyOf(from, to);
    this.#counts.set(link, (this.#counts.get(link) ?? 0) + by);
    this.#blocked += by;
  }

  has(from: number, to: number): boolean {
    return this.#blocked > 0 && (this.#counts.get(keyOf(from, to)) ?? 0) > 0;
  }

  clear(): void {
    this.#counts.clear();
    this.#blocked = 0;
  }
}

export class Network {
  readonly #plan: NetworkPlan;
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #coverage: SimulationCoverage;
  readonly #deliver: (to: number, messages: readonly NodeMessage[]) => void;
  readonly #cut = new LinkBlocks();
  readonly #clogged = new LinkBlocks();
  /** The last parcel by sender and receiver. Messages sent at the same time are added to it. */
  readonly #last: (Parcel | undefined)[][] = [];
  readonly #writer = new ByteWriter();
  /** Messages in transit that will not be delivered. */
  readonly #lost = new Set<NodeMessage>();
  #held: NodeMessage[] = [];
  #extraDrop = 0;
  #faultless = false;
  /** The links whose faults a user has set during the run. The faults of the plan affect the whole network instead. */
  readonly #links = new Map<number, RouterLink>();
  #cloggedLinks: Clogged[] = [];
  /** Number of messages by sender and receiver. */
  readonly #sent: number[][] = [];
  readonly #dropped = new Map<RouterLink, number>();
  /** Called for every message that is sent, including those that are lost. */
  onFlight: ((flight: Flight) => void) | null = null;
  /** Called when the faults of a single link have changed. */
  onFaults: (() => void) | null = null;

  constructor(
    plan: NetworkPlan,
    queue: EventQueue,
    random: Random,
    coverage: SimulationCoverage,
    deliver: (to: number, messages: readonly NodeMessage[]) => void,
  ) {
    this.#plan = plan;
    this.#queue = queue;
    this.#random = random;
    this.#coverage = coverage;
    this.#deliver = (to, messages) =>
      deliver(to, this.#lost.size === 0 ? messages : messages.filter(message => !this.#lost.delete(message)));
  }

  /** Drops a message that is in transit. */
  lose(message: NodeMessage): void {
    this.#lost.add(message);
  }

  /** Sends a message. @param sender the node that sends the message; for a forwarded message, this is not its `from` */
  send(sender: number, message: NodeMessage): void {
    const to = nodeOf(message.to);
    this.#sent[sender] ??= [];
    this.#sent[sender][to] = this.sent(sender, to) + 1;
    if (this.#cut.has(sender, to)) {
      this.#coverage.add('message-cut');
      this.#fly(sender, to, message, null);
      return;
    }
    const sent = this.#plan.encoded ? this.#throughCodec(message) : withOwnBytes(message);
    if (this.#clogged.has(sender, to)) {
      this.#coverage.add('message-clogged');
      this.#held.push(sent);
      return;
    }
    const link = this.#links.get(keyOf(sender, to));
    if (link?.isPerfect === false) {
      this.#underFaults(sender, to, sent, link);
      return;
    }
    const { drop, duplicate, reorder } = this.#plan;
    const loss = this.#faultless ? 0 : 1 - (1 - drop) * (1 - this.#extraDrop);
    if (this.#faultless || (loss === 0 && duplicate === 0 && reorder === 0)) this.#together(sender, to, sent);
    else this.#alone(sender, to, sent, loss);
  }

  #together(sender: number, to: number, message: NodeMessage): void {
    this.#last[sender] ??= [];
    const lastFrom = this.#last[sender];
    const sentMs = this.#queue.nowMs;
    const last = lastFrom[to];
    if (last !== undefined && last.sentMs === sentMs && !last.isDelivered) {
      last.messages.push(message);
      this.#fly(sender, to, message, last.arrivesMs);
      return;
    }
    const delayMs = this.#faultless ? this.#plan.minMs : this.#delayMs();
    const parcel: Parcel = { sentMs, arrivesMs: sentMs + delayMs, messages: [message], isDelivered: false };
    lastFrom[to] = parcel;
    this.#fly(sender, to, message, parcel.arrivesMs);
    this.#queue.after(delayMs, () => {
      parcel.isDelivered = true;
      this.#deliver(to, parcel.messages);
    });
  }

  #alone(sender: number, to: number, message: NodeMessage, loss: number): void {
    const { duplicate, reorder, reorderMs } = this.#plan;
    if (this.#random.chance(loss)) {
      this.#coverage.add('message-dropped');
      this.#fly(sender, to, message, null);
      return;
    }
    let delayMs = this.#delayMs();
    if (this.#random.chance(reorder)) {
      this.#coverage.add('message-reordered');
      delayMs += this.#random.unit() * reorderMs;
    }
    this.#schedule(sender, to, message, delayMs);
    if (this.#random.chance(duplicate)) {
      this.#coverage.add('message-duplicated');
      this.#schedule(sender, to, withOwnBytes(message), delayMs + this.#random.unit() * reorderMs);
    }
  }

  #delayMs(): number {
    return this.#plan.minMs + exponential(this.#random, this.#plan.meanMs);
  }

  #underFaults(sender: number, to: number, message: NodeMessage, link: RouterLink): void {
    const { nowMs } = this.#queue;
    const routerMs = link.faults.delayMs > 0 ? (this.#plan.routerMs ?? 0) : 0;
    const fate = link.decide(kindNumber(message.type), nowMs, this.#random, () => this.#delayMs() + routerMs);
    if (typeof fate === 'string') {
      this.#dropped.set(link, (this.#dropped.get(link) ?? 0) + 1);
      this.#coverage.add('message-dropped');
      this.#fly(sender, to, message, null);
    } else if (link.faults.clogged) {
      this.#coverage.add('message-clogged');
      this.#cloggedLinks.push({ from: sender, to, message });
    } else {
      for (const [copy, dueMs] of fate.entries())
        this.#schedule(sender, to, copy === 0 ? message : withOwnBytes(message), dueMs - nowMs);
    }
  }

  #fly(from: number, to: number, message: NodeMessage, arrivesMs: number | null): void {
    this.onFlight?.({ from, to, message, sentMs: this.#queue.nowMs, arrivesMs });
  }

  #schedule(from: number, to: number, message: NodeMessage, delayMs: number): void {
    this.#fly(from, to, message, this.#queue.nowMs + delayMs);
    this.#queue.after(delayMs, () => this.#deliver(to, [message]));
  }

  #throughCodec(message: NodeMessage): NodeMessage {
    encodeMessage(this.#writer, message);
    return decodeMessage(kindNumber(message.type), this.#writer.take());
  }

  /** Returns the number of messages that were sent over a link, including those that it lost. */
  sent(from: number, to: number): number {
    return this.#sent[from]?.[to] ?? 0;
  }

  /** Returns the number of messages that the faults of a single link have dropped. */
  dropped(from: number, to: number): number {
    const link = this.#links.get(keyOf(from, to));
    return link === undefined ? 0 : (this.#dropped.get(link) ?? 0);
  }

  faults(from: number, to: number): LinkFaults {
    return this.#links.get(keyOf(from, to))?.faults ?? PERFECT_LINK;
  }

  /** Returns whether a fault of the plan blocks the link now, and which kind. */
  blockOf(from: number, to: number): 'cut' | 'clogged' | null {
    if (this.#cut.has(from, to)) return 'cut';
    return this.#clogged.has(from, to) ? 'clogged' : null;
  }

  /** Changes the faults of a link. If this removes a clog, the held messages are released. */
  setFaults(from: number, to: number, faults: Partial<LinkFaults>): void {
    const changed = this.#links.get(keyOf(from, to)) ?? new RouterLink(DEFAULT_QUEUE_LIMITS, RAFT_LANGUAGE);
    changed.set(faults);
    this.#links.set(keyOf(from, to), changed);
    this.onFaults?.();
    const held = this.#cloggedLinks;
    this.#cloggedLinks = held.filter(link => this.faults(link.from, link.to).clogged);
    for (const link of held) {
      if (!this.faults(link.from, link.to).clogged)
        this.#schedule(link.from, link.to, link.message, this.#delayMs());
    }
  }

  /** Cuts (`by` 1) or restores (`by` -1) the links from each node in `from` to each node in `to`. */
  cut(from: readonly number[], to: readonly number[], by: 1 | -1): void {
    for (const sender of from) {
      for (const receiver of to) if (sender !== receiver) this.#cut.change(sender, receiver, by);
    }
  }

  clog(from: readonly number[], to: readonly number[], by: 1 | -1): void {
    for (const sender of from) {
      for (const receiver of to) if (sender !== receiver) this.#clogged.change(sender, receiver, by);
    }
    if (by === -1) this.#release();
  }

  setExtraDrop(probability: number): void {
    this.#extraDrop = probability;
  }

  /** Removes all faults. No message is lost from now on. */
  heal(): void {
    this.#cut.clear();
    this.#clogged.clear();
    this.#extraDrop = 0;
    this.#faultless = true;
    this.#release();
  }

  #release(): void {
    const held = this.#held;
    this.#held = [];
    for (const message of held) {
      const to = nodeOf(message.to);
      if (this.#clogged.has(nodeOf(message.from), to)) this.#held.push(message);
      else this.#schedule(nodeOf(message.from), to, message, this.#random.unit() * 5);
    }
  }
}

/**
 * Copies the bytes of a message. Receivers keep these bytes, and a leader modifies proposals in place, so sender and receiver must not share them.
 */
function withOwnBytes(message: NodeMessage): NodeMessage {
  switch (message.type) {
    case 'Propose':
      return { ...message, entries: message.entries.map(entry => ({ ...entry, data: entry.data.slice() })) };
    case 'SnapshotChunk':
      return { ...message, bytes: message.bytes.slice() };
    default:
      return message;
  }
}
