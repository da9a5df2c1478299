/**
 * Converts a snapshot to an RDB file, key by key. Only the keys that the snapshot has begun and not finished are in memory.
 *
 * ```
 * "REDIS", 4 digits, fields, ([database], [deadline], kind, key, value)…, libraries, 0xff, CRC-64 of everything before
 * ```
 *
 * Lists, sets, sorted sets and hashes get the encodings without listpacks, which every version of Redis and Valkey reads.
 *
 * @module
 */
import { DataMissing } from '../../base/console/missing-data.ts';
import { int64 } from '../../store/kv/bytes/listpack.ts';
import { Crc64 } from '../../store/kv/rdb/crc64.ts';
import { rdbExpiringFields } from '../../store/kv/rdb/field-deadlines.ts';
import { portableStream } from '../../store/kv/rdb/portable.ts';
import { rdbLength } from '../../store/kv/rdb/rdb-text.ts';
import { rdbStream } from '../../store/kv/rdb/stream-dump.ts';
import { EXPIRING_RDB_VERSION, KIND, LIBRARY, OPCODE, RDB_VERSION } from '../../store/kv/rdb/value-kinds.ts';
import { KeyDigest } from '../../store/kv/snapshot/key-digest.ts';
import { type EntryHead, type KeyListener, Restorer } from '../../store/kv/snapshot/snapshot-restorer.ts';
import { NO_DEADLINE } from '../../store/kv/store/entry.ts';
import { wholeDeadline } from '../../store/kv/store/unix-deadline.ts';
import { EXPIRING_HASH_TYPE, ExpiringHash } from '../../store/kv/values/expiring-hash.ts';
import { STREAM_TYPE, StreamValue } from '../../store/kv/values/stream/stream-value.ts';

/** Returns the chunks of one snapshot, each time from its beginning. */
export type SnapshotChunks = () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface RdbExport {
  /** The oldest version of the format that holds the data. */
  readonly version: number;
  readonly bytes: number;
  /** Reads the snapshot again, and yields the file. */
  pieces(): AsyncGenerator<Buffer>;
}

/** The first version that has fields, and so the time of the file: that of Redis 3.2. */
const DATED_RDB_VERSION = 7;
const PIECE_BYTES = 256 * 1024;
const LAST_UNIX_MS = 2n ** 63n - 1n;
const PLAIN_KINDS = {
  list: KIND.list,
  set: KIND.set,
  hash: KIND.hash,
  zset: KIND.zsetTexts,
  stream: KIND.stream7,
} as const;
const INFINITE_SCORES: Readonly<Record<string, string>> = { inf: '\xfe', '-inf': '\xff' };

const byte = (value: number): string => String.fromCharCode(value);
const plainText = (text: string): string => rdbLength(text.length) + text;
const scoreText = (text: string): string => INFINITE_SCORES[text] ?? byte(text.length) + text;
const field = (name: string, text: string): string => byte(OPCODE.field) + plainText(name) + plainText(text);

/**
 * Reads the snapshot once, because the file begins with its version, and because a refusal must come before the first byte.
 *
 * @param pause lets other work run between two pieces
 * @throws DataMissing if an RDB file cannot hold a key, KvError if the snapshot is damaged
 */
export async function exportRdb(
  chunks: SnapshotChunks,
  takenAtMs: number,
  pause: () => Promise<unknown> = async () => undefined,
): Promise<RdbExport> {
  const trial = new RecordEncoder();
  let bytes = 0;
  for await (const piece of trial.pieces(chunks, pause)) bytes += piece.length;
  const { version, refused } = trial;
  if (refused.length > 0) throw new DataMissing('the store', { kind: 'streams', keys: refused });
  const head = `REDIS${String(version).padStart(4, '0')}${field('writer', 'raftkv')}${field('ctime', String(Math.floor(takenAtMs / 1000)))}`;
  return {
    version,
    bytes: head.length + bytes + Crc64.BYTES,
    async *pieces() {
      const crc = new Crc64();
      const added = (text: string): Buffer => {
        const piece = Buffer.from(text, 'latin1');
        crc.add(piece);
        return piece;
      };
      yield added(head);
      for await (const piece of new RecordEncoder().pieces(chunks, pause)) yield added(piece);
      yield crc.sum();
    },
  };
}

/** Encodes everything between the fields and the checksum. */
class RecordEncoder implements KeyListener {
  version = DATED_RDB_VERSION;
  readonly refused: string[] = [];
  readonly #restorer: Restorer = new Restorer(new KeyDigest(), this);
  /** The finished records of the current chunk. A large value is encoded only while its parts are taken. */
  #ready: Iterable<string>[] = [];
  #database = -1;

  async *pieces(chunks: SnapshotChunks, pause: () => Promise<unknown>): AsyncGenerator<string> {
    for await (const chunk of chunks()) {
      for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
        this.#restorer.push(chunk.subarray(at, at + PIECE_BYTES));
        for (const piece of this.#take()) {
          yield piece;
          await pause();
        }
      }
    }
    for (const { text } of this.#restorer.finish().context.scripts.libraries()) {
      this.#need(RDB_VERSION);
      yield byte(LIBRARY.text) + plainText(text);
    }
    yield byte(OPCODE.end);
  }

  *#take(): Generator<string> {
    let piece = '';
    for (const parts of this.#ready.splice(0)) {
      for (const part of parts) {
        for (piece += part; piece.length >= PIECE_BYTES; piece = piece.slice(PIECE_BYTES))
          yield piece.slice(0, PIECE_BYTES);
      }
    }
    yield piece;
  }

  string(database: number, head: EntryHead, value: string): void {
    this.#add(database, head, KIND.string, [plainText(value)]);
  }

  collection: KeyListener['collection'] = (database, head, type, size) => {
    if (type === STREAM_TYPE || type === EXPIRING_HASH_TYPE) {
      const value = type.create();
      return { addTexts: texts => value.addTexts(texts), close: () => this.#addWhole(database, head, value) };
    }
    const parts = [rdbLength(size)];
    const encode = (text: string, at: number): string =>
      type.name === 'zset' && at % 2 === 1 ? scoreText(text) : plainText(text);
    return {
      addTexts: texts => parts.push(texts.map(encode).join('')),
      close: () => this.#add(database, head, PLAIN_KINDS[type.name], parts),
    };
  };

  #addWhole(database: number, head: EntryHead, value: unknown): void {
    if (value instanceof ExpiringHash) {
      this.#need(EXPIRING_RDB_VERSION);
      this.#add(database, head, KIND.hashExpiring, rdbExpiringFields(value, this.#restorer.aheadMs));
    } else if (value instanceof StreamValue) {
      this.#need(RDB_VERSION);
      const portable = portableStream(value);
      if (portable === null) this.refused.push(head.key);
      else this.#add(database, head, KIND.stream7, rdbStream(portable));
    }
  }

  #add(database: number, { key, deadlineMs }: EntryHead, kind: number, value: Iterable<string>): void {
    let start = database === this.#database ? '' : byte(OPCODE.database) + rdbLength(database);
    this.#database = database;
    if (deadlineMs !== NO_DEADLINE) {
      const unixMs = BigInt(wholeDeadline(deadlineMs - this.#restorer.aheadMs));
      start += byte(OPCODE.deadlineMs) + int64(unixMs < LAST_UNIX_MS ? unixMs : LAST_UNIX_MS);
    }
    this.#ready.push([start + byte(kind) + plainText(key)], value);
  }

  #need(version: number): void {
    this.version = Math.max(this.version, version);
  }
}
