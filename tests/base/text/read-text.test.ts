/** Tests the limits of text files. */
import { constants } from 'node:buffer';
import { closeSync, ftruncateSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { readUnpackedText } from '../../../src/base/text/read-text.ts';

const test = suite('text files');

const folder = mkdtempSync(join(tmpdir(), 'raftkv-text-'));
test.after(() => rmSync(folder, { recursive: true, force: true }));

test('a file that is larger than a string can be is refused with the limit and what to do', () => {
  const path = join(folder, 'trace.jsonl');
  const file = openSync(path, 'w');
  // The file has no content on the disk, only a length.
  ftruncateSync(file, constants.MAX_STRING_LENGTH + 1);
  closeSync(file);
  assert.throws(
    () => readUnpackedText(path, 'use the page'),
    /trace\.jsonl: the file is larger than 512 MiB, .*: use the page$/,
  );
});

test.run();
