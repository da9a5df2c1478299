/**
 * `raftkv run`: runs scripts of the command language, each on its own cluster.
 *
 * @module
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { Command, Option } from 'commander';
import { startTimeoutOption } from '../../../tools/challenge/commands/own-node-flags.ts';
import { EXIT_FAILED, EXIT_INTERRUPTED, InvalidOperation } from '../../base/console/cli-error.ts';
import { holdVerdict, print, printJson, printResult, releaseVerdict } from '../../base/console/terminal.ts';
import { onInterrupt } from '../../base/system/interrupts.ts';
import { plainCount } from '../../base/text/count.ts';
import { messageOf } from '../../base/text/errors.ts';
import { outputFile, outputFileOf, reportFolder } from '../../base/text/output-file.ts';
import { freeScriptPath, writeScriptFile } from '../../base/text/output-script.ts';
import { languageSummary } from '../../cluster/chaos/language/summary.ts';
import { indented, replyText, stepText } from '../../cluster/chaos/script/outcome-text.ts';
import type { ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import { THREADS } from '../../cluster/common/threads/threads.ts';
import { writePage } from '../../explain/write-page.ts';
import { wholeNumber } from '../../flags/arguments.ts';
import { traceFileOf } from '../../flags/trace-output.ts';
import type { JunitCase } from '../../harness/report/junit.ts';
import type { ScriptResult } from '../../harness/report/script-page.ts';
import { type InputFlags, readInputs } from '../run/read-inputs.ts';
import { commandOf, defaultSeedOf, LAST_SEED, REAL_OPTIONS } from '../run/repeat-run.ts';
import { type FinishedRun, junitCaseOf, reportOf, runJson, verdictText } from '../run/run-output.ts';
import { runOnNewCluster } from '../run/script-run.ts';
import { searchSeeds, searchText } from '../run/seed-search.ts';
import { type ShrunkScript, shrinkScript } from '../run/shrink-script.ts';
import { removeReport, writeReports, writeRunJunit } from '../run/write-reports.ts';

interface RunFlags extends InputFlags {
  readonly seed?: number;
  readonly seeds?: number;
  readonly json?: true;
  readonly quiet?: true;
  readonly startTimeout?: number;
  readonly trace?: string;
  readonly report?: string;
  readonly html?: string;
  readonly simulated?: true;
  readonly threads?: (typeof THREADS)[number];
  readonly shrink?: string | true;
}

/** What all scripts of one command share. */
interface Batch {
  /** Receives the data for the reports, if reports are written. */
  readonly results: ScriptResult[];
  readonly cases: JunitCase[];
  readonly interrupt: AbortController;
}

export const runCommand = (): Command =>
  new Command('run')
    .description(
      'Run chaos scripts, each against a new cluster in memory. Exit with 0 only if every script succeeds.',
    )
    .argument('<script...>', 'script files, or folders of *.chaos files')
    .option(
      '--seed <number>',
      'seed of all random choices, instead of the one in the script',
      wholeNumber(0, LAST_SEED),
    )
    .option(
      '--seeds <count>',
      'with --simulated: try this many seeds on all cores, and show the lowest that fails',
      wholeNumber(1, 1_000_000),
    )
    .option('--node <program>', 'program to run as every node; it must speak Maelstrom’s node protocol')
    .addOption(startTimeoutOption())
    .option(
      '--nodes <count>',
      'number of nodes for scripts that do not set it (default: from --config or --matrix, else 5)',
      wholeNumber(1, 255),
    )
    .option(
      '--config <file>',
      'config file with the number of nodes, timings and limits; the system chooses free ports',
    )
    .option('--matrix <file>', 'loss rates of the links at the first line')
    .option(
      '--set <key=value>',
      'override a key of the config, or pre_vote, check_quorum or concede; repeatable',
      (text: string, earlier: readonly string[] = []) => [...earlier, text],
    )
    .option(
      '--report <directory>',
      'write report.html, summary.json and junit.xml to this directory; with several scripts, one folder per script',
      reportFolder,
    )
    .option('--html <file>', 'write an HTML page that replays the run', outputFileOf('page'))
    .option(
      '--trace <file>',
      'append all events of the nodes to this file, as JSON lines; - is standard output',
      traceFileOf,
    )
    .option(
      '--simulated',
      'simulate in virtual time: waiting takes no time, and a seed always gives the same run',
    )
    .option(
      '--shrink [file]',
      'with --simulated: write the script without the faults that its failure does not need (default: NAME.shrunk.chaos)',
      outputFileOf('failure'),
    )
    .addOption(
      new Option(
        '--threads <how>',
        'many (default): one thread per node; one: a single thread, which starts faster',
      ).choices(THREADS),
    )
    .option('--json', 'print JSON, one object per script')
    .option('--quiet', 'print only the verdicts')
    .addHelpText('after', () => `\n${languageSummary()}`)
    .action(runWithJunit);

