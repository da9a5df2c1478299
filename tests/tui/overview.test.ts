/**
 * Tests the first screen, and what the screen says about things that it does not know.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { shortNames } from '../../src/base/display/short-names.ts';
import type { Followed } from '../../src/cluster/common/actions/followed.ts';
import { eventOf } from '../../src/cluster/common/events/event-text.ts';
import type { ClusterEvent, ClusterStatus } from '../../src/contract/status/status.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import { layoutFor } from '../../tui/layout/screen-layout.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { update } from '../../tui/session/update.ts';
import { shownMessages } from '../../tui/state/lists/message-list.ts';
import { isOverview } from '../../tui/state/overview.ts';
import { pictureOf } from '../../tui/state/picture.ts';
import { replayMomentOf } from '../../tui/state/replay-moment.ts';
import { send } from '../../tui/state/send.ts';
import { digitOf, PANELS, type PanelId, type State } from '../../tui/state/state.ts';
import { createTheme } from '../../tui/theme/theme.ts';
import { eventsOf, keysOf, NOW_MS, stateWith, statusOf } from './fixtures.ts';
import { assertGolden, repositoryFile } from './golden.ts';
import { assertFits, ringWords, runApp, screenLines } from './screen-lines.ts';
import { User } from './user.ts';

process.env.TZ = 'UTC';

const test = suite('overview');
const heard = (state: State, status: ClusterStatus): State =>
  update(state, { kind: 'status', status }, CHAOS_LANGUAGE).state;

/** Five nodes, of which n3 is cut off and has an old value. */
function overview(columns = 80, rows = 24): State {
  const drops = [0, 1, 2, 4].flatMap(node => [[node, 3, 1] as const, [3, node, 1] as const]);
  const events = eventsOf(['leader', 2, 'leads in term 7']);
  const first = statusOf({ drops, events, atMs: NOW_MS - 1_000 });
  const silent = first.links.map(link => ({ ...link, counters: { ...link.counters, sent: 0, dropped: 0 } }));
  const state = stateWith([{ ...first, links: silent }, statusOf({ drops, events })], { columns, rows });
  return {
    ...state,
    ...keysOf('greeting', ['hello', 'hello', 'hello', 'hi', 'hello']),
    view: 'overview',
    nowMs: 600,
  };
}

for (const [columns, rows] of [
  [80, 24],
  [120, 40],
] as const) {
  test(`the overview at ${columns}x${rows} shows the ring, the matrix, and the old value of a lagging replica`, () => {
    const lines = screenLines(overview(columns, rows));
    assertFits(lines, columns);
    assert.match(lines.join('\n'), 'old hi');
    assertGolden(`tests/tui/golden/${columns}x${rows}-overview.txt`, `${lines.join('\n')}\n`);
  });
}

test('with 25 nodes at 80x24, the leader and a dead node are in view, and the matrix says that it is cut', () => {
  const screen = new User({ nodes: 25, leader: 17, down: [21] }, { view: 'overview' }).screen();
  for (const text of ['★n17', '✖n21', 'of 25']) assert.match(screen, text);
});

test('a click finds each node of a crowded ring', () => {
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
    [200, 50],
  ] as const) {
    for (const leader of [3, 8]) {
      const user = new User({ nodes: 10, leader, columns, rows }, { view: 'overview' });
      const row = user.rows().findIndex((line, at) => at > 0 && /★ ?n\d/.test(line));
      const column = user.rows()[row]?.indexOf('★') ?? 0;
      assert.is(user.mouse('left', column + 2, row).state.node, leader);
    }
  }
});

test('the first starts of the nodes share one line of the events, and a later start has its own', () => {
  const started = (node: number) => ['restart', node, 'started'] as const;
  const events = eventsOf(started(1), started(0), started(2), ['fault', 1, 'killed'], started(1));
  assert.equal(
    stateWith([statusOf({ events })]).events.lines.map(({ kind, laterStarts }) => [kind, laterStarts]),
    [
      ['restart', 2],
      ['fault', undefined],
      ['restart', undefined],
    ],
  );
});

