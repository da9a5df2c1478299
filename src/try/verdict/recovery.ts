/**
 * Finds the ways in which a program stays dead after a fault is over. The record shows each of them, so they are causes, not guesses.
 *
 * @module
 */

import { plainCount } from '../../base/text/count.js';
import type { Finding } from '../../check/calls/finding.js';
import { errorCodeOf, leavesOf } from '../../check/calls/recorded-reply.js';
import { hasTrait } from '../../store/kv/execution/usage.js';
import { globMatcher } from '../../store/kv/glob.js';
import { exitText } from './exit-text.js';
import type { FailedRun } from './failed-calls.js';
import { hashOf } from './findings/operation.js';
import { ONE_STEP } from './findings/patterns/half-done.js';
import { lastingKeys } from './findings/replay.js';
import { isNamed, type Request, requestText, SUBSCRIBE, subjectOf, waits } from './requests.js';
import { hasHung, type Observation, struckIn } from './run.js';

/** A program that ends this much later than without faults has waited for something. */
const LINGER_MS = 1_000;
const MAX_SHOWN = 3;

function found(
  { record, run }: FailedRun,
  about: Pick<Finding, 'kind' | 'text' | 'remedy'>,
  requests: readonly Request[],
): Finding {
  const text = `${about.text}: ${exitText(run.end)}`;
  return record.finding({ ...about, level: 'wrong', text }, requests.slice(0, MAX_SHOWN).map(subjectOf));
}

const withError = ({ requests }: FailedRun, code: string): readonly Request[] =>
  requests.filter(({ call }) => leavesOf(call.reply).some(leaf => errorCodeOf(leaf) === code));

/** Leaves out the time before the first call, because the start of a process varies by seconds on a busy machine. */
const workMsOf = ({ beganAtMs, end, events }: Observation): number =>
  beganAtMs + end.elapsedMs - (events.find(({ kind }) => kind === 'call')?.atMs ?? beganAtMs);

function hasLingered({ run, baselines, endMs }: FailedRun, sinceMs: number): boolean {
  const usualMs = Math.max(...baselines.map(workMsOf));
  return hasHung(run) || Math.min(endMs - sinceMs, workMsOf(run) - usualMs) >= LINGER_MS;
}

export function neverReloaded(failed: FailedRun): Finding | null {
  const isLoaded = ({ call: missing }: Request): boolean =>
    failed.run.events.some(call => {
      if (call.kind !== 'call' || call.atMs < missing.atMs) return false;
      const [name = '', action = '', ...rest] = call.args;
      const isLoad = /^script$/i.test(name) && /^load$/i.test(action);
      const asEval = isLoad ? { ...call, args: ['eval', ...rest], lengths: call.lengths.slice(1) } : call;
      // The hash is unknown for a transaction, and for a script that the record has cut.
      const [wanted, sent] = [hashOf(missing), hashOf(asEval)];
      const isFound = /^evalsha/i.test(name) && call.outcome === 'done' && !failed.isFailed(call);
      // A program that sends the text has reacted rightly, even if a fault strikes that call too.
      const isRun = /^eval(_ro)?$/i.test(name) || isFound;
      return (isLoad || isRun) && (wanted === null || sent === null || wanted === sent);
    });
  const refused = withError(failed, 'NOSCRIPT');
  const countIn = (events: Observation['events'], { call: missing }: Request): number =>
    events.filter(
      call =>
        call.kind === 'call' && errorCodeOf(call.reply) === 'NOSCRIPT' && hashOf(call) === hashOf(missing),
    ).length;
  // The program copes with as many NOSCRIPT errors without faults, so something else has ended it before it sent the script.
  const isUsual = (request: Request): boolean =>
    failed.baselines.some(
      ({ events }) => countIn(events, request) >= Math.max(1, countIn(failed.run.events, request)),
    );
  // The text of the script may have been lost with the connection.
  const last = refused.findLast(
    request => !failed.broken.has(request.call.connection) && !isLoaded(request) && !isUsual(request),
  );
  if (last === undefined) return null;
  const same = refused.filter(({ call }) => hashOf(call) === hashOf(last.call));
  const times = same.length === 1 ? '' : ` ${same.length} times`;
  const text = `${requestText(last)} got NOSCRIPT${times}, and the program never loaded the script again`;
  const remedy = 'After NOSCRIPT, send the script with EVAL or SCRIPT LOAD, and repeat the call';
  return found(failed, { kind: 'never-reloaded', text, remedy }, same);
}

