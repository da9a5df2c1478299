/**
 * The ways in which bugs enter and leave a thread of Node.js. The lab has its own version of this module.
 *
 * @module
 */
import { appendFileSync } from 'node:fs';

export { sourceStack } from './source-stack.ts';

export const warnOfBug = (text: string): void => process.emitWarning(text, { code: 'RAFTKV_BUG' });

/** The tests of this project read that file, so that they also notice a bug in a child process. */
export function logBug(text: string): void {
  const file = process.env.RAFTKV_BUG_LOG;
  if (file) appendFileSync(file, `${text}\n`);
}

/** Until the result is disposed, uncaught errors and unhandled rejections go to the listener, and do not end the thread. */
export function catchUncaught(listener: (error: unknown) => void): Disposable {
  process.on('uncaughtException', listener).on('unhandledRejection', listener);
  return {
    [Symbol.dispose]: () =>
      void process.off('uncaughtException', listener).off('unhandledRejection', listener),
  };
}
