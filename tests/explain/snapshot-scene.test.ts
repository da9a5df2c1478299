/** With `--trace`, the tour plays on the user's cluster, which keeps a much longer log than the tour's own clusters. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SNAPSHOT } from '../../src/explain/tour/snapshot.ts';
import { Stage } from '../../src/explain/tour/stage.ts';
import { startCluster } from '../../src/index.ts';
import { STABLE_ELECTIONS } from '../helpers/stable-elections.ts';

test('the snapshot scene reaches its end with the default length of the log', async () => {
  await using cluster = await startCluster({
    nodes: 3,
    config: { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 },
  });
  for (const step of SNAPSHOT.play(new Stage(cluster))) await step.act();
  const { events } = await cluster.status();
  assert.ok(events.some(({ detail }) => detail?.code === 'snapshot-installed'));
});

test.run();
