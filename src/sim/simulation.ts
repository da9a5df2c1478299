/**
 * Runs a plan from beginning to end in virtual time.
 *
 * 1. Safety phase: all faults of the plan happen, and the invariants are checked after every event.
 * 2. Liveness phase: the faults are removed. If the plan says so, only a quorum of the nodes recovers, and the others stay dead. Within limited time
 *    there must be a leader, every client must be served, and all nodes must have the same state.
 * 3. The history of the clients is checked.
 *
 * @module
 */
import { checkLinearizable } from '../harness/check.js';
import type { DriverEvent, GatewayMessage } from '../store/node/host.js';
import { NodeError } from '../store/node/node-error.js';
import type { NodeIndex } from '../store/node/peer-id.js';
import type { Outcome } from '../store/node/requests/outcome.js';
import type { TraceEvent } from '../store/node/trace/trace.js';
import { DiskError } from '../store/storage/disk/disk.js';
import { StorageError } from '../store/storage/storage-error.js';
import { BlockingConsumers } from './blocking-consumers.js';
import { Invariants } from './checks/invariants.js';
import { type EntryId, Violation, type ViolationKind } from './checks/violation.js';
import { Clients, checkTokens } from './clients/clients.js';
import { SimulationCoverage } from './coverage.js';
import { EventQueue } from './event-queue.js';
import { FaultRunner } from './fault-runner.js';
import { Liveness, type Phases } from './liveness.js';
import { LogTimes } from './log-times.js';
import { Group } from './nodes/group.js';
import { Network } from './nodes/network.js';
import { type NodeListener, SimulatedNode } from './nodes/simulated-node.js';
import { Observers } from './observers/observers.js';
import type { Plan } from './plan/plan.js';
import { randomFor } from './random.js';
import { TraceRecorder } from './trace-recorder.js';

export interface SimulationOptions {
  /** Receives every event as a line of text. */
  readonly onTraceLine?: (line: string) => void;
  /** Receives every event when it happens. */
  readonly onTrace?: (node: NodeIndex, event: TraceEvent) => void;
  /** Receives the messages of nodes for people. */
  readonly onEvent?: (node: NodeIndex, event: DriverEvent) => void;
  /** Receives the outcome of batches that do not come from the plan's clients. */
  readonly onOutcome?: (node: NodeIndex, outcome: Outcome) => void;
  /** Receives the messages between the gateways of different nodes. */
  readonly onGatewayMessage?: (node: NodeIndex, message: GatewayMessage) => void;
  /** Called after each turn of a node. */
  readonly onTurn?: (node: NodeIndex) => void;
  /** Called just before a node crashes, while its state can still be read. */
  readonly onCrash?: (node: SimulatedNode) => void;
  /** Called when a node has died or stopped by itself. */
  readonly onEnd?: (node: NodeIndex) => void;
  /** Called when a node has stopped by itself. Default: the node restarts. */
  readonly onFault?: (node: NodeIndex, error: Error) => 'restart' | 'stay-down';
}

/** First id for batches that do not come from the plan's clients. */
export const FIRST_FOREIGN_ID = 1e12;

export interface SimulationResult {
  readonly plan: Plan;
  readonly violation: {
    readonly kind: ViolationKind;
    readonly atMs: number;
    readonly message: string;
  } | null;
  /** Explains why the run proves little although there was no violation. Null: the run counts. */
  readonly vacuous: string | null;
  readonly simulatedMs: number;
  readonly events: number;
  readonly checks: number;
  readonly operations: number;
  readonly traceHash: string;
  readonly coverage: Readonly<Record<string, number>>;
  /** The last events of the run, as text. */
  readonly lastEvents: readonly string[];
}

/** This many events within this window mean that the nodes make no progress. */
const STORM_EVENTS = 200_000;
const STORM_WINDOW_MS = 500;
const RESTART_AFTER_MS = 500;
const GRACE_MS = 10_000;
const GRACE_STEP_MS = 500;

