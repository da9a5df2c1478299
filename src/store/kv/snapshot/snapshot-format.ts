/**
 * The byte format of a snapshot. The stream may be cut into chunks at any position. All numbers are little-endian.
 *
 * ```
 * stream  = u32 SNAPSHOT_MAGIC, u32 level (level.ts), records
 * record  = u8 kind, u32 length of the rest, rest
 * records = header, clock?, micros?, parity?, deferred…, waiters?, watches?, hosts?, limit?, subscribers…, keyEvents?,
 *           (string | collection, elements… | session)…, trailer
 *
 * header      f64 lastApplied, lastTerm, logTimeMs, changeCount, keys, sessions, nextSessionId, sessionUses,
 *             text stateHash, u32 count, count × origin window
 * window      u32 origin, f64 epoch, f64 highest, f64 usedAt, WINDOW_WORDS × u32
 * clock       f64 log time minus Unix time in ms; missing: 0
 * micros      u32 microseconds of log time (log-time.ts); missing: 0
 * parity      u32 number of entries with long work, modulo 2 (fresh-stamps.ts); missing: 0
 * deferred    u32 origin, f64 highest sequence number with deferred records (duplicates.ts); missing: 0
 * waiters     the blocked clients (waiters/waiters-format.ts); missing: no client has ever waited
 * watches     f64 number of marks so far, u32 count, count × (u16 database, f64 change of its last swap),
 *             u32 count, count × (u16 database, text key, f64 version, f64 number) (store/watch-versions.ts); missing: no mark and no swap
 * hosts       text: the list of hosts as JSON (host-list.ts); missing: the hosts have never changed
 * limit       f64 start of the reserve, f64 credit, text limits of the members, optionally f64 last limit with room (logged-limit.ts);
 *             missing: Infinity, 0, none, Infinity
 * subscribers u32 node, text topic, f64 count, u8: 1 if the count is outdated (channels/subscriber-counts.ts)
 * keyEvents   text: the letters of `notify-keyspace-events`; missing: no client has set them
 * string      u32 slot, f64 deadlineMs, f64 version, text key, text value
 * collection  u32 slot, f64 deadlineMs, f64 version, text key, u8 type, u32 number of elements
 * elements    u32 slot, u32 count, count texts (a hash: field, value, field, …)
 * databases   u32 count, count × (u16 number, f64 keys): databases that have keys, except number 0
 * database    u16 number: database of the records that follow, up to the next record of this kind; initially 0
 * session     f64 id, usedAtMs, usedOrdinal, floor, u32 count, count × (f64 sequence, reply)
 * script      u8: 1 loaded by SCRIPT LOAD, 0 by EVAL; text; in the order in which they were loaded
 * library     text name, text code, u32 count, count texts: names of its functions; in the order in which they were loaded
 * part        f64 term, bytes: part of a batch whose last part is not in the log yet (batch-parts.ts); in their order
 * trailer     u32 checksum of everything before this record
 * ```
 *
 * A new kind of record or collection needs a higher level. Readers that do not know the new kind reject the stream because of its level, before they
 * reach such a record.
 *
 * Entries come in no particular order. The parts of a collection keep their order, but other records may come between them.
 *
 * @module
 */
import type { ByteReader } from '../bytes/byte-reader.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { type OriginWindow, WINDOW_WORDS } from '../duplicates.ts';
import { readReply, writeReply } from '../replies/reply-codec.ts';
import { hashOfResults, type Session, sessionResult } from '../sessions.ts';
import type { KeyTable } from '../store/key-table.ts';

/** The characters `RKVS`. */
export const SNAPSHOT_MAGIC = 0x53564b52;
export const PREAMBLE_BYTES = 8;
export const RECORD_HEAD_BYTES = 5;

export const RECORD = {
  header: 1,
  string: 2,
  collection: 3,
  elements: 4,
  session: 5,
  trailer: 6,
  clock: 7,
  databases: 8,
  database: 9,
  script: 16,
  library: 17,
  part: 18,
  parity: 19,
  waiters: 20,
  hosts: 24,
  deferred: 25,
  watches: 26,
  limit: 27,
  micros: 28,
  subscribers: 29,
  keyEvents: 40,
} as const;

export interface SnapshotHeader {
  readonly lastApplied: number;
  readonly lastTerm: number;
  readonly logTimeMs: number;
  readonly changeCount: number;
  readonly keys: number;
  readonly sessions: number;
  readonly nextSessionId: number;
  readonly sessionUses: number;
  readonly stateHash: string;
  readonly windows: readonly OriginWindow[];
}

/** Returns the level of a snapshot from its first `PREAMBLE_BYTES` bytes. */
export function levelOfSnapshot(start: Uint8Array): number {
  return new DataView(start.buffer, start.byteOffset, start.byteLength).getUint32(4, true);
}

/** Writes one record. `writeRest` writes everything after the record's head. */
export function writeRecord(out: ByteWriter, kind: number, writeRest: () => void): void {
  out.u8(kind);
  const lengthAt = out.hole(4);
  const start = out.length;
  writeRest();
  out.patchU32(lengthAt, out.length - start);
}

