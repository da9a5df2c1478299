/**
 * Wraps the method through which each client library sends its calls: ioredis, iovalkey, and node-redis.
 *
 * @module
 */
'use strict';
const calls = require('./calls.cjs');
const contexts = require('./contexts.cjs');
const errors = require('./errors.cjs');
const holds = require('./holds.cjs');

/** @type {(() => void)[]} */
const undos = [];

/**
 * @param {any} prototype
 * @param {string} name
 * @param {(self: any, args: any[], original: (...args: any[]) => any) => unknown} around
 */
function wrap(prototype, name, around) {
  const original = prototype?.[name];
  if (typeof original !== 'function') return;
  prototype[name] = function (/** @type {unknown[]} */ ...args) {
    return around(this, args, (...given) => original.apply(this, given));
  };
  undos.push(() => Object.assign(prototype, { [name]: original }));
}

/** @type {WeakMap<object, import('./calls.cjs').MadeCall>} */
const made = new WeakMap();
/** A library passes a call through its method again when it has queued or retried that call. */
const sent = new WeakSet();
const pipelines = new WeakSet();

/** @param {object | undefined} id of a pipeline; returns false for its first call */
function isKnownPipeline(id) {
  if (id === undefined) return false;
  const isKnown = pipelines.has(id);
  pipelines.add(id);
  return isKnown;
}

/** @param {any} command of ioredis */
function madeByIoredis(command) {
  const known = made.get(command) ?? calls.make([command.name, ...command.args]);
  if (!made.has(command)) {
    const { reject } = command;
    command.reject = (/** @type {unknown} */ error) => {
      if (!known.call.isAnswered) errors.noteRejection(known, error);
      return reject.call(command, error);
    };
  }
  made.set(command, known);
  contexts.expectReply(command.promise, known.call);
  return known;
}

/** The socket that node-redis has used last. The client asks it whether it is open right before it queues a call. */
let lastSocket = /** @type {import('node:events').EventEmitter | undefined} */ (undefined);
/** @type {unknown} */
let lastChain;

/**
 * Queues calls of node-redis, now or after their hold. Returns the promise of each.
 *
 * @param {object} queue
 * @param {readonly (readonly unknown[])[]} batch the words of each call
 * @param {unknown} chain equal for the calls of one pipeline
 * @param {() => Promise<unknown>[]} add
 */
function queueInNodeRedis(queue, batch, chain, add) {
  const socket = lastSocket;
  const isInChain = chain !== undefined && chain === lastChain;
  lastChain = chain;
  /** @type {((reply: Promise<unknown> | undefined) => void)[]} */
  const resolvers = [];
  const sendLater = () => {
    const promises = add();
    for (const [at, resolve] of resolvers.entries()) resolve(promises[at]);
    // Makes the client write its queue.
    socket?.emit('drain');
  };
  const all = batch.map(calls.make);
  const [isWaiting] = all.map((each, at) =>
    calls.isHeld(each, queue, isInChain || at > 0, at === 0 ? sendLater : () => {}),
  );
  const promises = isWaiting ? all.map(() => new Promise(resolve => resolvers.push(resolve))) : add();
  return all.map((each, at) => {
    const watched = promises[at]?.catch(error => {
      errors.noteRejection(each, error);
      throw error;
    });
    contexts.expectReply(watched, each.call);
    return watched;
  });
}

/** @param {any} prototype of a client @param {readonly string[]} names of the methods that close it without waiting */
function wrapClosing(prototype, names) {
  for (const name of names)
    wrap(prototype, name, (client, args, original) => {
      errors.noteClosing(client);
      errors.noteEnding();
      return holds.closeAfterHolds(() => original(...args));
    });
  for (const name of ['quit', 'QUIT'])
    wrap(prototype, name, (_client, args, original) => {
      errors.noteEnding();
      return original(...args);
    });
}

/** @param {any[]} args the name of the event comes first @param {(...args: any[]) => unknown} emit */
function emitEvent(args, emit) {
  const notesLog = args[0] === 'error' && !calls.state.isInSuite;
  return notesLog ? errors.logging(() => emit(...args)) : emit(...args);
}

