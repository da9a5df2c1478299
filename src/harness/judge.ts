/**
 * Gives the verdict on each guarantee. It depends only on the history, and uses no file and no clock.
 *
 * @module
 */
import { type CheckOptions, type CheckResult, checkLinearizable, ModelError } from './check.ts';
import { Findings } from './guarantees/findings.ts';
import {
  GUARANTEE_NAMES,
  GUARANTEES,
  type GuaranteeName,
  type GuaranteeVerdict,
  needsWorkload,
} from './guarantees/guarantees.ts';
import { KeyHistories } from './guarantees/key-histories.ts';
import type { LostWrite } from './guarantees/missing-writes.ts';
import { ReadsAfterWrites } from './guarantees/reads-after-writes.ts';
import { isProbeCall, type Operation } from './history/history.ts';
import { RUN_KEY } from './history/run-notes.ts';
import { checkOfScene } from './probes/all-scenes.ts';
import { listOf, ProbeCalls } from './probes/scene.ts';
import { runSteps, type Steps } from './steps.ts';

export interface Judgement {
  readonly check: CheckResult;
  readonly lost: readonly LostWrite[];
  /** The acknowledged writes whose loss a final read would have shown, or has shown. Absent if the judge has not finished. */
  readonly checkedWrites?: number;
  readonly guarantees: readonly GuaranteeVerdict[];
  /** Whether a test began this history, and its last line is missing. A correct store can then look wrong. */
  readonly isCutOff?: boolean;
}

/** The evidence of these guarantees counts only if the checker has explained every reply. */
const NEED_CHECKER: readonly GuaranteeName[] = [
  'linearizability',
  'no-stale-reads',
  'at-most-once',
  'refusals',
  'isolation',
];

/** Takes the operations of a history one by one, in any order. */
export class Judge {
  readonly #check: CheckResult;
  readonly #keys: KeyHistories;
  readonly #reads = new ReadsAfterWrites();
  readonly #probes = new Map<string, Operation[]>();

  /** @param check the checker's result for the same history */
  constructor(check: CheckResult) {
    this.#check = check;
    this.#keys = new KeyHistories(check.violations);
  }

  /** @param isFinal whether the operation is a read after the load */
  take(operation: Operation, isFinal: boolean): void {
    if (isProbeCall(operation.op)) {
      const calls = this.#probes.getOrInsert(operation.key, []);
      calls.push(operation);
    } else {
      this.#keys.take(operation, isFinal);
      this.#reads.take(operation);
    }
  }

  /** @throws ModelError for a probe that this version does not know */
  *judgement(): Steps<Judgement> {
    const check = this.#check;
    const findings = new Findings();
    const notes = new ProbeCalls(this.#probes.get(RUN_KEY) ?? [], true);
    for (const violation of check.violations) findings.add('linearizability', violation);
    for (const guarantee of ['linearizability', 'no-stale-reads'] as const)
      findings.count(guarantee, this.#reads.count);
    const { lost, checkedWrites } = yield* this.#keys.judge(findings);
    const trustsClocks = notes.sent('clocks').length === 0;
    for (const [key, calls] of this.#probes) {
      if (key === RUN_KEY) continue;
      const name = calls[0]?.op.split('/')[1] ?? '';
      const checkScene = checkOfScene(name);
      if (checkScene === undefined) throw new ModelError(`key ${key} belongs to the unknown probe ${name}`);
      checkScene(new ProbeCalls(calls, trustsClocks), findings);
      yield;
    }
    const guarantees = GUARANTEE_NAMES.map((guarantee): GuaranteeVerdict => {
      const verdict = findings.verdictOn(guarantee);
      if (verdict === null) return { guarantee, status: 'not-tested', reason: whyUntested(guarantee, notes) };
      if (verdict.status === 'held' && guarantee === 'durability' && notes.sent('unread').length > 0)
        return { guarantee, status: 'not-tested', reason: 'some keys were not read at the end' };
      const isOpen =
        verdict.status === 'held' && check.verdict !== 'linearizable' && NEED_CHECKER.includes(guarantee);
      return isOpen
        ? { guarantee, status: 'not-tested', reason: 'the checker could not explain every reply' }
        : verdict;
    });
    const isCutOff = notes.sent('begin').length > notes.sent('end').length;
    return { check: withProbeProofs(check, guarantees), lost, checkedWrites, guarantees, isCutOff };
  }
}

/** A part of a history can make a correct store look wrong. So only the checker's proofs count if the judge has not seen all of it. */
export function unfinishedJudgement(check: CheckResult): Judgement {
  const findings = new Findings();
  for (const violation of check.violations) findings.add('linearizability', violation);
  const guarantees = GUARANTEE_NAMES.map(
    (guarantee): GuaranteeVerdict =>
      findings.verdictOn(guarantee) ?? { guarantee, status: 'not-tested', reason: 'the check was stopped' },
  );
  const verdict = check.verdict === 'linearizable' ? 'undecided' : check.verdict;
  return { check: { ...check, verdict }, lost: [], guarantees };
}

/** The checker leaves out the probes, but a conversation can also prove that the store is not linearizable. */
function withProbeProofs(check: CheckResult, verdicts: readonly GuaranteeVerdict[]): CheckResult {
  const proofs = verdicts
    .flatMap(verdict =>
      verdict.guarantee === 'linearizability' && verdict.status === 'broken' ? verdict.proofs : [],
    )
    .filter(proof => !check.violations.includes(proof));
  return proofs.length === 0
    ? check
    : { ...check, verdict: 'not-linearizable', violations: [...check.violations, ...proofs] };
}

function whyUntested(guarantee: GuaranteeName, notes: ProbeCalls): string {
  const { workload, evidence } = GUARANTEES[guarantee];
  const skipped = notes.sent('skipped').map(({ value }) => listOf(value));
  const [, reason] = skipped.find(([name]) => name === workload || name === guarantee) ?? [];
  if (reason !== undefined) return reason;
  const hasRun = notes.sent('workloads').some(({ value }) => listOf(value).includes(workload ?? ''));
  if (workload !== undefined && !hasRun) return needsWorkload(workload);
  if (guarantee === 'expiry' && notes.sent('clocks').length > 0) return 'the clocks of the nodes were set';
  return `no ${evidence}`;
}

/** Judges a history in memory. The reads after the load have the phase `final`. */
export function judgeHistory(
  history: readonly (Operation & { readonly phase?: string })[],
  options: CheckOptions = {},
): Judgement {
  const judge = new Judge(checkLinearizable(history, options));
  for (const operation of history) judge.take(operation, operation.phase === 'final');
  return runSteps(judge.judgement());
}
