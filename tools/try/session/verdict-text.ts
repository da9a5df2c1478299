/**
 * The findings and the verdict of `raftkv try` as text.
 *
 * @module
 */

import { plainCount } from '../../../src/base/text/count.ts';
import { shellCommand } from '../../../src/base/text/shell.ts';
import { coverageSentences, ledgerText, partialText, stepsLeft } from '../search/coverage.ts';
import { groupBy } from '../search/grouping.ts';
import { sourceOf } from '../verdict/acceptance.ts';
import type { Finding } from '../verdict/finding.ts';
import type { RuleFields } from '../verdict/rules.ts';
import { failsJob, LISTED } from '../verdict/status.ts';
import { leftOutText, roughly } from './suite-text.ts';
import {
  acceptedText,
  COLUMNS,
  findingsSummary,
  fitted,
  folded,
  markOf,
  placeText,
  proofsSummary,
  ROWS,
} from './summary-text.ts';
import type { TryFinding, TryResult } from './try-result.ts';
import { passedOnSites } from './try-result.ts';

const MAX_RISKS = 10;
const MAX_PLACES = 3;
const MAX_CALLS = 3;
const MAX_COMMANDS = 5;
const MAX_OUTPUT_LINES = 40;
/** A long script or list of removed entries must not displace the findings. */
const MIN_FINDING_ROWS = 20;
/** The proofs may take more than one screen. The other findings then still get these rows. */
const MIN_OTHER_ROWS = 6;
const MIN_COMMAND_WIDTH = 24;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
const sentence = (text: string): string => (text.endsWith('.') ? text : `${text}.`);
const indented = (text: string): string => text.replace(/^(?=.)/gm, '  ');

export function findingText(finding: Finding & RuleFields): string {
  const { text, remedy, excuse } = finding;
  return `${markOf(finding)} ${sentence(text)}\n  ${excuse === undefined ? '' : `Harmless as ${excuse}. `}${remedy}.`;
}

const outputText = (output: string): string =>
  output.trim() === '' ? '' : `The program printed at the end:\n${indented(output.trimEnd())}\n\n`;

/** Returns the finding with its calls, followed by an empty line. */
export function fullText(finding: TryFinding, output = ''): string {
  const { race, calls, test, doubt, rule, faults, repeat } = finding;
  const doubtLabel = rule === 'inconclusive' ? 'Undecided' : 'Risk';
  const lines = [
    findingText(finding),
    ...(doubt === undefined ? [] : [`  ${doubtLabel}: ${doubt}.`]),
    ...(test === undefined ? [] : [`  in the test ${test}`]),
    ...new Set(
      calls
        .slice(0, MAX_CALLS)
        .flatMap(({ libraryLine, source = libraryLine }) => (source === undefined ? [] : `  at ${source}`)),
    ),
    ...(rule === 'test-failed' ? faults.map(line => `  fault: ${line}`) : []),
    ...(rule === 'test-failed' && repeat !== null ? [`  repeat with: ${repeat}`] : []),
    ...(race.length === 0 ? [] : ['', 'Two clients raced:', indented(race.join('\n'))]),
  ];
  return `${outputText(output.trimEnd().split('\n').slice(-MAX_OUTPUT_LINES).join('\n'))}${lines.join('\n')}\n`;
}

/** For a finding whose cause and advice were printed before. */
export function shortText(finding: TryFinding): string {
  const source = sourceOf(finding) ?? finding.calls[0]?.libraryLine;
  return `${markOf(finding)} ${sentence(finding.text)}\n${source === undefined ? '' : `  at ${source}\n`}`;
}

/** Returns the first risk of a kind in full, and the places of the others. */
function risksText([first, ...others]: readonly TryFinding[]): string {
  const places = others.slice(0, MAX_PLACES).map(other => `${fitted(`  also: ${placeText(other)}`)}\n`);
  const more = others.length > MAX_PLACES ? `  … and ${others.length - MAX_PLACES} more like this\n` : '';
  return first === undefined ? '' : `${fullText(first)}${places.join('')}${more}\n`;
}

/** Returns what was not printed during the search: the risks and observations, the tests that were left out, and the output and the race of a program that fails without faults. */
export function restText({ findings, output, seed, race, suite }: TryResult): string {
  const groups = groupBy(
    findings.filter(({ status }) => status === LISTED),
    ({ kind, rule, excuse }) => `${rule} ${kind} ${excuse}`,
  );
  const risks = [...groups.values()].slice(0, MAX_RISKS).map(risksText);
  const rest =
    groups.size > MAX_RISKS
      ? `… and ${groups.size - MAX_RISKS} more kinds of risks and observations\n\n`
      : '';
  const raced =
    race.length === 0 ? '' : `Two clients raced, which may be the cause:\n${indented(race.join('\n'))}\n\n`;
  return `${seed === null ? `${outputText(output)}${raced}` : ''}${risks.join('')}${rest}${leftOutText(suite)}`;
}

