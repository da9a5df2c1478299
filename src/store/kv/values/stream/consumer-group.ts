/**
 * A consumer group: its position in the stream, and the entries that were delivered to its consumers but not acknowledged yet.
 *
 * @module
 */

import { violated } from '../../assert.ts';
import type { Tracked } from '../collection.ts';
import { hashText, mix, mixNumber } from '../content-hash.ts';
import { IdMap } from './id-map.ts';
import { FIRST_ID, type StreamId } from './stream-id.ts';

/** A pending entry. It is never changed, only replaced, because the group, its consumer and their copies share the same object. */
export interface Pending {
  /** Name of the consumer that received the entry. */
  readonly consumer: string;
  /** Time of the last delivery, in log time (ms). */
  readonly deliveredMs: number;
  readonly deliveries: number;
}

export interface Consumer {
  readonly name: string;
  /** Log time in ms at which the consumer last requested entries. */
  readonly seenMs: number;
  /** Log time in ms at which the consumer last received an entry. Null if it never received one, or only at a level below 3. */
  readonly givenMs: number | null;
  readonly pending: IdMap<Pending>;
}

/** The complete content of a group. All pending entries belong to its consumers. */
export interface GroupContent {
  readonly lastId: StreamId;
  readonly entriesRead: number | null;
  consumers(): readonly Consumer[];
}

interface KnownConsumer extends Consumer {
  seenMs: number;
  givenMs: number | null;
}

/** The changed parts of a group as they were. Undefined stands for a part that is new. */
interface Saved {
  readonly pending: Map<StreamId, Pending | undefined>;
  readonly consumers: Map<string, Pick<Consumer, 'seenMs' | 'givenMs'> | undefined>;
}

const PENDING_BYTES = 32;
/** Measured memory in bytes of a group, of a consumer that has received entries, and of a pending entry. */
const OVERHEAD = { group: 550, consumer: 450, pending: 130 } as const;

export class ConsumerGroup {
  /** Entries above this id were not delivered yet. */
  lastId: StreamId;
  /** Number of entries read since the first entry that the stream ever had, or null if it is unknown. */
  entriesRead: number | null;
  readonly pending: IdMap<Pending>;
  readonly #consumers = new Map<string, KnownConsumer>();
  /** Hash over the pending entries and all consumers. */
  #hash = 0;
  #nameBytes = 0;
  /** The pending ids by `timeKeyOf`. Null until a command needs this order. It follows from `pending`, so it is no part of the state. */
  #byTime: IdMap<StreamId> | null = null;
  /** Null unless the changes are tracked. */
  #saved: Saved | null = null;

  constructor(lastId: StreamId, entriesRead: number | null, pending = new IdMap<Pending>()) {
    this.lastId = lastId;
    this.entriesRead = entriesRead;
    this.pending = pending;
  }

