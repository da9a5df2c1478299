/**
 * Texts whose hashes are so similar that splitting cannot separate them. Such texts do not occur by chance. The engine's own `Map` hashes them with
 * a secret, so they are as fast as other texts.
 *
 * @module
 */
import type { TextEntries } from './text-table.ts';

interface Crowded<V> {
  readonly hash: number;
  readonly value: V;
}

export class CollisionBucket<V> implements TextEntries<V> {
  readonly #entries: Map<string, Crowded<V>>;

  constructor(entries: ReadonlyMap<string, Crowded<V>> = new Map()) {
    this.#entries = new Map(entries);
  }

  static of<V>(others: TextEntries<V>): CollisionBucket<V> {
    const bucket = new CollisionBucket<V>();
    others.visit((hash, text, value) => bucket.set(hash, text, value));
    return bucket;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(_hash: number, text: string): V | undefined {
    return this.#entries.get(text)?.value;
  }

  has(_hash: number, text: string): boolean {
    return this.#entries.has(text);
  }

  set(hash: number, text: string, value: V): V | undefined {
    const before = this.#entries.get(text);
    this.#entries.set(text, { hash, value });
    return before?.value;
  }

  add(hash: number, text: string, value: V): boolean {
    if (this.#entries.has(text)) return false;
    this.set(hash, text, value);
    return true;
  }

  delete(_hash: number, text: string): boolean {
    return this.#entries.delete(text);
  }

  copy(): CollisionBucket<V> {
    return new CollisionBucket(this.#entries);
  }

  visit(see: (hash: number, text: string, value: V) => void): void {
    for (const [text, { hash, value }] of this.#entries) see(hash, text, value);
  }
}
