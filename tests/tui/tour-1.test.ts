import '../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { REPLICATION } from '../../src/explain/tour/replication.ts';
import { SceneFailure, Stage } from '../../src/explain/tour/stage.ts';
import { SLOW_ELECTIONS } from '../../tui/activities/guest-cluster.ts';
import { withVirtualCluster } from '../helpers/virtual/cluster.ts';
import { PAPER_SCENES, play, playParts } from './tour-parts.ts';

test('scenes of the paper reach their stated ends, also in a cluster that nodes have left', async () => {
  await playParts([
    { nodes: 5, scenes: PAPER_SCENES.slice(0, 3) },
    { nodes: 5, scenes: PAPER_SCENES.slice(3) },
    { nodes: 5, removed: [1, 2], scenes: ['minority-leader', 'not-everywhere'] },
  ]);
});

test('lost writes stay lost if their clients give up before the node does', async () => {
  // The node keeps a write for longer than an election takes.
  await withVirtualCluster(
    { nodes: 3, config: { ...SLOW_ELECTIONS, rpcTimeoutMs: 6_000 } },
    async cluster => {
      const stage = new Stage(cluster);
      stage.start = line => void cluster.execute(line, 'tui');
      for (const { act } of REPLICATION.play(stage)) await act();
      await stage.run('expect value of tour:log is kept for 500ms');
    },
  );
});

test('a scene that fails ends its test with the reason', async () => {
  await withVirtualCluster({ nodes: 1 }, async cluster => {
    const act = (): Promise<void> => Promise.reject(new SceneFailure('on purpose'));
    const step = { caption: () => 'This step fails.', result: () => '', act };
    const error = await play(cluster, [{ ...REPLICATION, play: () => [step] }]).catch(thrown => thrown);
    assert.equal(error.actual, [{ name: REPLICATION.name, ok: false, text: 'on purpose' }]);
  });
});

test.run();
