/**
 * Tests when the harness accuses a store of granting an expired lock.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Findings } from '../../../src/harness/guarantees/findings.ts';
import type { Operation } from '../../../src/harness/history/history.ts';
import { ProbeCalls } from '../../../src/harness/probes/scene.ts';
import { SHORT_LOCK } from '../../../src/harness/probes/scenes/short-lock.ts';

const call = (step: string, output: readonly string[], callMs: number, returnMs: number): Operation => ({
  client: step === 'take' ? 0 : 1,
  op: `probe/short-lock/${step}`,
  key: 'probe',
  output,
  ok: true,
  callNs: callMs * 1e6,
  returnNs: returnMs * 1e6,
});

/** The lock expires at 1 s, and its reply arrives at 3 s. The witness gets the node's time at each of `seconds`. */
function isAccused(seconds: readonly number[], trustsClocks = true): boolean {
  const times = seconds.map(at =>
    call('time', [`${Math.floor(at)}`, `${(at % 1) * 1e6}`], at * 1000, at * 1000 + 1),
  );
  let hasAccused = false;
  const findings = { accuse: () => (hasAccused = true) } as unknown as Findings;
  SHORT_LOCK.check(new ProbeCalls([call('take', ['OK', '1000'], 0, 3000), ...times], trustsClocks), findings);
  return hasAccused;
}

test('a node is accused if it has told the time twice between the end of a lock and its reply', () => {
  assert.is(isAccused([0.5, 1.5, 2.5]), true);
});

test('a late reply alone proves nothing, because the test may have stalled', () => {
  for (const seconds of [[], [0.25, 0.5], [0.5, 2.5], [0.5, 2.5, 3.5]]) assert.is(isAccused(seconds), false);
});

test('nobody is accused if the clocks were set', () => {
  assert.is(isAccused([0.5, 1.5, 2.5], false), false);
});

test.run();
