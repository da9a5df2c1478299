/**
 * Compares the results of this version at one format level with their pin.
 *
 * @module
 */
import * as assert from 'uvu/assert';
import { firstDifference, pinOf, readPins, readSections, THIS_VERSION } from './pins.ts';

const sections = readSections();

export function checkLevel(level: number): void {
  const pinned = readPins()[level];
  assert.ok(pinned !== undefined, `format level ${level} has no pin: run "npm run pins"`);
  const found = pinOf(sections, level, THIS_VERSION);
  if (found.digest === pinned.digest) return;
  assert.unreachable(
    `format level ${level} gives other results, so replicas of two versions would differ. The difference begins in these commands:\n` +
      `${firstDifference(sections, level, found, pinned)}\n` +
      'Follow "Add to a format" in docs/releases.md. Run "npm run pins" only if you have opened this format level for the next release.',
  );
}
