/**
 * Keeps the machine's CPU cores from entering sleep states while a client needs low latency.
 *
 * If a single client writes, the write wakes five sleeping threads in turn. Meanwhile, the core of each thread has
 * entered a sleep state. On a virtual machine, leaving this state involves the host and takes longer than the work of
 * the thread. While a process holds this kernel file open with a latency of 0 in it, idle cores busy-wait instead
 * (Linux, "PM Quality of Service interface"). This costs power and, on a virtual machine, CPU time of the host, but it
 * does not slow down other processes.
 *
 * @module
 */

import { accessSync, closeSync, constants, openSync, writeSync } from 'node:fs';
import { messageOf } from '../../base/text/errors.ts';
import { ControlError } from '../common/rpc/control-error.ts';

export const LATENCY_FILE = '/dev/cpu_dma_latency';

/** Cores may sleep again after this time without a request. Because of the check interval, this can take up to twice as long. */
const REST_AFTER_MS = 250;

const NO_LATENCY_US = new Uint8Array(4);

/** @throws ControlError `unsupported` if the cores cannot be kept awake */
export function checkAwakeCores(file: string = LATENCY_FILE): void {
  try {
    accessSync(file, constants.W_OK);
  } catch (error) {
    const why = messageOf(error);
    const remedy = `run as root on Linux, allow writing to ${file}, or leave idle_cores at auto`;
    throw new ControlError('unsupported', `idle_cores: awake: ${why}; ${remedy}`);
  }
}

export function canKeepAwake(): boolean {
  try {
    checkAwakeCores();
    return true;
  } catch {
    return false;
  }
}

export class AwakeCores {
  readonly #file: string;
  readonly #onFailure: (why: string) => void;
  /**
   * Descriptor of the open latency file. The kernel drops the request when the file closes, at the latest when the
   * thread ends.
   */
  #held: number | null = null;
  #wasUsed = false;
  #hasFailed = false;
  #timer: NodeJS.Timeout | null = null;

  /** @param onFailure called if the file was writable at the start but a later write fails; the cores may sleep from then on */
  constructor(onFailure: (why: string) => void, file: string = LATENCY_FILE) {
    this.#onFailure = onFailure;
    this.#file = file;
  }

  /** Keeps the cores awake for a while. */
  touch(): void {
    this.#wasUsed = true;
    if (this.#held !== null || this.#hasFailed) return;
    try {
      this.#held = openSync(this.#file, 'r+');
      writeSync(this.#held, NO_LATENCY_US);
    } catch (error) {
      this.release();
      this.#hasFailed = true;
      this.#onFailure(messageOf(error));
      return;
    }
    this.#timer = setInterval(() => this.#restIfUnused(), REST_AFTER_MS);
    this.#timer.unref();
  }

  release(): void {
    if (this.#held === null) return;
    if (this.#timer !== null) clearInterval(this.#timer);
    closeSync(this.#held);
    this.#held = null;
    this.#timer = null;
  }

  #restIfUnused(): void {
    if (!this.#wasUsed) this.release();
    this.#wasUsed = false;
  }
}
