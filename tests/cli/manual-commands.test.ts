/**
 * Hands each command line of the manual to the real parser: the lines of code blocks, and the commands within sentences.
 *
 * @module
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { INTRODUCTIONS } from '../../src/cli/help.ts';
import { loadCommands } from '../../src/cli/registry.ts';
import { maelstromTestCommand } from '../../tools/challenge/commands/maelstrom-test.ts';
import { USAGE } from '../../tui/start/arguments.ts';
import { readProjectText } from '../helpers/project-text.ts';
import { commandLinesIn, errorsIn } from './command-lines.ts';

const ROOT = resolve(import.meta.dirname, '../..');

const pagesIn = (folder: string): readonly string[] =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.md') && !name.includes('node_modules'))
    .map(name => `${folder}/${name.replaceAll(sep, '/')}`);

const PAGES = [
  'README.md',
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  ...['docs', 'src', 'tools', 'examples'].flatMap(pagesIn),
];

const home = process.cwd();
const folder = mkdtempSync(join(tmpdir(), 'raftkv-manual-'));
test.before(() => process.chdir(folder));
test.after(() => {
  process.chdir(home);
  rmSync(folder, { recursive: true });
});

test('the parsers accept every command line of the manual', async () => {
  const pages = PAGES.map(name => ({ name, text: readProjectText(join(ROOT, name)) }));
  const errors: string[] = [];
  for (const { name, text } of pages)
    errors.push(...(await errorsIn(text)).map(error => `${name}: ${error}`));
  assert.equal(errors, []);
  assert.ok(pages.flatMap(({ text }) => commandLinesIn(text)).length > 200);
});

test('a wrong command, option, value or missing argument is found, in a block and in a sentence', async () => {
  const wrong = [
    'Use `raftkv test --node PROGRAM`.',
    'Use `test --node`.',
    'Use `npx raftkv-tui --threads one`.',
    'Use `raftkv start`.',
    '```console\n$ npx raftkv serve \\\n  --nodes many\n```',
    '```\nraftkv concurrent-test\n```',
  ];
  for (const page of wrong) assert.is((await errorsIn(page)).length, 1, page);
});

/** Options of other programs that the manual names alone. */
const FOREIGN_OPTIONS = ['--allow-git', '--redis-use-sentinel', '--max-txn-ops'];

test('every option that the manual names alone belongs to a command', async () => {
  const commands = [...(await loadCommands(undefined)), maelstromTestCommand()];
  const known = new Set([
    ...commands.flatMap(({ options }) => options.map(({ long }) => long)),
    ...(USAGE.match(/--[a-z-]+/g) ?? []),
    ...FOREIGN_OPTIONS,
  ]);
  const unknown = PAGES.filter(name => name.startsWith('docs/') || name === 'README.md').flatMap(name =>
    [...readProjectText(join(ROOT, name)).matchAll(/(?<!`)`(--[a-z-]*[a-z])(?:[ =][^`\n]*)?`/g)]
      .filter(([, option]) => !known.has(option))
      .map(([, option]) => `${name}: ${option}`),
  );
  assert.equal(unknown, []);
});

test('"All commands" lists every command', () => {
  const [list = ''] = readProjectText(join(ROOT, 'docs/reference/cli.md')).split('\n## ');
  assert.equal(
    Object.keys(INTRODUCTIONS).filter(name => !list.includes(`\`${name}\``)),
    [],
  );
});

test.run();
