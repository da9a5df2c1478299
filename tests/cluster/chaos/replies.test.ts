/** Tests the replies that a user could misread, on a cluster in virtual time. */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

test('cut says that the link drops every message, and edit names the share', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    assert.match((await cluster.execute('cut 1 2')).text, /drops every message$/);
    assert.match((await cluster.execute('edit 1 2 0.5')).text, /drops 0\.5$/);
  }));

test('snapshot names the entries that the log keeps', () =>
  withVirtualCluster({ nodes: 3 }, async cluster => {
    await cluster.execute('put a 1');
    await cluster.execute('wait until converged');
    const { text } = await cluster.execute('snapshot 0');
    const { snapshotIndex, firstIndex } = (await cluster.status()).nodes[0]?.raft ?? {};
    assert.is(text, `node 0 has a snapshot at ${snapshotIndex}, but keeps its log from ${firstIndex} on`);
  }));

test.run();
