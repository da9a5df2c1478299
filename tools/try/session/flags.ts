/**
 * Options of `raftkv try` after parsing.
 *
 * @module
 */
import type { Readers } from '../../../src/base/text/output-file.ts';
import type { SourceFlags, SpawnFlags, TargetFlags } from '../proxy/target-options.ts';
import type { FaultKind } from '../search/fault-kinds.ts';
import type { Acceptance } from '../verdict/acceptance.ts';

/** If the search needs fewer runs, random combinations of faults fill up to this number. */
export const USUAL_RUNS = 20;
export const USUAL_MINUTES = 5;
/** `--accept-all` searches longer, because a finding that only a later, faster search reaches would fail that job. */
export const ACCEPT_MINUTES = 15;
export const ACCEPTED_FILE = 'raftkv-accepted.txt';

/** Findings quote values, so only the owner may read the reports and scripts about a real store. */
export const readersOf = ({ target, from, rdb }: TargetFlags & SourceFlags & SpawnFlags): Readers =>
  (target ?? from ?? rdb) === undefined ? 'umask' : 'owner';

export interface TryFlags extends TargetFlags, SpawnFlags, SourceFlags {
  /** Whether the target is emptied before each run. */
  readonly flush?: true;
  /** Number of runs. Default: as many as the search needs, within a few minutes. */
  readonly runs?: number;
  readonly seed: number;
  /** Number of runs at the same time. */
  readonly jobs: number;
  readonly script?: string;
  readonly faults: readonly FaultKind[];
  readonly save?: string;
  /** Maximum time in seconds to shorten a failing script. 0 keeps the first one. */
  readonly shorten: number;
  readonly accept: readonly Acceptance[];
  /** The file of accepted findings. Default: `ACCEPTED_FILE`, if it exists. */
  readonly accepted?: string;
  /** Whether all findings are written to that file. */
  readonly acceptAll?: true;
  /** Whether the search ends at the first failure. */
  readonly bail?: true;
  readonly strict?: true;
  readonly env: Readonly<Record<string, string>>;
  /** In seconds, for every run. Default: see `TimeLimits`. */
  readonly timeLimit?: number;
  /** In seconds, for the whole search after the run without faults. */
  readonly searchTime?: number;
  readonly stopAfter?: number;
  /** A line of the shell that starts a server before each run. */
  readonly serve?: string;
  /** Only the tests whose names contain this text get faults. */
  readonly test?: string;
  readonly nodes?: number;
  readonly port?: number;
  readonly config?: string;
  readonly report?: string;
  readonly json?: true;
  readonly quiet?: true;
  /** Whether a hook in the program notes the source line of each call. */
  readonly sourceLines: boolean;
}

/** Returns the time limit of a search. It is infinite if `--runs` replaces it. */
export function searchMsOf({
  searchTime,
  runs,
  acceptAll,
}: Pick<TryFlags, 'searchTime' | 'runs' | 'acceptAll'>): number {
  if (searchTime !== undefined) return 1000 * searchTime;
  if (runs !== undefined) return Number.POSITIVE_INFINITY;
  return 60_000 * (acceptAll === true ? ACCEPT_MINUTES : USUAL_MINUTES);
}
