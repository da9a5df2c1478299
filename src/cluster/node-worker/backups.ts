/**
 * Backups that clients download from a node. Each backup is a snapshot of the node's state, which stays open and is
 * sent in chunks. If the disk does not accept the snapshot, the node keeps it in memory. The node offers a backup only after an audit, because
 * the peers may know that its state is wrong.
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { levelOfSnapshot, PREAMBLE_BYTES } from '../../store/kv/snapshot/snapshot-format.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { ControlRequest, ControlResult } from '../../store/node/control.ts';
import { DIFFERS } from '../../store/node/phase.ts';
import { checksum } from '../../store/storage/checksum.ts';
import { DiskError } from '../../store/storage/disk/disk.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import type { SnapshotReader } from '../../store/storage/snapshot-reader.ts';
import { StorageError } from '../../store/storage/storage-error.ts';

export interface BackupOffer {
  readonly id: string;
  /** Level of the cluster. */
  readonly level: number;
  readonly clusterId: string;
  /** Index of the last log entry that the backup contains. */
  readonly index: number;
  readonly term: number;
  /** Number of voters in the cluster. */
  readonly nodes: number;
  readonly bytes: number;
  /** CRC-32 of all bytes. */
  readonly checksum: number;
  /** Present if the peers have not confirmed the state: the hashes were tied, or too few have arrived. */
  readonly doubt?: 'tie' | 'not-compared';
}

/** Backup operations for the gateway. Promises reject, and `read` throws, with a `BackupError`. */
export interface BackupSource {
  /**
   * Starts a backup that contains at least everything that this node has applied so far.
   * @param isConnected whether the client that asks is still connected
   */
  begin(isConnected: () => boolean): Promise<BackupOffer>;
  /** Returns up to `BACKUP_CHUNK_BYTES` bytes from `offset` on. Empty at the end of the backup. */
  read(id: string, offset: number): Uint8Array;
  end(id: string): void;
}

const BACKUP_CHUNK_BYTES = 256 * 1024;
/** Maximum number of simultaneous backups. Each backup keeps a file open. Further requests are rejected. */
const OPEN_MAX = 4;

/** Times without a read after which a backup is closed. Until then, its snapshot takes space on the disk, even if a newer one has replaced it. */
interface IdleLimits {
  /** While its client is connected, which may be waiting for a slow pipe. */
  readonly connectedMs: number;
  readonly disconnectedMs: number;
}

const IDLE_LIMITS: IdleLimits = { connectedMs: 3_600_000, disconnectedMs: 60_000 };
/** These limits apply if a new backup is requested while `OPEN_MAX` are open. */
const PRESSED_IDLE_LIMITS: IdleLimits = { connectedMs: 60_000, disconnectedMs: 3_000 };
/**
 * Maximum number of attempts to take a snapshot. A snapshot that started before the backup request may be too old, so
 * the next one is needed.
 */
const ATTEMPTS_MAX = 5;

