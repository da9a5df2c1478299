/**
 * Builds a state from the chunks of a snapshot as they arrive.
 *
 * @module
 */

import { INLINE_BYTES_MAX } from '../../thresholds.ts';
import { AppliedState } from '../applied-state.ts';
import { ByteReader } from '../bytes/byte-reader.ts';
import { parseHostList } from '../host-list.ts';
import { KvError } from '../kv-error.ts';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../level.ts';
import type { Session } from '../sessions.ts';
import { DATABASE_COUNT } from '../store/databases.ts';
import { beginLoad, loadEntry, loadPacked, loadText, type StoredEntry } from '../store/loading.ts';
import { packTexts } from '../store/pack-texts.ts';
import { packedTypeNumbered } from '../store/packed-value.ts';
import { hashBytes, hashText } from '../values/content-hash.ts';
import { type CollectionValue, collectionTypeNumbered, type STORED_TYPES } from '../values/value-types.ts';
import { CollectionDigest, KeyDigest } from './key-digest.ts';
import {
  PREAMBLE_BYTES,
  RECORD,
  RECORD_HEAD_BYTES,
  readDeferred,
  readHeaderRecord,
  readSession,
  SNAPSHOT_MAGIC,
  type SnapshotHeader,
} from './snapshot-format.ts';

/** Sizes in a `collection` record: before the key, and after it. */
const BEFORE_KEY_BYTES = 24;
const AFTER_KEY_BYTES = 5;
/** Size of an `elements` record without texts. */
const NO_ELEMENTS_BYTES = RECORD_HEAD_BYTES + 8;

interface OpenCollection {
  readonly head: EntryHead;
  readonly value: CollectionValue | CollectionDigest;
  readonly listener: CollectionListener | undefined;
  /** Number of texts that are still missing. */
  missing: number;
}

interface CollectionListener {
  addTexts(texts: readonly string[]): void;
  close(): void;
}

/** Receives the keys of a snapshot. Other keys may come between the parts of a collection. */
export interface KeyListener {
  string(database: number, head: EntryHead, value: string): void;
  collection(
    database: number,
    head: EntryHead,
    type: (typeof STORED_TYPES)[number],
    size: number,
  ): CollectionListener;
}

/** Checks that a snapshot can be restored, in little memory. Both methods throw as those of `Restorer` do. */
export class SnapshotCheck {
  readonly #restorer = new Restorer(new KeyDigest());

  push(chunk: Uint8Array): void {
    this.#restorer.push(chunk);
  }

  finish(): void {
    this.#restorer.finish();
  }
}

/** Restores a snapshot without touching the running state machine. After it threw an error, a Restorer must not be used again. */
export class Restorer {
  readonly #state = new AppliedState();
  readonly #sessions: Session[] = [];
  /** Bytes of an incomplete record. */
  #waiting: Uint8Array[] = [];
  #waitingBytes = 0;
  #neededBytes = PREAMBLE_BYTES;
  #preambleRead = false;
  #header: SnapshotHeader | null = null;
  /** Store of the records that follow. */
  #store = this.#state.databases.at(0);
  /** Incomplete collections by database and slot. */
  readonly #open = new Map<string, OpenCollection>();
  #expectedKeys = 0;
  #checksum = 0;
  #keys = 0;
  #complete = false;
  readonly #digest: KeyDigest | null;
  readonly #listener: KeyListener | null;

  /** @param digest receives the keys instead of the state @param listener receives them too, if there is a digest */
  constructor(digest: KeyDigest | null = null, listener: KeyListener | null = null) {
    this.#digest = digest;
    this.#listener = listener;
  }

  /** Log time minus Unix time. The snapshot has it before the first key. */
  get aheadMs(): number {
    return this.#state.databases.shared.aheadMs;
  }

  /** Adds the next chunk, which the caller may reuse afterwards. Throws `KvError` `snapshot-format` or `snapshot-corrupt`. */
  push(chunk: Uint8Array): void {
    let at = 0;
    // Complete the waiting record first, so that the rest of the chunk needs no copy.
    while (at < chunk.length) {
      const end = this.#waitingBytes === 0 ? chunk.length : at + this.#neededBytes - this.#waitingBytes;
      this.#add(chunk.subarray(at, end));
      at = end;
    }
  }

