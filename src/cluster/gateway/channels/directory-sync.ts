/**
 * Keeps the numbers of subscribers current: this node's directory of the other nodes, and the counts in the replicated state.
 *
 * A node with subscribers sends heartbeats outside the log, so that an idle cluster writes nothing. A directory forgets a node whose
 * heartbeats stop, also without a majority. The leader then logs that the node has no subscribers. A node that gets a heartbeat and lacks the
 * sender's counts, for example after a snapshot, requests them through the log.
 *
 * @module
 */
import type { Announcement } from '../../../store/kv/channels/announcement.ts';
import { SubscriberCounts } from '../../../store/kv/channels/subscriber-counts.ts';
import { Announcer, type AnnouncerParts } from './announcer.ts';

const HEARTBEAT_MS = 250;
/** A node is forgotten after this number of missed heartbeats. A stall of this node counts as one. */
const MISSED_HEARTBEATS_MAX = 12;

interface DirectorySyncParts extends AnnouncerParts {
  readonly sendHeartbeat: () => void;
  /** Returns the nodes that have subscribers according to the replicated state. Null if the state has no counts at its format level. */
  readonly loggedNodes: () => readonly number[] | null;
  readonly isLeader: () => boolean;
}

export class DirectorySync {
  /** The subscribers at the other nodes. PUBLISH and PUBSUB read them, and ask no other node. The delivery of messages does not depend on them. */
  readonly directory = new SubscriberCounts();
  readonly announcer: Announcer;
  /** A paused node sends and expects no heartbeats. */
  isPaused = false;
  readonly #parts: DirectorySyncParts;
  /** Missed heartbeats of the other nodes that have subscribers, according to the directory or the state. */
  #missed = new Map<number, number>();
  /** Other nodes about which this node has a record in flight. */
  readonly #inFlight = new Set<number>();
  #timer: NodeJS.Timeout | null = null;
  #isClosed = false;

  constructor(parts: DirectorySyncParts) {
    this.#parts = parts;
    const { node, subscriptions } = parts;
    this.announcer = new Announcer({
      node,
      subscriptions,
      submit: (announcement, ended) => this.#submit(announcement, ended),
    });
    this.#startTimer();
  }

  announced(announcement: Announcement): void {
    const { node, scope } = announcement;
    if (node === this.#parts.node) this.announcer.applied(announcement);
    else this.directory.apply(announcement);
    if (scope !== 'request') this.#missed.delete(node);
    this.#startTimer();
  }

  /** Call this when a snapshot has replaced the state. */
  skipped(): void {
    this.directory.clear();
    const { node, loggedNodes } = this.#parts;
    if (loggedNodes()?.includes(node) === true) this.announcer.announceAll();
    this.#startTimer();
  }

  heardFrom(node: number): void {
    this.#missed.delete(node);
    if (!this.directory.nodes.includes(node)) this.#submitAbout(node, 'request');
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  /** If the other node lives, it answers both kinds of record with all its counts. */
  #submitAbout(node: number, scope: 'request' | 'all'): void {
    if (this.#inFlight.has(node)) return;
    this.#inFlight.add(node);
    this.#submit({ node, id: '', hasMore: false, scope, counts: new Map() }, () =>
      this.#inFlight.delete(node),
    );
  }

  #submit(announcement: Announcement, ended: () => void): void {
    if (this.#isClosed) return;
    const settle = (): void => {
      ended();
      this.#startTimer();
    };
    this.#parts.submit(announcement, settle);
  }

  #startTimer(): void {
    if (this.#isClosed || this.#timer !== null) return;
    const { subscriptions, loggedNodes } = this.#parts;
    const hasCounts = !subscriptions.isEmpty || !this.directory.isEmpty || (loggedNodes()?.length ?? 0) > 0;
    if (!hasCounts && !this.announcer.hasFailed) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      if (!this.isPaused) this.#tick();
      this.#startTimer();
    }, HEARTBEAT_MS);
    this.#timer.unref();
  }

  #tick(): void {
    const { node, subscriptions, sendHeartbeat, loggedNodes } = this.#parts;
    const logged = loggedNodes();
    this.#forgetSilent(logged ?? []);
    if (!subscriptions.isEmpty) sendHeartbeat();
    // The state lacks this node's counts after a rise of the format level, and has those of an earlier start after a restart.
    if (logged !== null) this.announcer.compareWith(logged.includes(node));
    this.announcer.schedule();
  }

  #forgetSilent(logged: readonly number[]): void {
    const others = [...this.directory.nodes, ...logged].filter(node => node !== this.#parts.node);
    this.#missed = new Map(others.map(node => [node, (this.#missed.get(node) ?? 0) + 1]));
    for (const [node, missed] of this.#missed) {
      if (missed <= MISSED_HEARTBEATS_MAX) continue;
      this.directory.forget(node);
      if (logged.includes(node) && this.#parts.isLeader()) this.#submitAbout(node, 'all');
    }
  }
}
