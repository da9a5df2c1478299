/**
 * Measures the workload of a script for its report.
 *
 * @module
 */
import { isOfHistory } from '../../cluster/chaos/language/conditions/condition-table.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import type { Gap } from '../../harness/load/gaps.ts';
import { type Measurements, measureHistory } from '../../harness/load/measure.ts';

interface History {
  readonly path: string;
  readonly zeroMs: number;
}

const historyOf = ({ action, result }: ScriptStep): History | null =>
  action.kind === 'workload' && result.kind === 'done' && result.data !== undefined
    ? (result.data as History)
    : null;

/** Returns how long after its start a step stops the clients for a check. Null for any other step. */
function checkAfterMs({ action, elapsedMs }: ScriptStep): number | null {
  if (action.kind === 'let' && action.value.kind === 'latency') return 0;
  if (action.kind !== 'expect') return null;
  if (isOfHistory(action.condition)) return 0;
  if (action.condition.kind !== 'latency' || action.limit?.kind === 'within') return null;
  return Math.min(action.limit?.ms ?? 0, elapsedMs);
}

/**
 * Measures the workload of a script from its history.
 *
 * @param startedMs value of the machine's monotonic clock when the script began
 * @param elapsedMs duration of the script
 * @returns null if no workload was started
 */
export function scriptLoad(
  steps: readonly ScriptStep[],
  startedMs: number,
  elapsedMs: number,
): Measurements | null {
  const history = steps.map(historyOf).find(found => found !== null);
  if (history === undefined || history === null) return null;
  const idle: Gap[] = [];
  let stoppedMs: number | null = 0;
  for (const step of steps) {
    const endMs = step.atMs + step.elapsedMs;
    const afterMs = checkAfterMs(step);
    if (historyOf(step) !== null) {
      if (stoppedMs !== null) idle.push({ fromMs: stoppedMs, toMs: endMs });
      stoppedMs = null;
    } else if (step.action.kind === 'workload-stop' && step.result.kind === 'done') {
      stoppedMs = step.atMs;
    } else if (afterMs !== null && stoppedMs === null) {
      idle.push({ fromMs: step.atMs + afterMs, toMs: endMs });
    }
  }
  return measureHistory(history.path, stoppedMs ?? elapsedMs, {
    offsetMs: history.zeroMs - startedMs,
    idle,
  });
}
