/**
 * The `witness` file of a host: a line of JSON (`disk-witness.ts`) in two slots, as in `meta`.
 *
 * The first slot gets every write, mostly without a sync. The second gets only the synced writes, after the first is durable. So a torn write
 * leaves at least the last synced line. Version 0.7 reads and overwrites the start of the file, so both versions can use the same file.
 *
 * A missing, damaged or old file only means that the host knows less, so no error of it ends the host.
 *
 * @module
 */
import { type Disk, DiskError, readWholeFile } from '../../store/storage/disk/disk.ts';
import { sealedLine } from '../../store/storage/sealed-line.ts';
import {
  createSlots,
  decodeSlots,
  encodeSlot,
  overwriteSlots,
  PAGE_BYTES,
} from '../../store/storage/slots.ts';

export const WITNESS_FILE = 'witness';

export class WitnessFile {
  readonly #disk: Disk;
  /** 0 unless the second slot is known to be intact. The next write then replaces the whole file. */
  #slotBytes = 0;

  /** @param disk the data directory */
  constructor(disk: Disk) {
    this.#disk = disk;
  }

  /** Returns the newest intact line, or null. */
  read(): string | null {
    try {
      const bytes = readWholeFile(this.#disk, WITNESS_FILE);
      const slotBytes = wholePages(bytes.length / 2);
      const [first, second] = decodeSlots(bytes, slotBytes);
      this.#slotBytes = second === null ? 0 : slotBytes;
      return first ?? second;
    } catch (error) {
      if (error instanceof DiskError) return null;
      throw error;
    }
  }

  write(line: string, mustSync: boolean): void {
    const needed = wholePages(sealedLine(line).length);
    const hasRoom = needed <= this.#slotBytes;
    const slot = encodeSlot(line, Math.max(needed, this.#slotBytes));
    try {
      if (hasRoom) this.#overwrite(slot, mustSync);
      else createSlots(this.#disk, WITNESS_FILE, slot);
      this.#slotBytes = slot.length;
    } catch (error) {
      // The nodes report a disk that is full or broken.
      if (!(error instanceof DiskError)) throw error;
      this.#slotBytes = 0;
    }
  }

  #overwrite(slot: Uint8Array, mustSync: boolean): void {
    const file = this.#disk.open(WITNESS_FILE, 'log');
    try {
      if (mustSync) overwriteSlots(file, [0, 1], slot);
      else file.write(slot, 0);
    } finally {
      file.close();
    }
  }
}

const wholePages = (bytes: number): number => Math.ceil(bytes / PAGE_BYTES) * PAGE_BYTES;
