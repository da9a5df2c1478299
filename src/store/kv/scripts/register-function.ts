/**
 * `redis.register_function`, with which the code of a library registers its functions. Error texts are those of Redis 7.0.15.
 *
 * @module
 */
import type { Args } from '../../lua/arguments.ts';
import type { Interpreter } from '../../lua/interpreter.ts';
import { libraryOf } from '../../lua/libraries/library.ts';
import { toText } from '../../lua/operations.ts';
import { LuaError, LuaFunction, LuaTable, NOTHING, type Value } from '../../lua/value.ts';
import { tableOf } from './convert-replies.ts';

export const SCRIPT_FLAGS = [
  'no-writes',
  'allow-oom',
  'allow-stale',
  'no-cluster',
  'allow-cross-slot-keys',
] as const;
export type ScriptFlag = (typeof SCRIPT_FLAGS)[number];

export interface RegisteredFunction {
  readonly name: string;
  readonly description: string | null;
  readonly flags: readonly ScriptFlag[];
  readonly callback: LuaFunction;
}

export interface Registration {
  readonly library: LuaTable;
  /** Runs `load` and returns the functions that it registers. */
  readonly during: (load: () => void) => readonly RegisteredFunction[];
}

export const NAME = /^\w+$/;
export const BAD_NAME =
  'Library names can only contain letters, numbers, or underscores(_) and must be at least one character long';

/** @param isLenient whether a running function may call `register_function` without effect instead of getting an error, as below level 3 */
export function registration({ machine }: Interpreter, isLenient: () => boolean): Registration {
  let functions: RegisteredFunction[] = [];
  let isLoading = false;
  const refuse = (problem: string): LuaError =>
    new LuaError(tableOf('err', `ERR ${problem}`), machine.siteAt(1));
  const library = libraryOf({
    register_function: args => {
      if (!isLoading && !isLenient())
        throw refuse('redis.register_function can only be called on FUNCTION LOAD command');
      const found = args.length === 1 ? named(args[0]) : positional(args);
      // Each name is compared with all earlier ones.
      if (typeof found !== 'string')
        machine.chargeSteps((1 + (functions.length >>> 4)) * (1 + (found.name.length >>> 7)));
      const problem = typeof found === 'string' ? found : problemOf(found, functions);
      if (problem !== null) throw refuse(problem);
      if (typeof found !== 'string') functions.push(found);
      return NOTHING;
    },
  });
  return {
    library,
    during: load => {
      functions = [];
      isLoading = true;
      try {
        load();
        return functions;
      } finally {
        isLoading = false;
      }
    },
  };
}

function problemOf({ name }: RegisteredFunction, functions: readonly RegisteredFunction[]): string | null {
  if (!NAME.test(name)) return BAD_NAME;
  return functions.some(each => each.name === name) ? 'Function already exists in the library' : null;
}

/** Returns an error text if the arguments are invalid, like the functions below. */
function positional(args: Args): RegisteredFunction | string {
  if (args.length !== 2) return 'wrong number of arguments to redis.register_function';
  const name = toText(args[0]);
  if (name === undefined) return 'first argument to redis.register_function must be a string';
  const [, callback] = args;
  if (!(callback instanceof LuaFunction))
    return 'second argument to redis.register_function must be a function';
  return { name, description: null, flags: [], callback };
}

function named(options: Value): RegisteredFunction | string {
  if (!(options instanceof LuaTable)) {
    return 'calling redis.register_function with a single argument is only applicable to Lua table (representing named arguments).';
  }
  let name: string | undefined;
  let description: string | null = null;
  let callback: LuaFunction | null = null;
  let flags: readonly ScriptFlag[] | null = [];
  for (let place = 0; place < options.placeCount; place++) {
    const value = options.valueAt(place);
    if (value === undefined) continue;
    const key = toText(options.keyAt(place));
    if (key === undefined) return 'named argument key given to redis.register_function is not a string';
    switch (key.toLowerCase()) {
      case 'function_name':
        name = toText(value);
        if (name === undefined)
          return 'function_name argument given to redis.register_function must be a string';
        break;
      case 'description':
        description = toText(value) ?? null;
        if (description === null)
          return 'description argument given to redis.register_function must be a string';
        break;
      case 'callback':
        if (!(value instanceof LuaFunction))
          return 'callback argument given to redis.register_function must be a function';
        callback = value;
        break;
      case 'flags':
        if (!(value instanceof LuaTable)) {
          return 'flags argument to redis.register_function must be a table representing function flags';
        }
        flags = flagsOf(value);
        if (flags === null) return 'unknown flag given';
        break;
      default:
        return 'unknown argument given to redis.register_function';
    }
  }
  if (name === undefined) return 'redis.register_function must get a function name argument';
  if (callback === null) return 'redis.register_function must get a callback argument';
  return { name, description, flags, callback };
}

function flagsOf(table: LuaTable): readonly ScriptFlag[] | null {
  const found: ScriptFlag[] = [];
  for (let at = 1; ; at++) {
    const value = table.get(at);
    if (value === undefined) return SCRIPT_FLAGS.filter(flag => found.includes(flag));
    const flag = SCRIPT_FLAGS.find(each => each === toText(value)?.toLowerCase());
    if (flag === undefined) return null;
    found.push(flag);
  }
}
