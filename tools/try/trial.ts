/**
 * One run of a program against a cluster while a script executes its commands. All calls of the program's connections
 * are recorded.
 *
 * Commands before the first `at`, `wait` or `repeat` of the script run before the program starts. The times of all
 * other commands count from the start of the program. The script ends together with the program.
 *
 * @module
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../src/base/text/errors.ts';
import { print } from '../../src/cluster/chaos/language/print.ts';
import { END_REQUEST } from '../../src/cluster/chaos/owner-requests.ts';
import { startsFault } from '../../src/cluster/chaos/script/fault-actions.ts';
import { runScript, type ScriptReport, type ScriptStep } from '../../src/cluster/chaos/script/run-script.ts';
import { commandsIn, type Script, type Statement } from '../../src/cluster/chaos/script/script.ts';
import { isInterrupted } from '../../src/cluster/chaos/script/until-abort.ts';
import type { ClientFaultStatus } from '../../src/cluster/control/clients/client-api.ts';
import type { CommandResult, OwnedSource } from '../../src/cluster/control/handle.ts';
import type { Cluster } from '../../src/cluster/library/cluster.ts';
import type { ClientFault } from '../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../src/contract/calls/recorded-call.ts';
import type { StoreLogin } from './operator/key-copies.ts';
import { changesKeys, needsOperator, Operator } from './operator/operator.ts';
import { ProgramRuns } from './operator/program-runs.ts';
import type { ProgramEnd, ProgramOptions } from './program.ts';
import { faultsAtEnd, hasInjected, isFault } from './search/injected.ts';
import type { SourceLines } from './source-lines.ts';
import type { Compute, ObservedRun, RunOn } from './verdict/run.ts';

export interface TrialOptions {
  readonly cluster: Cluster;
  readonly script: Script;
  readonly program: ProgramOptions;
  /** Runs a line of the script. Default: the cluster executes it. */
  readonly execute?: (line: string) => Promise<CommandResult>;
  /** Access to the store for faults that change keys. Absent if the server is shared. */
  readonly login?: StoreLogin;
  readonly sharedLogin?: StoreLogin;
  readonly sources?: SourceLines;
  /** Adds the notes of the hooks to the record. A run lacks them if that was interrupted. */
  readonly compute?: Compute | undefined;
  /** Runs in place of the program, with the faults that are set: one test inside a process that already runs. */
  readonly body?: (faults: readonly ClientFault[]) => Promise<ProgramEnd>;
  /** Lets a service run beyond its usual end, for at most `forMs`. */
  readonly runOn?: Pick<RunOn, 'until'> & { readonly forMs: number };
  /** `tell` is called once if the program still runs after this time. */
  readonly slow?: { readonly afterMs: number; readonly tell: (run: SlowRun) => void };
}

/** A run that still goes on, or that was postponed. */
export interface SlowRun {
  readonly elapsedMs: number;
  readonly limitMs: number;
  /** The script lines that have set client faults. */
  readonly faults: readonly string[];
  readonly events: readonly RecordedEvent[];
  /** Milliseconds since the epoch, as in the events. */
  readonly nowMs: number;
  readonly isPostponed?: true;
}

export interface Trial extends ObservedRun {
  readonly end: ProgramEnd & ObservedRun['end'];
  /** Commands of the script that ran, with times since the start of the program. */
  readonly steps: readonly ScriptStep[];
  /** The report on the commands that ran beside the program. The end of the program interrupts them. */
  readonly scriptReport: ScriptReport;
}

/** Thrown if a script command fails that runs before the program starts, or if a fault cannot be carried out. */
class ScriptFailed extends Error {
  override readonly name = 'ScriptFailed';
  readonly code = 'script-failed';

  constructor({ line, command, result }: ScriptStep, reason = result.text) {
    super(`line ${line}: ${command}: ${reason}`);
  }
}

/** The client faults and the record of calls belong to the program, so the script's key commands are those of the operator. */
export const SCRIPT_SENDER: OwnedSource = { source: 'api', owner: 'try' };

