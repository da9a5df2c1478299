/**
 * Commands for the whole keyspace.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS, FLUSHING } from '../execution/costs.ts';
import { NO_KEYS } from '../execution/key-places.ts';
import { SYNTAX_ERROR } from '../replies/error-replies.ts';
import { OK, type Reply } from '../replies/reply.ts';

function flush(
  choose: (context: Context) => { clear(): void },
): (context: Context, args: readonly string[]) => Reply {
  return (context, args) => {
    const mode = (args[0] ?? 'SYNC').toUpperCase();
    if (args.length > 1 || (mode !== 'SYNC' && mode !== 'ASYNC')) return SYNTAX_ERROR;
    choose(context).clear();
    return OK;
  };
}

export const SERVER_COMMANDS: readonly Command[] = [
  {
    name: 'dbsize',
    opcode: 112,
    arity: 1,
    cost: BY_ARGUMENTS,
    access: 'read',
    family: 'server',
    keys: NO_KEYS,
    summary: 'Returns the number of keys in the database',
    execute: context => context.store.countKeys(),
  },
  {
    name: 'flushall',
    traits: ['changes-databases', 'crosses-databases'],
    opcode: 113,
    arity: -1,
    cost: FLUSHING,
    growth: 'never',
    access: 'write',
    family: 'server',
    keys: NO_KEYS,
    summary: 'Removes all keys of all databases',
    execute: flush(context => context.databases),
  },
  {
    name: 'flushdb',
    traits: ['changes-databases'],
    opcode: 114,
    arity: -1,
    cost: FLUSHING,
    growth: 'never',
    access: 'write',
    family: 'server',
    keys: NO_KEYS,
    summary: 'Removes all keys of the database',
    execute: flush(context => context.store),
  },
];
