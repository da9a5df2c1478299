/**
 * The facts of a recorded run from which its progress is told.
 *
 * @module
 */
import { idOf } from '../../protocol/message.ts';
import { type Rpc, rpcsIn, type TestEvent } from '../test-events.ts';

export interface RecordedRun {
  readonly events: readonly TestEvent[];
  readonly nodes: readonly string[];
  readonly voteRequests: readonly Rpc[];
  /** AppendEntries and snapshots. */
  readonly leaderRequests: readonly Rpc[];
  readonly endMs: number;
}

export function recordedRunOf(events: readonly TestEvent[]): RecordedRun {
  const rpcs = rpcsIn(events);
  const hasUsualNames = rpcs.some(({ method }) => /vote/i.test(method));
  // Otherwise the first request of all asks for a vote.
  const isForVote = ({ method }: Rpc): boolean =>
    hasUsualNames ? /vote/i.test(method) : method === rpcs[0]?.method;
  return {
    events,
    nodes: [...new Set(events.flatMap(event => (event.kind === 'started' ? [idOf(event.from)] : [])))].sort(),
    voteRequests: rpcs.filter(isForVote),
    leaderRequests: rpcs.filter(rpc => !isForVote(rpc)),
    endMs: events.at(-1)?.atMs ?? 0,
  };
}

export const highestTerm = (rpcs: readonly Rpc[]): number =>
  rpcs.reduce((highest, { term }) => Math.max(highest, term ?? 0), 0);
