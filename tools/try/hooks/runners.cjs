/**
 * Finds the test runner of a process, and gives it to its adapter. An adapter tells `raftkv try` when each test begins and ends, and
 * repeats or skips a test on request.
 *
 * @module
 */
'use strict';
const { realpathSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');
const { watchAva, wrapAva } = require('./runner-ava.cjs');
const { wrapJest } = require('./runner-jest.cjs');
const { wrapMocha } = require('./runner-mocha.cjs');
const { watchNodeTest } = require('./runner-node.cjs');
const { watchVitest } = require('./runner-vitest.cjs');
const link = require('./test-link.cjs');

/** The newest major versions that the adapters were tried with. */
const NEWEST = { ava: 8, jest: 30, mocha: 12, node: 26, vitest: 5 };

/** @param {string | undefined} path */
function realPathOf(path) {
  try {
    return realpathSync(path ?? '');
  } catch {
    return path ?? '';
  }
}

/**
 * Returns a function to call for each CommonJS module that has run.
 *
 * @param {NonNullable<import('../hook-notes.js').HookPlan['suite']>} suite
 * @returns {((path: string, module: NodeJS.Module) => void) | null}
 */
function watchRunners({ files }) {
  if (process.env[link.INSIDE] !== undefined) return null;
  const isWanted = (/** @type {string} */ file) => files === null || files.includes(file);
  link.runner.isKnown = Number.parseInt(process.versions.node, 10) <= NEWEST.node;
  const main = realPathOf(process.argv[1]);
  if (process.env.VITEST !== undefined) watchVitest(isWanted, NEWEST.vitest);
  else if (isMainThread && process.env.NODE_TEST_CONTEXT !== undefined) {
    // `node --test` has started this process for one file.
    if (!isWanted(main)) process.exit(0);
    link.takeTurnSync();
    watchNodeTest(main);
  } else if (isMainThread) watchNodeTest(main.includes('/node_modules/') ? null : main);
  watchAva(isWanted, NEWEST.ava);
  return (path, module) => {
    if (/\/mocha\/lib\/runner\.c?js$/.test(path)) {
      link.checkVersion(path, NEWEST.mocha);
      wrapMocha(module.exports.Runner ?? module.exports, isWanted);
    } else if (/\/jest-circus\/(build\/)?runner\.js$/.test(path)) {
      link.checkVersion(path, NEWEST.jest);
      wrapJest(module, isWanted);
    } else if (path.endsWith('/ava/lib/worker/state.cjs')) {
      link.checkVersion(path, NEWEST.ava);
      wrapAva(path, module.exports, isWanted);
    }
  };
}

module.exports = { watchRunners };
