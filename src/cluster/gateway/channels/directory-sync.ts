/**
 * Keeps the directories of all nodes current.
 *
 * A node with subscribers sends heartbeats outside the log, so that an idle cluster writes nothing. A directory forgets a node whose
 * heartbeats stop. A node that gets a heartbeat and lacks the sender's counts, for example after a snapshot, requests them through the log.
 *
 * @module
 */
import { type Announcement, decodeAnnouncement } from './announcement.ts';
import { Announcer, type AnnouncerParts } from './announcer.ts';
import { Directory } from './directory.ts';

const HEARTBEAT_MS = 250;

interface DirectorySyncParts extends AnnouncerParts {
  readonly sendHeartbeat: () => void;
}

export class DirectorySync {
  readonly directory = new Directory();
  readonly announcer: Announcer;
  /** A paused node sends and expects no heartbeats. */
  isPaused = false;
  readonly #parts: DirectorySyncParts;
  /** Nodes for which a request is in flight. */
  readonly #requested = new Set<number>();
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
  }

  announced(words: readonly string[]): void {
    const announcement = decodeAnnouncement(words);
    if (announcement.node === this.#parts.node) this.announcer.applied(announcement);
    else this.directory.apply(announcement);
    this.#startTimer();
  }

  heardFrom(node: number): void {
    if (this.directory.heardFrom(node) || this.#requested.has(node)) return;
    this.#requested.add(node);
    this.#submit({ node, id: '', hasMore: false, scope: 'request', counts: new Map() }, () =>
      this.#requested.delete(node),
    );
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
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
    const isIdle = this.#parts.subscriptions.isEmpty && this.directory.isEmpty && !this.announcer.hasFailed;
    if (isIdle || this.#isClosed || this.#timer !== null) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      if (!this.isPaused) this.#tick();
      this.#startTimer();
    }, HEARTBEAT_MS);
    this.#timer.unref();
  }

  #tick(): void {
    this.directory.tick();
    if (!this.#parts.subscriptions.isEmpty) this.#parts.sendHeartbeat();
    this.announcer.schedule();
  }
}
