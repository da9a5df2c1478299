/**
 * A worker thread that runs one task after the other, so that later tasks find their code optimized. V8 optimizes code
 * for each thread separately, and cannot save the result.
 *
 * Only code passes from one task to the next: each task builds its own objects and has its own ports. A task that does
 * not end in time, or that crashes, takes the thread with it, and the next task gets a new thread.
 *
 * @module
 */
import {
  MessageChannel,
  type MessagePort,
  parentPort,
  receiveMessageOnPort,
  type Worker,
  workerData,
} from 'node:worker_threads';
import { collectWhenIdle } from '../../../base/system/idle-collector.ts';
import { collectSharedFiles, trackSharedFiles } from './shared-garbage.ts';
import { type StartTask, startThread, type TaskListeners, type TaskOptions } from './thread-task.ts';

/** The `workerData` of a kept thread. */
const KEPT = 'kept';
/** Time for a task to end. A node ends between two turns, and a turn with a long script may take longer. */
const END_TIME_LIMIT_MS = 1_000;
/** The exit code of a terminated thread. */
const ENDED_EXIT_CODE = 1;

/** Message to a kept thread. The thread's only message to its owner confirms `end`. */
type Order =
  { readonly kind: 'start'; readonly data: unknown; readonly port: MessagePort } | { readonly kind: 'end' };

interface RunningTask {
  readonly listeners: TaskListeners;
  readonly port: MessagePort;
  /** Set from the moment at which the task is told to end. */
  endLimit?: NodeJS.Timeout;
}

export class KeptThread {
  #worker: Worker | null = null;
  #isTerminating = false;
  #task: RunningTask | null = null;

  /**
   * The first task decides the name, the program and the memory limits of the thread.
   * @throws Error if the previous task has not ended
   */
  readonly start: StartTask = (options, listeners) => {
    if (this.#task !== null)
      throw new Error(`${options.name}: the previous task of the thread has not ended`);
    this.#worker ??= this.#startThread(options);
    const { port1: port, port2 } = new MessageChannel();
    this.#order({ kind: 'start', data: options.data, port: port2 }, [port2, ...options.ports]);
    const task = { listeners, port };
    this.#task = task;
    port.on('message', listeners.onMessage);
    return {
      post: message => port.postMessage(message),
      end: () => this.#end(task),
      terminate: () => {
        if (task === this.#task) void this.close();
      },
    };
  };

  /** Terminates the thread, with its task if it has one. */
  async close(): Promise<void> {
    this.#isTerminating = this.#worker !== null;
    await this.#worker?.terminate();
  }

  #startThread(options: TaskOptions): Worker {
    return startThread(
      { ...options, data: KEPT, ports: [] },
      {
        onMessage: () => {
          // The next task must not start in a thread that is about to exit.
          if (!this.#isTerminating) this.#finish(ENDED_EXIT_CODE);
        },
        onError: error => this.#task?.listeners.onError(error),
        onOutput: line => this.#task?.listeners.onOutput(line),
        onExit: exitCode => {
          this.#worker = null;
          this.#isTerminating = false;
          this.#finish(exitCode);
        },
      },
    );
  }

  #order(order: Order, ports: readonly MessagePort[] = []): void {
    this.#worker?.postMessage(order, ports);
  }

  #end(task: RunningTask): void {
    if (task !== this.#task || task.endLimit !== undefined) return;
    task.endLimit = setTimeout(() => void this.close(), END_TIME_LIMIT_MS);
    this.#order({ kind: 'end' });
  }

  #finish(exitCode: number): void {
    if (this.#task === null) return;
    const { listeners, port, endLimit } = this.#task;
    this.#task = null;
    clearTimeout(endLimit);
    // The last messages may name the error of a crash, or a new file of a disk in memory.
    for (let last = receiveMessageOnPort(port); last !== undefined; last = receiveMessageOnPort(port))
      listeners.onMessage(last.message);
    port.close();
    listeners.onExit(exitCode);
  }
}

/** Stops all work of a task, and closes its ports and files. */
export type EndTask = () => Promise<void>;

/** Whether this thread is a `KeptThread`. */
export const isKeptThread = (): boolean => workerData === KEPT;

/**
 * Runs the tasks of this thread: the only one of a new thread, or all those of a kept thread.
 * @param run starts a task; `port` connects the task with its owner
 */
export function serveTasks<Data>(run: (data: Data, port: MessagePort) => EndTask): void {
  const owner = parentPort;
  if (owner === null) throw new Error('this program runs as a worker thread');
  collectWhenIdle();
  if (!isKeptThread()) {
    run(workerData as Data, owner);
    return;
  }
  // This function also keeps the objects of an ended task alive until the next task starts. Without any object of a
  // class, the garbage collector of an idle thread would discard the code that was optimized for that class.
  let end: EndTask = async () => {};
  const endTask = async (): Promise<void> => {
    await end();
    owner.postMessage('ended');
    collectSharedFiles();
  };
  trackSharedFiles();
  owner.on('message', (order: Order) => {
    if (order.kind === 'start') end = run(order.data as Data, order.port);
    else void endTask();
  });
}
