/**
 * Finds the call whose error a program has passed on. Only the record and the runs without faults decide this, never the output.
 *
 * A call has failed if a fault kept its result from the program. If the program did not make up for that and failed itself, it has passed
 * the error on: as an exception, as a 503, or as a failed test.
 *
 * @module
 */
import type { RecordedCall, RecordedConnection } from '../../../src/contract/calls/recorded-call.ts';
import {
  errorCodeOf,
  isEmptyReply,
  isSameReply,
  leavesOf,
} from '../../../src/contract/calls/recorded-reply.ts';
import { callsIn } from '../search/calls.ts';
import { groupBy } from '../search/grouping.ts';
import { targetCallOf } from './causes.ts';
import { retryProfileOf } from './findings/client-library.ts';
import { alikeIn, isLost, type ProgramOperation, requestsIn, waits } from './findings/operation.ts';
import { ProgramRecord } from './findings/record.ts';
import { firedFaultsIn, longestDelayMs, type ObservedRun } from './run.ts';

/** Errors that tell the state of the server, and nothing about the call. */
const SERVER_ERRORS: readonly (string | null)[] = [
  'CLUSTERDOWN',
  'EXECABORT',
  'LOADING',
  'MASTERDOWN',
  'NOSCRIPT',
  'READONLY',
  'TIMEOUT',
  'TRYAGAIN',
  'UNBLOCKED',
];
/** A client that sends its next call sooner has not waited for the reply. */
export const MIN_WAIT_MS = 20;

/** A fault finds its call by counting, so with several clients it may strike another call in each run. */
export function failedElsewhere(run: ObservedRun, control: ObservedRun): boolean {
  const [first = [], second = []] = [run, control].map(each =>
    new FailedRun(each, []).lost.map(({ shape }) => shape),
  );
  return second.length > 0 && !second.some(shape => first.includes(shape));
}

/** Whether the error of a repeat may also explain the first run. It cannot if the hooks saw it only in the repeat. */
export const mayShareError = (
  { hookReport: first }: ObservedRun,
  { hookReport: repeat }: ObservedRun,
): boolean => first?.rejected.length !== 0 || first.uncaught.length > 0 || repeat?.rejected.length === 0;

/** Whether the program has passed the error of a call on to a test, and does not do so without faults. The test may catch or expect any error. */
export function hasPassedToTest({ hookReport }: ObservedRun, baselines: readonly ObservedRun[]): boolean {
  const usual = new Set(
    baselines.flatMap(run => run.hookReport?.passedToTest?.map(({ error }) => error) ?? []),
  );
  return hookReport?.passedToTest?.some(({ error }) => !usual.has(error)) === true;
}

/** A run in which the program has failed, beside the runs without faults. */
export class FailedRun {
  readonly run: ObservedRun;
  readonly record: ProgramRecord;
  readonly requests: readonly ProgramOperation[];
  readonly baselines: readonly ObservedRun[];
  /** The connections that a fault or a node has closed. */
  readonly broken: ReadonlyMap<number, RecordedConnection>;
  /** The requests of each run without faults that got a result. */
  readonly usual: readonly (readonly ProgramOperation[])[];
  /** The requests that did not fail. A blocking call may still be waiting. */
  readonly served: readonly ProgramOperation[];
  /** The requests that have failed. */
  readonly lost: readonly ProgramOperation[];
  #counterparts: ReadonlyMap<ProgramOperation, RecordedCall | undefined> | undefined;

  constructor(run: ObservedRun, baselines: readonly ObservedRun[]) {
    this.run = run;
    this.baselines = baselines;
    this.record = new ProgramRecord(run.events, run);
    this.requests = requestsIn(run.events);
    const closed = this.record.connections.filter(({ by }) => by === 'fault' || by === 'node');
    this.broken = new Map(closed.map(event => [event.connection, event]));
    this.usual = baselines.map(({ events }) =>
      requestsIn(events).filter(({ call }) => !SERVER_ERRORS.includes(errorCodeOf(call.reply))),
    );
    this.served = this.requests.filter(({ call }) => !this.isFailed(call));
    this.lost = this.requests.filter(({ call }) => this.isFailed(call));
  }

