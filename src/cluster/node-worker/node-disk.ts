/**
 * The disk of a node: real files or shared memory, with measured syncs and the faults that `disk NODE …` sets.
 *
 * @module
 */

import type { Random } from '../../base/random.ts';
import type { EventDetail } from '../../contract/status/event-detail.ts';
import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import {
  type Disk,
  DiskError,
  type DiskFile,
  type FileUse,
  ForwardingFile,
  type SyncDone,
} from '../../store/storage/disk/disk.ts';
import { FaultyDisk } from '../../store/storage/disk/faulty-disk.ts';
import type { SyncMode } from '../../store/storage/disk/real-disk.ts';
import { NodeStorage } from '../../store/storage/node-storage.ts';
import { describePlace, StorageError } from '../../store/storage/storage-error.ts';
import type { DiskFault } from '../common/actions/action.ts';
import { type ClusterTime, MACHINE_TIME } from '../common/time/cluster-time.ts';
import type { NodeSpec } from '../control/node-protocol.ts';
import type { HistoryFigures } from '../data/history-disk.ts';
import { NodeActivity } from '../router/node-activity.ts';
import { SyncTimes } from './sync-times.ts';
import type { WatchedDisk } from './watched-disk.ts';

/** Minimum time between two checks that the files still exist. */
const LOOK_INTERVAL_MS = 250;
/** Minimum time between two checks of the history's age and size. */
const TRIM_INTERVAL_MS = 10_000;

export interface NodeDisk {
  readonly disk: Disk;
  readonly syncs: SyncTimes;
  setFault(fault: DiskFault): void;
  /** Whether the node's files were deleted, moved, replaced or truncated. The disk then rejects writes like a full one, until the files are back. */
  readonly lacksFiles: boolean;
  /** Null unless the disk is a real one. */
  readonly history: HistoryFigures | null;
  /** Updates `lacksFiles`, and trims the history, if a check is due. */
  look(): void;
  /** Sets how real files are synced, starting with the next sync. */
  setSyncMode(mode: SyncMode): void;
  /** Ends all disk access, because the node has ended. */
  end(): void;
}

const isWatched = (disk: Disk): disk is WatchedDisk => 'lacksFiles' in disk;

/** @param activity shows other threads that the node waits for its log */
export function openNodeDisk(
  bare: Disk,
  random: Random,
  time: Pick<ClusterTime, 'later' | 'runningMs'> = MACHINE_TIME,
  activity = new NodeActivity(),
): NodeDisk {
  const killable = new KillableDisk(bare);
  const faulty = new FaultyDisk(killable, {
    random: () => random.unit(),
    schedule: (delayMs, action) => void time.later(action, delayMs),
  });
  const syncs = new SyncTimes();
  let given: DiskFault | null = null;
  let lacksFiles = false;
  let lookedAtMs = Number.NEGATIVE_INFINITY;
  let trimmedAtMs = Number.NEGATIVE_INFINITY;
  const applyFault = (): void => {
    const fault = lacksFiles ? ({ kind: 'full' } as const) : (given ?? { kind: 'ok' });
    faulty.setFault(fault.kind === 'slow' ? { kind: 'slow', ms: fault.delayMs } : fault);
  };
  return {
    get lacksFiles() {
      return lacksFiles;
    },
    get history() {
      return isWatched(bare) ? bare.history : null;
    },
    look: () => {
      if (!isWatched(bare) || time.runningMs() - lookedAtMs < LOOK_INTERVAL_MS) return;
      lookedAtMs = time.runningMs();
      if (lookedAtMs - trimmedAtMs >= TRIM_INTERVAL_MS) {
        trimmedAtMs = lookedAtMs;
        bare.trimHistory();
      }
      if (bare.lacksFiles() === lacksFiles) return;
      lacksFiles = !lacksFiles;
      applyFault();
    },
    disk: new MeasuredDisk(faulty, { syncs, activity, now: time.runningMs }),
    syncs,
    setSyncMode: mode => {
      if (isWatched(bare)) bare.syncMode = mode;
    },
    end: () => killable.end(),
    setFault: fault => {
      given = fault;
      applyFault();
    },
  };
}

interface Meters {
  readonly syncs: SyncTimes;
  readonly activity: NodeActivity;
  /** Milliseconds of a clock that never goes back. It may stand still while the thread works. */
  readonly now: () => number;
}

/** A disk wrapper that measures the duration of syncs, and counts the calls in progress. */
class MeasuredDisk implements Disk {
  readonly #disk: Disk;
  readonly #meters: Meters;

  constructor(disk: Disk, meters: Meters) {
    this.#disk = disk;
    this.#meters = meters;
  }

  list(): readonly string[] {
    return this.#disk.list();
  }

  create(name: string, use: FileUse): DiskFile {
    return this.#measure(this.#disk.create(name, use), use);
  }

  open(name: string, use: FileUse): DiskFile {
    return this.#measure(this.#disk.open(name, use), use);
  }

  rename(from: string, to: string): void {
    this.#disk.rename(from, to);
  }

  remove(name: string, isHistory?: boolean): void {
    this.#disk.remove(name, isHistory);
  }

  syncDirectory(): void {
    this.#disk.syncDirectory();
  }

