/**
 * Reads the data of a running server for `--from`. It sends only commands of the ACL category `@read`, and tries a few others that it can do
 * without.
 *
 * A reply counts as used memory until the client has read it, and a full cache evicts keys before it runs the next command. So the replies
 * of one round trip must fit into the free memory.
 *
 * @module
 */

import { printHostPort } from '../../../../src/base/addresses/host-port.ts';
import { plain } from '../../../../src/base/client/index.ts';
import { freeBytesOf } from '../../../../src/base/client/server-memory.ts';
import type { ServerSurvey } from '../../../../src/base/client/server-survey.ts';
import { DataMissing } from '../../../../src/base/console/missing-data.ts';
import { bytesOfText } from '../../../../src/base/stored-text.ts';
import { count, grouped } from '../../../../src/base/text/count.ts';
import { messageOf } from '../../../../src/base/text/errors.ts';
import { printableLine } from '../../../../src/base/text/printable.ts';
import { ControlError } from '../../../../src/cluster/common/rpc/control-error.ts';
import { hasKnownKind, isDump, isRefused, restore } from '../../../../src/store/kv/rdb/restore.ts';
import { KIND } from '../../../../src/store/kv/rdb/value-kinds.ts';
import { greetTarget } from '../greet-target.ts';
import { placeText } from '../shared/restore-texts.ts';
import { listOf, ServerData } from '../shared/server-data.ts';
import { readMemory, readServerState, type ServerState } from '../shared/server-state.ts';
import { lockFor } from '../store-lock.ts';
import { hasParts, readInParts } from './read-in-parts.ts';
import type { SourceData, SourceKey, SourceOptions } from './source-data.ts';

/** Every run writes the copy again, so a larger one is refused. */
const MAX_KEYS = 200_000;
const MAX_BYTES = 256 * 2 ** 20;
/** A reply of this size fits into the buffer that every connection has. */
const MIN_STEP_BYTES = 8 * 1024;
const MAX_STEP_BYTES = 4 * 2 ** 20;
/** Share of the free memory that the replies of one round trip may take. */
const STEP_SHARE = 1 / 4;
/** What the requests and short replies for one key take at the server. */
const BYTES_PER_KEY = 512;
const MAX_STEP_KEYS = 1000;

const PLAIN_HASHES: readonly number[] = [KIND.hash, KIND.hashZipmap, KIND.hashZiplist, KIND.hashListpack];

export interface ReadProgress {
  readonly onProgress: (share: number, text: string) => void;
  readonly signal?: AbortSignal;
}

interface SizedKey {
  readonly key: string;
  readonly type: string;
  /** Null if the server does not tell. */
  readonly bytes: number | null;
}

/** @throws ControlError `refused` with the reason in one line; the signal's reason */
export async function readSource(options: SourceOptions, progress: ReadProgress): Promise<SourceData> {
  const server = { ...options.server, database: 0 };
  const { program } = await greetTarget(server, 'source');
  const data = new ServerData(server);
  const end = (): void => data.close();
  progress.signal?.addEventListener('abort', end);
  try {
    await data.open();
    await data.loaded();
    return await new SourceReader(data, await data.survey(), options, progress).read(
      `${program} at ${printHostPort(server)}`,
    );
  } catch (error) {
    progress.signal?.throwIfAborted();
    throw new ControlError('refused', `cannot copy ${printHostPort(server)}: ${messageOf(error)}`);
  } finally {
    progress.signal?.removeEventListener('abort', end);
    data.close();
  }
}

class SourceReader {
  readonly #data: ServerData;
  readonly #survey: ServerSurvey;
  readonly #options: SourceOptions;
  readonly #progress: ReadProgress;
  readonly #keys: SourceKey[] = [];
  /** The size of all keys, as far as it is known. */
  #bytes = 0;
  #mayEvict = true;
  #stepBytes = MIN_STEP_BYTES;
  #freeBytes: number | null = null;
  /** Managed services may disable DUMP. */
  #hasDump = true;

  constructor(data: ServerData, survey: ServerSurvey, options: SourceOptions, progress: ReadProgress) {
    this.#data = data;
    this.#survey = survey;
    this.#options = options;
    this.#progress = progress;
  }

