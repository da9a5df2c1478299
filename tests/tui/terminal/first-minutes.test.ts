/**
 * Tests the first minutes of a user who starts the program for the first time and reads only the screen.
 *
 * @module
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { programPath } from '../../../src/base/system/entries.ts';
import { freePorts } from '../../helpers/free-ports.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { hasTmux, TmuxTerminal } from '../tmux-terminal.ts';

const test = suite('first minutes');
const check = process.platform === 'linux' && hasTmux() ? test : test.skip;
const PROGRAM = programPath('raftkv-tui');
/** A separate port. Programs that search for a cluster at the default ports could write to this one. */
const PORT = await freePorts(70);

/** The menu lists a script that was saved after the start. */
async function findOwnScript(terminal: TmuxTerminal, folder: string): Promise<void> {
  writeFileSync(join(folder, 'own.chaos'), '# My lesson.\n');
  terminal.type('T');
  await terminal.waitFor('the menu', screen => screen.includes('enter play it'), HANG_MS);
  terminal.press('End');
  await terminal.waitFor('the script', screen => /own\.chaos +My lesson/.test(screen), HANG_MS);
  terminal.press('Escape');
  await terminal.waitFor('the panels', screen => screen.includes('q quit'), HANG_MS);
}

/** Plays the scene to its end with the keys that the screen suggests. */
async function playFigure8(terminal: TmuxTerminal): Promise<void> {
  terminal.type(':');
  await terminal.waitFor('the prompt', screen => !screen.includes('Press : to begin'), HANG_MS);
  terminal.type('scene old-term');
  await terminal.waitFor('the command', screen => screen.includes('scene old-term'), HANG_MS);
  terminal.press('Enter');
  const said: string[] = [];
  const isNew = (screen: string): boolean => {
    const now = /(Press Enter|Wrong answer|1 yes, 2 no|Result:)/.exec(screen)?.[1] ?? '';
    const step = /step (\d) of 7/.exec(screen)?.[1] ?? '';
    return (
      screen.includes('majority of the nodes was replaced') ||
      (now !== '' && said.at(-1) !== `${step} ${now}`)
    );
  };
  for (;;) {
    const screen = await terminal.waitFor('something to press', isNew, HANG_MS);
    if (screen.includes('majority of the nodes was replaced')) break;
    const [, now = ''] = /(Press Enter|Wrong answer|1 yes, 2 no|Result:)/.exec(screen) ?? [];
    said.push(`${/step (\d) of 7/.exec(screen)?.[1]} ${now}`);
    terminal.press(now.startsWith('1') ? '1' : 'Right');
  }
  assert.ok(said.includes('4 1 yes, 2 no'), 'it is asked whether the entry is committed');
  terminal.press('Right');
  const lesson = await terminal.waitFor('the lesson', screen => screen.includes('Common mistakes'), HANG_MS);
  assert.match(lesson, 'an entry on a majority is committed, whatever its term');
  assert.match(lesson, '9/10 up', 'the ten are as they were');
  terminal.press('Escape');
  await terminal.waitFor('the panels', screen => screen.includes('q quit'), HANG_MS);
}

const SIZES = [
  [80, 24],
  [120, 35],
] as const;

for (const [columns, rows] of casesOf(SIZES, 1)) {
  check(`at ${columns}x${rows} the screen says how to kill a leader, and what came of it`, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'raftkv-first-'));
    const terminal = new TmuxTerminal(columns, rows, {
      CI: undefined,
      TERM: 'xterm-256color',
      LC_ALL: 'C.UTF-8',
      PS1: '$ ',
      XDG_STATE_HOME: folder,
      XDG_CONFIG_HOME: folder,
    });
    try {
      terminal.run(`cd ${folder}; node ${PROGRAM} --port ${PORT + rows}; echo exit=$?`);
      const invited = (screen: string): boolean =>
        screen.includes('Press K to kill the leader. Is any write lost?') &&
        /[1-9]\d* operations, 0 lost/.test(screen);
      const first = await terminal.waitFor('the invitation', invited, HANG_MS);
      assert.match(first, '10/10 up', 'config.txt decides how many there are');
      await terminal.killLeader(screen => screen.includes('9/10 up'));
      const killed = (screen: string): boolean =>
        /1 leader killed, [1-9][\d,]* operations, 0 lost/.test(screen);
      await terminal.waitFor('the verdict', killed, HANG_MS);
      await terminal.waitFor('a new leader', screen => /★ n\d │ 9\/10 up/.test(screen), HANG_MS);
      await findOwnScript(terminal, folder);
      if (columns === 80) await playFigure8(terminal);
      // The keys of the load do not belong to the user, so the program does not ask whether it may delete them.
      terminal.type('q');
      const end = await terminal.waitFor('the end', screen => /^exit=\d+$/m.test(screen), HANG_MS);
      assert.match(end, 'exit=0\n');
    } finally {
      for (const pid of terminal.children()) process.kill(pid, 'SIGKILL');
      terminal.close();
      rmSync(folder, { recursive: true, force: true });
    }
  });
}

test.run();
