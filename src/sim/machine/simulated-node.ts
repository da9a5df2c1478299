/**
 * The computer on which a real node host runs. It supplies the disk and the timers, and lets the checks look inside the node.
 *
 * @module
 */

import type { ClusterTime } from '../../cluster/common/time/cluster-time.ts';
import type { NodeSpec } from '../../cluster/control/node-protocol.ts';
import { openGateway } from '../../cluster/gateway/open-gateway.ts';
import { openNodeStorage } from '../../cluster/node-worker/node-disk.ts';
import type { NodeGateway, OpenNodeGateway } from '../../cluster/node-worker/node-gateway.ts';
import type { NodeLoop } from '../../cluster/node-worker/node-loop.ts';
import type { NodeRig } from '../../cluster/node-worker/node-place.ts';
import { InThreadNode } from '../../cluster/node-worker/one-thread/in-thread-node.ts';
import type { NodeExit } from '../../cluster/supervisor/node-worker.ts';
import type { LaunchNode } from '../../cluster/supervisor/running-node.ts';
import { sharedProgress } from '../../store/kv/progress.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import { type NodeIndex, nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import type { RaftReport } from '../../store/node/trace/reporter.ts';
import type { TraceEvent } from '../../store/node/trace/trace.ts';
import type { Frame } from '../../store/node/wire/frame.ts';
import type { RaftId } from '../../store/raft/types/ids.ts';
import type { Disk } from '../../store/storage/disk/disk.ts';
import type { NodeStorage } from '../../store/storage/node-storage.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import type { SimulationCoverage } from '../coverage.ts';
import type { Plan } from '../plan/plan.ts';
import { exponential, type Random, randomFor } from '../random.ts';
import { driverOptionsOf, isBusyAt } from './node-settings.ts';
import { SEGMENT_BYTES, SimulatedDisk } from './simulated-disk.ts';
import type { VirtualTime } from './virtual-time.ts';

/** `lost`: the node has rejected its files. `idle`: the node was never started. */
export type Lifecycle = 'idle' | 'up' | 'paused' | 'down' | 'lost' | 'removed';

/** Hears what happens inside the nodes. */
export interface NodeListener {
  /** The node starts under a new identity, with empty files. */
  renewed?(node: SimulatedNode): void;
  recovered?(node: SimulatedNode, storage: NodeStorage): void;
  /** The driver has had no input yet. */
  created?(node: SimulatedNode, driver: NodeDriver): void;
  /** The node's port is open. */
  started?(node: SimulatedNode, driver: NodeDriver): void;
  traced?(node: SimulatedNode, event: TraceEvent): void;
  reported?(node: SimulatedNode, report: RaftReport): void;
  turned?(node: SimulatedNode): void;
  /** Called just before a running node ends, while its state can still be read. */
  ending?(node: SimulatedNode, gateway: NodeGateway): void;
  exited?(node: SimulatedNode, exit: NodeExit): void;
}

export interface NodeParts {
  readonly plan: Plan;
  readonly time: VirtualTime;
  readonly coverage: SimulationCoverage;
  readonly tell: (call: (listener: NodeListener) => void) => void;
  /** Whether the node traces its events, and verifies its state after entries. */
  readonly checksEntries: boolean;
}

/** Duration of a turn that leaves work for the next turn. */
const BUSY_TURN_MS = 0.02;
const STEPS_A_MS = 20_000;
/**
 * Number of keys and waits up to which a node checks its whole state after each entry. A larger state is checked so seldom that the time for
 * an entry does not grow with it.
 */
const SMALL_STATE = 8;

export class SimulatedNode {
  readonly index: NodeIndex;
  readonly disk: SimulatedDisk;
  incarnation = 0;
  /** Changes with every start and end. */
  generation = 0;
  /** False from the start under a new identity until this identity becomes a voter. */
  isMember = true;
  /** Set after a fault has changed the node's files. The next start shows whether the node can still use them. */
  isDamaged = false;
  /** Set from a flipped bit until the node is removed. Such a node must vote again, with its files or after a rebuild. */
  wasDamaged = false;
  readonly #parts: NodeParts;
  readonly #random: Random;
  #life: Exclude<Lifecycle, 'paused'> = 'idle';
  #process: InThreadNode | null = null;
  #driver: NodeDriver | null = null;
  #machine: StateMachine | null = null;
  #loop: NodeLoop | null = null;
  #spec: NodeSpec | null = null;
  #executedSteps = 0;
  /** Whether the turn that has just ended left work for the next one. */
  #hasMore = false;

  constructor(index: number, parts: NodeParts) {
    const { plan, time, coverage } = parts;
    this.index = nodeIndex(index);
    this.#parts = parts;
    this.#random = randomFor(plan.seed, 'turns', index);
    this.disk = new SimulatedDisk(time.queue, randomFor(plan.seed, 'disk', index), coverage, plan);
  }

  get life(): Lifecycle {
    return this.#life === 'up' && this.#process?.isPaused === true ? 'paused' : this.#life;
  }

  /** Null unless the node is up. A paused node does not respond either. */
  get driver(): NodeDriver | null {
    return this.life === 'up' ? this.#driver : null;
  }

  get machine(): StateMachine | null {
    return this.life === 'up' ? this.#machine : null;
  }

  /** The driver, even if the node is paused. */
  get running(): NodeDriver | null {
    return this.#life === 'up' ? this.#driver : null;
  }

  get raftId(): RaftId {
    return raftIdOf(this.index, this.incarnation);
  }

