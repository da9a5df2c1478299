/**
 * XREAD and XREADGROUP: return the new entries of streams to any client, or to a consumer of a group.
 *
 * @module
 */

import { violated } from '../../assert.ts';
import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { reweighted, STREAM, STREAM_WRITE } from '../../execution/costs.ts';
import { RESULT_TOO_LARGE } from '../../execution/entry-budget.ts';
import { firstStep, gather, inSteps } from '../../execution/steps.ts';
import { PACKED_LEVEL, REDIS_8_LEVEL } from '../../level.ts';
import { CHANGED_IN_A_STEP, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, NULL_ARRAY, type Reply } from '../../replies/reply.ts';
import { memoryOfValue } from '../../store/memory-bytes.ts';
import type { Consumer, ConsumerGroup } from '../../values/stream/consumer-group.ts';
import { noteRead } from '../../values/stream/read-count.ts';
import {
  FIRST_ID,
  formatId,
  LAST_ID,
  nextId,
  previousId,
  type StreamId,
} from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { maxReadCount } from './reply-room.ts';
import { hasUnread, returnedOf } from './returned-entries.ts';
import { isLongNewName, LONG_NAME, noteGiven, seeConsumer, seeIdleConsumer } from './see-consumer.ts';
import { entryReply, INVALID_ID, parseId } from './stream-arguments.ts';
import { repliesOf } from './xrange.ts';
import { KEYS_BEHIND_STREAMS, parseReadArguments, type ReadArguments } from './xread-arguments.ts';
import { UNREAD_COMMAND, WAITING_GROUP_READ, WAITING_READ } from './xread-waiting.ts';

const NEW_ONLY = error(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);
const meaningless = (id: string): ErrorReply =>
  error(
    `ERR The ${id} ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by ` +
      `specifying a proper ID, or use the > ID to get new messages. The ${id} ID would just return an empty result set.`,
  );

/** A stream that the command reads. `value` is undefined if the key is missing. */
interface Wanted {
  readonly key: string;
  readonly value: StreamValue | undefined;
  /** The reply begins after this id. For a group, `LAST_ID` selects the entries that no consumer has received yet. */
  readonly after: StreamId;
}

function resolve(context: Context, { streams, group, count }: ReadArguments): readonly Wanted[] | ErrorReply {
  const wanted: Wanted[] = [];
  // A command that names each stream once stays below this limit.
  let bytesLeft = context.maxResultBytes + (context.level < PACKED_LEVEL ? 0 : context.databases.savedBytes);
  for (const { key, after } of streams) {
    const value = context.collection(key, 'stream');
    if (value === WRONG) return WRONG_TYPE;
    if (group !== null && value?.group(group.name) === undefined) {
      return error(
        `NOGROUP No such key '${key}' or consumer group '${group.name}' in XREADGROUP with GROUP option`,
      );
    }
    if (group !== null && isLongNewName(context, value?.group(group.name), group.consumer)) return LONG_NAME;
    if (group !== null && after === '+' && context.level >= REDIS_8_LEVEL) return meaningless(after);
    const id = parseAfter(after, value, group !== null);
    if (typeof id !== 'string') return id;
    if (value !== undefined && value.size > 0)
      bytesLeft -= memoryOfValue(value) * Math.min(count / value.size, 1);
    if (bytesLeft < 0) return RESULT_TOO_LARGE;
    wanted.push({ key, value, after: id });
  }
  return wanted;
}

function parseAfter(text: string, value: StreamValue | undefined, ofGroup: boolean): StreamId | ErrorReply {
  if (text === '$') return ofGroup ? meaningless(text) : (value?.lastId ?? FIRST_ID);
  if (text === '>') return ofGroup ? LAST_ID : NEW_ONLY;
  if (text === '+' && !ofGroup) return beforeLast(value);
  return parseId(text) ?? INVALID_ID;
}

/**
 * Returns the id after which only the last entry follows, so that `+` reads exactly the last entry. In an empty stream, `+` reads future entries.
 */
function beforeLast(value: StreamValue | undefined): StreamId {
  const last = value?.last()?.id;
  return last === undefined ? (value?.lastId ?? FIRST_ID) : (previousId(last) ?? FIRST_ID);
}

/** Whether the stream has an entry after the id `after`. */
const hasAfter = (value: StreamValue, after: StreamId): boolean => (value.last()?.id ?? FIRST_ID) > after;

