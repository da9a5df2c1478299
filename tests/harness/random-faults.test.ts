/** Tests the random faults of `dynamic` and `random` on real nodes in virtual time, and their names in `--faults`. */
import '../helpers/virtual/clock.ts';
import { Command } from 'commander';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { checkFaultsFit, faultMixOf, programFaultsOf } from '../../src/cli/fault-flags.ts';
import { controlsOf } from '../../src/cluster/chaos/harness-controls.ts';
import type { RandomOutcome } from '../../src/cluster/chaos/language/random-fault.ts';
import { activeFaultsOf, lineOf } from '../../src/contract/faults/active-faults.ts';
import { FaultGenerator } from '../../src/contract/faults/fault-generator.ts';
import { BASIC_FAULT_KINDS, FAULT_KINDS } from '../../src/contract/faults/fault-kinds.ts';
import type { FaultPeriod } from '../../src/contract/faults/fault-period.ts';
import { faultKindsIn } from '../../src/flags/fault-list.ts';
import { addRunFlags, planOptionsOf } from '../../src/flags/simulated-run.ts';
import { Nemesis } from '../../src/harness/nemesis.ts';
import { UserFaults } from '../../src/harness/user-faults.ts';
import type { Cluster } from '../../src/index.ts';
import { drawPlan } from '../../src/sim/plan/draw-plan.ts';
import { inLongForm } from '../helpers/long-form.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';

const USER_FAULTS = ['edit 0 1 0.1', 'clock 2 50ms 1'];

const activeLines = async (cluster: Cluster) =>
  [...activeFaultsOf(await cluster.status()).values()].map(lineOf);

function assertAllKindsAndOverlaps(periods: readonly FaultPeriod[]): void {
  assert.equal([...new Set(periods.map(({ kind }) => kind))].sort(), [...FAULT_KINDS].sort());
  assert.ok(periods.some(one => periods.some(other => one.fromMs < other.fromMs && other.fromMs < one.toMs)));
}

async function outcomeOf(cluster: Cluster, line: string): Promise<RandomOutcome> {
  const result = await cluster.execute(line);
  if (result.kind !== 'done') throw new Error(result.text);
  return result.data as RandomOutcome;
}

test('`random all … overlap` injects every kind, and leaves only the faults of the user', () =>
  withVirtualCluster({}, async cluster => {
    for (const line of USER_FAULTS) await cluster.execute(line);
    const { faults, planned } = await outcomeOf(cluster, 'random all every 1s for 48s overlap');
    assertAllKindsAndOverlaps(faults);
    assert.is(planned, 48);
    assert.equal(await activeLines(cluster), USER_FAULTS);
  }));

test('`random` counts the faults that it planned and drew', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    const possible = await outcomeOf(cluster, 'random crash every 1s for 3s');
    assert.equal([possible.planned, possible.drawn], [3, 3]);
    const impossible = await outcomeOf(cluster, 'random partition every 1s for 3s');
    assert.equal([impossible.planned, impossible.drawn], [3, 0]);
  }));

inLongForm(test)(
  '`dynamic` injects every kind, and takes no stopped node or faulty disk for the work of the user',
  () =>
    withVirtualCluster({}, async cluster => {
      for (const line of USER_FAULTS) await cluster.execute(line);
      const nowMs = () => performance.now();
      const user = new UserFaults(controlsOf(cluster), nowMs);
      await user.begin();
      const nemesis = new Nemesis({
        ...faultMixOf({}, 'all'),
        controls: user.controls,
        nodes: 3,
        seed: 1,
        intervalMs: 1_500,
        convergeMs: 10_000,
        nowMs,
        lift: of => (of === 'nodes' ? user.restoreNodes() : user.restoreLinks()),
      });
      const writes = setInterval(() => void cluster.execute('incr a'), 200);
      await nemesis.run(50_000, new AbortController().signal);
      clearInterval(writes);
      assertAllKindsAndOverlaps(nemesis.periods);
      assert.equal(user.periods, []);
      assert.equal(await activeLines(cluster), USER_FAULTS);
    }),
);

for (const kind of ['isolate', 'drop', 'kill', 'pause'])
  for (const isFirst of [true, false])
    test(`a test leaves no fault of \`random ${kind}\` that began ${isFirst ? 'before' : 'after'} it`, () =>
      withVirtualCluster({}, async cluster => {
        for (const line of USER_FAULTS) await cluster.execute(line);
        const user = new UserFaults(controlsOf(cluster), () => performance.now());
        if (!isFirst) await user.begin();
        const random = outcomeOf(cluster, `random ${kind} every 10s for 10s`);
        await cluster.execute('wait 1s');
        if (isFirst) await user.begin();
        for (const line of ['heal', 'try resume all', 'try revive all']) await user.controls.execute(line);
        assert.equal(await user.restore(), []);
        await random;
        assert.equal(await activeLines(cluster), USER_FAULTS);
        assert.is(user.periods.length > 0, !isFirst);
      }));

