/**
 * Writes a snapshot step by step while the state keeps changing.
 *
 * Starting a snapshot takes almost no time. After the start, an entry that is about to change and was not written yet is written first, in its old
 * form (copy-on-write). So the stream contains exactly the state at the start, in another order. If a collection can be frozen, only its head is
 * written before the change, and its elements follow later. Any other collection is written whole, so that change takes time proportional to its
 * length, once per snapshot.
 *
 * Memory: encoded entries that changed wait until `next` returns them. In the worst case, that is the whole state. Long texts wait unencoded and are
 * encoded piece by piece.
 *
 * @module
 */

import { LONG_TEXT, PART_BYTES, SECTION_BYTES } from '../../thresholds.ts';
import type { AppliedState } from '../applied-state.ts';
import { violated } from '../assert.ts';
import type { BegunBatch } from '../batch/batch-parts.ts';
import { ByteWriter } from '../bytes/byte-writer.ts';
import { KvError } from '../kv-error.ts';
import { KEY_EVENTS_LEVEL, LOGGED_LIMIT_LEVEL } from '../level.ts';
import type { ScriptsCopy } from '../scripts/loaded-scripts.ts';
import type { Session } from '../sessions.ts';
import type { KeyTable } from '../store/key-table.ts';
import type { Store } from '../store/store.ts';
import type { Collection } from '../values/collection.ts';
import { hashBytes } from '../values/content-hash.ts';
import { type CollectionValue, typeOfCollection } from '../values/value-types.ts';
import {
  RECORD,
  SNAPSHOT_MAGIC,
  type SnapshotHeader,
  writeClock,
  writeDeferred,
  writeEntryHead,
  writeHeader,
  writeLongStringHead,
  writeRecord,
  writeSession,
} from './snapshot-format.ts';
import { writePacked } from './snapshot-packed.ts';
import { writeString } from './snapshot-strings.ts';

const SECTION_BYTES_START = 4 * 1024;

interface OpenCollection {
  readonly table: KeyTable;
  /** Number of the database when the snapshot began. */
  readonly database: number;
  /** The slot of the entry when the snapshot began. The entry may have moved since. */
  readonly slot: number;
  readonly texts: Iterator<string, undefined>;
  /** Whether `texts` stays unchanged when the value changes. */
  readonly isFrozen: boolean;
  /** Number of texts that stay together, for example 2 for the field and value of a hash. */
  readonly stride: number;
}

interface CapturedDatabase {
  readonly number: number;
  readonly table: KeyTable;
  /** Number of keys when the snapshot began. */
  readonly keys: number;
}

export class SnapshotCursor {
  readonly id: number;
  readonly header: SnapshotHeader;
  readonly #state: AppliedState;
  readonly #onClose: () => void;
  readonly #out = new ByteWriter(SECTION_BYTES_START, 4 * SECTION_BYTES);
  /** Finished sections that `next` has not returned yet, and the number of bytes already returned of the first one. */
  readonly #sections: (Buffer | string)[] = [];
  #takenOfFirst = 0;
  #waitingBytes = 0;
  /** Checksum of the chunks returned so far. */
  #checksum = 0;
  /** Databases that still have to be written, in reverse order. */
  readonly #databases: CapturedDatabase[];
  /** Database numbers when the snapshot began. SWAPDB may have changed them since. */
  readonly #numbers: ReadonlyMap<Store, number>;
  /** Database of the last record. */
  #database = 0;
  /** Database that is being written. It keeps its table even if FLUSHALL gives the store a new one. */
  #current: CapturedDatabase | null = null;
  /** Slots from this one up are done. The slots are written from top to bottom, because the last entry may move down into a gap. */
  #remaining = 0;
  #open: OpenCollection | null = null;
  /** Frozen collections that have changed since. They are written in their frozen form. */
  readonly #frozen: OpenCollection[] = [];
  readonly #sessions: Iterator<Session>;
  readonly #scripts: ScriptsCopy;
  readonly #begun: BegunBatch;
  /** `written`: everything except the trailer, which follows when `next` has returned everything before it. */
  #phase: 'entries' | 'sessions' | 'written' | 'done' | 'abandoned' = 'entries';

