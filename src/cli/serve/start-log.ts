/**
 * Reports from time to time why the start of a server takes long.
 *
 * @module
 */
import { missingMajorityText } from '../../cluster/control/status/majority-text.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';

const WAITING_MS = 5_000;

export class StartLog {
  readonly #log: (line: string) => void;
  readonly #timer: NodeJS.Timeout;
  #status: ClusterStatus | null = null;
  #lastReason: string | null = null;

  /** @param activity such as `starting 3 nodes` */
  constructor(activity: string, log: (line: string) => void) {
    this.#log = log;
    const startedAtMs = performance.now();
    this.#timer = setInterval(() => this.#say(activity, performance.now() - startedAtMs), WAITING_MS).unref();
  }

  look(status: ClusterStatus): void {
    this.#status = status;
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #say(activity: string, elapsedMs: number): void {
    const status = this.#status;
    const reason = status === null ? null : missingMajorityText(status);
    if (reason !== null && reason !== this.#lastReason) this.#log(reason);
    this.#lastReason = reason;
    this.#log(
      `${activity}${status === null ? '' : stageOf(status, reason)}, ${Math.round(elapsedMs / 1000)} s so far`,
    );
  }
}

function stageOf({ leader }: ClusterStatus, reason: string | null): string {
  if (leader !== null) return ` and catching up with the leader, node ${leader}`;
  return reason === null ? ' and waiting for a leader' : ' and waiting for a majority';
}
