/**
 * The protocol between two hosts: each side sends a preface, then frames with a limited length. `README.md` has a
 * table of the format.
 *
 * @module
 */
import { LinkError } from './link-error.ts';

/**
 * Versions of the host link. They are the same as the levels of the cluster (`kv/level.ts`), because most of the
 * traffic consists of log entries.
 */
export interface LinkVersions {
  /** Newest version that this host supports. */
  readonly newest: number;
  /** Current level of the cluster. A host that supports only lower levels would misread its log entries. */
  readonly oldest: number;
}

/**
 * The connections between two hosts, by content. `urgent` messages never wait for log entries, and log entries never
 * wait for a snapshot. The position in this list is the lane's number in the protocol.
 */
export const LANES = ['urgent', 'log', 'bulk'] as const;
export type Lane = (typeof LANES)[number];

export const FRAME_TYPES = [
  'hello',
  'refused',
  'keep-alive',
  'messages',
  'call',
  'answer',
  'notice',
  'report',
  'report-received',
] as const;
export type FrameType = (typeof FRAME_TYPES)[number];

/** Frame header: length u32, type u8, flags u8, little-endian. The length only covers the payload. */
export const HEADER_BYTES = 6;
export const FLAG_COMPRESSED = 1;
/** Maximum payload from a peer that has not proved its identity. */
export const MAX_HELLO_BYTES = 256 * 1024;
/** Maximum payload from a peer that has proved its identity. This is the byte limit of a node's mailbox. */
export const MAX_PAYLOAD_BYTES = 256 * 1024 * 1024;

export const NONCE_BYTES = 32;
/** Preface: magic 4, version u16, oldest version u16, lane u8, reserved 3, nonce 32. */
export const PREFACE_BYTES = 12 + NONCE_BYTES;
const MAGIC = Buffer.from('RKVL', 'latin1');

export interface Preface {
  readonly version: number;
  readonly oldest: number;
  readonly lane: Lane;
  readonly nonce: Buffer;
}

export function encodePreface({ version, oldest, lane, nonce }: Preface): Buffer {
  const bytes = Buffer.alloc(PREFACE_BYTES);
  MAGIC.copy(bytes);
  bytes.writeUInt16LE(version, 4);
  bytes.writeUInt16LE(oldest, 6);
  bytes[8] = LANES.indexOf(lane);
  nonce.copy(bytes, 12);
  return bytes;
}

/** @throws LinkError `garbage`, `version-skew` */
export function decodePreface(bytes: Buffer, own: LinkVersions): Preface {
  if (!isMagic(bytes)) throw new LinkError('garbage', 'what it sent is not the beginning of a host link');
  const version = bytes.readUInt16LE(4);
  const oldest = bytes.readUInt16LE(6);
  if (version < own.oldest) {
    const message = `the program there knows format level ${version} at most, and the cluster is at format level ${own.oldest}: run a newer version there, without a lower max_level`;
    throw new LinkError('version-skew', message);
  }
  if (oldest > own.newest) {
    const message = `its cluster is at format level ${oldest}, and this host knows format level ${own.newest} at most: run a newer version here`;
    throw new LinkError('version-skew', message);
  }
  const lane = LANES[bytes[8] ?? 0];
  if (lane === undefined) throw new LinkError('garbage', `there is no lane ${bytes[8]}`);
  return { version, oldest, lane, nonce: bytes.subarray(12, PREFACE_BYTES) };
}

/** Also works with only the first few bytes. A peer with a different protocol is therefore rejected immediately. */
export const isMagic = (bytes: Buffer): boolean => {
  const length = Math.min(bytes.length, MAGIC.length);
  return bytes.subarray(0, length).equals(MAGIC.subarray(0, length));
};

export function encodeHeader(type: FrameType, payloadBytes: number, flags = 0): Buffer {
  const header = Buffer.allocUnsafe(HEADER_BYTES);
  header.writeUInt32LE(payloadBytes, 0);
  header[4] = FRAME_TYPES.indexOf(type);
  header[5] = flags;
  return header;
}

/** @throws LinkError `garbage` */
export function objectIn(payload: Buffer): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(payload.toString());
    if (typeof value === 'object' && value !== null) return value as Readonly<Record<string, unknown>>;
  } catch {
    // Reported below.
  }
  throw new LinkError('garbage', 'a message between hosts cannot be read');
}
