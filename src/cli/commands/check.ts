/**
 * `raftkv check`: checks whether a recorded history is linearizable.
 *
 * @module
 */

import { Command } from 'commander';
import { EXIT_FAILED, EXIT_USAGE } from '../../base/console/cli-error.ts';
import { progressLine, SILENT } from '../../base/console/progress-line.ts';
import { holdVerdict, print, printError, printJson } from '../../base/console/terminal.ts';
import { endBySignal, onInterrupt } from '../../base/system/interrupts.ts';
import { noteBug } from '../../base/text/bug-log.ts';
import { plainCount } from '../../base/text/count.ts';
import { messageOf, systemErrorText } from '../../base/text/errors.ts';
import { excerpt } from '../../base/text/found.ts';
import { nameOfFile } from '../../base/text/read-text.ts';
import { TextError } from '../../base/text/text-error.ts';
import { wholeNumber } from '../../flags/arguments.ts';
import { type CheckResult, HistoryError, ModelError } from '../../harness/check.ts';
import { judgeHistoryFile } from '../../harness/check-file.ts';
import { isConversation } from '../../harness/conversations/history-lines.ts';
import { brokenIn, guaranteesText, namedProofs } from '../../harness/guarantees/verdict-text.ts';
import { findsUnwrittenZero } from '../../harness/history/initial-value.ts';
import type { Judgement } from '../../harness/judge.ts';
import { violationText } from '../violation-text.ts';

interface CheckFlags {
  readonly seconds?: number;
  readonly json?: true;
  readonly threads?: number;
  readonly initial?: string;
  readonly verbose?: true;
}

/** Maximum number of violations that are printed with their operations. For the others only the number is printed. */
const MAX_SHOWN = 5;
const MAX_UNDECIDED = 10;
const CUT_OFF =
  'the history is incomplete, so no verdict on it counts: its test was killed, or the file was cut off';
const INTERRUPTED = 'interrupted before the end of the input, so there is no verdict';
const OUT_OF_MEMORY =
  'a thread ran out of memory; allow more with NODE_OPTIONS=--max-old-space-size=MEGABYTES';
const STARTS_AT_ZERO =
  'note: a client found the value 0 before any client wrote it. If the keys start at 0, check again with --initial 0.';

export const checkCommand = (): Command =>
  new Command('check')
    .description(
      'Check whether a recorded history is linearizable, and keeps the guarantees that its test has probed. Exit with 0 for yes, 1 for no, 2 if there is no verdict.',
    )
    .argument(
      '<history>',
      'history from Jepsen or porcupine, or as JSON lines like {"client": 1, "op": "put", "key": "a", "value": "x", "ok": true, "call_ns": 0, "return_ns": 5}; a get has "output" instead of "value"; - reads standard input',
    )
    .option('--json', 'print JSON')
    .option('--initial <value>', 'value of every key at the start, such as 0 (default: the keys are absent)')
    .option('--threads <count>', 'number of threads (default: one per processor)', wholeNumber(1, 64))
    .option(
      '--seconds <count>',
      'time limit for keys that are hard to check (default: 10)',
      wholeNumber(1, 86_400),
    )
    .action(run);

const run = async (path: string, flags: CheckFlags): Promise<void> => {
  const startedAt = performance.now();
  const progress = process.stderr.isTTY && !flags.json ? progressLine(process.stderr) : SILENT;
  const cancelling = new AbortController();
  const release = onInterrupt(() => cancelling.abort());
  const elapsedMs = (): number => performance.now() - startedAt;
  let isVerdictShown = false;
  try {
    const judgement = await judgeHistoryFile(path, {
      ...(flags.threads === undefined ? {} : { threads: flags.threads }),
      ...(flags.seconds === undefined ? {} : { searchMs: flags.seconds * 1000 }),
      initial: flags.initial,
      signal: cancelling.signal,
      onProgress: ({ decided, keys, operations }) =>
        progress.update(
          keys === 0 ? null : decided / keys,
          `${operations} operations, ${decided}/${keys} keys`,
        ),
      onViolation: (counted, isAllRead) => {
        if (flags.json) return;
        progress.end();
        const soFar = isAllRead ? '' : 'so far ';
        print(`${path}: NOT linearizable (${soFar}${countsText(counted, elapsedMs())})`);
        isVerdictShown = true;
      },
    });
    progress.end();
    holdVerdict();
    show(path, judgement, elapsedMs(), isVerdictShown, flags);
  } catch (error) {
    progress.end();
    const isInterrupted = cancelling.signal.aborted && error === cancelling.signal.reason;
    unusable(path, isInterrupted ? new ModelError(INTERRUPTED) : error, flags);
    // An exit would wait for the thread that still reads a named pipe.
    if (isInterrupted) endBySignal('SIGINT');
  } finally {
    release();
  }
};

