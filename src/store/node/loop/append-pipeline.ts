/**
 * Writes the core's storage work to the disk in order, and returns each piece of work once it is durable.
 *
 * A full disk is a state, not a failure. The work that found the disk full stays first in the queue, all later work waits behind it, and the
 * node retries until there is space. Any other error ends the node.
 *
 * @module
 */
import { levelOf } from '../../kv/batch/batch.ts';
import { FIRST_LEVEL } from '../../kv/level.ts';
import type { Entry } from '../../raft/types/entry.ts';
import type { HardState, StorageAppend } from '../../raft/types/message.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import { shrinkable } from '../../thresholds.ts';
import type { Snapshots, StoreDone, StoreError } from '../snapshots/snapshots.ts';

/**
 * With this many pieces of work in the queue, the node keeps only the newest piece without entries.
 *
 * For example, a leader probes a follower with a full disk after each heartbeat. Each probe adds a reply that waits for the disk, although
 * the follower has nothing new to store. Dropping such a reply equals a lost message.
 */
let LONG_QUEUE = 64;
/** With this many pieces of work in the queue, the node accepts no more entries, however small they are. */
let QUEUE_MAX = 8192;

shrinkable(size => {
  LONG_QUEUE = size(LONG_QUEUE, 4);
  QUEUE_MAX = size(QUEUE_MAX, 64);
});

/**
 * A follower's entries in memory may take this share of the free space, or `MIN_UNSTORED_BYTES`. A larger piece of work might never fit on
 * the disk, although a snapshot between two smaller pieces would make room for both.
 */
const SHARE_OF_FREE_SPACE = 1 / 4;
const MIN_UNSTORED_BYTES = 1024 * 1024;

interface AppendObserver {
  readonly nowMs: () => number;
  readonly freeBytes: () => number;
  /** Called when work became durable, or failed, outside `pump`. */
  readonly wake: () => void;
  /** Returns false if nothing depends on more work becoming durable. The driver may then notice it with the next event. */
  readonly isAwaited: () => boolean;
  /** Called with `true` when the disk is full, and with `false` when it has space again. */
  readonly full: (full: boolean) => void;
}

export class AppendPipeline {
  readonly #storage: NodeStorage;
  readonly #snapshots: Snapshots;
  readonly #observer: AppendObserver;
  readonly #bytesMax: number;
  /**
   * The newest work, if it has only a commit index, or has no entries and finds a long queue. No client should wait while such work is
   * written. The next work replaces it and takes over its hard state. Otherwise a heartbeat writes it, once the queue is short.
   */
  #deferred: StorageAppend | null = null;
  /** Term and vote of the last work in the queue. */
  #hard: HardState | null = null;
  /** Work that was not passed to the disk yet. */
  #waiting: StorageAppend[] = [];
  /** Work that was passed to the disk, oldest first. */
  #writing: StorageAppend[] = [];
  #durable: StorageAppend[] = [];
  #failure: StoreError | null = null;
  #isFull = false;
  /** Value that the observer received last. */
  #saidFull = false;
  #isPumping = false;
  #unstoredBytes = 0;
  /** Size of the entries that were admitted in this turn, and are not in the queue yet. */
  #admittedBytes = 0;
  #progressTick = 0;
  /** Time that the last entries or the last term have taken to become durable. */
  syncMs = 0;
  #writtenTerm = 0;
  #durableTerm: number;

  /** The disk counts as behind when more than `bytesMax` bytes are not durable. */
  constructor(storage: NodeStorage, snapshots: Snapshots, bytesMax: number, observer: AppendObserver) {
    this.#storage = storage;
    this.#snapshots = snapshots;
    this.#bytesMax = bytesMax;
    this.#observer = observer;
    this.#durableTerm = storage.recovery.hardState?.term ?? 0;
  }

  /** After any crash, the node starts in this term or a later one. */
  get durableTerm(): number {
    return this.#durableTerm;
  }

  /** The first error other than a full disk. */
  get failure(): StoreError | null {
    return this.#failure;
  }

  /** Whether the log or a received snapshot has found the disk full. A follower that needs a snapshot writes no entries meanwhile. */
  get isFull(): boolean {
    return this.#isFull || this.#snapshots.lacksSpace;
  }

  /** Size of the entries that are not durable yet, in bytes. */
  get unstoredBytes(): number {
    return this.#unstoredBytes;
  }

  /** Whether so much work waits for the disk that the node should accept no more. */
  get isBehind(): boolean {
    return this.#unstoredBytes > this.#bytesMax || this.#length >= QUEUE_MAX;
  }

