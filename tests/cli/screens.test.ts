/** Tests in a real terminal of 80×24 that a result and a short help fit one screen, together with the typed command and the next prompt. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { INTRODUCTIONS } from '../../src/cli/help.ts';
import { startCluster } from '../../src/index.ts';
import { openProxy } from '../harness/guarantees/breaking-proxy.ts';
import { freePorts } from '../helpers/free-ports.ts';
import { inLongForm, isLong } from '../helpers/long-form.ts';
import { readProjectText } from '../helpers/project-text.ts';
import { RAFTKV } from '../helpers/serve.ts';
import { skipFile } from '../helpers/skip-file.ts';
import { hasTmux, TmuxTerminal } from '../tui/tmux-terminal.ts';

const test = suite('screens of 80×24');

const ROOT = resolve(import.meta.dirname, '../..');
const PROMPT = 'prompt>';
/** A slow machine must not leave the calls without a reply. */
const PATIENT = '--timeout 20000';
let folder = '';

/** Like a clone, the folder has a config and a matrix, about which a test prints a note. */
test.before(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftkv-screens-'));
  const config = readFileSync(join(ROOT, 'config.txt'), 'utf8');
  writeFileSync(
    join(folder, 'config.txt'),
    config.replace(/^port_start: .*/m, `port_start: ${await freePorts(11)}`),
  );
  symlinkSync(join(ROOT, 'matrix'), join(folder, 'matrix'));
  writeFileSync(
    join(folder, 'raftkv'),
    `#!/bin/sh\ncd '${folder}'\nexec '${process.execPath}' '${RAFTKV}' "$@"\n`,
    { mode: 0o755 },
  );
});
test.after(() => rmSync(folder, { recursive: true, force: true }));

/** Returns what the terminal shows when the command has ended. */
async function screenOf(line: string): Promise<string> {
  const environment = { PATH: `${folder}:${process.env.PATH}`, PS1: `${PROMPT} `, LC_ALL: 'C.UTF-8' };
  using terminal = new TmuxTerminal(80, 24, environment, null);
  await terminal.waitFor('the prompt', screen => screen.includes(PROMPT));
  terminal.run(`raftkv ${line}`);
  const screen = await terminal.waitFor('the next prompt', shown => shown.trimEnd().endsWith(`\n${PROMPT}`));
  return screen.trimEnd();
}

/** The typed command is still in the first row. */
async function wholeScreenOf(line: string): Promise<string> {
  const screen = await screenOf(line);
  assert.ok(screen.startsWith(`${PROMPT} raftkv ${line.split(' ')[0]}`), screen);
  return screen;
}

const assertShows = (screen: string, patterns: readonly RegExp[]): void => {
  for (const pattern of patterns) assert.match(screen, pattern, `${pattern}\n${screen}`);
};

const ANSWERS = [
  /^Calls +[\d,]+ acknowledged, /m,
  /^Speed +[\d,]+ reads\/s \(median [\d.,]+ ms\), [\d,]+ writes\/s /m,
  /^Writes lost +none/m,
  /^Linearizable +yes/m,
  /^Guarantees +\d+ more held/m,
];

test('test static shows what ran, how fast, and what held', async () => {
  assertShows(await wholeScreenOf(`test static --seconds 1 --nodes 3 --threads one ${PATIENT}`), [
    /^Note: config\.txt and matrix are not used/m,
    /^test static: 3 nodes of its own, in memory, 1 client, seed \d+$/m,
    /^ +calls\/s │/m,
    /^Faults +none/m,
    ...ANSWERS,
    /^PASS\nprompt>$/m,
  ]);
});

inLongForm(test)(
  'concurrent-test dynamic marks its faults, and has the lines that the README shows',
  async () => {
    const screen = await wholeScreenOf(`concurrent-test dynamic --seconds 3 --nodes 3 ${PATIENT}`);
    assertShows(screen, [/^ +faults │ *━/m, /^Faults +\d+: [a-z]/m, ...ANSWERS, /^PASS\nprompt>$/m]);
    const [shown = ''] = /^\$ npx raftkv test .*?^```/ms.exec(readProjectText('README.md')) ?? [];
    assert.not.match(shown, '…');
    const labelsOf = (text: string) =>
      text.match(/^(?!Faults before)[A-Z][a-z ]{13} (?=\S)|calls\/s|faults │/gm);
    assert.equal(labelsOf(shown), labelsOf(screen));
  },
);

test('--details shows the tables', async () => {
  const screen = await screenOf(`test static --seconds 1 --nodes 1 --threads one --details ${PATIENT}`);
  assertShows(screen, [/^ {2}invalidation +not tested +needs --workload client-cache$/m]);
});

test('a failed script ends with its proof and its verdict', async () => {
  const lines = ['nodes 3', 'isolate follower', 'workload register stale', 'wait 2s', 'expect linearizable'];
  writeFileSync(join(folder, 'stale.chaos'), lines.join('\n'));
  assertShows(await screenOf('run stale.chaos --simulated'), [
    /called get .*^FAIL stale.chaos: .*^ {2}line 5: expect linearizable$/ms,
  ]);
});

test('a failure ends with what broke, its shortest proof and the command', async () => {
  const cluster = await startCluster({ nodes: 1, threads: 'one', config: { rpcTimeoutMs: 20_000 } });
  const { nodes } = await cluster.status();
  const proxy = await openProxy(nodes[0]?.port ?? 0, ({ toStore }) => ({
    request: words => toStore(words[0] === 'GET' ? ['GET', 'another key'] : words),
  }));
  try {
    const line = `test static --seconds 1 ${PATIENT} --target redis://127.0.0.1:${proxy.port}`;
    const screen = await screenOf(line);
    const [, proof = '', again = ''] =
      /^FAIL: .*?broken:\s.*?\n\n(.*?)\n\nagain with: (.*)\nprompt>$/ms.exec(screen) ?? [];
    assert.equal(proof.match(/(?<=^ {2}client \d+ at node 0 called )\w+/gm), ['put', 'get'], screen);
    assert.is(again.replace(/\s/g, '').replace(/\d+$/, ''), `raftkv ${line} --seed`.replace(/\s/g, ''));
  } finally {
    proxy.close();
    await cluster.stop();
  }
});

test('-h shows the examples and the common options', async () => {
  for (const name of isLong ? Object.keys(INTRODUCTIONS) : ['chaos', 'concurrent-test', 'try'])
    assertShows(await wholeScreenOf(`${name} -h`), [
      /^Examples:$/m,
      /^Common options:$/m,
      /--help\nprompt>$/,
    ]);
});

if (hasTmux()) test.run();
else skipFile('screens of 80×24');
