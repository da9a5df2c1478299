/**
 * Runs the program without a terminal: prints plain lines, JSON, or one screen as text, without escape codes.
 *
 * @module
 */

import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { clockTime, latency } from '../../src/base/display/format.ts';
import { textFor } from '../../src/base/text/printable.ts';
import { needsRunningTime, withoutTry } from '../../src/cluster/chaos/language/command-table.ts';
import { print as printAction } from '../../src/cluster/chaos/language/print.ts';
import { lateReplyTo, replyHeading } from '../../src/cluster/chaos/open-calls.ts';
import { SESSION_REQUEST } from '../../src/cluster/chaos/owner-requests.ts';
import { noteText } from '../../src/cluster/chaos/script/outcome-text.ts';
import { runOnCluster } from '../../src/cluster/chaos/script/run-on-cluster.ts';
import { type CommandStatement, commandsIn } from '../../src/cluster/chaos/script/script.ts';
import { unreachedLines } from '../../src/cluster/chaos/script/skipped-lines.ts';
import { isInterrupted } from '../../src/cluster/chaos/script/until-abort.ts';
import type { ClusterHandle, CommandResult } from '../../src/cluster/control/handle.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { isServing, leadersTerm, standsStill } from '../../src/explain/view/status-facts.ts';
import { loadApp } from '../app/load-app.ts';
import type { ScriptWithTests } from '../prompt/command-lines.ts';
import { parseLocal } from '../prompt/local-commands.ts';
import { executeWithFiles } from '../prompt/local-files.ts';
import { parseTest } from '../prompt/test-command.ts';
import { RunningCommands } from '../session/running-commands.ts';
import { Silence } from '../session/silence.ts';
import { update } from '../session/update.ts';
import type { Arguments } from '../start/arguments.ts';
import { addClusterEvents, NO_EVENTS, shownLine } from '../state/event-lines.ts';
import { actionOf } from '../state/jobs.ts';
import type { CommandLanguage } from '../state/prompt/command-language.ts';
import { withoutColon } from '../state/prompt/redis-lines.ts';
import { initialState, type SessionFacts } from '../state/state.ts';
import type { Theme } from '../theme/theme.ts';
import { playTour } from './headless-tour.ts';

/** Runs a test of the harness. */
type RunTest = (line: string) => Promise<CommandResult>;

interface PlainOptions {
  readonly args: Arguments;
  readonly runTest: RunTest;
  readonly handle: ClusterHandle;
  readonly print: (text: string) => void;
  /** Resolves with the exit code when a signal requests the end. */
  readonly ended: Promise<number>;
}

/** A node answers some commands by itself, also while time stands still. */
const STOPPED_TIME_MS = 1_000;

const WELCOME =
  'Type a command and press Enter. help lists all commands, tour explains Raft, quit ends the program.';

async function runLine(line: string, options: PlainOptions): Promise<'go-on' | 'quit'> {
  const { handle, print } = options;
  const local = parseLocal(line);
  if (local?.kind === 'invalid') print(local.text);
  if (local?.kind === 'local') {
    const { command } = local;
    if (command.kind === 'quit') return 'quit';
    if (command.kind === 'tour') await playTour({ ...options, scene: command.scene, json: false });
    else print(`${command.kind} needs the full screen`);
  }
  if (local !== null) return 'go-on';
  let heading = '';
  const answered = (parseTest(line) === null ? executeWithFiles(handle, 'tui') : options.runTest)(line).then(
    result => {
      print(`${heading}${result.kind === 'done' ? '' : 'failed: '}${result.text || 'ok'}`);
      void lateReplyTo(result, request => handle.execute(request, 'tui'))?.then(reply =>
        print(`${replyHeading(reply)}: ${reply.text}`),
      );
    },
  );
  if (!(await waitsForTime(line, answered, handle))) return 'go-on';
  heading = `${shownLine(line)}: `;
  print('waits, because time stands still: type `step event` or `resume all`');
  return 'go-on';
}

/** Waits until a command has its reply, or until it is clear that only a later line can let it end. */
async function waitsForTime(line: string, answered: Promise<void>, handle: ClusterHandle): Promise<boolean> {
  const action = actionOf(line);
  const ended = answered.then(() => true);
  if (action === null || !needsRunningTime(action)) return !(await ended);
  for (;;) {
    if (await Promise.race([ended, sleep(STOPPED_TIME_MS, false, { ref: false })])) return false;
    const isStopped = handle.status().then(standsStill, () => false);
    if (await Promise.race([ended.then(() => false), isStopped])) return true;
  }
}

