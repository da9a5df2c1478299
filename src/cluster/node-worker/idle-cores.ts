/**
 * Implements the setting `idle_cores`: when the machine's CPU cores are kept awake.
 *
 * @module
 */
import { cpus } from 'node:os';
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { AwakeCores, canKeepAwake } from './awake-cores.ts';

/**
 * Maximum number of cores for `auto`. On larger machines, keeping every idle core awake would cost too much power, even
 * for a few clients.
 */
const MAX_CORES = 4;

export class IdleCores {
  readonly #awake: AwakeCores;
  /** Null: a single call is enough to keep the cores awake. */
  readonly #rate: CallRate | null;

  private constructor(awake: AwakeCores, rate: CallRate | null) {
    this.#awake = awake;
    this.#rate = rate;
  }

  /** @param onFailure see `AwakeCores` @returns null if the cores may always sleep */
  static open(setting: ClusterConfig['idleCores'], onFailure: (why: string) => void): IdleCores | null {
    switch (setting) {
      case 'sleep':
        return null;
      case 'awake':
        return new IdleCores(new AwakeCores(onFailure), null);
      case 'auto':
        if (cpus().length > MAX_CORES || !canKeepAwake()) return null;
        return new IdleCores(new AwakeCores(onFailure), new CallRate());
    }
  }

  /** Call this when a client sends a command to the node. */
  called(nowMs: number): void {
    if (this.#rate?.called(nowMs) === false) return;
    this.#awake.touch();
  }

  /** Lets the cores sleep again. */
  release(): void {
    this.#awake.release();
  }
}

const WINDOW_MS = 100;

/** Minimum number of calls per window for a high rate. At lower rates, other delays matter more than the wake-up of cores. */
const MIN_CALLS = 50;

/** Detects whether clients call a node so often that the wake-up time of the CPU cores is a large part of their latency. */
export class CallRate {
  #startedAtMs = Number.NEGATIVE_INFINITY;
  #calls = 0;
  #isHigh = false;

  /** Counts a call. @returns whether the call rate was high in the last window */
  called(nowMs: number): boolean {
    // A window ends with the first call after `WINDOW_MS`, so a pause between calls makes it longer.
    const windows = (nowMs - this.#startedAtMs) / WINDOW_MS;
    if (windows >= 1) {
      this.#isHigh = this.#calls >= MIN_CALLS * windows;
      this.#startedAtMs = nowMs;
      this.#calls = 0;
    }
    this.#calls++;
    return this.#isHigh;
  }
}
