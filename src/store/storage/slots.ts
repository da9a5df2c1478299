/**
 * A small file that survives a torn write, because it has two slots of equal size. Each slot is a sealed line, padded with spaces. The owner
 * overwrites one slot at a time, in place, which needs no space on a full disk.
 *
 * @module
 */
import type { Disk, DiskFile } from './disk/disk.ts';
import { sealedLine, unsealedLine } from './sealed-line.ts';

/** A slot consists of whole pages, so that a write to one slot never touches a page of the other. */
export const PAGE_BYTES = 4096;

/** @throws RangeError if the line does not fit */
export function encodeSlot(line: string, slotBytes: number): Uint8Array {
  const text = sealedLine(line);
  if (text.length > slotBytes)
    throw new RangeError(`a line of ${text.length} bytes is too large for its slot`);
  const bytes = new Uint8Array(slotBytes).fill(0x20);
  bytes.set(text);
  return bytes;
}

/** Returns the line of each slot, or null for a slot that does not match its checksum. */
export const decodeSlots = (
  bytes: Uint8Array,
  slotBytes: number,
): readonly [string | null, string | null] => [unsealedLine(bytes), unsealedLine(bytes.subarray(slotBytes))];

/** Creates or replaces the file, atomically and durably, with two equal slots. */
export function createSlots(disk: Disk, name: string, slot: Uint8Array): void {
  const temporary = `${name}.tmp`;
  if (disk.list().includes(temporary)) {
    disk.remove(temporary);
    // Otherwise a power cut could keep only the rename, and apply it to the unfinished file.
    disk.syncDirectory();
  }
  const file = disk.create(temporary, 'log');
  try {
    file.write(slot, 0);
    file.write(slot, slot.length);
    file.syncNow();
  } finally {
    file.close();
  }
  disk.rename(temporary, name);
  disk.syncDirectory();
}

/** Overwrites these slots durably, one after the other. */
export function overwriteSlots(file: DiskFile, positions: readonly (0 | 1)[], slot: Uint8Array): void {
  for (const position of positions) {
    file.write(slot, position * slot.length);
    file.syncNow();
  }
}
