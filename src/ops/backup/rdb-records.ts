/**
 * Decodes the records of an RDB file, as `rdb.c` of Redis and Valkey writes them. The values have the format of `DUMP`.
 *
 * @module
 */
import { InvalidValue } from '../../base/text/invalid-value.ts';
import { readLittleEndian } from '../../store/kv/bytes/listpack.ts';
import { resultOf } from '../../store/kv/pausing.ts';
import type { RdbReader } from '../../store/kv/rdb/rdb-reader.ts';
import { isRefused, readValue } from '../../store/kv/rdb/restore.ts';
import { isKnownKind, KIND, LIBRARY, OPCODE } from '../../store/kv/rdb/value-kinds.ts';
import { markUnix } from '../../store/kv/store/unix-deadline.ts';
import type { Value } from '../../store/kv/values/value-types.ts';

export type RdbRecord =
  | { readonly kind: 'key'; readonly key: string; readonly value: Value }
  | { readonly kind: 'module-key'; readonly key: string; readonly module: string }
  /** Data of a module that belongs to no key, such as the definitions of search indexes. */
  | { readonly kind: 'module-data'; readonly module: string }
  /** The deadline of the next key. */
  | { readonly kind: 'deadline'; readonly unixMs: number }
  | { readonly kind: 'database'; readonly database: number }
  | { readonly kind: 'library'; readonly text: string }
  | { readonly kind: 'field'; readonly name: string; readonly text: string }
  /** Sizes of tables and statistics for eviction, which this store does not need. */
  | { readonly kind: 'hint' }
  /** A record whose length is unknown, so nothing after it can be read. `key` is null if the record is not a key. */
  | { readonly kind: 'unknown'; readonly type: number; readonly key: string | null }
  | { readonly kind: 'end' };

/** Opcodes count down from 255, and types of values count up from 0. */
const LOWEST_OPCODE = 200;
const MODULE_VALUE = 7;

/** Thrown if the value of a key cannot be decoded. */
export class BadValue extends InvalidValue {
  readonly key: string;
  constructor(key: string, cause: RangeError) {
    super(cause.message);
    this.key = key;
  }
}

/** @param isValkey whether the file has Valkey's own header @throws RangeError if the data is invalid or ends too early */
export function readRecord(reader: RdbReader, isValkey: boolean): RdbRecord {
  const type = reader.byte();
  switch (type) {
    case OPCODE.end:
      return { kind: 'end' };
    case OPCODE.database:
      return { kind: 'database', database: Number(reader.length()) };
    case OPCODE.deadlineMs:
      return { kind: 'deadline', unixMs: Number(reader.int64()) };
    case OPCODE.deadlineSeconds:
      return { kind: 'deadline', unixMs: 1000 * readLittleEndian(reader.raw(4), 0, 4) };
    case OPCODE.field:
      return { kind: 'field', name: reader.text(), text: reader.text() };
    case OPCODE.frequency:
      reader.byte();
      return { kind: 'hint' };
    case OPCODE.idle:
      return skipLengths(reader, 1);
    case OPCODE.sizes:
      return skipLengths(reader, 2);
    case OPCODE.slotInfo:
      return skipLengths(reader, 3);
    case OPCODE.moduleData:
      return { kind: 'module-data', module: skipModuleValue(reader) };
    case LIBRARY.text:
      return { kind: 'library', text: reader.text() };
    default:
      return type >= LOWEST_OPCODE ? { kind: 'unknown', type, key: null } : readKey(reader, type, isValkey);
  }
}

function readKey(reader: RdbReader, type: number, isValkey: boolean): RdbRecord {
  const key = reader.text();
  try {
    if (type === MODULE_VALUE) return { kind: 'module-key', key, module: skipModuleValue(reader) };
    if (!isKnownKind(type, isValkey)) return { kind: 'unknown', type, key };
    const value = resultOf(readValue(reader, markUnix, type));
    if (isRefused(value)) throw new RangeError(value.text);
    if (type === KIND.stream86 || type === KIND.stream88) skipProducers(reader);
    return { kind: 'key', key, value };
  } catch (error) {
    throw error instanceof RangeError ? new BadValue(key, error) : error;
  }
}

function skipLengths(reader: RdbReader, count: number): RdbRecord {
  for (let left = count; left > 0; left--) reader.length();
  return { kind: 'hint' };
}

/** Skips what a stream remembers for `XADD … IDMP`: two settings, the recent ids of each producer, and two counters. */
function skipProducers(reader: RdbReader): void {
  skipLengths(reader, 2);
  for (let producers = reader.count(); producers > 0; producers--) {
    reader.text();
    for (let ids = reader.count(); ids > 0; ids--) {
      reader.text();
      skipLengths(reader, 2);
    }
  }
  skipLengths(reader, 2);
}

const MODULE_PART = { end: 0, signed: 1, unsigned: 2, float: 3, double: 4, text: 5 } as const;
const MODULE_LETTERS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_';

/** Returns the name of the module's type. Its id consists of nine letters of 6 bits, and a version of 10 bits. */
function skipModuleValue(reader: RdbReader): string {
  const id = BigInt(reader.length());
  for (let part = reader.length(); part !== MODULE_PART.end; part = reader.length()) {
    if (part === MODULE_PART.signed || part === MODULE_PART.unsigned) reader.length();
    else if (part === MODULE_PART.float) reader.raw(4);
    else if (part === MODULE_PART.double) reader.raw(8);
    else if (part === MODULE_PART.text) reader.text();
    else throw new RangeError('no part of a module value');
  }
  return Array.from({ length: 9 }, (_, at) => MODULE_LETTERS[Number((id >> BigInt(58 - 6 * at)) & 63n)]).join(
    '',
  );
}
