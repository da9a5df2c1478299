/**
 * Random commands about hashes.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const field = (r: Random) => r.pick(['f1', 'f2', 'f3', 'f4']);
const pairs = (r: Random) => r.several(3, () => [field(r), r.value()]);
const amount = (r: Random) => r.pick(['1', '-3.5', '2e3', '10.25', 'x', 'inf', '0.125']);

export const HASH_TEMPLATES: readonly Template[] = [
  r => [r.pick(['hset', 'hmset']), r.key(), ...pairs(r), ...r.sometimes(20, field(r))],
  r => ['hset', r.key(), ...pairs(r)],
  r => ['hsetnx', r.key(), field(r), r.value()],
  r => ['hdel', r.key(), field(r), field(r)],
  r => ['hincrby', r.key(), field(r), r.value()],
  // Uses a separate field, because this store adds other values exactly and Redis rounds them.
  r => ['hincrbyfloat', r.key(), 'amount', amount(r)],
  r => ['hgetall', r.key()],
  r => [r.pick(['hkeys', 'hvals', 'hlen']), r.key()],
  r => [r.pick(['hget', 'hexists', 'hstrlen']), r.key(), field(r)],
  r => ['hmget', r.key(), field(r), 'nosuch', field(r)],
  r => [
    'hscan',
    r.key(),
    r.pick(['0', '0', 'x']),
    ...r.sometimes(2, 'match', 'f[12]'),
    ...r.sometimes(3, 'count', r.position()),
  ],
  // Random choices whose result is always the same.
  r => [
    'hrandfield',
    r.key(),
    r.pick(['100', '0', 'x', '1 2']),
    ...r.sometimes(2, r.pick(['withvalues', 'nosuch'])),
  ],
];
