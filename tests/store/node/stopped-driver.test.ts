/** Tests that a node that has ended asks its environment for no more turns. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Cluster } from './cluster.ts';

test('a pending resend ends with the node', () => {
  const cluster = new Cluster({ seed: 1 });
  const follower = (cluster.awaitLeader() + 1) % 3;
  cluster.execute(follower, ['set', 'k', 'v']);
  cluster.link = () => ({ drop: 1, duplicate: 0, jitterMs: 0 });
  cluster.submit(follower, ['set', 'k', 'w']);
  const driver = cluster.driver(follower);
  cluster.until(() => Number.isFinite(driver.turnDueMs), 'a planned resend');
  driver.stop();
  assert.is(driver.turnDueMs, Number.POSITIVE_INFINITY);
});

test.run();
