/**
 * The commands on data, as the documentation of Redis 7 describes them. The model shares no code with the store.
 *
 * @module
 */
import { SHORT_TTL_MS } from '../conversation.ts';
import { CommandError, copyOf, type Database } from './database.ts';
import { type Expected, Unsure } from './replies.ts';

type Args = readonly string[];
/** `args` are the words behind the first key. */
type Run = (db: Database, key: string, args: Args) => Expected;

/** The referee ends a conversation that has lasted half as long. */
export const MAX_AGE_MS = 200_000;
const TTL_SHIFT_MS = 5_000;

const count = (items: Args, test: (item: string) => boolean): number => items.filter(test).length;
const pairsOf = (words: Args): (readonly [string, string])[] =>
  words.flatMap((word, at) => (at % 2 === 0 ? [[word, words[at + 1] ?? ''] as const] : []));

function fail(): never {
  throw new CommandError('ERR');
}

function sum(text: string | undefined, amount: number): number {
  if (text !== undefined && !/^(0|-?[1-9]\d*)$/.test(text)) fail();
  if (text !== undefined && text.length > 14) throw new Unsure();
  return Number(text ?? 0) + amount;
}

function range<Item>(items: readonly Item[], [from, to]: Args): Item[] {
  const [start = 0, end = 0] = [from, to].map(Number).map(at => (at < 0 ? at + items.length : at));
  return items.slice(Math.max(0, start), Math.max(0, end + 1));
}

// Keys and TTLs

function ttlIn(options: Args): number | null {
  const at = options.findIndex(word => word === 'EX' || word === 'PX');
  return at < 0 ? null : Number(options[at + 1]) * (options[at] === 'EX' ? 1_000 : 1);
}

function setTtl(db: Database, key: string, ttlMs: number | null, condition?: string): number {
  const entry = db.entries.get(key);
  if (entry === undefined) return 0;
  const [oldMs, newMs] = [entry.ttlMs ?? Infinity, ttlMs ?? Infinity];
  // Two deadlines within one millisecond are equal.
  if (oldMs === newMs && (condition === 'GT' || condition === 'LT')) throw new Unsure();
  const holds = { NX: oldMs === Infinity, XX: oldMs < Infinity, GT: newMs > oldMs, LT: newMs < oldMs };
  if (Object.entries(holds).some(([name, isMet]) => name === condition && !isMet)) return 0;
  if (newMs > 0) entry.ttlMs = ttlMs;
  else db.entries.delete(key);
  return 1;
}

const ttl =
  (unitMs: number): Run =>
  (db, key) => {
    const ttlMs = db.entries.get(key)?.ttlMs;
    if (ttlMs === undefined || ttlMs === null) return ttlMs === null ? -1 : -2;
    const leastMs = ttlMs <= SHORT_TTL_MS ? 0 : ttlMs - MAX_AGE_MS;
    return { from: leastMs / unitMs, to: Math.ceil((ttlMs + TTL_SHIFT_MS) / unitMs) };
  };

function rename(db: Database, key: string, target: string, mayReplace: boolean): number {
  const entry = db.entries.get(key) ?? fail();
  if (!mayReplace && db.entries.has(target)) return 0;
  db.entries.delete(key);
  db.entries.set(target, entry);
  return 1;
}

const del: Run = (db, key, more) => count([key, ...more], each => db.entries.delete(each));

// Strings

const get = (db: Database, key: string): string | null => db.find(key, 'string') ?? null;

const set: Run = (db, key, [value = '', ...options]) => {
  const old = options.includes('GET') ? get(db, key) : undefined;
  if (options.includes(db.entries.has(key) ? 'NX' : 'XX')) return old ?? null;
  if (options.includes('KEEPTTL')) db.edit(key, value);
  else db.put(key, 'string', value, ttlIn(options));
  return old === undefined ? 'OK' : old;
};

function increment(db: Database, key: string, amount: number): number {
  const result = sum(db.find(key, 'string'), amount);
  db.edit(key, String(result));
  return result;
}

