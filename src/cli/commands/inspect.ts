/**
 * `raftkv inspect DIR`: shows the logs, hard states and snapshots in a data directory. `raftkv inspect FILE` verifies a backup.
 * With `--log`, it lists the commands in the log.
 *
 * @module
 */
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { Command } from 'commander';
import { DEFAULT_CONFIG } from '../../base/config/cluster-config.ts';
import { LARGEST_KEY_LIMIT, LARGEST_VALUE_LIMIT } from '../../base/config/parse-config.ts';
import { EXIT_FAILED, InvalidOperation, OperationFailed } from '../../base/console/cli-error.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { plainCount } from '../../base/text/count.ts';
import { messageOf } from '../../base/text/errors.ts';
import { localTime } from '../../base/text/local-time.ts';
import { jsonFor, textFor } from '../../base/text/printable.ts';
import { isStandardInput, nameOfFile } from '../../base/text/read-text.ts';
import { DataDirectoryError } from '../../cluster/data/data-directory-error.ts';
import { HostLog } from '../../cluster/data/host-log.ts';
import {
  type InspectedData,
  type InspectedNode,
  inspectData,
  isDataDirectory,
  problemsOf,
} from '../../cluster/data/inspect-data.ts';
import {
  type HistoryRange,
  historyRanges,
  rangesText,
  spanBetween,
} from '../../cluster/data/log-timeline.ts';
import { entryLines, type FoundEntry, searchLog, textOfArgument } from '../../cluster/data/stored-entry.ts';
import { withLoadedBackup } from '../../ops/backup/backup-thread.ts';
import { fitOf, sizeLines } from '../../ops/backup/fit.ts';
import { rdbWarnings } from '../../ops/backup/rdb-warnings.ts';
import { describeRedisFolder } from '../../ops/backup/wrong-file.ts';
import { DiskError } from '../../store/storage/disk/disk.ts';
import type { EntryRun, SegmentReport, SnapshotReport } from '../../store/storage/inspect.ts';
import { StorageError } from '../../store/storage/storage-error.ts';
import { endMomentOf, mustBeInOrder, type PeriodFlags, pastMomentOf } from '../log-flags.ts';

interface InspectFlags extends PeriodFlags {
  readonly log?: true;
  readonly match?: string;
  readonly json?: true;
}

export const inspectCommand = (): Command =>
  new Command('inspect')
    .description(
      'Print the contents of a data directory or a backup, and check it for damage. Changes nothing.',
    )
    .argument(
      '<path>',
      'data directory of a cluster or of one node, backup, or RDB file; - reads standard input',
    )
    .option('--log', 'list the commands in the log of a data directory, each with its ENTRY.COMMAND and time')
    .option('--match <pattern>', "with --log: only commands whose name or key matches, such as 'user:*'")
    .option(
      '--since <time>',
      'with --log: from this entry or time on, such as 14:00 or 10m (ago)',
      pastMomentOf,
    )
    .option('--until <time>', 'with --log: up to this entry or time', endMomentOf)
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nFor a backup, also prints the memory and the config that its data needs.\nExits with 1 if files are damaged, or if no cluster on this machine could serve the data.',
    )
    .action(run);

const run = async (path: string, flags: InspectFlags): Promise<void> => {
  for (const name of ['match', 'since', 'until'] as const)
    if (flags[name] !== undefined && !flags.log) throw new InvalidOperation(`--${name} needs --log`);
  mustBeInOrder(flags);
  const stats = isStandardInput(path) ? null : statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new OperationFailed(`${path} does not exist`);
  if (stats?.isDirectory() !== true) {
    if (flags.log)
      throw new InvalidOperation(`--log needs a data directory, and ${nameOfFile(path)} is none`);
    await inspectFile(path, flags);
    return;
  }
  const other = isDataDirectory(path) ? null : describeRedisFolder(path);
  if (other !== null) throw new OperationFailed(`${path} is no data directory, but ${other}`);
  if (flags.log) await listLog(path, flags);
  else inspectDirectory(path, flags);
};

