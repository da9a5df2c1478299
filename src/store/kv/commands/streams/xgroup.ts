/**
 * XGROUP: consumer groups and their consumers.
 *
 * @module
 */

import type { Command, Context, PausingReply } from '../../execution/command.ts';
import { WRONG } from '../../execution/context.ts';
import { STREAM_GROUP } from '../../execution/costs.ts';
import { firstStep, inSteps } from '../../execution/steps.ts';
import { XGROUP_EVENTS } from '../../key-event-names.ts';
import { REDIS_8_LEVEL } from '../../level.ts';
import { parsePosition } from '../../numbers/integer.ts';
import { CHANGED_IN_A_STEP } from '../../pausing.ts';
import { NOT_AN_INTEGER, unknownSubcommand, WRONG_TYPE, wrongArity } from '../../replies/error-replies.ts';
import { type ErrorReply, error, OK, type Reply, simple } from '../../replies/reply.ts';
import { type Consumer, ConsumerGroup } from '../../values/stream/consumer-group.ts';
import { FIRST_ID, LAST_ID, type StreamId } from '../../values/stream/stream-id.ts';
import { StreamValue } from '../../values/stream/stream-value.ts';
import { type Held, held } from '../collection-access.ts';
import { isLongNewName, LONG_NAME } from './see-consumer.ts';
import { INVALID_ID, parseId } from './stream-arguments.ts';

const KEY_IS_MISSING = error(
  'ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM ' +
    'option to create an empty stream automatically.',
);
const GROUP_EXISTS = error('BUSYGROUP Consumer Group name already exists');
const READ_COUNT_NEGATIVE = error('ERR value for ENTRIESREAD must be positive or -1');

/** Number of words including the subcommand. A negative number is a minimum, as in Redis. */
const ARITY: Readonly<Record<string, number>> = {
  create: -5,
  setid: -5,
  destroy: 4,
  createconsumer: 5,
  delconsumer: 5,
  help: 2,
};

const HELP = [
  'XGROUP <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'CREATE <key> <groupname> <id|$> [option]',
  '    Create a new consumer group. Options are:',
  '    * MKSTREAM',
  '      Create the empty stream if it does not exist.',
  '    * ENTRIESREAD entries_read',
  "      Set the group's entries_read counter (internal use).",
  'CREATECONSUMER <key> <groupname> <consumer>',
  '    Create a new consumer in the specified group.',
  'DELCONSUMER <key> <groupname> <consumer>',
  '    Remove the specified consumer.',
  'DESTROY <key> <groupname>',
  '    Remove the specified group.',
  'SETID <key> <groupname> <id|$> [ENTRIESREAD entries_read]',
  '    Set the current group ID and entries_read counter.',
  'HELP',
  '    Print this help.',
].map(simple);

export const noSuchGroup = (group: string, key: string): ErrorReply =>
  error(`NOGROUP No such consumer group '${group}' for key name '${key}'`);

/** A group cannot have read more entries than the stream has ever had. */
const entriesReadOf = (
  { level }: Context,
  stream: StreamValue,
  { entriesRead }: GroupOptions,
): number | null =>
  entriesRead === null || level < REDIS_8_LEVEL ? entriesRead : Math.min(entriesRead, stream.entriesAdded);

interface GroupOptions {
  createsStream: boolean;
  entriesRead: number | null;
}

function parseOptions(verb: string, subcommand: string, words: readonly string[]): GroupOptions | ErrorReply {
  const options: GroupOptions = { createsStream: false, entriesRead: null };
  for (let at = 0; at < words.length; at++) {
    const option = words[at]?.toUpperCase();
    if (verb === 'create' && option === 'MKSTREAM') options.createsStream = true;
    else if (option === 'ENTRIESREAD' && at + 1 < words.length) {
      const read = parsePosition(words[++at] ?? '');
      if (read === null) return NOT_AN_INTEGER;
      if (read < -1) return READ_COUNT_NEGATIVE;
      options.entriesRead = read === -1 ? null : read;
    } else return wrongSubcommandSyntax(subcommand, 'XGROUP');
  }
  return options;
}

export function wrongSubcommandSyntax(subcommand: string, command: string): ErrorReply {
  const shown = subcommand.slice(0, 128);
  return error(`ERR unknown subcommand or wrong number of arguments for '${shown}'. Try ${command} HELP.`);
}

