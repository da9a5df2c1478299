/**
 * Decides whether a node restarts after its thread has ended. The rules are those of an Erlang/OTP supervisor.
 *
 * @module
 */

/** `permanent`: always restart. `transient`: restart only after a crash. `temporary`: never restart. */
export type RestartType = 'permanent' | 'transient' | 'temporary';

export interface RestartPolicy {
  readonly type: RestartType;
  /** Maximum number of restarts within `periodMs`. If more are necessary, restarting does not help, and the node stays down. */
  readonly intensity: number;
  readonly periodMs: number;
  /** Delay before a restart, so that a node that fails immediately does not keep a CPU core busy. */
  readonly delayMs: number;
  /**
   * Action after a failed write or sync. False: the node stays down. True: the node restarts and recovers from the
   * data that is really on its disk.
   */
  readonly afterDiskError: boolean;
}

export const DEFAULT_RESTART_POLICY: RestartPolicy = {
  type: 'permanent',
  intensity: 3,
  periodMs: 10_000,
  delayMs: 100,
  afterDiskError: false,
};

/** Errors that a restart cannot fix or would hide: the stored data is unreliable, or the node may not read it. */
const FINAL_ERROR_CODES: ReadonlySet<string> = new Set([
  'access-denied',
  'batch-format',
  'disk-outdated',
  'format-unknown',
  'history-differs',
  'index-not-next',
  'log-damaged',
  'log-gap',
  'log-short',
  'meta-damaged',
  'meta-missing',
  'snapshot-corrupt',
  'snapshot-damaged',
  'snapshot-format',
  'snapshot-missing',
  'wrong-cluster',
  'wrong-node',
]);

/** Errors of a failed write or sync. The disk may be broken, or the machine had a temporary problem. */
const DISK_ERROR_CODES: ReadonlySet<string> = new Set(['disk-io', 'storage-faulty']);

export type RestartDecision = 'restart' | 'leave-down' | 'give-up';

/** Counts the restarts of one node. */
export class RestartHistory {
  readonly #policy: RestartPolicy;
  #restartedAtMs: number[] = [];

  constructor(policy: RestartPolicy) {
    this.#policy = policy;
  }

  /**
   * Decides what to do after the thread has ended, and counts the restart if there is one. `errorCode` is null if the
   * thread ended without an error.
   */
  decide(nowMs: number, errorCode: string | null): RestartDecision {
    if (errorCode !== null && FINAL_ERROR_CODES.has(errorCode)) return 'give-up';
    const isDiskError = errorCode !== null && DISK_ERROR_CODES.has(errorCode);
    if (isDiskError && !this.#policy.afterDiskError) return 'give-up';
    if (this.#policy.type === 'temporary') return 'leave-down';
    if (this.#policy.type === 'transient' && errorCode === null) return 'leave-down';
    const since = nowMs - this.#policy.periodMs;
    this.#restartedAtMs = this.#restartedAtMs.filter(atMs => atMs > since);
    if (this.#restartedAtMs.length >= this.#policy.intensity) return 'give-up';
    this.#restartedAtMs.push(nowMs);
    return 'restart';
  }

  /** Clears the history, so that a node that a user revives has all its restarts again. */
  forgive(): void {
    this.#restartedAtMs = [];
  }
}
