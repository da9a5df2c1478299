/**
 * Tests in virtual time that clients at followers stay fast under loss.
 *
 * @module
 */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { plain } from '../../../src/base/client/index.ts';
import type { LinkFaults } from '../../../src/contract/link-faults.ts';
import { withSimulatedCluster } from '../../../src/sim/cluster/simulated-cluster.ts';
import type { SimulatedNode } from '../../../src/sim/machine/simulated-node.ts';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.ts';
import { casesOf } from '../../helpers/long-form.ts';

interface Trouble {
  readonly links?: Partial<LinkFaults>;
  /** The leader crashes after half of the calls. */
  readonly crash?: { readonly seed: number };
}

type Call = 'write' | 'read';

const HOP_MS = 0.15;

/** Lets one client at each of four followers make calls, one at a time, until `calls` have ended. */
function run(call: Call, calls: number, { links = {}, crash }: Trouble = {}) {
  const plan = faultlessPlan({
    ...crash,
    tickMs: 10,
    heartbeatTicks: 5,
    electionTicks: 30,
    syncMs: 0,
    snapshotEntries: 50_000,
    driverSettings: { limits: { largeBatchBytes: 256 * 1024 } },
    network: { minMs: HOP_MS, meanMs: 0 },
    workload: { clients: 0 },
  });
  return withSimulatedCluster({ plan }, async ({ machine }) => {
    const { time, group, runtime } = machine;
    await time.sleep(2_000);
    const leader = group.leader();
    assert.ok(leader?.driver);
    const indexBefore = leader.driver.lastIndex;
    for (const from of group.nodes) {
      for (const to of group.nodes) if (to !== from) runtime.router.setFaults(from.index, to.index, links);
    }
    const startMs = time.now();
    const replies: unknown[] = [];
    let begun = 0;
    const callAt = async ({ index }: SimulatedNode): Promise<void> => {
      const connection = await machine.connect(index, 60_000);
      assert.ok(connection);
      while (begun++ < calls) {
        const outcome = await connection.execute([call === 'write' ? 'INCR' : 'GET', 'n']);
        replies.push(outcome.kind === 'ok' ? plain(outcome.reply) : outcome.kind);
      }
    };
    const clients = Promise.all(group.nodes.filter(node => node !== leader).map(callAt));
    let leaderlessMs = 0;
    if (crash !== undefined) {
      while (replies.length < calls / 2) await time.sleep(1);
      await runtime.supervisor.kill(leader.index);
      for (; group.leader() === null; leaderlessMs++) await time.sleep(1);
    }
    await clients;
    assert.is(machine.violation, null);
    const entries = (group.leader()?.driver?.lastIndex ?? 0) - indexBefore;
    return { replies, callsPerMs: calls / (time.now() - startMs), leaderlessMs, entries };
  });
}

/** Each increment must return another number, and none may be skipped. */
function assertAppliedOnce(replies: readonly unknown[]): void {
  const expected = Array.from(replies, (_, index) => index + 1);
  assert.equal(
    replies.map(Number).sort((a, b) => a - b),
    expected,
  );
}

for (const call of casesOf(['write', 'read'] as const, 1)) {
  test(`${call}s at followers keep a share of their throughput under loss, without errors`, async () => {
    const lossless = (await run(call, 100)).callsPerMs;
    for (const { drop, share } of [
      { drop: 0.1, share: 0.33 },
      { drop: 0.2, share: 0.2 },
      { drop: 0.4, share: 0.04 },
    ]) {
      const { callsPerMs, replies } = await run(call, 800, { links: { drop } });
      assert.ok(callsPerMs / lossless >= share, `${callsPerMs / lossless} at a loss of ${drop}`);
      if (call === 'write') assertAppliedOnce(replies);
      else assert.equal([...new Set(replies)], [null]);
    }
  });
}

test('under loss, resent vote requests let the first timeout after a crash elect a leader', async () => {
  const seeds = [1, 2, 3, 4];
  let leaderlessMs = 0;
  for (const seed of seeds)
    leaderlessMs += (await run('write', 60, { links: { drop: 0.4 }, crash: { seed } })).leaderlessMs;
  const longestTimeoutMs = 600;
  assert.ok(leaderlessMs / seeds.length < longestTimeoutMs);
});

test('a resent write enters the log once', async () => {
  assert.is((await run('write', 200, { links: { drop: 0.3, duplicate: 0.2 } })).entries, 200);
});

test('a read succeeds over links whose round trip is longer than several heartbeats', async () => {
  assert.equal([...new Set((await run('read', 12, { links: { delayMs: 100 } })).replies)], [null]);
});

test.run();
