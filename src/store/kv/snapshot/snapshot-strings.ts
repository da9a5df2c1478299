/**
 * Writes the string records of a snapshot. There are millions of them, and during a snapshot the first change of each key waits until its record is
 * written. So each record is written in a single pass.
 *
 * ```
 * u8 kind, u32 length of the rest, u32 slot, f64 deadline, f64 version, u32 length of the key, key, u32 length of the text, text
 * ```
 *
 * @module
 */
import type { ByteWriter } from '../bytes/byte-writer.ts';
import type { KeyTable } from '../store/key-table.ts';
import { copyBytes } from '../store/text-bytes.ts';
import { RECORD, writeEntryHead, writeRecord } from './snapshot-format.ts';

const NUMBERS_BYTES = 16;
/** Size of the fields for kind and length. The length does not include them. */
const FRAME_BYTES = 5;
const HEAD_BYTES = FRAME_BYTES + 4 + NUMBERS_BYTES;

const numbers = new DataView(new ArrayBuffer(NUMBERS_BYTES));
const numberBytes = new Uint8Array(numbers.buffer);

/** Writes the entry in `slot`, which must hold a string. */
export function writeString(out: ByteWriter, table: KeyTable, slot: number): void {
  const ref = table.slots.get(slot);
  const text = table.objectOf(ref);
  if (typeof text !== 'string') {
    writeFromLog(out, table, slot, ref);
    return;
  }
  writeRecord(out, RECORD.string, () => {
    writeEntryHead(out, table, slot);
    out.text(text);
  });
}

/** Writes an entry whose key and text are in the log, one after the other. */
function writeFromLog(out: ByteWriter, table: KeyTable, slot: number, ref: number): void {
  const { log } = table;
  const { bytes } = log.chunkOf(ref);
  const keyStart = log.keyStart(ref);
  const textStart = log.valueStart(ref);
  const textBytes = log.valueBytes(ref);
  const keyBytes = textStart - keyStart;
  const size = HEAD_BYTES + 4 + keyBytes + 4 + textBytes;
  const start = out.claim(size);
  const { memory } = out;
  memory[start] = RECORD.string;
  putU32(memory, start + 1, size - FRAME_BYTES);
  putU32(memory, start + FRAME_BYTES, slot);
  numbers.setFloat64(0, table.deadlineOf(ref), true);
  numbers.setFloat64(8, log.versionOf(ref), true);
  for (let at = 0, to = start + FRAME_BYTES + 4; at < NUMBERS_BYTES; at++, to++)
    memory[to] = numberBytes[at] ?? 0;
  const key = start + HEAD_BYTES;
  putU32(memory, key, keyBytes);
  copyBytes(bytes, keyStart, textStart, memory, key + 4);
  const text = key + 4 + keyBytes;
  putU32(memory, text, textBytes);
  copyBytes(bytes, textStart, textStart + textBytes, memory, text + 4);
}

function putU32(to: Uint8Array, at: number, value: number): void {
  to[at] = value;
  to[at + 1] = value >>> 8;
  to[at + 2] = value >>> 16;
  to[at + 3] = value >>> 24;
}