export function neverReconnected(failed: FailedRun): Finding | null {
  const refused = withError(failed, 'READONLY');
  const last = refused.at(-1);
  const same = refused.filter(({ call }) => call.connection === last?.call.connection);
  if (last === undefined || same.length < 2 || failed.after(last).some(({ operation }) => operation?.isWrite))
    return null;
  const text = `${plainCount(same.length, 'write')} got READONLY on a connection that led to a replica, the last being ${requestText(last)}, and the program never reconnected`;
  const remedy = 'Close the connection after READONLY, and connect again; in ioredis, use reconnectOnError';
  return found(failed, { kind: 'never-reconnected', text, remedy }, same);
}

const takesWork = (request: Request): boolean =>
  waits(request) ||
  request.operation?.commands.some(
    ({ command }) =>
      command.takes === true || hasTrait(command, 'moves-element') || hasTrait(command, 'delivers-entries'),
  ) === true;

/** Returns the last call with which the client has asked for work in a loop, if the client has sent nothing after this failed call. */
function lastAskOfClient(failed: FailedRun, last: Request): Request | undefined {
  const ask = failed.requests.findLast(
    each => each.call.connection === last.call.connection && takesWork(each),
  );
  const isLoop = failed.usual.every(usual => usual.filter(({ shape }) => shape === ask?.shape).length > 1);
  return isLoop && failed.after(last).length === 0 ? ask : undefined;
}

/**
 * Returns the last blocking call of a request that has ended with this failed call, while its process lived on. Job queues block on a
 * connection of their own, and share the others with their timers.
 */
function lastAskOfRequest({ requests, served }: FailedRun, { call: last }: Request): Request | undefined {
  const { origin, request, atMs } = last;
  if (origin === undefined || request === undefined || last.precedesHttpError === true) return undefined;
  const livesOn = requests.some(
    ({ call }) => call.origin?.process === origin.process && call.atMs >= atMs + LINGER_MS,
  );
  const goesOn = served.some(({ call }) => call.request === request && call.atMs > atMs);
  return livesOn && !goesOn
    ? requests.findLast(each => each.call.request === request && waits(each))
    : undefined;
}

/** A worker asks for work in a loop. It has stopped if it sent nothing more, while the rest of the program went on waiting. */
export function workerStopped(failed: FailedRun): Finding | null {
  for (const last of failed.requests.filter(({ call }) => failed.isFailed(call)).toReversed()) {
    const ask = lastAskOfClient(failed, last) ?? lastAskOfRequest(failed, last);
    if (ask === undefined) continue;
    const isReplaced = failed.served.some(
      ({ shape, call }) => shape === ask.shape && call.atMs > last.call.atMs,
    );
    if (isReplaced || !hasLingered(failed, last.call.atMs)) continue;
    const text = `${requestText(last)} of a worker failed ${failed.record.momentOf(last.call)}${failed.record.faultOf(last.call)}, and the worker never asked for work again`;
    const unsettled =
      last.call.reply === null ? '. If the call never returned, the client must reject or resend it' : '';
    const remedy = `Catch errors inside the loop of the worker, and go on after a pause${unsettled}`;
    return found(failed, { kind: 'worker-stopped', text, remedy }, [last]);
  }
  return null;
}

