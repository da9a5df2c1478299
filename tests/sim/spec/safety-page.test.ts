/** Tests that src/store/SAFETY.md names only checks that exist. */
import { existsSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../src/base/config/load-config.ts';
import { RULE_NAMES, RULES } from '../../../src/sim/spec/rules.ts';
import { readProjectText } from '../../helpers/project-text.ts';

const page = readProjectText(shippedFile('src/store/SAFETY.md'));

test('each departure names rules or tests that exist', () => {
  const rows = page.slice(page.indexOf('## Departures')).match(/^\| (?!departure).*/gm) ?? [];
  assert.ok(rows.length > 0);
  for (const row of rows)
    for (const check of (row.split('|')[4] ?? '').replaceAll('`', '').trim().split(', '))
      assert.ok(check in RULES || (check.startsWith('tests/') && existsSync(shippedFile(check))), row);
});

test('the page counts the rules', () => assert.match(page, `the ${RULE_NAMES.length} rules`));

test.run();
