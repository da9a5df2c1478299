/**
 * Encodes commands into a batch (`batch.ts`) as they are parsed.
 *
 * @module
 */

import { shrinkable } from '../../thresholds.ts';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { KvError } from '../kv-error.ts';
import { NEWEST_LEVEL, ORDERED_LEVEL } from '../level.ts';
import { DEFAULT_LIMITS, type Limits, NO_DATA_LIMIT } from '../limits.ts';
import {
  BATCH_HEADER_BYTES,
  COUNT_AT,
  DATABASE_AT,
  EPOCH_AT,
  HAS_PREDECESSORS,
  MIB,
  OPCODE_GROUP,
  OPCODE_GROUP_ACROSS,
  OPCODE_ONCE,
  ORIGIN_AT,
  PART_AT,
  SCRIPT_MIB_AT,
  SCRIPT_STEPS_AT,
  SEQUENCE_AT,
  VALUE_LIMIT_AT,
  viewOf,
  writeDataLimit,
} from './batch.ts';
import { NO_PREDECESSORS, writePredecessors } from './predecessors.ts';

/** An argument as a latin1 string or as bytes. */
export type Argument = string | Uint8Array;

/** A watched key with the version that the client saw (`Store.watch`). A version of 0 or below: the key did not exist. */
export interface WatchedKey {
  readonly key: Argument;
  readonly version: number;
  /** Database of the key. Default: the database of the batch. */
  readonly database?: number;
}

let INITIAL_BYTES = 16 * 1024;
let RETAINED_BYTES = 1024 * 1024;

shrinkable(size => {
  INITIAL_BYTES = size(INITIAL_BYTES, 64);
  RETAINED_BYTES = size(RETAINED_BYTES, 256);
});

/** Collects records. `finish` returns them as a batch and starts the next batch. */
export class BatchBuilder {
  readonly #limits: Limits;
  readonly #out = new ByteWriter(INITIAL_BYTES, RETAINED_BYTES);
  /** Database that is selected when the first command runs. */
  database = 0;
  dataLimit = NO_DATA_LIMIT;
  /** Whether the node must execute the reads that it has now before this batch. */
  followsReads = false;
  #predecessors = NO_PREDECESSORS;
  #count = 0;
  /** Position of the open group's command count; 0 if no group is open. */
  #groupCountAt = 0;
  #groupCount = 0;
  #prefixed = false;

  constructor(limits: Limits = DEFAULT_LIMITS) {
    this.#limits = limits;
    this.#out.hole(BATCH_HEADER_BYTES);
  }

  /** Number of records so far, which is also the position of the next record's reply among the replies. */
  get count(): number {
    return this.#count;
  }

  /** Size of the batch so far in bytes, including the header. */
  get byteLength(): number {
    return this.#out.length;
  }

