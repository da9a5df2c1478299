/**
 * Creates snapshots of this node's state, one slice per turn while the node continues to work. Afterwards it compacts the log.
 *
 * A snapshot replaces the previous one only if its bytes match the hash of the state.
 *
 * @module
 */
import { KvError } from '../../kv/kv-error.ts';
import type { SnapshotCursor } from '../../kv/snapshot/snapshot-cursor.ts';
import { SnapshotCheck } from '../../kv/snapshot/snapshot-restorer.ts';
import type { StateMachine } from '../../kv/state-machine.ts';
import type { ConfState } from '../../raft/types/snapshot.ts';
import { DiskError } from '../../storage/disk/disk.ts';
import type { NodeStorage } from '../../storage/node-storage.ts';
import type { SnapshotFileWriter } from '../../storage/snapshot-file-writer.ts';
import type { StorageError } from '../../storage/storage-error.ts';
import { type ControlDone, controlFailed } from '../control.ts';

/** Limits of the log that stays behind a snapshot. */
export interface LogTail {
  readonly entries: number;
  readonly bytes: number;
}

export interface MakerParts {
  readonly storage: NodeStorage;
  readonly machine: StateMachine;
  readonly configuration: () => ConfState;
  readonly sliceBytes: number;
  readonly tail: (index: number) => LogTail;
  readonly wake: () => void;
  /** Called when the snapshot at `index` is durable and the log is compacted. */
  readonly made: (index: number, hash: string) => void;
  readonly failed: (error: Error) => void;
  /** Called if the bytes of the snapshot at `index` do not match the hash of the state. */
  readonly damaged: (index: number) => void;
}

type Committed = { readonly error: DiskError | StorageError | null };

export class SnapshotMaker {
  /**
   * The last entry of whose commit the node has learned in a durable term. A later snapshot could outlive its term in a power cut. The node
   * would then acknowledge its entries to a deposed leader that lacks them.
   */
  allowedIndex = 0;
  readonly #parts: MakerParts;
  #cursor: SnapshotCursor | null = null;
  #writer: SnapshotFileWriter | null = null;
  #committed: Committed | null = null;
  #check: SnapshotCheck | null = null;
  #hash = '';
  #waiting: ControlDone[] = [];

  constructor(parts: MakerParts) {
    this.#parts = parts;
  }

  /** Whether a snapshot is being created, from its first byte until it is durable or has failed. */
  get isBusy(): boolean {
    return this.#writer !== null;
  }

  /** Why no snapshot may begin now, or null. */
  get obstacle(): string | null {
    const { machine } = this.#parts;
    if (machine.isSnapshotting) return 'a backup is copying the state';
    return machine.lastApplied > this.allowedIndex ? 'the node has not stored its new term yet' : null;
  }

  /** Whether the next turn has work to do. */
  get hasWork(): boolean {
    const isWriting = this.#cursor !== null && this.#writer?.isBehind === false;
    return isWriting || this.#committed !== null;
  }

  request(done: ControlDone): void {
    this.#waiting.push(done);
    const { storage, machine } = this.#parts;
    if (this.isBusy) return;
    if (machine.lastApplied > (storage.snapshot()?.index ?? 0)) this.begin();
    else this.#answer(machine.lastApplied);
  }

  /** Starts a snapshot of the current state. Does nothing while another one is being created. */
  begin(): void {
    if (this.isBusy) return;
    const { storage, machine, configuration } = this.#parts;
    const { obstacle } = this;
    if (obstacle !== null) {
      for (const done of this.#waiting.splice(0)) done(controlFailed('refused', obstacle));
      return;
    }
    const { lastApplied: index, lastTerm: term } = machine;
    try {
      this.#writer = storage.snapshotWriter({ index, term, confState: configuration() });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      this.#fail(error);
      return;
    }
    this.#hash = machine.hash();
    this.#check = new SnapshotCheck();
    this.#cursor = machine.beginSnapshot();
  }

  /** Writes the next slice. */
  work(): void {
    this.#finishCommitted();
    const cursor = this.#cursor;
    const writer = this.#writer;
    if (cursor === null || writer === null) return;
    if (writer.isBehind) return;
    const chunk = cursor.next(this.#parts.sliceBytes);
    try {
      if (chunk !== null) {
        this.#check?.push(chunk);
        writer.write(chunk);
        if (writer.isBehind) writer.whenCaughtUp(this.#parts.wake);
        return;
      }
      this.#check?.finish();
    } catch (error) {
      if (error instanceof KvError) this.#parts.damaged(writer.snapshot.index);
      else if (!(error instanceof DiskError)) throw error;
      this.#fail(error);
      return;
    }
    this.#cursor = null;
    this.#check = null;
    this.#parts.storage.commitSnapshot(writer, error => {
      if (this.#writer !== writer) return;
      this.#committed = { error };
      this.#parts.wake();
    });
    this.#finishCommitted();
  }

  /** Discards an unfinished snapshot, because the state is about to be replaced. */
  abandon(): void {
    this.#cursor?.close();
    this.#cursor = null;
    this.#check = null;
    this.#committed = null;
    this.#writer?.abort();
    this.#writer = null;
  }

  /** Ends all waiting requests, because the node stops. */
  abandonRequests(): void {
    for (const done of this.#waiting.splice(0)) done(controlFailed('stopping', 'the node stops'));
  }

  /** Completes all waiting requests, because a received snapshot at `index` replaced the state. */
  replaced(index: number): void {
    this.#answer(index);
  }

  #finishCommitted(): void {
    const committed = this.#committed;
    const writer = this.#writer;
    if (committed === null || writer === null) return;
    this.#committed = null;
    if (committed.error !== null) {
      this.#fail(committed.error);
      return;
    }
    this.#writer = null;
    const { index } = writer.snapshot;
    const { entries, bytes } = this.#parts.tail(index);
    this.#parts.storage.compact(index, entries, bytes);
    this.#parts.made(index, this.#hash);
    this.#answer(index);
  }

  #fail(error: Error): void {
    this.abandon();
    for (const done of this.#waiting.splice(0)) done(controlFailed('refused', error.message));
    this.#parts.failed(error);
  }

  #answer(index: number): void {
    for (const done of this.#waiting.splice(0)) done({ ok: true, index });
  }
}
