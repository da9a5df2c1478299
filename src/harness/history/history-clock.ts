/**
 * Converts the times of a history to numbers without losing nanoseconds. Nanoseconds since 1970 exceed the precision of a double, so they are counted
 * from the first time read.
 *
 * @module
 */

/** From this number on, `String` uses an exponent. */
const FIRST_WITH_EXPONENT = 1e21;

export class HistoryClock {
  #origin: bigint | null;

  /** @param origin time that becomes 0; null: the first time read */
  constructor(origin: bigint | null = null) {
    this.#origin = origin;
  }

  /**
   * Returns null if the text is not a time, or if it is too far from the origin to be exact.
   *
   * @param time a number, or its digits as text if a double cannot hold them
   */
  read(time: number | string): number | null {
    if (typeof time === 'string' && !/^\d+(\.\d+)?$/.test(time)) return null;
    const rounded = Number(time);
    if (!(rounded >= 0 && rounded < FIRST_WITH_EXPONENT)) return null;
    if (rounded <= Number.MAX_SAFE_INTEGER && (this.#origin === null || this.#origin === 0n)) {
      this.#origin = 0n;
      return rounded;
    }
    // The decimal digits count, because a time must be the same as a number and as text. The binary value of 1798850000001000000 is 64 less.
    // Fractions are dropped: no clock measures fractions of a nanosecond since 1970.
    const whole = BigInt(rounded < 1 ? 0 : String(time).replace(/\..*$/, ''));
    this.#origin ??= whole;
    const since = Number(whole - this.#origin);
    return Number.isSafeInteger(since) ? since : null;
  }
}
