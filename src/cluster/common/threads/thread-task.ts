/**
 * A task is one run of a node or of a runtime in a worker thread. It either has a new thread, which ends with it, or a
 * thread that is kept for further tasks (`kept-thread.ts`).
 *
 * @module
 */

import type { Readable } from 'node:stream';
import { type MessagePort, type ResourceLimits, Worker } from 'node:worker_threads';
import { THREAD_FLAGS } from '../../../base/system/thread-flags.ts';
import type { PassedBug } from '../../../base/text/bug.ts';
import { addBug, noteBug } from '../../../base/text/bug-log.ts';

export interface TaskOptions {
  readonly entry: URL;
  readonly name: string;
  readonly resourceLimits: ResourceLimits;
  /** Must be structured-cloneable. */
  readonly data: unknown;
  /** The ports inside `data`. */
  readonly ports: readonly MessagePort[];
}

export interface TaskListeners {
  readonly onMessage: (message: unknown) => void;
  /** Called for an uncaught error, which ends the thread. */
  readonly onError: (error: Error) => void;
  /** Called for each line that the thread prints. */
  readonly onOutput: (line: string) => void;
  /** Called once, after the last message of the task. */
  readonly onExit: (exitCode: number) => void;
}

export interface ThreadTask {
  post(message: unknown): void;
  /** Ends the task, which loses everything that it holds in memory. A kept thread stays if it responds. */
  end(): void;
  /** Ends the task together with its thread. */
  terminate(): void;
}

export type StartTask = (options: TaskOptions, listeners: TaskListeners) => ThreadTask;

const MAX_OUTPUT_LINE = 1_000;

/** Starts a thread for this task alone. The thread finds the task's data in `workerData`. */
export const inNewThread: StartTask = (options, listeners) => {
  const worker = startThread(options, listeners);
  const terminate = (): void => void worker.terminate();
  return { post: message => worker.postMessage(message), end: terminate, terminate };
};

/**
 * Starts a thread, and records its bugs in this thread: an uncaught error, and those that `workers/pass-bugs.ts` sends. A node and a runtime
 * send theirs through the port of their task instead, because a kept thread outlives its task.
 */
export function startThread(options: TaskOptions, listeners: Partial<TaskListeners>): Worker {
  const { onMessage, onError, onOutput = () => {}, onExit = () => {} } = listeners;
  const worker = new Worker(options.entry, {
    name: options.name,
    workerData: options.data,
    transferList: [...options.ports],
    stdout: true,
    stderr: true,
    execArgv: THREAD_FLAGS,
    resourceLimits: options.resourceLimits,
  });
  worker.on('message', (message: Partial<PassedBug> | null) => {
    if (message?.passedBug === undefined) onMessage?.(message);
    else addBug(message.passedBug);
  });
  worker.on('error', (error: Error) => {
    // The listener comes first, because it may know the node in which the bug has occurred.
    onError?.(error);
    noteBug(error, 'uncaught');
  });
  worker.once('exit', onExit);
  forwardLines(worker.stdout, onOutput);
  forwardLines(worker.stderr, onOutput);
  return worker;
}

function forwardLines(stream: Readable, onLine: (line: string) => void): void {
  stream.setEncoding('utf8');
  let rest = '';
  stream.on('data', (text: string) => {
    const lines = (rest + text).split('\n');
    rest = (lines.pop() ?? '').slice(0, MAX_OUTPUT_LINE);
    for (const line of lines) onLine(line.slice(0, MAX_OUTPUT_LINE));
  });
  stream.on('end', () => {
    if (rest !== '') onLine(rest);
  });
}
