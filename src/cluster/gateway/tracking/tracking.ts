/**
 * Client-side caching: notifies clients when keys that they have read change.
 *
 * A client must never receive the notification before a reply with the old value. It would otherwise cache the old value forever. The
 * gateway therefore registers a key before it passes the read to the engine, and holds back changes until the client has its replies
 * (`Connection.tellChanges`). A change during a read is always reported, whether or not the reply already shows it.
 *
 * @module
 */
import type { RecordPlace } from '../../../store/engine/engine.js';
import type { ChangeObserver, SkipCause } from '../../../store/kv/store/change-observer.js';
import type { Settings } from '../config/settings.js';
import { type KeyWatch, SKIP_REASONS } from '../key-watch.js';
import { detached } from '../wire-text.js';
import { type CachingClient, TrackedClient, type TrackingOptions } from './tracked-client.js';

/** Tracks which clients may have cached which keys. */
class TrackedKeys {
  /** Client IDs by key. Most keys have only one reader, whose ID is stored without a set. */
  readonly #readers = new Map<string, number | Set<number>>();

  get size(): number {
    return this.#readers.size;
  }

  /** The key that has been tracked longest. */
  get oldest(): string | undefined {
    return this.#readers.keys().next().value;
  }

  has(key: string, client: number): boolean {
    const readers = this.#readers.get(key);
    return typeof readers === 'object' ? readers.has(client) : readers === client;
  }

  readersOf(key: string): Iterable<number> {
    const readers = this.#readers.get(key);
    if (readers === undefined) return [];
    return typeof readers === 'number' ? [readers] : readers;
  }

  add(key: string, client: number): void {
    const readers = this.#readers.get(key);
    if (typeof readers === 'object') readers.add(client);
    else if (readers === undefined) this.#readers.set(key, client);
    else if (readers !== client) this.#readers.set(key, new Set([readers, client]));
  }

  remove(key: string, client: number): void {
    const readers = this.#readers.get(key);
    if (typeof readers === 'object') readers.delete(client);
    if (readers === client || (typeof readers === 'object' && readers.size === 0)) this.#readers.delete(key);
  }

  forget(key: string): void {
    this.#readers.delete(key);
  }

  clear(): void {
    this.#readers.clear();
  }
}

/** The channel on which a RESP2 client receives the notifications of other clients. */
const CHANNEL = '__redis__:invalidate';

export interface TrackingParts {
  readonly settings: Settings;
  readonly watch: KeyWatch;
  readonly clients: ReadonlyMap<number, CachingClient>;
  /** Returns the record that the replica is executing; null if there is none. */
  readonly place: () => RecordPlace | null;
}

export class Tracking implements ChangeObserver {
  readonly #parts: TrackingParts;
  readonly #tracked = new Map<number, TrackedClient>();
  readonly #keys = new TrackedKeys();
  readonly #byPrefix = new Map<string, Set<TrackedClient>>();
  /** Clients that will be notified at the end of this turn. */
  readonly #due = new Set<TrackedClient>();

  constructor(parts: TrackingParts) {
    this.#parts = parts;
  }

  /** False if the engine does not report key changes. */
  get isOffered(): boolean {
    return this.#parts.watch.isOffered;
  }

  get clientCount(): number {
    return this.#tracked.size;
  }

  get keyCount(): number {
    return this.#keys.size;
  }

  get prefixCount(): number {
    return this.#byPrefix.size;
  }

  /** Starts tracking, or changes the options. New prefixes are added to the existing ones. */
  begin(client: CachingClient, options: TrackingOptions): void {
    const { state } = client;
    const present = state.tracking;
    const prefixes = new Set([...(present?.options.prefixes ?? []), ...options.prefixes.map(detached)]);
    const tracked = present ?? new TrackedClient(client, options);
    tracked.options = { ...options, prefixes: [...prefixes].sort() };
    tracked.isRedirectBroken = false;
    state.tracking = tracked;
    this.#tracked.set(state.id, tracked);
    for (const prefix of prefixes) {
      const listeners = this.#byPrefix.get(prefix) ?? new Set();
      this.#byPrefix.set(prefix, listeners.add(tracked));
    }
    this.#parts.watch.set(this, true);
  }

