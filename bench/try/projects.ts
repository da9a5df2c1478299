/**
 * Scores `raftkv try`, with its default options, on the test suites of other projects. Each project is an installed checkout with a file
 * `trial.json`; bench/README.md describes it.
 *
 * @module
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { byCause, placeText } from '../../tools/try/session/summary-text.ts';
import type { TryFinding, TryResult } from '../../tools/try/session/try-result.ts';
import { verdictText } from '../../tools/try/session/verdict-text.ts';
import { fileOf, sourceOf } from '../../tools/try/verdict/acceptance.ts';
import { failsJob } from '../../tools/try/verdict/status.ts';
import { say } from '../results.ts';
import { tryCommand } from './run-try.ts';

export const STEPS = ['first', 'changes', 'repeats'] as const;
const REPEATS = 3;
/** The repeats get the same time as the changes, so that they show what a search of the unchanged project finds. */
const SHORT_SEARCH = ['--search-time', '120'];
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const RESULTS = 'trial-results';

type Label = 'worth a fix' | 'unimportant' | 'false';

/** Replaces a text that occurs once in the file. The suite still passes without faults. */
interface Change {
  readonly kind: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  /** The line that a finding should name, if that is no changed line. */
  readonly line?: number;
  /** The file of that line, if it is another one. */
  readonly lineFile?: string;
}

interface Project {
  readonly command: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly changes?: readonly Change[];
  /** What the source shows about each finding, by its kind and its `file:line`. */
  readonly labels?: Readonly<Record<string, Label>>;
}

interface LabelledLine {
  readonly isProof: boolean;
  readonly label: Label | undefined;
}

export interface ProjectScore {
  /** The proofs and risks of the first search: for each cause, its lines. */
  readonly causes: readonly (readonly LabelledLine[])[];
  readonly changes: readonly { readonly isFound: boolean }[];
  readonly repeats: readonly { readonly isGreen: boolean }[];
}

const nameOf = (finding: TryFinding): string => `${finding.kind} ${sourceOf(finding) ?? placeText(finding)}`;

/** Returns a test for findings that name a changed line. */
function isWithin(
  { file, from, to, line: named, lineFile = file }: Change,
  original: string,
): (finding: TryFinding) => boolean {
  const first = original.slice(0, original.indexOf(from)).split('\n').length;
  const last = first + to.trimEnd().split('\n').length - 1;
  // A client that drops its calls does so on any line.
  return ({ calls, aim, isDroppedCall }) =>
    isDroppedCall !== true &&
    [...calls, aim].some(call => {
      const { source = '' } = call ?? {};
      const line = Number(source.slice(file.length + 1));
      return source === `${lineFile}:${named}` || (fileOf(source) === file && line >= first && line <= last);
    });
}

export async function scoreProject(folder: string, steps: readonly string[]): Promise<ProjectScore> {
  const project = JSON.parse(readFileSync(join(folder, 'trial.json'), 'utf8')) as Project;
  const accepted = join(RESULTS, 'accepted.txt');
  mkdirSync(join(folder, RESULTS), { recursive: true });

  async function search(name: string, ...options: readonly string[]): Promise<TryResult> {
    const files = ['--accepted', accepted, '--save', join(RESULTS, `${name}.chaos`)];
    const { result, ms } = await tryCommand(project.command, [...files, ...options], { ...project, folder });
    writeFileSync(join(folder, RESULTS, `${name}.json`), JSON.stringify(result, null, 1));
    writeFileSync(join(folder, RESULTS, `${name}.txt`), `${verdictText(result)}\n`);
    const open = result.findings.filter(failsJob).map(each => `\n  ${each.status}: ${nameOf(each)}`);
    const figures = `${result.runs} runs, ${(ms / 1000).toFixed(0)} s`;
    say(`${basename(folder)}, ${name}: ${result.verdict}, ${figures}${open.join('')}`);
    return result;
  }

  async function acceptAll(): Promise<ProjectScore['causes']> {
    rmSync(join(folder, accepted), { force: true });
    const { findings } = await search('first', '--accept-all');
    const causes = byCause(findings.filter(({ status }) => status === 'accepted'));
    const labelOf = (finding: TryFinding): Label | undefined => project.labels?.[nameOf(finding)];
    const lineText = (finding: TryFinding): string =>
      `${nameOf(finding)} (${finding.evidence}): ${labelOf(finding) ?? 'no label'}`;
    for (const lines of causes) say(`  ${lines.map(lineText).join('\n    ')}`);
    return causes.map(lines =>
      lines.map(each => ({ isProof: each.evidence === 'proof', label: labelOf(each) })),
    );
  }

  async function isFound(change: Change, name: string): Promise<boolean> {
    const path = join(folder, change.file);
    const original = readFileSync(path, 'utf8');
    const parts = original.split(change.from);
    if (parts.length !== 2) throw new Error(`${path}: the text of ${name} occurs ${parts.length - 1} times`);
    const restore = (): void => writeFileSync(path, original);
    // A signal would end the process without its `exit` event, and leave the planted bug in the project.
    const stop = (): void => process.exit(1);
    process.once('exit', restore);
    for (const signal of SIGNALS) process.once(signal, stop);
    writeFileSync(path, parts.join(change.to));
    try {
      const { findings } = await search(name, ...SHORT_SEARCH, '--bail');
      const isHit = findings.filter(failsJob).some(isWithin(change, original));
      say(`  ${isHit ? 'found' : 'missed'}: ${change.kind}`);
      return isHit;
    } finally {
      restore();
      process.off('exit', restore);
      for (const signal of SIGNALS) process.off(signal, stop);
    }
  }

  const causes = steps.includes('first') ? await acceptAll() : [];
  const changes: { isFound: boolean }[] = [];
  for (const [at, change] of (steps.includes('changes') ? (project.changes ?? []) : []).entries())
    changes.push({ isFound: await isFound(change, `change-${at + 1}`) });
  const repeats: { isGreen: boolean }[] = [];
  while (steps.includes('repeats') && repeats.length < REPEATS)
    repeats.push({ isGreen: (await search(`repeat-${repeats.length + 1}`, ...SHORT_SEARCH)).ok });
  return { causes, changes, repeats };
}
