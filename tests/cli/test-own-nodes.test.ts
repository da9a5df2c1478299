/** Tests that the verdict of `raftkv concurrent-test --node` determines the exit code. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RAFTKV } from '../helpers/serve.ts';

const PROGRAM = `node ${join(import.meta.dirname, '../helpers/own-node.ts')}`;

function judge(program: string, ...options: readonly string[]) {
  const words = ['concurrent-test', '--node', program, '--nodes', '3', '--seconds', '2', ...options];
  const { status, stdout, stderr } = spawnSync('node', [RAFTKV, ...words], { encoding: 'utf8' });
  return { status, text: stdout + stderr };
}

test('a right program passes, also under faults', () => {
  const { status, text } = judge(
    PROGRAM,
    'dynamic',
    '--workload',
    'lin-kv',
    '--faults-every',
    '500',
    '--seconds',
    '4',
  );
  assert.is(status, 0, text);
  assert.match(text, /lin-kv: 3 nodes .*\n.* acknowledged.*\n[1-9]\d* faults?: .*, in force for /);
});

test('a wrong program fails, with the calls that show it', () => {
  const { status, text } = judge(`${PROGRAM} liar`, 'static', '--workload', 'echo', '--rate', '100');
  assert.is(status, 1, text);
  assert.match(text, /FAIL: .*\n.*Please echo .*again with: raftkv concurrent-test/s);
});

test('what has no meaning for a program is refused', () => {
  assert.match(
    judge(PROGRAM, 'static', '--workload', 'register').text,
    /expected one of echo, .* found register/,
  );
  assert.match(
    judge(PROGRAM, 'static', '--connect', 'localhost:1').text,
    /--connect cannot be used with --node/,
  );
});

test('the command line of Maelstrom is taken as it is', () => {
  const maelstrom = (...words: readonly string[]) => {
    const [file = '', ...args] = PROGRAM.split(' ');
    const line = ['test', '-w', 'echo', '--bin', file, ...words, ...args];
    const { status, stdout, stderr } = spawnSync('node', [RAFTKV, ...line], { encoding: 'utf8' });
    return { status, text: stdout + stderr };
  };
  const all =
    '--node-count 2 --time-limit 2 --rate 20.5 --concurrency 2n --latency 10 --latency-dist exponential --nemesis partition ' +
    '--nemesis-interval 0.5 --topology tree4 --consistency-models read-committed --availability total --key-count 3 ' +
    '--max-txn-length 2 --max-writes-per-key 8 --test-count 1 --log-stderr --log-net-send --log-net-recv --username root --no-ssh';
  const { status, text } = maelstrom(...all.split(' '));
  assert.is(status, 0, text);
  assert.match(text, /sent c\d+ → n[01] \{"type":"echo".*received n[01] → c\d+ \{.*"type":"echo_ok"/s);
  assert.match(text, /echo: 2 nodes of .*faults?: partition, in force for .*PASS/s);
  assert.match(maelstrom('--leave-db-running').text, /--leave-db-running: nodes end with their test/);
  assert.match(maelstrom('--nodes-file', 'hosts').text, /--nodes-file: nodes are called n0, n1/);
  assert.match(maelstrom('--nemesis', 'clock').text, /expected some of partition,kill,pause,\S+ found clock/);
  assert.match(maelstrom('--concurrency', '2x').text, /expected a number such as 10, or 2n .*found 2x/);
  assert.match(maelstrom('–-nemesis').text, /begins with a typographic dash/);
});

test('--bin also takes a command with its arguments', () => {
  const line = ['test', '-w', 'echo', '--bin', PROGRAM, '--node-count', '1', '--time-limit', '1'];
  const { status, stdout, stderr } = spawnSync('node', [RAFTKV, ...line], { encoding: 'utf8' });
  assert.is(status, 0, stdout + stderr);
});

test.run();
