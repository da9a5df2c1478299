/**
 * Replaces keys while other clients write. A transaction watches its keys, and writes only those that still have the version from the replay.
 *
 * A reply may get lost. So a transaction also stores a *receipt* in the key with the name of the marker, and watches that key. A second attempt
 * then either finds the receipt of the first, or keeps the first from taking effect.
 *
 * @module
 */
import { randomUUID } from 'node:crypto';
import { plain } from '../../base/client/index.ts';
import { OperationFailed } from '../../base/console/cli-error.ts';
import type { StoredRecord } from '../migrate/moving-key.ts';
import type { CommandWords } from '../migrate/store-end.ts';
import { commandsFor } from '../migrate/stored-record.ts';
import { FINISHED, markingCommand } from './marker.ts';
import type { RetryingConnection } from './retrying-connection.ts';

export interface Replacement {
  readonly key: string;
  /** Version that the key must have. Null: any. */
  readonly version: number | null;
  /** Null deletes the key. */
  readonly record: StoredRecord | null;
}

interface Step<Item> {
  readonly database: number;
  readonly items: readonly Item[];
  readonly commandsOf: (item: Item) => readonly CommandWords[];
  /** Whether the step builds on the previous one, so that no other run may have written in between. */
  readonly continues?: boolean;
}

/** Size of a transaction. A larger collection is built under another name, and then renamed. */
export const TRANSACTION_BYTES = 1024 * 1024;
/** What a word costs besides its bytes. */
const WORD_BYTES = 32;
/** The keys of a run that was killed expire after this time. */
const OWN_KEYS_TTL_S = '3600';
/** Number of aborts after which a transaction is split. A key that comes and goes aborts it, although the key is missing at each look. */
const MAX_ABORTS = 3;

export const bytesOf = (words: readonly string[]): number =>
  words.reduce((sum, { length }) => sum + WORD_BYTES + length, 0);

export class KeyWriter {
  readonly #line: RetryingConnection;
  readonly #marker: string;
  readonly #marking: CommandWords;
  /** Name under which a large collection is built. */
  readonly #draft: string;
  #lastReceipt = '';
  /** Whether a transaction may have taken effect whose keys `replace` has not returned. */
  isInDoubt = false;

  /** @param acceptedIndex the last entry whose writes the undo may drop */
  constructor(line: RetryingConnection, marker: string, acceptedIndex: number) {
    this.#marking = markingCommand(marker, acceptedIndex);
    this.#line = line;
    this.#marker = marker;
    this.#draft = `${marker}:draft`;
  }

  /** Returns the items that it has written. Another client has changed the others. A large record must come alone. @throws OperationFailed */
  async replace<Item extends Replacement>(
    database: number,
    items: readonly Item[],
  ): Promise<readonly Item[]> {
    const record = items[0]?.record ?? null;
    if (record === null || record.type === 'string' || bytesOf(record.texts) <= TRANSACTION_BYTES) {
      const commandsOf = (item: Item) =>
        item.record === null ? [['DEL', item.key]] : commandsFor(item.record);
      return this.#transact({ database, items, commandsOf });
    }
    await this.#writeDraft(database, record);
    const { key, deadlineMs } = record;
    const expiry = deadlineMs === null ? ['PERSIST', key] : ['PEXPIREAT', key, String(deadlineMs)];
    const commands = [['RENAME', this.#draft, key], expiry];
    return this.#transact({ database, items, commandsOf: () => commands, continues: true });
  }

  /** Removes the keys that the run has used for itself. @param isFinished whether a rerun must select anew */
  async close(databases: Iterable<number>, isFinished: boolean, repeats: boolean): Promise<void> {
    const removal = ['DEL', this.#marker, this.#draft];
    const commands = [...databases].flatMap(database => [['SELECT', String(database)], removal]);
    await this.#line.run(ask => ask(commands), repeats);
    if (isFinished) await this.#line.run(ask => ask([['DEL', this.#marker + FINISHED]]), repeats);
  }

  async #writeDraft(database: number, record: StoredRecord): Promise<void> {
    const items = [{ key: this.#draft, version: null, record }];
    const all = commandsFor({ ...record, key: this.#draft, deadlineMs: null });
    for (let at = 0; at < all.length;) {
      const first = at;
      for (let bytes = 0; at < all.length && bytes < TRANSACTION_BYTES; at++) bytes += bytesOf(all[at] ?? []);
      const commands = [...all.slice(first, at), ['EXPIRE', this.#draft, OWN_KEYS_TTL_S]];
      const written = await this.#transact({
        database,
        items,
        commandsOf: () => commands,
        continues: first > 0,
      });
      if (written.length === 0) throw this.#disturbed();
    }
  }

  async #transact<Item extends Replacement>(step: Step<Item>): Promise<readonly Item[]> {
    const sent = new Map<string, readonly Item[]>();
    let { items } = step;
    for (let aborts = 0; aborts < MAX_ABORTS; aborts++) {
      const isDone = await this.#line.run(async ask => {
        const watched = [
          this.#marker,
          ...items.flatMap(({ key, version }) => (version === null ? [] : [key])),
        ];
        await ask([['UNWATCH'], ['SELECT', String(step.database)], ['WATCH', ...watched]]);
        const [versions, stored] = (
          await ask([
            ['RAFT.VERSION', ...watched],
            ['GET', this.#marker],
          ])
        ).map(plain);
        const landed = sent.get(String(stored));
        if (landed !== undefined) this.#lastReceipt = String(stored);
        else if (step.continues === true && stored !== this.#lastReceipt) throw this.#disturbed();
        const present = new Map(
          watched.map((key, at) => [key, Array.isArray(versions) ? versions[at] : null]),
        );
        items = landed ?? items.filter(item => isAsPlanned(item, Number(present.get(item.key))));
        if (landed !== undefined || items.length === 0) return true;
        const receipt = randomUUID();
        sent.set(receipt, items);
        // A full store refuses a SET. A deletion needs no receipt, because it may be repeated.
        const isDeletion = items.every(({ record }) => record === null);
        const commands = [
          this.#marking,
          ...(isDeletion ? [] : [['SET', this.#marker, receipt, 'EX', OWN_KEYS_TTL_S]]),
          ...items.flatMap(step.commandsOf),
        ];
        this.isInDoubt = true;
        const reply = (await ask([['MULTI'], ...commands, ['EXEC']])).at(-1);
        if (reply?.kind !== 'array') return false;
        const failed = reply.items.find(({ kind }) => kind === 'error');
        if (failed !== undefined)
          throw new OperationFailed(`the store has refused a write: ${plain(failed)}`);
        this.#lastReceipt = receipt;
        return true;
      });
      if (isDone) {
        this.isInDoubt = false;
        return items;
      }
    }
    if (items.length === 1) return [];
    const half = items.length >> 1;
    const first = await this.#transact({ ...step, items: items.slice(0, half) });
    return [...first, ...(await this.#transact({ ...step, items: items.slice(half) }))];
  }

  #disturbed(): Error {
    return new OperationFailed(`another client has changed ${this.#marker}: the same undo may run twice`);
  }
}

/** A key that must be deleted may be missing already. */
const isAsPlanned = ({ version, record }: Replacement, present: number): boolean =>
  version === null || present === version || (present === 0 && record === null);