/** Prints each entry as it is found, because a log can have millions. */
async function listLog(directory: string, { match = '*', since, until, json }: InspectFlags): Promise<void> {
  const { stdout } = process;
  const log = HostLog.at(directory);
  const span = spanBetween(log, since, until);
  let count = 0;
  if (json) stdout.write('{"entries":[');
  for (const entry of searchLog(log, match, span)) {
    const text = json
      ? `${count === 0 ? '' : ','}\n${jsonFor(stdout, jsonOf(entry), 0)}`
      : textFor(stdout, foundText(entry));
    count++;
    if (!stdout.write(text)) await once(stdout, 'drain');
  }
  const history = historyRanges(HostLog.at(directory));
  if (json) stdout.write(`\n],"history":${JSON.stringify(history)}}\n`);
  else printError(`${count === 1 ? '1 entry' : `${count} entries`} found; ${historyLine(history)}`);
  if (log.wholeNodes.size === 0)
    throw new OperationFailed(
      'the log of no node can be read to its end: inspect without --log names the damage',
    );
}

const jsonOf = (entry: FoundEntry): object => ({
  ...entry,
  time: localTime(entry.timeMs),
  commands: entry.commands.map(words => words.map(textOfArgument)),
});

function foundText(entry: FoundEntry): string {
  const { places, timeMs, database, isCommitted } = entry;
  const head = `${localTime(timeMs)}  ${database === 0 ? '' : `db ${database}  `}`;
  const note = isCommitted ? '' : '  (not known to be committed)';
  return entryLines(entry)
    .map((line, at) => `${places[at]}  ${head}${line}${note}\n`)
    .join('');
}

const historyLine = (history: readonly HistoryRange[]): string => `history: ${rangesText(history)}`;

/** Returns null if files cannot be read. The problems of the nodes then name the reason. */
function historyIn(directory: string): readonly HistoryRange[] | null {
  try {
    return historyRanges(HostLog.at(directory));
  } catch (error) {
    if (error instanceof DiskError || error instanceof StorageError || error instanceof DataDirectoryError)
      return null;
    throw error;
  }
}

/** Loads the file as `restore` does. So a file that passes can be restored here as one node, with the lines of the config that are printed. */
const inspectFile = async (file: string, flags: InspectFlags): Promise<void> => {
  const { backup, rdb, keys, size } = await withLoadedBackup(file, facts => facts).catch((error: unknown) => {
    if (flags.json) printJson({ file, problems: [messageOf(error)] });
    throw error;
  });
  const { configLines } = fitOf(size, { limits: DEFAULT_CONFIG, nodes: 1 }, rdb === null);
  const widest = {
    maxKeyBytes: LARGEST_KEY_LIMIT,
    maxValueBytes: LARGEST_VALUE_LIMIT,
    dataLimitMb: 'auto',
  } as const;
  const { refusals: problems, warnings } = fitOf(size, { limits: widest, nodes: 1 }, rdb === null);
  const origin =
    rdb === null
      ? `backup of cluster ${backup.clusterId}, format level ${backup.level}, everything up to entry ${backup.index} (term ${backup.term})`
      : `RDB file of ${rdb.writer}`;
  const lines = [
    `${nameOfFile(file)}: ${origin}, ${plainCount(keys, 'key')}, taken ${new Date(backup.takenAtMs).toISOString()}`,
    ...sizeLines(size),
    ...(configLines.length === 0 ? [] : ['the config needs:', ...configLines.map(line => `  ${line}`)]),
    ...warnings.map(text => `warning: ${text}`),
    ...(rdb === null ? [] : rdbWarnings(rdb)),
    ...problemLines(problems),
  ];
  if (flags.json) printJson({ file, keys, backup, rdb, size, configLines, warnings, problems });
  else print(lines.join('\n'));
  if (problems.length > 0) process.exitCode = EXIT_FAILED;
};

