/**
 * Tests a lecture in a real terminal: an election in slow motion that is stopped, continued step by step, and viewed again.
 *
 * @module
 */

import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import { programPath } from '../../src/base/system/entries.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { HANG_MS } from '../helpers/hang-limit.ts';
import { hasTmux, TmuxTerminal } from './tmux-terminal.ts';

const test = suite('slow motion in a terminal');
const PROGRAM = programPath('raftkv-tui');

(hasTmux() ? test : test.skip)(
  'timers run out, votes are counted in one line, and all of it can be seen again',
  async () => {
    using home = mkdtempDisposableSync(join(tmpdir(), 'raftkv-slow-'));
    using terminal = new TmuxTerminal(80, 24, {
      XDG_STATE_HOME: home.path,
      XDG_CONFIG_HOME: home.path,
      LC_ALL: 'C.UTF-8',
    });
    const shows = (what: RegExp): Promise<string> =>
      terminal.waitFor(String(what), screen => what.test(screen), HANG_MS);
    terminal.run(`exec ${process.execPath} ${PROGRAM} --nodes 5 --port ${await freePorts(10)} --idle`);
    const first = await shows(/★ n\d .* 5\/5 up/);
    const term = Number(/term (\d+)/.exec(first)?.[1]);
    // Each of several fast key presses counts.
    terminal.type('%%%%');
    await shows(/SLOW: 0\.05 of real time/);
    await terminal.killLeader(screen => /✖ down|4\/5 up/.test(screen));
    await shows(/NO LEADER/);
    // The election timers run out.
    await shows(/▰▱▱▱/);
    terminal.type('P');
    await shows(/TIME STANDS STILL/);
    terminal.type('>');
    await shows(/step term +✓ n\d is in term[\s\S]*space go on/);
    terminal.press('Space');
    await shows(new RegExp(`[3-5] of 5 votes in term (?!${term}:)`));
    await shows(/★ n\d .* 4\/5 up/);
    terminal.type('{');
    await shows(/PAST .*ago, paused[\s\S]*esc now/);
    terminal.press('Escape');
    await shows(/SLOW: 0\.05/);
  },
);

test.run();
