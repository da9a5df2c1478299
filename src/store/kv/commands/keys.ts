/**
 * Commands for keys of any type.
 *
 * @module
 */

import type { Begin, Command, Context, PausingReply } from '../execution/command.ts';
import { BY_ARGUMENTS, COPYING, MEMORY_ESTIMATE, RENAMING, sizedBelowLevel4 } from '../execution/costs.ts';
import { ALL_KEYS, ONE_KEY, TWO_KEYS } from '../execution/key-places.ts';
import { firstStep, inSteps } from '../execution/steps.ts';
import { FIRST_LEVEL, REDIS_8_LEVEL } from '../level.ts';
import { parseInteger } from '../numbers/integer.ts';
import { firstEstimate } from '../old-levels/first-estimate.ts';
import { LONG_ELEMENTS, STEP_ELEMENTS } from '../pausing.ts';
import {
  DB_OUT_OF_RANGE,
  NO_SUCH_KEY,
  NOT_AN_INTEGER,
  SAME_OBJECT,
  SYNTAX_ERROR,
  unknownSubcommand,
  wrongArity,
} from '../replies/error-replies.ts';
import { type ErrorReply, error, NIL, OK, type Reply, simple } from '../replies/reply.ts';
import { NO_DEADLINE } from '../store/entry.ts';
import { countedBytesOf, DEADLINE_OVERHEAD, KEY_OVERHEAD } from '../store/memory-bytes.ts';
import { LISTPACK_ELEMENTS, LISTPACK_LIST_BYTES, LISTPACK_TEXT } from '../values/encoding-limits.ts';
import { type CollectionValue, copyOf, typeOf, VALUE_TYPES, type Value } from '../values/value-types.ts';
import { databaseIn } from './databases.ts';
import { changeInSteps, WORDS_CHANGED_IN_A_STEP } from './many-words.ts';

/** Level from which there are databases other than number 0. */
const LEVEL_OF_DATABASES = 2;