/** A run that ends without a verdict must not leave the passing files of an earlier one. */
async function runWithJunit(paths: readonly string[], flags: RunFlags): Promise<void> {
  const fail = (failure: string): void => {
    const ofRun = { name: paths.join(' '), elapsedMs: 0, failure, details: failure };
    if (flags.report !== undefined) writeRunJunit(flags.report, [ofRun]);
  };
  if (flags.report !== undefined) removeReport(flags.report);
  fail('the run has not ended');
  await run(paths, flags).catch(error => {
    fail(messageOf(error));
    throw error;
  });
}

const run = async (paths: readonly string[], flags: RunFlags): Promise<void> => {
  const files = readInputs(paths, flags);
  if (flags.html !== undefined && (files.length > 1 || flags.trace !== undefined)) {
    throw new InvalidOperation(
      '--html works with one script, and not with --trace. For a trace, use `raftkv replay TRACE --html FILE`',
    );
  }
  checkSimulated(flags, files);
  const results: ScriptResult[] = [];
  const cases: JunitCase[] = [];
  const interrupt = new AbortController();
  let passed = 0;
  for (const file of files) {
    await releaseVerdict();
    if (await runWithPage(file, flags, { results, cases, interrupt })) passed++;
    if (interrupt.signal.aborted) break;
  }
  if (files.length > 1 && !flags.json) {
    print(`${passed} of ${files.length} scripts passed`);
  }
  if (flags.report !== undefined) {
    const page = writeReports(flags.report, results);
    const junit = basename(writeRunJunit(flags.report, cases));
    const remark = junit === 'junit.xml' ? '' : ` (with ${junit}, because junit.xml is that of raftkv try)`;
    if (!flags.json) print(`report: ${page}${remark}`);
  }
  if (interrupt.signal.aborted) process.exitCode = EXIT_INTERRUPTED;
  else if (passed < files.length) process.exitCode = EXIT_FAILED;
};

/** @throws InvalidOperation, or TextError for the file of `--shrink` */
function checkSimulated(flags: RunFlags, files: readonly ScriptFile[]): void {
  const [, real] = REAL_OPTIONS.find(([name]) => flags[name] !== undefined) ?? [];
  if (flags.simulated && real !== undefined)
    throw new InvalidOperation(`--simulated and ${real} cannot be used together`);
  if (flags.seeds !== undefined && !flags.simulated)
    throw new InvalidOperation('--seeds needs --simulated, because only virtual time repeats a run exactly');
  if (files.some(({ script }) => (flags.seed ?? script.seed ?? 1) + (flags.seeds ?? 1) - 1 > LAST_SEED))
    throw new InvalidOperation(`--seeds would pass the last seed, ${LAST_SEED}: begin with a lower --seed`);
  if (flags.shrink === undefined) return;
  if (!flags.simulated)
    throw new InvalidOperation('--shrink needs --simulated, because only virtual time repeats a run exactly');
  const targets = new Set(files.map(file => outputFile(shrunkPathOf(file, flags), 'failure')));
  if (targets.size < files.length)
    throw new InvalidOperation('--shrink would write several scripts to one file: run them one at a time');
}

