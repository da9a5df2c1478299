/**
 * Runs scripts and functions on the store. A run leaves nothing behind except the data that its commands have written.
 *
 * @module
 */

import type { Globals } from '../../lua/closures.ts';
import { type Compiled, Interpreter, protect } from '../../lua/interpreter.ts';
import { type Edition, LimitReached, type Limits, type Machine } from '../../lua/machine.ts';
import { toText } from '../../lua/operations.ts';
import { first, LuaError, LuaFunction, LuaTable, type Value } from '../../lua/value.ts';
import { ownText } from '../bytes/latin1.ts';
import { ATOMIC_LEVEL } from '../level.ts';
import { isLimitError, limitError } from '../replies/limit-errors.ts';
import { type ErrorReply, error, type Reply, replySize } from '../replies/reply.ts';
import { BoundedCache, TOKEN_BYTES } from './bounded-cache.ts';
import { ownReply, toReply } from './convert-replies.ts';
import { addLog, type RunningScript, redisLibrary, type ScriptCommands } from './redis-library.ts';
import { type RegisteredFunction, type Registration, registration } from './register-function.ts';
import { sha1 } from './sha1.ts';

/**
 * Scripts cannot create global variables, and reading an undefined name is an error.
 *
 * Makes reading a name that `table` does not have an error.
 */
function noSuchGlobal({ machine }: Interpreter, table: LuaTable): void {
  const metatable = new LuaTable();
  const fail = new LuaFunction(([, name]) => {
    // The runtime calls this function for an operator, so the script's own line is at level 2.
    throw machine.errorAt(
      2,
      `Script attempted to access nonexistent global variable '${toText(name) ?? ''}'`,
    );
  });
  metatable.set('__index', fail);
  table.metatable = metatable;
}

function globalsWithout(globals: LuaTable, names: readonly string[]): void {
  for (const name of names) globals.set(name, undefined);
}

const SCRIPT_CHUNK = 'user_script';
const FUNCTION_CHUNK = 'user_function';
/** Limits for compiling, which does not count towards the limits of a run. */
const AMPLE: Limits = { steps: 2 ** 30 - 1, bytes: 2 ** 30 - 1 };
/** Limits of FUNCTION LOAD. They do not depend on the configured limits of scripts. */
export const LOAD_LIMITS: Limits = { steps: 1_000_000, bytes: 64 * 1024 * 1024 };

export interface Run {
  /** Name in error texts: the SHA-1 of a script, or the name of a function. */
  readonly name: string;
  readonly keys: readonly string[];
  readonly args: readonly string[];
  readonly limits: Limits;
  /** Seed for `math.random`. */
  readonly seed: number;
  /** Level of the batch that contains the script. */
  readonly level: number;
  readonly commands: ScriptCommands;
  /** Called every few milliseconds while the script runs. */
  readonly keepAlive: () => void;
}

/** Thrown by a command that a script calls, if a limit of the store ends the script. `pcall` does not catch it. */
export class ScriptStopped {
  readonly reply: ErrorReply;

  constructor(reply: ErrorReply) {
    this.reply = reply;
  }
}

/** `server` is the name that Valkey uses. */
const LIBRARY_NAMES = ['redis', 'server'] as const;

/** The texts of a reply may be parts of any strings of its script. They are copied if they could keep much more memory alive than their own size. */
const MAX_KEPT_FACTOR = 3;
const MAX_KEPT_BYTES = 4096;

const RUN_NAMES = ['KEYS', 'ARGV'];

export class ScriptRunner {
  readonly #interpreter: Interpreter;
  #running: RunningScript | null = null;
  readonly #compiled = new BoundedCache<Compiled>(() => this.#interpreter.translations.clear());
  readonly #compiledLibraries = new BoundedCache<Compiled>(() => this.#interpreter.translations.clear());
  readonly #names = new BoundedCache<string>();
  /** Globals of functions. While their library is loaded, functions see other globals than when they run. */
  readonly #functionGlobals: Globals;
  readonly #loadGlobals: LuaTable;
  readonly #runGlobals: LuaTable;
  readonly #registration: Registration;

