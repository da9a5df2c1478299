/**
 * Removes a node of a healthy cluster while a client writes there. The node must drain: no write takes effect without its reply.
 *
 * @module
 */
import { removeNode } from '../../cluster/runtime/membership.ts';
import type { Machine } from '../machine/machine.ts';
import type { SimulatedNode } from '../machine/simulated-node.ts';

const COUNTER = 'writes-during-removal';
const TIMEOUT_MS = 30_000;
const PAUSE_MS = 2;
/** Time for the leader to apply a write whose node has gone. */
const APPLY_MS = 200;

export async function observeRemoval(machine: Machine, { index }: SimulatedNode): Promise<void> {
  const { runtime, time, group } = machine;
  const connection = await machine.connect(index, TIMEOUT_MS);
  if (connection === null) return;
  const removal = removeNode(runtime, index, false).then(
    () => true,
    () => {
      connection.close();
      return false;
    },
  );
  let acknowledged = 0;
  let outcome = await connection.execute(['INCR', COUNTER]);
  while (outcome.kind === 'ok') {
    acknowledged++;
    await time.sleep(PAUSE_MS);
    outcome = await connection.execute(['INCR', COUNTER]);
  }
  // An error is a reply too.
  const isUnanswered = connection.closed;
  connection.close();
  if (!(await removal) || !isUnanswered) return;
  await time.sleep(APPLY_MS);
  const executed = Number(String(group.leader()?.machine?.readWords(['GET', COUNTER]) ?? 0));
  if (executed > acknowledged)
    machine.fail('guarantee-broken', `n${index} was removed before it answered a write that took effect`);
}
