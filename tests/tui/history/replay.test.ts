import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTrace, readTrace } from '../../../src/explain/replay/trace-events.ts';
import { startCluster } from '../../../src/index.ts';
import { ReplayPlayer } from '../../../tui/activities/replay/recorded-cluster.ts';
import { Replay } from '../../../tui/activities/replay/trace-replay.ts';
import { update } from '../../../tui/session/update.ts';
import type { SessionEvent } from '../../../tui/state/session-event.ts';
import { initialState, type State } from '../../../tui/state/state.ts';
import { PATIENTLY } from '../../helpers/hang-limit.ts';
import { STABLE_ELECTIONS } from '../../helpers/stable-elections.ts';
import { SMALL_LANGUAGE } from '../fixtures.ts';
import { screenLines } from '../screen-lines.ts';

const test = suite('time travel');

/** The leader stays, and a write gets its reply, also on a busy machine. */
const TIMING = { ...STABLE_ELECTIONS, rpcTimeoutMs: 20_000 };

type Line = Readonly<Record<string, unknown>> & {
  readonly t: number;
  readonly node: number;
  readonly ev: string;
};

const MS = 1e6;

/** Three nodes. n1 leads in term 1. Then n2 leads in term 2 and replaces the end of n1's log. */
const STORY: readonly Line[] = [
  ...[0, 1, 2].map(node => ({ t: 0, node, ev: 'start', term: 0, vote: 0, last: 0, snap: 0 })),
  ...[1, 0, 2].map(node => ({ t: 100 * MS, node, ev: 'vote', term: 1, for: 2 })),
  { t: 110 * MS, node: 1, ev: 'leader', term: 1 },
  ...[0, 1, 2].map(node => ({ t: 120 * MS, node, ev: 'append', index: 1, term: 1, hash: 'a' })),
  ...[0, 1, 2].map(node => ({ t: 130 * MS, node, ev: 'commit', index: 1 })),
  { t: 140 * MS, node: 1, ev: 'append', index: 2, term: 1, hash: 'b' },
  { t: 1000 * MS, node: 1, ev: 'crash' },
  ...[2, 0].map(node => ({ t: 1500 * MS, node, ev: 'vote', term: 2, for: 3 })),
  { t: 1510 * MS, node: 2, ev: 'leader', term: 2 },
  ...[0, 2].map(node => ({ t: 1520 * MS, node, ev: 'append', index: 2, term: 2, hash: 'c' })),
  ...[0, 2].map(node => ({ t: 1530 * MS, node, ev: 'commit', index: 2 })),
  { t: 2000 * MS, node: 1, ev: 'start', term: 1, vote: 2, last: 2, snap: 0 },
  { t: 2100 * MS, node: 1, ev: 'term', term: 2 },
  { t: 2110 * MS, node: 1, ev: 'truncate', from: 2 },
  { t: 2120 * MS, node: 1, ev: 'append', index: 2, term: 2, hash: 'c' },
  { t: 2130 * MS, node: 1, ev: 'commit', index: 2 },
];

const text = (lines: readonly Line[]): string => lines.map(line => JSON.stringify(line)).join('\n');
const story = (): Replay => new Replay(parseTrace(text(STORY)));

function logsAt(replay: Replay, atMs: number): readonly string[] {
  replay.moveTo(atMs);
  return (replay.picture.status?.nodes ?? []).map(
    ({ state, raft }) => `${state} ${raft?.role} ${raft?.term}: ${raft?.tailTerms.join('')} ${raft?.commit}`,
  );
}

test('a moment shows roles, terms, logs and commits as the trace tells them', () => {
  const replay = story();
  assert.equal(logsAt(replay, 115), ['up follower 1:  0', 'up leader 1:  0', 'up follower 1:  0']);
  assert.equal(logsAt(replay, 900), ['up follower 1: 1 1', 'up leader 1: 11 1', 'up follower 1: 1 1']);
  assert.is(replay.picture.status?.leader, 1);
  assert.equal(logsAt(replay, 1200), ['up follower 1: 1 1', 'down follower 1: 11 1', 'up follower 1: 1 1']);
  assert.is(replay.picture.status?.leader, null);
  assert.equal(logsAt(replay, 2050), ['up follower 2: 12 2', 'up follower 1: 11 1', 'up leader 2: 12 2']);
  assert.equal(logsAt(replay, 9999), ['up follower 2: 12 2', 'up follower 2: 12 2', 'up leader 2: 12 2']);
});

test('the ring says what the nodes have just reported', () => {
  const replay = story();
  const texts = [105, 115, 900, 1_505, 105].map(atMs => {
    replay.moveTo(atMs);
    return replay.text;
  });
  const first = 'n0, n1 and n2 vote for n1 in term 1.';
  assert.equal(texts, [first, 'n1 leads in term 1.', undefined, 'n0 and n2 vote for n2 in term 2.', first]);
});

