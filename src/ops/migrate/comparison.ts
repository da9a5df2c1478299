/**
 * Compares the two stores of a migration, and tells which of them has caused a difference.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { plainCount } from '../../base/text/count.ts';
import { VALUE_TYPES, type ValueType } from '../../store/kv/values/value-types.ts';
import { endingFields, withoutEndingFields } from './field-deadlines.ts';
import type { Fingerprints } from './fingerprints.ts';
import { MigrationStopped } from './migration-stopped.ts';
import { isFarDeadline, type StoredRecord, shown } from './moving-key.ts';
import { listKeys, pagesOf, readPage } from './pages.ts';
import type { StoreEnd } from './store-end.ts';
import { canonicalOf, isSameRecord } from './stored-record.ts';

export interface Stores {
  readonly from: StoreEnd;
  readonly to: StoreEnd;
}

export interface Compared {
  /** Number of keys that are in both stores and were compared. */
  readonly keys: number;
  readonly byType: ReadonlyMap<ValueType, number>;
  /** Hash of all keys, types, values and expiry times. It is the same for both stores. */
  readonly sha256: string;
  /** What the source may have kept back, and what the target has besides. */
  readonly warnings: readonly string[];
}

/** Sums up the keys that were found equal. */
export class EqualKeys {
  hasExpiringFields = false;
  readonly #digest = createHash('sha256');
  readonly #byType = new Map<ValueType, number>(VALUE_TYPES.map(type => [type, 0]));
  #keys = 0;
  /** Number of keys whose expiry is so far away that it may have lost milliseconds. */
  #rounded = 0;

  add(database: number, record: StoredRecord): void {
    this.#byType.set(record.type, (this.#byType.get(record.type) ?? 0) + 1);
    this.#keys++;
    if (isFarDeadline(record.deadlineMs ?? 0)) this.#rounded++;
    if (database !== 0) this.#digest.update(`${database} `);
    for (const text of canonicalOf(record)) this.#digest.update(text, 'latin1');
  }

  result(warnings: readonly string[]): Compared {
    const rounding = `rounded by up to a second: the expiry of ${plainCount(this.#rounded, 'key')}, more than 140,000 years from now`;
    return {
      keys: this.#keys,
      byType: this.#byType,
      sha256: this.#digest.digest('hex'),
      warnings: this.#rounded === 0 ? warnings : [...warnings, rounding],
    };
  }
}

/** Tolerance for different clocks. A key that expires this soon may be missing in one store only. */
const EXPIRY_SLACK_MS = 2_000;
/** A busy server may pause between TIME and PTTL. */
const PTTL_SLACK_MS = 2_000;

const STOP_SOURCE = 'another program writes to the source. Stop that program, and run the same command again';

export const newInSource = (key: string): MigrationStopped =>
  new MigrationStopped(`key ${shown(key)} is new in the source: ${STOP_SOURCE}`);

/**
 * Reads the selected database of both stores, and compares each key.
 * @param copied returns the fingerprints of what the migration has written
 * @param onPage receives the number of keys of each page
 * @returns the keys that only the target has. The source lists them, but they have expired there
 * @throws MigrationStopped
 */
export async function compareStores(
  stores: Stores & { readonly overwrite: boolean },
  { database, keys }: { readonly database: number; readonly keys: readonly string[] },
  equal: EqualKeys,
  copied: () => Fingerprints,
  onPage: (keys: number) => void,
): Promise<readonly string[]> {
  const onlyInTarget: string[] = [];
  let fingerprints: Fingerprints | undefined;
  const staleCopies: string[] = [];
  for await (const page of pagesOf(stores.from, keys, 'source')) {
    const theirs = await readPage(stores.to, page.keys, 'target');
    for (const key of page.keys) {
      const [read, written] = [page.records.get(key), theirs.records.get(key)];
      const record = commonRecord(stores, read, written);
      if (read === undefined && stores.overwrite && (record === 'differs' || theirs.unreadable.has(key))) {
        onlyInTarget.push(key);
        fingerprints ??= copied();
        if (written !== undefined && fingerprints.covers(written, stores.to.lacksExpireTime !== true))
          staleCopies.push(key);
        continue;
      }
      if (theirs.unreadable.has(key)) throw changedInTarget(key);
      if (record === 'differs') throw differenceAt(stores, copied(), key, read, written);
      equal.hasExpiringFields ||= (read?.fieldDeadlines.size ?? 0) > 0;
      if (record !== 'absent') equal.add(database, record);
    }
    onPage(page.keys.length);
  }
  if (onlyInTarget.length === 0) return [];
  // A rerun judges a key that has left the source's list. etcd may list an expired hash for ever, so no rerun would get past that key.
  const listed = new Set(await listKeys(stores.from));
  const gone = onlyInTarget.find(key => !listed.has(key));
  if (gone !== undefined) throw differenceAt(stores, copied(), gone, undefined, undefined);
  for await (const { records } of pagesOf(stores.from, onlyInTarget, 'source')) {
    const [returned] = records.keys();
    if (returned !== undefined) throw newInSource(returned);
  }
  if (staleCopies.length > 0) {
    throw new MigrationStopped(
      `the target has copies of keys that have since expired in the source. Delete these keys in the target, and run the same command again: ${staleCopies.map(key => shown(key)).join(', ')}`,
    );
  }
  return onlyInTarget;
}

