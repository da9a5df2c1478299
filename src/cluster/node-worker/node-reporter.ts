/**
 * Sends the status reports of a node to the runtime. A change of the role, the leader, the phase or the health is
 * reported immediately, everything else at an interval.
 *
 * @module
 */
import type { HealthProblem } from '../../contract/status/node-health.ts';
import type { EmbeddedEngines } from '../../store/engine/embedded.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import type { NodeDriver } from '../../store/node/driver.ts';
import type { NodePhase } from '../../store/node/phase.ts';
import { NONE, type RaftId } from '../../store/raft/types/ids.ts';
import type { Role } from '../../store/raft/types/ready.ts';
import type { Pace } from '../common/time/pace.ts';
import type { TimerLag } from '../common/time/timer-lag.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import type { NodeFlags } from '../router/node-flags.ts';
import type { ClusterLimit } from './cluster-limit.ts';
import type { ThreadUsage } from './computer.ts';
import type { NodeDisk } from './node-disk.ts';
import type { NodeGateway, Sharing } from './node-gateway.ts';
import { heldBytesOf, type NodeLimit } from './node-limit.ts';
import type { NodePlace } from './node-place.ts';

/** After this time without activity, the node sends another report, because the last one still shows it as busy. */
const IDLE_REPORT_MS = 2_000;
/** From then on, an idle node sends a report at this interval, because its timers still change. */
const QUIET_REPORT_MS = 10_000;
/** Report interval of an idle node while a client watches the status. */
const WATCHED_REPORT_MS = 500;
/** The same after the node's election timer has run for this long, so that the client sees the timer run out. */
const TIMER_REPORT_MS = 200;
/** Report interval while a client watches a cluster that is slowed down. In this case, the reports also trigger turns. */
const SLOWED_REPORT_MS = 100;
/** Report interval while the processors limit the writes, and no client watches the status. */
const CROWDED_REPORT_MS = 250;
/** Minimum interval between two hashes of the state under load. Each hash covers all writes since the previous one. */
const HASH_INTERVAL_MS = 500;

interface ReporterParts {
  readonly place: NodePlace;
  readonly driver: NodeDriver;
  readonly machine: StateMachine;
  readonly engines: EmbeddedEngines;
  readonly disk: NodeDisk;
  readonly ownLimit: NodeLimit;
  readonly clusterLimit: ClusterLimit;
  readonly trouble: (isMemoryFull: boolean) => HealthProblem | undefined;
  readonly pace: Pace;
  readonly timerLag: TimerLag;
  readonly sharing: Sharing;
  /** Returns null until the node's port is open. */
  readonly gateway: () => NodeGateway | null;
  /** Milliseconds of a clock that never goes back. */
  readonly now: () => number;
}

export class NodeReporter {
  readonly #parts: ReporterParts;
  readonly #driver: NodeDriver;
  readonly #flags: NodeFlags;
  /** Report interval of a busy node. */
  readonly #intervalMs: number;
  readonly #threadUsage: (dataBytes: number) => ThreadUsage;
  #mark = '';
  #lookedAtMs = 0;
  #reportedAtMs = 0;
  /** True if the last report contained nothing new. */
  #isQuiet = false;
  #isTimerRunningOut = false;
  #hashedAtMs = Number.NEGATIVE_INFINITY;
  #hash = { stateHash: '', hashedIndex: -1 };
  #reportedRole: Role = 'follower';
  #reportedPhase: NodePhase = 'loading';
  #reportedLeader: RaftId = NONE;
  /** Without a full memory, which takes too long to measure in each turn. */
  #reportedTrouble: HealthProblem | undefined;
  #reportedHostsVersion = 0;

  constructor(parts: ReporterParts) {
    this.#parts = parts;
    this.#driver = parts.driver;
    this.#flags = parts.place.flags;
    this.#intervalMs = parts.place.spec.reportIntervalMs;
    this.#reportedTrouble = parts.trouble(false);
    this.#threadUsage = parts.place.computer?.watchThread() ?? (() => ({ heapBytes: 0, busy: 0 }));
  }

