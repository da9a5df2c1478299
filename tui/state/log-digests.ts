/**
 * What the nodes have reported about the content of their entries. A report stays after the node has deleted the entry, because the replay of a
 * repair shows it.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { outlineOf, termAt } from '../../src/explain/view/log-terms.ts';
import type { LogRun } from '../../src/store/node/status/log-digest.ts';

export interface LogDigests {
  /** Identifies the run of the cluster. */
  readonly startedAtMs: number;
  /** The runs of each node, in the order of their arrival. */
  readonly runs: ReadonlyMap<number, readonly LogRun[]>;
}

export interface Stretch {
  readonly node: number;
  readonly from: number;
  readonly to: number;
}

/** Of more runs of a node, the earliest reports are forgotten. */
const MAX_RUNS = 160;
/** Older entries are read only for a reason, such as a write of the user. */
const NEWEST_ENTRIES = 500;

export const runsOf = (digests: LogDigests | null, status: ClusterStatus, node: number): readonly LogRun[] =>
  (digests?.startedAtMs === status.startedAtMs ? digests.runs.get(node) : undefined) ?? [];

export const runAt = (runs: readonly LogRun[], index: number, term: number | null): LogRun | undefined =>
  runs.find(run => run.term === term && run.from <= index && index <= run.to);

/** Returns the newest stretch that the node has not reported yet. @param wanted indexes that come first, however old they are */
export function unreadStretch(
  node: NodeStatus,
  runs: readonly LogRun[],
  wanted: readonly number[],
): Stretch | null {
  if (node.state !== 'up' || node.raft === null) return null;
  const { first, last } = outlineOf(node.raft);
  const runOf = (index: number): LogRun | undefined => runAt(runs, index, termAt(node, index));
  const oldest = Math.max(first, last - NEWEST_ENTRIES + 1);
  const old = wanted.find(index => index >= first && index < oldest && runOf(index) === undefined);
  if (old !== undefined) return { node: node.node, from: old, to: old };
  let to = last;
  let passed = 0;
  for (let run = runOf(to); run !== undefined; run = runOf(to)) {
    to = run.from - 1;
    passed++;
  }
  // Further runs would only replace newer ones.
  if (to < oldest || passed >= MAX_RUNS / 2) return null;
  const known = runs.filter(run => run.to < to && run.term === termAt(node, run.to));
  return { node: node.node, from: Math.max(oldest, ...known.map(run => run.to + 1)), to };
}

/** Adds the reported runs of a node. Neighbouring routine entries become one run. */
export function withRuns(known: readonly LogRun[], reported: readonly LogRun[]): readonly LogRun[] {
  let runs = known;
  for (const run of reported.toReversed()) {
    const isRoutine = ({ digest }: LogRun): boolean => digest.kind === 'routine';
    const joins = (other: LogRun): boolean =>
      other.term === run.term &&
      (isRoutine(run) && isRoutine(other)
        ? other.from <= run.to + 1 && run.from <= other.to + 1
        : other.from === run.from);
    const joined = [run, ...runs.filter(other => joins(other) && isRoutine(other) && isRoutine(run))];
    const [from, to] = [Math.min(...joined.map(one => one.from)), Math.max(...joined.map(one => one.to))];
    runs = [...runs.filter(other => !joins(other)), { ...run, from, to }];
  }
  return runs.slice(-MAX_RUNS);
}
