/** Plays the scenes of the terminal's tour in virtual time. Each reaches its stated end, with the same events every time. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { SCENES } from '../../../src/explain/tour/scenes.ts';
import { Projector } from '../../../tools/lab/session/lab-view.ts';
import { mustBeRead, type SceneCard } from '../../../tools/lab/session/scene-play.ts';
import { experimentOf, sessionOf } from './sessions.ts';

const test = suite('scenes in virtual time');

/** No scene needs more virtual time. */
const LIMIT_MS = 60_000;

interface Played {
  /** The texts that the scene showed, in order. */
  readonly cards: readonly SceneCard[];
  readonly traceHash: string;
}

async function played(scene: string, seed = experimentOf().seed): Promise<Played> {
  const session = sessionOf({ scene, seed });
  const cards: SceneCard[] = [];
  await session.runUntil(LIMIT_MS, () => {
    const { card } = session;
    if (card !== null && card !== cards.at(-1) && mustBeRead(card)) cards.push(card);
    return card?.state === 'reached' || card?.state === 'failed';
  });
  return { cards, traceHash: session.simulation.traceHash };
}

for (const { name, title, end } of SCENES) {
  test(title, async () => {
    for (const seed of [7, 19]) {
      const last = (await played(name, seed)).cards.at(-1);
      assert.is(last?.outcome, end, `seed ${seed}, step ${last?.step} of ${last?.steps}`);
    }
  });
}

test('a question comes before its answer, and the same seed plays the same events', async () => {
  const [one, same] = [await played('longest-log'), await played('longest-log')];
  assert.equal(one, same);
  const asked = one.cards.findIndex(({ state }) => state === 'asking');
  const { question, step } = one.cards[asked] ?? {};
  assert.match(question?.text ?? '', /Will they vote for n\d\?$/);
  assert.is(question?.answer, false);
  assert.is(one.cards[asked + 1]?.step, step);
  assert.match(one.cards[asked + 2]?.caption ?? '', 'A log is more up to date if');
});

test('a scene shows neither its stage directions nor the pre-votes that it drops', async () => {
  const session = sessionOf({ scene: 'longest-log' });
  const projector = new Projector(session);
  await session.runUntil(LIMIT_MS, () => session.card?.state === 'asking');
  const { lines, view } = projector.frame();
  assert.ok(lines.some(({ kind }) => kind === 'caption'));
  assert.equal(
    [...lines, ...view.links.map(({ fault }) => fault)].filter(({ text }) => /filter|PreVote/.test(text)),
    [],
  );
});

test('an unknown scene is named', () => {
  assert.throws(() => sessionOf({ scene: 'no-such-scene' }), /there is no scene no-such-scene/);
});

test.run();
