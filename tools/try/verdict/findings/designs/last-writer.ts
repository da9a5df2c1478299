/**
 * Recognises a retry that has the effect of a single late command. `SET status busy` loses its reply, another client sets `away`, and the
 * retry sets `busy` again. A slow network causes the same without any fault, and a design in which the last writer wins allows it.
 *
 * @module
 */
import { isSameReply, recordedReply } from '../../../../../src/contract/calls/recorded-reply.ts';
import { isEqual, nameOf } from '../change.ts';
import { isNamed, type ProgramOperation, requestsIn, shareKey } from '../operation.ts';
import { effectsOf, storeAfter } from '../operation-effects.ts';
import type { ProgramRecord } from '../record.ts';

/** True if the first execution left no trace: no other write depended on it, and the retry alone leads to the same data. */
export function isLikeLateCommand(
  record: ProgramRecord,
  first: ProgramOperation,
  second: ProgramOperation,
): boolean {
  // A program that watches the key does not want the last writer to win.
  const watched = requestsIn(record.events).filter(each => isNamed(each, /^watch$/i));
  if (
    watched.some(({ call }) => call.args.slice(1).some(key => first.keys.includes(`${call.database}:${key}`)))
  )
    return false;
  const [from, to] = [record.placeOf(first), record.placeOf(second)];
  const twice = record.operations.slice(0, to + 1);
  const between = twice.slice(from + 1, to).filter(each => each.isWrite && shareKey(each, first));
  if (between.length === 0) return false;
  // A counter or a push adds up, and another client may have read the sum before it removed the key.
  if (effectsOf([...twice.slice(0, from + 1), second], [second]).get(second)?.changes.length !== 0)
    return false;
  const once = twice.filter(operation => operation !== first);
  const conditional = between.filter(isConditional);
  const replies = effectsOf(once, conditional);
  const hasSameReplies = [...effectsOf(twice, conditional)].every(([write, { reply }]) =>
    isSameReply(recordedReply(reply), recordedReply(replies.get(write)?.reply ?? null)),
  );
  const values = new Map(
    storeAfter(once)
      .keys()
      .map(kept => [nameOf(kept), kept.value]),
  );
  const data = storeAfter(twice).keys();
  const hasSameData = data.every(kept => isEqual(kept.value, values.get(nameOf(kept)) ?? null));
  return hasSameReplies && hasSameData && data.length === values.size;
}

/** True if the data decides what the write does or returns, as when a client takes a lock or an element. */
const isConditional = ({ commands }: ProgramOperation): boolean =>
  commands.some(({ command, args }) => {
    const stored = command.stores?.(args);
    return (
      command.family === 'scripting' ||
      command.takes === true ||
      stored?.condition !== undefined ||
      stored?.returnsOld === true
    );
  });
