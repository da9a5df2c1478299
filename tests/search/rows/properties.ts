/** Each case is a test file with properties (`helpers/properties.ts`). */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { testFilesIn } from '../../runner/tiers.ts';
import { testFiles } from '../test-file.ts';

const ROOT = join(import.meta.dirname, '../..');

export const { cases, run } = testFiles(
  testFilesIn(ROOT)
    .filter(file => readFileSync(join(ROOT, file), 'utf8').includes('helpers/properties.ts'))
    .map(file => file.replace('.test.ts', '')),
);
