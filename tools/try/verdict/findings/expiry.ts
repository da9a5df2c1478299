/**
 * Finds the harm that the expiry of a key has done. Every key with a TTL ends at some time, and a test that then misses its session shows
 * no bug. So under these faults only the data counts, and not the program's own result.
 *
 * @module
 */

import { type ClientFault, type ExpiryEvent, expiryOf } from '../../../../src/contract/calls/client-fault.ts';
import {
  actorOf,
  type RecordedCall,
  type RecordedEvent,
} from '../../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply, isInteger } from '../../../../src/contract/calls/recorded-reply.ts';
import { wordText } from '../../../../src/contract/calls/word-text.ts';
import { callsIn } from '../../search/calls.ts';
import { tokenCheckBefore } from '../../search/lock-releases.ts';
import { storesIfMissing } from '../../search/plan-extra-orders.ts';
import type { Ruling } from '../rules.ts';
import { withoutDatabase } from './change.ts';
import { commandText } from './describe.ts';
import {
  hashOf,
  isSingle,
  onlyCommand,
  operationsIn,
  type ProgramOperation,
  scriptsIn,
} from './operation.ts';
import { effectsOf, storeAfter, temporaryKeys } from './operation-effects.ts';
import { KEPT_LATER, NO_SOURCE_LINES } from './patterns/half-done.ts';
import { lacksOrigin } from './patterns/write-pairs.ts';
import { ProgramRecord, type RecordOptions } from './record.ts';

/** The call at which a key has expired. */
interface Expiry {
  readonly record: ProgramRecord;
  readonly operation: ProgramOperation;
  /** With its database, as in `0:session`. */
  readonly key: string;
  readonly name: string;
}

/** Returns, for each call, the first of its keys that had a TTL when the call came. */
export function expiringKeysIn(events: readonly RecordedEvent[]): ReadonlyMap<RecordedEvent, string> {
  const found = [...temporaryKeys(operationsIn(events))];
  return new Map(found.map(([{ call }, key]) => [call, withoutDatabase(key)]));
}

/** Returns another command in the place of this call, for a replay. */
const instead = (call: RecordedCall, args: readonly string[]): readonly ProgramOperation[] =>
  operationsIn([{ ...call, args, lengths: args.map(({ length }) => length), outcome: 'done', reply: null }]);

/** A write has created the key again, and the key now lasts for ever. Without the expiry, the same calls leave it a TTL. */
function createdWithoutTtl({ record, operation, key, name }: Expiry): Ruling | null {
  const { operations } = record;
  const at = operations.indexOf(operation);
  const expired = operations.toSpliced(at, 0, ...instead(operation.call, ['del', name]));
  const makers: ProgramOperation[] = [];
  const end = storeAfter(expired, (each, store) => {
    if (!store.isLasting(key)) makers.length = 0;
    else if (each.keys.includes(key)) makers.push(each);
  });
  const [write] = makers;
  if (write === undefined || !end.isLasting(key)) return null;
  // A program that has failed may have been about to set the TTL.
  if (!record.passesOwnChecks && write === operations.at(-1)) return null;
  const isLastingAfter = (count: number): boolean =>
    storeAfter(operations.slice(0, count)).ttlOf(key, 0) === -1;
  const isKeptLater = isLastingAfter(operations.length);
  // Such a write leaves no TTL in any case.
  if (isKeptLater && isLastingAfter(operations.indexOf(write) + 1)) return null;
  const renewal = record.nextAfter(
    write,
    each => each.call.outcome === 'refused' && isSingle(each, 'sets-expiry'),
  );
  const refusal = renewal === undefined ? '' : `. Then ${commandText(renewal)} failed`;
  const text = `${wordText(name)} never expires: its TTL ended just before ${commandText(operation)}, and ${write === operation ? 'this call' : commandText(write)} created it again without one${refusal}`;
  const remedy =
    'Set the TTL together with every write that can create the key, in a script or with MULTI and EXEC';
  const calls = write === operation ? [write] : [write, operation];
  const about = { kind: 'never-expires', text, harm: text, remedy } as const;
  if (isKeptLater) return record.ruling('tolerable-state', { ...about, doubt: KEPT_LATER }, calls);
  if (renewal !== undefined && lacksOrigin(write.call))
    return record.ruling('tolerable-state', { ...about, doubt: NO_SOURCE_LINES }, calls);
  return record.ruling('data-harmed', about, calls);
}

/** A plain DEL has freed a lock that another client took after the expiry, and that this client too meant to free. */
function freedOthersLock({ record, operation, key, name }: Expiry): Ruling | null {
  const { call } = operation;
  const sentAtMs = call.atMs - (call.held?.forMs ?? 0);
  const takes = record.operations.filter(each => each.keys.includes(key) && storesIfMissing(each.call.args));
  const take = takes.find(
    ({ call: other }) => other.atMs >= sentAtMs && other.atMs <= call.atMs && !isEmptyReply(other.reply),
  );
  if (take === undefined || actorOf(take.call) === actorOf(call) || !isInteger(call.reply, 1)) return null;
  const isDelete = isSingle(operation, 'deletes-key');
  const text = `The lock ${wordText(name)} expired while ${commandText(operation)} was on its way. Another client took it with ${commandText(take)}, and the first ${isDelete ? 'deleted the lock of the other client' : 'did not notice'}`;
  const remedy =
    'Store a token in the lock, and release or renew it with a script that fails without that token';
  const rule = isDelete ? 'data-harmed' : 'harmless';
  return record.ruling(rule, { kind: 'lock-overtime', text, remedy }, [operation, take]);
}

