/**
 * Simulates a draft in a thread of its own, because the simulator replaces the timers of its thread.
 *
 * @module
 */

import { OperationFailed } from '../../../base/console/cli-error.ts';
import { threadEntry } from '../../../base/system/entries.ts';
import { startThread } from '../../common/threads/thread-task.ts';
import { TRIAL_LIMIT_MS, type Trial, type TryDraft } from '../language/session-recording.ts';

/** With more memory than this, the script is written without a check. */
const HEAP_MB = 512;

export const tryDraftInThread: TryDraft = async draft => {
  const { promise, resolve, reject } = Promise.withResolvers<Trial>();
  const fail = (reason: string): void => reject(new OperationFailed(reason));
  const worker = startThread(
    {
      entry: threadEntry('try-draft'),
      name: 'try-draft',
      resourceLimits: { maxOldGenerationSizeMb: HEAP_MB },
      data: draft,
      ports: [],
    },
    {
      onMessage: trial => (typeof trial === 'string' ? fail(trial) : resolve(trial as Trial)),
      onError: reject,
      onExit: () => fail('its thread has ended'),
    },
  );
  const timer = setTimeout(() => fail('the session is too long'), TRIAL_LIMIT_MS);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    await worker.terminate();
  }
};
