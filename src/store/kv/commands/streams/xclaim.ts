/**
 * XCLAIM and XAUTOCLAIM: a consumer takes over pending entries of another consumer.
 *
 * @module
 */

import { violated } from '../../assert.ts';
import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { PENDING_CLAIM, reweighted, STREAM_CLAIM, withSetup } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import type { WorkMeter } from '../../execution/work-meter.ts';
import { REDIS_8_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { CHANGED_IN_A_STEP, type Pausing, STEP_ELEMENTS } from '../../pausing.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import type { Consumer, ConsumerGroup } from '../../values/stream/consumer-group.ts';
import { FIRST_ID, formatId, type StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { type Held, held } from '../collection-access.ts';
import { isLongNewName, LONG_NAME, noteGiven, seeConsumer, seeIdleConsumer } from './see-consumer.ts';
import { entryReply, INVALID_ID, isStreamId, parseId, parseRangeStart } from './stream-arguments.ts';
import { noKeyOrGroup } from './xpending.ts';

interface Claim {
  readonly ids: readonly StreamId[];
  readonly idsOnly: boolean;
  /** Whether to claim entries that are not pending for any consumer too (FORCE). */
  readonly isForced: boolean;
  readonly deliveredMs: number;
  /** New number of deliveries; null increases the old number by one. */
  readonly deliveries: number | null;
  readonly lastId: StreamId;
}

const invalid = (what: string): ErrorReply => error(`ERR Invalid ${what} argument for XCLAIM`);

/** @param args arguments from the ids on */
function parseClaim(args: readonly string[], context: Context): Claim | ErrorReply {
  const { nowMs } = context;
  const ids: StreamId[] = [];
  let at = 0;
  for (; at < args.length; at++) {
    const id = parseId(args[at] ?? '');
    if (id === null) break;
    ids.push(id);
  }
  let idsOnly = false;
  let isForced = false;
  let deliveredMs: number | null = nowMs;
  let deliveries: number | null = null;
  let lastId: StreamId | null = FIRST_ID;
  for (; at < args.length; at++) {
    const text = args[at] ?? '';
    const option = text.toUpperCase();
    const value = args[at + 1];
    if (option === 'FORCE') isForced = true;
    else if (option === 'JUSTID') idsOnly = true;
    else if (value === undefined) return unrecognized(text);
    else if (option === 'IDLE' || option === 'TIME') {
      const time = parsePosition(value);
      if (time === null) return invalid(`${option} option`);
      deliveredMs = nowMs - (option === 'IDLE' ? time : context.shownTime(nowMs) - time);
      at++;
    } else if (option === 'RETRYCOUNT') {
      deliveries = parsePosition(value);
      if (deliveries === null) return invalid('RETRYCOUNT option');
      at++;
    } else if (option === 'LASTID') {
      lastId = parseId(value);
      if (lastId === null) return INVALID_ID;
      at++;
    } else return unrecognized(text);
  }
  // Clients compute the time with their own clocks. A time that is negative or in the future is replaced by the current time.
  const isPossible = deliveredMs >= 0 && deliveredMs <= nowMs;
  return {
    ids,
    idsOnly,
    isForced,
    deliveredMs: isPossible ? deliveredMs : nowMs,
    deliveries: deliveries !== null && deliveries < 0 ? null : deliveries,
    lastId,
  };
}

const unrecognized = (option: string): ErrorReply => error(`ERR Unrecognized XCLAIM option '${option}'`);

/** Returns the id, or the whole entry unless `idsOnly` is set. */
function claimedReply(stream: StreamValue, id: StreamId, idsOnly: boolean): Reply {
  const entry = stream.entry(id);
  return idsOnly || entry === undefined ? formatId(id) : entryReply(entry);
}

function xclaim(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', groupName = '', name = '', idleText = '', ...rest] = args;
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  const group = stream?.value.group(groupName);
  if (stream === undefined || group === undefined) return noKeyOrGroup(key, groupName);
  const idleMs = parsePosition(idleText);
  if (idleMs === null) return invalid('min-idle-time');
  const claim = parseClaim(rest, context);
  if ('kind' in claim) return claim;
  if (isLongNewName(context, group, name)) return LONG_NAME;
  return firstStep(claimEach(context, stream, group, name, idleMs, claim));
}

function* claimEach(
  context: Context,
  { entry, value }: Held<'stream'>,
  group: ConsumerGroup,
  name: string,
  idleMs: number,
  claim: Claim,
): PausingReply {
  const { store, nowMs } = context;
  store.beforeChange(entry);
  if (claim.lastId > group.lastId) group.lastId = claim.lastId;
  const replies: Reply[] = [];
  let consumer: Consumer | undefined;
  for (const [at, id] of claim.ids.entries()) {
    if (at > 0 && at % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
    const pending = group.pending.get(id);
    if (value.entry(id) === undefined) {
      group.acknowledge(id);
      continue;
    }
    if (pending === undefined && !claim.isForced) continue;
    if (pending !== undefined && idleMs > 0 && nowMs - pending.deliveredMs < idleMs) continue;
    if (consumer === undefined) {
      consumer = seeConsumer(context, entry.key, group, name);
      noteGiven(context, group, consumer);
    }
    const before = pending?.deliveries ?? 1;
    const deliveries = claim.deliveries ?? (claim.idsOnly ? before : before + 1);
    group.deliver(id, { consumer: consumer.name, deliveredMs: claim.deliveredMs, deliveries });
    replies.push(claimedReply(value, id, claim.idsOnly));
  }
  if (consumer === undefined && context.level >= REDIS_8_LEVEL) seeConsumer(context, entry.key, group, name);
  store.afterChange(entry);
  return replies;
}

interface AutoClaim {
  count: number;
  idsOnly: boolean;
}

const DEFAULT_COUNT = 100;
/** Number of pending entries that XAUTOCLAIM examines for each entry that it may claim. */
const ATTEMPTS = 10;
const MAX_CLAIMED = Math.floor(2 ** 63 / 16);

function parseAutoClaim(options: readonly string[]): AutoClaim | ErrorReply {
  const parsed: AutoClaim = { count: DEFAULT_COUNT, idsOnly: false };
  for (let at = 0; at < options.length; at++) {
    const option = options[at]?.toUpperCase();
    if (option === 'JUSTID') parsed.idsOnly = true;
    else if (option === 'COUNT' && at + 1 < options.length) {
      const count = parsePosition(options[++at] ?? '');
      if (count === null || count < 1 || count > MAX_CLAIMED) return error('ERR COUNT must be > 0');
      parsed.count = count;
    } else return SYNTAX_ERROR;
  }
  return parsed;
}

function xautoclaim(context: Context, args: readonly string[]): Reply | PausingReply {
  const [key = '', groupName = '', name = '', idleText = '', startText = '', ...rest] = args;
  const idleMs = parsePosition(idleText);
  if (idleMs === null) return error('ERR Invalid min-idle-time argument for XAUTOCLAIM');
  const start = parseRangeStart(startText);
  if (!isStreamId(start)) return start;
  const options = parseAutoClaim(rest);
  if ('kind' in options) return options;
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  const group = stream?.value.group(groupName);
  if (stream === undefined || group === undefined) return noKeyOrGroup(key, groupName);
  if (isLongNewName(context, group, name)) return LONG_NAME;
  const sinceMs = context.nowMs - Math.max(0, idleMs);
  return firstStep(claimIdle(context, stream, group, { ...options, name, start, sinceMs }));
}

interface IdleClaim extends AutoClaim {
  /** Name of the consumer that claims the entries. */
  readonly name: string;
  readonly start: StreamId;
  /** Entries delivered after this time are not idle long enough. */
  readonly sinceMs: number;
}

function* claimIdle(
  context: Context,
  { entry, value }: Held<'stream'>,
  group: ConsumerGroup,
  claim: IdleClaim,
): PausingReply {
  const { found, gone, next } = yield* lookForIdle(value, group, claim, context.meter);
  const replies: Reply[] = [];
  if (found.length + gone.length > 0) {
    context.store.beforeChange(entry);
    for (const id of gone) group.acknowledge(id);
    const consumer = found.length > 0 ? seeConsumer(context, entry.key, group, claim.name) : null;
    if (consumer !== null) noteGiven(context, group, consumer);
    for (const id of found) {
      if (consumer === null) break;
      const before = group.pending.get(id)?.deliveries ?? violated('a claimed entry is pending');
      const deliveries = claim.idsOnly ? before : before + 1;
      group.deliver(id, { consumer: consumer.name, deliveredMs: context.nowMs, deliveries });
      replies.push(claimedReply(value, id, claim.idsOnly));
      if (replies.length % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
    }
    context.store.afterChange(entry);
  }
  if (found.length === 0 && context.level >= REDIS_8_LEVEL)
    seeIdleConsumer(context, entry, group, claim.name);
  return [formatId(next), replies, gone.map(formatId)];
}

interface Idle {
  readonly found: readonly StreamId[];
  /** Ids that are pending but were deleted from the stream. */
  readonly gone: readonly StreamId[];
  /** Id at which the next call continues; `FIRST_ID` if all entries were examined. */
  readonly next: StreamId;
}

function* lookForIdle(
  stream: StreamValue,
  group: ConsumerGroup,
  { start, count, sinceMs }: IdleClaim,
  meter: WorkMeter,
): Pausing<Idle> {
  const found: StreamId[] = [];
  const gone: StreamId[] = [];
  let attempts = 0;
  for (const [id, { deliveredMs }] of group.pending.from(start)) {
    if (attempts++ === ATTEMPTS * count || found.length + gone.length === count)
      return { found, gone, next: id };
    meter.work++;
    if (stream.entry(id) === undefined) gone.push(id);
    else if (deliveredMs <= sinceMs) found.push(id);
    if (attempts % STEP_ELEMENTS === 0) yield;
  }
  return { found, gone, next: FIRST_ID };
}

const writes = { access: 'write', family: 'stream', keys: ONE_KEY, arity: -6 } as const;

export const STREAM_CLAIM_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'xclaim',
    opcode: 312,
    cost: reweighted(16, STREAM_CLAIM),
    keyFlags: 'RW update',
    growth: 'incidental',
    events: [],
    traits: ['returns-elements', 'delivers-entries'],
    readsPending: () => true,
    summary: 'Assigns pending entries to another consumer',
    ...inSteps(xclaim),
  },
  {
    ...writes,
    name: 'xautoclaim',
    opcode: 313,
    cost: withSetup(60, reweighted(4, PENDING_CLAIM)),
    keyFlags: 'RW delete',
    growth: 'incidental',
    events: [],
    traits: ['returns-elements', 'delivers-entries'],
    readsPending: () => true,
    summary: 'Assigns entries that have been pending for a time to another consumer',
    ...inSteps(xautoclaim),
  },
];
