/**
 * Notices that a node of this host trails the leader, makes no progress, or hangs. The node cannot report that itself, because its thread
 * may be blocked in a sync or in an endless loop.
 *
 * The watch counts its own looks instead of reading a clock. So neither stopped time nor a suspended process counts against a node.
 *
 * @module
 */
import { isDiskProblem } from '../../contract/status/node-health.ts';
import type { RaftStatus } from '../../contract/status/status.ts';
import type { ClusterTime } from '../common/time/cluster-time.ts';
import { progressOf } from '../control/status/node-lag.ts';
import type { NodeReport } from '../control/status/node-report.ts';
import type { NodeFacts, StatusBoard } from '../control/status/status-board.ts';
import { type ActivitySample, LONGEST_SLEEP_MS, type NodeActivity } from '../router/node-activity.ts';
import { CatchUpMeter } from './catch-up.ts';

const LOOK_MS = 500;
/** A follower may learn the commit index only with the next heartbeat, so both limits grow with long heartbeat intervals. */
const BEHIND = { ms: 2_000, heartbeats: 3 };
const STALLED = { ms: 5_000, heartbeats: 5 };
/** A node applies no entry while it runs one long command, or waits for a snapshot. It then gets this many times as long. */
const PATIENCE = 12;

export interface ProgressParts {
  readonly board: Pick<StatusBoard, 'lastReport'>;
  readonly heartbeatMs: number;
  /** False if the nodes share the thread of this watch, so that none can hang alone. */
  readonly hasOwnThreads: boolean;
  /** The nodes of this host that are up. Each run of a node has its own activity. */
  readonly running: () => ReadonlyMap<number, NodeActivity>;
  readonly leader: () => number | null;
  readonly speed: () => number;
  readonly onChange: (node: number, isStalled: boolean) => void;
  readonly later: ClusterTime['later'];
}

interface Watched {
  readonly activity: NodeActivity;
  sample: ActivitySample;
  applied: number;
  /** Measures the progress since the node has applied an entry. */
  meter: CatchUpMeter;
  isInLongWork: boolean;
  /** Time for which the node has lacked a committed entry, without progress. */
  idleMs: number;
  diskWaitMs: number;
  report: NodeReport | null;
  /** Real time since the last sign of life, which is a report or a turn. A wait for the disk does not count. */
  silentMs: number;
  isHanging: boolean;
  isStalled: boolean;
}

export class ProgressWatch {
  readonly #parts: ProgressParts;
  readonly #behindMs: number;
  readonly #stalledMs: number;
  readonly #watched = new Map<number, Watched>();
  /** The leader's commit index at the looks of the last `#behindMs`, oldest first. */
  readonly #commits: { readonly atMs: number; readonly index: number }[] = [];
  /** Every node should have applied this index by now. */
  #dueIndex = 0;
  #nowMs = 0;
  #cancel: (() => void) | null = null;
  #isClosed = false;

  constructor(parts: ProgressParts) {
    this.#parts = parts;
    this.#behindMs = Math.max(BEHIND.ms, BEHIND.heartbeats * parts.heartbeatMs);
    this.#stalledMs = Math.max(STALLED.ms, STALLED.heartbeats * parts.heartbeatMs);
  }

