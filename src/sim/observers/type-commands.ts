/**
 * Random commands that change values of every type.
 *
 * @module
 */
import { pick, type Random } from '../random.ts';

/** Only a few keys, so that commands often find values that others have written. */
const KEYS: Readonly<Record<string, readonly string[]>> = {
  list: ['l1', 'l2', 'l3'],
  hash: ['h1', 'h2'],
  set: ['s1', 's2', 's3'],
  zset: ['z1', 'z2', 'z3'],
  stream: ['x1', 'x2'],
  string: ['b1', 'b2'],
  hyperloglog: ['p1', 'p2'],
};
const ELEMENTS = 40;

class Draw {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  key(type: string): string {
    return pick(this.#random, KEYS[type] ?? []);
  }

  number(bound: number): string {
    return String(this.#random.below(bound));
  }

  element(): string {
    return `e${this.#random.below(ELEMENTS)}`;
  }

  elements(): string[] {
    return Array.from({ length: 1 + this.#random.below(6) }, () => this.element());
  }

  end(): string {
    return this.#random.chance(0.5) ? 'LEFT' : 'RIGHT';
  }
}

const TEMPLATES: readonly ((draw: Draw) => readonly string[])[] = [
  d => ['rpush', d.key('list'), ...d.elements()],
  d => ['lpush', d.key('list'), ...d.elements()],
  d => ['lrem', d.key('list'), '0', d.element()],
  d => ['linsert', d.key('list'), 'before', d.element(), d.element()],
  d => ['lmove', d.key('list'), d.key('list'), d.end(), d.end()],
  d => ['ltrim', d.key('list'), '0', d.number(30)],
  d => ['lmpop', '2', d.key('list'), d.key('list'), d.end(), 'COUNT', '3'],
  d => ['hset', d.key('hash'), d.element(), d.number(1000), d.element(), d.number(1000)],
  d => ['hdel', d.key('hash'), ...d.elements()],
  d => ['hincrbyfloat', d.key('hash'), d.element(), '0.1'],
  d => ['hsetex', d.key('hash'), 'PX', d.number(3000), 'FIELDS', '1', d.element(), d.number(1000)],
  d => ['hpexpire', d.key('hash'), d.number(3000), 'FIELDS', '2', d.element(), d.element()],
  d => ['hpersist', d.key('hash'), 'FIELDS', '1', d.element()],
  d => ['sadd', d.key('set'), ...d.elements()],
  d => ['spop', d.key('set')],
  d => ['spop', d.key('set'), '3'],
  d => ['smove', d.key('set'), d.key('set'), d.element()],
  d => ['sunionstore', d.key('set'), d.key('set'), d.key('set')],
  d => ['sdiffstore', d.key('set'), d.key('set'), d.key('set')],
  d => ['zadd', d.key('zset'), d.number(20), d.element(), `0.${d.number(1000)}`, d.element()],
  d => ['zincrby', d.key('zset'), '0.1', d.element()],
  d => ['zpopmin', d.key('zset'), d.number(4)],
  d => ['zunionstore', d.key('zset'), '2', d.key('zset'), d.key('set'), 'WEIGHTS', '0.5', '2'],
  d => ['zremrangebyrank', d.key('zset'), '20', '-1'],
  d => ['xadd', d.key('stream'), 'MAXLEN', '~', '150', '*', 'field', d.element()],
  d => ['xadd', d.key('stream'), '*', ...d.elements().flatMap(name => [name, d.number(9)])],
  d => ['xgroup', 'CREATE', d.key('stream'), 'group', '0', 'MKSTREAM'],
  d => ['xreadgroup', 'GROUP', 'group', d.element(), 'COUNT', '4', 'STREAMS', d.key('stream'), '>'],
  d => ['xautoclaim', d.key('stream'), 'group', d.element(), '100', '0', 'COUNT', '5'],
  d => ['xtrim', d.key('stream'), 'MAXLEN', d.number(100)],
  d => ['setbit', d.key('string'), d.number(500), d.number(2)],
  d => ['bitop', 'XOR', d.key('string'), d.key('string'), d.key('string')],
  d => ['bitfield', d.key('string'), 'INCRBY', 'u8', `#${d.number(20)}`, '77'],
  d => ['pfadd', d.key('hyperloglog'), ...d.elements()],
  d => ['pfmerge', d.key('hyperloglog'), d.key('hyperloglog')],
  d => ['geoadd', 'places', d.number(180), d.number(80), d.element()],
  d => ['geosearchstore', 'near', 'places', 'FROMLONLAT', d.number(90), '40', 'BYRADIUS', '3000', 'km'],
  d => ['sort', d.key('set'), 'ALPHA', 'DESC', 'LIMIT', '0', '9', 'STORE', 'sorted'],
  d => ['pexpire', d.key('list'), d.number(3000)],
  d => ['copy', d.key('stream'), 'x3', 'REPLACE'],
];

/** Returns the words of a random command, name first. */
export const typeCommand = (random: Random): readonly string[] => pick(random, TEMPLATES)(new Draw(random));

/** Writes values that depend on everything that could differ between two nodes: the order of `pairs`, random numbers, and time. */
const SCRIPT = `
local fields = {}
for i = 1, 6 do fields['f' .. (i * 7) % 5 .. ARGV[1]] = i end
for name, i in pairs(fields) do redis.call('rpush', KEYS[1], name .. i) end
redis.call('ltrim', KEYS[1], -20, -1)
redis.call('hset', KEYS[2], math.random(5), redis.call('time')[1], 'json', cjson.encode(fields))`;

export const scriptCommand = (random: Random): readonly string[] => [
  'eval',
  SCRIPT,
  '2',
  'order',
  'fields',
  new Draw(random).element(),
];