/** @throws ScriptFailed, ProgramMissing */
export async function runTrial(options: TrialOptions): Promise<Trial> {
  const { cluster, script } = options;
  const leavesNothing = commandsIn(script.statements).every(({ action }) =>
    ['seed', 'clients-fault'].includes(action.kind),
  );
  try {
    return await runWithScript(options);
  } finally {
    // A blocked client of this run must not take a job of the next, and its random faults must not hit the next.
    if (!leavesNothing) await cluster.execute(END_REQUEST, SCRIPT_SENDER);
  }
}

async function runWithScript(options: TrialOptions): Promise<Trial> {
  const { cluster, script, program } = options;
  const [before, during] = parted(script.statements.map(inStandardForm));
  const faults = new Map<number, string>();
  const steps: ScriptStep[] = [];
  const set: ClientFault[] = [];
  const execute = options.execute ?? (line => cluster.execute(line, SCRIPT_SENDER));
  const over = new AbortController();
  const { runOn } = options;
  const runs = new ProgramRuns({
    ...program,
    runOn: runOn && (ended => letRunOn(cluster, runOn, beganAtMs, ended)),
  });
  const login = options.login ?? null;
  const operator = new Operator({
    cluster,
    execute,
    login,
    sharedLogin: options.sharedLogin,
    kill: port => runs.kill(port),
    signal: over.signal,
  });
  const served: Promise<ScriptFailed | null>[] = [];
  const noteFault = (fault: ClientFault, step: ScriptStep): void => {
    faults.set(fault.id, step.command);
    set.push(fault);
    if (!needsOperator(fault)) return;
    const failed = (error: unknown): ScriptFailed => {
      runs.callOff();
      return new ScriptFailed(step, messageOf(error));
    };
    served.push(operator.serve(fault).then(() => null, failed));
  };
  const run = (
    statements: readonly Statement[],
    fromMs: number,
    signal?: AbortSignal,
  ): Promise<ScriptReport> =>
    runScript(
      { ...script, statements },
      {
        execute,
        signal,
        sleep: ms => sleep(ms, undefined, { signal }).catch(() => {}),
        now: () => performance.now(),
        onStep: step => {
          if (isInterrupted(step.result)) return;
          steps.push({ ...step, atMs: step.atMs + fromMs });
          if (step.result.kind === 'done' && isFault(step.result.data)) noteFault(step.result.data, step);
        },
      },
    );
  const [, prepared] = await Promise.all([cluster.clients.record(), run(before, 0)]);
  if (prepared.failure !== null) {
    over.abort();
    throw new ScriptFailed(prepared.failure);
  }
  const beganAtMs = Date.now();
  const running = run(during.map(withOptionalTarget), 0, over.signal);
  const unwatch = watchForSlowRun(options, faults);
  if (options.body === undefined) options.sources?.arm(set);
  const end = await (options.body?.(set) ?? runs.run()).finally(() => {
    unwatch();
    over.abort();
  });
  const scriptReport = await running;
  const refusal = (await Promise.all(served)).find(error => error !== null);
  if (refusal !== undefined) throw refusal;
  const [left, recorded] = await stateAtEnd(cluster, set);
  const [plain, annotate] = [{ events: recorded }, () => options.sources?.annotate(recorded)];
  const noted =
    (await (options.compute === undefined ? annotate() : options.compute(plain, annotate))) ?? plain;
  const { events } = noted;
  const missed = set
    .filter(fault => !(needsOperator(fault) ? operator.done.has(fault.id) : hasInjected(fault, events, left)))
    .flatMap(({ id }) => faults.get(id) ?? []);
  const isRecordComplete = !runs.hasCrashed && !set.some(changesKeys);
  return {
    end,
    ...noted,
    faults,
    injections: set,
    missed,
    isRecordComplete,
    steps,
    scriptReport,
    beganAtMs,
    otherFaults: steps.filter(({ action }) => action.kind !== 'seed').length - set.length,
    hasLastingFault: steps.some(({ action }) => mayLast(action)),
  };
}

