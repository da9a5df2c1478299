/**
 * Judges a plain program that has not failed, but has not recovered either: a service catches its errors and keeps running.
 *
 * A dead service looks like one that backs off, or that has finished its work. So the judge repeats the run and lets the program run on
 * until it recovers, and then lets it run as long without faults. A program that exits cannot run on. Only its timers tell then whether it
 * would have come back.
 *
 * @module
 */
import { EVENT_MS, isLongOutage } from '../../../src/contract/calls/client-fault.ts';
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import type { NotedTimer } from '../hook-notes.ts';
import { endsByItself } from '../search/node-lines.ts';
import { BASELINE_RUNS, type CheckRuns, type Origin } from './check-runs.ts';
import { type Duty, dutiesOf, isPoll, type Lapse, lapsesIn } from './duties.ts';
import { hasReportedError } from './early-end.ts';
import { FailedRun } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import type { FaultRun } from './finding-list.ts';
import { commandText } from './findings/describe.ts';
import { isNamed, type ProgramOperation, SUBSCRIBE } from './findings/operation.ts';
import { KEEP_WORKING, keepsFailing, SUBSCRIBE_AGAIN } from './recovery.ts';
import { inconclusive, isProof, type Ruling } from './rules.ts';
import {
  firedFaultsIn,
  hasFailed,
  type ObservedRun,
  type RunOn,
  type Runs,
  stopMsOf,
  USUAL_LIMIT_S,
} from './run.ts';

/** Client libraries pause for up to about 2 s before they reconnect. */
const RECONNECT_MS = 3_000;
/** A fault that a script sets for longer may outlast the wait for the program. */
const LONGEST_FAULT_MS = 60_000;

const EXITS_TOO_SOON =
  'the program exited before it had recovered, and may only back off: let it run on, and end it with --stop-after';
const HAS_UNSEEN_TIMERS = `try cannot see the timers of this program, so it may still back off: set --time-limit to ${USUAL_LIMIT_S} or more, above its longest back-off`;
const MAY_BE_DROPPED =
  'If the call never returned, upgrade the client: ioredis before 5.3.1 drops it if a proxy closes its next connection too';
const MAY_RESTART =
  'the program has reported an error and exited with status 0, and a supervisor may restart it';

const neverRecovered = (finding: Finding): Ruling => ({ rule: 'never-recovered', finding });

/** One way in which the program has not recovered by the end of a run. */
interface Symptom {
  /** Equal in each run that shows it. */
  readonly id: string;
  readonly finding: Finding;
  /** Since then, neither a fault nor a call of its own explains the state of the program. */
  readonly sinceMs: number;
  /** A call of the process that should recover. */
  readonly request: ProgramOperation | undefined;
  /** Absent if the calls of the program keep failing. */
  readonly lapse?: Lapse;
}

/** Returns the time from which the store was usable again. Infinity if a script may have taken it away for good. */
function faultsEndMsOf({ run, broken, lost, served }: FailedRun): number {
  const firstMs = Math.min(lost[0]?.call.atMs ?? Infinity, [...broken.values()][0]?.atMs ?? Infinity);
  const lastMs = Math.max(lost.at(-1)?.call.atMs ?? 0, [...broken.values()].at(-1)?.atMs ?? 0);
  // Only a call that gets through shows that the store is back after a line such as `kill 0`.
  const backMs = served.find(({ call }) => call.atMs > lastMs)?.call.atMs ?? Infinity;
  const ends = firedFaultsIn(run).map(({ effect, next, forMs, setAtMs }) => {
    if (next === null) return forMs === null || forMs > LONGEST_FAULT_MS ? Infinity : setAtMs + forMs;
    if (effect.kind === 'run') return endsByItself(effect.line) ? lastMs : backMs;
    const lastsMs = effect.kind === 'cause' ? (EVENT_MS[effect.event] ?? 0) : 0;
    return lastsMs === 0 ? 0 : firstMs + lastsMs;
  });
  const othersEndMs = run.hasLastingFault === true ? backMs : lastMs;
  return Math.max(0, ...ends, (run.otherFaults ?? 0) > 0 ? othersEndMs : 0);
}

