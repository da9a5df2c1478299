/**
 * Errors of the storage and reports of its recovery, each with a stable `code`.
 *
 * @module
 */
export type StorageErrorCode =
  /** The requested entry was compacted. A snapshot must be sent instead. */
  | 'log-compacted'
  /** The requested entry does not exist yet. */
  | 'log-unavailable'
  /** Durable bytes do not match their checksum. */
  | 'log-damaged'
  /** Segments or entries are missing. */
  | 'log-gap'
  /** The log ends before the place up to which it was synced. */
  | 'log-short'
  /** A snapshot that the log needs is missing. */
  | 'snapshot-missing'
  /** No usable snapshot matches its checksum. */
  | 'snapshot-damaged'
  /** The methods for writing or receiving a snapshot were called in the wrong order. */
  | 'snapshot-misuse'
  | 'meta-damaged'
  | 'meta-missing'
  | 'wrong-cluster'
  | 'wrong-node'
  /** The file has a newer or unknown format. */
  | 'format-unknown'
  /** A write or a sync failed earlier. The content of the disk is unknown, and nothing more is stored. */
  | 'storage-faulty'
  | 'storage-closed';

/** Location of the problem. Fields that do not apply are absent. */
export interface DamagePlace {
  readonly file?: string;
  /** Byte position in the file. */
  readonly offset?: number;
  /** Log index of the first entry that is affected. */
  readonly index?: number;
}

/** Thrown if data cannot be stored or read. The message contains file, offset and index if they are known. */
export class StorageError extends Error {
  override readonly name = 'StorageError';
  readonly code: StorageErrorCode;
  readonly place: DamagePlace;

  constructor(code: StorageErrorCode, message: string, place: DamagePlace = {}) {
    super(message + describePlace(place));
    this.code = code;
    this.place = place;
  }
}

export function describePlace(place: DamagePlace): string {
  const parts: string[] = [];
  if (place.file !== undefined) parts.push(`file ${place.file}`);
  if (place.offset !== undefined) parts.push(`offset ${place.offset}`);
  if (place.index !== undefined) parts.push(`index ${place.index}`);
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}

/** A problem that recovery found and repaired. No acknowledged data was lost. */
export interface RecoveryReport {
  readonly code:
    | 'meta-repaired'
    | 'end-unchecked'
    | 'torn-tail'
    | 'segment-discarded'
    | 'leftover-removed'
    | 'temporary-removed'
    | 'undelivered-rejected'
    | 'snapshot-ahead'
    | 'snapshot-damaged'
    | 'term-raised';
  readonly message: string;
  readonly place: DamagePlace;
}
