/**
 * Turns the runs of a test into a result of the challenge.
 *
 * @module
 */
import type { SceneResult } from '../scenes/challenge-result.ts';
import type { RuleId } from '../scenes/diagnosis/rules.ts';
import { type LabPart, PART_LEVELS } from '../scenes/levels.ts';
import type { FailedRun, TestRun } from './test-process.ts';
import { failureOf } from './test-recording.ts';

export interface TestsRun {
  readonly results: readonly SceneResult[];
  readonly notes: readonly string[];
  /** What a PASS does not cover. */
  readonly notRun: readonly string[];
}

export const ONE_FAILURE = { count: 1, failed: 1, seeds: [] } as const;

export const isFailed = (run: TestRun): run is FailedRun => run.status === 'failed';

export const isProof = (run: TestRun): run is FailedRun => isFailed(run) && run.failure.isProof;

/** Returns the result of a passed check that is no scene. */
export const checkResult = (name: string, part: LabPart): SceneResult => ({
  name,
  part,
  level: PART_LEVELS[part],
  tests: 'state-machine',
  status: 'passed',
  reason: null,
  isApplicable: true,
  isPlayed: true,
  variation: null,
  missedVariations: [],
  story: [],
  log: [],
  failure: null,
  runs: { count: 1, failed: 0, seeds: [] },
});

/** Returns the rule that the failure itself shows to be broken, or null. */
function ruleOf({ failure: { kind, message }, erasure }: FailedRun): RuleId | null {
  if (kind === 'deadlock' || kind === 'hang') return 'no-deadlock';
  if (kind === 'silence') return 'start-election';
  if (erasure !== undefined) return 'keep-snapshot';
  return message.includes('apply out of order') ? 'apply-in-order' : null;
}

/** The failure of a slow Raft, such as "failed to reach agreement", names no cause. A warning of the same run has a line. */
function damageText(testName: string, { failure, warnings, testerWarnings, erasure }: FailedRun): string {
  const { kind, message, isProof } = failure;
  const text = kind === 'complaint' ? `${testName} says: ${message}` : message;
  if (erasure !== undefined) return `${text}. Before that, ${erasure}`;
  const canBeHabit = kind === 'hang' || kind === 'silence' || (kind === 'complaint' && !isProof);
  const [warning] = warnings;
  const encodingError = testerWarnings.find(one => one.startsWith('labgob error'));
  if (encodingError !== undefined) return `${text}. Before that, the test printed: ${encodingError}`;
  if (!canBeHabit || warning === undefined) return text;
  return `${text}. This run also has a warning, which may be the cause. ${warning.replace(/\.$/, '')}`;
}

export function failedBy(result: SceneResult, run: FailedRun): SceneResult {
  const { failure, lastLines, logFile, events, progress = [] } = run;
  const { kind, message } = failure;
  const damage = {
    text: damageText(result.name, run),
    rule: ruleOf(run),
    isPanic: kind === 'panic',
    canBeTiming: !failure.isProof,
    progress,
  };
  const explained = failureOf(damage, events);
  return {
    ...result,
    status: 'failed',
    reason: message,
    log: lastLines.map(text => ({ atMs: 0, text })),
    story: explained.recording.story.map(({ atMs, text }) => ({ atMs, text })),
    failure: explained,
    ...(logFile !== null && { logFile }),
  };
}
