/**
 * Lua 5.1 for programs that must behave identically on every machine: no clock, no files, no memory addresses, and exact limits.
 *
 * @module
 */
import { ArgumentReader } from './arguments.ts';
import type { Globals } from './closures.ts';
import { compileChunk } from './compile-function.ts';
import { addBase } from './libraries/base.ts';
import { bitLibrary } from './libraries/bits.ts';
import { coroutineLibrary } from './libraries/coroutines.ts';
import { type JsonLibrary, jsonLibrary } from './libraries/json.ts';
import { mathLibrary, RandomNumbers } from './libraries/mathematics.ts';
import { messagePackLibrary } from './libraries/message-pack.ts';
import { stringLibrary } from './libraries/strings.ts';
import { structLibrary } from './libraries/structures.ts';
import { tableLibrary } from './libraries/tables.ts';
import { type Edition, type Limits, Machine } from './machine.ts';
import { Operations } from './operations.ts';
import { MAX_TOKENS, parse } from './parser.ts';
import { Translations } from './translations.ts';
import type { LuaFunction, Value } from './value.ts';
import { LuaTable } from './value.ts';

export interface InterpreterOptions {
  /** Default: `redis-8`. */
  readonly edition?: Edition;
  /** Converts a caught error to the value that `pcall` returns. Default: the error value itself. */
  readonly caught?: (value: Value) => Value;
}

export interface Compiled {
  readonly main: LuaFunction;
  readonly tokens: number;
}

/** Memory and steps that `loadstring` costs per token. */
const TOKEN_BYTES = 256;
const TOKEN_STEPS = 10;

export class Interpreter {
  readonly machine: Machine;
  readonly operations: Operations;
  /** A translation keeps its whole program in memory. So clear them when you drop compiled programs. */
  readonly translations = new Translations();
  readonly #random = new RandomNumbers();
  readonly #json: JsonLibrary;
  readonly globals = new LuaTable();
  #names: Globals = { table: this.globals, isFixed: false };

  constructor({ edition = 'redis-8', caught = value => value }: InterpreterOptions = {}) {
    this.machine = new Machine(edition);
    this.operations = new Operations(this.machine);
    const reader = new ArgumentReader(this.operations);
    this.#json = jsonLibrary(reader);
    const { globals } = this;
    // Creating the libraries does not count towards the limits of any program.
    this.machine.begin({ steps: 0, bytes: 0 });
    addBase(globals, reader, {
      load: (source, chunk) => {
        // Such a chunk ends with the run, and a translation would keep it in memory.
        const { main, tokens } = this.#compile(source, chunkName(chunk), this.#names, null);
        this.machine.chargeBytes(TOKEN_BYTES * tokens);
        this.machine.chargeSteps(TOKEN_STEPS * (tokens + 5));
        return main;
      },
      caught,
    });
    const strings = stringLibrary(reader);
    globals.set('string', strings);
    globals.set('table', tableLibrary(reader));
    globals.set('math', mathLibrary(reader, this.#random));
    globals.set('coroutine', coroutineLibrary(reader));
    globals.set('bit', bitLibrary(reader));
    globals.set('cjson', this.#json.table);
    globals.set('cmsgpack', messagePackLibrary(reader));
    globals.set('struct', structLibrary(reader));
    const metatable = new LuaTable();
    metatable.set('__index', strings);
    this.operations.stringMetatable = metatable;
  }

  /** Resets all state of the previous program. Call it before each program. */
  begin(limits: Limits, seed = 0): void {
    this.machine.begin(limits);
    if (this.machine.followsRedis8) this.#random.setState(seed);
    else this.#random.seed(seed);
    this.#json.reset();
  }

  /** Throws a `LuaError` if `source` is not a valid program. `chunk` is the name of the program in error texts. */
  compile(source: string, chunk: string, globals: Globals = this.#names): LuaFunction {
    return this.compileCounted(source, chunk, globals).main;
  }

  /** Like `compile`, and also returns the number of tokens, which is a measure of the memory that the compiled program needs. */
  compileCounted(source: string, chunk: string, globals: Globals = this.#names): Compiled {
    return this.#compile(source, chunk, globals, this.translations);
  }

  #compile(source: string, chunk: string, globals: Globals, translations: Translations | null): Compiled {
    const { body, tokens } = parse(
      source,
      chunk,
      this.machine.isLegacy ? Number.POSITIVE_INFINITY : MAX_TOKENS,
    );
    return { main: compileChunk(this.operations, translations, globals, body), tokens };
  }

  /** Makes everything that programs share read-only. */
  protectGlobals(): void {
    protect(this.globals);
    protect(this.operations.stringMetatable);
    this.#names = { table: this.globals, isFixed: true };
  }
}

/** Makes a table read-only, together with the tables in it and their metatables. */
export function protect(table: LuaTable | null): void {
  if (table === null || table.isReadOnly) return;
  table.isReadOnly = true;
  protect(table.metatable);
  for (let place = 0; place < table.placeCount; place++) {
    const value = table.valueAt(place);
    if (value instanceof LuaTable) protect(value);
  }
}

const SHOWN_SOURCE = 60;

/** Returns the name of a chunk in error texts. `=name` and `@name` give a name; otherwise the beginning of the source is shown. */
function chunkName(name: string): string {
  if (name.startsWith('=') || name.startsWith('@')) return name.slice(1, SHOWN_SOURCE);
  const room = SHOWN_SOURCE - '[string "..."]'.length - 1;
  const end = name.search(/[\r\n]/);
  const line = end < 0 ? name : name.slice(0, end);
  const isCut = end >= 0 || line.length > room;
  return `[string "${line.slice(0, room)}${isCut ? '...' : ''}"]`;
}