  /** Names an earlier batch of the same node that must be executed first. */
  follow(sequence: number): void {
    if (!this.#predecessors.includes(sequence)) this.#predecessors = [...this.#predecessors, sequence];
  }

  /** Appends a whole command. `args` excludes the command name. */
  append(opcode: number, args: readonly Argument[]): void {
    this.open(opcode, args.length);
    for (const arg of args) {
      if (typeof arg === 'string') this.argumentText(arg);
      else this.argumentBytes(arg, 0, arg.byteLength);
    }
  }

  /** Starts a command. Exactly `argumentCount` calls of `argumentText` or `argumentBytes` must follow. */
  open(opcode: number, argumentCount: number): void {
    this.#out.u16(opcode);
    this.#out.u32(argumentCount);
    this.#countRecord();
  }

  /** Appends an argument. Each character is one byte. */
  argumentText(text: string): void {
    this.#out.text(text);
  }

  /** Appends the bytes of `source` from `start` (included) to `end` (not included) as an argument. */
  argumentBytes(source: Uint8Array, start: number, end: number): void {
    this.#out.bytes(source, start, end);
  }

  /** Assigns the next command or group to a session: it is executed at most once for this session and sequence number. */
  once(session: number, sequence: number): void {
    if (this.#prefixed || this.#groupCountAt > 0) {
      throw new KvError('batch-misuse', 'once() applies to a whole command or group');
    }
    this.#out.u16(OPCODE_ONCE);
    this.#out.f64(session);
    this.#out.f64(sequence);
    this.#prefixed = true;
  }

  /** Starts a transaction. All commands up to `closeGroup` form one record with one reply. Set `database` first. */
  openGroup(watched: readonly WatchedKey[]): void {
    if (this.#groupCountAt > 0) throw new KvError('batch-misuse', 'groups do not nest');
    const isAcross = watched.some(({ database = this.database }) => database !== this.database);
    this.#out.u16(isAcross ? OPCODE_GROUP_ACROSS : OPCODE_GROUP);
    this.#out.u32(watched.length);
    for (const { key, version, database = this.database } of watched) {
      if (isAcross) this.#out.u16(database);
      this.#out.f64(version);
      if (typeof key === 'string') this.argumentText(key);
      else this.argumentBytes(key, 0, key.byteLength);
    }
    this.#countRecord();
    this.#groupCountAt = this.#out.hole(4);
    this.#groupCount = 0;
  }

  closeGroup(): void {
    if (this.#groupCountAt === 0) throw new KvError('batch-misuse', 'no group is open');
    this.#out.patchU32(this.#groupCountAt, this.#groupCount);
    this.#groupCountAt = 0;
  }

  /**
   * Returns the batch in its own memory, so that it can be transferred to another thread. The builder is empty afterwards. `origin`, `epoch` and
   * `sequence` are described at `BatchHeader`. `level` is the level of the cluster.
   */
  finish(origin: number, epoch: number, sequence: number, level = NEWEST_LEVEL): Uint8Array {
    if (this.#groupCountAt > 0 || this.#prefixed) {
      throw new KvError('batch-misuse', 'the last record is not complete');
    }
    const hasPredecessors = this.#predecessors.length > 0;
    if (hasPredecessors) {
      if (level < ORDERED_LEVEL) throw new KvError('batch-misuse', `level ${level} has no predecessors`);
      writePredecessors(this.#out, this.#predecessors);
    }
    const batch = this.#out.take(BATCH_HEADER_BYTES);
    batch[0] = level;
    batch[DATABASE_AT] = this.database;
    writeDataLimit(batch, this.dataLimit);
    if (hasPredecessors) batch[PART_AT] = (batch[PART_AT] ?? 0) | HAS_PREDECESSORS;
    const view = viewOf(batch);
    view.setUint32(COUNT_AT, this.#count, true);
    view.setUint32(ORIGIN_AT, origin, true);
    view.setFloat64(EPOCH_AT, epoch, true);
    view.setFloat64(SEQUENCE_AT, sequence, true);
    view.setUint32(VALUE_LIMIT_AT, this.#limits.valueBytes, true);
    const { script } = this.#limits;
    if (script !== undefined) {
      view.setUint32(SCRIPT_STEPS_AT, script.steps, true);
      view.setUint32(SCRIPT_MIB_AT, Math.ceil(script.bytes / MIB), true);
    }
    this.clear();
    return new Uint8Array(batch.buffer, batch.byteOffset, batch.byteLength);
  }

  /** Discards everything that was appended. */
  clear(): void {
    this.#out.truncate(BATCH_HEADER_BYTES);
    this.database = 0;
    this.followsReads = false;
    this.#predecessors = NO_PREDECESSORS;
    this.#count = 0;
    this.#groupCountAt = 0;
    this.#prefixed = false;
  }

  #countRecord(): void {
    this.#prefixed = false;
    if (this.#groupCountAt > 0) this.#groupCount++;
    else this.#count++;
  }
}
