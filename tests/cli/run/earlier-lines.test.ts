/** Tests that an expectation without `within` sees the result of the line before it. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runOnNewCluster } from '../../../src/cli/run/script-run.ts';
import { fileOf } from './simulate-lines.ts';

const SCRIPTS: readonly (readonly string[])[] = [
  ['add 3', 'expect node 3 is voter', 'expect node 3 is not learner', 'expect up = 4'],
  ['add', 'expect node 3 is voter', 'repeat 2', 'add', 'end', 'expect node 5 is voter'],
  ['as op start add', 'expect node 3 is up', 'expect reply of op is OK within 10s', 'expect node 3 is voter'],
  ['remove 2', 'expect node 2 is removed', 'expect node 2 is not voter', 'add 2', 'expect node 2 is voter'],
  ['remove 0', 'expect leader is not 0'],
  ['transfer 2', 'expect leader is 2', 'expect node 2 is leader', 'expect node 0 is not leader'],
  ['kill 1', 'expect node 1 is down', 'revive 1', 'expect node 1 is up', 'expect node 1 is voter'],
  ['put a 1', 'expect keys = 1', 'expect value of a at 0 is 1', 'snapshot 0', 'expect snapshot of 0 > 0'],
];

for (const lines of SCRIPTS) {
  test(lines.join('; '), async () => {
    for (const [seed, before] of ['heal', 'delay * * 20ms'].entries()) {
      const file = fileOf([before, ...lines]);
      const { outcome, steps } = await runOnNewCluster(file, { seed, simulated: true, keeps: 'steps' });
      assert.is(outcome.verdict, 'PASS', `seed ${seed}: ${JSON.stringify(steps.at(-1))}`);
    }
  });
}

test.run();
