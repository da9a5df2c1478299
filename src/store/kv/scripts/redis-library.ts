/**
 * The `redis` library, with which scripts access the store.
 *
 * @module
 */

import type { Args } from '../../lua/arguments.ts';
import type { Interpreter } from '../../lua/interpreter.ts';
import { addFunctions, libraryOf, SLOW_CALL_STEPS } from '../../lua/libraries/library.ts';
import type { Machine } from '../../lua/machine.ts';
import { formatGeneral } from '../../lua/number-text.ts';
import { toText } from '../../lua/operations.ts';
import type { LuaTable } from '../../lua/value.ts';
import { LuaError, NOTHING, type Result, type Value } from '../../lua/value.ts';
import { formatNumber } from '../numbers/double.ts';
import { error, isErrorReply, type Reply, replySize } from '../replies/reply.ts';
import { type Protocol, tableOf, toLua } from './convert-replies.ts';
import { sha1 } from './sha1.ts';

/** Number of steps that a call costs in addition to the steps of the command. */
const CALL_STEPS = 30;
/** Number of steps that SHA-1 costs for the shortest text. */
const HASH_STEPS = 10;
const HASH_LENGTH = 40;
const LOG_LEVELS = ['LOG_DEBUG', 'LOG_VERBOSE', 'LOG_NOTICE', 'LOG_WARNING'];
/** The Redis version that INFO, HELLO and scripts show. Clients choose their commands by it, and the store lacks some commands of Redis 8. */
export const REDIS_VERSION = { text: '7.4.0', number: 0x070400 } as const;
const VERSION_OF_OLD_SCRIPTS = { text: '7.0.15', number: 0x07000f } as const;

/** Runs the commands that a script calls. */
export interface ScriptCommands {
  /** Takes `args` over. */
  run(name: string, args: string[]): Reply;
  /** Returns null if the command does not exist. */
  mayRun(name: string): boolean | null;
}

/** The script that is running. */
export interface RunningScript {
  protocol: Protocol;
  /** Level of the batch that contains the script. */
  readonly level: number;
  readonly commands: ScriptCommands;
}

export function redisLibrary(interpreter: Interpreter, running: () => RunningScript): LuaTable {
  const { machine, operations } = interpreter;

  const fail = (message: string): LuaError =>
    new LuaError(tableOf('err', `ERR ${message}`), machine.siteAt(1));

  const perform = (args: Args): Reply => {
    const name = args.length === 0 ? null : wordOf(machine, args[0]);
    const words = name === null ? null : wordsAfterName(machine, args);
    if (name === null || words === null) return error(`ERR ${complaintAbout(args)}`);
    machine.takeSteps(CALL_STEPS);
    // The older editions charge only the arguments of a valid call.
    if (!machine.isRevised) for (const value of args) chargeWord(machine, value);
    const reply = running().commands.run(name, words);
    const bytes = replySize(reply);
    machine.takeBytes(bytes);
    machine.takeSteps(bytes >>> 6);
    return reply;
  };

  const shown = (reply: Reply): Value => toLua(reply, running());

  const library = libraryOf({
    call: (args): Result => {
      const reply = perform(args);
      if (isErrorReply(reply)) throw new LuaError(shown(reply), machine.siteAt(1));
      return shown(reply);
    },
    pcall: args => shown(perform(args)),
    error_reply: args => {
      const [text] = args;
      if (args.length !== 1 || typeof text !== 'string')
        return tableOf('err', 'ERR wrong number or type of arguments');
      machine.chargeFlattening(text);
      machine.chargeBytes(text.length);
      machine.surcharge(SLOW_CALL_STEPS);
      const message = text.replace(/^-/, '').replace(/^[\r\n]+|(?<![\r\n])[\r\n]+$/g, '');
      return tableOf('err', message.includes(' ') ? message : `ERR ${message}`);
    },
    status_reply: args => {
      const [text] = args;
      if (args.length !== 1 || typeof text !== 'string')
        return tableOf('err', 'ERR wrong number or type of arguments');
      return tableOf('ok', text);
    },
    sha1hex: args => {
      if (args.length !== 1) throw fail('wrong number of arguments');
      const text = toText(args[0]) ?? '';
      if (machine.isRevised) {
        machine.chargeFlattening(text);
        machine.takeText(HASH_LENGTH);
        machine.chargeDigits(args[0]);
        machine.takeSteps(Math.max(text.length, HASH_LENGTH));
      } else machine.takeText(32 * text.length);
      machine.chargeSteps(HASH_STEPS);
      return sha1(text);
    },
    setresp: args => {
      if (args.length !== 1) throw fail('redis.setresp() requires one argument.');
      const protocol = operations.toNumber(args[0]);
      if (protocol !== 2 && protocol !== 3) throw fail('RESP version must be 2 or 3.');
      running().protocol = protocol;
      return NOTHING;
    },
    set_repl: args => {
      if (args.length !== 1) throw fail('redis.set_repl() requires one argument.');
      return NOTHING;
    },
    acl_check_cmd: args => {
      const name = args.length === 0 ? null : wordOf(machine, args[0]);
      if (name === null || wordsAfterName(machine, args) === null) throw fail(complaintAbout(args));
      machine.chargeRead(name);
      const answer = running().commands.mayRun(name);
      if (answer === null) throw fail('Invalid command passed to redis.acl_check_cmd()');
      return answer;
    },
    replicate_commands: () => true,
    breakpoint: () => false,
    debug: () => NOTHING,
  });
  for (const [at, name] of ['REPL_NONE', 'REPL_AOF', 'REPL_REPLICA', 'REPL_ALL'].entries())
    library.set(name, at);
  library.set('REPL_SLAVE', 2);
  addLog(library, interpreter);
  return library;
}

