/**
 * The numbers of subscribers at the other nodes, as of the last record that this node has applied. PUBLISH and PUBSUB read them, and ask
 * no other node. The delivery of messages does not depend on the directory.
 *
 * @module
 */
import { Glob } from '../../../store/kv/glob.js';
import { type Announcement, kindOf, nameOf, type Topic, topicOf } from './announcement.js';
import type { SubscriptionKind } from './subscriptions.js';

/** The directory forgets a node after this number of missed heartbeats. */
const MISSED_HEARTBEATS_MAX = 12;

interface NodeCounts {
  readonly counts: Map<Topic, number>;
  readonly patterns: Map<Topic, Glob>;
  missedHeartbeats: number;
}

export class Directory {
  /** Only nodes with subscribers. */
  readonly #nodes = new Map<number, NodeCounts>();

  get isEmpty(): boolean {
    return this.#nodes.size === 0;
  }

  /** Ignores changes to counts that the directory does not have. */
  apply({ node, scope, counts }: Announcement): void {
    if (scope === 'all')
      this.#nodes.set(node, { counts: new Map(), patterns: new Map(), missedHeartbeats: 0 });
    const known = this.#nodes.get(node);
    if (known === undefined) return;
    for (const [topic, count] of counts) {
      if (count > 0) {
        known.counts.set(topic, count);
        if (kindOf(topic) === 'pattern') known.patterns.set(topic, new Glob(nameOf(topic)));
      } else {
        known.counts.delete(topic);
        known.patterns.delete(topic);
      }
    }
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
