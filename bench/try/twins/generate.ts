/**
 * Draws twins: a correct program, and the same program after one mechanical change that makes it wrong. Everything else that is drawn
 * must not matter to the verdict.
 *
 * @module
 */
import { AssertionError } from 'node:assert';
import { createHash } from 'node:crypto';

export type Client = 'ioredis' | 'node-redis';
export type Runner =
  | 'explore'
  | 'script'
  | 'bundle'
  | 'node:test'
  | 'uvu'
  | 'tape'
  | `${'mocha' | 'jest' | 'vitest'}${'' | ', older'}`
  | 'vitest, vmThreads';

export interface Variation {
  readonly client: Client;
  readonly runner: Runner;
  /** False: `try` runs with `--no-source-lines`. */
  readonly hasHook: boolean;
  readonly keys: readonly [string, string, string];
  readonly id: string;
  readonly testName: string;
  readonly hasTtl: boolean;
  readonly hasExtraWrites: boolean;
  readonly checksResult: boolean;
  /** Whether the runner retries failed tests, and loads a plug-in with hooks around each test. */
  readonly hasPlugIn: boolean;
  /** A line of the program and of its test. */
  readonly comment: string;
  /** The file of the program. */
  readonly fileName: string;
  /** The message of the error that the program throws in place of the error of a call. Null: it throws that error. */
  readonly errorText: string | null;
  /** What the caller of the program does in a `finally` block. */
  readonly cleanUp: 'nothing' | 'FLUSHDB' | 'DEL';
  /** The code for the value of a lock. */
  readonly token: string;
  /** Number of operations that run at once, each on keys of its own. */
  readonly parallel: number;
}

/** Reads the store, without faults. */
export type Read = (...words: readonly string[]) => Promise<unknown>;

interface Family {
  /** Returns the statements of the program. */
  readonly body: (write: Writer, isWrong: boolean) => readonly string[];
  /** A call, and its reply after a complete run. */
  readonly result: (write: Writer) => readonly [readonly string[], string];
  /** Whether the data is right, wherever the program has stopped. `error`: what the program has thrown. */
  readonly holds: (read: Read, variation: Variation, error: unknown) => Promise<boolean>;
  /** Set if the client matters: ioredis resends calls and only logs errors, and node-redis does neither. */
  readonly client?: Client;
  /** Set if only two requests at once show the bug. `try` starts the second one as a copy of a test. */
  readonly needsRace?: true;
  /** Set if the wrong twin mishandles the error of this command. Without the hook, `try` can only list the failure that follows. */
  readonly failedCall?: string;
}

/** Writes calls as the code of one client. A word that begins with `$` is a variable. */
class Writer {
  readonly drawn: Variation;

  constructor(drawn: Variation) {
    this.drawn = drawn;
  }

  #list(words: readonly string[]): string {
    const codeOf = (word: string): string => {
      if (word.startsWith('$')) return word.slice(1);
      const isKey = this.drawn.keys.some(key => word === key || word.startsWith(`${key}:`));
      return `${isKey ? 'prefix + ' : ''}${JSON.stringify(word)}`;
    };
    return words.map(codeOf).join(', ');
  }

  call(...words: readonly string[]): string {
    const list = this.#list(words);
    return this.drawn.client === 'ioredis'
      ? `await redis.call(${list})`
      : `await redis.sendCommand([${list}])`;
  }

  /** ioredis retries by itself. */
  retried(...words: readonly string[]): string {
    const call = this.call(...words);
    return this.drawn.client === 'ioredis' ? call : `await retry(async () => ${call})`;
  }

  together(isSplit: boolean, ...calls: readonly (readonly string[])[]): readonly string[] {
    if (isSplit) return calls.map(words => this.call(...words));
    const add = (words: readonly string[]): string =>
      this.drawn.client === 'ioredis' ? `.call(${this.#list(words)})` : `.addCommand([${this.#list(words)}])`;
    return [`await redis.multi()${calls.map(add).join('')}.exec()`];
  }

  /** Writes the first data, with a TTL if one was drawn. */
  prepare(name: string, key: string, ...values: readonly string[]): readonly string[] {
    const expire = this.drawn.hasTtl ? [['EXPIRE', key, '3600']] : [];
    return this.together(false, ['DEL', key], [name, key, ...values], ...expire);
  }

  /** Runs the calls of a script once for the id, or each time without the guard. */
  script(hasGuard: boolean, calls: string): string {
    const { keys, id, hasExtraWrites } = this.drawn;
    const guard = hasGuard ? "if not redis.call('SET', KEYS[3], 1, 'NX') then return 0 end " : '';
    const notes = hasExtraWrites
      ? "redis.call('HSET', 'notes', 'item', 'tea') redis.call('SADD', 'noted', 'x') "
      : '';
    return this.retried('EVAL', `${guard}${notes}${calls} return 1`, '3', ...keys, id);
  }
}

