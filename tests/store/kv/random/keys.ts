/**
 * Random commands about keys of any type.
 *
 * @module
 */
import type { Template } from './random.ts';

export const KEY_TEMPLATES: readonly Template[] = [
  r => ['del', r.key(), r.key()],
  r => ['exists', r.key(), r.key()],
  r => ['type', r.key()],
  r => ['rename', r.key(), r.key()],
  r => ['renamenx', r.key(), r.key()],
  r => ['copy', r.key(), r.key(), 'replace'],
  r => ['expire', r.key(), r.seconds(), r.pick(['nx', 'xx', 'gt', 'lt'])],
  r => ['persist', r.key()],
  r => ['ttl', r.key()],
  () => ['dbsize'],
  () => ['keys', '*'],
];
