/**
 * Converts a snapshot to an RDB file in little memory, because a node does this beside its data.
 *
 * ```
 * "REDIS", 4 digits, fields, ([database], [deadline], kind, key, value)…, libraries, 0xff, CRC-64 of everything before
 * ```
 *
 * A key that changed during the snapshot can lie between the parts of a collection, but an RDB file has one key after the other. So each key
 * gets a *lane*: the lowest one that no unfinished collection occupies. The export reads the snapshot once for each lane. Most snapshots have
 * one or two.
 *
 * @module
 */
import { DataMissing } from '../../base/console/missing-data.ts';
import { int64 } from '../../store/kv/bytes/listpack.ts';
import { Crc64 } from '../../store/kv/rdb/crc64.ts';
import { rdbLength } from '../../store/kv/rdb/rdb-text.ts';
import { KIND, LIBRARY, OPCODE, RDB_VERSION } from '../../store/kv/rdb/value-kinds.ts';
import { KeyDigest } from '../../store/kv/snapshot/key-digest.ts';
import { type EntryHead, type KeyListener, Restorer } from '../../store/kv/snapshot/snapshot-restorer.ts';
import { NO_DEADLINE } from '../../store/kv/store/entry.ts';
import { wholeDeadline } from '../../store/kv/store/unix-deadline.ts';
import { EXPIRING_HASH_TYPE } from '../../store/kv/values/expiring-hash.ts';
import {
  ExpiringHashEncoder,
  plainEncoder,
  plainText,
  StreamEncoder,
  type ValueEncoder,
} from './rdb-values.ts';

/** Returns the chunks of one snapshot, each time from its beginning. */
export type SnapshotChunks = () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface RdbExport {
  /** The oldest version of the format that holds the data. */
  readonly version: number;
  readonly bytes: number;
  /** Reads the snapshot again, and yields the file. */
  pieces(): AsyncGenerator<Buffer>;
}

interface ExportOptions {
  /** Lets other work run between two pieces. */
  readonly pause?: () => Promise<unknown>;
  /** If true, the file has only the function libraries. */
  readonly skipsKeys?: boolean;
}

/** The first version that has fields, and so the time of the file: that of Redis 3.2. */
const DATED_RDB_VERSION = 7;
const PIECE_BYTES = 256 * 1024;
const LAST_UNIX_MS = 2n ** 63n - 1n;

const byte = (value: number): string => String.fromCharCode(value);
const field = (name: string, text: string): string => byte(OPCODE.field) + plainText(name) + plainText(text);

/**
 * Reads the snapshot once, because the file begins with its version, and because a refusal must come before the first byte.
 *
 * @throws DataMissing if an RDB file cannot hold a key, KvError if the snapshot is damaged
 */
export async function exportRdb(
  chunks: SnapshotChunks,
  takenAtMs: number,
  { pause = async () => undefined, skipsKeys = false }: ExportOptions = {},
): Promise<RdbExport> {
  const trial = new KeyEncoder(skipsKeys ? 'none' : 'all', []);
  let bytes = 0;
  for await (const piece of trial.pieces(chunks, pause)) bytes += piece.length;
  const { refused, libraries, summaries } = trial;
  if (refused.length > 0) throw new DataMissing('the store', { kind: 'streams', keys: refused });
  const version = Math.max(trial.version, libraries.length > 0 ? RDB_VERSION : 0);
  const head = `REDIS${String(version).padStart(4, '0')}${field('writer', 'raftkv')}${field('ctime', String(Math.floor(takenAtMs / 1000)))}`;
  const tail = libraries.map(text => byte(LIBRARY.text) + plainText(text)).join('') + byte(OPCODE.end);
  const lanes = trial.laneCount;
  return {
    version,
    bytes: head.length + bytes + tail.length + Crc64.BYTES,
    async *pieces() {
      const crc = new Crc64();
      const added = (text: string): Buffer => {
        const piece = Buffer.from(text, 'latin1');
        crc.add(piece);
        return piece;
      };
      yield added(head);
      for (let lane = 0; lane < lanes; lane++)
        for await (const piece of new KeyEncoder(lane, summaries).pieces(chunks, pause)) yield added(piece);
      yield added(tail);
      yield crc.sum();
    },
  };
}

