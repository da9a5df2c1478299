/**
 * What `converged for` means under load, where the replicas are never at the same entry: each one applies a committed entry within a second.
 *
 * @module
 */
import { CaughtUp, WAIT_TIMEOUT_MS } from '../../../control/status/caught-up.ts';
import type { ExecutionContext } from '../execution/execution-context.ts';

/** A timer may fire a little before the clock of the status has advanced as far. */
const MARGIN_MS = 10;

/**
 * Gives the replicas a second to reach the current commit index. Only further writes excuse that they have not reached it yet.
 * Returns what `CaughtUp.look` returns.
 */
export async function willCatchUp({ control, sleep }: ExecutionContext): Promise<number | null> {
  const before = control.status();
  const { leader, nodes } = before;
  if (leader === null || nodes.some(({ state, raft }) => state === 'up' && raft?.leader !== leader))
    return null;
  const watch = new CaughtUp();
  watch.look(before);
  await sleep(WAIT_TIMEOUT_MS + MARGIN_MS);
  const after = control.status();
  return after.commit > before.commit ? watch.look(after) : null;
}
