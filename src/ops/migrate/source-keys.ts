/**
 * Lists the keys of a source, and checks after the copy that this list was complete.
 *
 * @module
 */
import { DataMissing } from '../../base/console/missing-data.ts';
import { newInSource, type Stores } from './comparison.ts';
import { databasesOf, inDatabase, mustHoldDatabases } from './databases.ts';
import { listKeys } from './pages.ts';
import type { StoreEnd } from './store-end.ts';

/** The sorted keys by database. */
export type SourceKeys = ReadonlyMap<number, readonly string[]>;

export async function listSource(from: StoreEnd, databases: readonly number[]): Promise<SourceKeys> {
  const keys = new Map<number, readonly string[]>();
  for (const database of databases)
    keys.set(database, await inDatabase([from], database, () => listKeys(from)));
  return keys;
}

export const countOf = (keys: SourceKeys): number =>
  [...keys.values()].reduce((sum, { length }) => sum + length, 0);

/**
 * Asks the source again for its databases and keys. Returns warnings about what the source does not tell.
 *
 * @param copied the selected keys
 * @param hasExpiringFields whether a copied hash has fields with a TTL; null if only some keys were read
 * @throws DataMissing, MigrationStopped
 */
export async function mustBeComplete(
  stores: Stores,
  copied: SourceKeys,
  hasExpiringFields: boolean | null,
  isSelected: (key: string) => boolean = () => true,
): Promise<string[]> {
  const { from } = stores;
  const warnings = new Set<string>();
  for (const database of await databasesOf(from)) {
    await inDatabase([from], database, async () => {
      // Count the keys before listing them. If a writer has added a key, the listing then finds it, and the error can name it.
      const census = await from.census?.();
      const [listed, known] = [await listKeys(from), new Set(copied.get(database))];
      const added = listed.find(key => !known.has(key) && isSelected(key));
      if (added !== undefined) {
        await mustHoldDatabases(stores, [database]);
        throw newInSource(added);
      }
      const counted = census?.lastingKeys ?? 0;
      if (counted > Math.max(listed.length, known.size))
        throw new DataMissing(from.name, { kind: 'hidden-keys', counted, listed: listed.length });
      if (census?.lastingKeys === null)
        warnings.add('the number of keys was not checked, because the server refuses INFO (the right +info)');
      if (census?.hasExpiringFields === true && hasExpiringFields === false)
        warnings.add(
          'the source counts hash fields with a TTL, but has shown none: their TTLs may be missing',
        );
    });
  }
  return [...warnings];
}
