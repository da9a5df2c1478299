/**
 * Adds faults to any disk: by command (`disk NODE full|eio|slow MS|ok`) and at random with a seed.
 *
 * The disk below decides what is lost in a crash (`MemoryDisk.crash`).
 *
 * @module
 */
import { closedError, type Disk, DiskError, type DiskFile, type FileUse, type SyncDone } from './disk.ts';

/** `full`: writes fail, even over existing bytes, as on a copy-on-write file system. `eio`: writes and syncs fail. `slow`: syncs take `ms` longer. */
export type DiskFault =
  | { readonly kind: 'ok' }
  | { readonly kind: 'full' }
  | { readonly kind: 'eio' }
  | { readonly kind: 'slow'; readonly ms: number };

/** Probabilities (0 to 1) that a single operation fails. */
export interface FaultRates {
  /** A write fails with a full disk after a part of it was written. */
  readonly writeFull: number;
  readonly writeError: number;
  readonly syncError: number;
}

export interface FaultSource {
  /** Returns a random number in [0, 1), based on the seed of the run. */
  random(): number;
  /** Runs `action` after `ms` milliseconds of the run's time. */
  schedule(ms: number, action: () => void): void;
}

const NO_FAULTS: FaultRates = { writeFull: 0, writeError: 0, syncError: 0 };

export class FaultyDisk implements Disk {
  readonly #inner: Disk;
  readonly #source: FaultSource;
  #fault: DiskFault = { kind: 'ok' };
  #rates: FaultRates = NO_FAULTS;
  /** Whether no operation can fail or take longer, which is nearly always the case. */
  #isSound = true;
  /** The syncs that `slow` delays, oldest first. */
  readonly #delayed = new Set<() => void>();

  constructor(inner: Disk, source: FaultSource) {
    this.#inner = inner;
    this.#source = source;
  }

  get fault(): DiskFault {
    return this.#fault;
  }

  /** A shorter delay also applies to the syncs that have begun. */
  setFault(fault: DiskFault): void {
    const delayMs = fault.kind === 'slow' ? fault.ms : 0;
    if (this.#fault.kind === 'slow' && delayMs < this.#fault.ms)
      for (const finish of this.#delayed) this.#delay(delayMs, finish);
    this.#fault = fault;
    this.#isSound = fault.kind === 'ok' && this.#rates === NO_FAULTS;
  }

  setRates(rates: Partial<FaultRates>): void {
    this.#rates = { ...NO_FAULTS, ...rates };
    this.#isSound = false;
  }

  /** Inverts one bit of a file, durably. Returns whether the file has that byte. */
  flipBit(name: string, position: number, bit: number): boolean {
    const file = this.#inner.open(name, 'log');
    try {
      const byte = new Uint8Array(1);
      if (file.read(byte, position) === 0) return false;
      byte[0] = (byte[0] ?? 0) ^ (1 << (bit & 7));
      file.write(byte, position);
      file.syncNow();
      return true;
    } finally {
      file.close();
    }
  }

  list(): readonly string[] {
    return this.#inner.list();
  }

  create(name: string, use: FileUse): DiskFile {
    this.checkSpace(name);
    this.checkWorks(name);
    return new FaultyFile(this, this.#inner.create(name, use));
  }

  open(name: string, use: FileUse): DiskFile {
    return new FaultyFile(this, this.#inner.open(name, use));
  }

  rename(from: string, to: string): void {
    this.checkWorks(from);
    this.#inner.rename(from, to);
  }

  remove(name: string, isHistory?: boolean): void {
    this.checkWorks(name);
    this.#inner.remove(name, isHistory);
  }

  syncDirectory(): void {
    this.checkWorks('.');
    this.#inner.syncDirectory();
  }

  /** Called by the disk's files: writes `bytes`, or writes a part of them and then fails. */
  write(file: DiskFile, bytes: Uint8Array, position: number): void {
    if (this.#isSound) {
      file.write(bytes, position);
      return;
    }
    this.checkWorks(file.name);
    this.checkSpace(file.name);
    const chance = this.#draw(this.#rates.writeFull + this.#rates.writeError);
    if (chance === null) {
      file.write(bytes, position);
      return;
    }
    const written = Math.floor(this.#source.random() * bytes.length);
    file.write(bytes.subarray(0, written), position);
    const code = chance < this.#rates.writeFull ? 'disk-full' : 'disk-io';
    throw new DiskError(code, file.name, `injected: ${code} after ${written} bytes`);
  }

  /** Called by the disk's files: syncs `file`, perhaps with a delay or an error. */
  sync(file: DiskFile, done: SyncDone): void {
    if (this.#isSound) {
      file.sync(done);
      return;
    }
    // A real sync promises nothing for data that is written while it runs.
    const sync = file.prepareSync?.() ?? file.sync.bind(file);
    const finish = (): void => {
      const error = this.#syncError(file.name);
      if (error === null) sync(done);
      else done(error);
    };
    if (this.#fault.kind === 'slow') this.#delay(this.#fault.ms, finish);
    else finish();
  }

  #delay(ms: number, finish: () => void): void {
    this.#delayed.add(finish);
    this.#source.schedule(ms, () => {
      if (this.#delayed.delete(finish)) finish();
    });
  }

  syncNow(file: DiskFile): void {
    const error = this.#syncError(file.name);
    if (error !== null) throw error;
    file.syncNow();
  }

  checkSpace(name: string): void {
    if (this.#fault.kind !== 'full') return;
    throw new DiskError('disk-full', name, 'injected: no space left on the disk');
  }

  checkWorks(name: string): void {
    if (this.#fault.kind !== 'eio') return;
    throw new DiskError('disk-io', name, 'injected: input/output error');
  }

  #syncError(name: string): DiskError | null {
    const fails = this.#fault.kind === 'eio' || this.#draw(this.#rates.syncError) !== null;
    return fails ? new DiskError('disk-io', name, 'injected: the sync failed') : null;
  }

  /** Returns a random number below `rate`, or null. With a rate of 0 it uses no random number, so that the others stay the same. */
  #draw(rate: number): number | null {
    if (rate <= 0) return null;
    const drawn = this.#source.random();
    return drawn < rate ? drawn : null;
  }
}

class FaultyFile implements DiskFile {
  readonly name: string;
  readonly #disk: FaultyDisk;
  readonly #file: DiskFile;
  #pendingSyncs = 0;
  #closed = false;

  constructor(disk: FaultyDisk, inner: DiskFile) {
    this.name = inner.name;
    this.#disk = disk;
    this.#file = inner;
  }

  get #inner(): DiskFile {
    if (this.#closed) throw closedError(this.name);
    return this.#file;
  }

  size(): number {
    return this.#inner.size();
  }

  read(target: Uint8Array, position: number): number {
    return this.#inner.read(target, position);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#disk.write(this.#inner, bytes, position);
  }

  truncate(size: number): void {
    this.#disk.checkWorks(this.name);
    if (size > this.#inner.size()) this.#disk.checkSpace(this.name);
    this.#inner.truncate(size);
  }

  sync(done: SyncDone): void {
    const inner = this.#inner;
    this.#pendingSyncs++;
    this.#disk.sync(inner, error => {
      this.#pendingSyncs--;
      if (this.#closed && this.#pendingSyncs === 0) inner.close();
      done(error);
    });
  }

  syncNow(): void {
    this.#disk.syncNow(this.#inner);
  }

  /** Closes the file. The file below stays open until delayed syncs have finished. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    if (this.#pendingSyncs === 0) this.#file.close();
  }
}