  #add(chunk: Uint8Array): void {
    this.#waitingBytes += chunk.byteLength;
    if (this.#waitingBytes < this.#neededBytes) {
      this.#waiting.push(new Uint8Array(chunk));
      return;
    }
    const data = this.#waiting.length === 0 ? chunk : Buffer.concat([...this.#waiting, chunk]);
    const consumed = this.#consume(data);
    const rest = new Uint8Array(data.subarray(consumed));
    this.#waiting = rest.byteLength === 0 ? [] : [rest];
    this.#waitingBytes = rest.byteLength;
  }

  /** Returns the restored state. Throws `KvError('snapshot-corrupt')` if anything is missing or the hashes differ. */
  finish(): AppliedState {
    const header = this.#header;
    if (header === null || !this.#complete || this.#waitingBytes > 0 || this.#open.size > 0) {
      throw corrupt('it ends too early');
    }
    if (this.#keys !== this.#expectedKeys || this.#sessions.length !== header.sessions) {
      throw corrupt('keys or sessions are missing');
    }
    const state = this.#state;
    state.sessions.load(this.#sessions, header.nextSessionId, header.sessionUses);
    state.duplicates.load(header.windows);
    state.lastApplied = header.lastApplied;
    state.lastTerm = header.lastTerm;
    const hash = state.hash(this.#digest?.hash());
    if (hash !== header.stateHash) throw corrupt(`state hash ${hash}, not ${header.stateHash}`);
    return state;
  }

  /** Reads all complete records. Returns the position that it reached. */
  #consume(data: Uint8Array): number {
    let at = this.#preambleRead ? 0 : this.#readPreamble(data);
    let hashedEnd = 0;
    const hashUpTo = (end: number): void => {
      this.#checksum = hashBytes(data, hashedEnd, end, this.#checksum);
      hashedEnd = end;
    };
    const input = new ByteReader(data);
    for (;;) {
      const left = data.byteLength - at;
      this.#neededBytes = RECORD_HEAD_BYTES;
      if (left < RECORD_HEAD_BYTES) break;
      input.moveTo(at);
      const kind = input.u8();
      this.#neededBytes = RECORD_HEAD_BYTES + input.u32();
      if (left < this.#neededBytes) break;
      const end = at + this.#neededBytes;
      if (kind === RECORD.trailer) hashUpTo(at);
      if (kind !== RECORD.collection || !this.#readSmall(input, data, end)) {
        input.moveTo(at + RECORD_HEAD_BYTES);
        this.#readRecord(kind, input, data, end);
      }
      at = input.position;
    }
    hashUpTo(at);
    return at;
  }

  #readPreamble(data: Uint8Array): number {
    const input = new ByteReader(data);
    const magic = input.u32();
    const level = input.u32();
    if (magic !== SNAPSHOT_MAGIC || level < FIRST_LEVEL) {
      throw new KvError('snapshot-format', 'the bytes are no snapshot of this program');
    }
    if (level > NEWEST_LEVEL) throw newerSnapshot(`is of format level ${level}`);
    this.#state.level = level;
    this.#state.context.loggedLimit.noteLevel(level);
    this.#preambleRead = true;
    return PREAMBLE_BYTES;
  }

  #readRecord(kind: number, input: ByteReader, data: Uint8Array, end: number): void {
    if (this.#complete) throw corrupt('bytes after the end');
    try {
      if (kind === RECORD.string && this.#header !== null) this.#readString(input, data, end);
      else this.#dispatch(kind, input, end);
    } catch (cause) {
      if (cause instanceof RangeError || cause instanceof SyntaxError) throw corrupt(cause.message);
      throw cause;
    }
    if (input.position !== end) throw corrupt(`record of kind ${kind} has a wrong length`);
  }

  #dispatch(kind: number, input: ByteReader, end: number): void {
    if ((this.#header === null) !== (kind === RECORD.header)) throw corrupt('header misplaced');
    switch (kind) {
      case RECORD.header:
        this.#readHeader(input);
        break;
      case RECORD.clock:
        this.#state.databases.shared.aheadMs = input.f64();
        break;
      case RECORD.micros:
        this.#state.databases.shared.micros = input.u32();
        break;
      case RECORD.subscribers:
        this.#state.context.subscribers.read(input);
        break;
      case RECORD.keyEvents:
        this.#state.context.keyEvents = input.text();
        break;
      case RECORD.parity:
        this.#state.parity = input.u32() === 0 ? 0 : 1;
        break;
      case RECORD.deferred:
        readDeferred(input, this.#header?.windows ?? []);
        break;
      case RECORD.waiters:
        this.#state.waiters.read(input);
        break;
      case RECORD.watches:
        this.#state.databases.shared.watchVersions.read(input);
        break;
      case RECORD.limit:
        this.#state.context.loggedLimit.read(input, end);
        break;
      case RECORD.hosts:
        this.#state.hosts = parseHostList(input.text());
        break;
      case RECORD.collection:
        this.#readCollection(input);
        break;
      case RECORD.elements:
        this.#readElements(input);
        break;
      case RECORD.databases:
        this.#readDatabases(input);
        break;
      case RECORD.database:
        this.#store = this.#state.databases.at(databaseIn(input));
        break;
      case RECORD.session:
        this.#sessions.push(readSession(input));
        break;
      case RECORD.script:
        this.#state.context.scripts.load({ isKept: input.u8() === 1, text: input.text() });
        break;
      case RECORD.library:
        this.#state.context.scripts.setLibrary({
          name: input.text(),
          text: input.text(),
          functions: Array.from({ length: input.u32() }, () => input.text()),
        });
        break;
      case RECORD.part:
        this.#state.parts.load(input.f64(), Buffer.from(input.text(), 'latin1'));
        break;
      case RECORD.trailer:
        if (input.u32() !== this.#checksum >>> 0) throw corrupt('wrong checksum');
        this.#complete = true;
        break;
      default:
        throw newerSnapshot(`holds a record of kind ${kind}`);
    }
  }

  #readHeader(input: ByteReader): void {
    const header = readHeaderRecord(input);
    this.#header = header;
    const { shared } = this.#state.databases;
    shared.changeCount = header.changeCount;
    shared.nowMs = header.logTimeMs;
    if (this.#digest === null) beginLoad(this.#store, header.keys);
    this.#expectedKeys = header.keys;
  }

  #readDatabases(input: ByteReader): void {
    for (let left = input.u32(); left > 0; left--) {
      const store = this.#state.databases.at(databaseIn(input));
      const keys = input.f64();
      if (this.#digest === null) beginLoad(store, keys);
      this.#expectedKeys += keys;
    }
  }

  #placeOf(slot: number): string {
    return `${this.#store.database} ${slot}`;
  }

  /** Copies the bytes of a short string directly to the store, without creating texts. Most records of a snapshot are short strings. */
  #readString(input: ByteReader, data: Uint8Array, end: number): void {
    const start = input.position;
    const place = { slot: input.u32(), deadlineMs: input.f64(), version: input.f64() };
    const keyBytes = input.u32();
    const keyStart = input.position;
    const keyEnd = keyStart + keyBytes;
    input.moveTo(keyEnd);
    const valueBytes = input.u32();
    const valueStart = input.position;
    if (valueStart + valueBytes !== end) throw corrupt('a string has a wrong length');
    if (this.#digest !== null) {
      const [keyHash, content] = [hashBytes(data, keyStart, keyEnd), hashBytes(data, valueStart, end)];
      this.#digest.add(this.#store.database, place, keyHash, content, valueBytes);
      this.#keys++;
      input.moveTo(this.#listener === null ? end : start);
      this.#listener?.string(this.#store.database, readEntryHead(input), input.text());
      return;
    }
    if (valueBytes > INLINE_BYTES_MAX) {
      input.moveTo(start);
      this.#load({ ...readEntryHead(input), value: input.text() });
      return;
    }
    this.#count(loadText(this.#store, place, data, keyStart, keyEnd, valueStart, end));
    input.moveTo(end);
  }

  /**
   * Reads a collection that can be packed without creating objects, if the next record is in `data` and has all its elements.
   *
   * @returns false if nothing was loaded. `#readRecord` then reads the records, and names any damage.
   */
  #readSmall(input: ByteReader, data: Uint8Array, end: number): boolean {
    const keyStart = input.position + BEFORE_KEY_BYTES;
    const keyEnd = end - AFTER_KEY_BYTES;
    if (this.#header === null || this.#complete || this.#listener !== null) return false;
    if (keyStart > keyEnd || end + NO_ELEMENTS_BYTES > data.length) return false;
    const place = { slot: input.u32(), deadlineMs: input.f64(), version: input.f64() };
    if (input.u32() !== keyEnd - keyStart) return false;
    input.moveTo(keyEnd);
    const type = packedTypeNumbered(input.u8());
    const size = input.u32();
    if (type === undefined || input.u8() !== RECORD.elements) return false;
    const elementsEnd = end + RECORD_HEAD_BYTES + input.u32();
    if (elementsEnd > data.length || input.u32() !== place.slot) return false;
    if (input.u32() !== size * type.textsPerElement) return false;
    const packed = packTexts(type, size, input, data, elementsEnd);
    if (packed === null || input.position !== elementsEnd) return false;
    const { length, contentHash } = packed;
    this.#digest?.add(this.#store.database, place, hashBytes(data, keyStart, keyEnd), contentHash, -size);
    this.#count(
      this.#digest !== null || loadPacked(this.#store, place, data, keyStart, keyEnd, length, contentHash),
    );
    return true;
  }

  #readCollection(input: ByteReader): void {
    const head = readEntryHead(input);
    const type = collectionTypeNumbered(input.u8());
    if (type === undefined) throw newerSnapshot('holds a collection of a type');
    const value = this.#digest === null ? type.create() : new CollectionDigest(type.create);
    const size = input.u32();
    const listener = this.#listener?.collection(this.#store.database, head, type, size);
    const open = { head, value, listener, missing: size * type.textsPerElement };
    this.#open.set(this.#placeOf(head.slot), open);
    this.#closeIfComplete(open);
  }

  #readElements(input: ByteReader): void {
    const open = this.#open.get(this.#placeOf(input.u32()));
    if (open === undefined) throw corrupt('elements misplaced');
    const texts = input.texts();
    open.value.addTexts(texts);
    open.listener?.addTexts(texts);
    open.missing -= texts.length;
    this.#closeIfComplete(open);
  }

  #closeIfComplete(open: OpenCollection): void {
    if (open.missing < 0) throw corrupt('too many elements');
    if (open.missing > 0) return;
    const { head, value, listener } = open;
    listener?.close();
    this.#open.delete(this.#placeOf(head.slot));
    if (value instanceof CollectionDigest) {
      this.#digest?.add(this.#store.database, head, hashText(head.key), value.contentHash, -value.size);
      this.#keys++;
    } else this.#load({ ...head, value });
  }

  #load(entry: StoredEntry): void {
    this.#count(loadEntry(this.#store, entry));
  }

  #count(isLoaded: boolean): void {
    if (!isLoaded) throw corrupt('an entry appears twice');
    this.#keys++;
  }
}

export interface EntryHead {
  readonly slot: number;
  readonly deadlineMs: number;
  readonly version: number;
  readonly key: string;
}

function readEntryHead(input: ByteReader): EntryHead {
  return {
    slot: input.u32(),
    deadlineMs: input.f64(),
    version: input.f64(),
    key: input.text(),
  };
}

/** @throws KvError `snapshot-corrupt` */
function databaseIn(input: ByteReader): number {
  const number = input.u16();
  if (number >= DATABASE_COUNT) throw corrupt(`there is no database ${number}`);
  return number;
}

function newerSnapshot(why: string): KvError {
  const message = `the snapshot ${why}, which this version does not know: a newer one wrote it, so run that`;
  return new KvError('snapshot-format', message);
}

function corrupt(reason: string): KvError {
  return new KvError('snapshot-corrupt', `snapshot is damaged: ${reason}`);
}
