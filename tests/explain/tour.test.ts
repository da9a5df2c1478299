/**
 * Tests what the scenes of the tour declare, and the moves that they share. `tests/tui/tour-*.test.ts` play them on a cluster.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { retried } from '../../src/explain/tour/moves.js';
import { SCENES } from '../../src/explain/tour/scenes.js';
import { SceneFailure, Stage } from '../../src/explain/tour/stage.js';

const unused = (): never => assert.unreachable('no step runs') as never;
const stage = new Stage({ execute: unused, status: unused });

for (const { name, visible = [], panel, key, play } of SCENES) {
  test(`the scene ${name} declares the parts that its captions need`, () => {
    const captions = play(stage)
      .flatMap(({ caption, result }) => [caption, result])
      .join();
    assert.ok(visible.length > 0);
    if (/\btimers?\b/.test(captions))
      assert.ok(play(stage).some(step => (step.visible ?? visible).includes('timers')));
    if (panel === 'log') assert.ok(visible.includes('logs'));
    if (visible.includes('values')) assert.type(key, 'string');
  });
}

test('an attempt is repeated until it has a result, and 0 is a result', async () => {
  const results = [null, null, 0, 7];
  assert.is(await retried('never', async () => results.shift() ?? null), 0);
});

test('a scene fails if no attempt has a result', async () => {
  assert.instance(await retried('never', async () => null).catch((error: unknown) => error), SceneFailure);
});

test.run();
