/**
 * Checks the form of a batch (`batch.ts`); `ByteReader` then reads it.
 *
 * @module
 */

import { FIRST_LEVEL, NEWEST_LEVEL } from '../level.ts';
import {
  BATCH_HEADER_BYTES,
  COUNT_AT,
  isGroup,
  levelOf,
  OPCODE_GROUP_ACROSS,
  OPCODE_ONCE,
  viewOf,
} from './batch.ts';
import { PART, partOf } from './batch-parts.ts';
import { endOfRecords } from './predecessors.ts';

/**
 * Returns whether the bytes are a complete batch. This is checked before any command is executed, so that a damaged batch has no effect at all
 * instead of a partial one. `view` must be a view of `data`.
 */
export function isWellFormed(data: Uint8Array, view = viewOf(data)): boolean {
  const level = levelOf(data);
  if (data.byteLength < BATCH_HEADER_BYTES || level < FIRST_LEVEL || level > NEWEST_LEVEL) return false;
  const count = view.getUint32(COUNT_AT, true);
  if (partOf(data) !== PART.none) return count === 0;
  let at = BATCH_HEADER_BYTES;
  for (let i = 0; i < count && at >= 0; i++) at = endOfRecord(view, at);
  return at >= 0 && at === endOfRecords(data);
}

/** Returns the position after the record at `at`, or a negative number if the record exceeds the batch. */
function endOfRecord(view: DataView, at: number): number {
  if (at + 2 > view.byteLength) return -1;
  if (view.getUint16(at, true) !== OPCODE_ONCE) return endOfCommandOrGroup(view, at);
  const inner = at + 18;
  return inner > view.byteLength ? -1 : endOfCommandOrGroup(view, inner);
}

function endOfCommandOrGroup(view: DataView, at: number): number {
  if (at + 6 > view.byteLength) return -1;
  const opcode = view.getUint16(at, true);
  if (opcode === OPCODE_ONCE) return -1;
  const count = view.getUint32(at + 2, true);
  if (!isGroup(opcode)) return endOfTexts(view, at + 6, count, 0);
  return endOfGroup(view, at + 6, count, opcode === OPCODE_GROUP_ACROSS ? 10 : 8);
}

/** `skip` is the number of bytes before the key of each watch. */
function endOfGroup(view: DataView, watchesAt: number, watchCount: number, skip: number): number {
  const countAt = endOfTexts(view, watchesAt, watchCount, skip);
  if (countAt < 0 || countAt + 4 > view.byteLength) return -1;
  const count = view.getUint32(countAt, true);
  let at = countAt + 4;
  for (let i = 0; i < count && at >= 0; i++) {
    if (at + 6 > view.byteLength) return -1;
    const opcode = view.getUint16(at, true);
    if (opcode === OPCODE_ONCE || isGroup(opcode)) return -1;
    at = endOfTexts(view, at + 6, view.getUint32(at + 2, true), 0);
  }
  return at;
}

/** Skips `count` length-prefixed texts, each preceded by `skip` bytes. */
function endOfTexts(view: DataView, start: number, count: number, skip: number): number {
  let at = start;
  for (let i = 0; i < count; i++) {
    at += skip;
    if (at + 4 > view.byteLength) return -1;
    at += 4 + view.getUint32(at, true);
  }
  return at <= view.byteLength ? at : -1;
}
