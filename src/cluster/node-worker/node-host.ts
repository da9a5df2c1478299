/**
 * Runs one node: connects the pure driver to a real clock, disk, random source and network.
 *
 * @module
 */

import { randomBytes } from 'node:crypto';
import { deriveSeed, Random } from '../../base/random.js';
import { codeOf, messageOf } from '../../base/text/errors.js';
import {
  type HealthProblem,
  healthOf,
  isDiskProblem,
  ownProblem,
} from '../../contract/status/node-health.js';
import type { EmbeddedEngines } from '../../store/engine/embedded.js';
import { ExecutionProgress } from '../../store/kv/progress.js';
import type { StateMachine } from '../../store/kv/state-machine.js';
import { setHashKey } from '../../store/kv/store/key-hash.js';
import type { ControlRequest, ControlResult } from '../../store/node/control.js';
import { NodeDriver } from '../../store/node/driver.js';
import type { DriverOptions } from '../../store/node/driver-options.js';
import type { Environment, GatewayMessage } from '../../store/node/environment.js';
import { loadMachine } from '../../store/node/load-machine.js';
import { nodeIndex, nodeOf, raftIdOf } from '../../store/node/peer-id.js';
import type { TraceEvent } from '../../store/node/trace/trace.js';
import type { Frame } from '../../store/node/wire/frame.js';
import { NONE, type RaftId } from '../../store/raft/types/ids.js';
import type { NodeStorage } from '../../store/storage/node-storage.js';
import { clientLimits } from '../common/threads/client-limits.js';
import { Pace, TRAVEL_SHARE } from '../common/time/pace.js';
import { PassedTime } from '../common/time/passed-time.js';
import { TimerLag } from '../common/time/timer-lag.js';
import { TraceFile } from '../common/trace-file.js';
import type { NodeAddress, NodeApi, NodeSpec } from '../control/node-protocol.js';
import { freeBytesAt } from '../data/disk-space.js';
import { nodeStartOf } from '../data/node-start.js';
import { DRAINED_LIMIT_MS } from '../runtime/request-time-limit.js';
import { Backups } from './backups.js';
import { ClusterLimit } from './cluster-limit.js';
import { driverSettings, nodeTiming } from './driver-settings.js';
import { FormerLeader } from './former-leader.js';
import { ForwardedReads } from './forwarded-reads.js';
import { HashKeeper } from './hash-keeper.js';
import { IdleCores } from './idle-cores.js';
import { KvCalls } from './kv-calls.js';
import { MessageTrace } from './message-trace.js';
import { nodeApi } from './node-api.js';
import { NodeClock } from './node-clock.js';
import { type NodeDisk, openNodeDisk, openNodeStorage } from './node-disk.js';
import { type ClientRequests, nodeEngines } from './node-engines.js';
import type { NodeGateway, OpenNodeGateway, OtherGateways } from './node-gateway.js';
import { type NodeLimit, nodeLimitOf } from './node-limit.js';
import { type LoopHooks, NodeLoop } from './node-loop.js';
import type { NodePlace } from './node-place.js';
import { NodeReporter } from './node-reporter.js';
import { RoundSharing } from './round-sharing.js';

/**
 * Sets a random hash key. Clients choose their keys, and without a secret hash key they could cause collisions on
 * purpose. Call this before the first node of a thread starts.
 */
export function drawHashKey(): void {
  setHashKey([randomBytes(4).readInt32LE(), randomBytes(4).readInt32LE()]);
}

/** The runtime has opened the same file at its start. If its folder was deleted since then, the node must still restart. */
function openTrace(place: NodePlace): TraceFile | null {
  const { traceFile } = place.spec;
  try {
    return traceFile === null ? null : new TraceFile(traceFile);
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
    place.emit({ kind: 'event', detail: { code: 'trace-lost', message: messageOf(error) } });
    return null;
  }
}

/** Maximum time between two turns, even if the node's clock stands still. Status reports are sent during turns. */
const LONGEST_SLEEP_MS = 10_000;

