/**
 * Judges a run that has failed under the fault `expire`. Every key with a TTL ends at some time, so a check that then misses the key shows
 * no bug. An owner that does not notice the loss of its lock is a risk.
 *
 * @module
 */
import { expiryOf } from '../../../src/contract/calls/client-fault.ts';
import { actorOf } from '../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply, leavesOf } from '../../../src/contract/calls/recorded-reply.ts';
import { storesIfMissing } from '../search/plan-extra-orders.ts';
import { NOTICE_LOSS } from './causes.ts';
import { exitText } from './exit-text.ts';
import { FailedRun } from './failed-calls.ts';
import { commandText } from './findings/describe.ts';
import { type ProgramOperation, shareKey } from './findings/operation.ts';
import type { Ruling } from './rules.ts';
import { firedFaultsIn, type ObservedRun } from './run.ts';

const UNNOTICED =
  'a key expired, and its owner went on as if it had not. That is harmless if the TTL is longer than any pause, and wrong for a lock that must notice its loss';

function missedKey({ record, run }: FailedRun, read: ProgramOperation): Ruling {
  const text = `${commandText(read)} found that its key had expired: ${exitText(run.end)}`;
  const excuse = 'the read of an expired key';
  const remedy = 'Every key with a TTL ends at some time';
  const finding = record.finding({ kind: 'check-failed', text, excuse, remedy }, [read]);
  return { rule: 'harmless', finding };
}

/** Whether the reply differs from that without faults. A script or a transaction returns its count in a list. */
function hasOtherReply(failed: FailedRun, request: ProgramOperation): boolean {
  if (failed.isUnusual(request)) return true;
  const [own, usual] = [request.call, failed.counterpartOf(request)].map(call =>
    leavesOf(call?.reply ?? null).map(leaf => (leaf.type === 'integer' ? leaf.value : leaf.type)),
  );
  return request.call.reply?.type === 'array' && String(own) !== String(usual);
}

/** A rival takes a lock with NX or a script, and with the same line as its owner. */
function takesLockOf(read: ProgramOperation, earlier: readonly ProgramOperation[]): boolean {
  const lineOf = ({ call, shape }: ProgramOperation): string => call.source ?? shape;
  const mayTake = read.commands.some(
    ({ command, args }) => command.family === 'scripting' || storesIfMissing([command.name, ...args]),
  );
  return mayTake && earlier.some(each => lineOf(each) === lineOf(read));
}

/** Returns null if the record shows no call that has met an expired key. */
export function ruleOnExpiry(run: ObservedRun, baselines: readonly ObservedRun[]): Ruling | null {
  const fault = firedFaultsIn(run).find(expiryOf);
  if (fault === undefined) return null;
  const failed = new FailedRun(run, baselines);
  const { served, record } = failed;
  const held = failed.requests.find(({ call }) => call.held?.fault === fault.id);
  if (held === undefined) return null;
  // After NOSCRIPT, the call that follows with the text of the script meets the key.
  const target = [held, ...failed.after(held)].find(each => served.includes(each) && shareKey(each, held));
  if (expiryOf(fault) === 'takeover') {
    // Only the reply to this call can tell the owner that another client has its lock.
    const hasLearnedNothing = target?.isAnswered === true && !hasOtherReply(failed, target);
    return hasLearnedNothing ? null : missedKey(failed, held);
  }
  if (target === undefined) return null;
  const onKey = served.filter(each => shareKey(each, target));
  const earlier = onKey.slice(0, onKey.indexOf(target));
  const later = onKey.slice(earlier.length);
  // The target has met the expired key, also if its reply is too long for the record to show that.
  const read = later.find(each => (each === target && !each.isWrite) || hasOtherReply(failed, each));
  if (read === undefined) return null;
  const owner = earlier.findLast(({ isWrite, call }) => isWrite && !isEmptyReply(call.reply));
  // Requests tell the clients apart only if these share a connection.
  const clientOf = ({ call }: ProgramOperation) =>
    read.call.connection === owner?.call.connection ? actorOf(call) : call.connection;
  const ownersNext = owner && later.find(each => clientOf(each) === clientOf(owner));
  const hasOwnerNoticed = ownersNext === undefined || ownersNext === read || failed.isUnusual(ownersNext);
  if (hasOwnerNoticed || !takesLockOf(read, earlier)) return missedKey(failed, read);
  const text = `${commandText(read)} took an expired key, but ${commandText(ownersNext)} of its owner got its usual reply: ${exitText(run.end)}`;
  const finding = record.finding({ kind: 'lock-overtime', doubt: UNNOTICED, text, remedy: NOTICE_LOSS }, [
    ownersNext,
    read,
  ]);
  return { rule: 'tolerable-state', finding };
}
