/**
 * Random commands about databases and about data that moves between them.
 *
 * @module
 */
import type { Random, Template } from './random.ts';

/** Uses mostly three databases, so that commands find the data of earlier ones. */
const database = (r: Random) =>
  r.pick(['0', '1', '2', '0', '1', '2', '0', '1', '2', '15', '16', '-1', 'x', '']);

export const DATABASE_TEMPLATES: readonly Template[] = [
  r => ['select', database(r)],
  r => ['set', r.key(), r.value()],
  r => ['rpush', r.key(), r.value(), r.value()],
  r => ['set', r.key(), r.value(), 'ex', r.seconds()],
  r => ['move', r.key(), database(r)],
  r => ['move', r.key(), database(r)],
  r => ['swapdb', database(r), database(r)],
  r => ['copy', r.key(), r.key(), 'db', database(r), ...r.sometimes(2, 'replace')],
  r => ['type', r.key()],
  r => ['ttl', r.key()],
  r => ['get', r.key()],
  () => ['dbsize'],
  () => ['keys', '*'],
  r => r.pick([['flushdb'], ['dbsize'], ['dbsize'], ['dbsize']]),
];
