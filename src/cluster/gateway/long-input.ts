/**
 * Limits how many bytes of long commands all connections together read in one turn of the event loop.
 *
 * A socket that always has more data is read up to 2 MiB at a time. With several such sockets one turn took 100 ms, during which no other
 * client was served.
 *
 * @module
 */
import { shrinkable } from '../../store/thresholds.ts';

let BYTES_A_TURN = 512 * 1024;

shrinkable(size => {
  BYTES_A_TURN = size(BYTES_A_TURN, 256);
});

export class LongInput {
  #bytes = 0;
  readonly #waiting: (() => void)[] = [];

  /**
   * Counts the bytes that a connection has read of a long command. Returns true if the connection should stop reading until `goOn` is
   * called in the next turn.
   */
  mustWait(bytes: number, goOn: () => void): boolean {
    if (this.#bytes === 0) setImmediate(() => this.#nextTurn());
    this.#bytes += bytes;
    if (this.#bytes < BYTES_A_TURN) return false;
    this.#waiting.push(goOn);
    return true;
  }

  #nextTurn(): void {
    this.#bytes = 0;
    for (const goOn of this.#waiting.splice(0)) goOn();
  }
}