  get contentHash(): number {
    return mixNumber(mix(this.#hash, hashText(this.lastId)), this.entriesRead ?? -1);
  }

  get byteSize(): number {
    return this.#nameBytes + PENDING_BYTES * this.pending.size;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const consumers = this.#nameBytes + OVERHEAD.consumer * this.#consumers.size;
    return OVERHEAD.group + consumers + OVERHEAD.pending * this.pending.size;
  }

  get consumerCount(): number {
    return this.#consumers.size;
  }

  consumer(name: string): Consumer | undefined {
    return this.#consumers.get(name);
  }

  /** Returns the consumers sorted by name, as Redis lists them. */
  consumers(): readonly Consumer[] {
    return [...this.#consumers.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /** Returns the pending entries by the time of their last delivery, and then by id. The group must not change during the iteration. */
  *byDeliveryTime(): Generator<readonly [StreamId, Pending]> {
    if (this.#byTime === null) {
      this.#byTime = new IdMap();
      for (const [id, pending] of this.pending.from(FIRST_ID)) this.#byTime.set(timeKeyOf(id, pending), id);
    }
    for (const [, id] of this.#byTime.from('' as StreamId))
      yield [id, this.pending.get(id) ?? violated('an ordered entry is pending')];
  }

  /** See `Collection.track`. */
  track(): Tracked<ConsumerGroup> {
    const { lastId, entriesRead } = this;
    const saved: Saved = { pending: new Map(), consumers: new Map() };
    this.#saved = saved;
    return {
      end: () => {
        this.#saved = null;
      },
      undo: () => {
        this.#saved = null;
        this.#restore(saved);
        return Object.assign(this, { lastId, entriesRead });
      },
    };
  }

  #restore({ pending, consumers }: Saved): void {
    for (const [name, times] of consumers) if (times !== undefined) this.#update(name, times);
    for (const [id, before] of pending) {
      if (before === undefined) this.acknowledge(id);
      else this.deliver(id, before);
    }
    for (const [name, times] of consumers) {
      const added = times === undefined ? this.consumer(name) : undefined;
      if (added !== undefined) this.removeConsumer(added);
    }
  }

  #savePending(id: StreamId, before: Pending | undefined): void {
    if (this.#saved?.pending.has(id) === false) this.#saved.pending.set(id, before);
  }

  #saveConsumer(name: string): void {
    if (this.#saved?.consumers.has(name) !== false) return;
    const consumer = this.consumer(name);
    this.#saved.consumers.set(name, consumer && { seenMs: consumer.seenMs, givenMs: consumer.givenMs });
  }

  /** Returns an independent copy of the group. */
  copy(): ConsumerGroup {
    const copy = new ConsumerGroup(this.lastId, this.entriesRead, this.pending.copy());
    for (const [name, consumer] of this.#consumers)
      copy.#consumers.set(name, { ...consumer, pending: consumer.pending.copy() });
    copy.#hash = this.#hash;
    copy.#nameBytes = this.#nameBytes;
    return copy;
  }

  /** Returns the consumer with this name and records that it was active at `nowMs`. Creates the consumer if necessary. */
  see(name: string, nowMs: number): Consumer {
    return this.#update(name, { seenMs: nowMs, givenMs: this.consumer(name)?.givenMs ?? null });
  }

  /** Records that the consumer received an entry at `nowMs`. */
  gave(name: string, nowMs: number): void {
    const consumer = this.#consumers.get(name);
    if (consumer === undefined) throw new RangeError(`no consumer ${name}`);
    this.#update(name, { seenMs: consumer.seenMs, givenMs: nowMs });
  }

  /** Sets the times of a consumer. Creates the consumer if necessary. */
  #update(name: string, { seenMs, givenMs }: Pick<Consumer, 'seenMs' | 'givenMs'>): Consumer {
    this.#saveConsumer(name);
    let consumer = this.#consumers.get(name);
    if (consumer === undefined) {
      consumer = { name, seenMs, givenMs, pending: new IdMap() };
      this.#consumers.set(name, consumer);
      this.#nameBytes += name.length;
    } else {
      this.#hash = (this.#hash - consumerHash(consumer)) | 0;
      consumer.seenMs = seenMs;
      consumer.givenMs = givenMs;
    }
    this.#hash = (this.#hash + consumerHash(consumer)) | 0;
    return consumer;
  }

  /** Removes a consumer and all its pending entries. */
  removeConsumer(consumer: Consumer): void {
    this.#saveConsumer(consumer.name);
    for (const [id, pending] of consumer.pending.from('' as StreamId)) {
      this.#savePending(id, pending);
      this.pending.delete(id);
      this.#byTime?.delete(timeKeyOf(id, pending));
      this.#hash = (this.#hash - pendingHash(id, pending)) | 0;
    }
    this.#consumers.delete(consumer.name);
    this.#hash = (this.#hash - consumerHash(consumer)) | 0;
    this.#nameBytes -= consumer.name.length;
  }

  /** Assigns an entry to the consumer in `pending`. If another consumer had the entry, it loses it. */
  deliver(id: StreamId, pending: Pending): void {
    const before = this.pending.get(id);
    this.#savePending(id, before);
    if (before !== undefined) {
      this.#hash = (this.#hash - pendingHash(id, before)) | 0;
      this.#byTime?.delete(timeKeyOf(id, before));
      if (before.consumer !== pending.consumer) this.#pendingOf(before.consumer).delete(id);
    }
    this.pending.set(id, pending);
    this.#byTime?.set(timeKeyOf(id, pending), id);
    this.#pendingOf(pending.consumer).set(id, pending);
    this.#hash = (this.#hash + pendingHash(id, pending)) | 0;
  }

  /** Returns false if the entry was not pending. */
  acknowledge(id: StreamId): boolean {
    const pending = this.pending.get(id);
    if (pending === undefined) return false;
    this.#savePending(id, pending);
    this.pending.delete(id);
    this.#byTime?.delete(timeKeyOf(id, pending));
    this.#pendingOf(pending.consumer).delete(id);
    this.#hash = (this.#hash - pendingHash(id, pending)) | 0;
    return true;
  }

  #pendingOf(name: string): IdMap<Pending> {
    const consumer = this.#consumers.get(name);
    if (consumer === undefined) throw new RangeError(`no consumer ${name}`);
    return consumer.pending;
  }
}

/** Sorts like the pair of time and id. A time that RESTORE has given may be negative. */
const timeKeyOf = (id: StreamId, { deliveredMs }: Pending): StreamId =>
  (Math.max(0, deliveredMs).toString(36).padStart(13, '0') + id) as StreamId;

function consumerHash({ name, seenMs, givenMs }: Consumer): number {
  const seen = mixNumber(mix(3, hashText(name)), seenMs);
  return givenMs === null ? seen : mixNumber(seen, givenMs);
}

const pendingHash = (id: StreamId, { consumer, deliveredMs, deliveries }: Pending): number =>
  mixNumber(mixNumber(mix(mix(4, hashText(id)), hashText(consumer)), deliveredMs), deliveries);
