/**
 * The keys of a store as they were before a write: what a replica has that has received nothing since.
 *
 * @module
 */
import { isCommandWith, scriptFormOf } from '../../../src/store/kv/command-facts.ts';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.ts';
import { type Held, keysOf, writes } from './held-calls.ts';
import type { KeyCopies, KeyCopy } from './key-copies.ts';

/** A larger store is not copied. The fault does not strike then. */
const MAX_KEYS = 1_000_000;

/** Whether the call may write keys that it does not name, or keys of another database. */
const reachesFurther = ({ heldCall }: Held): boolean =>
  heldCall.commands.some(({ name }) => {
    const writesUnnamed = scriptFormOf(name) !== undefined && commandNamed(name)?.access === 'write';
    return (
      writesUnnamed || name === 'function' || isCommandWith(name, 'crosses-databases', 'changes-databases')
    );
  });

const idOf = ({ database, key }: Pick<KeyCopy, 'database' | 'key'>): string => `${database}:${key}`;

export class DataCheckpoint {
  readonly #copies: KeyCopies;
  readonly #known = new Map<string, KeyCopy>();
  /** Whether every key that existed has a copy. */
  #isWhole = false;

  constructor(copies: KeyCopies) {
    this.#copies = copies;
  }

  /** Call this before each write runs. @throws Error if the store is too large */
  async cover(calls: readonly Held[]): Promise<void> {
    const writers = this.#isWhole ? [] : calls.filter(writes);
    this.#isWhole ||= writers.some(reachesFurther);
    const named = writers.flatMap(call => keysOf(call).map(key => ({ database: call.database, key })));
    const keys = this.#isWhole && writers.length > 0 ? await this.#copies.names(MAX_KEYS) : named;
    const copies = await this.#copies.take(keys.filter(key => !this.#known.has(idOf(key))));
    for (const copy of copies) this.#known.set(idOf(copy), copy);
  }

  /** Returns the old copy of a key, given its present one. */
  oldOf(now: KeyCopy): KeyCopy {
    const old =
      this.#known.get(idOf(now)) ?? (this.#isWhole ? { ...now, payload: null, expiresAtMs: null } : now);
    return isChanged(old, now) ? old : now;
  }

  /** Gives all keys their old values. */
  async revert(): Promise<void> {
    const present = this.#isWhole ? await this.#copies.names(Number.POSITIVE_INFINITY) : [];
    const keys = [...this.#known.values(), ...present.filter(key => !this.#known.has(idOf(key)))];
    const changed = (await this.#copies.take(keys)).filter(now => this.oldOf(now) !== now);
    await this.#copies.restore(changed.map(now => this.oldOf(now)));
  }
}

/** Expiry times are computed from replies, so those of an unchanged key differ by the time that a reply takes. */
const SAME_EXPIRY_MS = 500;

const isChanged = (old: KeyCopy, now: KeyCopy): boolean =>
  old.payload !== now.payload || Math.abs((old.expiresAtMs ?? 0) - (now.expiresAtMs ?? 0)) > SAME_EXPIRY_MS;
