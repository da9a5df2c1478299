import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Batches } from '../../../src/cluster/gateway/batching/batches.ts';
import { FAULT_KINDS } from '../../../src/contract/faults/fault-kinds.ts';
import {
  GUARANTEE_NAMES,
  GUARANTEES,
  type GuaranteeName,
} from '../../../src/harness/guarantees/guarantees.ts';
import { brokenIn, namedProofs } from '../../../src/harness/guarantees/verdict-text.ts';
import { stepOf } from '../../../src/harness/history/history.ts';
import { judgeHistory } from '../../../src/harness/judge.ts';
import { DEFAULT_WORKLOADS, loadWorkloadsIn } from '../../../src/harness/workloads/workload-names.ts';
import { type Mutant, withMutant } from '../../../src/sim/mutants/mutant.ts';
import { mutantNamed } from '../../../src/sim/mutants/mutants.ts';
import { isLong } from '../../helpers/long-form.ts';
import type { Tamper } from './breaking-proxy.ts';
import { PLANTED_BUGS } from './planted-bugs.ts';
import { type VirtualRun, virtualHistory } from './virtual-run.ts';

/** A run ends at the first seed that shows the bug, so no test depends on one seed. */
const MAX_SEEDS = 300;
const LONG_LINKS = ['delay * * 10ms'];

/** The long form runs all default workloads for each bug. The short form saves time, and runs only those of them that aim at the guarantee. */
function loadFor(guarantee: GuaranteeName): NonNullable<VirtualRun['load']> {
  if (isLong) return {};
  const workload = guarantee === 'refusals' ? 'shared-connection' : GUARANTEES[guarantee].workload;
  if (workload === undefined) return { workloads: loadWorkloadsIn(DEFAULT_WORKLOADS) };
  return { workloads: DEFAULT_WORKLOADS.filter(name => name === workload), clients: 0 };
}

async function assertCaught(guarantee: GuaranteeName, run: VirtualRun): Promise<void> {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const { guarantees } = judgeHistory(await virtualHistory({ seed, load: loadFor(guarantee), ...run }));
    const verdict = guarantees.find(each => each.guarantee === guarantee);
    if (verdict?.status !== 'broken') continue;
    assert.match(verdict.proofs[0]?.explanation ?? '', /(client \d+|A) at node [0-2]\b/);
    return;
  }
  assert.unreachable(`no run has broken ${guarantee}`);
}

test('every guarantee has a planted bug', () => {
  assert.equal([...new Set(PLANTED_BUGS.map(({ breaks }) => breaks))], GUARANTEE_NAMES);
});

test('the correct store keeps every guarantee under faults, behind a proxy that changes nothing', async () => {
  // Only some faults cause a refusal.
  const untested = new Set<GuaranteeName>(GUARANTEE_NAMES.filter(name => name !== 'refusals'));
  for (let seed = 1; seed <= MAX_SEEDS && untested.size > 0; seed++) {
    const { guarantees } = judgeHistory(
      await virtualHistory({ seed, durationMs: 3_000, faults: FAULT_KINDS, tamper: () => ({}) }),
    );
    assert.equal(brokenIn(guarantees), [], namedProofs(guarantees)[0]?.explanation);
    for (const { guarantee, status } of guarantees) if (status === 'held') untested.delete(guarantee);
  }
  assert.equal([...untested], []);
});

test('the wrong clock of a node that has just started breaks no guarantee', async () => {
  const history = await virtualHistory({
    durationMs: 2_000,
    setUp: ['transfer 0', 'clock 1 +30s', 'kill 1', 'revive 1'],
    load: { workloads: ['expiry'], clients: 0 },
  });
  assert.ok(history.some(call => stepOf(call) === 'pttl' && call.node === 1));
  assert.equal(brokenIn(judgeHistory(history).guarantees), []);
});

test('a subscription that begins late at a node that has just started breaks no guarantee', async () => {
  const history = await virtualHistory({
    seed: 594,
    faults: FAULT_KINDS,
    faultIntervalMs: 600,
    load: { probePauseMs: 900, rate: 20, clients: 2 },
    setUp: ['delay * * 5ms'],
  });
  assert.ok(history.some(call => stepOf(call) === 'subscribe'));
  assert.equal(brokenIn(judgeHistory(history).guarantees), []);
});

for (const { name, breaks, plant } of PLANTED_BUGS)
  test(`${breaks} is broken if ${name}`, () => assertCaught(breaks, { tamper: plant() }));

test('refusals is broken if -TIMEOUT becomes -CLUSTERDOWN', () => {
  const tamper: Tamper = ({ toClient }) => ({
    reply: frame => toClient(frame.replace(/^-TIMEOUT/, '-CLUSTERDOWN')),
  });
  return assertCaught('refusals', { tamper, durationMs: 3_000, faults: ['one-way', 'clog', 'isolate'] });
});

const NO_PREDECESSORS: Mutant = {
  name: 'no-predecessors',
  breaks: 'The segments of a connection name no predecessors.',
  source: 'decision 3',
  install: patches =>
    patches.method(
      Batches,
      'submit',
      original =>
        function (submitter) {
          return original.call(this, Object.assign(submitter, { predecessors: null }));
        },
    ),
};

test('connection-order is broken if segments name no predecessors', () =>
  withMutant(NO_PREDECESSORS, () =>
    assertCaught('connection-order', { setUp: LONG_LINKS, faults: ['drop', 'reorder'] }),
  ));

const GATEWAY_BUGS = [
  ['subscribe-then-read', 'subscription-begins-late'],
  ['invalidation', 'busy-cache-not-invalidated'],
] as const;

for (const [guarantee, name] of GATEWAY_BUGS) {
  test(`${guarantee} is broken by the mutant ${name}`, () =>
    withMutant(mutantNamed(name) ?? null, () =>
      assertCaught(guarantee, { setUp: LONG_LINKS, durationMs: 3_000 }),
    ));
}

test.run();
