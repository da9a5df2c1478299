/**
 * What a picture shows of one step in the repair of a log: its messages, the logs after it, and the entries that it is about.
 *
 * @module
 */
import {
  type Fact,
  type FollowedMessage,
  isRepair,
  type RepairFact,
} from '../../cluster/common/reasons/fact.ts';
import type { NodeStatus, RaftStatus } from '../../contract/status/status.ts';
import { termIn } from './log-columns.ts';
import { outlineOf } from './log-terms.ts';

/** For each changed node: its log equals that of `source` up to `index`, and ends there. */
export type LogEnds = ReadonlyMap<number, { readonly source: number; readonly index: number }>;

/** The entries `from` to `to` of these nodes are compared, or have been deleted. */
export interface RepairMark {
  readonly kind: 'compared' | 'deleted';
  readonly nodes: readonly number[];
  readonly from: number;
  readonly to: number;
}

export function repairMessages(fact: RepairFact): readonly FollowedMessage[] {
  if (fact.kind === 'conflict' || fact.kind === 'deleted') return [];
  return fact.nodes.map((node): FollowedMessage => {
    if (fact.kind === 'snapshot-sent')
      return { from: node, to: fact.follower, purpose: 'snapshot', fate: 'in-flight' };
    if (fact.kind === 'append-rejected')
      return { from: node, to: fact.leader, purpose: 'no', fate: 'arrived' };
    const purpose = fact.kind.startsWith('snapshot') ? 'snapshot' : 'entry';
    return { from: fact.leader, to: node, purpose, fate: 'arrived' };
  });
}

/** Returns the mark of the last fact that has one. */
export function repairMark(facts: readonly Fact[]): RepairMark | null {
  const marks = facts.filter(isRepair).flatMap((fact): RepairMark[] => {
    if (fact.kind === 'deleted')
      return [{ kind: 'deleted', nodes: fact.nodes, from: fact.first.index, to: fact.last.index }];
    if (!('previous' in fact || 'own' in fact)) return [];
    const { index } = 'previous' in fact ? fact.previous : fact.own;
    return index === 0
      ? []
      : [{ kind: 'compared', nodes: [fact.leader, ...fact.nodes], from: index, to: index }];
  });
  return marks.at(-1) ?? null;
}

export function logEndsAfter(before: LogEnds | undefined, fact: Fact): LogEnds {
  const ends = new Map(before);
  if (!isRepair(fact)) return ends;
  for (const node of fact.nodes) {
    if (fact.kind === 'deleted') ends.set(node, { source: node, index: fact.first.index - 1 });
    if (fact.kind === 'caught-up') ends.set(node, { source: fact.leader, index: fact.index });
  }
  // The leader's own report may be older than the entries that it has sent.
  const sent = fact.kind === 'caught-up' ? fact.index : 'previous' in fact ? fact.previous.index : 0;
  if ('leader' in fact && sent > (ends.get(fact.leader)?.index ?? 0))
    ends.set(fact.leader, { source: fact.leader, index: sent });
  return ends;
}

/** Cuts or extends a log. The entries that a leader has not reported yet are of its own term. */
export function withLogUpTo(raft: RaftStatus, lastIndex: number, source = raft): RaftStatus {
  const outline = outlineOf(source);
  const termAt = (index: number): number => termIn(outline, index) ?? source.term;
  const first = Math.max(outline.first, raft.firstIndex);
  const tailFrom = Math.max(first, lastIndex - source.tailTerms.length);
  const starts = [first, ...outline.shape.filter((_, at) => at % 2 === 0), outline.last + 1];
  const olderTerms = starts.flatMap(at => (at >= first && at < tailFrom ? [at, termAt(at)] : []));
  const tailTerms = Array.from({ length: lastIndex - tailFrom + 1 }, (_, at) => termAt(tailFrom + at));
  const commit = Math.min(lastIndex, Math.max(raft.commit, source.commit));
  const applied = source === raft ? Math.min(raft.applied, lastIndex) : commit;
  return { ...raft, olderTerms, tailTerms, lastIndex, lastTerm: tailTerms.at(-1) ?? 0, commit, applied };
}

/** Changes only the logs whose reports are older than the repair. */
export const withLogEnds = (nodes: readonly NodeStatus[], ends: LogEnds | undefined): readonly NodeStatus[] =>
  nodes.map(node => {
    const { raft } = node;
    const end = ends?.get(node.node);
    const source = nodes[end?.source ?? -1]?.raft;
    if (raft === null || end === undefined || source == null) return node;
    const isNewer = raft.role === 'leader' ? raft.lastIndex >= end.index : raft.commit > end.index;
    if (isNewer) return node;
    const { lag: _lag, ...rest } = node;
    return { ...rest, raft: withLogUpTo(raft, end.index, source) };
  });