const show = (
  path: string,
  { check: result, guarantees, isCutOff }: Judgement,
  elapsedMs: number,
  isVerdictShown: boolean,
  flags: CheckFlags,
): void => {
  if (result.operations === 0 && brokenIn(guarantees).length === 0 && result.verdict === 'linearizable') {
    unusable(path, new HistoryError(1, 'the file contains no operations'), flags);
    return;
  }
  if (isCutOff === true) {
    unusable(path, new ModelError(CUT_OFF), flags);
    return;
  }
  const judged = guarantees.length > 0 && { guarantees };
  if (flags.json) printJson({ history: path, ...result, ...judged, elapsedMs: Math.round(elapsedMs) });
  else if (isVerdictShown) print(`\n${proofText(result)}`);
  else print(verdictText(path, result, elapsedMs));
  if (!flags.json && guarantees.length > 0) print(judgementText(guarantees));
  if (
    flags.initial === undefined &&
    result.violations.some(({ operations }) => findsUnwrittenZero(operations))
  )
    printError(STARTS_AT_ZERO);
  if (result.verdict === 'not-linearizable') process.exitCode = EXIT_FAILED;
  if (result.verdict === 'undecided') process.exitCode = EXIT_USAGE;
  if (brokenIn(guarantees).length > 0) process.exitCode = EXIT_FAILED;
};

const judgementText = (guarantees: Judgement['guarantees']): string => {
  const broken = brokenIn(guarantees);
  const proofs = namedProofs(guarantees).map(({ explanation }) => `\n${explanation}`);
  const failure = broken.length === 0 ? [] : [`FAIL: broken: ${broken.join(', ')}`];
  return [...proofs, '', guaranteesText(guarantees), ...failure].join('\n');
};

const countsText = (
  { operations, keys }: Pick<CheckResult, 'operations' | 'keys'>,
  elapsedMs: number,
): string =>
  `${plainCount(operations, 'operation')}, ${plainCount(keys, 'key')}, ${(elapsedMs / 1000).toFixed(2)} s`;

const verdictText = (path: string, result: CheckResult, elapsedMs: number): string => {
  const counts = countsText(result, elapsedMs);
  switch (result.verdict) {
    case 'linearizable':
      return `${path}: linearizable (${counts})`;
    case 'undecided': {
      const keys = result.undecidedKeys.slice(0, MAX_UNDECIDED).map(key => excerpt(key));
      const more = result.undecidedKeys.length - keys.length;
      const rest = more > 0 ? ` and ${more} more` : '';
      const hint = 'all others are linearizable; --seconds N allows more time';
      return `${path}: undecided (${counts}): no result for ${keys.join(', ')}${rest}; ${hint}`;
    }
    case 'not-linearizable':
      return `${path}: ${result.violations.every(isConversation) ? 'a WRONG reply' : 'NOT linearizable'} (${counts})\n\n${proofText(result)}`;
  }
};

const proofText = ({ violations }: CheckResult): string => {
  const shown = violations.slice(0, MAX_SHOWN).map(violationText);
  const more = violations.length - shown.length;
  const rest = more > 0 ? [`and ${more} more keys`] : [];
  return [...shown, ...rest].join('\n\n');
};

/** Reports an unusable history: a damaged line, an unknown operation, or a file that cannot be read. */
const unusable = (path: string, error: unknown, flags: CheckFlags): void => {
  const known = error instanceof HistoryError || error instanceof ModelError || error instanceof TextError;
  if (!known) {
    crashed(path, error, flags);
    return;
  }
  const line = error instanceof HistoryError || error instanceof TextError ? error.line || null : null;
  const message = error instanceof TextError ? error.problem : error.message;
  if (flags.json) printJson({ history: path, verdict: 'unusable', line, message });
  printError(`raftkv: ${error instanceof TextError ? error.message : `${nameOfFile(path)}: ${message}`}`);
  process.exitCode = EXIT_USAGE;
};

/** Reports a failure of the checker itself. Such a failure says nothing about the history, so it must not exit with 1. */
const crashed = (path: string, error: unknown, flags: CheckFlags): void => {
  noteBug(error, 'escaped');
  const isOutOfMemory = (error as NodeJS.ErrnoException | null)?.code === 'ERR_WORKER_OUT_OF_MEMORY';
  const message = `the checker failed: ${isOutOfMemory ? OUT_OF_MEMORY : (systemErrorText(error) ?? messageOf(error))}`;
  if (flags.verbose && error instanceof Error) printError(error.stack ?? '');
  if (flags.json) printJson({ history: path, verdict: 'unusable', line: null, message });
  printError(`raftkv: ${nameOfFile(path)}: ${message}`);
  process.exitCode = EXIT_USAGE;
};
