/**
 * Finds an element that two requests have both read and then removed, as workers do that take a job with ZRANGE and ZREM.
 *
 * A correct program has the same calls, and goes on only if its removal replies 1. Its request then has another result than without the
 * race, which a test notices. So a reply of 0 counts only in a run that passes.
 *
 * @module
 */
import { actorOf } from '../../../../../src/contract/calls/recorded-call.ts';
import { isEmptyReply, isInteger } from '../../../../../src/contract/calls/recorded-reply.ts';
import type { Ruling } from '../../rules.ts';
import { commandText } from '../describe.ts';
import { isExecuted, isSingle, type ProgramOperation, shareKey } from '../operation.ts';
import type { ProgramRecord } from '../record.ts';

const DOUBT =
  'two requests read the same element, and the test passed although the second found nothing to remove. That is harmless if the program checks that reply, and wrong if both requests use the element';
const REMEDY =
  'Go on only if the removal replies 1, or read and remove in one call, such as ZPOPMIN, LMOVE or a script';

function takenTwiceBy(record: ProgramRecord, late: ProgramOperation): readonly Ruling[] {
  const earlier = record.operations.slice(0, record.placeOf(late)).filter(each => shareKey(each, late));
  const isOwn = ({ call }: ProgramOperation): boolean => actorOf(call) === actorOf(late.call);
  const read = earlier.findLast(isOwn);
  if (read === undefined || read.isWrite || isEmptyReply(read.call.reply)) return [];
  const first = earlier
    .slice(earlier.indexOf(read))
    .find(each => each.identity === late.identity && !isOwn(each) && !isEmptyReply(each.call.reply));
  if (first === undefined) return [];
  const harm = 'two requests read the same element, and both went on to remove it';
  const text = `${commandText(read)} and ${commandText(late)} are two calls: ${harm}`;
  const about = { kind: 'claimed-twice', text, harm, doubt: DOUBT, remedy: REMEDY } as const;
  return [record.ruling('tolerable-state', about, [read, first, late])];
}

export function takenTwice(record: ProgramRecord): readonly Ruling[] {
  if (!record.passesOwnChecks) return [];
  return record.operations
    .filter(
      each => isExecuted(each) && isSingle(each, 'removes-named-elements') && isInteger(each.call.reply, 0),
    )
    .flatMap(late => takenTwiceBy(record, late));
}
