/**
 * The `meta` file. It contains the owner of the directory, the epoch of its last start, the initial membership, and the newest log segment known to
 * be durable.
 *
 * The file has two slots of 4 KiB. Each slot is two lines of text (a JSON object, and the CRC-32 of that line in hexadecimal), padded with
 * spaces. Each start and each new segment overwrites the older slot in place. This needs no space on a full disk, and the other slot
 * survives a crash. `starts` is the *epoch* of a start and must never repeat. If one slot does not match its checksum, it may have contained
 * one start more than the other, so that number is skipped. A start with a random step (`epochs.ts`) overwrites both slots, one after the other.
 *
 * @module
 */

import { type Disk, readWholeFile } from './disk/disk.ts';
import type { SkippedRange } from './epochs.ts';
import type { ConfState, StorageIdentity } from './model.ts';
import { createSlots, decodeSlots, encodeSlot, overwriteSlots, PAGE_BYTES } from './slots.ts';
import { StorageError } from './storage-error.ts';

export const META_FILE = 'meta';
const META_VERSION = 1;

export interface Meta extends StorageIdentity {
  /** Epoch of the last start. Older versions continue from this field, so it keeps its name. */
  readonly starts: number;
  /** The latest ranges of numbers that the epochs have skipped, and the count of all skipped numbers. Absent if there are none. */
  readonly skipped?: { readonly ranges: readonly SkippedRange[]; readonly total: number };
  /** Members at the beginning of the log. Empty if they come with the log. */
  readonly initialMembers: ConfState;
  /** This log segment was durable, so it must exist. Absent in directories from versions that did not record it. */
  readonly segment?: number;
}

/** Number of times the directory was opened, starting with 1. */
export const startCountOf = ({ starts, skipped }: Pick<Meta, 'starts' | 'skipped'>): number =>
  starts - (skipped?.total ?? 0);

interface FoundMeta {
  readonly meta: Meta;
  readonly nextSlot: 0 | 1;
  readonly isSlotDamaged: boolean;
}

/** The meta file of an open directory. */
export class MetaFile {
  readonly #disk: Disk;
  #meta: Meta;
  /** The slot that the next update overwrites. */
  #nextSlot: 0 | 1;
  #isSlotDamaged: boolean;

  private constructor(disk: Disk, { meta, nextSlot, isSlotDamaged }: FoundMeta) {
    this.#disk = disk;
    this.#meta = meta;
    this.#nextSlot = nextSlot;
    this.#isSlotDamaged = isSlotDamaged;
  }

  /** Returns null if there is no meta file. Throws `meta-damaged`, `format-unknown`. */
  static read(disk: Disk): MetaFile | null {
    const found = findMeta(disk);
    return found === null ? null : new MetaFile(disk, found);
  }

  /** Creates the file durably, with two equal slots. */
  static create(disk: Disk, meta: Meta): MetaFile {
    createSlots(disk, META_FILE, encodeMeta(meta));
    return new MetaFile(disk, { meta, nextSlot: 0, isSlotDamaged: false });
  }

  /** If a slot is damaged, `starts` also counts the start that it may have contained. */
  get meta(): Meta {
    return this.#meta;
  }

  get isSlotDamaged(): boolean {
    return this.#isSlotDamaged;
  }

  /**
   * Overwrites the older slot durably. If a slot was damaged or the epoch skips numbers, overwrites both, so that their epochs differ by at
   * most one after a successful start. Throws `DiskError`; the previous data is then still there.
   */
  update(change: Partial<Pick<Meta, 'starts' | 'skipped' | 'segment'>>): void {
    const meta = { ...this.#meta, ...change };
    const first = this.#nextSlot;
    const other = first === 0 ? 1 : 0;
    const needsBoth = this.#isSlotDamaged || change.skipped !== undefined;
    const file = this.#disk.open(META_FILE, 'log');
    try {
      overwriteSlots(file, needsBoth ? [first, other] : [first], encodeMeta(meta));
    } finally {
      file.close();
    }
    this.#meta = meta;
    this.#nextSlot = other;
    this.#isSlotDamaged = false;
  }
}

function findMeta(disk: Disk): FoundMeta | null {
  if (!disk.list().includes(META_FILE)) return null;
  const [first = null, second = null] = decodeSlots(readWholeFile(disk, META_FILE), PAGE_BYTES).map(
    decodeMeta,
  );
  if (first !== null && second !== null) {
    const isFirstNewer = isNewer(first, second);
    return {
      meta: isFirstNewer ? first : second,
      nextSlot: isFirstNewer ? 1 : 0,
      isSlotDamaged: false,
    };
  }
  const whole = first ?? second;
  if (whole === null) {
    throw new StorageError('meta-damaged', 'the meta file does not match its checksums', {
      file: META_FILE,
    });
  }
  const meta = { ...whole, starts: whole.starts + 1 };
  return { meta, nextSlot: first === null ? 0 : 1, isSlotDamaged: true };
}

function isNewer(one: Meta, other: Meta): boolean {
  if (one.starts !== other.starts) return one.starts > other.starts;
  return (one.segment ?? 0) > (other.segment ?? 0);
}

const encodeMeta = (meta: Meta): Uint8Array =>
  encodeSlot(JSON.stringify({ version: META_VERSION, ...meta }), PAGE_BYTES);

function decodeMeta(line: string | null): Meta | null {
  if (line === null) return null;
  const { version, ...meta } = JSON.parse(line) as Meta & { readonly version: number };
  if (version === META_VERSION) return meta;
  const message = `meta format version ${version} is not known`;
  throw new StorageError('format-unknown', message, { file: META_FILE });
}