const NO_FREQUENCY = error(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. ' +
    'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);
const NO_TYPE = simple('none');
const TYPE_REPLIES = new Map(VALUE_TYPES.map(name => [name, simple(name)]));

function removeKeys({ store }: Context, keys: readonly string[]): number {
  let removed = 0;
  for (const key of keys) {
    const entry = store.headForWrite(key);
    store.delete(key, entry);
    if (entry !== undefined) removed++;
  }
  return removed;
}

const del: Begin = (context, keys) =>
  keys.length > WORDS_CHANGED_IN_A_STEP
    ? firstStep(removeManyKeys(context, keys))
    : removeKeys(context, keys);

function* removeManyKeys(context: Context, keys: readonly string[]): PausingReply {
  let removed = 0;
  yield* changeInSteps(context, keys, some => {
    removed += removeKeys(context, some);
  });
  return removed;
}

const exists: Begin = (context, keys) =>
  keys.length > LONG_ELEMENTS
    ? firstStep(countPresent(context, keys))
    : keys.filter(key => context.store.head(key) !== undefined).length;

function* countPresent({ store }: Context, keys: readonly string[]): PausingReply {
  const moment = store.moment(keys);
  try {
    let present = 0;
    for (const [at, key] of keys.entries()) {
      if (at % STEP_ELEMENTS === STEP_ELEMENTS - 1) yield;
      if (moment.valueOf(key) !== undefined) present++;
    }
    return present;
  } finally {
    moment.end();
  }
}

function type(context: Context, args: readonly string[]): Reply {
  const entry = context.store.get(args[0] ?? '');
  return (entry && TYPE_REPLIES.get(typeOf(entry.value))) ?? NO_TYPE;
}

function rename(context: Context, args: readonly string[]): Reply {
  const [from = '', to = ''] = args;
  const source = context.store.getForWrite(from);
  if (source === undefined) return NO_SUCH_KEY;
  if (from !== to) {
    context.store.vacate(source);
    context.store.put(to, source.value, source.deadlineMs);
  }
  return OK;
}

function renamenx(context: Context, args: readonly string[]): Reply {
  const [from = '', to = ''] = args;
  const source = context.store.getForWrite(from);
  if (source === undefined) return NO_SUCH_KEY;
  if (context.store.getForWrite(to) !== undefined) return 0;
  context.store.vacate(source);
  context.store.create(to, source.value, 'tail', source.deadlineMs);
  return 1;
}

function onlyDatabase(text: string): number | ErrorReply {
  const number = parseInteger(text);
  if (number === null) return NOT_AN_INTEGER;
  return number === 0 ? 0 : DB_OUT_OF_RANGE;
}

function copy(context: Context, args: readonly string[]): Reply {
  const [from = '', to = ''] = args;
  let replace = false;
  let database = context.database;
  for (let at = 2; at < args.length; at++) {
    const word = (args[at] ?? '').toUpperCase();
    const number = args[at + 1];
    if (word === 'REPLACE') replace = true;
    else if (word === 'DB' && number !== undefined) {
      const chosen =
        context.level < LEVEL_OF_DATABASES
          ? onlyDatabase(number)
          : databaseIn(number, context.databases.count);
      if (typeof chosen !== 'number') return chosen;
      database = chosen;
      at++;
    } else return SYNTAX_ERROR;
  }
  if (from === to && database === context.database) return SAME_OBJECT;
  const source = context.store.getForWrite(from);
  if (source === undefined) return 0;
  const target = context.databases.at(database);
  if (target.getForWrite(to) !== undefined && !replace) return 0;
  if (replace) target.put(to, copyOf(source.value), source.deadlineMs);
  else target.create(to, copyOf(source.value), 'tail', source.deadlineMs);
  return 1;
}

const NO_IDLE_TIME = error('ERR idle time not tracked: this store keeps no access times');

const OBJECT_HELP = [
  'OBJECT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'ENCODING <key>',
  '    Return the kind of internal representation used in order to store the value',
  '    associated with a <key>.',
  'FREQ <key>',
  '    Return the access frequency index of the <key>. The returned integer is',
  '    proportional to the logarithm of the recent access frequency of the key.',
  'IDLETIME <key>',
  '    Return the idle time of the <key>, that is the approximated number of',
  '    seconds elapsed since the last access to the key.',
  'REFCOUNT <key>',
  '    Return the number of references of the value associated with the specified',
  '    <key>.',
  'HELP',
  '    Print this help.',
].map(simple);

function object(context: Context, args: readonly string[]): Reply {
  const [subcommand = '', key = ''] = args;
  const verb = subcommand.toLowerCase();
  if (verb === 'help') return args.length === 1 ? OBJECT_HELP : wrongArity('object|help');
  if (!['encoding', 'freq', 'idletime', 'refcount'].includes(verb)) {
    return unknownSubcommand('object', subcommand);
  }
  if (args.length !== 2) return wrongArity(`object|${verb}`);
  const entry = context.store.get(key);
  if (entry === undefined) return NIL;
  switch (verb) {
    case 'encoding':
      return encodingOf(entry.value, context.level);
    case 'freq':
      return NO_FREQUENCY;
    case 'idletime':
      return context.level < REDIS_8_LEVEL && !context.databases.shared.tally.isReading ? 0 : NO_IDLE_TIME;
    default:
      return 1;
  }
}

function memory(context: Context, args: readonly string[]): Reply {
  const [subcommand = '', key = ''] = args;
  if (subcommand.toLowerCase() !== 'usage') return unknownSubcommand('memory', subcommand);
  if (args.length === 1) return wrongArity('memory|usage');
  const validOptions =
    args.length === 2 || (args.length === 4 && (args[2] ?? '').toUpperCase() === 'SAMPLES');
  if (!validOptions) return SYNTAX_ERROR;
  const entry = context.store.get(key);
  if (entry === undefined) return NIL;
  if (context.level === FIRST_LEVEL) return firstEstimate(entry);
  const deadline = entry.deadlineMs === NO_DEADLINE ? 0 : DEADLINE_OVERHEAD;
  return KEY_OVERHEAD + deadline + key.length + countedBytesOf(entry.value, context.level);
}

const reads = { access: 'read', family: 'generic' } as const;
const writes = { access: 'write', family: 'generic' } as const;

export const KEY_COMMANDS: readonly Command[] = [
  {
    ...writes,
    name: 'del',
    opcode: 64,
    arity: -2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RM delete',
    growth: 'never',
    keys: ALL_KEYS,
    traits: ['deletes-key'],
    summary: 'Removes keys',
    ...inSteps(del),
  },
  {
    ...writes,
    name: 'unlink',
    opcode: 65,
    arity: -2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RM delete',
    growth: 'never',
    keys: ALL_KEYS,
    traits: ['deletes-key'],
    summary: 'Removes keys (the same as DEL here)',
    ...inSteps(del),
  },
  {
    ...reads,
    name: 'exists',
    opcode: 66,
    arity: -2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    keys: ALL_KEYS,
    traits: ['looks-up'],
    summary: 'Returns the number of keys that exist',
    ...inSteps(exists),
  },
  {
    ...reads,
    name: 'touch',
    opcode: 67,
    arity: -2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    keys: ALL_KEYS,
    summary: 'Returns the number of keys that exist',
    difference: 'Changes nothing, because access times are not stored.',
    ...inSteps(exists),
  },
  {
    ...reads,
    name: 'type',
    opcode: 68,
    arity: 2,
    cost: BY_ARGUMENTS,
    keyFlags: 'RO',
    keys: ONE_KEY,
    summary: 'Returns the type of a value',
    execute: type,
  },
  {
    ...writes,
    name: 'rename',
    traits: ['renames-key'],
    opcode: 69,
    arity: 3,
    cost: RENAMING,
    keyFlags: 'RW access delete|OW update',
    growth: 'incidental',
    events: ['rename_to'],
    removalEvent: 'rename_from',
    keys: TWO_KEYS,
    summary: 'Renames a key and replaces an existing one',
    execute: rename,
  },
  {
    ...writes,
    name: 'renamenx',
    traits: ['renames-key'],
    opcode: 70,
    arity: 3,
    cost: RENAMING,
    keyFlags: 'RW access delete|OW insert',
    growth: 'incidental',
    events: ['rename_to'],
    removalEvent: 'rename_from',
    keys: TWO_KEYS,
    summary: 'Renames a key unless the new name exists',
    execute: renamenx,
  },
  {
    ...writes,
    name: 'copy',
    traits: ['crosses-databases'],
    opcode: 71,
    arity: -3,
    cost: COPYING,
    keyFlags: 'RO access|OW update',
    events: ['copy_to'],
    keys: TWO_KEYS,
    summary: 'Copies a value to another key, in this or another database',
    execute: copy,
  },
  {
    ...reads,
    name: 'object',
    opcode: 72,
    arity: -2,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    hasSubcommands: true,
    keyFlags: 'RO',
    keys: { first: 2, last: 2, step: 1 },
    summary: 'ENCODING and REFCOUNT of a key',
    difference:
      'ENCODING returns what Redis would choose. REFCOUNT is always 1. IDLETIME and FREQ are rejected.',
    execute: object,
  },
  {
    ...reads,
    name: 'memory',
    opcode: 73,
    arity: -2,
    cost: MEMORY_ESTIMATE,
    hasSubcommands: true,
    keyFlags: 'RO',
    family: 'server',
    keys: { first: 2, last: 2, step: 1 },
    summary: 'USAGE: estimated bytes of a key; STATS, DOCTOR, MALLOC-STATS, PURGE: memory of this node',
    difference: 'The estimate is for this implementation. STATS omits values that do not exist here.',
    execute: memory,
  },
];

const LONGEST_EMBEDDED = 44;

/** The encoding that OBJECT ENCODING reports: the one that Redis 7.0 would choose with its default thresholds. */
/** Whether Redis keeps a list, or a set that is no intset, in one listpack. It does so from version 7.2 on. */
function fitsListpack(value: CollectionValue): boolean {
  if (value.type === 'list') return value.byteSize <= LISTPACK_LIST_BYTES;
  if (value.type !== 'set' || value.size > LISTPACK_ELEMENTS || value.encoding === 'intset') return false;
  return value.values().every(member => member.length <= LISTPACK_TEXT);
}

function encodingOf(value: Value, level: number): string {
  if (typeof value !== 'string')
    return level >= REDIS_8_LEVEL && fitsListpack(value) ? 'listpack' : value.encoding;
  if (parseInteger(value) !== null) return 'int';
  return value.length <= LONGEST_EMBEDDED ? 'embstr' : 'raw';
}
