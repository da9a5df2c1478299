/**
 * Checks a register without a search if every value is written only once (Gibbons & Korach 1997, §4). A write and the reads of its value form a
 * cluster. The history is linearizable unless two clusters conflict.
 *
 * If the first return of a cluster comes before its last call, the cluster is *long*: the register must hold its value for the whole time between
 * them. Otherwise the cluster is *short*: it fits into any single moment between its last call and its first return.
 *
 * @module
 */
import { ANY, NEVER, type Problem } from './problem.ts';

interface Cluster {
  /** Operation numbers. `write` is -1 for the initial state, which no operation wrote. */
  write: number;
  firstReturned: number;
  lastCalled: number;
  firstReturn: number;
  lastCall: number;
}

/** The operations that prove that two clusters conflict. */
export type Contradiction = readonly number[];

/** Returns null if there is no contradiction, so the history is linearizable. `undecided`: this check does not support the history. */
export function contradictionOf(problem: Problem): Contradiction | null | 'undecided' {
  if (!problem.isRegister) return 'undecided';
  const clusters = clustersOf(problem);
  if (clusters === null) return 'undecided';
  for (const { write, firstReturned, firstReturn } of clusters.values()) {
    if (write === UNWRITTEN) return [firstReturned];
    if (write >= 0 && firstReturn < (problem.callRank[write] as number)) return [write, firstReturned];
  }
  return collision([...clusters.values()]);
}

const INITIAL = -1;
const UNWRITTEN = -2;

/** Returns null if a value is written twice. */
function clustersOf(problem: Problem): ReadonlyMap<number, Cluster> | null {
  const clusters = new Map<number, Cluster>();
  const clusterOf = (value: number): Cluster => {
    const known = clusters.get(value);
    if (known !== undefined) return known;
    const isInitial = value === problem.initialState;
    const cluster: Cluster = {
      write: isInitial ? INITIAL : UNWRITTEN,
      firstReturned: INITIAL,
      lastCalled: INITIAL,
      firstReturn: isInitial ? Number.NEGATIVE_INFINITY : NEVER,
      lastCall: Number.NEGATIVE_INFINITY,
    };
    clusters.set(value, cluster);
    return cluster;
  };
  for (let index = 0; index < problem.size; index += 1) {
    const isRead = problem.pure[index] === 1;
    const value = (isRead ? problem.needs[index] : problem.produces[index]) as number;
    if (value === ANY) return null;
    const cluster = clusterOf(value);
    if (!isRead) {
      if (cluster.write !== UNWRITTEN) return null;
      cluster.write = index;
    }
    const called = problem.callRank[index] as number;
    const returned = problem.returnRank[index] as number;
    if (called > cluster.lastCall) {
      cluster.lastCall = called;
      cluster.lastCalled = index;
    }
    if (returned < cluster.firstReturn) {
      cluster.firstReturn = returned;
      cluster.firstReturned = index;
    }
  }
  return clusters;
}

/** Finds two long clusters that overlap, or a short cluster that lies completely within a long one. */
function collision(clusters: readonly Cluster[]): Contradiction | null {
  const isLong = ({ firstReturn, lastCall }: Cluster): boolean => firstReturn < lastCall;
  const long = clusters.filter(isLong).sort((a, b) => a.firstReturn - b.firstReturn);
  for (const [index, cluster] of long.entries()) {
    const before = long[index - 1];
    if (before !== undefined && before.lastCall > cluster.firstReturn) return proofOf(before, cluster);
  }
  for (const cluster of clusters) {
    if (isLong(cluster)) continue;
    const around = lastBefore(long, cluster.lastCall);
    if (around !== undefined && around.lastCall > cluster.firstReturn) return proofOf(around, cluster);
  }
  return null;
}

/** Returns the last long cluster that begins before `rank`. Long clusters do not overlap. */
function lastBefore(long: readonly Cluster[], rank: number): Cluster | undefined {
  let low = 0;
  let high = long.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((long[middle] as Cluster).firstReturn < rank) low = middle + 1;
    else high = middle;
  }
  return long[low - 1];
}

const proofOf = (...clusters: readonly Cluster[]): Contradiction => [
  ...new Set(
    clusters
      .flatMap(({ write, firstReturned, lastCalled }) => [write, firstReturned, lastCalled])
      .filter(index => index >= 0),
  ),
];
