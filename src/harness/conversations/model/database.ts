/**
 * The keys of one database of the model.
 *
 * @module
 */
import type { DataType } from '../data-source.ts';

interface Values {
  string: string;
  list: string[];
  hash: Map<string, string>;
  set: Set<string>;
  zset: Map<string, number>;
}

export interface Entry {
  readonly type: DataType;
  value: Values[DataType];
  /** The length that the TTL had at its start. 0: the key has expired, and no command has met it since. */
  ttlMs: number | null;
}

/** Ends a command with an error reply, before it has changed anything. */
export class CommandError extends Error {}

const WRONG_TYPE = new CommandError('WRONGTYPE');
const EMPTY = { list: () => [], hash: () => new Map(), set: () => new Set(), zset: () => new Map() };

export class Database {
  readonly entries: Map<string, Entry>;

  constructor(entries: Map<string, Entry>) {
    this.entries = entries;
  }

  find<Type extends DataType>(key: string, type: Type): Values[Type] | undefined {
    const entry = this.entries.get(key);
    if (entry !== undefined && entry.type !== type) throw WRONG_TYPE;
    return entry?.value as Values[Type] | undefined;
  }

  /** Creates a missing collection. `dropEmpty` removes it again. */
  open<Type extends keyof typeof EMPTY>(key: string, type: Type): Values[Type] {
    if (!this.entries.has(key)) this.put(key, type, EMPTY[type]() as Values[Type]);
    return this.find(key, type) as Values[Type];
  }

  put<Type extends DataType>(
    key: string,
    type: Type,
    value: Values[Type],
    ttlMs: number | null = null,
  ): void {
    this.entries.set(key, { type, value, ttlMs });
  }

  /** Keeps the TTL. */
  edit(key: string, text: string): void {
    this.put(key, 'string', text, this.entries.get(key)?.ttlMs);
  }

  dropEmpty(): void {
    for (const [key, { value }] of this.entries)
      if (typeof value !== 'string' && [...value].length === 0) this.entries.delete(key);
  }
}

/** Equal data have equal texts. */
export function textOf(data: unknown): string {
  if (typeof data !== 'object' || data === null) return JSON.stringify(data ?? null);
  if (data instanceof Map || data instanceof Set) return `{${[...data].map(textOf).sort()}}`;
  return `[${Object.values(data).map(textOf)}]`;
}

/** Copies plain data with maps and sets of texts, many times faster than `structuredClone`. */
export function copyOf<Data>(data: Data): Data {
  if (typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map(copyOf) as Data;
  if (data instanceof Set) return new Set(data) as Data;
  if (data instanceof Map) {
    const map = new Map();
    for (const [key, value] of data) map.set(key, copyOf(value));
    return map as Data;
  }
  const copy = { ...data };
  for (const name in copy) copy[name] = copyOf(copy[name]);
  return copy;
}