  /** Follower: returns whether the node may accept these entries of its leader, and counts them if so. */
  admit(entries: readonly Entry[]): boolean {
    if (this.isBehind) return false;
    const bytes = this.#unstoredBytes + this.#admittedBytes;
    if (bytes >= MIN_UNSTORED_BYTES && bytes > SHARE_OF_FREE_SPACE * this.#observer.freeBytes()) return false;
    for (const { data } of entries) this.#admittedBytes += data.length;
    return true;
  }

  get #length(): number {
    return this.#waiting.length + this.#writing.length;
  }

  get isWriting(): boolean {
    return this.#writing.length > 0;
  }

  get hasDurable(): boolean {
    return this.#durable.length > 0;
  }

  /** Number of ticks during which work has been waiting without any of it becoming durable. */
  stalledTicks(nowTick: number): number {
    return nowTick - this.#progressTick;
  }

  /** Called once per heartbeat interval. */
  beat(nowTick: number): void {
    this.#retry();
    this.#writeDeferred();
    if (this.#length === 0) this.#progressTick = nowTick;
  }

  push(given: StorageAppend): void {
    const deferred = this.#deferred;
    const inherited = given.hardState === null ? (deferred?.hardState ?? null) : null;
    const work = inherited === null ? given : { ...given, hardState: inherited, term: inherited.term };
    if (this.#mayDefer(work)) {
      this.#deferred = work;
      return;
    }
    this.#deferred = null;
    this.#enqueue(work);
  }

  #mayDefer({ entries, hardState, snapshot, responses }: StorageAppend): boolean {
    if (entries.length > 0 || snapshot !== null) return false;
    if (this.#length >= LONG_QUEUE) return true;
    const isKnown = hardState?.term === this.#hard?.term && hardState?.vote === this.#hard?.vote;
    return isKnown && hardState !== null && responses.length === 0;
  }

  #writeDeferred(): void {
    if (this.#deferred === null || this.#length >= LONG_QUEUE) return;
    this.#enqueue(this.#deferred);
    this.#deferred = null;
    this.pump();
  }

  #enqueue(work: StorageAppend): void {
    for (const entry of work.entries) this.#unstoredBytes += entry.data.length;
    this.#waiting.push(work);
    if (work.hardState !== null) this.#hard = work.hardState;
  }

  /** Passes waiting work to the disk. This may block. */
  pump(): void {
    this.#admittedBytes = 0;
    this.#isPumping = true;
    while (this.#failure === null) {
      if (this.#isFull && !this.#snapshots.giveWay()) break;
      this.#isFull = false;
      const work = this.#waiting.shift();
      if (work === undefined) break;
      this.#write(work);
    }
    this.#isPumping = false;
    if (this.isFull === this.#saidFull) return;
    this.#saidFull = this.isFull;
    this.#observer.full(this.isFull);
  }

  /** Retries after the disk was full. */
  #retry(): void {
    if (!this.#isFull) return;
    this.#isFull = false;
    this.pump();
  }

  /** Returns the work that became durable since the last call, in order. */
  takeDurable(nowTick: number): readonly StorageAppend[] {
    const durable = this.#durable;
    if (durable.length > 0) {
      this.#durable = [];
      this.#progressTick = nowTick;
    }
    return durable;
  }

  #write(work: StorageAppend): void {
    this.#writing.push(work);
    const { snapshot, entries, hardState } = work;
    const needsSync = entries.length > 0 || work.term > this.#writtenTerm;
    this.#writtenTerm = Math.max(this.#writtenTerm, work.term);
    const startMs = this.#observer.nowMs();
    const done: StoreDone = error => {
      if (needsSync) this.syncMs = this.#observer.nowMs() - startMs;
      this.#done(work, error);
    };
    this.#storage.demandFormat(levelOfEntries(entries));
    if (snapshot === null) this.#storage.append(entries, hardState, done);
    else this.#snapshots.install(snapshot, entries, hardState, done);
  }

  #done(work: StorageAppend, error: StoreError | null): void {
    if (error === null) {
      this.#writing.shift();
      for (const entry of work.entries) this.#unstoredBytes -= entry.data.length;
      this.#durableTerm = Math.max(this.#durableTerm, work.term);
      this.#durable.push(work);
    } else if (error.code === 'disk-full' && this.#writing.at(-1) === work) {
      this.#writing.pop();
      this.#waiting.unshift(work);
      this.#isFull = true;
    } else {
      this.#failure ??= error;
    }
    if (this.#isPumping) return;
    if (error !== null || this.#observer.isAwaited()) this.#observer.wake();
  }
}

/** Returns the highest level of the entries. Membership changes are the same at every level. */
function levelOfEntries(entries: readonly Entry[]): number {
  let level = FIRST_LEVEL;
  for (const { type, data } of entries) if (type === 'normal') level = Math.max(level, levelOf(data));
  return level;
}