/** Returns the subscriptions whose connections broke, each with that time and with the subscription that replaced it. */
function brokenSubscriptions(failed: FailedRun) {
  return failed.served.flatMap(subscription => {
    const brokeAtMs = failed.broken.get(subscription.call.connection)?.atMs;
    if (brokeAtMs === undefined || !isNamed(subscription, SUBSCRIBE)) return [];
    const channels = subscription.call.args.slice(1);
    const isOwn = (other: Request): boolean => other.call.connection === subscription.call.connection;
    const again = failed
      .after(subscription)
      .find(
        other => !isOwn(other) && isNamed(other, SUBSCRIBE) && other.call.args.includes(channels[0] ?? ''),
      );
    const hasLeft = failed.run.events.some(
      event =>
        event.kind === 'call' &&
        event.connection === subscription.call.connection &&
        event.atMs >= subscription.call.atMs &&
        /unsubscribe$/i.test(event.args[0] ?? '') &&
        (event.args.length === 1 || event.args.includes(channels[0] ?? '')),
    );
    return hasLeft ? [] : [{ subscription, channels, brokeAtMs, again }];
  });
}

function publishedIn(
  failed: FailedRun,
  broken: ReturnType<typeof brokenSubscriptions>[number],
): readonly Request[] {
  const { subscription, channels, brokeAtMs, again } = broken;
  const matchers = channels.map(channel =>
    isNamed(subscription, /^psub/i) ? globMatcher(channel) : (name: string) => name === channel,
  );
  // The times of a fault's call and of the connections that it breaks may be in different milliseconds.
  const isInGap = (atMs: number): boolean => atMs >= brokeAtMs - 1 && atMs <= (again?.call.atMs ?? atMs);
  return failed.served.filter(
    request =>
      isNamed(request, /^s?publish$/i) &&
      isInGap(request.call.toldAtMs ?? request.call.atMs) &&
      matchers.some(matches => matches(request.call.args[1] ?? '')),
  );
}

export function neverResubscribed(failed: FailedRun): Finding | null {
  const broken = brokenSubscriptions(failed).find(
    ({ again, brokeAtMs }) =>
      again === undefined &&
      (hasLingered(failed, brokeAtMs) ||
        failed.record.connections.filter(({ kind, atMs }) => kind === 'opened' && atMs >= brokeAtMs).length >=
          failed.broken.size),
  );
  if (broken === undefined) return null;
  const { subscription, brokeAtMs } = broken;
  const text = `The connection that had sent ${requestText(subscription)} broke ${failed.record.momentOf({ atMs: brokeAtMs })}, and the program never subscribed again`;
  const remedy = 'Subscribe again after each reconnect: a subscription ends with its connection';
  return found(failed, { kind: 'never-resubscribed', text, remedy }, [
    subscription,
    ...publishedIn(failed, broken),
  ]);
}

export function missedMessage(failed: FailedRun): Finding | null {
  for (const broken of brokenSubscriptions(failed)) {
    const [message] = publishedIn(failed, broken);
    if (message === undefined) continue;
    const text = `${requestText(message)} was sent ${failed.record.momentOf(message.call)}, while the connection of its subscriber was broken, so the message was lost`;
    const remedy =
      'Pub/Sub keeps no messages: read the state again after a reconnect, or use a stream or a list';
    const requests = [message, broken.subscription, ...(broken.again === undefined ? [] : [broken.again])];
    return found(failed, { kind: 'missed-message', text, remedy }, requests);
  }
  return null;
}

/** The process was killed between a write and its EXPIRE, and the restarted program has left the key without a TTL. */
export function neverExpiresAfterCrash(failed: FailedRun): Finding | null {
  const crash = struckIn(failed.run).find(
    ({ effect }) => effect.kind === 'cause' && effect.event === 'crash',
  );
  const name = crash?.commands?.name ?? '';
  if (!/^p?expire(at)?$/.test(name)) return null;
  const limited = (failed.usual[0] ?? []).flatMap(request =>
    request.call.args[0]?.toLowerCase() === name ? (request.operation?.keys ?? []) : [],
  );
  const [key = ''] = lastingKeys(failed.record.operations, new Set(limited));
  const write = failed.served.find(({ operation }) => operation?.isWrite && operation.keys.includes(key));
  if (write === undefined) return null;
  const text = `The process was killed between ${requestText(write)} and its ${name.toUpperCase()}, so the key never expires`;
  return found(failed, { kind: 'never-expires', text, remedy: ONE_STEP }, [write]);
}