  /** Call this after each turn. */
  reportIfDue(): void {
    if (this.#hasUrgentNews() || this.#isDue()) this.report();
  }

  /** Sends the list of hosts if the log has changed it. Call this after each turn. */
  reportHosts(): void {
    const list = this.#parts.machine.hosts;
    if (list === null || list.version === this.#reportedHostsVersion) return;
    this.#reportedHostsVersion = list.version;
    this.#parts.place.emit({ kind: 'hosts', list });
  }

  /** Sends a report now. */
  report(): void {
    const { place, ownLimit, clusterLimit, trouble } = this.#parts;
    ownLimit.makeRoom?.();
    const news = clusterLimit.news();
    if (news !== null) place.emit({ kind: 'event', detail: { code: 'data-limit', message: news } });
    this.#reportedPhase = this.#driver.phase;
    this.#reportedRole = this.#driver.role;
    this.#reportedLeader = this.#driver.leader;
    this.#reportedTrouble = trouble(false);
    place.emit({ kind: 'report', report: this.#measure() });
  }

  #hasUrgentNews(): boolean {
    const { trouble } = this.#parts;
    const driver = this.#driver;
    return (
      driver.role !== this.#reportedRole ||
      driver.leader !== this.#reportedLeader ||
      driver.phase !== this.#reportedPhase ||
      trouble(false) !== this.#reportedTrouble
    );
  }

  /** True if something has changed since the last report, or if the last report is too old. */
  #isDue(): boolean {
    const nowMs = this.#parts.now();
    if (nowMs - this.#lookedAtMs < this.#intervalMs) return false;
    this.#lookedAtMs = nowMs;
    if (nowMs - this.#reportedAtMs >= this.#quietMs) return true;
    if (nowMs - this.#reportedAtMs < CROWDED_REPORT_MS && this.#isCrowded()) return false;
    return this.#currentMark() !== this.#mark || !this.#isHashed();
  }

  #isCrowded(): boolean {
    const { place, sharing } = this.#parts;
    return place.load !== undefined && !this.#flags.isWatched && sharing.isOn();
  }

  /**
   * Time at which the node must check again whether a report is due, even without other activity. Infinity if no check
   * is needed.
   */
  get dueMs(): number {
    if (!this.#isHashed()) return this.#lookedAtMs + this.#intervalMs;
    return this.#isFollowed() ? this.#reportedAtMs + SLOWED_REPORT_MS : Number.POSITIVE_INFINITY;
  }

  #isFollowed(): boolean {
    return this.#flags.isWatched && this.#parts.pace.speed < 1;
  }

  #isHashed(): boolean {
    return this.#hash.hashedIndex === this.#driver.appliedIndex;
  }

  get #quietMs(): number {
    if (this.#isFollowed()) return SLOWED_REPORT_MS;
    if (this.#flags.isWatched) return this.#isTimerRunningOut ? TIMER_REPORT_MS : WATCHED_REPORT_MS;
    return this.#isQuiet ? QUIET_REPORT_MS : IDLE_REPORT_MS;
  }

  #measure(): NodeReport {
    const { engines, now, ownLimit, clusterLimit, trouble, timerLag } = this.#parts;
    const gateway = this.#parts.gateway();
    const dataLimit = clusterLimit.status();
    const problem = trouble(dataLimit?.isReached === true);
    const isFull = ownLimit.isReached();
    const room = ownLimit.room();
    const timerLagMs = timerLag.lagMs;
    const { snapshotError } = this.#driver;
    const historySinceMs = this.#parts.disk.history?.sinceMs;
    const mark = this.#currentMark();
    this.#isQuiet = mark === this.#mark;
    this.#mark = mark;
    this.#lookedAtMs = now();
    this.#reportedAtMs = this.#lookedAtMs;
    this.#hashIfDue();
    const { raft, mailboxDepth, keys, dataBytes } = this.#driver.status();
    this.#isTimerRunningOut = raft.role !== 'leader' && raft.electionElapsedMs >= TIMER_REPORT_MS;
    const { heapBytes, busy } = this.#threadUsage(dataBytes);
    const syncs = this.#parts.disk.syncs.sample(this.#reportedAtMs);
    return {
      raft,
      phase: this.#driver.phase,
      heapBytes,
      busy,
      mailboxDepth,
      clients: this.#clients,
      keys,
      dataBytes,
      stateHash: this.#hash.stateHash,
      hashedIndex: this.#hash.hashedIndex,
      syncMsP50: syncs.percentileMs(0.5),
      syncMsP99: syncs.percentileMs(0.99),
      writes: engines.writes,
      reads: engines.reads,
      writeLatency: engines.writeLatency.take(),
      ...(gateway !== null && { gateway: gateway.counters() }),
      ...(isFull && { isFull }),
      ...(dataLimit !== undefined && { dataLimit }),
      ...(raft.role === 'leader' && { heldBytes: heldBytesOf(ownLimit, this.#parts.machine) }),
      ...(room !== undefined && { room }),
      ...(timerLagMs !== undefined && { timerLagMs }),
      ...(historySinceMs !== undefined && { historySinceMs }),
      ...(snapshotError !== null && { snapshotError }),
      ...(problem !== undefined && { trouble: problem }),
      ...(gateway !== null && this.#metricsFigures(gateway)),
    };
  }

  /** Nobody scrapes a simulated node. */
  #metricsFigures(gateway: NodeGateway): Pick<NodeReport, 'durations' | 'dataLimitShare'> {
    const { place, disk, clusterLimit } = this.#parts;
    if (place.rig !== undefined) return {};
    const durations = { sync: disk.syncs.totals(), ...gateway.durations() };
    return clusterLimit.bytes === 0 ? { durations } : { durations, dataLimitShare: clusterLimit.usedShare() };
  }

  /** Updates the state hash immediately if the node is idle, otherwise at an interval. */
  #hashIfDue(): void {
    const nowMs = this.#reportedAtMs;
    if (this.#isHashed() || (!this.#isQuiet && nowMs - this.#hashedAtMs < HASH_INTERVAL_MS)) return;
    if (this.#driver.isWithinEntry) return;
    this.#hashedAtMs = nowMs;
    this.#hash = { stateHash: this.#driver.stateHash, hashedIndex: this.#driver.appliedIndex };
  }

  get #clients(): number {
    return this.#parts.gateway()?.clientCount() ?? 0;
  }

  #currentMark(): string {
    const { writes, reads } = this.#parts.engines;
    const isStarved = this.#parts.timerLag.lagMs !== undefined;
    const limit = JSON.stringify(this.#parts.clusterLimit.status());
    // A resting terminal UI also wakes for a command that neither reads nor writes, such as PING.
    const lastCall = this.#flags.isWatched ? this.#parts.gateway()?.counters().lastCallAtMs : 0;
    return `${this.#driver.progressMark} ${limit} ${writes} ${reads} ${lastCall} ${this.#clients} ${isStarved} ${this.#driver.snapshotError} ${this.#parts.disk.history?.sinceMs}`;
  }
}
