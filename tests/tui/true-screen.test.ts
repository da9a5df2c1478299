/**
 * Tests that the screen says what is true: about writes, logs, times and the tour.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { holds } from '../../src/explain/tour/claims.ts';
import { type Scene, Stage } from '../../src/explain/tour/stage.ts';
import { Tour } from '../../src/explain/tour/tour.ts';
import type { TourView } from '../../src/explain/view/activity-views.ts';
import type { State } from '../../tui/state/state.ts';
import { NOW_MS, type StatusOptions, stateWith, statusOf } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';
import { User } from './user.ts';

const screenOf = (state: State): string => screenLines(state).join('\n');

/** Returns one status for each second. */
const seconds = (count: number, options: StatusOptions, from = 0): readonly ClusterStatus[] =>
  Array.from({ length: count }, (_, at) => statusOf({ ...options, atMs: NOW_MS + 1_000 * (from + at) }));

test('the header says that writes stall when entries wait for two seconds without a commit', () => {
  const waiting = seconds(4, { raft: { 2: { lastIndex: 1290 } } });
  assert.match(screenOf(stateWith(waiting.slice(0, 2))), /writable .* LIVE/);
  assert.match(screenOf(stateWith(waiting)), /up, no commit for 3s .* NO WRITES/);
  const slow = waiting.map((status, at) => ({ ...status, commit: status.commit + at }));
  assert.match(screenOf(stateWith(slow)), /writable .* LIVE/);
});

test('the header does not say writable without a leader, or when the memory is full', () => {
  assert.match(screenOf(stateWith([statusOf({ leader: null })])), /NO LEADER .* NO WRITES/);
  const status = statusOf();
  const health = { state: 'memory-full', cause: '' } as const;
  const full = { ...status, nodes: status.nodes.map(node => ({ ...node, health })) };
  assert.match(screenOf(stateWith([full])), /up, memory full .* NO WRITES/);
});

test('the header says why a leader that it still names cannot write', () => {
  const drops = [0, 1, 3, 4].map(to => [2, to, 1] as const);
  assert.match(screenOf(stateWith([statusOf({ drops })])), /★ n2 │ 5\/5 up, leader unreachable .* NO WRITES/);
});

test('the uncommitted entries of a partitioned leader stay in view, next to those that replace them', () => {
  const stranded = { lastIndex: 1016, commit: 1010, term: 6, tailTerms: new Array<number>(16).fill(6) };
  const ahead = { tailTerms: new Array<number>(32).fill(7), olderTerms: [1001, 6, 1011, 7] };
  const user = new User({ nodes: 3, raft: { 0: stranded, 1: ahead, 2: ahead } }).press('down', '4');
  assert.match(user.screen(), /n0 +● (│6│){8} +6 wrong, \d+ behind/);
  assert.match(user.screen(), /n2 +★ (│6│){2}(│7│){7} … (│7│)+ +leader/);
  assert.is(user.click('│6││6││6│', 7).state.entry, 1011, 'a click finds its entry before the fold');
});

test('the times without a leader and since a crash do not count while time stands still', () => {
  const crashed = (status: ClusterStatus): ClusterStatus => ({
    ...status,
    nodes: status.nodes.map(node => ({ ...node, sinceMs: NOW_MS })),
  });
  const options = { leader: null, down: [2] };
  const still = seconds(10, options, 3).map(status => ({ ...status, speed: 0 }));
  const stopped = [...seconds(3, options), ...still].map(crashed);
  assert.match(screenOf(stateWith(stopped)), /NO LEADER 3s[\s\S]* 3s ago/);
  assert.match(screenOf({ ...stateWith(stopped), focus: 'roles' }), '3.5s without a leader');
  const later = [...stopped, ...seconds(3, options, 13).map(crashed)];
  assert.match(screenOf(stateWith(later)), /NO LEADER 5s[\s\S]* 5s ago/);
});

test('a replay has no load panel, because a trace has no load', () => {
  const state = stateWith([statusOf()], { columns: 140, rows: 45 });
  const replay = { atMs: 0, endMs: 1, isPlaying: false, speed: 1 };
  assert.match(screenOf(state), '─ Load ');
  assert.not.match(screenOf({ ...state, cursor: replay }), /─ Load |\d\/s/);
});

const TOUR: TourView = {
  scene: 1,
  scenes: 1,
  title: 'Votes',
  panel: 'nodes',
  step: 1,
  steps: 2,
  caption: 'n3 asks.',
  key: 'price',
  state: 'reading',
  outcome: '',
  auto: false,
};

test('a caption waits until its claims hold, and the result follows the action', async () => {
  const claims = [{ node: 3, is: 'down' }] as const;
  const step = { act: async () => {}, caption: () => 'will be killed', result: () => 'was killed' };
  const scene: Scene = {
    name: 'kill',
    title: 'Kill',
    minNodes: 1,
    panel: 'nodes',
    end: 'over',
    play: () => [step, { ...step, caption: () => 'is down', claims: () => claims }],
  };
  let looks = 0;
  const status = (): ClusterStatus => statusOf({ down: looks > 3 ? [3] : [] });
  const execute = async () => ({ kind: 'done', text: '' }) as const;
  const look = async (): Promise<ClusterStatus> => {
    looks++;
    return status();
  };
  const said: string[] = [];
  await new Tour({
    scenes: [scene],
    stageFor: async () => new Stage({ execute, status: look }),
    leave: async () => {},
    auto: true,
    pauseMs: () => 0,
    asks: false,
    stopsTime: true,
    show: view => void (view && said.push(`${view.result ?? view.caption}: ${holds(claims, status())}`)),
  }).play();
  assert.equal(said, ['will be killed: false', 'was killed: true', 'is down: true', 'was killed: true']);
});

test('a wrong answer names the misconception at once', () => {
  const tour = { ...TOUR, guess: 'wrong', belief: 'the longest log wins' } as const;
  assert.match(new User().during({ tour }).screen(), 'Wrong answer: “the longest log wins” is a myth');
});

test.run();
