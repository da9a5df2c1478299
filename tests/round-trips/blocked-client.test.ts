/** @module Tests the round trips from a push to the reply of a blocked client, on the simulator's cluster. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { plain } from '../../src/base/client/index.ts';
import { withSimulatedCluster } from '../../src/sim/cluster/simulated-cluster.ts';
import { faultlessPlan } from '../../src/sim/scenarios/scenario.ts';

/** A follower learns of another node's commit with the leader's next tick. */
const TICK_MS = 10;
/** Time for the connections and the event loops of both gateways. */
const LOCAL_MS = 3;

/** Nodes count from the leader. The client's node must apply the push, and then commit its claim, unless both share a batch. */
const CASES = [
  { pusher: 0, waiter: 0, roundTrips: 1 },
  { pusher: 1, waiter: 1, roundTrips: 2 },
  { pusher: 1, waiter: 0, roundTrips: 2.5 },
  { pusher: 0, waiter: 1, roundTrips: 3.5 },
  { pusher: 1, waiter: 2, roundTrips: 4 },
];

for (const [nodes, delayMs] of [
  [3, 20],
  [5, 80],
] as const) {
  test(`BLPOP across ${nodes} nodes with ${delayMs} ms per link takes at most 4 round trips`, async () => {
    const plan = faultlessPlan({
      nodes,
      tickMs: TICK_MS,
      electionTicks: 100,
      syncMs: 0,
      network: { minMs: delayMs, meanMs: 0 },
      workload: { clients: 0 },
    });
    await withSimulatedCluster({ plan }, async ({ handle, machine: { connect, time } }) => {
      const leader = (await handle.status()).leader ?? 0;
      const call = async (offset: number, words: readonly string[]) => {
        const connection = await connect((leader + offset) % nodes, 60_000);
        assert.ok(connection);
        return plain(await connection.command(words));
      };
      for (const { pusher, waiter, roundTrips } of CASES) {
        const popped = call(waiter, ['BLPOP', 'jobs', '0']);
        await time.sleep(2000);
        const startMs = time.now();
        assert.equal(await Promise.all([call(pusher, ['RPUSH', 'jobs', 'a']), popped]), [1, ['jobs', 'a']]);
        const extraMs = time.now() - startMs - roundTrips * 2 * delayMs;
        assert.ok(
          extraMs >= 0 && extraMs <= TICK_MS + LOCAL_MS,
          `${pusher} to ${waiter}: ${extraMs} ms more`,
        );
      }
    });
  });
}

test.run();
