/**
 * Finds an `expect linearizable` that has passed, although no call could see what a fault has left behind.
 *
 * @module
 */
import { activeFaultsOf } from '../../../contract/faults/active-faults.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { isOfHistory } from '../language/conditions/condition-table.ts';
import { startsFault } from './fault-actions.ts';
import type { ScriptStep } from './run-script.ts';

export interface BlindCheck {
  readonly kind: 'blind-check';
  /** The line of the check. */
  readonly line: number;
  readonly because: 'workload-stopped' | 'no-leader';
}

const hasSucceeded = ({ result }: ScriptStep): boolean => result.kind === 'done' && result.hasFailed !== true;

export const isHistoryCheck = (step: ScriptStep): boolean =>
  hasSucceeded(step) && step.action.kind === 'expect' && isOfHistory(step.action.condition);

export class BlindChecks {
  /** Only the last check counts, because it covers all calls before it. */
  note: BlindCheck | null = null;
  #isStopped = false;
  #hasFaultSinceLastCall = false;

  add(step: ScriptStep): void {
    if (!hasSucceeded(step)) return;
    const { action } = step;
    if (action.kind === 'workload-stop') this.#isStopped = true;
    if (action.kind === 'workload') {
      this.#isStopped = false;
      this.#hasFaultSinceLastCall = false;
    }
    if (this.#isStopped && startsFault(action)) this.#hasFaultSinceLastCall = true;
  }

  /** @param status the cluster after the check */
  addCheck({ line, action }: ScriptStep, status: ClusterStatus): void {
    const kind = action.kind === 'expect' ? action.condition.kind : null;
    // That check has read every key.
    if (kind === 'nothing-lost') this.#hasFaultSinceLastCall = false;
    const because = kind === 'linearizable' ? this.#reasonAt(status) : null;
    this.note = because === null ? null : { kind: 'blind-check', line, because };
  }

  #reasonAt(status: ClusterStatus): BlindCheck['because'] | null {
    if (this.#hasFaultSinceLastCall) return 'workload-stopped';
    // Without a fault, this is only a short election.
    return status.leader === null && activeFaultsOf(status).size > 0 ? 'no-leader' : null;
  }
}
