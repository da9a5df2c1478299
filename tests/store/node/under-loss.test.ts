/**
 * Tests in virtual time that clients at followers stay fast under loss, and that slow links, disks and nodes cause no storm of resends.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LinkFaults } from '../../../src/contract/link-faults.js';
import { Patches } from '../../../src/sim/mutants/mutant.js';
import type { SimulatedNode } from '../../../src/sim/nodes/simulated-node.js';
import { faultlessPlan } from '../../../src/sim/scenarios/scenario.js';
import { FIRST_FOREIGN_ID, Simulation } from '../../../src/sim/simulation.js';
import { appendCommand } from '../../../src/store/kv/admission.js';
import { BatchBuilder } from '../../../src/store/kv/batch/batch-builder.js';
import { commandNamed } from '../../../src/store/kv/commands/all-commands.js';
import type { Outcome } from '../../../src/store/node/requests/outcome.js';
import { Resender } from '../../../src/store/node/resend/resender.js';
import { AppendedBatches } from '../../../src/store/node/writes/appended-batches.js';
import { Raft } from '../../../src/store/raft/raft.js';

interface Trouble {
  readonly links?: Partial<LinkFaults>;
  readonly syncMs?: number;
  readonly turnDelayMs?: number;
  /** The leader crashes after half of the calls. */
  readonly crash?: { readonly seed: number };
}

type Call = 'write' | 'read';

const HOP_MS = 0.15;

/** Lets one client at each of four followers make calls, one at a time, until `calls` have ended. */
function run(call: Call, calls: number, { links = {}, syncMs = 0, turnDelayMs = 0, crash }: Trouble = {}) {
  const waiting = new Map<number, SimulatedNode>();
  const outcomes: Outcome[] = [];
  const plan = faultlessPlan({
    ...crash,
    tickMs: 10,
    heartbeatTicks: 5,
    electionTicks: 30,
    syncMs: 0,
    turnDelayMs,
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
    node.setSyncMs(syncMs);
    for (const other of group.nodes) if (other !== node) network.setFaults(node.index, other.index, links);
    if (node !== leader) begin(node);
  }
  let messages = 0;
  network.onFlight = () => {
    messages += 1;
  };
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
    messages,
    leaderlessMs,
    entries: (leader?.driver?.lastIndex ?? 0) - indexBefore,
  };
}

function patched<Result>(install: (patches: Patches) => void, work: () => Result): Result {
  const patches = new Patches();
  install(patches);
  try {
    return work();
  } finally {
    patches.undo();
  }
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

  test(`resent ${call}s add less than a quarter to the messages if nothing is lost`, () => {
    const troubles: readonly Trouble[] = [
      { links: { delayMs: 20 } },
      { links: { delayMs: 2, jitterMs: 30 } },
      { syncMs: 20 },
      { turnDelayMs: 5 },
    ];
    for (const trouble of troubles) {
      const { messages } = run(call, 100, trouble);
      const withoutResends = patched(
        patches => patches.method(Resender, 'resendIfDue', () => () => undefined),
        () => run(call, 100, trouble),
      );
      const ratio = messages / withoutResends.messages;
      assert.ok(ratio < 1.25, `${ratio} times the messages with ${JSON.stringify(trouble)}`);
    }
  });
}

const withoutVoteResends = (patches: Patches): void =>
  patches.method(Raft, 'resendVoteRequests', () => () => undefined);

test('under loss, resent vote requests let the first timeout after a crash elect a leader', () => {
  const meanLeaderlessMs = (): number => {
    const runs = [1, 2, 3, 4].map(seed => run('write', 60, { links: { drop: 0.4 }, crash: { seed } }));
    return runs.reduce((sum, { leaderlessMs }) => sum + leaderlessMs, 0) / runs.length;
  };
  const longestTimeoutMs = 600;
  assert.ok(meanLeaderlessMs() < longestTimeoutMs);
  assert.ok(patched(withoutVoteResends, meanLeaderlessMs) > longestTimeoutMs);
});

test('a candidate resends no vote request over slow links that lose nothing', () => {
  const trouble = { links: { delayMs: 20 }, crash: { seed: 1 } };
  const withoutResends = patched(withoutVoteResends, () => run('write', 20, trouble));
  assert.is(run('write', 20, trouble).messages, withoutResends.messages);
});

test('a resent write enters the log once', () => {
  assert.is(run('write', 200, { links: { drop: 0.3, duplicate: 0.2 } }).entries, 200);
});

test('a leader of an earlier version appends every copy and ignores empty proposals, and each write is still applied once', () => {
  const asEarlierVersion = (patches: Patches): void => {
    patches.method(AppendedBatches, 'add', () => () => true);
    patches.method(Raft, 'resendTo', () => () => undefined);
  };
  const { replies, entries } = patched(asEarlierVersion, () => run('write', 200, { links: { drop: 0.3 } }));
  assert.ok(entries > 200);
  assertAppliedOnce(replies);
});

test('a read succeeds over links whose round trip is longer than several heartbeats', () => {
  assert.equal([...new Set(run('read', 12, { links: { delayMs: 100 } }).replies)], [null]);
});

test.run();