/** Adds the log function, which also exists while FUNCTION LOAD runs the code of a library. */
export function addLog(library: LuaTable, { machine, operations }: Interpreter): void {
  const fail = (message: string): LuaError =>
    new LuaError(tableOf('err', `ERR ${message}`), machine.siteAt(1));
  addFunctions(library, {
    // The message is discarded: a script runs on every node, and again after a restart, so a log line would not mark a single event.
    log: args => {
      if (args.length < 2) throw fail('redis.log() requires two arguments or more.');
      const level = operations.toNumber(args[0]);
      if (level === undefined) throw fail('First argument must be a number (log level).');
      if (level < 0 || level >= LOG_LEVELS.length)
        throw fail(`Invalid ${machine.followsRedis8 ? 'log' : 'debug'} level.`);
      return NOTHING;
    },
  });
  for (const [level, name] of LOG_LEVELS.entries()) library.set(name, level);
  const version = machine.followsRedis8 ? REDIS_VERSION : VERSION_OF_OLD_SCRIPTS;
  library.set('REDIS_VERSION', version.text);
  library.set('REDIS_VERSION_NUM', version.number);
}

/** Converts an argument of a call to a text, or returns null. A number loses no precision, but zero loses its sign. */
function wordOf(machine: Machine, value: Value): string | null {
  if (machine.isRevised) chargeWord(machine, value);
  if (typeof value === 'string') return value;
  if (typeof value !== 'number') return null;
  return machine.followsRedis8 && !Number.isNaN(value) ? formatNumber(value + 0) : formatGeneral(value, 17);
}

/** Returns null if an argument is invalid. */
function wordsAfterName(machine: Machine, args: Args): string[] | null {
  const words: string[] = new Array(args.length - 1);
  for (let at = 1; at < args.length; at++) {
    const word = wordOf(machine, args[at]);
    if (word === null) return null;
    words[at - 1] = word;
  }
  return words;
}

const complaintAbout = (args: Args): string =>
  args.length === 0
    ? 'Please specify at least one argument for this redis lib call'
    : 'Lua redis lib command arguments must be strings or integers';

function chargeWord(machine: Machine, value: Value): void {
  machine.chargeRead(value);
  machine.chargeDigits(value);
}
