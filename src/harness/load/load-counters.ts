/**
 * Memory shared by the threads of a load and their owner: counters, and whether to stop.
 *
 * @module
 */

import type { Evidence } from './history-verdict.ts';

export interface LoadCounts {
  readonly ok: number;
  readonly failed: number;
  readonly unknown: number;
}

const STOP = 0;
const CELL = { ok: 1, failed: 2, unknown: 3 } as const;
const STARTED_CLIENTS = 4;
const WRITES = 5;
const ACKNOWLEDGED_WRITES = 6;
const ABANDONED = 7;
const CELLS = 8;

export class LoadCounters {
  readonly memory: SharedArrayBuffer;
  readonly #cells: Int32Array;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(CELLS * Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#cells = new Int32Array(memory);
  }

  count(outcome: keyof LoadCounts): void {
    Atomics.add(this.#cells, CELL[outcome], 1);
  }

  /** Call this in addition to `count`. */
  countWrite(isAcknowledged: boolean): void {
    Atomics.add(this.#cells, WRITES, 1);
    if (isAcknowledged) Atomics.add(this.#cells, ACKNOWLEDGED_WRITES, 1);
  }

  evidence(): Evidence {
    const { ok, failed, unknown } = this.read();
    return {
      calls: ok + failed + unknown,
      acknowledged: ok,
      writes: Atomics.load(this.#cells, WRITES),
      acknowledgedWrites: Atomics.load(this.#cells, ACKNOWLEDGED_WRITES),
    };
  }

  countStartedClient(): void {
    Atomics.add(this.#cells, STARTED_CLIENTS, 1);
  }

  get startedClients(): number {
    return Atomics.load(this.#cells, STARTED_CLIENTS);
  }

  get stopped(): boolean {
    return Atomics.load(this.#cells, STOP) === 1;
  }

  stop(): void {
    Atomics.store(this.#cells, STOP, 1);
  }

  /** Whether the clients must also give up their open calls. */
  get abandoned(): boolean {
    return Atomics.load(this.#cells, ABANDONED) === 1;
  }

  abandon(): void {
    Atomics.store(this.#cells, ABANDONED, 1);
  }

  resume(): void {
    Atomics.store(this.#cells, STOP, 0);
  }

  read(): LoadCounts {
    return {
      ok: Atomics.load(this.#cells, CELL.ok),
      failed: Atomics.load(this.#cells, CELL.failed),
      unknown: Atomics.load(this.#cells, CELL.unknown),
    };
  }
}
