/**
 * The hash in the names of releases and configs. A host computes the same hash to check its copy (`scripts.ts`).
 *
 * @module
 */
import { createHash } from 'node:crypto';

export function hashOfFiles(names: readonly string[], read: (name: string) => Buffer): string {
  const hash = createHash('sha256');
  for (const name of names) {
    const bytes = read(name);
    hash.update(`${name}\0${bytes.length}\0`).update(bytes);
  }
  return hash.digest('hex').slice(0, 12);
}
