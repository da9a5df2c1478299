/**
 * Random calls of INCREX, which Redis supports since 8.8. Times are absolute, so that the replies do not depend on a clock.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const INTEGERS = [
  '0',
  '1',
  '-1',
  '7',
  '-20',
  '100',
  '9223372036854775807',
  '-9223372036854775808',
  '05',
  'x',
];
const DECIMALS = ['0', '1', '0.5', '-2.25', '1e3', '3.0', '1e17', 'nan', 'x'];

function increx(r: Random): readonly string[] {
  const isDecimal = r.pick([true, false]);
  const number = (): string => r.pick(isDecimal ? DECIMALS : INTEGERS);
  return [
    'increx',
    r.key(),
    ...(isDecimal ? ['byfloat', r.pick([number(), number(), '-inf'])] : r.sometimes(1, 'BYINT', number())),
    ...r.sometimes(2, 'ubound', r.pick([number(), number(), isDecimal ? 'inf' : '3'])),
    ...r.sometimes(2, 'lbound', number()),
    ...r.sometimes(2, 'saturate'),
    ...r.sometimes(3, r.pick(['exat', 'pxat']), r.pick(['4000000000', '4100000000000', '1', '0', 'x'])),
    ...r.sometimes(6, 'persist'),
    ...r.sometimes(4, 'enx'),
    ...r.sometimes(12, r.pick(['byint', 'ubound', 'nx', 'ex'])),
  ];
}

export const INCREX_TEMPLATES: readonly Template[] = [
  increx,
  increx,
  increx,
  increx,
  r => ['set', r.key(), r.pick([...INTEGERS, ...DECIMALS])],
  r => ['get', r.key()],
  r => ['expiretime', r.key()],
  r => ['lpush', r.key(), 'x'],
  r => ['del', r.key()],
];
