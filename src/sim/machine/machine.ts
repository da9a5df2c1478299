/**
 * The real runtime, with its supervisor, router, nodes and gateways, on simulated time, randomness, disks and wires. Seeds, scripts, series and
 * the lab all run on this machine. It holds every step of the nodes to the specification.
 *
 * @module
 */

import type { Socket } from 'node:net';
import { type ClientConnection, connect } from '../../base/client/connection.ts';
import { BugWatch } from '../../base/text/bug-log.ts';
import { bugTextWithStack } from '../../base/text/bug-text.ts';
import { eventOf } from '../../cluster/common/events/event-text.ts';
import type { CommandResult } from '../../cluster/control/handle.ts';
import { ClusterRuntime } from '../../cluster/runtime/cluster-runtime.ts';
import { memoryPlacement } from '../../cluster/runtime/placement.ts';
import { RuntimeControl } from '../../cluster/runtime/runtime-control.ts';
import type { LaunchNode } from '../../cluster/supervisor/running-node.ts';
import { causeOfDamage } from '../../contract/raft-rules.ts';
import type { EventDetail } from '../../contract/status/event-detail.ts';
import { NodeError } from '../../store/node/node-error.ts';
import type { Frame } from '../../store/node/wire/frame.ts';
import { DiskError } from '../../store/storage/disk/disk.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import { LogTimes } from '../checks/log-times.ts';
import { Replicas } from '../checks/replicas.ts';
import { asViolation, Violation, type ViolationKind } from '../checks/violation.ts';
import { SimulationCoverage } from '../coverage.ts';
import { JudgedDrivers } from '../judge/judged-drivers.ts';
import type { Plan } from '../plan/plan.ts';
import { randomFor } from '../random.ts';
import { Group } from './group.ts';
import { Network } from './network.ts';
import { runtimeSpecOf } from './node-settings.ts';
import { type NodeListener, SimulatedNode } from './simulated-node.ts';
import { type NextRound, VirtualTime } from './virtual-time.ts';

export interface MachineOptions {
  readonly nextRound?: NextRound;
  /** False lets a run go on after a step that breaks a rule, so that its damage shows. Default true. */
  readonly judgesSteps?: boolean;
  /** False turns off the checks of each entry, which remember the whole run, so that a run can measure the memory of the nodes. Default true. */
  readonly checksEntries?: boolean;
  /** File to which the runtime and the nodes append all events. */
  readonly traceFile?: string | undefined;
  /** Runs the `CHAOS` commands of clients. */
  readonly execute?: (line: string) => Promise<CommandResult>;
}

/** The events with which a node reports wrong data. */
const ALARMS: ReadonlySet<EventDetail['code']> = new Set([
  'data-damaged',
  'state-differs',
  'snapshot-damaged',
  'pops-rejected',
] as const);

/** A lease is safe while the rate of each clock is off by at most this share. */
const LEASE_DRIFT = 0.1;

const NO_INTERPRETER = async (): Promise<CommandResult> => ({
  kind: 'invalid',
  text: 'a plan takes no commands',
});

export class Machine {
  readonly plan: Plan;
  readonly time: VirtualTime;
  readonly network: Network;
  readonly runtime: ClusterRuntime;
  readonly control: RuntimeControl;
  readonly group: Group;
  readonly logTimes: LogTimes;
  readonly coverage = new SimulationCoverage();
  /** Returns whether a deliberate fault explains an alarm of a node. */
  explains: (node: SimulatedNode, detail: EventDetail) => boolean = () => false;
  /** Passes a frame from its sender to the router. */
  route = (frame: Frame, toRouter: (frame: Frame) => void): void => toRouter(frame);
  /** The first violation after `rule NAME off` has turned a safety rule off. It is no bug, and does not count as `violation`. */
  consequence: Violation | null = null;
  #violation: Violation | null = null;
  readonly #bugs = new BugWatch();
  readonly #nodes: SimulatedNode[] = [];
  readonly #replicas: Replicas;
  readonly #drivers: JudgedDrivers;
  readonly #listeners: NodeListener[];
  readonly #checksEntries: boolean;

