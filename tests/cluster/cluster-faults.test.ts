/**
 * Tests the effects of link faults on a cluster, and changes of membership and leadership at run time.
 *
 * @module
 */
import '../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { suite } from 'uvu';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { getSurely, putSurely } from './cluster-helpers.ts';

const faults = suite('cluster under faults');

faults('a leader without a majority acknowledges nothing, and forgets what it was told', () =>
  withVirtualCluster({ config: { rpcTimeoutMs: 600 } }, async cluster => {
    await putSurely(cluster, 'register', 'before');
    const old = await cluster.waitForLeader();
    await cluster.isolate(old);
    const lost = cluster.command(['SET', 'register', 'lost'], old);
    await cluster.waitFor(status => status.leader !== null && status.leader !== old);
    await putSurely(cluster, 'register', 'after');
    assert.equal((await lost).ok, false);
    assert.equal((await cluster.get('register', old)).ok, false, 'no stale read');
    await cluster.heal();
    await cluster.waitForConverged();
    assert.equal(await getSurely(cluster, 'register', old), 'after');
  }),
);

faults('while there is no leader, `timeout` chooses the next one', () =>
  withVirtualCluster(
    { waitForLeader: false, config: { electionTimeoutMinMs: 60_000, electionTimeoutMaxMs: 90_000 } },
    async cluster => {
      const { kind, text } = await cluster.execute('timeout 2');
      assert.deepEqual({ kind, text }, { kind: 'done', text: 'timed out: 2' });
      assert.equal(await cluster.waitForLeader({ timeoutMs: 30_000 }), 2);
      const refused = await cluster.execute('timeout leader');
      assert.match(refused.text, /a leader has no election timeout/);
    },
  ),
);

faults('while there is no leader, a write goes to a node that will hear of the next one', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.waitForLeader();
    if ((await cluster.status()).leader !== 0) await cluster.transferLeadership(0);
    await cluster.waitFor(status => status.leader === 0);
    await cluster.filter(1, 2, 'RequestVote', true);
    await cluster.filter(2, 1, 'RequestVote', true);
    await cluster.isolate(0);
    await cluster.waitFor(status => status.leader === null);
    const write = cluster.put('k', 'v');
    await cluster.filter(1, 2, 'RequestVote', false);
    await cluster.filter(2, 1, 'RequestVote', false);
    assert.equal((await write).text, 'OK');
  }),
);

faults('the matrix cuts what it says, and an upload is all or nothing', () =>
  withVirtualCluster({}, async cluster => {
    const cut = [0, 1, 2].map(() => [1, 1, 1]);
    await cluster.setMatrix(cut);
    await cluster.waitFor(status => status.leader === null, { what: 'no leader' });
    const { links } = await cluster.status();
    assert.ok(links.filter(({ from, to }) => from !== to).every(link => link.faults.drop === 1));
    const bad = [
      [0, 0, 0],
      [0, 0, 2],
      [0, 0, 0],
    ];
    await assert.rejects(cluster.setMatrix(bad), { code: 'bad-matrix', message: /row 1, column 2/ });
    assert.equal((await cluster.status()).links[1]?.faults.drop, 1, 'the old matrix stays');
    await cluster.heal();
    await cluster.waitForLeader();
    const before = (await cluster.status()).links.find(({ from, to }) => from === 0 && to === 1);
    assert.ok((before?.counters.dropped ?? 0) > 0);
  }),
);

faults('nodes are added and removed while an election is under way', () =>
  withVirtualCluster({}, async cluster => {
    const dead = await cluster.waitForLeader();
    await cluster.kill(dead);
    await cluster.addNode(3);
    await cluster.kill(await cluster.waitForLeader());
    await cluster.revive(dead);
    await cluster.removeNode(dead);
    const { nodes } = await cluster.status();
    assert.equal(nodes.find(({ node }) => node === dead)?.state, 'removed');
  }),
);

faults('a third of all messages lost, delayed, doubled and reordered: writes still succeed', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.setLink(null, null, {
      drop: 0.3,
      delayMs: 2,
      jitterMs: 5,
      duplicate: 0.2,
      reorder: 0.2,
    });
    for (let i = 0; i < 10; i++) await putSurely(cluster, 'counter', `${i}`);
    await cluster.heal();
    await cluster.waitForConverged();
    assert.equal(await getSurely(cluster, 'counter'), '9');
  }),
);

faults('nodes are added and removed while the cluster runs, the leader too', () =>
  withVirtualCluster({}, async cluster => {
    await putSurely(cluster, 'key', 'value');
    await cluster.addNode(3);
    await cluster.waitForConverged();
    const grown = await cluster.status();
    assert.equal(grown.nodes.length, 4);
    assert.equal(grown.quorum, 3);
    assert.equal(await getSurely(cluster, 'key', 3), 'value');
    await assert.rejects(cluster.addNode(3), { code: 'node-up' });
    await assert.rejects(cluster.addNode(9), { code: 'bad-node' });
    const leader = await cluster.waitForLeader();
    await cluster.removeNode(leader);
    await cluster.waitFor(status => status.leader !== null && status.leader !== leader);
    await putSurely(cluster, 'key', 'later');
    const shrunk = await cluster.waitFor(({ quorum }) => quorum === 2, { what: 'a quorum of 2' });
    assert.equal(shrunk.nodes[leader]?.state, 'removed');
  }),
);

faults('leadership goes where it is sent', () =>
  withVirtualCluster({}, async cluster => {
    const leader = await cluster.waitForLeader();
    const to = (leader + 1) % 3;
    await cluster.transferLeadership(to);
    await cluster.waitFor(status => status.leader === to, { what: 'the new leader' });
  }),
);

faults.run();