  end({ state }: CachingClient): void {
    const { tracking } = state;
    if (tracking === null) return;
    state.tracking = null;
    this.#tracked.delete(state.id);
    this.#due.delete(tracking);
    for (const prefix of tracking.options.prefixes) {
      const listeners = this.#byPrefix.get(prefix);
      listeners?.delete(tracking);
      if (listeners?.size === 0) this.#byPrefix.delete(prefix);
    }
    if (this.#tracked.size > 0) return;
    this.#keys.clear();
    this.#parts.watch.set(this, false);
  }

  /** Registers keys that the client is about to read and may cache. */
  remember({ state }: CachingClient, keys: readonly string[]): void {
    for (const key of keys) this.#keys.add(detached(key), state.id);
    this.limitKeys();
  }

  /** Invalidates the oldest keys above the limit. */
  limitKeys(): void {
    const max = this.#parts.settings.trackedKeys;
    while (max > 0 && this.#keys.size > max) {
      const key = this.#keys.oldest ?? '';
      for (const reader of this.#keys.readersOf(key)) this.#changed(this.#tracked.get(reader), key, null);
      this.#keys.forget(key);
    }
  }

  /**
   * Called after a command that had to wait has read these keys. The client was notified of changes during the wait before it received the
   * reply, so it is notified again.
   */
  recall({ state }: CachingClient, keys: readonly string[]): void {
    const lost = keys.filter(key => !this.#keys.has(key, state.id));
    for (const key of lost) this.#changed(state.tracking ?? undefined, key, null);
  }

  keyChanged(key: string, event: string): void {
    // No client causes an expiry, even if a client's command discovers it.
    const place = event === 'expired' || event === 'hexpired' ? null : this.#parts.place();
    for (const reader of this.#keys.readersOf(key)) this.#changed(this.#tracked.get(reader), key, place);
    for (const [prefix, listeners] of this.#byPrefix) {
      if (!key.startsWith(prefix)) continue;
      for (const tracked of listeners) this.#changed(tracked, key, place);
    }
  }

  /** Closes the tracking connections, and those that receive their invalidations. A client library then empties its cache. */
  skipped(cause: SkipCause): void {
    const why = `which would miss invalidations: ${SKIP_REASONS[cause]}`;
    for (const { client, options } of [...this.#tracked.values()]) {
      this.#parts.clients.get(options.redirect)?.cutOff(why);
      client.cutOff(why);
    }
  }

  allChanged(): void {
    this.#keys.clear();
    for (const tracked of this.#tracked.values()) {
      tracked.allChanged();
      this.#notifySoon(tracked);
    }
  }

  /** Sends the invalid keys to the client, or to the client that receives its notifications. */
  notify(tracked: TrackedClient): void {
    const { state } = tracked.client;
    const keys = tracked.takeChanges();
    if (keys === null) {
      this.#send(tracked, null);
    } else if (tracked.options.isBroadcast) {
      for (const prefix of tracked.options.prefixes) {
        const alike = keys.filter(key => key.startsWith(prefix));
        if (alike.length > 0) this.#send(tracked, alike);
      }
    } else {
      for (const key of keys) {
        this.#keys.remove(key, state.id);
        this.#send(tracked, [key]);
      }
    }
  }

  #changed(tracked: TrackedClient | undefined, key: string, place: RecordPlace | null): void {
    // The client has disconnected but is still registered as a reader of the key.
    if (tracked === undefined) return;
    tracked.keyChanged(key, place);
    this.#notifySoon(tracked);
  }

  #notifySoon(tracked: TrackedClient): void {
    if (this.#due.size === 0) setImmediate(() => this.#notifyDue());
    this.#due.add(tracked);
  }

  #notifyDue(): void {
    const due = [...this.#due];
    this.#due.clear();
    for (const { client } of due) client.sendInvalidations();
  }

  #send(tracked: TrackedClient, keys: readonly string[] | null): void {
    const { client, options } = tracked;
    const target = options.redirect === 0 ? client : this.#parts.clients.get(options.redirect);
    if (target === undefined || (target !== client && target.hasEnded)) {
      this.#redirectIsBroken(tracked);
      return;
    }
    const isNotifiedByChannel = target !== client && target.state.isListening;
    if (target.protocol === 2 && !isNotifiedByChannel) return;
    const message = target.protocol === 3 ? ['invalidate', keys] : ['message', CHANNEL, keys];
    if (target.push(message)) return;
    target.cutOff();
    if (target !== client) this.#redirectIsBroken(tracked);
  }

  #redirectIsBroken(tracked: TrackedClient): void {
    const { client, options } = tracked;
    tracked.isRedirectBroken = true;
    if (client.protocol === 3) client.push(['tracking-redir-broken', options.redirect]);
  }
}
