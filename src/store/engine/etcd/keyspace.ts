/**
 * Commands on all keys: DBSIZE, KEYS, SCAN and FLUSHALL as range requests to etcd.
 *
 * @module
 */
import type { IKeyValue, IRangeRequest, IRangeResponse } from 'etcd3';
import { parseScanOptions, type ScanOptions } from '../../kv/commands/scan.ts';
import { Glob } from '../../kv/glob.ts';
import { INVALID_CURSOR, SYNTAX_ERROR } from '../../kv/replies/error-replies.ts';
import { OK, type Reply } from '../../kv/replies/reply.ts';
import { typeOf } from '../../kv/values/value-types.ts';
import type { EtcdClient } from './etcd-client.ts';
import type { KeyRange } from './key-range.ts';
import { decodeValue } from './value-format.ts';

/** Maximum number of cursors. Older ones are dropped, and a client that uses one must start again. */
const MAX_CURSORS = 10_000;
const FIRST_NUMBERS = 2 ** 40;

/** Continuation points of SCAN. etcd continues after a key, but Redis clients continue with a number. */
export class ScanCursors {
  /** Last key by cursor, oldest cursor first. */
  readonly #keys = new Map<string, string>();
  /** Starts at a random number, so that cursors from before a restart of this gateway are not valid. */
  #next = 1 + Math.floor(Math.random() * FIRST_NUMBERS);

  /** @param after last key that was returned */
  open(after: string): string {
    const cursor = String(this.#next++);
    this.#keys.set(cursor, after);
    if (this.#keys.size > MAX_CURSORS) {
      for (const oldest of this.#keys.keys()) {
        this.#keys.delete(oldest);
        break;
      }
    }
    return cursor;
  }

  /** Returns the key after which to continue. Null means from the beginning, undefined that the cursor does not exist. */
  find(cursor: string): string | null | undefined {
    return Number(cursor) === 0 ? null : this.#keys.get(cursor);
  }
}

/** The state that a request reads, and its deadline. */
interface RequestPoint {
  /** etcd revision, or 0 for the newest. */
  readonly revision: number;
  /** Whether to read the state of one member without confirmation by the others. */
  readonly serializable: boolean;
  /** Deadline on the clock of `performance.now()`. */
  readonly untilMs: number;
}

interface ReadPoint extends RequestPoint {
  /** Keys whose deadline is at most this time count as missing. */
  readonly nowMs: number;
}

export interface KeyDeadline {
  readonly key: string;
  readonly deadlineMs: number;
}

/** Maximum number of attempts to answer KEYS. */
const MAX_COMPACTIONS = 5;
/** Number of keys that one request for KEYS returns. */
const PAGE_KEYS = 10_000;

export class Keyspace {
  readonly #client: EtcdClient;
  readonly #range: KeyRange;
  readonly #omitsLeases: () => boolean;
  readonly #cursors = new ScanCursors();

  /** @param omitsLeases whether a member may list keys without their leases */
  constructor(client: EtcdClient, range: KeyRange, omitsLeases: () => boolean) {
    this.#client = client;
    this.#range = range;
    this.#omitsLeases = omitsLeases;
  }

  /**
   * Executes DBSIZE, KEYS or SCAN.
   *
   * @param args arguments without the command name, already checked for their number
   * @throws EtcdFailure
   */
  read(name: string, args: readonly string[], moment: ReadPoint): Promise<Reply> {
    if (name === 'keys') return this.#keys(args[0] ?? '', moment);
    return name === 'scan' ? this.#scan(args, moment) : this.#count(moment);
  }

  /** Executes FLUSHALL. @throws EtcdFailure, also with code `unknown` */
  async flush(args: readonly string[], untilMs: number): Promise<Reply> {
    const mode = (args[0] ?? 'SYNC').toUpperCase();
    if (args.length > 1 || (mode !== 'SYNC' && mode !== 'ASYNC')) return SYNTAX_ERROR;
    const all = this.#range.beginningWith('');
    await this.#client.once(untilMs, (etcd, limit) => etcd.kv.deleteRange(all, limit));
    return OK;
  }

  /**
   * Lists the keys to which a gateway has given a deadline.
   *
   * @param timeoutMs timeout of each page
   * @throws EtcdFailure
   */
  async deadlines(timeoutMs: number): Promise<KeyDeadline[]> {
    const found: KeyDeadline[] = [];
    let after: string | null = null;
    for (let more = true; more;) {
      const page: IRangeResponse = await this.#list(
        { ...this.#range.beginningWith('', after), keys_only: true, limit: PAGE_KEYS },
        { revision: 0, serializable: false, untilMs: performance.now() + timeoutMs },
      );
      for (const { key, lease } of page.kvs) {
        after = this.#range.fromEtcd(key);
        const deadlineMs = this.#range.leases.deadlineOf(lease);
        if (deadlineMs !== null) found.push({ key: after, deadlineMs });
      }
      more = page.more;
    }
    return found;
  }

