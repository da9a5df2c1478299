/**
 * Random commands about expiring hash fields, which Redis supports since 7.4 and 8.0. Times are absolute, so that the replies do not depend
 * on a clock.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const field = (r: Random) => r.pick(['f1', 'f2', 'f3', 'f4', 'f5']);
const fields = (r: Random) => {
  const names = r.several(4, () => field(r));
  return ['fields', r.pick([String(names.length), String(names.length), '1', '0']), ...names];
};
const pairs = (r: Random) => {
  const words = r.several(3, () => [field(r), r.value()]);
  return ['FIELDS', r.pick([String(words.length / 2), String(words.length / 2), '2']), ...words];
};
/** Unix times in the distant future or in the past. */
const second = (r: Random) => r.pick(['4000000000', '4100000000', '4200000000', '1', 'x', '-1']);
const condition = (r: Random) => r.sometimes(2, r.pick(['nx', 'xx', 'gt', 'lt', 'ex']));
const expiry = (r: Random) =>
  r.pick([
    ['exat', second(r)],
    ['pxat', `${second(r)}000`],
    [r.pick(['ex', 'px']), '0'],
    [r.pick(['persist', 'keepttl'])],
  ]);

export const HASH_FIELD_TEMPLATES: readonly Template[] = [
  r => ['hexpireat', r.key(), second(r), ...condition(r), ...fields(r)],
  r => [r.pick(['hexpire', 'hpexpire']), r.key(), r.pick(['0', 'x']), ...condition(r), ...fields(r)],
  r => ['hpexpireat', r.key(), `${second(r)}123`, ...fields(r), ...condition(r)],
  r => [r.pick(['hexpiretime', 'hpexpiretime']), r.key(), ...fields(r)],
  r => ['hpersist', r.key(), ...fields(r)],
  r => ['hgetdel', r.key(), ...fields(r)],
  r => ['hgetex', r.key(), ...r.sometimes(2, ...expiry(r)), ...fields(r), ...r.sometimes(5, ...expiry(r))],
  r => [
    'hsetex',
    r.key(),
    ...r.sometimes(3, r.pick(['fxx', 'fnx', 'nx'])),
    ...r.sometimes(2, ...expiry(r)),
    ...pairs(r),
  ],
];
