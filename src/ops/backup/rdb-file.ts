/**
 * Loads an RDB file (`dump.rdb`) of Redis or Valkey as the state of a new cluster.
 *
 * ```
 * "REDIS" and 4 digits, or "VALKEY" and 3 digits; records (rdb-records.ts); 0xff; CRC-64 of everything before, or 0
 * ```
 *
 * @module
 */
import { constants } from 'node:buffer';
import { DataMissing } from '../../base/console/missing-data.ts';
import { shownKey } from '../../base/stored-text.ts';
import { plainCount } from '../../base/text/count.ts';
import { AppliedState } from '../../store/kv/applied-state.ts';
import { addLibrary } from '../../store/kv/commands/scripting/function-libraries.ts';
import { Crc64 } from '../../store/kv/rdb/crc64.ts';
import { AnyFormReader } from '../../store/kv/rdb/rdb-reader.ts';
import { DATABASE_COUNT } from '../../store/kv/store/databases.ts';
import { markUnix } from '../../store/kv/store/unix-deadline.ts';
import type { Value } from '../../store/kv/values/value-types.ts';
import { isAofBase } from './aof-base.ts';
import { BackupFileError, damaged } from './backup-error.ts';
import type { BackupDescription } from './backup-file.ts';
import type { InputFile } from './input-file.ts';
import { BadValue, type RdbRecord, readRecord } from './rdb-records.ts';

export interface RdbDescription {
  /** Program that wrote the file, such as `Redis 7.0.15`. */
  readonly writer: string;
  /** Number of keys that were left out because their TTL has run out. */
  readonly expired: number;
  /** Number of keys whose expiry is so far away that it loses milliseconds. */
  readonly rounded: number;
  /** False if the file has no checksum, so that changed bytes may go unnoticed. */
  readonly hasChecksum: boolean;
  readonly libraries: number;
  /** Modules whose data outside of keys was left out. */
  readonly modules: readonly string[];
}

const HEADER = /^(?:REDIS(\d{4})|VALKEY(\d{3}))$/;
const HEADER_BYTES = 9;
const CHECKSUM_BYTES = 8;
const FIRST_VERSION_WITH_CHECKSUM = 5;
/** `redis-cli --rdb -` leaves the mark that ends a transfer without a disk. */
const TRANSFER_MARK = /^([0-9a-f]{40})?$/;
/** The memory is checked at each read, and small hashes take 40 times their bytes. */
const WINDOW_BYTES = 64 * 1024;
/** Lowest level whose state holds every type of value, and function libraries. */
const RDB_LEVEL = 3;
/** A deadline is a double with a mark of half a millisecond, which is exact up to here. */
const LAST_EXACT_MS = 2 ** 52;
const DEFAULT_NODES = 3;

export const isRdb = (input: InputFile): boolean => HEADER.test(input.peek(HEADER_BYTES).toString('latin1'));

/** @throws BackupFileError `backup-format`, `backup-damaged`, `not-loadable`; DataMissing */
export function readRdb(input: InputFile): {
  readonly backup: BackupDescription;
  readonly state: AppliedState;
  readonly rdb: RdbDescription;
} {
  const records = new RecordStream(input);
  const loader = new Loader(Date.now());
  for (let record = records.next(); record.kind !== 'end'; record = records.next()) {
    loader.take(record);
    if (record.kind === 'unknown') throw loader.refusal(input.name);
  }
  const hasChecksum = records.finish();
  if (loader.hasProblems) throw loader.refusal(input.name);
  const { state, fields } = loader;
  // The older `aof-preamble` has its later writes in the same file, and `finish` has found none.
  if (fields.get('aof-base') === '1' || isAofBase(input.path))
    throw new DataMissing(input.name, { kind: 'append-only-base' });
  const takenAtMs = /^\d{1,11}$/.test(fields.get('ctime') ?? '')
    ? 1000 * Number(fields.get('ctime'))
    : Date.now();
  const valkey = fields.get('valkey-ver');
  const program =
    valkey === undefined ? `Redis ${fields.get('redis-ver') ?? 'before 3.2'}` : `Valkey ${valkey}`;
  return {
    state,
    backup: {
      level: RDB_LEVEL,
      clusterId: '',
      index: state.lastApplied,
      term: state.lastTerm,
      nodes: DEFAULT_NODES,
      stateBytes: records.bytes,
      takenAtMs,
    },
    rdb: {
      writer: fields.get('writer') === 'raftkv' ? 'raftkv' : program,
      expired: loader.expired,
      rounded: loader.rounded,
      hasChecksum,
      libraries: state.context.scripts.libraries().length,
      modules: [...loader.modules],
    },
  };
}

/** Decodes the file through a window, because one string cannot hold a large file. A record that exceeds the window enlarges it. */
class RecordStream {
  /** Number of bytes read from the file. */
  bytes = HEADER_BYTES;
  readonly #input: InputFile;
  readonly #crc = new Crc64();
  readonly #version: number;
  readonly #isValkey: boolean;
  #window: string;
  #at = HEADER_BYTES;

