/**
 * A node of a run. It uses the same driver and loop as the worker threads, with a disk that loses unsynced data and a clock that may be wrong.
 *
 * @module
 */

import { eventOf } from '../../cluster/common/events/event-text.js';
import { type LoopFlags, type LoopHooks, NodeLoop } from '../../cluster/node-worker/node-loop.js';
import type { StateMachine } from '../../store/kv/state-machine.js';
import { NodeDriver } from '../../store/node/driver.js';
import type { DriverEvent, GatewayMessage, Host } from '../../store/node/host.js';
import { loadMachine } from '../../store/node/load-machine.js';
import { type NodeIndex, nodeIndex, raftIdOf } from '../../store/node/peer-id.js';
import type { Outcome } from '../../store/node/requests/outcome.js';
import type { TraceEvent } from '../../store/node/trace/trace.js';
import type { NodeMessage } from '../../store/node/wire/messages.js';
import type { RaftId } from '../../store/raft/types/ids.js';
import { DiskError } from '../../store/storage/disk/disk.js';
import { StorageError } from '../../store/storage/storage-error.js';
import type { RecoveredLog } from '../checks/invariants.js';
import type { SimulationCoverage } from '../coverage.js';
import type { EventQueue } from '../event-queue.js';
import type { Plan } from '../plan/plan.js';
import { exponential, type Random, randomFor } from '../random.js';
import { SimulatedClock } from './simulated-clock.js';
import { SimulatedDisk } from './simulated-disk.js';
import { recoveredLog, SimulatedFiles } from './simulated-files.js';

/** `lost`: the node rejected its files and does not come back. `idle`: the node was never started. */
export type Lifecycle = 'idle' | 'up' | 'paused' | 'down' | 'lost' | 'removed';

/** Receives the events of a node. */
export interface NodeListener {
  send(from: NodeIndex, message: NodeMessage): void;
  outcome(node: NodeIndex, outcome: Outcome): void;
  trace(node: NodeIndex, event: TraceEvent): void;
  recovered(node: NodeIndex, found: RecoveredLog): void;
  started(node: NodeIndex): void;
  turnEnded(node: NodeIndex): void;
  /** A message from the gateway of another node. */
  gatewayMessage(node: NodeIndex, message: GatewayMessage): void;
  /** An event for the log that people read. */
  event(node: NodeIndex, event: DriverEvent): void;
  alarm(node: NodeIndex, text: string, event?: DriverEvent): void;
  membershipChanged(node: NodeIndex): void;
  /** The node stopped by itself because its disk failed. */
  faulted(node: NodeIndex, error: Error): void;
}

/** Duration of a turn that leaves work for the next turn. */
const BUSY_TURN_MS = 0.02;
/** Timers fire this much later, so that a rounding error between two clocks cannot make them fire too early. */
const ROUNDING_MS = 0.001;
const HEARTBEAT_TICKS = 1;
const STEPS_A_MS = 20_000;
/** In runs with observers, only work causes snapshots. */
const PACED_BY_WORK = { snapshotLogEntries: 100_000, snapshotSteps: 500_000 };
/** A simulated node has no thread that others could block or wake. */
const NO_THREAD: LoopFlags = { isPaused: false, sleepWhilePaused: () => {}, sleep: () => false };

/** Small enough that some batches of the clients are larger. */
const SMALLEST_LARGE_BATCH = 160;

/**
 * Number of keys and waits up to which a node checks its whole state after each entry. The state of a seed stays below it. A larger state, as in
 * a series, is checked so seldom that the time for an entry does not grow with it.
 */
const SMALL_STATE = 200;

