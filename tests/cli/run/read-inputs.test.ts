/** Tests how `raftkv run` combines a script with its options, and how it reports a mistake in a line. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type InputFlags, readInputs } from '../../../src/cli/run/read-inputs.ts';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import type { ScriptFile } from '../../../src/cluster/chaos/script/script-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftkv-inputs-'));
test.after(() => rmSync(folder, { recursive: true }));

function written(name: string, text: string): string {
  writeFileSync(join(folder, name), `${text}\n`);
  return join(folder, name);
}

function read(text: string, flags: InputFlags = {}): ScriptFile {
  const [file] = readInputs([written('a.chaos', text)], flags);
  assert.ok(file);
  return file;
}

const config = written('three.txt', 'num_of_nodes_in_each_aws: 3');
const matrix = written('cut', '0 1\n1 0');

test('each source sets the number of nodes', () => {
  const times = written('times.txt', 'rpc_timeout: 3');
  assert.is(read('kill 0', { config }).nodes, 3);
  assert.is(read('kill 0', { config, nodes: 4 }).nodes, 4);
  assert.is(read('kill 0', { matrix }).nodes, 2);
  assert.is(read('config num_of_nodes_in_each_aws 3\nkill 0').nodes, 3);
  assert.is(read('Nodes 7\nkill 0', { config: times }).nodes, 7);
});

test('two numbers of nodes are refused', () => {
  assert.throws(() => read('nodes 5\nkill 0', { config }), /is 5 in the line `nodes 5`, but 3 in --config/);
  assert.throws(() => read('kill 0', { config, matrix }), /but 2 in --matrix/);
  assert.throws(() => read('nodes 5\nconfig num_of_nodes_in_each_aws 3\nkill 0'), /but 3 in the line/);
});

test('the matrix and the switches reach the nodes', async () => {
  const verdictWith = async (flags: InputFlags): Promise<string> => {
    const file = read('config pre_vote yes\nexpect term > 4 within 5s', flags);
    return (await runOnNewCluster(file, { seed: 1, simulated: true })).outcome.verdict;
  };
  assert.is(await verdictWith({ matrix, set: ['pre_vote=no'] }), 'PASS');
  assert.is(await verdictWith({ matrix }), 'FAIL');
  assert.throws(() => read('kill 0', { set: ['pre_vote=maybe'] }), /--set.*expected yes or no/);
});

test('a syntax error shows the right form', () => {
  for (const [line, form] of [
    ['at 1s try delay 50ms', /form: delay FROM TO MS/],
    ['sleep 1s', /form: wait DURATION/],
    ['expect value x is 1', /form: expect value of KEY is VALUE/],
    ['worker via 1 start blpop jobs 0', /form: as CLIENT/],
    ['ann: get x', /form: as CLIENT/],
    ['expect reply is not 1 withn 5s', /within or for before a time/],
    ['expect reply lacks a b', /lacks VALUE/],
    ['repeat 2', /found the end of the file$/],
    [
      'clients named w lose reply',
      /\n {2}form: clients \[WHICH\] lose reply of CALLS\n {2}example: clients lose reply of next lpush$/,
    ],
    ['clients eror OOM of set', /\n {2}form: clients \[WHICH\] error ERROR of CALLS\n {2}example: [^\n]*$/],
    ['start blpop jobs 0', /form: as CLIENT/],
    ['start 2', /form: revive NODES/],
    ['nodes three', /form: nodes N/],
    ['expect reply of nobody is 1', /an earlier line has named with `as`/],
  ] as const)
    assert.throws(() => read(line), form);
});

test('the mistakes of all scripts are reported together', () => {
  const paths = [written('one.chaos', 'kil 0'), written('two.chaos', 'wait')];
  assert.throws(() => readInputs(paths, {}), /one\.chaos: line 1.*two\.chaos: line 1/s);
});

test.run();
