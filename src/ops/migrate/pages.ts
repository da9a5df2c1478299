/**
 * Lists the keys of a store, and reads them in pages.
 *
 * @module
 */
import { OperationFailed } from '../../base/console/cli-error.ts';
import type { StoredRecord } from './moving-key.ts';
import type { StoreEnd } from './store-end.ts';
import { byBytes, readRecords } from './stored-record.ts';

const SCAN_COUNT = '1000';
const MAX_KEYS = 512;
const FEWEST_KEYS = 8;
const LARGE_PAGE_BYTES = 4 * 1024 * 1024;
const SMALL_PAGE_BYTES = 1024 * 1024;

/** Returns all keys without duplicates, sorted by their bytes. They are copied in this order. */
export async function listKeys(store: StoreEnd): Promise<string[]> {
  const keys = new Set<string>();
  let cursor = '0';
  do {
    const [page] = await store.read([['SCAN', cursor, 'COUNT', SCAN_COUNT]]);
    if (!Array.isArray(page)) throw new OperationFailed(`${store.name}: SCAN returned no list of keys`);
    const [next, found] = page;
    cursor = String(next);
    for (const key of Array.isArray(found) ? found : []) keys.add(String(key));
  } while (cursor !== '0');
  return [...keys].sort(byBytes);
}

export interface Page {
  readonly keys: readonly string[];
  /** The keys that exist, in order. */
  readonly records: ReadonlyMap<string, StoredRecord>;
  /** Keys of a target whose values this version cannot read, such as those of a module. */
  readonly unreadable: ReadonlySet<string>;
}

/** A source may have no unreadable key. @throws OperationFailed */
export async function readPage(
  store: StoreEnd,
  keys: readonly string[],
  role: 'source' | 'target',
): Promise<Page> {
  const unreadable = new Set<string>();
  const records = await readRecords(store, keys, role === 'target' ? unreadable : undefined);
  return { keys, records: new Map(records.map(record => [record.key, record])), unreadable };
}

/** Returns all records of these keys in order. The next page is read while the current one is processed. */
export async function* pagesOf(
  store: StoreEnd,
  keys: readonly string[],
  role: 'source' | 'target',
): AsyncGenerator<Page> {
  let size = MAX_KEYS / 8;
  let next = 0;
  const read = async (): Promise<Page | null> => {
    const some = keys.slice(next, next + size);
    if (some.length === 0) return null;
    next += some.length;
    const page = await readPage(store, some, role);
    size = sizeAfter(size, page);
    return page;
  };
  let reading = read();
  for (let page = await reading; page !== null; page = await reading) {
    reading = read();
    // The caller handles an error when it awaits the page. If processing fails earlier, this prevents an unhandled rejection.
    reading.catch(() => undefined);
    yield page;
  }
}

/** Returns the number of keys on the next page, which is smaller if the values are large. */
function sizeAfter(size: number, { records }: Page): number {
  let bytes = 0;
  for (const { texts } of records.values()) for (const text of texts) bytes += text.length;
  if (bytes > LARGE_PAGE_BYTES) return Math.max(FEWEST_KEYS, size >> 1);
  return bytes < SMALL_PAGE_BYTES ? Math.min(MAX_KEYS, size << 1) : size;
}
