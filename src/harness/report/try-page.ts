/**
 * The report page of a program that ran under faults: each finding with a diagram of its calls, and what the search has covered.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.ts';
import type { RunMetadata } from '../run-metadata.ts';
import { countTile, framed } from './frame.ts';
import { escapeHtml, type Section, table } from './html.ts';
import { type DrawnCall, sequenceDiagram } from './sequence-diagram.ts';

interface ReportedFinding {
  /** Its cause in a few words. */
  readonly title: string;
  readonly status: string;
  /** Proof, risk or observation. */
  readonly evidence?: string;
  readonly text: string;
  readonly remedy: string;
  readonly doubt?: string;
  readonly excuse?: string;
  readonly test?: string;
  readonly calls: readonly DrawnCall[];
  readonly faults: readonly string[];
  readonly script: string | null;
  readonly accept: string;
}

/** Call sites against kinds of fault. */
export interface CoverageGrid {
  readonly summary: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

interface TriedProgram {
  readonly ok: boolean;
  readonly failure: string | null;
  /** Why there is neither a pass nor a failure. */
  readonly doubt: string | null;
  readonly grid: CoverageGrid | null;
  readonly command: string;
  readonly runs: number;
  readonly seed: number | null;
  readonly elapsedMs: number;
  readonly findings: readonly ReportedFinding[];
  /** The sites at which the program only passed the error on. */
  readonly passedOn: readonly { readonly site: string; readonly source: string | null }[];
  /** The last output of the program, if it has failed. */
  readonly output: string;
  readonly repeat: string;
  readonly circumstances: RunMetadata;
}

const pre = (text: string): string => `<pre>${escapeHtml(text)}</pre>`;

export function tryPage(tried: TriedProgram): string {
  const { ok, failure, doubt, command, runs, seed, findings, passedOn, grid, output, repeat } = tried;
  const sectionIf = (isShown: boolean, id: string, title: string, body: () => string): readonly Section[] =>
    isShown ? [{ id, title, body: body() }] : [];
  const sites = passedOn.map(({ site, source }) => [site, source ?? '']);
  return framed({
    title: command,
    ok,
    ...(doubt === null ? {} : { verdict: 'UNDECIDED' }),
    lead: ok ? 'No fault led to a failure.' : `${failure ?? doubt ?? 'The program failed'}.`,
    facts: seed === null ? 'no faults' : `${plainCount(runs, 'run')} under faults`,
    circumstances: tried.circumstances,
    tiles: tilesOf(tried),
    sections: [
      {
        id: 'findings',
        title: 'Findings',
        body: findings.map(findingHtml).join('') || '<p>Nothing was found.</p>',
      },
      ...sectionIf(sites.length > 0, 'passed-on', 'Errors passed on', () =>
        table(
          ['call site', 'source'],
          sites,
          'After a fault at these sites, the program passed the error on',
        ),
      ),
      ...sectionIf(grid !== null, 'coverage', 'Coverage', () =>
        grid === null
          ? ''
          : `<p>${escapeHtml(grid.summary)}</p>${table(grid.columns, grid.rows, 'Call sites and their faults')}`,
      ),
      ...sectionIf(output !== '', 'output', 'Output', () => pre(output)),
      { id: 'repeat', title: 'How to repeat', body: pre(repeat) },
    ],
    data: '',
  });
}

function tilesOf({ findings, passedOn, runs, elapsedMs }: TriedProgram) {
  const countOf = (meant: string): number => findings.filter(({ status }) => status === meant).length;
  return [
    { ...countTile(countOf('fail'), 'failure'), tone: countOf('fail') === 0 ? 'good' : 'bad' },
    { name: 'undecided', value: countOf('undecided') },
    { name: 'accepted', value: countOf('accepted') },
    countTile(passedOn.length, 'error passed on', 'errors passed on'),
    countTile(runs, 'run'),
    { name: 'seconds', value: (elapsedMs / 1000).toFixed(1) },
  ] as const;
}

function findingHtml(finding: ReportedFinding): string {
  const { title, status, text, remedy, doubt, excuse, test, calls, faults, script, accept } = finding;
  const sentence = (words: string, style = ''): string =>
    `<p${style}>${escapeHtml(`${words.charAt(0).toUpperCase()}${words.slice(1)}`)}.</p>`;
  const label = status === 'risk' ? (finding.evidence ?? status) : status;
  const isOpen = status === 'fail' || status === 'undecided';
  const steps = [
    ...faults,
    ...(script === null ? [] : [`# script: ${script}`]),
    ...(isOpen ? [`# if your design allows this: --accept ${accept}`] : []),
  ];
  return [
    `<article class="violation ${status === 'fail' ? 'wrong' : 'risk'}">`,
    `<h3>${escapeHtml(`${status === 'fail' ? '' : `${label}: `}${title}`)}</h3>`,
    sentence(text),
    test === undefined ? '' : sentence(`In the test ${test}`),
    doubt === undefined ? '' : sentence(doubt),
    excuse === undefined ? '' : sentence(`Excused as ${excuse}`),
    sequenceDiagram(calls),
    sentence(remedy, ' class="soft"'),
    steps.length === 0 ? '' : pre(steps.join('\n')),
    '</article>',
  ].join('');
}
