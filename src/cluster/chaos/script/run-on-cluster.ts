/**
 * Runs one script on a cluster, adds the notes to its verdict, and ends what the script has started.
 * `raftkv run`, a series and the terminal UI use this runner, in real and in virtual time.
 *
 * @module
 */

import type { Bug } from '../../../base/text/bug.ts';
import { NewBugs } from '../../../contract/status/new-bugs.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import type { ClientsStatus } from '../../control/clients/client-api.ts';
import type { ClusterHandle, CommandResult, OwnedSource } from '../../control/handle.ts';
import { withoutTry } from '../language/command-table.ts';
import { isOfHistory } from '../language/conditions/condition-table.ts';
import { textsIn } from '../language/word.ts';
import type { WorkloadCounts } from '../language/workload.ts';
import { beginRequest, processClockMs } from '../owner-requests.ts';
import { type BlindCheck, BlindChecks, isHistoryCheck } from './blind-checks.ts';
import { drawnFaultsOf, endsFault, startsFault } from './fault-actions.ts';
import { IdleDisks } from './idle-disks.ts';
import { type IdleFault, IdleFaults } from './idle-faults.ts';
import { runScript, type ScriptContext, type ScriptReport, type ScriptStep } from './run-script.ts';
import { commandsIn, type Script } from './script.ts';
import { ScriptClients, type ScriptReply } from './script-clients.ts';
import { scriptExecutor } from './script-executor.ts';
import type { ScriptFile } from './script-files.ts';
import { ignoredLines, type SkippedLines, unreachedLines } from './skipped-lines.ts';
import { type StepNote, StepNotes } from './step-notes.ts';

export type ScriptCluster = Pick<ClusterHandle, 'execute' | 'status'>;

export interface RunOptions
  extends Partial<
    Pick<
      ScriptContext,
      'signal' | 'sleep' | 'now' | 'onBegin' | 'onCaption' | 'onCaptionEnd' | 'onConclusion' | 'onStep'
    >
  > {
  /** Replaces the initial seed of the script. */
  readonly seed?: number | undefined;
  /** Called at the moment from which the steps and the proofs count. */
  readonly onStart?: () => void;
  /** Called after each fault and each repair, with the cluster at that moment. */
  readonly onFault?: ((step: ScriptStep, status: ClusterStatus) => void) | undefined;
  /** Called when a call that `start` has left open gets its outcome. */
  readonly onReply?: ((reply: ScriptReply) => void) | undefined;
  /** Set if the cluster was not started with the `config` lines of the script. */
  readonly ignoresConfig?: boolean;
  /** Default: `script`. The terminal UI fetches the replies to open calls itself, and each can be fetched once. */
  readonly source?: OwnedSource['source'];
  /** Set if the script shares the variables and the workload of all single lines, which outlast it. */
  readonly isLasting?: boolean;
  /** Replaces the way in which the lines of the script reach the cluster. */
  readonly execute?: (line: string, sender: OwnedSource) => Promise<CommandResult>;
  /** Called after the last line, before the last look at the status. */
  readonly beforeVerdict?: (() => Promise<void>) | undefined;
  /** Called after the last line, while the workload of the script and its history still exist. */
  readonly beforeEnd?: (outcome: ScriptOutcome, sender: OwnedSource) => Promise<void>;
  /** Wraps the execution of each command, and may skip it. */
  readonly around?: (line: number, execute: () => Promise<CommandResult>) => Promise<CommandResult>;
}

/** A fault or its repair. Times count from the beginning of the script. */
export interface LoggedFault {
  readonly line: number;
  readonly atMs: number;
  readonly command: string;
  /** The answer names the nodes that the command chose. Empty for a fault of `random`. */
  readonly answer: string;
  /** Only for a fault of `random`: the time at which it was removed. */
  readonly untilMs?: number;
}

