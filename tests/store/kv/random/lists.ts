/** @module Random commands about lists. */
import type { Random, Template } from './random.ts';

const end = (r: Random) => r.pick(['left', 'RIGHT', 'left', 'Right', 'up']);
const count = (r: Random) => r.pick(['1', '2', '1', '3', '0', '-1', 'x']);
const pushes = ['lpush', 'rpush', 'lpush', 'rpush', 'lpushx', 'rpushx'];

/** A real server blocks if it finds no element. The timeout is very short, so that the server replies like a replica. */
const timeout = (r: Random) => r.pick(['0.001', '0.001', '1e-3', '.001', '0.001', '-1', 'x']);

export const LIST_TEMPLATES: readonly Template[] = [
  r => [r.pick(pushes), r.key(), ...r.several(4, () => r.value())],
  r => [r.pick(pushes), r.key(), ...r.several(4, () => r.value())],
  r => [r.pick(['lpop', 'rpop']), r.key(), ...r.sometimes(2, r.position())],
  r => ['lrange', r.key(), r.position(), r.position()],
  r => ['lindex', r.key(), r.position()],
  r => ['llen', r.key()],
  r => ['lrem', r.key(), r.position(), r.value()],
  r => ['ltrim', r.key(), r.position(), r.position()],
  r => ['lset', r.key(), r.position(), r.value()],
  r => ['linsert', r.key(), r.pick(['before', 'AFTER', 'before', 'after', 'at']), r.value(), r.value()],
  r => [
    'lpos',
    r.key(),
    r.value(),
    ...r.sometimes(2, 'rank', r.position()),
    ...r.sometimes(2, 'COUNT', count(r)),
    ...r.sometimes(3, 'maxlen', r.position()),
    ...r.sometimes(20, r.pick(['rank', 'nosuch'])),
  ],
  r => ['lmove', r.key(), r.key(), end(r), end(r)],
  r => ['rpoplpush', r.key(), r.key()],
  r => [r.pick(['blpop', 'brpop']), ...r.several(3, () => r.key()), timeout(r)],
  r => ['blmove', r.key(), r.key(), end(r), end(r), timeout(r)],
  r => ['brpoplpush', r.key(), r.key(), timeout(r)],
  r => [
    'blmpop',
    timeout(r),
    r.pick(['1', '2', '2', '3', '0', 'x']),
    r.key(),
    r.key(),
    end(r),
    ...r.sometimes(2, 'count', count(r)),
  ],
  r => [
    'lmpop',
    r.pick(['1', '2', '2', '3', '0', 'x']),
    r.key(),
    r.key(),
    end(r),
    ...r.sometimes(2, 'count', count(r)),
  ],
];
