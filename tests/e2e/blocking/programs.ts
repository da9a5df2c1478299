/**
 * Random steps for five connections that block, push, delete and publish.
 *
 * The steps leave out what `docs/develop/clients.md` lists as differences from Redis, and what Redis itself does in no fixed order.
 *
 * @module
 */
import type { Random, Template } from '../../store/kv/random/random.ts';
import type { Words } from '../../store/kv/replica.ts';

export const CONNECTIONS = 5;
export const CHANNEL = 'news';
const LISTS = ['l1', 'l2', 'l3'];
const SETS = ['z1', 'z2'];
export const STREAMS = ['s1', 's2'];
/** Consumers of one stream and of both streams have different groups. In Redis 8, a consumer that is woken in vain loses its place at its other stream. */
const OF_ONE = 'g';
const OF_BOTH = 'h';
export const GROUPS = [OF_ONE, OF_BOTH];
/** A key of any type. A client waits for it only alone, because Redis 7.0 and 8 disagree about a second key of the wrong type. */
const ANY = 'any';
const KEYS = [...LISTS, ...SETS, ...STREAMS, ANY];
const SIDES = ['LEFT', 'RIGHT'];
const SHORT_MS = 3;
const SHORT_TTL_MS = '1';

/** Runs its arguments as commands, which `;` separates, and drops their replies. */
const RUN_ALL =
  "local words = {} for _, word in ipairs(ARGV) do if word == ';' then redis.pcall(unpack(words)) words = {} else words[#words + 1] = word end end";
/** Returns each key with its type, whether it has a TTL, and its content. */
const DUMP_ALL = `local all = {} for _, key in ipairs(ARGV) do local type = redis.call('type', key).ok local content = {}
  if type == 'list' then content = redis.call('lrange', key, 0, -1) elseif type == 'zset' then content = redis.call('zrange', key, 0, -1, 'withscores')
  elseif type == 'stream' then content = { redis.call('xrange', key, '-', '+'), redis.pcall('xpending', key, 'g').err or redis.call('xpending', key, 'g') } end
  all[#all + 1] = { key, type, redis.call('pttl', key) > 0, content } end return all`;

export const FINAL_READ: Words = ['EVAL', DUMP_ALL, '0', ...KEYS];

export interface Step {
  /** The commands of one pipeline. None: the client disconnects, and a new one takes its place. */
  readonly commands: readonly Words[];
  /** Whether a blocking command of the step ends by its timeout before the next step. */
  readonly timesOut?: boolean;
  /** Whether commands follow a blocking command. */
  readonly hasTail?: boolean;
  readonly publishes?: boolean;
  /** A key that expires before the next step. */
  readonly expires?: string;
}