test('in the tour, the messages panel lists every message of its link', () => {
  const message = {
    sequence: 1,
    atMs: 0,
    settledAtMs: 0,
    from: 0,
    to: 1,
    fields: {},
    fate: 'delivered',
    copies: 1,
  } as const;
  const messages = {
    link: { from: 0, to: 1 },
    problem: '',
    epochMs: 0,
    messages: [{ ...message, kind: 'StateHash' }],
  };
  assert.is(shownMessages({ ...overview(), tour: {} as TourView, messages }).length, 1);
});

test('a long command leaves room for its reply, in the events and in the result line', () => {
  const user = new User({}, overview()).type(`:set a ${'x'.repeat(200)}`).press('enter');
  assert.is(user.answered({ kind: 'done', text: 'OK' }).screen().match(/✓ OK/g)?.length, 2, user.screen());
});

test('the ring shows values with accents and wide characters as they are', () => {
  const value = Buffer.from('é東😀').toString('latin1');
  const lines = screenLines({ ...overview(), ...keysOf('a', Array(5).fill(value)) });
  assertFits(lines, 80);
  assert.is(
    lines
      .filter(line => line.startsWith('┃'))
      .join()
      .match(/é東😀/g)?.length,
    5,
  );
});

test('the replay of a write plays only the stages that its record has, and waits at the last one', () => {
  const captionsOf = (record: Followed): readonly string[] => {
    let state = send({ ...overview(), following: { record: null } }, ['n3> set greeting bye'], NOW_MS).state;
    state = update(state, { kind: 'activity', changed: { following: { record } } }, CHAOS_LANGUAGE).state;
    return [0, 1, 2, 3, 4, 5, 8].map(second => {
      state = update(state, { kind: 'tick', nowMs: NOW_MS + 1_000 * second }, CHAOS_LANGUAGE).state;
      const text = replayMomentOf(state)?.text ?? '';
      assert.ok(ringWords(screenLines(state).join('\n')).includes(text), text);
      return text;
    });
  };
  const lost: Followed = {
    standing: '',
    id: 1,
    subject: { kind: 'write', origin: 3, command: 'set greeting bye' },
    quorum: 3,
    milestones: [],
    step: { number: 1, facts: [], text: '', messages: [] },
    earlierSteps: [],
    inFlight: [],
    messages: [{ from: 3, to: 2, purpose: 'forward', fate: 'lost' }],
    isIncomplete: false,
    write: { entry: null, appendedBy: null, storedBy: [], isCommitted: false, appliedBy: [], copies: [] },
    answer: null,
    isOver: false,
  };
  assert.equal(captionsOf(lost), Array(7).fill('The request from n3 to n2 is lost.'));
  const nodes = [0, 2, 3, 4];
  const write = {
    entry: { index: 9, term: 7 },
    appendedBy: 2,
    storedBy: nodes,
    isCommitted: true,
    appliedBy: nodes,
    copies: [],
  };
  const messages = [{ from: 3, to: 2, purpose: 'forward', fate: 'arrived' }] as const;
  const standing = 'Entry 9 is committed.';
  assert.equal(captionsOf({ ...lost, messages, write, standing, isOver: true }), [
    'n3 is not the leader, so it has forwarded the write to n2.',
    'The leader n2 has appended the write to its log as entry 9 of term 7.',
    standing,
    '4 nodes have applied the write.',
    '4 nodes have applied the write.',
    '',
    '',
  ]);
});

const ELECTION: Followed = {
  standing: '',
  id: 1,
  subject: { kind: 'election' },
  quorum: 3,
  milestones: [],
  step: { number: 0, facts: [], text: '', messages: [] },
  earlierSteps: [],
  inFlight: [],
  messages: [],
  isIncomplete: false,
  write: null,
  answer: null,
  isOver: false,
};

test('before the first event of an election, the screen shows no empty step', () => {
  const stopped = heard(overview(), { ...statusOf({ leader: null }), speed: 0 });
  const screen = screenLines({ ...stopped, following: { record: ELECTION } }).join('\n');
  assert.match(screen, /│ Nothing has happened yet\./);
});

