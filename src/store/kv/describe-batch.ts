/**
 * Describes the commands of a batch as text, for people who inspect a log.
 *
 * @module
 */
import { BATCH_HEADER_BYTES, isGroup, OPCODE_GROUP_ACROSS, OPCODE_ONCE, readHeader } from './batch/batch.ts';
import { isWellFormed } from './batch/batch-check.ts';
import { PART, partOf } from './batch/batch-parts.ts';
import { ByteReader } from './bytes/byte-reader.ts';
import { commandOfOpcode } from './commands/all-commands.ts';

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

/** Calls `visit` for each command of a well-formed batch, including each command of a transaction. */
export function visitCommands(
  data: Uint8Array,
  visit: (opcode: number, args: readonly string[]) => void,
): void {
  const { count } = readHeader(data);
  const reader = new ByteReader(data, BATCH_HEADER_BYTES);
  for (let record = 0; record < count; record++) {
    let opcode = reader.u16();
    if (opcode === OPCODE_ONCE) {
      reader.f64();
      reader.f64();
      opcode = reader.u16();
    }
    if (!isGroup(opcode)) visit(opcode, reader.texts());
    else
      for (let left = skipWatches(reader, opcode === OPCODE_GROUP_ACROSS); left > 0; left--)
        visit(reader.u16(), reader.texts());
  }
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
