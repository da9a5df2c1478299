/**
 * A duty is what a service does for as long as it runs: it asks for work at a key, or it listens on a channel. The runs without faults
 * show the duties. This module finds those that a program does not perform at the end of a run under faults.
 *
 * @module
 */
import { errorCodeOf } from '../../../src/contract/calls/recorded-reply.ts';
import { groupBy } from '../search/grouping.ts';
import { FailedRun } from './failed-calls.ts';
import { isNamed, type ProgramOperation, SUBSCRIBE, waits } from './findings/operation.ts';
import { keyFormOf } from './findings/text-form.ts';
import { takesWork } from './recovery.ts';
import { type ObservedRun, stopMsOf } from './run.ts';

/** A busy machine may delay the next call of a loop by this time. */
const SLACK_MS = 1_000;
/** A program that takes an element this often without blocking polls for work. */
const MIN_POLLS = 3;

/** One call with which the program has performed a duty, or has tried to. */
interface Turn {
  readonly id: string;
  readonly request: ProgramOperation;
  /** The time at which the call was answered, or at which the subscription ended. */
  readonly untilMs: number;
}

export interface Duty {
  readonly id: string;
  /** The last call of a run without faults. */
  readonly example: ProgramOperation;
  /** The longest time that may pass between two turns. */
  readonly pauseMs: number;
  /** The shortest time for which a run without faults has performed the duty. */
  readonly keptMs: number;
}

/** A duty that the program has not performed since a call failed or a connection broke. */
export interface Lapse extends Duty {
  /** The last try. Absent if the program never came to one. */
  readonly last: ProgramOperation | undefined;
  /** The first call that failed. Absent if only a connection broke. */
  readonly failedCall: ProgramOperation | undefined;
  /** The time of that failure, or the end of the last try if that is later. */
  readonly sinceMs: number;
}

/** Each key and each channel is a duty of its own, because clients shuffle their queues, and join their subscriptions after a reconnect. */
function turnsIn({ run, requests, record }: FailedRun): ReadonlyMap<string, readonly Turn[]> {
  const closings = record.connections.filter(({ kind }) => kind === 'closed');
  const closedAtMs = new Map(closings.map(({ connection, atMs }) => [connection, atMs]));
  const leaves = groupBy(
    run.events.flatMap(call =>
      call.kind === 'call' && /unsubscribe$/i.test(call.args[0] ?? '') ? call : [],
    ),
    ({ connection }) => connection,
  );
  const turns = requests.flatMap(request => {
    const { connection, atMs, toldAtMs, reply, args } = request.call;
    const openUntilMs = closedAtMs.get(connection) ?? stopMsOf(run);
    if (takesWork(request))
      return request.keys.map(key => ({
        id: `ask ${keyFormOf(key)}`,
        request,
        untilMs: toldAtMs ?? openUntilMs,
      }));
    if (!isNamed(request, SUBSCRIBE)) return [];
    return args.slice(1).map(channel => {
      const leave = leaves
        .get(connection)
        ?.find(each => each.atMs >= atMs && (each.args.length === 1 || each.args.includes(channel)));
      const untilMs = errorCodeOf(reply) === null ? (leave?.atMs ?? openUntilMs) : atMs;
      return { id: `listen ${keyFormOf(channel)}`, request, untilMs };
    });
  });
  return groupBy(turns, ({ id }) => id);
}

export const isPoll = (request: ProgramOperation): boolean => !waits(request) && !isNamed(request, SUBSCRIBE);

/** Returns what the program still does at the end of a run without faults. */
function dutiesIn(run: ObservedRun): readonly Duty[] {
  return [...turnsIn(new FailedRun(run, []))].flatMap(([id, turns]) => {
    const [first, last] = [turns[0], turns.at(-1)];
    if (first === undefined || last === undefined) return [];
    let [untilMs, longestMs] = [first.untilMs, 0];
    for (const turn of turns) {
      longestMs = Math.max(longestMs, turn.request.call.atMs - untilMs);
      untilMs = Math.max(untilMs, turn.untilMs);
    }
    const pauseMs = 2 * longestMs + SLACK_MS;
    const isLoop = !isPoll(last.request) || turns.length >= MIN_POLLS;
    if (!isLoop || stopMsOf(run) - untilMs > pauseMs) return [];
    return { id, example: last.request, pauseMs, keptMs: untilMs - first.request.call.atMs };
  });
}

/** Returns the duties that all these runs show. A worker that has finished its work in one of them has none. */
export function dutiesOf(baselines: readonly ObservedRun[]): readonly Duty[] {
  return [...groupBy(baselines.flatMap(dutiesIn), ({ id }) => id).values()]
    .filter(same => same.length === baselines.length)
    .map(same => ({
      ...same[0],
      pauseMs: Math.max(...same.map(({ pauseMs }) => pauseMs)),
      keptMs: Math.min(...same.map(({ keptMs }) => keptMs)),
    }));
}

export function lapsesIn(failed: FailedRun, duties: readonly Duty[]): readonly Lapse[] {
  const stopMs = stopMsOf(failed.run);
  const all = turnsIn(failed);
  const breaks = new Map([...failed.broken].filter(([, { atMs }]) => atMs < stopMs));
  // `isFailed` may take a call that still waits for a dropped one, and counts the usual NOSCRIPT of a first use.
  const isStruck = ({ call }: ProgramOperation): boolean =>
    failed.isFailed(call) &&
    (call.fault !== null || (breaks.has(call.connection) && errorCodeOf(call.reply) !== 'NOSCRIPT'));
  const isServed = (request: ProgramOperation): boolean =>
    request.call.reply === null ? !isStruck(request) : !failed.isFailed(request.call);
  return duties.flatMap(duty => {
    const turns = (all.get(duty.id) ?? []).filter(({ request }) => request.call.atMs < stopMs);
    const isCutOff = ({ request }: Turn): boolean =>
      !isServed(request) || breaks.has(request.call.connection);
    const cutAtMs = turns.findLast(isCutOff)?.request.call.atMs ?? 0;
    const isCurrent = (turn: Turn): boolean =>
      !isCutOff(turn) && turn.untilMs > cutAtMs && stopMs - turn.untilMs <= duty.pauseMs;
    if (turns.some(isCurrent)) return [];
    const servedAtMs = turns.findLast(({ request }) => isServed(request))?.request.call.atMs ?? 0;
    const failedCall = failed.lost.find(each => each.call.atMs >= servedAtMs && isStruck(each));
    const troubleMs =
      failedCall?.call.atMs ?? [...breaks.values()].find(({ atMs }) => atMs >= servedAtMs)?.atMs;
    if (troubleMs === undefined) return [];
    const last = turns.at(-1);
    // A call without a reply stays open on a silent connection.
    const triedMs = last?.request.call.reply === null ? last.request.call.atMs : (last?.untilMs ?? 0);
    return { ...duty, last: last?.request, failedCall, sinceMs: Math.max(troubleMs, triedMs) };
  });
}