const expiresOrIsMissing: Family['holds'] = async (read, { keys }) => (await read('TTL', keys[0])) !== -1;

/** By the change that makes the program wrong. */
export const FAMILIES = {
  'SET … EX is split': {
    body: (write, isWrong) => {
      const [key] = write.drawn.keys;
      const split = [write.call('SET', key, 'active'), write.call('EXPIRE', key, '600')];
      return isWrong ? split : [write.call('SET', key, 'active', 'EX', '600')];
    },
    result: ({ drawn }) => [['GET', drawn.keys[0]], 'active'],
    holds: expiresOrIsMissing,
  },
  'no MULTI around a write and its EXPIRE': {
    body: (write, isWrong) => {
      const { keys, id } = write.drawn;
      return write.together(isWrong, ['HSET', keys[0], 'user', id], ['EXPIRE', keys[0], '600']);
    },
    result: ({ drawn }) => [['HGET', drawn.keys[0], 'user'], drawn.id],
    holds: expiresOrIsMissing,
  },
  'no MULTI around a move': {
    body: (write, isWrong) => {
      const { keys, id } = write.drawn;
      const move = write.together(isWrong, ['SREM', keys[0], id], ['SADD', keys[1], id]);
      return [...write.prepare('SADD', keys[0], id), ...move];
    },
    result: ({ drawn }) => [['SMEMBERS', drawn.keys[1]], drawn.id],
    holds: async (read, { keys }) => (await read('EXISTS', keys[0], keys[1])) === 1,
  },
  'no MULTI around a record and its index': {
    body: (write, isWrong) => {
      const { keys, id } = write.drawn;
      return write.together(isWrong, ['HSET', `${keys[0]}:${id}`, 'name', 'ann'], ['SADD', keys[1], id]);
    },
    result: ({ drawn }) => [['SMEMBERS', drawn.keys[1]], drawn.id],
    holds: async (read, { keys, id }) => (await read('EXISTS', `${keys[0]}:${id}`, keys[1])) !== 1,
  },
  'no MULTI around a message and its place in the queue': {
    body: (write, isWrong) => {
      const { keys, id } = write.drawn;
      return write.together(isWrong, ['ZADD', keys[0], '5', id], ['HSET', keys[1], id, 'hello']);
    },
    result: ({ drawn }) => [['HGET', drawn.keys[1], drawn.id], 'hello'],
    holds: async (read, { keys }) => (await read('EXISTS', keys[0], keys[1])) !== 1,
  },
  'no script around a transfer': {
    body: (write, isWrong) => {
      const [from, to] = write.drawn.keys;
      const script = write.script(
        true,
        "redis.call('DECRBY', KEYS[1], 30) redis.call('INCRBY', KEYS[2], 30)",
      );
      const split = [write.call('DECRBY', from, '30'), write.call('INCRBY', to, '30')];
      return [...write.prepare('SET', from, '100'), ...(isWrong ? split : [script])];
    },
    result: ({ drawn }) => [['GET', drawn.keys[1]], '30'],
    holds: async (read, { keys }) =>
      Number(await read('GET', keys[0])) + Number(await read('GET', keys[1])) === 100,
  },
  'no guard against a second charge': {
    body: (write, isWrong) => [
      ...write.prepare('SET', write.drawn.keys[0], '100'),
      write.script(!isWrong, "redis.call('DECRBY', KEYS[1], 30)"),
    ],
    result: ({ drawn }) => [['GET', drawn.keys[0]], '70'],
    holds: async (read, { keys }) => Number(await read('GET', keys[0])) >= 70,
  },
  'no guard against a second job': {
    body: (write, isWrong) => [
      ...write.prepare('RPUSH', write.drawn.keys[0], 'first'),
      write.script(!isWrong, "redis.call('RPUSH', KEYS[1], ARGV[1])"),
    ],
    result: ({ drawn }) => [['LLEN', drawn.keys[0]], '2'],
    holds: async (read, { keys }) => Number(await read('LLEN', keys[0])) <= 2,
  },
  'a job is popped instead of moved': {
    body: (write, isWrong) => {
      const {
        keys: [jobs, active, done],
        id,
        hasExtraWrites,
      } = write.drawn;
      const blocking = `(${write.retried('BLPOP', active, jobs, '0.01')})?.[1]`;
      const pop = hasExtraWrites ? blocking : write.retried('LPOP', jobs);
      const left = write.retried('LINDEX', active, '0');
      const move = `(${write.retried('LMOVE', jobs, active, 'LEFT', 'RIGHT')}) ??\n    (${left})`;
      return [
        ...write.prepare('RPUSH', jobs, id),
        `for (let job; (job = ${isWrong ? pop : move}); ) {`,
        write.retried('SADD', done, '$job'),
        ...(isWrong ? [] : [write.retried('LREM', active, '1', '$job')]),
        '}',
      ];
    },
    result: ({ drawn }) => [['SMEMBERS', drawn.keys[2]], drawn.id],
    holds: async (read, { keys }) => Number(await read('EXISTS', ...keys)) > 0,
  },
  'no MULTI around the count of a limiter and its EXPIRE': {
    body: (write, isWrong) => {
      const [key] = write.drawn.keys;
      return write.together(isWrong, ['INCR', key], ['EXPIRE', key, '60']);
    },
    result: ({ drawn }) => [['EXISTS', drawn.keys[0]], '1'],
    holds: expiresOrIsMissing,
    client: 'ioredis',
  },
  'no MULTI around the log of a limiter and its EXPIRE': {
    body: (write, isWrong) => {
      const { keys, id } = write.drawn;
      const calls = write.together(
        isWrong,
        ['ZREMRANGEBYSCORE', keys[0], '0', '$String(now - 60000)'],
        ['ZADD', keys[0], '$String(now)', id],
        ['EXPIRE', keys[0], '60'],
      );
      return ['const now = Date.now()', ...calls];
    },
    result: ({ drawn }) => [['ZCARD', drawn.keys[0]], '1'],
    holds: expiresOrIsMissing,
  },
  'a failed read counts as 0': {
    body: (write, isWrong) => {
      const [key] = write.drawn.keys;
      const read = isWrong ? `${write.call('GET', key)}.catch(() => 0)` : write.retried('GET', key);
      return [...write.prepare('SET', key, '100'), `assert.equal(${read}, '100')`];
    },
    result: ({ drawn }) => [['GET', drawn.keys[0]], '100'],
    holds: async (_read, _variation, error) => !(error instanceof AssertionError),
    client: 'node-redis',
    failedCall: 'get',
  },
  'no error listener': {
    body: write => [write.retried('SET', write.drawn.keys[0], 'active')],
    result: ({ drawn }) => [['GET', drawn.keys[0]], 'active'],
    holds: async () => true,
    client: 'node-redis',
    failedCall: 'set',
  },
  'a lock is taken with EXISTS and SET': {
    body: (write, isWrong) => {
      const { keys, token } = write.drawn;
      const set = ['SET', keys[0], '$token', 'PX', '60000'];
      const take = isWrong
        ? [`if (${write.call('EXISTS', keys[0])}) return`, write.call(...set)]
        : [`if (!(${write.call(...set, 'NX')})) return`];
      const free = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
      return [`const token = ${token}`, ...take, write.call('EVAL', free, '1', keys[0], '$token')];
    },
    result: ({ drawn }) => [['EXISTS', drawn.keys[0]], '0'],
    holds: expiresOrIsMissing,
    needsRace: true,
  },
} as const satisfies Record<string, Family>;

