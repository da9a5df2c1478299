/**
 * Finds work that was done twice because two clients looked for the same key, both found nothing, and both went on.
 *
 * Clients fill a cache in the same way, and do no harm. So a key only counts if both clients also sent the same other write, which changed
 * the data both times, or if the program uses the key as a lock. The way in which a program uses a key tells a claim from a cache.
 *
 * @module
 */

import { actorOf } from '../../../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply } from '../../../../../src/contract/calls/recorded-reply.ts';
import { hasTrait, mayCompare } from '../../../../../src/store/kv/execution/usage.ts';
import { groupBy } from '../../../search/grouping.ts';
import { isOfTest } from '../../../search/own-calls.ts';
import type { Ruling } from '../../rules.ts';
import { commandText } from '../describe.ts';
import type { Weight } from '../designs/designs.ts';
import {
  isExecuted,
  isSingle,
  onlyCommand,
  type ProgramOperation,
  shareKey,
  storedBy,
} from '../operation.ts';
import { effectsOf } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';
import { belongTogether } from './write-pairs.ts';

/** A client that found nothing in a key, and wrote the key afterwards. */
interface Claim {
  readonly read: ProgramOperation;
  readonly write: ProgramOperation;
}

const ALWAYS_TWICE =
  'two clients found no mark and did the same work, also in each run without faults. That is harmless if each client is meant to do it, and wrong if the mark should prevent that';

const MAY_BE_CACHE =
  'two clients found no value, and both made the same other write. That is harmless if the key is a cache, and wrong if it should prevent that';
const MAY_BE_LOCK =
  'two requests found no value, both stored one, and the program deletes it later. That is harmless if the key is a cache, and wrong if it is a lock';
const MAY_BE_UNIQUE =
  'two requests found that a key does not exist, and one overwrote the value of the other. That is harmless if either value will do, and wrong for a unique name or a lock';

/** A mark says only that something was done, so it is no content of a cache. */
const MARK = /^(?:1|[a-z][a-z _-]{1,20})$/i;

/** Each claim needs a replay, and the first ones show how the program uses its key. */
const MAX_CLAIMS = 5;

/** Name of what an operation claims: a key, or a field or member in it. */
function placeOf(operation: ProgramOperation): string {
  const { command, args } = onlyCommand(operation) ?? { args: [] };
  const isPart = command?.family === 'hash' || command?.family === 'set';
  return JSON.stringify([operation.keys, isPart ? args[1] : null]);
}

function findsNothing(operation: ProgramOperation): boolean {
  const only = onlyCommand(operation);
  return only !== undefined && hasTrait(only.command, 'looks-up') && isEmptyReply(operation.call.reply);
}

/** With a condition such as NX, the store decides which client is the first. */
function claims(operation: ProgramOperation): boolean {
  const stored = storedBy(operation);
  if (stored === null || stored.condition !== undefined || stored.returnsOld) return false;
  return operation.call.outcome === 'done';
}

const storedValueOf = ({ write }: Claim): string | null => storedBy(write)?.value ?? null;

const storesMark = (claim: Claim): boolean => MARK.test(storedValueOf(claim) ?? '1');

/** EXISTS and its relatives return no value, so their key cannot serve as a cache. */
const onlyAsksIfPresent = ({ read }: Claim): boolean => read.call.reply?.type === 'integer';

function claimsIn(operations: readonly ProgramOperation[]): readonly Claim[] {
  const reads = new Map<string, ProgramOperation>();
  return operations.flatMap(write => {
    const asked = `${actorOf(write.call)} ${placeOf(write)}`;
    if (findsNothing(write)) reads.set(asked, write);
    const read = claims(write) ? reads.get(asked) : undefined;
    return read !== undefined && reads.delete(asked) ? { read, write } : [];
  });
}

