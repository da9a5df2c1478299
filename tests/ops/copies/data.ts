/**
 * Draws data of all types as commands: awkward bytes and numbers, TTLs of keys and fields, and sizes on both sides of the thresholds at which
 * a store changes its encoding or a copy is split. Most data are small, so that a seed is cheap.
 *
 * @module
 */
import { Random } from '../../../src/base/random.ts';
import type { Words } from './reader.ts';
import type { StoreKind } from './stores.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const HOUR_MS = 3_600_000;

const TEXTS = [
  ...[
    '',
    ' ',
    '0',
    '-0',
    '007',
    '+1',
    '1.0',
    '1e3',
    '127',
    '128',
    '-32769',
    '2147483648',
    '9223372036854775807',
  ],
  ...[
    '-9223372036854775808',
    '9223372036854775808',
    '\0',
    '\r\n',
    '\xff\xfe',
    '\xc3\xa4',
    '\0raftkv\0S',
    '__proto__',
    'FIELDS',
  ],
  ...['{a}', '*', '"', '\\', 'a/b', '$-1\r\n'],
];
const SCORES = [
  '0',
  '-0',
  '1',
  '-1',
  '0.1',
  'inf',
  '-inf',
  '1e308',
  '2.3e-308',
  '9007199254740993',
  '1e17',
  '1e21',
  '3.0000000000000004',
];
/** Encodings change at 128 and 512 elements, a stream's node has 100 entries, and a command of `migrate` has 512 texts. */
const COUNTS = [100, 128, 256, 512, 1024];
/** Encodings of Redis and of a node, and the size of a command of `migrate`. */
const LENGTHS = [20, 44, 64, 4 * KIB, 8 * KIB, 16 * KIB, 64 * KIB, 256 * KIB];
/** The first two pages of `migrate` end here, and one SCAN returns 1,000 keys. */
const KEY_COUNTS = [64, 64, 192, 1000];
/** Beyond the exact integers of a double, and the highest expiry of Redis, which a node rejects. */
const FAR_DEADLINES = ['4503599627370497', '9007199254740993', '9223372036854775807'];

export class Dice extends Random {
  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)] as Item;
  }

  /** Returns one of these sizes, or one of its two neighbours. */
  around(sizes: readonly number[]): number {
    return this.pick(sizes) + this.below(3) - 1;
  }
}

const repeat = <Item>(count: number, make: (at: number) => Item): Item[] =>
  Array.from({ length: count }, (_, at) => make(at));

export class DataMaker {
  /** The keys that have been drawn. */
  readonly keys: string[] = [];
  readonly #dice: Dice;
  readonly #fitsEtcd: boolean;
  readonly #farDeadlines: readonly string[];

  /** The data stay within the limits of the stores on their route. etcd has the lowest limits, and no functions. */
  constructor(dice: Dice, from: StoreKind, to: StoreKind = 'raftkv') {
    this.#dice = dice;
    this.#fitsEtcd = from === 'etcd' || to === 'etcd';
    this.#farDeadlines = from === 'raftkv' ? FAR_DEADLINES.slice(0, -1) : FAR_DEADLINES;
  }

