/** Tests that every call gets a reply or a fate, in each run of the essay and of the exercises. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ALL_CHAPTERS, experimentOfChapter } from '../../../tools/lab/essay/chapters.ts';
import { EXERCISES, experimentOfExercise } from '../../../tools/lab/exercises/exercises.ts';
import { play } from './sessions.ts';

const RUNS = [
  ...ALL_CHAPTERS.flatMap(chapter =>
    (chapter.rule === undefined ? [true] : [true, false]).map(isOn => experimentOfChapter(chapter, isOn)),
  ),
  ...EXERCISES.filter(({ hasOnlyTimeouts }) => !hasOnlyTimeouts).map(one => experimentOfExercise(one)),
];

const REPAIR = ['heal', 'try revive all', 'timeout 0', 'timeout 0'];
/** The calls meet a deposed leader, a follower that has lost its leader, and a node without any leader. */
const CALLS = ['isolate 0', 'n0> SET a 1', 'n2> SET b 1', 'n2> GET b', 'timeout 1', 'isolate 1', 'n1> GET a'];

for (const run of RUNS) {
  test(`${JSON.stringify(run.plan)} without ${run.rule ?? 'any change'}`, async () => {
    const acts = [...REPAIR, ...CALLS].map((line, at) => ({ atMs: 2_000 + 100 * at, line }));
    const session = await play({ ...run, acts }, 10_000);
    session.end();
    const { calls } = session.calls;
    assert.ok(calls.some(({ text }) => text === 'SET a 1'));
    assert.equal(
      calls.filter(({ end }) => end === null).map(({ text }) => text),
      [],
    );
  });
}

test.run();
