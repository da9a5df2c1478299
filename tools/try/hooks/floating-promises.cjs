/**
 * Follows the error of a call through promises. Notes who has received it, and where a promise was made whose rejection nobody handles.
 * Outside a test runner, such a rejection ends the process. `../hook-report.ts` tells the lines of the program from those of its tests.
 *
 * @module
 */
'use strict';
const { readFileSync } = require('node:fs');
const { promiseHooks } = require('node:v8');
const calls = require('./calls.cjs');
const { isResultDropped } = require('./dropped-result.cjs');
const { callBehind, hasRejections, listeners } = require('./errors.cjs');
const { throwerOf, watchThrows } = require('./throws.cjs');

/** In each run, only this many promises get a stack trace, because that takes time. */
const MAX_TRACES = 10000;
const MAX_FRAMES = 30;
const { then } = Promise.prototype;
const { stringify } = JSON;
const noop = () => {};
/** TypeScript and Babel may compile an async function to a generator, and put the helper that runs it into the program's file. */
const AWAITER_FRAMES = /\n\s+at (Generator\.(next|throw) .*\n.*|(\S+\.)?(__awaiter|_next) .*)/g;

/** @type {WeakMap<object, { stack?: string }>} */
const origins = new WeakMap();
/** @type {[promise: object, origin: { stack?: string }][]} the promises for which somebody waits, and where */
let awaited = [];
/** @type {typeof awaited} those of the last test. A call that it has left behind may fail after its end */
let awaitedBefore = [];
let tracesLeft = 0;
let isTracingTest = false;
let hasOwnHandler = false;

/** Empty for code that has no file. @param {string} file */
function sourceOf(file) {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Returns the lines of the program that were running, the innermost first. @param {{ stack?: string } | undefined} origin */
function linesAt(origin) {
  // A function that awaits the caller cannot have received the promise.
  const [stack = ''] = String(origin?.stack).split(/\n\s+at async /);
  return calls.linesIn(stack.replace(AWAITER_FRAMES, '')).lines;
}

/**
 * Returns the promises for which somebody waits, and which were made below the same outermost line.
 *
 * @param {ReturnType<typeof linesAt>} madeAt
 * @returns {import('../hook-notes.js').NotedWait[]}
 */
function waitsBeside(madeAt) {
  const outermost = madeAt[madeAt.length - 1];
  if (outermost === undefined) return [];
  const waits = new Map();
  for (const [promise, origin] of [...awaitedBefore, ...awaited]) {
    const lines = linesAt(origins.get(promise));
    if (!lines.some(({ file, line }) => file === outermost.file && line === outermost.line)) continue;
    const [by] = linesAt(origin);
    if (by !== undefined) waits.set(stringify([by, lines]), { by, madeAt: lines });
  }
  return [...waits.values()];
}

/** @param {unknown} reason @param {object} promise */
function noteUnhandled(reason, promise) {
  const call = callBehind(reason);
  if (call === undefined || hasOwnHandler) return;
  const lines = linesAt(origins.get(promise));
  const madeAt = lines.map(own => ({
    ...own,
    isStatement: isResultDropped(sourceOf(own.file), own.line, own.column),
  }));
  calls.state.write({ unhandled: call, madeAt, waits: waitsBeside(lines), thrownAt: throwerOf(reason) });
}

/** Notes each line that has got the error of a call from `await`, `then` or `catch`. These promises are handled, so one more handler changes nothing. */
async function noteReceivers() {
  /** @param {unknown} reason @param {{ stack?: string }} origin */
  const note = (reason, origin) => {
    const received = callBehind(reason);
    const [stack = ''] = received === undefined ? [] : String(origin.stack).split(/\n\s+at async /);
    const [line] = calls.linesIn(stack).lines;
    if (received !== undefined && line !== undefined) calls.state.write({ received, by: line });
  };
  awaitedBefore = awaited.splice(0);
  for (const [promise, origin] of awaitedBefore)
    try {
      if (hasRejections()) then.call(promise, noop, reason => note(reason, origin)).catch(noop);
    } catch {
      // A subclass of Promise may have a constructor that `then` cannot use.
    }
  await Promise.resolve();
}

/** @param {object} promise @param {object | undefined} parent */
function trace(promise, parent) {
  if (tracesLeft <= 0) return;
  tracesLeft--;
  const [origin, { stackTraceLimit }] = [{}, Error];
  Error.stackTraceLimit = MAX_FRAMES;
  Error.captureStackTrace(origin);
  Error.stackTraceLimit = stackTraceLimit;
  origins.set(promise, origin);
  if (parent !== undefined) awaited.push([parent, origin]);
}

/** Call this before the program loads. Runners replace the listeners of the process, so this wraps `emit`. */
function watchPromises() {
  if (promiseHooks === undefined) return;
  promiseHooks.onInit(trace);
  // The debugger costs time, so it starts only when a call of a test has failed.
  listeners.onRejection = () => isTracingTest && watchThrows();
  const emitter = /** @type {import('node:events').EventEmitter} */ (process);
  const { emit } = emitter;
  emitter.emit = function (name, ...args) {
    if (name === 'unhandledRejection') noteUnhandled(args[0], args[1]);
    if (name === 'newListener' && args[0] === 'unhandledRejection')
      hasOwnHandler = hasOwnHandler || isCalledByProgram();
    return emit.call(this, name, ...args);
  };
}

/** A runner adds its listener while a test file calls it, so only the direct caller of `process.on` counts. */
function isCalledByProgram() {
  const [, ...frames] = String(new Error().stack).split('\n');
  const caller = frames.find(frame => !frame.includes(__dirname) && !frame.includes('node:events'));
  return calls.lineIn(String(caller)) !== undefined;
}

/** @param {boolean} isTraced true when the body of a test begins; false: no promise is traced from now on */
function traceTest(isTraced) {
  isTracingTest = isTraced;
  tracesLeft = isTraced ? MAX_TRACES : 0;
  if (!isTraced) return;
  awaited = [];
  awaitedBefore = [];
}

module.exports = { noteReceivers, traceTest, watchPromises };
