/**
 * Limits the bytes that a node sends to one peer again without knowing that they are lost.
 *
 * On a full link, such copies delay the replies, and late replies cause further copies. So lateness never adds to the budget. Only two things do:
 *
 * - **Delivered bytes** add a small share, for which a link that carries its load has room.
 * - **A proven loss** refills the budget, but only when the peer has answered something that was first sent after the last refill. The copies
 *   before that refill have then left the link, so they cannot pile up, even while the loss lasts.
 *
 * A full budget is what the link has delivered in the last election timeout, so the link carries it within that time. An idle link gets a
 * minimum, which is lower if the link has proven narrow.
 *
 * @module
 */

const MIN_SIZE_BYTES = 64 * 1024;
const SHARE_OF_DELIVERED = 1 / 8;

export class ResendBudget {
  #minBytes = MIN_SIZE_BYTES;
  #sizeBytes = MIN_SIZE_BYTES;
  #periodBytes = 0;
  #lastPeriodBytes = 0;
  /** Negative after a copy that was larger than the rest. Otherwise large values could never be resent. */
  #bytes = MIN_SIZE_BYTES;
  /** `next` of the last refill. */
  #refilledAt = 0;

  get isSpent(): boolean {
    return this.#bytes <= 0;
  }

  /** What the link has delivered between the last two calls of `resize`. */
  get deliveredBytes(): number {
    return this.#lastPeriodBytes;
  }

  /** A spent budget stays as it is, so that a long outage leaves no debt. */
  spend(bytes: number): void {
    if (!this.isSpent) this.#bytes -= bytes;
  }

  delivered(bytes: number): void {
    this.#periodBytes += bytes;
    this.#bytes = Math.min(this.#sizeBytes, this.#bytes + SHARE_OF_DELIVERED * bytes);
  }

  /** @param bytes what fills the link; infinite if that is unknown */
  fitTo(bytes: number): void {
    this.#minBytes = Math.min(MIN_SIZE_BYTES, bytes);
    this.#sizeBytes = Math.min(this.#sizeBytes, bytes);
    this.#bytes = Math.min(this.#bytes, bytes);
  }

  /** Call this once per election timeout. */
  resize(): void {
    this.#sizeBytes = Math.max(this.#minBytes, this.#periodBytes);
    this.#bytes = Math.min(this.#bytes, this.#sizeBytes);
    this.#lastPeriodBytes = this.#periodBytes;
    this.#periodBytes = 0;
  }

  /**
   * Call this for a proven loss. The caller numbers what it sends: entries by their index, batches by their sequence number.
   *
   * @param answered highest number that has certainly left the link
   * @param next number of the first thing that the caller has not sent yet
   * @returns whether the budget is full again
   */
  refill(answered: number, next: number): boolean {
    if (answered < this.#refilledAt) return false;
    this.#refilledAt = next;
    this.#bytes = this.#sizeBytes;
    return true;
  }
}
