/**
 * Finds the ways in which a program stays dead after a fault is over. The record shows each of them, so they are causes, not guesses.
 *
 * @module
 */

import { plainCount } from '../../../src/base/text/count.ts';
import type { FindingKind } from '../../../src/contract/calls/finding.ts';
import { errorCodeOf, isInteger, leavesOf } from '../../../src/contract/calls/recorded-reply.ts';
import { isCommandWith, scriptFormOf, scriptTextIn } from '../../../src/store/kv/command-facts.ts';
import { hasTrait } from '../../../src/store/kv/execution/usage.ts';
import { globMatcher } from '../../../src/store/kv/glob.ts';
import { callsIn } from '../search/calls.ts';
import { targetCallOf } from './causes.ts';
import { exitText } from './exit-text.ts';
import type { FailedRun } from './failed-calls.ts';
import type { Finding } from './finding.ts';
import { commandText } from './findings/describe.ts';
import {
  alikeIn,
  hashOf,
  isNamed,
  type ProgramOperation,
  requestsIn,
  SUBSCRIBE,
  shareKey,
  waits,
} from './findings/operation.ts';
import { storeAfter } from './findings/operation-effects.ts';
import { ONE_STEP } from './findings/patterns/half-done.ts';
import { firedFaultsIn, hasFailed, hasHung, type ObservedRun } from './run.ts';

/** A program that ends this much later than without faults has waited for something. */
const LINGER_MS = 1_000;
/** A client subscribes again only after its handshake, which may take this long on a busy machine. */
const HANDSHAKE_MS = 150;
const MAX_SHOWN = 3;

export const RELOAD_SCRIPT = 'After NOSCRIPT, send the script with EVAL or SCRIPT LOAD, and repeat the call';
export const KEEP_WORKING = 'Catch errors inside the loop of the worker, and go on after a pause';
export const SUBSCRIBE_AGAIN =
  'Subscribe again after each reconnect: a subscription ends with its connection';

/** @param what without a full stop */
function found(
  failed: FailedRun,
  kind: FindingKind,
  what: string,
  remedy: string,
  requests: readonly ProgramOperation[],
): Finding {
  const text = hasFailed(failed.run) ? `${what}: ${exitText(failed.run.end)}` : what;
  return failed.record.finding({ kind, text, remedy }, requests.slice(0, MAX_SHOWN));
}

const withError = ({ events }: ObservedRun, code: string): readonly ProgramOperation[] =>
  requestsIn(events).filter(({ call }) => leavesOf(call.reply).some(leaf => errorCodeOf(leaf) === code));

/** Leaves out the time before the first call, because the start of a process varies by seconds on a busy machine. */
const workMsOf = ({ beganAtMs, end, events }: ObservedRun): number =>
  beganAtMs + end.elapsedMs - (events.find(({ kind }) => kind === 'call')?.atMs ?? beganAtMs);

function hasLingered({ run, baselines, endMs }: FailedRun, sinceMs: number): boolean {
  const usualMs = Math.max(...baselines.map(workMsOf));
  return hasHung(run) || Math.min(endMs - sinceMs, workMsOf(run) - usualMs) >= LINGER_MS;
}

/** redis-py drops the code of this error. */
const MISSING_SCRIPT = /NOSCRIPT|No matching script/;
const BEFORE_SCRIPT = /^(multi|exec|script load|client|hello|select)\b/i;

/** A transaction of redis-py sends SCRIPT EXISTS before each use of a script, so its next use loads the script. */
function isCheckedEachTime({ events }: ObservedRun, { call }: ProgramOperation): boolean {
  const before = events
    .slice(0, events.indexOf(call))
    .flatMap(each => (each.kind === 'call' && each.outcome === 'done' ? each.args.slice(0, 2).join(' ') : []))
    .findLast(words => !BEFORE_SCRIPT.test(words));
  return (
    /^exec$/i.test(call.args[0] ?? '') &&
    /\.py:\d+$/.test(call.source ?? '') &&
    /^script exists$/i.test(before ?? '')
  );
}

