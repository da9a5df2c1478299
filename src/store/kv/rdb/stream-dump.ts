/**
 * Streams in dumps: first the nodes as listpacks, then the stream's own fields, then its groups with their pending entries.
 *
 * @module
 */

import { int64 } from '../bytes/listpack.ts';
import { type ConsumerGroup, ConsumerGroup as Group, type Pending } from '../values/stream/consumer-group.ts';
import { nodeFromListpack, nodeToListpack } from '../values/stream/node-listpack.ts';
import { countUpTo } from '../values/stream/read-count.ts';
import {
  asStreamId,
  FIRST_ID,
  msOf,
  type StreamId,
  sequenceOf,
  streamId,
} from '../values/stream/stream-id.ts';
import type { StreamNode } from '../values/stream/stream-node.ts';
import { StreamValue } from '../values/stream/stream-value.ts';
import type { RdbReader } from './rdb-reader.ts';
import { rdbLength, rdbText } from './rdb-text.ts';
import { KIND } from './value-kinds.ts';

const ID_BYTES = 16;
/** The value −1 as an unsigned integer: the number of entries that the group has read is unknown. */
const UNKNOWN_COUNT = 2n ** 64n - 1n;

/** Thrown for entries that are pending without a consumer, which Redis 8.8 allows and this store does not. */
export class ReleasedEntries extends RangeError {
  constructor() {
    super(
      'a consumer has given entries back with XNACK. In Redis, claim them with XAUTOCLAIM or acknowledge them with XACK',
    );
  }
}

/** Pending entries, sorted by id. */
export interface PendingList {
  readonly size: number;
  from(first: StreamId): Iterable<readonly [StreamId, Pending]>;
}

interface DumpedGroup extends Pick<ConsumerGroup, 'lastId' | 'entriesRead'> {
  readonly pending: PendingList;
  consumers(): readonly { readonly name: string; readonly seenMs: number; readonly pending: PendingList }[];
}

interface StreamEnd
  extends Pick<StreamValue, 'size' | 'lastId' | 'firstId' | 'maxDeletedId' | 'entriesAdded'> {
  groups(): readonly (readonly [name: string, group: DumpedGroup])[];
}

export function* rdbStream(stream: StreamValue): Generator<string, void> {
  yield rdbLength(stream.nodes.size);
  for (const [, node] of stream.nodes.from(FIRST_ID)) {
    yield rdbNode(node);
    // Yield an empty part for each further entry, so that the caller pauses often enough.
    for (let entry = 1; entry < node.entries.length; entry++) yield '';
  }
  yield* rdbStreamEnd(stream);
}

export const rdbNode = (node: StreamNode): string => rdbText(node.firstId) + rdbText(nodeToListpack(node));

/** Writes everything after the nodes. */
export function* rdbStreamEnd(stream: StreamEnd): Generator<string, void> {
  yield rdbLength(stream.size);
  yield rdbId(stream.lastId) + rdbId(stream.firstId) + rdbId(stream.maxDeletedId);
  yield rdbLength(stream.entriesAdded);
  const groups = stream.groups();
  yield rdbLength(groups.length);
  for (const [name, group] of groups) yield* rdbGroup(name, group);
}

const rdbId = (id: StreamId): string => rdbLength(msOf(id)) + rdbLength(sequenceOf(id));

function* rdbGroup(name: string, group: DumpedGroup): Generator<string, void> {
  yield rdbText(name) + rdbId(group.lastId) + rdbLength(group.entriesRead ?? UNKNOWN_COUNT);
  yield rdbLength(group.pending.size);
  for (const [id, { deliveredMs, deliveries }] of group.pending.from(FIRST_ID))
    yield id + int64(deliveredMs) + rdbLength(deliveries);
  const consumers = group.consumers();
  yield rdbLength(consumers.length);
  for (const { name: consumer, seenMs, pending } of consumers) {
    yield rdbText(consumer) + int64(seenMs) + rdbLength(pending.size);
    for (const [id] of pending.from(FIRST_ID)) yield id;
  }
}

/**
 * Reads a stream. The data about producers that Redis 8.6 and later append is ignored.
 *
 * @param kind version of the format; before Redis 7, some ids and counters were missing
 * @param hasGivenTimes whether consumers store when they last received an entry, which dumps contain since Redis 7.2
 * @throws RangeError if the data is invalid
 */
export function readStream(reader: RdbReader, kind: number, hasGivenTimes: boolean): StreamValue {
  const isOld = kind === KIND.stream5;
  const stream = new StreamValue();
  for (let left = reader.count(); left > 0; left--) {
    const id = reader.text();
    const node = id.length === ID_BYTES ? nodeFromListpack(asStreamId(id), reader.listpack()) : undefined;
    if (node === undefined || !node.isSorted || stream.nodes.get(node.firstId) !== undefined)
      throw new RangeError('no node of a stream');
    stream.addNode(node);
  }
  if (Number(reader.length()) !== stream.size) throw new RangeError('entries are missing');
  stream.lastId = readId(reader);
  if (isOld) stream.entriesAdded = stream.size;
  else {
    // The first id follows from the nodes.
    readId(reader);
    stream.maxDeletedId = readId(reader);
    stream.entriesAdded = Number(reader.length());
  }
  for (let left = reader.count(); left > 0; left--) readGroup(reader, stream, kind, hasGivenTimes);
  return stream;
}

const readId = (reader: RdbReader): StreamId => {
  const ms = reader.length();
  return streamId(ms, reader.length());
};

function readGroup(reader: RdbReader, stream: StreamValue, kind: number, hasGivenTimes: boolean): void {
  const isOld = kind === KIND.stream5;
  const name = reader.name();
  const lastId = readId(reader);
  const read = isOld ? countUpTo(stream, lastId) : reader.length();
  const group = new Group(lastId, read === null || read === UNKNOWN_COUNT ? null : Number(read));
  if (stream.group(name) !== undefined) throw new RangeError('a group comes twice');
  const pending = new Map<string, Omit<Pending, 'consumer'>>();
  for (let left = reader.count(); left > 0; left--) {
    const id = reader.raw(ID_BYTES);
    const deliveredMs = Number(reader.int64());
    pending.set(id, { deliveredMs, deliveries: Number(reader.length()) });
  }
  for (let left = reader.count(); left > 0; left--) {
    const consumerName = reader.name();
    if (group.consumer(consumerName) !== undefined) throw new RangeError('a consumer comes twice');
    const consumer = group.see(consumerName, Number(reader.int64()));
    // −1 means never.
    const givenMs = kind >= KIND.stream72 ? Number(reader.int64()) : -1;
    if (hasGivenTimes && givenMs >= 0) group.gave(consumerName, givenMs);
    for (let entries = reader.count(); entries > 0; entries--) {
      const id = reader.raw(ID_BYTES);
      const delivery = pending.get(id);
      if (delivery === undefined) throw new RangeError('an entry is pending for two consumers or none');
      pending.delete(id);
      group.deliver(asStreamId(id), { consumer: consumer.name, ...delivery });
    }
  }
  if (pending.size > 0)
    throw kind === KIND.stream88 ? new ReleasedEntries() : new RangeError('an entry is pending for nobody');
  // The number of released entries.
  if (kind === KIND.stream88) reader.length();
  stream.setGroup(name, group);
}
