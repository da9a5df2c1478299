/**
 * The context in which commands execute: the cluster, the clock, the variables and the workload.
 *
 * All single lines share one context, so that they can build on each other. Each script has a child of it.
 *
 * @module
 */

import type { ClusterConfig } from '../../../../base/config/cluster-config.ts';
import { Random } from '../../../../base/random.ts';
import type { ControlAnswer } from '../../../../contract/faults/controls.ts';
import { ControlError } from '../../../common/rpc/control-error.ts';
import type { ClusterControl } from '../../../control/cluster-control.ts';
import { quoteBytes } from '../quote.ts';
import type { NodePick, NodeSet } from '../selector.ts';
import type { OtherWrites, Recording, TryDraft } from '../session-recording.ts';
import type { Word } from '../word.ts';
import type { OpenWorkload, WorkloadRunner } from '../workload.ts';
import { ClientOwners } from './client-owners.ts';
import { FaultLeases, type RunningRandom } from './fault-leases.ts';
import { SenderGone } from './sender-end.ts';
import type { Caller } from './session-clients.ts';
import { SpeedLeases } from './speed-leases.ts';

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
  /** The settings for a recorded script. */
  readonly config?: ClusterConfig;
  /** Simulates a recorded script. If absent, its replies stay comments. */
  readonly tryDraft?: TryDraft;
}

/** Functions that the interpreter provides to the commands that control the session. */
export interface SessionTools {
  /** Runs another line. */
  readonly execute: (line: string) => Promise<ControlAnswer>;
  /** Runs a valid line as a part of another command: the event log and the recording do not get it. @throws ControlError */
  readonly runUnlogged: (line: string, context: ExecutionContext) => Promise<CommandAnswer>;
  /** Adds a line to the event log and to the recording, and does not run it. */
  readonly log: (line: string) => void;
  /** Returns the help of one command, or of all. Null: there is no such command. */
  readonly help: (command: string | null) => string | null;
  readonly recorder: {
    /** Null: nothing is being recorded. */
    readonly path: string | null;
    start(path: string, context: ExecutionContext): void;
    /** Returns null if no recording was running. */
    stop(context: ExecutionContext, caller: Caller): Promise<Recording | null>;
    /** Returns the caller's session so far; null: the caller is no terminal UI. */
    export(path: string, context: ExecutionContext, caller: Caller): Promise<Recording | null>;
    /** Finds nothing unless a session or a recording runs. */
    otherWrites(keys: readonly string[]): Promise<OtherWrites>;
  };
}

/** Maximum number of names (`let`) in a session. Sessions typed by hand need far fewer. */
const MAX_NAMES = 1000;

export class ExecutionContext {
  readonly control: ClusterControl;
  readonly help: SessionTools['help'];
  readonly recorder: SessionTools['recorder'];
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  random: Random;
  seed: number;
  readonly randomRuns: Set<RunningRandom>;
  readonly leases: FaultLeases;
  readonly speedLeases: SpeedLeases;
  readonly owners: ClientOwners;
  /** The nodes for which the selectors of a command have stood, for its recording. */
  readonly chosen: WeakMap<object, NodePick | NodeSet>;
  /** Whether a `workload` command has started clients. */
  hasWorkload = false;
  /** Number of elections that the cluster had had when the script began. */
  electionsBefore = 0;
  /** The time that a proof calls 0. Null outside a script. */
  startedAtMs: number | null = null;
  /** The values are bytes. */
  readonly #names = new Map<string, string>();
  readonly anyMessage: boolean;
  readonly #options: InterpreterOptions;
  readonly #tools: SessionTools;
  /** All contexts of the cluster whose workload is open. */
  readonly #withWorkload: Set<ExecutionContext>;
  #workload: Promise<WorkloadRunner> | null = null;

  constructor(
    control: ClusterControl,
    options: InterpreterOptions,
    tools: SessionTools,
    parent?: ExecutionContext,
  ) {
    this.control = control;
    this.#options = options;
    this.#tools = tools;
    this.help = tools.help;
    this.recorder = tools.recorder;
    this.anyMessage = options.anyMessage ?? false;
    this.now = options.now ?? (() => performance.now());
    this.sleep = options.sleep ?? (ms => new Promise(resolve => setTimeout(resolve, ms)));
    this.seed = parent?.seed ?? options.seed ?? control.status().seed;
    this.random = parent?.random ?? new Random(this.seed);
    this.chosen = parent?.chosen ?? new WeakMap();
    this.randomRuns = parent?.randomRuns ?? new Set();
    this.#withWorkload = parent === undefined ? new Set() : parent.#withWorkload;
    this.owners = parent?.owners ?? new ClientOwners(control, this);
    const { now, sleep, randomRuns } = this;
    this.leases = parent?.leases ?? new FaultLeases({ ...tools, control, now, sleep, randomRuns });
    this.speedLeases =
      parent?.speedLeases ??
      new SpeedLeases(
        { get: () => control.status().speed ?? 1, set: speed => tools.execute(`speed ${speed}`) },
        this,
      );
  }

  /** Returns a context without variables and without a workload. It shares the random generator until its own `seed`. */
  child(control = this.control): ExecutionContext {
    return new ExecutionContext(control, this.#options, this.#tools, this);
  }

  runUnlogged(line: string): Promise<CommandAnswer> {
    return this.#tools.runUnlogged(line, this);
  }

  reseed(seed: number): void {
    this.seed = seed;
    this.random = new Random(seed);
  }

  get names(): ReadonlySet<string> {
    return new Set(this.#names.keys());
  }

  /** Returns the names of a line that hold a small number, such as a node. Any other value may be a user's data. */
  numbersIn(line: string): Readonly<Record<string, number>> {
    return Object.fromEntries(
      Array.from(line.matchAll(/\$(\w+)/g)).flatMap(([, name = '']) => {
        const value = this.#names.get(name) ?? '';
        return /^\d{1,3}$/.test(value) ? [[name, Number(value)]] : [];
      }),
    );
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
    if (!/^-?\d+(?:\.\d+)?$/.test(value))
      throw new ControlError('bad-value', `$${name} is ${quoteBytes(value)}, not a number`);
    return Number(value);
  }

  /** Returns the workload runner of this session, and opens it on first use. @throws ControlError `unsupported` if the cluster has no workloads */
  workload(): Promise<WorkloadRunner> {
    const { openWorkload } = this.#options;
    if (openWorkload === undefined) throw new ControlError('unsupported', 'there are no workloads here');
    if (this.#workload === null) {
      if (this.hasWorkload)
        throw new SenderGone(
          'the server has ended the workload of this script, because its program was silent',
        );
      const members = () =>
        this.control
          .status()
          .nodes.filter(({ state }) => state !== 'removed')
          .map(({ node, host, port }) => ({ node, host, port }));
      const opened = openWorkload(members, this.seed);
      this.#withWorkload.add(this);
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
    if (!this.hasWorkload) throw new ControlError('refused', 'no workload was started');
    return this.workload();
  }

  /** Stops the workload, and deletes its history. */
  async closeWorkload(): Promise<void> {
    const opened = this.#workload;
    this.#workload = null;
    this.#withWorkload.delete(this);
    await (await opened?.catch(() => null))?.close();
  }

  async close(): Promise<void> {
    this.owners.endAll();
    this.leases.endAll();
    this.speedLeases.endAll();
    await Promise.all([...this.#withWorkload].map(context => context.closeWorkload()));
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
