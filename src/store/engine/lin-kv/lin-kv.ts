/**
 * Interface of a store that can only read, write, and compare-and-set single keys, and the JSON form of its keys and values.
 *
 * @module
 */
import type { Failure } from '../outcome-replies.ts';

export type LinKvAnswer =
  /** `value` is set only for reads. */
  | { readonly kind: 'ok'; readonly value: unknown }
  | { readonly kind: 'missing' }
  /** The key has another value than the expected one. */
  | { readonly kind: 'different' }
  | Failure;

export interface LinKv {
  read(key: Scalar): Promise<LinKvAnswer>;
  write(key: Scalar, value: Scalar): Promise<LinKvAnswer>;
  /** `from` is the value as returned by `read`. */
  cas(key: Scalar, from: unknown, to: Scalar): Promise<LinKvAnswer>;
  /** Sets a key if it is missing. The answer `missing` means that the store does not support this. */
  create(key: Scalar, value: Scalar): Promise<LinKvAnswer>;
}

/** A key or value in a message. */
export type Scalar = string | number;

const WHOLE = /^(?:0|-?[1-9]\d{0,15})$/;
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Converts keys and values of Redis to JSON and back. Integers become numbers, as programs for Maelstrom's workload expect. All
 * other text becomes a string. Returns null if the bytes (one character each) are not text, because JSON cannot represent them.
 */
export function jsonOfBytes(bytes: string): Scalar | null {
  if (WHOLE.test(bytes) && Number.isSafeInteger(Number(bytes))) return Number(bytes);
  try {
    return decoder.decode(Buffer.from(bytes, 'latin1'));
  } catch {
    return null;
  }
}

/** Returns text and numbers as they are, and any other value as JSON. */
export function bytesOfJson(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return Buffer.from(text, 'utf8').toString('latin1');
}
