/**
 * The result of `challenge raft` as text and as JSON.
 *
 * @module
 */
import {
  type Cause,
  type ChallengeResult,
  challengeResultOf,
  type Finding,
  type LevelResult,
  namesOf,
  type SceneResult,
  verdictOf,
} from './challenge-result.ts';
import { RULES, type Rule } from './diagnosis/rules.ts';
import type { TimedLine } from './diagnosis/scene-recording.ts';
import type { ShownMessage } from './diagnosis/shown-message.ts';
import type { SceneLevel } from './levels.ts';
import {
  type PartResult,
  partLines,
  partResultsOf,
  type TestsVerdict,
  testsText,
  testsVerdictOf,
} from './part-verdicts.ts';
import { SCENES } from './scenes.ts';

export interface ScenesRun {
  readonly program: string;
  readonly results: readonly SceneResult[];
  /** Sentences about the circumstances of the run. */
  readonly notes?: readonly string[];
  readonly isVirtual?: boolean;
  /** What a PASS of a lab does not cover. */
  readonly notRun?: readonly string[];
  /** How often each of the course's tests ran. */
  readonly rounds?: number;
  /** Returns the command that repeats the scenes of a list with commas. */
  readonly commandOf: (scenes: string) => string;
  /** Address of the lab's page, for links to the chapters of its essay. */
  readonly lab?: string;
}

export const levelText = ({ level, reason }: LevelResult, results: readonly SceneResult[]): string =>
  reason === null ? verdictOf(results.filter(result => result.level === level)) : `NOT TESTED: ${reason}`;

/** Returns the verdict. A PASS names the levels that it does not cover. */
export function verdictText({ results, notRun = [] }: ScenesRun): string {
  const { outcome, levels } = challengeResultOf(results);
  const lacksLog = partResultsOf(results).some(one => one.part === 'B' && one.outcome === 'NOT TESTED');
  const untested = [
    ...(lacksLog ? ['log'] : []),
    ...levels.filter(level => level.outcome === 'NOT TESTED').map(({ level }) => level),
  ];
  const gaps = [
    ...(untested.length === 0 ? [] : [`not tested: ${untested.join(', ')}`]),
    ...(notRun.length === 0 ? [] : [`not run: ${notRun.join(', ')}`]),
  ];
  return outcome !== 'PASS' || gaps.length === 0 ? verdictOf(results) : `PASS (${gaps.join('; ')})`;
}

const NAME_COLUMNS = Math.max(...SCENES.map(({ name }) => name.length)) + 1;
const SCENE_MARKS = { passed: '✓', failed: '✗', 'not reached': '?' } as const;

export function statusText({
  status,
  isApplicable,
  reason,
  variation,
  missedVariations,
  runs,
}: SceneResult): string {
  if (status === 'not reached') return `${isApplicable ? status : 'left out'}: ${reason}`;
  if (status === 'passed' && runs !== undefined && runs.failed > 0)
    return `passed in real time; ${runs.failed} of ${runs.count} runs failed only in virtual time`;
  if (runs !== undefined && runs.count > 1) {
    const seeds = runs.seeds.length === 0 ? '' : `, such as seed ${runs.seeds.join(', ')}`;
    return `${status}: ${runs.failed} of ${runs.count} runs failed${seeds}`;
  }
  return [
    variation === null ? status : `${status} in the variation "${variation}"`,
    ...missedVariations.map(missed => `the variation "${missed.name}" was not reached: ${missed.reason}`),
  ].join('; ');
}

export const sceneLine = (result: SceneResult): string =>
  `${result.isApplicable ? SCENE_MARKS[result.status] : '-'} ${result.name.padEnd(NAME_COLUMNS)} ${statusText(result)}`;

export const timedText = (lines: readonly TimedLine[]): string =>
  lines.map(({ atMs, text }) => `${atMs.toFixed(0).padStart(7)} ms  ${text}`).join('\n');

const ruleText = ({ text, section }: Rule): string => `${text} (Raft paper, ${section})`;

export function causeText({ cause, title, rule, progress }: Finding): string {
  if (rule !== null) return `The rule: ${ruleText(rule)}`;
  if (cause === 'exit') return 'A node exited. The traffic shows no broken rule before that.';
  if (cause === 'not-begun') return `The lab has not begun this part: ${title}.`;
  if (cause === 'malformed') return 'A reply does not have the format of the workload lin-kv.';
  if (progress !== undefined)
    return 'The traffic shows no forbidden step, but it shows where the Raft stopped.';
  return 'The cause is not known: the traffic shows the damage, but not which rule was broken.';
}

export const chapterOf = ({ rule }: Finding, { lab }: ScenesRun): string | null =>
  rule?.chapter == null || lab === undefined ? null : `${lab}#${rule.chapter}`;

const messageLine = ({ atMs, from, to, text, remark }: ShownMessage): TimedLine => ({
  atMs,
  text: `${from} → ${to}  ${text}${remark === null ? '' : `  (${remark})`}`,
});

function othersLabel({ cause, progress }: Finding): string {
  if (cause !== 'unknown') return 'From the same cause';
  return progress === undefined ? 'Also without a known cause' : 'With the same complaint';
}

