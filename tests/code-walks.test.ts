/**
 * Tests the pages that lead a reader through the code: each named function stands in its named file.
 *
 * @module
 */
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../src/base/config/load-config.ts';
import { readProjectText } from './helpers/project-text.ts';

for (const page of ['ARCHITECTURE.md', 'tui/README.md']) {
  test(`a reader can open each step of ${page}`, () => {
    const places = [...readProjectText(shippedFile(page)).matchAll(/`([^`]+)` in `([^`]+\.tsx?)`/g)];
    assert.ok(places.length >= 6, `only ${places.length} steps`);
    for (const [, name = '', file = ''] of places) {
      const code = readProjectText(shippedFile(join(dirname(page), file)));
      assert.ok(code.includes(name), `${file} has no ${name}`);
    }
  });
}

test.run();
