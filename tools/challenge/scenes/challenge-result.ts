/**
 * The result of `challenge raft` as data: one finding for each cause, and a verdict for each level.
 *
 * @module
 */
import type { Diagnosis } from './diagnosis/diagnose.ts';
import { RULES, type Rule, type RuleId } from './diagnosis/rules.ts';
import type { SceneRecording, TimedLine } from './diagnosis/scene-recording.ts';
import type { ShownMessage } from './diagnosis/shown-message.ts';
import { type LabPart, SCENE_LEVELS, type SceneLevel } from './levels.ts';

export interface MissedVariation {
  readonly name: string;
  readonly reason: string;
}

export interface Failure {
  readonly diagnosis: Diagnosis;
  readonly recording: SceneRecording;
}

export interface SceneResult {
  readonly name: string;
  readonly level: SceneLevel;
  /** The rule that the scene was written for. It says nothing about the cause of a failure. */
  readonly tests: RuleId;
  readonly status: 'passed' | 'failed' | 'not reached';
  /** False if the program lacks the feature that the scene tests. Such a scene is not reached, but the program can still pass. */
  readonly isApplicable: boolean;
  readonly isPlayed: boolean;
  /** The evidence of a failure, or why the scene was not reached. Null if it passed. */
  readonly reason: string | null;
  /** The variation that failed. Null if it was the scene itself, or if nothing failed. */
  readonly variation: string | null;
  /** The variations of a passed scene that could not be set up. */
  readonly missedVariations: readonly MissedVariation[];
  readonly story: readonly TimedLine[];
  /** Standard error of the nodes. */
  readonly log: readonly TimedLine[];
  readonly failure: Failure | null;
  /** Only in a lab of MIT's course. */
  readonly part?: LabPart;
  /** Only if this is no scene, but a test of a lab. `seeds` has some of the seeds that failed, the clearest first. */
  readonly runs?: { readonly count: number; readonly failed: number; readonly seeds: readonly number[] };
  /** Only if this is one of the course's own tests. */
  readonly isCourseTest?: true;
  /** The file with the whole output of the failed run that the result describes. */
  readonly logFile?: string;
}

/** Without a forbidden step, the cause is that a node ended by itself, that a reply has the wrong format, that a due part of a lab is not begun, or not known. */
export type Cause = RuleId | 'exit' | 'malformed' | 'not-begun' | 'unknown';

export interface Finding {
  /** Two findings have the same cause only if it is `exit` or `not-begun`, or if tests of a lab have failed for an unknown cause. */
  readonly cause: Cause;
  readonly title: string;
  readonly rule: Rule | null;
  /** The first level in which a scene failed from this cause. */
  readonly level: SceneLevel;
  /** The scenes that failed from this cause. Step, proof and messages are those of the first. */
  readonly scenes: readonly string[];
  readonly step: string | null;
  readonly proof: string;
  readonly messages: readonly ShownMessage[];
  /** Lines that tell how far a request without a reply got, or the command or the elections of a lab's test. */
  readonly progress?: readonly string[];
}

export type Outcome = 'PASS' | 'FAIL' | 'UNDECIDED';

export interface LevelResult {
  readonly level: SceneLevel;
  /** `NOT TESTED`: the program lacks the feature of this level. */
  readonly outcome: Outcome | 'NOT TESTED';
  /** Why the level was not tested, or null. */
  readonly reason: string | null;
}

export interface ChallengeResult {
  readonly outcome: Outcome;
  readonly levels: readonly LevelResult[];
  readonly findings: readonly Finding[];
  /** Scenes that were not reached, although they apply to the program. */
  readonly open: readonly string[];
}

const isOpen = ({ status, isApplicable }: SceneResult): boolean => status === 'not reached' && isApplicable;

export function outcomeOf(results: readonly SceneResult[]): Outcome {
  if (results.some(({ status }) => status === 'failed')) return 'FAIL';
  return results.some(isOpen) || !results.some(({ status }) => status === 'passed') ? 'UNDECIDED' : 'PASS';
}

export const namesOf = (results: readonly SceneResult[]): string =>
  results.map(({ name }) => name).join(', ');