  constructor(
    plan: Plan,
    {
      nextRound,
      traceFile,
      checksEntries = true,
      judgesSteps = checksEntries,
      execute = NO_INTERPRETER,
    }: MachineOptions = {},
  ) {
    const time = new VirtualTime(plan.seed, nextRound);
    this.plan = plan;
    this.time = time;
    this.#checksEntries = checksEntries;
    time.sockets.splitWrites(plan.network.split ?? 0, randomFor(plan.seed, 'network', 1));
    this.network = new Network(
      plan.network,
      time.queue,
      randomFor(plan.seed, 'network'),
      this.coverage,
      frame => this.#node(frame.to).receive(frame),
    );
    this.#node(plan.nodes + plan.spares - 1);
    this.group = new Group(plan.nodes, this.coverage, this.#nodes, text =>
      this.fail('majority-removed', text),
    );
    const spec = runtimeSpecOf(plan, traceFile ?? null);
    const placement = memoryPlacement(spec);
    time.clock.enter();
    try {
      this.runtime = new ClusterRuntime(spec, placement, execute, this.#launch, time.ofCluster);
    } finally {
      time.clock.leave();
    }
    this.control = new RuntimeControl(this.runtime);
    const { roster } = placement;
    roster.memoryDisk = node => this.#node(node).filesToDamage();
    roster.onChange = node => {
      if (roster.get(node).record.isRemoved) this.#node(node).retire();
    };
    this.#replicas = new Replicas(time.now);
    const founders = this.#nodes.slice(0, plan.nodes).map(({ raftId }) => raftId);
    this.#drivers = new JudgedDrivers(founders, (kind, message) => this.fail(kind, message));
    this.logTimes = new LogTimes(time.now, node => roster.get(node).clock);
    this.#listeners = [this.#checks()];
    if (judgesSteps) this.listen({ created: (_, driver) => this.#drivers.watch(driver) });
  }

  /** The first violation. A bug counts as a crash, also if a `catch` has let the node continue. */
  get violation(): Violation | null {
    const { bugs } = this.#bugs;
    if (bugs !== null)
      this.#violation ??= new Violation('crashed', this.time.now(), bugTextWithStack(bugs.first));
    return this.#violation;
  }

  /** Number of checked events and steps. */
  get checks(): number {
    return this.#replicas.checks + this.#drivers.judge.steps;
  }

  /** What a listener throws counts as a violation. */
  listen(listener: NodeListener): void {
    this.#listeners.push(listener);
  }

  fail(kind: ViolationKind, message: string): void {
    this.#record(new Violation(kind, this.time.now(), message));
  }

  readonly failWith = (error: unknown): void => {
    this.#record(asViolation(error, this.time.now()));
  };

  #record(violation: Violation): void {
    if (causeOfDamage(this.runtime.rules.broken) === null) this.#violation = this.violation ?? violation;
    else this.consequence ??= violation;
  }

  /** Resolves with null if the node accepts no connection. */
  readonly connect = async (node: number, timeoutMs: number): Promise<ClientConnection | null> => {
    const { roster } = this.runtime;
    return roster.has(node) ? connect({ ...roster.get(node).address, timeoutMs }).catch(() => null) : null;
  };

  /** Opens a raw connection. A refused one only closes. */
  socketTo(node: number): Socket {
    return this.time.sockets
      .connect(this.runtime.roster.get(node).address)
      .on('error', () => {})
      .asSocket();
  }

  #node(index: number): SimulatedNode {
    const { plan, time, coverage } = this;
    while (this.#nodes.length <= index) {
      const parts = { plan, time, coverage, tell: this.#tell, checksEntries: this.#checksEntries };
      this.#nodes.push(new SimulatedNode(this.#nodes.length, parts));
    }
    return this.#nodes[index] as SimulatedNode;
  }

  /** A node would take an error of a listener for its own. */
  readonly #tell = (call: (listener: NodeListener) => void): void => {
    for (const listener of this.#listeners) {
      try {
        call(listener);
      } catch (error) {
        this.failWith(error);
      }
    }
  };

  /** Makes the router put the frames for a node on its wire. No frame skips the router then. */
  #wire(node: number): void {
    const { router } = this.runtime;
    router.attach(node, frame => {
      const { delayMs, bytesPerSecond } = router.faults(frame.from, frame.to);
      const isDelayed = delayMs > 0 || bytesPerSecond > 0;
      this.network.send(frame, isDelayed ? this.plan.network.routerMs : 0);
      return true;
    });
  }

  readonly #launch: LaunchNode = (launch, hooks) => {
    const node = this.#node(launch.spec.node);
    return node.launch(launch, {
      ...hooks,
      onFrame: frame => this.route(frame, hooks.onFrame),
      onReady: () => {
        hooks.onReady?.();
        this.#wire(node.index);
      },
      // A sender does not know that the receiver is down, and a message may still arrive after a restart.
      onExit: exit => {
        hooks.onExit(exit);
        this.#wire(node.index);
      },
      onSignal: signal => {
        if (signal.kind === 'event') this.#heard(node, signal.detail);
        if (signal.kind === 'raft') this.#tell(listener => listener.reported?.(node, signal.report));
        hooks.onSignal(signal);
      },
    });
  };

  #heard(node: SimulatedNode, detail: EventDetail): void {
    if (detail.code === 'voters') this.group.noteMembership(node);
    if (detail.code === 'left') node.retire();
    if (ALARMS.has(detail.code) && !this.explains(node, detail))
      this.fail('alarm', `n${node.index}: ${eventOf(node.index, detail).text}`);
  }

  #checks(): NodeListener {
    const { coverage } = this;
    return {
      recovered: (_, storage) => {
        if (storage.recovery.reports.some(({ code }) => code === 'torn-tail')) coverage.add('torn-tail-cut');
      },
      started: (_, driver) => this.group.watchChanges(driver),
      traced: ({ index }, event) => {
        coverage.observe(event);
        this.#replicas.observe(index, event);
      },
      turned: ({ index, driver }) => {
        if (Math.abs(this.runtime.roster.get(index).clock.rate - 1) > LEASE_DRIFT)
          this.#drivers.judgesLeases = false;
        if (driver !== null) this.logTimes.observe(index, driver);
      },
      exited: ({ index, life, isDamaged }, { error }) => {
        if (error === null) return;
        coverage.add(life === 'lost' ? 'node-refused-its-files' : 'node-faulted');
        if (life === 'lost' && !isDamaged)
          this.fail('alarm', `n${index}: refuses files that nobody damaged: ${error.message}`);
        if (!isDiskTrouble(error)) this.fail('crashed', `n${index}: ${error.stack ?? error.message}`);
      },
    };
  }
}

function isDiskTrouble(error: unknown): boolean {
  if (error instanceof DiskError || error instanceof StorageError) return true;
  return error instanceof NodeError && (error.code === 'disk-io' || isDiskTrouble(error.cause));
}
