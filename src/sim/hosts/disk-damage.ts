/**
 * The kinds of files in the data directory of a host, and the kinds of damage to them.
 *
 * @module
 */

/** The content of each file, by its path in the data directory. */
export type DiskImage = ReadonlyMap<string, Uint8Array>;

const SEGMENT = /^node-\d+\/wal-/;
const matching = (pattern: RegExp) => (paths: readonly string[]) => paths.filter(path => pattern.test(path));

/** Each function selects from sorted paths. */
const FILES = {
  meta: matching(/^node-\d+\/meta$/),
  synced: matching(/^node-\d+\/synced$/),
  'newest segment': (paths: readonly string[]) => matching(SEGMENT)(paths).slice(-1),
  'older segment': (paths: readonly string[]) => matching(SEGMENT)(paths).slice(-2, -1),
  snapshot: matching(/^node-\d+\/.*\.snap$/),
  undelivered: matching(/^node-\d+\/undelivered$/),
  'state-hashes': matching(/^node-\d+\/state-hashes$/),
  witness: matching(/^witness$/),
  'cluster.json': matching(/^cluster\.json$/),
  'node directory': matching(/^node-\d+\//),
  'whole disk': (paths: readonly string[]) => paths,
} as const;

export type FileKind = keyof typeof FILES;
export const FILE_KINDS = Object.keys(FILES) as readonly FileKind[];

export const DAMAGES = ['missing', 'emptied', 'cut', 'zeroed end', 'flipped bit', 'older copy'] as const;
export type Damage = (typeof DAMAGES)[number];

export const filesOf = (image: DiskImage, kind: FileKind): readonly string[] =>
  FILES[kind]([...image.keys()].sort());

interface Harm {
  readonly file: FileKind;
  readonly damage: Damage;
  /** The source of an older copy. */
  readonly older: DiskImage;
  /** Where the damage begins in the used part of a file: at least 0, and below 1. */
  readonly share: number;
}

export function damaged(image: DiskImage, { file, damage, older, share }: Harm): DiskImage {
  const result = new Map(image);
  const paths = filesOf(image, file);
  for (const [path, bytes] of image) {
    if (!paths.includes(path)) continue;
    if (damage === 'missing' || damage === 'older copy') result.delete(path);
    else result.set(path, damagedBytes(bytes, damage, share));
  }
  const returning = damage === 'older copy' ? filesOf(older, file) : [];
  for (const [path, bytes] of older) if (returning.includes(path)) result.set(path, bytes);
  return result;
}

function damagedBytes(
  bytes: Uint8Array,
  damage: Exclude<Damage, 'missing' | 'older copy'>,
  share: number,
): Uint8Array {
  const copy = Uint8Array.from(bytes);
  // Zeros and spaces are mostly padding.
  const isUsed = (byte: number): boolean => byte !== 0 && byte !== 0x20;
  // No record begins at an odd offset. A log that ends between two records cannot be detected if all other files are damaged too.
  const isPlace = (byte: number, at: number): boolean => isUsed(byte) && at % 2 === 1;
  let left = Math.floor(share * copy.reduce((count, byte, at) => count + Number(isPlace(byte, at)), 0));
  const at = copy.findIndex((byte, offset) => isPlace(byte, offset) && left-- === 0);
  switch (damage) {
    case 'emptied':
      return new Uint8Array(0);
    case 'cut':
      return copy.subarray(0, at);
    case 'zeroed end':
      return copy.fill(0, at);
    case 'flipped bit':
      return copy.fill((copy[at] ?? 0) ^ 4, at, at + 1);
  }
}
