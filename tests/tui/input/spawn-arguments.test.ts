/** Tests the options that start a real etcd instead of this project's nodes. The two options require each other. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseArguments } from '../../../tui/start/arguments.ts';

const test = suite('arguments: spawned etcd');

test('--engine etcd --spawn N starts N members; left out, none', () => {
  const parsed = parseArguments(['--engine', 'etcd', '--spawn', '3', '--data', 'd']);
  assert.is(parsed.kind === 'run' && parsed.args.spawn, 3);
  const usual = parseArguments([]);
  assert.is(usual.kind === 'run' && usual.args.spawn, null);
});

test('--etcd-port says where programs written for etcd find the members', () => {
  const parsed = parseArguments('--engine etcd --spawn 3 --etcd-port 2379'.split(' '));
  assert.is(parsed.kind === 'run' && parsed.args.etcdPort, 2379);
});

for (const [line, reason] of [
  ['--etcd-port 2379', /--etcd-port needs --spawn/],
  ['--engine etcd', /--engine etcd and --spawn N must be used together/],
  ['--spawn 3', /--engine etcd and --spawn N must be used together/],
  ['--engine redis --spawn 3', /--engine: expected embedded or etcd, found redis/],
  ['--engine etcd --spawn 0', /--spawn: expected a number 1–9, found 0/],
  ['--engine etcd --spawn 10', /--spawn: expected a number up to 9/],
  ['--engine etcd --spawn 3 --nodes 5', /cannot be combined with --nodes, --connect, --replay or --trace/],
] as const) {
  test(`refused: ${line}`, () => {
    const parsed = parseArguments(line.split(' '));
    assert.match(parsed.kind === 'error' ? parsed.reason : parsed.kind, reason);
  });
}

test.run();
