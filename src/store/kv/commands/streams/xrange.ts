/**
 * XRANGE and XREVRANGE: the entries between two ids.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { STREAM_RANGE } from '../../execution/costs.ts';
import { RESULT_TOO_LARGE } from '../../execution/entry-budget.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { gather, inSteps } from '../../execution/steps.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../../pausing.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import type { StreamEntry } from '../../values/stream/packed-entries.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { isRangeTooLarge } from './reply-room.ts';
import { entryReply, isStreamId, parseRangeEnd, parseRangeStart } from './stream-arguments.ts';

function parseCount(options: readonly string[]): number | ErrorReply {
  let count = Number.POSITIVE_INFINITY;
  for (let at = 0; at < options.length; at += 2) {
    const text = options[at + 1];
    if (options[at]?.toUpperCase() !== 'COUNT' || text === undefined) return SYNTAX_ERROR;
    const value = parsePosition(text);
    if (value === null) return NOT_AN_INTEGER;
    count = Math.max(0, value);
  }
  return count;
}

function range(
  context: Context,
  [key = '', ...bounds]: readonly string[],
  isReversed: boolean,
): Reply | PausingReply {
  const [startText = '', endText = ''] = isReversed ? [bounds[1], bounds[0]] : bounds;
  const start = parseRangeStart(startText);
  if (!isStreamId(start)) return start;
  const end = parseRangeEnd(endText);
  if (!isStreamId(end)) return end;
  const count = parseCount(bounds.slice(2));
  if (typeof count !== 'number') return count;
  const stream = context.collection(key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  if (stream === undefined) return EMPTY_ARRAY;
  if (count === 0) return NULL_ARRAY;
  if (isRangeTooLarge(context, stream, [start, end], count)) return RESULT_TOO_LARGE;
  const entriesOf = (from: StreamValue) => (isReversed ? from.downFrom(end, start) : from.range(start, end));
  if (Math.min(count, stream.size) <= LONG_ELEMENTS) return firstReplies(entriesOf(stream), count);
  // The ids of a short range in a long stream do not show that it is short.
  const few = firstReplies(entriesOf(stream), STEP_ELEMENTS);
  return few.length < STEP_ELEMENTS
    ? few
    : gather(repliesOf(entriesOf(stream.copyEntries()), count), replies => replies);
}

export function* repliesOf(entries: Iterable<StreamEntry>, count: number): Generator<Reply> {
  let left = count;
  for (const entry of entries) {
    yield entryReply(entry);
    if (--left === 0) return;
  }
}

export const firstReplies = (entries: Iterable<StreamEntry>, count: number): readonly Reply[] => [
  ...repliesOf(entries, count),
];

const reads = { access: 'read', family: 'stream', keys: ONE_KEY, arity: -4 } as const;

export const STREAM_RANGE_COMMANDS: readonly Command[] = [
  {
    ...reads,
    name: 'xrange',
    opcode: 305,
    cost: STREAM_RANGE,
    traits: ['returns-elements'],
    summary: 'Returns the entries between two ids',
    ...inSteps((context, args) => range(context, args, false)),
  },
  {
    ...reads,
    name: 'xrevrange',
    opcode: 306,
    cost: STREAM_RANGE,
    traits: ['returns-elements'],
    summary: 'Returns the entries between two ids, newest first',
    ...inSteps((context, args) => range(context, args, true)),
  },
];