export const needsRace = (change: Change): boolean => 'needsRace' in FAMILIES[change];

export const failedCallOf = (change: Change): string | undefined => (FAMILIES[change] as Family).failedCall;

export const isSuite = (runner: Runner): boolean => !['explore', 'script', 'bundle'].includes(runner);

export type Change = keyof typeof FAMILIES;

export interface Twins {
  readonly seed: number;
  readonly change: Change;
  readonly variation: Variation;
  /** The text of a CommonJS module that exports `open`, `work`, `cleanUp` and `close`. */
  readonly correct: string;
  readonly wrong: string;
}

function moduleOf(change: Change, variation: Variation, isWrong: boolean): string {
  const write = new Writer(variation);
  const [words, expected] = FAMILIES[change].result(write);
  const statements = [
    ...FAMILIES[change].body(write, isWrong),
    ...(variation.hasExtraWrites ? [write.call('HSET', 'stats', 'last', 'today')] : []),
    ...(variation.checksResult
      ? [`assert.equal(String(${write.call(...words)}), ${JSON.stringify(expected)})`]
      : []),
  ];
  const listener = isWrong && change === 'no error listener' ? '' : ".on('error', () => {})";
  const open =
    variation.client === 'ioredis'
      ? `new (require('ioredis'))(url, { retryStrategy: () => 1 })${listener}`
      : `require('redis').createClient({ url, socket: { reconnectStrategy: 1 } })${listener}.connect()`;
  const { comment, errorText, cleanUp, parallel, keys } = variation;
  const replaced = errorText === null ? 'reason' : `new Error(${JSON.stringify(errorText)})`;
  const cleaning = { nothing: '', FLUSHDB: write.call('FLUSHDB'), DEL: write.call('DEL', ...keys) }[cleanUp];
  return `const assert = require('node:assert');
${comment}
const retry = call => call().catch(call);
exports.open = async url => ${open};
exports.close = redis => (redis.destroy ? redis.isOpen && redis.destroy() : redis.disconnect());
exports.cleanUp = async (redis, prefix = '') => { ${cleaning} };
const operate = async (redis, prefix) => {
${statements.map(statement => `  ${statement};`).join('\n')}
};
exports.work = async redis => {
  const prefixes = Array.from({ length: ${parallel} }, (_, at) => (at === 0 ? '' : \`p\${at}:\`));
  const ends = await Promise.allSettled(prefixes.map(prefix => operate(redis, prefix)));
  const reason = ends.find(end => end.status === 'rejected')?.reason;
  if (reason) throw reason instanceof assert.AssertionError ? reason : ${replaced};
};
`;
}

