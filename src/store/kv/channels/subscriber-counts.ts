/**
 * The numbers of subscribers of each node, as its announcements give them. The replicated state has these counts for scripts.
 *
 * @module
 */
import type { ByteReader } from '../bytes/byte-reader.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { Glob } from '../glob.ts';
import { hashText, mix } from '../values/content-hash.ts';
import {
  type Announcement,
  kindOf,
  nameOf,
  type SubscriptionKind,
  type Topic,
  topicOf,
} from './announcement.ts';

interface NodeCounts {
  readonly counts: Map<Topic, number>;
  readonly patterns: Map<Topic, Glob>;
  /** Topics from before an announcement of all counts. They keep counting until its last part. */
  outdated: Set<Topic>;
  /** Sum of the hashes of the counts. */
  hash: number;
}

/** This many matches of a pattern take some milliseconds. */
const MATCHES_AT_ONCE = 65_536;

const noCounts = (): NodeCounts => ({ counts: new Map(), patterns: new Map(), outdated: new Set(), hash: 0 });

export class SubscriberCounts {
  /** Only nodes with subscribers. */
  readonly #nodes = new Map<number, NodeCounts>();
  #matches = 0;

  get isEmpty(): boolean {
    return this.#nodes.size === 0;
  }

  /** Number of counts of all nodes. */
  get size(): number {
    return this.#nodes.values().reduce((sum, { counts }) => sum + counts.size, 0);
  }

  /** The nodes with subscribers. */
  get nodes(): readonly number[] {
    return [...this.#nodes.keys()];
  }

  get hash(): number {
    return this.#nodes.entries().reduce((sum, [node, { hash }]) => (sum + mix(hash, node)) | 0, 0);
  }

  /** Ignores changes to the counts of an unknown node. */
  apply({ node, scope, counts, hasMore }: Announcement): void {
    const known = scope === 'all' ? this.#nodes.getOrInsertComputed(node, noCounts) : this.#nodes.get(node);
    if (known === undefined || scope === 'request') return;
    if (scope === 'all') known.outdated = new Set(known.counts.keys());
    for (const [topic, count] of counts) this.#set(known, topic, count);
    if (!hasMore) for (const topic of known.outdated) this.#set(known, topic, 0);
    if (known.counts.size === 0) this.#nodes.delete(node);
  }

  forget(node: number): void {
    this.#nodes.delete(node);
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
  receiversOf(channel: string, keepAlive?: () => void): number {
    let total = this.countOf('channel', channel);
    for (const { counts, patterns } of this.#nodes.values()) {
      for (const [topic, glob] of patterns) {
        if (++this.#matches % MATCHES_AT_ONCE === 0) keepAlive?.();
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

  /** Writes one record of a snapshot for each count. */
  write(out: ByteWriter, record: (writeRest: () => void) => void): void {
    for (const [node, { counts, outdated }] of this.#nodes) {
      for (const [topic, count] of counts) {
        record(() => {
          out.u32(node);
          out.text(topic);
          out.f64(count);
          out.u8(outdated.has(topic) ? 1 : 0);
        });
      }
    }
  }

  /** Reads one such record. */
  read(input: ByteReader): void {
    const known = this.#nodes.getOrInsertComputed(input.u32(), noCounts);
    const topic = input.text();
    this.#set(known, topic, input.f64());
    if (input.u8() === 1) known.outdated.add(topic);
  }

  #set(known: NodeCounts, topic: Topic, count: number): void {
    const { counts, patterns, outdated } = known;
    const topicHash = hashText(topic);
    const termOf = (subscribers = 0): number => (subscribers > 0 ? mix(topicHash, subscribers) : 0);
    known.hash = (known.hash - termOf(counts.get(topic)) + termOf(count)) | 0;
    outdated.delete(topic);
    if (count > 0) {
      counts.set(topic, count);
      if (kindOf(topic) === 'pattern') patterns.set(topic, new Glob(nameOf(topic)));
    } else {
      counts.delete(topic);
      patterns.delete(topic);
    }
  }
}