/** Returns all that `try` prints. */
export const wholeText = (result: TryResult): string =>
  [
    ...result.findings
      .filter(failsJob)
      .map((finding, at) => `${fullText(finding, at === 0 ? result.output : '')}\n`),
    restText(result),
    verdictText(result),
  ].join('');

/** Returns the verdict, all findings by their cause, and how to repeat the first. */
export function verdictText(result: TryResult): string {
  const { ok, failure, doubt, findings, runs, seed, elapsedMs, calledOff } = result;
  const runsText = seed === null ? 'without any fault' : `${plainCount(runs, 'run')}, last seed ${seed}`;
  const isOpen = calledOff && failure === null && result.accept === null;
  const verdict = isOpen ? 'INTERRUPTED, no failure so far:' : result.verdict.toUpperCase();
  const partial = result.coverage && partialText(result.coverage);
  const figures = `${runsText}, ${seconds(elapsedMs)}${ok ? listedCounts(result) : ''}`;
  const width = COLUMNS - `${verdict} : ${figures}${partial ? '; partial,  ' : '  '}`.length;
  const title = `${verdict} ${fitted(result.command, Math.max(MIN_COMMAND_WIDTH, width))}: ${figures}${partial ? `; ${partial}` : ''}`;
  const lines = [...coveredText(result)];
  if (calledOff && !isOpen) lines.push('  interrupted: this covers the runs so far');
  if (doubt !== null && !isOpen && !findings.some(each => each.doubt === doubt)) lines.push(`  ${doubt}`);
  for (const line of result.missed) lines.push(`  never struck: ${line}`);
  if (failure !== null && !findings.some(({ text }) => text === failure)) lines.push(`  ${failure}`);
  for (const note of result.notes) lines.push(`  note: ${note}`);
  const head = [...folded(title), ...proofsSummary(result)];
  const coverage = lines.flatMap(folded);
  const foot = [...acceptedText(result).flatMap(folded), ...(ok || isOpen ? [] : nextSteps(result))];
  const room = ROWS - head.length - coverage.length - foot.length;
  const others = findingsSummary(result, Math.max(MIN_FINDING_ROWS - head.length, MIN_OTHER_ROWS, room));
  return [...head, ...coverage, ...others, ...foot].join('\n');
}

/** Example: `; 1 risk, 3 observations`. Empty if the search has listed neither. */
function listedCounts(result: TryResult): string {
  const listed = result.findings.filter(({ status }) => status === LISTED);
  const risks = listed.filter(({ evidence }) => evidence === 'risk').length;
  const observations = listed.length - risks + passedOnSites(result).length;
  if (risks + observations === 0) return '';
  return `; ${plainCount(risks, 'risk')}, ${plainCount(observations, 'observation')}`;
}

/** These lines are commands. A line break would spoil them, so they may be longer than the others. */
function nextSteps(result: TryResult): readonly string[] {
  const { faults, script, again, repeat, seed } = result;
  const lines: string[] = [];
  if (script === null && faults.length > 0)
    lines.push('  with these faults:', ...faults.map(line => `    ${line}`));
  if (again !== null && again.failed < again.runs)
    lines.push(`  it failed again in ${again.failed} of ${again.runs} runs`);
  if (seed !== null) lines.push(`  repeat with: ${repeat}`);
  if (result.accept !== null) {
    const line = `  if your design allows this: ${shellCommand(['--accept', result.accept])}`;
    if (line.length <= COLUMNS || !result.accept.includes(',')) lines.push(line);
    lines.push('  to fail only on new findings from now on: --accept-all');
  }
  return lines;
}

/** Says what the search has covered, and what the rest would take. */
function coveredText({
  coverage,
  failure,
  calledOff,
  runs,
  elapsedMs,
  calm: baseline,
  suite,
}: TryResult): readonly string[] {
  if (coverage === null) return [];
  const left = stepsLeft(coverage);
  // A suite runs once without faults, and at most once more around the repeats of its tests.
  const testMs = Math.max(
    baseline.elapsedMs / (suite?.tests ?? 1),
    (elapsedMs - 2 * baseline.elapsedMs) / Math.max(1, runs),
  );
  const eachMs = suite === null ? elapsedMs / (runs + 1) : testMs;
  const rest = `  ${plainCount(left, 'run')} left, about ${roughly(left * eachMs)} more${calledOff ? '' : `: use --runs ${runs + left} or more`}`;
  return [
    ...coverageSentences(coverage).map(sentence => `  ${sentence}`),
    `  ${ledgerText(coverage)}`,
    ...(left === 0 || failure !== null ? [] : [rest]),
  ];
}

/** Example: `without faults: 0.6 s, 41 calls (40 lpush, 1 llen)`. */
export function baselineText({ calm: baseline }: Pick<TryResult, 'calm'>): string {
  const commands = baseline.commands
    .slice(0, MAX_COMMANDS)
    .map(({ command, calls }) => `${calls} ${command}`);
  const rest = baseline.commands.length > MAX_COMMANDS ? ', …' : '';
  return `without faults: ${seconds(baseline.elapsedMs)}, ${plainCount(baseline.calls, 'call')} (${commands.join(', ')}${rest})`;
}
