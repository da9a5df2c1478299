/**
 * Fits the log to the free space of a small disk. Only a snapshot shortens the log, so the log must never take the space of the next one.
 *
 * The *room* is the node's share of the free space, less one snapshot. It shrinks as the log grows, and as other programs fill the disk.
 *
 * @module
 */
import type { StateMachine } from '../../kv/state-machine.ts';
import type { Environment } from '../environment.ts';

/** Growth of the log between two measurements. */
const STEP_BYTES = 128 * 1024;
/** Shares of the room for the log after the last snapshot, and for the log before it. The rest takes the writes during the next snapshot. */
const NEW_LOG_SHARE = 1 / 2;
const TAIL_SHARE = 1 / 8;
/** Without any room, the log must still grow by this share of the state. Otherwise the node would write nothing but snapshots. */
const MIN_SHARE_OF_STATE = 1 / 8;

export class LogRoom {
  readonly #environment: Pick<Environment, 'freeBytes'>;
  readonly #machine: StateMachine;
  #measuredAtBytes = 0;
  #roomBytes = Number.POSITIVE_INFINITY;

  constructor(environment: Pick<Environment, 'freeBytes'>, machine: StateMachine) {
    this.#environment = environment;
    this.#machine = machine;
  }

  /** Size of the log that may stay behind a snapshot. */
  get tailBytes(): number {
    return TAIL_SHARE * this.#measure();
  }

  /** Whether the disk has hardly more space than the next snapshot needs. */
  get isShort(): boolean {
    return this.tailBytes < STEP_BYTES;
  }

  /** @param logBytes size of the log after the last snapshot */
  isUsedUp(logBytes: number): boolean {
    if (Math.abs(logBytes - this.#measuredAtBytes) >= STEP_BYTES) {
      this.#measuredAtBytes = logBytes;
      this.#roomBytes = this.#measure();
    }
    if (logBytes < STEP_BYTES || logBytes < NEW_LOG_SHARE * this.#roomBytes) return false;
    return logBytes >= MIN_SHARE_OF_STATE * this.#machine.snapshotBytes;
  }

  #measure(): number {
    return Math.max(
      0,
      (this.#environment.freeBytes?.() ?? Number.POSITIVE_INFINITY) - this.#machine.snapshotBytes,
    );
  }
}
