/**
 * Changes every byte in every file of a small data directory in nine ways. Each change must be repaired, be rejected with the file and
 * position, or have no effect. It must never cause a wrong value silently.
 *
 * @module
 */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import { changed, contentOf, diskOf, outcomeOf, richDirectory } from './damaged-directory.ts';
import { openStorage } from './fixture.ts';

/** Each single bit, and all bits together. */
const MASKS = [0x01, 0x02, 0x04, 0x08, 0x10, 0x20, 0x40, 0x80, 0xff];
const FINE: ReadonlySet<string> = new Set(['harmless', 'repaired', 'log-damaged']);

for (const preallocateBytes of [0, 600]) {
  test(`no flipped bit goes unnoticed, with ${preallocateBytes} bytes of zeros ahead`, () => {
    const files = richDirectory(preallocateBytes);
    const expected = contentOf(openStorage(diskOf(files)));
    for (const [name, bytes] of files) {
      for (let position = 0; position < bytes.length; position += 1) {
        for (const mask of MASKS) {
          const disk = changed(files, name, copy => {
            copy[position] = (copy[position] ?? 0) ^ mask;
            return copy;
          });
          const outcome = outcomeOf(disk, expected);
          assert.ok(FINE.has(outcome), `${outcome}: ${name} at ${position} ^ 0x${mask.toString(16)}`);
        }
      }
    }
  });
}

test.run();
