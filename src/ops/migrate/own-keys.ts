/**
 * Decides which keys of the target a migration may replace or delete. A checkpoint alone gives no such right, because the address may lead to
 * another store by now. The value of each key must show that an earlier run has written it.
 *
 * @module
 */
import { plainCount } from '../../base/text/count.ts';
import type { EarlierCopy } from './checkpoint.ts';
import { commonRecord, type Stores } from './comparison.ts';
import { Fingerprints, fingerprintsOf } from './fingerprints.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { type StoredRecord, shown } from './moving-key.ts';
import { listKeys, pagesOf, readPage } from './pages.ts';

/** @param read the key in the source @param written the key in the target */
export function isOwn(
  stores: Stores,
  earlier: EarlierCopy | undefined,
  read: StoredRecord | undefined,
  written: StoredRecord,
): boolean {
  if (earlier?.written.covers(written, hasExactDeadline(stores)) === true) return true;
  // An older version has recorded no fingerprints.
  return earlier?.older !== undefined && isInSource(stores, read, written);
}

const hasExactDeadline = ({ to }: Stores): boolean => to.lacksExpireTime !== true;

/** Returns whether the source has all content of a key of the target. */
export function isInSource(stores: Stores, read: StoredRecord | undefined, written: StoredRecord): boolean {
  if (commonRecord(stores, read, written) !== 'differs') return true;
  return (
    read !== undefined && new Fingerprints(fingerprintsOf(read)).covers(written, hasExactDeadline(stores))
  );
}

export interface TargetKeys {
  /** Keys that an earlier run has written, and that the source no longer has. */
  readonly stale: readonly string[];
  /** Like `stale`, but the keys expire in a moment, as they have in the source. */
  readonly ending: readonly string[];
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
  earlier: EarlierCopy | undefined,
  keys: ReadonlySet<string>,
  overwrite: boolean,
): Promise<TargetKeys> {
  const present = await listKeys(stores.to);
  const [stale, ending, foreign]: [string[], string[], string[]] = [[], [], []];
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
        earlier?.older?.gone.has(key) === true && !keys.has(key) && (shared.length > 0 || overwrite);
      if (unproven.has(record) && !isGone && !isOwn(stores, earlier, source.records.get(key), record))
        foreign.push(key);
      else if (!keys.has(key))
        (commonRecord(stores, undefined, record) === 'absent' ? ending : stale).push(key);
    }
  }
  return { stale, ending, foreign, shared };
}

export const someKeys = (keys: readonly string[]): string =>
  `${plainCount(keys.length, 'key')} (${keys
    .slice(0, 3)
    .map(key => shown(key))
    .join(', ')}${keys.length > 3 ? ', …' : ''})`;

export const OVERWRITE_ADVICE =
  'To replace keys of the same name and delete no key, run the same command with --overwrite';

export function foreignKeys(
  { to }: Stores,
  earlier: EarlierCopy | undefined,
  keys: readonly string[],
): MigrationStopped {
  const some = `${to.name} has ${plainCount(keys.length, 'key')}`;
  const example = `${keys.length > 1 ? 'such as ' : ''}${shown(keys[0] ?? '')}`;
  return new MigrationStopped(
    earlier?.older === undefined
      ? `${some} that this migration has not written, ${example}. Another program has written there, or the address leads to another store now. ` +
          `Nothing was changed. ${OVERWRITE_ADVICE}`
      : `${some} unlike the source, ${example}, and the checkpoint of an older version does not show who has written there. ` +
          'Nothing was changed. If the target has only the data of the earlier run, empty it with FLUSHDB, and run the same command again',
  );
}
