/**
 * Describes a few keys as one node has applied them, so that a display can compare the replicas.
 *
 * @module
 */
import type { StateMachine } from '../kv/state-machine.js';

export interface KeySample {
  /** Number of keys in database 0. */
  readonly total: number;
  /** Names of some of these keys. */
  readonly names: readonly string[];
  /**
   * For each requested key: the beginning of its text, or its type and size in brackets; null if the key does not exist. A text that
   * is cut ends with its length.
   */
  readonly values: readonly (string | null)[];
}

const MAX_KEYS = 40;
const VALUE_BYTES = 60;
const COUNTS: Readonly<Record<string, string>> = {
  list: 'llen',
  hash: 'hlen',
  set: 'scard',
  zset: 'zcard',
  stream: 'xlen',
};

function shownValue(machine: StateMachine, key: string): string | null {
  const type = wordOf(machine.readWords(['type', key]));
  if (type === 'none') return null;
  const counting = COUNTS[type];
  if (counting !== undefined) return `(${type}, ${Number(machine.readWords([counting, key]))})`;
  const bytes = Number(machine.readWords(['strlen', key]));
  const start = wordOf(machine.readWords(['getrange', key, '0', String(VALUE_BYTES - 1)]));
  return bytes > VALUE_BYTES ? `${start}... (${bytes} bytes)` : start;
}

const wordOf = (reply: unknown): string =>
  typeof reply === 'string' ? reply : ((reply as { readonly text?: string } | null)?.text ?? '');

export function sampleKeys(machine: StateMachine, keys: readonly string[]): KeySample {
  const page = machine.readWords(['scan', '0', 'count', String(MAX_KEYS)]);
  const names: unknown = Array.isArray(page) ? page[1] : [];
  return {
    total: Number(machine.readWords(['dbsize'])),
    names: Array.isArray(names) ? names.slice(0, MAX_KEYS).map(wordOf) : [],
    values: keys.slice(0, MAX_KEYS).map(key => shownValue(machine, key)),
  };
}