/**
 * Runs the program for screen readers and simple terminals: prints events as lines and reads commands as lines. Nothing
 * is drawn, and printed lines never change.
 *
 * Reads and runs command lines until the end of the input. @returns the exit code
 */
async function readCommands(options: PlainOptions): Promise<number> {
  options.print(WELCOME);
  const input = createInterface({ input: process.stdin, terminal: false });
  void options.ended.then(() => input.close());
  for await (const line of input) {
    if (line.trim() === '') continue;
    if ((await runLine(withoutColon(line.trim()), options)) === 'quit') break;
  }
  input.close();
  return 0;
}

/** Timeout of `--once` and of commands when they wait for a leader. */
const LEADER_WAIT_MS = 10_000;
/** Maximum time between two status lines. A line is also printed whenever the leader or the state of a node changes. */
const STATUS_LINE_MS = 5_000;
const POLL_MS = 200;

export interface HeadlessOptions {
  readonly args: Arguments;
  readonly handle: ClusterHandle;
  readonly facts: SessionFacts;
  readonly theme: Theme;
  readonly language: CommandLanguage;
  readonly script: ScriptWithTests | null;
  readonly print: (text: string) => void;
  /** Resolves with the exit code when a signal requests the end. */
  readonly ended: Promise<number>;
}

/** Returns the first status with a working cluster, or the latest status after a timeout. */
async function servingStatus(handle: ClusterHandle, ended: Promise<number>): Promise<ClusterStatus> {
  const first = await handle.status();
  if (isServing(first)) return first;
  return new Promise(resolve => {
    let latest = first;
    const finish = (): void => {
      clearTimeout(timer);
      unsubscribe();
      resolve(latest);
    };
    const timer = setTimeout(finish, LEADER_WAIT_MS);
    const unsubscribe = handle.subscribe(status => {
      latest = status;
      if (isServing(status)) finish();
    }, POLL_MS);
    void ended.then(finish);
  });
}

function statusLine(status: ClusterStatus): string {
  const up = status.nodes.filter(node => node.state === 'up').length;
  const leader = status.leader === null ? 'no leader' : `leader n${status.leader}`;
  const load = `${Math.round(status.writesPerSecond + status.readsPerSecond)} op/s`;
  const p99 = `p99 ${latency(status.latencyMsP99)}`;
  const parts = [
    `term ${leadersTerm(status)}`,
    leader,
    `${up}/${status.nodes.length} up`,
    `commit ${status.commit}`,
  ];
  return [clockTime(status.atMs), ...parts, load, p99].join('  ');
}

/** Summarises the facts whose change is always printed. */
function essence(status: ClusterStatus): string {
  return `${status.leader} ${leadersTerm(status)} ${status.nodes.map(node => node.state).join(' ')}`;
}

