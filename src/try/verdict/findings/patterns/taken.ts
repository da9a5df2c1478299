/**
 * Finds data that a command removed from the store although no client received it.
 *
 * @module
 */

import type { Finding } from '../../../../check/calls/finding.js';
import { replyText } from '../../../../check/calls/reply-text.js';
import { hasTrait } from '../../../../store/kv/execution/usage.js';
import { isArrayReply, type Reply } from '../../../../store/kv/replies/reply.js';
import { commandText } from '../describe.js';
import { designOf, weightOf } from '../designs/designs.js';
import { isTaken, type ProgramOperation } from '../operation.js';
import type { ProgramRecord } from '../record.js';
import type { Replayed } from '../replay.js';

export const TAKEN_ADVICE =
  'Move elements to a second list with LMOVE, or use a stream with a consumer group, and remove them when the work is done';

/** @param effects effects of each operation that matches `isTaken` */
export const takenAndLost = (
  record: ProgramRecord,
  effects: ReadonlyMap<ProgramOperation, Replayed>,
): readonly Finding[] =>
  record.operations.filter(isTaken).flatMap(operation => {
    const effect = effects.get(operation);
    if (effect === undefined || effect.changes.length === 0 || isPutBack(record, operation, effect.reply)) {
      return [];
    }
    const { call } = operation;
    const harm = `${replyText(effect.reply)} was removed from the store, and no client received it`;
    const text =
      `${commandText(operation)} was executed ${record.momentOf(call)}, but the client got no reply${record.faultOf(call)}: ` +
      harm;
    const weight = weightOf(designOf('taken-and-lost', { record, operation, effect }), TAKEN_ADVICE);
    return [record.finding({ kind: 'taken-and-lost', text, harm, ...weight }, [operation])];
  });

/** True if a client has later written the removed data again. */
function isPutBack(record: ProgramRecord, operation: ProgramOperation, reply: Reply): boolean {
  // The reply of a blocking pop also names its key.
  const taken = new Set(
    textsIn(reply).filter(text => !operation.keys.includes(`${operation.call.database}:${text}`)),
  );
  const writesTaken = ({ isWrite, commands }: ProgramOperation): boolean =>
    isWrite &&
    commands.some(
      ({ command, args }) =>
        command.takes !== true &&
        command.increment === undefined &&
        !hasTrait(command, 'sets-expiry') &&
        args.some((arg, place) => place > 0 && taken.has(arg)),
    );
  // A pop that had to wait has no log index. The push that woke it comes later in the record, but puts nothing back.
  const hasWaited =
    operation.call.index === undefined && operation.commands[0]?.command.waiting !== undefined;
  const waker = hasWaited
    ? record.nextAfter(
        operation,
        other => other.isWrite && other.keys.some(key => operation.keys.includes(key)),
      )
    : undefined;
  return record.nextAfter(waker ?? operation, writesTaken) !== undefined;
}

function textsIn(reply: Reply): readonly string[] {
  if (typeof reply === 'string') return [reply];
  return isArrayReply(reply) ? reply.flatMap(textsIn) : [];
}
