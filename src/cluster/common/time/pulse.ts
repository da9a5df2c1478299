/**
 * Tells a frozen process from an idle one. One thread notes the time at a short interval, in memory that the other threads read. So an idle
 * node needs no timer of its own, and a node that a fault has paused does not count as frozen.
 *
 * @module
 */

/** A thread counts as frozen if it has not run for this time. It equals the shortest election timeout of the default config. */
export const FREEZE_MS = 300;
const BEAT_MS = 100;
/** A thread that wakes later than this after a freeze had nothing to read. */
const WAKING_MS = 1000;

/** Times on the wall clock, which also runs while the machine is suspended. */
const BEAT_AT = 0;
const THAWED_AT = 1;

let own: SharedArrayBuffer | null = null;

/** Returns the pulse of this thread. The first call starts it. */
export function threadPulse(): SharedArrayBuffer {
  if (own !== null) return own;
  own = new SharedArrayBuffer(2 * BigInt64Array.BYTES_PER_ELEMENT);
  const times = new BigInt64Array(own);
  Atomics.store(times, BEAT_AT, BigInt(Date.now()));
  setInterval(() => {
    const nowMs = BigInt(Date.now());
    if (nowMs - Atomics.load(times, BEAT_AT) >= FREEZE_MS) Atomics.store(times, THAWED_AT, nowMs);
    Atomics.store(times, BEAT_AT, nowMs);
  }, BEAT_MS).unref();
  return own;
}

/** Returns whether a freeze has just ended, and after `sinceMs`. The thread of the pulse may not have woken yet. */
export function hasJustThawed(pulse: SharedArrayBuffer, sinceMs: number, nowMs: number): boolean {
  const times = new BigInt64Array(pulse);
  if (nowMs - Number(Atomics.load(times, BEAT_AT)) >= FREEZE_MS) return true;
  return Number(Atomics.load(times, THAWED_AT)) > Math.max(sinceMs, nowMs - WAKING_MS);
}