/** Something that limits what the verdict proves. */
export type ScriptNote =
  | ({ readonly kind: 'idle-fault' } & IdleFault)
  /** `line` starts the workload, or is its first fault after the last check. */
  | { readonly kind: 'unchecked-history'; readonly line: number }
  /** raftkv had a bug during the script, which therefore fails. `line` is 0. */
  | { readonly kind: 'bug'; readonly line: number; readonly bug: Bug }
  /** The thread of a node began to hang during the script, which therefore fails. `line` is 0. */
  | { readonly kind: 'hanging-node'; readonly line: number; readonly node: number }
  | BlindCheck
  | SkippedLines
  | StepNote
  /** A history was refuted, and `line` has asked for stale reads. */
  | { readonly kind: 'stale-reads'; readonly line: number };

export interface ScriptOutcome extends ScriptReport {
  readonly notes: readonly ScriptNote[];
  readonly faults: readonly LoggedFault[];
  /** The cluster when the script ended. */
  readonly status: ClusterStatus;
  /** The time of that status on the clock of the steps. */
  readonly statusAtMs: number;
}

/** Of more faults and repairs, the outcome has the last ones. */
const MAX_LOGGED_FAULTS = 10_000;
/** Time in which a node reports its last write. */
const LAST_REPORT_MS = 200;

export async function runOnCluster(
  cluster: ScriptCluster,
  file: Pick<ScriptFile, 'path' | 'script'>,
  options: RunOptions,
): Promise<ScriptOutcome> {
  const clients = new ScriptClients(cluster, options.source, options.isLasting);
  try {
    const outcome = await runWithClients(cluster, clients, file, options);
    await options.beforeEnd?.(outcome, clients.sender);
    return outcome;
  } finally {
    await clients.end();
  }
}

async function runWithClients(
  cluster: ScriptCluster,
  clients: ScriptClients,
  { path, script }: Pick<ScriptFile, 'path' | 'script'>,
  options: RunOptions,
): Promise<ScriptOutcome> {
  const { seed, onCaption, onCaptionEnd, onConclusion, around = (_, execute) => execute() } = options;
  const direct = scriptExecutor(cluster, path, clients.sender);
  const execute = (line: string) => options.execute?.(line, clients.sender) ?? direct(line);
  const withSeed = (command: string): string =>
    seed !== undefined && command === `seed ${script.seed}` ? `seed ${seed}` : command;
  const bugs = new NewBugs();
  const first = await cluster.status();
  bugs.look(first);
  let latest = first;
  const hanging = new Set<number>();
  // An attached script may have killed every node that it can ask.
  const look = async (): Promise<ClusterStatus> => {
    latest = await cluster.status().catch(() => latest);
    bugs.look(latest);
    for (const node of hangingIn(latest)) if (!hangingIn(first).includes(node)) hanging.add(node);
    return latest;
  };
  const idle = new IdleFaults(first.links);
  const disks = new IdleDisks();
  // Virtual time replaces the global timer, but not that of `node:timers/promises`.
  const sleep = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms));
  const history = new UncheckedHistory();
  const blind = new BlindChecks();
  const ofSteps = new StepNotes(script);
  const faults: LoggedFault[] = [];
  let currentLine = 0;
  const tracksFates = commandsIn(script.statements).some(
    ({ action }) => 'condition' in withoutTry(action) && textsIn(action).includes('fate'),
  );
  const { now = () => performance.now() } = options;
  // The first request takes longest, so it comes before the clock of the script starts.
  await direct('');
  const startedAtMs = now();
  const begun = direct(beginRequest({ sentAtMs: processClockMs(), tracksFates }));
  options.onStart?.();
  await begun;
  const report = await runScript(script, {
    startedAtMs,
    execute: command => around(currentLine, () => execute(withSeed(command))),
    sleep: options.sleep ?? sleep,
    signal: options.signal,
    now,
    onBegin: line => {
      currentLine = line;
      return options.onBegin?.(line);
    },
    ...(onCaption !== undefined && { onCaption }),
    ...(onCaptionEnd !== undefined && { onCaptionEnd }),
    ...(onConclusion !== undefined && { onConclusion }),
    onStep: async step => {
      history.add(step);
      ofSteps.add(step);
      if (step.result.kind === 'done' && (startsFault(step.action) || endsFault(step.action))) {
        faults.push(...loggedFaultsOf(step));
        faults.splice(0, faults.length - MAX_LOGGED_FAULTS);
        const status = await look();
        options.onFault?.(step, status);
        idle.add(step, status.links);
        disks.add(step, status);
      }
      if (isHistoryCheck(step)) blind.addCheck(step, await look());
      else blind.add(step);
      await options.onStep?.(step);
      if (options.source === 'tui') return;
      clients.follow(step, reply => {
        ofSteps.addReply(reply);
        options.onReply?.(reply);
      });
    },
  });
  if (options.beforeVerdict !== undefined) await options.beforeVerdict();
  const status = await look();
  const statusAtMs = now() - startedAtMs;
  const idleFaults = idle.atEnd(status.links, idle.hasClientFaults ? await clientsOf(direct) : null);
  disks.look(status);
  if (disks.isWatching) {
    await sleep(LAST_REPORT_MS);
    disks.look(await look());
  }
  const notes: ScriptNote[] = [...idleFaults, ...disks.idleFaults].map(fault => ({
    kind: 'idle-fault',
    ...fault,
  }));
  notes.push(...notesOnLines(script, report), ...ofSteps.notes(report.ok));
  const members = first.nodes.filter(({ state }) => state !== 'removed').length;
  notes.push(
    ...ignoredLines(script, members, options.ignoresConfig === true),
    ...unreachedLines(report.unreached),
  );
  if (report.ok && history.fromLine !== null)
    notes.push({ kind: 'unchecked-history', line: history.fromLine });
  if (report.ok && blind.note !== null) notes.push(blind.note);
  const bug = bugs.first;
  if (bug !== null) notes.push({ kind: 'bug', line: 0, bug });
  for (const node of hanging) notes.push({ kind: 'hanging-node', line: 0, node });
  return {
    ...report,
    ...((bug !== null || hanging.size > 0) && { verdict: 'FAIL', ok: false }),
    notes: notes.sort((a, b) => a.line - b.line),
    faults,
    status,
    statusAtMs,
  };
}

