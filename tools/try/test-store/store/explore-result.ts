/**
 * Turns the verdict into the result of `explore`.
 *
 * @module
 */
import { linesOf } from '../../schedule.ts';
import { type Coverage, coverageText } from '../../search/coverage.ts';
import { raceIn } from '../../search/race.ts';
import { acceptanceText } from '../../verdict/acceptance.ts';
import type { JudgedFinding } from '../../verdict/finding-list.ts';
import type { Verdict } from '../../verdict/judge.ts';
import { levelOf, reportedLevelOf, ruleFieldsOf } from '../../verdict/rules.ts';
import { hasFailed, type ObservedRun } from '../../verdict/run.ts';
import { failsJob, LISTED } from '../../verdict/status.ts';
import { KIND_TITLES, PASSED_ON_TITLE } from '../../verdict/titles.ts';
import type { ExploreFinding, ExploreState } from '../entry/protocol.ts';

const MAX_FINDINGS = 10;

function findingOf({ finding, rule, status, schedule, acceptance }: JudgedFinding): ExploreFinding {
  const lines = schedule === 'script' ? [] : linesOf(schedule);
  return {
    ...finding,
    ...ruleFieldsOf({ rule }),
    level: reportedLevelOf({ rule }),
    status,
    schedule: lines,
    accept: acceptanceText(acceptance),
  };
}

function explanationOf(entry: JudgedFinding, isFirst: boolean): string {
  const { kind, text, remedy, doubt, status, schedule, accept } = findingOf(entry);
  const race = isFirst ? raceIn(entry.run, kind, entry.finding.calls[0]?.keys[0]) : [];
  const { text: end } = entry.run.end;
  return [
    `${KIND_TITLES[kind]}${entry.site === null ? '' : ` after a fault at ${entry.site.label}`}`,
    ...(doubt === undefined ? [] : [doubt]),
    `${status === 'fail' ? '✗' : '?'} ${text}.\n  ${remedy}.`,
    ...(isFirst && hasFailed(entry.run) && end !== undefined && !text.includes(end) ? [end] : []),
    ...(race.length === 0 ? [] : ['Two clients raced:', ...race.map(line => `  ${line}`)]),
    `If your design allows this: accept: ${JSON.stringify([accept])}`,
    ...(schedule.length === 0
      ? []
      : [`Replay with: explore(body, { schedule: ${JSON.stringify(schedule)} })`]),
  ].join('\n');
}

/** @param numberOf returns the number of a run */
export function stateOf(
  { verdict, findings }: Verdict,
  covered: Coverage,
  isReplay: boolean,
  numberOf: (run: ObservedRun) => number,
): ExploreState {
  const sites = findings.flatMap(({ status, site, finding }) =>
    status === 'passed-on' ? [site?.label ?? finding.calls[0]?.command ?? 'a call'] : [],
  );
  const excuses = findings.flatMap(({ status, finding: { excuse, calls } }) =>
    status === LISTED && excuse !== undefined ? [`Harmless as ${excuse}: ${calls[0]?.command}.`] : [],
  );
  const risks = findings.flatMap(entry =>
    entry.status === LISTED && levelOf(entry) === 'risk'
      ? `Risk (strict makes it a failure): ${entry.finding.text}.`
      : [],
  );
  const passedOn =
    sites.length === 0 ? [] : [`No failure: ${PASSED_ON_TITLE} ${[...new Set(sites)].join(', ')}.`];
  const text = [
    isReplay ? 'One schedule was replayed.' : coverageText(covered),
    ...risks,
    ...passedOn,
    ...excuses,
  ].join('\n');
  const coverage = { ...covered, text, findings: findings.map(findingOf) };
  const open = findings.filter(failsJob);
  const [first] = open;
  if (first === undefined) return { kind: verdict === 'pass' ? 'passed' : 'empty', coverage };
  const rest = open.length > MAX_FINDINGS ? [`… and ${open.length - MAX_FINDINGS} more findings`] : [];
  const explanations = open.slice(0, MAX_FINDINGS).map(entry => explanationOf(entry, entry === first));
  const failure = {
    run: numberOf(first.run),
    symptom: first.symptom,
    explanation: [...explanations, ...rest].join('\n\n'),
    schedule: findingOf(first).schedule,
    isProven: verdict === 'fail',
  };
  return { kind: 'failed', failure, coverage };
}