/** The judge reads the end of a client fault from the fault itself. */
const INSTANT_FAULTS: readonly ScriptStep['action']['kind'][] = ['clients-fault', 'clients-break', 'restart'];
/** These lines start no fault, but can take the store away too. */
const LASTING_CHANGES: readonly ScriptStep['action']['kind'][] = [
  'hosts',
  'lease',
  'redis',
  'remove',
  'speed',
  'step',
];

const mayLast = (action: ScriptStep['action']): boolean =>
  LASTING_CHANGES.includes(action.kind) || (startsFault(action) && !INSTANT_FAULTS.includes(action.kind));

const LOOK_EVERY_MS = 250;

async function letRunOn(
  { clients }: Cluster,
  { until, forMs }: NonNullable<TrialOptions['runOn']>,
  beganAtMs: number,
  ended: AbortSignal,
): Promise<void> {
  const limitMs = performance.now() + forMs;
  while (!ended.aborted && performance.now() < limitMs) {
    // If the cluster cannot answer, the end of the run reports that.
    const events = await clients.calls().catch(() => null);
    const end = { how: 'ended', exitCode: 0, elapsedMs: Date.now() - beganAtMs, output: '' } as const;
    const lookedAtMs = performance.now();
    if (events === null || until({ events: [...events], beganAtMs, end })) return;
    // A long record takes time to read, and the program needs the processor too.
    await sleep(LOOK_EVERY_MS + 4 * (performance.now() - lookedAtMs));
  }
}

/** Returns the faults that are still set, and the record. */
async function stateAtEnd(
  { clients }: Cluster,
  set: readonly ClientFault[],
): Promise<readonly [readonly ClientFaultStatus[], readonly RecordedEvent[]]> {
  const left = set.length === 0 ? [] : faultsAtEnd(() => clients.list());
  // The record lacks a held call until the gateway has let it go.
  if (set.some(({ effect }) => effect.kind === 'hold')) await left;
  return Promise.all([left, clients.calls()]);
}

/** Returns a function that ends the watch. */
function watchForSlowRun({ cluster, program, slow }: TrialOptions, faults: Trial['faults']): () => void {
  if (slow === undefined || slow.afterMs >= program.limitMs) return () => {};
  const tell = (events: readonly RecordedEvent[]): void =>
    slow.tell({
      elapsedMs: slow.afterMs,
      limitMs: program.limitMs,
      faults: [...faults.values()],
      events,
      nowMs: Date.now(),
    });
  // If the cluster cannot answer, the end of the run reports that.
  const timer = setTimeout(() => void cluster.clients.calls().then(tell, () => {}), slow.afterMs);
  return () => clearTimeout(timer);
}

const isTimed = (statement: Statement): boolean =>
  statement.kind === 'repeat' || statement.atMs !== null || statement.action.kind.startsWith('wait');

/** The search generates most lines, so findings and saved scripts have one spelling for each fault. */
const inStandardForm = (statement: Statement): Statement =>
  statement.kind === 'command' ? { ...statement, text: print(statement.action) } : statement;

/** The timing of the program decides whether a connection is open, or a fault is used up. So a line that finds neither fails no run. */
function withOptionalTarget(statement: Statement): Statement {
  if (statement.kind === 'repeat') return { ...statement, body: statement.body.map(withOptionalTarget) };
  const { action } = statement;
  const isOptional = action.kind === 'clients-break' || action.kind === 'clients-heal';
  return isOptional ? { ...statement, action: { kind: 'try', action } } : statement;
}

/** Splits the statements into those that run before the program starts and those that run at the same time as the program. */
function parted(statements: readonly Statement[]): readonly [readonly Statement[], readonly Statement[]] {
  const first = statements.findIndex(isTimed);
  return first === -1 ? [statements, []] : [statements.slice(0, first), statements.slice(first)];
}
