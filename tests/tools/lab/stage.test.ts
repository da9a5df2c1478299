/** Tests the requests of the page: links to violations, steps back, and single messages. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { CHAPTERS, experimentOfChapter } from '../../../tools/lab/essay/chapters.ts';
import { codeOf, momentOf } from '../../../tools/lab/experiment/link.ts';
import { KNOWN_SEEDS } from '../../../tools/lab/rules/known-seeds.ts';
import { experimentWithout, RULES } from '../../../tools/lab/rules/rules.ts';
import type { Request } from '../../../tools/lab/session/stage.ts';
import { casesOf } from '../../helpers/long-form.ts';
import { experimentOf } from './sessions.ts';
import { type Shown, Tab } from './tab.ts';

const test = suite('lab stage');

const VIOLATIONS: readonly (readonly [string, Request])[] = [
  ...casesOf(RULES, 4).map(
    rule =>
      [rule.name, { kind: 'open-at-harm', experiment: experimentWithout(rule), harm: rule.harm }] as const,
  ),
  ...casesOf(Object.keys(KNOWN_SEEDS), 1).map(name => [name, { kind: 'open-mutant', name }] as const),
  // Without these two rules clients wait, but nobody is misled.
  ...CHAPTERS.filter(({ name }) => name !== 'fixed-timeouts' && name !== 'no-snapshot-for-the-slow').map(
    chapter =>
      [
        `the scene of ${chapter.name}`,
        { kind: 'open-at-harm', experiment: experimentOfChapter(chapter, false), harm: 'clients' },
      ] as const,
  ),
];

for (const [name, request] of VIOLATIONS) {
  test(`${name}: sender and reader of a link see the same verdict and the same card`, async () => {
    const sender = new Tab();
    await sender.ask(request);
    const sent = await sender.ask({ kind: 'advance', byMs: 2_000 });
    const { card } = sender;
    await sender.close();
    assert.ok(sent.frame.broken !== null && card !== null);
    const link = await codeOf({ experiment: sent.experiment, atMs: sent.frame.view.atMs });
    const reader = new Tab();
    const read = await reader.ask({ kind: 'open', ...(await momentOf(link)) });
    const seen = reader.card;
    await reader.close();
    assert.equal(
      [read.frame.broken, read.frame.fingerprint, seen],
      [sent.frame.broken, sent.frame.fingerprint, card],
    );
  });
}

test('a link to the moment of an action, or of a caption, has the fingerprint of its replay', async () => {
  const cases = [
    [
      experimentOf(),
      ['SET price 5', 'kill leader', 'try revive all'].map(line => ({ kind: 'act', line }) as const),
    ],
    [experimentOf({ scene: 'election' }), [1, 2, 3].map(() => ({ kind: 'step', to: 'card' }) as const)],
  ] as const;
  for (const [experiment, requests] of cases) {
    const sender = new Tab();
    await sender.ask({ kind: 'open', experiment, atMs: experiment.scene === null ? 1_000 : 0 });
    const moments: Shown[] = [];
    for (const request of requests) moments.push(await sender.ask(request));
    for (const sent of moments) {
      const read = await new Tab().ask({
        kind: 'open',
        experiment: sent.experiment,
        atMs: sent.frame.view.atMs,
      });
      assert.is(read.frame.fingerprint, sent.frame.fingerprint);
    }
  }
});

test('quick steps back end where slow ones do, and show no replay', async () => {
  const open = { kind: 'open', experiment: experimentOf(), atMs: 3_000 } as const;
  const back = { kind: 'back', to: 'message' } as const;
  const slow = new Tab();
  for (const request of [open, back, back]) await slow.ask(request);
  const { atMs } = (await slow.ask(back)).frame.view;
  assert.ok(atMs > 2_000 && atMs < 3_000);
  const quick = new Tab();
  await quick.ask(open);
  quick.frames.length = 0;
  assert.is((await quick.ask(back, back, back)).frame.view.atMs, atMs);
  assert.is(quick.frames.length, 3);
});

test('a step that stops early keeps the recorded later actions, and a replay shows the replies again', async () => {
  const acts = [{ atMs: 2_000, line: 'SET greeting hello' }];
  const tab = new Tab();
  await tab.ask({ kind: 'open', experiment: experimentOf({ acts }), atMs: 0 });
  assert.equal((await tab.ask({ kind: 'step', to: 'election' })).experiment.acts, acts);
  const { view } = (await tab.ask({ kind: 'go', atMs: 2_500 })).frame;
  assert.is(
    tab.frames.flatMap(({ frame }) => frame.lines).filter(({ text }) => text === 'SET greeting hello → OK')
      .length,
    1,
  );
  for (const { value, entries, role, progress } of view.nodes) {
    assert.is(value, 'hello');
    assert.ok(
      entries.some(({ commands }) => commands.some(words => words.join(' ') === 'set greeting hello')),
    );
    assert.is(progress === null, role === 'leader');
  }
});

test('a dropped message never arrives, the others do, and a replay drops it too', async () => {
  const plan = { directed: { sendsSingleEntries: false } };
  const tab = new Tab();
  await tab.ask({
    kind: 'open',
    experiment: experimentOf({ nodes: 3, plan, acts: [{ atMs: 10, line: 'timeout 0' }] }),
    atMs: 60,
  });
  const request = tab.frames
    .flatMap(({ frame }) => frame.flights)
    .find(({ kind, to }) => kind === 'RequestVote' && to === 2);
  await tab.ask({ kind: 'act', line: `drop message ${request?.id}` });
  const { frame, experiment } = await tab.ask({ kind: 'go', atMs: 80 });
  assert.equal(
    frame.view.nodes.map(({ vote }) => vote),
    [0, 0, null],
  );
  assert.is(
    (await new Tab().ask({ kind: 'open', experiment, atMs: 80 })).frame.fingerprint,
    frame.fingerprint,
  );
});

test.run();
