/**
 * Notes what becomes of the errors of calls: which calls reject, which never settle, and which error ends a test or a process.
 * `../hook-report.ts` reads the notes.
 *
 * @module
 */
'use strict';
const calls = require('./calls.cjs');

/** @typedef {import('../hook-notes.js').NotedCall} NotedCall */

const MAX_REJECTED = 64;
const MAX_CAUSES = 64;
const MAX_TEXT_LENGTH = 300;
/** A shorter message may occur in another one by chance. */
const MIN_QUOTE_LENGTH = 10;
/** The classes of the client libraries, also as a bundler renames them. A class of the program may have `Redis` in its name too. */
const CLIENT_CLASS =
  /event on _?(Class|Commander|Redis(Client(Pool)?|Cluster|Sentinel|Socket)?)[$\d]* instance/;

/** @type {{ error: any, call: NotedCall }[]} the latest first */
let rejected = [];
/** @type {WeakMap<object, { file?: string, line?: number, libraryLine?: string }>} */
const clientLines = new WeakMap();
/** @type {WeakSet<object>} the clients that have been ready */
const connected = new WeakSet();
/** @type {unknown} */
let lastErrorEvent;
/** @type {WeakMap<object, { file?: string, line?: number, libraryLine?: string }[]>} the lines that have added `error` listeners, by the client's entry in `clientLines` */
const listenerLines = new WeakMap();

const listeners = { onRejection: () => {} };

/** @param {any} error */
const messageOf = error => String(error?.message || error?.code || error).slice(0, MAX_TEXT_LENGTH);

/** @param {import('./calls.cjs').MadeCall} made @param {unknown} error */
function noteRejection(made, error) {
  const call = { ...calls.notedCall(made), error: messageOf(error) };
  rejected = [{ error, call }, ...rejected.slice(0, MAX_REJECTED)];
  calls.state.write({ rejected: call });
  listeners.onRejection();
}

/** Whether this is an error, a list or a plain object of any realm. An instance of another class may be a client that remembers its last error. @param {any} value */
const mayHoldError = value =>
  typeof value === 'object' &&
  value !== null &&
  (Array.isArray(value) ||
    Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null ||
    typeof value.stack === 'string');

/** Returns the thrown value and what it holds, under whatever name. @param {unknown} thrown @returns {ReadonlySet<any>} */
function partsOf(thrown) {
  const parts = new Set([thrown]);
  for (const part of parts)
    for (const { value } of Object.values(Object.getOwnPropertyDescriptors(Object(part))))
      if (parts.size < MAX_CAUSES && mayHoldError(value)) parts.add(value);
  return parts;
}

/** Returns the call whose error this is, holds or quotes. @param {unknown} thrown @returns {NotedCall | undefined} */
function callBehind(thrown) {
  const errors = partsOf(thrown);
  const texts = [...errors].map(error => String(error?.message ?? (typeof error === 'string' ? error : '')));
  const isQuoted = (/** @type {string} */ text) =>
    text.length >= MIN_QUOTE_LENGTH && texts.some(each => each.includes(text));
  const same = rejected.filter(({ error }) => errors.has(error));
  const quoted = rejected.filter(({ call }) => isQuoted(call.error ?? ''));
  const found = [same, quoted].find(each => each.length > 0) ?? [];
  // A client gives one error to all calls that wait, including those of its own handshake.
  return (found.find(({ call }) => call.file !== undefined) ?? found[0])?.call;
}

/** Call this where the program makes a client. node-redis 5 returns an object whose prototype is the client. @param {object} client */
function noteClient(client) {
  if (clientLines.has(client)) return;
  const line = calls.sourceLine();
  for (const each of [client, Object.getPrototypeOf(client)]) clientLines.set(each, line);
}

/**
 * Call this before a client emits an event. Returns true if the client must not emit it: an `error` without a listener would end the
 * runner, and hide all other findings of the test. A test may expect the error of a client that has never connected.
 *
 * @param {import('node:events').EventEmitter} client
 * @param {unknown} name
 * @param {unknown} error
 */
function holdsBackEvent(client, name, error) {
  if (name === 'ready') connected.add(client);
  if (name !== 'error' || client.listenerCount('error') > 0) return false;
  const isHeldBack = calls.state.isInSuite && connected.has(client);
  lastErrorEvent = error;
  calls.state.write({
    uncaught: messageOf(error),
    isErrorEvent: true,
    isHeldBack,
    client: clientLines.get(client) ?? {},
  });
  return isHeldBack;
}

/** Call this where a client gets a listener. @param {object} client @param {unknown} name of the event */
function noteListener(client, name) {
  if (name !== 'error' || !calls.state.isInSuite) return;
  const made = clientLines.get(client) ?? client;
  listenerLines.set(made, [...(listenerLines.get(made) ?? []), calls.sourceLine()]);
}

