/**
 * The payload of one log entry: a batch of client commands. The node that the clients are connected to encodes the batch once. The same bytes are the
 * message, the log record and the input of every replica. All numbers are little-endian.
 *
 * ```
 *  0  u8   level (level.ts)               16  f64  epoch: rises with every start of the origin
 *  1  u8   database                       24  f64  sequence within origin and epoch, from 1; 0: not de-duplicated
 *  2  u8   part (batch-parts.ts), flags   32  f64  log time in ms since 1970, stamped by the leader; whole below level 15
 *  3  u8   data limit, from level 5 on    40  u32  limit of a string value in bytes
 *  4  u32  number of records              44  u32  MiB of memory a script may use
 *  8  u32  origin                         48  records, predecessors? (predecessors.ts)
 * 12  u32  steps a script may take
 *
 * record     = command | group | once
 * command    = u16 opcode, u32 count, count × (u32 length, bytes)
 * group      = u16 OPCODE_GROUP, u32 watches, watches × (f64 version, u32 length, key), u32 count, count × command
 *            | u16 OPCODE_GROUP_ACROSS, the same with a u16 database before each version
 * once       = u16 OPCODE_ONCE, f64 session, f64 sequence, command | group
 * ```
 *
 * Each record has exactly one reply. Opcodes are stored on disk, so an opcode never changes its meaning. The first 48 bytes have the same layout at
 * every level.
 *
 * @module
 */
import { KvError } from '../kv-error.ts';
import {
  ATOMIC_LEVEL,
  BOUNDED_LEVEL,
  DATA_COST_LEVEL,
  FIRST_LEVEL,
  MICROSECOND_LEVEL,
  NEWEST_LEVEL,
  ORDERED_LEVEL,
  UNIX_TIME_LEVEL,
} from '../level.ts';
import {
  type DataLimit,
  DEFAULT_SCRIPT_LIMITS,
  NO_DATA_LIMIT,
  OLD_SCRIPT_LIMITS,
  type ScriptLimits,
} from '../limits.ts';
import { microsWithin } from '../numbers/microseconds.ts';

export const BATCH_HEADER_BYTES = 48;

export const DATABASE_AT = 1;
export const PART_AT = 2;
/** Bit in the byte of the part, from level 5 on: `DataLimit.isFull`. */
const FULL = 0x80;
/** Bits in the same byte that the leader writes, from level 7 on (`fresh-stamps.ts`). */
export const STAMP_BITS = 0x60;
/** Bit in the same byte, from level 10 on (`predecessors.ts`). */
export const HAS_PREDECESSORS = 0x10;
/** Bit in the same byte, from level 13 on: `DataLimit.isReserveSpent`. */
const RESERVE_SPENT = 0x08;
const DATA_LIMIT_AT = 3;
export const COUNT_AT = 4;
export const ORIGIN_AT = 8;
export const EPOCH_AT = 16;
export const SEQUENCE_AT = 24;
const TIME_AT = 32;
export const VALUE_LIMIT_AT = 40;
export const SCRIPT_STEPS_AT = 12;
export const SCRIPT_MIB_AT = 44;
export const MIB = 1024 * 1024;

/** A transaction: all its commands are executed, or none if a watched key has changed. */
export const OPCODE_GROUP = 1;
/** A command of a session, executed at most once. */
export const OPCODE_ONCE = 2;
/** A transaction that watches keys of several databases. */
export const OPCODE_GROUP_ACROSS = 3;
export const isGroup = (opcode: number): boolean => opcode === OPCODE_GROUP || opcode === OPCODE_GROUP_ACROSS;

/** Opcodes of ordinary commands start here. */
export const FIRST_COMMAND_OPCODE = 16;

export interface BatchHeader {
  /** Database that is selected when the first command runs. */
  readonly database: number;
  /** Level at which the batch was written. It determines how the commands behave. */
  readonly level: number;
  /** Raft id of the node that encoded the batch and answers its clients. */
  readonly origin: number;
  /** Epoch of the origin. It must be larger after each restart of the origin, even after the origin lost its data directory. */
  readonly epoch: number;
  /** Sequence number from 1. 0 marks a batch that is never a duplicate (time ticks). */
  readonly sequence: number;
  /** Log time in whole ms since 1970; 0 until the leader stamps it. */
  readonly timeMs: number;
  /** Microseconds within that millisecond, from 0 to 999. */
  readonly micros: number;
  /** Number of records, which equals the number of replies. */
  readonly count: number;
  readonly valueLimit: number;
  readonly scriptLimits: ScriptLimits;
}

export function viewOf(data: Uint8Array): DataView {
  return new DataView(data.buffer, data.byteOffset, data.byteLength);
}

/** Returns the level that a node needs to read this log entry. */
export function levelOf(data: Uint8Array): number {
  return data[0] ?? FIRST_LEVEL;
}

