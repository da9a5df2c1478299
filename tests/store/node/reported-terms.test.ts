import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster } from './cluster.ts';

test('a report names the first index of each term that is older than the tail', () => {
  const cluster = new Cluster({ seed: 82 });
  const expected: number[] = [];
  let leader = cluster.awaitLeader();
  let first = cluster.driver(leader).status().raft.firstIndex;
  for (const writes of [7, 1, 50]) {
    expected.push(first, cluster.driver(leader).status().raft.term);
    for (let write = 0; write < writes; write++) cluster.execute(leader, ['set', 'k', 'v']);
    cluster.converge();
    if (writes === 50) break;
    first = cluster.driver(leader).status().raft.lastIndex + 1;
    cluster.kill(leader);
    const old = leader;
    leader = cluster.awaitLeader();
    cluster.start(old);
  }
  assert.equal(cluster.driver(leader).status().raft.olderTerms, expected);
});

test.run();
