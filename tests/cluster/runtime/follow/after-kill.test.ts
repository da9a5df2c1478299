/** The steps of a write whose leader is killed, in the simulator. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { LOCAL_CONFIG } from '../../../../src/cluster/library/local-config.ts';
import { scriptPlan } from '../../../../src/sim/cluster/script-plan.ts';
import { withSimulatedCluster } from '../../../../src/sim/cluster/simulated-cluster.ts';

const stepsAfterKill = (nodes: number, stepsBefore: number): Promise<readonly string[]> =>
  withSimulatedCluster(
    { plan: scriptPlan({ nodes, config: LOCAL_CONFIG }, stepsBefore) },
    async ({ handle }) => {
      const run = async (line: string): Promise<string> => (await handle.execute(line, 'script')).text;
      for (const line of ['wait until converged', 'speed 0 all-clocks', 'as a via leader start set a 1'])
        await run(line);
      for (let step = 0; step < stepsBefore; step++) await run('step event');
      await run('kill leader');
      const texts: string[] = [];
      for (let step = 0; step < 10; step++) texts.push(await run('step event'));
      return texts;
    },
  );

test('wherever the leader dies, no step says what it knows, and no step repeats', async () => {
  for (const nodes of [3, 5])
    for (let before = 0; before <= 4; before++) {
      const texts = await stepsAfterKill(nodes, before);
      const story = texts.join('\n');
      const [leaderless = ''] = story.split('votes of a majority');
      assert.not.match(leaderless, 'the leader knows', story);
      const sentences = texts.filter(text => text.endsWith('.'));
      assert.ok(
        sentences.every((text, at) => text !== sentences[at - 1]),
        story,
      );
    }
});

test.run();
