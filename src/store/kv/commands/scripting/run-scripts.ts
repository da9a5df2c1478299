/**
 * Runs scripts and functions for commands: checks their flags, applies limits, and adds new scripts to the store.
 *
 * @module
 */
import type { Context } from '../../execution/command.ts';
import { type ErrorReply, error, type Reply } from '../../replies/reply.ts';
import { wordsOfFirstLine } from '../../scripts/first-line.ts';
import { type RegisteredFunction, SCRIPT_FLAGS } from '../../scripts/register-function.ts';
import type { Run } from '../../scripts/script-runner.ts';
import { ScriptCalls, type ScriptInvocation } from './call-commands.ts';

const NO_FUNCTION = error('ERR Function not found');
const MAY_WRITE = error('ERR Can not execute a script with write flag using *_ro command.');

export interface ScriptCall extends ScriptInvocation {
  readonly text: string;
  /** Whether the call contains the text of the script (EVAL). The script is then stored, so that EVALSHA finds it. */
  readonly isNew: boolean;
}

export function runScript(context: Context, call: ScriptCall): Reply {
  const flags = readFlags(call.text);
  if (flags !== null && 'kind' in flags) return flags;
  // Without flags in its first line, a script may write if the calling command may.
  const isReader = flags?.includes('no-writes') ?? call.isReadOnly;
  const { runner } = context;
  const problem = runner.check(call.text);
  context.meter.countCompiling(call.text, runner);
  if (problem !== null) return problem;
  if (call.isNew) cacheText(context, call);
  if (call.isReadOnly && !isReader) return MAY_WRITE;
  const run = runOf(context, call, isReader);
  const reply = runner.runScript(call.text, run);
  context.countScript();
  return reply;
}

/**
 * Stores the text for EVALSHA, if there is room. An undo keeps it, as an error does in Redis: after their first EVAL, libraries send EVALSHA, and in a
 * transaction they cannot recover from NOSCRIPT.
 */
function cacheText({ scripts, budget, isAtomic }: Context, { name, text }: ScriptCall): void {
  const maxBytes = isAtomic ? budget.maxEvalTextBytes : Number.POSITIVE_INFINITY;
  if (text.length + name.length > maxBytes || budget.growthRefusal(true) !== null) return;
  scripts.add(name, text, false);
  scripts.evict(maxBytes);
}

/** `words` is called only if the function exists. */
export function runFunction(
  context: Context,
  name: string,
  words: () => Pick<ScriptInvocation, 'keys' | 'args'> | ErrorReply,
  isReadOnly: boolean,
  userMayWrite: boolean,
): Reply {
  const library = context.scripts.ownerOf(name);
  if (library === undefined) return NO_FUNCTION;
  const found = words();
  if ('kind' in found) return found;
  const functions = context.runner.load(library.text);
  context.meter.countCompiling(library.text, context.runner);
  if (context.isBounded) context.countScript();
  const called = typeof functions === 'string' ? undefined : functionNamed(functions, name);
  if (called === undefined) return NO_FUNCTION;
  const isReader = called.flags.includes('no-writes');
  if (isReadOnly && !isReader) return MAY_WRITE;
  const run = runOf(
    context,
    { name, keys: found.keys, args: found.args, isReadOnly, userMayWrite },
    isReader,
  );
  const reply = context.runner.runFunction(called.callback, run);
  context.countScript();
  return reply;
}

/** Finds a function. An exact match comes first, because two functions of a library may differ only in upper and lower case. */
function functionNamed(
  functions: readonly RegisteredFunction[],
  name: string,
): RegisteredFunction | undefined {
  const lowered = name.toLowerCase();
  return (
    functions.find(each => each.name === name) ?? functions.find(each => each.name.toLowerCase() === lowered)
  );
}

function runOf(context: Context, call: ScriptInvocation, isReadOnly: boolean): Run {
  const { name, keys, args } = call;
  return {
    name,
    keys,
    args,
    limits: context.scriptLimits,
    seed: context.scriptSeed(),
    level: context.level,
    keepAlive: context.keepAlive,
    commands: new ScriptCalls(context, isReadOnly, call),
  };
}

/** Reads the flags from the first line of a script, such as `#!lua flags=no-writes`. Returns null if there is no such line. */
function readFlags(text: string): readonly string[] | ErrorReply | null {
  if (!text.startsWith('#!')) return null;
  const end = text.indexOf('\n');
  if (end < 0) return error('ERR Invalid script shebang');
  const words = wordsOfFirstLine(text.slice(0, end));
  if (words === null) return error('ERR Invalid engine in script shebang');
  const [engine, ...options] = words;
  if (engine !== '#!lua') return error(`ERR Unexpected engine in script shebang: ${engine}`);
  const flags: string[] = [];
  for (const option of options) {
    if (!option.startsWith('flags=')) return error(`ERR Unknown lua shebang option: ${option}`);
    for (const flag of option.slice(6).split(',')) {
      if (!SCRIPT_FLAGS.some(each => each === flag))
        return error(`ERR Unexpected flag in script shebang: ${flag}`);
      flags.push(flag);
    }
  }
  return flags;
}
