/**
 * Passes the keys of a plan to the writer, one transaction at a time, and remembers what became of each.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import { typeOf, type ValueType } from '../../store/kv/values/value-types.ts';
import { type ChangedKey, hasConflict } from './changed-key.ts';
import { type HistoryReplay, ifOutOfReach } from './history-replay.ts';
import { isAlive, recordOf } from './key-state.ts';
import { bytesOf, type KeyWriter, type Replacement, TRANSACTION_BYTES } from './key-writer.ts';

/** What happens to the conflicts of the plan. `refuse` writes nothing if there is one. A write after the plan always stays. */
export type ConflictRule = 'refuse' | 'keep' | 'overwrite';

export interface RestorationListener {
  readonly progress: (share: number | null, text: string) => void;
  /** Whether the user has asked to stop. */
  readonly isStopped: () => boolean;
}

type Item = Replacement & { readonly changed: ChangedKey };

const QUEUE_TYPES = new Set<ValueType>(['list', 'zset', 'stream']);
const KEYS_A_TRANSACTION = 256;
/** The versions miss a client that deletes a missing key, so the replay follows the log at this interval. */
const FOLLOW_MS = 500;

export class Restoration {
  /** The keys that this run has written, each with whether the run has deleted it. */
  readonly written = new Map<ChangedKey, boolean>();
  /** Whether the run has sent anything. */
  hasBegun = false;
  readonly #replay: HistoryReplay;
  readonly #writer: KeyWriter;
  readonly #listener: RestorationListener;
  readonly #planned: readonly ChangedKey[];
  /** The keys that had another version in the cluster than in the replay. */
  readonly #overtaken = new Set<ChangedKey>();
  #followAtMs = performance.now() + FOLLOW_MS;

  /** @param planned the keys to write */
  constructor(
    replay: HistoryReplay,
    writer: KeyWriter,
    planned: readonly ChangedKey[],
    listener: RestorationListener,
  ) {
    this.#replay = replay;
    this.#writer = writer;
    this.#listener = listener;
    this.#planned = planned.toSorted((one, other) => one.database - other.database);
  }

  /** The databases that the mistake has changed. */
  get databases(): ReadonlySet<number> {
    return new Set(this.#replay.mistake.keys().map(({ database }) => database));
  }

  /** Returns the keys that are still to be written. */
  open(): readonly ChangedKey[] {
    return this.#planned.filter(key => this.#isOpen(key));
  }

  /** Returns the keys that were not written. */
  rest(): { readonly kept: readonly ChangedKey[]; readonly left: readonly ChangedKey[] } {
    const rest = this.#planned.filter(key => !this.written.has(key) && key.restoredBy === null);
    const isKept = (key: ChangedKey): boolean => hasConflict(key) || this.#overtaken.has(key);
    return { kept: rest.filter(isKept), left: rest.filter(key => !isKept(key)) };
  }

  /**
   * Tries each open key once. Deletions come first, because the mistake may have filled the store. Queues come last, because a worker that
   * takes a job expects the job's other keys.
   *
   * @throws OperationFailed
   */
  async write(): Promise<void> {
    const { clock } = this.#replay.mistake;
    const open = this.open();
    const total = this.written.size + open.length;
    const phases = Object.groupBy(open, ({ before }) => {
      if (!isAlive(before, clock)) return 'deletions';
      return QUEUE_TYPES.has(typeOf(before.value)) ? 'queues' : 'values';
    });
    for (const keys of [phases.deletions ?? [], phases.values ?? [], phases.queues ?? []]) {
      for (const page of this.#pagesOf(keys)) {
        if (this.#listener.isStopped()) throw new OperationFailed('interrupted');
        this.hasBegun = true;
        for (const { changed } of page) this.#overtaken.delete(changed);
        const written = await this.#writer.replace(page[0]?.changed.database ?? 0, page);
        for (const { changed, record } of written) this.written.set(changed, record === null);
        for (const { changed } of page) if (!this.written.has(changed)) this.#overtaken.add(changed);
        this.#listener.progress(this.written.size / total, `wrote ${this.written.size} of ${total} keys`);
        this.#follow();
      }
    }
  }

  #isOpen(key: ChangedKey): boolean {
    return !this.written.has(key) && key.restoredBy === null && !hasConflict(key);
  }

  /** Each page has keys of one database. */
  *#pagesOf(keys: readonly ChangedKey[]): Generator<readonly Item[]> {
    const { machine, mistake } = this.#replay;
    let page: Item[] = [];
    let pageBytes = 0;
    for (const changed of keys) {
      const { database, key, before } = changed;
      const record = recordOf(key, before, mistake.clock);
      const bytes = bytesOf([key]) + bytesOf(record?.texts ?? []);
      const isFull = page.length === KEYS_A_TRANSACTION || pageBytes + bytes > TRANSACTION_BYTES;
      if (page.length > 0 && (isFull || page[0]?.changed.database !== database)) {
        yield page;
        [page, pageBytes] = [[], 0];
      }
      // The replay moves on between two pages, so the conflict and the version must be read together.
      if (!this.#isOpen(changed)) continue;
      page.push({ changed, key, version: machine.versionOf(key, database), record });
      pageBytes += bytes;
    }
    if (page.length > 0) yield page;
  }

  #follow(): void {
    const startMs = performance.now();
    if (startMs < this.#followAtMs) return;
    try {
      this.#replay.advance();
      // Under a heavy load, following must leave time for the writes.
      this.#followAtMs = performance.now() + Math.max(FOLLOW_MS, performance.now() - startMs);
    } catch (error) {
      ifOutOfReach(error);
      this.#followAtMs = Number.POSITIVE_INFINITY;
    }
  }
}
