/**
 * Compares texts with files next to the tests. `UPDATE_GOLDENS=1` writes new files; check the changes in git.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import * as assert from 'uvu/assert';
import { readProjectText } from '../helpers/project-text.ts';

const ROOT = new URL('../../', import.meta.url);

export function repositoryFile(path: string): string {
  return fileURLToPath(new URL(path, ROOT));
}

/** @param path path relative to the repository */
export function assertGolden(path: string, actual: string): void {
  const file = repositoryFile(path);
  if (process.env.UPDATE_GOLDENS === '1') writeFileSync(file, actual);
  assert.fixture(actual, readProjectText(file), `${path} (UPDATE_GOLDENS=1 writes it anew)`);
}
