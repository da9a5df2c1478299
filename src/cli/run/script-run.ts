/**
 * Runs one script on a new cluster, which is real or simulated. Only the start of the cluster differs between the two.
 *
 * @module
 */

import { OperationFailed } from '../../base/console/cli-error.ts';
import { BugWatch } from '../../base/text/bug-log.ts';
import { bugText } from '../../base/text/bug-text.ts';
import { codeOf } from '../../base/text/errors.ts';
import { controlsOf } from '../../cluster/chaos/harness-controls.ts';
import { withoutTry } from '../../cluster/chaos/language/command-table.ts';
import { print } from '../../cluster/chaos/language/print.ts';
import { UNLOGGED_REQUEST } from '../../cluster/chaos/owner-requests.ts';
import { noteText } from '../../cluster/chaos/script/outcome-text.ts';
import {
  type RunOptions,
  runOnCluster,
  type ScriptCluster,
  type ScriptOutcome,
} from '../../cluster/chaos/script/run-on-cluster.ts';
import type { ScriptStep } from '../../cluster/chaos/script/run-script.ts';
import { commandsIn } from '../../cluster/chaos/script/script.ts';
import type { ScriptReply } from '../../cluster/chaos/script/script-clients.ts';
import { needsOf, type ScriptFile } from '../../cluster/chaos/script/script-files.ts';
import type { Cluster } from '../../cluster/library/cluster.ts';
import type { ClusterOptions } from '../../cluster/library/cluster-options.ts';
import type { NodeStatus } from '../../contract/status/status.ts';
import type { Measurements } from '../../harness/load/measure.ts';
import { Observer, type Timeline } from '../../harness/observer.ts';
import { pause } from '../../harness/pause.ts';
import { consequenceNotes, ignoredConfigNotes, overrulingOf } from '../../sim/cluster/simulated-script.ts';
import { loadStart } from '../serve/served-nodes.ts';
import { FaultChanges } from './fault-periods.ts';
import { scriptLoad } from './script-load.ts';
import { ScriptTrace } from './script-trace.ts';

export interface RunSettings
  extends Pick<ClusterOptions, 'threads'>,
    Pick<RunOptions, 'onFault' | 'onReply' | 'beforeVerdict'> {
  readonly seed: number;
  readonly simulated?: true;
  /** Program to run as every node. */
  readonly node?: string;
  readonly startTimeout?: number;
  readonly trace?: string;
  /** What the result has beside the outcome. `report` includes the steps. Default: nothing. */
  readonly keeps?: 'steps' | 'report' | undefined;
  /** Ends the script early, as UNDECIDED. */
  readonly signal?: AbortSignal;
  readonly onStep?: (step: ScriptStep) => void;
}

export interface ScriptRun {
  readonly outcome: ScriptOutcome;
  /** The notes of the outcome, and those about the cluster. */
  readonly notes: readonly string[];
  readonly steps: readonly ScriptStep[];
  /** The outcomes of the calls that `start` has left open. Kept like the steps. */
  readonly lateReplies: readonly ScriptReply[];
  readonly observed: {
    readonly timeline: Timeline;
    readonly measurements: Measurements | null;
    readonly faultChanges: FaultChanges;
  } | null;
  /** What the script needs beyond Raft, if a node program has failed it. */
  readonly needs?: string;
}

/** Interval of the status queries. Scripts are short, and every change of role should be visible. */
const POLL_INTERVAL_MS = 25;

const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

export async function runOnNewCluster(file: ScriptFile, settings: RunSettings): Promise<ScriptRun> {
  const watch = new BugWatch();
  const run = await (settings.simulated ? onSimulatedCluster(file, settings) : onRealCluster(file, settings));
  // The script sees no bug of the start or the stop of its cluster.
  const { bugs } = watch;
  return bugs === null || run.outcome.verdict === 'FAIL' ? run : overruled(run, 'FAIL', bugText(bugs.first));
}

async function onRealCluster(file: ScriptFile, settings: RunSettings): Promise<ScriptRun> {
  const { seed, threads = 'many', trace, node } = settings;
  const startCluster = await loadStart(settings);
  await using cluster = await startCluster({
    nodes: file.nodes,
    config: file.config,
    seed,
    threads,
    isThrowaway: true,
    breakable: true,
    ...(trace !== undefined && { traceFile: trace }),
  });
  const beforeVerdict = node === undefined ? () => askNodes(cluster, settings.signal) : undefined;
  const ran = await runOn(cluster, file, { ...settings, beforeVerdict });
  const ignoresSwitches = node !== undefined && file.config.switches !== undefined;
  const run = ignoresSwitches
    ? { ...ran, notes: [...ran.notes, 'a node program ignores pre_vote, check_quorum and concede'] }
    : ran;
  const needs = node === undefined || run.outcome.ok ? null : needsOf(file);
  if (needs === null) return run;
  const why = `The script needs ${needs}, so a correct Raft program can fail it. \`raftkv challenge raft\` works with any.`;
  return { ...overruled(run, 'UNDECIDED', why), needs };
}

