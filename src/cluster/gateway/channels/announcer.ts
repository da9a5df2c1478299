/**
 * Writes this node's numbers of subscribers to the log.
 *
 * A change of subscriptions takes effect when this node applies its announcement. A client therefore receives exactly the messages that
 * count it. The announcement leaves at once, so that it precedes the later commands of this node's other clients: redis-py, for example,
 * publishes without waiting for the confirmation.
 *
 * @module
 */
import { type Announcement, kindOf, nameOf, type Topic, topicOf } from './announcement.js';
import { SUBSCRIPTION_KINDS, type Subscriptions } from './subscriptions.js';

/** An announcement takes no further topic above this size. The remaining topics go into the next announcements. */
const ANNOUNCEMENT_BYTES = 128 * 1024;
const TOPIC_BYTES = 16;
/** At this number of announcements in flight, further changes wait and share the next announcement. */
const IN_FLIGHT_MAX = 1024;

export interface AnnouncerParts {
  readonly node: number;
  readonly subscriptions: Subscriptions;
  /** Appends an announcement to the log. Calls `ended` later, whatever the outcome is. */
  readonly submit: (announcement: Announcement, ended: () => void, database: number) => void;
}

/** A change that waits for its place in the log. */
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
  /** The changes of each announcement in flight by its id, oldest first. */
  readonly #inFlight = new Map<string, ReadonlySet<PendingChange>>();
  readonly #pending = new Set<PendingChange>();
  #mustAnnounceAll = false;
  #isScheduled = false;
  /** Whether the last announcement has failed. The caller then calls `schedule` from time to time. */
  hasFailed = false;

  constructor(parts: AnnouncerParts) {
    this.#parts = parts;
  }

  /**
   * Executes the change when this node applies its announcement, or when the announcement fails.
   * @param database the client's database. The commands of one database share a batch, and so keep their order.
   */
  add(change: PendingChange, database: number): void {
    this.#pending.add(change);
    this.#waiting.add(change);
    this.#addDeltas(change, 1);
    this.changed(change.deltas.keys());
    if (!this.hasFailed && this.#inFlight.size < IN_FLIGHT_MAX) this.#send(database);
  }

  /** Executes a pending change now. Its announcement still follows. */
  execute(change: PendingChange): void {
    if (!this.#pending.delete(change)) return;
    this.#waiting.delete(change);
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
    const [expected] = this.#inFlight.keys();
    // Any other record is a request, or an announcement that is out of order or from an earlier start.
    if (id !== expected) this.#mustAnnounceAll = true;
    this.#endFlight(id);
    this.schedule();
  }

  /** Sends the next announcement at the end of this turn, if one is due. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      const isDue = this.#mustAnnounceAll || this.#changed.size > 0 || this.#waiting.size > 0;
      if (isDue && this.#inFlight.size === 0) this.#send(0);
    });
  }

  #send(database: number): void {
    if (this.#mustAnnounceAll) this.#startOver();
    const scope = this.#announced.size === 0 ? 'all' : 'changes';
    const counts = this.#takeCounts();
    const id = `${this.#start}.${++this.#lastNumber}`;
    const isLastPart = this.#changed.size === 0;
    this.#inFlight.set(id, isLastPart ? this.#waiting : new Set());
    if (isLastPart) this.#waiting = new Set();
    const ended = (): void => {
      this.hasFailed = this.#inFlight.has(id);
      if (this.hasFailed) this.#mustAnnounceAll = true;
      else this.schedule();
      this.#endFlight(id);
    };
    this.#parts.submit({ node: this.#parts.node, id, scope, counts }, ended, database);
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

  #endFlight(id: string): void {
    for (const change of this.#inFlight.get(id) ?? []) this.execute(change);
    this.#inFlight.delete(id);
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
