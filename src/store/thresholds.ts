/**
 * The sizes from which the store takes another path to the same result. They are constant in a real cluster. The simulator shrinks them, so
 * that its small data reach the paths of large data. This file has the sizes that several files need; the others call `shrinkable`.
 *
 * @module
 */

/** Assigns `size(threshold, smallSize)` to each threshold of a file, always in the same order. */
type Resize = (size: (current: number, small: number) => number) => void;

const switches: ((isSmall: boolean) => void)[] = [];

/** Declares thresholds. Call this when their file loads. */
export function shrinkable(resize: Resize): void {
  const usual: number[] = [];
  resize(current => {
    usual.push(current);
    return current;
  });
  switches.push(isSmall => {
    let at = 0;
    resize((current, small) => (isSmall ? small : (usual[at++] ?? current)));
  });
}

/** Only for the simulator. It affects all nodes of the thread, so call it while none exists. */
export function setSmallThresholds(isSmall: boolean): void {
  for (const set of switches) set(isSmall);
}

/** Number of elements handled in one step, which takes at most two milliseconds. */
export let STEP_ELEMENTS = 1024;
/** Number of elements per step if each element is only read or moved. */
export let SEEN_IN_A_STEP = 8 * STEP_ELEMENTS;
/** Number of elements per step if each may change a shared part of a collection, which must be copied first. */
export let CHANGED_IN_A_STEP = STEP_ELEMENTS / 4;
/** Number of elements below which a command runs without pauses. */
export let LONG_ELEMENTS = 8 * STEP_ELEMENTS;
/** A transaction pauses when its commands have had this many words since the last pause. */
export let WORDS_AT_ONCE = 2048;
/** Time of one turn in steps of Lua, about 10 ms. Then the node handles its messages, such as heartbeats, before it continues the entry. */
export let PAUSE_STEPS = 1_000_000;
/** Maximum length of a string in the entry log of the key table. Longer strings are objects, because entries are copied when they move. */
export let INLINE_BYTES_MAX = 16 * 1024;
/** Length from which a string that was appended to becomes an object. In the entry log, each further append would copy it. */
export let APPENDED_BYTES_MAX = 2048;
/** Size at which a section of a snapshot's records ends. */
export let SECTION_BYTES = 128 * 1024;
/** A snapshot has collections in parts of about this size. */
export let PART_BYTES = 32 * 1024;
/** Length from which a snapshot does not encode a string at once. */
export let LONG_TEXT = 64 * 1024;
/** A frame is sent once its body exceeds this size. The body is thus at most this size plus one message. */
export let FRAME_BYTES_MAX = 1024 * 1024;
/** Size of the log's newest entries that stay in memory. */
export let CACHE_BYTES = 512 * 1024;
/** Number of the newest entries that stay in memory even above that size. */
export let CACHED_ENTRIES = 32;

shrinkable(size => {
  STEP_ELEMENTS = size(STEP_ELEMENTS, 2);
  SEEN_IN_A_STEP = size(SEEN_IN_A_STEP, 4);
  CHANGED_IN_A_STEP = size(CHANGED_IN_A_STEP, 2);
  LONG_ELEMENTS = size(LONG_ELEMENTS, 2);
  WORDS_AT_ONCE = size(WORDS_AT_ONCE, 4);
  PAUSE_STEPS = size(PAUSE_STEPS, 200);
  INLINE_BYTES_MAX = size(INLINE_BYTES_MAX, 24);
  APPENDED_BYTES_MAX = size(APPENDED_BYTES_MAX, 12);
  SECTION_BYTES = size(SECTION_BYTES, 64);
  PART_BYTES = size(PART_BYTES, 16);
  LONG_TEXT = size(LONG_TEXT, 32);
  FRAME_BYTES_MAX = size(FRAME_BYTES_MAX, 512);
  CACHE_BYTES = size(CACHE_BYTES, 2048);
  CACHED_ENTRIES = size(CACHED_ENTRIES, 2);
});
