import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { bytesOfText } from '../../src/base/stored-text.ts';
import type { MessageFate } from '../../src/cluster/router/message-tap.ts';
import {
  type LiveView,
  NOTHING_CHECKED,
  type ScriptView,
  type StoreView,
  type TourView,
} from '../../src/explain/view/activity-views.ts';
import type { MessageKind } from '../../src/store/node/wire/frame.ts';
import { plays } from '../../tui/activities/plays.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { update } from '../../tui/session/update.ts';
import type { CommandLanguage } from '../../tui/state/prompt/command-language.ts';
import type { Activities, State } from '../../tui/state/state.ts';
import { createTheme, type Theme } from '../../tui/theme/theme.ts';
import { casesOf, inLongForm } from '../helpers/long-form.ts';
import { eventsOf, messageOf, NOW_MS, SMALL_LANGUAGE, stateWith, statusOf } from './fixtures.ts';
import { assertGolden } from './golden.ts';
import { assertFits, drawnOutput, screenLines } from './screen-lines.ts';

process.env.TZ = 'UTC';

const PLAIN = createTheme('dark', 0, false);
const ASCII = createTheme('mono', 0, true);

const EVENTS = eventsOf(
  ['election', 2, 'campaigns in term 7'],
  ['vote', 1, 'votes for n2 in term 7'],
  ['leader', 2, 'leads in term 7'],
  ['kv', null, 'gateway: put user:42 "ada"'],
  ['fault', 4, 'killed'],
  ['fault', 3, 'lost Heartbeat 3 → 2 (drop)'],
  ['snapshot', 0, 'snapshot at 1000'],
);

/** Simulates half a minute with an election, a failure and a growing load. */
function story(nodes: number, columns: number, rows: number): State {
  const last = nodes - 1;
  const statuses = Array.from({ length: 60 }, (_, step) => {
    const leader = step < 20 ? 1 : step < 23 ? null : 2;
    const status = statusOf({
      nodes,
      leader,
      term: step < 21 ? 6 : 7,
      atMs: NOW_MS - (59 - step) * 500,
      down: step > 40 ? [last] : [],
      paused: step > 50 && nodes > 5 ? [last - 1] : [],
      drops: [
        [3, 2, 0.6],
        [0, 3, 1],
        [2, 1, 0.25],
      ],
      raft: {
        3: { lastIndex: 1201, lastTerm: 6, commit: 1200 },
        ...(step === 21 || step === 22 ? { 2: { role: 'candidate', votesGranted: [2, 1] } } : {}),
      },
      events: step === 59 ? EVENTS : [],
    });
    return { ...status, writesPerSecond: 7 * step, latencyMsP99: step % 11 };
  });
  return stateWith(statuses, { columns, rows });
}

/** Types slowly, so that each letter outside the command line is a key. */
function type(state: State, text: string): State {
  return [...text].reduce((next, name) => {
    const event = { kind: 'key', name, text: name } as const;
    const typed = update(next, { kind: 'input', event, nowMs: NOW_MS }, SMALL_LANGUAGE).state;
    return update(typed, { kind: 'typing-paused', nowMs: NOW_MS }, SMALL_LANGUAGE).state;
  }, state);
}

function press(state: State, ...names: readonly string[]): State {
  return names.reduce(
    (next, name) =>
      update(next, { kind: 'input', event: { kind: 'key', name, text: '' }, nowMs: NOW_MS }, SMALL_LANGUAGE)
        .state,
    state,
  );
}

function shown(state: State, theme: Theme = PLAIN, language: CommandLanguage = SMALL_LANGUAGE): string {
  return `${screenLines(state, language, theme).join('\n')}\n`;
}

function during(state: State, changed: Partial<Activities>): State {
  return update(state, { kind: 'activity', changed }, SMALL_LANGUAGE).state;
}

const TOUR: TourView = {
  scene: 5,
  scenes: 6,
  title: 'A majority is not always enough (figure 8)',
  panel: 'log',
  step: 4,
  steps: 6,
  caption:
    'n2, n0, n1, a majority, have entry 1284, but n2 does not commit it. A leader counts copies only for entries of its own ' +
    'term. Why?',
  state: 'seen',
  outcome: '',
  auto: false,
};

const STORE: StoreView = {
  database: 0,
  prefix: 'user:',
  keys: [
    { key: 'user:41', value: 'grace hopper', bytes: 12 },
    { key: 'user:42', value: 'ada king', bytes: 8 },
    { key: 'user:43:visits', value: '[home, cart]', bytes: null, type: 'list', elements: 2 },
  ],
  total: 412,
  node: 2,
  problem: '',
  watch: {
    key: 'user:42',
    replicas: [
      { node: 0, value: 'ada king', problem: '' },
      { node: 1, value: 'ada king', problem: '' },
      { node: 2, value: 'ada king', problem: '' },
      { node: 3, value: 'ada lovelace', problem: '', isDifferent: true },
      { node: 4, value: null, problem: 'down' },
    ],
  },
};