/** Encodes the keys of one lane. With `all`, the parts are not in order, and only their length is right. */
class KeyEncoder implements KeyListener {
  version = DATED_RDB_VERSION;
  readonly refused: string[] = [];
  /** See `ValueEncoder.summary`. The values that have one are numbered in the order of the snapshot. */
  readonly summaries: number[];
  libraries: readonly string[] = [];
  readonly #wanted: number | 'all' | 'none';
  readonly #restorer: Restorer = new Restorer(new KeyDigest(), this);
  /** The records of the current chunk. */
  readonly #ready: Iterable<string>[] = [];
  readonly #occupied = new Set<number>();
  /** The database of the last key of each lane. */
  readonly #databases: number[] = [];
  #summaryCount = 0;

  constructor(wanted: number | 'all' | 'none', summaries: number[]) {
    this.#wanted = wanted;
    this.summaries = summaries;
  }

  get laneCount(): number {
    return this.#databases.length;
  }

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
    this.libraries = this.#restorer
      .finish()
      .context.scripts.libraries()
      .map(({ text }) => text);
  }

  *#take(): Generator<string> {
    let piece = '';
    for (const parts of this.#ready.splice(0)) {
      for (const part of parts) {
        // Slices of a long part share its memory.
        for (let at = 0; at < part.length; at += PIECE_BYTES) {
          piece += part.slice(at, at + PIECE_BYTES);
          if (piece.length < PIECE_BYTES) continue;
          yield piece;
          piece = '';
        }
      }
    }
    yield piece;
  }

  string(database: number, head: EntryHead, value: string): void {
    const lane = this.#freeLane();
    if (this.#isWanted(lane))
      this.#ready.push([this.#start(lane, database, head, KIND.string) + rdbLength(value.length), value]);
  }

  collection: KeyListener['collection'] = (database, head, type, size) => {
    let encoder: ValueEncoder;
    if (type === EXPIRING_HASH_TYPE) encoder = new ExpiringHashEncoder(size, this.#restorer.aheadMs);
    else encoder = type.name === 'stream' ? new StreamEncoder() : plainEncoder(type.name, size);
    const number = encoder.summary === undefined ? null : this.#summaryCount++;
    const summary = number === null ? 0 : (this.summaries[number] ?? 0);
    const isTrial = this.#wanted === 'all';
    let lane: number | null = null;
    // A collection can wait long for its first part, so it takes its lane only then.
    const enter = (): number => {
      if (lane !== null) return lane;
      lane = this.#freeLane();
      this.#occupied.add(lane);
      if (this.#isWanted(lane))
        this.#ready.push([
          this.#start(lane, database, head, encoder.kind),
          isTrial ? '' : encoder.head(summary),
        ]);
      return lane;
    };
    return {
      addTexts: texts => {
        if (this.#isWanted(enter())) this.#ready.push([encoder.part(texts, summary)]);
      },
      close: () => {
        const own = enter();
        this.#occupied.delete(own);
        if (!this.#isWanted(own)) return;
        this.#ready.push(encoder.end?.() ?? []);
        if (!isTrial) return;
        this.#ready.push([encoder.head(encoder.summary ?? 0)]);
        if (number !== null) this.summaries[number] = encoder.summary ?? 0;
        if (encoder.isRefused === true) this.refused.push(head.key);
        this.version = Math.max(this.version, encoder.version);
      },
    };
  };

  #freeLane(): number {
    let lane = 0;
    while (this.#occupied.has(lane)) lane++;
    return lane;
  }

  #isWanted(lane: number): boolean {
    return this.#wanted === 'all' || this.#wanted === lane;
  }

  /** Encodes everything before the value. */
  #start(lane: number, database: number, { key, deadlineMs }: EntryHead, kind: number): string {
    let start = database === this.#databases[lane] ? '' : byte(OPCODE.database) + rdbLength(database);
    this.#databases[lane] = database;
    if (deadlineMs !== NO_DEADLINE) {
      const unixMs = BigInt(wholeDeadline(deadlineMs - this.#restorer.aheadMs));
      start += byte(OPCODE.deadlineMs) + int64(unixMs < LAST_UNIX_MS ? unixMs : LAST_UNIX_MS);
    }
    return start + byte(kind) + plainText(key);
  }
}
