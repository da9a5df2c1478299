/**
 * Tells the user what happens to the data of a shared server.
 *
 * @module
 */
import { count, grouped } from '../../../../src/base/text/count.ts';
import { printableLine } from '../../../../src/base/text/printable.ts';
import { shellCommand } from '../../../../src/base/text/shell.ts';
import type { KeptReason, RestoreResult } from './restore-keys.ts';
import { FUNCTIONS, type Place } from './write-effect.ts';

/** A message names at most this many keys. `raftkv restore-keys` names all that are in the file. */
const MAX_NAMED = 100;

export const WAYS_OUT =
  'Test on a private copy of the data (--from URL), on an empty private server (--spawn redis-server), or with --flush if the data may be deleted';

const REASONS: Readonly<Record<KeptReason, string>> = {
  changed: 'not restored, because another client also wrote there',
  unsure: 'not restored, because it is unknown whether the program or another client wrote there',
  'no-copy': 'not restored, because the program wrote there before the proxy had a copy',
  evicted: 'not restored, because the server evicts keys to stay below maxmemory',
  missing: 'missing since the start, although no client is known to have deleted it',
};

export function placeText({ database, key }: Place): string {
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

export const evictedText = (keys: number): string =>
  `the server evicted ${count(keys, 'key')} to stay below maxmemory (evicted_keys)`;

export const noCopyText = (places: readonly Place[]): string =>
  `missing since the start, and without a copy: ${listText(places, MAX_NAMED)}`;

export const unnamedText = (keys: number): string =>
  `the server has evicted or lost ${count(keys, 'key')} since the start; it has too many keys to name them`;

export const notDurableText = (why: string, path: string): string =>
  `the keys are restored, but a crash of the server could lose them (${printableLine(why)}); ${finishText(path)}`;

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
