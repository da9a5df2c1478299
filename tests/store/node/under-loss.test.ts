/**
 * Tests in virtual time that clients at followers stay fast under loss.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LinkFaults } from '../../../src/contract/link-faults.js';
import type { SimulatedNode } from '../../../src/sim/nodes/simulated-node.js';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.js';
import { FIRST_FOREIGN_ID, Simulation } from '../../../src/sim/simulation.js';
import { appendCommand } from '../../../src/store/kv/admission.js';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.js';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.js';
import type { Outcome } from '../../../src/store/node/requests/outcome.js';

interface Trouble {
  readonly links?: Partial<LinkFaults>;
  /** The leader crashes after half of the calls. */
  readonly crash?: { readonly seed: number };
}

type Call = 'write' | 'read';

const HOP_MS = 0.15;

/** Lets one client at each of four followers make calls, one at a time, until `calls` have ended. */
function run(call: Call, calls: number, { links = {}, crash }: Trouble = {}) {
  const waiting = new Map<number, SimulatedNode>();
  const outcomes: Outcome[] = [];
  const plan = faultlessPlan({
    ...crash,
    tickMs: 10,
    heartbeatTicks: 5,
    electionTicks: 30,
    syncMs: 0,
    snapshotEntries: 50_000,
    largeBatchBytes: 256 * 1024,
    network: { minMs: HOP_MS, meanMs: 0 },
    workload: { clients: 0 },
  });
  const simulation = new Simulation(plan, {
    onOutcome: (_, outcome) => {
      outcomes.push(outcome);
      const node = waiting.get(outcome.id);
      if (node !== undefined) queue.after(HOP_MS, () => begin(node));
    },
  });
  const { queue, group, network } = simulation;
  const builder = new BatchBuilder();
  const incr = commandNamed('INCR');
  assert.ok(incr);
  const begin = (node: SimulatedNode): void => {
    if (waiting.size === calls) return;
    const id = FIRST_FOREIGN_ID + waiting.size;
    waiting.set(id, node);
    if (call === 'write') {
      appendCommand(builder, incr, ['n']);
      node.driver?.submit(id, builder);
    } else node.driver?.read(id, [['GET', 'n']], 'linearizable');
    node.wake();
  };

  group.start();
  while (queue.runNext(2_000));
  const leader = group.leader();
  const indexBefore = leader?.driver?.lastIndex ?? 0;
  for (const node of group.nodes) {
    for (const other of group.nodes) if (other !== node) network.setFaults(node.index, other.index, links);
    if (node !== leader) begin(node);
  }
  const startMs = queue.nowMs;
  let leaderlessMs = 0;
  if (crash !== undefined) {
    while (outcomes.length < calls / 2 && queue.runNext(startMs + 60_000));
    const crashMs = queue.nowMs;
    leader?.crash();
    while (!group.nodes.some(node => node.driver?.role === 'leader') && queue.runNext(startMs + 60_000));
    leaderlessMs = queue.nowMs - crashMs;
  }
  while (outcomes.length < calls && queue.runNext(startMs + 60_000));
  assert.is(simulation.violation, null);
  return {
    replies: outcomes.map(outcome => (outcome.kind === 'done' ? outcome.replies[0] : outcome.kind)),
    callsPerMs: calls / (queue.nowMs - startMs),
    leaderlessMs,
    entries: (leader?.driver?.lastIndex ?? 0) - indexBefore,
  };
}

/** Each increment must return another number, and none may be skipped. */
function assertAppliedOnce(replies: readonly unknown[]): void {
  const expected = Array.from(replies, (_, index) => index + 1);
  assert.equal(
    replies.map(Number).sort((a, b) => a - b),
    expected,
  );
}

for (const call of ['write', 'read'] as const) {
  test(`${call}s at followers keep a share of their throughput under loss, without errors`, () => {
    const lossless = run(call, 100).callsPerMs;
    for (const { drop, share } of [
      { drop: 0.1, share: 0.33 },
      { drop: 0.2, share: 0.2 },
      { drop: 0.4, share: 0.04 },
    ]) {
      const { callsPerMs, replies } = run(call, 800, { links: { drop } });
      assert.ok(callsPerMs / lossless >= share, `${callsPerMs / lossless} at a loss of ${drop}`);
      if (call === 'write') assertAppliedOnce(replies);
      else assert.equal([...new Set(replies)], [null]);
    }
  });
}

test('under loss, resent vote requests let the first timeout after a crash elect a leader', () => {
  const meanLeaderlessMs = (): number => {
    const runs = [1, 2, 3, 4].map(seed => run('write', 60, { links: { drop: 0.4 }, crash: { seed } }));
    return runs.reduce((sum, { leaderlessMs }) => sum + leaderlessMs, 0) / runs.length;
  };
  const longestTimeoutMs = 600;
  assert.ok(meanLeaderlessMs() < longestTimeoutMs);
});

test('a resent write enters the log once', () => {
  assert.is(run('write', 200, { links: { drop: 0.3, duplicate: 0.2 } }).entries, 200);
});

test('a read succeeds over links whose round trip is longer than several heartbeats', () => {
  assert.equal([...new Set(run('read', 12, { links: { delayMs: 100 } }).replies)], [null]);
});

test.run();
