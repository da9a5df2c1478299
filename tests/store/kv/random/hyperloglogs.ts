/**
 * Random commands about HyperLogLogs.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const elements = (r: Random) => {
  const first = r.draw(40_000);
  return Array.from({ length: r.draw(200) }, (_, at) => `element ${first + at}`);
};

export const HYPERLOGLOG_TEMPLATES: readonly Template[] = [
  r => ['pfadd', r.key(), ...elements(r)],
  r => ['pfadd', r.key(), ...elements(r)],
  r => ['pfadd', r.key(), ...elements(r)],
  r => ['pfadd', r.key(), r.value()],
  r => ['pfcount', ...r.several(3, () => r.key())],
  r => ['pfmerge', ...r.several(4, () => r.key())],
  r => ['get', r.key()],
  r => ['strlen', r.key()],
  r => ['set', r.key(), 'no HyperLogLog'],
  r => ['del', r.key()],
];
