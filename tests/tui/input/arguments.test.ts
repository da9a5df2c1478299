import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { isProven, parseArguments } from '../../../tui/start/arguments.ts';

const test = suite('arguments');

const isProvenWith = (line: string): boolean => {
  const parsed = parseArguments(line.split(' ').filter(Boolean));
  if (parsed.kind !== 'run') throw new Error(line);
  return isProven(parsed.args);
};

test('only a cluster in memory that the screen has started is loaded by itself', () => {
  for (const line of ['', '--nodes 5', '--memory --port auto', 'config.txt --seed 7 --cast film']) {
    assert.ok(isProvenWith(line), line);
  }
  for (const line of [
    '--idle',
    '--data folder',
    '--connect localhost:5001',
    '--exec status',
    '--script a.chaos',
    '--trace events',
    '--replay events',
    '--readonly',
    '--no-gateway',
    '--node ./raft.py',
    '--engine etcd --spawn 3',
  ]) {
    assert.not(isProvenWith(line), line);
  }
});

test('--no-gateway is refused with options that need ports', () => {
  for (const other of [
    '--connect localhost:5001',
    '--port 6379',
    '--node ./raft.py',
    '--engine etcd --spawn 3',
  ]) {
    const parsed = parseArguments(['--no-gateway', ...other.split(' ')]);
    assert.match(parsed.kind === 'error' ? parsed.reason : '', '--no-gateway cannot be combined', other);
  }
});

test('a wrong option is named, with the option that was probably meant', () => {
  for (const [line, reason] of [
    ['--nodse 3', 'unknown option --nodse (did you mean --nodes?)'],
    ['--nodse=3', 'unknown option --nodse (did you mean --nodes?)'],
    ['-plain', 'unknown option -plain (did you mean --plain?)'],
    ['--frobnicate', 'unknown option --frobnicate'],
    ['--nodes', '--nodes: expected a value, found nothing'],
    ['--nodes --plain', '--nodes: expected a value, found --plain'],
    ['--matrix m --replay t', '--matrix cannot be combined with --connect or --replay'],
    ['--plain=yes', '--plain takes no value'],
  ] as const)
    assert.equal(parseArguments(line.split(' ')), { kind: 'error', reason });
});

test.run();
