/**
 * `node tests/runner/update-tiers.ts`: writes the durations of the last runs into `tests/tiers.txt`, and prints what each tier costs.
 *
 * @module
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLongOnly, LIST, placementOf, readTiers, TIERS, testFilesIn, withDurations } from './tiers.ts';
import { readTimes } from './times.ts';

const root = join(import.meta.dirname, '..');
const project = join(root, '..');
const times = readTimes(root);
const timeOf = (file: string) => times[isLongOnly(file) ? 'long' : 'short'][file];

writeFileSync(join(project, LIST), withDurations(readFileSync(join(project, LIST), 'utf8'), timeOf));
const list = readTiers(project);
for (const tier of TIERS) {
  const files = testFilesIn(root).filter(file => placementOf(list, file)?.tier === tier);
  const measured = files.flatMap(file => timeOf(file) ?? []);
  const seconds = Math.round(measured.reduce((sum, { processorMs }) => sum + processorMs, 0) / 1_000);
  process.stdout.write(
    `${tier}: ${files.length} files; the ${measured.length} that have run used ${seconds} s of processor time\n`,
  );
}
