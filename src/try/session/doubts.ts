/**
 * Chooses the run that explains an undecided verdict, and the `--accept` that would settle it.
 *
 * @module
 */
import { acceptanceFor } from '../acceptance.js';
import type { Campaign, CheckedTrial } from '../campaign.js';
import type { TryFlags } from './flags.js';
import type { SearchedRun, SearchRuns } from './search-runs.js';

/** A run with a failure or a finding that proves no bug. */
interface DoubtfulRun {
  readonly run: SearchedRun;
  readonly doubt: string;
}

/**
 * Returns null if the search has found a bug, or if no run leaves a doubt.
 *
 * @param worst the run with the worst failure, or else the last run
 */
export function doubtfulRun(
  { unsteady: [unsteady], undecided: [undecided], raised }: SearchRuns,
  worst: CheckedTrial | undefined,
  campaigns: readonly Campaign[],
  { strict, seed }: Pick<TryFlags, 'strict' | 'seed'>,
): DoubtfulRun | null {
  const isRaised = strict !== true && raised?.checked === worst;
  if (worst?.failure != null && !isRaised) return null;
  if (unsteady !== undefined)
    return { run: unsteady, doubt: 'the program failed once, but not again with the same faults' };
  if (undecided?.checked.undecided?.doubt !== undefined)
    return { run: undecided, doubt: undecided.checked.undecided.doubt };
  if (raised !== null) {
    const doubt = `an error that reaches the caller proves no bug; --strict makes it a failure. The first time, ${raised.checked.failure?.text}`;
    return { run: raised, doubt };
  }
  const [check] = campaigns.flatMap(each => each.failedCheck ?? []);
  if (check === undefined) return null;
  const which =
    check.schedule.length === 0 ? 'a further run without faults' : 'a run that checked a lost or late reply';
  return { run: { ...check, seed }, doubt: `in ${which}, ${check.checked.failure?.text}` };
}

/**
 * Returns the value for `--accept`. Null if no finding decides the verdict, or if the program's own check has failed too.
 *
 * @param others all runs with a finding that leaves the verdict undecided
 */
export function acceptancesFor(
  { failure, undecided, trial: { end } }: CheckedTrial,
  others: readonly SearchedRun[],
): string | null {
  if (failure?.kind === 'finding')
    return end.how === 'ended' || end.exitCode === 0 ? acceptanceFor(failure.finding) : null;
  if (undecided === undefined) return null;
  const findings = [undecided, ...others.flatMap(({ checked }) => checked.undecided ?? [])];
  return [...new Set(findings.map(acceptanceFor))].join(',');
}
