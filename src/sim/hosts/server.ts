/**
 * One run of `raftkv serve`. It opens the real host in a simulated process, and shows the checks what its nodes do.
 *
 * @module
 */
import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import { createInterpreter, type Interpreter } from '../../cluster/chaos/interpreter.ts';
import type { CommandResult } from '../../cluster/control/handle.ts';
import { DataDirectoryError } from '../../cluster/data/data-directory-error.ts';
import { openGateway } from '../../cluster/gateway/open-gateway.ts';
import { DirectSockets } from '../../cluster/hosts/direct-sockets.ts';
import { grow } from '../../cluster/hosts/grow.ts';
import { GrowingControl } from '../../cluster/hosts/growing-control.ts';
import type { NotifyHost } from '../../cluster/hosts/host-group.ts';
import type { HostSurroundings } from '../../cluster/hosts/host-surroundings.ts';
import { openHost } from '../../cluster/library/open-host.ts';
import {
  drainRuntime,
  type OpenRuntime,
  startRuntime,
  stopRuntime,
} from '../../cluster/library/open-runtime.ts';
import type { NodeRig } from '../../cluster/node-worker/node-place.ts';
import { InThreadNode } from '../../cluster/node-worker/one-thread/in-thread-node.ts';
import { ClusterRuntime } from '../../cluster/runtime/cluster-runtime.ts';
import { openPlacement } from '../../cluster/runtime/open-placement.ts';
import { RuntimeControl } from '../../cluster/runtime/runtime-control.ts';
import type { RuntimeSpec } from '../../cluster/runtime/runtime-protocol.ts';
import type { NodeExit } from '../../cluster/supervisor/node-worker.ts';
import type { LaunchNode } from '../../cluster/supervisor/running-node.ts';
import { hostNamed } from '../../store/kv/host-list.ts';
import { sharedProgress } from '../../store/kv/progress.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import { nodeOf } from '../../store/node/peer-id.ts';
import type { VirtualProcess } from '../event-queue.ts';
import { SIMULATED_SPEC } from '../machine/node-settings.ts';
import type { VirtualTime } from '../machine/virtual-time.ts';
import type { HostChecks, Member } from './host-checks.ts';
import type { HostDisk } from './host-disk.ts';

/** Small enough that a log often has several segments. */
const SEGMENT_BYTES = 1024;
/** Share of the starts that behave as with `--threads one`, and have no direct links. */
const ONE_THREAD_SHARE = 0.2;
const GROWTH = { isExpected: false, configFile: null, secret: null };

export interface ServerStart {
  address: string;
  config: ClusterConfig;
  join: string | null;
  /** The files that state that the cluster exists. */
  statedBy?: readonly string[];
  disk: HostDisk;
  /** Whether all nodes of the cluster run here, without `--host`. */
  isSingle?: boolean;
  /** A second server with the same nodes, which the cluster must shut out. So the judge counts none of its votes and acknowledgements. */
  isStray?: boolean;
}

export interface WatchedNode {
  readonly member: Member;
  readonly driver: NodeDriver;
  readonly machine: StateMachine;
}

export class Server implements VirtualProcess {
  readonly address: string;
  /** The nodes that run, or that ran when the server ended. */
  readonly nodes = new Map<number, WatchedNode>();
  /** The messages for the operator. */
  readonly said: string[] = [];
  hasEnded = false;
  readonly #time: VirtualTime;
  readonly #checks: HostChecks;
  readonly #disk: HostDisk;
  readonly #hasOneThread: boolean;
  readonly #isStray: boolean;
  #opened: OpenRuntime | null = null;
  #interpreter: Interpreter | null = null;
  #isStopping = false;

  constructor(time: VirtualTime, checks: HostChecks, start: ServerStart) {
    this.address = start.address;
    this.#time = time;
    this.#hasOneThread = time.random.unit() < ONE_THREAD_SHARE;
    this.#checks = checks;
    this.#disk = start.disk;
    this.#isStray = start.isStray === true;
    start.disk.onSetAside = node => this.#checkEnd(node);
    this.call(() => this.#start(start)).catch((error: unknown) => {
      if (error instanceof DataDirectoryError) this.said.push(error.message);
      else if (!this.#isStopping) checks.crashed(error);
      this.stop();
    });
  }

  /** Whether the host knows its cluster, and takes commands. */
  get isOpen(): boolean {
    return this.#opened !== null && !this.hasEnded;
  }

