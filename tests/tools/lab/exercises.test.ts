/** Solves every exercise, hands the solution in as a link, and tries to cheat. */
import { readFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { chapterNamed } from '../../../tools/lab/essay/chapters.ts';
import { type Condition, nodeIn, onItsWay } from '../../../tools/lab/essay/story.ts';
import {
  EXERCISE_BEGIN_MS,
  EXERCISES,
  type Exercise,
  exerciseNamed,
  experimentOfExercise,
} from '../../../tools/lab/exercises/exercises.ts';
import type { Act } from '../../../tools/lab/experiment/experiment.ts';
import { exerciseLink, namedLinkOf, repairedLink } from '../../../tools/lab/experiment/named-link.ts';
import type { ExerciseState } from '../../../tools/lab/session/story/referee.ts';
import { play, sessionOf } from './sessions.ts';

const test = suite('exercises');

/** The student waits until nothing moves any more, unless `PAUSED` or a condition follows a move. */
const PAUSED: Condition = { until: () => true };
const THINK_MS = 437;

type Plan = readonly (string | Condition)[];

const SOLUTIONS: Readonly<Record<string, Plan>> = {
  'first-write': ['revive 2', 'timeout 0', 'n0> SET price 9'],
  'two-leaders': ['isolate 0', 'timeout 1'],
  'split-vote': ['timeout 0', PAUSED, 'timeout 1', PAUSED, 'timeout 2'],
  'vanishing-entry': ['isolate 0', 'n0> SET price 9', 'timeout 1', 'heal'],
  'lost-write': ['isolate 0', 'n0> SET price 9', 'timeout 1', 'n1> GET price'],
  'stale-read': ['isolate 0', 'timeout 1', 'n1> SET price 9', 'n0> GET price'],
  'send-a-snapshot': ['kill 2', 'n0> SET price 9', 'snapshot 0', 'revive 2'],
  'one-term-two-leaders': [
    'cut 0 2',
    'timeout 0',
    onItsWay('RequestVoteReply', 1, 0),
    'isolate 0',
    'kill 1',
    'revive 1',
    'timeout 2',
  ],
  'figure-8': [
    ...[
      'isolate 0',
      'n0> SET price 9',
      'timeout 2',
      onItsWay('RequestVoteReply', 1, 2),
      'isolate 2',
      'partition 0,1 | 2',
      'timeout 0',
    ],
    { until: facts => nodeIn(facts, 1)?.last === 3 && onItsWay('AppendEntriesReply', 1, 0).until(facts) },
    ...['isolate 0', 'edit 1 2 0', PAUSED, 'edit 2 1 0', 'timeout 2'],
  ],
};

async function attempt(
  exercise: Exercise,
  plan: Plan,
): Promise<{ readonly state: ExerciseState | undefined; readonly acts: readonly Act[] }> {
  const session = sessionOf(experimentOfExercise(exercise));
  try {
    await session.runUntil(EXERCISE_BEGIN_MS);
    assert.is(session.director?.state, 'over', 'the setup has ended');
    for (const [at, move] of plan.entries()) {
      if (typeof move !== 'string') continue;
      await session.act(move);
      const next = plan[at + 1];
      if (next === PAUSED) continue;
      await session.runUntil(
        session.nowMs + THINK_MS,
        () => typeof next === 'object' && next.until(session.facts),
      );
      await session.runUntil(session.nowMs);
    }
    return { state: session.referee?.state, acts: session.experiment.acts };
  } finally {
    session.end();
  }
}

const opened = (link: string) =>
  namedLinkOf(repairedLink(new URL(`https://example.org/#${link}`).hash.slice(1)));

async function judge(link: string): Promise<ExerciseState | undefined> {
  const found = opened(link);
  if (found?.kind !== 'exercise') throw new RangeError(link);
  const session = await play(
    experimentOfExercise(named(found.name), found.acts),
    (found.acts.at(-1)?.atMs ?? 0) + 1_000,
  );
  session.end();
  return session.referee?.state;
}

function named(name: string): Exercise {
  const exercise = exerciseNamed(name);
  if (exercise === undefined) throw new RangeError(name);
  return exercise;
}

for (const exercise of EXERCISES) {
  const { name, rule } = exercise;
  const solution = SOLUTIONS[name] ?? [];

  test(`${name}: the solution and its link are accepted, but not without the last move`, async () => {
    const { state, acts } = await attempt(exercise, solution);
    assert.is(state?.result, 'solved');
    assert.equal(await judge(exerciseLink(name, acts)), state);
    assert.is((await judge(exerciseLink(name, acts.slice(0, -1))))?.result, 'open');
  });

  if (rule !== null)
    test(`${name}: the same moves fail with the rule on`, async () => {
      const { acts } = await attempt(exercise, solution);
      const session = await play(
        { ...experimentOfExercise(exercise, acts), rule: null },
        (acts.at(-1)?.atMs ?? 0) + 1_000,
      );
      session.end();
      assert.is(exercise.goal(session.facts), false);
    });
}

test('a goal that took too many moves is no solution, and moves after the goal do not count', async () => {
  const long = await attempt(named('two-leaders'), ['heal', 'isolate 0', 'timeout 1']);
  assert.is(long.state?.result, 'too-long');
  const late = await attempt(named('two-leaders'), ['isolate 0', 'timeout 1', 'heal']);
  assert.equal(late.state, { moves: ['isolate 0', 'timeout 1'], result: 'solved' });
});

test('both directions of a link are one move, but other moves at the same moment are not', async () => {
  const { state } = await attempt(named('figure-8'), [
    'cut 0 1',
    PAUSED,
    'cut 1 0',
    PAUSED,
    'cut 0 1',
    PAUSED,
    'kill 2',
  ]);
  assert.equal(state?.moves, ['cut 0 1 and back', 'cut 0 1', 'kill 2']);
  assert.is((await attempt(named('figure-8'), ['cut 0 1', 'cut 1 0'])).state?.moves.length, 2);
});

test('commands that are no moves are refused, also in a link', async () => {
  const cheats = [
    'put price 1',
    'DEL price',
    'transfer 1',
    'random kill every 1s for 5s',
    'n0> CHAOS kill 1',
    'nonsense',
  ];
  assert.equal(await attempt(named('lost-write'), cheats), {
    state: { moves: [], result: 'open' },
    acts: [],
  });
  assert.equal(await judge('exercise=split-vote&move=600+isolate+all&move=700+timeout+all'), {
    ...(await judge('exercise=split-vote&move=700+timeout+all')),
    ignored: ['isolate all'],
  });
  assert.equal(await judge('exercise=two-leaders&move=200+isolate+0&move=600+timeout+1'), {
    moves: ['timeout 1'],
    result: 'open',
    ignored: ['isolate 0'],
  });
});

test('a run with another rule or with a script is no exercise, so it cannot be handed in as one', () => {
  for (const change of [{ rule: 'two-votes-in-a-term' }, { script: 'isolate 0' }]) {
    const session = sessionOf({ ...experimentOfExercise(named('two-leaders')), ...change });
    session.end();
    assert.is(session.referee, null);
  }
});

test('a damaged link says so', () => {
  assert.throws(() => namedLinkOf('exercise=two-leaders&move=60'), /damaged/);
  assert.throws(() => namedLinkOf('exercise=two-leaders&move=900+heal&move=600+heal'), /in no order/);
});

test('get and incr are moves in any case, typed and in a link', async () => {
  const { state } = await attempt(named('stale-read'), ['get price', 'Incr price', 'n1> gEt price']);
  assert.equal(state?.moves, ['GET price', 'INCR price', 'n1> gEt price']);
  assert.equal(await judge('exercise=stale-read&move=600+get+price'), {
    moves: ['GET price'],
    result: 'open',
  });
});

const MOVES: readonly Act[] = [
  { atMs: 620.5, line: 'partition 0,1 | 2' },
  { atMs: 900, line: 'n0> SET price 19' },
];

test('a link that a mail has changed is repaired', () => {
  const link = exerciseLink('lost-write', MOVES);
  const mailed = [
    ...['.', ',', ').', '>', '"', '".', '”', '!', ' ', '…', '%20'].map(mark => link + mark),
    link.replaceAll('&', '&amp;'),
    link.replaceAll('=', '=3D'),
    encodeURIComponent(link),
    `${link.slice(0, 40)}%0D%0A%3E%20${link.slice(40)}`,
  ];
  for (const text of mailed)
    assert.equal(opened(text), { kind: 'exercise', name: 'lost-write', acts: MOVES }, text);
  assert.equal(opened('essay).'), { kind: 'essay' });
});

test('the repair keeps a last move that ends with punctuation', () => {
  for (const line of [
    'SET price 9.',
    'SET price "a b"',
    "SET price 'a'",
    'SET price 9>',
    'SET price a&amp;b',
  ]) {
    const acts = [{ atMs: 600, line }];
    assert.equal(opened(`${exerciseLink('lost-write', acts)}.`), {
      kind: 'exercise',
      name: 'lost-write',
      acts,
    });
  }
});

test('a link says that it is damaged if it is cut anywhere after the name, or if a move was changed', () => {
  const link = exerciseLink('lost-write', MOVES);
  for (let end = link.indexOf('&') + 1; end < link.length; end++)
    assert.throws(() => opened(link.slice(0, end)), /damaged/, link.slice(0, end));
  assert.throws(() => opened(link.replace('19', '18')), /damaged/);
});

test('every exercise has a chapter, a name of its own, and a place in the lesson plan', () => {
  const plan = readFileSync(new URL('../../../docs/learn/lesson.md', import.meta.url), 'utf8');
  for (const { name, chapter } of EXERCISES) {
    assert.ok(chapterNamed(chapter), name);
    assert.not.ok(chapterNamed(name), name);
    assert.ok(plan.includes(`\`${name}\``), name);
  }
});

test.run();
