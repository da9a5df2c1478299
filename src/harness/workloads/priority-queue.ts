/**
 * Priority queues in sorted sets. Clients add unique members with a score, and each removal returns the member with the lowest score.
 *
 * @module
 */
import type { plain } from '../../base/client/index.ts';
import { ask, type Draw, type Workload, type WorkloadCall } from './workload.ts';

/** Only a few scores, so that members often have equal scores. Those are removed in the order of their bytes. */
const SCORES = 5;
/** Share of the writes that add a member; the others remove one. More members are added than removed, so the queue is rarely empty. */
const ENTER_SHARE = 0.6;

/** Converts a reply with members and scores to `["a=1","b=2"]`. The reply contains pairs (RESP3) or a flat list. */
const entriesOf = (reply: ReturnType<typeof plain>): readonly string[] => {
  const words = Array.isArray(reply) ? reply.flat().map(String) : [];
  return words.flatMap((word, index) => (index % 2 === 0 ? [`${word}=${words[index + 1]}`] : []));
};

export class PriorityQueueWorkload implements Workload {
  readonly name = 'priority-queue';

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    if (random.next() >= ENTER_SHARE) {
      return { op: 'zpopmin', key, perform: connection => ask(connection, ['ZPOPMIN', key], entriesOf) };
    }
    const score = random.below(SCORES);
    return {
      op: 'zadd',
      key,
      value: [`${token}=${score}`],
      perform: connection => ask(connection, ['ZADD', key, score, token], Number),
    };
  }

  finalRead(key: string): WorkloadCall {
    return {
      op: 'zrange',
      key,
      perform: connection => ask(connection, ['ZRANGE', key, 0, -1, 'WITHSCORES'], entriesOf),
    };
  }
}
