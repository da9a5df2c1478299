/**
 * Builds the cluster status from the reports of the nodes, the states in the supervisor and the counters of the router.
 *
 * @module
 */

import type { Endpoint } from '../../../base/config/cluster-config.ts';
import type { Bugs } from '../../../base/text/bug.ts';
import { BugWatch } from '../../../base/text/bug-log.ts';
import type { EventDetail, LoggedEvent, Notice } from '../../../contract/status/event-detail.ts';
import { NO_FIGURES } from '../../../contract/status/no-figures.ts';
import { healthOf, isDiskProblem } from '../../../contract/status/node-health.ts';
import type {
  ClusterEvent,
  ClusterStatus,
  LinkStatus,
  LogEnd,
  NodeState,
  NodeStatus,
  RaftStatus,
} from '../../../contract/status/status.ts';
import { FIRST_LEVEL } from '../../../store/kv/level.ts';
import { eventOf, noticeOf } from '../../common/events/event-text.ts';
import { ElectionCount } from './election-count.ts';
import { FailoverLog } from './failover-log.ts';
import { withLag } from './node-lag.ts';
import { figuresOf, type NodeReport } from './node-report.ts';
import { RateWindow } from './rate-window.ts';
import { Transcript } from './transcript.ts';

/** Properties of the cluster that never change while it runs. */
interface ClusterFacts {
  readonly startedAtMs: number;
  readonly clusterId?: string;
  readonly seed: number;
  readonly durable: boolean;
  readonly program?: string;
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  readonly control?: readonly Endpoint[];
}

/** Properties of a node that are known without its report. */
export interface NodeFacts extends Supervised {
  readonly node: number;
  readonly host: string;
  readonly port: number;
  readonly clockOffsetMs: number;
  readonly clockRate?: number;
  readonly diskFault: string | null;
  readonly diskDelayMs?: number;
  readonly deviceChanges?: NodeStatus['deviceChanges'];
  readonly isBehind?: true;
  readonly isStalled?: true;
  readonly isHanging?: true;
  readonly mailboxDepth: number;
  readonly outdatedLog?: LogEnd;
  readonly missingBytes?: number;
  readonly lines?: readonly string[];
}

const CRASHES: ReadonlySet<EventDetail['code']> = new Set(['killed', 'crashed', 'faulty']);
/** Events that the server's log shows, although they are no alarms. */
const LOGGED: ReadonlySet<EventDetail['code']> = new Set([
  'no-direct-link',
  'leader-starved',
  'snapshot-not-made',
  'clients-dismissed',
] as const);
/** All nodes of a machine starve together, so the log names only one of them in this time. */
const STARVED_NOTICE_MS = 60_000;

export class StatusBoard {
  readonly transcript: Transcript;
  readonly #facts: ClusterFacts;
  readonly #now: () => number;
  readonly #reports = new Map<number, NodeReport>();
  /** Nodes whose last report is from a run that has ended. */
  readonly #outdated = new Set<number>();
  readonly #rates = new RateWindow();
  readonly #events: EventLog;
  readonly #failovers = new FailoverLog();
  readonly #elections = new ElectionCount();
  readonly #bugs = new BugWatch();
  /** Message totals per host. The totals of this process are stored under the empty name. */
  readonly #routed = new Map<string, { readonly messages: number; readonly dropped: number }>();
  #starvedNoticeAtMs = Number.NEGATIVE_INFINITY;
  /** Called for each event in this process. */
  onEvent: (event: LoggedEvent) => void = () => {};
  /** Also called for each event in this process. The trace uses this callback. */
  onReported: (event: LoggedEvent) => void = () => {};
  /** Called for each event that needs attention: alarms, crashes, repairs of files and failed direct links. */
  onTrouble: (notice: Notice) => void = () => {};

  /** @param now current time in milliseconds since the epoch */
  constructor(facts: ClusterFacts, now: () => number) {
    this.#facts = facts;
    this.#now = now;
    this.#events = new EventLog(now);
    this.transcript = new Transcript(now);
  }