export function neverReloaded(failed: FailedRun): Finding | null {
  // Another error has ended the program, perhaps that of the call with the text of the script.
  if (!MISSING_SCRIPT.test(failed.run.hookReport?.failedWith?.error ?? 'NOSCRIPT')) return null;
  const isLoaded = ({ call: missing }: ProgramOperation): boolean =>
    failed.run.events.some(call => {
      if (call.kind !== 'call' || call.atMs < missing.atMs) return false;
      // A program that sends the text has reacted rightly, even if a fault strikes that call too.
      const hasText = scriptTextIn(call.args) !== undefined;
      const isFound =
        scriptFormOf(call.args[0]) === 'hash' && call.outcome === 'done' && !failed.isFailed(call);
      // The hash is unknown for a transaction, and for a script that the record has cut.
      return (hasText || isFound) && (hashOf(missing) ?? hashOf(call)) === (hashOf(call) ?? hashOf(missing));
    });
  const refusalsIn = (run: ObservedRun, like: ProgramOperation) =>
    withError(run, 'NOSCRIPT').filter(({ call }) => hashOf(call) === hashOf(like.call));
  // The program copes with as many NOSCRIPT errors without faults, so something else has ended it before it sent the script.
  const isUsual = (request: ProgramOperation): boolean =>
    failed.baselines.some(
      usual => refusalsIn(usual, request).length >= refusalsIn(failed.run, request).length,
    );
  // The text of the script may have been lost with the connection.
  const last = withError(failed.run, 'NOSCRIPT').findLast(
    request =>
      !failed.broken.has(request.call.connection) &&
      !isLoaded(request) &&
      !isUsual(request) &&
      !isCheckedEachTime(failed.run, request),
  );
  if (last === undefined) return null;
  const same = refusalsIn(failed.run, last).filter(request => !isLoaded(request));
  const times = same.length === 1 ? '' : ` ${same.length} times`;
  const text = `${commandText(last)} got NOSCRIPT${times}, and the program never loaded the script again`;
  return found(failed, 'never-reloaded', text, RELOAD_SCRIPT, same);
}

export function neverReconnected(failed: FailedRun): Finding | null {
  const refused = withError(failed.run, 'READONLY');
  const last = refused.at(-1);
  const same = refused.filter(({ call }) => call.connection === last?.call.connection);
  if (last === undefined || same.length < 2) return null;
  // A request may still hold the old connection after the program has opened a new one.
  const showsRecovery = ({ isWrite, call }: ProgramOperation): boolean =>
    isWrite && (call.atMs >= last.call.atMs || call.connection === last.call.connection);
  if (failed.after(same[0] ?? last).some(showsRecovery)) return null;
  const text = `${plainCount(same.length, 'write')} got READONLY on a connection that led to a replica, the last being ${commandText(last)}, and the program never reconnected`;
  const remedy = 'Close the connection after READONLY, and connect again; in ioredis, use reconnectOnError';
  return found(failed, 'never-reconnected', text, remedy, same);
}

/**
 * The same two causes for a program that has not failed. Such a program may pass one error on and recover with its next call, so a later
 * call must have got the error too. It may also do the work of a missing script with other commands.
 */
export function keepsFailing(failed: FailedRun): Finding | null {
  const finding = neverReloaded(failed) ?? neverReconnected(failed);
  const firstCall = failed.run.events[(finding?.calls[0]?.line ?? 0) - 1];
  const first = failed.lost.find(({ call }) => call === firstCall);
  if (finding === null || first === undefined) return null;
  const toldAtMs = first.call.toldAtMs ?? Infinity;
  // A call of the same millisecond may have left before the error arrived.
  const isSameError = (other: ProgramOperation): boolean =>
    other.call.atMs > toldAtMs &&
    errorCodeOf(other.call.reply) === errorCodeOf(first.call.reply) &&
    (finding.kind !== 'never-reloaded' || hashOf(other.call) === hashOf(first.call));
  // The runs differ in length, so compare the number of calls for each call like the failed one.
  const rateIn = (requests: readonly ProgramOperation[], other: ProgramOperation): number =>
    alikeIn(requests, other).length / Math.max(1, alikeIn(requests, first).length);
  // Immediate retries of the failed call lower that rate, so a higher number counts too.
  const isRetried = failed.requests[failed.requests.indexOf(first) + 1]?.identity === first.identity;
  const isSubstitute = (other: ProgramOperation): boolean =>
    failed.usual.every(
      usual =>
        rateIn(failed.requests, other) > rateIn(usual, other) ||
        (isRetried && alikeIn(failed.requests, other).length > alikeIn(usual, other).length),
    );
  const later = failed.served.filter(
    other => other.call.atMs >= toldAtMs && (first.keys.length === 0 || shareKey(other, first)),
  );
  const hasOtherWay = [...new Map(later.map(each => [each.shape, each])).values()].some(isSubstitute);
  return failed.lost.some(isSameError) && !hasOtherWay ? finding : null;
}

