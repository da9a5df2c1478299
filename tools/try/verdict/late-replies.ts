/**
 * Checks whether a late reply reaches the wrong call.
 *
 * A client that stops waiting for a reply must close the connection, or skip the reply when it arrives. Otherwise the next
 * call takes this reply for its own. The calls alone never prove that mistake, because a client that pipelines sends the
 * same bytes. The proof is the late reply in the place of another call's reply (`used-replies.ts`). In a control run the
 * reply never arrives. If the place looks the same then, the program has the text from elsewhere, such as a default value.
 *
 * @module
 */

import { printDuration } from '../../../src/cluster/chaos/language/argument-reader.ts';
import { isSameReply } from '../../../src/contract/calls/recorded-reply.ts';
import type { FaultSchedule } from '../schedule.ts';
import { groupBy, memoized } from '../search/grouping.ts';
import { BASELINE_RUNS, type CheckRuns, type Origin } from './check-runs.ts';
import { exitText } from './exit-text.ts';
import { MIN_WAIT_MS } from './failed-calls.ts';
import type { Evidence, FaultRun } from './finding-list.ts';
import { retryProfileOf } from './findings/client-library.ts';
import { commandText } from './findings/describe.ts';
import type { ProgramOperation } from './findings/operation.ts';
import { formOf } from './findings/text-form.ts';
import { type CallPlace, faultAt, placesOf } from './lost-replies.ts';
import type { Ruling } from './rules.ts';
import { hasFailed, hasHung, longestDelayMs, type ObservedRun, type Runs } from './run.ts';
import { type Crossing, crossingIn, harmText, ownTexts, type Reading, UsedReplies } from './used-replies.ts';

/** The first delay outlasts time limits of up to two seconds. */
const PROBE_DELAY_MS = 2_500;
const MAX_PROBES = 2;
/** Number of calls among which the probes are chosen. */
const MAX_CANDIDATES = 200;
/** Number of runs that must show the crossing, and number of runs that may miss it because the timing was different. */
const RUNS_WITH = 3;
const MAX_MISSES = 3;
/** The next call waits about as long as the first one did. The late reply must arrive during this time. */
const DELAY_PER_WAIT = 1.4;
const CONTROL_MARGIN_MS = 1_000;

const REMEDY =
  'Close the connection when a call is cancelled or times out; the asyncio client of redis-py 4.4.2 keeps it open, and that of 7.4.0 closes it';

const NO_CONTROL =
  'the reply of one call stood in the place of another, but no control run could withhold that reply. The program may have the text from elsewhere';

const repliesOf = memoized((observed: ObservedRun) => new UsedReplies(observed));

/** Returns calls whose replies are worth a delay: the program uses the reply, and that of a later call on the connection. */
export function probesFor(baseline: ObservedRun): readonly CallPlace[] {
  const replies = repliesOf(baseline);
  const shapes = new Map<string, ProgramOperation>();
  for (const reading of replies.readings.slice(0, MAX_CANDIDATES)) {
    const { operation } = reading;
    const shape = JSON.stringify([operation.call.args[0], operation.keys.map(familyOf)]);
    if (shapes.size >= MAX_PROBES || shapes.has(shape)) continue;
    const isPair = (next: Reading): boolean =>
      replies.isUsed(reading, ownTexts(reading, next)) && replies.isUsed(next, ownTexts(next, reading));
    if (replies.after(reading).slice(0, 2).some(isPair)) shapes.set(shape, operation);
  }
  const places = placesOf(replies.record.operations);
  return [...shapes.values()].flatMap(operation => places.get(operation) ?? []);
}

/** `0:address:ann` and `0:address:bob` belong to the same family of keys. */
const familyOf = (key: string): string => formOf(key.replace(/^(\d+:.+:)[^:]*$/s, '$1'));

/** A stalled machine can make a reply late in a run without faults too. If two such runs differ, a third one outvotes that run. */
function* steadyBaselines(runs: CheckRuns, origin: Origin): Runs<readonly ObservedRun[]> {
  const agreeingIn = (all: readonly ObservedRun[]) =>
    [
      ...groupBy(all, run =>
        repliesOf(run)
          .uses.map(({ text }) => text)
          .join('\n'),
      ).values(),
    ].find(({ length }) => length >= BASELINE_RUNS);
  const agreeing = agreeingIn(yield* runs.baselines(origin, BASELINE_RUNS));
  return agreeing ?? agreeingIn(yield* runs.baselines(origin, BASELINE_RUNS + 1)) ?? runs.known(origin);
}

