/**
 * A memory disk whose syncs end when a script says so.
 *
 * @module
 */
import {
  DiskError,
  type DiskFile,
  type FileUse,
  ForwardingFile,
  type SyncDone,
} from '../../../../src/store/storage/disk/disk.ts';
import { type DiskFault, FaultyDisk } from '../../../../src/store/storage/disk/faulty-disk.ts';
import { type CrashPolicy, MemoryDisk } from '../../../../src/store/storage/disk/memory-disk.ts';

interface Files {
  readonly open: Set<DiskFile>;
  readonly heldUses: Set<FileUse>;
  readonly heldSyncs: ((fails: boolean) => void)[];
  syncCount: number;
}

class ScriptFile extends ForwardingFile {
  readonly #use: FileUse;
  readonly #files: Files;

  constructor(file: DiskFile, use: FileUse, files: Files) {
    super(file);
    this.#use = use;
    this.#files = files;
    if (use === 'bulk') files.open.add(this);
  }

  override sync(done: SyncDone): void {
    this.#files.syncCount += 1;
    const sync = this.#files.heldUses.has(this.#use) ? this.file.prepareSync?.() : undefined;
    if (sync === undefined) super.sync(done);
    else
      this.#files.heldSyncs.push(fails =>
        fails ? done(new DiskError('disk-io', this.name, 'the sync failed')) : sync(done),
      );
  }

  override close(): void {
    this.#files.open.delete(this);
    super.close();
  }
}

export class ScriptDisk extends MemoryDisk {
  /** The disk as the node sees it. */
  readonly faulty = new FaultyDisk(this, { random: () => 0.5, schedule: (_ms, action) => action() });
  readonly #files: Files = { open: new Set(), heldUses: new Set(), heldSyncs: [], syncCount: 0 };
  readonly #settle: () => void;

  constructor(settle: () => void) {
    super();
    this.#settle = settle;
  }

  get syncCount(): number {
    return this.#files.syncCount;
  }

  /** Whether a held sync has begun. */
  get isSyncing(): boolean {
    return this.#files.heldSyncs.length > 0;
  }

  get openSnapshotFiles(): number {
    return this.#files.open.size;
  }

  becomes(kind: Exclude<DiskFault['kind'], 'slow'>): void {
    this.faulty.setFault({ kind });
  }

  /** @param use `bulk` holds the syncs of snapshots */
  holdSyncs(use: FileUse = 'log'): void {
    this.#files.heldUses.add(use);
  }

  /** The syncs that have begun stay held. */
  holdNoMoreSyncs(): void {
    this.#files.heldUses.clear();
  }

  /** Ends the syncs that have begun. Later syncs are held again. */
  finishSyncs({ fails = false } = {}): void {
    for (const finish of this.#files.heldSyncs.splice(0)) finish(fails);
    this.#settle();
  }

  /** Ends the syncs that have begun, and holds no more. */
  releaseSyncs({ fails = false } = {}): void {
    this.#files.heldUses.clear();
    this.finishSyncs({ fails });
  }

  override create(name: string, use: FileUse): DiskFile {
    return new ScriptFile(super.create(name, use), use, this.#files);
  }

  override open(name: string, use: FileUse): DiskFile {
    return new ScriptFile(super.open(name, use), use, this.#files);
  }

  override crash(policy?: CrashPolicy): void {
    this.#files.open.clear();
    this.#files.heldUses.clear();
    this.#files.heldSyncs.length = 0;
    super.crash(policy);
  }
}
