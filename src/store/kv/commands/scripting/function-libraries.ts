/**
 * Libraries of functions: lists and adds them, and parses their first line. Error texts are those of Redis 7.0.15.
 *
 * @module
 */

import { ownText } from '../../bytes/latin1.ts';
import type { Context } from '../../execution/command.ts';
import { RESULT_TOO_LARGE } from '../../execution/entry-budget.ts';
import { NAME_TOO_LONG } from '../../limits.ts';
import { isEntrySpent } from '../../old-levels/level-5-refusals.ts';
import { limitError } from '../../replies/limit-errors.ts';
import { type ErrorReply, error } from '../../replies/reply.ts';
import { wordsOfFirstLine } from '../../scripts/first-line.ts';
import { BAD_NAME, NAME, type RegisteredFunction } from '../../scripts/register-function.ts';
import { LOAD_LIMITS } from '../../scripts/script-runner.ts';

/** Has no callback, which would keep all variables of the library in memory. */
type ListedFunction = Omit<RegisteredFunction, 'callback'>;

export interface Library {
  readonly name: string;
  readonly text: string;
  readonly functions: readonly ListedFunction[];
}

/** Returns all libraries in the order in which they were added. */
export function librariesOf(context: Context): Library[] | ErrorReply {
  const libraries: Library[] = [];
  let bytesLeft = context.maxResultBytes;
  for (const { name, text } of context.scripts.libraries()) {
    if (isOutOfTime(context)) return TOO_LONG;
    const loaded = load(context, text);
    const functions = typeof loaded === 'string' ? [] : loaded;
    for (const each of functions) bytesLeft -= each.name.length + (each.description?.length ?? 0);
    if (bytesLeft < 0) return RESULT_TOO_LARGE;
    libraries.push({ name, text, functions });
  }
  return libraries;
}

const TOO_LONG = limitError('ERR the code of the libraries has run too long', 'time');
const LONG_NAME = limitError(`ERR ${NAME_TOO_LONG}`);

/** One command can run the code of thousands of libraries. */
const isOutOfTime = (context: Context): boolean =>
  context.isAtomic
    ? context.budget.recordRefusal(context.scriptLimits) !== null
    : context.isBounded && isEntrySpent(context, 3);

function load({ runner, meter, keepAlive }: Context, text: string): readonly ListedFunction[] | string {
  keepAlive();
  const functions = runner.load(text);
  // After a syntax error, the steps are those of an earlier run or of the compiler.
  meter.scriptSteps += typeof functions === 'string' ? LOAD_LIMITS.steps : runner.stepsTaken;
  meter.countCompiling(text, runner);
  if (typeof functions === 'string') return ownText(functions);
  // Many functions can have the same long description, so the copies have a limit.
  let copiedBytes = 0;
  const copy = (part: string): string => {
    copiedBytes += part.length;
    return copiedBytes > LOAD_LIMITS.bytes ? part : ownText(part);
  };
  return functions.map(({ name, description, flags }) => ({
    name: copy(name),
    description: description === null ? null : copy(description),
    flags,
  }));
}

/** Adds a library. Returns an error if that fails. */
export function addLibrary(
  context: Context,
  text: string,
  mayReplace: boolean,
  scripts = context.scripts,
): Library | ErrorReply {
  const name = readName(text);
  if (typeof name !== 'string') return error(`ERR ${name.problem}`);
  if (!NAME.test(name)) return error(`ERR ${BAD_NAME}`);
  if (context.isNameTooLong(name)) return LONG_NAME;
  if (!mayReplace && scripts.library(name) !== undefined)
    return error(`ERR Library '${name}' already exists`);
  if (isOutOfTime(context)) return TOO_LONG;
  const functions = load(context, text);
  if (typeof functions === 'string') return error(`ERR ${functions}`);
  if (functions.length === 0) return error('ERR No functions registered');
  for (const { name: added } of functions) {
    if (context.isNameTooLong(added)) return LONG_NAME;
    const owner = scripts.ownerOf(added);
    if (owner !== undefined && owner.name !== name) return error(`ERR Function ${added} already exists`);
  }
  scripts.setLibrary({ name, text, functions: functions.map(each => each.name) });
  return { name, text, functions };
}

/** Reads the name from a first line such as `#!lua name=mylib`. */
function readName(text: string): string | { readonly problem: string } {
  const end = text.indexOf('\n');
  if (!text.startsWith('#!')) return { problem: 'Missing library metadata' };
  const words = end < 0 ? null : wordsOfFirstLine(text.slice(0, end));
  if (words === null) return { problem: 'Invalid library metadata' };
  const [mark = '', ...options] = words;
  let name: string | null = null;
  for (const option of options) {
    if (!/^name=/i.test(option)) return { problem: `Invalid metadata value given: ${option}` };
    if (name !== null) return { problem: 'Invalid metadata value, name argument was given multiple times' };
    name = option.slice(5);
  }
  if (name === null) return { problem: 'Library name was not given' };
  const engine = mark.slice(2);
  if (engine.toLowerCase() !== 'lua') return { problem: `Engine '${engine}' not found` };
  return name;
}
