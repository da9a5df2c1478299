/**
 * `raftkv undo`: reverts what some commands have changed, while the application keeps running.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { Command, Option } from 'commander';
import { EXIT_FAILED, InvalidOperation } from '../../base/console/cli-error.ts';
import { progressLine } from '../../base/console/progress-line.ts';
import { print, printError, printJson } from '../../base/console/terminal.ts';
import { onInterrupt } from '../../base/system/interrupts.ts';
import { isDated } from '../../base/text/local-time.ts';
import type { LogPlace } from '../../cluster/data/log-place.ts';
import { addressOf, configOf } from '../../flags/arguments.ts';
import type { UndoPlan } from '../../ops/undo/plan.ts';
import type { ConflictRule } from '../../ops/undo/restoration.ts';
import type { ClusterAddress } from '../../ops/undo/retrying-connection.ts';
import type { UndoResult, UndoTask } from '../../ops/undo/run-undo.ts';
import { undoInThread } from '../../ops/undo/undo-thread.ts';
import { LISTED } from '../key-lines.ts';
import { endMomentOf, momentOf, mustBeInOrder, pastMomentOf, placeOf } from '../log-flags.ts';
import { type AccessFlags, accessOf, withAccessOptions } from '../remote/access-flags.ts';
import { ANSWER_MARGIN_MS, nodesOf } from '../remote/connection.ts';
import { planLines, previewLines, resultLines, undoJson } from '../undo-output.ts';

interface UndoFlags extends AccessFlags {
  readonly data: string;
  readonly match?: readonly string[];
  readonly since?: string;
  readonly until?: string;
  readonly apply?: true;
  readonly keepNewer?: true;
  readonly overwrite?: true;
  readonly withExpiring?: true;
  readonly json?: true;
}

/** Without a config, the timeout of the cluster is unknown. */
const UNKNOWN_RPC_TIMEOUT_MS = 10_000;

/** Keeps the text of a valid option, because a rerun is recognised by it. */
const checkedBy = (parse: (text: string) => unknown) => (text: string) => {
  parse(text);
  return text;
};

export const undoCommand = (): Command =>
  withAccessOptions(
    new Command('undo')
      .description('Revert what some commands have changed, while clients keep writing. Prints a plan first.')
      .argument(
        '[commands...]',
        'the mistake, as ENTRY.COMMAND; raftkv inspect lists the log',
        (text: string, earlier: LogPlace[] = []) => {
          earlier.push(placeOf(text));
          return earlier;
        },
      )
      .requiredOption('--data <directory>', 'data directory of a host of the cluster')
      .option(
        '--match <pattern>',
        "select by command name or by key pattern, such as 'price:*' (repeatable; name and pattern must both hold)",
        (pattern: string, earlier: readonly string[] = []) => [...earlier, pattern],
      )
      .option(
        '--since <time>',
        'select from this entry or time on: 14:00, 10m (ago)',
        checkedBy(pastMomentOf),
      )
      .option(
        '--until <time>',
        'select up to this entry or time; 14:05 includes that minute',
        checkedBy(endMomentOf),
      )
      .option('--apply', 'change the keys; with a conflict, change nothing')
      .option('--keep-newer', 'restore only the keys without a conflict')
      .addOption(
        new Option(
          '--overwrite',
          'also restore the keys with a conflict, and drop the later writes that the plan shows',
        ).conflicts('keepNewer'),
      )
      .option('--with-expiring', 'also restore deleted keys and fields with a deadline, such as sessions'),
  )
    .option('--json', 'print JSON, with whole lists')
    .addHelpText(
      'after',
      '\nOnly --apply needs the cluster. If the cluster has users, log in as an admin.\nWith --apply, exits with 1 if the undo is incomplete. The same command then continues it.',
    )
    .action(run);

async function run(places: readonly LogPlace[], flags: UndoFlags): Promise<void> {
  const task = taskOf(places, flags);
  const progress = progressLine(process.stderr);
  const stop = new AbortController();
  let plan: UndoPlan | undefined;
  let release: (() => void) | undefined;
  const planned = (made: UndoPlan): void => {
    plan = made;
    progress.end();
    if (!flags.json) print(planLines(made).join('\n'));
    // Until now, a signal could end the program at once.
    if (flags.apply) release = onInterrupt(() => stop.abort());
  };
  const result = await undoInThread(task, { progress: progress.update, planned }, stop.signal).finally(() => {
    release?.();
    progress.end();
  });
  if (plan === undefined) throw new TypeError('the undo has ended without a plan');
  const { onConflict } = task;
  const words = process.argv.slice(2);
  if (flags.json) printJson(undoJson(plan, result));
  else if (result === null) print(previewLines(plan, onConflict, places.length === 0, words).join('\n'));
  else print(resultLines(plan, result, onConflict, words).join('\n'));
  if (result?.failure) printError(`raftkv: ${result.failure}`);
  if (result !== null && !isComplete(plan, result, onConflict)) process.exitCode = EXIT_FAILED;
}

const isComplete = ({ functions }: UndoPlan, result: UndoResult, rule: ConflictRule): boolean =>
  result.refusal === null &&
  result.failure === null &&
  result.isConfirmed &&
  result.left.count + result.unplanned.count + functions.length === 0 &&
  (rule === 'keep' || result.newConflicts.count === 0);

function taskOf(places: readonly LogPlace[], flags: UndoFlags): UndoTask {
  const { match: patterns = [], since, until } = flags;
  if (places.length + patterns.length === 0)
    throw new InvalidOperation(
      "name the mistake, as ENTRY.COMMAND or with --match; --match '*' selects all keys",
    );
  const period = {
    since: since === undefined ? undefined : momentOf(since),
    until: until === undefined ? undefined : endMomentOf(until),
  };
  mustBeInOrder(period);
  const typed = JSON.stringify([places, patterns, since, until]);
  const id = createHash('sha256').update(typed).digest('hex').slice(0, 8);
  return {
    directory: flags.data,
    selection: { places, patterns, ...period, isDated: isDated(since ?? ''), id },
    cluster: flags.apply ? clusterOf(flags) : null,
    onConflict: flags.overwrite ? 'overwrite' : flags.keepNewer ? 'keep' : 'refuse',
    withExpiring: flags.withExpiring === true,
    listed: flags.json ? Number.POSITIVE_INFINITY : LISTED,
  };
}

function clusterOf(flags: UndoFlags): ClusterAddress {
  const { connect, port, config: file } = flags;
  if ([connect, port, file].filter(each => each !== undefined).length > 1)
    throw new InvalidOperation('give only one of --connect, --port and --config');
  const address = port === undefined ? connect : `localhost:${port}`;
  const config = address === undefined ? configOf(file).config : null;
  return {
    nodes: config === null ? [addressOf(address ?? '')] : nodesOf(config),
    access: accessOf(flags, config),
    timeoutMs: (config?.rpcTimeoutMs ?? UNKNOWN_RPC_TIMEOUT_MS) + ANSWER_MARGIN_MS,
  };
}