/** Throws `KvError('batch-format')` if the bytes are not a batch or belong to a later level. `view` must be a view of `data`. */
export function readHeader(data: Uint8Array, view = viewOf(data)): BatchHeader {
  const level = levelOf(data);
  if (level > NEWEST_LEVEL) {
    const message = `a newer version wrote it, at format level ${level}: this one knows format level ${NEWEST_LEVEL} at most`;
    throw new KvError('batch-format', message);
  }
  if (data.byteLength < BATCH_HEADER_BYTES || level < FIRST_LEVEL) {
    throw new KvError('batch-format', 'the bytes are no batch');
  }
  const stampMs = view.getFloat64(TIME_AT, true);
  const hasMicros = level >= MICROSECOND_LEVEL;
  return {
    level,
    database: view.getUint8(DATABASE_AT),
    origin: view.getUint32(ORIGIN_AT, true),
    epoch: view.getFloat64(EPOCH_AT, true),
    sequence: view.getFloat64(SEQUENCE_AT, true),
    timeMs: hasMicros ? Math.floor(stampMs) : stampMs,
    micros: hasMicros ? microsWithin(stampMs) : 0,
    count: view.getUint32(COUNT_AT, true),
    valueLimit: view.getUint32(VALUE_LIMIT_AT, true),
    scriptLimits: readScriptLimits(view, level),
  };
}

/** Zeros stand for the defaults of the batch's level, so a change of the defaults needs a new level. */
function readScriptLimits(view: DataView, level: number): ScriptLimits {
  const steps = view.getUint32(SCRIPT_STEPS_AT, true);
  const bytes = view.getUint32(SCRIPT_MIB_AT, true) * MIB;
  if (steps !== 0 && bytes !== 0) return { steps, bytes };
  return level < ATOMIC_LEVEL ? OLD_SCRIPT_LIMITS : DEFAULT_SCRIPT_LIMITS;
}

/** Returns the data limit in MiB that a byte stands for: a floating-point number with 4 bits each of exponent and mantissa, up to 496 GiB. */
const mibOf = (code: number): number => (code < 16 ? code : (16 + (code & 15)) << ((code >> 4) - 1));

/** Writes the data limit into a batch that has its level. The limit is rounded up to whole MiB, and above 32 MiB by at most a sixteenth. */
export function writeDataLimit(data: Uint8Array, { bytes, isFull, isReserveSpent }: DataLimit): void {
  if (levelOf(data) < BOUNDED_LEVEL) return;
  let code = 0;
  for (let bit = 128; bit > 0; bit >>= 1) if (mibOf(code + bit - 1) * MIB < bytes) code += bit;
  data[DATA_LIMIT_AT] = code;
  data[PART_AT] = ((isFull ? FULL : 0) | (isReserveSpent ? RESERVE_SPENT : 0)) & flagBitsOf(data);
}

export function readDataLimit(data: Uint8Array): DataLimit {
  if (levelOf(data) < BOUNDED_LEVEL) return NO_DATA_LIMIT;
  const flags = (data[PART_AT] ?? 0) & flagBitsOf(data);
  const bytes = mibOf(data[DATA_LIMIT_AT] ?? 0) * MIB;
  const isFull = (flags & FULL) !== 0;
  return (flags & RESERVE_SPENT) === 0 ? { bytes, isFull } : { bytes, isFull, isReserveSpent: true };
}

/** Writes the log time into the batch. Only the leader does this, before the entry is in any log. */
export function stampTime(data: Uint8Array, timeMs: number): void {
  viewOf(data).setFloat64(TIME_AT, levelOf(data) < MICROSECOND_LEVEL ? Math.floor(timeMs) : timeMs, true);
}

/** Returns the bits in the byte of the part that are flags at the level of the batch. */
export function flagBitsOf(data: Uint8Array): number {
  const level = levelOf(data);
  if (level >= DATA_COST_LEVEL) return FULL | STAMP_BITS | HAS_PREDECESSORS | RESERVE_SPENT;
  if (level >= ORDERED_LEVEL) return FULL | STAMP_BITS | HAS_PREDECESSORS;
  return level < UNIX_TIME_LEVEL ? FULL : FULL | STAMP_BITS;
}

/** Returns the header of a batch as a batch without records and without predecessors. */
export function emptiedBatch(data: Uint8Array): Uint8Array {
  const emptied = Uint8Array.from(data.subarray(0, BATCH_HEADER_BYTES));
  viewOf(emptied).setUint32(COUNT_AT, 0, true);
  emptied[PART_AT] = (data[PART_AT] ?? 0) & ~HAS_PREDECESSORS;
  return emptied;
}

/** Returns a batch without commands. It advances log time, so that keys expire, and raises the cluster to its level. */
export function encodeTimeTick(timeMs: number, level = NEWEST_LEVEL): Uint8Array {
  const data = new Uint8Array(BATCH_HEADER_BYTES);
  data[0] = level;
  stampTime(data, timeMs);
  return data;
}
