/**
 * Tests the first screen of a new user in a real terminal.
 *
 * @module
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../../src/base/system/entries.ts';
import { loadView } from '../../../tui/prompt/view-file.ts';
import { hasTmux, TmuxTerminal } from '../tmux-terminal.ts';

const test = suite('first screen');
const check = process.platform === 'linux' && hasTmux() ? test : test.skip;
const PROGRAM = programPath('raftkv-tui');

check('a write reaches each replica, an isolated one keeps its value, and V is remembered', async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'raftkv-first-'));
  const environment = {
    CI: undefined,
    LC_ALL: 'C.UTF-8',
    XDG_STATE_HOME: home.path,
    XDG_CONFIG_HOME: home.path,
  };
  using terminal = new TmuxTerminal(80, 24, environment, null);
  /** A busy machine causes elections, during which a write may fail. */
  const write = async (value: string, shown: RegExp): Promise<void> => {
    for (let isShown = false; !isShown;) {
      await terminal.runInPrompt(`set a ${value}`);
      const isOver = (screen: string): boolean => shown.test(screen) || /^ (?:set a \w+ → )?✗/m.test(screen);
      isShown = shown.test(await terminal.waitFor(`${shown}`, isOver));
    }
  };
  terminal.run(`exec '${process.execPath}' '${PROGRAM}' --nodes 3 --no-gateway`);
  await terminal.waitFor('an empty store', screen => /★ n\d[\s\S]*is empty/.test(screen));
  await write('one', /a +one +one +one/);
  await terminal.runInPrompt('isolate 0');
  await terminal.waitFor('another leader', screen => /★ n[12].*LIVE[\s\S]*1 fault/.test(screen));
  await write('two', /old one[\s\S]*a +≠one +two +two/);
  terminal.type('V');
  await terminal.waitFor('the tables', screen => /role +term/.test(screen));
  assert.is(loadView(environment), 'tables');
});

test.run();
