/**
 * The wall clock of one gateway, with microseconds that rise from reading to reading. etcd stores nothing of it.
 *
 * @module
 */
import { MICROS_PER_MS } from '../../kv/numbers/microseconds.ts';

/** If the wall clock is set back by more than this, the readings follow it. */
const STEP_MICROS = 100_000;

export class GatewayClock {
  /** Wall clock minus monotonic clock. The wall clock shows whole milliseconds, and the monotonic clock adds the fraction. */
  #offsetMicros = 0;
  #nextMicros = 0;

  /** Returns Unix time in ms with microseconds, and reserves a microsecond for each of `count` commands. */
  take(count: number): number {
    const monotonicMicros = Math.floor(performance.now() * MICROS_PER_MS);
    const wallMicros = Date.now() * MICROS_PER_MS;
    const fraction = Math.min(
      Math.max(monotonicMicros + this.#offsetMicros - wallMicros, 0),
      MICROS_PER_MS - 1,
    );
    const nowMicros = wallMicros + fraction;
    this.#offsetMicros = nowMicros - monotonicMicros;
    const micros =
      this.#nextMicros - nowMicros > STEP_MICROS ? nowMicros : Math.max(nowMicros, this.#nextMicros);
    this.#nextMicros = micros + count;
    return micros / MICROS_PER_MS;
  }
}
