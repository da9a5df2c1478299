/**
 * Decides which keys of the target a migration may replace or delete. A checkpoint alone gives no such right, because the address may lead to
 * another store by now. The value of each key must show that an earlier run has written it.
 *
 * @module
 */
import { plainCount } from '../../base/text/count.js';
import type { EarlierRuns } from './checkpoint.js';
import { commonRecord, type Stores } from './comparison.js';
import { Fingerprints, fingerprintOf, fingerprintsOf } from './fingerprints.js';
import { MigrationStopped } from './migration-stopped.js';
import { type StoredRecord, shown } from './moving-key.js';
import { listKeys, pagesOf, readPage } from './pages.js';

/** @param read the key in the source @param written the key in the target */
export function isOwn(
  stores: Stores,
  earlier: EarlierRuns | null,
  read: StoredRecord | undefined,
  written: StoredRecord,
): boolean {
  if (earlier?.written.covers(written, hasExactDeadline(stores)) === true) return true;
  // An older version has recorded no fingerprints.
  return earlier?.older !== undefined && isInSource(stores, read, written);
}

const hasExactDeadline = ({ to }: Stores): boolean => to.lacksExpireTime !== true;

/** Returns whether the source has all content of a key of the target. */
function isInSource(stores: Stores, read: StoredRecord | undefined, written: StoredRecord): boolean {
  if (commonRecord(stores, read, written) !== 'differs') return true;
  return (
    read !== undefined && new Fingerprints(fingerprintsOf(read)).covers(written, hasExactDeadline(stores))
  );
}

export interface TargetKeys {
  /** Keys that an earlier run has written, and that the source no longer has. */
  readonly stale: readonly string[];
  /** Keys that are not known to come from an earlier run. */
  readonly foreign: readonly string[];
  /** Keys that both stores have. */
  readonly shared: readonly string[];
}

/**
 * Reads the target of an interrupted migration.
 * @param keys the keys of the source
 * @param overwrite whether the keys of the source are replaced anyway, and need not be examined
 */
export async function examineTarget(
  stores: Stores,
  earlier: EarlierRuns,
  keys: ReadonlySet<string>,
  overwrite: boolean,
): Promise<TargetKeys> {
  const present = await listKeys(stores.to);
  const [stale, foreign]: [string[], string[]] = [[], []];
  const shared = present.filter(key => keys.has(key));
  const examined = overwrite ? present.filter(key => !keys.has(key)) : present;
  for await (const { records, unreadable } of pagesOf(stores.to, examined, 'target')) {
    foreign.push(...unreadable);
    const unproven = new Set(
      [...records.values()].filter(record => !isOwn(stores, earlier, undefined, record)),
    );
    const asked = [...unproven].map(({ key }) => key).filter(key => keys.has(key));
    const source = await readPage(stores.from, asked, 'source');
    for (const [key, record] of records) {
      // An older checkpoint lists only the names of keys that the source has deleted. A name alone does not prove that this is the same
      // target. So trust the list only if the target also shares keys with the source, whose values are checked, or with `overwrite`.
      const isGone =
        earlier.older?.gone.has(key) === true && !keys.has(key) && (shared.length > 0 || overwrite);
      if (unproven.has(record) && !isGone && !isOwn(stores, earlier, source.records.get(key), record))
        foreign.push(key);
      else if (!keys.has(key)) stale.push(key);
    }
  }
  return { stale, foreign, shared };
}

/** Keys whose only copy may be in the target, with the sign that the source has lost them. */
export interface Loss {
  readonly sign: 'restart' | 'most-keys';
  readonly keys: readonly string[];
}

const SAMPLED_KEYS = 256;
const hashOfName = (key: string): string => fingerprintOf('name', key, []).toString('base64');

/** Returns the hashes of evenly spaced key names. */
export function sampleOf(keys: readonly string[]): string[] {
  const step = Math.ceil(keys.length / SAMPLED_KEYS);
  return keys.filter((_, at) => at % step === 0).map(hashOfName);
}

