/** @module Random commands about sets. */
import type { Random, Template } from './random.ts';

const members = (r: Random) => r.several(4, () => r.value());
const keys = (r: Random) => r.several(3, () => r.key());

export const SET_TEMPLATES: readonly Template[] = [
  r => ['sadd', r.key(), ...members(r)],
  r => ['sadd', r.key(), ...members(r)],
  r => ['srem', r.key(), r.value(), r.value()],
  r => [r.pick(['smembers', 'scard']), r.key()],
  r => ['sismember', r.key(), r.value()],
  r => ['smismember', r.key(), ...members(r)],
  r => ['smove', r.key(), r.key(), r.value()],
  r => [r.pick(['sinter', 'sunion', 'sdiff']), ...keys(r)],
  r => [r.pick(['sinterstore', 'sunionstore', 'sdiffstore']), r.key(), ...keys(r)],
  r => [
    'sintercard',
    r.pick(['1', '2', '2', '3', '0', 'x']),
    r.key(),
    r.key(),
    ...r.sometimes(2, 'limit', r.position()),
  ],
  r => [
    'sscan',
    r.key(),
    r.pick(['0', '0', 'x']),
    'count',
    r.pick(['100', '0', 'x']),
    ...r.sometimes(2, 'match', '*[0-9]*'),
  ],
  // Random choices whose result is always the same.
  r => [r.pick(['spop', 'srandmember']), r.key(), r.pick(['100', '0', 'x']), ...r.sometimes(20, '1')],
];
