/**
 * Random commands on collections around the sizes up to which the store packs them, and on streams of several nodes.
 *
 * @module
 */
import type { Words } from '../replica.ts';
import type { Random, Template } from './random.ts';

/** From 255 bytes on, the length of a packed text takes three bytes. */
const LENGTHS = [0, 1, 5, 5, 5, 5, 13, 20, 40, 254, 255, 256];
const SCORES = [
  '0',
  '-0',
  '1',
  '255',
  '256',
  '-3',
  '1.5',
  '0.1',
  '1e300',
  'inf',
  '-inf',
  `${2 ** 48 - 1}`,
  `${2 ** 48}`,
];
const TYPE_LETTERS = ['h', 's', 'l', 'z', 'x'];

const keyOf = (r: Random, letter: string): string => `${letter}${r.draw(3)}`;
const anyKey = (r: Random): string => keyOf(r, r.pick(TYPE_LETTERS));
const name = (r: Random): string => (r.draw(8) === 0 ? text(r) : String(r.draw(r.pick([5, 300]))));
const text = (r: Random): string =>
  r.pick(['a', '\xff', '\0', '7']).repeat(r.draw(400) === 0 ? r.pick([4000, 70_000]) : r.pick(LENGTHS));
const score = (r: Random): string => (r.draw(2) === 0 ? r.pick(SCORES) : String(r.draw(2 ** 20)));
const some = (r: Random, make: () => string | Words): Words => r.several(r.pick([1, 1, 3, 30, 150]), make);
const place = (r: Random): string => String(r.draw(r.pick([4, 140])) * r.pick([1, -1]) || 0);
const id = (r: Random): string => `${r.draw(900)}-${r.draw(2)}`;

/** Appends ARGV[1] entries whose ids follow the last one. Every seventh entry has other names. */
const ADD_ENTRIES = `local ms = redis.call('incrby', KEYS[1] .. ':id', ARGV[1]) - ARGV[1]
for at = 1, ARGV[1] do redis.call('xadd', KEYS[1], (ms + at) .. '-*', at % 7 == 0 and 'other' or 'f', at % 9 == 0 and ARGV[2] or at) end`;

const PACKABLE_WRITES: readonly Template[] = [
  r => ['hset', keyOf(r, 'h'), ...some(r, () => [name(r), text(r)])],
  r => ['hdel', keyOf(r, 'h'), ...some(r, () => name(r))],
  r => ['hincrby', keyOf(r, 'h'), name(r), '1'],
  r => ['hpexpire', keyOf(r, 'h'), '30', 'fields', '1', name(r)],
  r => ['hpersist', keyOf(r, 'h'), 'fields', '1', name(r)],
  r => ['sadd', keyOf(r, 's'), ...some(r, () => name(r))],
  r => ['srem', keyOf(r, 's'), ...some(r, () => name(r))],
  r => ['spop', keyOf(r, 's'), String(r.draw(30))],
  r => ['smove', keyOf(r, 's'), keyOf(r, 's'), name(r)],
  r => [r.pick(['sunionstore', 'sinterstore', 'sdiffstore']), keyOf(r, 's'), keyOf(r, 's'), keyOf(r, 's')],
  r => [r.pick(['rpush', 'lpush']), keyOf(r, 'l'), ...some(r, () => name(r))],
  r => [r.pick(['rpop', 'lpop']), keyOf(r, 'l'), String(r.draw(r.pick([3, 90])))],
  r => ['lmove', keyOf(r, 'l'), keyOf(r, 'l'), r.pick(['left', 'right']), r.pick(['left', 'right'])],
  r => ['lset', keyOf(r, 'l'), place(r), text(r)],
  r => ['lrem', keyOf(r, 'l'), place(r), name(r)],
  r => ['linsert', keyOf(r, 'l'), 'after', name(r), text(r)],
  r => ['ltrim', keyOf(r, 'l'), place(r), place(r)],
  r => ['zadd', keyOf(r, 'z'), ...some(r, () => [score(r), name(r)])],
  r => ['zincrby', keyOf(r, 'z'), score(r), name(r)],
  r => ['zrem', keyOf(r, 'z'), ...some(r, () => name(r))],
  r => ['zremrangebyscore', keyOf(r, 'z'), score(r), score(r)],
  r => [r.pick(['zpopmin', 'zpopmax']), keyOf(r, 'z'), String(r.draw(9))],
  r => ['zunionstore', keyOf(r, 'z'), '2', keyOf(r, 'z'), keyOf(r, 's')],
  r => ['eval', ADD_ENTRIES, '1', keyOf(r, 'x'), String(r.draw(r.pick([5, 250]))), text(r)],
  r => ['xdel', keyOf(r, 'x'), ...some(r, () => id(r))],
  r => ['xtrim', keyOf(r, 'x'), 'maxlen', r.pick(['=', '~']), String(150 + r.draw(400))],
  r => ['xgroup', r.pick(['create', 'setid']), keyOf(r, 'x'), 'g', id(r)],
  r => ['xreadgroup', 'group', 'g', 'c', 'count', '30', 'streams', keyOf(r, 'x'), r.pick(['>', '0'])],
  r => {
    const letter = r.pick(TYPE_LETTERS);
    const keys = [keyOf(r, letter), keyOf(r, letter)];
    return r.draw(2) === 0 ? ['rename', ...keys] : ['copy', ...keys, 'replace'];
  },
  r =>
    r.pick([
      ['pexpire', anyKey(r), String(r.draw(900))],
      ['persist', anyKey(r)],
      ['del', anyKey(r)],
    ]),
  r =>
    r.pick([
      ['set', anyKey(r), text(r), 'px', '5'],
      ['move', anyKey(r), '1'],
      ['swapdb', '0', '1'],
    ]),
];