const hangingIn = ({ nodes }: ClusterStatus): readonly number[] =>
  nodes
    .filter(({ isHanging, diskFault }) => isHanging === true && diskFault === null)
    .map(({ node }) => node);

function* notesOnLines({ statements }: Script, report: ScriptReport): Iterable<ScriptNote> {
  const failed = report.verdict === 'FAIL' ? report.failure?.action : undefined;
  const isRefuted = failed?.kind === 'expect' && failed.condition.kind === 'linearizable';
  for (const { line, action } of commandsIn(statements)) {
    if (isRefuted && action.kind === 'workload' && action.settings.stale) yield { kind: 'stale-reads', line };
  }
}

function loggedFaultsOf(step: ScriptStep): readonly LoggedFault[] {
  const { line, atMs, command, action, result } = step;
  if (action.kind !== 'random') return [{ line, atMs, command, answer: result.text }];
  return drawnFaultsOf(step).map(drawn => ({
    line,
    atMs: atMs + drawn.fromMs,
    command: drawn.line,
    answer: '',
    untilMs: atMs + drawn.toMs,
  }));
}

async function clientsOf(execute: ScriptContext['execute']): Promise<ClientsStatus | null> {
  const result = await execute('clients');
  return result.kind === 'done' ? (result.data as ClientsStatus) : null;
}

/** Finds the calls of a workload that no later line checks. Calls after the last check matter only if a fault follows it. */
class UncheckedHistory {
  fromLine: number | null = null;
  #isRunning = false;

  add({ line, action, result }: ScriptStep): void {
    if (result.kind !== 'done' || result.hasFailed === true) return;
    if (action.kind === 'workload') this.#isRunning = true;
    if (action.kind === 'workload' || (this.#isRunning && startsFault(action))) this.fromLine ??= line;
    if (action.kind === 'expect' && isOfHistory(action.condition)) this.fromLine = null;
    if (action.kind !== 'workload-stop') return;
    this.#isRunning = false;
    // The workloads of Maelstrom are checked when they stop.
    if ((result.data as WorkloadCounts | undefined)?.verdict !== undefined) this.fromLine = null;
  }
}