export class NodeHost {
  readonly #place: NodePlace;
  readonly #spec: NodeSpec;
  readonly #clock: NodeClock;
  readonly #pace: Pace;
  readonly #passed: PassedTime;
  readonly #random: Random;
  readonly #trace: TraceFile | null;
  readonly #messages: MessageTrace | null;
  readonly #disk: NodeDisk;
  readonly #storage: NodeStorage;
  readonly #machine: StateMachine;
  readonly #ownLimit: NodeLimit;
  readonly #clusterLimit: ClusterLimit;
  readonly #backups: Backups;
  readonly #hashes: HashKeeper;
  readonly #cores: IdleCores | null;
  readonly #driver: NodeDriver;
  readonly #engines: EmbeddedEngines;
  readonly #kv: KvCalls;
  readonly #forwarded: ForwardedReads;
  readonly #formerLeader: FormerLeader;
  readonly #sharing: RoundSharing;
  readonly #loop: NodeLoop;
  readonly #reporter: NodeReporter;
  /** Shared with the gateway and updated in place. */
  readonly #addresses: NodeAddress[];
  #gateway: NodeGateway | null = null;
  #cancelWakeUp: () => void = () => {};
  /** The last draining. Null while the node takes work from clients. */
  #drained: Promise<readonly string[]> | null = null;
  #reopening: NodeJS.Timeout | undefined;
  #isReleased = false;
  #hasEnded = false;
  #takeGatewayMessage: (message: GatewayMessage) => void = () => {};
  /** Leader and term that were last written to the node's shared flags. */
  #followed: RaftId = NONE;
  #followedTerm = 0;
  /** `NodeDriver.readDelegate` after the last turn. */
  #readDelegate: RaftId = NONE;