/** Runs the script until its end or its first failure. Prints the replies to stdout. */
async function run(
  script: ScriptWithTests,
  { handle, args, facts, print, ended }: HeadlessOptions,
  runTest: RunTest,
): Promise<number> {
  const interruption = new AbortController();
  const { signal } = interruption;
  void ended.then(() => interruption.abort());
  const isLasting = facts.isAttached && args.script === null;
  let test: string | undefined;
  const commands = commandsIn(script.statements);
  const exports = commands.filter(({ action }) => withoutTry(action).kind === 'export');
  let needsRecord = exports.length > 0;
  let current: CommandStatement | undefined;
  const show = (line: string, result: CommandResult): void => {
    const text = `${result.kind === 'done' ? '' : 'failed: '}${result.text || 'OK'}`;
    print(args.json ? JSON.stringify({ line, ...result }) : `> ${line}\n${text}`);
  };
  const outcome = runOnCluster(
    handle,
    { path: '', script },
    {
      signal,
      seed: args.seed ?? undefined,
      ignoresConfig: facts.isAttached,
      isLasting,
      onBegin: line => {
        test = script.tests.get(line);
        if (exports.length > 0) current = commands.find(command => command.line === line);
      },
      execute: async (line, sender) => {
        if (needsRecord) await handle.execute(SESSION_REQUEST, sender);
        needsRecord = false;
        // An export repeats the lines as they were typed.
        const typed = current !== undefined && printAction(current.action) === line ? current.text : line;
        return test === undefined ? executeWithFiles(handle, sender)(typed) : runTest(test);
      },
      beforeEnd: async ({ failure }, sender) => {
        if (failure === null || isInterrupted(failure.result)) return;
        for (const { line, text } of exports)
          if (line > failure.line) show(text, await executeWithFiles(handle, sender)(text));
      },
      onReply: reply => {
        // Programs read one object for each line.
        if (!args.json) print(`< ${replyHeading(reply)}\n${reply.text}`);
      },
      onStep: ({ command, result }) => {
        if (!isInterrupted(result)) show(test ?? command, result);
      },
    },
  );
  const end = await Promise.race([outcome, ended]);
  if (typeof end === 'number') return end;
  // A later command may use the fault, or check the history.
  const notes = end.notes.filter(
    ({ kind }) =>
      kind !== 'unreached' && (!isLasting || (kind !== 'idle-fault' && kind !== 'unchecked-history')),
  );
  const unreached = unreachedLines(end.unreached.filter(line => !exports.some(one => one.line === line)));
  const note = (text: string): boolean => process.stderr.write(textFor(process.stderr, `note: ${text}\n`));
  for (const one of [...notes, ...unreached]) note(noteText(one));
  if (end.failure === null) return end.ok ? 0 : 1;
  if (end.failure.result.kind === 'failed' && test === undefined)
    note(`line ${end.failure.line} has failed. To go on after it, begin the line with \`try\``);
  return end.failure.result.kind === 'invalid' ? 2 : 1;
}

const SILENT = 'no connection to the cluster';

function watch({ handle, args, print, ended }: HeadlessOptions): Promise<number> {
  let printedMs = 0;
  let printed = '';
  let events = NO_EVENTS;
  const silence = new Silence(() => {
    if (printed !== SILENT && !args.json) print(`${clockTime(Date.now())}  ${SILENT}`);
    printed = SILENT;
  });
  const unsubscribe = handle.subscribe(
    status => {
      silence.heard();
      if (args.json) {
        print(JSON.stringify(status));
        return;
      }
      const before = events.nextId;
      events = addClusterEvents(events, status);
      for (const event of events.lines) {
        if (event.id < before) continue;
        const node = event.node === null ? '' : `n${event.node} `;
        print(`${clockTime(event.atMs)}  ${node}${event.kind}: ${event.text}`);
      }
      if (essence(status) === printed && status.atMs - printedMs < STATUS_LINE_MS) return;
      printed = essence(status);
      printedMs = status.atMs;
      print(statusLine(status));
    },
    args.json ? 1000 : POLL_MS,
  );
  return ended.finally(() => {
    silence.close();
    unsubscribe();
  });
}

async function once(options: HeadlessOptions): Promise<number> {
  const { handle, args, facts, theme, language, print } = options;
  const status = await servingStatus(handle, options.ended);
  if (args.json) {
    print(JSON.stringify(status));
  } else {
    const columns = Number(process.env.COLUMNS) || 120;
    const rows = Number(process.env.LINES) || 35;
    const started = initialState({ facts, columns, rows });
    const { state } = update(started, { kind: 'status', status }, language);
    print((await loadApp()).screenText({ state, theme, language }));
  }
  return isServing(status) ? 0 : 1;
}

/** @returns the exit code: 0 success; 1 a command failed or there is no leader; 2 a line could not be parsed */
export async function runHeadless(options: HeadlessOptions): Promise<number> {
  const { args, handle, script, ended } = options;
  const tests = new RunningCommands({
    opening: () => servingStatus(handle, ended).then(() => handle),
    report: () => {},
    pauseLoad: async () => () => {},
  });
  const runTest: RunTest = line => tests.execute(0, line);
  try {
    if (script !== null) {
      await servingStatus(handle, ended);
      const code = await run(script, options, runTest);
      return args.once && code === 0 ? await once(options) : code;
    }
    if (args.once || args.replay !== null) return await once(options);
    if (args.plain) return await Promise.race([watch(options), readCommands({ ...options, runTest })]);
    return await watch(options);
  } finally {
    // After a signal, a test still removes its faults.
    await tests.stop();
  }
}
