/**
 * Finds the call whose error a program has passed on. Only the record and the runs without faults decide this, never the output.
 *
 * A call has failed if a fault kept its result from the program. If the program did not make up for that and failed itself, it has passed
 * the error on: as an exception, as a 503, or as a failed test.
 *
 * @module
 */
import type { ClientFault } from '../../check/calls/client-fault.js';
import type { RecordedCall, RecordedConnection } from '../../check/calls/recorded-call.js';
import { errorCodeOf, isEmptyReply, isSameReply, leavesOf } from '../../check/calls/recorded-reply.js';
import { callsIn } from '../search/calls.js';
import { struckCallOf } from './causes.js';
import { retryProfileOf } from './findings/client-library.js';
import { isLost } from './findings/operation.js';
import { ProgramRecord } from './findings/record.js';
import { isNamed, type Request, requestsIn, SUBSCRIBE, waits } from './requests.js';
import { longestDelayMs, type Observation, struckIn } from './run.js';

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
const MIN_WAIT_MS = 20;

const countOf = (requests: readonly Request[], field: 'identity' | 'shape', like: Request): number =>
  requests.filter(other => other[field] === like[field]).length;

/** A fault finds its call by counting, so with several clients it may strike another call in each run. */
export function failedElsewhere(run: Observation, control: Observation): boolean {
  const [first = [], second = []] = [run, control].map(each => {
    const failed = new FailedRun(each, []);
    return failed.requests.filter(({ call }) => failed.isFailed(call)).map(({ shape }) => shape);
  });
  return second.length > 0 && !second.some(shape => first.includes(shape));
}

/** A run in which the program has failed, beside the runs without faults. */
export class FailedRun {
  readonly run: Observation;
  readonly record: ProgramRecord;
  readonly requests: readonly Request[];
  readonly baselines: readonly Observation[];
  /** The connections that a fault or a node has closed. */
  readonly broken: ReadonlyMap<number, RecordedConnection>;
  /** The requests of each run without faults that got a result. */
  readonly usual: readonly (readonly Request[])[];
  /** The requests that did not fail. A blocking call may still be waiting. */
  readonly served: readonly Request[];

  constructor(run: Observation, baselines: readonly Observation[]) {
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
  }

  get endMs(): number {
    return this.run.beganAtMs + this.run.end.elapsedMs;
  }

  isFailed({ reply, fault, connection, outcome }: RecordedCall): boolean {
    if (reply === null) return fault !== null || this.broken.has(connection) || this.#isDropped(outcome);
    return (
      leavesOf(reply).some(leaf => SERVER_ERRORS.includes(errorCodeOf(leaf))) ||
      (fault !== null && outcome === 'refused')
    );
  }