export class Simulation {
  readonly queue = new EventQueue();
  readonly network: Network;
  readonly group: Group;
  readonly clients: Clients;
  readonly coverage = new SimulationCoverage();
  readonly #plan: Plan;
  readonly #takers: BlockingConsumers;
  readonly #observers: Observers | null;
  readonly #invariants: Invariants;
  readonly #logTimes: LogTimes;
  readonly #faults: FaultRunner;
  readonly #trace: TraceRecorder;
  readonly #options: SimulationOptions;
  #broken: unknown = null;
  #stormAt = STORM_EVENTS;
  #stormCheckedMs = 0;
  /** Nodes that stay dead until the end. */
  readonly #dead = new Set<number>();

  constructor(plan: Plan, options: SimulationOptions = {}) {
    this.#plan = plan;
    this.#options = options;
    this.#trace = new TraceRecorder(options.onTraceLine ?? null);
    const random = randomFor(plan.seed, 'network');
    this.network = new Network(plan.network, this.queue, random, this.coverage, (to, messages) => {
      this.group.nodes[to]?.receive(messages);
    });
    this.#invariants = new Invariants(
      () => this.queue.nowMs,
      node => this.group.votersSeenBy(node),
    );
    this.#logTimes = new LogTimes(
      () => this.queue.nowMs,
      node => this.group.nodes[node]?.clock,
    );
    const nodes = Array.from(
      { length: plan.nodes + plan.spares },
      (_, index) => new SimulatedNode(index, plan, this.queue, this.coverage, this.#listener()),
    );
    this.group = new Group(plan, this.coverage, nodes, message => {
      this.#broken ??= new Violation('majority-removed', this.queue.nowMs, message);
    });
    this.clients = new Clients(plan, this.queue, this.coverage, () =>
      nodes.flatMap(node => {
        const { driver } = node;
        return driver === null ? [] : [{ node: node.index, driver, wake: () => node.wake() }];
      }),
    );
    this.#takers = new BlockingConsumers(plan, this.queue, this.clients, this.coverage, () => nodes);
    this.#observers = plan.workload.observers ? this.#createObservers(nodes) : null;
    this.#faults = new FaultRunner({
      plan,
      queue: this.queue,
      network: this.network,
      coverage: this.coverage,
      group: this.group,
      crash: node => this.crash(node),
      forget: node => this.#invariants.forget(node.index),
    });
  }

  #createObservers(nodes: readonly SimulatedNode[]): Observers {
    const observers = new Observers({
      plan: this.#plan,
      queue: this.queue,
      clients: this.clients,
      takers: this.#takers,
      nodes,
      report: violation => {
        this.#broken ??= violation;
      },
      restart: (node, downMs) => {
        this.crash(node);
        this.queue.after(downMs, () => this.#dead.has(node.index) || this.group.restart(node));
      },
    });
    this.#takers.observe = (node, observer, isListening) => observers.observe(node, observer, isListening);
    return observers;
  }

  run(): SimulationResult {
    let violation: SimulationResult['violation'] = null;
    try {
      for (const untilMs of this.phases()) this.#runUntil(untilMs);
    } catch (error) {
      violation = asViolation(error, this.queue.nowMs);
    }
    return {
      plan: this.#plan,
      violation,
      vacuous: violation === null ? this.#vacuous() : null,
      simulatedMs: this.queue.nowMs,
      events: this.queue.scheduled,
      checks: this.#invariants.checks,
      operations: this.clients.history.length,
      traceHash: this.#trace.hash,
      coverage: this.coverage.counts(),
      lastEvents: this.#trace.lastLines(),
    };
  }

  /**
   * Runs all phases. Each yielded value is a time. The caller must run events up to this time before it resumes the generator.
   *
   * @throws Violation
   */
  *phases(): Phases {
    this.group.start();
    this.clients.start();
    this.#takers.start();
    this.#observers?.start();
    this.#faults.schedule();
    yield* this.#safety();
    yield* this.#liveness().run();
    this.#checkHistory();
  }

  /** The violation of an invariant, available as soon as the event that caused it has ended. */
  get violation(): SimulationResult['violation'] {
    return this.#broken === null ? null : asViolation(this.#broken, this.queue.nowMs);
  }

  /** The log entries that `violation` is about. */
  get violatedEntries(): readonly EntryId[] {
    return this.#broken instanceof Violation ? this.#broken.entries : [];
  }

  get traceHash(): string {
    return this.#trace.hash;
  }

  get checks(): number {
    return this.#invariants.checks;
  }

  /** Runs the safety phase. The phase is extended a little if some kind of fault has not happened yet, because other faults have ended by then. */
  *#safety(): Phases {
    const { safetyMs } = this.#plan;
    yield safetyMs;
    while (this.#faults.missing.length > 0 && this.queue.nowMs < safetyMs + GRACE_MS) {
      yield this.queue.nowMs + GRACE_STEP_MS;
    }
    this.#faults.stop();
    this.#observers?.stop();
  }

  #runUntil(untilMs: number): void {
    while (this.queue.runNext(untilMs)) {
      if (this.#broken !== null) throw this.#broken;
      if (this.queue.scheduled > this.#stormAt) this.#checkForStorm();
    }
  }

  /** Detects nodes that keep each other busy forever without making progress. */
  #checkForStorm(): void {
    const { nowMs, scheduled } = this.queue;
    const sinceMs = nowMs - this.#stormCheckedMs;
    if (sinceMs < STORM_WINDOW_MS) {
      const what = `${STORM_EVENTS} events within ${Math.round(sinceMs)} ms; ${this.group.describe()}`;
      throw new Violation('no-progress', nowMs, what);
    }
    this.#stormAt = scheduled + STORM_EVENTS;
    this.#stormCheckedMs = nowMs;
  }

  /** Drivers catch errors that listeners throw. So a violation is stored and thrown after the event. */
  #check(invariant: () => void): void {
    try {
      invariant();
    } catch (error) {
      this.#broken ??= error;
    }
  }

  #listener(): NodeListener {
    return {
      send: (from, message) => this.network.send(from, message),
      outcome: (node: NodeIndex, outcome: Outcome) => {
        if (outcome.id >= FIRST_FOREIGN_ID) this.#options.onOutcome?.(node, outcome);
        else this.clients.outcome(outcome);
      },
      gatewayMessage: (node, message) => this.#options.onGatewayMessage?.(node, message),
      event: (node, event) => this.#options.onEvent?.(node, event),
      trace: (node: NodeIndex, event: TraceEvent) => {
        this.#trace.add(this.queue.nowMs, node, event);
        this.#options.onTrace?.(node, event);
        this.#count(event);
        try {
          this.#invariants.observe(node, event);
        } catch (error) {
          this.#broken ??= error;
        }
      },
      recovered: (node, found) => this.#check(() => this.#invariants.recovered(node, found)),
      started: node => {
        const started = this.group.nodes[node];
        if (started !== undefined) this.#observers?.started(started);
      },
      turnEnded: node => {
        this.#options.onTurn?.(node);
        if (this.#invariants.isUnchecked(node)) this.#check(() => this.#invariants.turnEnded(node));
        const driver = this.group.nodes[node]?.driver;
        if (driver != null) this.#check(() => this.#logTimes.observe(node, driver));
      },
      alarm: (node, text, event) =>
        this.#check(() => {
          const alarmed = this.group.nodes[node];
          if (event?.code === 'data-damaged' && alarmed && this.#observers?.foundDamage(alarmed)) return;
          throw new Violation('alarm', this.queue.nowMs, `n${node}: ${text}`);
        }),
      membershipChanged: node => {
        const changed = this.group.nodes[node];
        if (changed !== undefined) this.group.noteMembership(changed);
      },
      faulted: (node, error) => this.#faulted(node, error),
    };
  }

  #count(event: TraceEvent): void {
    switch (event.ev) {
      case 'leader':
        this.coverage.add('leader-elected');
        return;
      case 'step-down':
        this.coverage.add('leader-stepped-down');
        return;
      case 'truncate':
        this.coverage.add('entries-truncated');
        return;
      case 'snapshot':
        this.coverage.add('snapshot-made');
        return;
      case 'install':
        this.coverage.add('snapshot-installed');
        return;
      case 'apply':
        if (event.client !== null && !event.effect) this.coverage.add('batch-duplicate-skipped');
        return;
      default:
    }
  }

  /** Starts a node that is about to join. A former member gets a new identity and empty files. */
  renew(node: SimulatedNode): void {
    if (node.reincarnate()) this.#invariants.forget(node.index);
    node.start();
  }

  /** Crashes a node, and tells its clients that they will get no reply. */
  crash(node: SimulatedNode): void {
    this.#options.onCrash?.(node);
    node.crash();
    this.#lost(node.index);
  }

  #lost(node: NodeIndex): void {
    this.clients.lost(node);
    this.#takers.lost(node);
    this.#options.onEnd?.(node);
  }

  /** Restarts a node that has stopped by itself, as a supervisor would. Any cause other than a disk fault is a violation. */
  #faulted(node: NodeIndex, error: Error): void {
    this.#lost(node);
    if (!isDiskTrouble(error)) {
      this.#broken ??= new Violation(
        'crashed',
        this.queue.nowMs,
        `n${node}: ${error.stack ?? error.message}`,
      );
    }
    if (this.#options.onFault?.(node, error) === 'stay-down') return;
    this.queue.after(RESTART_AFTER_MS, () => {
      const faulted = this.group.nodes[node];
      if (faulted !== undefined && !this.#dead.has(node)) this.group.restart(faulted);
    });
  }

  #liveness(): Liveness {
    return new Liveness({
      plan: this.#plan,
      group: this.group,
      network: this.network,
      clients: this.clients,
      takers: this.#takers,
      coverage: this.coverage,
      dead: this.#dead,
      logTimes: this.#logTimes,
      crash: index => {
        const node = this.group.nodes[index];
        if (node !== undefined) this.crash(node);
      },
      nowMs: () => this.queue.nowMs,
    });
  }

  #checkHistory(): void {
    const { history } = this.clients;
    const atMs = this.queue.nowMs;
    checkTokens(history, atMs);
    const result = checkLinearizable(history);
    if (result.verdict === 'linearizable') return;
    const why = result.violations.map(violation => violation.explanation).join('\n');
    throw new Violation(
      'not-linearizable',
      atMs,
      why === '' ? `undecided: ${result.undecidedKeys.join(' ')}` : why,
    );
  }

  #vacuous(): string | null {
    const [op] = this.clients.unacknowledged;
    if (op !== undefined) return `no ${op} was acknowledged`;
    const [kind] = this.#faults.missing;
    return kind === undefined ? null : `fault ${kind} never happened`;
  }
}

function isDiskTrouble(error: unknown): boolean {
  if (error instanceof DiskError || error instanceof StorageError) return true;
  return error instanceof NodeError && (error.code === 'disk-io' || isDiskTrouble(error.cause));
}

/** Converts any thrown value to a violation. */
export function asViolation(error: unknown, atMs: number): NonNullable<SimulationResult['violation']> {
  if (error instanceof Violation) return { kind: error.kind, atMs: error.atMs, message: error.message };
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return { kind: 'crashed', atMs, message: text };
}

export const simulate = (plan: Plan, options: SimulationOptions = {}): SimulationResult =>
  new Simulation(plan, options).run();
