/** Tests that a recording repeats its session under any seed. */
import '../../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Recording } from '../../../../src/cluster/chaos/language/recording.ts';
import { runOnCluster } from '../../../../src/cluster/chaos/script/run-on-cluster.ts';
import { parseScript } from '../../../../src/cluster/chaos/script/script.ts';
import { activeFaultsOf } from '../../../../src/contract/faults/active-faults.ts';
import type { ClusterStatus } from '../../../../src/contract/status/status.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';

const SESSION = [
  'delay 0 1 2ms',
  'let old = leader',
  'record session.chaos',
  'expect leader is $old',
  'kill leader',
  'wait 2s',
  'as ann via follower incr n',
  'random pause every 200ms for 400ms',
  'wait 2s',
  'clock follower 5s',
  'pause follower',
  'expect reply of ann is 1',
];

const stateOf = (status: ClusterStatus) => [status.leader, [...activeFaultsOf(status).keys()]];

test('the same nodes lead, and the same nodes have the faults', async () => {
  const { text, state } = await withVirtualCluster({ nodes: 5 }, async cluster => {
    for (const line of SESSION) assert.is((await cluster.execute(line, 'tui')).kind, 'done', line);
    const stopped = await cluster.execute('record stop');
    assert.ok(stopped.kind === 'done');
    return { text: (stopped.data as Recording).script, state: stateOf(await cluster.status()) };
  });
  assert.not.match(text, /random|follower/);
  for (const seed of [1, 2, 3, 4]) {
    const { failure, status } = await withVirtualCluster({ nodes: 5, seed }, cluster =>
      runOnCluster(cluster, { path: '', script: parseScript(text) }, { seed }),
    );
    assert.equal([failure, stateOf(status)], [null, state], text);
  }
});

test.run();
