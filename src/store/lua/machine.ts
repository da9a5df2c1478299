/**
 * Keeps the remaining limits and the call stack of a running program. All counts are exact, so a program that exceeds a limit stops at the same step
 * on every machine.
 *
 * @module
 */
import { ENGINE_MATH, type MathFunctions, PORTABLE_MATH } from '../math/math-functions.ts';
import { type CallSite, LuaError, type Value, type VariableName } from './value.ts';

export interface Limits {
  /** Number of steps. One step is one iteration of an empty loop, about 10 ns. Longer operations count as several steps. */
  readonly steps: number;
  /** Maximum memory of all strings and tables that a script creates, including those it no longer uses. */
  readonly bytes: number;
}

/**
 * The results and the charges of a released version never change, because old log entries must keep their results.
 *
 * - `legacy` charges only a part of the work.
 * - `bounded` charges all work, and uses the arithmetic of the engine.
 * - `revised` has portable arithmetic, follows Redis in more details, and charges only the touched part of a string.
 * - `redis-8` is `revised` with the numbers and the libraries of Redis 8.8.
 */
export type Edition = 'legacy' | 'bounded' | 'revised' | 'redis-8';

/**
 * Stack size in MB that a thread needs for legacy runs, whose calls are all on the JavaScript stack. The system provides memory only for the part of
 * the stack that is used. All other runs fit into the ordinary stack of a main thread, which has about 1 MB.
 */
export const THREAD_STACK_MB = 64;
const STACK_BYTES = 8 * 1024 * 1024;
/** JavaScript stack that a program may hold. The rest of an ordinary stack is for the caller, and for built-in functions such as the compiler. */
const NATIVE_BYTES = 416 * 1024;
/** JavaScript stack from which further calls run on the heap, where they are slower. */
const DIRECT_BYTES = 128 * 1024;
const CALLBACK_NATIVE_BYTES = 640;
const MAX_CALLS = 20_000;
/** Maximum nesting of built-in functions that call other functions, such as `pcall` inside `pcall`, or a sort inside a sort. */
const MAX_NESTED_CALLBACKS = 200;
const CALLBACK_STACK_BYTES = 2048;
const CALLBACK_STEPS = 10;
/** Maximum length of a string in V8. */
const LONGEST_STRING = 2 ** 29 - 24;
/** Length from which the time to read a string counts. */
const LONG_STRING = 128;
/** Length from which a concatenation does not pay for its longer operand at once. */
const SHARED_STRING = 256;
/** Memory of such a concatenation: the engine's pair of references, and the entry in `#unpaidBytes`. */
const PAIR_BYTES = 96;
/** Steps to find the decimal digits of a number that is not a short integer. */
const DIGITS_STEPS = 16;

/** Number of steps between two calls of `keepAlive`: some milliseconds. */
const KEEP_ALIVE_STEPS = 200_000;

/** Thrown when a program exceeds a limit. `pcall` does not catch it. */
export class LimitReached {
  readonly limit: 'steps' | 'bytes';
  readonly message: string;

  constructor(limit: 'steps' | 'bytes', message: string) {
    this.limit = limit;
    this.message = message;
  }
}

export class Machine {
  /** Steps until the next call of `keepAlive`. Code that takes steps from here calls `refill` when there are too few. */
  steps = 0;
  /** The other steps that the program has left. */
  #laterSteps = 0;
  /** Called regularly while a program runs. It must not affect the program. */
  keepAlive: () => void = () => {};
  /** The last error for a full stack. Programs can catch it, but a limit has caused it. */
  overflow: LuaError | null = null;
  bytes = 0;
  stackBytes = STACK_BYTES;
  /** Estimate of the JavaScript stack in use. */
  nativeBytes = 0;
  /** Whether a coroutine is running. */
  isInCoroutine = false;
  /** For each open call, the position of its last call. The innermost call is at `depth`. Null stands for a built-in function. */
  sites: (CallSite | null)[] = [null];
  depth = 0;
  callbacks = 0;
  #limits: Limits = { steps: 0, bytes: 0 };
  readonly edition: Edition;
  readonly isLegacy: boolean;
  /** Also true for the later editions. */
  readonly isRevised: boolean;
  readonly followsRedis8: boolean;
  readonly math: MathFunctions;
  /** Whether a number as a key outside the array part costs its real memory. In old log entries it cost only a slot of the array. */
  chargesSparseKeys = false;
  /** Whether `takeConcatenation` may defer a charge. The strings of the program must not outlive it, because `begin` forgets such charges. */
  defersCopies = false;
  /** Value of a chain so far, on its way to the next operation of the chain (`chain.ts`). */
  carried: Value;
  #lastId = 0;
  readonly #ids = new Map<object, number>();
  /** Memory that unread concatenations will need, by their length. A string has no identity, so a read pays for all strings of its length. */
  readonly #unpaidBytes = new Map<number, number>();