export class SimulatedNode {
  readonly index: NodeIndex;
  readonly #plan: Plan;
  readonly #queue: EventQueue;
  readonly #listener: NodeListener;
  readonly #coverage: SimulationCoverage;
  readonly #turnRandom: Random;
  readonly #disk: SimulatedDisk;
  readonly #files: SimulatedFiles;
  readonly #clock: SimulatedClock;
  #driver: NodeDriver | null = null;
  #machine: StateMachine | null = null;
  #lifecycle: Lifecycle = 'idle';
  /** Changes with every start and crash. Events from an earlier generation are ignored. */
  #generation = 0;
  #loop: NodeLoop | null = null;
  /** Whether the turn that has just ended left work for the next one. */
  #hasMore = false;
  /** Time on the node's clock of the last heartbeat that did not wake the node. Null if there was none since the last turn. */
  #heardMs: number | null = null;
  incarnation = 0;
  /** False from the start under a new identity until this identity becomes a voter. */
  isMember = true;
  /** Set after a bit flip in the node's files. The next start shows whether the node can still use them. */
  isDamaged = false;

  constructor(
    index: number,
    plan: Plan,
    queue: EventQueue,
    coverage: SimulationCoverage,
    listener: NodeListener,
  ) {
    this.index = nodeIndex(index);
    this.#plan = plan;
    this.#queue = queue;
    this.#coverage = coverage;
    this.#listener = listener;
    this.#turnRandom = randomFor(plan.seed, 'turns', index);
    this.#disk = new SimulatedDisk(
      queue,
      randomFor(plan.seed, 'disk', index),
      coverage,
      plan.syncMs,
      plan.predictableDisks,
    );
    this.#files = new SimulatedFiles(this.#disk, this.index, plan);
    this.#clock = new SimulatedClock(queue);
  }

  get life(): Lifecycle {
    return this.#lifecycle;
  }

  /** Changes with every start and crash. */
  get generation(): number {
    return this.#generation;
  }

  /** The driver, or null unless the node is up. A paused node does not respond either. */
  get driver(): NodeDriver | null {
    return this.#lifecycle === 'up' ? this.#driver : null;
  }

  /** The state machine, or null if the node is down or paused. */
  get machine(): StateMachine | null {
    return this.#lifecycle === 'up' ? this.#machine : null;
  }

  /** The driver, even if the node is paused. */
  get running(): NodeDriver | null {
    return this.#driver;
  }

  /** Index up to which the node certainly knows after a restart that its log is committed. */
  get durableIndex(): number {
    return this.#files.durableIndex;
  }

  /** The raft id of the current identity. */
  get raftId(): RaftId {
    return raftIdOf(this.index, this.incarnation);
  }

  start(): void {
    if (
      this.#lifecycle === 'up' ||
      this.#lifecycle === 'paused' ||
      this.#lifecycle === 'removed' ||
      this.#lifecycle === 'lost'
    )
      return;
    this.#coverage.add(this.#lifecycle === 'idle' ? 'node-start' : 'node-restart');
    this.#generation += 1;
    try {
      this.#startLoop(this.#open());
      this.#lifecycle = 'up';
      this.isDamaged = false;
      this.#listener.started(this.index);
    } catch (error) {
      if (error instanceof StorageError) {
        this.#coverage.add('node-refused-its-files');
        this.#lifecycle = 'lost';
        if (!this.isDamaged)
          this.#listener.alarm(this.index, `refuses files that nobody damaged: ${error.message}`);
        return;
      }
      if (!(error instanceof DiskError)) throw error;
      // An active disk fault made the start fail. The node stays down until the next start.
      this.#lifecycle = 'down';
    }
  }

  #startLoop(driver: NodeDriver): void {
    const queue = this.#queue;
    const { tickMs, turnDelayMs, minTimerMs = 0 } = this.#plan;
    const graceTicks = this.#plan.driverSettings?.heartbeatTicks ?? HEARTBEAT_TICKS;
    const hooks: LoopHooks = {
      turn: () => {
        const before = this.#machine?.executedSteps ?? 0;
        this.#hasMore = driver.turn();
        if (this.#plan.workload.observers) this.#spendTime((this.#machine?.executedSteps ?? 0) - before);
        if (this.#plan.blockingSyncs && driver.role !== 'leader') this.#awaitSync(graceTicks * tickMs);
        this.#listener.turnEnded(this.index);
        return this.#hasMore;
      },
      tick: count => driver.tick(count),
      quietTicks: () => driver.quietTicks,
      turnDueMs: () => driver.turnDueMs,
      heardAgoMs: () => {
        const heardMs = this.#heardMs;
        this.#heardMs = null;
        return heardMs === null ? null : this.#clock.monotonicMs() - heardMs;
      },
      onPaused: () => {},
    };
    const soon = (action: () => void): void => {
      const delayMs = turnDelayMs === 0 ? 0 : exponential(this.#turnRandom, turnDelayMs);
      // Work that spans several turns must take some virtual time.
      queue.after(Math.max(delayMs, this.#hasMore ? BUSY_TURN_MS : 0), action);
      this.#hasMore = false;
    };
    const later = (action: () => void, delayMs: number): (() => void) => {
      let isCancelled = false;
      queue.after(Math.max(delayMs, minTimerMs) + ROUNDING_MS, () => {
        if (!isCancelled) action();
      });
      return () => {
        isCancelled = true;
      };
    };
    this.#heardMs = null;
    this.#loop = new NodeLoop(NO_THREAD, this.#clock, tickMs, graceTicks, hooks, {
      soon,
      next: soon,
      later,
    });
    this.#loop.start(this.#turnRandom.unit());
    this.#loop.wake();
  }

  /** Keeps the node from its next turn for as long as a slow machine needs for these steps. */
  #spendTime(steps: number): void {
    if (steps >= STEPS_A_MS) this.#block(steps / STEPS_A_MS, 0);
  }

  /** Keeps the node from its next turn until its sync is done. As after any long turn, its timers count only the grace period. */
  #awaitSync(graceMs: number): void {
    const { blockedMs } = this.#disk;
    if (blockedMs > 0) this.#block(blockedMs, graceMs);
  }

  #block(forMs: number, countedMs: number): void {
    const loop = this.#loop;
    this.#queue.after(0, () => {
      if (this.#loop !== loop || this.#lifecycle !== 'up') return;
      loop?.hold();
      this.#queue.after(
        forMs,
        () => this.#loop === loop && this.#lifecycle === 'up' && loop?.goOn(countedMs),
      );
    });
  }

  #open(): NodeDriver {
    const { index } = this;
    const storage = this.#files.open(this.incarnation);
    for (const report of storage.recovery.reports)
      if (report.code === 'torn-tail') this.#coverage.add('torn-tail-cut');
    const machine = loadMachine(storage);
    this.#machine = machine;
    this.#listener.recovered(index, recoveredLog(storage));
    const { tickMs, electionTicks, snapshotEntries, tailEntries, messageBytes } = this.#plan;
    const { electionTicksOfNodes, leaseReads = false } = this.#plan;
    this.#driver = new NodeDriver(
      {
        tickMs,
        electionTicks: electionTicksOfNodes?.[index] ?? electionTicks,
        mixedConfigs: electionTicksOfNodes !== undefined,
        leaseReads,
        startPhase: this.#plan.workload.observers ? 'loading' : 'serving',
        heartbeatTicks: this.#plan.heartbeatTicks ?? HEARTBEAT_TICKS,
        limits: {
          messageBytes,
          snapshotLogEntries: snapshotEntries,
          logTailEntries: Math.max(1, tailEntries),
          snapshotChunkBytes: 2048,
          stateHashEvery: 8,
          largeBatchBytes: this.#plan.largeBatchBytes ?? SMALLEST_LARGE_BATCH,
          ...(this.#plan.workload.observers && PACED_BY_WORK),
        },
        ...this.#plan.driverSettings,
        node: index,
        raftId: raftIdOf(index, this.incarnation),
        epoch: storage.recovery.epoch,
      },
      { host: this.#host(this.#generation), storage, machine },
    );
    return this.#driver;
  }

  #host(generation: number): Host {
    const { index } = this;
    const listener = this.#listener;
    const isCurrent = (): boolean => generation === this.#generation;
    return {
      nowMs: () => this.#clock.nowMs,
      monotonicMs: () => this.#clock.monotonicMs(),
      random: () => this.#turnRandom.unit(),
      send: () => undefined,
      sendMessage: message => listener.send(index, message),
      outcome: outcome => listener.outcome(index, outcome),
      gatewayMessage: message => listener.gatewayMessage(index, message),
      trace: event => listener.trace(index, event),
      verifiesEntry: entry => this.#verifies(entry),
      event: event => {
        listener.event(index, event);
        const { kind, text } = eventOf(index, event);
        if (kind === 'alarm') listener.alarm(index, text, event);
        if (event.code === 'voters') listener.membershipChanged(index);
      },
      wake: () => {
        if (isCurrent()) this.wake();
      },
      fault: error => {
        this.#coverage.add('node-faulted');
        this.#queue.after(0, () => {
          if (!isCurrent()) return;
          this.crash();
          listener.faulted(index, error);
        });
      },
      removed: () => {
        this.#coverage.add('node-removed');
        this.#queue.after(0, () => {
          if (isCurrent()) this.#end('removed');
        });
      },
    };
  }

  #verifies(entry: number): boolean {
    const size = (this.#machine?.keyCount ?? 0) + (this.#machine?.waiterCount ?? 0);
    return size <= SMALL_STATE || entry % size === 0;
  }

  receive(messages: readonly NodeMessage[]): void {
    if (this.#lifecycle !== 'up' && this.#lifecycle !== 'paused') return;
    for (const message of messages) {
      if (this.#hearsQuietly(message)) continue;
      this.#driver?.receiveMessage(message);
      this.#loop?.heard();
    }
  }

  /**
   * Returns whether a heartbeat was handled without waking the node. As between threads, this applies to heartbeats without new information, and they
   * get no reply.
   */
  #hearsQuietly(message: NodeMessage): boolean {
    if (message.type !== 'Heartbeat' || message.quiet !== true || this.#lifecycle !== 'up') return false;
    const { from, to, term } = message;
    if (to !== this.raftId || this.#driver?.onLeaderContact(from, term) !== true) return false;
    this.#heardMs = this.#clock.monotonicMs();
    return true;
  }

  /** Must be called after passing work to the driver from another event. Schedules a turn. */
  wake(): void {
    this.#loop?.wake();
  }

  pause(): void {
    if (this.#lifecycle !== 'up') return;
    this.#lifecycle = 'paused';
    this.#loop?.hold();
  }

  resume(): void {
    if (this.#lifecycle !== 'paused') return;
    this.#lifecycle = 'up';
    this.#loop?.goOn();
  }

  /** Simulates a power failure. Each unsynced write is lost, torn or kept at random. */
  crash(): void {
    if (this.#lifecycle !== 'up' && this.#lifecycle !== 'paused') return;
    this.#end('down');
    this.#disk.crash();
  }

  /** Ends a node that is no longer a member, whether the node knows this or not. */
  retire(): void {
    if (this.#lifecycle !== 'removed') this.#end('removed');
  }

  #end(life: Lifecycle): void {
    this.#lifecycle = life;
    this.#generation += 1;
    this.#driver = null;
    this.#loop?.stop();
    this.#loop = null;
    this.#disk.release();
  }

  /** Flips one bit in one of the node's files, while the node is down. */
  flipBit(): boolean {
    const flipped = this.#files.flipBit(this.incarnation);
    if (flipped) this.isDamaged = true;
    return flipped;
  }

  setSyncMs(syncMs: number | null): void {
    this.#disk.setSyncMs(syncMs);
  }

  setDiskFull(full: boolean): void {
    this.#disk.setFull(full);
  }

  failDisk(): void {
    this.#disk.fail();
  }

  get clock(): Pick<SimulatedClock, 'isWrong' | 'rate'> {
    return this.#clock;
  }

  setClock(offsetMs: number, rate: number): void {
    this.#clock.set(offsetMs, rate);
    this.#loop?.clockChanged();
  }

  /** Gives a node that was removed or lost its files a new identity and empty files. Returns false for other nodes. */
  reincarnate(): boolean {
    if (this.#lifecycle !== 'removed' && this.#lifecycle !== 'lost') return false;
    this.incarnation += 1;
    this.isMember = false;
    this.isDamaged = false;
    this.#files.wipe();
    this.#lifecycle = 'idle';
    return true;
  }
}
