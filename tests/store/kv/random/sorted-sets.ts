/** @module Random commands about sorted sets. */
import type { Words } from '../replica.ts';
import type { Random, Template } from './random.ts';

const SCORES = [
  ...['0', '1', '2', '3', '-1', '1.5', '-0', '3.1', '1e3', '7362687959412738', '0.1', '1e-7', '1e17', '0x10'],
  ...['inf', '-inf', '+infinity', 'nan', 'x', '', '5.', '.5', '1e400', '123456789.123456789'],
];
const SCORE_ENDS = ['(1', '(0', '-inf', '+inf', '(inf', '(', '2', '1.5', ' 1', 'x', '', '(3.1', '10000'];
const LEX_ENDS = ['-', '+', '[a', '(a', '[b', '(c', '[', '(xyz', '[\xff', 'a', '', '++'];

/** Returns a valid number in most cases. */
const score = (r: Random) => r.pick(r.draw(5) === 0 ? SCORES : SCORES.slice(0, 8));
const member = (r: Random) => r.pick(['a', 'b', 'c', 'd', 'xyz', '', '1', '\xff\0']);
const scored = (r: Random) => [score(r), member(r)];
const ends = (r: Random, from: readonly string[]) => [r.pick(from), r.pick(from)];
const limit = (r: Random) =>
  r.sometimes(3, 'limit', r.pick(['0', '1', '2', '-1', 'x']), r.pick(['-1', '0', '1', '3']));
const withScores = (r: Random) => r.sometimes(2, 'withscores');

const range = (r: Random): Words => [
  ...r.pick([
    () => ends(r, ['0', '1', '2', '-1', '-2', '-100', '5', 'x']),
    () => [...ends(r, SCORE_ENDS), 'byscore'],
    () => [...ends(r, LEX_ENDS), 'bylex'],
  ])(),
  ...r.sometimes(3, 'rev'),
  ...limit(r),
];

/** Returns keys with their number in front. The number is sometimes wrong. */
function counted(r: Random): Words {
  const keys = r.several(3, () => r.key());
  return [r.draw(20) === 0 ? r.pick(['0', '5', 'x', '-1']) : String(keys.length), ...keys];
}

function combined(r: Random): Words {
  const keys = counted(r);
  const weights = Array.from({ length: keys.length - 1 }, () => score(r));
  return [
    ...keys,
    ...r.sometimes(3, 'weights', ...weights),
    ...r.sometimes(3, 'aggregate', r.pick(['sum', 'min', 'max', 'x'])),
  ];
}

export const SORTED_SET_TEMPLATES: readonly Template[] = [
  r => ['zadd', r.key(), ...r.several(4, () => scored(r))],
  r => ['zadd', r.key(), '0', member(r), '0', member(r), '0', member(r)],
  r => [
    ...['zadd', r.key(), ...r.several(2, () => r.pick(['nx', 'xx', 'gt', 'lt', 'ch', 'incr']))],
    ...r.several(2, () => scored(r)),
  ],
  r => ['zincrby', r.key(), ...scored(r)],
  r => ['zrem', r.key(), ...r.several(3, () => member(r))],
  r => ['zremrangebyrank', r.key(), r.position(), r.position()],
  r => ['zremrangebyscore', r.key(), ...ends(r, SCORE_ENDS)],
  r => ['zremrangebylex', r.key(), ...ends(r, LEX_ENDS)],
  r => ['zscore', r.key(), member(r)],
  r => ['zmscore', r.key(), ...r.several(3, () => member(r))],
  r => ['zcard', r.key()],
  r => [r.pick(['zrank', 'zrevrank']), r.key(), member(r)],
  r => ['zcount', r.key(), ...ends(r, SCORE_ENDS)],
  r => ['zlexcount', r.key(), ...ends(r, LEX_ENDS)],
  r => ['zrange', r.key(), ...range(r), ...withScores(r)],
  r => ['zrangestore', r.key(), r.key(), ...range(r)],
  r => ['zrevrange', r.key(), r.position(), r.position(), ...withScores(r)],
  r => [
    r.pick(['zrangebyscore', 'zrevrangebyscore']),
    ...[r.key(), ...ends(r, SCORE_ENDS), ...withScores(r), ...limit(r)],
  ],
  r => [r.pick(['zrangebylex', 'zrevrangebylex']), r.key(), ...ends(r, LEX_ENDS), ...limit(r)],
  r => [r.pick(['zpopmin', 'zpopmax']), r.key(), ...r.sometimes(2, r.position())],
  // A real server blocks if it finds no element, so the timeout is very short.
  r => [
    r.pick(['bzpopmin', 'bzpopmax']),
    ...r.several(3, () => r.key()),
    r.pick(['0.001', '.001', '-1', 'x']),
  ],
  r => [
    'bzmpop',
    r.pick(['0.001', '0.001', 'x']),
    r.pick(['1', '2', '0']),
    r.key(),
    r.key(),
    r.pick(['min', 'MAX', 'mid']),
  ],
  r => [
    ...['zmpop', ...counted(r), r.pick(['min', 'max', 'x'])],
    ...r.sometimes(3, 'count', r.pick(['0', '1', '3', 'x'])),
  ],
  r => ['zrandmember', r.key(), r.pick(['100', '0', 'x']), ...withScores(r)],
  r => [
    'zscan',
    r.key(),
    r.pick(['0', 'x']),
    ...r.sometimes(3, 'match', '[ab]*'),
    ...r.sometimes(3, 'count', '2'),
  ],
  r => [r.pick(['zunion', 'zinter']), ...combined(r), ...withScores(r)],
  r => ['zdiff', ...counted(r), ...withScores(r)],
  r => [r.pick(['zunionstore', 'zinterstore']), r.key(), ...combined(r)],
  r => ['zdiffstore', r.key(), ...counted(r)],
  r => ['zintercard', ...counted(r), ...r.sometimes(3, 'limit', r.pick(['0', '1', '2', '-1', 'x']))],
  r => ['sadd', r.key(), member(r), member(r)],
  r => ['zadd', 'long', '1', 'm'.repeat(63 + r.draw(3))],
  () => ['object', 'encoding', 'long'],
  () => ['del', 'long'],
  r => ['type', r.key()],
  r => ['del', r.key()],
];
