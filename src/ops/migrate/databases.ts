/**
 * Decides which databases a migration copies, and visits them. If an address names a database, that database has the number 0 here.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { DataMissing } from '../../base/console/missing-data.ts';
import type { Stores } from './comparison.ts';
import type { StoreEnd } from './store-end.ts';

/** Returns database 0, the databases of the source that have keys, and `others`, in order. @throws DataMissing */
export async function databasesOf(from: StoreEnd, others: Iterable<number> = []): Promise<number[]> {
  return [...new Set([0, ...((await from.databases?.()) ?? []), ...others])].sort((a, b) => a - b);
}

/** Selects a database. Returns false if the store has no such database. */
export const select = async (store: StoreEnd, database: number): Promise<boolean> =>
  (await store.select?.(database)) ?? database === 0;

/** @throws DataMissing */
export async function mustHoldDatabases({ from, to }: Stores, wanted: readonly number[]): Promise<void> {
  const databases: number[] = [];
  for (const database of wanted) if (!(await select(to, database))) databases.push(database);
  if (databases.length > 0)
    throw new DataMissing(from.name, { kind: 'databases', target: to.name, databases });
}

/** Selects a database in these stores, and runs `work`. A failure in another database than 0 names it. */
export async function inDatabase<Result>(
  stores: readonly StoreEnd[],
  database: number,
  work: () => Promise<Result>,
): Promise<Result> {
  for (const store of stores)
    if (!(await select(store, database)))
      throw new OperationFailed(`${store.name} has no database ${database}`);
  try {
    return await work();
  } catch (error) {
    if (error instanceof OperationFailed && database !== 0)
      error.message = `database ${database}: ${error.message}`;
    throw error;
  }
}
