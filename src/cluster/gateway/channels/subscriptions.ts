/**
 * The subscriptions of this node's clients. Messages are not stored for later delivery. A subscriber that reads too slowly is disconnected,
 * so that the client notices the loss.
 *
 * @module
 */

import { CLUSTER_CHANNELS, type SubscriptionKind } from '../../../store/kv/channels/announcement.ts';
import { Glob } from '../../../store/kv/glob.ts';
import type { Reply } from '../../../store/kv/replies/reply.ts';
import type { UserRole } from '../config/users.ts';
import type { Message } from '../message.ts';

/** The sections of a client's output (`withheld-output.ts`) that confirm the start and the end of a subscription. */
export interface Span {
  readonly first: number;
  /** Infinite until the client unsubscribes. */
  end: number;
}

export interface Subscriber {
  readonly state: {
    readonly user: { readonly role: UserRole } | null;
    readonly subscriptions: Readonly<Record<SubscriptionKind, Set<string>>>;
    subscribedBytes: number;
  };
  readonly hasEnded: boolean;
  /** Writes a message outside the order of the replies. Returns false if the client reads too slowly. */
  push(items: readonly Reply[], span?: Span): boolean;
  /** Withholds all further output until `releaseOutput`. Returns the number of that section of the output. */
  withholdOutput(): number;
  releaseOutput(section: number): void;
  /** Closes the connection. @param why completes "closed client 1, …". Default: the client reads too slowly. */
  /** @param error replaces the withheld output */
  cutOff(why?: string, error?: string): void;
}

export type { SubscriptionKind };
export const SUBSCRIPTION_KINDS: readonly SubscriptionKind[] = ['channel', 'pattern', 'shard'];

/** The subscribers of one channel or pattern. */
interface Audience {
  /** Null for a channel. */
  readonly glob: Glob | null;
  readonly spans: Map<Subscriber, Span>;
  /** Number of subscribers that have not unsubscribed. The others receive messages until their confirmation. */
  staying: number;
}

/** The subscribers that may get a message which no client has published. A program that subscribes to `*` expects no such message. */
export interface Reach {
  /** Only patterns that begin like this match. */
  readonly beginning: RegExp;
  readonly forAdmins?: true;
}

export const EVERYONE: Reach = { beginning: /^/ };
const KEY_EVENTS = '__key';

