/**
 * `raftkv restore FILE… --data DIR`: creates a new cluster from a backup, or from an RDB file of Redis.
 *
 * @module
 */

import { Command } from 'commander';
import { type ClusterConfig, DEFAULT_CONFIG, nodeCountOf } from '../../base/config/cluster-config.ts';
import { ConfigError } from '../../base/config/config-error.ts';
import { InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { shellCommand } from '../../base/text/shell.ts';
import { formerClusterOf, START_EMPTY } from '../../cluster/data/empty-directory.ts';
import { newestLevelOf } from '../../cluster/runtime/placement.ts';
import { configOf, wholeNumber } from '../../flags/arguments.ts';
import { type SizeLimits, sizeLines } from '../../ops/backup/fit.ts';
import type { RestoredHost } from '../../ops/backup/found-cluster.ts';
import { newestFirst } from '../../ops/backup/load-backup.ts';
import { rdbWarnings } from '../../ops/backup/rdb-warnings.ts';
import { restoreBackup } from '../../ops/backup/restore-backup.ts';
import { namesOf } from '../../store/kv/host-list.ts';

interface RestoreFlags {
  readonly data: string;
  readonly nodes?: number;
  readonly config?: string;
  readonly host?: string;
  readonly json?: true;
}

export const restoreCommand = (): Command =>
  new Command('restore')
    .description(
      'Create the data directory of a new cluster from a backup or a dump.rdb. Then start the cluster with `raftkv serve`.',
    )
    .argument(
      '<file...>',
      'backup, or RDB file of Redis or Valkey; - reads standard input. Of several backups, the newest is restored',
    )
    .requiredOption('--data <directory>', 'new or empty data directory')
    .option(
      '--nodes <count>',
      'number of nodes (default: as in the config or the backup; 3 for an RDB file)',
      wholeNumber(1, 255),
    )
    .option('--config <file>', 'config file of the new cluster')
    .option('--host <name>', 'for a cluster on several hosts: name of this host in the config')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nIf the new cluster could not hold the data, or could not read or delete a key, nothing is written.' +
        '\nThe restored cluster is a new cluster, and rejects hosts that still have data of the old one.' +
        '\nWith --host, restore on one host only. The other hosts start empty and receive all data.',
    )
    .action(run);

const run = async (files: readonly string[], flags: RestoreFlags): Promise<void> => {
  const config =
    flags.config === undefined && flags.host === undefined ? null : configOf(flags.config).config;
  const home = config === null ? null : homeOf(flags, config);
  const candidates = files.length > 1 ? newestFirst(files) : [];
  const file = candidates[0]?.file ?? files[0] ?? '';
  const { backup, nodes, keys, rdb, owner, size, fit, otherHosts } = await restoreBackup(
    file,
    flags.data,
    flags.nodes ?? (config === null ? null : nodeCountOf(config)),
    home,
    config === null ? null : newestLevelOf(config),
    config ?? usualLimits(),
    printError,
  ).catch((error: unknown) => {
    if (codeOf(error) === 'directory-locked')
      throw new OperationFailed(`${messageOf(error)}. Wait for it, or end it and run the same command again`);
    if (codeOf(error) === 'backup-damaged')
      throw new OperationFailed(
        `${messageOf(error)}\nNothing was restored. Copy the file again, or use another backup.`,
      );
    if (codeOf(error) !== 'does-not-fit' || config !== null) throw error;
    throw new OperationFailed(`${messageOf(error)}\nName the config of the new cluster with --config.`);
  });
  for (const warning of fit.warnings) printError(`warning: ${warning}`);
  for (const warning of rdb === null ? [] : rdbWarnings(rdb)) printError(warning);
  if (flags.json) {
    printJson({
      data: flags.data,
      nodes,
      keys,
      backup,
      file,
      size,
      configLines: fit.configLines,
      ...(rdb === null ? {} : { rdb }),
    });
    return;
  }
  for (const {
    file: each,
    backup: { term, index },
  } of candidates) {
    print(`${each}: term ${term}, entry ${index}: ${each === file ? 'the newest, restored' : 'not needed'}`);
  }
  const taken = new Date(backup.takenAtMs).toISOString();
  const start = [
    ...(config === null ? [] : [flags.config ?? 'config.txt']),
    ...(config === null || flags.nodes !== undefined ? ['--nodes', String(nodes)] : []),
    ...(home === null ? [] : ['--host', home.host]),
  ];
  const origin = rdb === null ? `as of entry ${backup.index}` : `from ${rdb.writer}`;
  print(
    `${flags.data}: ${plainCount(nodes, 'node')} with ${plainCount(keys, 'key')}, ${origin} (taken ${taken});\n` +
      `${sizeLines(size).join('\n')}\n` +
      `start them with: ${shellCommand(['raftkv', 'serve', ...start, '--data', flags.data])}`,
  );
  if (owner === 0)
    print('the files belong to root; if another user runs the server, change their owner with chown -R');
  if (home === null || otherHosts.length === 0) return;
  const others = otherHosts.join(', ');
  printError(
    `warning: this is a new cluster. It accepts writes as soon as ${home.host} runs, and rejects hosts that have data of the old cluster: ` +
      `start ${others} with empty data directories`,
  );
};

/** Returns the limits of the config that `serve` reads if none is named. */
const usualLimits = (): SizeLimits => {
  try {
    return configOf().config;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return DEFAULT_CONFIG;
  }
};

/** Returns the host of the nodes, or null if all nodes are stored in the directory. */
const homeOf = ({ host, nodes, data }: RestoreFlags, config: ClusterConfig): RestoredHost | null => {
  const former = formerClusterOf(data)?.hosts ?? null;
  if (host === undefined) {
    if (former !== null && former.hosts.length > 1)
      throw new InvalidOperation(
        `--config needs --host: ${START_EMPTY} has the hosts ${namesOf(former).join(', ')}`,
      );
    if (config.servers.length === 1) return null;
    throw new InvalidOperation('--config needs --host if the config has several hosts');
  }
  if (nodes !== undefined)
    throw new InvalidOperation('--nodes cannot be used with --host: the config sets the number of nodes');
  if (former !== null) return { host, config };
  if (!config.servers.includes(host)) {
    throw new InvalidOperation(`--host: expected one of ${config.servers.join(', ')}, found ${host}`);
  }
  return config.servers.length === 1 ? null : { host, config };
};