function findingOf({ record, run }: FailedRun, { example, last, failedCall, sinceMs }: Lapse): Finding {
  const cause =
    failedCall === undefined
      ? `A connection broke ${record.momentOf({ atMs: sinceMs })}`
      : `${commandText(failedCall)} failed ${record.momentOf(failedCall.call)}${record.faultOf(failedCall.call)}`;
  const isNode = lastTimersOf(run, { request: failedCall }) !== undefined;
  const hint = isNode && failedCall?.call.reply === null ? `. ${MAY_BE_DROPPED}` : '';
  const [kind, what, remedy] = isNamed(example, SUBSCRIBE)
    ? (['never-resubscribed', 'the program never subscribed again', SUBSCRIBE_AGAIN] as const)
    : (['worker-stopped', 'the worker never asked for work again', KEEP_WORKING + hint] as const);
  const harm = `${what}, although without faults it keeps up ${commandText(example)} until the end`;
  const finding = record.finding({ kind, text: `${cause}, and ${harm}`, harm, remedy }, [last ?? example]);
  // The example is no line of this record.
  const [{ names = [], keys = [], source } = {}] = finding.calls;
  const aim = { names, keys, ...(source === undefined ? {} : { source }) };
  return last === undefined ? { ...finding, atMs: record.since({ atMs: sinceMs }), calls: [], aim } : finding;
}

function symptomsIn(failed: FailedRun, duties: readonly Duty[]): readonly Symptom[] {
  const faultsEndMs = faultsEndMsOf(failed);
  if (faultsEndMs === Infinity) return [];
  const finding = keepsFailing(failed);
  const request = failed.lost.at(-1);
  if (finding !== null) return [{ id: finding.kind, finding, request, sinceMs: request?.call.atMs ?? 0 }];
  return (duties.length === 0 ? [] : lapsesIn(failed, duties)).map(lapse => ({
    id: lapse.id,
    finding: findingOf(failed, lapse),
    sinceMs: Math.max(lapse.sinceMs, faultsEndMs),
    request: lapse.last ?? lapse.failedCall,
    lapse,
  }));
}

/** Returns the last note with all timers of the process that should recover. Only the hook of Node.js writes such notes. */
const lastTimersOf = ({ timerNotes }: ObservedRun, { request }: Pick<Symptom, 'request'>) =>
  timerNotes?.findLast(({ process, isPartial }) => !isPartial && process === request?.call.origin?.process);

/** Returns the timers that were set when the process of the symptom ended. Null if no hook has seen them after the failure. */
function timersAfter(run: ObservedRun, symptom: Symptom): readonly NotedTimer[] | null {
  const noted = lastTimersOf(run, symptom);
  return noted !== undefined && noted.atMs > (symptom.lapse ?? symptom).sinceMs ? noted.timers : null;
}

/** Returns the timers that are due after the end of the run, and whose duration no run without faults has. Each may be a back-off. */
function backOffsIn(run: ObservedRun, baselines: readonly ObservedRun[]): readonly NotedTimer[] {
  const usual = baselines.flatMap(({ timerNotes = [] }) => timerNotes).flatMap(({ timers }) => timers);
  const known = new Set(usual.map(({ ms }) => ms));
  const latest = new Map(run.timerNotes?.map(({ process, timers }) => [process, timers]));
  return [...latest.values()].flat().filter(({ ms, dueAtMs }) => !known.has(ms) && dueAtMs > stopMsOf(run));
}

/** Judges a program that has exited with status 0. Returns null if it has only come to its end. */
function ruleOnExit(failed: FailedRun, symptom: Symptom): Ruling | null {
  const { run, baselines, served } = failed;
  const { finding, lapse, sinceMs, request } = symptom;
  const proof = neverRecovered(finding);
  const undecided = inconclusive(finding, 'time-limit', EXITS_TOO_SOON);
  const mayBackOff = backOffsIn(run, baselines).length > 0;
  if (lapse === undefined) return mayBackOff ? undecided : proof;
  if (baselines.every(({ end }) => end.how === 'ended'))
    return hasReportedError(failed)
      ? { rule: 'tolerable-state', finding: { ...finding, doubt: MAY_RESTART } }
      : proof;
  const silentMs = stopMsOf(run) - sinceMs;
  if (Math.min(silentMs, lapse.keptMs) < Math.max(RECONNECT_MS, lapse.pauseMs)) return null;
  // A worker with a backlog may get its jobs from other commands.
  const loop = lapse.last?.call.request;
  if (
    loop !== undefined &&
    served.some(({ call }) => call.request === loop && call.atMs > sinceMs + silentMs / 2)
  )
    return null;
  // A timer of the program may restart the worker, unless it has had its chance. One that polls may also skip some turns on purpose.
  const mayRestart = ({ isOwn, ms, dueAtMs }: NotedTimer): boolean =>
    isOwn && dueAtMs > stopMsOf(run) && (ms > silentMs || isPoll(request ?? lapse.example));
  return mayBackOff || (timersAfter(run, symptom)?.some(mayRestart) ?? true) ? undecided : proof;
}

/**
 * Judges a program that has run on. Returns null if it still tries.
 *
 * @param usual the runs without faults, also the long one
 * @param mayHideBackOff whether the program may be in a back-off that no note shows
 */
