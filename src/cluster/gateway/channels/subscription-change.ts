/**
 * What one SUBSCRIBE, UNSUBSCRIBE or similar command does. Each name in the command is confirmed by a message of its own.
 *
 * @module
 */
import type { Subscriber, SubscriptionKind, Subscriptions } from './subscriptions.js';

export interface TopicChange {
  readonly kind: SubscriptionKind;
  readonly isJoining: boolean;
  readonly names: readonly string[];
}

export interface SubscriptionChange extends TopicChange {
  /** Name of the command. */
  readonly word: string;
}

export function executeChange(
  subscriptions: Subscriptions,
  subscriber: Subscriber,
  { word, kind, isJoining, names }: SubscriptionChange,
): void {
  const confirm = (name: string | null): void => {
    const { channel, pattern, shard } = subscriber.state.subscriptions;
    const count = kind === 'shard' ? shard.size : channel.size + pattern.size;
    if (!subscriber.push([word, name, count])) subscriber.cutOff();
  };
  for (const name of names) {
    if (isJoining) subscriptions.add(subscriber, kind, name);
    else subscriptions.remove(subscriber, kind, name);
    confirm(name);
  }
  if (names.length === 0) confirm(null);
}