  /** Tokens of the last text that was checked, run or loaded. Null if it did not compile. */
  tokensCompiled: number | null = null;
  /** Whether that text was in the cache. This differs between replicas. */
  wasCached = false;

  constructor(edition: Edition) {
    const interpreter = new Interpreter({ edition, caught: messageOf });
    this.#interpreter = interpreter;
    this.#registration = registration(interpreter, () => this.#script().level < 3);
    const { globals } = interpreter;
    globalsWithout(globals, ['newproxy']);
    const commands = redisLibrary(interpreter, () => this.#script());
    for (const name of LIBRARY_NAMES) globals.set(name, commands);
    // A removed name keeps its place in the table, and `next` pays for each place. So the places must exist before the first script.
    for (const name of edition === 'legacy' ? [] : RUN_NAMES) globals.set(name, true);
    globalsWithout(globals, RUN_NAMES);
    noSuchGlobal(interpreter, globals);
    this.#runGlobals = globals;
    this.#loadGlobals = new LuaTable();
    const redis = this.#registration.library;
    addLog(redis, interpreter);
    noSuchGlobal(interpreter, redis);
    for (const name of LIBRARY_NAMES) this.#loadGlobals.set(name, redis);
    noSuchGlobal(interpreter, this.#loadGlobals);
    protect(this.#loadGlobals);
    this.#functionGlobals = { table: this.#runGlobals, isFixed: false };
    interpreter.protectGlobals();
  }

  /** Frees the memory of compiled scripts. */
  forgetScripts(): void {
    this.#compiled.clear();
    this.#names.clear();
  }

  /** Frees the memory of compiled libraries. */
  forgetLibraries(): void {
    this.#compiledLibraries.clear();
  }

  /** Returns null if the text compiles, otherwise Redis's error reply. */
  check(text: string): Reply {
    const compiled = this.#compile(text, SCRIPT_CHUNK);
    return compiled instanceof LuaFunction
      ? null
      : error(`ERR Error compiling script (new function): ${compiled}`);
  }

  /** Runs `text`, which `check` must have accepted. */
  runScript(text: string, run: Run): Reply {
    const body = this.#compile(text, SCRIPT_CHUNK);
    if (!(body instanceof LuaFunction)) return this.check(text);
    return this.#run(run, () => {
      const { globals } = this.#interpreter;
      globals.set('KEYS', new LuaTable([...run.keys]));
      globals.set('ARGV', new LuaTable([...run.args]));
      return body.call([]);
    });
  }

  /**
   * Runs the code of a library and returns the functions that it registers. This happens before each call of a function, so that the function finds
   * the same state on every node, no matter what ran there before.
   */
  load(text: string): readonly RegisteredFunction[] | string {
    const body = this.#compile(text, FUNCTION_CHUNK);
    if (!(body instanceof LuaFunction)) return `Error compiling function: ${body}`;
    this.#interpreter.begin(LOAD_LIMITS);
    this.#functionGlobals.table = this.#loadGlobals;
    try {
      return this.#registration.during(() => body.call([]));
    } catch (problem) {
      if (problem instanceof LimitReached) return `Error registering functions: ERR ${problem.message}`;
      if (!(problem instanceof LuaError)) throw problem;
      return `Error registering functions: ${failureOf(problem, this.machine).text}`;
    } finally {
      this.#functionGlobals.table = this.#runGlobals;
    }
  }

  /** Runs a function of the library that was loaded last. */
  runFunction(callback: LuaFunction, run: Run): Reply {
    return this.#run(run, () => callback.call([new LuaTable([...run.keys]), new LuaTable([...run.args])]));
  }

  #run(run: Run, start: () => ReturnType<LuaFunction['call']>): Reply {
    const interpreter = this.#interpreter;
    const script: RunningScript = { commands: run.commands, level: run.level, protocol: 2 };
    this.#running = script;
    interpreter.begin(run.limits, run.seed);
    interpreter.machine.keepAlive = run.keepAlive;
    interpreter.machine.chargesSparseKeys = run.level >= ATOMIC_LEVEL;
    interpreter.machine.defersCopies = interpreter.machine.isRevised;
    try {
      const result = first(start());
      const { machine } = interpreter;
      const reply = toReply(result, { machine, protocol: script.protocol });
      if (machine.isLegacy || isLimitError(reply)) return reply;
      // A table can hold the same long string many times, and the reply contains it each time.
      const bytes = replySize(reply);
      if (bytes > run.limits.bytes)
        throw new LimitReached('bytes', `reply is larger than ${run.limits.bytes} bytes`);
      const seenBytes = run.args.reduce((sum, arg) => sum + arg.length, machine.bytesTaken);
      return seenBytes > MAX_KEPT_FACTOR * bytes + MAX_KEPT_BYTES ? ownReply(reply) : reply;
    } catch (problem) {
      return failure(problem, run, interpreter.machine);
    } finally {
      this.#running = null;
      interpreter.machine.release();
      globalsWithout(interpreter.globals, RUN_NAMES);
    }
  }