function ruleOnWait(
  failed: FailedRun,
  symptom: Symptom,
  usual: readonly ObservedRun[],
  mayHideBackOff: boolean,
): Ruling | null {
  const { run } = failed;
  if (run.end.how !== 'ended') return ruleOnExit(failed, symptom);
  const waitedMs = stopMsOf(run) - symptom.sinceMs;
  if (waitedMs <= (symptom.lapse?.pauseMs ?? 0)) return null;
  const finding = {
    ...symptom.finding,
    text: `${symptom.finding.text}. try has waited for ${Math.floor(waitedMs / 1000)} s`,
  };
  if (mayHideBackOff) return inconclusive(finding, 'time-limit', HAS_UNSEEN_TIMERS);
  // A shorter timer has had its chance.
  const backOff = backOffsIn(run, usual).find(({ ms }) => ms > waitedMs / 2);
  if (backOff === undefined) return neverRecovered(finding);
  const doubt = `the program has set a timer of ${Math.ceil(backOff.ms / 1000)} s, and may recover after it: raise the time limit`;
  return inconclusive(finding, 'time-limit', doubt);
}

/** A ruling, and the run that shows it. */
type Checked = Ruling & Pick<FaultRun, 'run'>;

export class RunningService {
  /** Whether the store may have stayed unusable in a run, so that the program had no chance to recover. */
  hasSkippedRun = false;
  readonly #runs: CheckRuns;
  readonly #hasLongLimit: boolean;
  /** The time that the program has needed to recover, for each symptom and its cause. A shorter silence is no reason to wait again. */
  readonly #recoveryMs = new Map<string, number>();
  /** The longest run without faults that has run on. A duty that it lacks at its end is work that the program finishes. */
  #control: ObservedRun | undefined;

  constructor(runs: CheckRuns, hasLongLimit: boolean) {
    this.#runs = runs;
    this.#hasLongLimit = hasLongLimit;
  }

  /** Returns whether the program has stayed dead. */
  *judge(faultRun: FaultRun): Runs<boolean> {
    const runs = this.#runs;
    const { run } = faultRun;
    const mayRunOn = run.end.how === 'ended' || runs.hasServer;
    if (faultRun.schedule === 'script')
      this.hasSkippedRun ||= faultsEndMsOf(new FailedRun(run, [])) === Infinity;
    const rulingsNow = (): readonly Ruling[] =>
      mayRunOn ? this.#suspectsIn(run).map(({ finding }) => neverRecovered(finding)) : this.#ruleOnExit(run);
    if (rulingsNow().length === 0) return false;
    yield* runs.baselines(faultRun, BASELINE_RUNS);
    // A server may listen only while its script runs.
    if (runs.hasServer) yield* this.#runControl(faultRun, run.end.elapsedMs + 2 * RECONNECT_MS);
    const rulings = runs.isFlaky(faultRun) ? [] : rulingsNow();
    const seen = rulings.find(ruling => isProof(ruling) && runs.isNew(faultRun, ruling));
    if (seen === undefined) {
      for (const ruling of rulings) runs.add(faultRun, ruling);
      return rulings.some(isProof);
    }
    const release = runs.list.hold({ ...faultRun, ...inconclusive(seen.finding, 'unchecked'), again: null });
    const checked = mayRunOn ? yield* this.#ruleAfterWait(faultRun) : yield* this.#repeat(faultRun, seen);
    release();
    if (checked === null) return false;
    runs.add({ ...faultRun, run: checked.run }, checked, isProof(checked) ? { failed: 1, runs: 1 } : null);
    return isProof(checked);
  }

  /** Whether the run shows this finding again. */
  shows(run: ObservedRun, isSame: (finding: Finding) => boolean): boolean {
    return this.#symptomsIn(run).some(({ finding }) => isSame(finding));
  }

  #symptomsIn(run: ObservedRun): readonly Symptom[] {
    const baselines = this.#runs.known({});
    // A server takes elements for its requests.
    const duties = dutiesOf(this.#usual).filter(({ example }) => !(this.#runs.hasServer && isPoll(example)));
    const hasEnd = this.#control !== undefined && this.#control.end.how !== 'ended';
    return symptomsIn(new FailedRun(run, baselines), hasEnd ? [] : duties);
  }

  get #usual(): readonly ObservedRun[] {
    return [...this.#runs.known({}), ...(this.#control === undefined ? [] : [this.#control])];
  }

