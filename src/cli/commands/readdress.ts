/**
 * `raftkv readdress DIR OLD=NEW…`: records new addresses of hosts in the data directory of a host.
 *
 * @module
 */
import { Command } from 'commander';
import { print, printJson } from '../../base/console/terminal.ts';
import { DirectoryLock } from '../../cluster/data/directory-lock.ts';
import type { HostNames } from '../../cluster/data/host-moves.ts';
import { currentHostsOf, renameHosts } from '../../cluster/data/host-names.ts';
import { readName } from '../../flags/arguments.ts';

export const readdressCommand = (): Command =>
  new Command('readdress')
    .description('Store new host addresses in the data directory of a stopped host.')
    .argument('<directory>', "the host's data directory")
    .argument(
      '<old=new...>',
      'old and new address of each host that moved, such as 10.0.0.1=10.1.0.1',
      readName,
    )
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nNeeded if hosts swapped addresses, or changed their order in the config. Run it on every host.' +
        '\nAlso needed for a directory that was copied while its host ran. The original must never run again.' +
        '\nOtherwise `raftkv serve` recognizes the new addresses. While a majority runs, use `raftkv hosts readdress`.',
    )
    .action(run);

const run = async (directory: string, names: HostNames, flags: { readonly json?: true }): Promise<void> => {
  using _lock = await DirectoryLock.acquireExisting(directory);
  const renamed = renameHosts(directory, names);
  const { host } = renamed;
  const others = currentHostsOf(renamed).filter(other => other !== host);
  if (flags.json) printJson({ directory, host, others });
  else print(`${directory} is that of host ${host}; the others are ${others.join(', ')}`);
};
