/**
 * Random commands of all families with few keys and small values. The seed determines all of them.
 *
 * Each family is a file next to this one, and a row in the table here.
 *
 * @module
 */
import type { Words } from '../replica.ts';
import { BIT_TEMPLATES } from './bits.ts';
import { DATABASE_TEMPLATES } from './databases.ts';
import { GEO_TEMPLATES } from './geo.ts';
import { HASH_TEMPLATES } from './hashes.ts';
import { HYPERLOGLOG_TEMPLATES } from './hyperloglogs.ts';
import { KEY_TEMPLATES } from './keys.ts';
import { LIST_TEMPLATES } from './lists.ts';
import { Random, type Template } from './random.ts';
import { SET_TEMPLATES } from './sets.ts';
import { SORTED_SET_TEMPLATES } from './sorted-sets.ts';
import { SORT_TEMPLATES } from './sorts.ts';
import { STREAM_TEMPLATES } from './streams.ts';
import { STRING_TEMPLATES } from './strings.ts';

export const FAMILIES = {
  strings: STRING_TEMPLATES,
  keys: KEY_TEMPLATES,
  databases: DATABASE_TEMPLATES,
  lists: LIST_TEMPLATES,
  hashes: HASH_TEMPLATES,
  sets: SET_TEMPLATES,
  streams: STREAM_TEMPLATES,
  bits: BIT_TEMPLATES,
  hyperloglogs: HYPERLOGLOG_TEMPLATES,
  'sorted sets': SORTED_SET_TEMPLATES,
  places: GEO_TEMPLATES,
  sorting: SORT_TEMPLATES,
} satisfies Readonly<Record<string, readonly Template[]>>;

export type FamilyName = keyof typeof FAMILIES;
export const FAMILY_NAMES = Object.keys(FAMILIES) as readonly FamilyName[];

/** FLUSHALL occurs only after this many commands, because the store would otherwise stay small. */
const FLUSH_EVERY = 500;

/** Returns commands of the given families. Default: all families. */
export function randomCommands(
  seed: number,
  count: number,
  families: readonly FamilyName[] = FAMILY_NAMES,
): Words[] {
  const random = new Random(seed);
  const templates = families.flatMap((name): readonly Template[] => FAMILIES[name]);
  return Array.from({ length: count }, () =>
    random.draw(FLUSH_EVERY) === 0 ? ['flushall'] : random.pick(templates)(random),
  );
}
