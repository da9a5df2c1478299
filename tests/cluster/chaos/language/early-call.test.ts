/** @module Tests when a command that a tested program has not answered waits for the first election. */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import {
  type Answer,
  askBeforeElection,
} from '../../../../src/cluster/chaos/language/execution/early-call.ts';
import type { ClusterControl } from '../../../../src/cluster/control/cluster-control.ts';
import { stub } from '../../../helpers/stubs.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';

for (const [name, sent, isKilled, waits] of [
  ['silent nodes may still elect a leader, also under a fault', 0, true, true],
  ['nodes that talk may still elect a leader if no fault explains the timeout', 1, false, true],
  ['nodes that talk under a fault without electing are not awaited', 1, true, false],
] as const)
  test(name, () =>
    withVirtualCluster({}, async cluster => {
      if (isKilled) await cluster.kill(2);
      const real = await cluster.status();
      const links = real.links.map(link => ({ ...link, counters: { ...link.counters, sent } }));
      const control = stub<ClusterControl>({
        status: () => ({ ...real, links, leaderSource: 'unknown' }),
        awaitFirstElection: async () => {},
      });
      const timeout = stub<Answer>({
        node: 0,
        result: stub<NonNullable<Answer['result']>>({ unknown: true }),
      });
      let hasWaited = false;
      await askBeforeElection(
        control,
        { args: ['set', 'a', '1'], isOpen: false },
        () => sleep(2000, timeout),
        async () => {
          hasWaited = true;
          return undefined;
        },
      );
      assert.equal(hasWaited, waits);
    }),
  );

test.run();