  #suspectsIn(run: ObservedRun): readonly Symptom[] {
    return this.#symptomsIn(run).filter(symptom => {
      const neededMs = this.#recoveryMs.get(causeIdOf(run, symptom));
      return neededMs === undefined || stopMsOf(run) - symptom.sinceMs > neededMs + RECONNECT_MS;
    });
  }

  #ruleOnExit(run: ObservedRun): readonly Ruling[] {
    const symptoms = hasFailed(run) ? [] : this.#symptomsIn(run);
    return symptoms.flatMap(symptom => ruleOnExit(new FailedRun(run, this.#runs.known({})), symptom) ?? []);
  }

  *#repeat(faultRun: FaultRun, seen: Ruling): Runs<Checked> {
    const run = yield* this.#runs.run(faultRun, faultRun.schedule);
    const isRepeated = this.#ruleOnExit(run).some(({ finding }) => finding.kind === seen.finding.kind);
    return { ...(isRepeated ? seen : inconclusive(seen.finding, 'failed-once')), run: faultRun.run };
  }

  /** Returns null if the program recovers, has finished its work, or passes its error on by ending. */
  *#ruleAfterWait(faultRun: FaultRun): Runs<Checked | null> {
    const isNew = ({ finding }: Symptom): boolean => this.#runs.isNew(faultRun, neverRecovered(finding));
    const suspects = this.#suspectsIn(faultRun.run).filter(isNew);
    const leftIn = (run: ObservedRun): readonly Symptom[] =>
      this.#symptomsIn(run).filter(({ id }) => suspects.some(each => each.id === id));
    const { run, hasRecovered } = yield* this.#wait(faultRun, leftIn);
    const lastedMs = stopMsOf(run) - run.beganAtMs;
    const isDown = !hasRecovered && !hasFailed(run) && (run.end.how === 'ended' || !this.#runs.hasServer);
    if (isDown && leftIn(run).some(({ lapse }) => lapse !== undefined))
      yield* this.#runControl(faultRun, lastedMs);
    const [symptom] = isDown ? leftIn(run) : [];
    const ruling =
      symptom === undefined
        ? null
        : ruleOnWait(
            new FailedRun(run, this.#runs.known({})),
            symptom,
            this.#usual,
            this.#mayHideBackOff(run, symptom),
          );
    if (ruling === null || !isProof(ruling))
      for (const each of suspects)
        this.#recoveryMs.set(causeIdOf(faultRun.run, each), faultRun.run.beganAtMs + lastedMs - each.sinceMs);
    return ruling && { ...ruling, run };
  }

  #mayHideBackOff({ timerNotes = [] }: ObservedRun, { lapse, request }: Symptom): boolean {
    if (lapse === undefined || this.#hasLongLimit) return false;
    const { origin } = (request ?? lapse.example).call;
    // If no hook knows the client, the notes may be those of a launcher, or of the script that sends requests to a server.
    return timerNotes.length === 0 || origin === undefined;
  }

  /** Repeats the run, and lets the program run on until no symptom is left. */
  *#wait(faultRun: FaultRun, leftIn: (run: ObservedRun) => readonly Symptom[]) {
    let hasRecovered = false;
    const until: RunOn['until'] = soFar => {
      hasRecovered ||= leftIn({ ...faultRun.run, ...soFar }).length === 0;
      return hasRecovered;
    };
    // Nothing can wake a process that has no timer, so a short wait is enough for it.
    const mayLackTimers = (symptom: Symptom): boolean =>
      lastTimersOf(faultRun.run, symptom) !== undefined &&
      (timersAfter(faultRun.run, symptom)?.length ?? 0) === 0;
    if (leftIn(faultRun.run).every(mayLackTimers)) {
      const run = yield* this.#runs.runOn(faultRun, faultRun.schedule, { until, forMs: RECONNECT_MS });
      const lacksTimers = leftIn(run).every(symptom => timersAfter(run, symptom)?.length === 0);
      if (hasRecovered || lacksTimers || run.end.how !== 'ended') return { run, hasRecovered };
    }
    const run = yield* this.#runs.runOn(faultRun, faultRun.schedule, { until, forMs: null });
    return { run, hasRecovered };
  }

  /** Lets the program run for this time without faults, unless it has done so already. */
  *#runControl(origin: Origin, forMs: number): Runs<void> {
    if (this.#control !== undefined && this.#control.end.elapsedMs + RECONNECT_MS >= forMs) return;
    this.#control = yield* this.#runs.runOn(origin, [], {
      until: ({ end }) => end.elapsedMs >= forMs,
      forMs,
    });
  }
}

/** A program may treat each error in its own way, and may give up only in a long outage. */
function causeIdOf(run: ObservedRun, { id, lapse }: Symptom): string {
  const isLong = firedFaultsIn(run).some(isLongOutage);
  const { call, shape } = lapse?.failedCall ?? {};
  return JSON.stringify([id, isLong, errorCodeOf(call?.reply ?? null), call?.reply ? shape : null]);
}
