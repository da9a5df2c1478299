/**
 * Measures the workload of a script for its report.
 *
 * @module
 */
import { isOfHistory } from '../../cluster/chaos/language/condition.ts';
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

const isCheck = ({ action }: ScriptStep): boolean =>
  action.kind === 'expect' && isOfHistory(action.condition);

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
    if (historyOf(step) !== null) {
      if (stoppedMs !== null) idle.push({ fromMs: stoppedMs, toMs: endMs });
      stoppedMs = null;
    } else if (step.action.kind === 'workload-stop' && step.result.kind === 'done') {
      stoppedMs = step.atMs;
    } else if (isCheck(step) && stoppedMs === null) {
      idle.push({ fromMs: step.atMs, toMs: endMs });
    }
  }
  return measureHistory(history.path, stoppedMs ?? elapsedMs, {
    offsetMs: history.zeroMs - startedMs,
    idle,
  });
}
