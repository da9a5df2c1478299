/**
 * The numbers of subscribers at the other nodes, as of the last record that this node has applied. PUBLISH and PUBSUB read them, and ask
 * no other node. The delivery of messages does not depend on the directory.
 *
 * @module
 */
import { Glob } from '../../../store/kv/glob.ts';
import { type Announcement, kindOf, nameOf, type Topic, topicOf } from './announcement.ts';
import type { SubscriptionKind } from './subscriptions.ts';

/** The directory forgets a node after this number of missed heartbeats. */
const MISSED_HEARTBEATS_MAX = 12;

interface NodeCounts {
  readonly counts: Map<Topic, number>;
  readonly patterns: Map<Topic, Glob>;
  /** Topics from before an announcement of all counts. They keep counting until its last part. */
  outdated: Set<Topic>;
  missedHeartbeats: number;
}

export class Directory {
  /** Only nodes with subscribers. */
  readonly #nodes = new Map<number, NodeCounts>();

  get isEmpty(): boolean {
    return this.#nodes.size === 0;
  }

  /** Ignores changes to counts that the directory does not have. */
  apply({ node, scope, counts, hasMore }: Announcement): void {
    if (scope === 'all' && !this.#nodes.has(node))
      this.#nodes.set(node, {
        counts: new Map(),
        patterns: new Map(),
        outdated: new Set(),
        missedHeartbeats: 0,
      });
    const known = this.#nodes.get(node);
    if (known === undefined || scope === 'request') return;
    known.missedHeartbeats = 0;
    if (scope === 'all') known.outdated = new Set(known.counts.keys());
    for (const [topic, count] of counts) setCount(known, topic, count);
    if (!hasMore) for (const topic of known.outdated) setCount(known, topic, 0);
    if (known.counts.size === 0) this.#nodes.delete(node);
  }

  /** Records a heartbeat of a node with subscribers. Returns false if the directory lacks the node's counts. */
  heardFrom(node: number): boolean {
    const known = this.#nodes.get(node);
    if (known !== undefined) known.missedHeartbeats = 0;
    return known !== undefined;
  }

  /** Call this once per heartbeat interval. A stall of this node then counts as one interval. */
  tick(): void {
    for (const [node, known] of this.#nodes) {
      if (++known.missedHeartbeats > MISSED_HEARTBEATS_MAX) this.#nodes.delete(node);
    }
  }

  clear(): void {
    this.#nodes.clear();
  }

  countOf(kind: SubscriptionKind, name: string): number {
    let total = 0;
    for (const { counts } of this.#nodes.values()) total += counts.get(topicOf(kind, name)) ?? 0;
    return total;
  }

  /** Number of deliveries that a message to this channel has. */
  receiversOf(channel: string): number {
    let total = this.countOf('channel', channel);
    for (const { counts, patterns } of this.#nodes.values()) {
      for (const [topic, glob] of patterns) {
        glob.renew();
        if (glob.matches(channel)) total += counts.get(topic) ?? 0;
      }
    }
    return total;
  }

  /** A name appears once for each node that has subscribers of it. */
  names(kind: SubscriptionKind): readonly string[] {
    const topics = [...this.#nodes.values()].flatMap(({ counts }) => [...counts.keys()]);
    return topics.filter(topic => kindOf(topic) === kind).map(nameOf);
  }
}

function setCount({ counts, patterns, outdated }: NodeCounts, topic: Topic, count: number): void {
  outdated.delete(topic);
  if (count > 0) {
    counts.set(topic, count);
    if (kindOf(topic) === 'pattern') patterns.set(topic, new Glob(nameOf(topic)));
  } else {
    counts.delete(topic);
    patterns.delete(topic);
  }
}
