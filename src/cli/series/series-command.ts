/**
 * `test` and `concurrent-test` with `--vary`, `--repeat` or `--simulated`: runs a series, shows its progress, and prints and writes its results.
 *
 * @module
 */

import { basename, join } from 'node:path';
import { EXIT_FAILED, EXIT_INTERRUPTED } from '../../base/console/cli-error.ts';
import { type ProgressLine, progressLine, SILENT, timeLeftText } from '../../base/console/progress-line.ts';
import { holdVerdict, print, printJson } from '../../base/console/terminal.ts';
import { BugWatch } from '../../base/text/bug-log.ts';
import { count, grouped } from '../../base/text/count.ts';
import { writeOutputFile, writeSummary } from '../../base/text/output-file.ts';
import { OutputFolder } from '../../base/text/output-folder.ts';
import type { ExperimentName } from '../../harness/experiments.ts';
import { runMetadataOf } from '../../harness/report/collect-metadata.ts';
import { type CellSettings, cellName } from '../../harness/series/cells.ts';
import type { Parameter } from '../../harness/series/parameters.ts';
import {
  explanationLines,
  variedLabels,
  variedParameters,
  verdictSentence,
} from '../../harness/series/presentation.ts';
import {
  runSeries,
  type SeriesDescription,
  type SeriesPlan,
  type SeriesResult,
  type SeriesRunner,
  seriesVerdict,
} from '../../harness/series/series.ts';
import {
  SERIES_FILES,
  seriesCsvFiles,
  seriesJson,
  seriesPage,
  seriesPlots,
} from '../../harness/series/series-report.ts';
import { seriesText } from '../../harness/series/series-text.ts';
import { SERIES, type TestKind } from '../../harness/test-kinds.ts';
import { MODEL_SENTENCES } from '../../sim/cluster/series-model.ts';
import { makeDirectory } from '../../store/storage/disk/make-directory.ts';
import { commandWithSeed, newSeed, type TestFlags, timingText } from '../test-flags.ts';
import { printNotes, unusedFileNotes } from '../unused-files.ts';
import { type RealRunner, realRunner, simulatedRunner } from './cell-runners.ts';
import { seriesNotes } from './series-notes.ts';
import { checkEtcd, seriesPlanOf } from './series-plan.ts';
import type { SeriesScript } from './series-script.ts';
import { warmUpText } from './warm-up.ts';

const PROGRESS_INTERVAL_MS = 250;
/** Estimated time of a real run besides its load and warm-up: start, final reads and check. */
const OVERHEAD_MS = 2_000;
const DEFAULT_COLUMNS = 100;

export async function runSeriesCommand(
  experiment: ExperimentName | SeriesScript,
  flags: TestFlags,
  kind: TestKind,
  signal: AbortSignal,
): Promise<void> {
  const plan = seriesPlanOf(experiment, flags, kind, flags.seed ?? newSeed());
  const etcdVersion = await checkEtcd(plan);
  const { report = null, data = null, simulated = false } = flags;
  if (report !== null) prepareReport(report);
  const notes = seriesNotes(plan, flags);
  const varied = plan.parameters.map(({ name }) => name);
  // A script brings its own settings, so nobody expects it to use the files of the folder.
  printNotes(
    [...(typeof experiment === 'string' ? await unusedFileNotes(flags, varied) : []), ...notes],
    flags,
  );
  const name = typeof experiment === 'string' ? experiment : basename(experiment.path);
  const runs = plan.cells.length * plan.repeats;
  const folders = { report, data };
  const watch = new BugWatch();
  const real = simulated ? null : realRunner(plan.load, folders, flags.threads);
  const runner = real ?? simulatedRunner(plan.load, folders, runs);
  const warmUp = real === null ? {} : await warmUpOf(real, plan, flags, signal);
  const description: SeriesDescription = {
    title: `${kind.command} ${name}: ${count(plan.cells.length, 'cell')}, ${count(plan.repeats, 'run')} each`,
    command: commandWithSeed(flags, plan.seed),
    model: simulated ? MODEL_SENTENCES : null,
    notes,
    circumstances: runMetadataOf(new Date(), { ...sharedSettings(plan, flags, etcdVersion), ...warmUp }),
  };
  const progress = flags.json ? SILENT : progressLine(process.stderr);
  const firstRunMs = simulated ? null : plan.load.durationMs + plan.load.warmUpMs + OVERHEAD_MS;
  const watched = new WatchedRunner(runner, progress, plan, firstRunMs);
  const timer = setInterval(() => watched.show(), PROGRESS_INTERVAL_MS);
  const result = await runSeries(plan, watched, signal);
  clearInterval(timer);
  progress.end();
  await runner.close();
  holdVerdict();
  show(description, { ...result, bug: watch.bugs?.first }, flags);
}

