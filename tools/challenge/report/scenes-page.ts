/**
 * The page of `challenge raft`: each finding with its proof, its figure and its decisive messages, and a table of all scenes.
 *
 * @module
 */
import { countTile, framed } from '../../../src/harness/report/frame.ts';
import { embeddedJson, escapeHtml, type Section, table } from '../../../src/harness/report/html.ts';
import { pageAsset } from '../../../src/harness/report/page-asset.ts';
import { challengeResultOf, type Finding, type SceneResult } from '../scenes/challenge-result.ts';
import { partResultsOf, testsText } from '../scenes/part-verdicts.ts';
import { RAFT_CHALLENGE } from '../scenes/scenes.ts';
import {
  causeText,
  chapterOf,
  levelText,
  type ScenesRun,
  statusText,
  timedText,
  verdictText,
} from '../scenes/scenes-report.ts';
import { framesOf } from './scene-frames.ts';

const paragraph = (label: string, text: string): string => `<p><b>${label}</b> ${escapeHtml(text)}</p>`;

const folded = (title: string, text: string): string =>
  text === ''
    ? ''
    : `<details><summary>${escapeHtml(title)}</summary><pre>${escapeHtml(text)}</pre></details>`;

const detailsOf = ({ name, story, reason, log, logFile }: SceneResult): string =>
  (logFile === undefined ? '' : paragraph(`The whole output of ${name}:`, logFile)) +
  folded(`The events of ${name}`, `${timedText(story)}\n${reason}`) +
  folded(`The logs of the nodes in ${name}`, timedText(log));

function findingSection(finding: Finding, at: number, run: ScenesRun): Section {
  const { title, scenes, step, proof, messages, rule, progress } = finding;
  const results = scenes.flatMap(scene => run.results.filter(({ name }) => name === scene));
  const chapter = chapterOf(finding, run);
  const rows = messages.map(({ atMs, from, to, text, remark }) => [
    ...[`${atMs.toFixed(0)} ms`, `${from} → ${to}`, remark === null ? text : `${text}  (${remark})`],
  ]);
  const link = chapter === null ? '' : `. <a href="${escapeHtml(chapter)}">Why this rule exists</a>`;
  const body = [
    `<p class="lead">${escapeHtml(proof)}.</p>`,
    `<p>${escapeHtml(causeText(finding))}${link}</p>`,
    step === null || step === proof
      ? ''
      : paragraph(rule === null ? 'Seen:' : 'The forbidden step:', `${step}.`),
    progress === undefined ? '' : `<pre>${escapeHtml(progress.join('\n'))}</pre>`,
    `<div id="figure-${at + 1}"></div>`,
    rows.length === 0 ? '' : table(['time', 'link', 'message'], rows, 'The decisive messages'),
    paragraph('Failed scenes:', scenes.join(', ')),
    `<p><b>Again with:</b> <code>${escapeHtml(run.commandOf(scenes[0] ?? ''))}</code></p>`,
    ...results.map(detailsOf),
  ];
  return { id: `finding-${at + 1}`, title: `${at + 1}. ${title}`, body: body.join('') };
}

/** Returns the data and the script that fill the place of each figure. */
function figuresHtml(findings: readonly Finding[], results: readonly SceneResult[]): string {
  const figures = findings.flatMap(({ scenes }, at) => {
    const failure = results.find(({ name }) => name === scenes[0])?.failure;
    return failure?.recording.messages.length ? [[`figure-${at + 1}`, framesOf(failure)] as const] : [];
  });
  if (figures.length === 0) return '';
  const data = embeddedJson('figure-data', {
    style: pageAsset('figure.css'),
    figures: Object.fromEntries(figures),
  });
  return `<style>${pageAsset('terms.css')}</style>${data}<script>${pageAsset('figure.js')}</script>`;
}

export function scenesPage(run: ScenesRun): string {
  const { program, results, notes = [] } = run;
  const { outcome, findings, levels, open } = challengeResultOf(results);
  const count = (wanted: SceneResult['status']): number =>
    results.filter(({ status }) => status === wanted).length;
  const rows = results.map(result => {
    const cause = findings.find(({ scenes }) => scenes.includes(result.name))?.title ?? '';
    return [result.name, result.level, statusText(result), cause];
  });
  const levelRows = levels.map(level => [level.level, levelText(level, results)]);
  const missed = results.filter(({ name, isPlayed }) => isPlayed && open.includes(name));
  const partRows = partResultsOf(results, run.rounds).map(({ part, tests, beyond }) => [
    part,
    tests === null ? 'not run' : testsText(tests),
    beyond?.verdict ?? 'not run',
  ]);
  const overview = [
    partRows.length === 0
      ? ''
      : table(['part', 'the course’s tests', 'beyond the tests'], partRows, 'Parts of the lab'),
    table(['group', 'verdict'], levelRows, 'Groups of scenes'),
    table(['scene', 'group', 'result', 'cause'], rows, 'Scenes'),
    ...missed.map(detailsOf),
  ];
  return framed({
    title: `Challenge ${RAFT_CHALLENGE.id}: ${RAFT_CHALLENGE.title}`,
    ok: outcome === 'PASS',
    verdict: outcome,
    lead: verdictText(run),
    facts: [program, ...notes].join(' · '),
    tiles: [
      { ...countTile(findings.length, 'finding'), tone: findings.length === 0 ? 'good' : 'bad' },
      countTile(count('passed'), 'scene passed', 'scenes passed'),
      { name: 'failed', value: count('failed') },
      { name: 'not reached', value: open.length },
    ],
    sections: [
      ...findings.map((finding, at) => findingSection(finding, at, run)),
      { id: 'scenes', title: 'Scenes', body: overview.join('') },
    ],
    data: embeddedJson('timeline-data', {}) + figuresHtml(findings, results),
  });
}
