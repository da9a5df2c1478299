/**
 * A running cluster inside the runtime's thread. This class connects the supervisor, the router and the status.
 *
 * @module
 */

import { controlEndpointsOf } from '../../base/config/cluster-config.ts';
import { deriveSeed } from '../../base/random.ts';
import { orElse } from '../../base/text/bug-log.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import type { ControlFailure, ControlRequest } from '../../store/node/control.ts';
import { applySharedChange } from '../../store/storage/disk/shared-memory-disk.ts';
import type { SharedCertificates } from '../common/certificates/shared-certificates.ts';
import { ControlError, type ControlErrorCode } from '../common/rpc/control-error.ts';
import { asControlError } from '../common/rpc/control-failure.ts';
import { type ClusterTime, MACHINE_TIME } from '../common/time/cluster-time.ts';
import { Pace, TRAVEL_SHARE } from '../common/time/pace.ts';
import { PassedTime } from '../common/time/passed-time.ts';
import { ClientBoard, type ClientBoardOptions, type ClientGateway } from '../control/clients/client-board.ts';
import type { CommandResult } from '../control/handle.ts';
import { LogTimes } from '../control/status/log-times.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import { addressMarkOf } from '../control/status/node-report.ts';
import { StatusBoard } from '../control/status/status-board.ts';
import { DropSampler } from '../router/drop-sampler.ts';
import { createForwardingTable, ForwardingTable } from '../router/forwarding-table.ts';
import { Router } from '../router/router.ts';
import { lifecycleDetail } from '../supervisor/lifecycle-detail.ts';
import type { LaunchNode, RunningNode } from '../supervisor/running-node.ts';
import { SleepWatch } from '../supervisor/sleep-watch.ts';
import { Supervisor } from '../supervisor/supervisor.ts';
import { ClusterTrace } from './cluster-trace.ts';
import { ClusterView } from './cluster-view.ts';
import { DiskWatch } from './disk-watch.ts';
import { Narrator } from './follow/narrator.ts';
import { WriteFates } from './follow/write-fates.ts';
import { type ClusterSignal, NodeLauncher } from './node-launcher.ts';
import type { OtherHosts, Placement } from './placement.ts';
import { ProgressWatch } from './progress-watch.ts';
import {
  DRAIN_GRACE_MS,
  DRAIN_LIMIT_MS,
  DRAIN_ROUNDS,
  SLOW_READERS_LIMIT_MS,
  STORE_POPS_LIMIT_MS,
  timeLimitOf,
} from './request-time-limit.ts';
import type { Roster } from './roster.ts';
import { RuleBoard } from './rule-board.ts';
import type { RuntimeSpec, UnresolvedPop } from './runtime-protocol.ts';
import { SafetyWatch } from './safety-watch.ts';
import { startNodes } from './start-nodes.ts';
import { TimeControl } from './time-control.ts';

/** A node that does not report a variable within this time counts as silent. */
const VARIABLE_LIMIT_MS = 2_000;

/**
 * Longer sleeps of nodes are ended by the `SleepWatch` of this thread. The value is a fraction of the shortest election
 * timeout. It is below 1, because a part of the timeout may already have passed.
 */
const WATCHED_SLEEP_SHARE = 0.8;
/** The router's random numbers must not be those of a node. */
const ROUTER_SEED_PART = 0xffff;
/** Above this number of waiting changes of the members, the runtime refuses further ones. Without a leader, each waits for its timeout. */
const MAX_WAITING_CHANGES = 256;

export class ClusterRuntime {
  readonly spec: RuntimeSpec;
  readonly roster: Roster;
  readonly router: Router;
  readonly supervisor: Supervisor<RunningNode>;
  readonly board: StatusBoard;
  readonly clients: ClientBoard;
  readonly time: TimeControl;
  /** Null in a cluster of several hosts, where no router sees all messages. */
  narrator: Narrator | null;
  readonly fates: WriteFates;
  readonly view: ClusterView;
  readonly disks: DiskWatch;
  readonly rules = new RuleBoard(this);
  /** Nodes whose last `add` or `remove` has ended without an `OK`. Repeating that command succeeds even if nothing is left to do. */
  readonly interrupted = new Set<number>();
  /** Called for every report of a node in this process. */
  onReport: (node: number, report: NodeReport) => void = () => {};
  /** Called when the state or the role of a node, the leader, the membership or the speed has changed, until the cluster stops. */
  onChange: (() => void) | null = null;
  #changeMark = '';
  readonly #safety = new SafetyWatch((node, detail) => this.board.event(node, detail));
  readonly #logTimes = new LogTimes();
  /** Membership changes run one after the other. */
  #membership: Promise<unknown> = Promise.resolve();
  #waitingChanges = 0;
  #others: OtherHosts | null;
  readonly trace: ClusterTrace | null;
  readonly #sleeps: SleepWatch;
  readonly #progress: ProgressWatch;
  readonly #passed = new PassedTime();
  readonly #pace: Pace;
  readonly #time: ClusterTime;
  readonly #launcher: NodeLauncher;
  #sentAddresses = '';
  #isSpreadDue = false;