/** Returns, for each place, the first two claims that were made at once. */
function doubleClaimsIn(operations: readonly ProgramOperation[]): readonly (readonly [Claim, Claim])[] {
  return [...groupBy(claimsIn(operations), ({ write }) => placeOf(write)).values()].flatMap(own => {
    const one = own.find(each => own.some(other => isAtOnce(each, other)));
    const other = one && own.find(each => isAtOnce(one, each));
    return one && other ? [[one, other] as const] : [];
  });
}

/** True if the other client looked before the first one had written. */
const isAtOnce = (one: Claim, other: Claim): boolean =>
  actorOf(one.read.call) !== actorOf(other.read.call) &&
  other.read.call.atMs < (one.write.call.toldAtMs ?? Number.POSITIVE_INFINITY) &&
  one.read.call.atMs < (other.write.call.toldAtMs ?? Number.POSITIVE_INFINITY);

/** Counting misses or visits once more does no harm. */
function countsOne(operation: ProgramOperation): boolean {
  const only = onlyCommand(operation);
  return Math.abs(only?.command.increment?.(only.args) ?? 0) === 1;
}

/** Returns the other writes of a client from its look at the key on, until it looks for something else. */
function workFor(record: ProgramRecord, { read, write }: Claim): readonly ProgramOperation[] {
  const own = record.operations.filter(({ call }) => actorOf(call) === actorOf(read.call));
  const next = own.findIndex((operation, place) => place > own.indexOf(write) && !operation.isWrite);
  return own
    .slice(own.indexOf(read), next === -1 ? undefined : next)
    .filter(each => isExecuted(each) && !shareKey(each, write) && !countsOne(each));
}

/** `lock`: only a lock is used like this. `maybe`: a cache that the program invalidates has the same calls. */
type LockUse = 'lock' | 'maybe' | 'no';

/** Tells from the way in which the program ends a claim whether its key is a lock. */
function lockUseOf(claim: Claim, operations: readonly ProgramOperation[]): LockUse {
  const { write } = claim;
  const token = storedValueOf(claim);
  const later = operations
    .slice(operations.indexOf(write) + 1)
    .filter(each => each.isWrite && shareKey(each, write) && !isSingle(each, 'sets-expiry'));
  const release = later.find(({ call }) => actorOf(call) === actorOf(write.call)) ?? later[0];
  if (release === undefined || token === null) return 'no';
  const hasToken = release.commands.some(
    ({ command, args }) =>
      mayCompare(command) && args.slice(command.script === undefined ? 1 : 2).includes(token),
  );
  const removesKey = effectsOf(operations, [release])
    .get(release)
    ?.changes.some(({ after }) => after === null);
  if (removesKey !== true || (isOfTest(release.call) && !isOfTest(write.call))) return 'no';
  const hasTtl = write.commands.some(({ command, args }) => command.ttlMs?.(args) != null);
  const isOneOperation = write.call.testLine !== undefined && belongTogether(write.call, release.call);
  return hasToken || isOneOperation || (onlyAsksIfPresent(claim) && hasTtl) ? 'lock' : 'maybe';
}

function conditionalFormOf(write: ProgramOperation): string {
  const family = onlyCommand(write)?.command.family;
  if (family === 'hash') return 'HSETNX';
  return family === 'set' ? 'the reply of SADD' : 'SET … NX';
}