  /** Returns the commands that fill a database. */
  database(): Words[] {
    const dice = this.#dice;
    const plain = dice.chance(0.25) ? dice.around(KEY_COUNTS.slice(0, this.#fitsEtcd ? -1 : undefined)) : 0;
    const drawn = 1 + dice.below(16);
    return [
      ...repeat(drawn, () => this.#key()).flat(),
      ...repeat(Math.max(0, plain - drawn), at => ['SET', this.#name(), String(at)]),
      ...(dice.chance(0.1) ? this.#large() : []),
    ];
  }

  library(): Words[] {
    if (this.#fitsEtcd || !this.#dice.chance(0.3)) return [];
    return [libraryCommand(this.#dice.pick(['one', 'two']), String(this.#dice.below(1000)))];
  }

  /** Returns hashes whose fields expire one after the other during the next `spanMs`, and some keys that do. */
  expiring(spanMs: number): Words[] {
    const [hashes, fields] = this.#fitsEtcd ? [4, 40] : [12, 120];
    const soon = (): string => String(Date.now() + Math.round(this.#dice.unit() * spanMs));
    return repeat(hashes, hash => {
      const key = this.#name();
      const names = repeat(fields, at => `token ${at}`);
      return [
        ['HSET', key, ...names.flatMap(name => [name, 'x'])],
        // Every other hash ends with its last field.
        ...names.slice(hash % 2).map(name => ['HPEXPIREAT', key, soon(), 'FIELDS', '1', name]),
        ['SET', this.#name(), 'lock', 'PXAT', soon()],
      ];
    }).flat();
  }

  /** Returns a transaction that deletes, replaces and adds keys. */
  changes(): Words[] {
    const dice = this.#dice;
    const changes = repeat(1 + dice.below(5), (): Words[] => {
      const key = dice.pick(this.keys);
      const change = dice.pick(['delete', 'delete', 'replace', 'add', 'expire', 'persist']);
      if (change === 'delete') return [['DEL', key]];
      if (change === 'replace') return [['DEL', key], ...this.#value(key)];
      if (change === 'add') return this.#key();
      return [change === 'persist' ? ['PERSIST', key] : ['PEXPIREAT', key, this.#later()]];
    });
    return [['MULTI'], ...changes.flat(), ['EXEC']];
  }

  #name(): string {
    const awkward = this.#dice.pick(TEXTS);
    const key =
      this.keys.includes(awkward) || this.#dice.chance(0.7) ? `${awkward}:${this.keys.length}` : awkward;
    this.keys.push(key);
    return key;
  }

  #key(): Words[] {
    const dice = this.#dice;
    const key = this.#name();
    const value = this.#value(key);
    if (!dice.chance(0.3)) return value;
    if (dice.chance(0.3)) return [...value, ['EXPIRE', key, '86400']];
    return [
      ...value,
      ['PEXPIREAT', key, !this.#fitsEtcd && dice.chance(0.1) ? dice.pick(this.#farDeadlines) : this.#later()],
    ];
  }

  #later(): string {
    return String(Date.now() + 2 * HOUR_MS + this.#dice.below(HOUR_MS));
  }

  #text(mayBeLong = true): string {
    const dice = this.#dice;
    if (mayBeLong && dice.chance(0.03)) return this.#bytes(dice.around(LENGTHS));
    return dice.chance(0.5) ? dice.pick(TEXTS) : this.#bytes(dice.below(12));
  }

  /** Long texts repeat, so that Redis compresses them in an RDB file. */
  #bytes(length: number): string {
    const start = String.fromCharCode(...repeat(Math.min(length, 50), () => this.#dice.below(256)));
    return start.padEnd(length, start);
  }

  #value(key: string): Words[] {
    const dice = this.#dice;
    const isLong = dice.chance(0.12);
    const count = isLong ? dice.around(COUNTS) : 1 + dice.below(6);
    const text = (): string => this.#text(!isLong);
    const areNumbers = dice.chance(0.3);
    const members = repeat(count, at =>
      areNumbers ? String(at * 65_537 - 9) : `${text()}${isLong ? at : ''}`,
    );
    switch (dice.pick(['string', 'list', 'set', 'zset', 'hash', 'hash', 'stream'])) {
      case 'string':
        return [['SET', key, dice.chance(0.2) ? this.#bytes(dice.around(LENGTHS)) : text()]];
      case 'list':
        return [['RPUSH', key, ...members]];
      case 'set':
        return [['SADD', key, ...members]];
      case 'zset':
        return [
          [
            'ZADD',
            key,
            ...members.flatMap(member => [
              dice.chance(0.6) ? dice.pick(SCORES) : String(dice.unit()),
              member,
            ]),
          ],
        ];
      case 'hash': {
        const expiring = dice.chance(0.5) ? members.filter(() => dice.chance(isLong ? 0.02 : 0.5)) : [];
        return [
          ['HSET', key, ...members.flatMap(field => [field, text()])],
          ...expiring.map(field => ['HPEXPIREAT', key, this.#later(), 'FIELDS', '1', field]),
        ];
      }
      default:
        return this.#stream(key, Math.min(count, this.#fitsEtcd ? 101 : 257), text);
    }
  }

  #stream(key: string, count: number, text: () => string): Words[] {
    const dice = this.#dice;
    const time = dice.pick(['1', '1700000000000', '18446744073709551614']);
    const ids = repeat(count, at => `${time}-${at + 1}`);
    const commands: Words[] = ids.map(id => ['XADD', key, id, dice.chance(0.8) ? 'body' : text(), text()]);
    for (let group = dice.below(3); group > 0; group--) {
      const name = `${dice.pick(TEXTS)}${group}`;
      commands.push(['XGROUP', 'CREATE', key, name, dice.pick(['0', '0', '$'])]);
      if (dice.chance(0.3)) commands.push(['XGROUP', 'CREATECONSUMER', key, name, 'idle']);
      if (dice.chance(0.7))
        commands.push([
          'XREADGROUP',
          'GROUP',
          name,
          dice.pick(TEXTS),
          'COUNT',
          String(1 + dice.below(count)),
          'STREAMS',
          key,
          '>',
        ]);
      if (dice.chance(0.3)) commands.push(['XACK', key, name, dice.pick(ids)]);
      if (dice.chance(0.3))
        commands.push(['XCLAIM', key, name, 'other', '0', dice.pick(ids), 'RETRYCOUNT', '7', 'JUSTID']);
    }
    if (dice.chance(0.4)) commands.push(['XDEL', key, dice.pick(ids)]);
    if (dice.chance(0.2)) commands.push(['XTRIM', key, 'MAXLEN', String(dice.below(count))]);
    return commands;
  }

  /** Values around 1 MiB, from which a stream is copied in parts. Rarely a hash whose field names exceed the 32 MiB of a command. */
  #large(): Words[] {
    const dice = this.#dice;
    const key = this.#name();
    if (!this.#fitsEtcd && dice.chance(0.06)) return repeat(33, () => ['HSET', key, this.#bytes(MIB), '1']);
    const count = dice.around([16]);
    const kind = dice.pick(['string', 'list', 'stream', 'stream']);
    if (kind === 'string') return [['SET', key, this.#bytes(dice.around([MIB]))]];
    if (kind === 'list') return [['RPUSH', key, ...repeat(count, () => this.#bytes(64 * KIB))]];
    return this.#stream(key, count, () => this.#bytes(64 * KIB));
  }
}

export const libraryCommand = (name: string, result: string): Words => [
  ...['FUNCTION', 'LOAD', 'REPLACE'],
  `#!lua name=${name}\nredis.register_function('${name}', function() return '${result}' end)`,
];