export function writeHeader(out: ByteWriter, header: SnapshotHeader): void {
  writeRecord(out, RECORD.header, () => {
    out.f64(header.lastApplied);
    out.f64(header.lastTerm);
    out.f64(header.logTimeMs);
    out.f64(header.changeCount);
    out.f64(header.keys);
    out.f64(header.sessions);
    out.f64(header.nextSessionId);
    out.f64(header.sessionUses);
    out.text(header.stateHash);
    out.u32(header.windows.length);
    for (const window of header.windows) {
      out.u32(window.origin);
      out.f64(window.epoch);
      out.f64(window.highest);
      out.f64(window.usedAt);
      for (const word of window.seen) out.u32(word);
    }
  });
}

export function readHeaderRecord(input: ByteReader): SnapshotHeader {
  return {
    lastApplied: input.f64(),
    lastTerm: input.f64(),
    logTimeMs: input.f64(),
    changeCount: input.f64(),
    keys: input.f64(),
    sessions: input.f64(),
    nextSessionId: input.f64(),
    sessionUses: input.f64(),
    stateHash: input.text(),
    windows: readWindows(input),
  };
}

function readWindows(input: ByteReader): OriginWindow[] {
  const count = input.u32();
  const windows: OriginWindow[] = [];
  for (let i = 0; i < count; i++) {
    const origin = input.u32();
    const epoch = input.f64();
    const highest = input.f64();
    const usedAt = input.f64();
    const seen = new Uint32Array(WINDOW_WORDS);
    for (let word = 0; word < WINDOW_WORDS; word++) seen[word] = input.u32();
    windows.push({ origin, epoch, highest, highestDeferred: 0, usedAt, seen, hash: null });
  }
  return windows;
}

export function writeDeferred(out: ByteWriter, windows: Iterable<OriginWindow>): void {
  for (const { origin, highestDeferred } of windows) {
    if (highestDeferred === 0) continue;
    writeRecord(out, RECORD.deferred, () => {
      out.u32(origin);
      out.f64(highestDeferred);
    });
  }
}

export function readDeferred(input: ByteReader, windows: readonly OriginWindow[]): void {
  const origin = input.u32();
  const highestDeferred = input.f64();
  for (const window of windows) if (window.origin === origin) window.highestDeferred = highestDeferred;
}

/** The header and the clock of a snapshot lie within its first bytes. */
export const CLOCK_WITHIN_BYTES = 64 * 1024;

/** Returns log time minus Unix time from the first `CLOCK_WITHIN_BYTES` of a snapshot. */
export function aheadMsIn(start: Uint8Array): number {
  const view = new DataView(start.buffer, start.byteOffset, start.byteLength);
  const at = PREAMBLE_BYTES + RECORD_HEAD_BYTES + view.getUint32(PREAMBLE_BYTES + 1, true);
  return start[at] === RECORD.clock ? view.getFloat64(at + RECORD_HEAD_BYTES, true) : 0;
}

export function writeClock(out: ByteWriter, aheadMs: number): void {
  writeRecord(out, RECORD.clock, () => out.f64(aheadMs));
}

/** Writes the fields with which string and collection records begin. */
export function writeEntryHead(out: ByteWriter, table: KeyTable, slot: number): void {
  const { log } = table;
  const ref = table.slots.get(slot);
  out.u32(slot);
  out.f64(table.deadlineOf(ref));
  out.f64(log.versionOf(ref));
  out.bytes(log.chunkOf(ref).bytes, log.keyStart(ref), log.valueStart(ref));
}

/** Writes a string record without the value, whose `length` characters the caller appends as bytes. */
export function writeLongStringHead(out: ByteWriter, table: KeyTable, slot: number, length: number): void {
  out.u8(RECORD.string);
  const sizeAt = out.hole(4);
  const start = out.length;
  writeEntryHead(out, table, slot);
  out.u32(length);
  out.patchU32(sizeAt, out.length - start + length);
}

export function writeSession(out: ByteWriter, session: Session): void {
  writeRecord(out, RECORD.session, () => {
    out.f64(session.id);
    out.f64(session.usedAtMs);
    out.f64(session.usedOrdinal);
    out.f64(session.floor);
    out.u32(session.results.length);
    for (const { sequence, reply } of session.results) {
      out.f64(sequence);
      writeReply(out, reply);
    }
  });
}

export function readSession(input: ByteReader): Session {
  const id = input.f64();
  const usedAtMs = input.f64();
  const usedOrdinal = input.f64();
  const floor = input.f64();
  const count = input.u32();
  const results = [];
  let bytes = 0;
  let extraBytes = 0;
  for (let i = 0; i < count; i++) {
    const sequence = input.f64();
    const result = sessionResult(sequence, readReply(input));
    bytes += result.bytes;
    extraBytes += result.extraBytes;
    results.push(result);
  }
  const resultsHash = hashOfResults(results);
  return { id, usedAtMs, usedOrdinal, floor, results, resultsHash, bytes, extraBytes, capturedBy: 0 };
}