function overwrite(db: Database, key: string, offset: number, text: string): number {
  const old = get(db, key) ?? '';
  db.edit(key, old.slice(0, offset).padEnd(offset, '\0') + text + old.slice(offset + text.length));
  return Math.max(old.length, offset + text.length);
}

function setAll(db: Database, words: Args): 'OK' {
  for (const [key, value] of pairsOf(words)) db.put(key, 'string', value);
  return 'OK';
}

// Lists

const push =
  (side: string, mayCreate = true): Run =>
  (db, key, values) => {
    const list = db.open(key, 'list');
    if (mayCreate || list.length > 0)
      for (const value of values) list[side === 'LEFT' ? 'unshift' : 'push'](value);
    return list.length;
  };

const pop =
  (side: string): Run =>
  (db, key, [wanted]) => {
    const list = db.find(key, 'list');
    if (list === undefined) return null;
    const length = Number(wanted ?? 1);
    const taken = side === 'LEFT' ? list.splice(0, length) : list.splice(-length).reverse();
    return wanted === undefined ? (taken[0] ?? null) : taken;
  };

const move: Run = (db, key, [target = '', from = 'RIGHT', to = 'LEFT']) => {
  if (db.find(key, 'list') === undefined) return null;
  db.find(target, 'list');
  const element = pop(from)(db, key, []);
  push(to)(db, target, [String(element)]);
  return element;
};

const removeElements: Run = (db, key, [limit, value]) => {
  const list = db.open(key, 'list');
  const places = [...list.keys()].filter(at => list[at] === value);
  const chosen = Number(limit) > 0 ? places.slice(0, Number(limit)) : places.slice(Number(limit));
  for (const at of chosen.toReversed()) list.splice(at, 1);
  return chosen.length;
};

// Hashes, sets and sorted sets

const add = <Value>(map: Map<string, Value>, name: string, value: Value): number =>
  -map.size + map.set(name, value).size;

const membersOf = (db: Database, key: string): Args => [...(db.find(key, 'set') ?? [])];

function storeSet(db: Database, key: string, members: Args): number {
  db.put(key, 'set', new Set(members));
  return new Set(members).size;
}

const ranked = (db: Database, key: string): (readonly [string, number])[] =>
  [...db.open(key, 'zset')].sort(([a, first], [b, second]) => first - second || (a < b ? -1 : 1));

const addScores: Run = (db, key, args) => {
  const [condition, words] = args[1] === 'CH' ? [args[0], args.slice(2)] : [undefined, args];
  const scores = db.open(key, 'zset');
  let counted = 0;
  for (const [text, member] of pairsOf(words)) {
    const [old, score] = [scores.get(member), Number(text)];
    const barred = old === undefined ? ['XX'] : ['NX', score > old ? 'LT' : 'GT'];
    if (barred.includes(condition ?? '') || old === score) continue;
    if (old === undefined || condition !== undefined) counted++;
    scores.set(member, score);
  }
  return counted;
};

function popScore(db: Database, key: string, at: number): Args {
  const pair = ranked(db, key).at(at);
  db.open(key, 'zset').delete(pair?.[0] ?? '');
  return pair?.map(String) ?? [];
}

const storeUnion: Run = (db, key, [, ...sources]) => {
  const union = new Map<string, number>();
  for (const source of sources) {
    const isSet = db.entries.get(source)?.type === 'set';
    const scores = isSet
      ? membersOf(db, source).map(member => [member, 1] as const)
      : db.find(source, 'zset');
    for (const [member, score] of scores ?? []) union.set(member, (union.get(member) ?? 0) + score);
  }
  db.put(key, 'zset', union);
  return union.size;
};

