/**
 * `raftkv-tui`: shows the cluster in a terminal. Ink is loaded only if a screen is drawn, so that all other modes
 * start faster.
 *
 * @module
 */

import { basename } from 'node:path';
import { clientAccess } from '../src/base/config/client-access.ts';
import { programVersion } from '../src/base/config/program-version.ts';
import { printable } from '../src/base/display/text.ts';
import { endWithin } from '../src/base/system/end-within.ts';
import { exitCodeOf, untilStopSignal } from '../src/base/system/interrupts.ts';
import { bugCount, reportIfBug } from '../src/base/text/bug-log.ts';
import { messageOf } from '../src/base/text/errors.ts';
import { guardOutput } from '../src/base/text/output.ts';
import { textFor } from '../src/base/text/printable.ts';
import type { ClusterHandle } from '../src/cluster/control/handle.ts';
import { versionText } from '../src/store/version-text.ts';
import { ReplayPlayer } from './activities/replay/recorded-cluster.ts';
import type { HeadlessTour } from './headless/headless-tour.ts';
import { type ScriptWithTests, scriptOf, tourOf } from './prompt/command-lines.ts';
import { HistoryFile, historyPath } from './prompt/history-file.ts';
import { type Arguments, isProven, parseArguments } from './start/arguments.ts';
import { type ClusterPlan, planCluster, type SessionSource } from './start/open-cluster.ts';
import { guessBackground } from './state/look.ts';
import type { SessionFacts } from './state/state.ts';
import { CastFile } from './terminal/cast-file.ts';
import { createTheme, detectColorLevel, needsAscii, themesFor } from './theme/theme.ts';

function complain(reason: string): void {
  process.stderr.write(textFor(process.stderr, `raftkv-tui: ${reason}\n`));
}

/** Time limit for the end of the program after a cancelled start. */
const START_STOP_LIMIT_MS = 2_000;

/** Resolves with the exit code if the cluster ends by itself. */
function untilFailure({ ended }: ClusterHandle): Promise<number> {
  return new Promise(resolve => {
    void ended?.then(error => {
      if (error === null) return;
      complain(`the cluster ended: ${error.message}`);
      resolve(1);
    });
  });
}

interface Run {
  readonly args: Arguments;
  readonly plan: ClusterPlan;
  readonly facts: SessionFacts;
  readonly script: ScriptWithTests | null;
  /** Tour to play without a terminal. */
  readonly tour: HeadlessTour | null;
}

/** Opens the source. Without a terminal, a recording is shown as a cluster in its last state. */
async function openSource(source: SessionSource, signal: AbortSignal): Promise<ClusterHandle> {
  if (source.kind === 'cluster') return source.open(signal);
  const replay = source.open();
  replay.moveTo(replay.endMs);
  return new ReplayPlayer(replay, () => {}).handle();
}

async function runWithoutTerminal({ args, plan, facts, script, tour }: Run): Promise<number> {
  const { runHeadless } = await import('./headless/headless.ts');
  const { CHAOS_LANGUAGE } = await import('./prompt/chaos-language.ts');
  const start = new AbortController();
  let isOpen = false;
  const signalled = untilStopSignal().then(signal => {
    start.abort();
    if (!isOpen && args.spawn === null && args.node === null) endWithin(START_STOP_LIMIT_MS, signal);
    return exitCodeOf(signal);
  });
  let handle: ClusterHandle;
  try {
    handle = await openSource(plan.source, start.signal);
    isOpen = true;
  } catch (error) {
    if (start.signal.aborted) return signalled;
    if (!reportIfBug(error, 'escaped')) complain(messageOf(error));
    return 1;
  }
  const ended = Promise.race([signalled, untilFailure(handle)]);
  try {
    const theme = createTheme('mono', 0, args.ascii || needsAscii(process.env));
    const print = (text: string): void => void process.stdout.write(textFor(process.stdout, `${text}\n`));
    if (tour !== null) {
      const { playTour } = await import('./headless/headless-tour.ts');
      return await playTour({ handle, args, scene: tour.scene, json: args.json, print, ended });
    }
    return await runHeadless({ args, handle, facts, theme, script, print, ended, language: CHAOS_LANGUAGE });
  } finally {
    await handle.stop();
  }
}

async function runInTerminal({ args, plan, facts, script }: Run): Promise<number> {
  const { UiSession } = await import('./session/session.ts');
  const { CHAOS_LANGUAGE } = await import('./prompt/chaos-language.ts');
  const { loadSettings, settingsPath } = await import('./prompt/settings-file.ts');
  const settingsFile = settingsPath(process.env);
  const { settings, mistakes } = loadSettings(settingsFile);
  const level = args.color ? detectColorLevel(process.env) : 0;
  const { columns = 80, rows = 24 } = process.stdout;
  const session = new UiSession({
    cast: args.cast === null ? null : new CastFile(args.cast, { columns, rows }),
    source: plan.source,
    note: plan.note === undefined ? null : printable(plan.note),
    facts,
    themes: themesFor(level, args.ascii || needsAscii(process.env)),
    look: { choice: args.theme ?? settings.theme ?? 'auto', background: guessBackground(process.env) },
    settings,
    mistakes,
    settingsFile,
    language: CHAOS_LANGUAGE,
    access: clientAccess(null, process.env),
    scriptName: args.script === null ? 'script' : basename(args.script),
    history: new HistoryFile(historyPath(process.env)),
    script,
    traceFile: args.trace,
    isProven: isProven(args),
  });
  return session.run();
}

function isInteractive(args: Arguments): boolean {
  if (args.plain || args.headless || args.json || args.once || args.exec !== null) return false;
  return process.stdin.isTTY === true && process.stdout.isTTY === true && process.env.TERM !== 'dumb';
}

async function run(args: Arguments): Promise<number> {
  let prepared: Run;
  try {
    const tour = tourOf(args.exec);
    const context = { anyMessage: args.node !== null };
    const script = scriptOf(args.script, tour === null ? args.exec : null, context);
    const plan = planCluster(args, script);
    if (plan.note !== undefined) complain(plan.note);
    prepared = {
      args,
      plan,
      script,
      tour,
      facts: {
        store: printable(plan.store),
        nodes: plan.nodes,
        version: programVersion(),
        isAttached: args.connect !== null,
        isReadOnly: args.readonly,
        hasGateway: args.gateway,
        ...(args.trace === null || args.data !== null ? {} : { isTraced: true }),
      },
    };
  } catch (error) {
    if (reportIfBug(error, 'escaped')) return 1;
    complain(messageOf(error));
    return 2;
  }
  // A recording has no time of day. In UTC, its own clock starts with 00:00.
  if (args.replay !== null) process.env.TZ = 'UTC';
  if (isInteractive(args)) return runInTerminal(prepared);
  const code = await runWithoutTerminal(prepared);
  return code === 0 && bugCount() > 0 ? 1 : code;
}

async function main(): Promise<number> {
  guardOutput('raftkv-tui');
  const parsed = parseArguments(process.argv.slice(2));
  switch (parsed.kind) {
    case 'help':
      process.stdout.write(parsed.text);
      return 0;
    case 'version':
      process.stdout.write(`${versionText()}\n`);
      return 0;
    case 'error':
      process.stderr.write(
        textFor(
          process.stderr,
          `Invalid operation: ${parsed.reason}\nusage: raftkv-tui [CONFIG] [options]; see --help\n`,
        ),
      );
      return 2;
    case 'run':
      return run(parsed.args);
  }
}

process.exitCode = await main();
