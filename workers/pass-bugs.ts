/**
 * Passes the bugs of this thread to `startThread` or to its pool. The entry of the thread imports this module.
 *
 * @module
 */
import { parentPort } from 'node:worker_threads';
import type { PassedBug } from '../src/base/text/bug.ts';
import { passBugsTo } from '../src/base/text/bug-log.ts';
import { describeError } from '../src/cluster/common/rpc/rpc.ts';

passBugsTo(passedBug => parentPort?.postMessage({ passedBug } satisfies PassedBug));

/** Wraps a function that a pool calls. The pool would copy an error without its class and its code, so that every error would be a bug. */
export const poolTask =
  <Task, Result>(run: (task: Task) => Result | Promise<Result>) =>
  async (task: Task): Promise<Result> => {
    try {
      return await run(task);
    } catch (error) {
      return Promise.reject(describeError(error, 'escaped'));
    }
  };
