/**
 * Copies all keys from one store to another in byte order, then reads both stores and compares them.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { OperationFailed } from '../../base/console/cli-error.js';
import type { ProgressLine } from '../../base/console/progress-line.js';
import { plainCount } from '../../base/text/count.js';
import { VALUE_TYPES, type ValueType } from '../../store/kv/values/value-types.js';
import type { MigrationCheckpoint } from './checkpoint.js';
import { endingFields, mustKeepFieldDeadlines, withoutEndingFields } from './field-deadlines.js';
import { type CopiedLibraries, copyLibraries } from './libraries.js';
import { type StoredRecord, shown } from './moving-key.js';
import type { StoreEnd } from './store-end.js';
import { byBytes, canonicalOf, commandsFor, readRecords } from './stored-record.js';

export interface MigrationOptions {
  readonly from: StoreEnd;
  readonly to: StoreEnd;
  readonly checkpoint: MigrationCheckpoint;
  readonly progress: ProgressLine;
  /** Allows a target that already has keys. Keys with the same name are replaced, and the others stay. */
  readonly overwrite: boolean;
}

export interface MigrationResult extends CopiedLibraries {
  /** Number of keys that are in both stores and were compared. */
  readonly keys: number;
  readonly byType: ReadonlyMap<ValueType, number>;
  /** Number of keys copied by an earlier run. */
  readonly resumedAfter: number;
  /** Hash of all keys, types, values and expiry times. It is the same for both stores. */
  readonly sha256: string;
  /** Other databases of the source that contain keys. */
  readonly notMoved: readonly number[];
  /** What the source may have kept back. */
  readonly warnings: readonly string[];
}

const SCAN_COUNT = '1000';
const MAX_KEYS = 512;
const FEWEST_KEYS = 8;
const LARGE_PAGE_BYTES = 4 * 1024 * 1024;
const SMALL_PAGE_BYTES = 1024 * 1024;
/** Copying and comparing each count as half of the progress. */
const HALF = 0.5;
/** Tolerance for different clocks. A key that expires this soon may be missing in one store only. */
const EXPIRY_SLACK_MS = 2_000;
/** A busy server may pause between TIME and PTTL. */
const PTTL_SLACK_MS = 2_000;

/** @throws OperationFailed; copied keys stay, and the checkpoint contains the progress */
export async function migrate(options: MigrationOptions): Promise<MigrationResult> {
  const { from, to, checkpoint, progress, overwrite } = options;
  const earlier = checkpoint.read();
  if (earlier === null && !overwrite) await mustBeEmpty(to);
  progress.update(null, `listing the keys of ${from.name}`);
  const keys = await listKeys(from);
  const left = earlier === null || earlier.copied === 0 ? keys : keys.filter(key => key > earlier.lastKey);
  // From here on the target may have keys, which must not stop the next run.
  if (earlier === null) checkpoint.write({ lastKey: '', copied: 0 });
  if (earlier?.gone?.length) await to.write(earlier.gone.map(key => ['DEL', key]));
  await copy(options, left, earlier?.copied ?? 0, keys.length);
  const { hasExpiringFields, ...result } = await verify(options, keys);
  const census = await from.census?.();
  if ((census?.lastingKeys ?? 0) > keys.length) {
    throw new OperationFailed(
      `${from.name} counts ${plainCount(census?.lastingKeys ?? 0, 'key')} without a TTL, but has listed only ${keys.length}: the others are missing in the target`,
    );
  }
  const warnings = [...(from.gaps ?? []), ...(census?.gaps ?? [])];
  if (census?.hasExpiringFields === true && !hasExpiringFields)
    warnings.push('the source counts hash fields with a TTL, but has shown none: their TTLs may be missing');
  if (!overwrite) await mustHoldNoMore(to, keys);
  const copied = await copyLibraries(from, to, overwrite);
  checkpoint.remove();
  return {
    ...result,
    ...copied,
    resumedAfter: earlier?.copied ?? 0,
    notMoved: census?.otherDatabases ?? [],
    warnings,
  };
}

/** Thrown if the stores differ at a key. */
class Difference extends Error {
  constructor(key: string, what: string) {
    super(`key ${shown(key)} ${what}`);
  }
}

/** Compares the stores, and lists the source again. After a difference, the next run starts from the beginning. */
async function verify(options: MigrationOptions, keys: readonly string[]): ReturnType<typeof compare> {
  const { from, checkpoint } = options;
  try {
    const result = await compare(options, keys);
    const known = new Set(keys);
    const added = (await listKeys(from)).find(key => !known.has(key));
    if (added !== undefined) throw new Difference(added, 'is new in the source');
    return result;
  } catch (error) {
    if (!(error instanceof Difference)) throw error;
    const present = new Set(await listKeys(from));
    checkpoint.write({ lastKey: '', copied: 0, gone: keys.filter(key => !present.has(key)) });
    throw new OperationFailed(
      `${error.message}: did another program write meanwhile? Stop it and run the same command again, which copies all keys anew`,
    );
  }
}

async function mustBeEmpty(to: StoreEnd): Promise<void> {
  const [size] = await to.read([['DBSIZE']]);
  if (Number(size) > 0) {
    throw new OperationFailed(
      `${to.name} already has ${plainCount(Number(size), 'key')}; use --overwrite to write to it anyway`,
    );
  }
}

