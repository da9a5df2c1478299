/**
 * Tests the history of a live cluster. The user moves back and forth with the keys of recordings while the cluster continues.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import type { TourView } from '../../../src/explain/view/activity-views.ts';
import { LivePast } from '../../../tui/activities/timeline/live-past.ts';
import { listPacker, valuePacker } from '../../../tui/activities/timeline/packing.ts';
import { update } from '../../../tui/session/update.ts';
import type { SessionEvent } from '../../../tui/state/session-event.ts';
import type { State } from '../../../tui/state/state.ts';
import { fc } from '../../helpers/properties.ts';
import { eventsOf, NOW_MS, SMALL_LANGUAGE, type StatusOptions, stateWith, statusOf } from '../fixtures.ts';
import { assertGolden } from '../golden.ts';
import { screenLines } from '../screen-lines.ts';

const test = suite('time line');

/** Runs the program without a terminal or a cluster. Tests pass events to it, and it moves in its own history. */
class Program {
  state: State;
  readonly sent: string[] = [];
  #nowMs = NOW_MS;
  readonly #past = new LivePast(
    next => this.happen(next),
    () => this.#nowMs,
  );

  constructor(columns = 80, rows = 24) {
    this.state = stateWith([], { columns, rows });
  }

  get moments(): number {
    return this.#past.moments.length;
  }

  happen(happening: SessionEvent): void {
    const { state, effects } = update(this.state, happening, SMALL_LANGUAGE);
    this.state = state;
    this.#past.add(state);
    for (const effect of effects) {
      if (effect.kind === 'execute') this.sent.push(effect.line);
      if (effect.kind === 'replay') this.#past.move(effect.move);
    }
  }

  /** Reports a new cluster state one second later. */
  status(options: StatusOptions): void {
    this.#nowMs += 1_000;
    this.happen({ kind: 'status', status: statusOf({ ...options, atMs: this.#nowMs }) });
  }

  tour(tour: TourView | null): void {
    this.happen({ kind: 'activity', changed: { tour } });
  }

  /** Advances the time, so that a report contains the requested data. */
  later(): void {
    this.#nowMs += 1_000;
  }

  press(...names: readonly string[]): void {
    for (const name of names) {
      const text = name === 'space' ? ' ' : name.length === 1 ? name : '';
      this.happen({ kind: 'input', event: { kind: 'key', name, text }, nowMs: this.#nowMs });
      this.happen({ kind: 'typing-paused', nowMs: this.#nowMs });
    }
  }

  get screen(): string {
    return `${screenLines(this.state).join('\n')}\n`;
  }
}

const EVENTS = eventsOf(
  ['leader', 2, 'leads in term 7'],
  ['fault', 2, 'killed'],
  ['election', 4, 'campaigns in term 8'],
  ['vote', 4, 'gets the vote of n0 in term 8'],
  ['vote', 4, 'gets the vote of n1 in term 8'],
  ['leader', 4, 'leads in term 8'],
);

/** Simulates an election. n2 leads and is killed, a link is cut, and n4 is elected. */
function elected(program: Program): void {
  program.status({ events: EVENTS.slice(0, 1) });
  program.status({ leader: null, down: [2], events: EVENTS.slice(0, 2) });
  program.status({ leader: null, down: [2], drops: [[0, 1, 1]], events: EVENTS.slice(0, 4) });
  program.status({ leader: 4, term: 8, down: [2], drops: [[0, 1, 1]], events: EVENTS });
}

const leaderOf = ({ state }: Program): number | null | undefined => state.status?.leader;
const lastLine = ({ state }: Program): string => state.events.lines.at(-1)?.text ?? '';

test('one step back shows links, roles and events as they were, and one forward comes back to the present', () => {
  const program = new Program();
  elected(program);
  program.press('[');
  assert.equal([leaderOf(program), lastLine(program)], [null, '2 of 5 votes in term 8: n4 n0']);
  assertGolden('tests/tui/golden/80x24-past.txt', program.screen);
  program.press('[');
  assert.equal([leaderOf(program), lastLine(program)], [null, 'killed']);
  assert.is(program.state.status?.links[1]?.faults.drop, 0);
  program.press('[', '[');
  assert.equal(
    [leaderOf(program), lastLine(program)],
    [2, 'leads in term 7'],
    'no further than the beginning',
  );
  program.press(']', ']', ']');
  assert.equal([leaderOf(program), lastLine(program)], [4, 'leads in term 8']);
  assert.is(program.state.cursor, null);
});

test('ten seconds back and on, while the cluster goes on', () => {
  const program = new Program();
  elected(program);
  for (let second = 0; second < 12; second++)
    program.status({ leader: 4, term: 8, down: [2], events: EVENTS });
  program.press('{');
  assert.is(leaderOf(program), 4);
  program.press('{');
  assert.is(leaderOf(program), 2);
  program.status({ leader: 3, term: 9, events: EVENTS });
  assert.is(leaderOf(program), 2, 'the past stays');
  program.press('}', '}');
  assert.is(leaderOf(program), 3, 'what happened meanwhile is there');
  program.press('{', 'escape');
  assert.is(leaderOf(program), 3);
});

test('what is typed in the past is done now, and seen', () => {
  const program = new Program();
  elected(program);
  program.press('[', '[', ':', 'k', 'i', 'l', 'l', 'space', '0', 'enter');
  assert.equal(program.sent, ['kill 0']);
  assert.equal([leaderOf(program), lastLine(program)], [4, 'kill 0']);
});

test('a key that causes a fault acts only in the present', () => {
  const program = new Program();
  elected(program);
  program.press('[', '[', 'x');
  assert.equal([program.sent, program.state.cursor === null], [[], false]);
  program.press('escape', 'x');
  assert.equal([program.sent, program.state.cursor], [['kill 0'], null]);
});

test('a frozen view keeps its picture and its events, and the next f shows what has happened meanwhile', () => {
  const program = new Program();
  program.status({ term: 7 });
  program.press('f');
  program.status({ term: 9, events: eventsOf(['alarm', 1, 'boom']) });
  const seen = () => [program.state.status?.term, program.state.events.lines.at(-1)?.text];
  assert.equal(seen(), [7, undefined]);
  assert.match(screenLines(program.state)[0] ?? '', /PAST .*1s ago, paused/);
  program.press('f');
  assert.equal(seen(), [9, 'boom']);
  program.press('[', 'f');
  assert.is(program.state.cursor, null, 'the header says the same after [, so f returns from there too');
});

const SCENE: TourView = {
  scene: 1,
  scenes: 1,
  title: 'Election',
  panel: 'nodes',
  step: 1,
  steps: 3,
  caption: 'n2 leads.',
  state: 'acting',
  outcome: '',
  auto: false,
};

test('in the tour a step is one of its captions, at its end; after the tour the same key leads back into it', () => {
  const program = new Program();
  const [first, , third] = [1, 2, 3].map(step => ({ ...SCENE, step, caption: `caption ${step}` }));
  program.status({ events: [] });
  program.tour(first ?? SCENE);
  program.status({ events: EVENTS.slice(0, 1) });
  program.tour({ ...SCENE, caption: 'caption 1', state: 'seen' });
  program.tour({ ...SCENE, step: 2, caption: 'caption 2' });
  program.status({ leader: null, down: [2], events: EVENTS.slice(0, 2) });
  program.tour({ ...SCENE, step: 2, caption: 'caption 2', state: 'seen' });
  program.tour(third ?? SCENE);
  program.status({ leader: 4, term: 8, down: [2], events: EVENTS });
  program.press('left');
  assert.equal(
    [program.state.tour?.caption, program.state.tour?.state, leaderOf(program)],
    ['caption 2', 'seen', null],
  );
  program.press('left');
  assert.equal(
    [program.state.tour?.caption, program.state.tour?.state, leaderOf(program)],
    ['caption 1', 'seen', 2],
  );
  program.press('right', 'right');
  assert.equal([program.state.tour?.caption, program.state.cursor], ['caption 3', null]);
  program.tour(null);
  program.press('left');
  assert.is(program.state.tour?.caption, 'caption 3', 'the tour can be read again');
  program.press('escape', 'left', 'escape');
  assert.equal(program.sent, []);
  program.press('down', 'p');
  assert.equal(program.sent, ['pause 1']);
});

test('keys of slow motion send what could be typed', () => {
  const program = new Program();
  const at = (speed: number, leader: number | null = 2): void => {
    for (const { id, line } of program.state.jobs)
      program.happen({ kind: 'answer', id, line, result: { kind: 'done', text: 'ok' }, elapsedMs: 1 });
    program.happen({ kind: 'status', status: { ...statusOf({ events: EVENTS, leader }), speed } });
  };
  at(1);
  program.press('%');
  program.later();
  at(0.1);
  program.press('%', '*', 'P');
  at(0);
  assertGolden('tests/tui/golden/80x24-stopped.txt', program.screen);
  program.press('.');
  at(0, null);
  program.press('>', 'space');
  assert.equal(program.sent, [
    'speed 0.5',
    'speed 0.05',
    'speed 0.1',
    'speed 0',
    'step',
    'step term',
    'resume all',
  ]);
});

test('after pause all the same keys step and go on', () => {
  const program = new Program();
  program.happen({
    kind: 'status',
    status: { ...statusOf({ paused: [0, 1, 2, 3, 4], leader: null }), speed: 1 },
  });
  assert.match(program.screen, 'TIME STANDS STILL');
  program.press('.', 'space');
  assert.equal(program.sent, ['step', 'resume all']);
});

test('ten minutes are kept, where little happens with few moments', () => {
  const program = new Program();
  for (let second = 0; second < 900; second++) program.status({});
  assert.ok(program.moments >= 600 && program.moments <= 900, String(program.moments));
});

test('packed values and lists are restored exactly, whatever was packed after them', async () => {
  const change = fc.record({ dropped: fc.nat(3), replaced: fc.nat(40), added: fc.nat(30) });
  await fc.assert(
    fc.property(fc.array(change), changes => {
      const [packList, packValue] = [listPacker<number>(), valuePacker<readonly number[]>()];
      let list: readonly number[] = [];
      let next = 0;
      const packed = changes.map(({ dropped, replaced, added }) => {
        const kept = list.slice(dropped).map((item, at) => (at === replaced ? next++ : item));
        list = [...kept, ...Array.from({ length: added }, () => next++)];
        return { list, restorers: [packList(list), packValue(list)] };
      });
      for (const one of packed) for (const restore of one.restorers) assert.equal(restore(), one.list);
    }),
  );
});

for (const key of ['left', 'page-up']) {
  test(`${key} returns to a tour that has just ended`, () => {
    const program = new Program();
    program.status({ events: [] });
    program.tour({ ...SCENE, caption: 'the last caption', state: 'seen' });
    program.status({ events: EVENTS.slice(0, 1) });
    program.tour(null);
    program.status({ events: EVENTS });
    program.press(key);
    assert.is(program.state.tour?.caption, 'the last caption');
  });
}

test.run();
