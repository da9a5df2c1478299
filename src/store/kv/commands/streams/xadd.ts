/**
 * Commands that add entries to a stream or remove them.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { STREAM, STREAM_WRITE, sizedBelowLevel4 } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { NO_OP_LEVEL, REUSED_ID_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import {
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  SYNTAX_ERROR,
  WRONG_TYPE,
  wrongArity,
} from '../../replies/error-replies.ts';
import { type ErrorReply, error, NIL, OK, type Reply } from '../../replies/reply.ts';
import {
  FIRST_ID,
  formatId,
  LAST_ID,
  MAX_SEQUENCE,
  msOf,
  nextId,
  type parseUint64,
  type StreamId,
  sequenceOf,
  streamId,
} from '../../values/stream/stream-id.ts';
import { StreamValue, type Trim } from '../../values/stream/stream-value.ts';
import { held } from '../collection-access.ts';
import { type ReferencePolicy, referencePolicy, trimBy } from './references.ts';
import { INVALID_ID, parseId } from './stream-arguments.ts';

const ID_TOO_LOW = error('ERR The ID specified in XADD is equal or smaller than the target stream top item');
const ID_IS_ZERO = error('ERR The ID specified in XADD must be greater than 0-0');
const IDS_EXHAUSTED = error('ERR The stream has exhausted the last possible ID, unable to add more items');
const TWO_STRATEGIES = error(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const LIMIT_ALONE = error('ERR syntax error, LIMIT cannot be used without specifying a trimming strategy');
const LIMIT_EXACT = error('ERR syntax error, LIMIT cannot be used without the special ~ option');
const NO_STRATEGY = error('ERR syntax error, XTRIM must be called with a trimming strategy');
/** Level from which reference policies apply. Below it, entries are removed no matter which groups refer to them. */
const POLICIES_LEVEL = 3;
/** Default maximum number of entries that trimming with `~` removes: a hundred full nodes. */
const DEFAULT_LIMIT = 10_000;

/** The id that XADD asks for. If `sequence` is null, the entry gets the next sequence number of this millisecond. */
interface WantedId {
  readonly ms: ReturnType<typeof msOf>;
  readonly sequence: ReturnType<typeof parseUint64>;
}

interface AddOptions {
  trim: Trim | null;
  policy: ReferencePolicy;
  createsStream: boolean;
  /** The id of the new entry; null for `*`. */
  id: WantedId | null;
  /** Position of the id in the arguments, or the number of arguments if there is no id. */
  idAt: number;
}

/** Parses the options of XADD up to the id, or all options of XTRIM. `args` begins with the key. */
function parseOptions(args: readonly string[], isAdding: boolean, level: number): AddOptions | ErrorReply {
  let to: Trim['to'] | null = null;
  let isWhole = false;
  let limit: number | null = null;
  let createsStream = true;
  let policy: ReferencePolicy | undefined;
  let id: WantedId | null = null;
  let at = 1;
  for (; at < args.length; at++) {
    const text = args[at] ?? '';
    const option = text.toUpperCase();
    const hasValue = at + 1 < args.length;
    if (isAdding && text === '*') break;
    if ((option === 'MAXLEN' || option === 'MINID') && hasValue) {
      if (to !== null) return TWO_STRATEGIES;
      isWhole = args[at + 1] === '~' && at + 2 < args.length;
      if (isWhole || (args[at + 1] === '=' && at + 2 < args.length)) at++;
      const bound = option === 'MAXLEN' ? parseMaxLength(args[++at] ?? '') : parseMinId(args[++at] ?? '');
      if ('kind' in bound) return bound;
      to = bound;
    } else if (option === 'LIMIT' && hasValue) {
      limit = parsePosition(args[++at] ?? '');
      if (limit === null) return NOT_AN_INTEGER;
      if (limit < 0) return error('ERR The LIMIT argument must be >= 0.');
    } else if (isAdding && option === 'NOMKSTREAM') createsStream = false;
    else if (level >= POLICIES_LEVEL && policy === undefined && referencePolicy(text) !== undefined)
      policy = referencePolicy(text);
    else if (!isAdding) return SYNTAX_ERROR;
    else {
      id = parseWantedId(text);
      if (id === null) return INVALID_ID;
      break;
    }
  }
  if (to === null && (limit ?? 0) > 0) return LIMIT_ALONE;
  if (to === null && !isAdding) return NO_STRATEGY;
  if (limit !== null && !isWhole) return LIMIT_EXACT;
  const trim = to === null ? null : { to, isWhole, limit: limit ?? (isWhole ? DEFAULT_LIMIT : 0) };
  return { trim, policy: policy ?? 'KEEPREF', createsStream, id, idAt: at };
}

