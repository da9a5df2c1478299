/**
 * Recognises the base of an append-only file by its place. Valkey 9.1 reuses the RDB file of a sync as the base, so the content does not
 * show what it is.
 *
 * @module
 */
import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { isFile } from '../../base/system/search-path.ts';
import { codeOf } from '../../base/text/errors.ts';
import { isStandardInput } from '../../base/text/read-text.ts';

/** A line of a manifest. Redis puts a name with spaces in quotes. */
const BASE_LINE = /^file "?(.+?)"? seq \d+ type b\b/gm;

/** Returns the fallback if the system refuses the call. A pipe has no place, and a folder may be closed to this user. */
function orElse<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch (error) {
    if (codeOf(error) === undefined) throw error;
    return fallback;
  }
}

function isInManifest(file: string): boolean {
  return orElse(() => readdirSync(dirname(file)), [])
    .map(name => join(dirname(file), name))
    .filter(path => path.endsWith('.manifest') && isFile(path))
    .flatMap(manifest => [...orElse(() => readFileSync(manifest, 'utf8'), '').matchAll(BASE_LINE)])
    .some(([, base]) => base === basename(file));
}

export function isAofBase(path: string): boolean {
  const real = orElse(() => realpathSync(isStandardInput(path) ? '/dev/stdin' : path), path);
  return [path, real].some(file => file.endsWith('.base.rdb')) || (isFile(real) && isInManifest(real));
}
