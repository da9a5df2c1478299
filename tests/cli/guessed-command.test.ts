/** Tests that a guessed command names the right one. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { guessedCommand } from '../../src/cli/guessed-command.ts';
import { parseArguments } from '../../tui/start/arguments.ts';
import { raftkv } from '../helpers/serve.ts';

test('a word of another tool, a Redis command and a fault lead to their command', () => {
  const meant = {
    'up -d': 'raftkv serve',
    'start 1': 'raftkv chaos revive 1',
    stop: 'raftkv chaos kill NODE; Ctrl-C stops a whole server',
    'snapshot save x.db': 'raftkv backup FILE',
    'snapshot 1': 'raftkv chaos snapshot 1',
    'get city': 'raftkv client get city',
    'LPUSH jobs a': 'raftkv client LPUSH jobs a',
    'put 3 2': 'raftkv client put 3 2',
    'kill leader': 'raftkv chaos kill leader',
    'partition minority': 'raftkv chaos partition minority',
    tui: 'raftkv-tui',
    dynamic: 'raftkv test dynamic',
    'ring.chaos': 'raftkv run ring.chaos',
    stauts: null,
    constructor: null,
  };
  for (const [typed, line] of Object.entries(meant)) assert.is(guessedCommand(typed.split(' ')), line, typed);
});

test('the program prints the guess in place of a similar name', () => {
  const { code, stderr } = raftkv('start');
  assert.is(code, 2);
  assert.match(stderr, /^Invalid operation: unknown command 'start'; did you mean: raftkv serve\n/);
});

test('a test without an experiment lists the experiments', () => {
  const { code, stderr } = raftkv('test');
  assert.is(code, 2);
  assert.match(stderr, /experiment.*static, dynamic, kill-leader/);
});

test('the terminal UI names the option for a number or an address in place of its config', () => {
  for (const [typed, option] of Object.entries({
    5: '--nodes',
    6379: '--port',
    'localhost:5001': '--connect',
  })) {
    assert.equal(parseArguments([typed]), {
      kind: 'error',
      reason: `there is no config file ${typed}; did you mean: raftkv-tui ${option} ${typed}`,
    });
  }
});

test('the terminal UI names the other program for a word that is no file', () => {
  for (const words of [['serve'], ['get', 'city']]) {
    assert.equal(parseArguments(words), {
      kind: 'error',
      reason: `there is no config file ${words[0]}; commands belong to the other program: see raftkv --help`,
    });
  }
});

test.run();