const PROOF: LiveView = {
  ...NOTHING_CHECKED,
  rate: 20,
  isApart: true,
  problem: '',
  checked: 212,
  windows: 9,
};

const SCRIPT: ScriptView = {
  name: 'split-brain.chaos',
  isPaused: false,
  state: 'running',
  elapsedMs: 4_200,
  steps: (
    [
      [2, 'wait until leader', 0, 'done', 1, 412, 'leader 2, term 7 after 400 ms'],
      [4, 'incr counter', 1, 'done', 3, 3.1, '(integer) 3'],
      [6, 'partition leader', 0, 'running', 0, 0, ''],
      [7, 'expect no leader for 2s', 0, 'waiting', 0, 0, ''],
    ] as const
  ).map(([line, command, depth, state, runs, elapsedMs, answer]) => ({
    line,
    command,
    depth,
    state,
    runs,
    elapsedMs,
    answer,
  })),
};

/** Opens the links panel with the messages of the link 2 → 3. */
function watching(state: State): State {
  const messages = [
    messageOf(1, 2, 3, 'Heartbeat', { commit: 1281 }),
    messageOf(2, 3, 2, 'HeartbeatReply'),
    messageOf(3, 2, 3, 'AppendEntries', { prevLogIndex: 1281, prevLogTerm: 7, entries: 3, commit: 1281 }),
    { ...messageOf(4, 3, 2, 'AppendEntriesReply', { index: 1284, reject: false }), fate: 'drop' as const },
    { ...messageOf(9, 2, 3, 'Heartbeat', { commit: 1284 }), settledAtMs: 41, copies: 2 },
  ];
  const link = { from: 2, to: 3 };
  const open: State = { ...press(state, 'tab'), link };
  const view = { link, messages, epochMs: NOW_MS - 50, problem: '' };
  return during(press(open, 'v'), { messages: view });
}

/** Simulates votes in transit in a slow cluster. */
function flying(speed: number): State {
  const state = stateWith([{ ...statusOf({ leader: null, down: [2] }), speed }]);
  const on = (
    sequence: number,
    from: number,
    to: number,
    kind: MessageKind,
    fate: MessageFate,
    settledAtMs: number,
  ) => ({
    ...messageOf(sequence, from, to, kind),
    fate,
    atMs: 1_000,
    settledAtMs,
  });
  const messages = [
    on(1, 3, 0, 'RequestVote', 'delivered', 1_300),
    on(2, 3, 1, 'RequestVote', 'held', 1_000),
    on(3, 3, 2, 'RequestVote', 'node-down', 1_250),
    on(4, 0, 3, 'RequestVoteReply', 'held', 1_000),
  ];
  return during({ ...state, view: 'overview' }, { flights: { nowMs: 1_200, messages } });
}

/** Opens the explanation of the last entries of a node that is behind. */
function explainedEntry(): State {
  const open = press(story(10, 120, 35), '4', 'down', 'left', 'enter');
  const at = { node: 1, index: 1283 };
  const content = {
    index: 1283,
    term: 7,
    type: 'normal',
    bytes: 80,
    origin: 4,
    timeMs: NOW_MS - 5_000,
    commands: [['set', 'user:42', 'ada lovelace']],
  };
  const knowledge = { kind: 'told', by: 1, content } as const;
  return update(open, { kind: 'entry', at, knowledge }, SMALL_LANGUAGE).state;
}

