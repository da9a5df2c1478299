/**
 * Tells the user what happens to the data of a shared server.
 *
 * @module
 */
import { count, grouped } from '../../../base/text/count.js';
import { printableLine } from '../../../base/text/printable.js';
import { shellCommand } from '../../../base/text/shell.js';
import type { EvictionPolicy } from './evictions.js';
import type { KeptReason, RestoreResult } from './restore-keys.js';
import { FUNCTIONS, type Place } from './write-effect.js';

/** A message names at most this many keys. `raftkv restore-keys` names all that are in the file. */
const MAX_NAMED = 100;

export const WAYS_OUT =
  'Use a private server (--spawn redis-server), an empty database (--database N), or --flush if the data may be deleted';

const REASONS: Readonly<Record<KeptReason, string>> = {
  changed: 'not restored, because another client also wrote there',
  unsure: 'not restored, because it is unknown whether the program or another client wrote there',
  'no-copy': 'not restored, because the program wrote there before the proxy had a copy',
  evicted: 'not restored, because the server evicts keys to stay below maxmemory',
};

function placeText({ database, key }: Place): string {
  if (database === FUNCTIONS.database) return 'the function libraries';
  const name = printableLine(Buffer.from(key, 'latin1').toString());
  return database === 0 ? `"${name}"` : `"${name}" in database ${database}`;
}

function listText(places: readonly Place[], max: number): string {
  const more = places.length > max ? ` and ${grouped(places.length - max)} more` : '';
  return `${places.slice(0, max).map(placeText).join(', ')}${more}`;
}

/** @param keys null if the server does not tell */
export function planText(database: number, keys: number | null): string {
  if (keys === 0)
    return `database ${database} is empty; keys that the program creates are deleted after each run`;
  const has = keys === null ? 'may have keys' : `has ${count(keys, 'key')}`;
  return `database ${database} ${has}; keys that the program writes are copied and restored`;
}

const evictsText = (policy: EvictionPolicy): string =>
  policy === 'unknown'
    ? 'the server does not tell whether it evicts keys (INFO, CONFIG GET)'
    : `the server evicts keys (${policy})`;

export const mayEvictText = (policy: EvictionPolicy): string =>
  `warning: ${evictsText(policy)}, so the program's writes may delete keys of any database. The proxy copies all databases if they fit its limit`;

/** @param why the reason why not all databases have a copy */
export const evictableText = (policy: EvictionPolicy, why: string): string =>
  `${evictsText(policy)}, this write could fill its memory, and not all databases have a copy: ${why}. Use a private server (--spawn redis-server), ${policy === 'unknown' ? 'a user who may call INFO' : 'maxmemory-policy noeviction'}, or --flush if the data may be deleted. An empty --database does not help here`;

export const evictedText = (keys: number, isCopied: boolean): string =>
  `the server evicted ${count(keys, 'key')} to stay below maxmemory (evicted_keys)${isCopied ? '' : '; existing keys may be among them, and are not restored'}`;

export const NO_SCRIPT_TEXT =
  'the proxy answered EVALSHA with NOSCRIPT, because it must read a script to know which keys to copy. Client libraries then send the script';

export const finishText = (path: string): string =>
  `the earlier values are in ${printableLine(path)}; to restore them, run: ${shellCommand(['raftkv', 'restore-keys', path])}`;

export const forceText = (path: string): string =>
  `the earlier values are in ${printableLine(path)}; to overwrite the present ones, run: ${shellCommand(['raftkv', 'restore-keys', '--force', path])}; to keep them, delete the file`;

/** Returns one line for each reason. */
export const keptTexts = (kept: RestoreResult['kept'], max = MAX_NAMED): readonly string[] =>
  Object.entries(REASONS).flatMap(([reason, text]) => {
    const places = kept.filter(each => each.reason === reason).map(({ entry }) => entry);
    return places.length === 0 ? [] : [`${text}: ${listText(places, max)}`];
  });

export function failedText(failed: RestoreResult['failed'], path: string, max = MAX_NAMED): string {
  const places = failed.map(({ entry }) => entry);
  const why = printableLine(failed[0]?.error ?? '');
  return `could not restore ${listText(places, max)} (${why}); ${finishText(path)}`;
}