const NO_RIVAL =
  'a key expired between the check of its value and its DEL. That is harmless if no other client stores the key, and wrong for a lock';

/** A lock has expired between the GET that compares its token and its DEL. No other client has taken it, so the record shows no harm. */
function expiredAfterCheck({ record, operation, name }: Expiry): Ruling | null {
  const calls = callsIn(record.events);
  const release = calls.find(({ event }) => event === operation.call);
  const check = release && tokenCheckBefore(release, calls);
  const read = record.operations.find(({ call }) => call === check?.event);
  if (read === undefined || !isInteger(operation.call.reply, 0)) return null;
  const text = `${wordText(name)} expired between ${commandText(read)} and ${commandText(operation)}. If another client takes the lock in that moment, the second call frees the lock of that client`;
  const remedy = 'Compare the token and delete the key in one script';
  return record.ruling('tolerable-state', { kind: 'lock-overtime', doubt: NO_RIVAL, text, remedy }, [
    operation,
    read,
  ]);
}

/** The TTL that a key has when a replayed script begins. If it has another afterwards, the script has renewed it. */
const MARKED_TTL_MS = 1499;

/**
 * Returns a script that runs this one, and returns the key's value and TTL afterwards.
 *
 * @param left what TTL and PTTL reply for the key; null: it has expired
 */
const probeOf = (script: string, left: number | null): string => `local key, real = table.remove(ARGV), redis
${left === null ? "real.call('del', key)" : `real.call('pexpire', key, ${MARKED_TTL_MS})`}
local function shadow(call) return function(name, first, ...)
  if first == nil then return call(name) end
  local isAsked = string.match(string.lower(name), '^p?ttl$') and first == key
  if isAsked and real.call('pttl', key) == ${MARKED_TTL_MS} then return ${left ?? -2} end
  return call(name, first, ...)
end end
local redis = setmetatable({ call = shadow(real.call), pcall = shadow(real.pcall) }, { __index = real })
local function run() ${script}
end
run()
return real.sha1hex(real.call('dump', key) or '') .. ' ' .. real.call('pttl', key)`;

/**
 * In its last millisecond, a key of Redis has a PTTL of 0. No live call can be timed that exactly, so the script is replayed: with a TTL
 * of 1, with one of 0, and after the expiry. It must treat the key as one that lives, or as one that has ended, and not as both.
 */
function renewedWindow({ record, operation, name }: Expiry): Ruling | null {
  const only = onlyCommand(operation);
  const script = only?.cachedScript ?? scriptsIn(record.events).get(hashOf(operation.call) ?? '');
  if (script === undefined || only?.command.family !== 'scripting') return null;
  const before = record.operations.slice(0, record.operations.indexOf(operation));
  const [alive, edge, ended] = [1, 0, null].map(left => {
    const probe = instead(operation.call, ['eval', probeOf(script, left), ...only.args.slice(1), name]);
    const [result] = effectsOf([...before, ...probe], probe).values();
    const [value, ttlMs] = typeof result?.reply === 'string' ? result.reply.split(' ') : [];
    return { value, isRenewed: Number(ttlMs) > 0 && Number(ttlMs) !== MARKED_TTL_MS };
  });
  const isMixed =
    edge?.isRenewed &&
    !alive?.isRenewed &&
    ended?.isRenewed &&
    edge.value === alive?.value &&
    edge.value !== ended.value;
  if (isMixed !== true) return null;
  const text = `${commandText(operation)} gives ${wordText(name)} a new TTL when its old one reads 0, but keeps its old value: a new window begins with the old count`;
  const remedy =
    'A key with a TTL of 0 still exists. Test for a TTL below 0, or reset the value when you renew the TTL';
  return record.ruling('data-harmed', { kind: 'window-renewed', text, remedy }, [operation]);
}

const HARMS = {
  expire: expiry => createdWithoutTtl(expiry) ?? expiredAfterCheck(expiry),
  takeover: freedOthersLock,
  'last-moment': renewedWindow,
} satisfies Record<ExpiryEvent, (expiry: Expiry) => Ruling | null>;

/** @param struck the faults that have struck */
export function expiryRulings(
  events: readonly RecordedEvent[],
  struck: readonly ClientFault[],
  options: RecordOptions,
): readonly Ruling[] {
  const record = new ProgramRecord(events, options);
  return struck.flatMap(fault => {
    const event = expiryOf(fault);
    const operation = record.operations.find(({ call }) => call.held?.fault === fault.id);
    if (event === null || operation === undefined) return [];
    const key = event === 'takeover' ? operation.keys[0] : temporaryKeys(record.operations).get(operation);
    if (key === undefined) return [];
    return HARMS[event]({ record, operation, key, name: withoutDatabase(key) }) ?? [];
  });
}
