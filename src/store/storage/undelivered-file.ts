/**
 * The `undelivered` file. A node writes it when it stops with unresolved pops, and its next start returns their elements.
 *
 * The file has two lines: a JSON object, and the CRC-32 of that line in hexadecimal. The object names one start of one node, so an old copy or
 * the file of another node returns nothing.
 *
 * @module
 */
import { type Disk, readWholeFile } from './disk/disk.ts';
import type { StorageIdentity } from './model.ts';
import { sealedLine, unsealedLine } from './sealed-line.ts';
import type { RecoveryReport } from './storage-error.ts';

export const UNDELIVERED_FILE = 'undelivered';
const TEMPORARY = `${UNDELIVERED_FILE}.tmp`;
const REJECTED = `${UNDELIVERED_FILE}.rejected`;

/** The waits of one start of a node whose results have reached no client. */
export interface Undelivered {
  readonly epoch: number;
  readonly waits: readonly number[];
}

type Owner = Pick<StorageIdentity, 'clusterId' | 'raftId'>;

export class UndeliveredFile {
  /** What an earlier start has stored, or null. */
  readonly found: Undelivered | null;
  readonly #disk: Disk;
  readonly #owner: Owner;

  /** Renames and reports a file that is damaged, or that no earlier start of this node has written. Throws `DiskError`. */
  constructor(disk: Disk, { clusterId, raftId }: Owner, epoch: number, reports: RecoveryReport[]) {
    this.#disk = disk;
    this.#owner = { clusterId, raftId };
    this.found = null;
    if (!disk.list().includes(UNDELIVERED_FILE)) return;
    const line = unsealedLine(readWholeFile(disk, UNDELIVERED_FILE));
    const stored = line === null ? null : (JSON.parse(line) as Owner & Undelivered);
    if (stored?.clusterId === clusterId && stored.raftId === raftId && stored.epoch < epoch) {
      this.found = { epoch: stored.epoch, waits: stored.waits };
      return;
    }
    // The new name must be durable. Otherwise a later start could take the list for that of this start.
    disk.rename(UNDELIVERED_FILE, REJECTED);
    disk.syncDirectory();
    const problem =
      stored === null
        ? 'is damaged, so their elements may be lost'
        : 'is not from an earlier start of this node';
    const message = `the file "${UNDELIVERED_FILE}" with the pops of its last stop ${problem}. It is now "${REJECTED}"`;
    reports.push({ code: 'undelivered-rejected', message, place: { file: UNDELIVERED_FILE } });
  }

  /** Replaces the file durably. Throws `DiskError`. */
  write(undelivered: Undelivered): void {
    const file = this.#disk.create(TEMPORARY, 'log');
    try {
      file.write(sealedLine(JSON.stringify({ ...this.#owner, ...undelivered })), 0);
      file.syncNow();
    } finally {
      file.close();
    }
    this.#disk.rename(TEMPORARY, UNDELIVERED_FILE);
    this.#disk.syncDirectory();
  }

  /** Throws `DiskError`. */
  remove(): void {
    this.#disk.remove(UNDELIVERED_FILE);
    this.#disk.syncDirectory();
  }
}