  /** Call this when the node or the runtime has learned that the node is no longer a member. */
  retire(): void {
    if (this.#life !== 'removed') this.#parts.coverage.add('node-removed');
    this.#life = 'removed';
    this.wasDamaged = false;
  }

  filesToDamage(): Disk {
    this.isDamaged = true;
    return this.disk.files;
  }

  /** Flips one bit in the files of a node that is down. Returns false if there is no suitable bit. */
  flipBit(): boolean {
    const spec = this.#spec;
    this.isDamaged =
      spec !== null && this.disk.flipBit(disk => openNodeStorage(disk, spec, () => {}, SEGMENT_BYTES));
    this.wasDamaged ||= this.isDamaged;
    return this.isDamaged;
  }

  receive(frame: Frame): void {
    this.#process?.mailbox.post(frame);
  }

  readonly launch: LaunchNode = (launch, hooks) => {
    const { coverage, tell } = this.#parts;
    if (launch.spec.incarnation !== this.incarnation) this.#renew(launch.spec.incarnation);
    coverage.add(this.#life === 'idle' ? 'node-start' : 'node-restart');
    this.#life = 'down';
    this.#spec = launch.spec;
    this.generation++;
    const onExit = (exit: NodeExit): void => {
      if (this.#driver === null && exit.error instanceof StorageError) this.#life = 'lost';
      this.#process = null;
      this.#driver = null;
      this.generation++;
      this.disk.powerOff();
      hooks.onExit(exit);
      tell(listener => listener.exited?.(this, exit));
    };
    this.#process = new InThreadNode(
      launch,
      { ...hooks, onExit },
      this.#openGateway,
      this.#time(),
      sharedProgress(),
      { rig: this.#rig() },
    );
    return this.#process;
  };

  #renew(incarnation: number): void {
    this.incarnation = incarnation;
    this.isMember = false;
    this.isDamaged = false;
    this.#life = 'idle';
    this.disk.wipe();
    this.#parts.tell(listener => listener.renewed?.(this));
  }

  readonly #openGateway: OpenNodeGateway = async context => {
    const { tell } = this.#parts;
    const driver = this.#driver;
    const gateway = await openGateway(context);
    this.#life = 'up';
    this.isDamaged = false;
    if (driver !== null) tell(listener => listener.started?.(this, driver));
    let isOpen = true;
    const close = (): Promise<void> => {
      if (isOpen) tell(listener => listener.ending?.(this, gateway));
      if (isOpen && this.#life === 'up') this.#life = 'down';
      isOpen = false;
      return gateway.close();
    };
    return { ...gateway, close };
  };

  #time(): ClusterTime {
    const { queue, ofCluster } = this.#parts.time;
    const { turnDelayMs, minTimerMs = 0 } = this.#parts.plan;
    const soon = (action: () => void): void => {
      const delayMs = turnDelayMs === 0 ? 0 : exponential(this.#random, turnDelayMs);
      // Work that spans several turns must take some virtual time.
      queue.after(Math.max(delayMs, this.#hasMore ? BUSY_TURN_MS : 0), action);
      this.#hasMore = false;
    };
    const later: ClusterTime['later'] = (action, delayMs) =>
      ofCluster.later(action, Math.max(delayMs, minTimerMs));
    return { ...ofCluster, soon, next: soon, later };
  }

  #rig(): NodeRig {
    const { plan, tell, checksEntries } = this.#parts;
    return {
      disk: this.disk.files,
      segmentBytes: SEGMENT_BYTES,
      isShared: !plan.network.encoded,
      sharesRounds: nowMs => plan.sharesRounds === true && isBusyAt(nowMs),
      tune: options => driverOptionsOf(plan, options),
      recovered: (storage, machine) => {
        this.#machine = machine;
        this.#executedSteps = machine.executedSteps;
        this.disk.watch(storage);
        tell(listener => listener.recovered?.(this, storage));
      },
      started: (driver, loop) => {
        this.#driver = driver;
        this.#loop = loop;
        tell(listener => listener.created?.(this, driver));
      },
      trace: checksEntries ? event => tell(listener => listener.traced?.(this, event)) : null,
      verifiesEntry: entry => {
        const size = (this.#machine?.keyCount ?? 0) + (this.#machine?.waiterCount ?? 0);
        return checksEntries && entry % Math.ceil((size + 1) / SMALL_STATE) === 0;
      },
      turned: hasMore => {
        this.#hasMore = hasMore;
        this.#spendTime();
        tell(listener => listener.turned?.(this));
      },
    };
  }

  /** Keeps the node from its next turn for as long as a slow machine needs for its scripts, or until its blocking sync is done. */
  #spendTime(): void {
    const { workload, blockingSyncs, config } = this.#parts.plan;
    const steps = (this.#machine?.executedSteps ?? 0) - this.#executedSteps;
    this.#executedSteps += steps;
    if (workload.observers && steps >= STEPS_A_MS) this.#block(steps / STEPS_A_MS, 0);
    // As after any long turn, the node's timers count only one heartbeat interval.
    const isAsync = this.#driver?.role === 'leader' || this.#driver?.hasSlowDisk === true;
    if (blockingSyncs && !isAsync && this.disk.blockedMs > 0)
      this.#block(this.disk.blockedMs, config?.heartbeatMs ?? 0);
  }

  #block(forMs: number, countedMs: number): void {
    const { queue } = this.#parts.time;
    const loop = this.#loop;
    const isUp = (): boolean => this.#loop === loop && this.life === 'up';
    queue.after(0, () => {
      if (!isUp()) return;
      loop?.hold();
      queue.after(forMs, () => isUp() && loop?.goOn(countedMs));
    });
  }
}