  /** `id` must differ from the ids of all earlier snapshots of this state. */
  constructor(id: number, state: AppliedState, onClose: () => void) {
    this.id = id;
    this.#state = state;
    this.#onClose = onClose;
    const { used } = state.databases;
    this.#databases = used.map(({ database, table, size }) => ({ number: database, table, keys: size }));
    this.#numbers = new Map(used.map(store => [store, store.database]));
    this.#sessions = state.sessions.values();
    this.#scripts = state.context.scripts.copy();
    this.#begun = state.parts.begun();
    this.header = headerOf(state);
    this.#out.u32(SNAPSHOT_MAGIC);
    this.#out.u32(state.level);
    writeHeader(this.#out, this.header);
    const { aheadMs, micros, watchVersions } = state.databases.shared;
    if (aheadMs !== 0) writeClock(this.#out, aheadMs);
    if (micros !== 0) writeRecord(this.#out, RECORD.micros, () => this.#out.u32(micros));
    if (state.parity !== 0) writeRecord(this.#out, RECORD.parity, () => this.#out.u32(state.parity));
    writeDeferred(this.#out, state.duplicates.windows());
    if (!state.waiters.isUnused) writeRecord(this.#out, RECORD.waiters, () => state.waiters.write(this.#out));
    if (!watchVersions.isUnused) writeRecord(this.#out, RECORD.watches, () => watchVersions.write(this.#out));
    if (state.hosts !== null)
      writeRecord(this.#out, RECORD.hosts, () => this.#out.text(JSON.stringify(state.hosts)));
    const { loggedLimit, keyEvents } = state.context;
    if (state.level >= LOGGED_LIMIT_LEVEL && !loggedLimit.isUnused)
      writeRecord(this.#out, RECORD.limit, () => loggedLimit.write(this.#out));
    state.context.subscribers.write(this.#out, write => writeRecord(this.#out, RECORD.subscribers, write));
    if (state.level >= KEY_EVENTS_LEVEL && keyEvents !== null)
      writeRecord(this.#out, RECORD.keyEvents, () => this.#out.text(keyEvents));
    writeDatabases(this.#out, this.#databases);
    state.databases.setCapture(this);
    state.sessions.setCapture(this);
  }

  /** Number of encoded bytes that `next` has not returned yet. */
  get waitingBytes(): number {
    return this.#waitingBytes + this.#out.length;
  }

  /** Returns the next chunk, at most `maxBytes` long, in its own memory. Returns null at the end. */
  next(maxBytes: number): Uint8Array | null {
    if (this.#phase === 'abandoned') {
      throw new KvError('snapshot-abandoned', 'the snapshot was closed before its end');
    }
    while (this.#waitingBytes < maxBytes && this.#isWriting) this.#writeSection();
    if (this.#waitingBytes === 0 && this.#phase === 'written') this.#writeTrailer();
    return this.#take(maxBytes);
  }

  get #isWriting(): boolean {
    return this.#phase === 'entries' || this.#phase === 'sessions';
  }

  /** Abandons the snapshot, so that changes no longer write entries to it. */
  close(): void {
    const isCapturing = this.#isWriting;
    if (this.#phase !== 'done') this.#phase = 'abandoned';
    if (isCapturing) this.#release();
  }

  /** The store calls this before the entry in `slot` changes, moves or is removed, until the entry has been captured. */
  capture(table: KeyTable, slot: number, store: Store): void {
    if (this.#open?.table === table && this.#open.slot === slot) this.#finishOpen();
    else
      this.#writeAsItIs(
        table,
        slot,
        this.#numbers.get(store) ?? violated('a captured database had keys at the start'),
      );
    this.#cutSection();
  }

  /** Called before `session` changes or is removed, until it has been captured. */
  captureSession(session: Session): void {
    writeSession(this.#out, session);
    this.#cutSection();
  }

  /** Writes records until a section is full or everything is written. */
  #writeSection(): void {
    const before = this.#sections.length;
    while (this.#sections.length === before && this.#isWriting) {
      if (this.#phase === 'entries') this.#stepEntries();
      else this.#stepSessions();
      this.#cutSection();
    }
  }

  #stepEntries(): void {
    if (this.#open !== null) {
      if (!this.#writePart(this.#open)) this.#finishOpen();
      return;
    }
    this.#open = this.#frozen.pop() ?? null;
    if (this.#open !== null) return;
    if (this.#current === null || this.#remaining === 0) {
      this.#nextDatabase();
      return;
    }
    const { table, number } = this.#current;
    const slot = --this.#remaining;
    if (table.captured.has(slot)) return;
    const value = objectAt(table, slot);
    if (value === null) this.#writeWhole(table, slot, number);
    else {
      this.#open = this.#openCollection(table, slot, value, number);
      if (!this.#open.isFrozen) return;
    }
    table.captured.add(slot);
  }

  #nextDatabase(): void {
    const next = this.#databases.pop();
    if (next === undefined) {
      this.#phase = 'sessions';
      return;
    }
    this.#current = next;
    this.#remaining = next.keys;
  }

  /** Records from here on belong to `database`. */
  #enter(database: number): void {
    if (database === this.#database) return;
    writeRecord(this.#out, RECORD.database, () => this.#out.u16(database));
    this.#database = database;
  }

  #stepSessions(): void {
    const { value: session, done } = this.#sessions.next();
    if (done === true) {
      this.#finish();
    } else if (session.capturedBy !== this.id) {
      writeSession(this.#out, session);
      session.capturedBy = this.id;
    }
  }

  #writeScripts(): void {
    const out = this.#out;
    for (const { text, isKept } of this.#scripts.scripts) {
      writeRecord(out, RECORD.script, () => {
        out.u8(isKept ? 1 : 0);
        out.text(text);
      });
      this.#cutSection();
    }
    for (const { name, text, functions } of this.#scripts.libraries) {
      writeRecord(out, RECORD.library, () => {
        for (const each of [name, text]) out.text(each);
        out.u32(functions.length);
        for (const each of functions) out.text(each);
      });
      this.#cutSection();
    }
  }

  #writeBegun(): void {
    const { term, parts } = this.#begun;
    for (const part of parts) {
      writeRecord(this.#out, RECORD.part, () => {
        this.#out.f64(term);
        this.#out.bytes(part, 0, part.length);
      });
      this.#cutSection();
    }
  }

  #finish(): void {
    this.#writeScripts();
    this.#writeBegun();
    this.#endSection();
    this.#phase = 'written';
    this.#release();
  }

  #writeTrailer(): void {
    writeRecord(this.#out, RECORD.trailer, () => this.#out.u32(this.#checksum));
    this.#endSection();
    this.#phase = 'done';
  }

  #release(): void {
    this.#state.databases.setCapture(null);
    this.#state.sessions.setCapture(null);
    this.#onClose();
  }

  #writeAsItIs(table: KeyTable, slot: number, database: number): void {
    const value = objectAt(table, slot);
    if (value === null) {
      this.#writeWhole(table, slot, database);
      return;
    }
    const collection = this.#openCollection(table, slot, value, database);
    if (collection.isFrozen) this.#frozen.push(collection);
    else while (this.#writePart(collection)) this.#cutSection();
  }

  /** Writes a string or a packed collection. */
  #writeWhole(table: KeyTable, slot: number, database: number): void {
    this.#enter(database);
    const ref = table.slots.get(slot);
    if (table.hasPackedBytes(ref)) {
      writePacked(this.#out, table, slot);
      return;
    }
    const text = table.objectOf(ref);
    const pages = table.pagesOf(ref)?.pages();
    if (typeof text !== 'string' || (text.length <= LONG_TEXT && pages === undefined)) {
      writeString(this.#out, table, slot);
      return;
    }
    writeLongStringHead(this.#out, table, slot, text.length);
    this.#endSection();
    for (const part of pages ?? [text]) this.#addSection(part, part.length);
  }

  #openCollection(table: KeyTable, slot: number, value: CollectionValue, database: number): OpenCollection {
    this.#enter(database);
    const { snapshotNumber, textsPerElement } = typeOfCollection(value);
    writeRecord(this.#out, RECORD.collection, () => {
      writeEntryHead(this.#out, table, slot);
      this.#out.u8(snapshotNumber);
      this.#out.u32(value.textCount / textsPerElement);
    });
    const frozen = frozenTextsOf(value);
    return {
      table,
      database,
      slot,
      texts: frozen ?? value.texts(),
      isFrozen: frozen !== undefined,
      stride: textsPerElement,
    };
  }

  /** Writes the next elements of a collection. Returns false if there were none left. */
  #writePart({ database, slot, texts, stride }: OpenCollection): boolean {
    const out = this.#out;
    this.#enter(database);
    let count = 0;
    const start = out.length;
    writeRecord(out, RECORD.elements, () => {
      out.u32(slot);
      const countAt = out.hole(4);
      while (out.length - start < PART_BYTES || count % stride !== 0) {
        const { value: text, done } = texts.next();
        if (done === true) break;
        out.text(text);
        count++;
      }
      out.patchU32(countAt, count);
    });
    if (count === 0) out.truncate(start);
    return count > 0;
  }

  #finishOpen(): void {
    const open = this.#open;
    if (open === null) return;
    while (this.#writePart(open)) this.#cutSection();
    open.table.captured.add(open.slot);
    this.#open = null;
  }

  #cutSection(): void {
    if (this.#out.length >= SECTION_BYTES) this.#endSection();
  }

  #endSection(): void {
    if (this.#out.length === 0) return;
    const section = this.#out.take(0);
    this.#addSection(section, section.byteLength);
  }

  #addSection(section: Buffer | string, size: number): void {
    this.#sections.push(section);
    this.#waitingBytes += size;
  }

  #take(maxBytes: number): Uint8Array | null {
    const size = Math.min(maxBytes, this.#waitingBytes);
    if (size === 0) return null;
    const chunk = Buffer.allocUnsafeSlow(size);
    let filled = 0;
    while (filled < size) {
      const section = this.#sections[0];
      if (section === undefined) break;
      const from = this.#takenOfFirst;
      const taken =
        typeof section === 'string'
          ? chunk.write(section.slice(from, from + size - filled), filled, 'latin1')
          : section.copy(chunk, filled, from);
      filled += taken;
      this.#takenOfFirst += taken;
      if (this.#takenOfFirst === section.length) {
        this.#sections.shift();
        this.#takenOfFirst = 0;
      }
    }
    this.#waitingBytes -= size;
    this.#checksum = hashBytes(chunk, 0, size, this.#checksum);
    return new Uint8Array(chunk.buffer, chunk.byteOffset, size);
  }
}

/** Returns the collection in `slot` if only its object has the content. */
const objectAt = (table: KeyTable, slot: number): CollectionValue | null =>
  table.hasPackedBytes(table.slots.get(slot)) ? null : table.collectionAt(slot);

const frozenTextsOf = (value: Collection) => value.frozenTexts?.();

/** Writes nothing if the store uses only database 0. */
function writeDatabases(out: ByteWriter, databases: readonly CapturedDatabase[]): void {
  const others = databases.filter(({ number }) => number !== 0);
  if (others.length === 0) return;
  writeRecord(out, RECORD.databases, () => {
    out.u32(others.length);
    for (const { number, keys } of others) {
      out.u16(number);
      out.f64(keys);
    }
  });
}

function headerOf(state: AppliedState): SnapshotHeader {
  const { databases, sessions, duplicates } = state;
  const { shared } = databases;
  return {
    lastApplied: state.lastApplied,
    lastTerm: state.lastTerm,
    logTimeMs: shared.nowMs,
    changeCount: shared.changeCount,
    keys: databases.at(0).size,
    sessions: sessions.size,
    nextSessionId: sessions.nextId,
    sessionUses: sessions.useCount,
    stateHash: state.hash(),
    windows: Array.from(duplicates.windows(), window => ({ ...window, seen: window.seen.slice() })),
  };
}
