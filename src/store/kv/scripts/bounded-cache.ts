/**
 * A cache by the text of a script, with limits on its entries and its memory. When it is full, it starts again empty.
 *
 * @module
 */
import { shrinkable } from '../../thresholds.ts';

/** Estimated memory of a compiled token. */
export const TOKEN_BYTES = 256;

let MAX_ENTRIES = 1000;
const MAX_BYTES = 32 * 1024 * 1024;

shrinkable(size => {
  MAX_ENTRIES = size(MAX_ENTRIES, 4);
});

export class BoundedCache<Value> {
  readonly #values = new Map<string, Value>();
  readonly #onClear: (() => void) | undefined;
  #bytes = 0;

  constructor(onClear?: () => void) {
    this.#onClear = onClear;
  }

  get(text: string): Value | undefined {
    return this.#values.get(text);
  }

  /** @param valueBytes estimated memory of `value` */
  set(text: string, value: Value, valueBytes: number): void {
    const bytes = text.length + valueBytes;
    if (this.#values.size >= MAX_ENTRIES || this.#bytes + bytes > MAX_BYTES) this.clear();
    this.#values.set(text, value);
    this.#bytes += bytes;
  }

  clear(): void {
    this.#values.clear();
    this.#bytes = 0;
    this.#onClear?.();
  }
}