const shrunkPathOf = ({ path }: ScriptFile, { shrink }: RunFlags): string =>
  typeof shrink === 'string'
    ? shrink
    : freeScriptPath(`${path === '-' ? 'script' : basename(path, '.chaos')}.shrunk.chaos`);

/** Runs the script and creates the page from a temporary trace. */
const runWithPage = async (file: ScriptFile, flags: RunFlags, batch: Batch): Promise<boolean> => {
  const { html } = flags;
  if (html === undefined) return runFile(file, flags, batch);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-run-'));
  const trace = join(folder.path, 'trace.jsonl');
  const ok = await runFile(file, { ...flags, trace }, batch);
  await writePage({ trace, html, source: file.path, isQuiet: flags.json === true });
  return ok;
};

const runFile = async (
  file: ScriptFile,
  flags: RunFlags,
  { results, cases, interrupt }: Batch,
): Promise<boolean> => {
  const simulated = flags.simulated === true;
  const firstSeed = flags.seed ?? defaultSeedOf(file, simulated);
  const seeds = flags.seeds === undefined ? undefined : await searchSeeds(file, firstSeed, flags.seeds);
  const seed = seeds?.worst ?? firstSeed;
  const startedAt = new Date();
  const keptWithoutReport = flags.json || flags.shrink !== undefined ? 'steps' : undefined;
  // Virtual time gives a signal handler no turn, so Ctrl-C must end the program itself.
  const stopListening = simulated ? undefined : onInterrupt(() => interrupt.abort());
  const ran = await runOnNewCluster(file, {
    ...flags,
    seed,
    signal: interrupt.signal,
    keeps: flags.report === undefined ? keptWithoutReport : 'report',
    onStep: step => {
      if (!flags.json && !flags.quiet) printResult(stepText(step));
    },
    onReply: reply => {
      if (!flags.json && !flags.quiet) printResult(replyText(reply));
    },
  }).finally(stopListening);
  const finished = { ...ran, file, seed, simulated, startedAt, command: commandOf(file.path, seed, flags) };
  const report = reportOf(finished);
  if (report !== null) results.push(report);
  cases.push(junitCaseOf(finished));
  // Shrinking takes minutes, and follows only a FAIL.
  if (flags.shrink === undefined || finished.outcome.ok) holdVerdict();
  if (!flags.json) printResult(verdictText(finished));
  if (!flags.json && seeds !== undefined) print(searchText(seeds));
  const shrunk = flags.shrink === undefined ? undefined : await shrink(finished, flags);
  if (flags.json) printJson({ ...runJson(finished), seeds, shrunk });
  return finished.outcome.ok && (seeds === undefined || seeds.first + seeds.passed > seeds.last);
};

/** Writes the smallest script for a failure. Returns null if there is none. */
async function shrink(
  failed: FinishedRun,
  flags: RunFlags,
): Promise<(ShrunkScript & { readonly path: string }) | null> {
  const { file, seed, outcome } = failed;
  const say = flags.json ? () => {} : print;
  if (outcome.verdict !== 'FAIL' || outcome.failure === null) {
    say('nothing to shrink: --shrink needs a line with the verdict FAIL');
    return null;
  }
  say('shrinking, for at most two minutes');
  const shrunk = await shrinkScript(file, seed, failed);
  if (shrunk === null) {
    say('found no smaller script: the failure depends on the exact times of this one');
    return null;
  }
  const path = shrunkPathOf(file, flags);
  const lines = [`# ${commandOf(path, seed, flags)}`, ...shrunk.lines];
  writeScriptFile(path, `${lines.join('\n')}\n`, 'umask');
  say(
    `wrote ${path} after ${plainCount(shrunk.runs, 'run')}${shrunk.isMinimal ? '' : '; a smaller script may exist'}`,
  );
  if (!shrunk.holdsWhenCalm)
    say('the last line does not hold without faults either, so every fault that might be its cause stays');
  if (!flags.quiet) say(indented(lines).join('\n'));
  return { path, ...shrunk };
}
