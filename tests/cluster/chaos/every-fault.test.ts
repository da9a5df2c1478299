/** Applies each fault, and its end, to a node in each state. The reply, the status and the effect must agree. */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { activeFaultsOf, lineOf } from '../../../src/contract/faults/active-faults.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

/** Runs lines that are separated by semicolons, and that must all succeed. */
async function run(cluster: Cluster, lines: string): Promise<void> {
  for (const line of lines.split('; ')) {
    const { kind, text } = await cluster.execute(line);
    assert.is(kind, 'done', `${line}: ${text}`);
  }
}

const holds = async (cluster: Cluster, line: string): Promise<boolean> =>
  (await cluster.execute(line)).kind === 'done';

const shownFaults = async (cluster: Cluster): Promise<readonly string[]> =>
  [...activeFaultsOf(await cluster.status()).values()].map(lineOf);

/** Finds out whether node 1 suffers from a fault now, without asking the status for its faults. */
type Effect = (cluster: Cluster) => Promise<boolean>;

/** The leader's view shows whether node 1 has received and stored a new write. */
const missesWrites: Effect = async cluster => {
  await run(cluster, 'incr n; wait 3s');
  const { nodes, leader, commit } = await cluster.status();
  const progress = nodes[leader ?? -1]?.raft?.progress.find(({ node }) => node === 1);
  assert.ok(progress);
  return progress.match < commit;
};

const counts =
  (counter: 'duplicated' | 'delayed'): Effect =>
  async cluster => {
    const count = async () => {
      const { links, leader } = await cluster.status();
      return links.find(({ from, to }) => from === leader && to === 1)?.counters[counter];
    };
    const before = await count();
    await run(cluster, 'incr n; wait 200ms');
    return before !== (await count());
  };

const neverTimesOut: Effect = async cluster => {
  await run(cluster, 'cut * 1');
  const hasTimedOut = await holds(cluster, 'expect node 1 is pre-candidate within 3s');
  await run(cluster, 'heal');
  return !hasTimedOut;
};

const refusesClients: Effect = async cluster => !(await holds(cluster, 'as ann via 1 get n'));

const STATES = {
  runs: { enter: 'status', leave: 'status' },
  'is paused': { enter: 'pause 1', leave: 'resume 1' },
  'is dead': { enter: 'kill 1', leave: 'revive 1' },
  // From then on, the effect depends on the links of the new node.
  'gets a leader that joins later': { enter: 'status', leave: 'add 4; transfer 4' },
} as const;

const FAULTS: readonly (readonly [fault: string, shown: string, effect: Effect, ...ends: string[]])[] = [
  ['isolate 1', 'edit 0 1 1', missesWrites, 'heal 1', 'reset'],
  ['cut 1 *', 'edit 1 0 1', missesWrites, 'edit 1 * 0'],
  ['partition 1,', 'edit 0 1 1', missesWrites, 'heal'],
  ['delay * 1 60s', 'delay 0 1 60000ms 0ms', missesWrites, 'heal 1', 'delay * 1 0'],
  ['delay * * 5ms', 'delay 0 1 5ms 0ms', counts('delayed'), 'heal all'],
  ['clog * 1', 'clog 0 1 on', missesWrites, 'clog * 1 off'],
  ['filter * 1 AppendEntries', 'filter 0 1 AppendEntries on', missesWrites, 'filter * 1 AppendEntries off'],
  ['duplicate * * 1', 'duplicate 0 1 1', counts('duplicated'), 'duplicate * * 0'],
  ['bandwidth * 1 100kB/s', 'bandwidth 0 1 100kB/s', counts('delayed'), 'bandwidth * 1 off'],
  ['reorder * 1 1', 'reorder 0 1 1', counts('delayed'), 'reorder * 1 0'],
  ['disk 1 full', 'disk 1 full', missesWrites, 'disk 1 ok'],
  ['clock 1 0 0', 'clock 1 0ms 0', neverTimesOut, 'clock 1 0'],
  ['clients error OOM of get', 'client fault 1', refusesClients, 'clients heal'],
];

const withLeader0 = (use: (cluster: Cluster) => Promise<void>): Promise<void> =>
  withVirtualCluster({ nodes: 4 }, async cluster => {
    await run(cluster, 'transfer 0; wait until converged');
    await use(cluster);
  });

for (const [state, { enter, leave }] of Object.entries(STATES))
  for (const [fault, shown, isHit, ...ends] of FAULTS)
    for (const end of ends)
      test(`${fault}, then ${end}, on a node that ${state}`, () =>
        withLeader0(async cluster => {
          await run(cluster, `${enter}; ${fault}`);
          assert.ok((await shownFaults(cluster)).includes(shown), 'the status shows the fault');
          await run(cluster, leave);
          assert.ok(await isHit(cluster), 'the fault has its effect');
          await run(cluster, enter === 'status' ? end : `${enter}; ${end}; ${leave}`);
          assert.equal(await shownFaults(cluster), []);
          assert.not.ok(await isHit(cluster), 'the effect has ended');
        }));

/** The state of node 1 after the command, if it ran, was paused or was dead. Null: the command fails, and changes nothing. */
const OUTCOMES = {
  'kill 2,1': ['down', 'down', null],
  'pause 2,1': ['paused', null, null],
  'restart 2,1': ['up', 'up', null],
  'restart followers': ['up', 'up', 'down'],
  'timeout 2,1': ['up', null, null],
  'revive 1': [null, null, 'up'],
  'resume 1': [null, 'up', null],
  'kill 4': [null, null, null],
  'disk 4 full': [null, null, null],
  'isolate 4': [null, null, null],
  'start remove 17': [null, null, null],
} as const;

for (const [line, outcomes] of Object.entries(OUTCOMES))
  for (const [place, state] of (['runs', 'is paused', 'is dead'] as const).entries())
    test(`${line}, while node 1 ${state}`, () =>
      withLeader0(async cluster => {
        const lives = async () => (await cluster.status()).nodes.map(node => [node.state, node.restarts]);
        await run(cluster, STATES[state].enter);
        const before = [await lives(), await shownFaults(cluster)];
        const outcome = outcomes[place];
        assert.is(await holds(cluster, line), outcome !== null);
        if (outcome === null) assert.equal([await lives(), await shownFaults(cluster)], before);
        else assert.is((await lives())[1]?.[0], outcome);
      }));

for (const state of ['runs', 'is paused', 'is dead'] as const) {
  const { enter, leave } = STATES[state];
  test(`a failing disk stops a node that ${state}, until the disk works again`, () =>
    withLeader0(async cluster => {
      await run(cluster, `${enter}; disk 1 eio; try ${leave}; incr n; expect node 1 is faulty within 5s`);
      await run(cluster, 'disk 1 ok; revive 1');
      assert.not.ok(await missesWrites(cluster));
    }));
}

test('`heal all` also heals the links between nodes that do not run', () =>
  withLeader0(async cluster => {
    await run(cluster, 'cut 1 2; kill 1; pause 2; heal all');
    assert.equal(await shownFaults(cluster), ['kill 1', 'pause 2']);
  }));

test('a node that joins during a random fault keeps only the faults of the user', () =>
  withLeader0(async cluster => {
    await run(cluster, 'duplicate * * 0.1');
    await Promise.all([run(cluster, 'random delay every 5s for 5s'), run(cluster, 'wait 1s; add 4')]);
    const names = (await shownFaults(cluster)).map(line => line.split(' ')[0]);
    assert.equal(names, Array(20).fill('duplicate'));
  }));

test.run();
