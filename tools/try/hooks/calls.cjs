/**
 * Notes each Redis call of the program: its first words, its source line and its place among the other calls. `../hook-notes.ts` reads
 * the notes.
 *
 * @module
 */
'use strict';
const { createHash } = require('node:crypto');
const { fileURLToPath } = require('node:url');
const { threadId } = require('node:worker_threads');
const contexts = require('./contexts.cjs');
const holds = require('./holds.cjs');
const { readableStack } = require('./source-maps.cjs');

/**
 * @typedef {import('../hook-notes.js').HookNote} HookNote
 * @typedef {import('../hook-notes.js').CallNote} CallNote
 *
 * @typedef {object} MadeCall
 * @property {import('./contexts.cjs').Call} call
 * @property {import('./contexts.cjs').Context} context in which the program made the call
 * @property {readonly string[]} words
 * @property {Pick<CallNote, 'file' | 'line' | 'column' | 'libraryLine' | 'script' | 'sibling' | 'isFixture'>} about
 */

/** `../match-notes.ts` has the same limits. */
const WORDS = 8;
const WORD_BYTES = 80;
/** In each run, a process takes at most this many stack traces, because they take time. */
const MAX_TRACES = 20000;
const MAX_FRAMES = 50;
const MAX_CALLERS = 8;
/** Only this many calls are examined for one that is stuck. */
const MAX_RECENT = 64;
const FRAME = /(?:\(|at (?:async )?)((?:file:\/\/)?\/.*):(\d+):(\d+)\)?$/;
const CLIENT_PACKAGE = /^(ioredis|iovalkey|redis|@redis|@node-redis|redis-errors|standard-as-callback)\//;
const HANDSHAKE = /^(hello|auth|client|info|select)$/i;
const PROCESS = threadId === 0 ? String(process.pid) : `${process.pid}-${threadId}`;

const state = {
  /** Receives the file of each frame of a library. @type {(path: string) => void} */
  onLibraryFrame: () => {},
  /** @type {(note: HookNote) => void} */
  write: () => {},
  /** Whether the set-up or the clean-up of a test runs. */
  isFixture: false,
  /** Whether `try` repeats single tests. */
  isInSuite: false,
  tracesLeft: MAX_TRACES,
};
let count = 0;
/** @type {import('./contexts.cjs').Context | null} the context that the last call has left behind */
let entered = null;
/** @type {{ made: MadeCall, client: any }[]} the last calls of this run that the library has taken */
let recent = [];

/** The line that has handed the running task to a pool. */
let waitingLine = {};

/** Returns the lines of the program's own code in a stack trace, and the innermost line of a library. @param {string} stack */
function linesIn(stack) {
  const lines = [];
  let libraryLine;
  for (const frame of stack.split('\n').slice(1)) {
    const [, place, line, column] = FRAME.exec(frame) ?? [];
    if (place === undefined || place.startsWith(__dirname)) continue;
    const inPackage = /.*\/node_modules\/(.*)/.exec(place)?.[1];
    if (inPackage === undefined)
      lines.push({
        file: place.startsWith('file:') ? fileURLToPath(place) : place,
        line: Number(line),
        column: Number(column),
      });
    else if (!CLIENT_PACKAGE.test(inPackage)) {
      libraryLine = libraryLine ?? `${inPackage}:${line}`;
      state.onLibraryFrame(place);
    }
  }
  return { lines, libraryLine };
}

/** @param {string} frame of a stack trace */
const isClientFrame = frame => CLIENT_PACKAGE.test(/.*\/node_modules\/(.*)/.exec(frame)?.[1] ?? '');

function captureStack(frames = MAX_FRAMES) {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = frames;
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return String(stack);
}

/** Returns nothing for a frame outside the program's own files. @param {string} frame */
const lineIn = frame => linesIn(`\n${frame}`).lines[0];

/** Returns the innermost line of the program's own code, and the lines that have led to it. Without one, returns the line of a library. */
function sourceLine() {
  if (state.tracesLeft-- <= 0) return {};
  const { lines, libraryLine } = linesIn(readableStack(captureStack, lineIn, state.write));
  if (lines.length === 0 && libraryLine !== undefined) return { libraryLine };
  return lines.length < 2 ? { ...lines[0] } : { ...lines[0], callers: lines.slice(1, 1 + MAX_CALLERS) };
}

/** @param {unknown} word */
const bytesOf = word => (Buffer.isBuffer(word) ? word : Buffer.from(String(word)));

/** @param {readonly unknown[]} words */
function scriptOf([name, script]) {
  if (!/^eval/i.test(String(name))) return {};
  const isHash = /^evalsha/i.test(String(name));
  return { script: isHash ? String(script) : createHash('sha1').update(bytesOf(script)).digest('hex') };
}

/**
 * Call this where the program makes a call.
 *
 * @param {readonly unknown[]} words
 * @returns {MadeCall}
 */
