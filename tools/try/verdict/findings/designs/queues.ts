/**
 * Recognises how a program uses the elements of a list, stream or set: it consumes them, only reads them, or takes them as signals.
 *
 * @module
 */
import { isEmptyReply, isSameReply, recordedOver } from '../../../../../src/contract/calls/recorded-reply.ts';
import { keysOf } from '../../../../../src/store/kv/execution/command.ts';
import { hasTrait } from '../../../../../src/store/kv/execution/usage.ts';
import { type KeyChange, nameOf, removesElement, sizeOf } from '../change.ts';
import {
  alikeIn,
  type DataCommand,
  isDeletion,
  isTaken,
  type ProgramOperation,
  shareKey,
  storedBy,
  waits,
} from '../operation.ts';
import { effectsOf } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';
import type { Retry, Suspect } from './suspect.ts';

/** True if the program removes elements from all these keys. The entries of a stream stay when a client has read them. */
export function isConsumed({ operations }: ProgramRecord, changes: readonly KeyChange[]): boolean {
  const names = changes.map(nameOf);
  const answered = operations.filter(({ isAnswered, call }) => isAnswered && call.outcome === 'done');
  const streams = answered.flatMap(({ commands, keys }) =>
    commands.some(({ command }) => command.family === 'stream' && hasTrait(command, 'returns-elements'))
      ? keys
      : [],
  );
  const mayRemove = ({ command }: DataCommand): boolean =>
    command.access === 'write' && !hasTrait(command, 'adds-elements');
  // A script may use keys that it does not name.
  const writes = answered.filter(
    operation =>
      !isDeletion(operation) &&
      operation.commands.some(mayRemove) &&
      (operation.keys.some(key => names.includes(key)) ||
        operation.commands.some(({ command }) => command.family === 'scripting')),
  );
  const shrunk = [...effectsOf(operations, writes).values()].flatMap(each =>
    each.changes.filter(removesElement).map(nameOf),
  );
  return names.every(name => streams.includes(name) || shrunk.includes(name));
}

/**
 * True if the retry only added elements. Setting a score again does not count, because the new score may be an old value. Commands of a
 * transaction that changed nothing do not count either, such as the order that was written together with its event.
 */
export function isAddition({ operation: { commands }, effect: { changes } }: Retry): boolean {
  const changed = new Set(changes.map(nameOf));
  const isAdder = ({ command, args, database }: DataCommand): boolean =>
    hasTrait(command, 'adds-elements') ||
    keysOf(command, args).every(key => !changed.has(nameOf({ database, key })));
  return commands.every(isAdder) && changes.every(({ before, after }) => sizeOf(after) > sizeOf(before));
}

/** True if a client has read the content of the key. The length of a collection is not its content. */
export const isRead = ({ operations }: ProgramRecord, change: KeyChange): boolean =>
  operations.some(
    ({ isWrite, isAnswered, keys, call: { reply } }) =>
      !isWrite && isAnswered && reply?.type !== 'integer' && keys.includes(nameOf(change)),
  );

/**
 * True if the element says nothing: the key only ever holds this one value, the program takes it more than once without faults, and then
 * looks for its work in another key. A program that does not look has equal jobs.
 */
export function isSignal({ record, operation, effect, retry }: Suspect): boolean {
  const same = record.usual.map(usual =>
    alikeIn(usual, operation, 'identity').filter(({ call }) => (call.reply?.type ?? 'nil') !== 'nil'),
  );
  if (!same.some(({ length }) => length > 1) || !record.usual.some(usual => looksForWork(usual, operation)))
    return false;
  if (isTaken(operation)) {
    const lost = recordedOver(operation.call.protocol, effect?.reply ?? null);
    return same.flat().every(({ call }) => isSameReply(call.reply, lost));
  }
  const holdsOneValue = ({ after }: KeyChange): boolean =>
    typeof after !== 'string' && after?.type === 'list' && new Set(after.texts()).size === 1;
  const { changes = [] } = retry?.effect ?? {};
  if (retry === undefined || changes.length === 0) return false;
  return isAddition(retry) && changes.every(holdsOneValue) && isConsumed(record, changes);
}

function looksForWork(operations: readonly ProgramOperation[], signal: ProgramOperation): boolean {
  const mayTake = ({ commands }: ProgramOperation): boolean =>
    commands.some(
      ({ command }) => command.takes || command.family === 'scripting' || hasTrait(command, 'moves-element'),
    );
  const at = operations.findIndex(each => shareKey(each, signal) && mayTake(each));
  const later = operations.slice(at + 1).filter(({ keys }) => keys.some(key => !signal.keys.includes(key)));
  return later.some(each => !each.isWrite || mayTake(each) || storedBy(each)?.condition !== undefined);
}

/**
 * True unless the client library or the program has hidden the loss of a reply by taking the next element in its place. A hook shows
 * whether the call failed. Without one, the client's next call on the key shows whether it was sent again.
 */
export function hasCallerSeenError(record: ProgramRecord, pop: ProgramOperation): boolean {
  const { callErrors } = record;
  const { origin, precedesHttpError } = pop.call;
  if (callErrors === null) return false;
  if (origin !== undefined && !callErrors.rejected.includes(origin.id)) return false;
  if (precedesHttpError === true || callErrors.passedOn.includes(origin?.id ?? '')) return true;
  // A read may decide whether a bounded list needs another pop. A worker that reconnects may read its queue too, but then waits again.
  const counts = (each: ProgramOperation): boolean => each.isWrite || !waits(pop);
  const next = record.nextAfter(
    pop,
    each => counts(each) && shareKey(each, pop) && record.isSameClient(pop.call, each.call),
  );
  return next?.identity !== pop.identity;
}

/** True if the program has later repeated a call on another key, and its reply said that the work was done. */
export function isRecognised(record: ProgramRecord, { operation: retry }: Retry): boolean {
  // A write that finds its work done replies 0 or nil. A read finds the mark that was missing.
  const isDone = (again: ProgramOperation): boolean => isEmptyReply(again.call.reply) === again.isWrite;
  return record.operations
    .slice(record.placeOf(retry) + 1)
    .filter(first => first.isAnswered && !shareKey(first, retry) && !isDone(first))
    .some(first => record.repetitionsOf(first).some(isDone) && record.isExtra(first, 'identity'));
}