  get host(): OpenRuntime {
    if (this.#opened === null) throw new Error(`${this.address} has no cluster yet`);
    return this.#opened;
  }

  /** Runs `work` in this process. The result never comes if the process ends first. */
  call<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    return new Promise<void>(resolve => this.#time.queue.after(0, resolve, this)).then(work);
  }

  /** Runs a line of the command language. */
  readonly execute = (line: string): Promise<CommandResult> =>
    this.call(() => {
      this.#interpreter ??= createInterpreter(this.host.control);
      return this.#interpreter.execute(line, 'gateway');
    });

  /** Begins a clean stop. */
  stop(): void {
    if (this.#isStopping) return;
    this.#isStopping = true;
    void this.call(async () => {
      if (this.isOpen) await drainRuntime(this.host).then(() => stopRuntime(this.host));
      this.#time.sockets.kill(this, 'crash');
    });
  }

  async #start({ address, config, join, statedBy = [], disk, isSingle }: ServerStart): Promise<void> {
    const time = this.#time.ofCluster;
    const hosts = { self: address, statedBy, secret: null, tls: null, ...(join !== null && { join }) };
    const seed = Math.floor(this.#time.random.unit() * 2 ** 31);
    const spec = { ...SIMULATED_SPEC, nodes: config.nodesPerServer, config, seed, hosts };
    const parts = { notify: this.#notify, execute: this.execute, launchNode: this.#launch, time };
    const surroundings = disk.surroundings(time.later, this.#time.random);
    // A single host that has added others starts as one of several.
    this.#opened =
      isSingle === true && disk.read()?.hosts === undefined
        ? this.#openSingle({ ...spec, hosts: null }, surroundings)
        : await openHost(spec, hosts, { ...parts, surroundings });
    this.#opened.runtime.board.onTrouble = ({ text }) => this.said.push(text);
    this.#checks.entered(address, disk.read()?.clusterId ?? '');
    await startRuntime(this.#opened);
    disk.heardOf = null;
  }

  #openSingle(spec: RuntimeSpec, surroundings: HostSurroundings): OpenRuntime {
    const placement = openPlacement(spec, { files: this.#disk, witnessDisk: this.#disk.root });
    const runtime = new ClusterRuntime(spec, placement, this.execute, this.#launch, this.#time.ofCluster);
    const local = new RuntimeControl(runtime);
    const host = { growth: GROWTH, placement, runtime, local, notify: this.#notify, surroundings };
    // A dynamic import would take real time.
    const control = new GrowingControl(host, async () => ({ grow }));
    return { runtime, local, control, group: () => control.group };
  }

  readonly #notify: NotifyHost = (code, text) => {
    this.said.push(text);
    if (code !== 'host-removed') return;
    for (const node of this.nodes.keys()) this.#checkEnd(node, this.#disk.read()?.isHostRemoved !== true);
    this.stop();
  };

  #checkEnd(node: number, hasMoved = false): void {
    const running = this.nodes.get(node);
    if (running !== undefined) this.#checks.ended(running.member, hasMoved);
  }

  readonly #launch: LaunchNode = (launch, hooks) => {
    const { address } = this;
    const { runtime, group } = this.host;
    const { node, disk } = launch.spec;
    const list = group()?.list;
    const member = {
      id: runtime.roster.raftId(node),
      hostId: (list && hostNamed(list, address)?.id) ?? -1,
      address,
    };
    const hasLost = runtime.roster.hasLost(node);
    const onExit = (exit: NodeExit): void => {
      hooks.onExit(exit);
      if (this.#isStopping) return;
      if (exit.reason === 'stopped') this.#checkEnd(node);
      else if (!hasLost && (exit.error !== null || runtime.disks.isRefused(node)))
        this.#checks.refused(member.id, exit.error?.message ?? 'a witness contradicts its files');
      this.nodes.delete(node);
    };
    const spec = { ...launch.spec, disk: { ...disk, kind: 'memory', files: new Map() } } as const;
    return new InThreadNode(
      { ...launch, spec },
      { ...hooks, onExit },
      openGateway,
      this.#time.ofCluster,
      sharedProgress(),
      { rig: this.#rig(member) },
    );
  };

  #rig(member: Member): NodeRig {
    const checks = this.#checks;
    const node = nodeOf(member.id);
    const isEmpty = !this.#disk.hasNodeData(node);
    let machine: StateMachine;
    let hasApplied = true;
    return {
      disk: this.#disk.openNode(node),
      segmentBytes: SEGMENT_BYTES,
      chance: this.#time.random.unit(),
      isShared: this.#hasOneThread,
      openSockets: this.#hasOneThread ? undefined : parts => new DirectSockets(parts),
      tune: options => options,
      sharesRounds: () => false,
      verifiesEntry: () => false,
      recovered: (storage, recovered) => {
        machine = recovered;
        if (isEmpty) checks.beganEmpty(member);
        checks.started(member, storage.recovery.epoch);
      },
      started: driver => {
        if (!this.#isStray) checks.watch(member, driver);
        this.nodes.set(node, { member, driver, machine });
      },
      trace: event => {
        if (event.ev !== 'apply') return;
        checks.applied(member, event.index, event.term, event.hash);
        hasApplied = true;
      },
      turned: () => {
        const driver = this.nodes.get(node)?.driver;
        if (hasApplied && driver !== undefined)
          checks.listed(machine.hosts, driver.configuration, driver.appliedIndex);
        hasApplied = false;
      },
    };
  }
}