function parseMaxLength(text: string): Trim['to'] | ErrorReply {
  const length = parsePosition(text);
  if (length === null) return NOT_AN_INTEGER;
  return length < 0 ? error('ERR The MAXLEN argument must be >= 0.') : { length };
}

function parseMinId(text: string): Trim['to'] | ErrorReply {
  const id = parseId(text);
  return id === null ? INVALID_ID : { id };
}

function parseWantedId(text: string): WantedId | null {
  const isPartial = text.endsWith('-*');
  const id = parseId(isPartial ? text.slice(0, -2) : text);
  if (id === null || (isPartial && text.indexOf('-') !== text.length - 2)) return null;
  return { ms: msOf(id), sequence: isPartial ? null : sequenceOf(id) };
}

/** Returns the id of a new entry, or null if no id is left. `*` uses log time, so the id is the same on every replica. */
function newId(wanted: WantedId | null, last: StreamId, nowMs: number): StreamId | null {
  if (wanted === null) {
    const id = streamId(nowMs, 0);
    return id > last ? id : nextId(last);
  }
  const { ms, sequence } = wanted;
  if (sequence !== null) return streamId(ms, sequence);
  if (ms !== msOf(last)) return streamId(ms, 0);
  return sequenceOf(last) === MAX_SEQUENCE ? null : nextId(last);
}

function xadd(context: Context, args: readonly string[]): Reply {
  const options = parseOptions(args, true, context.level);
  if ('kind' in options) return options;
  const { trim, policy, id: wanted, idAt, createsStream } = options;
  const fields = args.slice(idAt + 1);
  if (fields.length < 2 || fields.length % 2 === 1) return wrongArity('xadd');
  if (wanted?.ms === 0 && wanted.sequence === 0) return ID_IS_ZERO;
  const key = args[0] ?? '';
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  if (stream === undefined && !createsStream) return NIL;
  const last = stream?.value.lastId ?? FIRST_ID;
  if (last === LAST_ID) return IDS_EXHAUSTED;
  const id = newId(wanted, last, context.shownTime(context.nowMs));
  if (id === null || id <= last) return ID_TOO_LOW;
  const value = stream?.value ?? new StreamValue();
  if (stream !== undefined) context.store.beforeChange(stream.entry);
  if (context.level >= REUSED_ID_LEVEL) value.releaseIdsFrom(id);
  value.append(id, fields);
  const trimmed = trim === null ? 0 : trimBy(value, trim, policy, context.meter);
  if (stream === undefined) context.store.put(key, value);
  else context.store.afterChange(stream.entry);
  if (trimmed > 0) context.store.notify(key, 'xtrim');
  return formatId(id);
}

