/**
 * Writes this node's numbers of subscribers to the log.
 *
 * A change of subscriptions takes effect when this node applies its announcement. A client therefore receives exactly the messages that
 * count it. One announcement is in flight at a time, and the changes that arrive meanwhile form the next one.
 *
 * @module
 */
import { type Announcement, kindOf, nameOf, type Topic, topicOf } from './announcement.js';
import { SUBSCRIPTION_KINDS, type Subscriptions } from './subscriptions.js';

/** An announcement takes no further topic above this size. The remaining topics go into the next announcements. */
const ANNOUNCEMENT_BYTES = 128 * 1024;
const TOPIC_BYTES = 16;

export interface AnnouncerParts {
  readonly node: number;
  readonly subscriptions: Subscriptions;
  /** Appends an announcement to the log. Calls `ended` later, whatever the outcome is. */
  readonly submit: (announcement: Announcement, ended: () => void) => void;
}

/** A change that waits for its place in the log. A connection has at most one. */
export interface PendingChange {
  /** 1 for each topic that the client joins, -1 for each topic that it leaves. */
  readonly deltas: ReadonlyMap<Topic, number>;
  /** Changes the subscriptions. Returns false if the client is gone. */
  readonly execute: () => boolean;
}

export class Announcer {
  readonly #parts: AnnouncerParts;
  /** Distinguishes the announcements of this start from those that the node replays. */
  readonly #start = Date.now();
  #lastNumber = 0;
  /** Topics whose count in the log may be outdated. */
  readonly #changed = new Set<Topic>();
  /** Topics that have subscribers according to the log. */
  readonly #announced = new Set<Topic>();
  /** Sum of the deltas of all pending changes. */
  readonly #deltas = new Map<Topic, number>();
  /** Changes that no announcement covers yet. */
  #waiting = new Set<PendingChange>();
  #inFlight: { readonly id: string; readonly changes: Set<PendingChange> } | null = null;
  #mustAnnounceAll = false;
  #isScheduled = false;
  /** Whether the last announcement has failed. The caller then calls `schedule` from time to time. */
  hasFailed = false;

  constructor(parts: AnnouncerParts) {
    this.#parts = parts;
  }

  /** Executes the change when this node applies its announcement, or when the announcement fails. */
  add(change: PendingChange): void {
    this.#waiting.add(change);
    this.#addDeltas(change, 1);
    this.changed(change.deltas.keys());
  }

  /** Executes a pending change now. Its announcement still follows. */
  execute(change: PendingChange): void {
    const wasPending = this.#waiting.delete(change) || this.#inFlight?.changes.delete(change) === true;
    if (!wasPending) return;
    this.#addDeltas(change, -1);
    if (!change.execute()) this.changed(change.deltas.keys());
  }

  /** Announces the current counts of these topics. */
  changed(topics: Iterable<Topic>): void {
    for (const topic of topics) {
      // While the log takes nothing, topics that come and go must not pile up.
      if (this.#countOf(topic) > 0 || this.#announced.has(topic)) this.#changed.add(topic);
      else this.#changed.delete(topic);
    }
    this.schedule();
  }

  announceAll(): void {
    this.#mustAnnounceAll = true;
    this.schedule();
  }

  /** Called for each record about this node. */
  applied({ id }: Announcement): void {
    // Any other record is a request, an announcement of an earlier start, or one whose outcome was unknown.
    if (id !== this.#inFlight?.id) this.#mustAnnounceAll = true;
    else this.#endFlight();
    this.schedule();
  }

  /** Sends the next announcement at the end of this turn, if one is due. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      const isDue = this.#mustAnnounceAll || this.#changed.size > 0 || this.#waiting.size > 0;
      if (isDue && this.#inFlight === null) this.#send();
    });
  }

  #send(): void {
    if (this.#mustAnnounceAll) this.#startOver();
    const scope = this.#announced.size === 0 ? 'all' : 'changes';
    const counts = this.#takeCounts();
    const id = `${this.#start}.${++this.#lastNumber}`;
    const isLastPart = this.#changed.size === 0;
    this.#inFlight = { id, changes: isLastPart ? this.#waiting : new Set() };
    if (isLastPart) this.#waiting = new Set();
    this.#parts.submit({ node: this.#parts.node, id, scope, counts }, () => {
      this.hasFailed = this.#inFlight?.id === id;
      if (!this.hasFailed) return;
      this.#mustAnnounceAll = true;
      this.#endFlight();
    });
  }

  #startOver(): void {
    this.#mustAnnounceAll = false;
    this.#announced.clear();
    this.#changed.clear();
    for (const topic of this.#deltas.keys()) this.#changed.add(topic);
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const name of this.#parts.subscriptions.names(kind)) this.#changed.add(topicOf(kind, name));
    }
  }

  #takeCounts(): ReadonlyMap<Topic, number> {
    const counts = new Map<Topic, number>();
    let bytes = 0;
    for (const topic of this.#changed) {
      if (bytes > ANNOUNCEMENT_BYTES) break;
      bytes += TOPIC_BYTES + topic.length;
      const count = this.#countOf(topic);
      counts.set(topic, count);
      this.#changed.delete(topic);
      if (count > 0) this.#announced.add(topic);
      else this.#announced.delete(topic);
    }
    return counts;
  }

  #endFlight(): void {
    for (const change of this.#inFlight?.changes ?? []) this.execute(change);
    this.#inFlight = null;
  }

  /** Number of subscribers after all pending changes. */
  #countOf(topic: Topic): number {
    const present = this.#parts.subscriptions.countOf(kindOf(topic), nameOf(topic));
    return Math.max(present + (this.#deltas.get(topic) ?? 0), 0);
  }

  #addDeltas({ deltas }: PendingChange, sign: 1 | -1): void {
    for (const [topic, delta] of deltas) {
      const sum = (this.#deltas.get(topic) ?? 0) + sign * delta;
      if (sum === 0) this.#deltas.delete(topic);
      else this.#deltas.set(topic, sum);
    }
  }
}
