/**
 * Preloaded into each Node.js process of a program. Wraps the client libraries and the test runners when the program loads them. Jest
 * loads modules itself: version 29 with `vm.Script`, and version 30 with `vm.compileFunction`. The vm pools of Vitest use `vm.Script`.
 *
 * A test may spy on any function of Node.js, or replace it. So the hooks take what they need while they load, and call only functions
 * that call no other public one. The program may run in Node.js 14, so they avoid newer syntax.
 *
 * @module
 */
'use strict';
const { openSync, readFileSync, writeSync } = require('node:fs');
const Module = require('node:module');
const { join } = require('node:path');
const vm = require('node:vm');
const calls = require('./calls.cjs');
const { isClientFile, wrapClient } = require('./clients.cjs');
const { noteTestLibrary } = require('./test-libraries.cjs');
const { enableSourceMaps, loadWithMap } = require('./source-maps.cjs');
const { watchStuckCalls } = require('./stuck-calls.cjs');

/** @type {import('../hook-notes.js').HookPlan} */
const plan = JSON.parse(readFileSync(join(__dirname, 'plan.json'), 'utf8'));
const log = openSync(join(__dirname, 'calls'), 'a');
const { stringify } = JSON;
calls.state.write = note => {
  try {
    writeSync(log, `${stringify(note)}\n`);
  } catch {
    // The call must work without its note.
  }
};
calls.state.onLibraryFrame = path => noteTestLibrary(path, calls.state.write);
calls.state.isInSuite = plan.suite !== null;
calls.arm(plan.holds);
require('./errors.cjs').watchProcess();
enableSourceMaps();
noteTestLibrary(process.argv[1] ?? '', calls.state.write);

// A service may have a client that the hook does not know.
if (plan.isService && plan.suite === null) watchStuckCalls();
if (plan.suite !== null) require('./floating-promises.cjs').watchPromises();
const wrapRunner = plan.suite === null ? null : require('./runners.cjs').watchRunners(plan.suite);

// The loader of Node.js. Its method `load` is not documented, and so has no type.
const loader = /** @type {NodeJS.Module & { load(path: string): unknown }} */ (Module.prototype);
const { load } = loader;
loader.load = function (...args) {
  const result = loadWithMap(args[0], () => load.apply(this, args));
  wrapClient(args[0], this.exports);
  noteTestLibrary(args[0], calls.state.write);
  if (plan.suite === null && isClientFile(args[0])) watchStuckCalls();
  wrapRunner?.(args[0], this);
  return result;
};

/**
 * Returns a function that runs the body of a client's file as Jest would, and then wraps the client.
 *
 * @param {string} path
 * @param {Function} body
 */
const watched = (path, body) =>
  /** @this {unknown} */
  function (/** @type {unknown[]} */ ...args) {
    const result = body.apply(this, args);
    const module = args
      .map(each => Object(each))
      .find(each => each.exports !== undefined && each.exports !== null);
    if (module) wrapClient(path, module.exports);
    return result;
  };

const { compileFunction } = vm;
vm.compileFunction = function (...args) {
  const body = compileFunction.apply(this, args);
  const { filename } = Object(args[2]);
  return isClientFile(filename) ? watched(filename, body) : body;
};

vm.Script = new Proxy(vm.Script, {
  construct(Script, args, target) {
    const script = Reflect.construct(Script, args, target);
    const { filename } = Object(args[1]);
    if (!isClientFile(filename)) return script;
    script.runInContext = function (/** @type {Parameters<vm.Script['runInContext']>} */ ...given) {
      const result = Script.prototype.runInContext.apply(this, given);
      if (typeof result === 'function') return watched(filename, result);
      const name = 'Object.<anonymous>';
      if (typeof Object(result)[name] === 'function') result[name] = watched(filename, result[name]);
      return result;
    };
    return script;
  },
});