test('at 80×24 with ten nodes, the screen shows a long step in full, the write in each log, and the next message', () => {
  const status = { ...statusOf({ nodes: 10, leader: 7 }), speed: 0 };
  const { lastIndex: index = 0, lastTerm: term = 0 } = status.nodes[7]?.raft ?? {};
  const words = Array.from({ length: 60 }, (_, at) => `word${at}`);
  const entry = { index, term };
  const storedBy = [7];
  const write = {
    entry,
    appendedBy: 7,
    storedBy,
    isCommitted: false,
    appliedBy: [],
    copies: [{ entry, storedBy }],
  };
  for (const to of [0, 1, 2, 3, 4, 5, 6, 8, 9]) {
    const receivers = [to, (to + 1) % 7, (to + 2) % 7];
    const record: Followed = {
      ...ELECTION,
      subject: { kind: 'write', origin: 7, command: 'set a 1' },
      step: { number: 1, facts: [], text: words.slice(0, to === 0 ? 60 : 20).join(' '), messages: [] },
      inFlight: receivers.map(one => ({ from: 7, to: one, purpose: 'entry', fate: 'in-flight' })),
      write,
    };
    const state = new User({ nodes: 10, leader: 7 }, { view: 'overview' }).state;
    const lines = screenLines({ ...heard(state, status), following: { record } });
    const screen = lines.join('\n');
    assertFits(lines, 80);
    assert.equal(screen.match(/word\d+/g), record.step.text.split(' '), screen);
    assert.match(screen, /◆\d[\s\S]* n0 +● .*\d/);
    assert.match(screen, new RegExp(`n${to}◂`));
    // One mark is in the legend. A label may cover that of the next message.
    assert.ok((screen.match(/◇/g)?.length ?? 0) <= 2, screen);
  }
});

test('the sentence of a slow step follows the events that happened during the step', () => {
  const pressed = send(stateWith([statusOf()]), ['step event'], NOW_MS).state;
  const vote = { sequence: 1, atMs: NOW_MS + 2_000, kind: 'election', node: 2, text: 'campaigns' } as const;
  const victory = { sequence: 2, atMs: NOW_MS + 2_900, kind: 'leader', node: 2, text: 'leads' } as const;
  const step = { number: 1, facts: [], text: 'n2 has been elected.', messages: [] };
  const answer = {
    kind: 'answer',
    id: pressed.events.nextId - 1,
    line: 'step event',
    result: { kind: 'done', text: step.text, data: { kind: 'event', followed: { ...ELECTION, step } } },
    elapsedMs: 3_000,
    status: { ...statusOf({ events: [vote, victory], atMs: NOW_MS + 3_000 }), speed: 0 },
  } as const;
  const answered = update(heard(pressed, statusOf({ events: [vote] })), answer, CHAOS_LANGUAGE).state;
  const { lines } = answered.events;
  assert.equal(
    lines.map(({ text, atMs }) => [text, atMs - NOW_MS]),
    [
      ['campaigns', 2_000],
      ['leads', 2_900],
      [step.text, 3_000],
    ],
  );
});

test('an empty list of messages does not deny the messages from before the panel opened', () => {
  const messages = { link: { from: 0, to: 1 }, problem: '', epochMs: 0, messages: [] };
  const screen = new User({}, overview()).press('9').during({ messages }).screen();
  assert.match(screen, 'no message since this panel opened: followers mostly talk to the leader');
});

