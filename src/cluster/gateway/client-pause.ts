/**
 * CLIENT PAUSE at one node: for a given time the node starts no client commands, or no writes. Commands that arrive in the meantime wait.
 *
 * @module
 */

export type PauseMode = 'all' | 'write';

export class ClientPause {
  readonly #onEnd: () => void;
  #mode: PauseMode | null = null;
  #endMs = 0;
  #timer: NodeJS.Timeout | null = null;

  /** @param onEnd called when the pause ends, to resume the waiting commands */
  constructor(onEnd: () => void) {
    this.#onEnd = onEnd;
  }

  /** As in Redis, a new pause never shortens or weakens the current pause. */
  begin(durationMs: number, mode: PauseMode): void {
    this.#endMs = Math.max(this.#endMs, Date.now() + durationMs);
    if (this.#mode !== 'all') this.#mode = mode;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.end(), Math.min(this.#endMs - Date.now(), 2 ** 31 - 1));
    this.#timer.unref();
  }

  /** Stops the timer without resuming the waiting commands, because the node is shutting down. */
  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  end(): void {
    this.close();
    this.#endMs = 0;
    if (this.#mode === null) return;
    this.#mode = null;
    this.#onEnd();
  }

  holds(isWrite: boolean): boolean {
    return this.#mode === 'all' || (this.#mode === 'write' && isWrite);
  }
}