/** Returns the call whose reply seems to have reached another call in this run. */
export function* lateSuspectIn(runs: CheckRuns, faultRun: FaultRun): Runs<CallPlace | null> {
  const replies = repliesOf(faultRun.run);
  const late = waitIn(faultRun.run, longestDelayMs(faultRun.run));
  const isSuspect = replies.readings.some(({ operation }) => operation === late?.late);
  const baseline = yield* isSuspect ? steadyBaselines(runs, faultRun) : runs.baselines(faultRun);
  const crossing = crossingIn(replies, baseline.map(repliesOf));
  return (crossing && placesOf(replies.record.operations).get(crossing.source.operation)) ?? null;
}

/** Returns an observation if the program has failed after it gave up on the one reply that a fault delayed. */
export function abandonedReplyIn(observed: ObservedRun): Ruling | null {
  const run = waitIn(observed, longestDelayMs(observed));
  if (run === null || !hasFailed(observed) || hasHung(observed) || !hasGivenUp(run)) return null;
  const [{ late, next, waitedMs }, { record }] = [run, repliesOf(observed)];
  if (retryProfileOf(record.libraryOf(late.call)).matchesReplies) return null;
  const text =
    `${lateText(run)}. The client sent ${commandText(next)} on the same connection after ${waitedMs} ms, and ${exitText(observed.end)}. ` +
    'Unless the client skips late replies, a later call got the reply of the first';
  return record.ruling('harmless', { kind: 'crossed-reply', text, remedy: REMEDY }, [late, next]);
}

/** A run in which the reply of one call was late. */
interface LateRun {
  readonly observed: ObservedRun;
  readonly delayMs: number;
  readonly late: ProgramOperation;
  /** The next call on the same connection. */
  readonly next: ProgramOperation;
  readonly waitedMs: number;
}

/** The record has the time at which a reply was ready. The late reply, and those behind it, reached the client later. */
function withArrivals(observed: ObservedRun, delayMs: number): ObservedRun {
  const late = observed.events.find(event => event.kind === 'call' && event.fault !== null);
  if (late?.kind !== 'call' || late.toldAtMs === null) return observed;
  const arrivalMs = late.toldAtMs + delayMs;
  const from = observed.events.indexOf(late);
  const events = observed.events.map((event, at) =>
    event.kind === 'call' && event.connection === late.connection && event.toldAtMs !== null && at >= from
      ? { ...event, toldAtMs: Math.max(event.toldAtMs, arrivalMs) }
      : event,
  );
  return { ...observed, events };
}

/** Returns null if no reply was late, or if the client has not used the connection again. */
function waitIn(observed: ObservedRun, delayMs: number): LateRun | null {
  const { record } = repliesOf(observed);
  const late = record.operations.find(({ call }) => call.fault !== null);
  if (late === undefined || late.call.reply === null) return null;
  const next = record.nextAfter(late, ({ call }) => call.connection === late.call.connection);
  return next === undefined
    ? null
    : { observed, delayMs, late, next, waitedMs: next.call.atMs - late.call.atMs };
}

const delayAt = (suspect: CallPlace, delayMs: number): FaultSchedule =>
  faultAt(`delay ${printDuration(delayMs)}`, suspect);

/** Whether the client waited for the reply, and sent its next call before the reply arrived. */
const hasGivenUp = ({ waitedMs, delayMs }: LateRun): boolean =>
  waitedMs >= MIN_WAIT_MS && waitedMs <= delayMs - MIN_WAIT_MS;

/** Returns only a crossing of the late reply itself. */
function crossingOf({ observed, late }: LateRun, baseline: readonly ObservedRun[]): Crossing | null {
  const crossing = crossingIn(repliesOf(observed), baseline.map(repliesOf));
  const source = crossing?.source.operation.call;
  return source?.connection === late.call.connection && isSameReply(source.reply, late.call.reply)
    ? crossing
    : null;
}

