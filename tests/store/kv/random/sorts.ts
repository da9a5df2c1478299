/** @module Random commands about sorting. */
import type { Words } from '../replica.ts';
import type { Random, Template } from './random.ts';

const element = (r: Random) => r.pick(['1', '2', '3', '10', '-5', '1.5', 'a', 'b', 'c', 'd', 'inf', '']);
const number = (r: Random) => r.pick(['1', '2', '3', '10', '-5', '1.5']);
const pattern = (r: Random) => r.pick(['weight_*', 'weight_*', 'hash_*->field', '*', 'hash_*->', 'nosuch_*']);

const options = (r: Random): Words => [
  // With ALPHA, Redis leaves the order of two elements with the same weight open.
  ...r.pick([() => r.sometimes(2, 'by', pattern(r)), () => r.sometimes(2, 'alpha')])(),
  ...r.sometimes(3, 'limit', r.pick(['0', '1', '-1', 'x', '5']), r.pick(['1', '2', '-1', '0'])),
  ...r.sometimes(3, 'get', pattern(r)),
  ...r.sometimes(3, 'get', r.pick(['#', 'fixed'])),
  ...r.sometimes(3, r.pick(['asc', 'desc'])),
];

/** Keys that each hold a single type, because the order of a set in Redis is arbitrary. */
const ORDERED_KEYS = ['list', 'sorted set'];

export const SORT_TEMPLATES: readonly Template[] = [
  r => ['rpush', r.key(), ...r.several(4, () => number(r))],
  r => ['rpush', r.key(), ...r.several(4, () => element(r))],
  r => ['zadd', r.key(), '1', number(r), '2', number(r), '3', element(r)],
  r => ['sadd', r.key(), ...r.several(4, () => number(r))],
  r => ['set', `weight_${element(r)}`, number(r)],
  r => ['hset', `hash_${element(r)}`, 'field', element(r)],
  r => ['sort', r.key(), ...options(r)],
  r => ['sort', r.key(), ...options(r)],
  r => ['sort', r.key(), ...options(r), 'store', r.key()],
  r => ['sort_ro', r.key(), ...options(r), ...r.sometimes(20, 'store', 'x')],
  r => ['rpush', 'list', element(r), element(r)],
  r => ['zadd', 'sorted set', number(r), element(r), number(r), element(r)],
  r => ['sort', r.pick(ORDERED_KEYS), ...options(r), 'by', 'nosort', ...r.sometimes(3, 'store', r.key())],
  r => ['rpush', 'letters', r.pick(['a', 'b', 'c', 'd'])],
  () => ['mset', 'rank_a', 'x', 'rank_b', 'B', 'rank_c', '', 'rank_d', 'xy'],
  r => [
    'sort',
    'letters',
    'by',
    'rank_*',
    'alpha',
    r.pick(['asc', 'desc']),
    ...r.sometimes(2, 'get', 'rank_*'),
  ],
  r => ['del', r.key(), ...r.sometimes(5, ...ORDERED_KEYS)],
  r => ['lrange', r.key(), '0', '-1'],
];