/** Finds a lock or a name that two requests took. A request may fail before its release, so the run without faults shows the use of the key too. */
export const lockedTwice = (record: ProgramRecord): readonly Ruling[] =>
  doubleClaimsIn(record.operations).flatMap(([one, other]) => {
    const isSameLine = ({ write }: Claim): boolean =>
      (write.call.source ?? write.shape) === (one.write.call.source ?? one.write.shape);
    const uses = [record.operations, ...record.usual.slice(-1)].flatMap(operations =>
      claimsIn(operations)
        .filter(isSameLine)
        .slice(0, MAX_CLAIMS)
        .map(claim => lockUseOf(claim, operations)),
    );
    const holdsContent =
      storedValueOf(one) === storedValueOf(other) && !storesMark(one) && !onlyAsksIfPresent(one);
    const isLock = uses.includes('lock');
    const mayBeLock = uses.includes('maybe') && !holdsContent;
    const isOverwritten = onlyAsksIfPresent(one) && storedValueOf(one) !== storedValueOf(other);
    if (!isLock && !mayBeLock && !isOverwritten) return [];
    const harm = `two requests found the ${isLock ? 'lock' : 'key'} free, and both took it`;
    const text = `${commandText(one.read)} and ${commandText(one.write)} are two calls: ${harm}`;
    const remedy = `Take the ${isLock ? 'lock' : 'key'} in one call, with ${conditionalFormOf(one.write)}`;
    const about = { kind: 'claimed-twice', text, harm, remedy } as const;
    const calls = [one.read, other.read, one.write, other.write];
    if (isLock) return record.ruling('data-harmed', about, calls);
    return record.ruling(
      'tolerable-state',
      { ...about, doubt: isOverwritten ? MAY_BE_UNIQUE : MAY_BE_LOCK },
      calls,
    );
  });

/** Whether the same line also does this work for a client that has not found the key empty. The key then does not guard the work. */
function isUnguarded(
  operations: readonly ProgramOperation[],
  { read }: Claim,
  work: ProgramOperation,
): boolean {
  const guarded = new Set(
    operations
      .filter(each => findsNothing(each) && placeOf(each) === placeOf(read))
      .map(({ call }) => actorOf(call)),
  );
  return operations.some(
    each =>
      each.identity === work.identity &&
      each.call.source === work.call.source &&
      isExecuted(each) &&
      each.isAnswered &&
      !guarded.has(actorOf(each.call)),
  );
}

/** Returns the rule for work that two clients have done twice. */
function weightOfWork(
  record: ProgramRecord,
  [one, other]: readonly [Claim, Claim],
  work: ProgramOperation,
): Omit<Weight, 'remedy'> {
  const hasOwnTokens = storedValueOf(one) !== storedValueOf(other);
  const precedesWork = record.placeOf(one.write) < record.placeOf(work);
  const isClaim = onlyAsksIfPresent(one) || storesMark(one) || (hasOwnTokens && precedesWork);
  if (!isClaim)
    return hasOwnTokens
      ? { rule: 'tolerable-state', doubt: MAY_BE_CACHE }
      : { rule: 'harmless', excuse: 'a cache' };
  return record.timesExecuted(work).usual.includes(1)
    ? { rule: 'data-harmed' }
    : { rule: 'tolerable-state', doubt: ALWAYS_TWICE };
}

/** Without a run that had no faults, nothing is known about the usual work. */
export const claimedTwice = (record: ProgramRecord): readonly Ruling[] =>
  (record.usual.length === 0 ? [] : doubleClaimsIn(record.operations)).flatMap(([one, other]) => {
    const isUsual = record.usual.every(usual =>
      doubleClaimsIn(usual).some(([{ read }]) => read.shape === one.read.shape),
    );
    const others = new Map(workFor(record, other).map(operation => [operation.identity, operation]));
    for (const first of workFor(record, one)) {
      const second = others.get(first.identity);
      const isOnce = record.timesExecuted(first).usual.includes(1);
      if (second === undefined || !(isOnce || isUsual)) continue;
      if (!isOnce && isUnguarded(record.operations, one, first)) continue;
      if ([...effectsOf(record.operations, [first, second]).values()].some(each => each.changes.length === 0))
        continue;
      const text =
        `${commandText(one.read)} told two clients ${record.momentOf(one.read.call)} that there is nothing, both went on, ` +
        `and ${commandText(first)} was executed twice`;
      const remedy =
        'Let the store decide who is the first, with SET … NX or the reply of SADD, before the work begins';
      const { rule, ...weight } = weightOfWork(record, [one, other], first);
      return record.ruling(rule, { kind: 'claimed-twice', text, remedy, ...weight }, [
        one.read,
        other.read,
        first,
        second,
      ]);
    }
    return [];
  });