function make(words) {
  const context = contexts.current();
  const call = { id: ++count, isAnswered: false };
  const sibling = context === entered && !context.after[0]?.isAnswered ? context.after[0] : undefined;
  entered = { ...context, after: [call] };
  contexts.enter(entered);
  if (context.request !== null) context.request.seen = { ...entered, awaited: call };
  const about = {
    ...waitingLine,
    ...sourceLine(),
    ...scriptOf(words),
    ...(sibling === undefined ? {} : { sibling: idOf(sibling) }),
    isFixture: state.isFixture,
  };
  const texts = words.slice(0, WORDS).map(word => bytesOf(word).toString('latin1', 0, WORD_BYTES));
  return { call, context, words: texts, about };
}

/**
 * Returns a task whose calls belong to the request and the line that are current now. A pool runs it later, for whoever frees a client.
 *
 * @param {(client: unknown) => unknown} task
 */
function bindTask(task) {
  const [context, line] = [contexts.current(), sourceLine()];
  return (/** @type {unknown} */ client) => {
    const outer = contexts.current();
    contexts.enter(context);
    waitingLine = line;
    try {
      return task(client);
    } finally {
      waitingLine = {};
      contexts.enter(outer);
    }
  };
}

/** @param {{ id: number }} callOrRequest */
const idOf = ({ id }) => `${PROCESS}.${id}`;

/** The handshakes of many clients must not displace a call of the program that still waits. @param {MadeCall} made @param {object} client */
function remember(made, client) {
  if (recent.push({ made, client }) <= MAX_RECENT) return;
  const spare = [
    recent.findIndex(each => each.made.call.isAnswered),
    recent.findIndex(each => each.made.about.file === undefined),
  ].find(at => at !== -1);
  // If all calls wait, the oldest and the newest stay: a dropped call may precede a burst of calls, or follow many blocked ones.
  recent.splice(spare ?? MAX_RECENT / 2, 1);
}

/** @type {WeakSet<object>} the clients that have sent MULTI, but not yet EXEC */
const inTransaction = new WeakSet();

/**
 * Call this where the library sends a call. Returns true if the call is held; `send` is then called later.
 *
 * @param {MadeCall} made
 * @param {object} client
 * @param {boolean} isInPipeline whether the library sends it together with the call before it
 * @param {() => void} send
 */
function isHeld(made, client, isInPipeline, send) {
  const { call, context, words, about } = made;
  const { after, awaited, request, interval } = context;
  const joinsBatch = isInPipeline || inTransaction.has(client);
  if (/^multi$/i.test(words[0] ?? '')) inTransaction.add(client);
  if (/^(exec|discard)$/i.test(words[0] ?? '')) inTransaction.delete(client);
  /** @param {CallNote['held']} [held] */
  const note = held => {
    remember(made, client);
    state.write({
      ...about,
      words,
      process: PROCESS,
      id: idOf(call),
      after: after.map(idOf),
      joinsBatch,
      ...(awaited === null ? {} : { awaited: idOf(awaited) }),
      ...(request === null ? {} : { request: idOf(request), label: request.label }),
      ...(held === undefined ? {} : { held }),
    });
  };
  const isWaiting = holds.isHeld({
    call,
    // A pipeline may be sent in another context than that in which it was filled.
    after: [...after, ...contexts.current().after],
    request,
    interval,
    words,
    joinsBatch,
    client,
    send: held => {
      note(held);
      send();
    },
  });
  if (!isWaiting) note();
  return isWaiting;
}

/** @param {number} status of an HTTP response that this process has sent */
function noteResponse(status) {
  const { request } = contexts.current();
  state.write({
    process: PROCESS,
    httpStatus: status,
    ...(request === null ? {} : { request: idOf(request) }),
  });
}

/** Begins a run. @param {readonly import('../hook-notes.js').HookHold[]} plans */
function arm(plans) {
  state.tracesLeft = MAX_TRACES;
  holds.arm(plans);
  recent = [];
}

/**
 * Whether a call has no reply, although its client of ioredis or node-redis 3 is connected. A client may forget the calls of a broken
 * handshake, and nobody waits for these.
 *
 * @param {{ made: MadeCall, client: any }} sent
 */
const isAwaited = ({ made: { call, words }, client }) =>
  !call.isAnswered && (client.status === 'ready' || client.ready === true) && !HANDSHAKE.test(words[0] ?? '');

const hasCalls = () => count > 0;

/** Returns the first such call of this run. */
const awaitedCall = () => recent.find(isAwaited)?.made.call;

/** @param {MadeCall} made @returns {import('../hook-notes.js').NotedCall} */
const notedCall = ({ call, words, about: { file, line } }) => ({
  id: idOf(call),
  words,
  ...(file === undefined || line === undefined ? {} : { file, line }),
});

const unsettledCalls = () =>
  (contexts.isFollowing() ? recent : []).flatMap(each =>
    each.made.call.isAnswered ? [] : { ...notedCall(each.made), isConnected: isAwaited(each) },
  );

module.exports = {
  captureStack,
  PROCESS,
  arm,
  awaitedCall,
  bindTask,
  hasCalls,
  isClientFrame,
  isHeld,
  lineIn,
  linesIn,
  make,
  notedCall,
  noteResponse,
  sourceLine,
  state,
  unsettledCalls,
};
