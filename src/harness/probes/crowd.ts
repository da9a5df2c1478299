/**
 * Decides how many conversations run at once in their own phase. A prompt store gets more, and a slow one fewer, so that they reach their ends.
 *
 * @module
 */

export const MAX_CONVERSATIONS = 64;
/** The limit falls no lower than this. */
const FEW = 10;
const PROMPT_MS = 100;
/**
 * A conversation closes about four connections, whose ports stay reserved for a minute, and the judge keeps all its lines in memory. So
 * after the first conversations, only a fixed number starts in each second.
 */
const FIRST_CONVERSATIONS = 2_000;
const LATER_PER_SECOND = 40;

export class Crowd {
  started = 0;
  running = 0;
  readonly #max: number;
  #limit = 2 * FEW;

  constructor(max: number) {
    this.#max = max;
  }

  hasRoom(elapsedMs: number): boolean {
    return (
      this.running < Math.min(this.#limit, this.#max) &&
      this.started < FIRST_CONVERSATIONS + (LATER_PER_SECOND * elapsedMs) / 1000
    );
  }

  /** Returns the number of the new conversation. */
  enter(): number {
    this.running++;
    return this.started++;
  }

  /** @param writeMs duration of the conversation's last write; null if the conversation has failed, which says nothing about the load */
  leave(writeMs: number | null): void {
    this.running--;
    if (writeMs === null) return;
    this.#limit = Math.max(FEW, Math.min(this.#max, this.#limit + (writeMs < PROMPT_MS ? 2 : -1)));
  }
}