export const READS: ReadonlyMap<string, Run> = new Map(
  Object.entries({
    EXISTS: (db, key, more) => count([key, ...more], each => db.entries.has(each)),
    TYPE: (db, key) => db.entries.get(key)?.type ?? 'none',
    TTL: ttl(1_000),
    PTTL: ttl(1),
    GET: get,
    MGET: (db, key, more) =>
      [key, ...more].map(each => (db.entries.get(each)?.type === 'string' ? get(db, each) : null)),
    STRLEN: (db, key) => get(db, key)?.length ?? 0,
    LRANGE: (db, key, args) => range(db.open(key, 'list'), args),
    LLEN: (db, key) => db.open(key, 'list').length,
    LINDEX: (db, key, [at]) => db.open(key, 'list').at(Number(at)) ?? null,
    HGETALL: (db, key) => ({ unordered: [...db.open(key, 'hash')].flat(), width: 2 }),
    HGET: (db, key, [field = '']) => db.open(key, 'hash').get(field) ?? null,
    HEXISTS: (db, key, [field = '']) => Number(db.open(key, 'hash').has(field)),
    HLEN: (db, key) => db.open(key, 'hash').size,
    SMEMBERS: (db, key) => ({ unordered: membersOf(db, key), width: 1 }),
    SISMEMBER: (db, key, [member = '']) => Number(db.open(key, 'set').has(member)),
    SCARD: (db, key) => membersOf(db, key).length,
    ZRANGE: (db, key, args) => {
      const pairs = range(ranked(db, key), args);
      return args[2] === undefined ? pairs.map(([member]) => member) : { scored: pairs.flat().map(String) };
    },
    ZSCORE: (db, key, [member = '']) => db.open(key, 'zset').get(member)?.toString() ?? null,
    ZRANK: (db, key, [member]) => {
      const rank = ranked(db, key).findIndex(([each]) => each === member);
      return rank < 0 ? null : rank;
    },
    ZCARD: (db, key) => db.open(key, 'zset').size,
  } satisfies Record<string, Run>),
);

