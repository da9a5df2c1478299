/**
 * The context in which commands execute: the cluster, the clock, and the state of the session.
 *
 * @module
 */

import { Random } from '../../../../base/random.js';
import type { ControlAnswer } from '../../../../contract/faults/controls.js';
import { ControlError } from '../../../common/rpc/control-error.js';
import type { ClusterControl } from '../../../control/cluster-control.js';
import { quoteBytes } from '../quote.js';
import type { NodePick, NodeSet } from '../selector.js';
import type { Word } from '../word.js';
import type { OpenWorkload, WorkloadRunner } from '../workload.js';
import { ClientOwners } from './client-owners.js';
import { FaultLeases } from './fault-leases.js';
import { SpeedLeases } from './speed-leases.js';

/** The answer of a command that succeeded. */
export interface CommandAnswer {
  readonly text: string;
  /** The answer as JSON-compatible data, for programs. Absent if the text contains everything. */
  readonly data?: unknown;
  /** Set by `try` if its command failed. */
  readonly hasFailed?: true;
}

export interface InterpreterOptions {
  /** Seed of the random choices that commands make. Default: the seed of the cluster. */
  readonly seed?: number;
  /** Returns milliseconds of a monotonic clock. */
  readonly now?: () => number;
  readonly sleep?: (ms: number) => Promise<void>;
  /** Opens the workload clients. If absent, `workload` commands are rejected. */
  readonly openWorkload?: OpenWorkload;
  /** Set if the nodes define their own message types. The parser then accepts any message name. */
  readonly anyMessage?: boolean;
}

/** A script of commands with their times. */
export interface Recording {
  /** Path of the file. The client that stops the recording writes it. */
  readonly path: string;
  readonly script: string;
  readonly lines: number;
}

/** Functions that the interpreter provides to the commands that control the session. */
export interface SessionTools {
  /** Runs another line. */
  readonly execute: (line: string) => Promise<ControlAnswer>;
  /** Runs a valid line as a part of another command: the event log and the recording do not get it. @throws ControlError */
  readonly runUnlogged: (line: string) => Promise<CommandAnswer>;
  /** Returns the help of one command, or of all. Null: there is no such command. */
  readonly help: (command: string | null) => string | null;
  readonly recorder: {
    /** Null: nothing is being recorded. */
    readonly path: string | null;
    start(path: string): void;
    /** Returns null if no recording was running. */
    stop(): Recording | null;
  };
}

/** Maximum number of names (`let`) in a session. Sessions typed by hand need far fewer. */
const MAX_NAMES = 1000;

export class ExecutionContext {
  readonly control: ClusterControl;
  readonly runUnlogged: SessionTools['runUnlogged'];
  readonly help: SessionTools['help'];
  readonly recorder: SessionTools['recorder'];
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  random: Random;
  seed: number;
  /** For each running `random` command, the function that stops it. */
  readonly randomRuns = new Set<() => void>();
  readonly leases: FaultLeases;
  readonly speedLeases: SpeedLeases;
  readonly owners: ClientOwners;
  /** The nodes that chance has chosen for the selectors of a command, for its recording. */
  readonly chosen = new WeakMap<object, NodePick | NodeSet>();
  /** Whether a `workload` command has started clients. */
  hasWorkload = false;
  /** The values are bytes. */
  readonly #names = new Map<string, string>();
  readonly anyMessage: boolean;
  readonly #openWorkload: OpenWorkload | null;
  #workload: Promise<WorkloadRunner> | null = null;

  constructor(control: ClusterControl, options: InterpreterOptions, tools: SessionTools) {
    this.control = control;
    this.runUnlogged = tools.runUnlogged;
    this.help = tools.help;
    this.recorder = tools.recorder;
    this.#openWorkload = options.openWorkload ?? null;
    this.anyMessage = options.anyMessage ?? false;
    this.now = options.now ?? (() => performance.now());
    this.sleep = options.sleep ?? (ms => new Promise(resolve => setTimeout(resolve, ms)));
    this.seed = options.seed ?? control.status().seed;
    this.random = new Random(this.seed);
    this.owners = new ClientOwners(control, this);
    this.leases = new FaultLeases({ execute: tools.execute, status: async () => control.status() }, this);
    this.speedLeases = new SpeedLeases(
      { get: () => control.status().speed ?? 1, set: speed => tools.execute(`speed ${speed}`) },
      this,
    );
  }

  reseed(seed: number): void {
    this.seed = seed;
    this.random = new Random(seed);
  }

  get names(): ReadonlySet<string> {
    return new Set(this.#names.keys());
  }

  /** @throws ControlError `refused` when there are too many names */
  setName(name: string, value: string): void {
    if (this.#names.size >= MAX_NAMES && !this.#names.has(name)) {
      throw new ControlError('refused', `${MAX_NAMES} names are in use already`);
    }
    this.#names.set(name, value);
  }

  /** @throws ControlError `bad-value` if the name is not set */
  bytesOf(word: Word): string {
    if (typeof word === 'string') return word;
    const value = this.#names.get(word.name);
    if (value === undefined) throw new ControlError('bad-value', `$${word.name} is not set`);
    return value;
  }

  /** @throws ControlError `bad-value` unless the name holds a whole number */
  valueOf(name: string): number {
    const value = this.bytesOf({ name });
    if (!/^-?\d+$/.test(value))
      throw new ControlError('bad-value', `$${name} is ${quoteBytes(value)}, not a number`);
    return Number(value);
  }

  /** Returns the workload runner of this session, and opens it on first use. @throws ControlError `unsupported` if the cluster has no workloads */
  workload(): Promise<WorkloadRunner> {
    if (this.#openWorkload === null) throw new ControlError('unsupported', 'there are no workloads here');
    const { nodes } = this.control.status();
    const members = nodes.filter(({ state }) => state !== 'removed');
    if (this.#workload === null) {
      const opened = this.#openWorkload(
        members.map(({ host, port }) => ({ host, port })),
        this.seed,
      );
      this.#workload = opened;
      // If opening fails, the next `workload` command tries again.
      opened.catch(() => {
        if (this.#workload === opened) this.#workload = null;
      });
    }
    return this.#workload;
  }

  /** @throws ControlError `refused` if no workload was started */
  existingWorkload(): Promise<WorkloadRunner> {
    if (this.#workload === null || !this.hasWorkload)
      throw new ControlError('refused', 'no workload was started');
    return this.#workload;
  }

  async close(): Promise<void> {
    this.owners.endAll();
    this.leases.endAll();
    this.speedLeases.endAll();
    const runner = await this.#workload?.catch(() => null);
    await runner?.close();
  }

  /** Draws `count` different items, or all items if there are fewer. Returns them in the order drawn. */
  draw<T>(items: readonly T[], count: number): readonly T[] {
    const left = [...items];
    const drawn: T[] = [];
    while (drawn.length < count && left.length > 0) {
      drawn.push(...left.splice(this.random.below(left.length), 1));
    }
    return drawn;
  }
}