export const PACKABLE_READS: readonly Template[] = [
  r => [r.pick(['hgetall', 'hkeys', 'hlen']), keyOf(r, 'h')],
  r => ['hmget', keyOf(r, 'h'), ...some(r, () => name(r))],
  r => ['smembers', keyOf(r, 's')],
  r => ['smismember', keyOf(r, 's'), ...some(r, () => name(r))],
  r => ['lrange', keyOf(r, 'l'), place(r), place(r)],
  r => ['lindex', keyOf(r, 'l'), place(r)],
  r => ['lpos', keyOf(r, 'l'), name(r)],
  r => ['zrange', keyOf(r, 'z'), place(r), place(r), 'withscores', ...r.sometimes(2, 'rev')],
  r => ['zrangebyscore', keyOf(r, 'z'), `${r.pick(['', '('])}${score(r)}`, score(r)],
  r => [r.pick(['zrank', 'zscore']), keyOf(r, 'z'), name(r)],
  r =>
    r.pick([
      ['hscan', keyOf(r, 'h'), '0'],
      ['sscan', keyOf(r, 's'), '0'],
      ['zscan', keyOf(r, 'z'), '0'],
    ]),
  r => [r.pick(['xrange', 'xrevrange']), keyOf(r, 'x'), id(r), id(r), 'count', '120'],
  r => ['xinfo', 'stream', keyOf(r, 'x')],
  r =>
    r.pick([
      ['dump', anyKey(r)],
      ['object', 'encoding', anyKey(r)],
      ['memory', 'usage', anyKey(r)],
    ]),
];

/** Runs the commands in ARGV, each after the number of its words. With a key, the script goes on until a limit undoes it. */
const RUN_ALL = `local at, replies = 1, {}
while at <= #ARGV do local last = at + ARGV[at] replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, last)) at = last + 1 end
if KEYS[1] then ('x'):rep(2 ^ 29) end
return replies`;

/** Returns a command for the log: a write, a read, or a script of both. */
export function packableCommand(r: Random): Words {
  const plain = (): Words => r.pick(r.draw(4) === 0 ? PACKABLE_READS : PACKABLE_WRITES)(r);
  if (r.draw(8) > 0) return plain();
  const calls = Array.from({ length: 1 + r.draw(8) }, plain).filter(([command]) => command !== 'eval');
  const keys = r.sometimes(2, 'undone');
  return [
    'eval',
    RUN_ALL,
    String(keys.length),
    ...keys,
    ...calls.flatMap(words => [String(words.length), ...words]),
  ];
}