/** A script may end before the runtime notices that a node hangs. So this function waits until each node has answered, or counts as hanging. */
async function askNodes(cluster: Pick<Cluster, 'status' | 'debug'>, signal?: AbortSignal): Promise<void> {
  const answered = new Set<number>();
  const ask = async ({ node }: NodeStatus): Promise<void> => {
    const error = await cluster.debug('commitIndex', node).then(
      () => null,
      (error: unknown) => error,
    );
    if (codeOf(error) !== 'timeout') answered.add(node);
  };
  while (signal?.aborted !== true) {
    const silent = (await cluster.status()).nodes.filter(
      ({ node, state, diskFault, isHanging }) =>
        state === 'up' && diskFault === null && isHanging !== true && !answered.has(node),
    );
    if (silent.length === 0) return;
    await Promise.all(silent.map(ask));
  }
}

async function onSimulatedCluster(file: ScriptFile, settings: RunSettings): Promise<ScriptRun> {
  const { withSimulatedCluster } = await import('../../sim/cluster/simulated-cluster.ts');
  const { scriptPlan } = await import('../../sim/cluster/script-plan.ts');
  const spec = { plan: scriptPlan(file, settings.seed), traceFile: settings.trace };
  return withSimulatedCluster(spec, async ({ handle, machine }) => {
    const ran = await runOn(handle, file, settings);
    const run = { ...ran, notes: [...ran.notes, ...consequenceNotes(machine), ...ignoredConfigNotes(file)] };
    const overruling = overrulingOf(run.outcome, machine);
    return overruling === null ? run : overruled(run, overruling.verdict, overruling.why);
  });
}

const overruled = (run: ScriptRun, verdict: 'FAIL' | 'UNDECIDED', why: string): ScriptRun => ({
  ...run,
  outcome: { ...run.outcome, ok: false, verdict },
  notes: [why, ...run.notes],
});

async function runOn(cluster: ScriptCluster, file: ScriptFile, settings: RunSettings): Promise<ScriptRun> {
  const { seed, keeps, onStep, signal } = settings;
  if (file.matrix !== undefined) {
    const { kind, text } = await cluster.execute(print({ kind: 'matrix', rows: file.matrix }), 'script');
    if (kind !== 'done') throw new OperationFailed(`--matrix: ${text}`);
  }
  const steps: ScriptStep[] = [];
  const lateReplies: ScriptReply[] = [];
  const trace = settings.trace === undefined ? null : new ScriptTrace(settings.trace, file.script);
  const faultChanges = new FaultChanges();
  let startedMs = 0;
  let observer = null as Observer | null;
  let observed: ScriptRun['observed'] = null;
  const outcome = await runOnCluster(cluster, file, {
    seed,
    signal,
    onStart: () => {
      startedMs = monotonicMs();
      trace?.begin();
      if (keeps !== 'report') return;
      observer = new Observer(controlsOf(cluster), () => monotonicMs() - startedMs, {
        intervalMs: POLL_INTERVAL_MS,
        onStatus: (status, atMs) => faultChanges.look(status, atMs),
      });
    },
    onBegin: () => faultChanges.beginStep(),
    sleep: ms => pause(ms, signal),
    onFault: settings.onFault,
    beforeVerdict: settings.beforeVerdict,
    onReply: reply => {
      if (keeps !== undefined) lateReplies.push(reply);
      settings.onReply?.(reply);
    },
    ...trace?.listeners,
    onStep: async step => {
      if (keeps !== undefined) steps.push(step);
      onStep?.(step);
      // Records the state now, because the next step may undo this one at once.
      await observer?.look();
      faultChanges.endStep();
    },
    beforeEnd: async ({ elapsedMs }, sender) => {
      if (observer === null) return;
      const timeline = await observer.stop();
      // A running workload has not written all of its calls.
      const hasWorkload = commandsIn(file.script.statements).some(
        ({ action }) => withoutTry(action).kind === 'workload',
      );
      if (hasWorkload) await cluster.execute(`${UNLOGGED_REQUEST}workload stop`, sender);
      observed = { timeline, measurements: scriptLoad(steps, startedMs, elapsedMs), faultChanges };
    },
  }).catch(async error => {
    await observer?.stop();
    throw error;
  });
  trace?.end(outcome);
  return { outcome, steps, lateReplies, notes: outcome.notes.map(noteText), observed };
}
