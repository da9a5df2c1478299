/**
 * Tests that large batches survive a change of the leader. `tests/round-trips/large-values.test.ts` has their window.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster } from './cluster.ts';

const LARGE_BYTES = 10_000;
const VALUE = 'v'.repeat(LARGE_BYTES + 1);
const limits = { largeBatchBytes: LARGE_BYTES };

test('those that wait at a leader go on under the next one, each executed once', () => {
  const cluster = new Cluster({ limits });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'ready', '1']);
  const survivors = [0, 1, 2].filter(node => node !== leader);
  const large = survivors.flatMap(node =>
    Array.from({ length: 3 }, () => cluster.submit(node, ['append', `large:${node}`, VALUE])),
  );
  cluster.run(3);
  cluster.kill(leader);
  cluster.until(() => large.every(id => cluster.outcomes.has(id)), 'all large values');
  for (const id of large) assert.is(cluster.outcomes.get(id)?.kind, 'done');
  for (const node of survivors)
    assert.is(String(cluster.get(node, `large:${node}`)).length, 3 * VALUE.length);
});

test.run();