function xread(context: Context, args: readonly string[]): Reply | PausingReply {
  const parsed = parseReadArguments(args, false, context.level);
  if ('kind' in parsed) return parsed;
  const wanted = resolve(context, parsed);
  if ('kind' in wanted) return wanted;
  return firstStep(readNew(wanted, Math.min(parsed.count, maxReadCount(context, wanted))));
}

function* readNew(wanted: readonly Wanted[], count: number): PausingReply {
  const found = wanted.flatMap(({ key, value, after }) =>
    value === undefined || !hasAfter(value, after) ? [] : [{ key, value, after }],
  );
  if (found.length === 0) return NULL_ARRAY;
  // Other commands may change the streams in the pauses.
  const isLong = found.some(({ value }) => Math.min(count, value.size) >= STEP_ELEMENTS);
  const sources = found.map(each => ({ ...each, value: isLong ? each.value.copyEntries() : each.value }));
  const items: Reply[] = [];
  for (const { key, value, after } of sources) {
    const entries = value.range(nextId(after) ?? LAST_ID, LAST_ID);
    items.push(key, yield* gather(repliesOf(entries, count), replies => replies));
  }
  return { kind: 'named', items };
}

function xreadgroup(context: Context, args: readonly string[]): Reply | PausingReply {
  const parsed = parseReadArguments(args, true, context.level);
  if ('kind' in parsed) return parsed;
  const wanted = resolve(context, parsed);
  if ('kind' in wanted) return wanted;
  const count = Math.min(parsed.count, maxReadCount(context, wanted));
  return firstStep(deliver(context, wanted, { ...parsed, count }));
}

function* deliver(context: Context, wanted: readonly Wanted[], parsed: ReadArguments): PausingReply {
  const items: Reply[] = [];
  for (const { key, value, after } of wanted) {
    const group = value?.group(parsed.group?.name ?? '');
    const entry = context.store.getForWrite(key);
    if (value === undefined || group === undefined || entry === undefined) continue;
    const isHistory = after !== LAST_ID;
    const name = parsed.group?.consumer ?? '';
    const idle = isHistory ? [] : idleEntries(context, value, group, parsed);
    if (!isHistory && idle.length === 0 && !hasUnread(context, value, group)) {
      // As in Redis 7.2, the consumer is created even if there is no entry for it.
      if (context.level >= 3) seeIdleConsumer(context, entry, group, name);
      continue;
    }
    context.store.beforeChange(entry);
    const reader = { context, group, consumer: seeConsumer(context, key, group, name) };
    if (isHistory) items.push(key, yield* deliverAgain(value, reader, after, parsed.count));
    else if (parsed.claimMs === null) items.push(key, yield* deliverNew(value, reader, parsed));
    else items.push(key, yield* claimAndDeliver(value, reader, idle, parsed));
    context.store.afterChange(entry);
  }
  return items.length === 0 ? NULL_ARRAY : { kind: 'named', items };
}

type EntryReply = ReturnType<typeof entryReply>;

interface Reader {
  readonly context: Context;
  readonly group: ConsumerGroup;
  readonly consumer: Consumer;
}

/** Delivers the entries that reached no blocked client (`returned-entries.ts`). */
function deliverReturned(
  value: StreamValue,
  { context, group, consumer }: Reader,
  { count, acknowledgesItself }: ReadArguments,
): EntryReply[] {
  const replies: EntryReply[] = [];
  const returned = returnedOf(context, group);
  if (returned === undefined) return replies;
  for (const [id] of returned.pending.copy().from(FIRST_ID)) {
    if (replies.length === count) break;
    const entry = value.entry(id);
    if (entry === undefined || acknowledgesItself) group.acknowledge(id);
    else group.deliver(id, { consumer: consumer.name, deliveredMs: context.nowMs, deliveries: 1 });
    if (entry !== undefined) replies.push(entryReply(entry));
  }
  if (replies.length > 0 && !acknowledgesItself) noteGiven(context, group, consumer);
  if (returned.pending.size === 0 && returned !== consumer) group.removeConsumer(returned);
  return replies;
}