const inspectDirectory = (directory: string, flags: InspectFlags): void => {
  const data = inspectData(directory);
  const problems = problemsOf(data);
  const history = historyIn(directory);
  if (flags.json) printJson({ ...data, history, problems });
  else
    print(
      [
        ...dataLines(data),
        ...(history === null ? [] : [historyLine(history)]),
        ...problemLines(problems),
      ].join('\n'),
    );
  if (problems.length > 0) process.exitCode = EXIT_FAILED;
};

const problemLines = (problems: readonly string[]): readonly string[] =>
  problems.length === 0
    ? ['no problems']
    : [`${plainCount(problems.length, 'problem')}:`, ...problems.map(text => `  ${text}`)];

const dataLines = ({ path, cluster, nodes }: InspectedData): readonly string[] => {
  const head =
    cluster === null
      ? path
      : `${path}: cluster ${cluster.clusterId}, begun with ${plainCount(cluster.founders, 'node')}`;
  return [head, ...nodes.flatMap(nodeLines)];
};

const nodeLines = ({ name, record, report }: InspectedNode): string[] => {
  const incarnation = report?.meta?.incarnation ?? record?.incarnation;
  if (report === null || (report.meta === null && report.segments.length === 0)) return [`${name}: no data`];
  const { meta, hardState, segments, snapshots, otherFiles } = report;
  const state =
    hardState === null
      ? 'none'
      : `term ${hardState.term}, vote ${voteText(hardState.vote)}, commit ${hardState.commit}`;
  return [
    `${name}: incarnation ${incarnation ?? 'unknown'}, ${meta === null ? 'no meta' : `${meta.starts} starts`}`,
    `  hard state: ${state}`,
    `  log: ${logText(segments)}`,
    ...segments.map(segment => `    ${segmentText(segment)}`),
    `  snapshots: ${snapshots.length === 0 ? 'none' : ''}`.trimEnd(),
    ...snapshots.map(snapshot => `    ${snapshotText(snapshot)}`),
    ...(otherFiles.length === 0 ? [] : [`  other files: ${otherFiles.join(', ')}`]),
  ];
};

/** The lowest byte of a raft id is the node's number + 1. */
const voteText = (vote: number): string => (vote === 0 ? 'none' : `for node ${(vote & 0xff) - 1}`);

const logText = (segments: readonly SegmentReport[]): string => {
  const runs = segments.flatMap(({ entries }) => entries);
  if (runs.length === 0) return 'no entries';
  const first = Math.min(...runs.map(run => run.first));
  const last = runs.at(-1)?.last ?? first;
  const bytes = segments.reduce((sum, segment) => sum + segment.bytes, 0);
  return `entries ${first}–${last} in ${plainCount(segments.length, 'segment')}, ${bytes} bytes`;
};

const MAX_RUNS = 6;

const segmentText = ({ file, bytes, records, entries, outcome, end, reason }: SegmentReport): string => {
  const shown = entries.slice(0, MAX_RUNS).map(runText).join(', ');
  const more = entries.length > MAX_RUNS ? `, … ${entries.length - MAX_RUNS} more` : '';
  const verdict = outcome === 'clean' ? '' : `  ${outcome} at offset ${end}: ${reason}`;
  return `${file}  ${bytes} bytes, ${records} records: ${shown === '' ? 'no entries' : shown + more}${verdict}`;
};

const runText = ({ term, first, last }: EntryRun): string =>
  `${first === last ? first : `${first}–${last}`} (term ${term})`;

const snapshotText = ({ file, bytes, snapshot, problem }: SnapshotReport): string => {
  if (snapshot === null) return `${file}  ${bytes} bytes  ${problem}`;
  const members = snapshot.confState.voters.map(voter => (voter & 0xff) - 1).join(', ');
  return `${file}  ${bytes} bytes: index ${snapshot.index}, term ${snapshot.term}, voters ${members}`;
};