/** Whether a subscription can match a channel of key events. */
export function isKeyEventName(kind: SubscriptionKind, name: string): boolean {
  if (name.startsWith(KEY_EVENTS)) return kind !== 'shard';
  const special = name.search(/[*?[\\]/);
  return kind === 'pattern' && special >= 0 && KEY_EVENTS.startsWith(name.slice(0, special));
}

export class Subscriptions {
  /** Number of channels and patterns for which `isKeyEventName` holds. */
  #keyEventNames = 0;
  readonly #audiences: Readonly<Record<SubscriptionKind, Map<string, Audience>>> = {
    channel: new Map(),
    pattern: new Map(),
    shard: new Map(),
  };

  get isEmpty(): boolean {
    return SUBSCRIPTION_KINDS.every(kind => this.#audiences[kind].size === 0);
  }

  get hasKeyEventNames(): boolean {
    return this.#keyEventNames > 0;
  }

  /** Closes the connections that have a matching subscription. */
  cutOff(why: string, matches: (kind: SubscriptionKind, name: string) => boolean): void {
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const [name, { spans }] of this.#audiences[kind]) {
        if (matches(kind, name)) for (const subscriber of spans.keys()) subscriber.cutOff(why);
      }
    }
  }

  /** @param section the section of the output that confirms the change */
  subscribe(subscriber: Subscriber, kind: SubscriptionKind, name: string, section: number): void {
    const own = subscriber.state.subscriptions[kind];
    if (own.has(name)) return;
    own.add(name);
    subscriber.state.subscribedBytes += name.length;
    let audience = this.#audiences[kind].get(name);
    if (audience === undefined) {
      audience = { glob: kind === 'pattern' ? new Glob(name) : null, spans: new Map(), staying: 0 };
      this.#audiences[kind].set(name, audience);
      if (isKeyEventName(kind, name)) this.#keyEventNames++;
    }
    audience.spans.set(subscriber, { first: section, end: Number.POSITIVE_INFINITY });
    audience.staying++;
  }

  /**
   * Begins to end a subscription. The client still receives messages until `remove`: this node may not have applied a PUBLISH yet whose
   * reply has counted the client as a receiver.
   */
  unsubscribe(subscriber: Subscriber, kind: SubscriptionKind, name: string, section: number): void {
    const wasSubscribed = subscriber.state.subscriptions[kind].delete(name);
    if (wasSubscribed) subscriber.state.subscribedBytes -= name.length;
    const audience = this.#audiences[kind].get(name);
    const span = audience?.spans.get(subscriber);
    if (!wasSubscribed || audience === undefined || span === undefined) return;
    span.end = section;
    audience.staying--;
  }

  /** Removes the subscription if it ends at this section. */
  remove(subscriber: Subscriber, kind: SubscriptionKind, name: string, section: number): void {
    const spans = this.#audiences[kind].get(name)?.spans;
    if (spans?.get(subscriber)?.end !== section) return;
    spans.delete(subscriber);
    if (spans.size > 0) return;
    this.#audiences[kind].delete(name);
    if (isKeyEventName(kind, name)) this.#keyEventNames--;
  }

  clear(): void {
    this.#keyEventNames = 0;
    for (const kind of SUBSCRIPTION_KINDS) this.#audiences[kind].clear();
  }

  /**
   * @returns the number of deliveries. A client that subscribed to the channel and to a matching pattern receives the message twice and
   * counts twice.
   */
  deliver(channel: string, message: string, { beginning, forAdmins }: Reach): number {
    let count = send(this.#audiences.channel.get(channel), ['message', channel, message], forAdmins);
    for (const [pattern, audience] of this.#audiences.pattern) {
      if (!beginning.test(pattern)) continue;
      const isMatch = matchesPattern(audience, channel);
      if (audience.glob?.refusal != null)
        for (const subscriber of audience.spans.keys())
          subscriber.cutOff('whose pattern is too slow to match');
      if (isMatch) count += send(audience, ['pmessage', pattern, channel, message], forAdmins);
    }
    return count;
  }

  /**
   * Delivers a message from a client. Messages to the `__cluster__` channels are dropped, because an admin would mistake them for events of
   * the cluster.
   */
  publish({ channel, text, isShard }: Message): number {
    if (isShard) return send(this.#audiences.shard.get(channel), ['smessage', channel, text]);
    return channel.startsWith(CLUSTER_CHANNELS) ? 0 : this.deliver(channel, text, EVERYONE);
  }

  /** Returns the clients that a message to this channel would reach. */
  subscribersOf(channel: string, isShard: boolean, { beginning }: Reach): readonly Subscriber[] {
    const direct = this.#audiences[isShard ? 'shard' : 'channel'].get(channel);
    const patterns = isShard ? [] : [...this.#audiences.pattern];
    const matching = patterns.filter(
      ([name, audience]) => beginning.test(name) && matchesPattern(audience, channel),
    );
    const reached = [direct, ...matching.map(([, audience]) => audience)];
    return reached.flatMap(audience => [...(audience?.spans.keys() ?? [])]);
  }

  /** Number of deliveries that a message to this channel would have. */
  receiversOf(channel: string): number {
    let count = this.countOf('channel', channel);
    for (const audience of this.#audiences.pattern.values()) {
      if (matchesPattern(audience, channel)) count += audience.spans.size;
    }
    return count;
  }

  /** Channels or patterns with at least one subscriber. */
  names(kind: SubscriptionKind): readonly string[] {
    return [...this.#audiences[kind].keys()];
  }

  countOf(kind: SubscriptionKind, name: string): number {
    return this.#audiences[kind].get(name)?.spans.size ?? 0;
  }

  stayingCountOf(kind: SubscriptionKind, name: string): number {
    return this.#audiences[kind].get(name)?.staying ?? 0;
  }
}

function matchesPattern({ glob }: Audience, channel: string): boolean {
  glob?.renew();
  return glob?.matches(channel) === true;
}

/** Returns the number of deliveries. */
function send(audience: Audience | undefined, items: readonly Reply[], forAdmins = false): number {
  let count = 0;
  for (const [subscriber, span] of audience?.spans ?? []) {
    if (forAdmins && subscriber.state.user?.role !== 'admin') continue;
    if (subscriber.push(items, span)) count++;
    else subscriber.cutOff();
  }
  return count;
}
