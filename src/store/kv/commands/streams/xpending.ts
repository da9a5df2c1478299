/**
 * XPENDING: the entries that a group has received but not acknowledged yet.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { PENDING_SEARCH, reweighted, STREAM } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, gather, inSteps } from '../../execution/steps.ts';
import type { WorkMeter } from '../../execution/work-meter.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { SEEN_IN_A_STEP, STEP_ELEMENTS } from '../../pausing.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { EMPTY_ARRAY, type ErrorReply, error, NIL, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import type { ConsumerGroup, Pending } from '../../values/stream/consumer-group.ts';
import type { IdMap } from '../../values/stream/id-map.ts';
import { formatId, type StreamId } from '../../values/stream/stream-id.ts';
import { held } from '../collection-access.ts';
import { INVALID_ID, isStreamId, parseId, parseRangeEnd, parseRangeStart } from './stream-arguments.ts';

export const noKeyOrGroup = (key: string, group: string): ErrorReply =>
  error(`NOGROUP No such key '${key}' or consumer group '${group}'`);

function xack(context: Context, args: readonly string[]): Reply {
  const [key = '', name = '', ...texts] = args;
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  const group = stream?.value.group(name);
  if (stream === undefined || group === undefined) return 0;
  const ids = texts.map(text => parseId(text));
  if (ids.includes(null)) return INVALID_ID;
  if (!ids.some(id => id !== null && group.pending.get(id) !== undefined)) return 0;
  context.store.beforeChange(stream.entry);
  let acknowledged = 0;
  for (const id of ids) if (id !== null && group.acknowledge(id)) acknowledged++;
  context.store.afterChange(stream.entry);
  return acknowledged;
}

interface Range {
  readonly start: StreamId;
  readonly end: StreamId;
  readonly count: number;
  readonly idleMs: number;
  /** Name of a consumer; undefined for all consumers. */
  readonly consumer: string | undefined;
}

/** @param args arguments after key and group: `[IDLE ms] start end count [consumer]` */
function parseRange(args: readonly string[]): Range | ErrorReply {
  let idleMs: number | null = 0;
  let bounds = args;
  if (args[0]?.toUpperCase() === 'IDLE') {
    idleMs = parsePosition(args[1] ?? '');
    if (idleMs === null) return NOT_AN_INTEGER;
    if (args.length < 5) return SYNTAX_ERROR;
    bounds = args.slice(2);
  }
  const count = parsePosition(bounds[2] ?? '');
  if (count === null) return NOT_AN_INTEGER;
  const start = parseRangeStart(bounds[0] ?? '');
  if (!isStreamId(start)) return start;
  const end = parseRangeEnd(bounds[1] ?? '');
  if (!isStreamId(end)) return end;
  return { start, end, count: Math.max(0, count), idleMs, consumer: bounds[3] };
}

function xpending(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', name = '', ...rest] = args;
  if (rest.length > 0 && (rest.length < 3 || rest.length > 6)) return SYNTAX_ERROR;
  const range = rest.length === 0 ? null : parseRange(rest);
  if (range !== null && 'kind' in range) return range;
  const stream = context.collection(key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  const group = stream?.group(name);
  if (group === undefined) return noKeyOrGroup(key, name);
  if (range !== null) return details(group, range, context);
  context.meter.work += group.consumerCount;
  return summary(group);
}

function summary(group: ConsumerGroup): Reply {
  const first = group.pending.first();
  const last = group.pending.last();
  if (first === undefined || last === undefined) return [0, NIL, NIL, NULL_ARRAY];
  const busy = group.consumers().filter(({ pending }) => pending.size > 0);
  return [
    group.pending.size,
    formatId(first[0]),
    formatId(last[0]),
    busy.map(consumer => [consumer.name, String(consumer.pending.size)]),
  ];
}

function details(group: ConsumerGroup, range: Range, { clockMs, meter }: Context): Reply | PausingReply {
  const { count, consumer } = range;
  const pending = consumer === undefined ? group.pending : group.consumer(consumer)?.pending;
  if (pending === undefined || count === 0) return EMPTY_ARRAY;
  // Other commands may change the group in the pauses.
  const source = pending.size > STEP_ELEMENTS ? pending.copy() : pending;
  return firstStep(gather(rowsOf(source, range, clockMs, meter), rows => rows));
}

/** Number of entries that IDLE passes in the time of one step. */
const PASSED_A_STEP = 4;

function* rowsOf(
  pending: IdMap<Pending>,
  { start, end, count, idleMs }: Range,
  nowMs: number,
  meter: WorkMeter,
): Generator<Reply | undefined> {
  let left = count;
  let passed = 0;
  for (const [id, { consumer: owner, deliveredMs, deliveries }] of pending.from(start)) {
    if (id > end) return;
    const idle = nowMs - deliveredMs;
    if (idleMs !== 0 && idle < idleMs) {
      if (++passed % PASSED_A_STEP === 0) meter.work++;
      if (passed % SEEN_IN_A_STEP === 0) yield;
      continue;
    }
    yield [formatId(id), owner, Math.max(0, idle), deliveries];
    if (--left === 0) return;
  }
}

export const STREAM_PENDING_COMMANDS: readonly Command[] = [
  {
    name: 'xack',
    opcode: 310,
    arity: -4,
    cost: STREAM,
    keyFlags: 'RW update',
    growth: 'never',
    events: [],
    access: 'write',
    family: 'stream',
    keys: ONE_KEY,
    summary: 'Acknowledges entries, which are then no longer pending',
    execute: xack,
  },
  {
    name: 'xpending',
    traits: ['shows-time'],
    opcode: 311,
    arity: -3,
    cost: reweighted(3, PENDING_SEARCH),
    access: 'read',
    family: 'stream',
    keys: ONE_KEY,
    readsPending: () => true,
    summary: 'Returns the pending entries of a group',
    ...inSteps(xpending),
  },
];
