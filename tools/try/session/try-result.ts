/**
 * The result of `raftkv try` as data, which `--json` prints.
 *
 * @module
 */

import type { Finding } from '../../../src/contract/calls/finding.ts';
import { linesOf } from '../schedule.ts';
import type { Coverage } from '../search/coverage.ts';
import { raceIn } from '../search/race.ts';
import type { SuiteSummary } from '../suite/suite-search.ts';
import type { Trial } from '../trial.ts';
import { causesIn } from '../verdict/causes.ts';
import { isUnsteady, type JudgedFinding } from '../verdict/finding-list.ts';
import type { Verdict } from '../verdict/judge.ts';
import type { RuleFields } from '../verdict/rules.ts';
import { firedFaultsIn, hasFailed } from '../verdict/run.ts';
import { failsJob, type Status, type Symptom } from '../verdict/status.ts';
import { isUnseenError } from '../verdict/unseen-errors.ts';
import type { TracedCall } from './call-lives.ts';
import type { CommandProfile } from './command-profile.ts';

export interface TryFinding extends Finding, RuleFields {
  readonly calls: readonly TracedCall[];
  readonly status: Status;
  /** The call site at which the search has struck; null for a script or a combination of faults. */
  readonly site: string | null;
  /** The test of a suite that shows it. */
  readonly test?: string;
  /** Lines that set its faults. */
  readonly faults: readonly string[];
  /** Script file that repeats it. */
  readonly script: string | null;
  /** Command that runs that script. */
  readonly repeat: string | null;
  readonly again: JudgedFinding['again'];
  /** The calls of a race in two columns; empty if the finding needs no held call. */
  readonly race: readonly string[];
  /** Value for `--accept`. */
  readonly accept: string;
}

/** A call site at which a fault made the program fail. */
interface FailedSite {
  readonly site: string;
  readonly source: string | null;
  readonly symptom: Symptom;
  readonly faults: readonly string[];
  /** Set if the hook has not seen what the program did with the error. `findings` then lists the failure too. */
  readonly isUnseen?: true;
}

export interface TryResult {
  /** Whether the verdict is `pass`. */
  readonly ok: boolean;
  /** `undecided`: the search could not do its job: no fault struck, the runs were interrupted, or a failure did not repeat. */
  readonly verdict: 'pass' | 'fail' | 'undecided';
  /** Why the verdict is `undecided`; otherwise null. */
  readonly doubt: string | null;
  /** Null if there was no search. */
  readonly coverage: Coverage | null;
  /** Null if the faults went to the whole command, and not to single tests. */
  readonly suite: SuiteSummary | null;
  readonly failedSites: readonly FailedSite[];
  /** Lines of a script whose faults never struck. */
  readonly missed: readonly string[];
  /** The lines of a script that the last run has ignored, or has not finished. */
  readonly notes: readonly string[];
  /** The calls of a race in two columns; empty if the failure needs no held call. */
  readonly race: readonly string[];
  /** Lines that say what the faults of a failed run did. */
  readonly causes: readonly string[];
  /** Null if the program did not fail. */
  readonly failure: string | null;
  /** The program and its arguments. */
  readonly command: string;
  readonly nodes: number;
  /** Number of runs under faults, without those that shortened a schedule. */
  readonly runs: number;
  /** Seed of the last run. Null if the program failed without any fault. */
  readonly seed: number | null;
  /** Whether Ctrl-C or a signal ended the runs early. The result then covers everything up to that moment. */
  readonly calledOff: boolean;
  /** Failures that occurred once, but not again under the same faults. */
  readonly unsteady: readonly string[];
  /** Exit status of the program in the run of the first finding, or else in the last run. */
  readonly exitCode: number;
  readonly elapsedMs: number;
  /** Measurements of the program without faults. */
  readonly calm: {
    readonly elapsedMs: number;
    readonly calls: number;
    readonly commands: readonly CommandProfile[];
  };
  /** Lines that set the faults of the first finding, or else of the last run. */
  readonly faults: readonly string[];
  /** All findings, the worst first. `failure`, `faults`, `script`, `again` and `race` are those of the first. */
  readonly findings: readonly TryFinding[];
  /** Script file that repeats the failure. */
  readonly script: string | null;
  /** Number of failures when the script was repeated. */
  readonly again: { readonly failed: number; readonly runs: number } | null;
  /** Command that repeats the failure. */
  readonly repeat: string;
  /** Value for `--accept` that ignores all findings which decide the verdict. Null if there are none. */
  readonly accept: string | null;
  /** Last output of the program, if it failed and its output was not shown. */
  readonly output: string;
  /** Null if there is no file of accepted findings. `unused`: its entries that did not occur. `added`: null without `--accept-all`. */
  readonly acceptedFile: {
    readonly path: string;
    readonly unused: readonly string[];
    /** The unused entries that this search has refuted. `--accept-all` removes only these. */
    readonly gone: readonly string[];
    readonly added: number | null;
    /** Whether the search has covered the whole program. */
    readonly isComplete: boolean;
  } | null;
}

