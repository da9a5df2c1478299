/**
 * Tests what the scenes of the tour declare, and the moves that they share. `tests/tui/tour-*.test.ts` play them on a cluster.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { retried } from '../../src/explain/tour/moves.ts';
import { SCENES } from '../../src/explain/tour/scenes.ts';
import { SceneFailure, Stage } from '../../src/explain/tour/stage.ts';

const unused = (): never => assert.unreachable('no step runs') as never;
const stage = new Stage({ execute: unused, status: unused });

/** Returns the texts of a function's source, without the code in and between them. */
const wordsIn = (source: string): string =>
  (source.replace(/\$\{(?:[^{}]|\{[^}]*\})*\}/g, '').match(/(["'`]).*?\1/g) ?? [])
    .map(text => text.slice(1, -1))
    .join('');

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

/** A technical term, and the words that explain it. */
const TERMS: readonly (readonly [RegExp, string])[] = [
  [/\bnodes?\b/, 'A node is a server'],
  [/\bcluster\b/, 'are a cluster'],
  [/\bRaft\b/, 'Raft is the set of rules'],
  [/heartbeat/, 'a heartbeat: a message'],
  [/\bclients?\b/, 'A client is a program'],
  [/\bkeys?\b/, 'under a name, the key'],
  [/\blogs?\b/, 'has a log: the list'],
  [/\bentr(?:y|ies)\b/, 'item of the log is an entry'],
  [/\bterms?\b/, 'that number is the term'],
  [/majority/, 'a majority: more than half'],
  [/candidate/, 'becomes a candidate (◐)'],
  [/commit/, 'committed up to there: it is final'],
  [/pre-vote|pre-candidate/, 'That is a pre-vote'],
  [/\bindex/, 'in the log is its index'],
  [/filter/, 'a filter in the network drops'],
  [/step(?:s|ped) down/, 'steps down: it stops leading'],
  [/partition/, 'a partition splits the network'],
  [/minority/, 'the smaller side, the minority'],
  [/up to date/, 'A log is more up to date if'],
  [/snapshot/, 'a snapshot: a copy'],
  [/quorum/, 'a majority (a quorum)'],
  [/\bcalls?\b/, 'A call is one put or get'],
  [/fsync/, 'fsync: a request that forces'],
  [/linearizable/, 'linearizable if a single server'],
];

test('the tour explains each technical term in the step that first uses it, and needs no others', () => {
  const texts = SCENES.flatMap(({ play, end }) => [
    ...play(stage).map(({ caption, result, question }) => wordsIn(`${question?.text} ${caption} ${result}`)),
    end,
  ]);
  for (const [term, explanation] of TERMS) {
    const first = texts.find(text => term.test(text)) ?? '';
    assert.ok(first.includes(explanation), `${term}: ${first}`);
  }
  assert.not.match(
    texts.join('\n'),
    /acknowledg|\bappl(?:y|ie)|commit index|\bstale\b|\bstate\b|timeout|(?<!paper, )§/,
  );
});

test('an attempt is repeated until it has a result, and 0 is a result', async () => {
  const results = [null, null, 0, 7];
  assert.is(await retried('never', async () => results.shift() ?? null), 0);
});

test('a scene fails if no attempt has a result', async () => {
  assert.instance(await retried('never', async () => null).catch((error: unknown) => error), SceneFailure);
});

test.run();
