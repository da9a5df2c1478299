/**
 * A job queue with strict priorities, as in Sidekiq. Clients push unique jobs to one of several lists, and take them with one BRPOP on all lists.
 * The history counts the lists as one key.
 *
 * @module
 */
import { plain } from '../../base/client/reply.ts';
import { ask, type Draw, strings, transact, type Workload, type WorkloadCall } from './workload.ts';

const PRIORITIES = [0, 1, 2];
/** Clients push as often as they pop, so the lists are often empty and often have several jobs. */
const PUSH_SHARE = 0.5;
const TIMEOUT_SECONDS = '0.02';

/** Returns the lists of a key, the most urgent one first. */
export const listKeysOf = (key: string): readonly string[] =>
  PRIORITIES.map(priority => `{${key}}:${priority}`);

export class BlockingQueueWorkload implements Workload {
  readonly name = 'blocking-queue';

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    const lists = listKeysOf(key);
    if (random.next() >= PUSH_SHARE) {
      return {
        op: 'dequeue',
        key,
        perform: connection =>
          ask(connection, ['BRPOP', ...lists, TIMEOUT_SECONDS], reply => strings(reply).slice(1)),
      };
    }
    const priority = random.below(PRIORITIES.length);
    const job = `${token}=${priority}`;
    return {
      op: 'enqueue',
      key,
      value: [job],
      perform: connection => ask(connection, ['LPUSH', lists[priority] ?? '', job], Number),
    };
  }

  finalRead(key: string): WorkloadCall {
    const perform: WorkloadCall['perform'] = async connection => {
      const outcome = await transact(
        connection,
        listKeysOf(key).map(list => ['LRANGE', list, 0, -1]),
      );
      if (outcome.kind !== 'done') return outcome;
      if (outcome.replies?.some(({ kind }) => kind === 'error')) return { kind: 'unknown', error: 'no-list' };
      return {
        kind: 'ok',
        output: (outcome.replies ?? []).flatMap(jobs => strings(plain(jobs)).toReversed()),
      };
    };
    return { op: 'queued', key, perform };
  }
}
