/**
 * The findings in the summary of `raftkv try`: one screen, the worst harm first. The report has the calls and the faults.
 *
 * @module
 */
import { plainCount } from '../../base/text/count.js';
import { printableLine } from '../../base/text/printable.js';
import { hideSecrets } from '../../base/text/secrets.js';
import { groupBy } from '../search/grouping.js';
import { causeOf } from '../verdict/acceptance.js';
import { KIND_TITLES, LOST_REPLY_TITLE, PASSED_ON_TITLE } from '../verdict/titles.js';
import type { TryFinding, TryResult } from './try-result.js';

export const COLUMNS = 100;
/** Number of lines for the findings that fail the job. A cause that does not fit gets one line. */
const FINDING_LINES = 24;
const MAX_PLACES = 10;
const MAX_LISTED = 3;
/** These kinds name no cause. Their advice tells their causes apart. */
const SYMPTOMS: readonly TryFinding['kind'][] = ['hang', 'check-failed'];

/** Cuts the middle, because the end of a key or a path has its meaning. The filter of the output would miss a cut secret. */
export function fitted(text: string, width = COLUMNS): string {
  const line = printableLine(hideSecrets(text));
  const start = Math.floor(width / 3);
  return line.length <= width ? line : `${line.slice(0, start)}…${line.slice(start + 1 - width)}`;
}

/** Breaks a line that is too long between its words. */
export function folded(text: string): readonly string[] {
  const line = hideSecrets(text);
  if (line.length <= COLUMNS) return [line];
  const indent = /^ */.exec(line)?.[0] ?? '';
  const width = COLUMNS - indent.length - 2;
  const parts = line.match(new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S{${width}}`, 'g')) ?? [];
  return parts.map((part, at) => `${indent}${at === 0 ? '' : '  '}${part}`);
}

/** Returns at most two lines. */
function wrapped(text: string): readonly string[] {
  const lines = folded(`    ${printableLine(text)}`.trimEnd());
  return lines.length <= 2 ? lines.filter(Boolean) : [lines[0] ?? '', `${lines[1]?.slice(0, COLUMNS - 2)} …`];
}

function cut(places: readonly string[], max: number): readonly string[] {
  const shown = places.length > max ? [...places.slice(0, max), `… and ${places.length - max} more`] : places;
  return shown.map(line => fitted(`    ${line}`));
}

const listed = (title: string, places: readonly string[], max = MAX_LISTED): readonly string[] =>
  places.length === 0 ? [] : [fitted(`  ${title}:`), ...cut(places, max)];

export function placeText({ calls, aim, site }: TryFinding): string {
  const { names: [name] = [], keys: [key = ''] = [], source: own } = calls[0] ?? aim ?? {};
  const source = own ?? calls[0]?.libraryLine;
  const call =
    name === undefined
      ? source === undefined
        ? (site ?? 'the program')
        : 'the client'
      : `${name.toUpperCase()} ${fitted(key, 40)}`;
  return `${call.trimEnd()}${source === undefined ? '' : ` at ${source}`}`;
}

/** One cause is one finding with all its lines. */
function causesText(findings: readonly TryFinding[]): readonly string[] {
  const titleOf = (finding: TryFinding): string => {
    const isSame = ({ status, kind }: TryFinding): boolean =>
      status === finding.status && causeOf(kind) === causeOf(finding.kind);
    const isMixed = findings.some(other => isSame(other) && other.kind !== finding.kind);
    return `${finding.status === 'fail' ? '✗' : '?'} ${isMixed ? LOST_REPLY_TITLE : KIND_TITLES[finding.kind]}`;
  };
  const causes = groupBy(
    findings,
    each => `${titleOf(each)} ${SYMPTOMS.includes(each.kind) ? each.remedy : ''}`,
  );
  const lines: string[] = [];
  for (const [at, group] of [...causes.values()].entries()) {
    const [title, { harm = '', remedy, doubt }] = [titleOf(group[0]), group[0]];
    const details = [harm, ...(doubt === undefined ? [] : [doubt]), `fix: ${remedy}`].flatMap(wrapped);
    const places = group.map(placeText);
    const room = FINDING_LINES - lines.length - details.length - (causes.size - at) - 1;
    const [head, more] = [`  ${title}: `, places.length > 1 ? `, and ${places.length - 1} more` : ''];
    if (room < 1) lines.push(head + fitted(places[0] ?? '', COLUMNS - head.length - more.length) + more);
    else lines.push(...listed(title, places, Math.min(room, MAX_PLACES)), ...details);
  }
  return lines;
}

export function findingsSummary({ findings, failedSites, verdict }: TryResult): readonly string[] {
  const open = findings.filter(({ status }) => status === 'fail' || status === 'undecided');
  const isStrict = open.some(({ kind }) => kind === 'error-passed-on');
  const passedOn = failedSites
    .filter(({ symptom }) => symptom === 'error' && !isStrict)
    .map(({ site, source }) => `${site}${source === null ? '' : ` at ${source}`}`);
  const excused = findings.flatMap(each =>
    each.status === 'risk' && each.excuse !== undefined ? `${placeText(each)}: ${each.excuse}` : [],
  );
  const isPass = verdict === 'pass';
  const max = isPass ? MAX_PLACES : MAX_LISTED;
  return [
    ...causesText(open),
    ...listed('excused', excused, max),
    ...listed(`${PASSED_ON_TITLE}${isPass ? ' (--strict makes that a failure)' : ''}`, passedOn, max),
  ];
}

export function acceptedText({ findings, acceptedFile, coverage }: TryResult): readonly string[] {
  const accepted = findings.filter(({ status }) => status === 'accepted');
  const lines = accepted.length === 0 ? [] : [`  accepted: ${plainCount(accepted.length, 'finding')}`];
  if (acceptedFile === null) return lines;
  const { path, unused, gone, added } = acceptedFile;
  if (added !== null)
    return [
      ...lines,
      ...cut(
        accepted.map(each => `${each.kind}: ${placeText(each)}`),
        MAX_PLACES,
      ),
      `  ${path}: ${plainCount(added, 'new finding')} accepted${added + gone.length === 0 ? '' : '; commit this file'}`,
      ...listed('removed, because they no longer occur', gone, gone.length),
    ];
  const untried = coverage === null ? [] : unused.filter(entry => !gone.includes(entry));
  return [
    ...lines,
    ...listed(`these entries of ${path} no longer occur; --accept-all removes them`, gone),
    ...listed(`these entries of ${path} did not occur in the runs so far`, untried),
  ];
}
