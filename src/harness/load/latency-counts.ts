/**
 * A histogram of latencies with three significant digits, in memory that the threads of a load share.
 *
 * @module
 */

export interface Percentile {
  /** Rounded down. Infinite if the percentile falls on a failed call. */
  readonly ms: number;
  readonly calls: number;
  readonly failed: number;
}

const CELLS_PER_DECADE = 900;
/** The cells reach from 100 nanoseconds to 1,000 seconds. The cell after them counts the failed calls. */
const FAILED = 10 * CELLS_PER_DECADE;

function cellOf(ns: number): number {
  const digits = String(Math.max(100, Math.floor(ns)));
  return Math.min(FAILED - 1, (digits.length - 3) * CELLS_PER_DECADE + Number(digits.slice(0, 3)) - 100);
}

const msOf = (cell: number): number =>
  ((100 + (cell % CELLS_PER_DECADE)) * 10 ** Math.floor(cell / CELLS_PER_DECADE)) / 1e6;

export class LatencyCounts {
  readonly memory: SharedArrayBuffer;
  readonly #cells: Int32Array;

  constructor(memory = new SharedArrayBuffer((FAILED + 1) * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#cells = new Int32Array(memory);
  }

  /** @param ns null for a failed call */
  count(ns: number | null): void {
    Atomics.add(this.#cells, ns === null ? FAILED : cellOf(ns), 1);
  }

  snapshot(): Int32Array {
    return this.#cells.slice();
  }

  /** Returns the shortest time within which this share of the calls has ended. @param since a snapshot whose calls do not count */
  percentile(percent: number, since: Int32Array | null): Percentile {
    const counts = this.#cells.map((count, cell) => count - (since?.[cell] ?? 0));
    const calls = counts.reduce((sum, count) => sum + count, 0);
    let cell = 0;
    for (let passed = counts[0] ?? 0; 100 * passed < percent * calls; passed += counts[cell] ?? 0) cell++;
    return {
      ms: cell === FAILED ? Number.POSITIVE_INFINITY : msOf(cell),
      calls,
      failed: counts[FAILED] ?? 0,
    };
  }
}
