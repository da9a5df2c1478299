/**
 * Header of a log segment, 128 bytes: the owner, the segment's position in the log, and the end of the previous segment.
 *
 * ```text
 *   0  8 bytes "RKVLOG" 0x0d 0x0a        8  u32 format version      12  u32 raft id
 *  16  u64 sequence of the segment (1, 2, …)
 *  24  u64 first index: every entry in it has at least this index
 *  32  u64 term of the previous entry (first index − 1)
 *  40  u32 head checksum of the last record in the previous segment (0 in the first segment)
 *  44  u8  length of the cluster id, then the cluster id (ASCII), zeros up to 124
 * 124  u32 CRC-32 of bytes 0–123
 * ```
 *
 * @module
 */
import { checksum } from './checksum.ts';
import type { StorageIdentity } from './model.ts';
import { getUint53, setUint53 } from './numbers.ts';
import { StorageError } from './storage-error.ts';

export const SEGMENT_HEADER_BYTES = 128;
/** Newest supported format. A segment with a later format may contain entries that only a later program understands. */
export const NEWEST_FORMAT = 16;
const OLDEST_FORMAT = 1;
const MAGIC = 'RKVLOG\r\n';
const CLUSTER_ID_BYTES_MAX = 40;
const SEGMENT_NAME = /^wal-(\d{12})\.log$/;

export interface SegmentHeader {
  readonly format: number;
  readonly clusterId: string;
  readonly raftId: number;
  readonly sequence: number;
  readonly firstIndex: number;
  readonly previousTerm: number;
  readonly previousChain: number;
  /** Checksum of the header. It is the chain of the first record and the salt of all records. */
  readonly salt: number;
}

export function segmentName(sequence: number): string {
  return `wal-${String(sequence).padStart(12, '0')}.log`;
}

/** Returns the sequence number in a segment's name, or null for other files. */
export function segmentSequence(name: string): number | null {
  const match = SEGMENT_NAME.exec(name);
  return match === null ? null : Number(match[1]);
}

export function isClusterId(text: string): boolean {
  return /^[\x21-\x7e]{1,40}$/.test(text);
}

export function encodeSegmentHeader(header: Omit<SegmentHeader, 'salt'>): Uint8Array {
  const bytes = new Uint8Array(SEGMENT_HEADER_BYTES);
  const view = new DataView(bytes.buffer);
  writeAscii(bytes, 0, MAGIC);
  view.setUint32(8, header.format, true);
  view.setUint32(12, header.raftId, true);
  setUint53(view, 16, header.sequence);
  setUint53(view, 24, header.firstIndex);
  setUint53(view, 32, header.previousTerm);
  view.setUint32(40, header.previousChain, true);
  view.setUint8(44, header.clusterId.length);
  writeAscii(bytes, 45, header.clusterId);
  view.setUint32(124, checksum(bytes.subarray(0, 124)), true);
  return bytes;
}

/** Returns null if the header does not match its checksum. Throws `format-unknown` for an intact header of another version. */
export function decodeSegmentHeader(bytes: Uint8Array, file: string): SegmentHeader | null {
  if (bytes.length < SEGMENT_HEADER_BYTES) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset, SEGMENT_HEADER_BYTES);
  const salt = view.getUint32(124, true);
  if (checksum(bytes.subarray(0, 124)) !== salt) return null;
  if (readAscii(bytes, 0, MAGIC.length) !== MAGIC) return null;
  const format = view.getUint32(8, true);
  if (format < OLDEST_FORMAT || format > NEWEST_FORMAT) {
    const message = `log format version ${format} is not known: a newer version of the program wrote it, so run that`;
    throw new StorageError('format-unknown', message, { file });
  }
  return {
    format,
    clusterId: readAscii(bytes, 45, Math.min(view.getUint8(44), CLUSTER_ID_BYTES_MAX)),
    raftId: view.getUint32(12, true),
    sequence: getUint53(view, 16),
    firstIndex: getUint53(view, 24),
    previousTerm: getUint53(view, 32),
    previousChain: view.getUint32(40, true),
    salt,
  };
}

/** Returns the first index in a whole header of any format, or null if the header does not match its checksum. */
export function firstIndexIn(header: Uint8Array): number | null {
  const view = new DataView(header.buffer, header.byteOffset, SEGMENT_HEADER_BYTES);
  return checksum(header.subarray(0, 124)) === view.getUint32(124, true) ? getUint53(view, 24) : null;
}

/** Rejects a file that belongs to another cluster or member. */
export function checkOwner(
  found: { readonly clusterId: string; readonly raftId: number },
  identity: StorageIdentity,
  file: string,
): void {
  if (found.clusterId !== identity.clusterId) {
    const message = `the file belongs to cluster ${found.clusterId}, not ${identity.clusterId}`;
    throw new StorageError('wrong-cluster', message, { file });
  }
  if (found.raftId !== identity.raftId) {
    const message = `the file belongs to member ${found.raftId}, not ${identity.raftId}`;
    throw new StorageError('wrong-node', message, { file });
  }
}

export function writeAscii(bytes: Uint8Array, position: number, text: string): void {
  for (let i = 0; i < text.length; i++) bytes[position + i] = text.charCodeAt(i);
}

export function readAscii(bytes: Uint8Array, position: number, length: number): string {
  return String.fromCharCode(...bytes.subarray(position, position + length));
}
