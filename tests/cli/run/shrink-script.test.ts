/** Tests that a shrunk script keeps the cause of its failure, and loses the faults that had no part in it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { shrinkScript } from '../../../src/cli/run/shrink-script.ts';
import { fileOf, SEED, simulateLines } from './simulate-lines.ts';

/** `nodes`, `seed`, and the two lines of `fileOf`. */
const HEADER_LINES = 4;

async function shrunk(lines: readonly string[]): Promise<readonly string[]> {
  const run = await simulateLines(lines);
  assert.equal([run.outcome.verdict, run.outcome.failure?.command], ['FAIL', lines.at(-1)]);
  const script = await shrinkScript(fileOf(lines), SEED, run);
  assert.ok(script);
  return script.lines.slice(HEADER_LINES);
}

const withoutWaits = (lines: readonly string[]): readonly string[] =>
  lines.filter(line => !/^wait \d/.test(line));

/** Shrinking must remove exactly the lines that begin with a minus. */
const FAILURES: Readonly<Record<string, readonly string[]>> = {
  'two of three nodes are dead': ['kill 1', '-kill 2', '-revive 2', 'put a 1', 'kill 2', 'expect up >= 2'],
  'no majority is left, although one kill causes an election too': ['kill 0', 'kill 1', 'expect leader'],
  'mild faults last until the end': [
    '-delay 0 1 5ms',
    '-disk 0 slow 5ms',
    'kill followers',
    'expect available for 1s',
  ],
  'the leader stays, as it does in a calm cluster': [
    'let old = leader',
    'disk 0 slow 20ms',
    'put a 1',
    'disk 0 ok',
    'expect leader is not $old within 1s',
  ],
  'a lock expires': [
    'redis set lock A NX PX 1000',
    '-random duplicate every 500ms for 2s',
    'expect value of lock is A',
  ],
  'an isolated follower lacks a write': [
    '-pause 1',
    '-resume 1',
    'isolate 2',
    'put x 1',
    'expect value of x at 2 is 1 within 500ms',
  ],
  'the write of a minority vanishes': [
    'put x 1',
    'isolate 0',
    'try via 0 put x 2',
    'heal',
    'wait until converged',
    'expect value of x is 2',
  ],
  'the script counts wrongly': ['repeat 5', '  incr a', '  incr b', 'end', 'expect value of a is 1'],
  'a retry counts twice, as two calls do in a calm cluster': [
    'clients break before reply of next incr',
    'try incr a',
    'incr a',
    'expect value of a is 1',
  ],
  'a worker dies with its node': [
    'as ann via 2 start blpop jobs 0',
    '-restart 1',
    'restart 2',
    'redis rpush jobs a',
    'expect reply of ann is jobs a within 1s',
  ],
  'a replica returns an old value': [
    'put x 1',
    'wait until converged',
    'as ann via 2 readonly',
    '-delay 0 1 5ms',
    '-heal',
    'isolate 2',
    'put x 2',
    'expect leader for 200ms',
    'as ann get x',
    'expect linearizable',
  ],
};

for (const [name, marked] of Object.entries(FAILURES)) {
  test(name, async () => {
    const lines = await shrunk(marked.map(line => line.replace(/^-/, '')));
    assert.equal(
      withoutWaits(lines),
      marked.filter(line => !line.startsWith('-')),
    );
  });
}

test('a wait of the user keeps its length', async () => {
  const lines = ['kill 0', 'kill 1', 'wait 3s', 'expect leader'];
  assert.equal(await shrunk(lines), lines);
});

test('the one fault that matters replaces random', async () => {
  const lines = await shrunk([
    'let before = term',
    'random isolate,duplicate every 1s for 20s',
    'expect term = $before',
  ]);
  assert.equal(lines.join('\n').match(/random|isolate|duplicate/g), ['isolate'], lines.join('\n'));
});

test.run();
