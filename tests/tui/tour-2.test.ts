import '../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SCENE_NAMES } from '../../src/explain/tour/scenes.ts';
import { PAPER_SCENES, playParts } from './tour-parts.ts';

const others = SCENE_NAMES.filter(name => !PAPER_SCENES.includes(name));

test('scenes against what is often got wrong reach their stated ends', async () => {
  const said = await playParts(
    [0, 1].map(part => ({ nodes: 5, scenes: others.filter((_, at) => at % 2 === part) })),
  );
  // The proof of the stale read must name the write that the read has missed.
  assert.match(said.join('\n'), 'if get → "1" of client 2 came before put "2" of client 1');
});

test.run();
