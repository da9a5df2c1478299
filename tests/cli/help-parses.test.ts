/** Hands each option and each example of every help text to the parser that the text describes. */
import { Command } from 'commander';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FIRST_HELP, INTRODUCTIONS, shortHelp } from '../../src/cli/help.ts';
import { loadCommands } from '../../src/cli/registry.ts';
import { parse } from '../../src/cluster/chaos/language/parse.ts';
import { EXPERIMENTS } from '../../src/harness/experiments.ts';
import { maelstromTestCommand } from '../../tools/challenge/commands/maelstrom-test.ts';
import { parseArguments } from '../../tui/start/arguments.ts';
import { errorsIn } from './command-lines.ts';

const UNWRAPPED = 10_000;
const OPTION = /(?<![\w-])--[a-z][a-z\d-]*/g;
/** A whole command line: after an indentation or a colon, and up to the end of its line. */
const EXAMPLE = /(?<= {2}|: )raftkv [a-z][^[<\n]*?(?=\.?$)/gm;
/** Options in these places belong to another command, or to etcd. */
const ELSEWHERE = /`[^`-][^`]*`|etcd's --\S+/g;

/** Returns the texts of `--help` and `-h`. */
function helpOf(command: Command): string {
  const parts: string[] = [];
  new Command('raftkv').addCommand(command);
  command.configureOutput({ writeOut: text => parts.push(text), getOutHelpWidth: () => UNWRAPPED });
  command.outputHelp();
  return [...parts, shortHelp(command, UNWRAPPED)].join('\n');
}

const maelstrom = maelstromTestCommand();
const HELPS = [...(await loadCommands(undefined)), maelstrom].map(command => ({
  command,
  text: helpOf(command),
}));

function unknownOptions(text: string, { options }: Command): readonly string[] {
  const known = ['--help', ...options.flatMap(({ long, short }) => [long, short])];
  const named: readonly string[] = text.replace(EXAMPLE, '').replace(ELSEWHERE, '').match(OPTION) ?? [];
  return named.filter(option => !known.includes(option));
}

const errorsOfLines = (lines: readonly string[]): Promise<readonly string[]> =>
  errorsIn(['```', ...lines, '```'].join('\n'));

test('a command accepts every option that its help names', () => {
  const unknown = HELPS.flatMap(({ command, text }) =>
    text.split('\n').flatMap(line => {
      const parser = line.startsWith('With --bin') ? maelstrom : command;
      return unknownOptions(line, parser).map(option => `${command.name()} ${option}`);
    }),
  );
  assert.equal(unknown, []);
});

test('an option that the command lacks is found', () => {
  const command = new Command().option('--database <number>', 'a database; --from copies only this one');
  assert.equal(unknownOptions(command.helpInformation(), command), ['--from']);
});

test('the parsers accept every example, and every command within a sentence', async () => {
  const texts = [FIRST_HELP, ...HELPS.map(({ text }) => text)];
  const examples = new Set(texts.flatMap(text => text.match(EXAMPLE) ?? []));
  for (const [name, introduction] of Object.entries(INTRODUCTIONS))
    for (const rest of introduction.examples) assert.ok(examples.has(`raftkv ${name} ${rest}`), rest);
  assert.equal(await errorsOfLines([...examples]), []);
  assert.equal(await errorsIn(texts.join('\n')), []);
});

test('the examples of chaos are lines of the command language', () => {
  for (const example of INTRODUCTIONS.chaos?.examples ?? [])
    assert.not.throws(() => parse(example.replace(/^config\.txt /, '')), example);
});

test('a test accepts every experiment to which its help refers', async () => {
  const lines = HELPS.filter(({ command }) => command.name().endsWith('test')).flatMap(({ command, text }) =>
    EXPERIMENTS.filter(name => text.includes(`in ${name}:`)).map(name => `raftkv ${command.name()} ${name}`),
  );
  assert.ok(lines.includes('raftkv test kill-nodes'));
  assert.equal(await errorsOfLines(lines), []);
});

test('the terminal UI knows every option of its two help texts', () => {
  const isUnknown = (option: string): boolean => {
    const parsed = parseArguments([option]);
    return parsed.kind === 'error' && /unknown option/i.test(parsed.reason);
  };
  assert.ok(isUnknown('--fly'));
  for (const flag of ['-h', '--help']) {
    const help = parseArguments([flag]);
    const options: readonly string[] = help.kind === 'help' ? (help.text.match(OPTION) ?? []) : [];
    assert.ok(options.length > 5);
    assert.equal(options.filter(isUnknown), []);
  }
});

test.run();
