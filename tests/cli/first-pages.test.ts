/**
 * Runs the commands of the README and of the first steps as printed, with their ports and files.
 *
 * @module
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { choosePorts } from '../../src/base/client/index.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { hasProgram, RAFTKV } from '../helpers/serve.ts';
import { hasTmux, TmuxTerminal } from '../tui/tmux-terminal.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const FIRST_STEPS = 'docs/first-steps.md';
const OPEN_UI = 'npx raftkv-tui';
/** Lines of the installation, which `tests/install/routes.test.ts` runs, and the UI, which needs a terminal. */
const RUN_ELSEWHERE = /^(?:npm ci|npx raftkv-tui$).*\n/gm;
const SERVER_ENDED = 9;

interface Step {
  readonly typed: string;
  readonly shown: string;
}

const readPage = (page: string): string => readFileSync(join(ROOT, page), 'utf8');

/** Returns the dialogues with their output, the shell blocks, and the `npx raftkv …` commands in sentences, in the page's order. */
function stepsOf(page: string): readonly Step[] {
  const parts = readPage(page).matchAll(/^```(console|sh)\n(.*?)^```|`(npx raftkv [^`]+)`/gms);
  return [...parts].flatMap(([, kind, block = '', inline]): Step[] => {
    if (inline !== undefined) return [{ typed: inline, shown: '' }];
    if (kind === 'sh') {
      const typed = block.replace(RUN_ELSEWHERE, '').trim();
      return typed === '' ? [] : [{ typed, shown: '' }];
    }
    return block
      .split(/^\$ /m)
      .slice(1)
      .map(part => {
        const [typed = '', ...shown] = part.split('\n');
        const text = shown.join('\n').trim();
        // Only a terminal gets the screen with the timeline, which `screens.test.ts` compares. A pipe gets the same verdict.
        const piped = text.includes('calls/s │') ? text.slice(text.lastIndexOf('\n') + 1) : text;
        return { typed: typed.replace(/# in a second terminal$/, '&').replace(/\s+#.*/, ''), shown: piped };
      });
  });
}

/** `…` stands for any text. The quotes around a string appear only in terminals. */
const patternOf = (shown: string): RegExp => {
  const parts = shown.replace(/^"|"$/g, '').split('…');
  return new RegExp(
    `^${parts.map(part => part.trim().replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('.*')}$`,
    'ms',
  );
};

/** Times, counts and the results of a script's steps differ from run to run. The rest of each line must match. */
const steadyLinesOf = (text: string): readonly string[] =>
  text.split('\n').map(line => line.replace(/ — .*/, '').replace(/ *\d[\d.,]*/g, ' N'));

/** Creates a folder that looks like a clone, with its own `npx`. */
function newClone(): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-readme-'));
  for (const name of ['config.txt', 'matrix', 'examples']) symlinkSync(join(ROOT, name), join(folder, name));
  const script = (name: string, body: string): void =>
    writeFileSync(join(folder, name), `#!/bin/sh\n${body}\n`, { mode: 0o755 });
  // With exec, the job is the server itself, so `wait` returns only after its last write.
  script(
    'npx',
    `[ $1 = raftkv ] && main='${RAFTKV}' || main='${join(ROOT, 'dist/tui/main.js')}'\nshift\nexec '${process.execPath}' "$main" "$@"`,
  );
  return folder;
}

