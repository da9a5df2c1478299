/**
 * The arguments of `log.subscriptions`, with which a node tells all nodes its numbers of subscribers.
 *
 * ```
 * node id[+] scope [topic count]…
 * ```
 *
 * @module
 */

/**
 * `channel` and `pattern` belong to SUBSCRIBE and PSUBSCRIBE. `shard` belongs to SSUBSCRIBE: a shard channel is separate from a channel of
 * the same name.
 */
export type SubscriptionKind = 'channel' | 'pattern' | 'shard';

/** Prefix of the channels that carry the events of the cluster. No message of a client reaches them. */
export const CLUSTER_CHANNELS = '__cluster__:';

/** A channel, pattern or shard channel: the letter of its kind, followed by its name. */
export type Topic = string;

const LETTERS: Readonly<Record<SubscriptionKind, string>> = { channel: 'c', pattern: 'p', shard: 's' };

export const topicOf = (kind: SubscriptionKind, name: string): Topic => LETTERS[kind] + name;
export const nameOf = (topic: Topic): string => topic.slice(1);

export function kindOf(topic: Topic): SubscriptionKind {
  if (topic[0] === LETTERS.pattern) return 'pattern';
  return topic[0] === LETTERS.shard ? 'shard' : 'channel';
}

export interface Announcement {
  readonly node: number;
  /** Lets the node recognize the announcement that it waits for. */
  readonly id: string;
  /** Whether further counts follow in the next announcement. Version 0.7 takes this mark for a part of the id. */
  readonly hasMore: boolean;
  /** `all` replaces the node's earlier counts, and `changes` updates them. With `request`, another node asks `node` for all its counts. */
  readonly scope: 'all' | 'changes' | 'request';
  readonly counts: ReadonlyMap<Topic, number>;
}

const MORE = '+';

export function encodeAnnouncement({ node, id, hasMore, scope, counts }: Announcement): readonly string[] {
  const words = [String(node), hasMore ? id + MORE : id, scope];
  for (const [topic, count] of counts) words.push(topic, String(count));
  return words;
}

export function decodeAnnouncement([node, id = '', scope, ...pairs]: readonly string[]): Announcement {
  const counts = new Map<Topic, number>();
  for (let at = 0; at < pairs.length; at += 2) counts.set(pairs[at] ?? '', Number(pairs[at + 1]));
  return {
    node: Number(node),
    id: id.replace(MORE, ''),
    hasMore: id.endsWith(MORE),
    scope: scope === 'all' || scope === 'request' ? scope : 'changes',
    counts,
  };
}
