/**
 * XDELEX and XACKDEL: delete entries from a stream, and handle the references of consumer groups to them, as in Redis 8.2.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { STREAM_DELETION } from '../../execution/costs.ts';
import { ONE_KEY } from '../../execution/key-places.ts';
import { NO_OP_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { SYNTAX_ERROR, WRONG_TYPE } from '../../replies/error-replies.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import type { ConsumerGroup } from '../../values/stream/consumer-group.ts';
import type { StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { held } from '../collection-access.ts';
import { forgetReferences, isAcknowledged, type ReferencePolicy, referencePolicy } from './references.ts';
import { INVALID_ID, parseId } from './stream-arguments.ts';

const NO_COUNT = error('ERR Number of IDs must be a positive integer');
const WRONG_COUNT = error('ERR The `numids` parameter must match the number of arguments');

/** Reply codes for each id. */
const NOT_FOUND = -1;
const DELETED = 1;
const STILL_REFERRED_TO = 2;

interface Options {
  readonly policy: ReferencePolicy;
  readonly texts: readonly string[];
}

/** Parses `[KEEPREF | DELREF | ACKED] IDS count id …` in any order. */
function parseOptions(words: readonly string[]): Options | ErrorReply {
  let policy: ReferencePolicy | undefined;
  let texts: readonly string[] | undefined;
  for (let at = 0; at < words.length; at++) {
    const word = words[at] ?? '';
    const found = referencePolicy(word);
    if (found !== undefined && policy === undefined) policy = found;
    else if (word.toUpperCase() === 'IDS' && texts === undefined && at + 1 < words.length) {
      const count = parsePosition(words[at + 1] ?? '');
      if (count === null || count < 1) return NO_COUNT;
      const first = at + 2;
      if (count > words.length - first) return WRONG_COUNT;
      texts = words.slice(first, first + count);
      at = first + count - 1;
    } else return SYNTAX_ERROR;
  }
  return texts === undefined ? SYNTAX_ERROR : { policy: policy ?? 'KEEPREF', texts };
}

interface Removal {
  readonly replies: readonly number[];
  readonly hasDeleted: boolean;
}

/** @param group group of XACKDEL; an entry that is not pending in this group counts as not found */
function remove(
  stream: StreamValue,
  group: ConsumerGroup | undefined,
  ids: readonly StreamId[],
  policy: ReferencePolicy,
): Removal {
  const mayGo = policy === 'ACKED' ? isAcknowledged(stream) : () => true;
  let hasDeleted = false;
  const replies = ids.map(id => {
    if (group !== undefined && !group.acknowledge(id)) return NOT_FOUND;
    if (!mayGo(id)) return STILL_REFERRED_TO;
    const isDeleted = stream.delete(id);
    hasDeleted ||= isDeleted;
    if (policy === 'DELREF') forgetReferences(stream, id);
    // An acknowledged entry counts as deleted, even if it was no longer in the stream.
    return isDeleted || group !== undefined ? DELETED : NOT_FOUND;
  });
  return { replies, hasDeleted };
}

const isKnown = (stream: StreamValue, id: StreamId): boolean =>
  stream.entry(id) !== undefined || stream.groups().some(([, { pending }]) => pending.get(id) !== undefined);

/** Returns whether `remove` would change the stream or one of its groups. */
function removesAny(
  stream: StreamValue,
  group: ConsumerGroup | undefined,
  ids: readonly StreamId[],
  policy: ReferencePolicy,
): boolean {
  if (group !== undefined) return ids.some(id => group.pending.get(id) !== undefined);
  if (policy === 'DELREF') return ids.some(id => isKnown(stream, id));
  const present = ids.filter(id => stream.entry(id) !== undefined);
  return policy === 'ACKED' ? present.some(isAcknowledged(stream)) : present.length > 0;
}

function execute(context: Context, key: string, name: string | null, words: readonly string[]): Reply {
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  const options = parseOptions(words);
  if ('kind' in options) return options;
  const { policy, texts } = options;
  const group = name === null ? undefined : stream?.value.group(name);
  if (stream === undefined || (name !== null && group === undefined)) return texts.map(() => NOT_FOUND);
  const ids: StreamId[] = [];
  for (const text of texts) {
    const id = parseId(text);
    if (id === null) return INVALID_ID;
    ids.push(id);
  }
  const { store } = context;
  const { entry, value } = stream;
  const isChange =
    context.level >= NO_OP_LEVEL ? removesAny(value, group, ids, policy) : ids.some(id => isKnown(value, id));
  if (!isChange) return remove(value, group, ids, policy).replies;
  store.beforeChange(entry);
  const { replies, hasDeleted } = remove(value, group, ids, policy);
  store.afterChange(entry);
  if (hasDeleted) store.notify(key, 'xdel');
  return replies;
}

const writes = { access: 'write', family: 'stream', keys: ONE_KEY } as const;

export const STREAM_DELETION_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'xdelex',
    opcode: 630,
    arity: -5,
    cost: STREAM_DELETION,
    keyFlags: 'RW delete',
    growth: 'never',
    events: [],
    summary: 'Removes entries, with options for pending ones',
    execute: (context, [key = '', ...words]) => execute(context, key, null, words),
  },
  {
    ...writes,
    name: 'xackdel',
    opcode: 631,
    arity: -6,
    cost: STREAM_DELETION,
    keyFlags: 'RW update delete',
    growth: 'never',
    events: [],
    summary: 'Acknowledges entries and removes them',
    execute: (context, [key = '', group = '', ...words]) => execute(context, key, group, words),
  },
];
