/**
 * Writes measured figures into the documentation pages that contain them.
 *
 * @module
 */

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { busyText, watchOthers } from './busy-machine.ts';
import { say } from './results.ts';

export const PAGES = {
  bench: 'bench/figures.md',
  'fresh-speed': 'README.md',
  fresh: 'docs/performance.md',
  stores: 'docs/performance.md',
  'fresh-goals': 'bench/figures.md',
  'stores-goals': 'bench/figures.md',
  queues: 'docs/performance.md',
  work: 'bench/figures.md',
  drops: 'bench/figures.md',
  model: 'bench/figures.md',
  network: 'bench/figures.md',
  pubsub: 'bench/figures.md',
  try: 'bench/README.md',
  memory: 'docs/operate/sizing.md',
  build: 'bench/README.md',
} as const;

const othersCores = watchOthers();

/**
 * Replaces the text between `<!-- PLACE:begin -->` and `<!-- PLACE:end -->`. If the machine has been busy since this program started, the
 * page stays as it is, and the exit code is 1.
 *
 * @param cores the cores that other programs have used
 * @returns whether the page was written
 * @throws Error if the marks are missing
 */
export function writeIntoReadme(place: keyof typeof PAGES, text: string, cores = othersCores()): boolean {
  const busy = busyText(cores);
  if (busy !== null) {
    say(`${PAGES[place]} is unchanged, because ${busy}`);
    process.exitCode = 1;
    return false;
  }
  const file = fileURLToPath(new URL(`../${PAGES[place]}`, import.meta.url));
  const page = readFileSync(file, 'utf8');
  const [beginMark, endMark] = [`<!-- ${place}:begin -->`, `<!-- ${place}:end -->`];
  const begin = page.indexOf(beginMark);
  const end = page.indexOf(endMark);
  if (begin < 0 || end < begin) throw new Error(`${PAGES[place]} lacks ${beginMark} … ${endMark}`);
  writeFileSync(file, `${page.slice(0, begin + beginMark.length)}\n${text}\n${page.slice(end)}`);
  return true;
}