function xgroup(context: Context, args: readonly string[]): Reply | PausingReply {
  const [subcommand = '', key = '', name = '', last = '', ...rest] = args;
  const verb = subcommand.toLowerCase();
  const arity = Object.hasOwn(ARITY, verb) ? ARITY[verb] : undefined;
  if (arity === undefined) return unknownSubcommand('xgroup', subcommand);
  const words = args.length + 1;
  if (arity > 0 ? words !== arity : words < -arity) return wrongArity(`xgroup|${verb}`);
  if (verb === 'help') return HELP;
  const options = parseOptions(verb, subcommand, rest);
  if ('kind' in options) return options;
  const stream = held(context, key, 'stream');
  if (stream === WRONG) return WRONG_TYPE;
  if (verb === 'create' && context.isNameTooLong(name) && stream?.value.group(name) === undefined)
    return LONG_NAME;
  if (stream === undefined) {
    return options.createsStream ? createInNewStream(context, key, name, last, options) : KEY_IS_MISSING;
  }
  const { value, entry } = stream;
  const change = (make: () => Reply): Reply => {
    context.store.beforeChange(entry);
    const reply = make();
    context.store.afterChange(entry);
    return reply;
  };
  const group = value.group(name);
  if (verb === 'create') {
    const id = parseLast(last, value);
    if (typeof id !== 'string') return id;
    if (group !== undefined) return GROUP_EXISTS;
    return change(() => {
      value.setGroup(name, new ConsumerGroup(id, entriesReadOf(context, value, options)));
      return OK;
    });
  }
  if (verb === 'destroy') return group === undefined ? 0 : change(() => (value.removeGroup(name) ? 1 : 0));
  if (group === undefined) return noSuchGroup(name, key);
  if (verb === 'setid') {
    const id = parseLast(last, value, true);
    if (typeof id !== 'string') return id;
    return change(() => {
      group.lastId = id;
      group.entriesRead = entriesReadOf(context, value, options);
      return OK;
    });
  }
  const consumer = group.consumer(last);
  if (verb === 'createconsumer') {
    if (isLongNewName(context, group, last)) return LONG_NAME;
    return consumer === undefined ? change(() => (group.see(last, context.nowMs) === undefined ? 0 : 1)) : 0;
  }
  return consumer === undefined ? 0 : firstStep(removeConsumer(context, stream, group, consumer));
}

/** @returns number of entries that were pending for the consumer */
function* removeConsumer(
  context: Context,
  { entry }: Held<'stream'>,
  group: ConsumerGroup,
  consumer: Consumer,
): PausingReply {
  const pending = consumer.pending.copy();
  context.store.beforeChange(entry);
  let gone = 0;
  for (const [id] of pending.from(FIRST_ID)) {
    group.acknowledge(id);
    if (++gone % CHANGED_IN_A_STEP === 0) yield* context.pauseHalfDone();
  }
  group.removeConsumer(consumer);
  context.store.afterChange(entry);
  return gone;
}

function createInNewStream(
  context: Context,
  key: string,
  name: string,
  last: string,
  options: GroupOptions,
): Reply {
  const value = new StreamValue();
  const id = parseLast(last, value);
  if (typeof id !== 'string') return id;
  value.setGroup(name, new ConsumerGroup(id, entriesReadOf(context, value, options)));
  context.store.put(key, value);
  return OK;
}

function parseLast(text: string, value: StreamValue, withEdges = false): StreamId | ErrorReply {
  if (text === '$') return value.lastId;
  if (withEdges && text === '-') return FIRST_ID;
  if (withEdges && text === '+') return LAST_ID;
  return parseId(text) ?? INVALID_ID;
}

export const XGROUP: Command = {
  name: 'xgroup',
  opcode: 309,
  arity: -2,
  cost: STREAM_GROUP,
  hasSubcommands: true,
  growth: ['create', 'createconsumer'],
  events: XGROUP_EVENTS,
  access: 'write',
  family: 'stream',
  keys: { first: 2, last: 2, step: 1 },
  summary: 'CREATE, SETID, DESTROY, CREATECONSUMER, DELCONSUMER: consumer groups',
  ...inSteps(xgroup),
};