export class Steps {
  readonly #random: Random;
  #values = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * @param blocked number of blocked connections
   * @param isTailPending whether a blocked client has sent further commands. They run as soon as it is served, so the step must be one that
   *   no other command can interrupt.
   */
  next(connection: number, blocked: number, isTailPending: boolean): Step {
    const random = this.#random;
    const kind = random.draw(20);
    if (kind < 7 && blocked < CONNECTIONS - 1) return this.#blockingStep(isTailPending);
    // Redis serves the keys of a swapped database in the order of its hash table.
    if (kind === 7 && blocked <= 1) return { commands: [['SWAPDB', '0', '1']] };
    if (kind < 11) return { commands: [this.#plain()] };
    if (kind < 14) return { commands: this.#some(4, () => this.#plain()) };
    if (kind < 16) {
      const queued = this.#some(4, () => (random.draw(5) === 0 ? this.#blocking('0') : this.#plain()));
      return { commands: [['MULTI'], ...queued, ['EXEC']] };
    }
    if (kind < 18 || isTailPending) return { commands: [script(this.#some(3, () => this.#plain()))] };
    if (kind < 19) return { commands: this.#messages(connection), publishes: true };
    // A short TTL in the same script could end before a Redis on a loaded machine serves its clients.
    const key = random.pick(LISTS);
    const push = ['RPUSH', key, this.#value(), this.#value()];
    return { commands: [push, ['PEXPIRE', key, SHORT_TTL_MS]], expires: key };
  }

  #blockingStep(isTailPending: boolean): Step {
    const kind = isTailPending ? 0 : this.#random.draw(8);
    if (kind === 5) return { commands: [this.#blocking(String(SHORT_MS))], timesOut: true };
    if (kind === 6) return { commands: [this.#plain(), this.#blocking('0')] };
    if (kind === 7) return { commands: [this.#blocking('0'), this.#plain(), this.#plain()], hasTail: true };
    return { commands: [this.#blocking('0')] };
  }

  #blocking(timeoutMs: string): Words {
    const random = this.#random;
    const seconds = String(Number(timeoutMs) / 1000);
    const side = (): string => random.pick(SIDES);
    const count = random.sometimes(2, 'COUNT', '2');
    const lists = this.#keysOf(LISTS);
    const sets = this.#keysOf(SETS);
    const streams = this.#keysOf(STREAMS);
    const block = [...count, 'BLOCK', timeoutMs];
    const consumer = [
      'GROUP',
      streams.length > 1 ? OF_BOTH : OF_ONE,
      random.pick(['ada', 'bob']),
      ...random.sometimes(4, 'NOACK'),
    ];
    return random.pick<Words>([
      ['BLPOP', ...lists, seconds],
      ['BRPOP', ...lists, seconds],
      ['BLMOVE', this.#keyOf(LISTS), this.#keyOf(LISTS), side(), side(), seconds],
      ['BRPOPLPUSH', this.#keyOf(LISTS), this.#keyOf(LISTS), seconds],
      ['BLMPOP', seconds, String(lists.length), ...lists, side(), ...count],
      [random.pick(['BZPOPMIN', 'BZPOPMAX']), ...sets, seconds],
      ['BZMPOP', seconds, String(sets.length), ...sets, random.pick(['MIN', 'MAX']), ...count],
      ['XREAD', ...block, 'STREAMS', ...streams, ...streams.map(() => random.pick(['$', '$', '0']))],
      ['XREADGROUP', ...consumer, ...block, 'STREAMS', ...streams, ...streams.map(() => '>')],
    ]);
  }

  #plain(): Words {
    const random = this.#random;
    const list = (): string => this.#keyOf(LISTS);
    const values = (): Words => random.several(3, () => this.#value());
    const push: Template = () => [random.pick(['LPUSH', 'RPUSH']), list(), ...values()];
    const add: Template = () => [
      'ZADD',
      this.#keyOf(SETS),
      ...random.several(2, () => [String(random.draw(4)), this.#value()]),
    ];
    const append: Template = () => ['XADD', this.#keyOf(STREAMS), `${++this.#values}-1`, 'field', 'value'];
    const others: readonly Template[] = [
      () => [random.pick(['LPOP', 'RPOP', 'LLEN']), list()],
      () => ['LRANGE', list(), '0', '-1'],
      () => ['LMOVE', list(), list(), random.pick(SIDES), random.pick(SIDES)],
      () => ['SORT', list(), 'ALPHA', 'STORE', random.pick(LISTS)],
      () => [random.pick(['ZPOPMIN', 'ZCARD']), this.#keyOf(SETS)],
      () => ['ZUNIONSTORE', random.pick(SETS), '1', this.#keyOf(SETS)],
      () => [
        'XGROUP',
        'CREATE',
        this.#keyOf(STREAMS),
        random.pick(GROUPS),
        random.pick(['$', '0']),
        'MKSTREAM',
      ],
      () => ['XGROUP', 'DESTROY', this.#keyOf(STREAMS), random.pick(GROUPS)],
      () => ['DEL', random.pick(KEYS)],
      () => ['EXPIRE', random.pick(KEYS), '100000'],
      () => ['RENAME', random.pick(LISTS), list()],
      () => ['COPY', random.pick(LISTS), list(), 'REPLACE'],
      () => ['SET', ANY, 'text'],
      () => (random.draw(3) === 0 ? ['FLUSHALL', 'ASYNC'] : ['EXISTS', random.pick(KEYS)]),
    ];
    return random.pick([
      push,
      push,
      push,
      add,
      append,
      random.pick(others),
      random.pick(others),
      random.pick(others),
    ])(random);
  }

  /** Each message names its connection, because only the messages of one connection have an order. */
  #messages(connection: number): readonly Words[] {
    const random = this.#random;
    const one = (): Words => {
      const publish = ['PUBLISH', CHANNEL, `${connection}:${this.#value()}`];
      return random.draw(2) === 0 ? publish : script([publish]);
    };
    const commands = this.#some(4, one);
    return random.draw(3) === 0 ? [['MULTI'], ...commands, ['EXEC']] : commands;
  }

  #keyOf(keys: readonly string[]): string {
    return this.#random.draw(10) === 0 ? ANY : this.#random.pick(keys);
  }

  #keysOf(keys: readonly string[]): Words {
    return this.#random.draw(10) === 0
      ? [ANY]
      : [...new Set(this.#random.several(3, () => this.#random.pick(keys)))];
  }

  #value(): string {
    return `v${++this.#values}`;
  }

  #some(most: number, make: () => Words): readonly Words[] {
    return Array.from({ length: 1 + this.#random.draw(most) }, make);
  }
}

const script = (commands: readonly Words[]): Words => [
  'EVAL',
  RUN_ALL,
  '0',
  ...commands.flatMap(words => [...words, ';']),
];
