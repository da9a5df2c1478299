/**
 * Counters, lists and sets: every added element must be present once, and must stay.
 *
 * @module
 */
import { plain } from '../../base/client/reply.ts';
import {
  ask,
  type Draw,
  stringOrNull,
  strings,
  transact,
  type Workload,
  type WorkloadCall,
} from './workload.ts';

/** One counter per key. Every increment records the resulting value. */
export class CounterWorkload implements Workload {
  readonly name = 'counter';

  next({ random, keys, readShare }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    const amount = 1 + random.below(5);
    return {
      op: 'incr',
      key,
      value: amount,
      perform: connection => ask(connection, ['INCRBY', key, amount], Number),
    };
  }

  finalRead(key: string): WorkloadCall {
    return { op: 'get', key, perform: connection => ask(connection, ['GET', key], stringOrNull) };
  }
}

/** Pushes unique elements to lists. Half of the pushes also read the list in the same transaction. */
export class ListAppendWorkload implements Workload {
  readonly name = 'list-append';

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    if (random.next() < 0.5) {
      return {
        op: 'rpush',
        key,
        value: [token],
        perform: connection => ask(connection, ['RPUSH', key, token], Number),
      };
    }
    return { op: 'rpush', key, value: [token], perform: connection => pushAndRead(connection, key, token) };
  }

  finalRead(key: string): WorkloadCall {
    return {
      op: 'lrange',
      key,
      perform: connection => ask(connection, ['LRANGE', key, 0, -1], strings),
    };
  }
}

const pushAndRead: (
  ...args: [...Parameters<WorkloadCall['perform']>, string, string]
) => ReturnType<WorkloadCall['perform']> = async (connection, key, token) => {
  const outcome = await transact(connection, [
    ['RPUSH', key, token],
    ['LRANGE', key, 0, -1],
  ]);
  if (outcome.kind !== 'done') return outcome;
  const list = outcome.replies?.[1];
  if (list?.kind !== 'array') return { kind: 'unknown', error: 'no-list' };
  return { kind: 'ok', output: strings(plain(list)) };
};

/** Adds unique members to sets. */
export class SetAddWorkload implements Workload {
  readonly name = 'set-add';

  next({ random, keys, readShare, token }: Draw): WorkloadCall {
    if (random.next() < readShare) return this.finalRead(keys.forRead(random));
    const key = keys.forWrite(random);
    return {
      op: 'sadd',
      key,
      value: [token],
      perform: connection => ask(connection, ['SADD', key, token], Number),
    };
  }

  finalRead(key: string): WorkloadCall {
    return { op: 'smembers', key, perform: connection => ask(connection, ['SMEMBERS', key], strings) };
  }
}