const GOLDENS: Readonly<Record<string, () => string>> = {
  '80x24-5-nodes': () => shown(story(5, 80, 24)),
  '80x24-10-nodes': () => shown(story(10, 80, 24)),
  '80x24-20-nodes': () => shown(story(20, 80, 24)),
  '80x24-ascii': () => shown(story(10, 80, 24), ASCII),
  '80x40-10-nodes': () => shown(story(10, 80, 40)),
  '120x35-10-nodes': () => shown(story(10, 120, 35)),
  '140x45-5-nodes': () => shown(story(5, 140, 45)),
  '140x45-10-nodes': () => shown(story(10, 140, 45)),
  '140x45-20-nodes': () => shown(story(20, 140, 45)),
  '140x45-ascii': () => shown(story(10, 140, 45), ASCII),
  '80x24-links-focused': () => shown(press(story(10, 80, 24), 'tab', 'down', 'right', 'down')),
  '80x24-links-zoomed-20': () => shown(press(story(20, 80, 24), 'tab', 'z')),
  '80x24-roles-zoomed': () => shown(press(story(10, 80, 24), '5')),
  '100x30-log-zoomed': () => shown(press(story(10, 100, 30), '4')),
  '80x24-prompt': () => shown(type(story(10, 80, 24), ':kill 1')),
  '80x24-question': () => shown(press(stateWith([statusOf({ down: [3, 4] })]), 'x')),
  '80x24-no-quorum': () =>
    shown(stateWith([statusOf(), statusOf({ leader: null, down: [0, 1, 2], atMs: NOW_MS + 4000 })])),
  '80x24-explain': () => shown(press(story(5, 80, 24), 'down', 'down', 'down', 'enter')),
  '120x35-explain-entry': () => shown(explainedEntry()),
  '100x30-messages': () => shown(press(watching(story(10, 100, 30)), 'up', 'up')),
  '80x24-message-explained': () => shown(press(watching(story(5, 80, 24)), 'up', 'enter')),
  '100x40-help': () => shown(press(story(10, 100, 40), '?')),
  '80x24-help-of-links': () => shown(press(story(10, 80, 24), 'tab', '?')),
  '80x24-help-filtered': () => shown(type(story(10, 80, 24), '?snap')),
  '80x24-tour': () => shown(during(story(5, 80, 24), { tour: TOUR })),
  '120x35-tour': () => shown(during(story(10, 120, 35), { tour: TOUR })),
  '80x24-keys': () => shown(press(during(story(5, 80, 24), { store: STORE }), '7', 'down')),
  '140x45-session': () => shown(during(story(5, 140, 45), { script: SCRIPT, store: STORE })),
  '80x24-starting': () => shown({ ...stateWith([]), welcome: true }),
  '80x24-welcome': () => shown({ ...story(10, 80, 24), welcome: true }),
  '100x30-welcome': () => shown({ ...story(5, 100, 30), welcome: true }),
  '80x24-first-seconds': () => shown(during({ ...story(10, 80, 24), welcome: true }, { check: PROOF })),
  '120x35-leaders-killed': () =>
    shown(during({ ...story(10, 120, 35), leadersKilled: 3 }, { check: { ...PROOF, checked: 4812 } })),
  '80x24-ring': () => shown(flying(0.1)),
  '120x35-ring-stopped': () => shown({ ...flying(0), columns: 120, rows: 35 }),
  '80x24-menu': () => shown(press({ ...story(10, 80, 24), plays: plays() }, 'T', 'down', 'down')),
  '80x24-tour-question': () =>
    shown(during(story(5, 80, 24), { tour: { ...TOUR, state: 'asking', entry: { node: 2, index: 1284 } } })),
  '100x30-20-nodes': () => shown(story(20, 100, 30)),
  '200x60-20-nodes': () => shown(story(20, 200, 60)),
  '50x12-too-small': () => shown(story(10, 50, 12)),
};

for (const [name, draw] of Object.entries(GOLDENS)) {
  test(`frame ${name}`, () => assertGolden(`tests/tui/golden/${name}.txt`, draw()));
}

test('a frame fills the screen exactly, at any size and number of nodes', () => {
  for (const nodes of [1, 5, 10, 20]) {
    for (const columns of [60, 79, 80, 120, 139, 140, 200]) {
      for (const rows of casesOf([16, 24, 35, 45, 60], 3)) {
        const state = stateWith([statusOf({ nodes, leader: 0 })], { columns, rows });
        const lines = screenLines(state);
        const where = `${nodes} nodes at ${columns}x${rows}`;
        assert.is(lines.length, rows, `rows, ${where}`);
        assertFits(lines, columns);
      }
    }
  }
});

test('rows are as wide as the screen with wide characters, accents and emoji in keys and values, too', () => {
  const names = ['日本語:鍵', 'cafe\u0301', '👨‍👩‍👧‍👦:家族', '❤️', '🇩🇪🇫🇷', 'हिन्दी', 'a\x1b[2J'];
  const keys = names.map(name => ({
    key: bytesOfText(name),
    value: bytesOfText(name.repeat(20)),
    bytes: 99,
  }));
  const events = eventsOf(...names.map(name => ['kv', null, `gateway: put ${name} ${name}`] as const));
  for (const columns of [60, 61, 80, 100, 200]) {
    for (const digit of ['3', '7']) {
      const state = during(press(stateWith([statusOf({ events })], { columns, rows: 30 }), digit), {
        store: { ...STORE, keys, watch: null },
      });
      const rows = screenLines(state);
      assertFits(rows, columns);
      // The edges of this window cover parts of wide characters.
      assertFits(screenLines(press(state, '?')), columns);
    }
  }
});

