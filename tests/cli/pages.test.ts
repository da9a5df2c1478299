/**
 * Tests the commands in the documentation. The dialogues of the README run unchanged, with their ports and files. Every other
 * command line uses existing commands and flags.
 *
 * @module
 */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, posix, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { hasProgram, RAFTKV, raftkv } from '../helpers/serve.js';

const ROOT = resolve(import.meta.dirname, '../../..');
const PAGES = [
  'README.md',
  ...readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.md') && !name.startsWith('decisions'))
    .map(name => `docs/${name}`),
];

const shellBlocks = (page: string): readonly string[] =>
  [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```sh\n(.*?)^```/gms)].map(([, text = '']) => text);

/** Returns the `raftkv …` lines in the shell blocks of a page, without comments. */
function commandLines(page: string): readonly string[] {
  const lines = shellBlocks(page).flatMap(block => block.replace(/\\\n/g, ' ').split('\n'));
  return lines.flatMap(line => /^(?:npx )?raftkv (.*?)(?:\s+#.*)?$/.exec(line)?.[1] ?? []);
}

test('every command line of the pages names a command and flags that exist', () => {
  const helps = new Map<string, string>();
  const helpOf = (command: string): string => {
    const known = helps.get(command) ?? raftkv(command, '--help').stdout;
    helps.set(command, known);
    return known;
  };
  const wrong: string[] = [];
  let seen = 0;
  for (const page of PAGES) {
    for (const line of commandLines(page)) {
      seen++;
      // A quoted argument may hold the flags of another program.
      const [command = '', ...words] = line.replace(/'[^']*'/g, 'QUOTED').split(/\s+/);
      const help = helpOf(command);
      const flags = words.filter(word => word.startsWith('--')).map(word => word.replace(/=.*/, ''));
      const unknown = flags.filter(flag => !help.includes(flag));
      if (!help.includes(`raftkv ${command}`) || unknown.length > 0)
        wrong.push(`${page}: raftkv ${line} ${unknown}`);
    }
  }
  assert.ok(seen >= 10, `${seen} command lines`);
  assert.equal(wrong, []);
});

test('the package contains the hooks of try, and everything that its pages link to', () => {
  const { stdout } = spawnSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
    cwd: ROOT,
    encoding: 'utf8',
  });
  const [{ files }] = JSON.parse(stdout) as [{ readonly files: readonly { readonly path: string }[] }];
  const paths = files.map(({ path }) => path);
  const isPacked = (target: string): boolean =>
    paths.some(path => path === target || path.startsWith(`${target}/`));
  const links = paths
    .filter(path => path.endsWith('.md'))
    .flatMap(page =>
      Array.from(
        readFileSync(join(ROOT, page), 'utf8').matchAll(/\]\((?!\w+:|#)([^)\s#]+)/g),
        ([, target = '']) => ({
          page,
          target: posix.join(posix.dirname(page), target).replace(/\/$/, ''),
        }),
      ),
    );
  assert.ok(['src/try/hooks/hook.cjs', 'src/try/hooks/sitecustomize.py'].every(isPacked));
  assert.ok(links.length > 100, `${links.length} links`);
  assert.equal(
    links.filter(({ target }) => !isPacked(target)),
    [],
  );
});

/** Returns the commands of the README's dialogues, each with the output shown after it. */
function dialogue(): readonly { readonly typed: string; readonly shown: string }[] {
  const blocks = readFileSync(join(ROOT, 'README.md'), 'utf8').matchAll(/^```console\n(.*?)^```/gms);
  return [...blocks]
    .flatMap(([, text = '']) => text.split(/^\$ /m).slice(1))
    .map(part => {
      const [typed = '', ...shown] = part.split('\n');
      return { typed, shown: shown.join('\n').trim() };
    });
}

/** `…` stands for any text. The quotes around a string appear only in terminals. */
const patternOf = (shown: string): RegExp =>
  new RegExp(
    shown
      .replace(/^"|"$/g, '')
      .split('…')
      .map(part => part.trim().replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
      .join('.*'),
  );

const PORTS_TAKEN = 9;

(hasProgram('redis-cli') ? test : test.skip)("the README's commands run as printed, in order", async () => {
  const steps = dialogue();
  assert.ok(steps.length >= 10);
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-readme-'));
  for (const name of ['config.txt', 'matrix', 'examples']) symlinkSync(join(ROOT, name), join(folder, name));
  const serverLog = `${steps.findIndex(({ typed }) => typed.endsWith('&'))}.log`;
  const waitForReady = `until grep -qs ^ready ${serverLog}; do kill -0 $! || exit ${PORTS_TAKEN}; sleep 0.1; done`;
  // With exec, the job is the server itself, so `wait` returns only after its last write.
  writeFileSync(join(folder, 'npx'), `#!/bin/sh\nshift\nexec '${process.execPath}' '${RAFTKV}' "$@"\n`, {
    mode: 0o755,
  });
  const lines = [
    'set -m',
    'PATH="$PWD:$PATH"',
    ...steps.map(
      ({ typed }, at) =>
        `{ ${typed}\n} > ${at}.log 2>&1; echo $? > ${at}.code${typed.endsWith('&') ? `; ${waitForReady}` : ''}`,
    ),
    'wait',
  ];
  writeFileSync(join(folder, 'typed.sh'), `${lines.join('\n')}\n`);
  const child = spawn('bash', ['typed.sh'], { cwd: folder, stdio: 'ignore' });
  const code = await new Promise(done => child.on('close', done));
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  if (code === PORTS_TAKEN && /in use|EADDRINUSE|taken/.test(read(serverLog))) {
    process.stdout.write('skipped: needs the ports 5001 to 5010\n');
  } else {
    for (const [at, { typed, shown }] of steps.entries()) {
      const output = read(`${at}.log`);
      // A finding makes `try` fail.
      assert.is(Number(read(`${at}.code`)), shown.startsWith('✗') ? 1 : 0, `${typed}\n${output}`);
      assert.match(output, patternOf(shown), `${typed}\n${output}`);
    }
    assert.ok(readdirSync(join(folder, 'raftkv-data')).includes('cluster.json'));
  }
  rmSync(folder, { recursive: true, force: true });
});

test.run();