const KEYS = [
  ['open', 'shipped', 'done'],
  ['lock', 'cache', 'marker'],
  ['s3uploads', 'oauth2', 'queue1'],
  ['app:eu:rate', 'app:eu:signal', 'app:eu:tmp'],
  ['{shop}:größe', '{shop}:订单', '{shop}:seen'],
] as const;
const IDS = ['4711', '7', 'inv-4711', 'ann', '3f2b8c1e-9a4d-4e7b-8c2a-5d6e7f809a1b'] as const;
const TEST_NAMES = ['works', 'a > b (2)', 'ships “größe”'] as const;

const COMMENTS = [
  '',
  '// must not throw error for an unknown id',
  '/* if (err) throw err; assert(!err) */',
] as const;
const FILE_NAMES = ['twin.cjs', 'ab-test.cjs', 'test_mode.cjs', 'order-spec.cjs', 'api.spec.cjs'] as const;
const ERROR_TEXTS = [null, 'the shop is closed', 'AssertionError: NOSCRIPT after ECONNRESET'] as const;
const TOKENS = ["'1'", "require('node:crypto').randomUUID()", `'{"owner":"worker-7"}'`] as const;

/** The changes take turns. A process that dies needs another runner than `explore`, and a race needs a test. */
export function twinsOf(seed: number, runner: Runner, hasHook = true): Twins {
  const bytes = [...createHash('sha256').update(String(seed)).digest()];
  const draw = <Item>(items: readonly [Item, ...Item[]]): Item =>
    items[(bytes.pop() ?? 0) % items.length] ?? items[0];
  const changes = (Object.keys(FAMILIES) as Change[]).filter(
    each => (each !== 'no error listener' || runner !== 'explore') && (!needsRace(each) || isSuite(runner)),
  );
  const change = changes[seed % changes.length] ?? 'SET … EX is split';
  const family: Family = FAMILIES[change];
  const variation: Variation = {
    runner,
    hasHook,
    client: family.client ?? draw<Client>(['ioredis', 'node-redis']),
    keys: draw<Variation['keys']>(KEYS),
    id: draw<string>(IDS),
    testName: draw<string>(TEST_NAMES),
    hasTtl: draw([false, true]),
    hasExtraWrites: draw([false, true]),
    checksResult: draw([false, true]),
    hasPlugIn: draw([false, true]),
    comment: draw<string>(COMMENTS),
    fileName: draw<string>(FILE_NAMES),
    errorText: draw<string | null>(ERROR_TEXTS),
    cleanUp: draw(['nothing', 'FLUSHDB', 'DEL']),
    token: draw<string>(TOKENS),
    parallel: draw([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]),
  };
  return {
    seed,
    change,
    variation,
    correct: moduleOf(change, variation, false),
    wrong: moduleOf(change, variation, true),
  };
}
