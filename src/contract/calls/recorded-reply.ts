/**
 * The beginning of a reply as JSON-compatible data, for the record of calls.
 *
 * @module
 */
import { formatNumber } from '../../store/kv/numbers/double.ts';
import { isArrayReply, pairsOf, type Reply } from '../../store/kv/replies/reply.ts';

/** Texts have one character per byte (latin1). `isCut` marks a text of which only the beginning is kept. */
export type RecordedReply =
  | { readonly type: 'nil' }
  /** An integer beyond 2^53 is a string of digits. */
  | { readonly type: 'integer'; readonly value: number | string }
  | { readonly type: 'boolean'; readonly value: boolean }
  | RecordedText<'string' | 'status' | 'double'>
  /** `value` is the whole error, and `code` is its first word, such as `WRONGTYPE`. */
  | (RecordedText<'error'> & { readonly code: string })
  /** An array, a set or a map. `items` are the first of its `length` items. */
  | { readonly type: 'array'; readonly items: readonly RecordedReply[]; readonly length: number };

interface RecordedText<Type> {
  readonly type: Type;
  readonly value: string;
  readonly isCut?: true;
}

/** A text is cut after this many characters. No further items are kept when a reply has this size. */
export const MAX_REPLY_CHARACTERS = 200;
const MAX_ITEMS = 10;

export const recordedReply = (reply: Reply): RecordedReply =>
  within({ left: MAX_REPLY_CHARACTERS, characters: MAX_REPLY_CHARACTERS, items: MAX_ITEMS }, reply);

/** Returns the reply in the same form, but with nothing cut. */
export const wholeReply = (reply: Reply): RecordedReply =>
  within({ left: Infinity, characters: Infinity, items: Infinity }, reply);

interface Room {
  left: number;
  /** Limits of one text and of one array. */
  readonly characters: number;
  readonly items: number;
}

function within(room: Room, reply: Reply): RecordedReply {
  const text = <Type>(type: Type, value: string): RecordedText<Type> => {
    room.left -= value.length;
    if (value.length <= room.characters) return { type, value };
    return { type, value: value.slice(0, room.characters), isCut: true };
  };
  const array = (all: readonly Reply[]): RecordedReply => {
    const items: RecordedReply[] = [];
    for (const item of all.slice(0, room.items)) {
      if (room.left-- < 0) break;
      items.push(within(room, item ?? null));
    }
    return { type: 'array', items, length: all.length };
  };
  if (reply === null) return { type: 'nil' };
  if (typeof reply === 'string') return text('string', reply);
  if (typeof reply !== 'object') {
    return { type: 'integer', value: Number.isSafeInteger(Number(reply)) ? Number(reply) : String(reply) };
  }
  if (isArrayReply(reply)) return array(reply);
  switch (reply.kind) {
    case 'simple':
    case 'verbatim':
      return text('status', reply.text);
    case 'error': {
      const error = text('error' as const, reply.text);
      return { ...error, code: error.value.split(' ', 1)[0] ?? '' };
    }
    case 'null-array':
      return { type: 'nil' };
    case 'double':
      return text('double', String(reply.value));
    case 'decimal':
      return text('double', reply.text);
    case 'boolean':
      return { type: 'boolean', value: reply.value };
    case 'map':
    case 'set':
    case 'pairs':
    case 'named':
      return array(reply.items);
  }
}

/**
 * Returns a reply of this store as another server would have sent it, for comparison with a recorded reply.
 *
 * @param protocol protocol of the recorded reply; undefined: this store has sent it
 */
export const recordedOver = (protocol: 2 | 3 | undefined, reply: Reply): RecordedReply =>
  recordedReply(protocol === undefined ? reply : sentOver(protocol, reply));

/** RESP2 has no maps, sets, doubles and booleans. */
function sentOver(protocol: 2 | 3, reply: Reply): Reply {
  if (reply === null || typeof reply !== 'object') return reply;
  const all = (items: readonly Reply[]): readonly Reply[] => items.map(item => sentOver(protocol, item));
  if (isArrayReply(reply)) return all(reply);
  const isOld = protocol === 2;
  switch (reply.kind) {
    case 'double':
      return isOld ? formatNumber(reply.value) : { kind: 'decimal', text: formatNumber(reply.value) };
    case 'decimal':
    case 'verbatim':
      return isOld ? reply.text : reply;
    case 'boolean':
      return isOld ? Number(reply.value) : reply;
    case 'map':
    case 'set':
      return all(reply.items);
    case 'pairs':
      return isOld ? all(reply.items) : pairsOf(all(reply.items));
    case 'named':
      return isOld ? pairsOf(all(reply.items)) : all(reply.items);
    default:
      return reply;
  }
}

/** True if the replies agree as far as they are recorded. A missing reply agrees with nothing. */
export const isSameReply = (one: RecordedReply | null, other: RecordedReply | null): boolean =>
  one !== null && JSON.stringify(one) === JSON.stringify(other);

/** Returns the code of an error reply, and null for any other reply. */
export const errorCodeOf = (reply: RecordedReply | null): string | null =>
  reply?.type === 'error' ? reply.code : null;

export const isInteger = (reply: RecordedReply | null, value: number): boolean =>
  reply?.type === 'integer' && reply.value === value;

/** True for nil, 0 and an empty array: the usual replies of a command that found nothing. */
export const isEmptyReply = (reply: RecordedReply | null): boolean =>
  reply?.type === 'nil' || isInteger(reply, 0) || (reply?.type === 'array' && reply.length === 0);

/** Returns the items of a reply at all depths, without the arrays themselves. Any other reply is its only item. */
export const leavesOf = (reply: RecordedReply | null): readonly RecordedReply[] =>
  reply === null ? [] : reply.type === 'array' ? reply.items.flatMap(leavesOf) : [reply];

/** Whether nothing of the reply was cut. */
export const isWholeReply = (reply: RecordedReply): boolean =>
  reply.type === 'array'
    ? reply.items.length === reply.length && reply.items.every(isWholeReply)
    : !('isCut' in reply);

/** Returns the items of a reply at all depths as texts. Nil is null, and an error is its first word. */
export const itemsOf = (reply: RecordedReply): readonly (string | null)[] =>
  leavesOf(reply).map(leaf => ('value' in leaf ? (errorCodeOf(leaf) ?? String(leaf.value)) : null));