  async read(name: string): Promise<SourceData> {
    const data = this.#data;
    const { database, match } = this.#options;
    const link = this.#survey.masterLink;
    if (link === 'down' || link === 'hidden') throw new DataMissing('it', { kind: 'replica', link });
    // Since Redis 7.2, reads can leave alone which keys count as recently used.
    await data.optional('CLIENT', 'NO-TOUCH', 'ON');
    const before = await readServerState(data);
    this.#mayEvict = before.policy !== null;
    this.#sizeSteps(before);
    await data.select(database ?? 0);
    const seen = await this.#survey.databases(database ?? 0);
    const databases = seen.value.filter(each => database === null || each.database === database);
    const total = databases.reduce((sum, { keys }) => sum + keys, 0);
    if (match === null && total > MAX_KEYS) throw tooLarge(count(total, 'key'));
    // All keys are measured first, so that a source above the limit is refused before any value is read.
    const listed = new Map<number, readonly SizedKey[]>();
    const countListed = (): number => [...listed.values()].reduce((sum, { length }) => sum + length, 0);
    for (const { database: number } of databases) listed.set(number, await this.#list(number, countListed()));
    for (const [number, keys] of listed) await this.#readDatabase(number, keys, countListed());
    const libraries = await this.#survey.libraries();
    const { evicted } = await readServerState(data);
    const mode = await this.#survey.mode();
    const notes = [
      libraries.gap && `the copy has no function libraries: ${libraries.gap}`,
      database === null && seen.gap && `the copy may lack other databases: ${seen.gap}`,
      mode.gap && `the copy may lack other masters of a Redis Cluster: ${mode.gap}`,
      evicted !== null &&
        evicted > (before.evicted ?? evicted) &&
        `${name} evicted ${count(evicted - (before.evicted ?? 0), 'key')} meanwhile, because it is full`,
    ].filter(note => typeof note === 'string');
    const matching = match === null ? '' : ` of ${grouped(total)}`;
    const summary = `copied ${count(this.#keys.length, 'key')}${matching} from ${name}; each run begins with this copy`;
    return {
      firstDatabase: database ?? 0,
      lock: lockFor(this.#options.server),
      keys: this.#keys,
      libraries: libraries.value.map(([, code]) => code),
      notes: [summary, ...notes],
    };
  }

  get #stepKeys(): number {
    return Math.min(MAX_STEP_KEYS, Math.floor(this.#stepBytes / BYTES_PER_KEY));
  }

  /** @param before the number of keys in earlier databases */
  async #list(database: number, before: number): Promise<readonly SizedKey[]> {
    const { match } = this.#options;
    const pattern = match === null ? [] : ['MATCH', bytesOfText(match)];
    await this.#data.select(database);
    // SCAN may return a key more than once.
    const known = new Map<string, SizedKey>();
    let cursor = '0';
    do {
      const [next, found] = listOf(
        await this.#data.call('SCAN', cursor, ...pattern, 'COUNT', this.#stepKeys),
      );
      const keys = [...new Set(listOf(found).map(String))].filter(key => !known.has(key));
      if (before + known.size + keys.length > MAX_KEYS) throw tooLarge(`more than ${count(MAX_KEYS, 'key')}`);
      for (const sized of await Promise.all(keys.map(key => this.#measure(database, key)))) {
        known.set(sized.key, sized);
        this.#count(sized.bytes ?? 0);
      }
      cursor = String(next);
      this.#progress.onProgress(0, `listing the source: ${count(before + known.size, 'key')}`);
    } while (cursor !== '0');
    return [...known.values()];
  }

  async #readDatabase(database: number, keys: readonly SizedKey[], total: number): Promise<void> {
    await this.#data.select(database);
    for (let at = 0; at < keys.length;) {
      if (this.#mayEvict) this.#sizeSteps(await readMemory(this.#data));
      const step = keys.slice(at, at + this.#stepKeys);
      await this.#readKeys(database, step);
      at += step.length;
      const { length } = this.#keys;
      this.#progress.onProgress(length / total, `reading the source: ${count(length, 'key')}`);
    }
  }

  #sizeSteps(memory: Pick<ServerState, 'limitBytes' | 'usedBytes'>): void {
    this.#freeBytes = this.#mayEvict
      ? freeBytesOf(memory)
      : (freeBytesOf(memory) ?? Number.POSITIVE_INFINITY);
    const share = Math.floor(STEP_SHARE * (this.#freeBytes ?? 0));
    this.#stepBytes = Math.max(MIN_STEP_BYTES, Math.min(MAX_STEP_BYTES, share));
  }

  async #measure(database: number, key: string): Promise<SizedKey> {
    // By default, the server estimates a collection from five elements. An exact count takes no longer than DUMP.
    const [type, bytes] = await Promise.all([
      this.#survey.ask('TYPE', key),
      this.#data.optional('MEMORY', 'USAGE', key, 'SAMPLES', 0),
    ]);
    if (type.kind !== 'yes') {
      const why = type.kind === 'no' ? printableLine(type.message) : type.why;
      throw new Error(`this user may not read ${placeText({ database, key })}; --match selects keys; ${why}`);
    }
    // The allocator of the server rounds a large string up.
    const isMeasured = type.reply !== 'string' || (bytes !== null && Number(bytes) < MIN_STEP_BYTES);
    const size = isMeasured ? bytes : ((await this.#data.optional('STRLEN', key)) ?? bytes);
    return { key, type: String(type.reply), bytes: size === null ? null : Number(size) };
  }

  async #readKeys(database: number, keys: readonly SizedKey[]): Promise<void> {
    let step: SizedKey[] = [];
    let stepBytes = 0;
    const readStep = async (): Promise<void> => {
      const read = await Promise.all(step.map(key => this.#dump(database, key)));
      for (const key of step.filter((_, at) => !read[at])) await this.#readParts(database, key);
      [step, stepBytes] = [[], 0];
    };
    for (const sized of keys.filter(({ type }) => type !== 'none')) {
      // A key of unknown size is read alone.
      const bytes = sized.bytes ?? (this.#mayEvict ? this.#stepBytes + 1 : this.#stepBytes / MAX_STEP_KEYS);
      if (stepBytes + bytes > this.#stepBytes) await readStep();
      if (this.#hasDump && (bytes <= this.#stepBytes || this.#fitsWhole(sized))) {
        step.push(sized);
        stepBytes += bytes;
      } else await this.#readParts(database, sized);
    }
    await readStep();
  }

  /** Whether a key that exceeds a step is still read with one DUMP. */
  #fitsWhole({ type, bytes }: SizedKey): boolean {
    if (!this.#mayEvict || (bytes !== null && 2 * bytes < (this.#freeBytes ?? 0))) return true;
    // Without a limit in sight, one reply at a time is the least that a client can ask for.
    return !hasParts(type) && (bytes === null || this.#freeBytes === null);
  }

  /** Returns false if the server has no DUMP. */
  async #dump(database: number, sized: SizedKey): Promise<boolean> {
    const { key, type, bytes } = sized;
    // If the key expires between the two commands, this order yields no value instead of a value that never expires.
    const [ttl, outcome] = await Promise.all([this.#data.call('PTTL', key), this.#data.execute('DUMP', key)]);
    if (outcome.kind !== 'ok') {
      if (outcome.error.code !== 'reply') throw outcome.error;
      this.#hasDump = false;
      return false;
    }
    if (outcome.reply.kind !== 'bulk') return true;
    const value = String(plain(outcome.reply));
    // A dump has the times at which fields expire, but each run needs the times that were left.
    const mayHaveFieldTtls = type === 'hash' && !PLAIN_HASHES.includes(value.charCodeAt(0));
    const hasNewEncoding = hasParts(type) && !hasKnownKind(value);
    if (mayHaveFieldTtls || hasNewEncoding) await this.#readParts(database, sized);
    else {
      this.#count(bytes === null ? key.length + unpackedBytes(value) : Math.max(0, value.length - bytes));
      this.#add({ database, key, type, value }, Number(ttl));
    }
    return true;
  }

  async #readParts(database: number, { key, type, bytes }: SizedKey): Promise<void> {
    if (!hasParts(type)) {
      const why = this.#hasDump
        ? `takes ${count(bytes ?? 0, 'byte')}, and the server would evict other keys to send it`
        : 'needs DUMP, which the server refuses (the right +dump)';
      throw new Error(
        `the ${type} ${placeText({ database, key })} ${why}; select other keys with --match, or read from a replica`,
      );
    }
    const ttl = Number(await this.#data.call('PTTL', key));
    let counted = bytes ?? 0;
    const reading = {
      data: this.#data,
      survey: this.#survey,
      key,
      stepBytes: this.#stepBytes,
      onRead: (read: number) => {
        this.#count(Math.max(0, read - counted));
        counted = Math.max(0, counted - read);
      },
    };
    const value = await readInParts(type, reading);
    // A key that expired on the way would be cut off.
    const isThere = value.length > 0 && (await this.#data.call('EXISTS', key)) === 1;
    if (isThere) this.#add({ database, key, type, value }, ttl);
    // Each type has its own commands. At the first call of a command, Redis 7 and 8 allocate about 24 KB for its latency histogram.
    if (this.#mayEvict) this.#sizeSteps(await readMemory(this.#data));
  }

  #add(key: Omit<SourceKey, 'ttlMs'>, ttl: number): void {
    // PTTL is -1 without a TTL, and -2 for a key that another client created just after it.
    if (ttl > 0 || ttl === -1) this.#keys.push({ ...key, ttlMs: Math.max(0, ttl) });
  }

  #count(bytes: number): void {
    this.#bytes += bytes;
    if (this.#bytes > MAX_BYTES) throw tooLarge(`more than ${MAX_BYTES / 2 ** 20} MB`);
  }
}

/** Returns the size of a value whose server does not tell it. A dump is compressed. */
function unpackedBytes(dump: string): number {
  const value = isDump(dump) ? restore(dump, ms => ms) : dump;
  if (typeof value === 'string') return value.length;
  return isRefused(value) ? dump.length : value.byteSize;
}

const tooLarge = (what: string): Error =>
  new Error(
    `it has ${what}, and a copy takes at most ${count(MAX_KEYS, 'key')} and ${MAX_BYTES / 2 ** 20} MB; select keys with --database or --match, or use --spawn redis-server --rdb FILE`,
  );