/** Returns what both stores have of a key. A key or field that is about to expire, by the clock of the source, counts as absent. */
export function commonRecord(
  { from, to }: Stores,
  read: StoredRecord | undefined,
  written: StoredRecord | undefined,
): StoredRecord | 'absent' | 'differs' {
  const endMs = Date.now() + (from.clockAheadMs ?? 0) + EXPIRY_SLACK_MS;
  const isExact =
    from.lacksExpireTime !== true && to.lacksExpireTime !== true && !isFarDeadline(read?.deadlineMs ?? 0);
  const ending = endingFields([read, written], endMs);
  const ours = withoutEndingFields(isExact ? read : withDeadlineOf(written, read), ending);
  const theirs = withoutEndingFields(written, ending);
  if (ours !== undefined && theirs !== undefined && isSameRecord(ours, theirs)) return ours;
  const isOver = [ours, theirs].every(
    record => record === undefined || (record.deadlineMs ?? Infinity) <= endMs,
  );
  return isOver ? 'absent' : 'differs';
}

/** Gives `read` the expiry of `written`, if both differ only as two readings of PTTL do. */
function withDeadlineOf(
  written: StoredRecord | undefined,
  read: StoredRecord | undefined,
): StoredRecord | undefined {
  if (read?.deadlineMs == null || written?.deadlineMs == null) return read;
  const { deadlineMs } = written;
  return Math.abs(read.deadlineMs - deadlineMs) <= PTTL_SLACK_MS ? { ...read, deadlineMs } : read;
}

const changedInTarget = (key: string): MigrationStopped =>
  new MigrationStopped(
    `key ${shown(key)} differs from what this migration has written: another program writes to the target. ` +
      'Stop that program. To replace keys of the same name and delete no key, run the same command with --overwrite',
  );

/** Blames a store only if the fingerprints of the written values show that this store has changed. */
export function differenceAt(
  { from, to }: Stores,
  copied: Fingerprints,
  key: string,
  read: StoredRecord | undefined,
  written: StoredRecord | undefined,
): MigrationStopped {
  const stopped = (what: string): MigrationStopped => new MigrationStopped(`key ${shown(key)} ${what}`);
  if (read === undefined) {
    return stopped(
      'is gone from the source: it has expired, or a program has deleted it. Stop any program that writes to the source, and run the same command again',
    );
  }
  if (written !== undefined && !copied.covers(written, to.lacksExpireTime !== true))
    return changedInTarget(key);
  if (!copied.covers(read, from.lacksExpireTime !== true)) return stopped(`differs: ${STOP_SOURCE}`);
  const aheadMs = (to.clockAheadMs ?? 0) - (from.clockAheadMs ?? 0);
  const expiresEarly =
    (read.deadlineMs !== null || read.fieldDeadlines.size > 0) && aheadMs > EXPIRY_SLACK_MS;
  if (expiresEarly) {
    return stopped(
      `expires too early, because the clock of the target is ${Math.round(aheadMs / 1000)} s ahead of the source. Set the clocks, and run the same command again`,
    );
  }
  return stopped(
    written === undefined
      ? 'is missing in the target: the target evicts keys (maxmemory-policy), or another program deletes them. When that is fixed, run the same command again'
      : 'differs: another program writes to one of the stores. Stop that program, and run the same command again',
  );
}