function findingText(finding: Finding, run: ScenesRun): string {
  const { scenes, step, proof, messages, progress = [] } = finding;
  const [first = '', ...others] = scenes;
  const chapter = chapterOf(finding, run);
  const result = run.results.find(({ name }) => name === first);
  return [
    `\n${first} failed. ${causeText(finding)}`,
    timedText(result?.story ?? []),
    step === null ? '' : `${finding.rule === null ? 'Seen' : 'The forbidden step'}: ${step}.`,
    timedText(messages.map(messageLine)),
    proof === step ? '' : `The proof: ${proof}.`,
    ...progress,
    others.length === 0 ? '' : `${othersLabel(finding)}: ${others.join(', ')}`,
    chapter === null ? '' : `why the rule exists: ${chapter}`,
    result?.logFile === undefined ? '' : `whole output: ${result.logFile}`,
    `again with: ${run.commandOf(first)}`,
  ]
    .filter(part => part !== '')
    .join('\n');
}

/** Answers the question whether the lab passes the course's tests. */
function courseTestsLines({ results, rounds }: ScenesRun): readonly string[] {
  const tests = testsVerdictOf(results, rounds);
  if (tests === null) return [];
  const needsRounds = tests.rounds === 1 && tests.outcome === 'PASS';
  const hint = needsRounds ? '. One round can miss a rare failure: add --rounds 100' : '';
  return [`the course’s tests: ${testsText(tests)}${hint}`];
}

/** Returns the findings and the verdicts. */
export function scenesText(run: ScenesRun): string {
  const { results, notes = [] } = run;
  const { outcome, findings, levels, open } = challengeResultOf(results);
  const parts = partResultsOf(results, run.rounds);
  const unplayed = results.filter(({ isPlayed, isApplicable }) => !isPlayed && isApplicable);
  const skipped = unplayed.length === 1 ? `${namesOf(unplayed)} was` : `${unplayed.length} scenes were`;
  const canRepeat = outcome === 'UNDECIDED' && open.length > 0 && open.length < results.length;
  return [
    ...findings.map(finding => findingText(finding, run)),
    '',
    ...notes,
    ...(unplayed.length === 0 ? [] : [`${skipped} not played: ${unplayed[0]?.reason}`]),
    ...(canRepeat ? [`repeat the open scenes with: ${run.commandOf(open.join())}`] : []),
    ...parts.flatMap(partLines),
    ...courseTestsLines(run),
    ...(levels.length > 1 && results.every(one => one.part === undefined && one.runs === undefined)
      ? levels.map(level => `group ${level.level}: ${levelText(level, results)}`)
      : []),
    verdictText(run),
  ].join('\n');
}

interface SceneSummary extends Omit<SceneResult, 'log' | 'failure'> {
  /** Null unless the scene failed. */
  readonly cause: Cause | null;
  /** The rule that the scene tests. If it failed: the rule that was broken, or null if that is not known. */
  readonly rule: string | null;
  readonly section: string | null;
  readonly hasExited: boolean;
  readonly command: string;
}

export interface ScenesSummary extends Omit<ChallengeResult, 'levels'> {
  readonly ok: boolean;
  readonly verdict: string;
  readonly program: string;
  readonly notes: readonly string[];
  /** Whether all scenes ran in virtual time. The load of the machine then had no effect. */
  readonly isVirtual: boolean;
  /** The verdict of each level as text. */
  readonly levels: Readonly<Partial<Record<SceneLevel, string>>>;
  readonly levelResults: readonly LevelResult[];
  readonly scenes: readonly SceneSummary[];
  /** These three are empty unless the program is a lab of MIT's course. */
  readonly tests: readonly SceneSummary[];
  readonly parts: readonly PartResult[];
  readonly notRun: readonly string[];
  /** The verdict of the course's own tests alone. Null if none ran. */
  readonly courseTests: TestsVerdict | null;
}

export function scenesSummary(run: ScenesRun): ScenesSummary {
  const { program, results, notes = [], isVirtual = false, commandOf } = run;
  const { outcome, levels, findings, open } = challengeResultOf(results);
  const scenes = results.map(({ log: _, failure, ...result }): SceneSummary => {
    const finding = findings.find(({ scenes: names }) => names.includes(result.name));
    const rule = finding === undefined && result.runs === undefined ? RULES[result.tests] : finding?.rule;
    return {
      ...result,
      cause: finding?.cause ?? null,
      rule: rule?.text ?? null,
      section: rule?.section ?? null,
      hasExited: failure?.diagnosis.exit != null,
      command: commandOf(result.name),
    };
  });
  return {
    ok: outcome === 'PASS',
    outcome,
    verdict: verdictText(run),
    program,
    notes,
    findings,
    open,
    levels: Object.fromEntries(levels.map(level => [level.level, levelText(level, results)])),
    levelResults: levels,
    isVirtual,
    scenes: scenes.filter(({ runs }) => runs === undefined),
    tests: scenes.filter(({ runs }) => runs !== undefined),
    parts: partResultsOf(results, run.rounds),
    courseTests: testsVerdictOf(results, run.rounds),
    notRun: run.notRun ?? [],
  };
}
