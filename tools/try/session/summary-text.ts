/**
 * The findings in the summary of `raftkv try`: all places of the proofs, and the rest within one screen. The report has the calls and the faults.
 *
 * @module
 */
import { plainCount } from '../../../src/base/text/count.ts';
import { printableLine } from '../../../src/base/text/printable.ts';
import { hideSecrets } from '../../../src/base/text/secrets.ts';
import { groupBy } from '../search/grouping.ts';
import { causeOf } from '../verdict/acceptance.ts';
import type { Level, RuleFields } from '../verdict/rules.ts';
import { failsJob, LISTED } from '../verdict/status.ts';
import { KIND_TITLES, LOST_REPLY_TITLE, PASSED_ON_TITLE } from '../verdict/titles.ts';
import type { TryFinding, TryResult } from './try-result.ts';
import { passedOnSites } from './try-result.ts';

export const COLUMNS = 100;
export const ROWS = 40;
const MAX_PLACES = 10;
const MIN_ITEM_WIDTH = 30;
/** These kinds name no cause. Their advice tells their causes apart. */
const SYMPTOMS: readonly TryFinding['kind'][] = ['hang', 'check-failed', 'process-died'];

const MARKS: Readonly<Record<Level, string>> = { proof: '✗', risk: '!', observation: '·' };

export const markOf = ({ rule, evidence }: RuleFields): string =>
  rule === 'inconclusive' ? '?' : MARKS[evidence];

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

/** A part of the summary. */
interface Section {
  readonly title: string;
  readonly items: readonly string[];
  /** Lines below the items. */
  readonly details?: readonly string[];
}

/** Returns at most `room` lines, and at least one. */
function sectionText({ title, items, details = [] }: Section, room: number): readonly string[] {
  const free = Math.min(room - 1 - details.length, MAX_PLACES + 1);
  if (free >= Math.min(items.length, 2))
    return [fitted(`  ${title}:`), ...cut(items, items.length > free ? free - 1 : free), ...details];
  const [head, more] = [`  ${title}: `, items.length > 1 ? `, and ${items.length - 1} more` : ''];
  const width = COLUMNS - head.length - more.length;
  return [
    width < MIN_ITEM_WIDTH ? fitted(`${head}${items.length}`) : head + fitted(items[0] ?? '', width) + more,
  ];
}

/** Gives each section one line, and the rest of the room to the sections in their order. */
function sectionsText(all: readonly Section[], room: number): readonly string[] {
  const sections = all.filter(({ items }) => items.length > 0);
  const shown = sections.length > room ? sections.slice(0, Math.max(1, room - 1)) : sections;
  const rest =
    shown === sections ? [] : [`  … and ${sections.length - shown.length} more in --json or --report`];
  const texts = shown.map(section => sectionText(section, 1));
  let free = room - rest.length - texts.length;
  // Each section gets its details before any gets a third item.
  for (const maxItems of [2, MAX_PLACES + 1])
    for (const [at, section] of shown.entries()) {
      const used = texts[at]?.length ?? 0;
      const text = sectionText(section, Math.min(used + free, 1 + maxItems + (section.details?.length ?? 0)));
      free -= text.length - used;
      texts[at] = text;
    }
  return [...texts.flat(), ...rest];
}

export function placeText({ calls, aim, site }: TryFinding): string {
  const { names: [name] = [], keys: [key = ''] = [], source: own } = calls[0] ?? aim ?? {};
  const source = own ?? calls[0]?.libraryLine;
  const call =
    name === undefined
      ? source === undefined
        ? (site ?? 'the program')
        : 'the code'
      : `${name.toUpperCase()} ${fitted(key, 40)}`;
  return `${call.trimEnd()}${source === undefined ? '' : ` at ${source}`}`;
}

/** One cause is one finding with all its lines. */
export const byCause = (
  findings: readonly TryFinding[],
): readonly (readonly [TryFinding, ...TryFinding[]])[] => [
  ...groupBy(
    findings,
    ({ kind, evidence, remedy }) => `${evidence} ${causeOf(kind)} ${SYMPTOMS.includes(kind) ? remedy : ''}`,
  ).values(),
];

function causesIn(findings: readonly TryFinding[]): readonly Section[] {
  return byCause(findings).map(group => {
    const { kind, harm = '', remedy, doubt } = group[0];
    const title = group.some(other => other.kind !== kind) ? LOST_REPLY_TITLE : KIND_TITLES[kind];
    const details = [harm, ...(doubt === undefined ? [] : [doubt]), `fix: ${remedy}`].flatMap(wrapped);
    return { title: `${markOf(group[0])} ${title}`, items: group.map(placeText), details };
  });
}

