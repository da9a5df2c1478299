/**
 * Waits until the status of a cluster meets a condition.
 *
 * @module
 */

import { type OptionNames, rejectUnknown } from '../../../base/config/given-options.ts';
import type { ClusterStatus } from '../../../contract/status/status.ts';
import { ControlError } from '../../common/rpc/control-error.ts';
import { clearTimeout, LONGEST_TIMER_MS, setTimeout } from '../../common/time/real-time.ts';
import { MIN_STATUS_INTERVAL_MS } from './status-feed.ts';
import type { Subscriptions } from './subscriptions.ts';

export interface WaitOptions {
  /** Default: 10 s. */
  readonly timeoutMs?: number;
  /** Description of the condition, for the error message. */
  readonly what?: string;
}

export type StatusCondition = (status: ClusterStatus) => boolean | PromiseLike<boolean>;

const WAIT_OPTIONS: OptionNames<WaitOptions> = { timeoutMs: true, what: true };
const TIME_LIMIT_MS = 10_000;

export class StatusWaits {
  readonly #subscriptions: Subscriptions;
  readonly #failing = new Set<(error: Error) => void>();
  #ended: Error | null = null;

  constructor(subscriptions: Subscriptions) {
    this.#subscriptions = subscriptions;
  }

  /** Rejects all open and later waits, because no further status will arrive. */
  fail(error: Error): void {
    this.#ended = error;
    for (const fail of [...this.#failing]) fail(error);
  }

  /**
   * Resolves with the first status that meets the condition.
   * @throws ControlError `timeout` with `what` in the message
   */
  until(condition: StatusCondition, options: WaitOptions): Promise<ClusterStatus> {
    const { timeoutMs = TIME_LIMIT_MS, what = 'a condition' } = options;
    if (this.#ended !== null) return Promise.reject(this.#ended);
    return new Promise((resolve, reject) => {
      rejectUnknown('a wait', options, WAIT_OPTIONS);
      const settle = (): void => {
        clearTimeout(timer);
        unsubscribe();
        this.#failing.delete(fail);
      };
      const fail = (error: Error): void => {
        settle();
        reject(error);
      };
      const timer = setTimeout(
        () => fail(new ControlError('timeout', `waited ${timeoutMs} ms for ${what}`)),
        Math.min(timeoutMs, LONGEST_TIMER_MS),
      );
      let isChecking = false;
      const check = async (status: ClusterStatus): Promise<void> => {
        isChecking = true;
        const isMet = await condition(status);
        isChecking = false;
        if (!isMet) return;
        settle();
        resolve(status);
      };
      const unsubscribe = this.#subscriptions.add(status => {
        if (!isChecking) check(status).catch(fail);
      }, MIN_STATUS_INTERVAL_MS);
      this.#failing.add(fail);
    });
  }
}
