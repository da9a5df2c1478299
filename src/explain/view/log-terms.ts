/**
 * Compares the log entries that the nodes report with those of the leader.
 *
 * @module
 */
import { compact } from '../../base/display/format.ts';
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
 * have created it. Entries before the reported part of the leader's log cannot be compared, and neither can entries of a later term.
 */
export function contradicts(leader: NodeStatus, index: number, term: number): boolean {
  if (leader.raft === null || index < outlineOf(leader.raft).first || term > leader.raft.term) return false;
  return (termAt(leader, index) ?? leader.raft.term) !== term;
}

/** How far a log is from that of the leader. Both counts begin after the last entry that the logs have in common. */
export interface Distance {
  /** The entries of the node that the leader does not have. */
  readonly wrong: number;
  /** The entries of the leader that the node does not have. */
  readonly behind: number;
  /** False if the logs may differ before the reported entries. Both counts may then be higher. */
  readonly isExact: boolean;
  /** Whether the leader replaces the wrong entries when it reaches the node. A node never gives up an entry that it has committed. */
  readonly isRepairable: boolean;
}

/** Without a leader, the committed entries count as its log. Returns null if either log is unknown. */
export function distanceOf({ raft }: NodeStatus, { nodes, leader, commit }: ClusterStatus): Distance | null {
  const model = leader === null ? nodes.find(other => other.raft?.commit === commit) : nodes[leader];
  if (raft === null || model?.raft == null) return null;
  const [own, theirs] = [outlineOf(raft), outlineOf(model.raft)];
  const end = leader === null ? commit : theirs.last;
  const first = Math.max(own.first, theirs.first);
  const last = leader === null ? Math.min(own.last, end) : own.last;
  // Logs begin to differ only where one of them ends or changes its term.
  const places = [
    first,
    end + 1,
    ...[own, theirs].flatMap(({ shape }) => shape.filter((_, at) => at % 2 === 0)),
  ];
  const compared = places.filter(index => index >= first && index <= last);
  const lastEqual = Math.max(
    0,
    ...compared.filter(index => !contradicts(model, index, termIn(own, index) ?? 0)),
  );
  const common = Math.min(own.last, ...compared.flatMap(index => (index > lastEqual ? index - 1 : [])));
  // One leader has written all entries of a term, so a log that has a later entry of that term has this one too.
  const isShared = theirs.shape.some((term, at) => at % 2 === 1 && term === termIn(own, common));
  return {
    wrong: own.last - common,
    behind: Math.max(0, end - common),
    isExact: common <= own.commit || common >= first || isShared,
    isRepairable: common >= own.commit,
  };
}

/** The word for a node that has committed an entry that contradicts the leader's log. Such a node is not late: it can never catch up. */
export const DIVERGED = 'diverged';
/** Stands for that word in a single cell, and for the wrong entries. */
export const DIVERGED_MARK = '!';

export const hasDiverged = (node: NodeStatus, status: ClusterStatus): boolean =>
  distanceOf(node, status)?.isRepairable === false;

/** Words a distance: `12 wrong, 4 behind`. Empty if the logs are equal. */
export function distanceText({ wrong, behind, isExact, isRepairable }: Distance): string {
  if (!isRepairable) return DIVERGED;
  const part = (entries: number, word: string): readonly string[] =>
    entries === 0 ? [] : [`${compact(entries)}${isExact ? '' : '+'} ${word}`];
  return [...part(wrong, 'wrong'), ...part(behind, 'behind')].join(', ');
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
