/**
 * Reads the events of a trace up to 0.14.0 as reports. Those traces say who leads, and for whom a node has voted. They do not say when a
 * candidate gives up, or which votes it has received, so the replay shows neither candidates nor counts.
 *
 * @module
 */
import type { Standing } from '../../cluster/common/history/history.ts';
import type { RaftReport } from '../../store/node/trace/reporter.ts';
import type { TracedEvent } from './trace-events.ts';

/** @param before the node before the event */
export function reportsOfOld(event: TracedEvent, before: Standing | undefined): readonly RaftReport[] {
  const { node, term, vote, stepDown } = event;
  const became = (role: 'follower' | 'leader'): RaftReport => {
    return { kind: 'became', role, term, leader: role === 'leader' ? node : null };
  };
  // In a new term, the node is a follower without a leader, as after a start.
  const newTerm: RaftReport = { kind: 'started', term, compacted: before?.compacted ?? 0 };
  switch (event.kind) {
    case 'term':
      return [newTerm];
    case 'leader':
      return [became('leader')];
    case 'step-down': {
      const reason = stepDown?.code === 'step-down' ? stepDown.reason : undefined;
      return [
        ...(reason === undefined ? [] : [{ kind: 'stepped-down', term, reason } as const]),
        became('follower'),
      ];
    }
    case 'vote':
      return vote === null
        ? []
        : [
            ...(term > (before?.term ?? 0) ? [newTerm] : []),
            { kind: 'granted', candidate: vote, term, isPreVote: false },
          ];
    default:
      return [];
  }
}
