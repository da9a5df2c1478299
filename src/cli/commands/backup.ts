/**
 * `raftkv backup FILE`: stores a consistent copy of a cluster's data, from the running cluster or from its files, and of its past.
 *
 * @module
 */

import { Command } from 'commander';
import { mayFailAfterWriting } from '../../base/client/cluster-client.ts';
import { type ClientConnection, ClientError, connect, findNode, plain } from '../../base/client/index.ts';
import { objectOfReply } from '../../base/client/json-reply.ts';
import { InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printError } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { codeOf, messageOf } from '../../base/text/errors.ts';
import { localTime } from '../../base/text/local-time.ts';
import { isDisputed, otherClusterText } from '../../cluster/control/status/other-clusters.ts';
import { DirectoryLocked } from '../../cluster/data/directory-lock.ts';
import { type LogPlace, type Moment, placeText } from '../../cluster/data/log-place.ts';
import { isUndo } from '../../cluster/data/log-replay.ts';
import { EntryCrashes } from '../../cluster/data/replayed-state.ts';
import { entryLines } from '../../cluster/data/stored-entry.ts';
import { SNAPSHOT_TIME_LIMIT_MS } from '../../cluster/runtime/request-time-limit.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { addressOf, configOf } from '../../flags/arguments.ts';
import { isStandardOutput } from '../../ops/backup/backup-file.ts';
import { exportData } from '../../ops/backup/export-data.ts';
import { fetchBackup } from '../../ops/backup/fetch-backup.ts';
import { readersText, type Saved } from '../../ops/backup/save-backup.ts';
import { keyJson, keyLines } from '../key-lines.ts';
import { pastMomentOf, placeOf } from '../log-flags.ts';
import { type AccessFlags, accessOf, withAccessOptions } from '../remote/access-flags.ts';
import { findServing } from '../remote/connection.ts';

interface BackupFlags extends AccessFlags {
  readonly data?: string;
  readonly skipEntry?: readonly LogPlace[];
  readonly before?: Moment;
  readonly unchecked?: true;
  readonly json?: true;
}

const CONNECT_TIMEOUT_MS = 2_000;
/** The first reply waits for a snapshot. */
const ANSWER_TIMEOUT_MS = SNAPSHOT_TIME_LIMIT_MS;

const DOUBTS = {
  tie: 'the nodes have different data, and none is outvoted. This backup may be wrong: back up the other nodes too',
  'not-compared': 'no other node has confirmed the data in this backup',
};

export const backupCommand = (): Command =>
  withAccessOptions(
    new Command('backup')
      .description('Back up a running or stopped cluster to a file.')
      .argument(
        '<file>',
        'new file for the backup; a name with .rdb gets the format of Redis; - is standard output',
      ),
  )
    .option(
      '--data <directory>',
      'back up this data directory, without changing it; the host must be stopped, except for --before and --skip-entry',
    )
    .option(
      '--before <entry>',
      'with --data: save the state before this ENTRY or ENTRY.COMMAND of the log, or before a time such as 14:05 or 10m (ago)',
      pastMomentOf,
    )
    .option(
      '--skip-entry <entry>',
      'with --data: leave out this ENTRY or ENTRY.COMMAND, and execute the later ones again (repeatable)',
      (text: string, earlier: readonly LogPlace[] = []) => [...earlier, placeOf(text)],
    )
    .option(
      '--unchecked',
      'with --data: save the newest node even if its data differs from the stored hashes',
    )
    .option('--json', 'print JSON')
    .addHelpText('after', '\nIf the cluster has users, log in as an admin.')
    .action(run);

/** Prints the result, but never into the backup. */
const report = (
  file: string,
  { json }: BackupFlags,
  facts: Saved & Record<string, unknown>,
  text: string,
): void => {
  const name = isStandardOutput(file) ? 'standard output' : file;
  (isStandardOutput(file) ? printError : print)(
    json ? JSON.stringify({ file, ...facts }) : `${name}: ${text}${readersText(facts)}`,
  );
};

const run = async (file: string, given: BackupFlags): Promise<void> => {
  if (given.port !== undefined && (given.connect ?? given.config ?? given.data) !== undefined) {
    throw new InvalidOperation('--port cannot be combined with --connect, --config or --data');
  }
  const flags = given.port === undefined ? given : { ...given, connect: `localhost:${given.port}` };
  if (isStandardOutput(file) && process.stdout.isTTY) {
    throw new InvalidOperation('standard output is a terminal: redirect it, or name a file');
  }
  if (flags.connect !== undefined && flags.config !== undefined) {
    throw new InvalidOperation('--connect and --config cannot both be given');
  }
  if (flags.data !== undefined) {
    const other = flags.connect === undefined ? flags.config && '--config' : '--connect';
    if (other) throw new InvalidOperation(`--data and ${other} cannot both be given`);
    await fromFiles(flags.data, file, flags);
    return;
  }
  if (flags.skipEntry !== undefined) throw new InvalidOperation('--skip-entry needs --data');
  if (flags.before !== undefined) throw new InvalidOperation('--before needs --data');
  if (flags.unchecked) throw new InvalidOperation('--unchecked needs --data');
  const config = flags.connect === undefined ? configOf(flags.config).config : null;
  const access = accessOf(flags, config);
  let connection: ClientConnection | null = null;
  try {
    const node = config === null ? addressOf(flags.connect ?? '') : (await findServing(config, access)).node;
    await findNode({ ...access, nodes: [node], question: ['PING'], withinMs: CONNECT_TIMEOUT_MS });
    connection = await connect({ ...access, ...node, timeoutMs: ANSWER_TIMEOUT_MS, encoding: 'latin1' });
    const leader = await leaderInPlaceOf(connection);
    if (leader !== null) {
      connection.close();
      connection = await connect({ ...access, ...leader, timeoutMs: ANSWER_TIMEOUT_MS, encoding: 'latin1' });
    }
    const offer = await fetchBackup(connection, file);
    const status = await statusAt(connection);
    const { otherClusters } = status;
    const { index, term, bytes, clusterId, doubt } = offer;
    report(
      file,
      flags,
      { clusterId, index, term, stateBytes: bytes, doubt, otherClusters, rdbVersion: offer.rdbVersion },
      `everything up to entry ${index} (term ${term}), ${bytes} bytes of state`,
    );
    if (doubt !== undefined) printError(`warning: ${DOUBTS[doubt]}`);
    for (const other of otherClusters ?? []) printError(`warning: ${otherClusterText(other)}`);
    if (isDisputed(status))
      throw new OperationFailed(
        `this backup is of cluster ${clusterId}, which may be the wrong one: back up the other cluster too, with --connect`,
      );
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    const advice =
      error.replyCode === 'CLUSTERDOWN'
        ? '; without a leader, stop the server and use --data'
        : '\nNo backup was written. When that is fixed, run the same command again';
    throw new OperationFailed(error.message.replace(/^ERR /, '') + advice);
  } finally {
    connection?.close();
  }
};

