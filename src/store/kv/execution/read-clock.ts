/**
 * The time that TIME shows to the reads of one replica. It rises from read to read, and is no part of the state.
 *
 * @module
 */
import { toMicros } from '../numbers/microseconds.ts';

export class ReadClock {
  /** Whether the times of the next reads come from the leader. A node's own estimate may be ahead, so it must not raise the times of such reads. */
  isConfirmed = false;
  /** Log time in µs of the last reading with a time from the leader. */
  confirmedMicros = 0;
  /** The same for all readings. */
  #lastMicros = 0;
  #clockMs = 0;
  /** Null until the present read has asked for the time. */
  #shownMicros: number | null = null;

  /** @param clockMs log time that the caller knows for the next read */
  begin(clockMs: number): void {
    this.#clockMs = clockMs;
    this.#shownMicros = null;
  }

  /** Returns the log time of the present read in µs. @param logTimeMicros log time of the state */
  show(logTimeMicros: number): number {
    if (this.#shownMicros !== null) return this.#shownMicros;
    const before = this.isConfirmed ? this.confirmedMicros : this.#lastMicros;
    const micros = Math.max(toMicros(this.#clockMs), logTimeMicros, before + 1);
    if (this.isConfirmed) this.confirmedMicros = micros;
    this.#lastMicros = Math.max(this.#lastMicros, micros);
    this.#shownMicros = micros;
    return micros;
  }
}
