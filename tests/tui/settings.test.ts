/**
 * Tests the settings file for the theme, the keys and the start commands. A mistake disables only its own line and is reported.
 *
 * @module
 */
import { mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { loadSettings, parseSettings, settingsPath } from '../../tui/prompt/settings-file.ts';
import { DEFAULT_SETTINGS } from '../../tui/state/settings.ts';
import { User } from './user.ts';

const test = suite('settings');

test('the example of the manual is right, comments and all', () => {
  const { settings, mistakes } = parseSettings(
    'theme: light   # on paper\nmouse: off\nwelcome: off\n\n# keys\nkey f5: :load 200 # slow\nkey D: x\nkey K: none\nstart: load 200\nstart: put "a # b" 1',
  );
  assert.equal(mistakes, []);
  assert.equal(settings, {
    theme: 'light',
    mouse: false,
    welcome: false,
    keys: { f5: ':load 200', D: 'x', K: 'none' },
    start: ['load 200', 'put "a # b" 1'],
  });
});

const MISTAKES = [
  ['theme: lihgt', /^line 1: expected auto, dark, .*; found lihgt$/],
  ['mouse', /^line 1: expected "theme:", "mouse:",/],
  ['colour: red', /found colour: red$/],
  ['mouse: yes', /expected on, off; found yes/],
  ['key f13: x', /there is no key "f13"/],
  ['key D: delete-all', /expected a key of the help, a command after a colon, or none; found delete-all/],
  ['key D: :lod 200', /column 1: expected a command/],
  ['start: load fast', /load fast: Invalid operation: expected load/],
  ['start: kill', /expected/],
] as const;

for (const [line, said] of MISTAKES) {
  test(`"${line}" is named, and the rest counts`, () => {
    const { settings, mistakes } = parseSettings(`${line}\nwelcome: off`);
    assert.is(mistakes.length, 1);
    assert.match(mistakes[0] ?? '', said);
    assert.equal(settings, { ...DEFAULT_SETTINGS, welcome: false });
  });
}

test('no file is no mistake; one that cannot be read is', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-settings-'));
  const path = settingsPath({ XDG_CONFIG_HOME: folder.path });
  assert.equal(loadSettings(path), { settings: DEFAULT_SETTINGS, mistakes: [] });
  mkdirSync(join(folder.path, 'raftkv'));
  writeFileSync(path, 'theme: light\r\n');
  assert.is(loadSettings(path).settings.theme, 'light');
  rmSync(path);
  mkdirSync(path);
  assert.equal(loadSettings(path).mistakes, ['expected a file, found a folder']);
});

test('own keys hold in the panels, not while typing, and stand in the help', () => {
  const user = new User({}, { ownKeys: { D: 'x', x: 'none', f5: ':put a 1' } }).press('D', 'x', 'f5');
  assert.equal(user.sent(), ['kill 0', 'put a 1']);
  assert.is(user.state.mode.kind, 'panels');
  user.type(':get D').press('enter', 'escape');
  assert.equal(user.sent(), ['get D']);
  assert.match(user.press('?').screen(), /Your own.*\n┃ +D +as x +┃\n┃ +x +does nothing +┃\n┃ +f5 +:put a 1/);
});

test.run();
