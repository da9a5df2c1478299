/**
 * Waits for a condition on the reports of the nodes in this process, without polling. For example, a new leader is
 * detected as soon as a majority reports it.
 *
 * @module
 */

import type { ClusterStatus } from '../../contract/status/status.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import type { ClusterRuntime } from './cluster-runtime.ts';

export class StatusWatch {
  readonly #runtime: ClusterRuntime;
  readonly #looks = new Set<() => void>();

  /** Replaces any other listener for reports and events of this runtime. */
  constructor(runtime: ClusterRuntime) {
    this.#runtime = runtime;
    const look = (): void => {
      for (const each of [...this.#looks]) each();
    };
    runtime.onReport = look;
    runtime.board.onEvent = look;
  }

  /** Resolves with the first result that is not null. @throws ControlError `timeout` with `what` in the message */
  until<Found>(what: string, find: (status: ClusterStatus) => Found | null, limitMs: number): Promise<Found> {
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        clearTimeout(timer);
        this.#looks.delete(look);
      };
      const look = (): void => {
        const found = find(this.#runtime.status());
        if (found === null) return;
        settle();
        resolve(found);
      };
      const timer = setTimeout(() => {
        settle();
        reject(new ControlError('timeout', `waited ${limitMs} ms for ${what}`));
      }, limitMs);
      this.#looks.add(look);
      look();
    });
  }
}