/** Thrown if a backup request is rejected. */
class BackupError extends Error {
  override readonly name = 'BackupError';
  readonly code: 'too-many' | 'behind' | 'differs' | 'no-snapshot' | 'unknown-backup';
  constructor(code: BackupError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

interface OpenBackup {
  readonly reader: Pick<SnapshotReader, 'read' | 'close'>;
  readonly isConnected: () => boolean;
  usedAtMs: number;
}

export interface BackupParts {
  readonly storage: NodeStorage;
  readonly control: (request: ControlRequest) => Promise<ControlResult>;
  readonly machine: StateMachine;
  readonly clusterId: string;
  readonly voters: () => number;
  readonly differs: () => boolean;
  /** Index that this node must have applied, because the leader has answered its reads at that index. */
  readonly readIndex: () => number;
  /** Current time of a monotonic clock, in milliseconds. */
  readonly now: () => number;
}

export class Backups implements BackupSource {
  readonly #parts: BackupParts;
  readonly #open = new Map<string, OpenBackup>();
  /** Number of backups whose snapshot is being taken. They count towards the limit. */
  #beginning = 0;

  constructor(parts: BackupParts) {
    this.#parts = parts;
  }

  async begin(isConnected: () => boolean): Promise<BackupOffer> {
    this.#demandSoundData();
    if (this.#isFull) this.closeIdle(PRESSED_IDLE_LIMITS);
    if (this.#isFull) {
      throw new BackupError('too-many', `${OPEN_MAX} backups are being taken from this node already`);
    }
    const { lastApplied } = this.#parts.machine;
    if (lastApplied < this.#parts.readIndex()) {
      throw new BackupError(
        'behind',
        'this node lacks recent writes, because it could not write to its disk',
      );
    }
    // Both requests begin in the same turn, so the audit is at the index of the snapshot or just after it.
    const early = this.#parts.control({ kind: 'audit' });
    const offer = await this.#take(lastApplied, isConnected);
    let audit = await early;
    if (audit.ok && audit.index < offer.index) audit = await this.#parts.control({ kind: 'audit' });
    if (this.#parts.differs()) this.end(offer.id);
    this.#demandSoundData();
    return audit.ok ? offer : { ...offer, doubt: audit.code === 'refused' ? 'tie' : 'not-compared' };
  }

  async #take(indexMin: number, isConnected: () => boolean): Promise<BackupOffer> {
    this.#beginning++;
    try {
      await this.#makeSnapshot(indexMin);
      return this.#offer(isConnected);
    } catch (error) {
      if (!(error instanceof BackupError || error instanceof DiskError || error instanceof StorageError))
        throw error;
      this.#demandSoundData();
      return await this.#offerFromMemory(isConnected);
    } finally {
      this.#beginning--;
    }
  }

  read(id: string, offset: number): Uint8Array {
    const backup = this.#open.get(id);
    if (backup === undefined) {
      throw new BackupError('unknown-backup', `there is no backup ${id} here (any more)`);
    }
    this.#demandSoundData();
    backup.usedAtMs = this.#parts.now();
    return backup.reader.read(offset, BACKUP_CHUNK_BYTES);
  }

  end(id: string): void {
    this.#open.get(id)?.reader.close();
    this.#open.delete(id);
  }

  close(): void {
    for (const id of [...this.#open.keys()]) this.end(id);
  }

  /** Closes abandoned backups. Call this from time to time. */
  closeIdle({ connectedMs, disconnectedMs } = IDLE_LIMITS): void {
    for (const [id, { usedAtMs, isConnected }] of this.#open) {
      if (this.#parts.now() - usedAtMs > (isConnected() ? connectedMs : disconnectedMs)) this.end(id);
    }
  }

  #demandSoundData(): void {
    if (this.#parts.differs()) throw new BackupError('differs', DIFFERS);
  }

  get #isFull(): boolean {
    return this.#open.size + this.#beginning >= OPEN_MAX;
  }

  async #makeSnapshot(indexMin: number): Promise<void> {
    let reason = 'no snapshot could be made';
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      const result = await this.#parts.control({ kind: 'snapshot', keepsLog: true });
      if (result.ok && (this.#parts.storage.snapshot()?.index ?? 0) >= indexMin) return;
      if (!result.ok) reason = result.message;
    }
    throw new BackupError('no-snapshot', reason);
  }

  #offer(isConnected: () => boolean): BackupOffer {
    const reader = this.#parts.storage.openSnapshot();
    if (reader === null) throw new BackupError('no-snapshot', 'there is no snapshot');
    const id = randomUUID();
    this.#open.set(id, { reader, isConnected, usedAtMs: this.#parts.now() });
    const { index, term, confState } = reader.snapshot;
    return {
      id,
      level: levelOfSnapshot(reader.read(0, PREAMBLE_BYTES)),
      clusterId: reader.owner.clusterId,
      index,
      term,
      nodes: confState.voters.length,
      bytes: reader.dataBytes,
      checksum: reader.dataChecksum,
    };
  }

  /** Copies the state one chunk per turn, so that the node keeps working. */
  async #offerFromMemory(isConnected: () => boolean): Promise<BackupOffer> {
    const { machine, clusterId, voters, now } = this.#parts;
    const cursor = machine.beginSnapshot();
    const { level, lastApplied: index, lastTerm: term } = machine;
    /** Chunks by their offset. */
    const chunks = new Map<number, Uint8Array>();
    let bytes = 0;
    let sum = 0;
    try {
      for (
        let chunk = cursor.next(BACKUP_CHUNK_BYTES);
        chunk !== null;
        chunk = cursor.next(BACKUP_CHUNK_BYTES)
      ) {
        chunks.set(bytes, Buffer.from(chunk));
        bytes += chunk.length;
        sum = checksum(chunk, sum);
        await nextTurn();
      }
    } finally {
      cursor.close();
    }
    const read = (offset: number): Uint8Array => {
      for (const [start, chunk] of chunks)
        if (offset < start + chunk.length) return chunk.subarray(offset - start);
      return new Uint8Array();
    };
    const id = randomUUID();
    this.#open.set(id, { reader: { read, close: () => chunks.clear() }, isConnected, usedAtMs: now() });
    return { id, level, clusterId, index, term, nodes: voters(), bytes, checksum: sum };
  }
}
