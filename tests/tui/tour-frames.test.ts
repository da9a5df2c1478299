/** Plays every step of every scene, and looks for what its text names in the picture above the text. */
import '../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { SCENE_NAMES } from '../../src/explain/tour/scenes.ts';
import { replyLines } from '../../tui/layout/reply-lines.ts';
import type { State } from '../../tui/state/state.ts';
import { assertFits, screenLines } from './screen-lines.ts';
import { statesOfScene } from './tour-reader.ts';

const SIZES = [
  { columns: 80, rows: 24 },
  { columns: 120, rows: 40 },
];

/** Words of a result or a question, and what the picture must then show. `$1` is the first group of the words. */
const EVIDENCE: readonly (readonly [RegExp, string])[] = [
  [/(n\d) (?:leads|is the leader|still considers itself)/g, '★ $1 leader'],
  [/(n\d) is down/g, '✖ $1 down'],
  [/is (?:still )?cut off/g, 'no majority|each alone'],
  [/votes of (term \d+)/g, '$1'],
  [
    /(n\d) asked for votes/g,
    String.raw`(?=[\s\S]*◐ $1 candidate)(?=[\s\S]*3 votes, needs 3)[\s\S]*voted for $1`,
  ],
  [/are split/g, String.raw`(?=[\s\S]*◐[\s\S]*◐)[\s\S]*vote, needs 3[\s\S]*refuses? to vote`],
  [/(?:refuse to|would not) vote for (n\d)/g, 'refused $1'],
  [/(\d+ entries)/g, '$1'],
  [/(?<!ends? at )entr(?:y|ies from) (\d+)/g, 'entry $1 of n'],
  [/not committed/g, String.raw`committed (?:up to )?\d`],
  [/ends at index (\d+)/g, 'log ends at $1'],
  [/snapshot up to index (\d+)/g, 'snapshot to $1'],
  [/(?:balance|price)(?: of| to| is)? (\d+)/g, '┃.*"$1"'],
  [/got its OK|committed a write/g, 'put .* → ✓ OK'],
  [/got no OK|is unknown/g, String.raw`put .* → \? outcome unknown`],
  [/(?:returns|returned|replied) (?:“(\w+)”|(\d+))/g, 'get .* → ✓ "$1$2"'],
  [/has not returned/g, 'get .*  waiting for a majority'],
  [/found no value/g, String.raw`get .* → ✓ \(nil\)`],
  [/refuses clients|replied with an error/g, 'get .* → ✗'],
];

const usedWords = new Set<RegExp>();
const wordsOf = (text: string): string => text.replace(/[^\p{L}\p{N}]+/gu, ' ').trim();

function assertFrame(state: State): void {
  const { tour, status, columns } = state;
  assert.ok(tour !== null && status !== null);
  const lines = screenLines(state);
  const frame = lines.join('\n');
  const [picture = '', text = ''] = lines.slice(1).join('\n').split('┌─ Tour');
  const shows = (pattern: string): void => assert.match(picture, new RegExp(pattern), `${pattern}\n${frame}`);
  assertFits(lines, columns);
  assert.match(lines[state.rows - 1] ?? '', /^Press : to begin a command/);
  for (const part of [tour.caption, tour.result ?? '', tour.outcome])
    assert.ok(wordsOf(text).includes(wordsOf(part)), frame);
  for (const { node } of status.nodes) shows(`[★●◐◌✖] n${node} [a-z]{4}|◌ n${node} pre-cand`);
  assert.not.match(picture, /^┃[^┃\n]*…|^ client.*…$|\d of 5 nodes/m, `something is cut\n${frame}`);
  if (tour.visible?.includes('values'))
    assert.is(picture.match(/(?:"\w+"|\(none\))(?=.*┃)/g)?.length, status.nodes.length, frame);
  assert.not.match(picture, /n\d loading|xxxx|\bdel\b|filler/, frame);
  if (tour.visible?.includes('timers') && tour.election === undefined) shows('timer [▰▱]');
  if (tour.visible?.includes('logs')) shows('digit = term');
  if (tour.visible?.includes('snapshots')) shows('· = in the snapshot');
  // An explanation also speaks of what has not happened yet.
  const facts = tour.state === 'asking' ? tour.caption : (tour.result ?? '');
  for (const [words, evidence] of EVIDENCE) {
    for (const [said] of facts.matchAll(words)) {
      usedWords.add(words);
      shows(said.replace(words, evidence));
    }
  }
}

/** Checks that each call has a frame with its reply, and a line in each frame from its start to that one. */
function assertCalls(states: readonly State[]): void {
  const answered = new Set<number>();
  for (const state of states) {
    const shown = replyLines(state).map(({ call }) => call?.id);
    for (const { id, command, reply } of state.status?.calls ?? []) {
      assert.ok(answered.has(id) || shown.includes(id), `${command}\n${screenLines(state).join('\n')}`);
      if (reply !== null) answered.add(id);
    }
  }
  assert.is(answered.size, states.at(-1)?.status?.calls?.length ?? 0);
}

/** A long reply and a long result together leave no room for the old calls. */
function assertKeepsLabels(state: State): void {
  const { tour } = state;
  if (tour?.result?.includes('replied with an error') !== true) return;
  const result = `${tour.result} ${'More words. '.repeat(14)}`;
  const frame = screenLines({ ...state, tour: { ...tour, result } }).join('\n');
  assert.is(frame.match(/"(?:100|90)"/g)?.length, 5, frame);
  assert.match(frame, /get .* → ✗/);
}

for (const name of SCENE_NAMES) {
  test(`each frame of the scene ${name} shows the nodes, values and replies that its text names`, async () => {
    const states = await statesOfScene(name);
    assert.is(states.at(-1)?.tour?.state, 'reached', states.at(-1)?.tour?.outcome);
    for (const state of states) for (const size of SIZES) assertFrame({ ...state, ...size });
    for (const state of states) assertKeepsLabels(state);
    // That scene writes hundreds of times, and names no single call.
    if (name !== 'snapshot') assertCalls(states);
    assert.is(
      states.some(({ tour }) => tour?.election !== undefined),
      ['election', 'split-vote', 'longest-log', 'old-term'].includes(name),
    );
  });
}

test('the scenes still use all the words that this test looks for', () => {
  assert.equal(
    EVIDENCE.filter(([words]) => !usedWords.has(words)),
    [],
  );
});

test.run();