const siteText = ({ site, source }: Pick<TryResult['failedSites'][number], 'site' | 'source'>): string =>
  `${site}${source === null ? '' : ` at ${source}`}`;

/** What the search has not tested, and what it does not count as a failure. */
function notesIn(result: TryResult): readonly Section[] {
  const { findings, verdict, coverage, suite } = result;
  const { leftOut = [] } = suite ?? {};
  const isStrict = findings.some(({ kind, status }) => kind === 'error-passed-on' && status === 'fail');
  const listed = findings.filter(({ status }) => status === LISTED);
  const afterFailedCall = listed.filter(({ rule }) => rule === 'call-failed');
  return [
    {
      title: '! risks (they fail the job with --strict, or if a file of accepted findings lacks them)',
      items: listed.flatMap(each =>
        each.evidence === 'risk' ? `${placeText(each)}: ${KIND_TITLES[each.kind]}` : [],
      ),
    },
    {
      title: '· tests that failed under a fault (--strict makes that a failure)',
      items: listed.flatMap(each =>
        each.rule === 'test-failed' ? `${each.test ?? 'the suite'}: ${placeText(each)}` : [],
      ),
    },
    {
      title: '· the program failed with another error after a failed call',
      items: afterFailedCall.filter(({ kind }) => kind !== 'error-passed-on').map(placeText),
    },
    {
      title: '· the program failed after a failed call (without the hook, check that it reports the error)',
      items: afterFailedCall.filter(({ kind }) => kind === 'error-passed-on').map(placeText),
    },
    {
      title: 'untested races (a write follows an unguarded read; test two requests at once)',
      items: coverage?.untestedRaces.map(siteText) ?? [],
    },
    { title: `${plainCount(leftOut.length, 'test')} left out`, items: leftOut.map(({ test }) => test) },
    {
      title: 'harmless',
      items: findings.flatMap(each =>
        each.status === LISTED && each.excuse !== undefined ? `${placeText(each)}: ${each.excuse}` : [],
      ),
    },
    {
      title: `${PASSED_ON_TITLE}${verdict === 'pass' ? ' (--strict makes that a failure)' : ''}`,
      items: isStrict ? [] : passedOnSites(result).map(siteText),
    },
  ];
}

function acceptedIn({ findings, acceptedFile, coverage }: TryResult): readonly Section[] {
  if (acceptedFile === null) return [];
  const { path, unused, gone, added } = acceptedFile;
  const accepted = findings.filter(({ status }) => status === 'accepted');
  if (added !== null)
    return [{ title: 'accepted findings', items: accepted.map(each => `${each.kind}: ${placeText(each)}`) }];
  return [
    { title: `these entries of ${path} no longer occur; --accept-all removes them`, items: gone },
    {
      title: `these entries of ${path} did not occur in the runs so far`,
      items: coverage === null ? [] : unused.filter(entry => !gone.includes(entry)),
    },
  ];
}

const isOpenProof = (finding: TryFinding): boolean => failsJob(finding) && finding.evidence === 'proof';

/** Returns each proof that fails the job, with all its places. */
export const proofsSummary = ({ findings }: TryResult): readonly string[] =>
  causesIn(findings.filter(isOpenProof)).flatMap(({ title, items, details = [] }) => [
    fitted(`  ${title}:`),
    ...cut(items, items.length),
    ...details,
  ]);

/** Returns the other findings that fail the job, and then all else, in `room` lines. */
export function findingsSummary(result: TryResult, room: number): readonly string[] {
  const open = result.findings.filter(each => failsJob(each) && !isOpenProof(each));
  return sectionsText([...causesIn(open), ...notesIn(result), ...acceptedIn(result)], room);
}

/** The list of removed entries is complete, because it is their last trace. */
export function acceptedText({ findings, acceptedFile }: TryResult): readonly string[] {
  const { length } = findings.filter(({ status }) => status === 'accepted');
  if (acceptedFile?.added == null)
    return length === 0 ? [] : [`  accepted: ${plainCount(length, 'finding')}`];
  const { path, gone, added } = acceptedFile;
  return [
    `  ${path}: ${plainCount(added, 'new finding')} accepted${added + gone.length === 0 ? '' : '; commit this file'}`,
    ...(gone.length === 0 ? [] : ['  removed, because they no longer occur:', ...cut(gone, gone.length)]),
  ];
}
