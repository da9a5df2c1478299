/**
 * Decides whether an error is a bug of raftkv. No other module decides that.
 *
 * @module
 */

/** A bug as plain data, which can cross threads and hosts. */
export interface Bug {
  /** Name and message of the innermost error, such as `TypeError: x is not a function`. */
  readonly message: string;
  /** Stack trace of the innermost error. It names source files, and has no secrets. */
  readonly stack: string;
  /** Milliseconds since the epoch. */
  readonly atMs: number;
  /** Present if the bug has occurred in a node. */
  readonly node?: number;
}

/** A bug on its way from a thread to its owner. */
export interface PassedBug {
  readonly passedBug: Bug;
}

export interface Bugs {
  readonly count: number;
  readonly first: Bug;
  readonly last: Bug;
}

/**
 * Where an error has arrived. The less a place expects, the more errors are bugs:
 *
 * - `caught`: at any `catch`. Programming errors and failed assertions are bugs.
 * - `escaped`: at the end of a command, or of a call from another thread. Errors with neither a class nor a code are bugs too.
 * - `unexpected`: where each legitimate error has a code, such as at the end of a node. Errors without a code are bugs too.
 * - `uncaught`: at the end of a thread. Every error is a bug.
 *
 * A lack of memory or disk space is never a bug, and neither is a file that cannot be written.
 */
export type Arrival = 'caught' | 'escaped' | 'unexpected' | 'uncaught';

/** Not `Error`, because a test runner may give this module another realm than the error has. */
export interface Thrown {
  readonly name?: unknown;
  readonly message?: unknown;
  readonly stack?: unknown;
  readonly code?: unknown;
  readonly syscall?: unknown;
  readonly cause?: unknown;
}

const MISTAKES: ReadonlySet<unknown> = new Set(['TypeError', 'ReferenceError', 'AssertionError']);
/** The store reports its failed checks with codes of their own. Any other bug gets the code `bug` when it leaves its thread. */
export const BUG_CODES: ReadonlySet<unknown> = new Set([
  'bug',
  'invariant-violated',
  'core-failed',
  'entry-crashes',
]);
const SHORTAGES: ReadonlySet<unknown> = new Set([
  'ERR_WORKER_OUT_OF_MEMORY',
  'ERR_WORKER_INIT_FAILED',
  'ERR_MEMORY_ALLOCATION_FAILED',
  'ENOMEM',
  'ENOSPC',
  'EDQUOT',
  'disk-full',
]);
/** V8 gives a failed allocation no code. */
const FAILED_ALLOCATION = /allocation failed|out of memory|(could not|unable to) allocate/i;
/** Ends a circle of causes. */
const MAX_CAUSES = 10;

const isObject = (value: unknown): value is Thrown => typeof value === 'object' && value !== null;

/** Returns the error and its causes, the innermost one last. */
export function causesOf(error: unknown): readonly Thrown[] {
  const causes: Thrown[] = [];
  for (let each = error; isObject(each) && causes.length < MAX_CAUSES; each = each.cause) causes.push(each);
  return causes;
}

/** Node.js rejects arguments with such errors, for example a path with a null byte. The argument often comes from the user. */
const isOfNodeJs = ({ code }: Thrown): boolean =>
  typeof code === 'string' && code.startsWith('ERR_') && code !== 'ERR_ASSERTION';

const isShortage = ({ name, code, message }: Thrown): boolean =>
  SHORTAGES.has(code) || (name === 'RangeError' && FAILED_ALLOCATION.test(String(message)));

const isMistake = (error: Thrown): boolean =>
  BUG_CODES.has(error.code) || (MISTAKES.has(error.name) && !isOfNodeJs(error));

const ASSERTION_CODES: ReadonlySet<unknown> = new Set(['invariant-violated', 'core-failed']);

/** Whether the store has found that its own state contradicts itself. */
export const isFailedAssertion = (error: unknown): boolean =>
  causesOf(error).some(({ code }) => ASSERTION_CODES.has(code));

/** The message of a file begins with the code. That of a socket does not, and its error needs a listener. */
const isFailedWrite = ({ syscall, code, message }: Thrown): boolean =>
  syscall === 'write' && String(message).startsWith(`${code}:`);

/** Parsers rely on such errors for data that ends early, and then wrap them. So a cause does not count. */
const isOutOfRange = ({ name, code }: Thrown): boolean =>
  name === 'RangeError' && (code === undefined || code === 'ERR_BUFFER_OUT_OF_BOUNDS');

const CLASSES_OF_JAVASCRIPT: ReadonlySet<unknown> = new Set([
  'Error',
  'SyntaxError',
  'URIError',
  'EvalError',
]);

const isPlain = (error: Thrown): boolean =>
  error.code === undefined && CLASSES_OF_JAVASCRIPT.has(error.constructor?.name);

export function isBug(error: unknown, arrival: Arrival): boolean {
  const causes = causesOf(error);
  if (causes.some(isShortage) || causes.some(isFailedWrite)) return false;
  if (arrival === 'uncaught' || causes.some(isMistake) || isOutOfRange(causes[0] ?? {})) return true;
  if (arrival === 'escaped') return causes.length > 0 && causes.every(isPlain);
  const innermost = causes.at(-1) ?? {};
  return arrival === 'unexpected' && (typeof innermost.code !== 'string' || isOfNodeJs(innermost));
}
