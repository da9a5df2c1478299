/**
 * Delivers the messages and key events of the log to the subscribers of this node, and disconnects each subscriber that misses one.
 *
 * `__keyspace@DATABASE__:KEY` carries the event, and `__keyevent@DATABASE__:EVENT` carries the key.
 *
 * @module
 */

import { CLUSTER_CHANNELS, type SubscriptionKind } from '../../../store/kv/channels/announcement.ts';
import type { ChangeObserver, SkipCause } from '../../../store/kv/store/change-observer.ts';
import {
  ALL_EVENTS,
  type KeyEvent,
  keyEventsOf,
  namedEvent,
  parseEventClasses,
} from '../config/key-events.ts';
import { type KeyWatch, SKIP_REASONS } from '../key-watch.ts';
import { isSentinelChannel } from '../sentinel/sentinel-events.ts';
import { EVERYONE, isKeyEventName, type Reach, type Subscriptions } from './subscriptions.ts';

const TOO_MANY_EVENTS = 'which has missed messages: one transaction or script had more than 32 MiB of events';
const LOADING = 'which would miss messages: it subscribed before this node had caught up';

const NAMING_KEY_EVENTS: Reach = { beginning: /^__key/ };

/** The events of the cluster do not come from the log. */
const isFedByLog = (_kind: unknown, name: string): boolean =>
  !isSentinelChannel(name) && !name.startsWith(CLUSTER_CHANNELS);

export class LogFeed {
  readonly #subscriptions: Subscriptions;
  readonly #watch: KeyWatch;
  readonly #setting: () => string | null;
  #parsed: { readonly letters: string; readonly classes: ReadonlySet<string> | null } | undefined;
  readonly #messages: ChangeObserver = {
    needsOnlyKeys: true,
    keyChanged: () => undefined,
    allChanged: () => undefined,
    published: (channel, text, isShard) => {
      if (this.#watch.mayPublish) this.#subscriptions.publish({ channel, text, isShard });
      else this.#withhold(channel, isShard, EVERYONE);
    },
    overflowed: hadMessages =>
      this.#subscriptions.cutOff(TOO_MANY_EVENTS, hadMessages ? isFedByLog : this.#getsKeyEvents),
    skipped: cause => this.skipped(cause),
  };
  readonly #keyEvents: ChangeObserver = {
    keyChanged: (key, event, cause, database, args) => {
      for (const each of keyEventsOf(key, event, cause, args)) this.#publishEvent(key, each, database);
    },
    keyEvent: (key, event, database) => this.#publishEvent(key, namedEvent(event), database),
    allChanged: () => undefined,
  };

  /** @param setting returns `notify-keyspace-events`, or null if nobody has set it */
  constructor(subscriptions: Subscriptions, watch: KeyWatch, setting: () => string | null) {
    this.#subscriptions = subscriptions;
    this.#watch = watch;
    this.#setting = setting;
  }

  /** Call this when the subscriptions have changed. The feed observes the replica only for subscribers, because observing takes time. */
  refresh(): void {
    this.#watch.set(this.#messages, !this.#subscriptions.isEmpty);
    this.#watch.set(this.#keyEvents, this.#subscriptions.hasKeyEventNames);
  }

  skipped(cause: SkipCause): void {
    const why = `which would miss messages: ${SKIP_REASONS[cause]}`;
    this.#subscriptions.cutOff(why, cause === 'snapshot' ? isFedByLog : () => true);
  }

  /** For an engine whose `messages` have a gap. */
  missed(): void {
    this.#subscriptions.cutOff('which would miss messages: the store does not deliver them', isFedByLog);
  }

  #publishEvent(key: string, { name, class: letter }: KeyEvent, database: number): void {
    const letters = this.#setting() ?? ALL_EVENTS;
    if (this.#parsed?.letters !== letters) this.#parsed = { letters, classes: parseEventClasses(letters) };
    const keyEvents = this.#parsed.classes;
    if (keyEvents?.has(letter) !== true) return;
    if (keyEvents.has('K')) this.#deliverEvent(`__keyspace@${database}__:${key}`, name);
    if (keyEvents.has('E')) this.#deliverEvent(`__keyevent@${database}__:${name}`, key);
  }

  #deliverEvent(channel: string, text: string): void {
    if (this.#watch.mayPublish) this.#subscriptions.deliver(channel, text, this.#reach);
    else this.#withhold(channel, false, this.#reach);
  }

  /** Redis sends no key events until someone asks for them. So by default, only a subscription that names them gets them. */
  get #reach(): Reach {
    return this.#setting() === null ? NAMING_KEY_EVENTS : EVERYONE;
  }

  readonly #getsKeyEvents = (kind: SubscriptionKind, name: string): boolean =>
    this.#reach.beginning.test(name) && isKeyEventName(kind, name);

  /** A loading node cannot tell a new message from one that it replays. */
  #withhold(channel: string, isShard: boolean, reach: Reach): void {
    for (const subscriber of this.#subscriptions.subscribersOf(channel, isShard, reach))
      subscriber.cutOff(LOADING);
  }
}
