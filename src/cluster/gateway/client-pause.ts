/**
 * CLIENT PAUSE at one node: for a given time the node starts no client commands, or no writes. Commands that arrive in the meantime wait.
 *
 * @module
 */
import type { PauseStatus } from '../../contract/status/status.ts';
import { pauseText } from '../control/status/pause-text.ts';

export class ClientPause {
  /** The clients whose running command may change data, and may not have submitted its write yet. */
  readonly begunWrites = new Set<object>();
  readonly #log: (text: string) => void;
  readonly #onEnd: () => void;
  #mode: PauseStatus['mode'] | null = null;
  #endMs = 0;
  #timer: NodeJS.Timeout | null = null;

  /** @param onEnd called when the pause ends, to resume the waiting commands */
  constructor(log: (text: string) => void, onEnd: () => void) {
    this.#log = log;
    this.#onEnd = onEnd;
  }

  /** Null if no pause holds. */
  get status(): PauseStatus | null {
    if (this.#mode === null) return null;
    return { mode: this.#mode, leftMs: Math.max(0, Math.round(this.#endMs - performance.now())) };
  }

  /** As in Redis, a new pause never shortens or weakens the current pause. */
  begin(durationMs: number, wanted: PauseStatus['mode']): void {
    const leftMs = Math.max(durationMs, this.status?.leftMs ?? 0);
    const mode = this.#mode === 'all' ? 'all' : wanted;
    this.close();
    this.#mode = mode;
    this.#endMs = performance.now() + leftMs;
    this.#timer = setTimeout(() => this.end(), Math.min(leftMs, 2 ** 31 - 1));
    this.#timer.unref();
    this.#log(pauseText({ mode, leftMs }));
  }

  /** Stops the timer without resuming the waiting commands, because the node is shutting down. */
  close(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  end(): void {
    this.close();
    if (this.#mode === null) return;
    this.#mode = null;
    this.#log('CLIENT PAUSE has ended');
    this.#onEnd();
  }

  holds(changesData: boolean): boolean {
    return this.#mode === 'all' || (this.#mode === 'write' && changesData);
  }
}