/** Returns all keys without duplicates, sorted by their bytes. They are copied in this order. */
async function listKeys(store: StoreEnd): Promise<string[]> {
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

async function copy(
  { from, to, checkpoint, progress }: MigrationOptions,
  keys: readonly string[],
  before: number,
  total: number,
): Promise<void> {
  let copied = before;
  for await (const page of pagesOf(from, keys)) {
    const nowMs = Date.now();
    mustKeepFieldDeadlines(to, page.records);
    await write(
      to,
      page.records.filter(record => isAlive(record, nowMs)),
    );
    copied += page.keys.length;
    checkpoint.write({ lastKey: page.keys.at(-1) ?? '', copied });
    progress.update((HALF * copied) / Math.max(1, total), `copied ${copied} of ${total} keys`);
  }
}

/** A store may close the connection at a value that is too large, so the error names the keys itself. @throws OperationFailed */
async function write(to: StoreEnd, records: readonly StoredRecord[]): Promise<void> {
  const commands = records.flatMap(commandsFor);
  try {
    await to.write(commands);
  } catch (error) {
    if (!(error instanceof OperationFailed)) throw error;
    let largest = { key: '', bytes: 0 };
    for (const [, key = '', ...words] of commands) {
      for (const { length } of words) if (length > largest.bytes) largest = { key, bytes: length };
    }
    const range = [...new Set([records[0], records.at(-1)])]
      .map(record => shown(record?.key ?? ''))
      .join(' to ');
    const size =
      largest.bytes < SMALL_PAGE_BYTES
        ? ''
        : `; key ${shown(largest.key)} has a value of ${largest.bytes} bytes, which max_value_bytes or proto-max-bulk-len of the target must allow`;
    throw new OperationFailed(`${error.message} (while writing ${range}${size})`);
  }
}

/** Reads both stores and compares each key. */
async function compare(
  { from, to, progress }: MigrationOptions,
  keys: readonly string[],
): Promise<Pick<MigrationResult, 'keys' | 'byType' | 'sha256'> & { readonly hasExpiringFields: boolean }> {
  const digest = createHash('sha256');
  const byType = new Map<ValueType, number>(VALUE_TYPES.map(type => [type, 0]));
  let count = 0;
  let compared = 0;
  let hasExpiringFields = false;
  const isExact = from.lacksExpireTime !== true && to.lacksExpireTime !== true;
  for await (const page of pagesOf(from, keys)) {
    const theirs = new Map((await readRecords(to, page.keys)).map(record => [record.key, record]));
    const ours = new Map(page.records.map(record => [record.key, record]));
    for (const key of page.keys) {
      const [read, written] = [ours.get(key), theirs.get(key)];
      const record = sameOnBothSides(key, isExact ? read : withDeadlineOf(written, read), written);
      if (record === null) continue;
      byType.set(record.type, (byType.get(record.type) ?? 0) + 1);
      count++;
      digest.update(canonicalOf(record), 'latin1');
    }
    hasExpiringFields ||= page.records.some(({ fieldDeadlines }) => fieldDeadlines.size > 0);
    compared += page.keys.length;
    progress.update(
      HALF + (HALF * compared) / Math.max(1, keys.length),
      `compared ${compared} of ${keys.length} keys`,
    );
  }
  return { keys: count, byType, sha256: digest.digest('hex'), hasExpiringFields };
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

/** Returns null if the key has expired in at least one store. @throws Difference */
function sameOnBothSides(
  key: string,
  read: StoredRecord | undefined,
  written: StoredRecord | undefined,
): StoredRecord | null {
  const endMs = Date.now() + EXPIRY_SLACK_MS;
  const ending = endingFields([read, written], endMs);
  const [ours, theirs] = [read, written].map(record => withoutEndingFields(record, ending));
  if (ours !== undefined && theirs !== undefined && canonicalOf(ours) === canonicalOf(theirs)) return ours;
  const isOver = [ours, theirs].every(record => record === undefined || !isAlive(record, endMs));
  if (isOver) return null;
  const what =
    theirs === undefined
      ? 'is missing in the target'
      : ours === undefined
        ? 'is gone from the source'
        : 'differs';
  throw new Difference(key, what);
}

async function mustHoldNoMore(to: StoreEnd, keys: readonly string[]): Promise<void> {
  const known = new Set(keys);
  const extra = (await listKeys(to)).find(key => !known.has(key));
  if (extra !== undefined) {
    throw new OperationFailed(
      `the target has a key that the source does not have: ${shown(extra)}; another program writes to the target`,
    );
  }
}

interface Page {
  readonly keys: readonly string[];
  readonly records: readonly StoredRecord[];
}

/** Returns all records of these keys in order. The next page is read while the current one is processed. */
async function* pagesOf(store: StoreEnd, keys: readonly string[]): AsyncGenerator<Page> {
  let size = MAX_KEYS / 8;
  let next = 0;
  const read = async (): Promise<Page | null> => {
    const some = keys.slice(next, next + size);
    if (some.length === 0) return null;
    next += some.length;
    const records = await readRecords(store, some);
    size = sizeAfter(size, records);
    return { keys: some, records };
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
function sizeAfter(size: number, records: readonly StoredRecord[]): number {
  let bytes = 0;
  for (const { texts } of records) for (const text of texts) bytes += text.length;
  if (bytes > LARGE_PAGE_BYTES) return Math.max(FEWEST_KEYS, size >> 1);
  return bytes < SMALL_PAGE_BYTES ? Math.min(MAX_KEYS, size << 1) : size;
}

const isAlive = ({ deadlineMs }: StoredRecord, nowMs: number): boolean =>
  deadlineMs === null || deadlineMs > nowMs;
