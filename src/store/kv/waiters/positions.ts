/**
 * Values at positions of a list, at most one for each position. Moving all values at once takes constant time, so a push or a pop at an end of
 * the list does not depend on their number.
 *
 * @module
 */

export interface Positioned<Value> {
  readonly position: number;
  readonly value: Value;
}

export class Positions<Value> {
  /** The position of a value is this number plus its offset. */
  #base = 0;
  /** In ascending order. */
  readonly #offsets: number[] = [];
  readonly #values: Value[] = [];

  /** @param entries in ascending order */
  constructor(entries: readonly Positioned<Value>[] = []) {
    for (const { position, value } of entries) {
      this.#offsets.push(position);
      this.#values.push(value);
    }
  }

  /** All values, in the order of their positions. */
  get values(): readonly Value[] {
    return this.#values;
  }

  entries(): readonly Positioned<Value>[] {
    return this.#values.map((value, index) => ({ position: this.#positionAt(index), value }));
  }

  find(matches: (value: Value) => boolean): Positioned<Value> | undefined {
    const index = this.#values.findIndex(matches);
    const value = this.#values[index];
    return value === undefined ? undefined : { position: this.#positionAt(index), value };
  }

  get(position: number): Value | undefined {
    const index = this.#indexFrom(position);
    return this.#positionAt(index) === position ? this.#values[index] : undefined;
  }

  /** The position must be free. */
  add(position: number, value: Value): void {
    const index = this.#indexFrom(position);
    this.#offsets.splice(index, 0, position - this.#base);
    this.#values.splice(index, 0, value);
  }

  /** Returns the values from `start` (included) to `end` (not included). */
  between(start: number, end: number): readonly Positioned<Value>[] {
    const first = this.#indexFrom(start);
    const values = this.#values.slice(first, this.#indexFrom(end));
    return values.map((value, index) => ({ position: this.#positionAt(first + index), value }));
  }

  /** Whether `between` would return a value. */
  hasBetween(start: number, end: number): boolean {
    return this.#positionAt(this.#indexFrom(start)) < end;
  }

  /** Removes the values that `between` returns. */
  remove(start: number, end: number): void {
    const first = this.#indexFrom(start);
    const count = this.#indexFrom(end) - first;
    if (count === 0) return;
    this.#offsets.splice(first, count);
    this.#values.splice(first, count);
  }

  /** Adds `distance` to all positions from `start` on. The order of the values must stay the same. */
  shift(start: number, distance: number): void {
    const offsets = this.#offsets;
    const first = this.#indexFrom(start);
    if (first === 0) this.#base += distance;
    else
      for (let index = first; index < offsets.length; index++)
        offsets[index] = (offsets[index] ?? 0) + distance;
  }

  #positionAt(index: number): number {
    return this.#base + (this.#offsets[index] ?? Number.POSITIVE_INFINITY);
  }

  /** Returns the index of the first value at or behind `position`. */
  #indexFrom(position: number): number {
    let low = 0;
    let high = this.#offsets.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#positionAt(middle) < position) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
