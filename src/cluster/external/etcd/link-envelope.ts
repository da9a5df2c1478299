/**
 * Format of an etcd message in the router. It includes a number, so that copies made by the duplicate fault can be recognised.
 *
 * @module
 */

/**
 * Length of the mark at the beginning. No message of this project begins with these bytes, so code that reads frames can recognise etcd's
 * messages.
 */
const MARK_BYTES = 16;
const ENVELOPE_BYTES = MARK_BYTES + 4;

export function seal(message: Uint8Array, number: number): Uint8Array {
  const bytes = new Uint8Array(ENVELOPE_BYTES + message.length);
  bytes.fill(0xff, 0, MARK_BYTES);
  new DataView(bytes.buffer).setUint32(MARK_BYTES, number >>> 0);
  bytes.set(message, ENVELOPE_BYTES);
  return bytes;
}

export function unseal(bytes: Uint8Array): { readonly message: Uint8Array; readonly number: number } {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return { message: bytes.subarray(ENVELOPE_BYTES), number: view.getUint32(MARK_BYTES) };
}

/** Set of the newest numbers. Older ones are dropped. */
export class RecentNumbers {
  readonly #max: number;
  readonly #numbers = new Set<number>();

  constructor(max: number) {
    this.#max = max;
  }

  /** Adds a number. Returns false if it was added before. */
  add(number: number): boolean {
    if (this.#numbers.has(number)) return false;
    this.#numbers.add(number);
    if (this.#numbers.size > this.#max) {
      for (const oldest of this.#numbers) {
        this.#numbers.delete(oldest);
        break;
      }
    }
    return true;
  }
}