  /** The bugs of this host since its start. */
  get bugs(): Bugs | null {
    return this.#bugs.bugs;
  }

  event(node: number | null, detail: EventDetail): void {
    const event = eventOf(node, detail);
    this.#events.add(event);
    if (node !== null && CRASHES.has(detail.code)) this.#failovers.ended(node, this.#now());
    this.onEvent(event);
    this.onReported(event);
    const isFileRepair = detail.code === 'rebuilt' || (detail.code === 'recovery' && this.#facts.durable);
    if (event.kind === 'alarm' || event.kind === 'crash' || isFileRepair || LOGGED.has(detail.code))
      this.onTrouble(noticeOf(node, detail));
  }

  /** Returns the newest events, oldest first. */
  newestEvents(): readonly ClusterEvent[] {
    return this.#events.newest();
  }

  /** Adds an event that another host has reported. */
  foreignEvent(event: LoggedEvent, atMs: number): void {
    this.#events.add(event, atMs);
  }

  report(node: number, report: NodeReport): void {
    const last = this.#reports.get(node);
    // The node announces its memory limit itself, with the size.
    if (report.trouble !== last?.trouble && (isDiskProblem(report.trouble) || isDiskProblem(last?.trouble))) {
      this.onTrouble(noticeOf(node, { code: 'health', ...healthOf(report.trouble) }));
    }
    if (report.timerLagMs !== undefined) this.#noticeStarved(node, report.timerLagMs);
    // Smaller totals mean that the node has restarted, even if this process did not notice its end.
    const before =
      last !== undefined && last.writes <= report.writes && last.reads <= report.reads ? last : null;
    this.#reports.set(node, report);
    this.#outdated.delete(node);
    if (report.raft !== null) this.#failovers.reported(node, report.raft, this.#now());
    if (report.raft !== null) this.#elections.reported(report.raft);
    this.#rates.add(this.#now(), {
      writes: report.writes - (before?.writes ?? 0),
      reads: report.reads - (before?.reads ?? 0),
      messages: 0,
      dropped: 0,
      writeLatency: report.writeLatency,
    });
  }

  /** Call this when a node of any host has stalled, or has recovered. */
  stallChanged(node: number, isStalled: boolean): void {
    const health = healthOf(this.lastReport(node)?.trouble, isStalled);
    this.onTrouble(noticeOf(node, { code: 'health', ...health }));
  }

  #noticeStarved(node: number, lagMs: number): void {
    if (Math.abs(this.#now() - this.#starvedNoticeAtMs) < STARVED_NOTICE_MS) return;
    this.#starvedNoticeAtMs = this.#now();
    this.onTrouble(noticeOf(node, { code: 'starved', lagMs }));
  }

  /**
   * Sets the starting point for the counters of a node on another host. Earlier activity of this node must not count as
   * current.
   */
  adopt(node: number, report: NodeReport): void {
    this.#reports.set(node, report);
    this.#outdated.delete(node);
  }

  /** Resets the counters of a node after a restart, because the node counts from 0 again. */
  restarted(node: number): void {
    const last = this.#reports.get(node);
    if (last !== undefined) this.#reports.set(node, { ...last, writes: 0, reads: 0 });
    this.#outdated.add(node);
  }

  /** Drops the last report of a node that begins again with empty files. */
  forget(node: number): void {
    this.#reports.delete(node);
  }

  /** Returns the last report of a node, or null if it has not reported yet. A role does not survive a restart: every node starts as a follower. */
  lastReport(node: number): NodeReport | null {
    const report = this.#reports.get(node) ?? null;
    if (report?.raft == null || !this.#outdated.has(node)) return report;
    return {
      ...report,
      ...(report.phase === undefined ? {} : { phase: 'loading' }),
      raft: withoutRole(report.raft),
    };
  }

  /** Records the message totals of a router since its start. An empty `host` means the router of this process. */
  routed(messages: number, dropped: number, host = ''): void {
    const last = this.#routed.get(host);
    const before = last !== undefined && last.messages <= messages ? last : { messages: 0, dropped: 0 };
    // Messages that another host counted before its first report here must not count as current.
    const isFirst = last === undefined && host !== '';
    if (!isFirst) {
      this.#rates.add(this.#now(), {
        writes: 0,
        reads: 0,
        messages: messages - before.messages,
        dropped: dropped - before.dropped,
        writeLatency: null,
      });
    }
    this.#routed.set(host, { messages, dropped });
  }

  /** Returns the same leader as `status`, without the cost of a whole status. */
  leader(nodeFacts: readonly NodeFacts[]): number | null {
    return findLeader(this.#nodes(nodeFacts))?.node ?? null;
  }

  #nodes(nodeFacts: readonly NodeFacts[]): readonly NodeStatus[] {
    return nodeFacts.map(facts => {
      const isDown = facts.state === 'down' || facts.state === 'faulty';
      return nodeStatus(
        facts,
        isDown ? (this.#reports.get(facts.node) ?? null) : this.lastReport(facts.node),
      );
    });
  }

  status(nodeFacts: readonly NodeFacts[], links: readonly LinkStatus[]): ClusterStatus {
    const nodes = this.#nodes(nodeFacts);
    const leader = findLeader(nodes);
    const present = nodes.filter(node => node.state !== 'removed');
    const commit = Math.max(0, ...present.map(node => node.raft?.commit ?? 0));
    return {
      atMs: this.#now(),
      nodes: nodes.map(node => withLag(node, leader?.raft ?? null, commit)),
      links,
      leader: leader?.node ?? null,
      term: Math.max(0, ...present.map(node => node.raft?.term ?? 0)),
      commit,
      quorum: quorumOf(leader, present),
      level: Math.max(...present.map(node => node.raft?.level ?? FIRST_LEVEL), FIRST_LEVEL),
      events: this.#events.newest(),
      ...this.#facts,
      ...this.#rates.rates(this.#now()),
      ...(this.#elections.count === null ? {} : { elections: this.#elections.count }),
      ...(this.#failovers.newest.length === 0 ? {} : { failovers: this.#failovers.newest }),
      ...(this.transcript.calls.length === 0 ? {} : { calls: this.transcript.calls }),
      ...(this.bugs === null ? {} : { bugs: [this.bugs] }),
    };
  }
}

const withoutRole = (raft: RaftStatus): RaftStatus => ({
  ...raft,
  role: 'follower',
  leader: null,
  progress: [],
  votesGranted: [],
});

/** The optional fields come last, because V8 adds each field behind a spread on a slow path. */
function nodeStatus(facts: NodeFacts, report: NodeReport | null): NodeStatus {
  const isUp = facts.state === 'up';
  const raft = report?.raft ?? null;
  const figures = report === null ? NO_FIGURES : figuresOf(report, isUp);
  return {
    node: facts.node,
    host: facts.host,
    port: facts.port,
    state: facts.state,
    health: isUp
      ? healthOf(report?.trouble, facts.isStalled)
      : { state: 'down', cause: facts.lastError ?? `the node is ${facts.state}` },
    // A node that hangs neither leads nor follows, whatever it has last reported.
    raft: raft !== null && facts.isHanging === true ? withoutRole(raft) : raft,
    sinceMs: facts.sinceMs,
    restarts: facts.restarts,
    lastError: facts.lastError,
    clockOffsetMs: facts.clockOffsetMs,
    diskFault: facts.diskFault,
    ...figures,
    mailboxDepth: facts.mailboxDepth + figures.mailboxDepth,
    ...(isUp && facts.isBehind === true && { isBehind: true }),
    ...(isUp && facts.isHanging === true && { isHanging: true }),
    ...(facts.diskDelayMs !== undefined && { diskDelayMs: facts.diskDelayMs }),
    ...(facts.deviceChanges !== undefined && { deviceChanges: facts.deviceChanges }),
    ...(facts.lastErrorCode !== undefined && { lastErrorCode: facts.lastErrorCode }),
    ...(facts.hasCrashed && { hasCrashed: true }),
    ...(facts.outdatedLog !== undefined && { outdatedLog: facts.outdatedLog }),
    ...(facts.missingBytes !== undefined && { missingBytes: facts.missingBytes }),
    ...(facts.clockRate !== undefined && { clockRate: facts.clockRate }),
    ...(facts.lines !== undefined && { lines: facts.lines }),
  };
}

/** Returns the running leader with the highest term that a majority of its voters follow, according to their own reports. */
function findLeader(nodes: readonly NodeStatus[]): NodeStatus | null {
  const running = nodes.filter(node => node.state === 'up');
  const leaders = running
    .filter(node => node.raft?.role === 'leader')
    .sort((one, other) => (other.raft?.term ?? 0) - (one.raft?.term ?? 0));
  return leaders.find(leader => followersOf(leader, running) >= quorumOf(leader, nodes)) ?? null;
}

/** Number of running voters, including the leader, that report this node as the leader of its term. */
function followersOf(leader: NodeStatus, running: readonly NodeStatus[]): number {
  const term = leader.raft?.term;
  const voters = new Set(leader.raft?.voters);
  // The vote of a node that is being rebuilt belongs to its former incarnation.
  const isRebuilt = (node: number, { lacksVote }: RaftStatus): boolean =>
    lacksVote === true && leader.raft?.learners.includes(node) === true;
  return running.filter(
    ({ node, raft }) =>
      voters.has(node) && raft?.leader === leader.node && raft.term === term && !isRebuilt(node, raft),
  ).length;
}

/**
 * Size of a majority, according to the leader's membership. Without a leader, the membership of the node that has
 * applied the most entries counts, because other nodes may not know the latest change.
 */
function quorumOf(leader: NodeStatus | null, present: readonly NodeStatus[]): number {
  const memberships = present
    .flatMap(({ raft }) => (raft === null || raft.voters.length === 0 ? [] : [raft]))
    .sort((one, other) => other.applied - one.applied);
  const voters = leader?.raft?.voters.length || memberships[0]?.voters.length || present.length;
  return Math.floor(voters / 2) + 1;
}

/** State of a node according to its supervisor. */
export interface Supervised {
  readonly state: NodeState;
  readonly sinceMs: number;
  readonly restarts: number;
  readonly lastError: string | null;
  readonly lastErrorCode?: string;
  readonly hasCrashed?: true;
}

/** Number of events to keep. Older events are dropped. */
export const MAX_EVENTS = 200;
const MAX_TEXT = 500;

const withShortTexts = (detail: EventDetail): EventDetail =>
  Object.fromEntries(
    Object.entries(detail).map(([name, value]) => [
      name,
      typeof value === 'string' ? value.slice(0, MAX_TEXT) : value,
    ]),
  ) as unknown as EventDetail;

/** Keeps the newest events of the cluster and numbers them. */
class EventLog {
  readonly #now: () => number;
  #events: ClusterEvent[] = [];
  #sequence = 0;

  /** @param now current time in milliseconds since the epoch */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** @param atMs time of the event; default: now */
  add({ kind, node, text, detail }: LoggedEvent, atMs = this.#now()): void {
    this.#sequence++;
    this.#events.push({
      sequence: this.#sequence,
      atMs,
      kind,
      node,
      text: text.slice(0, MAX_TEXT),
      ...(detail === undefined ? {} : { detail: withShortTexts(detail) }),
    });
    // Drop half of the events at a time, so that most additions stay cheap.
    if (this.#events.length >= 2 * MAX_EVENTS) this.#events = this.#events.slice(-MAX_EVENTS);
  }

  /** Returns the newest events, oldest first. */
  newest(): readonly ClusterEvent[] {
    return this.#events.slice(-MAX_EVENTS);
  }
}