test('going back shows exactly what was shown there on the way forward', () => {
  const moments = [0, 90, 115, 125, 900, 1200, 1505, 1525, 2050, 2115, 2130];
  const forward = story();
  const seen = moments.map(atMs => logsAt(forward, atMs));
  const back = story();
  back.moveTo(back.endMs);
  for (const at of [...moments.keys()].reverse()) {
    assert.equal(logsAt(back, moments[at] ?? 0), seen[at], `at ${moments[at]} ms`);
  }
});

test('events are stepped one by one in both directions, and told ones by themselves', () => {
  const replay = story();
  replay.moveTo(100);
  replay.step(1);
  assert.equal([replay.atMs, replay.picture.status?.leader], [110, 1]);
  replay.step(-1);
  assert.equal([replay.atMs, replay.picture.status?.leader], [100, null]);
  const told: string[] = [];
  for (let step = 0; step < 20; step++) {
    const before = replay.picture;
    replay.stepToEvent(1);
    if (replay.picture === before) break;
    told.push(replay.eventLines().lines.at(-1)?.text ?? '');
  }
  assert.equal(told.slice(-3), ['leads in term 2', 'started in term 1, log up to 2', told.at(-1)]);
  assert.match(told.at(-1) ?? '', 'deletes entries from 2 on');
  replay.stepToEvent(-1);
  assert.is(replay.eventLines().lines.at(-1)?.text, 'started in term 1, log up to 2');
});

test('a recorded tour is read caption by caption, each at its end', () => {
  const said = (t: number, step: number, state: string): Line => {
    const tour = {
      scene: 1,
      scenes: 1,
      title: 'Election',
      panel: 'nodes',
      step,
      steps: 2,
      caption: `step ${step}`,
      state,
    };
    return { t: t * MS, node: -1, ev: 'caption', tour: { ...tour, outcome: '', auto: false } };
  };
  const tour = [
    said(50, 1, 'acting'),
    said(200, 1, 'seen'),
    said(900, 2, 'acting'),
    said(1600, 2, 'reached'),
  ];
  const over: Line = { t: 1900 * MS, node: -1, ev: 'caption', tour: null };
  const replay = new Replay(parseTrace(text([...STORY, ...tour, over])));
  const moves: (1 | -1)[] = [1, 1, -1];
  const seen = moves.map(direction => {
    replay.stepCaption(direction);
    return `${replay.scene.tour?.caption} ${replay.scene.tour?.state}, leader ${replay.picture.status?.leader}`;
  });
  assert.equal(seen, ['step 1 seen, leader 1', 'step 2 reached, leader 2', 'step 1 seen, leader 1']);
  replay.moveTo(replay.endMs);
  assert.is(replay.scene.tour, null);
});

test('what is no trace is told with its line', () => {
  for (const [bad, said] of [
    ['', 'no events'],
    ['{"t":1,"node":0,"ev":"start"}\nhello', 'line 2'],
    ['{"op":"get"}', 'line 1'],
    ['[1]', 'line 1'],
    ['null', 'line 1'],
  ] as const) {
    assert.throws(
      () => parseTrace(bad),
      (error: Error) => error.message.includes(said),
      bad,
    );
  }
});

test('a last line that was cut is left out, and that is said', () => {
  const whole = '{"t":1,"node":0,"ev":"start"}\n{"t":2,"node":1,"ev":"start"}\n';
  let told = 0;
  const count = {
    onCut: () => {
      told += 1;
    },
  };
  assert.equal([parseTrace(`${whole}{"t":3,"no`, count).length, told], [2, 1]);
  assert.equal([parseTrace(whole, count).length, told], [2, 1]);
  assert.throws(() => parseTrace('{"t":1,"no', count), /line 1/);
});

test('events of a newer version are left out, and that is said', () => {
  const lines = ['start', 'ack', 'later', 'later'].map((ev, t) => JSON.stringify({ t, node: 0, ev }));
  let unknown: readonly string[] = [];
  const events = parseTrace(lines.join('\n'), {
    onUnknown: kinds => {
      unknown = kinds;
    },
  });
  assert.equal([events.length, unknown], [1, ['later']]);
});

test('the player draws its moments into the same panels and refuses commands', async () => {
  let state: State = initialState({
    facts: { store: 't.jsonl', nodes: 3, version: '0', isAttached: false, isReadOnly: false },
    columns: 120,
    rows: 35,
  });
  const player = new ReplayPlayer(story(), (happening: SessionEvent) => {
    ({ state } = update(state, happening, SMALL_LANGUAGE));
  });
  const screen = (): string => screenLines(state).join('\n');
  player.moveTo(1200);
  assert.match(screen(), 'PAST 1.200 of 2.130 s');
  assert.match(screen(), 'NO LEADER');
  assert.match(screen(), '✖ down');
  player.move('end');
  assert.match(screen(), '★ n2');
  player.move('second-back');
  assert.match(screen(), 'PAST 1.130 of');
  player.move('faster');
  player.move('play');
  assert.match(screen(), 'playing ×2');
  player.stop();
  const result = await player.handle().execute('kill 1');
  assert.is(result.kind, 'failed');
});

