/**
 * Runs work that Ctrl-C can end without ending the program. The verdict then covers everything up to that moment.
 *
 * @module
 */
import { onInterrupt } from '../../../src/base/system/interrupts.ts';

export const interruptible = async (work: (signal: AbortSignal) => Promise<unknown>): Promise<void> => {
  const cancelling = new AbortController();
  const release = onInterrupt(() => cancelling.abort());
  try {
    await work(cancelling.signal);
  } finally {
    release();
  }
};
