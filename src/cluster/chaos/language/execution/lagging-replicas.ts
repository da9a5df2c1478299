/**
 * What `converged` means under load, where the replicas are never at the same entry: each one applies a committed entry within a second.
 *
 * @module
 */
import { CaughtUp, WAIT_TIMEOUT_MS } from '../../../control/status/caught-up.js';
import type { ExecutionContext } from './execution-context.js';

/** A timer may fire a little before the clock of the status has advanced as far. */
const MARGIN_MS = 10;

/** Both methods return what `CaughtUp.look` returns. */
export class LaggingReplicas {
  readonly #context: ExecutionContext;
  /** One for each check of the last second. */
  #watches: { readonly dueMs: number; readonly watch: CaughtUp }[] = [];

  constructor(context: ExecutionContext) {
    this.#context = context;
  }

  /** Compares the replicas with the commit index of a second ago. */
  haveCaughtUp(): number | null {
    const status = this.#context.control.status();
    const due = this.#watches.findLast(({ dueMs }) => dueMs <= status.atMs);
    const watch = new CaughtUp();
    watch.look(status);
    this.#watches = this.#watches.filter(({ dueMs }) => dueMs > status.atMs);
    this.#watches.push({ dueMs: status.atMs + WAIT_TIMEOUT_MS, watch });
    return due?.watch.look(status) ?? null;
  }

  /** Gives the replicas a second to reach the current commit index. Only further writes excuse that they have not reached it yet. */
  async willCatchUp(): Promise<number | null> {
    const { control, sleep } = this.#context;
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
}