test('each panel keeps the ring on the screen, and its digit makes it larger', () => {
  for (const [columns, rows] of [
    [70, 20],
    [80, 24],
    [120, 40],
    [200, 50],
  ] as const) {
    for (const nodes of [3, 10, 25]) {
      const first = new User({ nodes, columns, rows }, { view: 'overview' }).state;
      const areaOf = (state: State, wanted: PanelId): number => {
        const layout = layoutFor(state);
        const placed =
          layout.kind === 'panels'
            ? layout.bands.flatMap(band => (band.kind === 'panels' ? band.panels : []))
            : [];
        return placed
          .filter(({ panel }) => panel === wanted)
          .reduce((sum, { width, height }) => sum + width * height, 0);
      };
      for (const panel of PANELS) {
        const user = new User({}, first).press(`alt-${digitOf(panel)}`);
        const where = `${panel} of ${nodes} nodes at ${columns}x${rows}`;
        assert.ok(isOverview(user.state) && areaOf(user.state, 'nodes') > 0, where);
        // On the smallest screen, the ring already has all the room.
        const isLargest = panel === 'nodes' && rows === 20;
        assert.ok(areaOf(user.state, panel) > areaOf(first, panel) || isLargest, where);
        if (nodes === 10) assertFits(user.rows(), columns);
      }
    }
  }
});

test('a healthy matrix gives its room to the log, and a fault brings it back', () => {
  const screenWith = (drops: readonly (readonly [number, number, number])[]): string =>
    new User({ nodes: 10, columns: 120, rows: 40, drops }, { view: 'overview' }).screen();
  assert.match(screenWith([]), /90 links, no faults[\s\S]* Log [\s\S]* n9 +●/);
  assert.match(screenWith([[3, 4, 0.5]]), '↘');
});

test('a partition leaves the logs on the screen, and no label of a small screen says follower', () => {
  const drops = [0, 1, 2, 3].flatMap(one =>
    [4, 5, 6, 7, 8, 9].flatMap(other => [[one, other, 1] as const, [other, one, 1] as const]),
  );
  for (const [columns, rows] of [
    [80, 24],
    [120, 36],
    [160, 45],
  ] as const) {
    const user = new User({ nodes: 10, columns, rows, drops }, { view: 'overview' });
    assert.match(user.screen(), / Log [\s\S]* n9 +●/, user.screen());
    assert.is(user.screen().includes('↘'), columns === 160);
    assert.match(user.press('2').screen(), '↘');
  }
  assert.not.match(new User({ nodes: 10, columns: 80, rows: 24 }, { view: 'overview' }).screen(), 'follower');
});

test('the comparison of replicas scrolls, and tells long keys apart', () => {
  const names = Array.from(
    { length: 40 },
    (_, at) => `app:production:${at % 2 ? 'user' : 'cart'}:with:a:long:name:${100 + at}`,
  ).sort();
  const each = names.map(name => keysOf(name, ['new', 'new', 'new', 'old', 'new']));
  const { store, replicas } = keysOf('', Array(5).fill(''));
  assert.ok(store !== null && replicas !== null);
  const user = new User({}, overview()).during({
    store: { ...store, keys: each.flatMap(one => one.store?.keys ?? []), total: 40 },
    replicas: { ...replicas, keys: each.flatMap(one => one.replicas?.keys ?? []) },
  });
  assert.match(user.press('7', 'end').screen(), /▶.*139 .*≠/);
  for (const width of [10, 14, 24]) {
    const short = shortNames(names, width);
    assert.is(new Set(short).size, names.length, short.join('\n'));
    assert.ok(short.every(name => name.length <= width));
  }
});