test('every panel fits the screen when zoomed', () => {
  for (const digit of ['1', '2', '3', '4', '5', '6', '7', '8']) {
    for (const [columns, rows] of [
      [60, 16],
      [80, 24],
      [200, 60],
    ] as const) {
      const state = press(stateWith([statusOf({ nodes: 20 })], { columns, rows }), digit, 'z');
      const lines = screenLines(state);
      assertFits(lines, columns);
      assert.is(lines.length, rows);
    }
  }
});

test('a cluster that is not heard any more is not called live, until it is heard again', () => {
  const status = statusOf({ nodes: 5, leader: 0 });
  const headerAfter = (state: State): string => shown(state).split('\n')[0] ?? '';
  const phase = { kind: 'silent', seconds: 5 } as const;
  const silent = update(stateWith([status]), { kind: 'phase', phase }, SMALL_LANGUAGE).state;
  assert.match(headerAfter(silent), /no connection; this is the last known state +NO ANSWER for 5/);
  assert.match(
    headerAfter(update(silent, { kind: 'status', status }, SMALL_LANGUAGE).state),
    /5\/5 up.*LIVE/,
  );
});

test('an ASCII frame has no other characters', () => {
  const frames = [shown(story(10, 140, 45), ASCII), shown(press(story(10, 80, 24), 'tab', 's', 'X'), ASCII)];
  frames.push(
    shown(press(story(10, 100, 40), '?'), ASCII, CHAOS_LANGUAGE),
    shown(press(story(5, 80, 24), 'enter'), ASCII),
  );
  for (const frame of frames) assert.is(frame.match(/.*[^\n -~].*/u)?.[0], undefined);
});

test('without colour no colour code is written, with colour each level has its own', () => {
  const state = story(10, 140, 45);
  const codes = (level: 0 | 1 | 2 | 3): string => drawnOutput(state, createTheme('dark', level, false));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: escape codes are what is looked for
  assert.not.match(codes(0), /\x1b\[(3|4|9)\d/);
  assert.match(codes(1), '\x1b[92m');
  assert.not.match(codes(1), '[38;');
  assert.match(codes(2), '[38;5;');
  assert.match(codes(3), '[38;2;');
});

test('colour changes no character: what is shown does not rest on it', () => {
  const state = story(10, 140, 45);
  assert.equal(screenLines(state, SMALL_LANGUAGE, createTheme('dark', 3, false)), screenLines(state));
});

test('what programs and scripts of others hold cannot reach the terminal', () => {
  const odd = 'x\x1b[2J\u202e\x9b';
  const messages = [
    { ...messageOf(1, 2, 3, 'Heartbeat', { src: odd, dest: odd }), kind: odd as 'Heartbeat' },
  ];
  const view = { link: { from: 2, to: 3 }, messages, epochMs: 0, problem: '' };
  const script = { ...SCRIPT, steps: SCRIPT.steps.map(step => ({ ...step, command: odd, answer: odd })) };
  const state: State = { ...story(5, 120, 45), link: view.link, focus: 'messages' };
  for (const changed of [{ messages: view }, { script }]) {
    const frame = shown(during({ ...state, focus: 'script' in changed ? 'session' : 'messages' }, changed));
    assert.match(frame, 'x\\x1b[2J');
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the test looks for control characters
    assert.not.match(frame, /[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]/);
  }
});

test('bytes stored by clients cannot reach the terminal', () => {
  const events = eventsOf(['kv', null, 'put k "\x1b[2J\x1b]0;title\x07\u202e‮"']);
  const state = stateWith([statusOf({ events })]);
  const text = shown(state);
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is looked for
  assert.not.match(text, /[\x00-\x09\x0b-\x1f\x7f-\x9f\u202e]/);
  assert.match(text, '\\x1b[2J');
});

inLongForm(test)('two nodes in a line show their terms whole, at any width', () => {
  for (let columns = 60; columns < 90; columns++) {
    const lines = shown(story(5, columns, 16)).split('\n');
    assert.match(lines[2] ?? '', /role.*role/);
    const cut = lines.slice(2, 6).filter(line => line.slice(0, line.indexOf('┃', 1)).includes('…'));
    assert.equal(cut, [], `${columns} columns`);
  }
});

test('where a command and why it failed have no room, the reason stays', () => {
  const shortText = 'column 18: expected every node in a group, also 3';
  const state: State = {
    ...story(5, 70, 16),
    toast: { kind: 'bad', line: 'partition 0,1 | 2', text: `Invalid operation: ${shortText}`, shortText },
  };
  assert.match(shown(state), /✗ column 18: expected every node in a group, also 3\n/);
  assert.match(shown({ ...state, columns: 140 }), /partition 0,1 \| 2 → ✗ Invalid operation: column 18/);
});

test.run();
