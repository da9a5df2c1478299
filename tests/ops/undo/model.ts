/** @module A model of a store that shares no code with it, and random commands for both. */
import { fc } from '../../helpers/properties.ts';
import type { Words } from './served-store.ts';

/** The elements of a string, list, hash, set, sorted set or stream. The first letter of the key says which. */
export interface ModelValue {
  readonly items: readonly string[];
  readonly deadlineMs: number;
}

/** By `DATABASE KEY`. */
export type Model = Map<string, ModelValue>;

export interface Operation {
  readonly database: number;
  /** One command, or MULTI with its commands and EXEC. */
  readonly commands: readonly Words[];
  readonly apply: (model: Model) => void;
  /** The keys that it may write. */
  readonly keys: readonly string[];
  /** The keys on which its effect depends on what it finds there, or in another key. No undo knows what would have happened to them. */
  readonly reactive: readonly string[];
}

export const DATABASES = [0, 1, 5];
const TYPES = ['s', 'l', 'h', 'e', 'z', 'x'];
export const KEYS = TYPES.flatMap(type => [`${type}1`, `${type}2`]);
const keysIn = (database: number): string[] => KEYS.map(key => `${database} ${key}`);
export const ALL_KEYS = DATABASES.flatMap(keysIn);
const NEVER = -1;
const FAR_MS = Date.UTC(2100, 0);

function set(model: Model, name: string, value: ModelValue | undefined): void {
  const isEmpty = value?.items.length === 0 && !name.includes(' x');
  if (value === undefined || isEmpty) model.delete(name);
  else model.set(name, value);
}

const named = (items: readonly string[], name: string): string[] =>
  items.filter(item => item.split('=')[0] !== name);

function simple(database: number, key: string, verb: number, n: number): Operation {
  const name = `${database} ${key}`;
  const other = `${key[0]}${key.endsWith('1') ? 2 : 1}`;
  const to = DATABASES.filter(each => each !== database)[n % 2] ?? 0;
  const operation = (
    words: string,
    apply: Operation['apply'],
    reactive: readonly string[] = [],
  ): Operation => ({
    database,
    commands: [words.split(' ')],
    apply,
    keys: [name, ...reactive],
    reactive,
  });
  const adding = (words: string, change: (items: readonly string[]) => readonly string[]) =>
    operation(words, model => {
      const { items = [], deadlineMs = NEVER } = model.get(name) ?? {};
      set(model, name, { items: change(items), deadlineMs });
    });
  const existing = (
    words: string,
    change: (value: ModelValue) => Partial<ModelValue>,
    reactive: string[] = [],
  ) =>
    operation(
      words,
      model => {
        const value = model.get(name);
        if (value !== undefined) set(model, name, { ...value, ...change(value) });
      },
      reactive,
    );
  const removing = (words: string) => existing(words, ({ items }) => ({ items: named(items, `m${n}`) }));
  const shifting = (words: string) => existing(words, ({ items }) => ({ items: items.slice(1) }), [name]);
  const member = (words: string, item: string) =>
    adding(words, items => [...named(items, `m${n}`), item].sort());
  const moving = (words: string, target: string, keepsSource: boolean) =>
    operation(
      words,
      model => {
        if (!model.has(name) || model.has(target)) return;
        set(model, target, model.get(name));
        if (!keepsSource) model.delete(name);
      },
      [name, target],
    );
  if (verb === 0) return operation(`DEL ${key}`, model => model.delete(name));
  if (verb === 1)
    return existing(`PEXPIREAT ${key} ${FAR_MS + n}`, () => ({ deadlineMs: FAR_MS + n }), [name]);
  if (verb === 2) return moving(`MOVE ${key} ${to}`, `${to} ${key}`, false);
  if (verb === 3) return moving(`COPY ${key} ${other}`, `${database} ${other}`, true);
  const isRemoval = verb === 4;
  switch (key[0]) {
    case 's':
      return isRemoval
        ? operation(`SET ${key} v${n}`, model => set(model, name, { items: [`v${n}`], deadlineMs: NEVER }))
        : adding(`APPEND ${key} a${n}`, ([text = '']) => [`${text}a${n}`]);
    case 'l':
      return isRemoval ? shifting(`LPOP ${key}`) : adding(`RPUSH ${key} i${n}`, items => [...items, `i${n}`]);
    case 'h':
      return isRemoval ? removing(`HDEL ${key} m${n}`) : member(`HSET ${key} m${n} ${verb}`, `m${n}=${verb}`);
    case 'e':
      return isRemoval ? removing(`SREM ${key} m${n}`) : member(`SADD ${key} m${n}`, `m${n}`);
    case 'z':
      return isRemoval ? removing(`ZREM ${key} m${n}`) : member(`ZADD ${key} ${verb} m${n}`, `m${n}=${verb}`);
    default:
      return isRemoval
        ? existing(`XTRIM ${key} MAXLEN 0`, () => ({ items: [] }), [name])
        : adding(`XADD ${key} * f ${verb}${n}`, items => [...items, `${verb}${n}`]);
  }
}