/** Warms up the threads. Returns the setting that tells whether the figures are warm. */
async function warmUpOf(
  runner: RealRunner,
  { cells }: SeriesPlan,
  { warmUp: seconds = SERIES.warmUpSeconds, json }: TestFlags,
  signal: AbortSignal,
): Promise<Record<string, string>> {
  if (cells.every(({ settings }) => settings.engine === 'etcd')) return {};
  const progress = json || seconds === 0 ? SILENT : progressLine(process.stderr);
  const timer = setInterval(
    () => progress.update(null, `warming up, for at most ${seconds} s`),
    PROGRESS_INTERVAL_MS,
  );
  const plan = { cells: cells.map(({ settings }) => settings), limitMs: 1000 * seconds };
  const warmed = await runner.warmUp(plan, signal);
  clearInterval(timer);
  progress.end();
  return { 'warm-up': warmUpText(warmed) };
}

/** @throws TextError if the folder has a file of the user under the name of a result */
function prepareReport(folder: string): void {
  makeDirectory(folder);
  for (const name of SERIES_FILES) new OutputFolder(folder).check(name);
}

/** Passes the runs to another runner, and shows the progress with the time left. */
class WatchedRunner implements SeriesRunner {
  readonly parallel: number;
  readonly #runner: SeriesRunner;
  readonly #progress: ProgressLine;
  readonly #runs: number;
  readonly #varied: readonly Parameter[];
  readonly #startMs = performance.now();
  #lastEndMs = this.#startMs;
  /** Mean time between the ends of two runs. Null if it cannot be estimated yet. */
  #runMs: number | null;
  #finished = 0;
  #text = '';

  constructor(runner: SeriesRunner, progress: ProgressLine, plan: SeriesPlan, firstRunMs: number | null) {
    this.parallel = runner.parallel;
    this.#runner = runner;
    this.#progress = progress;
    this.#runs = plan.cells.length * plan.repeats;
    this.#varied = variedParameters(plan.parameters);
    this.#runMs = firstRunMs;
  }

  readonly run: SeriesRunner['run'] = async (turn, signal) => {
    this.#text = cellName(variedLabels(turn.cell, this.#varied));
    const result = await this.#runner.run(turn, signal);
    this.#finished += 1;
    this.#lastEndMs = performance.now();
    this.#runMs = (this.#lastEndMs - this.#startMs) / this.#finished;
    return result;
  };

