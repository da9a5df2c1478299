/**
 * Random commands about streams. All IDs are given, because generated IDs contain the time.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

const id = (r: Random) =>
  r.pick([
    '1-1',
    '1-2',
    '2',
    '2-5',
    '3-0',
    '3-1',
    '4-4',
    '5',
    '6-1',
    '7-9',
    '8',
    '9-1',
    '0-1',
    '0',
    'x',
    '5-5-5',
    '18446744073709551615',
  ]);
const newId = (r: Random) => `${1 + r.draw(12)}-${r.pick(['*', '*', '*', '1', '2', '3', '7'])}`;
const edge = (r: Random) => r.pick(['-', '+', '(2-5', '(3', '(1-1', '-', '+', '(-', id(r)]);
const group = (r: Random) => r.pick(['g1', 'g2', 'g1', 'g2', 'g3']);
const consumer = (r: Random) => r.pick(['ann', 'bob', 'cy']);
const field = (r: Random) => r.pick(['f1', 'f2', '-12', '700', 'long'.repeat(20)]);
const fields = (r: Random) => r.several(3, () => [field(r), r.value()]);
const count = (r: Random) => r.sometimes(2, 'count', r.pick(['1', '2', '3', '0', '-1', 'x']));
const ids = (r: Random) => r.several(4, () => id(r));

const trim = (r: Random) => [
  ...r.pick([
    ['maxlen', r.position()],
    ['MAXLEN', '=', r.position()],
    ['maxlen', '~', r.position()],
    ['minid', id(r)],
    ['MINID', '~', id(r)],
  ]),
  ...r.sometimes(5, 'limit', r.position()),
];

const created: Template = r => [
  'xgroup',
  'create',
  r.key(),
  group(r),
  r.pick(['0', '$', id(r)]),
  ...r.sometimes(2, 'mkstream'),
];
const added: Template = r => [
  'xadd',
  r.key(),
  ...r.sometimes(10, 'nomkstream'),
  ...r.sometimes(8, ...trim(r)),
  newId(r),
  ...fields(r),
];
const readByGroup: Template = r => [
  'xreadgroup',
  'group',
  group(r),
  consumer(r),
  ...count(r),
  ...r.sometimes(5, 'noack'),
  'streams',
  r.key(),
  r.pick(['>', '>', '>', '0', id(r), '$']),
];

export const STREAM_TEMPLATES: readonly Template[] = [
  added,
  added,
  added,
  r => ['xadd', r.key(), id(r), ...fields(r), ...r.sometimes(20, 'odd')],
  r => ['xtrim', r.key(), ...trim(r)],
  r => ['xdel', r.key(), ...ids(r)],
  r => ['xlen', r.key()],
  r => ['xrange', r.key(), edge(r), edge(r), ...count(r)],
  r => ['xrevrange', r.key(), edge(r), edge(r), ...count(r)],
  r => ['xread', ...count(r), 'streams', r.key(), r.key(), r.pick(['0', '$', '>', id(r)]), id(r)],
  created,
  created,
  readByGroup,
  readByGroup,
  readByGroup,
  r => [
    'xgroup',
    r.pick(['destroy', 'nosuch', 'createconsumer', 'delconsumer']),
    r.key(),
    group(r),
    consumer(r),
  ],
  r => ['xgroup', 'destroy', r.key(), group(r)],
  r => [
    'xgroup',
    'setid',
    r.key(),
    group(r),
    r.pick(['$', '-', '+', id(r)]),
    ...r.sometimes(4, 'entriesread', r.position()),
  ],
  r => ['xack', r.key(), group(r), ...ids(r)],
  r => ['xpending', r.key(), group(r)],
  r => ['xpending', r.key(), group(r), edge(r), edge(r), r.position(), ...r.sometimes(3, consumer(r))],
  r => [
    'xclaim',
    r.key(),
    group(r),
    consumer(r),
    '0',
    ...ids(r),
    ...r.sometimes(4, r.pick(['force', 'justid', 'nosuch'])),
    ...r.sometimes(5, 'retrycount', r.position()),
  ],
  r => [
    'xautoclaim',
    r.key(),
    group(r),
    consumer(r),
    r.pick(['0', '0', '100000', 'x']),
    edge(r),
    ...count(r),
    ...r.sometimes(4, 'justid'),
  ],
  r => ['xinfo', 'stream', r.key(), ...r.sometimes(2, 'full', ...r.sometimes(2, 'count', r.position()))],
  r => ['xinfo', 'groups', r.key()],
  r => ['xinfo', 'consumers', r.key(), group(r)],
  r => [
    'xsetid',
    r.key(),
    id(r),
    ...r.sometimes(4, 'entriesadded', r.position()),
    ...r.sometimes(4, 'maxdeletedid', id(r)),
  ],
];
