/**
 * Commands that nodes write into the log themselves. Clients cannot send them.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.js';
import { BY_ARGUMENTS } from '../execution/costs.js';
import { NO_KEYS } from '../execution/key-places.js';
import { OK, type Reply } from '../replies/reply.js';

/** Sets the difference between log time and Unix time. Its argument is log time minus Unix time in whole milliseconds. */
export const OPCODE_CLOCK = 500;
/** Earlier versions announced long commands with this opcode. Such records are skipped, because they never changed the state. */
export const OPCODE_PREPARE = 501;
/** Without arguments, opens a held session (`sessions.ts`). With a session and a sequence number, releases the results up to that number. */
export const OPCODE_HOLD = 900;

function hold({ sessions, nowMs }: Context, [id, sequence]: readonly string[]): Reply {
  if (id === undefined) return sessions.open(nowMs, true);
  sessions.release(Number(id), Number(sequence));
  return OK;
}

function clock(context: Context, args: readonly string[]): Reply {
  context.databases.setAhead(Number(args[0]));
  return OK;
}

export const LOG_COMMANDS: readonly Command[] = [
  {
    name: 'log.clock',
    opcode: OPCODE_CLOCK,
    arity: 2,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Stores the difference between log time and Unix time',
    execute: clock,
  },
  {
    name: 'log.hold',
    opcode: OPCODE_HOLD,
    arity: -1,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Opens a session that holds its results, or releases results',
    execute: hold,
  },
  {
    name: 'log.prepare',
    opcode: OPCODE_PREPARE,
    arity: -2,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Announces a long command',
    execute: () => OK,
  },
];