test('the trace of a cluster tells its links, commands, speed and messages as they were', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-replay-'));
  const traceFile = join(folder.path, 'trace.jsonl');
  const cluster = await startCluster({ nodes: 3, traceFile, config: TIMING });
  const run = (line: string) => cluster.execute(line, 'tui');
  for (const line of ['edit 0 1 0.4', 'clog 2 0', 'speed 0.5', 'pause 1', 'heal', 'speed 1', 'resume 1']) {
    const { kind, text } = await run(line);
    assert.is(kind, 'done', text);
  }
  await cluster.stop();
  const replay = new Replay(readTrace(traceFile));
  const seen = new Map<string, string>();
  let hasVoteRequest = false;
  for (;;) {
    const before = replay.picture;
    replay.stepToEvent(1);
    if (replay.picture === before) break;
    const { status } = replay.picture;
    const faults = (status?.links ?? []).filter(link => link.faults.drop > 0 || link.faults.clogged);
    const links = faults.map(({ from, to, faults: { drop, clogged } }) => `${from}${to} ${drop} ${clogged}`);
    const text = replay.eventLines().lines.at(-1)?.text ?? '';
    // A vote joins an earlier line, so a command can still be the last line when the next one takes effect.
    if (!seen.has(text))
      seen.set(text, `${links.join(', ')} | ${status?.speed} | ${status?.nodes[1]?.state}`);
    // A link shows only its newest messages, so heartbeats can replace the votes before the end.
    const messages = [0, 1, 2].flatMap(node => replay.messagesBetween(node, (node + 1) % 3));
    hasVoteRequest ||= messages.some(({ kind, fate }) => kind === 'RequestVote' && fate === 'delivered');
  }
  assert.is(seen.get('edit 0 1 0.4'), '01 0.4 false | 1 | up');
  assert.is(seen.get('clog 2 0'), '01 0.4 false, 20 0 true | 1 | up');
  assert.is(seen.get('speed 0.5'), '01 0.4 false, 20 0 true | 0.5 | up');
  assert.is(seen.get('pause 1'), '01 0.4 false, 20 0 true | 0.5 | up');
  assert.is(seen.get('paused'), '01 0.4 false, 20 0 true | 0.5 | paused');
  assert.is(seen.get('heal'), ' | 0.5 | paused');
  assert.is(seen.get('resumed'), ' | 1 | up');
  assert.ok(hasVoteRequest);
});

test('the trace of a real cluster ends where the cluster did', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'raftkv-replay-'));
  const traceFile = join(folder.path, 'trace.jsonl');
  const cluster = await startCluster({ nodes: 3, traceFile, config: TIMING });
  for (let at = 0; at < 20; at++) await cluster.execute(`put k${at} ${at}`);
  const old = await cluster.waitForLeader(PATIENTLY);
  await cluster.execute(`kill ${old}`);
  await cluster.execute(`wait until leader is not ${old} within 60s`);
  const { index } = await cluster.put('after', '1');
  const status = await cluster.waitFor(
    ({ nodes, leader }) => index !== null && (nodes[leader ?? -1]?.raft?.commit ?? 0) >= index,
  );
  await cluster.stop();
  assert.ok(readFileSync(traceFile, 'utf8').length > 1000);
  const replay = new Replay(readTrace(traceFile));
  replay.moveTo(replay.endMs);
  const shown = replay.picture.status;
  assert.is(shown?.nodes.length, 3);
  assert.is(shown?.term, status.term);
  assert.is(shown?.leader, status.leader);
  assert.is(shown?.commit, status.commit);
  assert.is(shown?.nodes[old]?.state, 'down');
  const leader = status.leader ?? 0;
  const tail = (terms: readonly number[] | undefined): string => (terms ?? []).slice(-20).join(' ');
  assert.is(tail(shown?.nodes[leader]?.raft?.tailTerms), tail(status.nodes[leader]?.raft?.tailTerms));
});

test('a second run in one file begins with perfect links, and without the nodes of the first', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'raftkv-runs-'));
  const traceFile = join(directory.path, 'trace.jsonl');
  for (const { nodes, line } of [
    { nodes: 4, line: 'edit 2 1 1' },
    { nodes: 3, line: 'put a 1' },
  ]) {
    const cluster = await startCluster({ nodes, traceFile, config: TIMING });
    assert.is((await cluster.execute(line)).kind, 'done');
    await cluster.stop();
  }
  assert.match(readFileSync(traceFile, 'utf8'), /"from":2,"to":1,"faults":\{"drop":1\}/);
  const replay = new Replay(readTrace(traceFile));
  replay.moveTo(replay.endMs);
  const { status } = replay.picture;
  assert.is(status?.links.filter(({ faults }) => faults.drop > 0).length, 0);
  assert.equal(
    status?.nodes.map(({ state }) => state === 'up'),
    [true, true, true, false],
  );
});

test.run();
