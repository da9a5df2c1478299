/**
 * Finds data that a command removed or moved although no client received it. Reliable queues move their work to a second list. The
 * element stays there until a client looks for it.
 *
 * @module
 */

import { replyText } from '../../../../../src/contract/calls/reply-text.ts';
import { wordText } from '../../../../../src/contract/calls/word-text.ts';
import { hasTrait } from '../../../../../src/store/kv/execution/usage.ts';
import { isArrayReply, type Reply } from '../../../../../src/store/kv/replies/reply.ts';
import { isProof, type Ruling } from '../../rules.ts';
import { designOf, weightOf } from '../designs/designs.ts';
import {
  type DataCommand,
  isLost,
  isTaken,
  onlyCommand,
  type ProgramOperation,
  shareKey,
  waits,
} from '../operation.ts';
import { effectsOf } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';

export const TAKEN_ADVICE =
  'Move elements to a second list with LMOVE, or use a stream with a consumer group, and remove them when the work is done';

/** @param halfDone the writes of this record that lack their second half */
export const takenAndLost = (record: ProgramRecord, halfDone: readonly Ruling[]): readonly Ruling[] =>
  [...effectsOf(record.operations, record.operations.filter(isTaken))].flatMap(([operation, effect]) => {
    if (effect.changes.length === 0 || isPutBack(record, operation, effect.reply)) return [];
    const harm = `${replyText(effect.reply)} was removed from the store, and no client received it`;
    const text = `${record.lostText(operation)}: ${harm}`;
    const line = record.events.indexOf(operation.call) + 1;
    const isHalfOfMove = halfDone.some(half => isProof(half) && half.finding.calls[0]?.line === line);
    const { rule, ...weight } = weightOf(
      designOf('taken-and-lost', { record, operation, effect, isHalfOfMove }),
      TAKEN_ADVICE,
    );
    return [record.ruling(rule, { kind: 'taken-and-lost', text, harm, ...weight }, [operation])];
  });

/** A move without any later call on its keys is reported as `unconfirmed` instead. */
export function movedAndForgotten(record: ProgramRecord): readonly Ruling[] {
  const moves = record.operations.filter(
    each => isLost(each) && hasTrait(onlyCommand(each)?.command ?? {}, 'moves-element'),
  );
  return [...effectsOf(record.operations, moves)].flatMap(([move, { reply }]) => {
    const list = move.commands[0]?.args[1] ?? '';
    const later = record.operations.slice(record.placeOf(move) + 1).filter(each => each.isAnswered);
    if (typeof reply !== 'string' || !later.some(each => shareKey(each, move))) return [];
    if (later.some(({ commands }) => commands.some(each => looksFor(each, list, reply)))) return [];
    const text = `${record.lostText(move)}: ${replyText(reply)} was moved to ${wordText(list)}, and no client looked for it there`;
    const remedy = `Process the elements left in ${wordText(list)} when a worker starts and before it stops`;
    return [record.ruling('harmless', { kind: 'taken-and-lost', text, remedy }, [move])];
  });
}

/** True if the command may show or remove the element in this list. A move does that only with its source. */
function looksFor({ command, args }: DataCommand, list: string, element: string): boolean {
  if (hasTrait(command, 'moves-element')) return args[0] === list;
  const shows = hasTrait(command, 'returns-elements') || hasTrait(command, 'finds-element');
  const mayRemove = hasTrait(command, 'deletes-key') || command.family === 'scripting';
  return args.includes(list) && (shows || mayRemove || args.includes(element));
}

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
  const hasWaited = operation.call.index === undefined && waits(operation);
  const waker = record.nextAfter(
    operation,
    other => hasWaited && other.isWrite && shareKey(other, operation),
  );
  return record.nextAfter(waker ?? operation, writesTaken) !== undefined;
}

function textsIn(reply: Reply): readonly string[] {
  if (typeof reply === 'string') return [reply];
  return isArrayReply(reply) ? reply.flatMap(textsIn) : [];
}
