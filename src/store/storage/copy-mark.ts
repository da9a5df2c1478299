/**
 * An empty file that exists while the node's state comes from another node's snapshot, and no audit has confirmed that state.
 *
 * @module
 */
import { type Disk, DiskError } from './disk/disk.ts';

export const COPY_MARK_FILE = 'unconfirmed';

export class CopyMark {
  readonly #disk: Disk;
  #isSet: boolean;

  constructor(disk: Disk) {
    this.#disk = disk;
    this.#isSet = disk.list().includes(COPY_MARK_FILE);
  }

  get isSet(): boolean {
    return this.#isSet;
  }

  /** Returns null if the mark is durable. */
  set(): DiskError | null {
    return errorOf(() => {
      if (!this.#disk.list().includes(COPY_MARK_FILE)) this.#disk.create(COPY_MARK_FILE, 'log').close();
      this.#isSet = true;
      this.#disk.syncDirectory();
    });
  }

  /** The file may survive an error of the disk. The first audit after the next start then removes it. */
  clear(): void {
    this.#isSet = false;
    errorOf(() => {
      this.#disk.remove(COPY_MARK_FILE);
      this.#disk.syncDirectory();
    });
  }
}

function errorOf(change: () => void): DiskError | null {
  try {
    change();
    return null;
  } catch (error) {
    if (error instanceof DiskError) return error;
    throw error;
  }
}
