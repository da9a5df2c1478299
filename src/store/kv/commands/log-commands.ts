/**
 * Commands that nodes write into the log themselves. Clients and scripts cannot find them by name.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.ts';
import { BY_ARGUMENTS } from '../execution/costs.ts';
import { NO_KEYS } from '../execution/key-places.ts';
import { OK, type Reply } from '../replies/reply.ts';
import { LOG_SUBSCRIPTIONS, PUBLISH, publishMessage, SPUBLISH } from './channel-commands.ts';

/** Sets the difference between log time and Unix time. Its argument is log time minus Unix time in whole milliseconds. */
export const OPCODE_CLOCK = 500;
/** Earlier versions announced long commands with this opcode. Such records are skipped, because they never changed the state. */
export const OPCODE_PREPARE = 501;
/** Without arguments, opens a held session (`sessions.ts`). With a session and a sequence number, releases the results up to that number. */
export const OPCODE_HOLD = 900;

/** Records of blocked clients, which `waiters/waiters.ts` executes. `waiters/wait-records.ts` describes their arguments. */
export const WAIT_OPCODES = {
  wait: 901,
  claim: 902,
  timeout: 903,
  leave: 904,
  release: 905,
  accept: 907,
} as const;
/** Returns the elements that an earlier start of the node has not delivered: `epoch ids`. */
export const OPCODE_RETURN = 920;
/** Publishes a message at format levels 8 and 9: `channel message isShard [sender number]`. */
export const OPCODE_PUBLISH = 906;
/** Returns the versions of keys for WATCH, and marks the missing ones: `key …`. */
export const OPCODE_WATCH = 924;
/** Sets `LoggedLimit.members` to its argument. */
export const OPCODE_LIMITS = 925;
/** Sets `notify-keyspace-events` to its argument. Without an argument, removes the setting. */
export const OPCODE_KEY_EVENTS = 931;

export const isWaitOpcode = (opcode: number): boolean =>
  opcode >= WAIT_OPCODES.wait && opcode <= WAIT_OPCODES.accept && opcode !== OPCODE_PUBLISH;

function publish(context: Context, [channel = '', message = '', isShard, sender]: readonly string[]): Reply {
  // With a sender, version 0.5 or 0.6 repeats a message that it has already sent directly.
  if (sender === undefined) publishMessage(context, channel, message, isShard === '1');
  return 0;
}

function hold({ sessions, nowMs }: Context, [id, sequence]: readonly string[]): Reply {
  if (id === undefined) return sessions.open(nowMs, true);
  sessions.release(Number(id), Number(sequence));
  return OK;
}

function clock(context: Context, args: readonly string[]): Reply {
  context.databases.setAhead(Number(args[0]));
  return OK;
}

function limits({ loggedLimit }: Context, [members = '']: readonly string[]): Reply {
  loggedLimit.members = members;
  return OK;
}

function keyEvents(context: Context, [letters]: readonly string[]): Reply {
  context.keyEvents = letters ?? null;
  return OK;
}

function watch({ store, databases }: Context, keys: readonly string[]): Reply {
  const versions = keys.map(key => store.watch(key));
  databases.shared.watchVersions.evict(keys.length);
  return versions;
}

const waitRow = ([verb, opcode]: readonly [string, number]): Command => ({
  name: `log.${verb}`,
  opcode,
  arity: -3,
  cost: BY_ARGUMENTS,
  access: 'write',
  family: 'raft',
  keys: NO_KEYS,
  summary: 'Changes the state of a blocked client',
  execute: () => OK,
});

export const LOG_COMMANDS: readonly Command[] = [
  ...Object.entries(WAIT_OPCODES).map(waitRow),
  waitRow(['return', OPCODE_RETURN]),
  PUBLISH,
  SPUBLISH,
  LOG_SUBSCRIPTIONS,
  {
    name: 'log.publish',
    opcode: OPCODE_PUBLISH,
    arity: -4,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Publishes a message',
    execute: publish,
  },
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
    name: 'log.limits',
    opcode: OPCODE_LIMITS,
    arity: 2,
    cost: BY_ARGUMENTS,
    access: 'write',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Stores the data limits of the members',
    execute: limits,
  },
  {
    name: 'log.key-events',
    opcode: OPCODE_KEY_EVENTS,
    arity: -1,
    cost: BY_ARGUMENTS,
    access: 'write',
    growth: 'never',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Stores which key events the nodes publish',
    execute: keyEvents,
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
    name: 'log.watch',
    opcode: OPCODE_WATCH,
    arity: -2,
    cost: BY_ARGUMENTS,
    access: 'write',
    growth: 'never',
    family: 'raft',
    keys: NO_KEYS,
    summary: 'Returns the versions of keys, and marks the missing ones',
    execute: watch,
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