/** Returns whether the source is known to have at least half of the keys that each earlier run has listed. */
function hasKeptMost(copies: EarlierRuns['copies'], sourceKeys: ReadonlySet<string>): boolean {
  if (copies.length === 0) return false;
  const missing = new Set(copies.flatMap(({ sample }) => sample));
  for (const key of sourceKeys) missing.delete(hashOfName(key));
  return copies.every(({ sample }) => 2 * sample.filter(hash => missing.has(hash)).length <= sample.length);
}

/** Returns null if the changes of the source look like the work of its clients. */
export async function suspectedLoss(
  stores: Stores,
  { copies }: EarlierRuns,
  { stale, shared }: TargetKeys,
  sourceKeys: ReadonlySet<string>,
): Promise<Loss | null> {
  // A run that has followed the source has settled all earlier restarts and deletions.
  const followedAt = copies.findLastIndex(
    ({ runId, overwrite, hasFollowed = !overwrite }) => runId !== undefined && hasFollowed,
  );
  const runIds = copies.slice(Math.max(0, followedAt)).flatMap(({ runId }) => runId ?? []);
  const hasRestarted = runIds.some(runId => runId !== stores.from.runId);
  // Workers may drain a queue, so the number of deletions says nothing about a Redis that has kept running.
  if (runIds.length > 0 && !hasRestarted && sourceKeys.size > 0) return null;
  // After an early interruption, a few deletions can be most of the copied keys.
  if (stale.length > shared.length && !hasKeptMost(copies, sourceKeys))
    return { sign: 'most-keys', keys: stale };
  if (!hasRestarted) return null;
  // A source that has loaded an older dump also has older values.
  const keys = [...stale];
  for await (const page of pagesOf(stores.from, shared, 'source')) {
    const target = await readPage(stores.to, page.keys, 'target');
    for (const [key, written] of target.records)
      if (!isInSource(stores, page.records.get(key), written)) keys.push(key);
  }
  return keys.length === 0 ? null : { sign: 'restart', keys };
}

export const someKeys = (keys: readonly string[]): string =>
  `${plainCount(keys.length, 'key')} (${keys
    .slice(0, 3)
    .map(key => shown(key))
    .join(', ')}${keys.length > 3 ? ', …' : ''})`;

/** @param checkpointFile given if --overwrite would not delete the keys */
export function lostKeys(
  { from }: Stores,
  { sign, keys }: Loss,
  foreign: readonly string[],
  checkpointFile?: string,
): MigrationStopped {
  const cause = sign === 'restart' ? 'has restarted with other data' : 'lacks most of the copied keys';
  const others = foreign.length === 0 ? '' : `The target also has ${someKeys(foreign)} of unknown origin. `;
  const remedy =
    checkpointFile === undefined
      ? 'To delete or replace that copy, run the same command with --overwrite'
      : `To keep the keys that the source lacks, delete ${checkpointFile}. To drop them, delete them in the target, with FLUSHDB if it has no other data. Then run the same command with --overwrite`;
  return new MigrationStopped(
    `${from.name} ${cause}, so the target may have the only copy of ${someKeys(keys)}. ${others}Nothing was changed. ${remedy}`,
  );
}

export function foreignKeys({ to }: Stores, earlier: EarlierRuns, keys: readonly string[]): MigrationStopped {
  const some = `${to.name} has ${plainCount(keys.length, 'key')}`;
  const example = `${keys.length > 1 ? 'such as ' : ''}${shown(keys[0] ?? '')}`;
  return new MigrationStopped(
    earlier.older === undefined
      ? `${some} that this migration has not written, ${example}. Another program has written there, or the address leads to another store now. ` +
          'Nothing was changed. To replace keys of the same name and keep the others, run the same command with --overwrite'
      : `${some} unlike the source, ${example}, and the checkpoint of an older version does not show who has written there. ` +
          'Nothing was changed. If the target has only the data of the earlier run, empty it with FLUSHDB, and run the same command again',
  );
}