  /** Recovers the node from its disk. @throws any problem that storage finds */
  constructor(place: NodePlace) {
    const { spec, flags, time, rig } = place;
    const now = time.runningMs;
    this.#place = place;
    this.#spec = spec;
    this.#pace = new Pace(spec.pace, time.sharedMs);
    this.#trace = openTrace(place);
    this.#messages = this.#trace === null ? null : new MessageTrace(this.#trace, spec.node, this.#pace);
    this.#addresses = [...spec.addresses];
    this.#sharing = new RoundSharing(place, this.#addresses);
    this.#clock = new NodeClock(spec.clock, this.#pace, time);
    this.#formerLeader = new FormerLeader(spec.config.electionTimeoutMaxMs, () =>
      this.#clock.paced.monotonicMs(),
    );
    this.#passed = new PassedTime(spec.passedTime);
    const diskRandom = new Random(deriveSeed(spec.seed, spec.incarnation));
    this.#disk = openNodeDisk(
      rig === undefined ? spec.disk : { kind: 'given', disk: rig.disk },
      diskRandom,
      change => place.emit({ kind: 'file', change }),
      time,
      place.reuseMemory,
      flags.activity,
    );
    try {
      this.#storage = openNodeStorage(
        this.#disk.disk,
        spec,
        detail => place.emit({ kind: 'event', detail }),
        rig?.segmentBytes,
        rig?.chance,
      );
      this.#machine = loadMachine(this.#storage, spec.level);
      this.#machine.progress = new ExecutionProgress(place.progress ?? flags.progress);
      this.#machine.readLimits = clientLimits(spec.config).script;
    } catch (error) {
      this.#disk.end();
      this.#trace?.close();
      throw error;
    }
    rig?.recovered(this.#storage, this.#machine);
    const { starts, epoch } = this.#storage.recovery;
    this.#random = new Random(deriveSeed(spec.seed, starts));
    this.#disk.setFault(spec.diskFault);
    const timerLag = new TimerLag(now, spec.config.heartbeatMs);
    const hooks: LoopHooks = {
      collect: () => place.links.collect?.(),
      turn: () => this.#turn(),
      tick: count => this.#driver.tick(count),
      quietTicks: () => this.#driver.quietTicks,
      turnDueMs: nowMs => Math.min(this.#driver.turnDueMs, this.#reportDueMs(nowMs)),
      heardAgoMs: () => this.#heardAgoMs(),
      onPaused: () => place.emit({ kind: 'paused' }),
      starvation: {
        ticksUntilElection: () => this.#driver.ticksUntilElection,
        onLostTime: () => this.#driver.missedHeartbeat(),
        onLate: lateMs => timerLag.addIfMissed(lateMs),
      },
    };
    const mayWrite = (): boolean => !this.#hasEnded && !this.#disk.lacksFiles;
    this.#hashes = new HashKeeper(spec.disk.kind === 'real' ? spec.disk.directory : null, mayWrite);
    const startPhase = this.#hashes.isOutvoted ? 'differs' : 'loading';
    const configured: DriverOptions = { startPhase, ...driverSettings(spec, nodeTiming(spec.config), epoch) };
    const options = rig?.tune(configured) ?? configured;
    this.#loop = new NodeLoop(flags, this.#clock.paced, options.tickMs, options.heartbeatTicks, hooks, time);
    this.#driver = new NodeDriver(options, {
      environment: this.#environment(),
      storage: this.#storage,
      machine: this.#machine,
    });
    rig?.started(this.#driver, this.#loop);
    this.#driver.allowLevel(spec.allowedLevel);
    this.#cores = IdleCores.open(spec.config.idleCores, why =>
      place.emit({ kind: 'event', detail: { code: 'cores-sleep', message: why } }),
    );
    this.#ownLimit = nodeLimitOf(spec.config.dataLimitMb, spec.memory, this.#machine, this.#driver);
    this.#clusterLimit = new ClusterLimit(spec.node, this.#ownLimit, this.#machine);
    this.#setAddresses(spec.addresses);
    const parts = { driver: this.#driver, machine: this.#machine, disk: this.#disk, now };
    this.#engines = nodeEngines({
      trouble: () => this.#trouble(this.#clusterLimit.refusal() !== null),
      ...parts,
      addresses: this.#addresses,
      requests: this.#requests(),
      isOnDisk: spec.disk.kind === 'real',
    });
    this.#forwarded = new ForwardedReads({
      node: spec.node,
      engine: this.#engines.open(),
      others: this.#others(),
      later: (action, delayMs) => time.later(action, delayMs),
      timeoutMs: spec.config.rpcTimeoutMs,
      settle: outcome => this.#engines.settle(outcome),
    });
    this.#backups = new Backups({
      storage: this.#storage,
      control: request => this.#control(request),
      machine: this.#machine,
      clusterId: spec.clusterId,
      voters: () => this.#driver.configuration.voters.length,
      differs: () => !this.#driver.allows('copy'),
      readIndex: () => this.#forwarded.index,
      now,
    });
    this.#kv = new KvCalls(this.#engines.open(), clientLimits(spec.config), this.#clusterLimit);
    this.#reporter = new NodeReporter({
      place,
      ...parts,
      trouble: this.#trouble,
      engines: this.#engines,
      ownLimit: this.#ownLimit,
      clusterLimit: this.#clusterLimit,
      pace: this.#pace,
      timerLag,
      gateway: () => this.#gateway,
    });
  }

  /** Opens the node's port, then starts to participate in the cluster. */
  async open(openNodeGateway: OpenNodeGateway): Promise<void> {
    const gateway = await openNodeGateway({
      engine: this.#engines.open(),
      spec: this.#spec,
      addresses: this.#addresses,
      admin: this.#place.cluster,
      others: this.#others(),
      reportCalls: reports => this.#place.emit({ kind: 'calls', reports }),
      backups: this.#backups,
      dataLimit: this.#clusterLimit,
      sharing: this.#sharing,
      dataBytes: () => this.#machine.byteSize,
      report: text => this.#place.emit({ kind: 'event', detail: { code: 'gateway-problem', message: text } }),
    });
    this.#gateway = gateway;
    // The node was killed while its port was being opened.
    if (this.#hasEnded) {
      await gateway.close();
      return;
    }
    const self = raftIdOf(nodeIndex(this.#spec.node), this.#spec.incarnation);
    this.#place.emit({ kind: 'opened', start: nodeStartOf(self, this.#storage.recovery) });
    this.#place.emit({ kind: 'listening', port: gateway.port });
    this.#place.serve(
      nodeApi({
        driver: this.#driver,
        loop: this.#loop,
        clock: this.#clock,
        disk: this.#disk,
        kv: this.#kv,
        sockets: this.#place.links.sockets,
        connection: gateway.connection,
        clients: gateway.clients,
        setCertificates: gateway.setCertificates,
        reportNow: () => this.#reporter.report(),
        hasWaitingFrames: () => this.#place.flags.mailbox.waiting().frames > 0,
        control: request => this.#control(request),
        setAddresses: addresses => this.#setAddresses(addresses),
        drain: (limitMs, graceMs) => this.#drain(gateway, limitMs, graceMs),
        reopen: () => this.#reopen(gateway),
        sendReplies: limitMs => gateway.sendReplies(limitMs),
        storeUnresolved: () => this.#storeUnresolved(gateway),
        stop: () => this.#stop(),
      }),
    );
    this.#place.links.open(
      frame => this.#receive(frame),
      () => this.#loop.wake(),
    );
    this.#loop.start(this.#random.unit());
    this.#wakeLater();
    const { voters } = this.#driver.configuration;
    // A single voter is its own majority, so there is no reason to wait for an election timeout.
    if (voters.length === 1 && voters[0] === self) void this.#control({ kind: 'campaign' });
    this.#place.emit({ kind: 'ready' });
    this.#loop.wake();
  }

  #others(): OtherGateways {
    return {
      broadcast: bytes => {
        const reported = this.#driver.broadcast(bytes);
        this.#loop.wake();
        return reported;
      },
      answer: (question, bytes) => {
        this.#driver.answer(question, bytes);
        this.#loop.wake();
      },
      listen: listener => {
        this.#takeGatewayMessage = listener;
      },
    };
  }

  /** Pauses the node until `goOn`. Clients can still connect but receive no replies. Other nodes in this thread continue. */
  hold(): void {
    this.#loop.hold();
    this.#gateway?.hold(true);
  }

  goOn(): void {
    this.#gateway?.hold(false);
    this.#loop.goOn();
  }

  /**
   * Stops the node immediately, without writing or sending anything else. Resolves when its port and all connections
   * are closed.
   */
  async kill(): Promise<void> {
    this.#hasEnded = true;
    this.#disk.end();
    this.#release();
    await this.#gateway?.close();
  }

  /** Releases everything except the disk and the port. */
  #release(): void {
    if (this.#isReleased) return;
    this.#isReleased = true;
    this.#loop.stop();
    this.#cancelWakeUp();
    clearTimeout(this.#reopening);
    this.#trace?.close();
    this.#cores?.release();
    this.#ownLimit.close?.();
    this.#forwarded.close();
  }

  #wakeLater(): void {
    this.#cancelWakeUp = this.#place.time.later(() => {
      this.#backups.closeIdle();
      this.#loop.wake();
      this.#wakeLater();
    }, LONGEST_SLEEP_MS);
  }

  #receive(frame: Frame): void {
    this.#messages?.received(frame);
    this.#driver.receive(frame);
    this.#loop.heard();
  }

  /** Wakes the node, so that it notices a pause, or because it has slept long enough. */
  wake(): void {
    this.#loop.checkPause();
    this.#loop.wake();
  }

  /** Passes the requests of clients to the driver, and schedules a turn for them. */
  #requests(): ClientRequests {
    const now = this.#place.time.runningMs;
    return {
      submit: (id, batch) => {
        this.#cores?.called(now());
        this.#disk.look();
        this.#driver.submit(id, batch);
        this.#loop.called();
      },
      read: (id, commands, consistency, database, predecessor) => {
        this.#cores?.called(now());
        const { readDelegate } = this.#driver;
        const mustForward = readDelegate !== NONE && consistency !== 'stale' && predecessor === undefined;
        if (mustForward && this.#forwarded.send({ id, commands, database }, nodeOf(readDelegate))) return;
        this.#driver.read(id, commands, consistency, database, predecessor);
        this.#loop.called();
      },
    };
  }

  /** Environment of the driver. Trace events are written to the file before other nodes or clients can see their effects. */
  #environment(): Environment {
    const { node } = this.#spec;
    const { links, rig } = this.#place;
    const trace = this.#trace;
    const traceEvent = (event: TraceEvent): void => {
      trace?.add(node, event);
      rig?.trace?.(event);
    };
    return {
      nowMs: () => this.#clock.nowMs() + this.#passed.wallMs,
      // Add the time that a test has skipped. Only ticks ignore that time, because the nodes would take it for silence and start elections.
      monotonicMs: () => this.#clock.monotonicMs() + this.#passed.monotonicMs,
      keysMs: () => this.#clock.keysMs() + this.#passed.monotonicMs,
      pacedMs: () => this.#clock.paced.monotonicMs(),
      addedTravelMs: () =>
        this.#pace.isSlowed ? this.#spec.config.electionTimeoutMinMs * TRAVEL_SHARE[1] : 0,
      random: () => this.#random.unit(),
      // The trace reads the bytes of every message.
      sharesMemory: this.#place.isShared && trace === null,
      sharesThread: this.#place.isShared,
      sharesRounds: this.#sharing.isOn,
      send: frame => links.send(this.#messages?.sent(frame) ?? frame),
      flush: () => {
        trace?.flush();
        links.flush();
      },
      outcome: outcome => {
        trace?.flush();
        this.#engines.settle(outcome);
      },
      gatewayMessage: message => {
        if (!this.#forwarded.take(message)) this.#takeGatewayMessage(message);
      },
      freeBytes: () => this.#freeBytes(),
      memberLimits: () => this.#clusterLimit.toLog(),
      diskProblem: () => (this.#disk.lacksFiles ? healthOf('data-missing').cause : null),
      trace: trace === null && rig?.trace == null ? null : traceEvent,
      ...(rig !== undefined && { verifiesEntry: rig.verifiesEntry }),
      event: detail => this.#place.emit({ kind: 'event', detail }),
      wake: () => this.#loop.wake(),
      fault: error => {
        trace?.flush();
        this.#place.fail(error);
      },
      removed: () => this.#place.emit({ kind: 'event', detail: { code: 'left' } }),
    };
  }

  /** Returns this node's share of the free disk space. The nodes of a host share its disk, and take their snapshots at about the same time. */
  #freeBytes(): number {
    const { disk, node } = this.#spec;
    if (disk.kind !== 'real' || this.#place.rig !== undefined) return Number.POSITIVE_INFINITY;
    const host = this.#addresses.find(address => address.node === node)?.host;
    const neighbours = this.#addresses.filter(address => address.host === host && address.node !== node);
    return (freeBytesAt(disk.directory) ?? Number.POSITIVE_INFINITY) / (1 + neighbours.length);
  }

  /** Runs one turn. An error only ends this node, not the other nodes in this thread. */
  #turn(): boolean {
    const { activity } = this.#place.flags;
    activity.setWorking(true);
    try {
      return this.#work();
    } catch (error) {
      this.#place.fail(error);
      return false;
    } finally {
      activity.setWorking(this.#driver.isWithinEntry);
    }
  }

  #work(): boolean {
    this.#disk.look();
    const hasMore = this.#driver.turn();
    this.#forwardWaitingReads();
    this.#trace?.flush();
    this.#reporter.reportHosts();
    const { leader, term, audited, comparison } = this.#driver;
    this.#hashes.note(audited, comparison);
    const isStopped = term !== this.#followedTerm && this.#pace.stopNow('term');
    this.#disk.setSyncMode(this.#hasWorkDuringSync() ? 'async' : 'blocking');
    const isNewReign = leader !== this.#followed || term !== this.#followedTerm;
    if (isNewReign) {
      this.#followed = leader;
      this.#followedTerm = term;
      this.#place.flags.follow(leader, term);
    }
    // Report a new leader at once, because the failover lasts until the runtime knows that leader.
    if (isStopped || (isNewReign && leader !== NONE)) this.#reporter.report();
    else this.#reporter.reportIfDue();
    if (this.#formerLeader.mustDisconnect(this.#driver.role === 'leader', this.#takesWrites))
      this.#dismissClients();
    this.#gateway?.setDiskFull(this.#driver.isReadOnly);
    this.#place.links.turnEnded?.();
    this.#place.rig?.turned(hasMore);
    return hasMore;
  }

  /** Forwards the reads that began before the disk was full, or before the node knew its leader. They would otherwise time out. */
  #forwardWaitingReads(): void {
    const { readDelegate } = this.#driver;
    if (readDelegate !== this.#readDelegate) this.#forwarded.refuseOrdered();
    this.#readDelegate = readDelegate;
    if (readDelegate === NONE) return;
    for (const read of this.#driver.takeReads()) this.#forwarded.send(read, nodeOf(readDelegate), true);
  }

  readonly #trouble = (isMemoryFull: boolean): HealthProblem | undefined =>
    ownProblem({
      lacksFiles: this.#disk.lacksFiles,
      isDiskFull: this.#driver.isReadOnly,
      differs: this.#hashes.isDifferent || this.#driver.phase === 'differs',
      isMemoryFull,
    });

  /** Whether a client's write can succeed at this node. Only the runtime can tell that the node is stalled; it then clears `canServe`. */
  readonly #takesWrites = (): boolean =>
    this.#driver.leader !== NONE &&
    !isDiskProblem(this.#trouble(false)) &&
    this.#addresses.find(({ node }) => node === this.#spec.node)?.canServe !== false;

  #dismissClients(): void {
    const count = this.#gateway?.dismissClients() ?? 0;
    if (count > 0) this.#place.emit({ kind: 'event', detail: { code: 'clients-dismissed', count } });
  }

  /**
   * True if the thread has other work during a disk sync. A leader can serve reads, clients and followers meanwhile,
   * and the majority may sync without the leader. For a follower, or for a leader without followers, an asynchronous
   * sync only adds a wake-up, unless other nodes share the thread, or the sync is so slow that heartbeats need replies meanwhile.
   */
  #hasWorkDuringSync(): boolean {
    const { role, configuration, hasSlowDisk } = this.#driver;
    return this.#place.isShared || hasSlowDisk || (role === 'leader' && configuration.voters.length > 1);
  }

  #heardAgoMs(): number | null {
    const heard = this.#place.flags.takeHeartbeat();
    if (heard === null) return null;
    const { term } = this.#driver;
    if ((term | 0) !== heard.term || !this.#driver.onLeaderContact(heard.leader, term)) return null;
    return heard.agoMs * this.#clock.paced.rate;
  }

  /** Time of the next report on the clock of the ticks, whose current time is `nowMs`. */
  #reportDueMs(nowMs: number): number {
    const { dueMs } = this.#reporter;
    if (!Number.isFinite(dueMs)) return dueMs;
    return nowMs + (dueMs - this.#place.time.runningMs()) * this.#clock.paced.rate;
  }

  #setAddresses(addresses: readonly NodeAddress[]): void {
    this.#addresses.splice(0, this.#addresses.length, ...addresses);
    this.#clusterLimit.setAddresses(addresses);
  }

  async #control(request: ControlRequest): Promise<ControlResult> {
    const result = await new Promise<ControlResult>(resolve => {
      this.#driver.control(request, resolve);
      this.#loop.wake();
    });
    // The next command must not find the removed node among the voters of the status.
    if (request.kind === 'remove' && !this.#hasEnded) this.#reporter.report();
    return result;
  }

  #drain(gateway: NodeGateway, limitMs: number, graceMs: number): Promise<readonly string[]> {
    clearTimeout(this.#reopening);
    this.#reopening = setTimeout(() => void this.#reopen(gateway), limitMs + DRAINED_LIMIT_MS).unref();
    this.#setDraining(true);
    this.#drained = gateway.drain(limitMs, graceMs);
    return this.#drained;
  }

  async #reopen(gateway: NodeGateway): Promise<void> {
    const drained = this.#drained;
    // The draining closes the port. Wait for its end, or it could close the port that was just reopened.
    await drained;
    if (drained === null || drained !== this.#drained || this.#hasEnded || !this.#driver.isRunning) return;
    this.#drained = null;
    clearTimeout(this.#reopening);
    await gateway.reopen().then(
      () => this.#setDraining(false),
      (error: Error) => this.#place.fail(error),
    );
  }

  #setDraining(isDraining: boolean): void {
    this.#driver.drain(isDraining);
    this.#reporter.report();
  }

  async #storeUnresolved(gateway: NodeGateway): ReturnType<NodeApi['storeUnresolved']> {
    // List the unresolved pops and close the connections without an `await` in between. Otherwise a client could still receive a listed
    // element, and the next start would put that element back as a duplicate.
    const { commands, waits } = gateway.unresolved();
    const closed = this.#endWork();
    const isWritten = waits.length > 0 && this.#driver.keepUndelivered(waits);
    await closed;
    // The pops survive the stop only on a real disk, and only if each has an id. A pop from below format level 8 has none.
    const isStored = isWritten && this.#spec.disk.kind === 'real' && waits.length === commands.length;
    return { commands, isStored };
  }

  /** Closes all connections and stops the driver at once. Resolves when the port is closed. */
  async #endWork(): Promise<void> {
    const driver = this.#driver;
    if (driver.isRunning && !driver.isWithinEntry)
      this.#hashes.note({ index: driver.appliedIndex, hash: driver.stateHash }, driver.comparison);
    // A client that still waits loses its connection. Clients retry after that, but many give up after an error.
    const closed = this.#gateway?.close();
    driver.stop();
    this.#release();
    await closed;
  }

  async #stop(): Promise<void> {
    await this.#endWork();
    await this.#hashes.written();
    this.#backups.close();
    this.#storage.close();
  }
}
