/**
 * Decides whether a rerun follows a source that has lost copied data. No rule can tell a drained queue from a flush, an eviction or the empty
 * master of a replica. So only the user deletes, with `--delete-lost COUNT`.
 *
 * @module
 */
import type { EarlierRuns } from './checkpoint.ts';
import type { Stores } from './comparison.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { isInSource, someKeys } from './own-keys.ts';
import { pagesOf, readPage } from './pages.ts';

/** Data whose only copy may be in the target. */
export interface Loss {
  /** Copied keys and function libraries that the source lacks. */
  readonly keys: readonly string[];
  readonly libraries: readonly string[];
  /** Keys that have another value in the source after a restart, which may have loaded an older dump. */
  readonly changed: readonly string[];
}

export interface Consent {
  readonly overwrite: boolean;
  /** The highest number of keys and libraries that a rerun may delete. */
  readonly deletesLost?: number | undefined;
}

const deletionsOf = ({ keys, libraries }: Loss): number => keys.length + libraries.length;

/** Returns the part of a loss that the target keeps, because the user has not given it up. */
export function keptOf(loss: Loss, { overwrite, deletesLost = -1 }: Consent): Loss {
  if (deletionsOf(loss) <= deletesLost) return { keys: [], libraries: [], changed: [] };
  return overwrite ? { ...loss, changed: [] } : loss;
}

export const hasRestarted = ({ from }: Stores, { runId }: EarlierRuns): boolean =>
  runId !== undefined && ![from.runId, ...(from.formerRunIds ?? [])].includes(runId);

/** Returns those of the `shared` keys that have content in the target which the source lacks. */
export async function changedKeys(stores: Stores, shared: readonly string[]): Promise<string[]> {
  const keys: string[] = [];
  for await (const page of pagesOf(stores.from, shared, 'source')) {
    const target = await readPage(stores.to, page.keys, 'target');
    for (const [key, written] of target.records)
      if (!isInSource(stores, page.records.get(key), written)) keys.push(key);
  }
  return keys;
}

export const lostText = ({ keys, libraries }: Loss): string =>
  [
    ...(keys.length === 0 ? [] : [someKeys(keys)]),
    ...libraries.map(name => `the function library ${name}`),
  ].join(' and ');

/** Call this after everything else is copied. @throws MigrationStopped if the target has kept something */
export function mustKeepNothing({ from }: Stores, kept: Loss): void {
  const deletions = deletionsOf(kept);
  if (deletions + kept.changed.length === 0) return;
  const restart = `${from.isReplica === true ? 'has a master that ' : ''}has restarted with other values in`;
  const causes = [
    ...(deletions === 0 ? [] : [`no longer has ${lostText(kept)}`]),
    ...(kept.changed.length === 0 ? [] : [`${restart} ${someKeys(kept.changed)}`]),
  ];
  throw new MigrationStopped(
    `${from.name} ${causes.join(', and ')}. The target keeps this data, because it may have the only copy. Everything else is copied and compared. ` +
      `To give that data up, run the same command with ${deletions === 0 ? '--overwrite' : `--delete-lost ${deletions}`}`,
  );
}