  constructor(edition: Edition) {
    this.edition = edition;
    this.isLegacy = edition === 'legacy';
    this.followsRedis8 = edition === 'redis-8';
    this.isRevised = edition === 'revised' || this.followsRedis8;
    this.math = this.isRevised ? PORTABLE_MATH : ENGINE_MATH;
  }

  begin(limits: Limits): void {
    this.#limits = limits;
    this.steps = Math.min(limits.steps, KEEP_ALIVE_STEPS);
    this.#laterSteps = limits.steps - this.steps;
    this.overflow = null;
    this.chargesSparseKeys = false;
    this.defersCopies = false;
    this.bytes = limits.bytes;
    this.stackBytes = STACK_BYTES;
    this.nativeBytes = 0;
    this.sites = [null];
    this.depth = 0;
    this.callbacks = 0;
    this.#lastId = 0;
    this.release();
  }

  /** Frees what the last program has left here. */
  release(): void {
    this.carried = undefined;
    if (this.#ids.size > 0) this.#ids.clear();
    if (this.#unpaidBytes.size > 0) this.#unpaidBytes.clear();
  }

  /** Number of steps taken since `begin`. */
  get stepsTaken(): number {
    return this.#limits.steps - this.stepsLeft;
  }

  /** Memory taken since `begin`. */
  get bytesTaken(): number {
    return this.#limits.bytes - this.bytes;
  }

  get stepsLeft(): number {
    return this.steps + this.#laterSteps;
  }

  /** Returns the number that `tostring` shows for a table or function. It is the same on every machine. */
  idOf(value: { id: number }): number {
    // A built-in function outlives the program, so a number that is stored in it affects later programs.
    if (this.isLegacy) {
      value.id ||= ++this.#lastId;
      return value.id;
    }
    const id = this.#ids.get(value) ?? ++this.#lastId;
    this.#ids.set(value, id);
    return id;
  }

  /** Returns a number whose bits may be stored. The sign bit of NaN depends on the processor and on how the engine has compiled the code. */
  storedNumber(value: number): number {
    return Number.isNaN(value) && !this.isLegacy ? Number.NaN : value;
  }

  outOfSteps(): LimitReached {
    this.steps = 0;
    this.#laterSteps = 0;
    return new LimitReached('steps', `script took more than ${this.#limits.steps} steps`);
  }

  /** Makes `steps` at least `count`. @throws LimitReached */
  refill(count: number): void {
    const left = this.stepsLeft;
    if (count > left) throw this.outOfSteps();
    this.steps = Math.min(left, count + KEEP_ALIVE_STEPS);
    this.#laterSteps = left - this.steps;
    this.keepAlive();
  }

  /** Returns the error for a full stack. */
  stackOverflow(message = 'stack overflow'): LuaError {
    this.overflow = this.error(message);
    return this.overflow;
  }

  /** Charges a call, or an iteration of a loop. */
  takeStep(): void {
    if (--this.steps < 0) this.refill(0);
  }

  takeSteps(count: number): void {
    if (count > this.steps) this.refill(count);
    this.steps -= count;
  }

  /** Charges memory. Call this before the memory is allocated. */
  takeBytes(count: number): void {
    if (count > this.bytes || count > LONGEST_STRING) throw this.#outOfBytes();
    this.bytes -= count;
  }

  #outOfBytes(): LimitReached {
    return new LimitReached('bytes', `script used more than ${this.#limits.bytes} bytes of memory`);
  }

  /** Charges the memory and steps for a string of `length` bytes. Call this before the string is built byte by byte. */
  takeText(length: number): void {
    this.takeBytes(length + 24);
    this.takeSteps(length >>> 5);
  }

  /** Like `takeSteps`, for work that is free in a legacy run. */
  chargeSteps(count: number): void {
    if (!this.isLegacy) this.takeSteps(count);
  }

  /** Like `takeBytes`, for memory that is free in a legacy run. */
  chargeBytes(count: number): void {
    if (!this.isLegacy) this.takeBytes(count);
  }

  /** Like `takeSteps`, for work that only the revised edition charges. */
  surcharge(steps: number): void {
    if (this.isRevised) this.takeSteps(steps);
  }

  /**
   * Charges the concatenation of strings with these lengths. The engine keeps two references, and copies the characters only when something reads the
   * result. So `chargeFlattening` charges the longer operand, and a loop that appends to a string has linear cost.
   */
  takeConcatenation(left: number, right: number): void {
    const length = left + right;
    const longer = Math.max(left, right);
    const isDeferred = this.defersCopies && longer >= SHARED_STRING && length + 24 <= LONGEST_STRING;
    const unpaid = isDeferred ? longer - PAIR_BYTES : 0;
    this.takeBytes(length + 24 - unpaid);
    if (isDeferred) this.#unpaidBytes.set(length, (this.#unpaidBytes.get(length) ?? 0) + unpaid);
  }

  /** Charges the copy that the first read of a concatenation makes. Call this or `chargeRead` before you read any character of a program's string. */
  chargeFlattening(value: Value): void {
    if (typeof value !== 'string' || value.length < SHARED_STRING) return;
    const unpaid = this.#unpaidBytes.get(value.length);
    if (unpaid === undefined) return;
    this.#unpaidBytes.delete(value.length);
    if (unpaid > this.bytes) throw this.#outOfBytes();
    this.bytes -= unpaid;
  }

  /** Charges the time to read `value` once, if it is a long string: to compare it, to look it up or to parse it. */
  chargeRead(value: Value): void {
    if (typeof value !== 'string' || value.length < LONG_STRING) return;
    this.chargeFlattening(value);
    this.chargeSteps(value.length >>> 7);
  }

  /** Charges for a list of values that was copied. */
  counted(values: Value[]): Value[] {
    if (values.length >= 16) this.chargeSteps(values.length >>> 4);
    return values;
  }

  /** Charges the time to convert `value` to a text, if it is a number with a fraction or an exponent. */
  chargeDigits(value: Value): void {
    if (typeof value === 'number' && !(Number.isInteger(value) && Math.abs(value) < 1e14))
      this.chargeSteps(DIGITS_STEPS);
  }

  enter(stackBytes: number): void {
    // A large frame takes time to create.
    if (stackBytes >= 4096) this.chargeSteps(stackBytes >>> 10);
    this.stackBytes -= stackBytes;
    if (this.stackBytes < 0 || this.depth >= MAX_CALLS) {
      this.stackBytes += stackBytes;
      throw this.stackOverflow();
    }
    this.depth++;
  }

  /** Throws unless this much JavaScript stack is free. */
  checkNative(bytes: number): void {
    if (this.nativeBytes + bytes > NATIVE_BYTES && !this.isLegacy) throw this.stackOverflow();
  }

  takeNative(bytes: number): void {
    this.checkNative(bytes);
    this.nativeBytes += bytes;
  }

  /** Whether the next call must run on the heap. That would save nothing if a built-in function makes the call. */
  get isDeep(): boolean {
    return this.nativeBytes > DIRECT_BYTES && !this.isLegacy && this.sites[this.depth] !== null;
  }

  leave(stackBytes: number): void {
    this.stackBytes += stackBytes;
    this.depth--;
  }

  /** Call this before a built-in function calls another function. */
  enterCallback(): void {
    if (this.callbacks >= MAX_NESTED_CALLBACKS) throw this.stackOverflow('C stack overflow');
    this.takeSteps(CALLBACK_STEPS);
    this.takeNative(CALLBACK_NATIVE_BYTES);
    this.enter(CALLBACK_STACK_BYTES);
    this.callbacks++;
    this.sites[this.depth] = null;
  }

  leaveCallback(): void {
    this.leave(CALLBACK_STACK_BYTES);
    this.nativeBytes -= CALLBACK_NATIVE_BYTES;
    this.callbacks--;
  }

  /** Returns a call site. `level` 1 is the caller of the built-in function that is running. */
  siteAt(level: number): CallSite | null {
    return this.sites[this.depth - level + 1] ?? null;
  }

  /** Returns an error of a built-in function. Its text begins with the position of the call. */
  error(message: string): LuaError {
    return this.errorAt(1, message);
  }

  errorAt(level: number, message: string): LuaError {
    const site = this.siteAt(level);
    return new LuaError(position(site) + message, site);
  }

  /** Returns the error for an invalid argument. `number` starts with 1. */
  argumentError(number: number, message: string): LuaError {
    const callee = this.siteAt(1)?.callee ?? null;
    if (callee?.kind !== 'method') {
      return this.error(`bad argument #${number} to '${callee?.name ?? '?'}' (${message})`);
    }
    if (number === 1) return this.error(`calling '${callee.name}' on bad self (${message})`);
    return this.error(`bad argument #${number - 1} to '${callee.name}' (${message})`);
  }
}

export function position(site: CallSite | null): string {
  return site === null ? '' : `${site.chunk}:${site.line}: `;
}

/** Returns a text such as `local 'x' `, or an empty text. */
export function nameOf(variable: VariableName | null): string {
  return variable === null ? '' : `${variable.kind} '${variable.name}' `;
}
