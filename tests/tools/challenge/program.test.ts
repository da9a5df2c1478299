/**
 * Tests how the value of `--node` is interpreted. The result is a program that runs from any directory, or a one-line error that explains
 * the problem.
 */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { findProgram } from '../../../tools/challenge/program/program.ts';
import { WRAPPER_PREFIX } from '../../../tools/challenge/program/without-network.ts';
import { runOnPosix } from '../../helpers/needs-posix.ts';

const test = suite('the program of --node');
const here = mkdtempSync(join(tmpdir(), 'program-'));
const bin = join(here, 'bin');

test.before(() => {
  mkdirSync(bin);
  for (const name of ['my raft.py', 'node.py', 'tool', 'bin/tool', 'bin/python3', 'bin/unshare']) {
    writeFileSync(join(here, name), '#!/bin/sh\n');
    chmodSync(join(here, name), 0o755);
  }
  for (const [name, text] of [
    ['windows.py', '#!/usr/bin/env python3\r\nimport json\r\n'],
    ['marked.py', '\ufeff#!/usr/bin/env python3\nimport json\n'],
    ['bare.py', 'print(1)\n'],
    ['foreign.py', '#!/Users/nobody/venv/bin/python3\n'],
    ['main', 'import json, sys\n'],
    ['windows.sh', '#!/bin/sh\r\nexec tool\r\n'],
    ['plain.rb', "require 'json'\n"],
  ] as const) {
    writeFileSync(join(here, name), text, { mode: 0o755 });
  }
  for (const name of ['notes.txt', 'node.rb', 'node.c', 'saved.py']) writeFileSync(join(here, name), '');
});
test.after(() => rmSync(here, { recursive: true }));

const found = (text: string): readonly string[] => {
  const { file, args } = findProgram(text, here, bin);
  return [file, ...args];
};

test('a file is found where it was typed, also with a space in its name or without ./', () => {
  assert.equal(found('./node.py'), [join(here, 'node.py')]);
  assert.equal(found('node.py'), [join(here, 'node.py')]);
  assert.equal(found('./my raft.py'), [join(here, 'my raft.py')]);
});

test('a command is found as a shell finds it; files among its words are named in full', () => {
  assert.equal(found('tool node.py --port 5 ./new.log'), [
    join(bin, 'tool'),
    join(here, 'node.py'),
    '--port',
    '5',
    join(here, 'new.log'),
  ]);
  assert.equal(found(`tool 'a b' "c \\"d\\"" e\\ f ''`), [join(bin, 'tool'), 'a b', 'c "d"', 'e f', '']);
});

test('a script without the permission to execute runs with the interpreter of its language', () => {
  assert.equal(found('./saved.py --fast'), [join(bin, 'python3'), join(here, 'saved.py'), '--fast']);
});

for (const [text, reason] of [
  ['', /expected a program for --node, found nothing/],
  ['./missing', /found \.\/missing: no such file/],
  ['./bin', /found \.\/bin: a directory/],
  [
    './notes.txt',
    /notes\.txt cannot be executed: chmod \+x it, or name its interpreter, as in --node 'python3/,
  ],
  ['./node.rb', /as in --node 'ruby \.\/node\.rb'/],
  ['./node.c', /it is source code: compile it and name the resulting program/],
] as const) {
  test(`refused: "${text}"`, () => assert.throws(() => found(text), reason));
}

test('line ends of Windows, a byte order mark, a missing #! and a foreign path do not keep a script from running', () => {
  for (const name of ['windows.py', 'marked.py', 'bare.py', 'foreign.py', 'main'])
    assert.equal(found(`./${name}`), [join(bin, 'python3'), join(here, name)], name);
});

test('a shell script with the line ends of Windows reaches the shell without them', () => {
  assert.equal(found('./windows.sh'), ['/bin/sh', '-c', '#!/bin/sh\nexec tool\n', join(here, 'windows.sh')]);
});

test('one word means the file in the current folder, and the first of several the command', () => {
  assert.equal(found('tool'), [join(here, 'tool')]);
  assert.is(found('tool node.py')[0], join(bin, 'tool'));
});

test('a script gets its interpreter also when it runs without network', () => {
  const [wrapper, ...words] = found(`${WRAPPER_PREFIX}./saved.py`);
  assert.is(wrapper, join(bin, 'unshare'));
  assert.equal(words.slice(-2), [join(bin, 'python3'), join(here, 'saved.py')]);
});

test('a file that does not say what runs it is one for the shell', () => {
  assert.is(findProgram('./plain.rb', here, bin).isForShell, true);
  assert.is(findProgram('./node.py', here, bin).isForShell, false);
  assert.is(findProgram(process.execPath, here, bin).isForShell, false);
});

test('code that a script or an option names by a relative path is known; data with such a path is not', () => {
  mkdirSync(join(here, 'raft/core'), { recursive: true });
  mkdirSync(join(here, 'state'));
  writeFileSync(join(here, 'raft/core/main.py'), '');
  writeFileSync(join(here, 'state/log.json'), '');
  writeFileSync(join(here, 'worker'), '\x7fELF', { mode: 0o755 });
  writeFileSync(join(here, 'state.db'), 'data', { mode: 0o755 });
  const script =
    '#!/usr/bin/env bash\nset -e\nexec ./worker --log state/log.json state.db <notes.txt node.py\n';
  writeFileSync(join(here, 'run'), script, { mode: 0o755 });
  const codeOf = (text: string): readonly string[] => findProgram(text, here, bin).code;
  assert.equal(codeOf('./run'), ['worker', 'node.py']);
  assert.equal(codeOf(`tool -c 'cd . && exec python3 "node.py"'`), ['node.py']);
  assert.equal(codeOf('python3 -m raft.core.main state'), ['raft']);
  assert.equal(codeOf('python3 node.py ../x /etc'), []);
});

runOnPosix(test, 'challenge needs #! lines and the permission to execute');