for (const [name, kind, writes] of [
  ['a node that `random disk-error` has crashed', 'disk-error', 1],
  ['a random kill whose event has left the status', 'kill', 250],
] as const)
  test(`a test does not leave ${name} down`, () =>
    withVirtualCluster({}, async cluster => {
      const user = new UserFaults(controlsOf(cluster), () => performance.now());
      await user.begin();
      const random = outcomeOf(cluster, `random ${kind} every 30s for 30s`);
      await cluster.execute('wait 2s');
      await user.controls.status();
      for (let count = 0; count < writes; count++) await cluster.execute(`try put a ${count}`);
      await cluster.execute('wait 2s');
      await user.controls.execute('try revive all');
      await user.restore();
      await random;
      await cluster.execute('wait 3s');
      assert.equal(await activeLines(cluster), []);
    }));

test('the period of a random fault ends when the test lifts it, also on a link with a plain fault', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.execute('edit * * 0.1');
    const user = new UserFaults(controlsOf(cluster), () => performance.now());
    await user.begin();
    const random = outcomeOf(cluster, 'random isolate every 10s for 10s');
    await cluster.execute('wait 1s');
    await user.restoreLinks();
    const liftedAtMs = performance.now();
    await random;
    await user.controls.status();
    assert.equal(
      user.periods.map(({ toMs }) => toMs <= liftedAtMs),
      [true],
    );
  }));

for (const isUsers of [true, false])
  test(`a random fault changes no period of the ${isUsers ? 'user' : 'test'}'s fault that it covers`, () =>
    withVirtualCluster({}, async cluster => {
      const user = new UserFaults(controlsOf(cluster), () => performance.now());
      await user.begin();
      await (isUsers ? cluster : user.controls).execute('edit * * 0.1');
      await user.controls.status();
      const random = outcomeOf(cluster, 'random isolate every 4s for 4s');
      await cluster.execute('wait 1s');
      await user.controls.status();
      await random;
      await user.controls.status();
      await cluster.execute('wait 1s');
      const nowMs = performance.now();
      assert.equal(
        user.periods.map(({ kind, toMs }) => [kind, toMs >= nowMs]),
        [...(isUsers ? [['drop', true]] : []), ['partition', false]],
      );
    }));

test('a node stays down if a plain disk error follows a random one', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    await outcomeOf(cluster, 'random disk-error every 1s for 1s');
    for (const line of ['wait until available', 'disk leader eio', 'try put a 1', 'wait 1s'])
      await cluster.execute(line);
    const user = new UserFaults(controlsOf(cluster), () => performance.now());
    await user.begin();
    const [crashed] = (await cluster.status()).nodes;
    assert.is(crashed?.hasCrashed, true);
    await user.restoreNodes();
    assert.is((await cluster.status()).nodes[0]?.sinceMs, crashed?.sinceMs);
  }));

test('a test restores a kill that follows a random one', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    for (const line of ['random kill every 1s for 1s', 'kill 0']) await outcomeOf(cluster, line);
    const user = new UserFaults(controlsOf(cluster), () => performance.now());
    await user.begin();
    await user.controls.execute('revive all');
    await user.restore();
    assert.equal(await activeLines(cluster), ['kill 0']);
  }));

test('an expired lease repairs the disks and clocks of a test that was killed', () =>
  withVirtualCluster({}, async cluster => {
    for (const line of [
      ...USER_FAULTS,
      'lease test 1s',
      'disk 0 eio',
      'clock 1 +1m',
      'try put a 1',
      'wait 5s',
    ])
      await outcomeOf(cluster, line);
    assert.equal(await activeLines(cluster), USER_FAULTS);
  }));

test('a run with all kinds begins with the basic ones', () => {
  const generator = new FaultGenerator(FAULT_KINDS, 5, 7);
  assert.equal(new Set(BASIC_FAULT_KINDS.map(() => generator.next(null)?.kind)), new Set(BASIC_FAULT_KINDS));
});

test('the tests and the simulator take the same names', () => {
  const planOf = (list: string, seed = 1) => {
    const command = addRunFlags(new Command().exitOverride());
    command.parse(['--all-faults', '--faults', list], { from: 'user' });
    return drawPlan(seed, planOptionsOf(command.opts()));
  };
  for (const name of [...FAULT_KINDS, 'all', 'none']) assert.not.throws(() => planOf(name));
  assert.equal(planOf('kill'), planOf('crash'));
  for (let seed = 1; seed < 10; seed++) assert.ok(planOf('duplicate', seed).network.duplicate > 0);
  assert.equal(faultKindsIn('crash, kill,loss'), ['kill', 'drop']);
});

test('a fault that cannot happen is refused with its reason', () => {
  assert.throws(() => faultKindsIn('bit-flip'), /only raftkv sim/);
  assert.throws(() => checkFaultsFit({ faults: ['clock'] }, 2), /needs at least 3 nodes/);
  assert.throws(() => programFaultsOf(['kill', 'clock']), /clock cannot be used with --node/);
});

test.run();