  get endMs(): number {
    return this.run.beganAtMs + this.run.end.elapsedMs;
  }

  isFailed({ reply, fault, connection, outcome }: RecordedCall): boolean {
    const isDropped =
      outcome === 'not-executed' && this.run.injections.some(({ effect }) => effect.kind === 'lose-command');
    if (reply === null) return fault !== null || this.broken.has(connection) || isDropped;
    const hasServerError = leavesOf(reply).some(leaf => SERVER_ERRORS.includes(errorCodeOf(leaf)));
    return hasServerError || (fault !== null && outcome === 'refused');
  }

  /** Returns the later requests that did not fail and may come from the same client. */
  after(request: ProgramOperation): readonly ProgramOperation[] {
    return this.requests
      .slice(this.requests.indexOf(request) + 1)
      .filter(({ call }) => !this.isFailed(call) && this.record.isSameClient(request.call, call));
  }

  /** Returns the call of the last run without faults at the same position among those with its words, or else with its shape. */
  counterpartOf(request: ProgramOperation): RecordedCall | undefined {
    const pairsBy = (field: 'identity' | 'shape') => {
      const usual = groupBy(this.usual.at(-1) ?? [], each => each[field]);
      return [...groupBy(this.served, each => each[field])].flatMap(([id, own]) =>
        usual.has(id) ? own.map((each, at) => [each, usual.get(id)?.[at]?.call] as const) : [],
      );
    };
    this.#counterparts ??= new Map([...pairsBy('shape'), ...pairsBy('identity')]);
    return this.#counterparts.get(request);
  }

  /** Whether the request got another reply than without faults. Texts may differ in each run, so they do not count. */
  isUnusual(request: ProgramOperation): boolean {
    const [{ reply }, same] = [request.call, this.counterpartOf(request)?.reply ?? null];
    return reply?.type === 'integer' ? !isSameReply(reply, same) : isEmptyReply(reply) !== isEmptyReply(same);
  }

  /** Returns the first call that has failed and that the program did not make up for. A blocking call comes last, because any break ends it. */
  get givenUp(): ProgramOperation | undefined {
    const isGivenUp = (request: ProgramOperation): boolean => !this.#isMadeUp(request);
    return this.lost.find(each => !waits(each) && isGivenUp(each)) ?? this.lost.find(isGivenUp);
  }

  /** The next test may send the same words as a retry would, so the retry must also bring the number of results up to the usual one. */
  #isMadeUp(failed: ProgramOperation): boolean {
    const later = this.after(failed);
    const { origin } = failed.call;
    const isRejected = this.run.hookReport?.rejected.some(({ id }) => id === origin?.id) ?? true;
    // The client has sent the same call again, and the program has seen no error.
    if (origin !== undefined && !isRejected && later.some(({ call }) => call.origin?.id === origin.id))
      return true;
    // Many clients load a script only after NOSCRIPT, also without faults.
    if (errorCodeOf(failed.call.reply) === 'NOSCRIPT' && alikeIn(later, failed).length > 0) return true;
    const hasSameWords = [later, ...this.usual].some(each => alikeIn(each, failed, 'identity').length > 0);
    const field = hasSameWords ? 'identity' : 'shape';
    if (alikeIn(later, failed, field).length === 0) return false;
    // Another client may have taken over the polling, on its own new connection.
    if (field === 'shape' && this.#hasLostClient) return false;
    return waits(failed) || !this.#isMissing(failed, field);
  }

