/**
 * Finds calls that a program did not follow up: writes with an unknown outcome, and calls that were rejected or got no
 * reply and were never retried.
 *
 * @module
 */

import { errorCodeOf } from '../../../../../src/contract/calls/recorded-reply.ts';
import type { Finding } from '../../finding.ts';
import type { Ruling } from '../../rules.ts';
import { retryProfileOf, sendsAgain } from '../client-library.ts';
import { commandText } from '../describe.ts';
import { isLost, isTaken, type ProgramOperation, waits } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

/** Temporary errors which guarantee that the command was not executed. */
const PASSING: readonly string[] = ['CLUSTERDOWN', 'LOADING', 'READONLY', 'OOM', 'MOVED', 'TRYAGAIN'];

/** An operation was followed up if it was executed later, or if a later operation on one of its keys got a reply. */
export function leftOpen(record: ProgramRecord): readonly Ruling[] {
  const answered = record.operations.filter(({ call, isAnswered }) => isAnswered && call.outcome === 'done');
  const last = new Map(answered.flatMap(each => each.keys.map(key => [key, record.placeOf(each)] as const)));
  return record.operations.flatMap((operation, at) => {
    const { keys } = operation;
    const about =
      keys.length === 0 || keys.some(key => (last.get(key) ?? -1) >= at)
        ? null
        : omissionOf(record, operation);
    if (about === null || record.repetitionsOf(operation).some(({ call }) => call.outcome === 'done'))
      return [];
    return [record.ruling('harmless', about, [operation])];
  });
}

function omissionOf(
  record: ProgramRecord,
  operation: ProgramOperation,
): Pick<Finding, 'kind' | 'text' | 'remedy'> | null {
  const { call, isWrite, isAbandoned } = operation;
  const library = record.libraryOf(call);
  if (isLost(operation) && !isTaken(operation)) {
    const text = `${record.lostText(operation)}. The program neither retried the command nor checked whether it was executed`;
    const remedy = `Retry the command if a second execution is harmless, otherwise read the key first; ${sendsAgain(library, operation)}`;
    return { kind: 'unconfirmed', text, remedy };
  }
  // A client that waits for data and gets an error has lost nothing.
  if (waits(operation) || isAbandoned) return null;
  const sent = `${commandText(operation)}, sent ${record.momentOf(call)},`;
  if (!isWrite && call.reply === null && call.fault !== null) {
    const text = `${sent} got no reply${record.faultOf(call)}, and the program did not retry it`;
    const remedy = `Retry reads, because they change nothing; ${sendsAgain(library, operation)}`;
    return { kind: 'given-up', text, remedy };
  }
  const code = PASSING.find(each => each === errorCodeOf(call.reply));
  if (!isWrite || !(call.outcome === 'not-executed' || (call.outcome === 'refused' && code))) return null;
  const { length } = record.repetitionsOf(operation);
  const reaction =
    length === 0
      ? 'did not retry'
      : `sent it ${length === 1 ? 'once' : `${length} times`} more, without success`;
  const text = `${sent} was certainly not executed${record.faultOf(call)}. The client got ${code ? `the error ${code}` : 'no reply'} and ${reaction}`;
  const cure =
    code === 'READONLY' && length > 0
      ? 'Reconnect before the retry, because this connection leads to a replica'
      : 'Retry the command after a pause: it cannot be executed twice';
  return { kind: 'given-up', text, remedy: `${cure}; ${retryProfileOf(library).afterRefusal}` };
}
