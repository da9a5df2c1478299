/**
 * Runs an undo in a thread that has the heap and the stack of a node, because the replay holds a copy of the data and runs the scripts.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { threadEntry } from '../../base/system/entries.ts';
import { codeOf } from '../../base/text/errors.ts';
import { type ErrorData, RemoteError } from '../../cluster/common/rpc/rpc.ts';
import { planMemory } from '../../cluster/common/threads/memory-plan.ts';
import { startThread } from '../../cluster/common/threads/thread-task.ts';
import { limitsOfNodes } from '../../cluster/supervisor/node-limits.ts';
import type { UndoPlan } from './plan.ts';
import type { UndoListener, UndoResult, UndoTask } from './run-undo.ts';

const ENTRY = threadEntry('undo-worker');

export interface UndoThreadData {
  readonly task: UndoTask;
  /** Becomes 1 when the user asks to stop. */
  readonly stop: Int32Array;
}

export type UndoMessage =
  | { readonly kind: 'progress'; readonly share: number | null; readonly text: string }
  | { readonly kind: 'plan'; readonly plan: UndoPlan }
  | { readonly kind: 'result'; readonly result: UndoResult | null }
  | { readonly kind: 'error'; readonly error: ErrorData };

/** Like `undo`. Its errors keep their message and their `code`, but not their class. */
export async function undoInThread(
  task: UndoTask,
  listener: Omit<UndoListener, 'isStopped'>,
  signal?: AbortSignal,
): Promise<UndoResult | null> {
  const { promise, resolve, reject } = Promise.withResolvers<UndoResult | null>();
  const plan = planMemory(1);
  const data: UndoThreadData = { task, stop: new Int32Array(new SharedArrayBuffer(4)) };
  signal?.addEventListener('abort', () => Atomics.store(data.stop, 0, 1));
  const onMessage = (received: unknown): void => {
    const message = received as UndoMessage;
    if (message.kind === 'progress') listener.progress(message.share, message.text);
    else if (message.kind === 'plan') listener.planned(message.plan);
    else if (message.kind === 'result') resolve(message.result);
    else reject(new RemoteError(message.error.code, message.error.message));
  };
  const onError = (error: Error): void => {
    const text = `the replay needs more than ${plan.heapMb} MiB of heap: select fewer keys, or use a host with more memory`;
    reject(codeOf(error) === 'ERR_WORKER_OUT_OF_MEMORY' ? new OperationFailed(text) : error);
  };
  const options = { entry: ENTRY, name: 'undo', resourceLimits: limitsOfNodes(plan), data, ports: [] };
  const worker = startThread(options, { onMessage, onError });
  return promise.finally(() => worker.terminate());
}