function xtrim(context: Context, args: readonly string[]): Reply {
  const options = parseOptions(args, false, context.level);
  if ('kind' in options) return options;
  const stream = held(context, args[0] ?? '', 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  if (stream === undefined || options.trim === null) return 0;
  let isChanged = false;
  const beginChange = (): void => {
    if (!isChanged) context.store.beforeChange(stream.entry);
    isChanged = true;
  };
  if (context.level < NO_OP_LEVEL) beginChange();
  const removed = trimBy(stream.value, options.trim, options.policy, context.meter, beginChange);
  if (isChanged) context.store.afterChange(stream.entry);
  if (removed > 0) context.store.notify(stream.entry.key, 'xtrim');
  return removed;
}

function xdel(context: Context, args: readonly string[]): Reply {
  const stream = held(context, args[0] ?? '', 'stream');
  if (stream === undefined) return 0;
  if (stream === WRONG) return WRONG_TYPE;
  const ids = args.slice(1).map(text => parseId(text));
  if (ids.includes(null)) return INVALID_ID;
  if (!ids.some(id => id !== null && stream.value.entry(id) !== undefined)) return 0;
  context.store.beforeChange(stream.entry);
  let removed = 0;
  for (const id of ids) if (id !== null && stream.value.delete(id)) removed++;
  context.store.afterChange(stream.entry);
  return removed;
}

interface SetIdOptions {
  entriesAdded: number | null;
  maxDeletedId: StreamId;
}

function parseSetIdOptions(options: readonly string[], id: StreamId): SetIdOptions | ErrorReply {
  const parsed: SetIdOptions = { entriesAdded: null, maxDeletedId: FIRST_ID };
  for (let at = 0; at < options.length; at += 2) {
    const option = options[at]?.toUpperCase();
    const text = options[at + 1];
    if (text === undefined) return SYNTAX_ERROR;
    if (option === 'ENTRIESADDED') {
      parsed.entriesAdded = parsePosition(text);
      if (parsed.entriesAdded === null) return NOT_AN_INTEGER;
      if (parsed.entriesAdded < 0) return error('ERR entries_added must be positive');
    } else if (option === 'MAXDELETEDID') {
      const deleted = parseId(text);
      if (deleted === null) return INVALID_ID;
      if (id < deleted) {
        return error('ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id');
      }
      parsed.maxDeletedId = deleted;
    } else return SYNTAX_ERROR;
  }
  return parsed;
}

function xsetid(context: Context, args: readonly string[]): Reply {
  const [key = '', idText = '', ...rest] = args;
  const id = parseId(idText);
  if (id === null) return INVALID_ID;
  const options = parseSetIdOptions(rest, id);
  if ('kind' in options) return options;
  const stream = held(context, key, 'stream');
  if (stream === undefined) return NO_SUCH_KEY;
  if (stream === WRONG) return WRONG_TYPE;
  const { value } = stream;
  const { entriesAdded, maxDeletedId } = options;
  // As in Redis 7.2, the id of a deleted entry must not be used again.
  if (context.level >= 3 && id < value.maxDeletedId)
    return error('ERR The ID specified in XSETID is smaller than current max_deleted_entry_id');
  if (id < (value.last()?.id ?? FIRST_ID)) {
    return error('ERR The ID specified in XSETID is smaller than the target stream top item');
  }
  if (value.size > 0 && entriesAdded !== null && value.size > entriesAdded) {
    return error('ERR The entries_added specified in XSETID is smaller than the target stream length');
  }
  context.store.beforeChange(stream.entry);
  value.lastId = id;
  if (entriesAdded !== null) value.entriesAdded = entriesAdded;
  if (maxDeletedId !== FIRST_ID) value.maxDeletedId = maxDeletedId;
  context.store.afterChange(stream.entry);
  return OK;
}

const writes = { access: 'write', family: 'stream', keys: ONE_KEY } as const;

export const STREAM_ENTRY_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'xadd',
    opcode: 300,
    arity: -5,
    cost: STREAM_WRITE,
    keyFlags: 'RW update',
    traits: ['adds-elements'],
    summary: 'Adds an entry, and optionally trims the stream',
    difference: 'The time in an id is Unix time, stamped by the leader: it is the same on every replica.',
    execute: xadd,
  },
  {
    ...writes,
    name: 'xtrim',
    opcode: 301,
    arity: -4,
    cost: STREAM_WRITE,
    keyFlags: 'RW delete',
    growth: 'never',
    events: [],
    summary: 'Removes the oldest entries',
    execute: xtrim,
  },
  {
    ...writes,
    name: 'xdel',
    traits: ['removes-named-elements'],
    opcode: 302,
    arity: -3,
    cost: STREAM,
    keyFlags: 'RW delete',
    growth: 'never',
    summary: 'Removes entries',
    execute: xdel,
  },
  {
    ...writes,
    name: 'xsetid',
    opcode: 303,
    arity: -3,
    cost: sizedBelowLevel4(STREAM),
    keyFlags: 'RW update',
    summary: 'Sets the last id of a stream',
    execute: xsetid,
  },
  {
    name: 'xlen',
    traits: ['counts-elements'],
    opcode: 304,
    arity: 2,
    cost: STREAM,
    keyFlags: 'RO',
    access: 'read',
    family: 'stream',
    keys: ONE_KEY,
    summary: 'Returns the number of entries',
    execute: (context, [key = '']) => {
      const stream = context.collection(key, 'stream');
      return stream === WRONG ? WRONG_TYPE : (stream?.size ?? 0);
    },
  },
];
