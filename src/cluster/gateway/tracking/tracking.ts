/**
 * Client-side caching: notifies clients when keys that they have read change.
 *
 * A client must never receive the notification before a reply with the old value. It would otherwise cache the old value forever. The
 * gateway therefore registers a key before it passes the read to the engine, and holds back changes until the client has its replies
 * (`Connection.sendInvalidations`). A change during a read is always reported, whether or not the reply already shows it.
 *
 * A script can read keys that its call does not name. The replica reports these keys while it runs the script (`scriptRead`).
 *
 * @module
 */
import type { RecordPlace } from '../../../store/engine/engine.ts';
import type { ChangeObserver, SkipCause } from '../../../store/kv/store/change-observer.ts';
import { STEP_ELEMENTS } from '../../../store/thresholds.ts';
import { memoryLimitOf, type Settings } from '../config/settings.ts';
import { type KeyWatch, SKIP_REASONS } from '../key-watch.ts';
import { detached } from '../wire-text.ts';
import { Prefixes } from './prefixes.ts';
import {
  type CachedRead,
  type CachingClient,
  TrackedClient,
  type TrackingOptions,
} from './tracked-client.ts';
import { TrackedKeys } from './tracked-keys.ts';

/** The table may take a share of the data limit, within these bounds. Above that size, the node invalidates the oldest keys. */
const TABLE_BYTES = { share: 1 / 4, min: 16 * 1024 * 1024, max: 256 * 1024 * 1024 };
/** Memory that one turn frees in a table that is too large. */
const STEP_BYTES = 256 * 1024;
/** V8 hashes a longer string only by its length, so a `Map` needs linear time to find it. The node invalidates such a key after each read. */
const LONGEST_KEY = 16_383;

/** A script call is recognized by the first characters of its first keys and arguments. Calls that look alike cause extra invalidations. */
const CALL_WORDS = 8;
const CALL_CHARACTERS = 64;