  /** Measures only log files, because no client waits for the sync of a bulk file. */
  #measure(file: DiskFile, use: FileUse): DiskFile {
    return use === 'log' ? new MeasuredFile(file, this.#meters) : file;
  }
}

class MeasuredFile extends ForwardingFile {
  readonly #meters: Meters;

  constructor(file: DiskFile, meters: Meters) {
    super(file);
    this.#meters = meters;
  }

  override write(bytes: Uint8Array, position: number): void {
    const { activity } = this.#meters;
    activity.diskCallBegins();
    try {
      this.file.write(bytes, position);
    } finally {
      activity.diskCallEnds('write');
    }
  }

  override sync(done: SyncDone): void {
    const { syncs, activity, now } = this.#meters;
    const startedAtMs = now();
    activity.diskCallBegins();
    this.file.sync(error => {
      activity.diskCallEnds('sync');
      syncs.record(now() - startedAtMs);
      done(error);
    });
    activity.diskCallReturns();
  }

  /** Blocks the thread, so it needs a clock that goes on. */
  override syncNow(): void {
    const { syncs, activity } = this.#meters;
    const startedAtMs = performance.now();
    activity.diskCallBegins();
    try {
      this.file.syncNow();
    } finally {
      activity.diskCallEnds('sync');
    }
    syncs.record(performance.now() - startedAtMs);
  }
}

/**
 * A disk wrapper for a node that can end before its thread does. After `end`, nothing is written, no sync completes and no file stays open,
 * as if the operating system had killed a process.
 */
class KillableDisk implements Disk {
  readonly #disk: Disk;
  readonly #open = new Set<KillableFile>();
  #hasEnded = false;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Ends all access. Data that was written before stays, anything else is lost. */
  end(): void {
    this.#hasEnded = true;
    for (const file of [...this.#open]) file.close();
  }

  list(): readonly string[] {
    return this.#disk.list();
  }

  create(name: string, use: FileUse): DiskFile {
    this.#check(name);
    return this.#hold(this.#disk.create(name, use));
  }

  open(name: string, use: FileUse): DiskFile {
    this.#check(name);
    return this.#hold(this.#disk.open(name, use));
  }

  rename(from: string, to: string): void {
    this.#check(from);
    this.#disk.rename(from, to);
  }

  remove(name: string, isHistory?: boolean): void {
    this.#check(name);
    this.#disk.remove(name, isHistory);
  }

  syncDirectory(): void {
    this.#check('.');
    this.#disk.syncDirectory();
  }

  #check(name: string): void {
    if (this.#hasEnded) throw new DiskError('disk-io', name, 'the node has ended');
  }

  #hold(file: DiskFile): DiskFile {
    const held = new KillableFile(file, this, () => this.#open.delete(held));
    this.#open.add(held);
    return held;
  }
}

class KillableFile extends ForwardingFile {
  readonly #disk: KillableDisk;
  readonly #onClose: () => void;

  constructor(file: DiskFile, disk: KillableDisk, onClose: () => void) {
    super(file);
    this.#disk = disk;
    this.#onClose = onClose;
  }

  override write(bytes: Uint8Array, position: number): void {
    if (!this.#disk.hasEnded) super.write(bytes, position);
  }

  override truncate(size: number): void {
    if (!this.#disk.hasEnded) super.truncate(size);
  }

  override sync(done: SyncDone): void {
    if (this.#disk.hasEnded) return;
    super.sync(error => {
      if (!this.#disk.hasEnded) done(error);
    });
  }

  override syncNow(): void {
    if (!this.#disk.hasEnded) super.syncNow();
  }

  override close(): void {
    this.#onClose();
    super.close();
  }
}

/**
 * Size of a log segment in memory. Unused space at the end of a segment costs no memory, and smaller segments can be
 * freed earlier.
 */
export const MEMORY_SEGMENT_BYTES = 4 * 1024 * 1024;

/**
 * Opens the log, the hard state and the snapshots of a node.
 *
 * @param report receives what the recovery found and repaired
 * @throws any problem that storage finds
 */
export function openNodeStorage(
  disk: Disk,
  spec: NodeSpec,
  report: (detail: EventDetail) => void,
  memorySegmentBytes = MEMORY_SEGMENT_BYTES,
  chance?: number,
): NodeStorage {
  const { node, incarnation, clusterId, founders, level } = spec;
  if (spec.disk.isUsed === true && disk.list().length === 0) {
    const message = 'the files of this node are gone, so it cannot run as the same member';
    throw new StorageError('meta-missing', message);
  }
  const storage = NodeStorage.open(disk, {
    ...(spec.disk.kind === 'memory' && { segmentBytes: memorySegmentBytes }),
    ...(chance !== undefined && { chance }),
    clusterId,
    format: level,
    node,
    incarnation,
    raftId: raftIdOf(nodeIndex(node), incarnation),
    initialMembers: {
      voters: founders,
      outgoing: [],
      learners: [],
      learnersNext: [],
      autoLeave: false,
    },
  });
  for (const { code, message, place } of storage.recovery.reports) {
    if (code === 'undelivered-rejected') report({ code: 'pops-rejected', message });
    else
      report({
        code: 'recovery',
        message: message.includes(place.file ?? '') ? message : message + describePlace(place),
      });
  }
  return storage;
}
