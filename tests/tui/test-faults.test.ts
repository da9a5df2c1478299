/**
 * Runs `:test` on the cluster of the screen. The clients of the harness run in threads, so this file uses real time.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startCluster } from '../../src/index.ts';
import { PATIENTLY } from '../helpers/hang-limit.ts';
import { LiveScreen } from './live-screen.ts';

/** Elections are slow, so that a busy machine causes none. */
const TIMING = {
  heartbeatMs: 100,
  electionTimeoutMinMs: 2_500,
  electionTimeoutMaxMs: 3_500,
  rpcTimeoutMs: 4_000,
};

test('a test reports the faults that the user sets while it runs, and leaves them in place', async () => {
  await using cluster = await startCluster({ nodes: 5, threads: 'one', config: TIMING });
  await using screen = new LiveScreen(cluster, 160, 44);
  const leader = await cluster.waitForLeader(PATIENTLY);
  const [dead, other, third] = [0, 1, 2, 3, 4].filter(node => node !== leader);
  // The test runs until it is cancelled, so it cannot end before the faults are set.
  const line = 'test static --seconds 3000 --rate 50 --timeout 3000';
  screen.run(line);
  await screen.shows(/\d+ ok, \d+ refused/);
  const lasting = [`kill ${dead}`, `cut ${other} ${third}`];
  for (const fault of [...lasting, `pause ${other}`, `resume ${other}`]) await cluster.execute(fault);
  screen.press('C');
  await screen.untilAnswered();
  const reply = screen.replies.get(line) ?? '';
  assert.match(reply, /Faults +3 \(3 set by others\)/);
  for (const fault of [...lasting, `pause ${other}`]) assert.match(reply, fault);
  const { nodes, links } = await cluster.status();
  assert.equal(
    nodes.filter(({ state }) => state !== 'up').map(({ node }) => node),
    [dead],
  );
  assert.equal(
    links.filter(({ faults }) => faults.drop > 0).map(({ from, to }) => [from, to]),
    [[other, third]],
  );
});

test.run();
