/**
 * `raftkv restore-keys FILE`: restores the keys that an interrupted `raftkv try --target` has copied.
 *
 * @module
 */
import { Command } from 'commander';
import { targetAddressOf } from '../../../src/base/client/target-address.ts';
import { EXIT_FAILED } from '../../../src/base/console/cli-error.ts';
import { print } from '../../../src/base/console/terminal.ts';
import { readCopyFile } from '../proxy/shared/copy-file.ts';
import { finishRestore } from '../proxy/shared/finish-restore.ts';
import { ServerData } from '../proxy/shared/server-data.ts';

interface Flags {
  readonly target?: string;
  readonly force?: true;
}

export const restoreKeysCommand = (): Command =>
  new Command('restore-keys')
    .description('Restore the keys of a Redis server that `try --target` has copied and could not restore.')
    .argument('<file>', 'file with the copies, as `try` has named it')
    .option('--force', 'also overwrite keys that another client may have written since')
    .option(
      '--target <url>',
      'address of the server (default: the one in the file); password in RAFTKV_TARGET_PASSWORD',
    )
    .action(run);

const run = async (path: string, flags: Flags): Promise<void> => {
  using data = new ServerData(targetAddressOf(flags.target ?? readCopyFile(path).header.url));
  const { isComplete, lines } = await finishRestore(path, data, flags.force === true);
  for (const line of lines) print(line);
  if (!isComplete) process.exitCode = EXIT_FAILED;
};