/** @param {any} prototype of a client that throws if nobody listens to `error` */
function wrapErrorEvent(prototype) {
  wrap(prototype, 'on', (client, args, original) => {
    errors.noteListener(client, args[0]);
    return original(...args);
  });
  wrap(prototype, 'emit', (client, args, original) => {
    try {
      return errors.holdsBackEvent(client, args[0], args[1]) || emitEvent(args, original);
    } catch (thrown) {
      if (errors.holdsBackThrow(client, args[0], thrown)) return true;
      throw thrown;
    }
  });
}

/** @type {Parameters<typeof wrap>[2]} */
function makeClient(_owner, args, original) {
  const client = original(...args);
  errors.noteClient(client);
  return client;
}

/**
 * Notes an error that a middleware of Express hands to the error handlers when the status has been sent. express-session does so if it
 * cannot save a session.
 *
 * @param {unknown} _layer
 * @param {any[]} args
 * @param {(...args: any[]) => unknown} original
 */
function watchLateErrors(_layer, [request, response, next], original) {
  return original(request, response, (/** @type {unknown[]} */ ...args) => {
    const [error] = args;
    if (error && error !== 'route' && error !== 'router' && response.headersSent) calls.noteResponse(500);
    return next(...args);
  });
}

/**
 * @param {object} client of node-redis up to version 3
 * @param {object} id equal when the library sends the call again
 * @param {{ command: string, args: unknown[], callback: unknown }} command
 * @param {() => unknown} send
 */
function sendWithCallback(client, id, command, send) {
  if (sent.has(id)) return send();
  sent.add(id);
  const own = calls.make([command.command, ...command.args]);
  if (typeof command.callback === 'function') {
    const callback = contexts.bindReply(command.callback, own.call);
    command.callback = function (/** @type {unknown[]} */ ...args) {
      if (typeof args[0] === 'object' && args[0] !== null) errors.noteRejection(own, args[0]);
      return callback.apply(this, args);
    };
  } else own.call.isAnswered = true;
  return calls.isHeld(own, client, false, send) || send();
}

