/// <reference types="node" preserve="true" />
/**
 * Checks whether a history is linearizable. As a library: `import { checkLinearizable } from 'raftkv-tui/check'`.
 *
 * Keys are independent objects, so a history is linearizable if and only if its part for each key is (Herlihy & Wing 1990, locality).
 *
 * @module
 */
import { type OptionNames, rejectUnknown } from '../base/config/given-options.ts';
import { isProbeCall, type Operation } from './history/history.ts';
import { withAnswerRead } from './linearizability/answers.ts';
import { compileKey } from './linearizability/compile.ts';
import { evidenceIn, explain } from './linearizability/explain.ts';
import { DEFAULT_LIMITS, Decision, type SearchLimits, type Verdict } from './linearizability/search.ts';

export type { Operation, OperationOutcome, OperationOutput } from './history/history.ts';
export { formatOperation, HistoryError, parseHistory, parseOperation } from './history/history.ts';
export { ModelError } from './linearizability/effect.ts';
export type { SearchLimits, Verdict } from './linearizability/search.ts';

/** The smallest part found of the history that no order of the operations can explain, with an explanation in words. */
export interface Violation {
  readonly key: string;
  readonly operations: readonly Operation[];
  readonly explanation: string;
}

export interface CheckResult {
  /** `undecided`: a limit was reached before the search ended. */
  readonly verdict: Verdict;
  readonly operations: number;
  readonly keys: number;
  readonly steps: number;
  readonly violations: readonly Violation[];
  /** Keys that could not be decided within the limits. */
  readonly undecidedKeys: readonly string[];
  /** Set if the history has lines of the harness's probes. This check leaves them out, and `raftkv check` judges them. */
  readonly hasProbes?: true;
}

export interface CheckOptions extends Partial<SearchLimits> {
  /** Reduce violations to the operations that prove them (default true). */
  readonly explain?: boolean;
  /** Time limit for this reduction, for all keys together (default: no limit). */
  readonly explainMs?: number;
  /** Time that explanations call 0 (default: the start of the run if the history names nodes, otherwise the first call of each proof). */
  readonly zeroNs?: number;
  /** Time limit for the first attempt at all keys (default: no limit). */
  readonly firstLookMs?: number;
  /** Time limit for all keys that the first attempt did not decide (default: only the other limits apply). */
  readonly searchMs?: number;
  /** Called before each key is searched further. Return true if the verdict is known from elsewhere; the key then stays undecided. */
  readonly hasVerdict?: () => boolean;
  /** Called regularly. Return true to cancel the check; the remaining keys stay undecided. */
  readonly cancelled?: () => boolean;
  /** Called once with the number of keys. */
  readonly onKeys?: (keys: number) => void;
  /** Called after every decided key. */
  readonly onDecided?: () => void;
  /** Called for each key that is not linearizable, as soon as this is known. The explanation takes longer. */
  readonly onViolation?: (key: string) => void;
}

const CHECK_OPTIONS: OptionNames<CheckOptions> = {
  maxSteps: true,
  maxMemo: true,
  explain: true,
  explainMs: true,
  zeroNs: true,
  firstLookMs: true,
  searchMs: true,
  hasVerdict: true,
  cancelled: true,
  onKeys: true,
  onDecided: true,
  onViolation: true,
};

interface Part {
  readonly key: string;
  readonly operations: readonly Operation[];
  readonly decision: Decision;
}

/** A key whose operations are not linearizable. `proof` holds operations that are known to prove it, or null. */
interface BadPart extends Part {
  readonly proof: readonly Operation[] | null;
}

/**
 * Checks a history in rounds. Every key gets a short search first, and hard keys get longer searches in later rounds. One key that is not
 * linearizable decides the verdict, so the remaining hard keys are then left undecided. Violations are explained at the end.
 *
 * @throws ModelError if no model supports an operation
 */
