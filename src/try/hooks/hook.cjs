/**
 * Preloaded into each Node.js process of a program. Appends the first words and the source line of each call to the file `calls`, which
 * `../source-lines.ts` reads.
 *
 * Wraps `sendCommand` of ioredis and `addCommand` of node-redis when the program loads them. Jest loads modules itself: version 29 with
 * `vm.Script`, and version 30 with `vm.compileFunction`. The program may run in an old Node.js, so this file avoids newer syntax.
 *
 * @module
 */
'use strict';
const { appendFileSync } = require('node:fs');
const Module = require('node:module');
const { join } = require('node:path');
const { fileURLToPath } = require('node:url');
const vm = require('node:vm');

/** `idOf` in `../source-lines.ts` compares this many words, and this many bytes of each. */
const WORDS = 4;
const WORD_BYTES = 80;
/** Each process notes at most this many calls, because a stack trace takes time. */
const MAX_CALLS = 20000;
const MAX_FRAMES = 50;
const FRAME = /(?:\(|at (?:async )?)((?:file:\/\/)?\/.*):(\d+):\d+\)?$/;
const LOG = join(__dirname, 'calls');

/**
 * A file of a client library, and the method through which that library sends each command.
 *
 * @typedef {object} Client
 * @property {RegExp} file
 * @property {string} exported name of the class
 * @property {string} method
 * @property {(call: never) => readonly unknown[]} wordsOf gets the first argument of the method
 * @property {string} [batchMethod] sends several calls, each an object whose `args` are its words
 */

/** @type {readonly Client[]} */
const CLIENTS = [
  {
    file: /\/(ioredis|iovalkey)\/built\/(Redis|redis\/index|[Pp]ipeline)\.js$/,
    exported: 'default',
    method: 'sendCommand',
    wordsOf: (/** @type {{ name: string, args: unknown[] }} */ call) => [call.name, ...call.args],
  },
  {
    file: /\/@redis\/client\/dist\/lib\/client\/commands-queue\.js$/,
    exported: 'default',
    method: 'addCommand',
    // Transactions and pipelines, from node-redis 6.4 on
    batchMethod: 'addBatch',
    wordsOf: (/** @type {unknown[]} */ words) => words,
  },
  {
    // node-redis 3
    file: /\/node_modules\/redis\/index\.js$/,
    exported: 'RedisClient',
    method: 'internal_send_command',
    wordsOf: (/** @type {{ command: string, args: unknown[] }} */ call) => [call.command, ...call.args],
  },
];

let callsLeft = MAX_CALLS;
/** A library passes a call through its method again when it has queued or retried that call. */
const noted = new WeakSet();

/** @param {readonly unknown[]} words */
function note(words) {
  if (callsLeft-- <= 0) return;
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_FRAMES;
  const { stack } = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  for (const frame of String(stack).split('\n').slice(1)) {
    const [, file, line] = FRAME.exec(frame) || [];
    if (!file || file === __filename || file.includes('/node_modules/')) continue;
    const path = file.startsWith('file:') ? fileURLToPath(file) : file;
    appendFileSync(LOG, `${JSON.stringify([path, Number(line), words.slice(0, WORDS).map(bytesOf)])}\n`);
    return;
  }
}

/** @param {unknown} word */
const bytesOf = word =>
  (Buffer.isBuffer(word) ? word : Buffer.from(String(word))).toString('latin1', 0, WORD_BYTES);

/** @param {string | undefined} path */
const clientAt = path => CLIENTS.find(({ file }) => file.test(String(path)));

/**
 * @param {Client} client
 * @param {Pick<NodeJS.Module, 'exports'>} module the file of this client, after it has run
 */
function wrap({ exported, method, wordsOf, batchMethod }, module) {
  const { prototype = {} } = Object(Object(module.exports)[exported]);
  observe(prototype, method, call => {
    if (!noted.has(call)) note(wordsOf(call));
    noted.add(call);
  });
  if (batchMethod)
    observe(prototype, batchMethod, (/** @type {{ args: unknown[] }[]} */ calls) => {
      for (const { args } of calls) note(args);
    });
}

/**
 * @param {Record<string, unknown>} prototype
 * @param {string} method
 * @param {(first: never) => void} listener gets the first argument of each call of the method
 */
function observe(prototype, method, listener) {
  const original = prototype[method];
  if (typeof original !== 'function') return;
  prototype[method] = function (/** @type {never[]} */ ...args) {
    try {
      listener(/** @type {never} */ (args[0]));
    } catch {
      // The call must work without its source line.
    }
    return original.apply(this, args);
  };
}

// The loader of Node.js. Its method `load` is not documented, and so has no type.
const loader = /** @type {NodeJS.Module & { load(path: string): unknown }} */ (Module.prototype);
const { load } = loader;
loader.load = function (...args) {
  const result = load.apply(this, args);
  const client = clientAt(args[0]);
  if (client) wrap(client, this);
  return result;
};

/**
 * Returns a function that runs the body of a client's file as Jest would, and then wraps the client.
 *
 * @param {Client} client
 * @param {Function} body
 */
const watched = (client, body) =>
  /** @this {unknown} */
  function (/** @type {unknown[]} */ ...args) {
    const result = body.apply(this, args);
    const module = args
      .map(each => Object(each))
      .find(each => each.exports !== undefined && each.exports !== null);
    if (module) wrap(client, module);
    return result;
  };

const { compileFunction } = vm;
vm.compileFunction = function (...args) {
  const body = compileFunction.apply(this, args);
  const client = clientAt(Object(args[2]).filename);
  return client ? watched(client, body) : body;
};

vm.Script = new Proxy(vm.Script, {
  construct(Script, args, target) {
    const script = Reflect.construct(Script, args, target);
    const client = clientAt(Object(args[1]).filename);
    if (!client) return script;
    script.runInContext = function (/** @type {Parameters<vm.Script['runInContext']>} */ ...given) {
      const result = Script.prototype.runInContext.apply(this, given);
      const name = 'Object.<anonymous>';
      if (typeof Object(result)[name] === 'function') result[name] = watched(client, result[name]);
      return result;
    };
    return script;
  },
});