/** Returns the outcome with the names of the results that decide it. */
export function verdictOf(results: readonly SceneResult[]): string {
  const outcome = outcomeOf(results);
  if (outcome === 'PASS') return outcome;
  if (outcome === 'FAIL') return `FAIL: ${namesOf(results.filter(({ status }) => status === 'failed'))}`;
  const missed = results.filter(({ status }) => status === 'not reached');
  if (missed.length === results.length && missed.length > 1) return 'UNDECIDED: not reached: all scenes';
  const open = missed.filter(({ isApplicable }) => isApplicable);
  return `UNDECIDED: not reached: ${namesOf(open.length > 0 ? open : missed)}`;
}

function levelOf(level: SceneLevel, results: readonly SceneResult[]): LevelResult {
  return results.some(({ isApplicable }) => isApplicable)
    ? { level, outcome: outcomeOf(results), reason: null }
    : { level, outcome: 'NOT TESTED', reason: results[0]?.reason ?? null };
}

/** Returns the result of any selection of scenes. */
export const challengeResultOf = (results: readonly SceneResult[]): ChallengeResult => ({
  outcome: outcomeOf(results),
  levels: SCENE_LEVELS.flatMap(level => {
    const ofLevel = results.filter(result => result.level === level);
    return ofLevel.length === 0 ? [] : [levelOf(level, ofLevel)];
  }),
  findings: findingsOf(results),
  open: results.filter(one => isOpen(one) && one.runs === undefined).map(({ name }) => name),
});

interface Failed extends Diagnosis {
  readonly scene: SceneResult;
}

/** A failure that fits several rules belongs to the one that another scene has shown to be broken. */
function causeOf(
  { rule, alsoFits, exit, isMalformed, notBegun }: Diagnosis,
  all: readonly Diagnosis[],
): Cause {
  if (notBegun !== undefined) return 'not-begun';
  const shown = alsoFits.find(other => all.some(diagnosis => diagnosis.rule === other));
  return shown ?? rule ?? (exit !== null ? 'exit' : isMalformed ? 'malformed' : 'unknown');
}

const TITLES = {
  exit: 'a node exited',
  malformed: 'invalid reply',
  'not-begun': 'part not begun',
  unknown: 'cause not known',
} as const;

/** Two exits, or two complaints of a lab's tests, have one cause if their texts differ only in numbers. The number of a source line counts. */
function keyOf(cause: Cause, { exit, scene, notBegun }: Failed): string {
  if (notBegun !== undefined) return notBegun;
  const text =
    cause === 'exit' ? exit : cause === 'unknown' && scene.runs !== undefined ? scene.reason : null;
  return `${cause} ${text?.replaceAll(/(?<!\w:\d*|line \d*)\d+/g, '') ?? ''}`;
}

function findingsOf(results: readonly SceneResult[]): readonly Finding[] {
  const failed = results.flatMap(scene => (scene.failure ? [{ ...scene.failure.diagnosis, scene }] : []));
  const groups = new Map<string, { readonly cause: Cause; readonly members: Failed[] }>();
  for (const one of failed) {
    const cause = causeOf(one, failed);
    const key = keyOf(cause, one);
    const group = groups.getOrInsertComputed(key, () => ({ cause, members: [] }));
    group.members.push(one);
  }
  const findings = [...groups.values()].flatMap(({ cause, members }) => findingOf(cause, members) ?? []);
  // Failures of unknown cause often disappear with the others.
  return findings.toSorted((one, other) => Number(one.rule === null) - Number(other.rule === null));
}

function findingOf(cause: Cause, members: readonly Failed[]): Finding | null {
  // The best example shows the step, in the scene that was written for it, and has harmed a client.
  const rank = ({ rule, scene, step, proof }: Failed): number =>
    4 * Number(rule === cause) + 2 * Number(scene.tests === cause) + Number(step !== proof);
  const sorted = members.toSorted((one, other) => rank(other) - rank(one));
  const [best] = sorted;
  const level = SCENE_LEVELS.find(one => members.some(({ scene }) => scene.level === one));
  if (best === undefined || level === undefined) return null;
  const named =
    cause === 'exit' || cause === 'malformed' || cause === 'not-begun' || cause === 'unknown'
      ? { title: best.notBegun ?? TITLES[cause], rule: null }
      : { title: RULES[cause].title, rule: RULES[cause] };
  const { step, proof, messages, progress = [] } = best;
  const scenes = sorted.map(({ scene }) => scene.name);
  return { cause, ...named, level, scenes, step, proof, messages, ...(progress.length > 0 && { progress }) };
}