  constructor(input: InputFile) {
    this.#input = input;
    this.#window = input.read(HEADER_BYTES).toString('latin1');
    const [, redis, valkey] = HEADER.exec(this.#window) ?? [];
    this.#version = Number(redis ?? valkey);
    this.#isValkey = valkey !== undefined;
  }

  next(): RdbRecord {
    for (;;) {
      const reader = new AnyFormReader(this.#window.slice(this.#at));
      try {
        const record = readRecord(reader, this.#isValkey);
        this.#at += reader.position;
        return record;
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        if (!this.#enlarge()) throw this.#failure(error);
      }
    }
  }

  /** Verifies the checksum, and that nothing follows it. Returns whether there is one. */
  finish(): boolean {
    this.#enlarge();
    if (this.#version < FIRST_VERSION_WITH_CHECKSUM) return false;
    const { name } = this.#input;
    const stored = this.#window.slice(0, CHECKSUM_BYTES);
    // With `rdbchecksum no`, Redis writes zeros.
    const hasChecksum = stored !== '\0'.repeat(CHECKSUM_BYTES);
    if (hasChecksum && stored !== this.#crc.sum().toString('latin1')) {
      throw damaged(name, 'its checksum does not match');
    }
    if (TRANSFER_MARK.test(this.#window.slice(CHECKSUM_BYTES))) return hasChecksum;
    const message = `${name} continues after its RDB data, like an append-only file, and these writes would be lost: let Redis load it and run SAVE`;
    throw new BackupFileError('not-loadable', message);
  }

  /** Drops the decoded bytes and reads more. Returns false if there are no more, or if the window cannot grow. */
  #enlarge(): boolean {
    this.#crc.add(Buffer.from(this.#window.slice(0, this.#at), 'latin1'));
    const rest = this.#window.slice(this.#at);
    const wanted = Math.min(
      Math.max(WINDOW_BYTES, 3 * rest.length),
      constants.MAX_STRING_LENGTH - rest.length,
    );
    const more = this.#input.read(wanted);
    this.bytes += more.length;
    this.#window = rest + more.toString('latin1');
    this.#at = 0;
    return more.length > 0;
  }

  #failure(error: RangeError): BackupFileError {
    const { name } = this.#input;
    if (!(error instanceof BadValue)) return damaged(name, error.message);
    const why =
      this.#window.length < constants.MAX_STRING_LENGTH
        ? error.message
        : 'it is damaged, or larger than 512 MiB';
    return new BackupFileError(
      'not-loadable',
      `${name}: key ${shownKey(error.key)} cannot be loaded: ${why}`,
    );
  }
}

/** Builds the state from the records, and collects what the state cannot hold. */
class Loader {
  readonly state = new AppliedState();
  readonly fields = new Map<string, string>();
  readonly modules = new Set<string>();
  expired = 0;
  rounded = 0;
  readonly #nowMs: number;
  /** Keys that cannot be loaded, by the reason. */
  readonly #refused = new Map<string, { count: number; readonly first: string }>();
  readonly #others: string[] = [];
  #database = 0;
  #unixMs: number | null = null;

  constructor(nowMs: number) {
    this.#nowMs = nowMs;
    this.state.databases.shared.nowMs = nowMs;
    // The state becomes a snapshot, and a snapshot ends at an entry.
    this.state.lastApplied = 1;
    this.state.lastTerm = 1;
  }

  get hasProblems(): boolean {
    return this.#refused.size + this.#others.length > 0;
  }

  refusal(name: string): BackupFileError {
    const keys = [...this.#refused].map(
      ([why, { count, first }]) =>
        `${plainCount(count, 'key')} ${why}, ${count > 1 ? 'such as ' : ''}${shownKey(first)}`,
    );
    const list = [...keys, ...this.#others].join('; ');
    return new BackupFileError('not-loadable', `${name} has data that this store cannot hold: ${list}`);
  }

  take(record: Exclude<RdbRecord, { kind: 'end' }>): void {
    switch (record.kind) {
      case 'key':
        if (this.#isAlive()) this.#put(record.key, record.value);
        this.#unixMs = null;
        return;
      case 'module-key':
        if (this.#isAlive()) this.#refuse(record.key, `of the module type ${record.module}`);
        this.#unixMs = null;
        return;
      case 'unknown':
        if (record.key === null) this.#others.push(`a record of the unknown RDB opcode ${record.type}`);
        else this.#refuse(record.key, `of the unknown RDB type ${record.type}`);
        return;
      case 'module-data':
        this.modules.add(record.module);
        return;
      case 'deadline':
        this.#unixMs = record.unixMs;
        return;
      case 'database':
        this.#database = record.database;
        return;
      case 'library':
        this.#addLibrary(record.text);
        return;
      case 'field':
        this.fields.set(record.name, record.text);
        return;
      case 'hint':
        return;
    }
  }

  #isAlive(): boolean {
    if (this.#unixMs === null || this.#unixMs > this.#nowMs) return true;
    this.expired++;
    return false;
  }

  #put(key: string, value: Value): void {
    if (this.#database >= DATABASE_COUNT) {
      this.#refuse(key, `in database ${this.#database} (the last one here is ${DATABASE_COUNT - 1})`);
      return;
    }
    const store = this.state.databases.at(this.#database);
    if (this.#unixMs === null) store.put(key, value);
    else store.put(key, value, markUnix(this.#unixMs));
    if ((this.#unixMs ?? 0) > LAST_EXACT_MS) this.rounded++;
  }

  #addLibrary(text: string): void {
    const added = addLibrary(this.state.context, text, false);
    if (typeof added === 'string')
      this.#others.push(`the library ${shownKey(text.split('\n', 1)[0] ?? '')} (${added})`);
  }

  #refuse(key: string, why: string): void {
    const known = this.#refused.get(why);
    if (known === undefined) this.#refused.set(why, { count: 1, first: key });
    else known.count++;
  }
}
