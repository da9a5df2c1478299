/** Tests what the lab says and keeps if a line is refused, a command cannot be answered, or a step finds nothing. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  EXERCISE_BEGIN_MS,
  EXERCISES,
  experimentOfExercise,
} from '../../../tools/lab/exercises/exercises.ts';
import type { Request } from '../../../tools/lab/session/stage.ts';
import { experimentOf, sessionOf } from './sessions.ts';
import { Tab } from './tab.ts';

const act = (line: string): Request => ({ kind: 'act', line });
const advance = (byMs: number): Request => ({ kind: 'advance', byMs });

async function openTab(experiment = experimentOf(), atMs = 1_500): Promise<Tab> {
  const tab = new Tab();
  await tab.ask({ kind: 'open', experiment, atMs });
  return tab;
}

const heldIn = ({ frames }: Tab): readonly string[] =>
  frames.flatMap(({ frame }) => frame.lines.flatMap(({ kind, text }) => (kind === 'held' ? text : [])));

test('a line that is refused, or only asks, keeps the recorded future', async () => {
  const tab = await openTab();
  const end = await tab.ask(act('kill 2'), advance(200), act('SET a 1'), advance(200));
  await tab.ask({ kind: 'go', atMs: 1_600 });
  const lines = [
    'kil 2',
    'kill 9',
    'kill $old',
    'n9> GET a',
    'n2> GET a',
    'pause 2',
    'drop message 99999',
    'help',
  ];
  for (const line of lines) {
    const { experiment, frame } = await tab.ask(act(line));
    assert.equal([experiment.acts, frame.view.atMs], [end.experiment.acts, 1_600], line);
    assert.ok(tab.texts.at(-1)?.startsWith(`${line} → `), line);
  }
  assert.is(
    (await tab.ask({ kind: 'go', atMs: end.frame.view.atMs })).frame.fingerprint,
    end.frame.fingerprint,
  );
  const { experiment } = await tab.ask({ kind: 'go', atMs: 1_600 }, act('revive 2'), act('kil 2'));
  assert.equal(
    experiment.acts.map(({ line }) => line),
    ['kill 2', 'revive 2'],
  );
});

test('a command behind a blocking one says so, and another node takes commands', async () => {
  const tab = await openTab();
  await tab.ask(act('n0> BLPOP jobs 0'), advance(100), act('n0> GET price'), advance(100));
  assert.is(heldIn(tab).length, 1);
  assert.match(heldIn(tab).join(), /^GET price waits behind BLPOP jobs 0 at n0\. .* n1> /);
  await tab.ask(act('n1> LPUSH jobs a'), advance(500));
  assert.match(tab.texts.at(-1) ?? '', 'GET price → (nil)');
});

test('a paused node refuses a command whether or not it has a connection, and an open call says why it waits', async () => {
  const tab = await openTab();
  await tab.ask(act('n2> SET a 1'), act('pause 2'), act('pause 1'), act('n2> SET a 2'), act('n1> SET a 2'));
  assert.equal(tab.texts.slice(-2), ['n2> SET a 2 → node 2 is paused', 'n1> SET a 2 → node 1 is paused']);
  assert.equal(heldIn(tab), ['SET a 1 waits, because n2 is paused. Type resume 2 to get the reply.']);
});

test('a step to the next message stays at its moment if none comes', async () => {
  const [exercise] = EXERCISES;
  assert.ok(exercise);
  const tab = await openTab(experimentOfExercise(exercise, []), EXERCISE_BEGIN_MS);
  assert.is((await tab.ask({ kind: 'step', to: 'message' })).frame.view.atMs, EXERCISE_BEGIN_MS);
  assert.match(tab.texts.join(), 'no message arrives');
  assert.ok(tab.frames.every(({ frame }) => frame.view.atMs <= EXERCISE_BEGIN_MS));
  const { frame } = await tab.ask(act('timeout 0'), { kind: 'step', to: 'message' });
  assert.ok(frame.view.atMs > EXERCISE_BEGIN_MS);
  assert.match(tab.texts.at(-1) ?? '', 'vote');
  await tab.close();
});

test('in the scene of figure 7, the old leader rejects an offer before it deletes its entries', async () => {
  for (const nodes of [3, 5]) {
    const session = sessionOf({ scene: 'log-repair', nodes });
    const steps = new Map<number, string[]>();
    session.machine.listen({
      reported: ({ index }, { kind }) => void steps.getOrInsert(index, []).push(kind),
    });
    await session.runUntil(60_000, () => session.card?.state === 'reached');
    session.end();
    assert.match(
      steps
        .values()
        .find(kinds => kinds.includes('deleted'))
        ?.join() ?? '',
      /append-rejected.*deleted/,
    );
  }
});

test.run();
