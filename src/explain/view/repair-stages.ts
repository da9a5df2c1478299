/**
 * What a picture shows of one step in the repair of a log: its messages, and the entries that it is about.
 *
 * @module
 */
import {
  type Fact,
  type FollowedMessage,
  isRepair,
  type RepairFact,
} from '../../cluster/common/reasons/fact.ts';

/** The entries `from` to `to` of these nodes are compared, or have been deleted. */
export interface RepairMark {
  readonly kind: 'compared' | 'deleted';
  readonly nodes: readonly number[];
  readonly from: number;
  readonly to: number;
  /** The term of the first deleted entry. A log that has this entry is from just before the deletion. */
  readonly deletedTerm?: number;
}

export function repairMessages(fact: RepairFact): readonly FollowedMessage[] {
  if (fact.kind === 'conflict' || fact.kind === 'deleted') return [];
  return fact.nodes.map((node): FollowedMessage => {
    if (fact.kind === 'snapshot-sent')
      return { from: node, to: fact.follower, purpose: 'snapshot', fate: 'in-flight' };
    if (fact.kind === 'append-rejected')
      return { from: node, to: fact.leader, purpose: 'no', fate: 'in-flight' };
    const purpose = fact.kind.startsWith('snapshot') ? 'snapshot' : 'entry';
    return { from: fact.leader, to: node, purpose, fate: 'arrived' };
  });
}

/** Returns the mark of the last fact that has one. */
export function repairMark(facts: readonly Fact[]): RepairMark | null {
  const marks = facts.filter(isRepair).flatMap((fact): RepairMark[] => {
    if (fact.kind === 'deleted')
      return [
        {
          kind: 'deleted',
          nodes: fact.nodes,
          from: fact.first.index,
          to: fact.last.index,
          deletedTerm: fact.first.term,
        },
      ];
    if (!('previous' in fact || 'own' in fact)) return [];
    const { index } = 'previous' in fact ? fact.previous : fact.own;
    return index === 0
      ? []
      : [{ kind: 'compared', nodes: [fact.leader, ...fact.nodes], from: index, to: index }];
  });
  return marks.at(-1) ?? null;
}
