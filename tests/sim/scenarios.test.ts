/**
 * Tests that every scenario has its documented result, and contains the faults that it needs.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { complaintsOf } from '../../src/sim/scenarios/scenario.ts';
import { SCENARIOS } from '../../src/sim/scenarios/scenarios.ts';
import { simulate } from '../../src/sim/simulation.ts';

for (const scenario of SCENARIOS) {
  test(`${scenario.name}: ${scenario.story}`, async () => {
    const complaints = complaintsOf(scenario, await simulate(scenario.plan));
    assert.equal(complaints, []);
  });
}

test('a scenario in which too little or too much happens fails', async () => {
  const [calm] = SCENARIOS;
  assert.ok(calm);
  const result = await simulate(calm.plan);
  assert.equal(complaintsOf({ ...calm, atLeast: { 'fault-crash': 1 } }, result), [
    'fault-crash 0×, expected at least 1',
  ]);
  const served = result.coverage['operation-ok'];
  assert.equal(complaintsOf({ ...calm, atMost: { 'operation-ok': 10 } }, result), [
    `operation-ok ${served}×, expected at most 10`,
  ]);
});

test.run();
