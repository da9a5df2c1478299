/**
 * Stops what a sender has started, when that sender ends. A sender is an owner, or a connection that waits for its line.
 *
 * @module
 */
import { noteBug } from '../../../../base/text/bug-log.ts';

/** The line was cut short, so it is no evidence against the cluster. */
export class SenderGone extends Error {
  override readonly name = 'SenderGone';
  readonly code = 'sender-gone';
}

export class SenderEnd {
  /** Each function stops one task. */
  readonly tasks = new Set<() => Promise<void>>();

  /** Never rejects. */
  async stopTasks(): Promise<void> {
    await Promise.all(Array.from(this.tasks, stop => Promise.resolve(stop()).catch(noteBug)));
  }
}
