/**
 * A client that uses `RAFT.ONCE` as an application would: it repeats a write with the same sequence number until the outcome is certain.
 *
 * @module
 */
import { ClusterClient } from '../../src/base/client/cluster-client.ts';
import { type NodeAddress, plain } from '../../src/base/client/index.ts';
import { HANG_MS } from './hang-limit.ts';
import { eventually } from './serve.ts';

export async function openSession(nodes: readonly NodeAddress[]) {
  const client = new ClusterClient({ nodes, timeoutMs: 1000, deadlineMs: HANG_MS, retryDelayMs: 5 });
  const insist = async (args: readonly string[]) => {
    const outcome = await eventually(`a certain outcome of ${args.join(' ')}`, async () => {
      const attempt = await client.execute(args);
      return attempt.kind === 'unknown' ? undefined : attempt;
    });
    if (outcome.kind !== 'ok') throw outcome.error;
    return plain(outcome.reply);
  };
  const session = String(await insist(['RAFT.SESSION']));
  let sequence = 0;
  return {
    command: (args: readonly string[]) => insist(['RAFT.ONCE', session, String(++sequence), ...args]),
    close: () => client.close(),
  };
}