  /** Does nothing if the watch runs already. */
  start(): void {
    if (this.#isClosed) return;
    this.#cancel ??= this.#parts.later(() => {
      this.#cancel = null;
      this.start();
      this.#look();
    }, LOOK_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  /** Returns the standing of a node that is up. */
  describe(node: number): Pick<NodeFacts, 'isBehind' | 'isStalled' | 'isHanging'> {
    const watched = this.#watched.get(node);
    return {
      ...(watched?.isInLongWork !== true && this.#isBehind(node) && { isBehind: true }),
      ...(watched?.isStalled === true && { isStalled: true }),
      ...(watched?.isHanging === true && { isHanging: true }),
    };
  }

  #isBehind(node: number): boolean {
    return (this.#parts.board.lastReport(node)?.raft?.applied ?? 0) < this.#dueIndex;
  }

  #look(): void {
    const { board, running, leader, speed, onChange } = this.#parts;
    const passedMs = LOOK_MS * speed();
    const leading = leader();
    const leaderRaft = leading === null ? null : (board.lastReport(leading)?.raft ?? null);
    this.#pass(passedMs, leaderRaft);
    const activities = running();
    for (const [node, { activity }] of this.#watched)
      if (activities.get(node) !== activity) this.#watched.delete(node);
    for (const [node, activity] of activities) {
      const watched = this.#watched.get(node) ?? newWatched(node, activity);
      this.#watched.set(node, watched);
      const wasStalled = watched.isStalled;
      const { turns } = watched.sample;
      this.#lookAtThread(watched, passedMs);
      this.#lookForLife(node, watched, turns);
      this.#lookAtLog(node, watched, passedMs, leaderRaft);
      if (watched.isStalled !== wasStalled) onChange(node, watched.isStalled);
    }
  }

  #pass(passedMs: number, leader: RaftStatus | null): void {
    this.#nowMs += passedMs;
    const newestMs = this.#commits.at(-1)?.atMs ?? Number.NEGATIVE_INFINITY;
    if (leader !== null && this.#nowMs - newestMs >= LOOK_MS)
      this.#commits.push({ atMs: this.#nowMs, index: leader.commit });
    while (this.#nowMs - (this.#commits[0]?.atMs ?? this.#nowMs) >= this.#behindMs)
      this.#dueIndex = this.#commits.shift()?.index ?? 0;
  }

  #lookAtThread(watched: Watched, passedMs: number): void {
    const { work, diskWait } = watched.sample;
    watched.sample = watched.activity.sample();
    const isInLongWait = diskWait !== null && diskWait === watched.sample.diskWait;
    watched.isInLongWork =
      !(isInLongWait && watched.sample.isBlocked) && work !== null && work === watched.sample.work;
    // A busy thread does not learn that a sync in the background has ended.
    watched.diskWaitMs = isInLongWait
      ? watched.diskWaitMs + passedMs / (watched.isInLongWork ? PATIENCE : 1)
      : 0;
  }

  #lookForLife(node: number, watched: Watched, turnsBefore: number): void {
    const { board, hasOwnThreads } = this.#parts;
    const report = board.lastReport(node);
    const { turns, isBlocked } = watched.sample;
    const isSilent = hasOwnThreads && report === watched.report && turns === turnsBefore && !isBlocked;
    watched.report = report;
    watched.silentMs = isSilent ? watched.silentMs + LOOK_MS : 0;
    const limitMs = watched.isInLongWork ? PATIENCE * this.#stalledMs : LONGEST_SLEEP_MS + this.#stalledMs;
    watched.isHanging = watched.silentMs >= limitMs;
  }

  #lookAtLog(node: number, watched: Watched, passedMs: number, leader: RaftStatus | null): void {
    const report = this.#parts.board.lastReport(node);
    const applied = report?.raft?.applied ?? 0;
    const member = leader === null ? undefined : progressOf(leader, node);
    if (applied !== watched.applied) watched.meter = new CatchUpMeter(node);
    const hasAdvanced = watched.meter.hasAdvanced(leader) || applied !== watched.applied;
    // The status already names the cause for a node without a leader, or with a full disk. The report of a silent node may be outdated.
    const shouldAdvance =
      member !== undefined &&
      applied < (leader?.commit ?? 0) &&
      (report?.raft?.leader === leader?.leader || watched.silentMs > 0) &&
      !isDiskProblem(report?.trouble);
    // The leader may first have to make the snapshot.
    const needsSnapshot =
      member?.state === 'snapshot' || (member?.state === 'probe' && member.next < (leader?.firstIndex ?? 0));
    const patience = watched.isInLongWork || needsSnapshot ? PATIENCE : 1;
    watched.idleMs = shouldAdvance && !hasAdvanced ? watched.idleMs + passedMs / patience : 0;
    watched.applied = applied;
    // A disk that finishes one sync now and then must not make the node healthy each time.
    const staysStalled = watched.isStalled && (member?.snapshotBytes ?? 0) === 0 && this.#isBehind(node);
    watched.isStalled =
      staysStalled || watched.isHanging || Math.max(watched.idleMs, watched.diskWaitMs) >= this.#stalledMs;
  }
}

const newWatched = (node: number, activity: NodeActivity): Watched => ({
  activity,
  sample: { turns: 0, work: null, diskWait: null, isBlocked: false },
  applied: -1,
  meter: new CatchUpMeter(node),
  isInLongWork: false,
  idleMs: 0,
  diskWaitMs: 0,
  report: null,
  silentMs: 0,
  isHanging: false,
  isStalled: false,
});
