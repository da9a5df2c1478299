/**
 * Splits a stream into texts: first its own fields, then its nodes, then each group with its consumers and pending entries. Each text begins with the
 * letter of its kind and can be read on its own.
 *
 * ```
 * s  last id, highest deleted id, f64 entries ever added
 * n  first id, listpack of the node
 * g  last id, f64 entries read (−1: unknown), text name
 * c  f64 last seen, text name                       a consumer of the last group
 * a  f64 last delivery, text name                   time at which a consumer last received an entry, from level 3 on
 * p  text consumer, u32 count, count × (text id, f64 delivered, f64 deliveries)   pending entries in the last group
 * ```
 *
 * @module
 */
import { ByteReader } from '../../bytes/byte-reader.ts';
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { KvError } from '../../kv-error.ts';
import { type Consumer, ConsumerGroup, type GroupContent, type Pending } from './consumer-group.ts';
import type { IdMap } from './id-map.ts';
import { nodeFromListpack, nodeToListpack } from './node-listpack.ts';
import { asStreamId, FIRST_ID, type StreamId } from './stream-id.ts';
import type { StreamNode } from './stream-node.ts';

const PENDING_IN_A_PIECE = 256;
const ID_BYTES = 16;
const BUFFER_BYTES = 64;
const BUFFER_BYTES_MAX = 16 * 1024;

/** The complete content of a stream. */
export interface StreamContent {
  readonly lastId: StreamId;
  readonly maxDeletedId: StreamId;
  readonly entriesAdded: number;
  readonly nodes: IdMap<StreamNode>;
  groups(): readonly (readonly [name: string, group: GroupContent])[];
}

/** A stream that can be filled from its pieces. */
interface OpenStream {
  lastId: StreamId;
  maxDeletedId: StreamId;
  entriesAdded: number;
  readonly nodes: IdMap<StreamNode>;
  readonly newestGroup: ConsumerGroup | undefined;
  groups(): readonly (readonly [name: string, group: ConsumerGroup])[];
  addNode(node: StreamNode): void;
  setGroup(name: string, group: ConsumerGroup): void;
}

export function* piecesOf(stream: StreamContent): Generator<string, undefined> {
  yield `s${stream.lastId}${stream.maxDeletedId}${written(out => out.f64(stream.entriesAdded))}`;
  for (const [id, node] of stream.nodes.from(FIRST_ID)) yield `n${id}${nodeToListpack(node)}`;
  for (const [name, group] of stream.groups()) {
    yield `g${group.lastId}${written(out => {
      out.f64(group.entriesRead ?? -1);
      out.text(name);
    })}`;
    for (const consumer of group.consumers()) yield* consumerPieces(consumer);
  }
}

/** Number of texts that `piecesOf` returns. */
export function pieceCountOf(stream: OpenStream): number {
  let count = 1 + stream.nodes.size;
  for (const [, group] of stream.groups()) {
    count++;
    for (const { givenMs, pending } of group.consumers())
      count += (givenMs === null ? 1 : 2) + Math.ceil(pending.size / PENDING_IN_A_PIECE);
  }
  return count;
}

/** @throws KvError `snapshot-corrupt` */
export function addPiece(stream: OpenStream, piece: string): void {
  const body = piece.slice(1 + ID_BYTES);
  const id = asStreamId(piece.slice(1, 1 + ID_BYTES));
  switch (piece[0]) {
    case 's':
      stream.lastId = id;
      stream.maxDeletedId = asStreamId(body.slice(0, ID_BYTES));
      stream.entriesAdded = readerOf(body.slice(ID_BYTES)).f64();
      return;
    case 'n':
      stream.addNode(nodeIn(piece));
      return;
    case 'g': {
      const reader = readerOf(body);
      const read = reader.f64();
      stream.setGroup(reader.text(), new ConsumerGroup(id, read < 0 ? null : read));
      return;
    }
    default:
      addToGroup(stream.newestGroup, piece);
  }
}

