/**
 * Commands that select databases, or move and swap keys between them. The behaviour follows `db.c` of Redis 7.0.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS, RENAMING, sizedBelowLevel4 } from '../execution/costs.ts';
import { NO_KEYS, ONE_KEY } from '../execution/key-places.ts';
import { WATCH_LEVEL } from '../level.ts';
import { parseInteger } from '../numbers/integer.ts';
import { DB_OUT_OF_RANGE, NOT_AN_INTEGER, SAME_OBJECT } from '../replies/error-replies.ts';
import { type ErrorReply, error, OK, type Reply } from '../replies/reply.ts';

const BAD_FIRST = error('ERR invalid first DB index');
const BAD_SECOND = error('ERR invalid second DB index');

/** Parses the number of one of `count` databases. Returns an error reply if the number is invalid. */
export function databaseIn(text: string, count: number, notANumber = NOT_AN_INTEGER): number | ErrorReply {
  const number = parseInteger(text);
  if (typeof number !== 'number' || number !== (number | 0)) return notANumber;
  return number >= 0 && number < count ? number : DB_OUT_OF_RANGE;
}

function select(context: Context, args: readonly string[]): Reply {
  const database = databaseIn(args[0] ?? '', context.databases.count);
  if (typeof database !== 'number') return database;
  context.select(database);
  return OK;
}

function move(context: Context, args: readonly string[]): Reply {
  const [key = '', database = ''] = args;
  const to = databaseIn(database, context.databases.count);
  if (typeof to !== 'number') return to;
  if (to === context.database) return SAME_OBJECT;
  const source = context.store.getForWrite(key);
  const target = context.databases.at(to);
  if (source === undefined || target.getForWrite(key) !== undefined) return 0;
  const { value, deadlineMs } = source;
  context.store.vacate(source);
  target.create(key, value, 'tail', deadlineMs);
  return 1;
}

function swap(context: Context, args: readonly string[]): Reply {
  const { count } = context.databases;
  const first = databaseIn(args[0] ?? '', count, BAD_FIRST);
  if (first === BAD_FIRST) return BAD_FIRST;
  const second = databaseIn(args[1] ?? '', count, BAD_SECOND);
  if (second === BAD_SECOND) return BAD_SECOND;
  if (typeof first !== 'number' || typeof second !== 'number') return DB_OUT_OF_RANGE;
  const { database } = context;
  if (first !== second) {
    context.meter.work += context.databases.shared.watchVersions.markCount;
    context.databases.swap(first, second, context.level >= WATCH_LEVEL);
  }
  context.select(database);
  return OK;
}

const writes = { access: 'write', family: 'generic' } as const;

/** Outside of a transaction, SELECT changes the connection and the gateway answers it. In the log, SELECT occurs only inside transactions. */
export const SELECT: Command = {
  ...writes,
  name: 'select',
  traits: ['crosses-databases'],
  opcode: 430,
  arity: 2,
  cost: BY_ARGUMENTS,
  growth: 'never',
  family: 'server',
  keys: NO_KEYS,
  summary: 'Selects the database',
  execute: select,
};

export const DATABASE_COMMANDS: readonly Command[] = [
  SELECT,
  {
    ...writes,
    name: 'move',
    traits: ['crosses-databases'],
    opcode: 431,
    arity: 3,
    cost: sizedBelowLevel4(RENAMING),
    growth: 'never',
    events: ['move_to'],
    removalEvent: 'move_from',
    keys: ONE_KEY,
    summary: 'Moves a key to another database, unless the key exists there',
    execute: move,
  },
  {
    ...writes,
    name: 'swapdb',
    traits: ['changes-databases', 'crosses-databases'],
    opcode: 432,
    arity: 3,
    cost: sizedBelowLevel4(BY_ARGUMENTS),
    growth: 'never',
    family: 'server',
    keys: NO_KEYS,
    summary: 'Swaps two databases',
    execute: swap,
  },
];