  /** Counts all keys, including expired ones that are not removed yet, as the embedded store does. */
  async #count(moment: ReadPoint): Promise<Reply> {
    const { count } = await this.#fetch({ ...this.#range.beginningWith(''), count_only: true }, moment);
    return Number(count);
  }

  /** All pages must show one state. If etcd compacts that revision meanwhile, the command starts again with the newest one. */
  async #keys(pattern: string, moment: ReadPoint): Promise<Reply> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#keysAt(pattern, attempt === 1 ? moment : { ...moment, revision: 0 });
      } catch (error) {
        const isForgotten = error instanceof Error && error.message.includes('has been compacted');
        if (!isForgotten || attempt === MAX_COMPACTIONS) throw error;
      }
    }
  }

  async #keysAt(pattern: string, moment: ReadPoint): Promise<Reply> {
    const glob = new Glob(pattern);
    const start = literalStartOf(pattern);
    const found: string[] = [];
    let { revision } = moment;
    let after: string | null = null;
    for (let more = true; more;) {
      const page: IRangeResponse = await this.#list(
        { ...this.#range.beginningWith(start, after), keys_only: true, limit: PAGE_KEYS },
        { ...moment, revision },
      );
      for (const entry of page.kvs) {
        const key = this.#range.fromEtcd(entry.key);
        if (glob.matches(key) && this.#isAlive(entry, moment)) found.push(key);
        after = key;
      }
      // Later pages read the revision of the first page.
      if (revision === 0) revision = Number(page.header.revision);
      more = page.more;
    }
    return glob.refusal ?? found;
  }

  async #scan(args: readonly string[], moment: ReadPoint): Promise<Reply> {
    const cursor = args[0] ?? '';
    if (!/^\d{1,20}$/.test(cursor)) return INVALID_CURSOR;
    let start = '';
    const options = parseScanOptions(args, 'keys', pattern => {
      start = literalStartOf(pattern);
      return new Glob(pattern);
    });
    if ('kind' in options) return options;
    const after = this.#cursors.find(cursor);
    if (after === undefined) return INVALID_CURSOR;
    const page = await this.#list(
      {
        ...this.#range.beginningWith(start, after),
        keys_only: options.type === null,
        limit: Math.min(options.count, PAGE_KEYS),
      },
      moment,
    );
    const keys = page.kvs.filter(entry => this.#isWanted(entry, options) && this.#isAlive(entry, moment));
    if (options.glob.refusal !== null) return options.glob.refusal;
    const last = page.more ? page.kvs.at(-1) : undefined;
    const next = last === undefined ? '0' : this.#cursors.open(this.#range.fromEtcd(last.key));
    return [next, keys.map(entry => this.#range.fromEtcd(entry.key))];
  }

  /** A lease of another program ends only when etcd removes the key. */
  #isAlive({ lease }: IKeyValue, { nowMs }: ReadPoint): boolean {
    const deadlineMs = this.#range.leases.deadlineOf(lease);
    return deadlineMs === null || deadlineMs > nowMs;
  }

  #isWanted(entry: IKeyValue, { type, glob }: ScanOptions): boolean {
    if (type !== null && typeOf(decodeValue(entry.value)) !== type) return false;
    return glob.matches(this.#range.fromEtcd(entry.key));
  }

  /**
   * Fetches a page of keys with their leases. etcd 3.7 answers `keys_only` from its index, which has no leases, unless the keys are sorted by value
   * (`FastKeysOnly` in server/etcdserver/txn/range.go). A sorted request ignores the limit while it reads, so it asks for just the keys of the page.
   */
  async #list(request: IRangeRequest, point: RequestPoint): Promise<IRangeResponse> {
    const page = await this.#fetch(request, point);
    const last = page.kvs.at(-1);
    if (request.keys_only !== true || last === undefined || !this.#omitsLeases()) return page;
    const { kvs } = await this.#fetch(
      {
        ...request,
        range_end: Buffer.concat([last.key, Buffer.of(0)]),
        limit: 0,
        sort_target: 'Value',
        sort_order: 'Ascend',
      },
      point.revision === 0 && !point.serializable
        ? { ...point, revision: Number(page.header.revision) }
        : point,
    );
    return { ...page, kvs: kvs.sort((a, b) => a.key.compare(b.key)) };
  }

  #fetch(request: IRangeRequest, { revision, serializable, untilMs }: RequestPoint): Promise<IRangeResponse> {
    return this.#client.read(untilMs, (etcd, limit) =>
      etcd.kv.range({ ...request, revision, serializable }, limit),
    );
  }
}

/** Returns the literal text with which every matching key begins. */
function literalStartOf(pattern: string): string {
  return /^[^*?[\\]*/.exec(pattern)?.[0] ?? '';
}
