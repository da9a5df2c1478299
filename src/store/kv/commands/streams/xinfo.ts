/**
 * XINFO: information about a stream, its groups and their consumers.
 *
 * @module
 */

import type { Command, Context } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { STREAM_INFO } from '../../execution/costs.ts';
import { RESULT_TOO_LARGE } from '../../execution/entry-budget.ts';
import { parsePosition } from '../../numbers/integer.ts';
import {
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  unknownSubcommand,
  WRONG_TYPE,
  wrongArity,
} from '../../replies/error-replies.ts';
import { type MapReply, NIL, type Reply, simple } from '../../replies/reply.ts';
import type { Consumer, ConsumerGroup, Pending } from '../../values/stream/consumer-group.ts';
import type { IdMap } from '../../values/stream/id-map.ts';
import { lagOf } from '../../values/stream/read-count.ts';
import { FIRST_ID, formatId, LAST_ID, type StreamId } from '../../values/stream/stream-id.ts';
import type { StreamValue } from '../../values/stream/stream-value.ts';
import { isRangeTooLarge } from './reply-room.ts';
import { entryReply } from './stream-arguments.ts';
import { noSuchGroup, wrongSubcommandSyntax } from './xgroup.ts';
import { firstReplies } from './xrange.ts';

/**
 * Calculates the number of radix tree nodes that Redis needs for the ids of a stream's nodes: `radix-tree-nodes` of XINFO.
 *
 * The tree stores a common prefix of several ids only once. Each section without branches is one node, and so is each branching point and each end.
 *
 * @param ids ids of the same length, in ascending order
 */
function radixTreeSize(ids: readonly string[]): number {
  const { length } = ids[0] ?? '';
  if (length === 0) return 1;
  /** Length of the common prefix of each id with the id before it. */
  const common = ids.slice(1).map((id, at) => commonLength(id, ids[at] ?? ''));
  let nodes = ids.length;
  /** Depths of the branching points on the path to the last id. */
  const open: number[] = [];
  const close = (depth: number, parent: number): void => {
    nodes += 1 + (depth > parent + 1 ? 1 : 0);
  };
  const ends: number[] = [];
  for (const [at, depth] of [...common, -1].entries()) {
    const before = at === 0 ? -1 : (common[at - 1] ?? -1);
    ends.push(Math.max(before, depth));
    while (open.length > 0 && (open.at(-1) ?? 0) > depth) {
      const closed = open.pop() ?? 0;
      close(closed, Math.max(depth, open.at(-1) ?? -1));
    }
    if (depth >= 0 && open.at(-1) !== depth) open.push(depth);
  }
  for (const end of ends) if (length > end + 1) nodes++;
  return nodes;
}

/** The last result for each stream, because the calculation reads all its nodes. */
const TREE_SIZES = new WeakMap<object, { readonly version: number; readonly size: number }>();

function treeSizeOf(stream: StreamValue): number {
  const { nodes } = stream;
  const known = TREE_SIZES.get(nodes);
  if (known?.version === nodes.idsVersion) return known.size;
  const size = radixTreeSize(Array.from(stream.nodes.from(FIRST_ID), ([id]) => id));
  TREE_SIZES.set(nodes, { version: nodes.idsVersion, size });
  return size;
}

function commonLength(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  return at;
}

const DEFAULT_COUNT = 10;
/** Level from which consumers store the time at which they last received an entry. */
const GIVEN_LEVEL = 3;
/** Reply for a consumer that never received an entry, as in Redis. */
const UNKNOWN_TIME = -1;
const ARITY: Readonly<Record<string, number>> = { consumers: 4, groups: 3, stream: -3, help: 2 };

const HELP = [
  'XINFO <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CONSUMERS <key> <groupname>',
  '    Show consumers of <groupname>.',
  'GROUPS <key>',
  '    Show the stream consumer groups.',
  'STREAM <key> [FULL [COUNT <count>]',
  '    Show information about the stream.',
  'HELP',
  '    Print this help.',
].map(simple);

const map = (entries: Readonly<Record<string, Reply>>): MapReply => ({
  kind: 'map',
  items: Object.entries(entries).flat(),
});

function xinfo(context: Context, args: readonly string[]): Reply {
  const [subcommand = '', key = '', ...rest] = args;
  const verb = subcommand.toLowerCase();
  const arity = Object.hasOwn(ARITY, verb) ? ARITY[verb] : undefined;
  if (arity === undefined) return unknownSubcommand('xinfo', subcommand);
  const words = args.length + 1;
  if (arity > 0 ? words !== arity : words < -arity) return wrongArity(`xinfo|${verb}`);
  if (verb === 'help') return HELP;
  const { level } = context;
  const stream = context.collection(key, 'stream');
  if (stream === undefined) return NO_SUCH_KEY;
  if (stream === WRONG) return WRONG_TYPE;
  if (verb === 'groups') return stream.groups().map(([name, group]) => groupInfo(stream, name, group, level));
  if (verb === 'stream') return streamInfo(stream, rest, subcommand, context);
  const group = stream.group(rest[0] ?? '');
  if (group === undefined) return noSuchGroup(rest[0] ?? '', key);
  return group.consumers().map(({ name, pending, seenMs, givenMs }) =>
    map({
      name,
      pending: pending.size,
      idle: Math.max(0, context.clockMs - seenMs),
      ...(level >= GIVEN_LEVEL && {
        inactive: givenMs === null ? UNKNOWN_TIME : Math.max(0, context.clockMs - givenMs),
      }),
    }),
  );
}