test('each island says how many nodes it has and whether it can write, and no line leaves its island', () => {
  const partitions = [
    [[0, 1, 2, 3]],
    [[0, 1, 2, 3, 4]],
    [[9]],
    [
      [0, 1, 2],
      [3, 4, 5],
    ],
    [[0], [1], [2]],
  ];
  for (const [columns, rows] of [
    [80, 24],
    [120, 40],
    [200, 50],
  ] as const) {
    for (const groups of partitions) {
      const nodes = Array.from({ length: 10 }, (_, node) => node);
      const sideOf = (node: number): number => groups.findIndex(group => group.includes(node));
      const drops = nodes.flatMap(from =>
        nodes.flatMap(to => (sideOf(from) === sideOf(to) ? [] : [[from, to, 1] as const])),
      );
      const user = new User({ nodes: 10, leader: 7, drops, columns, rows }, { view: 'overview' }).hears({
        nodes: 10,
        leader: 7,
        drops,
      });
      const picture = user
        .rows()
        .filter(line => line.startsWith('┃'))
        .map(line => line.slice(0, line.indexOf('┃', 1)));
      const [top = ''] = picture;
      const frames = [...top.matchAll(/╭[^╮]*╮/g)].map(({ index, 0: edge }) =>
        picture.map(line => line.slice(index, index + edge.length)).join('\n'),
      );
      const where = user.screen();
      assert.ok(frames.length >= 2, where);
      for (const frame of frames) {
        const shown = [...frame.matchAll(/[●★]\s?n(\d)/g)].map(([, node]) => Number(node));
        assert.match(frame, ` ${shown.length} node`, where);
        assert.is(/accepts writes|can write/.test(frame), shown.length >= 6, where);
        assert.ok(new Set(shown.map(sideOf)).size === 1 || /alone/.test(frame), where);
      }
      const dotsIn = (text: string): number => text.replace(/[^\u2801-\u28ff]/g, '').length;
      assert.is(dotsIn(frames.join('')), dotsIn(picture.join('')), where);
    }
  }
});

test('the past keeps the ring, and has no later values', () => {
  const state = overview(120, 40);
  const replay = {
    atMs: 0,
    endMs: 1,
    isPlaying: false,
    speed: 1,
    isLive: true,
  } as const;
  const moment = {
    kind: 'cursor',
    picture: pictureOf(state),
    events: state.events,
    tour: null,
    messages: null,
    cursor: replay,
  } as const;
  const screen = screenLines(update(state, moment, CHAOS_LANGUAGE).state).join('\n');
  assert.match(screen, /★ n2 leader[\s\S]*Keys/);
  assert.not.match(screen, /old hi|hello/);
});

test('lost messages share one line of the events, which names no type of message', () => {
  const lossOf = (message: string, sequence: number): ClusterEvent => ({
    ...eventOf(6, { code: 'message-lost', message, from: 6, to: 4, reason: 'drop', others: 241 }),
    sequence,
    atMs: NOW_MS,
  });
  const { lines } = stateWith([
    statusOf({ events: [lossOf('ClockQuery', 1), lossOf('Heartbeat', 2)] }),
  ]).events;
  assert.equal(
    lines.map(({ text }) => text),
    ['loses messages to n4; 484 lost in the cluster'],
  );
});

test('a click selects a node of the ring, and V asks to remember the other view', () => {
  const user = new User({}, overview()).click('n4');
  assert.is(user.state.node, 4);
  assert.equal(user.press('V').effects(), [{ kind: 'remember-view', view: 'tables' }]);
  assert.equal(user.press('5', 'V').effects(), [{ kind: 'remember-view', view: 'overview' }]);
  assert.is(user.state.focus, 'nodes');
});

test('the help of every panel fits 80x24', () => {
  for (const focus of PANELS)
    assert.not.match(new User({}, { ...overview(), focus }).press('?').screen(), 'more line', focus);
});

test('while the cluster does not answer, no node is drawn with a role or as up to date', () => {
  const screen = screenLines({ ...overview(), phase: { kind: 'silent', seconds: 5 } }).join('\n');
  assert.not.match(screen, /[★●]/);
});

test('a node that is loading says so in place of its role', () => {
  const status = statusOf();
  const nodes = status.nodes.map(node => (node.node === 1 ? { ...node, phase: 'loading' as const } : node));
  for (const view of ['overview', 'tables'] as const)
    assert.match(screenLines({ ...stateWith([{ ...status, nodes }]), view }).join('\n'), 'loading');
});