/** The backup is on disk by now, so a server without a status does not fail it. */
const statusAt = async (connection: ClientConnection): Promise<Partial<ClusterStatus>> => {
  const outcome = await connection.execute(['RAFT', 'STATUS']);
  return outcome.kind === 'ok' ? objectOfReply(String(plain(outcome.reply))) : {};
};

/** Returns the leader if the connected node cannot write to its disk, and may therefore lack recent writes. */
const leaderInPlaceOf = async (
  connection: ClientConnection,
): Promise<{ host: string; port: number } | null> => {
  const info = String(plain(await connection.command(['INFO', 'persistence'])));
  if (!info.includes('aof_last_write_status:err')) return null;
  const leader = plain(await connection.command(['RAFT', 'LEADER']));
  return Array.isArray(leader) ? { host: String(leader[1]), port: Number(leader[2]) } : null;
};

/** Exports from files. Standard error lists data that may be missing, and data that the backup may contain although it was never acknowledged. */
const fromFiles = async (directory: string, file: string, flags: BackupFlags): Promise<void> => {
  const { skipEntry = [], before } = flags;
  const options = {
    skip: skipEntry.filter(({ command }) => command === undefined).map(({ index }) => index),
    skipCommands: skipEntry.filter(({ command }) => command !== undefined),
    ...(before && { before }),
    isChecked: flags.unchecked !== true,
  };
  const exported = await exportData(directory, file, options).catch((error: unknown) => {
    if (codeOf(error) === 'state-differs') {
      throw new OperationFailed(
        `${messageOf(error)}\nBack up the directory of another host, or add --unchecked to save the newest node anyway`,
      );
    }
    if (error instanceof EntryCrashes) {
      throw new OperationFailed(
        `${error.message}\nTo save the data without these commands, add --skip-entry ${error.entry.index}`,
      );
    }
    if (!(error instanceof DirectoryLocked)) throw error;
    throw new OperationFailed(`${error.message}: to back up a running cluster, use --config or --connect`);
  });
  const { backup, keys, node, commit, voters, wholeVoters, skipped, checkedIndex, differentNodes } = exported;
  const { expiredKeys, timeMs, affectedKeys = [] } = exported;
  const time = before === undefined || timeMs === 0 ? '' : `, ${localTime(timeMs)}`;
  const check =
    checkedIndex === null
      ? 'not compared with a stored hash'
      : `equal to the stored hash at entry ${checkedIndex}`;
  report(
    file,
    flags,
    {
      keys,
      expiredKeys,
      timeMs,
      node,
      commit,
      voters,
      wholeVoters,
      backup,
      skipped,
      affectedKeys: affectedKeys.map(keyJson),
      checkedIndex,
      differentNodes,
      rdbVersion: exported.rdbVersion,
    },
    `${plainCount(keys, 'key')} of node ${node}, everything up to entry ${backup.index} (term ${backup.term}${time}), ${check}`,
  );
  for (const other of differentNodes)
    printError(`warning: the data of node ${other} differs from that of its peers, and was not used`);
  for (const entry of skipped)
    printError([`left out entry ${placeText(entry)}:`, ...entryLines(entry)].join('\n    '));
  if (skipped.length > 0)
    printError(
      'later commands ran again, and may have had other results: a transaction after WATCH may be missing',
    );
  if (affectedKeys.length > 0) {
    const head = `later commands ran with another state on ${plainCount(affectedKeys.length, 'key')}. A pop may have taken an element that no client received. To revert a mistake, use raftkv undo`;
    printError([head, ...keyLines(affectedKeys)].join('\n'));
  }
  if (skipped.some(({ commands }) => commands?.some(mayFailAfterWriting)))
    printError(
      'a skipped script may also have changed keys that its call does not name. Those are not listed',
    );
  if (isUndo(options) && expiredKeys > 0) {
    printError(
      `${plainCount(expiredKeys, 'key')} in the backup expired since. Keys keep their deadlines, so restore and migrate leave those out`,
    );
  }
  if (backup.index > commit) {
    printError(`entries ${commit + 1} to ${backup.index} are in the backup, but may not have been committed`);
  }
  if (before === undefined && wholeVoters * 2 <= voters) {
    printError(
      `warning: ${wholeVoters} of ${voters} members are here. Writes that only the missing members had confirmed are not in the backup`,
    );
  }
};
