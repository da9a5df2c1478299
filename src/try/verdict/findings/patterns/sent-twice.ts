/**
 * Finds commands that were executed, got no reply, and were sent again.
 *
 * A repetition alone is no mistake: `SET k v` can be repeated safely. Both executions must have changed the data, so a
 * client that retries to get a lock does not count. Both must also belong to the same event, because a program may
 * count twice if there were two things to count. Records without faults show the difference.
 *
 * @module
 */

import type { Finding } from '../../../../check/calls/finding.js';
import { sendsAgain } from '../client-library.js';
import { changesText, commandText } from '../describe.js';
import { designOf, weightOf } from '../designs/designs.js';
import { isDeletion, isDelivery, isLost, isOverwrite, type ProgramOperation } from '../operation.js';
import type { ProgramRecord } from '../record.js';
import { type Replayed, replayAtOnce } from '../replay.js';

interface Repetition {
  readonly first: ProgramOperation;
  readonly second: ProgramOperation;
}

/** Maximum number of repetitions to examine. Each one needs a replay, and more findings would not help the user. */
const MAX_LOOKS = 50;

export const PENDING_ADVICE =
  'Read the pending entries, with XREADGROUP and the id 0 or with XAUTOCLAIM: the entries of the lost reply are among them';

/** Finds each operation that was executed without a reply, together with its next execution by the same client. */
export const repetitionsIn = (record: ProgramRecord): readonly Repetition[] =>
  record.operations.filter(isLost).flatMap(first => {
    const second = record
      .repetitionsOf(first)
      .find(({ call }) => call.outcome === 'done' && record.isSameClient(first.call, call));
    return second === undefined ? [] : [{ first, second }];
  });

/** @param effects effects of both operations of each repetition */
export function sentTwice(
  record: ProgramRecord,
  repetitions: readonly Repetition[],
  effects: ReadonlyMap<ProgramOperation, Replayed>,
): readonly Finding[] {
  const replied = new Map<string, number>();
  let looks = 0;
  return repetitions.flatMap(({ first, second }) => {
    const [once, twice] = [effects.get(first), effects.get(second)];
    if (once === undefined || twice === undefined || once.changes.length * twice.changes.length === 0)
      return [];
    if (isDelivery(first) && isLookedFor(record, first)) return [];
    const known = replied.get(first.identity) ?? 0;
    const origin = originOf(record, first, known);
    if (origin === 'another event' || looks++ >= MAX_LOOKS) return [];
    if (replayAtOnce(record.operations, first, second)?.changes.length === 0) return [];
    replied.set(first.identity, known + 1);
    const gapMs = Math.round(second.call.atMs - first.call.atMs);
    const text =
      `${commandText(first)} was executed ${record.momentOf(first.call)}, but the client got no reply${record.faultOf(first.call)}. ` +
      `The program sent it again ${gapMs} ms later${origin === 'unclear' ? ', perhaps for another event' : ''}: ${changesText(twice)}`;
    const retry = { operation: second, effect: twice };
    const design = designOf('sent-twice', { record, operation: first, effect: once, retry });
    const weight = weightOf(design, cureOf(first));
    const advice = isDelivery(first) ? PENDING_ADVICE : weight.remedy;
    const remedy = `${advice}; ${sendsAgain(record.libraryOf(second.call), second)}`;
    // If the retry may belong to another event, only control runs can prove the mistake.
    const proven =
      origin === 'unclear' && weight.excuse === undefined ? ({ level: 'risk' } as const) : weight;
    return [
      record.finding({ kind: 'sent-twice', text, harm: changesText(twice), ...proven, remedy }, [
        first,
        second,
      ]),
    ];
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
  const { here, baseline } = record.timesExecuted(operation);
  if (baseline === null) return 'unclear';
  if (baseline > 0) return here - known > baseline ? 'same event' : 'another event';
  // The program also repeats this operation after a reply.
  const isUsual = record.timesAnswered(operation) > 1;
  return !isUsual && (record.hasBaseline || hasContent(operation)) ? 'same event' : 'unclear';
}

/**
 * True if the operation contains more than the names of keys. Two jobs with the same content are probably the same job,
 * but two steps of a counter may be two separate steps.
 */
const hasContent = ({ commands }: ProgramOperation): boolean =>
  commands.some(({ args, command }) => args.length > 1 && command.family !== 'generic');

/** True if a client has later read the pending entries of the same stream. */
const isLookedFor = (record: ProgramRecord, delivery: ProgramOperation): boolean =>
  record.nextAfter(
    delivery,
    ({ commands, keys }) =>
      commands.some(({ command, args }) => command.readsPending?.(args) === true) &&
      keys.some(key => delivery.keys.includes(key)),
  ) !== undefined;
