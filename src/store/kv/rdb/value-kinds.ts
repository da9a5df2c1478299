/** @module Numbers that identify the kind of value in Redis dumps (`rdb.h`). */

/** Format version that this store writes: that of Redis 7.0. */
export const RDB_VERSION = 10;
/** Format version for hashes with field TTLs: that of Redis 7.4. */
export const EXPIRING_RDB_VERSION = 12;
const REDIS_8_8 = 14;
const VALKEY_9 = 80;

export const isKnownVersion = (version: number): boolean => version <= REDIS_8_8 || version === VALKEY_9;

export const KIND = {
  string: 0,
  list: 1,
  set: 2,
  zsetTexts: 3,
  hash: 4,
  zset: 5,
  hashZipmap: 9,
  listZiplist: 10,
  setIntset: 11,
  zsetZiplist: 12,
  hashZiplist: 13,
  listZiplists: 14,
  stream5: 15,
  hashListpack: 16,
  zsetListpack: 17,
  listListpacks: 18,
  stream7: 19,
  setListpack: 20,
  stream72: 21,
  /** Hashes with field TTLs. */
  hashValkey9: 22,
  hashExpiring: 24,
  hashListpackExpiring: 25,
  stream86: 26,
  stream88: 27,
} as const;

const KNOWN_KINDS: ReadonlySet<number> = new Set(Object.values(KIND));

/** From the number of `hashValkey9` on, Redis and Valkey give the same numbers to different kinds. */
export const isKnownKind = (kind: number, isValkey: boolean): boolean =>
  KNOWN_KINDS.has(kind) && (isValkey ? kind <= KIND.hashValkey9 : kind !== KIND.hashValkey9);

export const isValkeyVersion = (version: number): boolean => version >= VALKEY_9;

/**
 * A library of functions. `text`: only its code. `named`: release candidates of Redis 7.0 wrote name, engine and description before code without a
 * first line.
 */
export const LIBRARY = { text: 245, named: 246 } as const;

/** A node of a list: a single item, or a listpack with several items. */
export const NODE = { item: 1, listpack: 2 } as const;

/** The records of an RDB file that are not keys. */
export const OPCODE = {
  slotInfo: 244,
  moduleData: 247,
  idle: 248,
  frequency: 249,
  field: 250,
  sizes: 251,
  deadlineMs: 252,
  deadlineSeconds: 253,
  database: 254,
  end: 255,
} as const;
