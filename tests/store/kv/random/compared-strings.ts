/**
 * Random commands that compare strings, which Redis supports since 8.4. Times are absolute, so that the replies do not depend on a clock.
 *
 * @module
 */
import { digestOf } from '../../../../src/store/kv/bytes/xxh3.ts';
import type { Random, Template } from './random.ts';

const WORDS = ['ifeq', 'IFNE', 'ifdeq', 'ifdne'] as const;

function comparison(r: Random, ...others: readonly string[]): readonly string[] {
  const word = r.pick(WORDS);
  const value = r.value();
  const isDigest = word.startsWith('ifd');
  return [
    word,
    isDigest ? r.pick([digestOf(value), digestOf(value).toUpperCase(), digestOf(value), ...others]) : value,
  ];
}

const expiry = (r: Random) =>
  r.pick([
    ['exat', '4000000000'],
    ['pxat', '4100000000000'],
    ['keepttl'],
    ['exat', '1'],
    ['exat', '0'],
    ['ex'],
  ]);

export const COMPARED_STRING_TEMPLATES: readonly Template[] = [
  // Redis sends two replies to SET … GET with an invalid digest, so this command uses only valid ones.
  r => ['set', r.key(), r.value(), 'get', ...comparison(r), ...r.sometimes(4, ...expiry(r))],
  r => ['set', r.key(), r.value(), ...comparison(r, 'short'), ...r.sometimes(4, ...expiry(r))],
  r => ['set', r.key(), r.value()],
  r => ['delex', r.key(), ...r.sometimes(2, ...comparison(r, 'short')), ...r.sometimes(9, 'x')],
  r => ['delex', r.key(), r.pick(['ifeq', 'other']), r.value()],
  r => ['digest', r.key()],
  r => ['lpush', r.key(), r.value()],
  r => {
    const pairs = r.several(3, () => [r.key(), r.value()]);
    const count = r.pick([pairs.length / 2, pairs.length / 2, pairs.length / 2, 0, 2]);
    const options = [...r.sometimes(3, r.pick(['nx', 'xx', 'get'])), ...r.sometimes(2, ...expiry(r))];
    return ['msetex', String(count), ...pairs, ...options];
  },
  r => ['get', r.key()],
  r => ['expiretime', r.key()],
];
