/**
 * Adds unique entries to streams. Such a stream only grows, so its history is checked like that of a list: every added entry must be present once,
 * and all clients must see the same order.
 *
 * @module
 */
import { plain } from '../../base/client/reply.ts';
import { ask, type CallOutcome, type Draw, transact, type Workload, type WorkloadCall } from './workload.ts';

const FIELD = 'token';

/** Returns the tokens in a reply to XRANGE. Its entries have the form `[id, [FIELD, token]]`. */
const tokensOf = (reply: ReturnType<typeof plain>): readonly string[] =>
  Array.isArray(reply) ? reply.map(entry => String((Array.isArray(entry) ? entry[1] : [])?.[1])) : [];

export class StreamAddWorkload implements Workload {
  readonly name = 'stream-add';

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    const isCompleteReply = random.next() < 0.5;
    return {
      op: 'rpush',
      key,
      value: [token],
      perform: connection =>
        isCompleteReply
          ? addAndRead(connection, key, token)
          : ask(connection, ['XADD', key, '*', FIELD, token], () => null),
    };
  }

  finalRead(key: string): WorkloadCall {
    return {
      op: 'lrange',
      key,
      perform: connection => ask(connection, ['XRANGE', key, '-', '+'], tokensOf),
    };
  }
}

const addAndRead = async (
  connection: Parameters<WorkloadCall['perform']>[0],
  key: string,
  token: string,
): Promise<CallOutcome> => {
  const outcome = await transact(connection, [
    ['XADD', key, '*', FIELD, token],
    ['XRANGE', key, '-', '+'],
  ]);
  if (outcome.kind !== 'done') return outcome;
  const entries = outcome.replies?.[1];
  if (entries?.kind !== 'array') return { kind: 'unknown', error: 'no-entries' };
  return { kind: 'ok', output: tokensOf(plain(entries)) };
};
