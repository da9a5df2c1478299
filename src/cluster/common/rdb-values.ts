/**
 * Converts a collection of a snapshot to the value of an RDB file, part by part, so that no large key is in memory twice.
 *
 * Lists, sets, sorted sets and hashes get the encodings without listpacks, which every version of Redis and Valkey reads.
 *
 * @module
 */
import { littleEndian } from '../../store/kv/bytes/listpack.ts';
import { portableNode } from '../../store/kv/rdb/portable.ts';
import { rdbLength, rdbText } from '../../store/kv/rdb/rdb-text.ts';
import { type PendingList, rdbNode, rdbStreamEnd } from '../../store/kv/rdb/stream-dump.ts';
import { EXPIRING_RDB_VERSION, KIND, RDB_VERSION } from '../../store/kv/rdb/value-kinds.ts';
import { wholeDeadline } from '../../store/kv/store/unix-deadline.ts';
import type { ConsumerGroup, Pending } from '../../store/kv/values/stream/consumer-group.ts';
import { FIRST_ID, type StreamId } from '../../store/kv/values/stream/stream-id.ts';
import { nodeIn, pendingIn } from '../../store/kv/values/stream/stream-pieces.ts';
import { StreamValue } from '../../store/kv/values/stream/stream-value.ts';

export interface ValueEncoder {
  readonly kind: number;
  /** The oldest version of the format that has this kind, or 0. */
  readonly version: number;
  /** A number that the head needs, and that is known only after the last part. A first reading of the snapshot finds it. */
  readonly summary?: number;
  /** Whether an RDB file cannot hold the value. */
  readonly isRefused?: boolean;
  head(summary: number): string;
  /** @param summary 0 in the first reading. The length of the result does not depend on it */
  part(texts: readonly string[], summary: number): string;
  end?(): Iterable<string>;
}

const PLAIN_KINDS = { list: KIND.list, set: KIND.set, hash: KIND.hash, zset: KIND.zsetTexts } as const;
const INFINITE_SCORES: Readonly<Record<string, string>> = { inf: '\xfe', '-inf': '\xff' };

export const plainText = (text: string): string => rdbLength(text.length) + text;
const scoreText = (text: string): string => INFINITE_SCORES[text] ?? String.fromCharCode(text.length) + text;

export const plainEncoder = (type: keyof typeof PLAIN_KINDS, size: number): ValueEncoder => ({
  kind: PLAIN_KINDS[type],
  version: 0,
  head: () => rdbLength(size),
  part: texts =>
    texts.map((text, at) => (type === 'zset' && at % 2 === 1 ? scoreText(text) : plainText(text))).join(''),
});

/** A length in the form with 64 bits, whatever its value. */
const wideLength = (value: number): string => `\x81${[...littleEndian(value, 8)].reverse().join('')}`;

/** Writes the format of `rdbExpiringFields`. */
export class ExpiringHashEncoder implements ValueEncoder {
  readonly kind = KIND.hashExpiring;
  readonly version = EXPIRING_RDB_VERSION;
  /** The earliest deadline, in log time. */
  summary = Number.POSITIVE_INFINITY;
  readonly #size: number;
  readonly #aheadMs: number;

  /** @param aheadMs log time minus Unix time */
  constructor(size: number, aheadMs: number) {
    this.#size = size;
    this.#aheadMs = aheadMs;
  }

  head(earliestMs: number): string {
    return littleEndian(earliestMs - this.#aheadMs, 8) + rdbLength(this.#size);
  }

  part(texts: readonly string[], earliestMs: number): string {
    const fields: string[] = [];
    for (let at = 0; at < texts.length; at += 3) {
      const [field = '', value = '', deadline] = texts.slice(at, at + 3);
      const deadlineMs = wholeDeadline(Number(deadline));
      if (deadlineMs > 0) this.summary = Math.min(this.summary, deadlineMs);
      fields.push(
        deadlineMs > 0 ? wideLength(deadlineMs - earliestMs + 1) : rdbLength(0),
        rdbText(field),
        rdbText(value),
      );
    }
    return fields.join('');
  }
}

type PendingEntry = readonly [StreamId, Pending];

/** The pending entries of a consumer stay encoded, which takes a quarter of their memory. */
class EncodedPending implements PendingList {
  size = 0;
  readonly pieces: string[] = [];

  *from(): Generator<PendingEntry, undefined> {
    for (const piece of this.pieces) yield* pendingIn(piece).entries;
  }
}

/** Yields the entries of all lists in the order of their ids. */
function* merged(lists: readonly EncodedPending[]): Generator<PendingEntry, undefined> {
  if (lists.length <= 1) return yield* lists[0]?.from() ?? [];
  const half = lists.length >>> 1;
  const right = merged(lists.slice(half));
  let next = right.next().value;
  for (const entry of merged(lists.slice(0, half))) {
    for (; next !== undefined && next[0] < entry[0]; next = right.next().value) yield next;
    yield entry;
  }
  if (next !== undefined) yield next;
  yield* right;
}

export class StreamEncoder implements ValueEncoder {
  readonly kind = KIND.stream7;
  readonly version = RDB_VERSION;
  /** The number of nodes. */
  summary = 0;
  isRefused = false;
  /** Has everything except the nodes and the pending entries. */
  readonly #rest = new StreamValue();
  readonly #pending = new Map<ConsumerGroup | undefined, Map<string, EncodedPending>>();
  #size = 0;
  #firstId: StreamId | undefined;

  head(nodes: number): string {
    return rdbLength(nodes);
  }

  part(texts: readonly string[]): string {
    const nodes: string[] = [];
    for (const piece of texts) {
      if (piece[0] === 'n') nodes.push(this.#node(piece));
      else if (piece[0] === 'p') this.#keepPending(piece);
      else this.#rest.addTexts([piece]);
    }
    return nodes.join('');
  }

  end(): Iterable<string> {
    const { lastId, maxDeletedId, entriesAdded } = this.#rest;
    const groups = this.#rest.groups().map(([name, group]) => {
      const consumers = group
        .consumers()
        .map(each => ({ ...each, pending: this.#pendingOf(group, each.name) }));
      const lists = consumers.map(({ pending }) => pending);
      const pending = { size: lists.reduce((sum, { size }) => sum + size, 0), from: () => merged(lists) };
      return [
        name,
        { lastId: group.lastId, entriesRead: group.entriesRead, pending, consumers: () => consumers },
      ] as const;
    });
    const firstId = this.#firstId ?? FIRST_ID;
    return rdbStreamEnd({
      size: this.#size,
      firstId,
      lastId,
      maxDeletedId,
      entriesAdded,
      groups: () => groups,
    });
  }

  #node(piece: string): string {
    const node = portableNode(nodeIn(piece));
    this.isRefused ||= node === null;
    if (node === null || node.entries.length === 0) return '';
    this.summary++;
    this.#size += node.liveCount;
    this.#firstId ??= node.entries.find(({ isDeleted }) => !isDeleted)?.id;
    return rdbNode(node);
  }

  #keepPending(piece: string): void {
    const { consumer, entries } = pendingIn(piece);
    const pending = this.#pendingOf(this.#rest.newestGroup, consumer);
    pending.pieces.push(piece);
    pending.size += entries.length;
  }

  #pendingOf(group: ConsumerGroup | undefined, consumer: string): EncodedPending {
    const consumers = this.#pending.get(group) ?? new Map<string, EncodedPending>();
    const pending = consumers.get(consumer) ?? new EncodedPending();
    this.#pending.set(group, consumers.set(consumer, pending));
    return pending;
  }
}
