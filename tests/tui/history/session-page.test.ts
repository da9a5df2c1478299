/** Tests the key `W`, which writes a page with the history of a live cluster, or with the recording on the screen. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { Moments } from '../../../src/explain/page/recording/moments.ts';
import type { Recording } from '../../../src/explain/page/recording/page-recording.ts';
import { captionAt } from '../../../src/explain/page/recording/words.ts';
import type { TourView } from '../../../src/explain/view/activity-views.ts';
import { pageOfPast } from '../../../tui/activities/page/past-page.ts';
import { TimeLine } from '../../../tui/activities/timeline/time-line.ts';
import { addClusterEvents, addCommand, answerCommand, NO_EVENTS } from '../../../tui/state/event-lines.ts';
import { NO_PICTURE, nextPicture } from '../../../tui/state/picture.ts';
import { FIGURE_8 } from '../../explain/page/figure-8.ts';
import { eventsOf, NOW_MS, stateWith, statusOf } from '../fixtures.ts';
import { User } from '../user.ts';

const test = suite('page of the past');

const filmIn = (html: string): Moments => {
  const [, json = ''] = /id="film">(.*?)<\/script>/s.exec(html) ?? [];
  return new Moments(JSON.parse(json) as Recording);
};
const notesOf = (moments: Moments) =>
  moments.times.flatMap((_, at) => moments.notesAt(at).map(([, , text]) => text));

const TOUR: TourView = {
  scene: 1,
  scenes: 11,
  title: 'Election',
  panel: 'nodes',
  step: 1,
  steps: 3,
  caption: 'The leader dies.',
  state: 'acting',
  outcome: '',
  auto: false,
};

test('W asks for the page, also in a recording', () => {
  assert.equal(new User().press('W').effects(), [{ kind: 'page' }]);
});

test('a live session: its states, commands with their answers, captions and timers', async () => {
  const line = new TimeLine();
  let picture = NO_PICTURE;
  let events = NO_EVENTS;
  const add = (atMs: number, status: ReturnType<typeof statusOf>, tour: TourView | null): void => {
    picture = nextPicture(picture, status);
    events = addClusterEvents(events, status);
    line.add({ atMs: NOW_MS + atMs, picture, events, tour, messages: null });
  };
  add(0, statusOf({ nodes: 3, leader: 0 }), null);
  events = addCommand(events, 'kill 0', NOW_MS + 900);
  add(1_000, statusOf({ nodes: 3, leader: null, down: [0] }), TOUR);
  events = answerCommand(events, 1, 'done', 'killed: 0');
  const said = eventsOf(['leader', 2, 'leads in term 8']);
  add(2_000, statusOf({ nodes: 3, leader: 2, term: 8, down: [0], events: said }), {
    ...TOUR,
    state: 'reached',
    outcome: 'another leads',
  });
  const html = await pageOfPast({ trace: null, moments: line.moments, state: stateWith([]) });
  const moments = filmIn(html);
  assert.equal(
    moments.times.map((_, at) => moments.at(at).leader?.node ?? null),
    [0, null, 2],
  );
  assert.equal(notesOf(moments), [
    'The leader dies.',
    'kill 0 — killed: 0',
    'leads in term 8',
    '✓ another leads',
  ]);
  assert.is(captionAt(moments, 1), 'The leader dies.');
  assert.ok(moments.at(0).nodes.some(({ timer }) => timer !== null));
  assert.not.match(html, 'class="verdict');
});

test('a call is listed at its start and at its reply, before the result of its step, and missed calls are counted', async () => {
  const line = new TimeLine();
  const sent = { id: 1, client: null, node: 0, command: 'get k', sentAtMs: NOW_MS, reply: null };
  const ended = { ...sent, reply: { outcome: 'done', text: '"1"', atMs: NOW_MS + 500 } } as const;
  const later = { ...sent, id: 4, command: 'get j', sentAtMs: NOW_MS + 600 };
  const tour = { ...TOUR, state: 'seen', result: 'It reads 1.' } as const;
  for (const [at, calls] of [[sent], [sent], [ended, later]].entries()) {
    const picture = nextPicture(NO_PICTURE, { ...statusOf(), atMs: NOW_MS + at * 1_000, calls });
    const events = addCommand(NO_EVENTS, 'get k', NOW_MS);
    line.add({ atMs: NOW_MS + at * 1_000, picture, events, tour: at === 0 ? TOUR : tour, messages: null });
  }
  const html = await pageOfPast({ trace: null, moments: line.moments, state: stateWith([]) });
  assert.equal(notesOf(filmIn(html)), [
    'The leader dies.',
    'client → n0  get k',
    'client ← n0  get k  ✓ "1"',
    'client → n0  get j',
    'It reads 1.',
  ]);
  assert.match(html, 'The list lacks 2 calls');
});

test('the verdict of the load that was judged stands on the page', async () => {
  const line = new TimeLine();
  const picture = nextPicture(NO_PICTURE, statusOf());
  line.add({ atMs: NOW_MS, picture, events: NO_EVENTS, tour: null, messages: null });
  const check = {
    rate: 200,
    problem: '',
    checked: 12_345,
    unknown: 0,
    refused: 0,
    windows: 3,
    undecided: 0,
    verdict: 'linearizable' as const,
    proof: [],
  };
  const state = { ...stateWith([]), check };
  assert.match(
    await pageOfPast({ trace: null, moments: line.moments, state }),
    /verdict pass.*12,345 operations: linearizable/,
  );
  const wrong = {
    ...state,
    check: { ...check, verdict: 'not-linearizable' as const, proof: ['key a: <i>stale</i>'] },
  };
  assert.match(
    await pageOfPast({ trace: null, moments: line.moments, state: wrong }),
    'key a: &lt;i&gt;stale',
  );
});

test('a recording is written whole; with nothing seen there is no page', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'raftkv-past-'));
  const trace = join(folder, 'figure-8.jsonl');
  writeFileSync(trace, FIGURE_8);
  const html = await pageOfPast({ trace, moments: [], state: stateWith([]) });
  assert.match(html, '<title>figure-8</title>');
  assert.is(filmIn(html).recording.nodes, 5);
  rmSync(folder, { recursive: true, force: true });
  await pageOfPast({ trace: null, moments: [], state: stateWith([]) }).then(
    () => assert.unreachable('a page of nothing'),
    error => assert.match(error.message, 'nothing to show'),
  );
});

test.run();
