/**
 * Entry of the thread of `raftkv undo`.
 *
 * @module
 */
import './pass-bugs.ts';
import { parentPort, workerData } from 'node:worker_threads';
import { describeError } from '../src/cluster/common/rpc/rpc.ts';
import { undo } from '../src/ops/undo/run-undo.ts';
import type { UndoMessage, UndoThreadData } from '../src/ops/undo/undo-thread.ts';

const { task, stop } = workerData as UndoThreadData;
const post = (message: UndoMessage): void => parentPort?.postMessage(message);

undo(task, {
  progress: (share, text) => post({ kind: 'progress', share, text }),
  planned: plan => post({ kind: 'plan', plan }),
  isStopped: () => Atomics.load(stop, 0) === 1,
}).then(
  result => post({ kind: 'result', result }),
  (error: unknown) => post({ kind: 'error', error: describeError(error, 'escaped') }),
);