function groupInfo(stream: StreamValue, name: string, group: ConsumerGroup, level: number): Reply {
  return map({
    name,
    consumers: group.consumerCount,
    pending: group.pending.size,
    'last-delivered-id': formatId(group.lastId),
    'entries-read': group.entriesRead,
    lag: lagOf(stream, group, level),
  });
}

function streamInfo(
  stream: StreamValue,
  options: readonly string[],
  subcommand: string,
  context: Context,
): Reply {
  const [full, countWord, countText] = options;
  const isValid =
    options.length === 0 ||
    (full?.toUpperCase() === 'FULL' &&
      (options.length === 1 || (options.length === 3 && countWord?.toUpperCase() === 'COUNT')));
  if (!isValid) return wrongSubcommandSyntax(subcommand, 'XINFO');
  const given = countText === undefined ? DEFAULT_COUNT : parsePosition(countText);
  if (given === null) return NOT_AN_INTEGER;
  const count = given < 0 ? DEFAULT_COUNT : given;
  const common = {
    length: stream.size,
    'radix-tree-keys': stream.nodes.size,
    'radix-tree-nodes': treeSizeOf(stream),
    'last-generated-id': formatId(stream.lastId),
    'max-deleted-entry-id': formatId(stream.maxDeletedId),
    'entries-added': stream.entriesAdded,
    'recorded-first-entry-id': formatId(stream.firstId),
  };
  if (full === undefined) {
    const first = stream.entry(stream.firstId);
    const last = stream.last();
    return map({
      ...common,
      groups: stream.groups().length,
      'first-entry': first === undefined ? NIL : entryReply(first),
      'last-entry': last === undefined ? NIL : entryReply(last),
    });
  }
  if (isRangeTooLarge(context, stream, [FIRST_ID, LAST_ID], count)) return RESULT_TOO_LARGE;
  return map({
    ...common,
    entries: firstReplies(stream.range(FIRST_ID, LAST_ID), count),
    groups: stream.groups().map(([name, group]) => fullGroupInfo(stream, { name, group, count, context })),
  });
}

interface Asked {
  readonly name: string;
  readonly group: ConsumerGroup;
  /** Maximum number of pending entries to show; 0: all of them. */
  readonly count: number;
  readonly context: Context;
}

function fullGroupInfo(stream: StreamValue, { name, group, count, context }: Asked): Reply {
  return map({
    name,
    'last-delivered-id': formatId(group.lastId),
    'entries-read': group.entriesRead,
    lag: lagOf(stream, group, context.level),
    'pel-count': group.pending.size,
    pending: firstPending(group.pending, count, ([id, { consumer, deliveredMs, deliveries }]) => [
      formatId(id),
      consumer,
      context.shownTime(deliveredMs),
      deliveries,
    ]),
    consumers: group.consumers().map(consumer => fullConsumerInfo(consumer, count, context)),
  });
}

function fullConsumerInfo(
  { name, seenMs, givenMs, pending }: Consumer,
  count: number,
  context: Context,
): Reply {
  return map({
    name,
    'seen-time': context.shownTime(seenMs),
    ...(context.level >= GIVEN_LEVEL && {
      'active-time': givenMs === null ? UNKNOWN_TIME : context.shownTime(givenMs),
    }),
    'pel-count': pending.size,
    pending: firstPending(pending, count, ([id, { deliveredMs, deliveries }]) => [
      formatId(id),
      context.shownTime(deliveredMs),
      deliveries,
    ]),
  });
}

/** `count` 0 returns all pending entries. */
function firstPending(
  pending: IdMap<Pending>,
  count: number,
  show: (entry: readonly [StreamId, Pending]) => Reply,
): readonly Reply[] {
  const shown: Reply[] = [];
  for (const entry of pending.from(FIRST_ID)) {
    shown.push(show(entry));
    if (shown.length === count) break;
  }
  return shown;
}

export const STREAM_INFO_COMMANDS: readonly Command[] = [
  {
    name: 'xinfo',
    traits: ['shows-time'],
    opcode: 314,
    arity: -2,
    cost: STREAM_INFO,
    hasSubcommands: true,
    access: 'read',
    family: 'stream',
    keys: { first: 2, last: 2, step: 1 },
    summary: 'STREAM, GROUPS, CONSUMERS: information about a stream and its groups',
    execute: xinfo,
  },
];