/** @type {readonly { file: RegExp, wrap: (exported: any) => void }[]} */
const CLIENT_FILES = [
  {
    file: /\/(ioredis|iovalkey)[^/]*\/built\/(Redis|redis\/index)\.js$/,
    wrap: exported => {
      wrapClosing(exported.default?.prototype, ['disconnect']);
      // Without a listener, `silentEmit` logs the error itself.
      for (const name of ['emit', 'silentEmit'])
        wrap(exported.default?.prototype, name, (_client, args, original) => emitEvent(args, original));
      wrap(exported.default?.prototype, 'sendCommand', (client, args, original) => {
        const [command, stream] = args;
        if (sent.has(command)) return original(...args);
        sent.add(command);
        const send = () => original(...args);
        return calls.isHeld(madeByIoredis(command), client, isKnownPipeline(stream), send)
          ? command.promise
          : send();
      });
    },
  },
  {
    file: /\/@(node-)?redis\/client\/dist\/lib\/client\/index\.js$/,
    wrap: ({ default: Client }) => {
      wrap(Client, 'create', makeClient);
      wrap(Client.prototype, 'duplicate', makeClient);
      wrapClosing(Client.prototype, ['disconnect', 'destroy', 'close']);
      wrapErrorEvent(Client.prototype);
    },
  },
  {
    file: /\/(ioredis|iovalkey)[^/]*\/built\/[Pp]ipeline\.js$/,
    wrap: exported =>
      wrap(exported.default?.prototype, 'sendCommand', (_pipeline, args, original) => {
        madeByIoredis(args[0]);
        return original(...args);
      }),
  },
  {
    file: /\/@(node-)?redis\/client\/dist\/lib\/client\/commands-queue\.js$/,
    wrap: ({ default: { prototype } }) => {
      wrap(
        prototype,
        'addCommand',
        (queue, args, original) =>
          queueInNodeRedis(queue, [args[0]], args[1]?.chainId, () => [original(...args)])[0],
      );
      // Transactions and pipelines, from node-redis 6.4 on
      wrap(prototype, 'addBatch', (queue, args, original) => {
        const batch = args[0].map((/** @type {{ args: unknown[] }} */ call) => call.args);
        return queueInNodeRedis(queue, batch, undefined, () => original(...args));
      });
    },
  },
  {
    file: /\/@(node-)?redis\/client\/dist\/lib\/client\/socket\.js$/,
    wrap: ({ default: { prototype } }) => {
      const original = Object.getOwnPropertyDescriptor(prototype, 'isOpen');
      if (original === undefined) return;
      Object.defineProperty(prototype, 'isOpen', {
        get() {
          lastSocket = this;
          return original.get?.call(this);
        },
      });
      undos.push(() => Object.defineProperty(prototype, 'isOpen', original));
    },
  },
  {
    file: /\/@redis\/client\/dist\/lib\/client\/pool\.js$/,
    wrap: exported =>
      wrap(exported.RedisClientPool?.prototype, 'execute', (pool, [task, ...rest], original) =>
        original(pool.idleClients === 0 ? calls.bindTask(task) : task, ...rest),
      ),
  },
  {
    // node-redis up to version 3
    file: /\/node_modules\/redis\/index\.js$/,
    wrap: ({ RedisClient: { prototype } }) => {
      wrapErrorEvent(prototype);
      wrapClosing(prototype, ['end']);
      wrap(prototype, 'create_stream', (client, args, original) => {
        errors.noteClient(client);
        return original(...args);
      });
      if (prototype.internal_send_command !== undefined)
        return wrap(prototype, 'internal_send_command', (client, args, original) =>
          sendWithCallback(client, args[0], args[0], () => original(...args)),
        );
      // Before version 2.6, the callback may be the last argument of the command.
      wrap(prototype, 'send_command', (client, [name, args, given], original) => {
        if (!Array.isArray(args)) return original(name, args, given);
        const callback = given ?? (typeof args[args.length - 1] === 'function' ? args.pop() : undefined);
        const command = { command: name, args, callback };
        return sendWithCallback(client, args, command, () => original(name, args, command.callback));
      });
    },
  },
  {
    // Express 4, and the router of Express 5
    file: /\/(express[^/]*\/lib\/router|node_modules\/router\/lib)\/layer\.js$/,
    wrap: ({ prototype }) => {
      for (const name of ['handle_request', 'handleRequest']) wrap(prototype, name, watchLateErrors);
    },
  },
];

/** @param {unknown} path */
const isClientFile = path => CLIENT_FILES.some(({ file }) => file.test(String(path)));

/** No diagnostics channel reports a response without a socket, such as that of `fastify.inject`. */
function wrapResponses() {
  wrap(require('node:http').ServerResponse.prototype, 'writeHead', (response, args, original) => {
    const result = original(...args);
    calls.noteResponse(response.statusCode);
    return result;
  });
}

/** @param {string} path of a module that has run @param {unknown} exported */
function wrapClient(path, exported) {
  const client = CLIENT_FILES.find(({ file }) => file.test(path));
  if (client === undefined) return;
  if (undos.length === 0) {
    undos.push(contexts.follow());
    wrapResponses();
  }
  try {
    client.wrap(exported);
  } catch {
    // A version that has another structure runs without the hook.
  }
}

/**
 * Wraps the client libraries that this process has loaded, for `explore`.
 *
 * @param {NodeJS.Dict<NodeJS.Module>} modules `require.cache`
 */
function watchLoaded(modules) {
  /** @type {import('../hook-notes.js').HookNote[]} */
  const notes = [];
  calls.state.write = note => void notes.push(note);
  for (const path of Object.keys(modules)) if (isClientFile(path)) wrapClient(path, modules[path]?.exports);
  return {
    arm: calls.arm,
    /** @param {string} stack */
    noteCallers(stack) {
      for (const { file } of calls.linesIn(stack).lines) notes.push({ exploringFile: file });
    },
    /** @param {unknown} error */
    noteFailure(error) {
      if (errors.isAssertion(error))
        calls.state.write({ uncaught: String(error), isErrorEvent: false, isAssertion: true });
      errors.noteFailure(error);
      errors.noteUnsettled();
    },
    takeNotes: () => notes.splice(0),
    stop() {
      calls.arm([]);
      for (const undo of undos.splice(0)) undo();
    },
  };
}

module.exports = { isClientFile, watchLoaded, wrapClient };
