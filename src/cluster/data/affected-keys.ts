/**
 * Finds the keys on which later commands run with another state, because a replay has skipped commands. A skipped command may crash, so only
 * its arguments tell which keys it has changed.
 *
 * @module
 */
import { readHeader } from '../../store/kv/batch/batch.ts';
import { commandNamed } from '../../store/kv/commands/all-commands.ts';
import type { StateMachine } from '../../store/kv/state-machine.ts';
import { DATABASE_COUNT } from '../../store/kv/store/databases.ts';
import { keysIn, recordsOf, type StoredCommand } from './stored-entry.ts';

export interface DatabaseKey {
  readonly database: number;
  /** One character per byte. */
  readonly key: string;
}

const ALL_DATABASES = Array.from({ length: DATABASE_COUNT }, (_, database) => database);

export class AffectedKeys {
  readonly #machine: StateMachine;
  /** The keys whose state may differ from the real past. The value is true if a later command has used the key. */
  readonly #keys = ALL_DATABASES.map(() => new Map<string, boolean>());
  /** The keys that the current record has named or changed. */
  #used: DatabaseKey[] = [];
  #skipped = new Map<number, readonly StoredCommand[]>();
  #database = 0;

  constructor(machine: StateMachine) {
    this.#machine = machine;
    machine.observe({
      keyChanged: () => {},
      allChanged: () => {},
      needsOnlyKeys: true,
      willChange: (database, key) => void this.#used.push({ database, key }),
      called: (words, database) => {
        for (const key of keysIn(words)) this.#used.push({ database, key });
      },
      recordExecuted: () => {
        this.#skip(this.#skipped.get(machine.place?.record ?? -1) ?? [], this.#database);
        this.#endRecord();
      },
      recordEnded: () => {
        this.#endRecord();
        return false;
      },
    });
  }

  /** Call this with each batch before the machine executes it. */
  beginBatch(batch: Uint8Array, isSkipped: ((record: number) => boolean) | null): void {
    // Keys that have only expired since the last record do not count.
    this.#used = [];
    this.#database = readHeader(batch).database;
    const records = isSkipped === null ? [] : [...recordsOf(batch).entries()];
    this.#skipped = new Map(records.filter(([record]) => isSkipped?.(record)));
  }

  /** Call this for the commands of a batch that the machine does not see at all. */
  skipBatch(batch: Uint8Array): void {
    for (const commands of recordsOf(batch)) this.#skip(commands, readHeader(batch).database);
  }

  get found(): readonly DatabaseKey[] {
    return this.#keys.flatMap((keys, database) =>
      [...keys].flatMap(([key, isUsed]) => (isUsed ? [{ database, key }] : [])),
    );
  }

  /** A record that has used one affected key may have had another effect on all its keys. */
  #endRecord(): void {
    if (this.#used.some(({ database, key }) => this.#keys[database]?.has(key)))
      for (const { database, key } of this.#used) this.#keys[database]?.set(key, true);
    this.#used = [];
  }

  #skip(commands: readonly StoredCommand[], first: number): void {
    let database = first;
    for (const words of commands) {
      const [name = '', ...args] = words;
      if (name === 'select') database = Number(args[0]);
      if (name === 'flushall') for (const each of ALL_DATABASES) this.#addAll([each]);
      if (name === 'flushdb') this.#addAll([database]);
      if (name === 'swapdb') this.#addAll(args.map(Number));
      if (commandNamed(name)?.access !== 'write') continue;
      for (const key of keysIn(words)) this.#add(database, key);
      if (name === 'move') this.#add(Number(args[1]), args[0] ?? '');
    }
  }

  #addAll(databases: readonly number[]): void {
    for (const from of databases.filter(each => ALL_DATABASES.includes(each))) {
      const store = this.#machine.observed(from);
      for (let slot = 0; slot < store.size; slot++)
        for (const database of databases) this.#add(database, store.headAt(slot).key);
    }
  }

  #add(database: number, key: string): void {
    this.#keys[database]?.getOrInsert(key, false);
  }
}