const callOf = (keys: readonly string[], args: readonly string[]): string =>
  [...keys.slice(0, CALL_WORDS), ...args.slice(0, CALL_WORDS)]
    .map(word => word.slice(0, CALL_CHARACTERS))
    .join(' ');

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
  readonly #keys = new TrackedKeys<TrackedClient>();
  readonly #prefixes = new Prefixes<TrackedClient>();
  /** The clients that wait for the reply of a script, by `callOf`. */
  readonly #callers = new Map<string, Set<TrackedClient>>();
  /** Clients that will be notified at the end of this turn. */
  readonly #due = new Set<TrackedClient>();
  #isShrinkDue = false;
  #isDiskFull = false;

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
    return this.#prefixes.size;
  }

  /** A node with a full disk applies no entries, so it cannot tell when a key changes. Its clients must then cache nothing. */
  setDiskFull(isFull: boolean): void {
    if (isFull && !this.#isDiskFull) this.allChanged();
    this.#isDiskFull = isFull;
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
    for (const prefix of prefixes) this.#prefixes.add(prefix, tracked);
    this.#parts.watch.set(this, true);
  }

  end({ state }: CachingClient): void {
    const { tracking } = state;
    if (tracking === null) return;
    state.tracking = null;
    this.#tracked.delete(state.id);
    this.#due.delete(tracking);
    this.#forgetScripts(tracking);
    for (const prefix of tracking.options.prefixes) this.#prefixes.remove(prefix, tracking);
    this.#keys.depart(tracking.reader);
    if (this.#tracked.size > 0) {
      this.#shrinkSoon();
      return;
    }
    this.#keys.clear([]);
    this.#parts.watch.set(this, false);
  }

  /** Call this before the gateway passes commands of the client to the engine. @param reads those whose replies the client may cache */
  remember({ state: { tracking } }: CachingClient, reads: readonly CachedRead[]): void {
    if (tracking === null) return;
    if (this.#isDiskFull) {
      this.#allChangedFor(tracking);
      return;
    }
    if (tracking.options.isBroadcast) return;
    for (const { keys, scriptArgs, mayBeOld } of reads) {
      if (mayBeOld) this.#allChangedFor(tracking);
      this.#add(tracking, keys);
      if (scriptArgs === null) continue;
      const call = callOf(keys, scriptArgs);
      this.#callers.getOrInsert(call, new Set()).add(tracking);
      tracking.scriptCalls.push(call);
    }
  }

  /** Call this when the commands of `remember` have their outcome. */
  answered({ state: { tracking } }: CachingClient): void {
    if (tracking !== null) this.#forgetScripts(tracking);
  }

  /**
   * Like `answered`, for a blocking command or a transaction with gateway commands. Invalidates the keys that the table lacks: the client
   * got their invalidations while it was blocked, or its transaction has only begun the tracking.
   */
  recall({ state: { tracking } }: CachingClient, reads: readonly CachedRead[]): void {
    if (tracking === null) return;
    // The keys of a script are unknown if the tracking began after the script.
    if (tracking.scriptCalls.length === 0 && reads.some(({ scriptArgs }) => scriptArgs !== null))
      this.#allChangedFor(tracking);
    this.#forgetScripts(tracking);
    for (const key of reads.flatMap(({ keys }) => keys)) {
      if (!this.#keys.has(key, tracking.reader)) this.#changed(tracking, key, null);
    }
  }

  readonly scriptRead: NonNullable<ChangeObserver['scriptRead']> = (read, keys, args) => {
    if (this.#callers.size === 0) return;
    for (const tracked of this.#callers.get(callOf(keys, args)) ?? []) this.#add(tracked, read);
  };

  /** Invalidates the oldest keys above the limits, and removes the keys of departed clients. A large table takes several turns. */
  shrink(): void {
    const keys = this.#keys;
    keys.sweep(STEP_ELEMENTS);
    this.#evict(keys.size - STEP_ELEMENTS, keys.bytes - STEP_BYTES);
    this.#shrinkSoon();
  }

  keyChanged(key: string, event: string): void {
    // No client causes an expiry, even if a client's command discovers it.
    const place = event === 'expired' || event === 'hexpired' ? null : this.#parts.place();
    for (const { client } of this.#keys.readersOf(key)) this.#changed(client, key, place);
    if (this.#prefixes.size > 0) this.#prefixes.forEachClientOf(key, each => this.#changed(each, key, place));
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
    const clients = [...this.#tracked.values()];
    this.#keys.clear(clients.map(({ reader }) => reader));
    for (const tracked of clients) this.#allChangedFor(tracked);
  }

  /** Sends the invalid keys to the client, or to the client that receives its notifications. */
  notify(tracked: TrackedClient): void {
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
        this.#keys.remove(key, tracked.reader);
        this.#send(tracked, [key]);
      }
    }
  }

  #add(tracked: TrackedClient, keys: readonly string[]): void {
    const { size, bytes } = this.#keys;
    for (const key of keys) {
      if (key.length > LONGEST_KEY) this.#changed(tracked, detached(key), null);
      else this.#keys.add(detached(key), tracked.reader);
    }
    // Evict only as much as this read has added. If an operator has just lowered the limit, later turns evict the rest.
    this.#evict(size, bytes);
  }

  /** Invalidates the oldest keys until the table is within its limits, but does not go below the given sizes. */
  #evict(minKeys: number, minBytes: number): void {
    const keys = this.#keys;
    const maxKeys = Math.max(this.#maxKeys, minKeys);
    const maxBytes = Math.max(this.#maxBytes, minBytes);
    while (keys.size > maxKeys || keys.bytes > maxBytes) {
      const key = keys.takeOldest();
      if (key === undefined) return;
      for (const reader of keys.readersOf(key)) {
        this.#changed(reader.client, key, null);
        keys.remove(key, reader);
      }
    }
  }

  get #maxKeys(): number {
    return this.#parts.settings.trackedKeys || Number.POSITIVE_INFINITY;
  }

  get #maxBytes(): number {
    const { share, min, max } = TABLE_BYTES;
    return Math.min(max, Math.max(min, share * memoryLimitOf(this.#parts.settings) || max));
  }

  #shrinkSoon(): void {
    const { needsSweep, size, bytes } = this.#keys;
    if (this.#isShrinkDue || !(needsSweep || size > this.#maxKeys || bytes > this.#maxBytes)) return;
    this.#isShrinkDue = true;
    setImmediate(() => {
      this.#isShrinkDue = false;
      this.shrink();
    });
  }

  #forgetScripts(tracked: TrackedClient): void {
    for (const call of tracked.scriptCalls.splice(0)) {
      const callers = this.#callers.get(call);
      callers?.delete(tracked);
      if (callers?.size === 0) this.#callers.delete(call);
    }
  }

  #allChangedFor(tracked: TrackedClient): void {
    tracked.allChanged();
    this.#notifySoon(tracked);
  }

  /** @param tracked null if the client has left, but is still in the table */
  #changed(tracked: TrackedClient | null, key: string, place: RecordPlace | null): void {
    if (tracked === null) return;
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
