/**
 * Finds commands that were executed, got no reply, and were sent again.
 *
 * A repetition alone is no mistake: `SET k v` can be repeated safely. Both executions must have changed the data, so a
 * client that retries to get a lock does not count. Both must also belong to the same event, because a program may
 * count twice if there were two things to count. Records without faults show the difference.
 *
 * @module
 */

import { actorOf } from '../../../../../src/contract/calls/recorded-call.ts';
import { mayCompare } from '../../../../../src/store/kv/execution/usage.ts';
import { isUnknown } from '../../../search/unknown-command.ts';
import type { Ruling } from '../../rules.ts';
import { sendsAgain } from '../client-library.ts';
import { changesText } from '../describe.ts';
import { designOf, weightOf } from '../designs/designs.ts';
import {
  alikeIn,
  isDeletion,
  isDelivery,
  isLost,
  isOverwrite,
  isTaken,
  type ProgramOperation,
  requestsIn,
  shareKey,
  storedBy,
} from '../operation.ts';
import { effectsOf, replayAtOnce } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';

/** Maximum number of repetitions to examine. Each one needs a replay, and more findings would not help the user. */
const MAX_LOOKS = 50;

export const PENDING_ADVICE =
  'Read the pending entries, with XREADGROUP and the id 0 or with XAUTOCLAIM: the entries of the lost reply are among them';

/** Returns the next execution of the same request by the same client. */
const retryOf = (record: ProgramRecord, first: ProgramOperation, later = record.repetitionsOf(first)) =>
  later.find(({ call }) => call.outcome === 'done' && record.isSameClient(first.call, call));

const twiceText = (record: ProgramRecord, first: ProgramOperation, { call }: ProgramOperation): string =>
  `${record.lostText(first)}. The program sent it again ${Math.round(call.atMs - first.call.atMs)} ms later`;

/** Only another server has these commands, such as those of a module. Their effect is unknown, so the finding says only what is certain. */
export function unknownSentTwice(record: ProgramRecord): readonly Ruling[] {
  const unknown = requestsIn(record.events).filter(({ call }) => isUnknown(call));
  return unknown.flatMap((first, at) => {
    if (first.call.reply !== null || first.call.fault === null) return [];
    const second = retryOf(record, first, alikeIn(unknown.slice(at + 1), first, 'identity'));
    if (second === undefined) return [];
    const text = twiceText(record, first, second);
    const remedy = 'Make sure that a retry is harmless, because the effect of this command is unknown here';
    return [record.ruling('harmless', { kind: 'sent-twice', text, remedy }, [first, second])];
  });
}

export function sentTwice(record: ProgramRecord): readonly Ruling[] {
  const repetitions = record.operations.flatMap(first => {
    const second = isLost(first) && !isTaken(first) ? retryOf(record, first) : undefined;
    return second === undefined ? [] : [[first, second] as const];
  });
  const effects = effectsOf(record.operations, repetitions.flat());
  const replied = new Map<string, number>();
  let looks = 0;
  return repetitions.flatMap(([first, second]) => {
    const [once, twice] = [effects.get(first), effects.get(second)];
    if (once === undefined || twice === undefined || once.changes.length * twice.changes.length === 0)
      return [];
    if (isDelivery(first) && isLookedFor(record, first)) return [];
    if (twice.changes.every(({ before }) => before === null) && isTakenBack(record, first, second)) return [];
    const known = replied.get(first.identity) ?? 0;
    const origin = originOf(record, first, known);
    if (origin === 'another event' || looks++ >= MAX_LOOKS) return [];
    if (replayAtOnce(record.operations, first, second)?.changes.length === 0) return [];
    replied.set(first.identity, known + 1);
    const harm = changesText(twice);
    const text = `${twiceText(record, first, second)}${origin === 'unclear' ? ', perhaps for another event' : ''}: ${harm}`;
    const retry = { operation: second, effect: twice };
    const design = designOf('sent-twice', { record, operation: first, effect: once, retry });
    const { rule, ...weight } = weightOf(design, cureOf(first));
    const advice = isDelivery(first) ? PENDING_ADVICE : weight.remedy;
    const remedy = `${advice}; ${sendsAgain(record.libraryOf(second.call), second)}`;
    // If the retry may belong to another event, only control runs can prove the mistake.
    if (origin === 'unclear' && rule !== 'harmless')
      return [record.ruling('harmless', { kind: 'sent-twice', text, harm, remedy }, [first, second])];
    return [record.ruling(rule, { kind: 'sent-twice', text, harm, ...weight, remedy }, [first, second])];
  });
}

export const cureOf = (operation: ProgramOperation): string =>
  isOverwrite(operation)
    ? 'The retry overwrote a later write: write only if the value is still the one that you read, with WATCH or a script'
    : isDeletion(operation)
      ? 'Another client may have created the key again: delete it only if it still has your own value, with a script that compares it'
      : 'Make the retry harmless, for example with a script that remembers the id of the event';

type Origin = 'same event' | 'another event' | 'unclear';

/** @param known number of repetitions of the same operation that have already been reported */
function originOf(record: ProgramRecord, operation: ProgramOperation, known: number): Origin {
  const { here, usual } = record.timesExecuted(operation);
  const [baseline = 0] = usual;
  if (usual.some(count => count !== baseline)) return 'unclear';
  if (baseline > 0) return here - known > baseline ? 'same event' : 'another event';
  // The program also repeats this operation after a reply.
  const isUsual =
    alikeIn(record.operations, operation, 'identity').filter(each => each.isAnswered).length > 1;
  return !isUsual && (usual.length > 0 || hasContent(operation)) ? 'same event' : 'unclear';
}

/**
 * True if the operation contains more than the names of keys. Two jobs with the same content are probably the same job,
 * but two steps of a counter may be two separate steps.
 */
const hasContent = ({ commands }: ProgramOperation): boolean =>
  commands.some(({ args, command }) => args.length > 1 && command.family !== 'generic');

/** Whether the client has itself removed the value that it may have stored, before it stored the value again. Redlock does that. */
function isTakenBack(record: ProgramRecord, first: ProgramOperation, second: ProgramOperation): boolean {
  const value = storedBy(first)?.value;
  if (value == null) return false;
  const removes = (write: ProgramOperation): boolean =>
    (isDeletion(write) && !isTaken(write)) ||
    write.commands.some(({ command, args }) => mayCompare(command) && args.includes(value));
  return record.operations
    .slice(record.placeOf(first) + 1, record.placeOf(second))
    .filter(each => each.isAnswered && shareKey(each, first) && actorOf(each.call) === actorOf(second.call))
    .some(removes);
}

/** True if a client has later read the pending entries of the same stream. */
const isLookedFor = (record: ProgramRecord, delivery: ProgramOperation): boolean =>
  record.operations
    .slice(record.placeOf(delivery) + 1)
    .some(
      each =>
        shareKey(each, delivery) && each.commands.some(({ command, args }) => command.readsPending?.(args)),
    );
