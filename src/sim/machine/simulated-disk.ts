/**
 * The disk of a simulated node. Syncs take virtual time, a crash loses or tears unsynced writes, and bits can flip.
 *
 * @module
 */

import { type Disk, DiskError, readWholeFile } from '../../store/storage/disk/disk.ts';
import { FaultyDisk } from '../../store/storage/disk/faulty-disk.ts';
import { type CrashPolicy, MemoryDisk } from '../../store/storage/disk/memory-disk.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import type { SimulationCoverage } from '../coverage.ts';
import type { EventQueue } from '../event-queue.ts';
import type { Plan } from '../plan/plan.ts';
import { exponential, type Random } from '../random.ts';

/** Number of positions that are tried for a bit flip. */
const FLIP_TRIES = 8;
/** Small enough that every run begins new segments. */
export const SEGMENT_BYTES = 16 * 1024;

type OpenStorage = (disk: Disk) => NodeStorage;

export class SimulatedDisk {
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #coverage: SimulationCoverage;
  readonly #usualSyncMs: number;
  readonly #isPredictable: boolean;
  #memory = new MemoryDisk();
  #faulty: FaultyDisk;
  #syncMs: number;
  #lastSyncMs = 0;
  /** The ends of the syncs that hang. */
  readonly #hanging: (() => void)[] = [];
  /** Changes with every power failure. Syncs from an earlier generation are ignored. */
  #generation = 0;
  #storage: NodeStorage | null = null;
  #durableCommit = 0;

  constructor(
    queue: EventQueue,
    random: Random,
    coverage: SimulationCoverage,
    { syncMs, predictableDisks }: Plan,
  ) {
    this.#isPredictable = predictableDisks === true;
    this.#queue = queue;
    this.#random = random;
    this.#coverage = coverage;
    this.#usualSyncMs = syncMs;
    this.#syncMs = syncMs;
    this.#faulty = this.#attach();
  }

  #attach(): FaultyDisk {
    const disk = new FaultyDisk(this.#memory, {
      random: () => this.#random.unit(),
      schedule: (_, action) => this.#scheduleSync(action),
    });
    disk.setFault(SLOW);
    return disk;
  }

  /** Schedules the end of a sync. Syncs take a random time and finish in the order in which they began, as on a single device. */
  #scheduleSync(action: () => void): void {
    if (this.#syncMs === Number.POSITIVE_INFINITY) {
      this.#hanging.push(action);
      return;
    }
    const generation = this.#generation;
    const doneMs =
      this.#queue.nowMs + (this.#isPredictable ? this.#syncMs : exponential(this.#random, this.#syncMs));
    this.#lastSyncMs = Math.max(this.#lastSyncMs, doneMs);
    this.#queue.at(this.#lastSyncMs, () => {
      if (generation === this.#generation) action();
    });
  }

  get files(): Disk {
    return this.#faulty;
  }

  get allocatedBytes(): number {
    return this.#memory.allocatedBytes;
  }

  /** Time until the syncs that have begun are done. */
  get blockedMs(): number {
    return Math.max(0, this.#lastSyncMs - this.#queue.nowMs);
  }

  /** Index up to which the node certainly knows after a restart that its log is committed. */
  get durableIndex(): number {
    return Math.max(this.#durableCommit, this.#storage?.snapshot()?.index ?? 0);
  }

  /** Tracks the durable commit index. A commit index is not synced by itself, and becomes durable with the next entries. */
  watch(storage: NodeStorage): void {
    let written = storage.recovery.hardState?.commit ?? 0;
    this.#storage = storage;
    this.#durableCommit = written;
    storage.append = (entries, hardState, done) => {
      if (hardState !== null) written = hardState.commit;
      const commit = written;
      // A mutant may replace the method while the node runs.
      NodeStorage.prototype.append.call(storage, entries, hardState, error => {
        if (error === null && entries.length > 0) this.#durableCommit = commit;
        done(error);
      });
    };
  }

  /** Each unsynced sector, file name and file size is lost or kept at random. */
  powerOff(): void {
    this.#generation += 1;
    this.#lastSyncMs = 0;
    this.#hanging.length = 0;
    const keep = this.#isPredictable ? 0 : this.#random.unit();
    const policy: CrashPolicy = {
      keeps: what => {
        const kept = this.#random.chance(keep);
        if (what === 'sector') this.#coverage.add(kept ? 'unsynced-write-kept' : 'unsynced-write-lost');
        return kept;
      },
    };
    this.#memory.crash(policy);
  }

  wipe(): void {
    this.#storage = null;
    this.#durableCommit = 0;
    this.#memory = new MemoryDisk();
    this.#faulty = this.#attach();
  }

  /** Null restores the usual sync time. With an infinite time, syncs hang until the next call. */
  setSyncMs(syncMs: number | null): void {
    this.#syncMs = syncMs ?? this.#usualSyncMs;
    for (const action of this.#hanging.splice(0)) this.#scheduleSync(action);
  }

  /** Flips one bit in one file. Returns false if no suitable bit was found. */
  flipBit(open: OpenStorage): boolean {
    const before = this.#promises(open);
    for (let tries = 0; tries < FLIP_TRIES; tries += 1) if (this.#flipOne(open, before)) return true;
    return false;
  }

  /**
   * Flips a random bit, but reverts the flip if it looks like an incomplete write at the end of the log. No log can distinguish the two, so a node
   * may forget data because of it, and the protocol does not tolerate this.
   */
  #flipOne(open: OpenStorage, before: string): boolean {
    const files = this.#memory.list();
    const name = files[this.#random.below(files.length)];
    if (name === undefined) return false;
    const size = this.#memory.open(name, 'log').size();
    if (size === 0) return false;
    const position = this.#random.below(size);
    const bit = this.#random.below(8);
    this.#faulty.flipBit(name, position, bit);
    const after = this.#promises(open);
    if (after === 'refused' || after === before) return true;
    this.#faulty.flipBit(name, position, bit);
    return false;
  }

  /** Returns what the node would remember after a restart now. Uses a copy of the files. */
  #promises(open: OpenStorage): string {
    try {
      const storage = open(copyOf(this.#memory));
      const { hardState, snapshot } = storage.recovery;
      return `${hardState?.term} ${hardState?.vote} ${snapshot?.index} ${storage.lastIndex()}`;
    } catch (error) {
      if (error instanceof StorageError || error instanceof DiskError) return 'refused';
      throw error;
    }
  }
}

/** The normal state of the disk: every sync takes virtual time. */
const SLOW = { kind: 'slow', ms: 1 } as const;

function copyOf(disk: MemoryDisk): MemoryDisk {
  const copy = new MemoryDisk();
  for (const name of disk.list()) {
    const file = copy.create(name, 'log');
    file.write(readWholeFile(disk, name), 0);
    file.syncNow();
  }
  copy.syncDirectory();
  return copy;
}