/** Like `addPiece`, but keeps only the hash and the size of nodes and pending entries. Afterwards the stream is good for nothing else. */
export function hashPiece(stream: OpenStream, piece: string): void {
  addPiece(stream, piece);
  for (const [id] of [...stream.nodes.from(FIRST_ID)]) stream.nodes.delete(id);
  const group = stream.newestGroup;
  for (const [id, { consumer }] of [...(group?.pending.from(FIRST_ID) ?? [])]) {
    group?.pending.delete(id);
    group?.consumer(consumer)?.pending.delete(id);
  }
}

/** Decodes a piece of the kind `n`. @throws KvError `snapshot-corrupt` */
export function nodeIn(piece: string): StreamNode {
  const node = nodeFromListpack(asStreamId(piece.slice(1, 1 + ID_BYTES)), piece.slice(1 + ID_BYTES));
  if (node === undefined) throw corrupt();
  return node;
}

/** Decodes a piece of the kind `p`. The entries are sorted by id. */
export function pendingIn(piece: string): {
  readonly consumer: string;
  readonly entries: readonly (readonly [StreamId, Pending])[];
} {
  const reader = readerOf(piece.slice(1));
  const consumer = reader.text();
  const entries: (readonly [StreamId, Pending])[] = [];
  for (let left = reader.u32(); left > 0; left--)
    entries.push([
      asStreamId(reader.text()),
      { consumer, deliveredMs: reader.f64(), deliveries: reader.f64() },
    ]);
  return { consumer, entries };
}

function* consumerPieces({ name, seenMs, givenMs, pending }: Consumer): Generator<string, undefined> {
  yield timePiece('c', seenMs, name);
  if (givenMs !== null) yield timePiece('a', givenMs, name);
  let part: (readonly [StreamId, Pending])[] = [];
  for (const entry of pending.from(FIRST_ID)) {
    part.push(entry);
    if (part.length < PENDING_IN_A_PIECE) continue;
    yield pendingPiece(name, part);
    part = [];
  }
  if (part.length > 0) yield pendingPiece(name, part);
}

const timePiece = (kind: 'c' | 'a', timeMs: number, name: string): string =>
  `${kind}${written(out => {
    out.f64(timeMs);
    out.text(name);
  })}`;

function pendingPiece(name: string, entries: readonly (readonly [StreamId, Pending])[]): string {
  return `p${written(out => {
    out.text(name);
    out.u32(entries.length);
    for (const [id, { deliveredMs, deliveries }] of entries) {
      out.text(id);
      out.f64(deliveredMs);
      out.f64(deliveries);
    }
  })}`;
}

function addToGroup(group: ConsumerGroup | undefined, piece: string): void {
  if (group === undefined) throw corrupt();
  if (piece[0] === 'p') {
    const { consumer: name, entries } = pendingIn(piece);
    const consumer = group.consumer(name);
    if (consumer === undefined) throw corrupt();
    // All entries share one copy of the name.
    for (const [id, { deliveredMs, deliveries }] of entries)
      group.deliver(id, { consumer: consumer.name, deliveredMs, deliveries });
    return;
  }
  const reader = readerOf(piece.slice(1));
  const [timeMs, name] = [reader.f64(), reader.text()];
  if (piece[0] === 'c') group.see(name, timeMs);
  else if (piece[0] === 'a' && group.consumer(name) !== undefined) group.gave(name, timeMs);
  else throw corrupt();
}

function written(write: (out: ByteWriter) => void): string {
  const out = new ByteWriter(BUFFER_BYTES, BUFFER_BYTES_MAX);
  write(out);
  return out.copy().toString('latin1');
}

const readerOf = (text: string): ByteReader => new ByteReader(Buffer.from(text, 'latin1'));

const corrupt = (): KvError =>
  new KvError('snapshot-corrupt', 'snapshot is damaged: a stream has a wrong piece');
