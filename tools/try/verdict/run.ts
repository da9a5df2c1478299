/**
 * What the judge asks of an executor, and what it gets back. The judge is a generator: it yields requests for runs, and resumes with their
 * observations. `raftkv try` and `explore` only execute the runs.
 *
 * @module
 */
import type { ClientFault } from '../../../src/contract/calls/client-fault.ts';
import type { RecordedEvent } from '../../../src/contract/calls/recorded-call.ts';
import type { TimersNote } from '../hook-notes.ts';
import type { HookReport } from '../hook-report.ts';
import type { FaultSchedule } from '../schedule.ts';
import type { Attempt } from '../search/search.ts';
import { ProgramRecord } from './findings/record.ts';
import { settleUnknown } from './findings/unknown-outcomes.ts';

/** The time limit of a run, unless the user gives another. */
export const USUAL_LIMIT_S = 120;

/** `script`: the faults of the user's script, which only the executor knows. */
export type RunFaults = FaultSchedule | 'script';

export interface RunRequest {
  /** `baseline`: a run without faults. `check`: a run that repeats, varies or shortens the faults of an earlier one. */
  readonly purpose: 'baseline' | 'search' | 'check';
  readonly schedule: RunFaults;
  readonly seed: number;
  /** A test of a suite. Absent: the whole program. */
  readonly unit?: string | undefined;
  readonly attempt?: Attempt;
  /** An earlier run that has reached its time limit. The executor may then use a shorter limit. */
  readonly hung?: ObservedRun | undefined;
  /** A test gets this much more time than its own timeout allows, if its runner and the user's time limit permit that. */
  readonly extraMs?: number;
  /** Lets a server, or a program that would be asked to end, run on. */
  readonly runOn?: RunOn;
  /** The executor may stop this run as soon as it is slow. The judge then asks for it again later. */
  readonly mayPostpone?: boolean;
  /** The same run, which was postponed. The executor may return it if it has had its whole time limit. */
  readonly postponed?: ObservedRun;
}

export interface RunOn {
  /** Returns true if the program may end now. */
  readonly until: (soFar: Pick<ObservedRun, 'events' | 'beganAtMs' | 'end'>) => boolean;
  /** The longest time beyond that of the faults. Null: the time limit of a run. */
  readonly forMs: number | null;
}

export interface RunEnd {
  /** `ended`: the program was asked to end, which is no failure. `limit`: it reached its time limit. */
  readonly how: 'exited' | 'ended' | 'limit' | 'called-off';
  readonly exitCode: number;
  readonly elapsedMs: number;
  /** The time after which the program was asked to end. Its shutdown follows. */
  readonly stoppedAfterMs?: number;
  /** The judge compares the output between runs and quotes it. It never interprets it. */
  readonly output: string;
  /** Describes a failure, for a program that is no process. */
  readonly text?: string;
  /** Set for a function that has returned. A process may also exit with status 0 in the middle of its code. */
  readonly hasReturned?: boolean;
  /** Whether the program has hung on a call that its connected client neither answers nor sends again. Only a hook can see that. */
  readonly hasStuckCall?: boolean;
  /** Whether a test has failed with the error of a socket, such as ECONNRESET. */
  readonly hasSocketError?: boolean;
}

export interface ObservedRun {
  readonly end: RunEnd;
  readonly events: readonly RecordedEvent[];
  /** Absent if no hook has seen a client. */
  readonly hookReport?: HookReport;
  /** Node.js writes a note each second and at its exit. Python writes one at its start and before a long wait. */
  readonly timerNotes?: readonly TimersNote[];
  /** The lines that set client faults, by the number of the fault. */
  readonly faults: ReadonlyMap<number, string>;
  /** The client faults that were set. */
  readonly injections: readonly ClientFault[];
  /** The lines whose faults never struck. */
  readonly missed: readonly string[];
  /** False if a fault has changed keys or killed a process, which the record does not show. */
  readonly isRecordComplete: boolean;
  /** Start of the program in milliseconds since the epoch. */
  readonly beganAtMs: number;
  /** Number of faults that were no client faults, such as the restart of a node by a script. */
  readonly otherFaults?: number;
  /** Set if one of those faults may have left the store unusable, such as `kill 0`. The others have ended at once. */
  readonly hasLastingFault?: boolean;
  /** Set if the executor has stopped the run before its time limit. Such a run proves nothing. */
  readonly isPostponed?: boolean;
}

export type Runs<Result> = Generator<RunRequest, Result, ObservedRun>;

/** Does the work on the record of a run. Returns null if the work was interrupted. */
export type Compute = <Result>(
  run: Pick<ObservedRun, 'events'>,
  work: () => Result,
) => Promise<Result | null>;

/** Executes the runs. Returns null if `execute` or `compute` does so, because it was interrupted. */
export async function drive<Result>(
  runs: Runs<Result>,
  execute: (request: RunRequest) => Promise<ObservedRun | null>,
  compute: Compute = async (_, work) => work(),
): Promise<Result | null> {
  let next: IteratorResult<RunRequest, Result> | null = runs.next();
  while (next !== null && !next.done) {
    const run: ObservedRun | null = await execute(next.value);
    next = run === null ? null : await compute(run, () => runs.next(run));
  }
  return next === null ? null : next.value;
}

/** Returns the time at which the program has exited or was asked to end, in milliseconds since the epoch. */
export const stopMsOf = ({ beganAtMs, end }: ObservedRun): number =>
  beganAtMs + (end.stoppedAfterMs ?? end.elapsedMs);

export const hasHung = ({ end }: ObservedRun): boolean => end.how === 'limit';

/** Returns the run if it has hung, so that its repeats need not wait as long. */
export const hungIn = (run: ObservedRun): ObservedRun | undefined => (hasHung(run) ? run : undefined);

/** The program's own result: it ended with an error, or not at all. */
export const hasFailed = (run: ObservedRun): boolean =>
  hasHung(run) || (run.end.how === 'exited' && run.end.exitCode !== 0);

/** Whether the program has sent nothing in the second half of the run. */
export function hasFallenSilent({ events, beganAtMs, end }: ObservedRun): boolean {
  const lastAtMs = events.findLast(({ kind }) => kind !== 'closed')?.atMs ?? beganAtMs;
  return lastAtMs - beganAtMs < end.elapsedMs / 2;
}

export function recordOf(run: ObservedRun, baselines: readonly ObservedRun[] = []): ProgramRecord {
  const baseline = baselines.map(({ events }) => events);
  return new ProgramRecord(settleUnknown(run.events), { ...run, baseline, passesOwnChecks: !hasFailed(run) });
}

/** Returns the client faults that have struck. */
export const firedFaultsIn = ({ injections, faults, missed }: ObservedRun): readonly ClientFault[] =>
  injections.filter(({ id }) => !missed.includes(faults.get(id) ?? ''));

/** Returns the longest time by which a fault of the run has delayed replies; 0 if there was no such fault. */
export const longestDelayMs = ({ injections }: ObservedRun): number =>
  Math.max(0, ...injections.map(({ effect }) => (effect.kind === 'delay' ? effect.delayMs : 0)));
