/**
 * Size limits from which OBJECT ENCODING reports another encoding. They are the default settings of Redis 7.0.
 *
 * @module
 */

/** Maximum number of fields of a hash, or members of a sorted set, in a listpack. */
export const LISTPACK_ELEMENTS = 128;
/** Maximum length in bytes of a field, value or member in a listpack. */
export const LISTPACK_TEXT = 64;
/** Maximum number of members of an intset. */
export const INTSET_ELEMENTS = 512;
/** Maximum size of a list in one listpack. */
export const LISTPACK_LIST_BYTES = 8192;
