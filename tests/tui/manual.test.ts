import { writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ACTIONS } from '../../tui/actions/actions.ts';
import { bindingsOf, KEY_SECTIONS } from '../../tui/keys/key-sections.ts';
import { bindingOf, footerBindings, KEYS } from '../../tui/keys/keys.ts';
import { manual } from '../../tui/manual.ts';
import { PANELS } from '../../tui/state/state.ts';
import { readProjectText } from '../helpers/project-text.ts';
import { assertGolden, repositoryFile } from './golden.ts';

const test = suite('manual and key table');
const PANELS_MODE = { mode: { kind: 'panels' }, tour: null, cursor: null } as const;

test('docs/reference/tui.md is what the tables say', () => {
  const frame = readProjectText(repositoryFile('tests/tui/golden/80x24-overview.txt'));
  if (process.argv.includes('write')) writeFileSync(repositoryFile('docs/reference/tui.md'), manual(frame));
  assertGolden('docs/reference/tui.md', manual(frame));
});

test('every key is in the help', () => {
  const listed = new Set(KEY_SECTIONS.flatMap(({ scope }) => bindingsOf(scope)));
  for (const binding of KEYS) assert.ok(listed.has(binding), binding.summary);
});

test('no key means two things in one place', () => {
  for (const scope of new Set(KEYS.flatMap(binding => binding.scopes))) {
    const keys = bindingsOf(scope).flatMap(binding => binding.keys);
    assert.equal([...new Set(keys)], keys, `twice in ${scope}`);
  }
});

test('every action has a key, and every key an action', () => {
  const bound = new Set(KEYS.map(binding => binding.action));
  for (const action of Object.keys(ACTIONS)) assert.ok(bound.has(action as keyof typeof ACTIONS), action);
});

test('what the footer offers is what the key does there', () => {
  for (const focus of PANELS) {
    for (const binding of footerBindings({ ...PANELS_MODE, focus })) {
      assert.is(bindingOf(binding.keys[0] ?? '', { ...PANELS_MODE, focus }), binding);
    }
  }
});

test.run();
