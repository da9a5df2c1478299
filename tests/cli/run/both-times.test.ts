/** Tests scripts that must have the same verdict and notes on a real and on a simulated cluster. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { pick, randomFor } from '../../../src/sim/random.ts';
import { isLong } from '../../helpers/long-form.ts';
import { fileOf, SEED } from './simulate-lines.ts';

const SCRIPTS: Readonly<Record<string, readonly string[]>> = {
  'a comparison sees the command before it': [
    'repeat 10',
    'let before = commit',
    'incr a',
    'expect commit > $before',
    'end',
    'put b 1',
    'expect keys = 2 for 10ms',
    'snapshot leader',
    'expect snapshot > 0',
  ],
  '`let` sees the write before it': [
    'repeat 10',
    'incr a',
    'end',
    'let after = commit',
    'kill all',
    'expect commit = $after',
    'expect commit > 10',
  ],
  'clients keep their connections, and meet their faults': [
    'as ann via 1 subscribe news',
    'as bob via 2 start blpop jobs 0',
    'clients break before reply of next rpush',
    'try rpush jobs a',
    'expect reply is unknown',
    'expect reply of bob is jobs a within 20s',
    'publish news done',
    'expect messages of ann are done within 20s',
  ],
  'a script may ask for a snapshot in the words of Redis': [
    'put a 1',
    'BGSAVE',
    'expect snapshot > 0',
    'SAVE',
    'BGREWRITEAOF',
  ],
  'a follower with a full disk serves reads': ['let f = follower', 'disk $f full', 'put a 2', 'via $f get a'],
  'a disk fault outlasts a restart': [
    'disk 2 eio',
    'try put a 1',
    'expect node 2 is faulty within 20s',
    // Any write ends the node, perhaps before its start is complete.
    'try revive 2',
    'try put a 2',
    'expect node 2 is faulty within 20s',
  ],
};

for (const [name, lines] of Object.entries(SCRIPTS)) {
  for (const mode of [{ simulated: true }, { threads: 'one' }] as const) {
    test(`${name}: ${JSON.stringify(mode)}`, async () => {
      const { outcome, notes } = await runOnNewCluster(fileOf(lines), { seed: SEED, ...mode });
      assert.equal([outcome.verdict, notes], ['PASS', []], outcome.failure?.result.text);
    });
  }
}

const BEHIND = ['isolate 2', 'repeat 12', 'try incr a', 'end'];
const CAUGHT_UP = [...BEHIND, 'heal'];
const LOST_WRITE = ['let old = leader', 'isolate $old', 'try as a via $old put k lost'];

/** An expectation, the lines after which it holds, and those after which it fails. */
const CONDITIONS = [
  ['lag of 2 < 10', CAUGHT_UP, BEHIND],
  ['log of 0 is log of 2', CAUGHT_UP, BEHIND],
  ['throughput > 50', ['workload register rate 200'], ['workload register rate 10']],
  ['fate of a is replaced', [...LOST_WRITE, 'wait until leader is not $old', 'heal'], ['as a put k kept']],
] as const;

for (const [condition, holdsAfter, failsAfter] of CONDITIONS) {
  for (const mode of [{ simulated: true }, { threads: 'one' }] as const) {
    test(`${condition} holds and fails: ${JSON.stringify(mode)}`, async () => {
      const run = async (...lines: readonly string[]) =>
        (await runOnNewCluster(fileOf(lines), { seed: SEED, ...mode })).outcome;
      const held = await run(...holdsAfter, `expect ${condition} within 30s`);
      assert.is(held.verdict, 'PASS', held.failure?.result.text);
      const { verdict, failure } = await run(...failsAfter, `expect ${condition} for 1s`);
      assert.equal([verdict, failure?.action.kind], ['FAIL', 'expect']);
    });
  }
}

/** Each fault leaves a majority, and comes with the line that ends it. */
const FAULTS = [
  ['kill $n', 'revive $n'],
  ['pause $n', 'resume $n'],
  ['isolate $n', 'heal'],
  ['disk $n full', 'disk $n ok'],
  ['restart $n', 'snapshot leader'],
] as const;

/** The script counts through random faults. With `wrongRound`, it expects a wrong count in that round. */
function randomScript(seed: number, wrongRound: number | null): readonly string[] {
  const random = randomFor(seed, 'plan');
  return [1, 2, 3].flatMap(round => {
    const [fault, repair] = pick(random, FAULTS);
    return [
      `let n = ${pick(random, ['leader', 'follower'])}`,
      `put count ${round}`,
      fault,
      'expect available within 30s',
      `expect value of count is ${round} within 30s`,
      repair,
      'expect converged within 30s',
      'via $n get count',
      `expect reply is ${round === wrongRound ? round - 1 : round}`,
    ];
  });
}

for (let seed = 1; seed <= (isLong ? 40 : 2); seed++) {
  const wrongRound = seed % 2 === 0 ? 1 + (seed % 3) : null;
  test(`random script ${seed} has one verdict in both times`, async () => {
    const lines = randomScript(seed, wrongRound);
    for (const mode of [{ simulated: true }, { threads: 'one' }] as const) {
      const { outcome } = await runOnNewCluster(fileOf(lines), { seed, ...mode });
      const details = [JSON.stringify(mode), outcome.failure?.result.text, ...lines].join('\n');
      assert.is(outcome.verdict, wrongRound === null ? 'PASS' : 'FAIL', details);
    }
  });
}

test.run();
