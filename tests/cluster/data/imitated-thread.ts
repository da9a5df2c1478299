/** @module Replaces the thread of a replay, so that a test decides how the thread ends. */
import { EventEmitter } from 'node:events';
import threads, { type WorkerOptions } from 'node:worker_threads';
import { APPLYING } from '../../../src/cluster/data/log-replay.ts';
import type { ReplayTask } from '../../../src/cluster/data/replayed-state.ts';
import { patch } from './patches.ts';

export type Progress = Partial<Record<Exclude<keyof typeof APPLYING, 'length'>, number>>;

export class ImitatedThread extends EventEmitter {
  static #latest: ImitatedThread | null = null;
  readonly options: WorkerOptions;
  isTerminated = false;

  static install(): void {
    ImitatedThread.#latest = null;
    patch(threads, 'Worker', ImitatedThread);
  }

  /** The thread that was started last. */
  static get latest(): ImitatedThread {
    if (ImitatedThread.#latest === null) throw new Error('no thread was started');
    return ImitatedThread.#latest;
  }

  constructor(_entry: URL, options: WorkerOptions) {
    super();
    this.options = options;
    ImitatedThread.#latest = this;
  }

  get task(): ReplayTask {
    return this.options.workerData as ReplayTask;
  }

  reach({ node = 0, index = 0, largest = 0, largestBytes = 0 }: Progress): void {
    const applying = this.task[1]?.applying;
    if (applying === undefined) throw new Error('the thread cannot show its progress');
    applying[APPLYING.node] = node;
    applying[APPLYING.index] = index;
    applying[APPLYING.largest] = largest;
    applying[APPLYING.largestBytes] = largestBytes;
  }

  crash(error: Error, progress: Progress = {}): void {
    this.reach(progress);
    this.emit('error', error);
  }

  terminate(): Promise<number> {
    this.isTerminated = true;
    return Promise.resolve(1);
  }
}
