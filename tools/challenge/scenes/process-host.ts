/**
 * Runs the nodes of a scene as processes in real time.
 *
 * @module
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Watchdog } from '../../../src/base/system/watchdog.ts';
import { BusyMeter } from '../challenge/busy-meter.ts';
import { ProgramProcess } from '../nodes/program-process.ts';
import type { Program } from '../program/program.ts';
import { linkCode } from '../program/program-files.ts';
import { type HostListener, type MachineLoad, type NodeHost, type OpenHost, STALL_MS } from './node-host.ts';

/** A longer pause of this process counts only this much towards a time limit, because the nodes probably did not run either. */
const LONGEST_COUNTED_MS = 50;

/** Runs the work, and then removes all processes and files of its hosts. */
export async function withProcessHosts<Result>(
  program: Program,
  work: (openHost: OpenHost) => Promise<Result>,
): Promise<Result> {
  const scratch = mkdtempSync(join(tmpdir(), 'raftkv-scenes-'));
  const watchdog = new Watchdog(scratch);
  try {
    return await work(({ listener }) => new ProcessHost(program, scratch, watchdog, listener));
  } finally {
    await watchdog.end();
  }
}

class ProcessHost implements NodeHost {
  readonly pollMs = 10;
  readonly #program: Program;
  readonly #watchdog: Watchdog;
  readonly #listener: HostListener;
  readonly #directory: string;
  readonly #startedAt = performance.now();
  readonly #busy = new BusyMeter();
  readonly #processes = new Map<string, ProgramProcess>();
  readonly #paused = new Set<string>();

  constructor(program: Program, scratch: string, watchdog: Watchdog, listener: HostListener) {
    this.#program = program;
    this.#watchdog = watchdog;
    this.#listener = listener;
    this.#directory = mkdtempSync(join(scratch, 'scene-'));
  }

  nowMs(): number {
    return performance.now() - this.#startedAt;
  }

  async sleep(ms: number): Promise<number> {
    const before = performance.now();
    await sleep(ms);
    return Math.min(LONGEST_COUNTED_MS, performance.now() - before);
  }

  start(node: string): void {
    const [program, listener] = [this.#program, this.#listener];
    const directory = join(this.#directory, node);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    linkCode(program.code, program.directory, directory);
    const started = new ProgramProcess({
      program,
      directory,
      watchdog: this.#watchdog,
      onOutput: line => listener.onOutput(node, line),
      onLog: line => listener.onLog(node, line),
      onTooLong: () => undefined,
      onFlood: limit => listener.onGiveUp(`${node} prints more than ${limit} lines a second`),
      // The scene sends `init` itself.
      greet: () => Promise.resolve(),
    });
    this.#processes.set(node, started);
    void started.ended.then(({ reason, error }) => {
      if (reason === 'crashed') listener.onExit(node, error?.message ?? 'it ended by itself');
    });
  }

  write(node: string, line: string): void {
    this.#processes.get(node)?.write(Buffer.from(`${line}\n`));
  }

  async kill(node: string): Promise<void> {
    await this.#processes.get(node)?.kill();
  }

  pause(node: string): void {
    this.#paused.add(node);
    void this.#processes.get(node)?.pause();
  }

  resume(node: string): void {
    this.#paused.delete(node);
    // The messages of this turn are written at its end.
    setImmediate(() => {
      if (!this.#paused.has(node)) this.#processes.get(node)?.resume();
    });
  }

  hasFiles(): boolean {
    return [...this.#processes.keys()].some(node =>
      readdirSync(join(this.#directory, node), { withFileTypes: true }).some(
        entry => !entry.isSymbolicLink(),
      ),
    );
  }

  load(): MachineLoad {
    return { longWaitMs: this.#busy.longWaitMs(), stalledShare: this.#busy.shareOfWaitsOver(STALL_MS) };
  }

  async close(): Promise<void> {
    this.#busy.stop();
    await Promise.all([...this.#processes.keys()].map(node => this.kill(node)));
    this.#processes.clear();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
