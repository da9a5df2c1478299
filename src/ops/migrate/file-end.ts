/**
 * A backup or an RDB file as the source of a migration. The thread of the backup holds the data, and executes the reads.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { nameOfFile } from '../../base/text/read-text.ts';
import { withLoadedBackup } from '../backup/backup-thread.ts';
import { rdbWarnings } from '../backup/rdb-warnings.ts';
import { plainReply } from './plain-reply.ts';
import type { StoreEnd } from './store-end.ts';

/**
 * @param say receives what the file has besides the data that `use` can read
 * @param wanted the only database that the target has. It becomes database 0 of the result
 */
export const withFileEnd = <Result>(
  file: string,
  say: (text: string) => void,
  use: (store: StoreEnd) => Promise<Result>,
  wanted?: number,
): Promise<Result> =>
  withLoadedBackup(file, async ({ rdb }, thread) => {
    const name = nameOfFile(file);
    const { databases, libraries, expired } = await thread.living();
    for (const warning of rdbWarnings({ ...rdb, expired: expired + (rdb?.expired ?? 0) })) say(warning);
    // A file with only database 0 may go into any database.
    const only = databases.some(database => database !== 0) ? wanted : undefined;
    if (only !== undefined && !databases.includes(only))
      throw new OperationFailed(`${name} has no keys in database ${only}, only in ${databases.join(', ')}`);
    if (only !== undefined && databases.length > 1)
      say(`copying only database ${only} of ${name}, which has the databases ${databases.join(', ')}`);
    if (only === undefined && (wanted ?? 0) !== 0 && databases.length > 0)
      say(`copying database 0 of ${name} to database ${wanted}, because the file has no other database`);
    let selected = only ?? 0;
    return use({
      name,
      hasFieldDeadlines: true,
      databases: async () => (only === undefined ? databases : []),
      select: async database => {
        selected = only ?? database;
        return only === undefined || database === 0;
      },
      libraries: async () => new Map(libraries),
      read: async commands => (await thread.read(selected, commands)).map(reply => plainReply(name, reply)),
      write: () => Promise.reject(new OperationFailed(`${name} is a file, and takes no writes`)),
      close: () => undefined,
    });
  });
