/**
 * Tests that a cluster reaches a higher level through its log, when its nodes allow that.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { FIRST_LEVEL, NEWEST_LEVEL } from '../../../src/store/kv/level.ts';
import { inspectDirectory } from '../../../src/store/storage/inspect.ts';
import { Cluster } from './cluster.ts';

const formatsOf = (cluster: Cluster, node: number): readonly (number | undefined)[] =>
  inspectDirectory(cluster.member(node).disk).segments.map(({ header }) => header?.format);

test('it stays at its level until its leader may raise it, then all of it rises', () => {
  const cluster = new Cluster({ seed: 41, level: FIRST_LEVEL });
  const leader = cluster.awaitLeader();
  cluster.execute(leader, ['set', 'k', '1']);
  cluster.run(1_000);
  for (const { node } of cluster.nodes) {
    assert.is(cluster.driver(node).level, FIRST_LEVEL);
    assert.equal(formatsOf(cluster, node), [FIRST_LEVEL], 'an older version can still take over');
  }
  for (const { node } of cluster.nodes) cluster.driver(node).allowLevel(NEWEST_LEVEL);
  cluster.until(() => cluster.nodes.every(({ running }) => running.level === NEWEST_LEVEL), 'all rose');
  for (const { node } of cluster.nodes) {
    assert.equal(
      formatsOf(cluster, node),
      [FIRST_LEVEL, NEWEST_LEVEL],
      'an older version refuses the log from here on',
    );
  }
});

test('a node that was away learns of it from the log, and still knows after a restart', () => {
  const cluster = new Cluster({ seed: 42, level: FIRST_LEVEL });
  const leader = cluster.awaitLeader();
  const away = (leader + 1) % 3;
  cluster.kill(away);
  cluster.driver(leader).allowLevel(NEWEST_LEVEL);
  cluster.until(() => cluster.driver(leader).level === NEWEST_LEVEL, 'the others rose');
  cluster.start(away);
  cluster.until(() => cluster.driver(away).level === NEWEST_LEVEL, 'it rose too');
  cluster.powerLoss(away);
  cluster.start(away);
  cluster.until(() => cluster.driver(away).level === NEWEST_LEVEL, 'it knows again');
  cluster.converge();
});

test.run();
