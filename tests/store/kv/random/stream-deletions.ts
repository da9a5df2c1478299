/**
 * Random commands that remove stream entries together with their references in consumer groups, which Redis supports since 8.2.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const id = (r: Random) => `${1 + r.draw(12)}-1`;
const group = (r: Random) => r.pick(['g1', 'g2']);
const policy = (r: Random) => r.pick(['KEEPREF', 'delref', 'acked', 'acked']);

function ids(r: Random): readonly string[] {
  const some = r.several(4, () => r.pick([id(r), id(r), id(r), id(r), id(r), 'x']));
  return ['ids', r.pick([String(some.length), String(some.length), String(some.length), '1', '0']), ...some];
}

const trim = (r: Random) => [
  ...r.pick([
    ['maxlen', String(r.draw(9))],
    ['maxlen', '~', String(r.draw(9))],
    ['minid', id(r)],
    ['minid', '~', id(r)],
  ]),
  ...r.sometimes(6, 'limit', String(r.draw(20))),
];

export const STREAM_DELETION_TEMPLATES: readonly Template[] = [
  r => ['xadd', r.key(), `${1 + r.draw(40)}-1`, 'f', 'v'],
  r => ['xadd', r.key(), `${1 + r.draw(40)}-1`, 'f', 'v'],
  r => [
    'xadd',
    r.key(),
    ...r.sometimes(2, policy(r)),
    ...trim(r),
    ...r.sometimes(2, policy(r)),
    `${1 + r.draw(40)}-1`,
    'f',
    'v',
  ],
  r => ['xgroup', 'create', r.key(), group(r), '0'],
  r => ['xreadgroup', 'group', group(r), 'ann', 'count', '3', 'streams', r.key(), '>'],
  r => ['xreadgroup', 'group', group(r), 'bob', 'count', '2', 'streams', r.key(), '>'],
  r => ['xack', r.key(), group(r), id(r), id(r), id(r)],
  r => ['xdel', r.key(), id(r)],
  r => ['xdelex', r.key(), ...r.sometimes(2, policy(r)), ...ids(r), ...r.sometimes(6, policy(r))],
  r => ['xackdel', r.key(), group(r), ...r.sometimes(2, policy(r)), ...ids(r), ...r.sometimes(6, policy(r))],
  r => ['xtrim', r.key(), ...trim(r), ...r.sometimes(2, policy(r)), ...r.sometimes(9, policy(r))],
  r => ['xrange', r.key(), '-', '+'],
  r => ['xpending', r.key(), group(r)],
  r => ['xlen', r.key()],
];