async function runPage(page: string, folder: string): Promise<void> {
  const steps = stepsOf(page);
  assert.ok(steps.length >= 9, `${steps.length} commands`);
  const serverLog = `${steps.findIndex(({ typed }) => typed.endsWith('&'))}.log`;
  rmSync(join(folder, serverLog), { force: true });
  const waitForReady = `until grep -qs ^ready ${serverLog}; do kill -0 $! || exit ${SERVER_ENDED}; sleep 0.1; done`;
  const lines = steps.map(
    ({ typed }, at) =>
      `{ ${typed}\n} > ${at}.log 2>&1; echo $? > ${at}.code${typed.endsWith('&') ? `; ${waitForReady}` : ''}`,
  );
  writeFileSync(
    join(folder, 'typed.sh'),
    ['set -m', 'PATH="$PWD:$PATH"', ...lines, 'kill $(jobs -pr); wait\n'].join('\n'),
  );
  const [code] = await once(spawn('bash', ['typed.sh'], { cwd: folder, stdio: 'ignore' }), 'close');
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  if (code === SERVER_ENDED) assert.unreachable(read(serverLog));
  for (const [at, { typed, shown }] of steps.entries()) {
    const output = read(`${at}.log`);
    const showsFailure = /^(?:✗|FAIL)/m.test(shown);
    assert.is(Number(read(`${at}.code`)), showsFailure ? 1 : 0, `${typed}\n${output}`);
    const hasGaps = page === FIRST_STEPS && shown.includes('…');
    if (/raftkv (?:run|serve) /.test(typed) && !hasGaps) {
      const printed = steadyLinesOf(output);
      const missing = steadyLinesOf(shown).filter(line => !printed.includes(line));
      assert.equal(missing, [], `${typed}\n${output}`);
    } else if (shown !== '') assert.match(output, patternOf(shown), `${typed}\n${output}`);
  }
  assert.ok(existsSync(join(folder, 'raftkv-data', 'cluster.json')));
}

/** The pages name the ports of the shipped config. */
async function arePortsFree(): Promise<boolean> {
  const advice = { free: () => '', cluster: () => '' };
  try {
    await choosePorts({ first: 5001, count: 10 }, null, advice);
    return true;
  } catch {
    process.stdout.write('skipped: needs the ports 5001 to 5010\n');
    return false;
  }
}

const canRunPages = hasProgram('redis-cli') && (await arePortsFree());

(canRunPages ? test : test.skip)(
  'the commands of the README and then of the first steps run as printed, in one folder',
  async () => {
    const folder = newClone();
    try {
      for (const page of ['README.md', FIRST_STEPS]) await runPage(page, folder);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  },
);

(hasTmux() ? test : test.skip)('the first steps in the terminal UI work as printed', async () => {
  const page = readPage(FIRST_STEPS);
  const [write = '', kill, read = ''] = Array.from(
    page.matchAll(/^\d\. (?:Type|Press) `:?(.+?)`/gm),
    ([, keys]) => keys,
  );
  assert.ok(page.includes(`\n${OPEN_UI}\n`) && readPage('README.md').includes(`&& ${OPEN_UI} `));
  assert.is(kill, 'K');
  assert.match(page, 'Press `q`, then `y`, to quit.');
  const folder = newClone();
  // Another program may have the ports of the shipped config, and these steps name no port.
  rmSync(join(folder, 'config.txt'));
  const config = readPage('config.txt').replace(/^port_start: .*/m, `port_start: ${await freePorts(11)}`);
  writeFileSync(join(folder, 'config.txt'), config);
  const terminal = new TmuxTerminal(120, 40, {
    PATH: `${folder}:${process.env.PATH}`,
    XDG_CONFIG_HOME: folder,
    XDG_STATE_HOME: folder,
    LC_ALL: 'C.UTF-8',
    CI: undefined,
  });
  const until = (pattern: RegExp) => terminal.waitFor(pattern.source, screen => pattern.test(screen));
  try {
    terminal.run(`cd '${folder}'; ${OPEN_UI}; echo "ended with $?"`);
    await until(/★ n\d/);
    await terminal.runInPrompt(write);
    await until(new RegExp(`${write}.*OK`));
    await terminal.killLeader(screen => screen.includes('9/10 up'));
    await until(/★ n\d/);
    await terminal.runInPrompt(read);
    await until(new RegExp(`${read}.*${write.split(' ').at(-1)}`));
    terminal.type('q');
    await until(/y yes/);
    terminal.type('y');
    await until(/ended with 0/);
  } finally {
    terminal.close();
    rmSync(folder, { recursive: true, force: true });
  }
});

test.run();
