/**
 * Random commands about strings as bits.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const bit = (r: Random) => r.pick(['0', '1', '0', '1', '2', 'x']);
const width = (r: Random) =>
  r.pick(['u8', 'i8', 'u1', 'i5', 'u13', 'i32', 'u63', 'i64', 'u7', 'u64', 'i65', 'x8', 'i0']);
const offset = (r: Random) => r.pick(['0', '1', '7', '8', '13', '#1', '#2', '100', '-1', 'x', '#x']);
const number = (r: Random) =>
  r.pick(['0', '1', '-1', '100', '255', '-129', '70000', '-5000000000', '9223372036854775807', 'x']);

const read = (r: Random) => ['get', width(r), offset(r)];
const write = (r: Random) => [
  ...r.sometimes(3, 'overflow', r.pick(['wrap', 'SAT', 'fail', 'sat', 'fail', 'nosuch'])),
  r.pick(['set', 'INCRBY', 'incrby']),
  width(r),
  offset(r),
  number(r),
];

export const BIT_TEMPLATES: readonly Template[] = [
  r => [
    'set',
    r.key(),
    r.pick(['\xff\xf0\x00', '\x00\xff\xf0', '', '\xff', 'foobar', '\0\0', 'a'.repeat(40)]),
  ],
  r => ['setbit', r.key(), r.position(), bit(r)],
  r => ['getbit', r.key(), r.position()],
  r => [
    'bitcount',
    r.key(),
    ...r.sometimes(2, r.position(), r.position(), ...r.sometimes(2, r.pick(['bit', 'BYTE', 'x']))),
  ],
  r => ['bitpos', r.key(), bit(r)],
  r => [
    'bitpos',
    r.key(),
    bit(r),
    r.position(),
    ...r.sometimes(2, r.position(), ...r.sometimes(2, r.pick(['bit', 'BYTE', 'x']))),
  ],
  r => ['bitop', r.pick(['and', 'or', 'XOR', 'nosuch']), r.key(), ...r.several(3, () => r.key())],
  r => ['bitop', 'not', r.key(), r.key(), ...r.sometimes(10, r.key())],
  r => ['bitfield', r.key(), ...write(r)],
  r => ['bitfield', r.key(), ...r.several(3, () => r.pick([read, write])(r))],
  r => ['bitfield_ro', r.key(), ...r.several(3, () => read(r)), ...r.sometimes(10, ...write(r))],
  r => ['get', r.key()],
];
