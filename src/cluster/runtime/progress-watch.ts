/**
 * Notices that a node of this host trails the leader, or makes no progress. The node cannot report that itself, because its thread may be
 * blocked in a sync.
 *
 * The watch counts its own looks instead of reading a clock. So neither stopped time nor a suspended process counts against a node.
 *
 * @module
 */
import { isDiskProblem } from '../../contract/status/node-health.js';
import type { RaftStatus } from '../../contract/status/status.js';
import type { ClusterTime } from '../common/time/cluster-time.js';
import type { NodeFacts, StatusBoard } from '../control/status/status-board.js';
import type { ActivitySample, NodeActivity } from '../router/node-activity.js';

const LOOK_MS = 500;
/** A follower may learn the commit index only with the next heartbeat, so both limits grow with long heartbeat intervals. */
const BEHIND = { ms: 2_000, heartbeats: 3 };
const STALLED = { ms: 5_000, heartbeats: 5 };
/** A node applies no entry while it runs one long command, or waits for a snapshot. It then gets this many times as long. */
const PATIENCE = 12;

export interface ProgressParts {
  readonly board: Pick<StatusBoard, 'lastReport'>;
  readonly heartbeatMs: number;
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
  /** Changes with each applied entry, and with each received part of a snapshot. */
  mark: string;
  isInLongWork: boolean;
  /** Time for which the node has lacked a committed entry, without progress. */
  idleMs: number;
  diskWaitMs: number;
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
  describe(node: number): Pick<NodeFacts, 'isBehind' | 'isStalled'> {
    const watched = this.#watched.get(node);
    return {
      ...(watched?.isInLongWork !== true && this.#isBehind(node) && { isBehind: true }),
      ...(watched?.isStalled === true && { isStalled: true }),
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
      const watched = this.#watched.get(node) ?? newWatched(activity);
      this.#watched.set(node, watched);
      const wasStalled = watched.isStalled;
      this.#lookAtThread(watched, passedMs);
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
    watched.diskWaitMs = isInLongWait ? watched.diskWaitMs + passedMs : 0;
    watched.isInLongWork = !isInLongWait && work !== null && work === watched.sample.work;
  }

  #lookAtLog(node: number, watched: Watched, passedMs: number, leader: RaftStatus | null): void {
    const report = this.#parts.board.lastReport(node);
    const applied = report?.raft?.applied ?? 0;
    // The leader may also list the node's former incarnation, which confirms nothing.
    const members = (leader?.progress ?? []).filter(member => member.node === node);
    const snapshotBytes = Math.max(0, ...members.map(member => member.snapshotBytes ?? 0));
    const mark = `${applied} ${snapshotBytes}`;
    // The status already names the cause for a node without a leader, or with a full disk.
    const shouldAdvance =
      members.length > 0 &&
      applied < (leader?.commit ?? 0) &&
      report?.raft?.leader === leader?.leader &&
      !isDiskProblem(report?.trouble);
    const isExcused = watched.isInLongWork || members.some(({ state }) => state === 'snapshot');
    watched.idleMs =
      shouldAdvance && mark === watched.mark ? watched.idleMs + passedMs / (isExcused ? PATIENCE : 1) : 0;
    watched.mark = mark;
    // A disk that finishes one sync now and then must not make the node healthy each time.
    const staysStalled = watched.isStalled && snapshotBytes === 0 && this.#isBehind(node);
    watched.isStalled = staysStalled || Math.max(watched.idleMs, watched.diskWaitMs) >= this.#stalledMs;
  }
}

const newWatched = (activity: NodeActivity): Watched => ({
  activity,
  sample: { work: null, diskWait: null },
  mark: '',
  isInLongWork: false,
  idleMs: 0,
  diskWaitMs: 0,
  isStalled: false,
});
