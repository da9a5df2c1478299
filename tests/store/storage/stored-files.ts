/**
 * Builds the files of a node's directory with an exact content.
 *
 * A segment's header takes 128 bytes. An entry with up to 7 bytes of data takes 48 bytes, a marker 48, and a hard state 56.
 *
 * @module
 */
import { checksum } from '../../../src/store/storage/checksum.ts';
import { type Disk, readWholeFile } from '../../../src/store/storage/disk/disk.ts';
import { RecordEncoder, type SnapshotMarker } from '../../../src/store/storage/log-record.ts';
import type { Entry, HardState, Snapshot, StorageIdentity } from '../../../src/store/storage/model.ts';
import {
  encodeSegmentHeader,
  type SegmentHeader,
  segmentName,
} from '../../../src/store/storage/segment-header.ts';
import {
  BLOCK_BYTES,
  encodeSnapshotFooter,
  encodeSnapshotHeader,
  snapshotName,
} from '../../../src/store/storage/snapshot-format.ts';
import { type RecoveryReport, StorageError } from '../../../src/store/storage/storage-error.ts';
import { id } from '../../helpers/stubs.ts';
import { MEMBERS } from './fixture.ts';

export const OWNER: StorageIdentity = { clusterId: 'test-cluster', node: 0, incarnation: 0, raftId: id(1) };

export const FIRST_SEGMENT: Omit<SegmentHeader, 'salt'> = {
  format: 3,
  clusterId: OWNER.clusterId,
  raftId: OWNER.raftId,
  sequence: 1,
  firstIndex: 1,
  previousTerm: 0,
  previousChain: 0,
};

export interface SegmentPlan extends Partial<Omit<SegmentHeader, 'salt'>> {
  readonly records?: readonly (Entry | HardState | SnapshotMarker)[];
  /** The `synced` field of all records. */
  readonly synced?: number;
}

interface BuiltSegment {
  readonly header: SegmentHeader;
  readonly bytes: Uint8Array;
  /** Head checksum of the last record. */
  readonly chain: number;
}

export const joined = (...parts: readonly Uint8Array[]): Uint8Array => new Uint8Array(Buffer.concat(parts));

export const ascii = (text: string): Uint8Array => new TextEncoder().encode(text);

export function u32(value: number): Uint8Array {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

export function u64(value: number): Uint8Array {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}

/** Returns the bytes, followed by their checksum. */
export const sealed = (bytes: Uint8Array, seed = 0): Uint8Array => joined(bytes, u32(checksum(bytes, seed)));

/** Returns a copy in which one bit of the byte at `position` differs. */
export function flipped(bytes: Uint8Array, position: number): Uint8Array {
  const copy = bytes.slice();
  copy[position] = (copy[position] ?? 0) ^ 1;
  return copy;
}

/** Returns the bytes as a view that does not begin with its buffer. */
export const shifted = (bytes: Uint8Array): Uint8Array => joined(new Uint8Array(3), bytes).subarray(3);

/** Creates or replaces a file. */
export function putFile(disk: Disk, name: string, bytes: Uint8Array): void {
  if (disk.list().includes(name)) disk.remove(name);
  const file = disk.create(name, 'log');
  file.write(bytes, 0);
  file.close();
}

export function flipInFile(disk: Disk, name: string, position: number): void {
  const bytes = flipped(readWholeFile(disk, name), position);
  const file = disk.open(name, 'log');
  file.write(bytes, 0);
  file.close();
}

export function buildSegment({ records = [], synced = 0, ...fields }: SegmentPlan): BuiltSegment {
  const head = encodeSegmentHeader({ ...FIRST_SEGMENT, ...fields });
  const salt = checksum(head.subarray(0, 124));
  const encoder = new RecordEncoder();
  encoder.begin(salt, synced, salt);
  for (const record of records) {
    if ('data' in record) encoder.entry(record);
    else if ('vote' in record) encoder.hardState(record);
    else encoder.marker(record);
  }
  const header = { ...FIRST_SEGMENT, ...fields, salt };
  return { header, bytes: joined(head, encoder.take()), chain: encoder.chain };
}

/** Stores segments. Each continues the numbers and the chain of the one before it, unless its plan says otherwise. */
export function putSegments(disk: Disk, ...plans: readonly SegmentPlan[]): BuiltSegment[] {
  const segments: BuiltSegment[] = [];
  for (const plan of plans) {
    const before = segments.at(-1);
    const sequence = (before?.header.sequence ?? 0) + 1;
    const segment = buildSegment({ sequence, previousChain: before?.chain ?? 0, ...plan });
    putFile(disk, segmentName(segment.header.sequence), segment.bytes);
    segments.push(segment);
  }
  return segments;
}

export const snapshotOf = (index: number, term: number): Snapshot => ({ index, term, confState: MEMBERS });

/** Size of the header of a file for `snapshotOf`. */
export const SNAPSHOT_HEADER_BYTES = 88 + JSON.stringify(MEMBERS).length;

export function buildSnapshot(snapshot: Snapshot, state: Uint8Array, owner = OWNER): Uint8Array {
  const header = encodeSnapshotHeader(owner, snapshot);
  const parts = [header];
  let lastBlockChecksum = checksum(header.subarray(0, -4));
  for (let start = 0; start < state.length; start += BLOCK_BYTES) {
    const block = state.subarray(start, start + BLOCK_BYTES);
    lastBlockChecksum = checksum(block, lastBlockChecksum);
    parts.push(block, u32(lastBlockChecksum));
  }
  const footer = { dataBytes: state.length, lastBlockChecksum, dataChecksum: checksum(state) };
  return joined(...parts, encodeSnapshotFooter(footer));
}

export function putSnapshot(disk: Disk, snapshot: Snapshot, owner = OWNER): void {
  putFile(disk, snapshotName(snapshot.index), buildSnapshot(snapshot, ascii('state'), owner));
}

/** Returns what `action` throws, or null. */
export function thrownBy(action: () => unknown): unknown {
  try {
    action();
    return null;
  } catch (error) {
    return error;
  }
}

/** Returns the code and the place of the `StorageError` that `action` throws, or null. */
export function refusalOf(action: () => unknown): object | null {
  const error = thrownBy(action);
  if (error === null) return null;
  if (error instanceof StorageError) return { code: error.code, ...error.place };
  throw error;
}

export const codesAndPlaces = (reports: readonly RecoveryReport[]): object[] =>
  reports.map(({ code, place }) => ({ code, ...place }));
