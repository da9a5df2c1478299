/** @module Tests a signal that arrives after the last wait of a start has succeeded. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster } from '../../../src/cluster/library/cluster.ts';
import { startCluster } from '../../../src/index.ts';

test('a start that is aborted in its last moment fails, and returns no cluster that is stopping', async () => {
  const abort = new AbortController();
  const late = new Error('late');
  const { waitForLeader } = Cluster.prototype;
  Cluster.prototype.waitForLeader = async function (options) {
    const leader = await waitForLeader.call(this, options);
    abort.abort(late);
    return leader;
  };
  try {
    const end = await startCluster({ nodes: 1, signal: abort.signal }).then(
      cluster => cluster.stop(),
      error => error,
    );
    assert.is(end, late);
  } finally {
    Cluster.prototype.waitForLeader = waitForLeader;
  }
});

test.run();
