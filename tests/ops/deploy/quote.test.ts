/** Tests that a quoted word reaches the program unchanged, whatever characters it contains. */
import { spawnSync } from 'node:child_process';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shellCommand, shellWord } from '../../../src/base/text/shell.ts';
import { sshPath, systemdPath, systemdWord } from '../../../src/ops/deploy/quote.ts';
import { HANG_MS } from '../../helpers/hang-limit.ts';

const test = suite('quote');

test('a shell reads every word as it was', () => {
  const characters = Array.from({ length: 127 }, (_, i) => String.fromCharCode(i + 1));
  const mixed = characters.map((one, i) => `${one}'${characters[(i * 31) % 127]}${one}"é`);
  const words = [
    "it's",
    '',
    "''",
    '$HOME',
    '`id`',
    '$(id)',
    '-n',
    '!x',
    'a\nb',
    '*',
    '~',
    '\\\\',
    ...characters,
    ...mixed,
  ];
  const script = words.map(word => `printf '%s\\0' ${shellWord(word)}\n`).join('');
  const { stdout } = spawnSync('sh', [], { input: script, encoding: 'utf8', timeout: HANG_MS });
  assert.equal(stdout.split('\0').slice(0, -1), words);
});

test('a command that people copy is read back as it was, and shows no control character', () => {
  const words = [
    'raftkv',
    'run',
    'a b.chaos',
    "it's",
    '$(id)',
    '',
    'é',
    'a\x1b]0;x\x07',
    "\u202e'\\8",
    '~',
    '--seed=5',
  ];
  const command = shellCommand(words);
  assert.is(shellCommand(['raftkv', 'test', '--seed', '5', './a/b.txt']), 'raftkv test --seed 5 ./a/b.txt');
  assert.not.match(command, /\p{Cc}|\p{Cf}/u);
  const { stdout } = spawnSync('bash', ['-c', `printf '%s\\0' ${command}`], { encoding: 'utf8' });
  assert.equal(stdout.split('\0').slice(0, -1), words);
});

test('ssh neither expands nor cuts a path', () => {
  assert.is(sshPath('/a b/100%/key'), '"/a b/100%%/key"');
  assert.throws(
    () => sshPath('/a"b'),
    (error: Error) => error instanceof RangeError && error.message.includes('double quote'),
  );
});

test('systemd takes words and paths as they are', () => {
  assert.is(systemdWord('/opt/raftkv/current/main.js'), '/opt/raftkv/current/main.js');
  assert.is(systemdWord(`/o'dd "dir" $HOME %h\\`), `"/o'dd \\"dir\\" $$HOME %%h\\\\"`);
  assert.is(systemdPath('/a b/%h'), '/a b/%%h');
});

test.run();
