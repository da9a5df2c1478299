/**
 * The two tiers of tests. `tests/slow-tests.txt` lists the slow tier. Every other file belongs to the quick tier, so a new file runs in
 * both commands until someone lists it.
 *
 * @module
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import type { Result } from './result.js';
import type { Time } from './times.js';

/** The files of the slow tier, with their durations in seconds. */
export type SlowTests = ReadonlyMap<string, number>;

const LIST = 'tests/slow-tests.txt';
const ENDING = '.test.js';
const HEADER = `# The slow tier: \`npm run test:slow\` runs these files, \`npm test\` does not.
# A line has the path of a file without ".test.ts", and optionally its duration in seconds. The longest files start first.
# Add a line by hand, or let \`npm run test:tiers\` update this list from the last run.
`;
/** Limits of a file in the quick tier. */
const MAX_PROCESSOR_MS = 2_000;
const MAX_ELAPSED_MS = 10_000;
/** Times vary between runs. A file is reported, or returns to the quick tier, only if it is this factor away from the limit. */
const MARGIN = 2;

/** Smoke tests start the products as the README does. They stay in the quick tier, whatever they cost. */
export const isSmokeTest = (file: string): boolean => file.startsWith('smoke/');

/** These files have no short form, so only `npm run test:all` and a filter run them. */
export const isLongOnly = (file: string): boolean => file.endsWith(`.long${ENDING}`);

/** The paths have slashes on every system, as in the list of slow tests. */
export const testFilesIn = (root: string): readonly string[] =>
  readdirSync(root, { recursive: true })
    .map(file => String(file).replaceAll(sep, '/'))
    .filter(file => file.endsWith(ENDING))
    .sort();

export function readSlowTests(project: string): SlowTests {
  const lines = readFileSync(join(project, LIST), 'utf8').split('\n');
  const entries = lines.map(line => line.trim()).filter(line => line !== '' && !line.startsWith('#'));
  return new Map(
    entries.map(line => line.split(/\s+/)).map(([name, seconds]) => [name + ENDING, Number(seconds ?? 0)]),
  );
}

export function writeSlowTests(project: string, slow: SlowTests): void {
  const lines = Array.from(slow, ([file, seconds]) => `${file.slice(0, -ENDING.length)} ${seconds}\n`);
  writeFileSync(join(project, LIST), HEADER + lines.sort().join(''));
}

export const tooSlowForQuickTier = (results: readonly Result[], slow: SlowTests): readonly Result[] =>
  results.filter(
    ({ file, processorMs }) =>
      !slow.has(file) && !isSmokeTest(file) && processorMs > MARGIN * MAX_PROCESSOR_MS,
  );

/** Returns the slow tier for these times. A file without a time keeps its tier, and a file that no longer exists is dropped. */
export function updatedSlowTests(
  files: readonly string[],
  slow: SlowTests,
  timeOf: (file: string) => Time | undefined,
): SlowTests {
  const updated = new Map<string, number>();
  for (const file of files.filter(each => !isSmokeTest(each))) {
    const time = timeOf(file);
    const listed = slow.get(file);
    if (time === undefined) {
      if (listed !== undefined) updated.set(file, listed);
      continue;
    }
    const share = Math.max(time.processorMs / MAX_PROCESSOR_MS, time.elapsedMs / MAX_ELAPSED_MS);
    if (share > (listed === undefined ? 1 : 1 / MARGIN))
      updated.set(file, Math.round(time.elapsedMs / 1_000));
  }
  return updated;
}
