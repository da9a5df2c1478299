/**
 * Lets a command see what the commands before it have done. The status consists of the nodes' last reports, which can be older.
 *
 * @module
 */
import { reportsReach } from '../../../control/status/conditions.ts';
import type { ExecutionContext } from './execution-context.ts';

const INTERVAL_MS = 1;
/** After this time, a node that has not answered counts with its last report. */
const LIMIT_MS = 1_000;

export async function awaitFreshStatus(context: ExecutionContext): Promise<void> {
  const applied = context.control.appliedIndex?.();
  if (applied === undefined) return;
  const isFresh = reportsReach(applied);
  const endMs = context.now() + LIMIT_MS;
  while (!isFresh(context.control.status()) && context.now() < endMs) await context.sleep(INTERVAL_MS);
  // A report can arrive just after its node's answer.
  await context.sleep(INTERVAL_MS);
}
