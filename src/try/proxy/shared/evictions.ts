/**
 * Follows whether a shared server deletes keys to free memory. Any write of the program can then remove any key, and MONITOR does not show it.
 *
 * @module
 */
import type { CommandArguments } from '../../../store/engine/engine.js';
import { listOf, type ServerData } from './server-data.js';

/** Share of `maxmemory` below which writes may pass without a copy of the whole server. */
const SAFE_SHARE = 0.5;
/** Upper limit of what the server adds to each word that it stores. */
const BYTES_PER_WORD = 128;
/** Commands that store at most their own arguments. SETRANGE, COPY or a script can fill any amount of memory. */
const STORES_ARGUMENTS =
  /^(?:[mhp]?set(?:nx|ex)?|hmset|get(?:set|ex|del)|append|h?(?:in|de)cr(?:by(?:float)?)?|del|unlink|rename(?:nx)?|h?p?expire(?:at)?|h?persist|[lr]pushx?|b?(?:[lr]pop|lmove|rpoplpush|[lz]mpop|zpop(?:min|max))|l(?:set|insert|trim)|[lsz]rem\w*|(?:[szx]|geo)add|s(?:pop|move)|zincrby|[hx]del|x(?:ack|trim|group))$/i;

/** The server's `maxmemory-policy`, or `unknown` if the server does not tell whether it evicts. */
export type EvictionPolicy = 'unknown' | `${'allkeys' | 'volatile'}-${string}`;

export class Evictions {
  /** Null if the server evicts nothing. */
  policy: EvictionPolicy | null = null;
  readonly #data: ServerData;
  /** The last value of `evicted_keys`. Null if the server has not told it. */
  #evicted: number | null = null;
  /** The memory that the server can use after all writes that `hasRoomFor` has let pass since the last look. */
  #promisedBytes = 0;

  constructor(data: ServerData) {
    this.#data = data;
  }

  /** Reads the policy again. Returns the number of keys that the server has evicted since the last call, or null if it does not tell. */
  async look(): Promise<number | null> {
    const info = await this.#info();
    const limit = fieldIn(info, 'maxmemory') ?? (await this.#setting('maxmemory'));
    const policy = fieldIn(info, 'maxmemory_policy') ?? (await this.#setting('maxmemory-policy'));
    if (limit === '0' || policy === 'noeviction') this.policy = null;
    else this.policy = isEvicting(policy) ? policy : 'unknown';
    this.#promisedBytes = 0;
    const before = this.#evicted;
    const evicted = fieldIn(info, 'evicted_keys');
    this.#evicted = evicted === null ? null : Number(evicted);
    if (this.#evicted === null || before === null) return null;
    // CONFIG RESETSTAT and a restart set the counter back.
    return this.#evicted < before ? null : this.#evicted - before;
  }

  /** Whether the server certainly stays far from its limit with this command. */
  async hasRoomFor(args: CommandArguments): Promise<boolean> {
    if (!STORES_ARGUMENTS.test(args[0] ?? '')) return false;
    const info = await this.#info('memory');
    const [used, limit] = [fieldIn(info, 'used_memory'), fieldIn(info, 'maxmemory')];
    if (used === null || limit === null) return false;
    // The earlier writes of a pipeline or a transaction are not part of `used_memory` yet.
    const bytes = args.reduce((sum, { length }) => sum + length + BYTES_PER_WORD, 0);
    this.#promisedBytes = Math.max(this.#promisedBytes, Number(used)) + bytes;
    return limit === '0' || this.#promisedBytes < SAFE_SHARE * Number(limit);
  }

  /** Empty if the server refuses INFO. */
  #info(...section: readonly string[]): Promise<string> {
    return this.#data.call('INFO', ...section).then(String, () => '');
  }

  /** Null if the server refuses CONFIG GET. */
  async #setting(name: string): Promise<string | null> {
    const [, value] = listOf(await this.#data.call('CONFIG', 'GET', name).catch(() => null));
    return value === undefined ? null : String(value);
  }
}

const isEvicting = (policy: string | null): policy is EvictionPolicy =>
  /^(?:allkeys|volatile)-[a-z]+$/.test(policy ?? '');

const fieldIn = (info: string, field: string): string | null =>
  new RegExp(`^${field}:(\\S+)`, 'm').exec(info)?.[1] ?? null;