  #isDropped(outcome: RecordedCall['outcome']): boolean {
    return (
      outcome === 'not-executed' && this.run.injections.some(({ effect }) => effect.kind === 'lose-command')
    );
  }

  /** Returns the later requests that did not fail and may come from the same client. */
  after({ call }: Request): readonly Request[] {
    const from = this.requests.findIndex(request => request.call === call);
    return this.requests
      .slice(from + 1)
      .filter(other => !this.isFailed(other.call) && this.record.isSameClient(call, other.call));
  }

  /** Returns the first call that has failed and that the program did not make up for. */
  get givenUp(): Request | undefined {
    return this.requests.find(request => this.isFailed(request.call) && !this.#isMadeUp(request));
  }

  /** The next test may send the same words as a retry would, so the retry must also bring the number of results up to the usual one. */
  #isMadeUp(failed: Request): boolean {
    const later = this.after(failed);
    // Many clients load a script only after NOSCRIPT, also without faults.
    if (errorCodeOf(failed.call.reply) === 'NOSCRIPT' && countOf(later, 'shape', failed) > 0) return true;
    const hasFreshWords = this.usual.every(requests => countOf(requests, 'identity', failed) === 0);
    const field = hasFreshWords && countOf(later, 'identity', failed) === 0 ? 'shape' : 'identity';
    if (countOf(later, field, failed) === 0) return false;
    // Another client may have taken over the polling, on its own new connection.
    if (field === 'shape' && this.#hasLostClient) return false;
    return waits(failed) || !this.#isMissing(failed, field);
  }

  #isMissing(request: Request, field: 'identity' | 'shape'): boolean {
    const count = countOf(this.served, field, request);
    return this.usual.every(requests => count < countOf(requests, field, request));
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

  /**
   * Whether a client library has failed a call that never reached the store, because its connection was down. The sign is that a
   * connection broke, and that the requests which follow on it without faults are missing.
   */
  get hasUnsentCall(): boolean {
    // After these, the data itself may be why the program has stopped early.
    if (!this.run.isRecordComplete || this.record.operations.some(isLost)) return false;
    const isSilenced = struckIn(this.run).some(
      ({ effect }) =>
        effect.kind === 'silence' || (effect.kind === 'cause' && effect.event === 'silence-others'),
    );
    if (isSilenced) return this.#lacksRequests;
    if (this.#hasLostHeldCall) return true;
    return this.#hasLostClient || [...this.broken.keys()].some(each => this.#lacksNextRequest(each));
  }

  /** The record lacks a call at which its node was restarted, unless the client has sent it again. */
  get #hasLostHeldCall(): boolean {
    const calls = callsIn(this.run.events);
    const isLacking = (fault: ClientFault): boolean =>
      fault.effect.kind === 'run' && struckCallOf(fault, calls) === undefined;
    return this.broken.size > 0 && struckIn(this.run).some(isLacking);
  }

  #lacksNextRequest(connection: number): boolean {
    const usual = this.usual.at(-1) ?? [];
    const last = this.served.findLast(({ call }) => call.connection === connection);
    if (last === undefined) {
      const firsts = new Map(usual.toReversed().map(request => [request.call.connection, request]));
      return [...firsts.values()].some(first => this.#isMissing(first, 'shape'));
    }
    const same = this.#counterpartOf(last, usual);
    if (same === undefined || isNamed(last, SUBSCRIBE)) return same !== undefined && !this.#isBack(last);
    const next = usual
      .slice(usual.indexOf(same) + 1)
      .find(({ call }) => call.connection === same.call.connection);
    return next !== undefined && this.#isMissing(next, 'shape');
  }

  #isBack(subscription: Request): boolean {
    return this.after(subscription).some(({ shape }) => shape === subscription.shape);
  }

  /** Returns the request at the same position among those of its shape. */
  #counterpartOf(request: Request, usual: readonly Request[]): Request | undefined {
    const isAlike = ({ shape }: Request): boolean => shape === request.shape;
    return usual.filter(isAlike)[this.served.filter(isAlike).indexOf(request)];
  }

  /** Returns the call whose reply was late or that was held, if the program stopped waiting for it and saw no other data than usual. */
  get timedOut(): Request | undefined {
    const delayMs = longestDelayMs(this.run);
    const late = this.requests.find(({ call }) => call.fault !== null && call.reply !== null && delayMs > 0);
    const held = this.requests.find(({ call }) => call.held !== undefined && !call.held.isOvertaken);
    const hasStopped =
      late === undefined ? held !== undefined && this.#lacksRequests : this.#hasStopped(late, delayMs);
    return hasStopped && !this.#hasSurprise ? (late ?? held) : undefined;
  }

  #hasStopped(late: Request, delayMs: number): boolean {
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

  /** Whether the program has sent a request or got a reply that no run without faults has in that place. */
  get #hasSurprise(): boolean {
    const places = new Map<string, number>();
    const usual = this.usual.map(requests => {
      const byShape = new Map<string, Request[]>();
      for (const request of requests) {
        const alike = byShape.get(request.shape) ?? [];
        byShape.set(request.shape, alike);
        alike.push(request);
      }
      return byShape;
    });
    return this.served.some(({ shape, identity, call: { reply } }) => {
      const place = places.get(shape) ?? 0;
      places.set(shape, place + 1);
      const isUsual = (same: Request | undefined): boolean =>
        same !== undefined &&
        (reply === null ||
          (same.identity === identity && reply.type === 'integer'
            ? isSameReply(reply, same.call.reply)
            : isEmptyReply(reply) === isEmptyReply(same.call.reply)));
      return !usual.some(byShape => isUsual(byShape.get(shape)?.[place]));
    });
  }
}
