/** Tests every chapter of the essay: the same faults harm a client without the rule, and do no harm with it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chapter } from '../../../tools/lab/essay/chapter.ts';
import { ALL_CHAPTERS, CHAPTERS, experimentOfChapter } from '../../../tools/lab/essay/chapters.ts';
import { chapterLink, namedLinkOf } from '../../../tools/lab/experiment/named-link.ts';
import { type Playback, recordPlayback } from '../../../tools/lab/session/playback.ts';
import { endsOf, figureText } from './figure-text.ts';
import { nextRound, play, sessionOf } from './sessions.ts';

const test = suite('essay');

const LOST_WRITE = /^Client \w read 5 after client \w had been told that 9 was stored\.$/;
const NO_PROGRESS = /^2 of 3 nodes are running and connected, but client \w gets no answer\.$/;

/** The harm without each rule, and the last reply with it (null: the client still waits). Links contain these names, so none may be removed. */
const EXPECTED: Readonly<Record<string, readonly [RegExp, string | null]>> = {
  'commit-without-quorum': [LOST_WRITE, '"5"'],
  'two-votes-in-a-term': [LOST_WRITE, '"5"'],
  'vote-not-stored': [/^Clients A and C both got 1/, null],
  'vote-before-sync': [/^Client C read nothing after client A had been told that 5 was stored/, '(nil)'],
  'fixed-timeouts': [NO_PROGRESS, 'OK'],
  'vote-ignores-log-length': [LOST_WRITE, '"9"'],
  'ack-before-sync': [LOST_WRITE, '"5"'],
  'commit-on-append': [LOST_WRITE, '"5"'],
  'ignore-prev-log-term': [/^Client C read 5 after client A had already read 9/, '"5"'],
  'truncate-on-any-append': [LOST_WRITE, '"9"'],
  'commit-old-term': [LOST_WRITE, '"5"'],
  'duplicates-executed': [/^Client C read 2, but clients had incremented the counter only once/, '"1"'],
  'read-without-quorum': [/^Client A read 5 after client B had been told that 9 was stored/, null],
  'no-snapshot-for-the-slow': [NO_PROGRESS, 'OK'],
  'members-change-at-once': [LOST_WRITE, '"5"'],
};

const record = (chapter: Chapter, isRuleOn: boolean, seed?: number): Promise<Playback> =>
  recordPlayback(
    { ...experimentOfChapter(chapter, isRuleOn), ...(seed === undefined ? {} : { seed }) },
    nextRound,
  );

const harmIn = ({ views, stall }: Playback): string | null => views.at(-1)?.blame?.sentence ?? stall;

/** The runs that the figures show. */
const shown: { readonly chapter: Chapter; readonly isRuleOn: boolean; readonly playback: Playback }[] = [];
test.before(async () => {
  for (const chapter of ALL_CHAPTERS)
    for (const isRuleOn of chapter.rule === undefined ? [true] : [false, true])
      shown.push({ chapter, isRuleOn, playback: await record(chapter, isRuleOn) });
});

test('every chapter has its readable link, and the manual lists it', () => {
  assert.equal(
    CHAPTERS.map(({ name }) => name),
    Object.keys(EXPECTED),
  );
  const manual = readFileSync(new URL('../../../docs/learn/lab.md', import.meta.url), 'utf8');
  const moment = { atMs: 120.5, isRuleOn: true };
  for (const chapter of ALL_CHAPTERS.slice(1)) {
    const { name } = chapter;
    assert.ok(manual.includes(`\`#${chapterLink(chapter)}\``), name);
    assert.equal(namedLinkOf(chapterLink(chapter)), { kind: 'rule', name, moment: null });
    assert.equal(namedLinkOf(chapterLink(chapter, moment)), { kind: 'rule', name, moment });
  }
});

