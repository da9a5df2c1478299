/**
 * Tests that a run judges the answers of a minority that has missed a change of the leader.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { reportOf } from '../../src/sim/campaign/seed-report.ts';
import { Patches } from '../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../src/sim/mutants/mutants.ts';
import { fault, faultlessPlan } from '../../src/sim/scenarios/scenario.ts';
import { Proposals } from '../../src/store/node/writes/proposals.ts';
import { Raft } from '../../src/store/raft/raft.ts';

/** The timing decides whether a run shows a bug. */
const SEEDS = 12;

const FAULTS = [
  fault(100, 10, { kind: 'one-way', from: [0], to: [1] }),
  fault(100, 10, { kind: 'disk-full', node: 0 }),
  fault(600, 0, { kind: 'transfer', node: 1 }),
];

/** Returns the first violation with the bug. Its plan must pass without the bug. */
async function violationWith(plant: (patches: Patches) => void): Promise<string> {
  const workload = { clients: 0 };
  const changes = {
    nodes: 3,
    safetyMs: 1_000,
    healOnlyQuorum: true,
    leaseReads: true,
    workload,
    faults: FAULTS,
  };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const plan = faultlessPlan({ seed, ...changes });
    const patches = new Patches();
    plant(patches);
    const { violation } = await reportOf(plan, null).finally(() => patches.undo());
    if (violation === null) continue;
    assert.is((await reportOf(plan, null)).violation, null);
    return violation.message;
  }
  return 'no violation';
}

test('a run fails if a leader keeps its lease after a transfer', async () => {
  const message = await violationWith(patches => patches.getter(Raft, 'hasGivenUpLease', () => false));
  assert.match(message, 'has no lease for the rest of its term');
});

test('a run fails if a node with a full disk refuses a write that it has forwarded', async () => {
  const message = await violationWith(patches => {
    patches.method(Proposals, 'refuseUnexposed', () => Proposals.prototype.abandon);
    mutantNamed('timeout-means-refused')?.install(patches);
  });
  assert.match(message, 'was refused, and took effect');
});

test.run();
