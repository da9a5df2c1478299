/**
 * Tests the program with a real terminal that reports its properties, also late and in pieces. Also tests clicks and the settings file.
 *
 * @module
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../../src/base/system/entries.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { hasTmux, TmuxTerminal } from '../tmux-terminal.ts';

const test = suite('answers of a terminal');
const check = process.platform === 'linux' && hasTmux() ? test : test.skip;

const PROGRAM = programPath('raftkv-tui');
const folder = mkdtempSync(join(tmpdir(), 'raftkv-answers-'));
let terminal: TmuxTerminal | null = null;

test.after(() => {
  for (const pid of terminal?.children() ?? []) process.kill(pid, 'SIGKILL');
  terminal?.close();
  rmSync(folder, { recursive: true, force: true });
});

/** Colour of the frame with the focus in a terminal with 256 colours. */
const BLACK = '38;5;16m';
const WHITE = '38;5;254m';

check('the theme follows the background, no answer is typed, clicks and own keys work', async () => {
  mkdirSync(join(folder, 'raftkv'));
  writeFileSync(join(folder, 'raftkv', 'tui.conf'), 'key f5: :put from settings\nmouse: maybe\n');
  terminal = new TmuxTerminal(100, 30, {
    NO_COLOR: undefined,
    FORCE_COLOR: undefined,
    COLORTERM: undefined,
    COLORFGBG: undefined,
    TERM: 'xterm-256color',
    LC_ALL: 'C.UTF-8',
    ENV: undefined,
    XDG_STATE_HOME: folder,
    XDG_CONFIG_HOME: folder,
  });
  terminal.background('#ffffff');
  terminal.run(`node ${PROGRAM} --nodes 1 --port ${await freePorts(10)} --idle; echo exit=$?`);
  await terminal.waitFor('what is wrong with the settings', screen =>
    screen.includes('line 2: expected on, off; found maybe'),
  );
  await terminal.waitFor('a leader', screen => screen.includes('★ n0'));
  terminal.press('Escape');
  await terminal.waitFor('the first words', screen =>
    /New here\?.*\n.*\n.*redis-cli -p \d+[\s\S]*\? help/.test(screen),
  );
  await terminal.waitForColor(BLACK);

  // The terminal reports another background, late and in pieces that are far apart.
  terminal.type(':');
  await terminal.waitFor('the command line', screen => screen.includes('esc leave'));
  terminal.type('\x1b]11;rgb:0000/00');
  await terminal.pause(100);
  terminal.type('00/0000\x1b\\\x1b[?62;22c');
  await terminal.waitForColor(WHITE);
  terminal.type('get a');
  await terminal.waitFor('only what was typed', screen => /^: get a( |$)/m.test(screen));
  terminal.press('C-u', 'Enter');
  await terminal.waitFor('the panels', screen => screen.includes('? help'));

  const rows = terminal.screen().split('\n');
  const row = rows.findIndex(line => line.includes('? help'));
  const column = (rows[row] ?? '').indexOf('? help');
  terminal.type(`\x1b[<0;${column + 1};${row + 1}M\x1b[<0;${column + 1};${row + 1}m`);
  await terminal.waitFor('the help', screen => /Your own.*\n.*f5 +:put from settings/.test(screen));
  terminal.press('Escape');
  await terminal.waitFor('the panels', screen => screen.includes('? help'));
  terminal.press('F5');
  await terminal.waitFor('the answer', screen => screen.includes('put from settings → ✓ OK'));

  terminal.type('q');
  await terminal.waitFor('the question', screen => screen.includes('deletes 1 key in its memory'));
  terminal.type('q');
  const ended = await terminal.waitFor('the shell', screen => /^exit=\d+$/m.test(screen));
  assert.match(ended, 'exit=0\n');
  assert.not.match(ended, /rgb:|\[\?/);
});

test.run();