export function checkLinearizable(history: readonly Operation[], options: CheckOptions = {}): CheckResult {
  rejectUnknown('checkLinearizable', options, CHECK_OPTIONS);
  const limits: SearchLimits = {
    maxSteps: options.maxSteps ?? DEFAULT_LIMITS.maxSteps,
    maxMemo: options.maxMemo ?? DEFAULT_LIMITS.maxMemo,
  };
  const bad: BadPart[] = [];
  const undecidedKeys: string[] = [];
  let steps = 0;
  const partitions = byKey(history);
  options.onKeys?.(partitions.size);
  const cancelled = options.cancelled ?? (() => false);
  let searchEndsMs =
    options.firstLookMs === undefined ? Number.POSITIVE_INFINITY : performance.now() + options.firstLookMs;
  const isTimeUp = (): boolean =>
    cancelled() || (searchEndsMs !== Number.POSITIVE_INFINITY && performance.now() >= searchEndsMs);
  let open: readonly Part[] = Array.from(partitions, ([key, operations]) => ({
    key,
    operations,
    decision: new Decision(limits),
  }));
  for (let round = 1; open.length > 0; round += 1) {
    const isFirstRound = round === 1;
    const harder: Part[] = [];
    if (round === 2 && options.searchMs !== undefined) searchEndsMs = performance.now() + options.searchMs;
    for (const part of open) {
      const isDecided = bad.length > 0 || options.hasVerdict?.() === true;
      if (isTimeUp() || (isDecided && !isFirstRound)) {
        undecidedKeys.push(part.key);
        continue;
      }
      const evidence = isFirstRound ? evidenceIn(part.operations) : null;
      if (evidence !== null) {
        options.onViolation?.(part.key);
        bad.push({ ...part, proof: evidence.operations });
        options.onDecided?.();
        continue;
      }
      const compiled = compileKey(part.operations);
      const { verdict, proof, steps: taken } = part.decision.round(compiled.problem, isTimeUp);
      if (verdict === 'undecided' && !part.decision.isOver) {
        harder.push(part);
        continue;
      }
      steps += taken;
      if (verdict === 'undecided') undecidedKeys.push(part.key);
      if (verdict === 'not-linearizable') {
        options.onViolation?.(part.key);
        const shown = proof?.flatMap(index => compiled.operations[index] ?? []) ?? null;
        bad.push({ ...part, proof: shown });
      }
      options.onDecided?.();
    }
    open = harder;
  }
  const verdict: Verdict =
    bad.length > 0 ? 'not-linearizable' : undecidedKeys.length > 0 ? 'undecided' : 'linearizable';
  const violations = explained(bad, options);
  const operations = [...partitions.values()].reduce((sum, { length }) => sum + length, 0);
  const result = { verdict, operations, keys: partitions.size, steps, violations, undecidedKeys };
  return operations < history.length ? { ...result, hasProbes: true } : result;
}

function explained(
  bad: readonly BadPart[],
  { explain: wanted = true, explainMs, zeroNs, cancelled = () => false }: CheckOptions,
): readonly Violation[] {
  if (!wanted) return bad.map(({ key, operations }) => ({ key, operations, explanation: '' }));
  const endMs = explainMs === undefined ? Number.POSITIVE_INFINITY : performance.now() + explainMs;
  const isTimeUp = (): boolean => cancelled() || (explainMs !== undefined && performance.now() >= endMs);
  return bad.map(({ key, operations, proof }) => explain(key, operations, isTimeUp, proof, zeroNs));
}

function byKey(history: readonly Operation[]): Map<string, Operation[]> {
  const partitions = new Map<string, Operation[]>();
  for (const recorded of history) {
    if (isProbeCall(recorded.op)) continue;
    const operation = withAnswerRead(recorded);
    const partition = partitions.get(operation.key);
    if (partition === undefined) partitions.set(operation.key, [operation]);
    else partition.push(operation);
  }
  return partitions;
}
