/**
 * Reads and writes a store with ioredis. This file imports nothing from the product, so the product cannot hide a fault from it.
 *
 * @module
 */
import { createHash } from 'node:crypto';
import { Redis } from 'ioredis';

/** A command. Each character is one byte. */
export type Words = readonly string[];
type Reply = string | null | readonly Reply[];

/** A description of each key and function library, by a name such as `key "a"`. */
export type Contents = ReadonlyMap<string, string>;

/** What expires sooner than this is left out of the contents, because two readings could differ. */
const SHORT_LIFE_MS = 1_800_000;
const FIELDS_AT_ONCE = 16;
const LONGEST_SHOWN = 300;
/** The parts of XINFO STREAM that describe how a version stores a stream, or that only later versions have. */
const NOT_DATA = /^(?:radix-tree-|idmp-|pids-|iids-|nacked-|lag$|active-time$|recorded-first-entry-id$)/;

export const keyName = (key: string): string => `key ${JSON.stringify(key)}`;

export class Reader {
  readonly #client: Redis;

  constructor(port: number) {
    this.#client = new Redis({
      host: '127.0.0.1',
      port,
      protocol: 2,
      stringNumbers: true,
      retryStrategy: null,
    });
  }

  async call(...[name = '', ...args]: Words): Promise<Reply> {
    return decoded(await this.#client.callBuffer(name, ...args.map(word => Buffer.from(word, 'latin1'))));
  }

  async send(commands: readonly Words[]): Promise<void> {
    await Promise.all(commands.map(words => this.call(...words)));
  }

  close(): void {
    this.#client.disconnect();
  }

  /** Reads the selected database. */
  async keys(): Promise<Contents> {
    const keys = textsIn(await this.call('KEYS', '*'));
    const described = await Promise.all(keys.map(key => this.#describe(key)));
    return new Map(
      keys.flatMap((key, at) => (described[at] ? [[keyName(key), shortened(described[at])]] : [])),
    );
  }

  async libraries(): Promise<Contents> {
    const libraries = listIn(await this.call('FUNCTION', 'LIST', 'WITHCODE')).map(
      each => new Map(pairsOf(textsIn(each))),
    );
    return new Map(
      libraries.map(each => [`library ${each.get('library_name')}`, each.get('library_code') ?? '']),
    );
  }

  /** Reads the libraries and these databases. The first one stays selected. */
  async everything(databases: readonly number[]): Promise<Contents> {
    const all = new Map(await this.libraries());
    for (const database of databases.toReversed()) {
      await this.call('SELECT', String(database));
      for (const [name, text] of await this.keys()) all.set(`${name} in ${database}`, text);
    }
    return all;
  }

  async #describe(key: string): Promise<string | null> {
    const [type, deadline] = await Promise.all([this.call('TYPE', key), this.call('PEXPIRETIME', key)]);
    if (type === 'none' || !isLasting(deadline)) return null;
    const value = await this.#value(String(type), key);
    // The manual allows a second of rounding for an expiry that is more than 140,000 years away.
    const expiry = Number(deadline) >= 2 ** 52 ? Number(deadline).toPrecision(9) : deadline;
    return value.length === 0 ? null : JSON.stringify([type, expiry, value]);
  }

  async #value(type: string, key: string): Promise<readonly unknown[]> {
    switch (type) {
      case 'string':
        return [await this.call('GET', key)];
      case 'list':
        return textsIn(await this.call('LRANGE', key, '0', '-1'));
      case 'set':
        return textsIn(await this.call('SMEMBERS', key)).sort();
      case 'zset': {
        const members = pairsOf(textsIn(await this.call('ZRANGE', key, '0', '-1', 'WITHSCORES')));
        return members.map(([member, score]) => [member, String(Number(score.replace('inf', 'Infinity')))]);
      }
      case 'hash':
        return this.#fields(key);
      case 'stream':
        return streamData(await this.call('XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'));
      default:
        throw new Error(`${keyName(key)} is a ${type}`);
    }
  }

  async #fields(key: string): Promise<readonly unknown[]> {
    const fields = pairsOf(textsIn(await this.call('HGETALL', key))).sort(([a], [b]) => (a < b ? -1 : 1));
    const step = fields.some(([name]) => name.length > 1024) ? FIELDS_AT_ONCE : 1024;
    const asked: Promise<Reply>[] = [];
    for (let at = 0; at < fields.length; at += step) {
      const names = fields.slice(at, at + step).map(([name]) => name);
      asked.push(
        this.call('HPEXPIRETIME', key, 'FIELDS', String(names.length), ...names).catch((error: unknown) => {
          if (!/unknown command/.test(String(error))) throw error;
          // Redis 7.0 has no TTLs of fields.
          return names.map(() => '-1');
        }),
      );
    }
    const deadlines = (await Promise.all(asked)).flatMap(textsIn);
    return fields.flatMap((field, at) =>
      isLasting(deadlines[at] ?? null) ? [[...field, deadlines[at]]] : [],
    );
  }
}

/** Returns a line for each name at which the contents differ. */
export function differences(found: Contents, expected: Contents): string[] {
  return [...new Set([...found.keys(), ...expected.keys()])]
    .filter(name => found.get(name) !== expected.get(name))
    .map(name => `${name.slice(0, 80)}: found ${found.get(name)}, expected ${expected.get(name)}`);
}

function streamData(info: Reply): unknown[] {
  return pairsOf(listIn(info)).flatMap(([name, value]) => {
    if (NOT_DATA.test(String(name))) return [];
    return [[name, name === 'groups' || name === 'consumers' ? listIn(value).map(streamData) : value]];
  });
}

const isLasting = (deadline: Reply): boolean =>
  deadline === '-1' || Number(deadline) > Date.now() + SHORT_LIFE_MS;

const shortened = (text: string): string =>
  text.length <= LONGEST_SHOWN
    ? text
    : `${text.slice(0, LONGEST_SHOWN)}… ${createHash('sha1').update(text).digest('hex')}`;

function decoded(reply: unknown): Reply {
  if (reply === null) return null;
  if (Array.isArray(reply)) return reply.map(decoded);
  return Buffer.isBuffer(reply) ? reply.toString('latin1') : String(reply);
}

const listIn = (reply: Reply): readonly Reply[] => (typeof reply === 'string' || reply === null ? [] : reply);
const textsIn = (reply: Reply): string[] => listIn(reply).map(String);

function pairsOf<Item>(items: readonly Item[]): [Item, Item][] {
  return Array.from({ length: items.length / 2 }, (_, at) => items.slice(2 * at, 2 * at + 2) as [Item, Item]);
}