test('time without a status is unknown, and the events of a restarted server follow its restart', () => {
  const before = stateWith([statusOf({ events: eventsOf(['fault', 1, 'killed'], ['leader', 2, 'old']) })]);
  const events: ClusterEvent[] = [
    { sequence: 1, atMs: NOW_MS + 14_500, kind: 'leader', node: 0, text: 'new' },
  ];
  const after = heard(before, {
    ...statusOf({ atMs: NOW_MS + 15_000, events }),
    startedAtMs: NOW_MS + 14_000,
  });
  assert.is(after.samples.filter(({ isUnknown, leader }) => isUnknown && leader === null).length, 29);
  assert.equal(
    after.events.lines.map(({ kind }) => kind),
    ['fault', 'leader', 'alarm', 'leader'],
  );
});

test('an attached screen lists its own command once, and a report that arrives late by its time', () => {
  const start = stateWith([statusOf()]);
  const sent = send({ ...start, facts: { ...start.facts, isAttached: true } }, ['kill  1'], NOW_MS).state;
  const detail = {
    code: 'command',
    kind: 'fault',
    source: 'gateway',
    action: 'kill',
    line: 'kill 1',
    isTry: false,
    failure: null,
  } as const;
  const echo = { atMs: NOW_MS + 5, kind: 'fault', node: null, text: 'gateway: kill 1', detail } as const;
  const events = [
    { sequence: 1, atMs: NOW_MS - 50, kind: 'leader', node: 2, text: 'leads' } as const,
    { ...echo, sequence: 2 },
    { ...echo, sequence: 3 },
  ];
  assert.equal(
    heard(sent, statusOf({ events })).events.lines.map(({ kind }) => kind),
    ['leader', 'you', 'fault'],
  );
});

test('Tab completes stored keys and file names', () => {
  const completed = (text: string): string =>
    new User({}, overview()).type(text).press('tab').state.line.text;
  assert.is(completed(':get gre'), 'get greeting ');
  assert.is(completed(':n2> STRLEN g'), 'n2> STRLEN greeting ');
  assert.is(completed(`:run ${repositoryFile('exampl')}`), `run ${repositoryFile('examples/')}`);
});

test('a control key that arrives together with Enter acts as a key', () => {
  const user = new User({}, { status: { ...statusOf(), speed: 1 } })
    .press(':', ...'status', 'enter', 'P')
    .learns({ kind: 'quiet' })
    .pauses();
  assert.equal(user.sent(), ['status', 'speed 0']);
});

test('pasted lines wait for each other, but keys and a line typed after a background job do not', () => {
  const waits = (user: User) =>
    user.effects().flatMap(one => (one.kind === 'execute' ? [one.follows === true] : []));
  const lines = (...texts: readonly string[]) => texts.flatMap(text => [...`:${text}`, 'enter']);
  assert.equal(waits(new User().press(...lines('wait 2s', 'get a')).press('K')), [false, true, false]);
  assert.equal(waits(new User().press(...lines('random kill every 1s for 9s', 'get a'))), [false, false]);
  const stopped = new User({}, { status: { ...statusOf(), speed: 0 } });
  assert.equal(waits(stopped.press(...lines('set a 1', 'step'))), [false, false]);
});

test('the window of a long reply does not swallow P', () => {
  const user = new User({}, { status: { ...statusOf(), speed: 1 } }).type(':status').press('enter');
  assert.is(user.answered({ kind: 'done', text: 'one\ntwo' }).state.mode.kind, 'text');
  assert.equal(user.press('P').sent(), ['status', 'speed 0']);
});

test('a text whose style changes alone is drawn again', async () => {
  const state = {
    ...stateWith([statusOf()]),
    toast: { kind: 'note', line: '', text: '✓ the same text' },
  } as const;
  const app = runApp({ ...state, toast: { ...state.toast } }, { theme: createTheme('dark', 3, false) });
  const frame = async (): Promise<string> => {
    let written = '';
    for (let turn = 0; turn < 500 && !written.includes('the same text'); turn++) {
      await new Promise(resolve => setTimeout(resolve, 10));
      written += app.terminal.take();
    }
    return written;
  };
  await frame();
  app.store.set({ ...state, toast: { kind: 'good', line: '', text: 'the same text' } }, 'input');
  const written = await frame();
  app.unmount();
  assert.match(written, '47;199;154m✓ the same text');
});

test.run();
