/**
 * Simulates a script with many seeds, on all cores. Seeds begin in order and always finish, so the result does not depend on the number of cores.
 *
 * @module
 */
import { availableParallelism } from 'node:os';
import { threadEntry } from '../../base/system/entries.ts';
import type { ScriptOutcome } from '../../cluster/chaos/script/run-on-cluster.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { runOnNewCluster } from './script-run.ts';

export interface SeedTask {
  readonly file: ScriptFile;
  readonly seed: number;
}

export interface SeedResult {
  readonly verdict: ScriptOutcome['verdict'];
  readonly hasNotes: boolean;
}

export interface SeedSearch {
  readonly first: number;
  /** The lowest seed that fails, or else the last one. The counts end here. */
  readonly last: number;
  readonly passed: number;
  readonly undecided: number;
  /** Seeds that passed with a note. */
  readonly noted: number;
  /** The lowest seed with the worst result: FAIL, then UNDECIDED, then a note. */
  readonly worst: number;
}

export async function runSeed({ file, seed }: SeedTask): Promise<SeedResult> {
  const { outcome, notes } = await runOnNewCluster(file, { seed, simulated: true });
  return { verdict: outcome.verdict, hasNotes: notes.length > 0 };
}

export async function searchSeeds(file: ScriptFile, first: number, count: number): Promise<SeedSearch> {
  const { openThreadPool } = await import('../../harness/thread-pool.ts');
  const threads = Math.min(availableParallelism(), count);
  const pool = openThreadPool<SeedTask, SeedResult>({
    filename: threadEntry('script-seed').href,
    name: 'runSeed',
    minThreads: threads,
    maxThreads: threads,
  });
  // An error in a thread also rejects its task.
  pool.on('error', () => undefined);
  const results: SeedResult[] = [];
  let next = 0;
  let end = count;
  const work = async (): Promise<void> => {
    while (next < end) {
      const place = next++;
      const result = await pool.run({ file, seed: first + place });
      results[place] = result;
      if (result.verdict === 'FAIL') end = Math.min(end, place + 1);
    }
  };
  try {
    await Promise.all(Array.from({ length: threads }, work));
  } finally {
    await pool.destroy();
  }
  return summaryOf(results.slice(0, end), first);
}

function summaryOf(results: readonly SeedResult[], first: number): SeedSearch {
  const seedsWhere = (wanted: (result: SeedResult) => boolean): readonly number[] =>
    results.flatMap((result, place) => (wanted(result) ? [first + place] : []));
  const failed = seedsWhere(({ verdict }) => verdict === 'FAIL');
  const undecided = seedsWhere(({ verdict }) => verdict === 'UNDECIDED');
  const noted = seedsWhere(({ verdict, hasNotes }) => verdict === 'PASS' && hasNotes);
  return {
    first,
    last: first + results.length - 1,
    passed: results.length - failed.length - undecided.length,
    undecided: undecided.length,
    noted: noted.length,
    worst: failed[0] ?? undecided[0] ?? noted[0] ?? first,
  };
}

export function searchText({ first, last, passed, undecided, noted }: SeedSearch): string {
  const parts = [
    `${passed} passed${noted === 0 ? '' : ` (${noted} with a note)`}`,
    ...(undecided === 0 ? [] : [`${undecided} undecided`]),
    ...(first + passed + undecided > last ? [] : [`seed ${last} is the lowest that fails`]),
  ];
  return `seeds ${first} to ${last}: ${parts.join(', ')}`;
}
