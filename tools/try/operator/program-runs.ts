/**
 * Runs a program whose processes a fault may kill. If no supervisor of the program outlives the kill, the program runs again on the same
 * data, as a service manager would arrange it.
 *
 * @module
 */

import { constants } from 'node:os';
import { ownersOf } from '../../../src/base/system/tcp-sockets.ts';
import { type ProgramEnd, type ProgramOptions, runProgram } from '../program.ts';
import { runWithServer } from './serve.ts';

/** Exit status of a killed process, and of the shells and package managers that pass it on. */
const KILLED = 128 + constants.signals.SIGKILL;

export class ProgramRuns {
  hasCrashed = false;
  readonly #options: ProgramOptions;
  readonly #stop = new AbortController();
  #processes: () => readonly number[] = () => [];
  #kills = 0;

  constructor(options: ProgramOptions) {
    this.#options = options;
  }

  /** @throws ProgramMissing */
  async run(): Promise<ProgramEnd> {
    const { signal } = this.#options;
    const forward = (): void => this.#stop.abort(signal?.reason);
    if (signal?.aborted) forward();
    signal?.addEventListener('abort', forward, { once: true });
    const onStart = (processes: () => readonly number[]): void => {
      this.#processes = processes;
    };
    try {
      for (;;) {
        const kills = this.#kills;
        const options = { ...this.#options, signal: this.#stop.signal, onStart };
        const end = await (options.serve === undefined
          ? runProgram(options)
          : runWithServer(options.serve, options));
        if (this.#kills === kills || end.how !== 'exited' || end.exitCode !== KILLED) return end;
      }
    } finally {
      signal?.removeEventListener('abort', forward);
    }
  }

  /** Kills the process whose connection has this local port. Returns false if it is not a process of the program. */
  kill(port: number): boolean {
    // A forked child inherits the sockets of its parent, and is the one that uses them. It comes later in the list.
    const owner = ownersOf(port, this.#processes()).at(-1);
    if (owner === undefined) return false;
    this.#kills++;
    this.hasCrashed = true;
    process.kill(owner, 'SIGKILL');
    return true;
  }

  callOff(): void {
    this.#stop.abort('SIGTERM');
  }
}
