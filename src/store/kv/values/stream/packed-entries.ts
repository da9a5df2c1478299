/**
 * The entries of a stream node in one string. This form exists only in memory. It takes about as many bytes as the node's listpack, and is several
 * times faster to write and read.
 *
 * ```
 * entry = u8 flags, u16 mask of the bytes in which the id differs from the previous one, these bytes, [u16 number of fields, names…,] values…
 * ```
 *
 * @module
 */
import { textOf, writeText } from '../../bytes/latin1.ts';
import { PACKED_LENGTH_MAX, PackedReader, putText } from '../packed-texts.ts';
import { asStreamId, type StreamId } from './stream-id.ts';

export interface StreamEntry {
  readonly id: StreamId;
  /** Field names. If they equal the names of the node, this is the node's own array, so that they are stored only once. */
  readonly names: readonly string[];
  readonly values: readonly string[];
  /** Whether the entry was deleted. It stays in the node until the whole node is removed. */
  readonly isDeleted: boolean;
}

/** What the entries of a node are stored relative to. */
interface NodeHead {
  readonly firstId: StreamId;
  readonly names: readonly string[];
}

const DELETED = 1;
const OWN_NAMES = 2;
const ID_BYTES = 16;
/** Flags, mask and number of fields, with an id that differs in all bytes. */
const ENTRY_HEAD_BYTES_MAX = 5 + ID_BYTES;

/** Each entry has at most `ENTRY_HEAD_BYTES_MAX` bytes before its texts, and a text at most three. */
const packing = new Uint8Array(2 * PACKED_LENGTH_MAX);
const idBytes = new Uint8Array(ID_BYTES);

/** Returns null if the entries are too long. */
export function packEntries(entries: readonly StreamEntry[], node: NodeHead): string | null {
  let at = 0;
  let previous = node.firstId;
  for (const { id, names, values, isDeleted } of entries) {
    const hasOwnNames = names !== node.names;
    if (at + ENTRY_HEAD_BYTES_MAX + roomFor(values) + (hasOwnNames ? roomFor(names) : 0) > packing.length)
      return null;
    const start = at;
    at += 3;
    let mask = 0;
    for (let place = 0; place < ID_BYTES; place++) {
      if (id.charCodeAt(place) === previous.charCodeAt(place)) continue;
      mask |= 1 << place;
      packing[at++] = id.charCodeAt(place);
    }
    packing[start] = (isDeleted ? DELETED : 0) | (hasOwnNames ? OWN_NAMES : 0);
    packing[start + 1] = mask >>> 8;
    packing[start + 2] = mask;
    if (hasOwnNames) {
      packing[at++] = names.length >>> 8;
      packing[at++] = names.length;
      for (const name of names) at = putText(name, packing, at);
    }
    for (const value of values) at = putText(value, packing, at);
    previous = id;
  }
  return textOf(packing, 0, at);
}

/** Returns the first `count` entries. */
export function unpackEntries(packed: string, node: NodeHead, count: number): StreamEntry[] {
  const reader = PackedReader.of(packed);
  const entries = new Array<StreamEntry>(count);
  writeText(node.firstId, idBytes, 0);
  for (let at = 0; at < count; at++) {
    const flags = reader.byte();
    const mask = (reader.byte() << 8) | reader.byte();
    for (let place = 0; place < ID_BYTES; place++) if ((mask >>> place) & 1) idBytes[place] = reader.byte();
    const names = (flags & OWN_NAMES) === 0 ? node.names : reader.texts((reader.byte() << 8) | reader.byte());
    const id = asStreamId(textOf(idBytes, 0, ID_BYTES));
    entries[at] = { id, names, values: reader.texts(names.length), isDeleted: (flags & DELETED) !== 0 };
  }
  return entries;
}

function roomFor(texts: readonly string[]): number {
  let bytes = 0;
  for (const text of texts) bytes += 3 + text.length;
  return bytes;
}