export const takesWork = (request: ProgramOperation): boolean =>
  waits(request) ||
  request.commands.some(
    ({ command }) =>
      command.takes || hasTrait(command, 'moves-element') || hasTrait(command, 'delivers-entries'),
  );

/** Returns the last call with which the client has asked for work in a loop, if the client has sent nothing after this failed call. */
function lastAskOfClient(failed: FailedRun, last: ProgramOperation): ProgramOperation | undefined {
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
function lastAskOfRequest(
  { requests, served }: FailedRun,
  { call: last }: ProgramOperation,
): ProgramOperation | undefined {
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
  for (const last of failed.lost.toReversed()) {
    const ask = lastAskOfClient(failed, last) ?? lastAskOfRequest(failed, last);
    if (ask === undefined) continue;
    const isReplaced = alikeIn(failed.served, ask).some(({ call }) => call.atMs > last.call.atMs);
    if (isReplaced || !hasLingered(failed, last.call.atMs)) continue;
    const text = `${commandText(last)} of a worker failed ${failed.record.momentOf(last.call)}${failed.record.faultOf(last.call)}, and the worker never asked for work again`;
    const unsettled =
      last.call.reply === null ? '. If the call never returned, the client must reject or resend it' : '';
    const remedy = `${KEEP_WORKING}${unsettled}`;
    return found(failed, 'worker-stopped', text, remedy, [last]);
  }
  return null;
}

/** Returns the subscriptions whose connections broke, each with the one that replaced it and the messages in between. */
function brokenSubscriptions(failed: FailedRun) {
  return failed.served.flatMap(subscription => {
    const brokeAtMs = failed.broken.get(subscription.call.connection)?.atMs;
    if (brokeAtMs === undefined || !isNamed(subscription, SUBSCRIBE)) return [];
    const {
      connection,
      atMs,
      args: [, ...channels],
    } = subscription.call;
    const hasLeft = failed.run.events.some(call => {
      if (call.kind !== 'call' || call.connection !== connection || call.atMs < atMs) return false;
      return (
        /unsubscribe$/i.test(call.args[0] ?? '') &&
        (call.args.length === 1 || call.args.includes(channels[0] ?? ''))
      );
    });
    const again = failed
      .after(subscription)
      .find(
        other =>
          other.call.connection !== connection &&
          isNamed(other, SUBSCRIBE) &&
          other.call.args.includes(channels[0] ?? ''),
      );
    const isMeant = (name = ''): boolean =>
      channels.some(channel =>
        isNamed(subscription, /^psub/i) ? globMatcher(channel)(name) : name === channel,
      );
    const isInGap = ({ call: { atMs: sentAtMs, toldAtMs, reply } }: ProgramOperation): boolean => {
      const endMs = toldAtMs ?? sentAtMs;
      // The reply may come after the new subscription. It counts the receivers.
      const startMs = isInteger(reply, 0) ? sentAtMs : endMs;
      // The times of a fault's call and of the connections that it breaks may be in different milliseconds.
      return endMs >= brokeAtMs - 1 && startMs <= (again?.call.atMs ?? startMs);
    };
    const missed = failed.served.filter(
      each => isNamed(each, /^s?publish$/i) && isInGap(each) && isMeant(each.call.args[1]),
    );
    return hasLeft ? [] : [{ subscription, brokeAtMs, again, missed }];
  });
}

export function neverResubscribed(failed: FailedRun): Finding | null {
  // The record lacks a subscription that was still held when the run ended.
  if (
    failed.run.injections.some(
      ({ effect, commands }) => effect.kind === 'hold' && SUBSCRIBE.test(commands?.name ?? ''),
    )
  )
    return null;
  const opened = failed.record.connections.filter(({ kind }) => kind === 'opened');
  for (const { subscription, brokeAtMs, again, missed } of brokenSubscriptions(failed)) {
    const isBack = ({ atMs }: { readonly atMs: number }): boolean =>
      atMs >= brokeAtMs && atMs <= failed.endMs - HANDSHAKE_MS;
    const areAllBack = opened.filter(isBack).length >= failed.broken.size;
    if (again !== undefined || !(areAllBack || hasLingered(failed, brokeAtMs))) continue;
    const text = `The connection that had sent ${commandText(subscription)} broke ${failed.record.momentOf({ atMs: brokeAtMs })}, and the program never subscribed again`;
    return found(failed, 'never-resubscribed', text, SUBSCRIBE_AGAIN, [subscription, ...missed]);
  }
  return null;
}

export function missedMessage(failed: FailedRun): Finding | null {
  const {
    subscription,
    again,
    missed = [],
  } = brokenSubscriptions(failed).find(each => each.missed.length > 0) ?? {};
  // A subscriber may also have lost its connection before it subscribed.
  const isUnheard = (each: ProgramOperation): boolean =>
    isNamed(each, /^s?publish$/i) &&
    isInteger(each.call.reply, 0) &&
    failed.counterpartOf(each) !== undefined &&
    failed.isUnusual(each);
  // The subscriber may lose its connection only after the publisher has got its reply.
  const cut = firedFaultsIn(failed.run).find(
    ({ effect }) => effect.kind === 'cause' && effect.event === 'cut-message',
  );
  const cutCall = cut && targetCallOf(cut, callsIn(failed.run.events))?.event;
  const message =
    failed.served.find(({ call }) => call === cutCall) ??
    missed[0] ??
    (failed.broken.size > 0 ? failed.served.find(isUnheard) : undefined);
  if (message === undefined) return null;
  const text = `${commandText(message)} was sent ${failed.record.momentOf(message.call)}, while the connection of its subscriber was broken, so the message was lost`;
  const parser =
    cut === undefined
      ? ''
      : '. If later messages are wrong too, the client has kept half of this one: upgrade it';
  const remedy = `Pub/Sub keeps no messages: read the state again after a reconnect, or use a stream or a list${parser}`;
  return found(failed, 'missed-message', text, remedy, [message, subscription ?? [], again ?? []].flat());
}

/** A message changes no data, so only the failure of the program shows that its second delivery matters. */
export function repeatedMessage(failed: FailedRun): Finding | null {
  const first = failed.lost.find(each => isNamed(each, /^s?publish$/i) && each.call.outcome === 'done');
  const [again] = first === undefined ? [] : alikeIn(failed.after(first), first, 'identity');
  if (first === undefined || again === undefined || isInteger(again.call.reply, 0)) return null;
  const text = `${commandText(first)} was executed, but its reply was lost. The client sent it again, so the subscribers got it twice`;
  const remedy = 'Give each message an id, and let the subscribers skip an id that they have seen';
  return {
    ...found(failed, 'sent-twice', text, remedy, [first, again]),
    harm: 'the subscribers got the message twice',
  };
}

/** The process was killed between a write and its EXPIRE, and the restarted program has left the key without a TTL. */
export function neverExpiresAfterCrash(failed: FailedRun): Finding | null {
  const crash = firedFaultsIn(failed.run).find(
    ({ effect }) => effect.kind === 'cause' && effect.event === 'crash',
  );
  const name = crash?.commands?.name ?? '';
  if (!isCommandWith(name, 'sets-expiry')) return null;
  const end = storeAfter(failed.record.operations);
  const limited = failed.usual[0]?.flatMap(({ call, keys }) =>
    call.args[0]?.toLowerCase() === name ? keys : [],
  );
  const key = limited?.find(each => end.isLasting(each)) ?? '';
  const write = failed.served.find(({ isWrite, keys }) => isWrite && keys.includes(key));
  if (write === undefined) return null;
  const text = `The process was killed between ${commandText(write)} and its ${name.toUpperCase()}, so the key never expires`;
  return found(failed, 'never-expires', text, ONE_STEP, [write]);
}
