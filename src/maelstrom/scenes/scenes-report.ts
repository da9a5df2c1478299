/**
 * The results of scenes as text, as data and as a page.
 *
 * @module
 */
import { framed } from '../../check/report/frame.js';
import { embeddedJson, escapeHtml, table } from '../../check/report/html.js';
import type { SceneResult } from './play-scenes.js';
import { SCENE_LEVELS } from './scene.js';
import type { TimedLine } from './scene-cluster.js';
import { RAFT_CHALLENGE, SCENES } from './scenes.js';

export interface ScenesRun {
  readonly program: string;
  readonly results: readonly SceneResult[];
  /** Returns the command that repeats one scene. */
  readonly commandOf: (scene: string) => string;
}

const namesOf = (results: readonly SceneResult[]): string => results.map(({ name }) => name).join(', ');
const failedIn = (results: readonly SceneResult[]) => results.filter(({ status }) => status === 'failed');
const missedIn = (results: readonly SceneResult[]) =>
  results.filter(({ status, isApplicable }) => status === 'not reached' && isApplicable);

export const arePassed = (results: readonly SceneResult[]): boolean =>
  failedIn(results).length + missedIn(results).length === 0 &&
  results.some(({ status }) => status === 'passed');

function verdictOf(results: readonly SceneResult[]): string {
  if (arePassed(results)) return 'PASS';
  const failed = failedIn(results);
  if (failed.length > 0) return `FAIL: ${namesOf(failed)}`;
  const missed = results.filter(({ status }) => status === 'not reached');
  return `UNDECIDED: not reached: ${missed.length === results.length && missed.length > 1 ? 'all scenes' : namesOf(missed)}`;
}

const levelsOf = (results: readonly SceneResult[]): readonly (readonly [string, string])[] =>
  SCENE_LEVELS.flatMap(level => {
    const ofLevel = results.filter(result => result.level === level);
    return ofLevel.length === 0 ? [] : [[level, verdictOf(ofLevel)] as const];
  });

const NAME_COLUMNS = Math.max(...SCENES.map(({ name }) => name.length)) + 2;
export const SCENE_MARKS = { passed: '✓', failed: '✗', 'not reached': '?' } as const;

const statusText = ({ status, missedVariations }: SceneResult): string =>
  [
    status,
    ...missedVariations.map(({ name, reason }) => `the variation "${name}" was not reached: ${reason}`),
  ].join('; ');

export const sceneLine = (result: SceneResult): string =>
  `${SCENE_MARKS[result.status]} ${result.name.padEnd(NAME_COLUMNS)}${statusText(result)}${result.status === 'not reached' ? `: ${result.reason}` : ''}`;

const timedText = (lines: readonly TimedLine[]): string =>
  lines.map(({ atMs, text }) => `${atMs.toFixed(0).padStart(7)} ms  ${text}`).join('\n');

const ruleText = ({ rule, section }: SceneResult): string => `${rule} (Raft paper, ${section})`;

const blameText = (result: SceneResult): string =>
  result.hasExited
    ? `A node exited, so the scene could not test its rule: ${ruleText(result)}`
    : `The rule: ${ruleText(result)}`;

const storyText = (result: SceneResult, { commandOf }: ScenesRun): string =>
  [timedText(result.story), result.reason ?? '', `again with: ${commandOf(result.name)}`]
    .filter(part => part !== '')
    .join('\n');

/** Returns the stories of the failed scenes, and the verdicts. */
export function scenesText(run: ScenesRun): string {
  const { results } = run;
  const levels = levelsOf(results);
  return [
    ...failedIn(results).map(
      result => `\n${result.name} failed. ${blameText(result)}\n${storyText(result, run)}`,
    ),
    '',
    ...(levels.length > 1 ? levels.map(([level, verdict]) => `level ${level}: ${verdict}`) : []),
    verdictOf(results),
  ].join('\n');
}

export const scenesSummary = ({ program, results, commandOf }: ScenesRun): object => ({
  ok: arePassed(results),
  verdict: verdictOf(results),
  program,
  levels: Object.fromEntries(levelsOf(results)),
  scenes: results.map(({ log: _, ...result }) => ({ ...result, command: commandOf(result.name) })),
});

export function scenesPage(run: ScenesRun): string {
  const { program, results } = run;
  const count = (wanted: SceneResult['status']): number =>
    results.filter(({ status }) => status === wanted).length;
  const rows = results.map(result => [result.name, result.level, statusText(result), ruleText(result)]);
  return framed({
    title: `Challenge ${RAFT_CHALLENGE.id}: ${RAFT_CHALLENGE.title}`,
    ok: arePassed(results),
    lead: verdictOf(results),
    facts: program,
    tiles: [
      { name: 'passed', value: count('passed') },
      { name: 'failed', value: count('failed'), tone: count('failed') === 0 ? 'good' : 'bad' },
      { name: 'not reached', value: count('not reached') },
    ],
    sections: [
      { id: 'scenes', title: 'Scenes', body: table(['scene', 'level', 'result', 'rule'], rows, 'Results') },
      ...results
        .filter(({ status }) => status !== 'passed')
        .map(result => ({
          id: result.name,
          title: `${result.name}: ${result.status}`,
          body:
            `<p>${escapeHtml(blameText(result))}</p><pre>${escapeHtml(storyText(result, run))}</pre>` +
            `<details><summary>Logs of the nodes</summary><pre>${escapeHtml(timedText(result.log))}</pre></details>`,
        })),
    ],
    data: embeddedJson('timeline-data', {}),
  });
}
