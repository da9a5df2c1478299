/** The default faults of `dynamic` find each broken rule of Raft, and accuse no cluster that keeps the rules. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SHAPE_NAMES } from '../../src/contract/faults/fault-kinds.ts';
import { isSafetyRule, RULE_NAMES, type RuleName } from '../../src/contract/raft-rules.ts';
import { isLong } from '../helpers/long-form.ts';
import { dynamicWithout } from './without-rule.ts';

/** Each shape has several turns in this time. A failing run ends early. */
const DURATION_MS = 40_000;
/** One rule for each kind of proof: a report, a reply, a restart, and a node that ends itself. */
const FEW: readonly RuleName[] = ['vote-once', 'commit-before-read', 'sync-before-vote', 'sync-directory'];

for (const rule of isLong ? RULE_NAMES.filter(isSafetyRule) : FEW)
  test(`without ${rule}, the test fails, ends early, and names its first proof`, async () => {
    for (const seed of isLong ? [1, 2, 3] : [1]) {
      const result = await dynamicWithout(rule, { seed, durationMs: DURATION_MS });
      assert.equal([result.ok, result.isUndecided], [false, false], `seed ${seed}`);
      assert.match(result.reasons[0] ?? '', /^at [\d.]+ s, node \d/);
      assert.ok(result.measurements.toMs < 0.9 * DURATION_MS, `seed ${seed}`);
    }
  });

for (const nodes of isLong ? [3, 4, 5, 7] : [3])
  test(`${nodes} nodes with all rules pass every shape`, async () => {
    const { reasons, faults, userFaults } = await dynamicWithout(null, {
      seed: nodes,
      durationMs: 18_000,
      nodes,
    });
    assert.equal([reasons, userFaults], [[], []]);
    assert.equal(
      SHAPE_NAMES.filter(name => !faults.some(({ kind }) => kind === name)),
      [],
    );
  });

test.run();