  /**
   * @param execute runs the `CHAOS` commands that the gateways of the nodes receive
   * @param time clock and timers, also of the nodes; `launchNode` must receive the same time separately
   */
  constructor(
    spec: RuntimeSpec,
    placement: Placement,
    execute: (line: string) => Promise<CommandResult>,
    launchNode: LaunchNode,
    time = MACHINE_TIME,
  ) {
    this.#time = time;
    this.#pace = new Pace(undefined, time.sharedMs);
    this.spec = spec;
    this.#others = placement.others;
    this.roster = placement.roster;
    this.board = new StatusBoard(
      {
        startedAtMs: time.wallMs(),
        clusterId: placement.clusterId,
        seed: spec.seed,
        durable: placement.durable,
        electionTimeoutMs: spec.config.electionTimeoutMaxMs,
        heartbeatMs: spec.config.heartbeatMs,
        control: controlEndpointsOf(spec.config),
      },
      time.wallMs,
    );
    this.clients = new ClientBoard({
      seed: spec.seed,
      gateways: () => this.#gateways(),
      checkNode: node => void this.roster.get(node),
      logs: { times: this.#logTimes, leader: () => this.view.leader() },
      emit: (node, detail) => this.board.event(node, detail),
    });
    const forwarding = createForwardingTable();
    const [minTravel, maxTravel] = TRAVEL_SHARE;
    const drops = new DropSampler(
      time.wallMs,
      loss => this.board.event(loss.from, loss),
      from => this.router.cutFrom(from),
    );
    this.router = new Router({
      size: Math.max(...this.roster.nodes) + 1,
      seed: deriveSeed(spec.seed, ROUTER_SEED_PART),
      now: time.runningMs,
      pace: this.#pace,
      travelMs: [spec.config.electionTimeoutMinMs * minTravel, spec.config.electionTimeoutMinMs * maxTravel],
      schedule: time.later,
      forwarding: new ForwardingTable(forwarding),
      onDrop: drop => drops.add(drop),
      onTracedDrop: id => this.trace?.lost(id),
      onFaults: () => this.#onLinksChanged(),
    });
    this.trace =
      spec.traceFile === null ? null : new ClusterTrace(spec.traceFile, this.router, spec.hosts === null);
    this.board.onReported = event => this.trace?.told(event);
    this.board.transcript.onCommand = detail => this.trace?.command(detail);
    this.board.transcript.onCall = call => this.trace?.call(call);
    this.time = new TimeControl({
      pace: this.#pace,
      router: this.router,
      clock: time,
      terms: () => this.#terms(),
      sendToNodes: () => this.#sendPace(),
      sendClocks: () => void this.sendClocks(),
    });
    this.narrator = placement.others === null ? this.#newNarrator() : null;
    this.fates = new WriteFates({
      router: this.router,
      status: () => this.view.status(),
      read: (node, variable) => this.#readVariable(node, variable),
      later: time.later,
      now: time.runningMs,
    });
    this.#sleeps = new SleepWatch(WATCHED_SLEEP_SHARE * spec.config.electionTimeoutMinMs, time.later);
    this.supervisor = new Supervisor<RunningNode>({
      launch: node => this.#launcher.launch(node),
      policy: spec.restartPolicy,
      now: time.wallMs,
      schedule: time.later,
      explain: (error, code) => this.rules.explain(error, code),
      onEvent: (node, event) => {
        if (event.kind === 'paused') this.trace?.node(node, 'pause');
        if (event.kind === 'resumed') this.trace?.node(node, 'resume');
        this.board.event(node, lifecycleDetail(event));
        if (event.kind === 'faulty') this.disks.failed(node, { code: event.code, message: event.error });
        this.spreadAddresses();
      },
    });
    this.disks = new DiskWatch(this, placement, time.later);
    const { roster, supervisor, router, board, clients, trace } = this;
    this.#progress = this.#newProgressWatch();
    this.view = new ClusterView({
      roster,
      supervisor,
      router,
      board,
      pace: this.#pace,
      progress: this.#progress,
      others: () => this.#others,
      logAtStart: node => this.disks.logAtStart(node),
      missingBytes: node => this.disks.room.missingBytes(node),
    });
    this.#launcher = new NodeLauncher({
      spec,
      clusterId: placement.clusterId,
      level: placement.level,
      roster,
      rules: this.rules,
      router,
      board,
      clients,
      sleeps: this.#sleeps,
      trace,
      forwarding,
      passedTime: this.#passed.shared,
      pace: this.#pace.shared,
      launchNode,
      hasOtherHosts: () => this.#others !== null || spec.growth?.isExpected === true,
      isRefused: node => this.disks.isRefused(node),
      api: { execute, status: () => this.status() },
      addresses: () => this.view.addresses(),
      onSignal: (node, signal) => this.#onSignal(node, signal),
      onExit: node => {
        this.#safety.ended(node);
        this.narrator?.elections.nodeEnded(node);
      },
    });
  }

  /** Null: all nodes run in this process. */
  get others(): OtherHosts | null {
    return this.#others;
  }

  /** Makes a running cluster of one host the first of several. */
  connectTo(others: OtherHosts): void {
    this.#others = others;
    this.disks.passToLinks();
    this.narrator?.dispose();
    this.narrator = null;
  }

  /**
   * Starts all nodes. Nodes with unreliable disks stay down as faulty, and damaged ones wait for their rebuild.
   * @throws if too few nodes are left, or at any other error, after all nodes are stopped again
   */
  async start(): Promise<void> {
    try {
      await startNodes(this);
    } catch (error) {
      await this.stop();
      throw error;
    }
  }

  /** Runs a change of the membership after the earlier ones. */
  inTurn<Result>(action: () => Promise<Result>): Promise<Result> {
    if (this.#waitingChanges >= MAX_WAITING_CHANGES)
      return Promise.reject(new ControlError('refused', 'too many membership changes at once'));
    this.#waitingChanges++;
    const result = asControlError(this.#membership.then(action));
    const onEnd = (): void => void this.#waitingChanges--;
    this.#membership = result.then(onEnd, onEnd);
    return result;
  }

  /**
   * Lets nodes of any host finish their clients' work before a planned stop. Never rejects: the stop follows in any case. Resolves with the
   * pops whose outcome is still unknown.
   */
  async drain(nodes: readonly number[] = this.supervisor.nodes): Promise<readonly UnresolvedPop[]> {
    const drained = await Promise.all(nodes.map(node => this.#drain(node).catch(orElse(null))));
    return drained.flatMap(pops => pops ?? []);
  }

  /** Lets drained nodes of any host serve again. Never rejects: a node that misses the call reopens after `DRAINED_LIMIT_MS`. */
  async reopen(nodes: readonly number[]): Promise<void> {
    const reopen = async (node: number): Promise<void> => {
      if (this.#others !== null && !this.roster.isLocal(node)) await this.#others.reopen(node);
      else await this.supervisor.process(node)?.rpc.call('reopen', [], DRAIN_LIMIT_MS);
    };
    await Promise.allSettled(nodes.map(reopen));
  }

  /** Drains the nodes of this process before `stop`, and lets them store their unresolved pops. Resolves with the pops that are not stored. */
  async drainAndStore(): Promise<readonly UnresolvedPop[]> {
    const { nodes } = this.supervisor;
    const drained = await Promise.all(nodes.map(node => this.#drain(node).catch(orElse(null))));
    const lost = nodes.map(async (node, at) => {
      const pops = drained[at];
      // A busy node that has answered too late may have unresolved pops too.
      return pops?.length === 0 ? [] : this.#storeUnresolved(node).catch(orElse(pops ?? []));
    });
    return (await Promise.all(lost)).flat();
  }

  async #storeUnresolved(node: number): Promise<readonly UnresolvedPop[]> {
    const { state } = this.supervisor.describe(node);
    if (state !== 'up') throw new ControlError('node-down', `node ${node} is ${state}`);
    const { rpc } = this.supervisor.running(node);
    const { commands, isStored } = await rpc.call('storeUnresolved', [], STORE_POPS_LIMIT_MS);
    if (!isStored) return commands.map(command => ({ node, command }));
    this.board.event(node, { code: 'pops-stored', count: commands.length });
    return [];
  }

  /** Resolves with null if the node has not answered. */
  async #drain(node: number): Promise<readonly UnresolvedPop[] | null> {
    if (this.#others !== null && !this.roster.isLocal(node)) return this.#others.drain(node);
    const isAlone = this.#others === null;
    const readersEndMs = performance.now() + SLOW_READERS_LIMIT_MS;
    const endMs = performance.now() + (isAlone ? 1 : DRAIN_ROUNDS) * DRAIN_LIMIT_MS;
    // Without a leader, only pops are worth the whole time.
    let limitMs = isAlone && this.view.leader() === null ? DRAIN_LIMIT_MS / 10 : DRAIN_LIMIT_MS;
    let graceMs = isAlone ? 0 : DRAIN_GRACE_MS;
    let commands: readonly string[] | null = null;
    for (let round = 0; round <= DRAIN_ROUNDS && limitMs > 0; round++) {
      if (commands?.length === 0 || this.supervisor.describe(node).state !== 'up') break;
      const { rpc } = this.supervisor.running(node);
      commands = await rpc.call('drain', [0.9 * limitMs, graceMs], limitMs).catch(() => commands);
      // A node that hangs has told nothing, and one host has no other hosts to wait for.
      if (commands === null && isAlone) break;
      // A pop may have taken its element. Hosts that look down may only stall, so the node waits whatever their state is.
      const leftMs = endMs - performance.now();
      limitMs = leftMs < DRAIN_LIMIT_MS / 10 ? 0 : Math.min(leftMs, DRAIN_LIMIT_MS);
      graceMs = 0;
    }
    const readersMs = readersEndMs - performance.now();
    // Unresolved pops must reach the disk first.
    if (commands?.length === 0 && readersMs > 0 && this.supervisor.describe(node).state === 'up')
      await this.supervisor
        .running(node)
        .rpc.call('sendReplies', [readersMs], readersMs)
        .catch(() => {});
    return commands?.map(command => ({ node, command })) ?? null;
  }

  async stop(): Promise<void> {
    this.onChange = null;
    this.clients.faults.dispose();
    this.narrator?.dispose();
    this.fates.dispose();
    this.disks.close();
    this.#progress.close();
    await this.supervisor.stopAll();
    this.router.dispose();
    this.#sleeps.dispose();
    this.trace?.close();
  }

  /** Returns the current leader. @throws ControlError `no-leader` */
  leader(): number {
    const leader = this.view.leader();
    if (leader === null) throw new ControlError('no-leader', 'no node leads a majority');
    return leader;
  }

  /** Sends a request to a node on any host. Resolves with the log index of the request. @throws ControlError */
  async ask(node: number, request: ControlRequest): Promise<number> {
    if (this.#others !== null && !this.roster.isLocal(node)) return this.#others.ask(node, request);
    return askNode(this.supervisor.running(node), request);
  }

  /** Advances the time of all nodes in this process by `ms` at once. */
  passTime(ms: number): void {
    this.#passed.pass(ms);
  }

  /** Resets the wall clocks of all nodes to the real time after `passTime`. @returns false if they already show the real time */
  async returnToToday(): Promise<boolean> {
    if (this.#passed.wallMs === 0) return false;
    this.#passed.forget();
    await this.sendClocks();
    return true;
  }

  /** Makes the leader query the clocks of the other nodes immediately and send them the result. */
  async sendClocks(): Promise<void> {
    const running = this.supervisor.nodes.flatMap(node => this.supervisor.process(node) ?? []);
    await Promise.allSettled(running.map(({ rpc }) => rpc.call('clocksWereSet', [])));
  }

  /** Asks the running nodes of this process for the highest index that they have applied. Their reports can be older. */
  async appliedIndex(timeoutMs?: number): Promise<number> {
    const running = this.supervisor.nodes.flatMap(node => this.supervisor.process(node) ?? []);
    const asked = running
      .filter(({ isPaused }) => !isPaused)
      .map(({ rpc }) => rpc.call('appliedIndex', [], timeoutMs));
    const replies = await Promise.allSettled(asked);
    return Math.max(0, ...replies.flatMap(reply => (reply.status === 'fulfilled' ? [reply.value] : [])));
  }

  /** Sets whether a client watches the status at an interval. Idle nodes then send more reports. */
  setWatched(isWatched: boolean): void {
    this.#launcher.isWatched = isWatched;
    for (const node of this.supervisor.nodes) this.supervisor.process(node)?.setWatched(isWatched);
  }

  status(): ClusterStatus {
    const clientFaults = this.clients.faults.status();
    const rules = this.rules.broken;
    const seen = rules === undefined ? this.view.status() : { ...this.view.status(), rules };
    const status = clientFaults.length === 0 ? seen : { ...seen, clientFaults };
    const { certificates } = this.#launcher;
    return certificates === null
      ? status
      : { ...status, certificateExpiresAtMs: certificates.state.expiresAtMs };
  }

  /** Gives the gateways these certificates, and each renewal. Call this before `start`. */
  enableTls(certificates: SharedCertificates): void {
    this.#launcher.certificates = certificates;
    certificates.subscribe(() =>
      this.#sendToNodes(({ rpc }) => rpc.call('setCertificates', [certificates.state])),
    );
  }

  /** Sends the addresses and states of all nodes to every running node, if they have changed. */
  spreadAddresses(): void {
    this.#noticeChange();
    const addresses = this.view.addresses();
    const reported = JSON.stringify(addresses);
    if (reported === this.#sentAddresses) return;
    this.#sentAddresses = reported;
    this.#sendToNodes(({ rpc }) => rpc.call('setAddresses', [addresses]));
  }

  /** One command may change many links, so the addresses are sent after the last of them. */
  #onLinksChanged(): void {
    this.trace?.linksChanged();
    if (this.#isSpreadDue) return;
    this.#isSpreadDue = true;
    queueMicrotask(() => {
      this.#isSpreadDue = false;
      this.spreadAddresses();
    });
  }

  #noticeChange(): void {
    if (this.onChange === null) return;
    const mark = this.view.changeMark();
    if (mark === this.#changeMark) return;
    this.#changeMark = mark;
    this.onChange();
  }

  /** Allows a new level after all members support it. */
  allowLevel(level: number): void {
    this.#launcher.allowedLevel = level;
    this.#sendToNodes(({ rpc }) => rpc.call('allowLevel', [level]));
  }

  /** Calls all running nodes. A paused node hears it after it resumes. A node that ends in the meantime learns the same at its next start. */
  #sendToNodes(emit: (node: RunningNode) => Promise<unknown>): void {
    for (const node of this.supervisor.nodes) {
      const process = this.supervisor.process(node);
      if (process !== null) emit(process).catch(() => {});
    }
  }

  #newProgressWatch(): ProgressWatch {
    const { supervisor, board } = this;
    const activityOf = (node: number) => {
      const process = supervisor.describe(node).state === 'up' ? supervisor.process(node) : null;
      return process === null ? [] : [[node, process.sleeper.flags.activity] as const];
    };
    return new ProgressWatch({
      board,
      heartbeatMs: this.spec.config.heartbeatMs,
      hasOwnThreads: this.spec.threads === 'many' && this.#time === MACHINE_TIME,
      running: () => new Map(supervisor.nodes.flatMap(activityOf)),
      leader: () => this.view.leader(),
      speed: () => this.#pace.speed,
      onChange: (node, isStalled) => {
        board.stallChanged(node, isStalled);
        this.spreadAddresses();
      },
      later: this.#time.later,
    });
  }

  async #readVariable(node: number, variable: string): Promise<unknown> {
    if (this.#others !== null && !this.roster.isLocal(node))
      return this.#others.read(node, variable, VARIABLE_LIMIT_MS);
    const { rpc } = this.supervisor.running(node);
    return rpc.call('perform', [{ kind: 'debug', node, variable }], VARIABLE_LIMIT_MS);
  }

  #newNarrator(): Narrator {
    return new Narrator({
      timeouts: this.spec.config,
      router: this.router,
      time: this.time,
      now: this.#time.runningMs,
      sharedMs: this.#time.sharedMs,
      later: this.#time.later,
      status: () => this.view.status(),
      runningNode: node => {
        const process = this.supervisor.nodes.includes(node) ? this.supervisor.process(node) : null;
        return process !== null && this.supervisor.describe(node).state === 'up' ? process : null;
      },
    });
  }

  #terms(): ReadonlyMap<number, number> {
    const running = this.supervisor.nodes.filter(node => this.supervisor.process(node) !== null);
    return new Map(running.map(node => [node, this.board.lastReport(node)?.raft?.term ?? 0]));
  }

  #sendPace(): void {
    this.trace?.speed(this.#pace.speed);
    this.#sendToNodes(({ rpc }) => rpc.call('paceChanged', []));
    this.#noticeChange();
  }

  #gateways(): ReturnType<ClientBoardOptions['gateways']> {
    return this.supervisor.nodes.flatMap(node => {
      const process = this.supervisor.process(node);
      if (process === null) return [];
      return [{ isPaused: process.isPaused, gateway: gatewayOver(process.rpc) }];
    });
  }

  #onSignal(node: number, signal: ClusterSignal): void {
    switch (signal.kind) {
      case 'report': {
        const before = addressMarkOf(this.board.lastReport(node));
        this.board.report(node, signal.report);
        this.#progress.start();
        this.#logTimes.add(node, signal.report.raft, this.#time.wallMs());
        if (addressMarkOf(signal.report) !== before) this.spreadAddresses();
        this.disks.reported(node, signal.report);
        if (signal.report.raft !== null)
          this.#safety.reported(node, signal.report.raft, this.#keepsVotes(node));
        this.onReport(node, signal.report);
        this.#noticeChange();
        this.view.countRouted();
        return;
      }
      case 'event':
        this.board.event(node, signal.detail);
        if (signal.detail.code === 'vote' && this.#keepsVotes(signal.detail.voter))
          this.#safety.voted(signal.detail.voter, { term: signal.detail.term, candidate: node });
        return;
      case 'raft':
        this.narrator?.report(node, signal.report, signal.atMs, signal.log);
        return;
      case 'file':
        applySharedChange(this.roster.get(node).files, signal.change);
        return;
      case 'hosts':
        this.#others?.receiveList(signal.list);
        return;
      case 'opened':
        this.disks.opened(node, signal.start);
        return;
      case 'listening':
        this.#onListening(node, signal.port);
        return;
      default:
        throw new TypeError(`unexpected signal ${JSON.stringify(signal satisfies never)}`);
    }
  }

  /** A vote names only its node, so it may come from an earlier incarnation. A node with refused files is known to have lost its votes. */
  #keepsVotes(node: number): boolean {
    const { roster } = this;
    return (
      roster.has(node) &&
      roster.isLocal(node) &&
      roster.get(node).record.incarnation === 0 &&
      !this.disks.isRefused(node)
    );
  }

  #onListening(node: number, port: number): void {
    const { address } = this.roster.get(node);
    if (address.port === port) return;
    this.roster.update(node, { address: { ...address, port } });
    this.spreadAddresses();
  }
}

function gatewayOver(rpc: RunningNode['rpc']): ClientGateway {
  return {
    setClientFaults: faults => rpc.call('setClientFaults', [faults]),
    clients: () => rpc.call('clients', []),
    disconnectClients: which => rpc.call('disconnectClients', [which]),
    resetClients: () => rpc.call('resetClients', []),
    recordCalls: isOn => rpc.call('recordCalls', [isOn]),
    markCalls: mark => rpc.call('markCalls', [mark]),
  };
}

const CODES: Readonly<Record<ControlFailure, ControlErrorCode>> = {
  'bad-node': 'bad-node',
  'not-leader': 'no-leader',
  outdated: 'outdated',
  refused: 'refused',
  stopping: 'node-down',
  timeout: 'timeout',
};

/**
 * Sends an operator's request to one node, and converts errors to the codes of `ClusterControl`.
 *
 * Returns the log index of the request. @throws ControlError
 */
async function askNode(process: RunningNode, request: ControlRequest): Promise<number> {
  const result = await asControlError(process.rpc.call('control', [request], timeLimitOf(request)));
  if (result.ok) return result.index;
  throw new ControlError(CODES[result.code], result.message);
}