  show(): void {
    const nowMs = performance.now();
    const ofCurrentRun = this.#runMs === null ? 0 : Math.min(0.95, (nowMs - this.#lastEndMs) / this.#runMs);
    const share = (this.#finished + ofCurrentRun) / this.#runs;
    const run = `run ${Math.min(this.#finished + 1, this.#runs)} of ${this.#runs} ${this.#text}`.trim();
    // On a terminal, the progress line adds the time itself.
    const timeLeft = process.stderr.isTTY ? '' : timeLeftText(share, nowMs - this.#startMs);
    this.#progress.update(share, timeLeft === '' ? run : `${run}, ${timeLeft}`);
  }
}

function loadText({ load, cells }: SeriesPlan, { script, rate }: CellSettings): string {
  const workloads = (script?.workloads ?? load.workloads).join(', ');
  const isRateShared = cells.every(({ settings }) => settings.rate === rate);
  const pace = rate === null || !isRateShared ? '' : `, ${count(rate, 'call')} a second at random times`;
  const seconds = `${load.durationMs / 1000} s`;
  if (script !== null)
    return `${workloads}${pace}, until the script ends${load.durationMs > 0 ? `, at least ${seconds}` : ''}`;
  const limit = load.maxCalls === null ? '' : ` or ${grouped(load.maxCalls)} calls`;
  return `${seconds}${limit} of ${workloads}${pace}`;
}

/** Returns the settings that all cells have in common. The JSON summary has all settings of each cell. */
function sharedSettings(
  plan: SeriesPlan,
  flags: TestFlags,
  etcdVersion: string | null,
): Record<string, string> {
  const settings: Record<string, string> = {};
  const addIfShared = (name: string, textOf: (cell: CellSettings) => string): void => {
    const [text, ...others] = new Set(plan.cells.map(cell => textOf(cell.settings)));
    if (text !== undefined && others.length === 0) settings[name] = text;
  };
  for (const { name, values } of plan.parameters) {
    const labels = new Set(plan.cells.map(cell => cell.labels[name]));
    if (values.length === 1 && name !== 'timeout') settings[name] = [...labels].join(' or ');
  }
  addIfShared('nodes', ({ nodes }) => String(nodes));
  addIfShared('clients', ({ clients }) => String(clients));
  addIfShared('reads in the load', ({ readShare }) => `${Math.round(100 * readShare)} %`);
  addIfShared('timers', ({ config }) => timingText(config));
  if (flags.clusterConfig !== undefined) settings.config = flags.clusterConfig;
  if (flags.matrix !== undefined) settings.matrix = flags.matrix;
  if (flags.simulated !== true) settings.data = flags.data === undefined ? 'not synced to a disk' : 'on disk';
  if (flags.threads === 'one') settings.threads = 'one for all nodes';
  if (etcdVersion !== null) settings.etcd = `${etcdVersion}, behind the gateway and the proxy of raftkv`;
  addIfShared('each run', cell => loadText(plan, cell));
  addIfShared(
    'timeout of a call',
    ({ callTimeoutMs }) => `${grouped(callTimeoutMs ?? plan.load.timeoutMs)} ms`,
  );
  settings.seed = String(plan.seed);
  return settings;
}

function writeReport(folder: string, description: SeriesDescription, result: SeriesResult): void {
  const output = new OutputFolder(folder);
  // Plots of an earlier series must not stay beside the new results.
  for (const name of SERIES_FILES) output.remove(name);
  writeSummary(folder, seriesJson(description, result), 'umask');
  for (const [name, text] of [...seriesCsvFiles(result), ...seriesPlots(description, result)])
    output.write(name, text, 'umask');
  writeOutputFile(join(folder, 'report.html'), seriesPage(description, result), 'umask');
}

function show(description: SeriesDescription, result: SeriesResult, flags: TestFlags): void {
  const verdict = seriesVerdict(result);
  // A series that ends before its first result leaves an earlier report as it is.
  const report = result.cells.length === 0 ? undefined : flags.report;
  if (flags.json) printJson(seriesJson(description, result));
  else print(`${seriesText(description, result, process.stdout.columns || DEFAULT_COLUMNS)}\n\n`);
  if (report !== undefined) writeReport(report, description, result);
  if (flags.json !== true) {
    const explanation = explanationLines(result);
    for (const line of explanation) print(line);
    if (report !== undefined) print(`Report: ${join(report, 'report.html')}`);
    print(`${verdict}: ${verdictSentence(result)}`);
    if (verdict === 'FAIL' || explanation.length > 0) print(`again with: ${description.command}`);
  }
  if (verdict === 'PASS') return;
  const isOnlyInterrupted = verdict === 'INCOMPLETE' && result.end.kind === 'interrupted';
  process.exitCode = isOnlyInterrupted ? EXIT_INTERRUPTED : EXIT_FAILED;
}
