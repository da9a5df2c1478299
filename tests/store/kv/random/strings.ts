/**
 * Random commands about strings and their bits.
 *
 * @module
 */
import type { Template } from './random.ts';

export const STRING_TEMPLATES: readonly Template[] = [
  r => ['set', r.key(), r.value()],
  r => ['set', r.key(), r.value(), r.pick(['nx', 'xx', 'get', 'keepttl'])],
  r => ['set', r.key(), r.value(), 'ex', r.seconds()],
  r => ['get', r.key()],
  r => ['getset', r.key(), r.value()],
  r => ['getdel', r.key()],
  r => ['append', r.key(), r.value()],
  r => ['incr', r.key()],
  r => ['incrby', r.key(), r.value()],
  r => ['decrby', r.key(), r.value()],
  r => ['setrange', r.key(), r.position(), r.value()],
  r => ['getrange', r.key(), r.position(), r.position()],
  r => ['setbit', r.key(), r.position(), r.pick(['0', '1'])],
  r => ['bitcount', r.key()],
  r => ['mset', r.key(), r.value(), r.key(), r.value()],
  r => ['msetnx', r.key(), r.value(), r.key(), r.value()],
  r => ['mget', r.key(), r.key(), r.key()],
];