/**
 * Returns a proof of the mistake, or a risk if the program only fails after it has given up on the reply. Returns null if
 * neither is the case.
 *
 * @param knownDelayMs delay with which a reply has already seemed to reach another call
 */
export function* checkLateReply(
  runs: CheckRuns,
  origin: Origin,
  suspect: CallPlace,
  knownDelayMs?: number,
): Runs<Pick<Evidence, 'rule' | 'finding' | 'run' | 'schedule' | 'again'> | null> {
  function* runLate(delayMs: number): Runs<LateRun | null> {
    return waitIn(withArrivals(yield* runs.run(origin, delayAt(suspect, delayMs)), delayMs), delayMs);
  }
  const first = yield* runLate(knownDelayMs ?? PROBE_DELAY_MS);
  if (first === null) return null;
  const usual = yield* steadyBaselines(runs, origin);
  // After a long delay the program may have ended, or a pool may have noticed the reply on an idle connection.
  const needsFit = hasGivenUp(first) && (knownDelayMs === undefined || crossingOf(first, usual) === null);
  const last =
    (needsFit ? yield* runLate(10 * Math.ceil((first.waitedMs * DELAY_PER_WAIT) / 10)) : null) ?? first;
  const crossed = [last, first].find(run => crossingOf(run, usual) !== null);
  const found: (readonly [LateRun, Crossing])[] = [];
  const crossingMs = crossed?.delayMs ?? knownDelayMs;
  let count = 0;
  while (crossingMs !== undefined && found.length < RUNS_WITH && count - found.length <= MAX_MISSES) {
    const run = count++ === 0 ? (crossed ?? first) : yield* runLate(crossingMs);
    const crossing = run && crossingOf(run, usual);
    if (run !== null && crossing !== null) found.push([run, crossing]);
  }
  const proof = found[RUNS_WITH - 1];
  const control = proof && (yield* runWithoutReply(runs, origin, suspect, proof[0]));
  const isProven = proof !== undefined && found.every(([, { use }]) => control?.has(use.text) !== true);
  const { observed: run, delayMs } = isProven ? proof[0] : last;
  const ruling = isProven ? rulingOf(...proof, control !== null) : abandonedReplyIn(run);
  const again = isProven ? { failed: RUNS_WITH, runs: count } : { failed: 1, runs: 1 };
  return ruling && { ...ruling, run, schedule: delayAt(suspect, delayMs), again };
}

/**
 * The connection is without replies for at least as long as with the delay, and its commands are executed all the same. It
 * breaks before the reply is due, so that a call without a time limit ends, too. Returns null if the run allows no conclusion.
 */
function* runWithoutReply(
  runs: CheckRuns,
  origin: Origin,
  suspect: CallPlace,
  late: LateRun,
): Runs<UsedReplies | null> {
  const breaksAtMs = Math.ceil(late.observed.end.elapsedMs) + late.delayMs + CONTROL_MARGIN_MS;
  const breaking = { lines: [{ atMs: breaksAtMs, line: 'clients break' }] };
  for (let misses = 0; misses <= MAX_MISSES; misses++) {
    const replies = repliesOf(yield* runs.run(origin, [...delayAt(suspect, 2 * breaksAtMs), breaking]));
    const lost = replies.record.operations.find(({ call }) => call.fault !== null);
    if (lost !== undefined && replies.record.since(lost.call) + late.delayMs <= breaksAtMs) return replies;
  }
  return null;
}

function lateText({ observed, late, delayMs }: LateRun): string {
  const { record } = repliesOf(observed);
  return `The reply to ${commandText(late)}, sent ${record.momentOf(late.call)}, was ${delayMs} ms late${record.faultOf(late.call)}`;
}

function rulingOf(run: LateRun, crossing: Crossing, hasControl: boolean): Ruling {
  const victim = crossing.victim.operation;
  const text =
    `${lateText(run)}. The client stopped waiting but kept the connection, and ${commandText(victim)} got this reply, ` +
    `${run.late.call.told}, instead of its own: ${harmText(crossing)}`;
  const about = { kind: 'crossed-reply', text, remedy: REMEDY } as const;
  const { record } = repliesOf(run.observed);
  if (hasControl) return record.ruling('data-harmed', about, [run.late, victim]);
  return record.ruling('tolerable-state', { ...about, doubt: NO_CONTROL }, [run.late, victim]);
}
