/**
 * Orders the batches of one node. A batch may name *predecessors*: earlier batches of the same origin and epoch. A replica executes the batch only
 * if it has executed all records of each predecessor. Otherwise the replica defers all records, and the gateway sends them again.
 *
 * A flag in the header announces the list, which follows the last record:
 *
 * ```
 * predecessors = count × f64 sequence, u32 count
 * ```
 *
 * @module
 */
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { flagBitsOf, HAS_PREDECESSORS, PART_AT, viewOf } from './batch.ts';

const COUNT_BYTES = 4;
const SEQUENCE_BYTES = 8;

export const NO_PREDECESSORS: readonly number[] = [];

const hasPredecessors = (data: Uint8Array): boolean =>
  ((data[PART_AT] ?? 0) & flagBitsOf(data) & HAS_PREDECESSORS) !== 0;

export function writePredecessors(out: ByteWriter, sequences: readonly number[]): void {
  for (const sequence of sequences) out.f64(sequence);
  out.u32(sequences.length);
}

/** Returns the position after the last record. In a damaged batch, the position may be negative. */
export function endOfRecords(data: Uint8Array): number {
  if (!hasPredecessors(data)) return data.byteLength;
  const countAt = data.byteLength - COUNT_BYTES;
  return countAt - SEQUENCE_BYTES * viewOf(data).getUint32(countAt, true);
}

export function predecessorsOf(data: Uint8Array): readonly number[] {
  const start = endOfRecords(data);
  if (start === data.byteLength || start < 0) return NO_PREDECESSORS;
  const view = viewOf(data);
  const sequences: number[] = [];
  for (let at = start; at < data.byteLength - COUNT_BYTES; at += SEQUENCE_BYTES)
    sequences.push(view.getFloat64(at, true));
  return sequences;
}
