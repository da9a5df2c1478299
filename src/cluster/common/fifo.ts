/**
 * A first-in, first-out queue that takes constant time per item on average. `shift` on a long array copies the whole array.
 *
 * @module
 */

export class Fifo<Item> {
  /** The older items, oldest last. */
  #leaving: Item[] = [];
  /** The newer items, oldest first. */
  #arriving: Item[] = [];

  get length(): number {
    return this.#leaving.length + this.#arriving.length;
  }

  get first(): Item | undefined {
    return this.#leaving.at(-1) ?? this.#arriving[0];
  }

  get last(): Item | undefined {
    return this.#arriving.at(-1) ?? this.#leaving[0];
  }

  push(item: Item): void {
    this.#arriving.push(item);
  }

  /** Does nothing if the queue is empty. */
  replaceLast(item: Item): void {
    if (this.#arriving.length > 0) this.#arriving[this.#arriving.length - 1] = item;
    else if (this.#leaving.length > 0) this.#leaving[0] = item;
  }

  shift(): Item | undefined {
    if (this.#leaving.length > 0) return this.#leaving.pop();
    if (this.#arriving.length <= 1) return this.#arriving.pop();
    this.#leaving = this.#arriving.reverse();
    this.#arriving = [];
    return this.#leaving.pop();
  }

  clear(): void {
    this.#leaving = [];
    this.#arriving = [];
  }

  /** Returns the items, oldest first. */
  toArray(): Item[] {
    return this.#leaving.toReversed().concat(this.#arriving);
  }
}
