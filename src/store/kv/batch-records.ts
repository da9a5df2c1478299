/**
 * Reads the records of a batch (`batch.ts`) one by one, for a storage engine that must know their keys before it executes them.
 *
 * @module
 */
import {
  BATCH_HEADER_BYTES,
  COUNT_AT,
  isGroup,
  OPCODE_GROUP_ACROSS,
  OPCODE_ONCE,
  readHeader,
  stampTime,
  viewOf,
} from './batch/batch.ts';
import { ByteReader } from './bytes/byte-reader.ts';
import { commandOfOpcode } from './commands/all-commands.ts';
import { type Command, keysOf } from './execution/command.ts';

export interface RecordedCommand {
  /** Command with the opcode of the record, or undefined if this version does not know the opcode. */
  readonly command: Command | undefined;
  /** Arguments without the command name. */
  readonly args: readonly string[];
}

export interface BatchRecord {
  /** Position of the record's bytes in the batch: from `start` (included) to `end` (not included). */
  readonly start: number;
  readonly end: number;
  /** A single command, or the commands of a transaction. */
  readonly commands: readonly RecordedCommand[];
  readonly isTransaction: boolean;
  /** Whether the record belongs to a session, which executes it at most once. */
  readonly isOnce: boolean;
  readonly watched: readonly { readonly key: string; readonly version: number }[];
  /** Keys of WATCH and of the commands, without duplicates. */
  readonly keys: readonly string[];
}

/** @param data a well-formed batch */
export function recordsOf(data: Uint8Array): BatchRecord[] {
  const { count } = readHeader(data);
  const reader = new ByteReader(data, BATCH_HEADER_BYTES);
  return Array.from({ length: count }, () => nextRecord(reader));
}

/** Returns a new batch of consecutive records, with the time at which they are executed. */
export function batchOf(data: Uint8Array, records: readonly BatchRecord[], timeMs: number): Uint8Array {
  const start = records[0]?.start ?? BATCH_HEADER_BYTES;
  const end = records.at(-1)?.end ?? start;
  const batch = new Uint8Array(BATCH_HEADER_BYTES + end - start);
  batch.set(data.subarray(0, BATCH_HEADER_BYTES));
  batch.set(data.subarray(start, end), BATCH_HEADER_BYTES);
  viewOf(batch).setUint32(COUNT_AT, records.length, true);
  stampTime(batch, timeMs);
  return batch;
}

function nextRecord(reader: ByteReader): BatchRecord {
  const start = reader.position;
  let opcode = reader.u16();
  const isOnce = opcode === OPCODE_ONCE;
  if (isOnce) {
    reader.f64();
    reader.f64();
    opcode = reader.u16();
  }
  const isTransaction = isGroup(opcode);
  const watched = isTransaction ? readWatched(reader, opcode === OPCODE_GROUP_ACROSS) : [];
  const keys = new Set(watched.map(({ key }) => key));
  const commands: RecordedCommand[] = [];
  for (let left = isTransaction ? reader.u32() : 1; left > 0; left--) {
    const command = commandOfOpcode(isTransaction ? reader.u16() : opcode);
    const args = reader.texts();
    commands.push({ command, args });
    if (command !== undefined) for (const key of keysOf(command, args)) keys.add(key);
  }
  return { start, end: reader.position, commands, isTransaction, isOnce, watched, keys: [...keys] };
}

function readWatched(reader: ByteReader, isAcross: boolean): BatchRecord['watched'] {
  return Array.from({ length: reader.u32() }, () => {
    if (isAcross) reader.u16();
    return { version: reader.f64(), key: reader.text() };
  });
}
