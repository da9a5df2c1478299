/** Tests that the reports and messages of the user's own node program can be viewed again in its trace. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parseTrace } from '../../../src/explain/replay/trace-events.ts';
import { changesOf } from '../../../tools/challenge/state/node-trace.ts';
import { type ReportedState, readReportedState } from '../../../tools/challenge/state/reported-state.ts';
import { Replay } from '../../../tui/activities/replay/trace-replay.ts';

const SECOND_NS = 1e9;

/** Creates a replay with one event per second. */
function replayOf(...events: readonly (readonly [node: number, event: object])[]): Replay {
  const lines = events.map(([node, event], at) => JSON.stringify({ t: at * SECOND_NS, node, ...event }));
  return new Replay(parseTrace(lines.join('\n')));
}

const start = { ev: 'start', term: 0, vote: 0, last: 0, snap: 0, program: './raft.py' };
const message = { ev: 'message', id: 5, to: 1, src: 'n0', dest: 'n1', body: { type: 'append', term: 3 } };

test('role, term, log and commit come back as they were told', () => {
  const told = [
    'raft {"role":"candidate","term":1,"vote":"n0"}',
    'raft {"role":"leader","term":1,"log":[1,1,1],"commit":2}',
    'raft {"role":"follower","term":4,"log":[1,4],"vote":"n1","commit":2}',
  ];
  let state: ReportedState | null = null;
  const seen: (readonly [number, object])[] = [[0, start]];
  for (const line of told) {
    const next = readReportedState(line, state);
    assert.ok(next);
    seen.push(...changesOf(0, state, next).map(change => [0, change] as const));
    state = next;
    const replay = replayOf(...seen);
    replay.moveTo(replay.endMs);
    const raft = replay.picture.status?.nodes[0]?.raft;
    assert.is(raft?.role, next.role, line);
    assert.is(raft?.term, next.term, line);
    assert.equal(raft?.tailTerms, next.terms.tail(3), line);
    assert.is(raft?.commit, next.commit, line);
  }
});

test('a message is under way until it arrives, and lost if it never does', () => {
  const replay = replayOf(
    [0, start],
    [1, start],
    [0, message],
    [1, { ev: 'deliver', id: 5 }],
    [0, { ...message, id: 6 }],
  );
  const fates = (): readonly string[] =>
    replay.messagesBetween(1, 0).map(({ kind, fate }) => `${kind} ${fate}`);
  replay.moveTo(1_000);
  assert.equal(fates(), []);
  replay.moveTo(2_000);
  assert.equal(fates(), ['append held']);
  replay.moveTo(4_000);
  assert.equal(fates(), ['append delivered', 'append drop']);
});

test('a message whose loss the trace has is under way until that loss', () => {
  const replay = replayOf([0, start], [1, start], [0, message], [-1, { ev: 'lost', id: 5 }]);
  const fateAt = (atMs: number): string | undefined => {
    replay.moveTo(atMs);
    return replay.messagesBetween(1, 0)[0]?.fate;
  };
  assert.equal([fateAt(2_000), fateAt(3_000)], ['held', 'drop']);
});

test('a program that tells nothing of a consensus has its standard error', () => {
  const replay = replayOf([0, start], [0, { ev: 'log', line: 'listening' }]);
  replay.moveTo(replay.endMs);
  const { status } = replay.picture;
  assert.is(status?.program, './raft.py');
  assert.is(status?.nodes[0]?.raft, null);
  assert.equal(status?.nodes[0]?.lines, ['listening']);
});

test.run();
