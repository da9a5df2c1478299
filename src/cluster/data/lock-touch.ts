/**
 * Updates the timestamp of a lock at an interval, which tells other machines that its owner lives. The caller's thread never waits for the disk.
 *
 * @module
 */
import { lutimes } from 'node:fs';
import { Worker } from 'node:worker_threads';
import { codeRange } from '../../base/system/address-space.ts';
import { THREAD_FLAGS } from '../../base/system/thread-flags.ts';
import { TOUCH_INTERVAL_MS } from './lock-owner.ts';

/** Like the touch in the pool, this ignores errors: a lost lock has no timestamp to keep. */
const THREAD_PROGRAM = `
  const { lutimesSync } = require('node:fs');
  const { workerData: file } = require('node:worker_threads');
  const touch = () => { try { lutimesSync(file, new Date(), new Date()); } catch {} };
  touch();
  setInterval(touch, ${TOUCH_INTERVAL_MS});`;

/**
 * A touch runs in the thread pool of Node.js, where it may wait behind slow syncs. Another machine would then take the lock of a live owner.
 * So a thread of its own helps while a touch is overdue.
 *
 * @returns a function that ends the touches
 */
export function keepTouching(file: string): () => void {
  let isWaiting = false;
  let helper: Worker | null = null;
  const endHelper = (): void => {
    void helper?.terminate();
    helper = null;
  };
  const timer = setInterval(() => {
    if (isWaiting) {
      // A thread that could not start is tried again.
      if (helper === null || helper.threadId < 0) helper = startHelper(file);
      return;
    }
    isWaiting = true;
    const now = new Date();
    lutimes(file, now, now, () => {
      isWaiting = false;
      endHelper();
    });
  }, TOUCH_INTERVAL_MS).unref();
  return () => {
    clearInterval(timer);
    endHelper();
  };
}

function startHelper(file: string): Worker {
  const options = { eval: true, workerData: file, execArgv: THREAD_FLAGS, resourceLimits: codeRange() };
  const helper = new Worker(THREAD_PROGRAM, options).on('error', () => {});
  helper.unref();
  return helper;
}
