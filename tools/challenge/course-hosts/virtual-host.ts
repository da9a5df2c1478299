/**
 * Runs the nodes of a scene in virtual time.
 *
 * Each node is a process with a fake clock. The host moves all clocks in steps, waits until every node has finished its step, and only then
 * passes on their output, in the order of the nodes. So the speed of the machine has no effect on what happens.
 *
 * @module
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { deriveSeed } from '../../../src/base/random.ts';
import type { Watchdog } from '../../../src/base/system/watchdog.ts';
import type { Program } from '../program/program.ts';
import type { HostOptions, MachineLoad, NodeHost } from '../scenes/node-host.ts';
import { CHECK_MS, SteppedProcess, type StepResult } from './stepped-process.ts';

export interface VirtualOptions extends HostOptions {
  /** A program that was built for virtual time. */
  readonly program: Program;
  readonly scratch: string;
  readonly watchdog: Watchdog;
  /** Called if the program cannot run in virtual time. The scene is then not reached. */
  readonly onStuck: (reason: string) => void;
}

interface RunningNode {
  readonly process: SteppedProcess;
  /** The time up to which the node has run. */
  atMs: number;
  restMs: number;
  inbox: string[];
  /** The clock of a paused node stands still. */
  pausedAtMs: number | null;
}

/** Time in which a message arrives. Without it, nodes that answer each other at once would stop the clock. */
const LATENCY_MS = 1;
/** Further messages wait for the next step. A leader that sends its whole log after each write would otherwise seem to loop forever. */
const MESSAGES_PER_STEP = 50;

export class VirtualHost implements NodeHost {
  readonly pollMs = 10;
  readonly #options: VirtualOptions;
  readonly #directory: string;
  readonly #running = new Map<string, RunningNode>();
  readonly #checks = setInterval(() => {
    for (const { process } of this.#running.values()) process.check();
  }, CHECK_MS);
  #nowMs = 0;
  #starts = 0;
  /** Steps and kills happen one after the other. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: VirtualOptions) {
    this.#options = options;
    this.#directory = mkdtempSync(join(options.scratch, 'scene-'));
  }

  nowMs(): number {
    return this.#nowMs;
  }

  sleep(ms: number): Promise<number> {
    const untilMs = this.#nowMs + Math.max(1, Math.ceil(ms));
    const waitedMs = untilMs - this.#nowMs;
    return this.#inTurn(async () => {
      while (this.#nowMs < untilMs) await this.#step(untilMs);
      return waitedMs;
    });
  }

  start(node: string): void {
    const { program, watchdog, listener } = this.#options;
    const directory = join(this.#directory, node);
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const seed = deriveSeed(this.#options.seed, ++this.#starts);
    const process = new SteppedProcess({
      ...{ directory, watchdog, onLog: line => listener.onLog(node, line) },
      program: { ...program, args: [...program.args, 'virtual=1', `seed=${seed}`] },
    });
    this.#running.set(node, { process, atMs: this.#nowMs, restMs: 1, inbox: [], pausedAtMs: null });
  }

  write(node: string, line: string): void {
    this.#running.get(node)?.inbox.push(line);
  }

  kill(node: string): Promise<void> {
    const running = this.#running.get(node);
    this.#running.delete(node);
    return this.#inTurn(async () => running?.process.kill());
  }

  pause(node: string): void {
    const running = this.#running.get(node);
    if (running !== undefined) running.pausedAtMs ??= this.#nowMs;
  }

  resume(node: string): void {
    const running = this.#running.get(node);
    if (running?.pausedAtMs == null) return;
    running.atMs += this.#nowMs - running.pausedAtMs;
    running.pausedAtMs = null;
  }

  /** Scenes with restarts are played only if the code calls the persister. */
  hasFiles(): boolean {
    return true;
  }

  load(): MachineLoad {
    return { longWaitMs: 0, stalledShare: 0 };
  }

  async close(): Promise<void> {
    clearInterval(this.#checks);
    await Promise.all([...this.#running.values()].map(({ process }) => process.discard()));
    this.#running.clear();
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #inTurn<Result>(work: () => Promise<Result>): Promise<Result> {
    const result = this.#turn.then(work);
    this.#turn = result.catch(() => undefined);
    return result;
  }

  /** Moves the clock to the next moment at which a node has to run, and runs those nodes. */
  async #step(untilMs: number): Promise<void> {
    const awake = [...this.#running].filter(([, { pausedAtMs }]) => pausedAtMs === null);
    const dueMsOf = ({ inbox, atMs, restMs }: RunningNode): number =>
      inbox.length > 0 ? this.#nowMs + LATENCY_MS : Math.max(this.#nowMs + 1, atMs + restMs);
    const nextMs = Math.min(untilMs, ...awake.map(([, running]) => dueMsOf(running)));
    const due = awake.filter(([, running]) => dueMsOf(running) <= nextMs);
    this.#nowMs = nextMs;
    if (due.length === 0) return;
    const results = await Promise.all(
      due.map(([, running]) => {
        const ms = this.#nowMs - running.atMs;
        running.atMs = this.#nowMs;
        return running.process.step(ms, running.inbox.splice(0, MESSAGES_PER_STEP));
      }),
    );
    for (const [at, [node, running]] of due.entries()) this.#passOn(node, running, results[at] as StepResult);
  }

  #passOn(node: string, running: RunningNode, result: StepResult): void {
    const { listener, onStuck } = this.#options;
    switch (result.kind) {
      case 'done':
        running.restMs = result.restMs;
        for (const line of result.lines) {
          if (line.startsWith('{')) listener.onOutput(node, line);
          else listener.onLog(node, line);
        }
        return;
      case 'exited':
        this.#running.delete(node);
        listener.onExit(node, result.text);
        return;
      case 'stuck':
        this.#running.delete(node);
        onStuck(result.text);
        listener.onGiveUp(`${node} ${result.text}, so virtual time cannot pass`);
    }
  }
}