/**
 * Call this if a listener has thrown. Returns true if the hook must drop that error: an `error` listener that throws is as good as none.
 *
 * @param {import('node:events').EventEmitter} client
 * @param {unknown} name
 * @param {unknown} thrown
 */
function holdsBackThrow(client, name, thrown) {
  if (name !== 'error' || !calls.state.isInSuite || !connected.has(client)) return false;
  const details = {
    isErrorEvent: true,
    isHeldBack: true,
    isRethrown: true,
    listeners: listenerLines.get(clientLines.get(client) ?? client) ?? [],
  };
  calls.state.write({ uncaught: messageOf(thrown), ...details, client: clientLines.get(client) ?? {} });
  return true;
}

/** Call this where a client of ioredis is closed. Between two attempts to connect, it then neither settles its calls nor emits `end`. @param {any} client */
function noteClosing(client) {
  if (client.status !== 'reconnecting') return;
  /** @type {{ file?: string, line?: number, libraryLine?: string }} */
  const closedEarly = calls.sourceLine();
  calls.state.write({ closedEarly });
}

/** Call this where the program closes a client or exits. A program that runs to its end passes the same line under a fault. */
function noteEnding() {
  if (!calls.hasCalls()) return;
  /** @type {{ file?: string, line?: number, libraryLine?: string }} */
  const ending = calls.sourceLine();
  calls.state.write({ ending });
}

/** @param {boolean} isStranded whether the event loop is empty */
function noteUnsettled(isStranded = false) {
  for (const unsettled of calls.unsettledCalls()) calls.state.write({ unsettled, isStranded });
}

/** Call this for an error that has ended a process or an explored function. @param {unknown} error */
function noteFailure(error) {
  const failedWith = callBehind(error);
  if (failedWith !== undefined) calls.state.write({ failedWith });
}

/**
 * Whether a client that no hook has wrapped, as in a bundle, has emitted this error without a listener. Node.js marks such an error with
 * a function that adds the class of its emitter to the stack.
 *
 * @param {any} error
 */
function isEventOfClient(error) {
  const mark = Object.getOwnPropertySymbols(Object(error)).find(each => /kEnhanceStack/.test(String(each)));
  return mark !== undefined && CLIENT_CLASS.test(error[mark]());
}

/** An `error` event without a listener has its error as `context`. @param {any} error */
const isSocketError = error =>
  ['ECONNREFUSED', 'ECONNRESET', 'EPIPE'].includes((error?.context ?? error)?.code);

/** Whether this is the error of `assert`, Chai, Vitest or Jest. Its message does not count. @param {any} error */
const isAssertion = error => error?.name === 'AssertionError' || error?.matcherResult !== undefined;

/**
 * Calls the `error` listeners of a client, and notes what they print. Such a log does not show that the program has handled an error.
 *
 * @template Result
 * @param {() => Result} emit
 */
function logging(emit) {
  const restores = [process.stdout, process.stderr].map(stream => {
    const own = Object.getOwnPropertyDescriptor(stream, 'write');
    const { write } = stream;
    stream.write = (/** @type {any[]} */ ...args) => {
      calls.state.write({ logged: String(args[0]) });
      return Reflect.apply(write, stream, args);
    };
    return () =>
      own ? Object.defineProperty(stream, 'write', own) : Reflect.deleteProperty(stream, 'write');
  });
  try {
    return emit();
  } finally {
    for (const restore of restores) restore();
  }
}

/** Watches the end of the process. No listener changes how the process ends. */
function watchProcess() {
  let isIdle = false;
  process.on('beforeExit', () => {
    isIdle = true;
  });
  process.on('exit', () => {
    noteUnsettled(isIdle);
    if (calls.hasCalls()) calls.state.write({ isIdleAtExit: isIdle });
    noteEnding();
  });
  process.on('uncaughtExceptionMonitor', error => {
    if (error === lastErrorEvent) return;
    calls.state.write({
      uncaught: messageOf(error),
      isErrorEvent: isEventOfClient(error),
      isOfSocket: isSocketError(error),
      isAssertion: isAssertion(error),
    });
    noteFailure(error);
  });
}

const hasRejections = () => rejected.length > 0;

/** Begins a run. */
function forget() {
  rejected = [];
}

module.exports = {
  callBehind,
  forget,
  hasRejections,
  holdsBackEvent,
  holdsBackThrow,
  isAssertion,
  isSocketError,
  listeners,
  logging,
  noteClient,
  noteClosing,
  noteEnding,
  noteFailure,
  noteListener,
  noteRejection,
  noteUnsettled,
  watchProcess,
};
