/**
 * The commands EVAL and its variants, SCRIPT, FUNCTION and FCALL. Replies and errors are those of Redis 7.0.15.
 *
 * @module
 */

import type { Command, Context } from '../execution/command.ts';
import { LIBRARIES, SCRIPT, SCRIPT_CACHE } from '../execution/costs.ts';
import { countedKeys, NO_KEYS } from '../execution/key-places.ts';
import { parsePosition } from '../numbers/integer.ts';
import { NOT_AN_INTEGER, unknownSubcommand, wrongArity } from '../replies/error-replies.ts';
import { type ErrorReply, error, isErrorReply, OK, type Reply } from '../replies/reply.ts';
import { functionCommand } from './functions.ts';
import { runFunction, runScript } from './scripting/run-scripts.ts';

const NO_SCRIPT = error('NOSCRIPT No matching script. Please use EVAL.');
const NONE_RUNS = error('NOTBUSY No scripts in execution right now.');
const TOO_MANY_KEYS = error("ERR Number of keys can't be greater than number of args");
const NEGATIVE_KEYS = error("ERR Number of keys can't be negative");
const BAD_NUMBER_OF_KEYS = error('ERR Bad number of keys provided');
const NO_DEBUGGER = error('ERR there is no debugger for scripts');

const SCRIPT_HELP: readonly Reply[] = [
  'SCRIPT <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'EXISTS <sha1> [<sha1> ...]',
  '    Return information about the existence of the scripts in the script cache.',
  'FLUSH [ASYNC|SYNC]',
  '    Flush the Lua scripts cache, on all nodes.',
  'KILL',
  '    Scripts end by themselves, at their limits.',
  'LOAD <script>',
  '    Load a script into the scripts cache without executing it.',
  'HELP',
  '    Prints this help.',
].map(text => ({ kind: 'simple', text }));

const COUNTED_SCRIPT_KEYS = countedKeys(2);

interface Split {
  readonly keys: readonly string[];
  readonly args: readonly string[];
}

/** `args` contains the script or function, the number of keys, the keys and the arguments. */
function split(args: readonly string[], notANumber: ErrorReply): Split | ErrorReply {
  const count = parsePosition(args[1] ?? '');
  if (count === null) return notANumber;
  if (count > args.length - 2) return TOO_MANY_KEYS;
  if (count < 0) return NEGATIVE_KEYS;
  return { keys: args.slice(2, 2 + count), args: args.slice(2 + count) };
}

function evaluate(
  context: Context,
  args: readonly string[],
  isReadOnly: boolean,
  userMayWrite = true,
): Reply {
  const words = split(args, NOT_AN_INTEGER);
  if ('kind' in words) return words;
  const text = args[0] ?? '';
  const name = context.runner.nameOf(text);
  return runScript(context, {
    name,
    text,
    keys: words.keys,
    args: words.args,
    isReadOnly,
    userMayWrite,
    isNew: !isReadOnly,
  });
}

function evaluateLoaded(
  context: Context,
  args: readonly string[],
  isReadOnly: boolean,
  userMayWrite = true,
): Reply {
  const words = split(args, NOT_AN_INTEGER);
  if ('kind' in words) return words;
  const name = (args[0] ?? '').toLowerCase();
  const text = context.scripts.text(name);
  if (text === undefined) return NO_SCRIPT;
  return runScript(context, {
    name,
    text,
    keys: words.keys,
    args: words.args,
    isReadOnly,
    userMayWrite,
    isNew: false,
  });
}

function callFunction(
  context: Context,
  args: readonly string[],
  isReadOnly: boolean,
  userMayWrite = true,
): Reply {
  return runFunction(context, args[0] ?? '', () => split(args, BAD_NUMBER_OF_KEYS), isReadOnly, userMayWrite);
}

function script(context: Context, [subcommand = '', ...args]: readonly string[]): Reply {
  const verb = subcommand.toLowerCase();
  context.save(context.scripts);
  switch (verb) {
    case 'load': {
      const [text] = args;
      if (text === undefined || args.length !== 1) return wrongArity('script|load');
      const problem = context.runner.check(text);
      context.meter.countCompiling(text, context.runner);
      if (problem !== null && isErrorReply(problem)) return problem;
      const name = context.runner.nameOf(text);
      context.scripts.add(name, text, true);
      return name;
    }
    case 'exists':
      if (args.length === 0) return wrongArity('script|exists');
      return args.map(name => (context.scripts.text(name.toLowerCase()) === undefined ? 0 : 1));
    case 'flush':
      if (args.length > 1 || !/^(?:a?sync)?$/i.test(args[0] ?? '')) {
        return error('ERR SCRIPT FLUSH only support SYNC|ASYNC option');
      }
      context.scripts.clearScripts();
      context.scriptHome.forgetScripts();
      return OK;
    case 'kill':
      return args.length === 0 ? NONE_RUNS : wrongArity('script|kill');
    case 'debug':
      if (args.length !== 1) return wrongArity('script|debug');
      return /^no$/i.test(args[0] ?? '') ? OK : NO_DEBUGGER;
    case 'help':
      return args.length === 0 ? SCRIPT_HELP : wrongArity('script|help');
    default:
      return unknownSubcommand('script', subcommand);
  }
}

