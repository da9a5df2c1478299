/**
 * The subscriptions of this node's clients. Messages are not stored for later delivery. A subscriber that reads too slowly is disconnected,
 * so that the client notices the loss.
 *
 * @module
 */
import { Glob } from '../../../store/kv/glob.js';
import type { Reply } from '../../../store/kv/replies/reply.js';
import type { UserRole } from '../config/users.js';
import type { Message } from '../message.js';

export interface Subscriber {
  readonly state: {
    readonly user: { readonly role: UserRole } | null;
    readonly isListening: boolean;
    readonly subscriptions: Readonly<Record<SubscriptionKind, Set<string>>>;
  };
  /** Writes a message outside the order of the replies. Returns false if the client reads too slowly. */
  push(items: readonly Reply[]): boolean;
  /** Closes the connection. @param why completes "closed client 1, …". Default: the client reads too slowly. */
  cutOff(why?: string): void;
}

/**
 * `channel` and `pattern` belong to SUBSCRIBE and PSUBSCRIBE. `shard` belongs to SSUBSCRIBE: a shard channel is separate from a channel of
 * the same name.
 */
export const SUBSCRIPTION_KINDS = ['channel', 'pattern', 'shard'] as const;
export type SubscriptionKind = (typeof SUBSCRIPTION_KINDS)[number];

/** Prefix of the channels that carry the events of the cluster. */
export const CLUSTER_CHANNELS = '__cluster__:';
export const SWITCH_MASTER = '+switch-master';

interface Pattern {
  readonly glob: Glob;
  readonly subscribers: Set<Subscriber>;
}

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
  readonly #channels = new Map<string, Set<Subscriber>>();
  readonly #shards = new Map<string, Set<Subscriber>>();
  readonly #patterns = new Map<string, Pattern>();

  get isEmpty(): boolean {
    return this.#channels.size + this.#shards.size + this.#patterns.size === 0;
  }

  get hasKeyEventNames(): boolean {
    return this.#keyEventNames > 0;
  }

  /** Closes the connections that have a matching subscription. */
  cutOff(why: string, matches: (kind: SubscriptionKind, name: string) => boolean): void {
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const name of this.names(kind).filter(each => matches(kind, each))) {
        for (const subscriber of this.#subscribers(kind, name) ?? []) subscriber.cutOff(why);
      }
    }
  }

  add(subscriber: Subscriber, kind: SubscriptionKind, name: string): void {
    subscriber.state.subscriptions[kind].add(name);
    const present = this.#subscribers(kind, name);
    if (present === undefined && isKeyEventName(kind, name)) this.#keyEventNames++;
    if (present !== undefined) {
      present.add(subscriber);
    } else if (kind === 'pattern') {
      this.#patterns.set(name, { glob: new Glob(name), subscribers: new Set([subscriber]) });
    } else {
      this.#byChannel(kind).set(name, new Set([subscriber]));
    }
  }

  remove(subscriber: Subscriber, kind: SubscriptionKind, name: string): void {
    subscriber.state.subscriptions[kind].delete(name);
    const present = this.#subscribers(kind, name);
    present?.delete(subscriber);
    if (present?.size !== 0) return;
    if (isKeyEventName(kind, name)) this.#keyEventNames--;
    if (kind === 'pattern') this.#patterns.delete(name);
    else this.#byChannel(kind).delete(name);
  }

  /** Ends all subscriptions of a client that disconnects. */
  leave(subscriber: Subscriber): void {
    for (const kind of SUBSCRIPTION_KINDS) {
      for (const name of [...subscriber.state.subscriptions[kind]]) this.remove(subscriber, kind, name);
    }
  }

  clear(): void {
    this.#keyEventNames = 0;
    this.#channels.clear();
    this.#shards.clear();
    this.#patterns.clear();
  }

  /**
   * @returns the number of deliveries. A client that subscribed to the channel and to a matching pattern receives the message twice and
   * counts twice.
   */
  deliver(channel: string, message: string, forAdmins = false): number {
    let count = 0;
    for (const subscriber of this.#channels.get(channel) ?? []) {
      if (send(subscriber, ['message', channel, message], forAdmins)) count++;
    }
    for (const [pattern, { glob, subscribers }] of this.#patterns) {
      glob.renew();
      const isMatch = glob.matches(channel);
      if (glob.refusal !== null)
        for (const subscriber of [...subscribers]) subscriber.cutOff('whose pattern is too slow to match');
      if (!isMatch) continue;
      for (const subscriber of subscribers) {
        if (send(subscriber, ['pmessage', pattern, channel, message], forAdmins)) count++;
      }
    }
    return count;
  }

  /**
   * Delivers a message from a client. Messages to the `__cluster__` channels are dropped, because an admin would mistake them for events of
   * the cluster.
   */
  publish({ channel, text, isShard }: Message): number {
    if (isShard) return this.#deliverShard(channel, text);
    return channel.startsWith(CLUSTER_CHANNELS) ? 0 : this.deliver(channel, text);
  }

  /** Returns the clients that a message to this channel would reach. */
  subscribersOf(channel: string, isShard: boolean): readonly Subscriber[] {
    if (isShard) return [...(this.#shards.get(channel) ?? [])];
    const byPattern = [...this.#patterns.values()].flatMap(({ glob, subscribers }) => {
      glob.renew();
      return glob.matches(channel) ? [...subscribers] : [];
    });
    return [...(this.#channels.get(channel) ?? []), ...byPattern];
  }

  #deliverShard(channel: string, message: string): number {
    let count = 0;
    for (const subscriber of this.#shards.get(channel) ?? []) {
      if (send(subscriber, ['smessage', channel, message], false)) count++;
    }
    return count;
  }

  /** Number of deliveries that a message to this channel would have. */
  receiversOf(channel: string): number {
    let count = this.countOf('channel', channel);
    for (const { glob, subscribers } of this.#patterns.values()) {
      glob.renew();
      if (glob.matches(channel)) count += subscribers.size;
    }
    return count;
  }

  /** Channels or patterns with at least one subscriber. */
  names(kind: SubscriptionKind): readonly string[] {
    return [...(kind === 'pattern' ? this.#patterns : this.#byChannel(kind)).keys()];
  }

  countOf(kind: SubscriptionKind, name: string): number {
    return this.#subscribers(kind, name)?.size ?? 0;
  }

  #byChannel(kind: 'channel' | 'shard'): Map<string, Set<Subscriber>> {
    return kind === 'shard' ? this.#shards : this.#channels;
  }

  #subscribers(kind: SubscriptionKind, name: string): Set<Subscriber> | undefined {
    return kind === 'pattern' ? this.#patterns.get(name)?.subscribers : this.#byChannel(kind).get(name);
  }
}

function send(subscriber: Subscriber, items: readonly Reply[], forAdmins: boolean): boolean {
  if (forAdmins && subscriber.state.user?.role !== 'admin') return false;
  if (subscriber.push(items)) return true;
  subscriber.cutOff();
  return false;
}
