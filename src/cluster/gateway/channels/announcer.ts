/**
 * Writes this node's numbers of subscribers to the log. An announcement has absolute counts, so a later one corrects any mistake.
 *
 * @module
 */

import {
  type Announcement,
  kindOf,
  nameOf,
  type Topic,
  topicOf,
} from '../../../store/kv/channels/announcement.ts';
import { shrinkable } from '../../../store/thresholds.ts';
import { SUBSCRIPTION_KINDS, type Subscriptions } from './subscriptions.ts';

/** An announcement takes no further topic above this size. The remaining topics go into the next announcements. */
let ANNOUNCEMENT_BYTES = 128 * 1024;
const TOPIC_BYTES = 16;
/** At this number of announcements in flight, further changes wait and share the next announcement. */
const IN_FLIGHT_MAX = 1024;

shrinkable(size => {
  ANNOUNCEMENT_BYTES = size(ANNOUNCEMENT_BYTES, 32);
});

export interface AnnouncerParts {
  readonly node: number;
  readonly subscriptions: Subscriptions;
  /** Appends an announcement to the log. Calls `ended` later, whatever the outcome is. */
  readonly submit: (announcement: Announcement, ended: () => void) => void;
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
  /** The callbacks that wait for the next announcement. */
  #waiting: (() => void)[] = [];
  /** The callbacks of each announcement in flight by its id, oldest first. */
  readonly #inFlight = new Map<string, readonly (() => void)[]>();
  #mustAnnounceAll = false;
  #isScheduled = false;
  /** Whether the last announcement has failed. The next call of `schedule` retries it. */
  hasFailed = false;

  constructor(parts: AnnouncerParts) {
    this.#parts = parts;
  }

  /** Announces the current count of this topic. */
  changed(topic: Topic): void {
    // While the log takes nothing, topics that come and go must not pile up.
    if (this.#countOf(topic) > 0 || this.#announced.has(topic)) this.#changed.add(topic);
    else this.#changed.delete(topic);
    this.schedule();
  }

  /** Calls `done` when this node has applied the announcement of all changes so far, or when an announcement has failed. */
  afterAnnouncement(done: () => void): void {
    this.#waiting.push(done);
    this.schedule();
  }

  announceAll(): void {
    this.#mustAnnounceAll = true;
    this.schedule();
  }

  /** Announces all counts if the replicated state is wrong about whether this node has any. */
  compareWith(hasLoggedCounts: boolean): void {
    if (this.#inFlight.size === 0 && hasLoggedCounts !== this.#announced.size > 0) this.announceAll();
  }

  /** Called for each record about this node. */
  applied({ id, scope, counts }: Announcement): void {
    const [oldest] = this.#inFlight.keys();
    const waiting = this.#inFlight.get(id);
    this.#inFlight.delete(id);
    if (id === oldest) {
      for (const done of waiting ?? []) done();
    } else {
      // The record is a request, comes from an earlier start, or has overtaken an announcement that will overwrite its counts.
      this.#mustAnnounceAll ||= waiting === undefined || scope === 'all';
      for (const topic of counts.keys()) this.#changed.add(topic);
      this.#waiting = this.#waiting.concat(waiting ?? []);
    }
    this.schedule();
  }

  /** Sends the next announcement, if one is due. The commands that a client has sent together share it. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    queueMicrotask(() => {
      this.#isScheduled = false;
      const isDue = this.#mustAnnounceAll || this.#changed.size > 0 || this.#waiting.length > 0;
      const isUrgent = this.#waiting.length > 0 && !this.hasFailed;
      if (isDue && this.#inFlight.size < (isUrgent ? IN_FLIGHT_MAX : 1)) this.#send();
    });
  }

  #send(): void {
    if (this.#mustAnnounceAll) this.#startOver();
    const scope = this.#announced.size === 0 ? 'all' : 'changes';
    const counts = this.#takeCounts();
    const id = `${this.#start}.${++this.#lastNumber}`;
    const hasMore = this.#changed.size > 0;
    this.#inFlight.set(id, hasMore ? [] : this.#waiting.splice(0));
    this.#parts.submit({ node: this.#parts.node, id, hasMore, scope, counts }, () => this.#ended(id));
  }

  #ended(id: string): void {
    const waiting = this.#inFlight.get(id);
    this.hasFailed = this.#inFlight.delete(id);
    if (waiting === undefined) return;
    this.#mustAnnounceAll = true;
    for (const done of [...waiting, ...this.#waiting.splice(0)]) done();
  }

  #startOver(): void {
    this.#mustAnnounceAll = false;
    this.#announced.clear();
    this.#changed.clear();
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

  #countOf(topic: Topic): number {
    return this.#parts.subscriptions.stayingCountOf(kindOf(topic), nameOf(topic));
  }
}
