/**
 * Deletes the keys of a test from a store that keeps running.
 *
 * @module
 */
import type { ClusterUnderTest } from '../cluster-under-test.ts';
import type { Deadline } from '../deadline.ts';
import { pause } from '../pause.ts';
import { connectTo } from './socket-client.ts';

/** Keys that the store has not deleted for certain. Some of them may never have existed. */
export interface LeftKeys {
  readonly count: number;
  /** Every key of the test begins with this text. */
  readonly prefix: string;
  readonly error: string;
}

/** Most keys of one command. The batch halves if the store rejects its size, as etcd does above 128 keys. */
const MAX_BATCH = 500;
/** The timeout of the load is too short for a batch on a busy machine. */
const TIMEOUT_MS = 10_000;
const ROUNDS = 2;
const RETRY_MS = 50;

/** Returns null if all keys are gone. After an error, the next node gets the remaining keys. */
export async function deleteKeys(
  { nodes, access }: ClusterUnderTest,
  keys: readonly string[],
  prefix: string,
  deadline: Deadline,
): Promise<LeftKeys | null> {
  let deleted = 0;
  let batch = MAX_BATCH;
  let error: string | undefined;
  let isRefused = false;
  // After Ctrl-C, the test has not waited for the cluster to recover from its last fault.
  const mayRecover = (): boolean =>
    deadline.waiting.aborted && !deadline.hasGivenUp && !deadline.working.aborted;
  for (let turn = 0; (turn < ROUNDS * nodes.length || mayRecover()) && deleted < keys.length; turn++) {
    if (turn >= nodes.length) await pause(RETRY_MS, deadline.working);
    const connection = await connectTo(nodes[turn % nodes.length], {
      access,
      timeoutMs: TIMEOUT_MS,
      signal: deadline.working,
    });
    if (connection === null && !deadline.working.aborted) isRefused = true;
    while (connection !== null && deleted < keys.length) {
      const outcome = await connection.execute(['DEL', ...keys.slice(deleted, deleted + batch)]);
      if (outcome.kind !== 'ok' && batch > 1 && outcome.error.message.startsWith('ERR')) {
        batch = Math.ceil(batch / 2);
        continue;
      }
      if (outcome.kind !== 'ok') {
        error = deadline.working.aborted ? 'no reply in time' : outcome.error.message;
        break;
      }
      deleted += batch;
      deadline.extend();
    }
    connection?.close();
  }
  error ??= isRefused ? 'the store accepts no connection' : 'the time for the clean-up ran out';
  return deleted < keys.length ? { count: keys.length - deleted, prefix, error } : null;
}