function together(parts: readonly Operation[], commands: readonly Words[]): Operation {
  return {
    database: parts[0]?.database ?? 0,
    commands,
    apply: model => {
      for (const part of parts) part.apply(model);
    },
    keys: parts.flatMap(({ keys }) => keys),
    reactive: parts.flatMap(({ reactive }) => reactive),
  };
}

const callsOf = (parts: readonly Operation[]): Words[] =>
  parts.flatMap(({ database, commands }) => [['SELECT', String(database)], ...commands]);

/** The script does not declare its keys. */
const script = (parts: readonly Operation[]): Operation => {
  const calls = callsOf(parts).map(words => `redis.call(${words.map(word => `'${word}'`).join(', ')})`);
  return together(parts, [['EVAL', calls.join(' '), '0']]);
};

const transaction = (parts: readonly Operation[]): Operation =>
  together(parts, [['MULTI'], ...callsOf(parts), ['EXEC']]);

function flush(database: number, isAll: boolean): Operation {
  const keys = isAll ? ALL_KEYS : keysIn(database);
  const apply = (model: Model): void => {
    for (const key of keys) model.delete(key);
  };
  return { database, commands: [[isAll ? 'FLUSHALL' : 'FLUSHDB']], apply, keys, reactive: [] };
}

function swap(one: number): Operation {
  const other = one === 0 ? 5 : 0;
  const keys = [...keysIn(one), ...keysIn(other)];
  const apply = (model: Model): void => {
    for (const key of KEYS) {
      const [first, second] = [model.get(`${one} ${key}`), model.get(`${other} ${key}`)];
      set(model, `${one} ${key}`, second);
      set(model, `${other} ${key}`, first);
    }
  };
  return { database: 0, commands: [['SWAPDB', String(one), String(other)]], apply, keys, reactive: keys };
}

const database = fc.constantFrom(...DATABASES);
const SIMPLE = fc
  .tuple(database, fc.constantFrom(...KEYS), fc.nat(9), fc.nat(2))
  .map(args => simple(...args));
const WIDE = fc.oneof(
  fc.tuple(database, fc.boolean()).map(args => flush(...args)),
  database.map(swap),
);
const PARTS = fc.array(fc.oneof({ arbitrary: SIMPLE, weight: 30 }, WIDE), { minLength: 1, maxLength: 5 });

export const operations = (wideWeight: number): fc.Arbitrary<Operation> =>
  fc.oneof(
    { arbitrary: SIMPLE, weight: 20 },
    { arbitrary: PARTS.map(script), weight: 10 },
    { arbitrary: PARTS.map(transaction), weight: 10 },
    { arbitrary: WIDE, weight: wideWeight },
  );
