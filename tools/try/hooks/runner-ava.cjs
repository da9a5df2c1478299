/**
 * The adapter for AVA, from version 4 on. Each run of a test gets a view of the runner; that of an extra run reports to nobody.
 *
 * @module
 */
'use strict';
const { existsSync } = require('node:fs');
const { pathToFileURL } = require('node:url');
const link = require('./test-link.cjs');

/** AVA ends all workers when none has reported for a while, and extra runs report nothing. `try` has its own limits. */
const NO_TIMEOUT_MS = 86_400_000;

/** AVA wraps the error that a test has thrown. @param {any} error */
const causeOf = error => [error?.cause, error?.savedError].find(each => each?.message) ?? error;

/**
 * Returns a runner for one run of a test.
 *
 * @param {any} runner
 * @param {InstanceType<typeof link.TestRun>} run
 * @param {unknown[]} errors receives those of the test and its hooks
 */
function viewOf(runner, run, errors) {
  const runSingle = async (/** @type {any} */ runnable) => {
    if (!runnable.isHook) {
      run.beginBody(() => runnable.fn.call(null, runnable.createExecutionContext()));
      void run.abandoned.then(error => {
        runnable.saveFirstError(error);
        runnable.finishDueToTimeout?.();
      });
    }
    const result = await runner.runSingle(runnable);
    if (!runnable.isHook) await run.endBody();
    if (!result.passed) errors.push(causeOf(result.error));
    return result;
  };
  const reports =
    run.kind === 'extra'
      ? { emit: () => {}, registerUniqueTitle: () => true }
      : { emit: runner.emit.bind(runner) };
  return Object.assign(Object.create(runner), { runSingle, ...reports });
}

/** @param {any} Runner @param {(file: string) => boolean} isWanted */
function wrap({ prototype }, isWanted) {
  const { runTest } = prototype;
  const repeat = async (/** @type {any} */ runner, /** @type {any} */ task, /** @type {any} */ context) => {
    for (;;) {
      const run = await link.begin(task, runner.file, [task.title], 0);
      if (run.kind === 'skip') return true;
      if (run.kind === 'extra') runner.notifyTimeoutUpdate(NO_TIMEOUT_MS);
      /** @type {unknown[]} */
      const errors = [];
      const hasPassed = await runTest.call(viewOf(runner, run, errors), task, context.copy());
      await run.end(errors, 0);
      if (run.kind === 'own') return hasPassed;
    }
  };
  let isFirst = true;
  prototype.runTest = function (/** @type {unknown} */ task, /** @type {unknown} */ context) {
    // The thread of a worker may be terminated without the event `exit`.
    if (isFirst) this.on('finish', link.endTurn);
    isFirst = false;
    return isWanted(this.file) ? link.alone(() => repeat(this, task, context)) : Promise.resolve(true);
  };
}

/**
 * @param {string} path of a module in the folder `worker`
 * @param {{ waitForReady?: Promise<unknown>[] }} state the worker runs no hook before these promises have resolved
 * @param {(file: string) => boolean} isWanted
 */
function wrapAva(path, { waitForReady }, isWanted) {
  const prepare = async () => {
    wrap((await import(new URL('../runner.js', pathToFileURL(path)).href)).default, isWanted);
    await link.takeTurn();
  };
  // A version that has another structure runs without the adapter.
  waitForReady?.push(prepare().catch(() => {}));
}

/**
 * From AVA 8 on, the state of a worker is an ES module, whose load the hook does not see. So the main file identifies the worker.
 *
 * @param {(file: string) => boolean} isWanted
 * @param {number} newest major version that is known
 */
function watchAva(isWanted, newest) {
  // A thread learns its main file only after it has preloaded the hook.
  process.nextTick(async () => {
    const main = process.argv[1] ?? '';
    if (!main.endsWith('/ava/lib/worker/base.js')) return;
    const state = new URL('state.js', pathToFileURL(main));
    // Earlier versions have `state.cjs` instead.
    if (!existsSync(state)) return;
    link.checkVersion(main, newest);
    wrapAva(main, await import(state.href), isWanted);
  });
}

module.exports = { watchAva, wrapAva };
