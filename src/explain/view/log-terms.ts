/**
 * Compares the log entries that the nodes report with those of the leader.
 *
 * @module
 */
import type { ClusterStatus, NodeStatus, RaftStatus } from '../../contract/status/status.ts';
import { type LogOutline, termIn } from './log-columns.ts';

const outlines = new WeakMap<RaftStatus, LogOutline>();

/** Returns all that a report says about the terms in the log. */
export function outlineOf(raft: RaftStatus): LogOutline {
  const known = outlines.get(raft);
  if (known !== undefined) return known;
  const { lastIndex: last, commit, tailTerms, olderTerms = [] } = raft;
  const tailFrom = last - tailTerms.length + 1;
  const shape = [...olderTerms];
  for (const [at, term] of tailTerms.entries()) if (term !== shape.at(-1)) shape.push(tailFrom + at, term);
  const outline = { first: shape[0] ?? tailFrom, last, commit, shape };
  outlines.set(raft, outline);
  return outline;
}

/** Returns the term of an entry, or null if the node has no such entry or does not report it. */
export function termAt({ raft }: NodeStatus, index: number): number | null {
  return raft === null ? null : termIn(outlineOf(raft), index);
}

/**
 * Whether an entry contradicts the leader's log. If the leader's report does not contain the entry yet, the report may
 * just be older than the entry. An entry of the leader's own term then cannot contradict, because only this leader can
 * have created it. Entries before the reported part of the leader's log cannot be compared.
 */
export function contradicts(leader: NodeStatus, index: number, term: number): boolean {
  if (leader.raft === null || index < outlineOf(leader.raft).first) return false;
  return (termAt(leader, index) ?? leader.raft.term) !== term;
}

/** Returns the number of reported entries at the end of a node's log that contradict the leader's log. */
export function conflicts(node: NodeStatus, leader: NodeStatus): number {
  const last = node.raft?.lastIndex ?? 0;
  for (let index = last; ; index--) {
    const term = termAt(node, index);
    if (term === null || !contradicts(leader, index, term)) return last - index;
  }
}

/** Returns the last index of the longest log. */
export function longestLog(status: ClusterStatus): number {
  return Math.max(0, ...status.nodes.map(node => node.raft?.lastIndex ?? 0));
}

/** Returns the oldest index for which any node reports the term. */
export function oldestReported(status: ClusterStatus): number {
  const firsts = status.nodes.flatMap(({ raft }) =>
    raft === null || raft.tailTerms.length === 0 ? [] : [outlineOf(raft).first],
  );
  return Math.max(1, Math.min(...firsts, longestLog(status)));
}