  /** Returns the SHA-1 of `text`. */
  nameOf(text: string): string {
    const known = this.#names.get(text);
    if (known !== undefined) return known;
    const name = sha1(text);
    this.#names.set(text, name, 0);
    return name;
  }

  get machine(): Machine {
    return this.#interpreter.machine;
  }

  /** Number of steps that the last run took. */
  get stepsTaken(): number {
    return this.#interpreter.machine.stepsTaken;
  }

  #script(): RunningScript {
    if (this.#running === null) throw new LuaError('redis.call is for scripts that run');
    return this.#running;
  }

  /**
   * Returns an error text if the text does not compile. Compiling does not count towards the limits of a run, because the text may already be in the
   * cache.
   */
  #compile(text: string, chunk: string): LuaFunction | string {
    const cache = chunk === SCRIPT_CHUNK ? this.#compiled : this.#compiledLibraries;
    const present = cache.get(text);
    this.tokensCompiled = present?.tokens ?? null;
    this.wasCached = present !== undefined;
    if (present !== undefined) return present.main;
    const globals = chunk === FUNCTION_CHUNK ? this.#functionGlobals : undefined;
    this.#interpreter.begin(AMPLE);
    try {
      const compiled = this.#interpreter.compileCounted(text, chunk, globals);
      cache.set(text, compiled, TOKEN_BYTES * compiled.tokens);
      this.tokensCompiled = compiled.tokens;
      return compiled.main;
    } catch (problem) {
      if (problem instanceof LuaError) return String(problem.value);
      throw problem;
    }
  }
}

/** `pcall` returns only the text of a command's error, as it did before errors were tables. */
function messageOf(value: Value): Value {
  if (!(value instanceof LuaTable)) return value;
  const message = value.get('err');
  return toText(message) === undefined ? value : message;
}

function failureOf(
  { value, site }: LuaError,
  { followsRedis8 }: Machine,
): { readonly text: string; readonly place: string } {
  const place = site === null ? '' : `, on @${site.chunk}:${site.line}.`;
  if (!(value instanceof LuaTable))
    return { text: `ERR ${toText(value) ?? (value === undefined ? 'nil' : String(value))}`, place };
  const unknown = followsRedis8
    ? 'ERR unknown error'
    : 'ERR the script raised a table without a text in its field err';
  return { text: toText(value.get('err')) ?? unknown, place };
}

function failure(problem: unknown, { name, level }: Run, machine: Machine): Reply {
  if (problem instanceof ScriptStopped) return problem.reply;
  if (problem instanceof LimitReached) {
    const outcome = level < ATOMIC_LEVEL ? '' : ' and has changed nothing,';
    return limitError(
      `ERR ${problem.message}${outcome} script: ${name}`,
      problem.limit === 'steps' ? 'time' : 'size',
    );
  }
  if (!(problem instanceof LuaError)) throw problem;
  const { text, place } = failureOf(problem, machine);
  // The text may be a part of a much longer string of the script.
  const shown = ownText(place === '' ? text : `${text} script: ${name}${place}`);
  return problem === machine.overflow ? limitError(shown) : error(shown);
}