for (const chapter of CHAPTERS) {
  const [harm = /^$/, lastReply] = EXPECTED[chapter.name] ?? [];

  test(`${chapter.name}: a client is harmed only if the rule is off, whatever the seed`, async () => {
    for (const seed of [1, 2]) {
      assert.match(harmIn(await record(chapter, false, seed)) ?? 'no harm', harm, `seed ${seed}`);
      const on = await record(chapter, true, seed);
      assert.is(harmIn(on), null, `seed ${seed}`);
      assert.is(on.views.at(-1)?.calls.at(-1)?.end?.result.text ?? null, lastReply, `seed ${seed}`);
    }
  });
}

test('with all rules on, no story breaks a guarantee between nodes, also in the time after its end', async () => {
  for (const chapter of ALL_CHAPTERS) {
    const session = await play(experimentOfChapter(chapter, true), 2_500);
    session.end();
    assert.equal(
      [session.director?.state, session.violation, session.blame],
      ['over', null, null],
      chapter.name,
    );
  }
});

test('each caption stands over the state that it describes (UPDATE_GOLDENS=1 writes figures.txt; read the difference)', () => {
  const text = shown
    .filter(({ chapter }) => chapter.story.setting.hasTimers !== true)
    .map(
      ({ chapter, isRuleOn, playback }) =>
        `${chapter.name}, rule ${isRuleOn ? 'on' : 'off'}\n${figureText(playback)}\n`,
    )
    .join('\n');
  const file = new URL('../../../tests/tools/lab/figures.txt', import.meta.url);
  if (process.env.UPDATE_GOLDENS === '1') writeFileSync(file, text);
  assert.fixture(text, readFileSync(file, 'utf8'));
});

test('with random timeouts, the captions name the node that really asks first, and it wins term 2', () => {
  for (const { chapter, isRuleOn, playback } of shown) {
    if (chapter.story.setting.hasTimers !== true || !isRuleOn) continue;
    const at = playback.steps.findIndex(({ caption }) => /^n\d (?:is a candidate|asks)/.test(caption));
    const { leader } = endsOf(playback)[at] ?? {};
    assert.is(
      `n${leader?.node} ${leader?.term}`,
      `${playback.steps[at]?.caption.slice(0, 2)} 2`,
      chapter.name,
    );
  }
});

test('the figures have no pre-vote, clock message, session or background load, and only the chapter on retries has a retry', () => {
  for (const { chapter, playback } of shown) {
    assert.equal(
      playback.flights.filter(({ kind }) => /^(?:PreVote|Clock|ReadIndex)/.test(kind)),
      [],
      chapter.name,
    );
    const { nodes = [], load, calls = [] } = playback.views.at(-1) ?? {};
    assert.equal(load, [], chapter.name);
    const logs = nodes.map(({ entries }) =>
      entries.flatMap(({ commands }) => commands.map(words => words.join(' ').toLowerCase())),
    );
    const sent = calls.map(({ text }) => text.toLowerCase());
    assert.ok(
      logs.flat().every(command => sent.includes(command)),
      chapter.name,
    );
    assert.is(
      logs.some(log => new Set(log).size < log.length),
      chapter.name === 'duplicates-executed',
      chapter.name,
    );
  }
});

test('a follower that has an entry on its way gets no second copy', () => {
  const { flights = [] } = shown.find(({ chapter }) => chapter.name === 'replication')?.playback ?? {};
  assert.is(flights.filter(({ kind, fields }) => kind === 'AppendEntries' && fields.entries !== 0).length, 4);
});

test('nextIndex is that of the paper: it moves with a confirmation, not with a message', () => {
  const { playback } = shown.find(({ chapter }) => chapter.name === 'commit-old-term') ?? {};
  assert.equal(playback && endsOf(playback)[3]?.nodes[1]?.progress, { match: 3, next: 4 });
});

test('a story stops when the user acts', async () => {
  const session = sessionOf({ plan: { story: 'commit-without-quorum' } });
  await session.runUntil(3_000, () => session.director?.steps.length === 1);
  await session.act('heal');
  await session.runUntil(3_000);
  session.end();
  assert.equal([session.director?.caption, session.calls.calls.length, session.leaders], [null, 1, 1]);
});

test.run();