function* deliverNew(
  value: StreamValue,
  reader: Reader,
  parsed: ReadArguments,
): Pausing<readonly EntryReply[]> {
  const { context, group, consumer } = reader;
  const { count, acknowledgesItself } = parsed;
  const { nowMs } = context;
  const replies = deliverReturned(value, reader, parsed);
  if (replies.length === count) return replies;
  for (const entry of value.range(nextId(group.lastId) ?? LAST_ID, LAST_ID)) {
    noteRead(value, group, entry.id, context.level);
    if (!acknowledgesItself) {
      group.deliver(entry.id, { consumer: consumer.name, deliveredMs: nowMs, deliveries: 1 });
      if (replies.length === 0) noteGiven(context, group, consumer);
    }
    replies.push(entryReply(entry));
    if (replies.length === count) break;
    if (replies.length % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
  }
  return replies;
}

/** Returns the pending entries that CLAIM takes, longest idle first. The returned entries of blocked clients count as new. */
function idleEntries(
  context: Context,
  value: StreamValue,
  group: ConsumerGroup,
  { claimMs, count }: ReadArguments,
): readonly StreamId[] {
  const idle: StreamId[] = [];
  if (claimMs === null) return idle;
  const returned = returnedOf(context, group)?.name;
  for (const [id, { consumer, deliveredMs }] of group.byDeliveryTime()) {
    if (idle.length === count || context.nowMs - deliveredMs < claimMs) break;
    context.meter.work++;
    if (consumer !== returned && value.entry(id) !== undefined) idle.push(id);
  }
  return idle;
}

/** With CLAIM, each entry also shows its idle time and its earlier deliveries. */
function* claimAndDeliver(
  value: StreamValue,
  reader: Reader,
  idle: readonly StreamId[],
  parsed: ReadArguments,
): Pausing<readonly Reply[]> {
  const { context, group, consumer } = reader;
  const { nowMs } = context;
  const replies: Reply[] = [];
  if (idle.length > 0) noteGiven(context, group, consumer);
  for (const id of idle) {
    const { deliveredMs, deliveries } = group.pending.get(id) ?? violated('a claimed entry is pending');
    group.deliver(id, { consumer: consumer.name, deliveredMs: nowMs, deliveries: deliveries + 1 });
    const entry = value.entry(id) ?? violated('a claimed entry exists');
    replies.push([...entryReply(entry), nowMs - deliveredMs, deliveries]);
    if (replies.length % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
  }
  const count = parsed.count - replies.length;
  const fresh = count > 0 ? yield* deliverNew(value, reader, { ...parsed, count }) : [];
  return replies.concat(fresh.map(entry => [...entry, 0, 0]));
}

/** Returns the entries that this consumer has received but not acknowledged. A deleted entry has no fields. */
function* deliverAgain(
  value: StreamValue,
  { context, group, consumer }: Reader,
  after: StreamId,
  count: number,
): Pausing<readonly Reply[]> {
  const { nowMs } = context;
  const replies: Reply[] = [];
  // Iterate over a copy, because delivering an entry again changes the pending entries.
  for (const [id, before] of consumer.pending.copy().from(nextId(after) ?? LAST_ID)) {
    const entry = value.entry(id);
    if (entry === undefined) replies.push([formatId(id), NULL_ARRAY]);
    else {
      group.deliver(id, { consumer: consumer.name, deliveredMs: nowMs, deliveries: before.deliveries + 1 });
      replies.push(entryReply(entry));
    }
    if (replies.length === count) break;
    if (replies.length % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
  }
  return replies;
}

/** XREADGROUP returns new entries for the id `>`, and pending entries after any other id or with CLAIM. */
function readsPending(args: readonly string[]): boolean {
  const at = args.findIndex(arg => arg.toLowerCase() === 'streams');
  const streams = args.slice(at + 1);
  return (
    args.slice(3, at).some(arg => /^claim$/i.test(arg)) ||
    streams.slice(streams.length / 2).some(id => id !== '>')
  );
}

export const STREAM_READ_COMMANDS: readonly Command[] = [
  {
    name: 'xread',
    opcode: 307,
    arity: -4,
    cost: reweighted(6, STREAM),
    access: 'read',
    family: 'stream',
    keys: KEYS_BEHIND_STREAMS,
    traits: ['returns-elements'],
    summary: 'Returns newer entries of several streams, or waits for entries',
    waiting: WAITING_READ,
    ...inSteps(xread),
  },
  {
    name: 'xreadgroup',
    opcode: 308,
    arity: -7,
    cost: STREAM_WRITE,
    keyFlags: 'RO access',
    growth: 'incidental',
    events: [],
    access: 'write',
    family: 'stream',
    keys: { ...KEYS_BEHIND_STREAMS, specification: 'STREAMS:4 -1,1,2' },
    traits: ['returns-elements', 'delivers-entries'],
    readsPending,
    summary: 'Delivers entries to a consumer of a group, or waits for entries',
    difference:
      'With CLAIM, a blocked client looks for idle entries after each quarter of the idle time, at most every 0.1 s and at least every second. Each look is a write.',
    waiting: WAITING_GROUP_READ,
    ...inSteps(xreadgroup),
  },
  UNREAD_COMMAND,
];
