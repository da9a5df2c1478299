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

/** @param say receives what the file has besides the data that `use` can read */
export const withFileEnd = <Result>(
  file: string,
  say: (text: string) => void,
  use: (store: StoreEnd) => Promise<Result>,
): Promise<Result> =>
  withLoadedBackup(file, async ({ rdb }, thread) => {
    const name = nameOfFile(file);
    const { databases, libraries, expired } = await thread.living();
    for (const warning of rdbWarnings({ ...rdb, expired: expired + (rdb?.expired ?? 0) })) say(warning);
    let selected = 0;
    return use({
      name,
      hasFieldDeadlines: true,
      databases: async () => databases,
      select: async database => {
        selected = database;
        return true;
      },
      libraries: async () => new Map(libraries),
      read: async commands => (await thread.read(selected, commands)).map(reply => plainReply(name, reply)),
      write: () => Promise.reject(new OperationFailed(`${name} is a file, and takes no writes`)),
      close: () => undefined,
    });
  });