  #isMissing(request: ProgramOperation, field: 'identity' | 'shape'): boolean {
    const { length } = alikeIn(this.served, request, field);
    return this.usual.every(requests => length < alikeIn(requests, request, field).length);
  }

  get #lacksRequests(): boolean {
    const shapes = new Map(this.usual[0]?.map(request => [request.shape, request]));
    return [...shapes.values()].some(request => this.#isMissing(request, 'shape'));
  }

  /** Whether fewer connections have come back to work than were broken, and work is missing. */
  get #hasLostClient(): boolean {
    const [first] = this.broken.values();
    const used = new Set(this.requests.map(({ call }) => call.connection));
    const working = new Set(this.served.map(({ call }) => call.connection));
    const isNew = ({ kind, atMs }: RecordedConnection): boolean =>
      kind === 'opened' && atMs >= (first?.atMs ?? 0);
    const back = this.record.connections.filter(event => isNew(event) && working.has(event.connection));
    return back.length < [...this.broken.keys()].filter(each => used.has(each)).length && this.#lacksRequests;
  }

  /** Whether the program has sent fewer requests than usual, although it saw nothing unusual before its connection broke, and no other reply. */
  get #hasEndedEarly(): boolean {
    const shapes = new Set(this.usual.at(-1)?.map(({ shape }) => shape));
    const differs = (request: ProgramOperation): boolean =>
      this.counterpartOf(request) === undefined
        ? this.broken.has(request.call.connection) && !shapes.has(request.shape)
        : request.call.reply !== null && this.isUnusual(request);
    return this.#lacksRequests && !this.served.some(differs);
  }

  /** Whether a call has failed that never reached the store, because its connection was down. The record shows only signs of that. */
  get hasUnsentCall(): boolean {
    const [{ run, broken }, struck] = [this, firedFaultsIn(this.run)];
    if (broken.size > 0 && (run.hookReport?.failedWith != null || run.end.hasSocketError === true))
      return true;
    // After these, the data itself may be why the program has stopped early.
    if (!run.isRecordComplete || this.record.operations.some(isLost)) return false;
    if (
      struck.some(({ effect }) =>
        (effect.kind === 'cause' ? effect.event : effect.kind).startsWith('silence'),
      )
    )
      return this.#lacksRequests;
    // The record lacks a call at which its node was restarted, unless the client has sent it again.
    const isLacking = struck.some(
      fault => fault.effect.kind === 'run' && !targetCallOf(fault, callsIn(run.events)),
    );
    const isHooked = this.requests.some(({ call }) => call.origin !== undefined);
    const mayBeRejected = !isHooked || (run.hookReport?.rejected.length ?? 0) > 0;
    return broken.size > 0 && (isLacking || this.#hasLostClient || (mayBeRejected && this.#hasEndedEarly));
  }

  /** Returns the call whose reply was late or that was held, if the program stopped waiting for it and saw no other data than usual. */
  get timedOut(): ProgramOperation | undefined {
    const delayMs = longestDelayMs(this.run);
    const late = this.requests.find(({ call }) => call.fault !== null && call.reply !== null && delayMs > 0);
    const held = this.requests.find(({ call }) => call.held !== undefined && !call.held.isOvertaken);
    const hasStopped =
      late === undefined ? held !== undefined && this.#lacksRequests : this.#hasStopped(late, delayMs);
    const isUsual = (request: ProgramOperation): boolean =>
      this.counterpartOf(request) !== undefined && (request.call.reply === null || !this.isUnusual(request));
    return hasStopped && this.served.every(isUsual) ? (late ?? held) : undefined;
  }

  #hasStopped(late: ProgramOperation, delayMs: number): boolean {
    const { connection, atMs } = late.call;
    const isEarly = (event: { readonly atMs: number }): boolean => event.atMs <= atMs + delayMs - MIN_WAIT_MS;
    const closed = this.record.connections.find(
      event => event.kind === 'closed' && event.connection === connection,
    );
    if (isEarly({ atMs: Math.min(this.endMs, closed?.atMs ?? this.endMs) })) return true;
    // A client that goes on with the connection must skip the late reply. Only some libraries are known to do so.
    return (
      retryProfileOf(this.record.libraryOf(late.call)).matchesReplies === true &&
      this.after(late).some(({ call }) => call.atMs >= atMs + MIN_WAIT_MS && isEarly(call))
    );
  }
}