export const WRITES: ReadonlyMap<string, Run> = new Map(
  Object.entries({
    DEL: del,
    UNLINK: del,
    RENAME: (db, key, [target = '']) => rename(db, key, target, true) && 'OK',
    RENAMENX: (db, key, [target = '']) => rename(db, key, target, false),
    COPY: (db, key, [target = '', replace]) => {
      const entry = key === target ? fail() : db.entries.get(key);
      if (entry === undefined || (replace === undefined && db.entries.has(target))) return 0;
      db.entries.set(target, copyOf(entry));
      return 1;
    },
    EXPIRE: (db, key, [seconds, condition]) => setTtl(db, key, 1_000 * Number(seconds), condition),
    PEXPIRE: (db, key, [ms]) => setTtl(db, key, Number(ms)),
    // Conversations name only times in the past.
    EXPIREAT: (db, key) => setTtl(db, key, 0),
    PERSIST: (db, key) => setTtl(db, key, null, 'XX'),
    SET: set,
    SETNX: (db, key, [value = '']) => Number(set(db, key, [value, 'NX']) !== null),
    SETEX: (db, key, [seconds = '', value = '']) => set(db, key, [value, 'EX', seconds]),
    GETSET: (db, key, [value = '']) => set(db, key, [value, 'GET']),
    GETDEL: (db, key) => {
      const value = get(db, key);
      db.entries.delete(key);
      return value;
    },
    GETEX: (db, key, options) => {
      const value = get(db, key);
      if (options.length > 0) setTtl(db, key, ttlIn(options));
      return value;
    },
    MSET: (db, key, args) => setAll(db, [key, ...args]),
    MSETNX: (db, key, args) =>
      pairsOf([key, ...args]).some(([each]) => db.entries.has(each)) ? 0 : setAll(db, [key, ...args]) && 1,
    INCR: (db, key) => increment(db, key, 1),
    DECR: (db, key) => increment(db, key, -1),
    INCRBY: (db, key, [amount]) => increment(db, key, Number(amount)),
    APPEND: (db, key, [text = '']) => overwrite(db, key, get(db, key)?.length ?? 0, text),
    SETRANGE: (db, key, [offset, text = '']) =>
      text === '' ? (get(db, key)?.length ?? 0) : overwrite(db, key, Number(offset), text),
    LPUSH: push('LEFT'),
    RPUSH: push('RIGHT'),
    LPUSHX: push('LEFT', false),
    RPUSHX: push('RIGHT', false),
    LPOP: pop('LEFT'),
    RPOP: pop('RIGHT'),
    LMOVE: move,
    RPOPLPUSH: move,
    LREM: removeElements,
    LTRIM: (db, key, args) => {
      const list = db.open(key, 'list');
      list.splice(0, list.length, ...range(list, args));
      return 'OK';
    },
    LSET: (db, key, [at, value = '']) => {
      const list = db.open(key, 'list');
      if (list.at(Number(at)) === undefined) fail();
      list.splice(Number(at), 1, value);
      return 'OK';
    },
    LINSERT: (db, key, [side, pivot = '', value = '']) => {
      const list = db.open(key, 'list');
      if (!list.includes(pivot)) return list.length === 0 ? 0 : -1;
      list.splice(list.indexOf(pivot) + Number(side === 'AFTER'), 0, value);
      return list.length;
    },
    HSET: (db, key, args) =>
      pairsOf(args).filter(([field, value]) => add(db.open(key, 'hash'), field, value) > 0).length,
    HSETNX: (db, key, [field = '', value = '']) =>
      db.open(key, 'hash').has(field) ? 0 : add(db.open(key, 'hash'), field, value),
    HINCRBY: (db, key, [field = '', amount]) => {
      const result = sum(db.open(key, 'hash').get(field), Number(amount));
      db.open(key, 'hash').set(field, String(result));
      return result;
    },
    HDEL: (db, key, fields) => count(fields, field => db.open(key, 'hash').delete(field)),
    SADD: (db, key, members) => {
      const all = db.open(key, 'set');
      return count(members, member => all.size < all.add(member).size);
    },
    SREM: (db, key, members) => count(members, member => db.open(key, 'set').delete(member)),
    SMOVE: (db, key, [target = '', member = '']) => {
      const source = db.find(key, 'set');
      if (source === undefined) return 0;
      const destination = db.open(target, 'set');
      if (!source.delete(member)) return 0;
      destination.add(member);
      return 1;
    },
    SUNIONSTORE: (db, key, sources) =>
      storeSet(
        db,
        key,
        sources.flatMap(source => membersOf(db, source)),
      ),
    SDIFFSTORE: (db, key, [first = '', second = '']) => {
      const [kept, removed] = [membersOf(db, first), membersOf(db, second)];
      return storeSet(
        db,
        key,
        kept.filter(member => !removed.includes(member)),
      );
    },
    ZADD: addScores,
    ZINCRBY: (db, key, [amount, member = '']) => {
      const score = (db.open(key, 'zset').get(member) ?? 0) + Number(amount);
      db.open(key, 'zset').set(member, score);
      return String(score);
    },
    ZREM: (db, key, members) => count(members, member => db.open(key, 'zset').delete(member)),
    ZPOPMIN: (db, key) => ({ scored: popScore(db, key, 0) }),
    ZPOPMAX: (db, key) => ({ scored: popScore(db, key, -1) }),
    ZREMRANGEBYSCORE: (db, key, [min, max]) =>
      ranked(db, key).filter(
        ([member, score]) =>
          score >= Number(min) && score <= Number(max) && db.open(key, 'zset').delete(member),
      ).length,
    ZUNIONSTORE: storeUnion,
  } satisfies Record<string, Run>),
);

interface BlockingPop {
  readonly type: 'list' | 'zset';
  /** Takes from a key that has an element. `args` are all arguments of the command. */
  readonly take: Run;
}

export const BLOCKING_POPS: ReadonlyMap<string, BlockingPop> = new Map(
  Object.entries({
    BLPOP: { type: 'list', take: (db, key) => [key, pop('LEFT')(db, key, [])] },
    BRPOP: { type: 'list', take: (db, key) => [key, pop('RIGHT')(db, key, [])] },
    BLMOVE: { type: 'list', take: (db, key, args) => move(db, key, args.slice(1)) },
    BRPOPLPUSH: { type: 'list', take: (db, key, args) => move(db, key, args.slice(1, 2)) },
    BLMPOP: { type: 'list', take: (db, key, args) => [key, pop(args.at(-3) ?? '')(db, key, args.slice(-1))] },
    BZPOPMIN: { type: 'zset', take: (db, key) => [key, ...popScore(db, key, 0)] },
    BZPOPMAX: { type: 'zset', take: (db, key) => [key, ...popScore(db, key, -1)] },
  } satisfies Record<string, BlockingPop>),
);
