/**
 * The program of the threads in `kept-thread.test.ts`. Each task reports its thread, and then behaves as its data says.
 *
 * @module
 */
import { threadId } from 'node:worker_threads';
import { serveTasks } from '../../../../src/cluster/common/threads/kept-thread.ts';

export type Behaviour = 'ends' | 'hangs' | 'crashes';

serveTasks<Behaviour>((behaviour, port) => {
  port.postMessage(threadId);
  if (behaviour === 'crashes') {
    port.postMessage('last words');
    throw new Error('crashed on purpose');
  }
  if (behaviour === 'hangs') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  return async () => port.postMessage('last words');
});
