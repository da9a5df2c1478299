/**
 * `raftkv inspect DIR`: shows the logs, hard states and snapshots in a data directory. `raftkv inspect FILE` verifies a backup.
 *
 * @module
 */
import { statSync } from 'node:fs';
import { Command } from 'commander';
import { DEFAULT_CONFIG } from '../../base/config/cluster-config.js';
import { LARGEST_KEY_LIMIT, LARGEST_VALUE_LIMIT } from '../../base/config/parse-config.js';
import { EXIT_FAILED, OperationFailed } from '../../base/console/cli-error.js';
import { print, printJson } from '../../base/console/terminal.js';
import { plainCount } from '../../base/text/count.js';
import { messageOf } from '../../base/text/errors.js';
import { isStandardInput, nameOfFile } from '../../base/text/read-text.js';
import {
  type InspectedData,
  type InspectedNode,
  inspectData,
  isDataDirectory,
  problemsOf,
} from '../../cluster/data/inspect-data.js';
import { withLoadedBackup } from '../../ops/backup/backup-thread.js';
import { fitOf, sizeLines } from '../../ops/backup/fit.js';
import { rdbWarnings } from '../../ops/backup/rdb-warnings.js';
import { describeRedisFolder } from '../../ops/backup/wrong-file.js';
import type { EntryRun, SegmentReport, SnapshotReport } from '../../store/storage/inspect.js';

interface InspectFlags {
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
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      '\nFor a backup, also prints the memory and the config that its data needs.\nExits with 1 if files are damaged, or if no cluster on this machine could serve the data.',
    )
    .action(run);

const run = async (path: string, flags: InspectFlags): Promise<void> => {
  const isFile = isStandardInput(path) || statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
  if (isFile) await inspectFile(path, flags);
  else inspectDirectory(path, flags);
};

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
  const other = isDataDirectory(directory) ? null : describeRedisFolder(directory);
  if (other !== null) throw new OperationFailed(`${directory} is no data directory, but ${other}`);
  const data = inspectData(directory);
  const problems = problemsOf(data);
  if (flags.json) printJson({ ...data, problems });
  else print(textOf(data, problems));
  if (problems.length > 0) process.exitCode = EXIT_FAILED;
};

const problemLines = (problems: readonly string[]): readonly string[] =>
  problems.length === 0
    ? ['no problems']
    : [`${plainCount(problems.length, 'problem')}:`, ...problems.map(text => `  ${text}`)];

const textOf = ({ path, cluster, nodes }: InspectedData, problems: readonly string[]): string => {
  const head =
    cluster === null
      ? path
      : `${path}: cluster ${cluster.clusterId}, begun with ${plainCount(cluster.founders, 'node')}`;
  return [head, ...nodes.flatMap(nodeLines), ...problemLines(problems)].join('\n');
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