const common = { family: 'scripting', keys: COUNTED_SCRIPT_KEYS, arity: -3 } as const;

export const SCRIPT_COMMANDS: readonly Command[] = [
  {
    ...common,
    name: 'eval',
    script: 'text',
    opcode: 450,
    cost: SCRIPT,
    access: 'write',
    summary: 'Runs a Lua script',
    difference: 'See docs/reference/lua.md.',
    execute: (context, args) => evaluate(context, args, false),
  },
  {
    ...common,
    name: 'evalsha',
    script: 'hash',
    opcode: 451,
    cost: SCRIPT,
    access: 'write',
    summary: 'Runs a loaded Lua script by its SHA-1',
    execute: (context, args) => evaluateLoaded(context, args, false),
  },
  {
    ...common,
    name: 'eval_ro',
    script: 'text',
    opcode: 452,
    cost: SCRIPT,
    access: 'read',
    summary: 'Runs a Lua script that only reads',
    difference: 'Does not load the script for EVALSHA_RO. Use SCRIPT LOAD.',
    execute: (context, args) => evaluate(context, args, true),
  },
  {
    ...common,
    name: 'evalsha_ro',
    script: 'hash',
    opcode: 453,
    cost: SCRIPT,
    access: 'read',
    summary: 'Runs a loaded Lua script that only reads',
    execute: (context, args) => evaluateLoaded(context, args, true),
  },
  {
    name: 'script',
    opcode: 454,
    arity: -2,
    cost: SCRIPT_CACHE,
    hasSubcommands: true,
    readingSubcommands: ['exists', 'help'],
    growth: ['load'],
    access: 'write',
    family: 'scripting',
    keys: NO_KEYS,
    summary: 'LOAD, EXISTS, FLUSH: scripts that all nodes know by their SHA-1',
    difference: 'No DEBUG and no KILL: limits end long scripts.',
    execute: script,
  },
  {
    name: 'function',
    opcode: 455,
    arity: -2,
    cost: LIBRARIES,
    hasSubcommands: true,
    readingSubcommands: ['list', 'stats', 'dump', 'help'],
    growth: ['load', 'restore'],
    access: 'write',
    family: 'scripting',
    keys: NO_KEYS,
    summary: 'LOAD, DELETE, FLUSH, LIST, STATS, DUMP, RESTORE: libraries of functions, on all nodes',
    execute: functionCommand,
  },
  {
    ...common,
    name: 'fcall',
    script: 'function',
    opcode: 456,
    cost: SCRIPT,
    access: 'write',
    summary: 'Calls a function of a library',
    difference: 'Variables of the library are reset for each call.',
    execute: (context, args) => callFunction(context, args, false),
  },
  {
    ...common,
    name: 'fcall_ro',
    script: 'function',
    opcode: 457,
    cost: SCRIPT,
    access: 'read',
    summary: 'Calls a library function that only reads',
    difference: 'As FCALL.',
    execute: (context, args) => callFunction(context, args, true),
  },
];

const READER_VARIANTS = new Map([
  ['eval_ro', { opcode: 926, run: evaluate }],
  ['evalsha_ro', { opcode: 927, run: evaluateLoaded }],
  ['fcall_ro', { opcode: 928, run: callFunction }],
]);

/** The commands that run the scripts of a read-only user. The store knows no users, so the variant tells `redis.acl_check_cmd` the role. */
export const READER_SCRIPT_COMMANDS: readonly Command[] = SCRIPT_COMMANDS.flatMap((command): Command[] => {
  const variant = READER_VARIANTS.get(command.name);
  if (variant === undefined) return [];
  const { opcode, run } = variant;
  const variantName = `${command.name}.reader`;
  return [{ ...command, opcode, variantName, execute: (context, args) => run(context, args, true, false) }];
});
