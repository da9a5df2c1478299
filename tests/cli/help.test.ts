/** Tests that help is short first, and that its examples and common options exist. */
import { Command } from 'commander';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { INTRODUCTIONS, shortHelp } from '../../src/cli/help.ts';
import { loadCommands } from '../../src/cli/registry.ts';
import { raftkv } from '../helpers/serve.ts';

test('the first help fits 24 rows of 80 columns with a prompt, and help all lists every command', () => {
  const lines = raftkv('--help').stdout.trimEnd().split('\n');
  assert.ok(lines.length <= 23 && lines.every(line => line.length <= 80), lines.join('\n'));
  const { code, stdout } = raftkv('help', 'all');
  assert.is(code, 0);
  for (const name of Object.keys(INTRODUCTIONS)) assert.match(stdout, new RegExp(`^  ${name}  `, 'm'));
});

test('the help of an unknown command lists all commands', () => {
  assert.is(raftkv('etcd', '--help').stdout, raftkv('help', 'all').stdout);
});

test('the help of each command has its examples, then the common options, then all other options', async () => {
  for (const command of await loadCommands(undefined)) {
    const { examples = [], common } = INTRODUCTIONS[command.name()] ?? {};
    const help = command.helpInformation();
    const placeOf = (flag = ''): number => help.search(new RegExp(`^  (?:-\\w, )?${flag}\\s`, 'm'));
    const example = help.indexOf(`raftkv ${command.name()} ${examples[0]}`);
    const first = common?.split(' ') ?? [];
    const others = command.options.filter(({ hidden, long = '' }) => !hidden && !first.includes(long));
    const lastCommon = Math.max(example, ...first.map(placeOf));
    assert.ok(example > 0, command.name());
    for (const flag of first) assert.ok(placeOf(flag) > example, `${command.name()} ${flag}`);
    for (const { long } of others) assert.ok(placeOf(long) > lastCommon, `${command.name()} ${long}`);
  }
});

test('the short help of each command fits 24 rows of 80 columns with two prompts', async () => {
  const program = new Command('raftkv');
  for (const command of await loadCommands(undefined)) {
    program.addCommand(command);
    const lines = shortHelp(command, 80).trimEnd().split('\n');
    assert.ok(lines.length <= 22 && lines.every(line => line.length <= 80), lines.join('\n'));
  }
});

test.run();
