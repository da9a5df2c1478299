/**
 * Reads the commands of a batch without executing them, for people who inspect a log or leave commands out of it.
 *
 * @module
 */
import { BATCH_HEADER_BYTES, isGroup, OPCODE_GROUP_ACROSS, OPCODE_ONCE, readHeader } from './batch/batch.ts';
import { isWellFormed } from './batch/batch-check.ts';
import { PART, partOf } from './batch/batch-parts.ts';
import { ByteReader } from './bytes/byte-reader.ts';
import { commandOfOpcode } from './commands/all-commands.ts';
import { OPCODE_PREPARE } from './commands/log-commands.ts';

export interface DescribedBatch {
  /** Raft id of the node whose clients sent the batch. */
  readonly origin: number;
  readonly sequence: number;
  readonly timeMs: number;
  readonly database: number;
  /** Name and arguments of the first commands; long arguments are cut. */
  readonly commands: readonly (readonly string[])[];
  /** Number of further commands that are not in `commands`. */
  readonly more: number;
  /** Whether this is a part of a larger batch, whose commands are executed with the last part. */
  readonly isPart: boolean;
}

const MAX_COMMANDS = 20;
const MAX_ARGUMENTS = 12;
const MAX_ARGUMENT_LENGTH = 60;

/** Returns null if the bytes are not a batch. */
export function describeBatch(data: Uint8Array): DescribedBatch | null {
  if (!isWellFormed(data)) return null;
  const { origin, sequence, timeMs, database } = readHeader(data);
  const commands: (readonly string[])[] = [];
  let total = 0;
  visitCommands(data, (opcode, args) => {
    total++;
    if (commands.length < MAX_COMMANDS) commands.push(wordsOf(opcode, args));
  });
  const isPart = partOf(data) !== PART.none;
  return { origin, sequence, timeMs, database, commands, more: total - commands.length, isPart };
}

/** Calls `visit` for each command of a well-formed batch. The commands of a transaction have the same `record`, which counts from 0. */
export function visitCommands(
  data: Uint8Array,
  visit: (opcode: number, args: readonly string[], record: number) => void,
): void {
  const { count } = readHeader(data);
  const reader = new ByteReader(data, BATCH_HEADER_BYTES);
  for (let record = 0; record < count; record++) {
    skipSession(reader);
    for (let left = enterGroup(reader); left > 0; left--) visit(reader.u16(), reader.texts(), record);
  }
}

/** A record that changes nothing, and has no arguments. */
const NO_COMMAND = Uint8Array.of(OPCODE_PREPARE & 0xff, OPCODE_PREPARE >> 8, 0, 0, 0, 0);

/**
 * Returns a well-formed batch in which some records do nothing.
 *
 * @param keepsSessions whether such a record still uses up its number of RAFT.ONCE, so that a retry does nothing either
 */
export function withoutRecords(
  data: Uint8Array,
  isLeftOut: (record: number) => boolean,
  keepsSessions: boolean,
): Uint8Array {
  const { count } = readHeader(data);
  const reader = new ByteReader(data, BATCH_HEADER_BYTES);
  const pieces: Uint8Array[] = [];
  let copied = 0;
  for (let record = 0; record < count; record++) {
    const start = reader.position;
    skipSession(reader);
    const cut = keepsSessions ? reader.position : start;
    for (let left = enterGroup(reader); left > 0; left--) reader.skipCommand();
    if (!isLeftOut(record)) continue;
    pieces.push(data.subarray(copied, cut), NO_COMMAND);
    copied = reader.position;
  }
  return Buffer.concat([...pieces, data.subarray(copied)]);
}

function skipSession(reader: ByteReader): void {
  const start = reader.position;
  if (reader.u16() !== OPCODE_ONCE) reader.moveTo(start);
  else reader.moveTo(reader.position + 2 * Float64Array.BYTES_PER_ELEMENT);
}

/** Moves to the first command of a record. Returns the number of its commands. */
function enterGroup(reader: ByteReader): number {
  const start = reader.position;
  const opcode = reader.u16();
  if (isGroup(opcode)) return skipWatches(reader, opcode === OPCODE_GROUP_ACROSS);
  reader.moveTo(start);
  return 1;
}

/** @returns the number of commands of the group */
function skipWatches(reader: ByteReader, isAcross: boolean): number {
  for (let left = reader.u32(); left > 0; left--) {
    if (isAcross) reader.u16();
    reader.f64();
    reader.text();
  }
  return reader.u32();
}

export function wordsOf(opcode: number, args: readonly string[]): readonly string[] {
  const shown = args.slice(0, MAX_ARGUMENTS).map(shorten);
  const rest = args.length > MAX_ARGUMENTS ? [`… ${args.length - MAX_ARGUMENTS} more`] : [];
  return [commandOfOpcode(opcode)?.name ?? `opcode ${opcode}`, ...shown, ...rest];
}

function shorten(text: string): string {
  return text.length > MAX_ARGUMENT_LENGTH ? `${text.slice(0, MAX_ARGUMENT_LENGTH)}…` : text;
}
