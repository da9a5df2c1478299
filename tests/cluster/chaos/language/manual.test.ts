/**
 * Checks that the manual lists all existing commands. Run this file with `write` to update the manual.
 *
 * @module
 */
import { writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shippedFile } from '../../../../src/base/config/load-config.ts';
import { COMMAND_NAMES, formHelpOf } from '../../../../src/cluster/chaos/language/command-table.ts';
import { CONDITIONS } from '../../../../src/cluster/chaos/language/conditions/condition-table.ts';
import { helpOf, helpText } from '../../../../src/cluster/chaos/language/help.ts';
import { withCurrentConditions, withCurrentTables } from '../../../../src/cluster/chaos/language/manual.ts';
import { parse } from '../../../../src/cluster/chaos/language/parse.ts';
import { parseScript } from '../../../../src/cluster/chaos/script/script.ts';
import { readProjectText } from '../../../helpers/project-text.ts';

const test = suite('docs/reference/chaos.md');
const path = shippedFile('docs/reference/chaos.md');

const ofScripts = shippedFile('docs/reference/chaos-scripts.md');

if (process.argv[2] === 'write') {
  writeFileSync(path, withCurrentTables(readProjectText(path)));
  writeFileSync(ofScripts, withCurrentConditions(readProjectText(ofScripts)));
}
const manual = readProjectText(path);

test('its tables are those of the command table', () => {
  assert.is(manual, withCurrentTables(manual));
});

test('the table of conditions is current', () => {
  const page = readProjectText(ofScripts);
  assert.is(page, withCurrentConditions(page));
});

test('the first word of each form of a condition is in its lines of the manual, and in the error of the parser', () => {
  for (const { forms, manual: lines, reads } of CONDITIONS) {
    for (const word of forms.map(form => new RegExp(`\\b${form.split(' ')[0]}\\b`))) {
      assert.match(Object.entries(lines).join(), word);
      if (reads !== 'history') assert.throws(() => parse('expect nonsense'), word);
    }
  }
});

test('the examples in its code blocks parse', () => {
  const script = Array.from(manual.matchAll(/^```\n([^`]*)^```/gm), ([, lines]) => lines).join('');
  assert.ok(parseScript(script).statements.length > 5);
});

test('the help shows every form of every command beside a meaning of its own', () => {
  const unwrapped = (text: string | null): string => String(text).replace(/\s+/g, ' ');
  const whole = unwrapped(helpText());
  for (const name of COMMAND_NAMES) {
    const forms = formHelpOf(name);
    assert.is(new Set(forms.map(({ summary }) => summary)).size, forms.length, name);
    for (const { usage, summary } of forms) {
      assert.match(whole, `${usage} ${summary}`);
      assert.match(unwrapped(helpOf(name)), `${usage} ${summary}`);
    }
  }
});

test.run();
