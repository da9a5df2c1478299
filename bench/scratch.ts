/**
 * Temporary folders for the files of a benchmark. They are removed when the program ends, unless it is killed.
 *
 * @module
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Scratch extends Disposable {
  readonly path: string;
  remove(): void;
}

const kept = new Set<string>();

process.on('exit', () => {
  for (const path of kept) removeFolder(path);
});

const removeFolder = (path: string): void => rmSync(path, { recursive: true, force: true });

/** @param name part of the folder's name */
export function scratchFolder(name: string): Scratch {
  const path = mkdtempSync(join(tmpdir(), `raftkv-bench-${name}-`));
  kept.add(path);
  const remove = (): void => {
    kept.delete(path);
    removeFolder(path);
  };
  return { path, remove, [Symbol.dispose]: remove };
}