interface Session {
  readonly verdict: Verdict;
  readonly findings: readonly TryFinding[];
  /** The run that has ended the session without a finding: the program has failed without faults, or a line of the script has. */
  readonly broken: { readonly trial: Trial; readonly text: string; readonly isUndecided?: boolean } | null;
  /** The last run under faults. */
  readonly last: { readonly trial: Trial; readonly seed: number } | null;
  /** The user's script. */
  readonly script: string | null;
  readonly repeat: (script: string | null, test?: string) => string;
  readonly about: Pick<
    TryResult,
    'command' | 'notes' | 'nodes' | 'coverage' | 'suite' | 'calledOff' | 'calm' | 'elapsedMs' | 'acceptedFile'
  >;
}

const INTERRUPTED = 'the runs were interrupted before the program failed';

export function resultOf({
  verdict: judged,
  findings,
  broken,
  last,
  repeat,
  about,
  ...session
}: Session): TryResult {
  const open = findings.filter(failsJob);
  const [first] = broken === null ? open : [];
  const shown = broken?.trial ?? (first && judged.findings[0]?.run);
  const isCutShort = about.calledOff && first === undefined;
  const ofBroken = broken?.isUndecided === true ? 'undecided' : 'fail';
  const verdict = broken !== null ? ofBroken : isCutShort ? 'undecided' : judged.verdict;
  const { end } = shown ?? last?.trial ?? {};
  const script = first?.script ?? session.script;
  // The seed is not a fault; it only makes the faults repeatable.
  const lines =
    last?.trial.steps.flatMap(({ action, command }) => (action.kind === 'seed' ? [] : [command])) ?? [];
  return {
    ok: verdict === 'pass',
    verdict,
    doubt: verdict !== 'undecided' ? null : (broken?.text ?? (isCutShort ? INTERRUPTED : judged.doubt)),
    failure: verdict === 'fail' ? (broken?.text ?? first?.text ?? null) : null,
    ...about,
    failedSites: sitesOf(judged.findings),
    missed: about.coverage === null ? (last?.trial.missed ?? []) : [],
    causes: shown === undefined ? [] : causesIn(firedFaultsIn(shown), shown.events),
    race: first?.race ?? (broken !== null && last === null ? raceIn(broken.trial, 'race') : []),
    runs: judged.runs,
    // A refused second write can end the search before its first planned run.
    seed:
      last?.seed ?? (broken === null ? (judged.findings.find(({ seed }) => seed > 0)?.seed ?? null) : null),
    unsteady: judged.findings.filter(isUnsteady).map(({ finding, seed }) => `seed ${seed}: ${finding.text}`),
    exitCode: end === undefined || end.how === 'ended' ? 0 : end.exitCode,
    faults: first === undefined || session.script !== null ? lines : first.faults,
    findings,
    script,
    again: first?.again ?? null,
    repeat: repeat(script, first?.test),
    accept: first === undefined ? null : [...new Set(open.map(({ accept }) => accept))].join(','),
    output: shown !== undefined && hasFailed(shown) ? shown.end.output : '',
  };
}

/** Returns the sites at which the program has passed the error on, as far as that is certain. */
export const passedOnSites = ({ failedSites }: TryResult): readonly FailedSite[] =>
  failedSites.filter(({ symptom, isUnseen }) => symptom === 'error' && isUnseen !== true);

/** Returns each symptom once for each site, in the order of the runs. */
function sitesOf(findings: readonly JudgedFinding[]): readonly FailedSite[] {
  const sites = findings
    .filter(({ status }) => status === 'fail' || status === 'passed-on')
    .sort((a, b) => a.seed - b.seed)
    .flatMap((entry): readonly FailedSite[] => {
      const { site, symptom, schedule, run } = entry;
      const { calls } = entry.finding;
      const label = site?.label ?? calls[0]?.command;
      const source = site === null ? (calls[0]?.source ?? null) : site.source;
      const faults = schedule === 'script' ? [...run.faults.values()] : linesOf(schedule);
      if (label === undefined) return [];
      return [{ site: label, source, symptom, faults, ...(isUnseenError(entry) && { isUnseen: true }) }];
    });
  const idOf = ({ site, source, symptom }: FailedSite): string => JSON.stringify([site, source, symptom]);
  return sites.filter((site, at) => sites.findIndex(other => idOf(other) === idOf(site)) === at);
}
