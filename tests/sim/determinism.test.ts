/**
 * Tests that one seed determines everything. The same seed causes the same events, byte for byte.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { drawPlan } from '../../src/sim/plan/draw-plan.ts';
import { simulate } from '../../src/sim/simulation.ts';

interface Trace {
  readonly text: string;
  readonly hash: string;
}

async function traceOf(seed: number): Promise<Trace> {
  const lines: string[] = [];
  const plan = drawPlan(seed, { safetyMs: 4000, allFaults: true });
  const { traceHash } = await simulate(plan, { onTraceLine: line => lines.push(line) });
  return { text: lines.join('\n'), hash: traceHash };
}

const SEEDS = [1, 2, 3];
const first: Trace[] = [];
for (const seed of SEEDS) first.push(await traceOf(seed));

test('the same seed gives the same plan', () => {
  assert.equal(drawPlan(7), drawPlan(7));
  assert.not.equal(drawPlan(7), drawPlan(8));
});

test('the same seed gives the same trace, byte for byte', async () => {
  for (const [at, seed] of SEEDS.entries()) {
    const second = await traceOf(seed);
    assert.ok(second.text.length > 10_000, 'something happened');
    assert.is(second.text === first[at]?.text, true, `the traces of seed ${seed} differ`);
    assert.is(second.hash, first[at]?.hash);
  }
});

test('another seed gives another trace', () => {
  assert.is(new Set(first.map(({ hash }) => hash)).size, SEEDS.length);
});

test('listening does not change what happens', async () => {
  const plan = drawPlan(5, { safetyMs: 5000 });
  assert.is(
    (await simulate(plan)).traceHash,
    (await simulate(plan, { onTraceLine: () => undefined })).traceHash,
  );
});

test.run();
