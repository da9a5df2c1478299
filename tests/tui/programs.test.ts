/**
 * Tests the screen for the user's own node program. It shows no alarms about a consensus that the program may not have, and shows the
 * program's own terms and messages.
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ClusterStatus, NodeStatus } from '../../src/contract/status/status.ts';
import { messageText } from '../../src/explain/view/messages.ts';
import { CHAOS_LANGUAGE } from '../../tui/prompt/chaos-language.ts';
import { parseArguments } from '../../tui/start/arguments.ts';
import { messageFilters, shownMessages } from '../../tui/state/lists/message-list.ts';
import { stateWith } from './fixtures.ts';
import { ask, messages, programStatus } from './program-fixtures.ts';
import { screenLines } from './screen-lines.ts';
import { User } from './user.ts';

test('nobody misses a leader where none is told; the log is what the program writes', () => {
  const state = stateWith([programStatus()], { columns: 140, rows: 45 });
  const screen = screenLines(state).join('\n');
  assert.not.match(screen, /NO LEADER|NO QUORUM|leaderless/);
  assert.match(screen, /standard error of n0/);
  assert.match(screen, /ready/);
  assert.match(screen, 'raft {"role": "leader", "term": 3, "log": 12}');
  assert.not.ok(screen.includes('\u001b'));
});

function inferredStatus(down: readonly number[] = []): ClusterStatus {
  const status = programStatus();
  const nodes = status.nodes.map(
    (node): NodeStatus => ({
      ...node,
      state: down.includes(node.node) ? 'down' : 'up',
      inferred: { role: node.node === 1 ? 'leader' : 'follower', term: 7 },
    }),
  );
  return { ...status, nodes, leader: 1, term: 7, leaderSource: 'inferred' };
}

test('an inferred leader is marked as such, and no log is invented', () => {
  const screen = screenLines(stateWith([inferredStatus()], { columns: 140, rows: 45 })).join('\n');
  assert.match(screen, /term 7 \S n1 \(inferred\)/);
  assert.match(screen, /n1 +\S leader +7 +- +- +-/);
  assert.match(screen, /standard error of n0/);
});

test('K kills an inferred leader, asks only if that costs the quorum, and names the line to log if there is none', () => {
  const pressed = (status: ClusterStatus) => new User({}, stateWith([status])).press('K');
  assert.equal(pressed(inferredStatus()).sent(), ['kill leader']);
  assert.is(pressed(inferredStatus([0])).state.mode.kind, 'confirm');
  const unknown = pressed({ ...programStatus(), leaderSource: 'unknown' });
  assert.equal(unknown.sent(), []);
  assert.match(unknown.state.toast?.text ?? '', 'raft {"role"');
});

test('messages are listed by the types that the program uses', () => {
  const state = { ...stateWith([programStatus()]), messages };
  assert.equal(messageFilters(state).slice(-2), ['only ask', 'only ask_ok']);
  assert.equal(shownMessages({ ...state, messageFilter: 'only ask' }), [ask]);
  assert.is(messageText(ask), '{"value":[1]}');
});

test('the prompt knows what the program calls its messages, and what it can be judged by', () => {
  const types = ['append', 'append_ok'];
  assert.equal(CHAOS_LANGUAGE.complete('filter 0 1 app', 14, 3, types).words, types);
  assert.equal(CHAOS_LANGUAGE.complete('workload broad', 14, 3, types).words, ['broadcast']);
  assert.is(CHAOS_LANGUAGE.hint('filter 0 1 append off', 3, types)?.isError, false);
  assert.is(CHAOS_LANGUAGE.hint('filter 0 1 append off', 3)?.isError, true);
});

test('--node takes a program, and no cluster that runs already', () => {
  const parsed = parseArguments(['--node', './my raft.py', '--nodes', '5']);
  assert.is(parsed.kind === 'run' && parsed.args.node, './my raft.py');
  const refused = parseArguments(['--node', './raft.py', '--connect', 'localhost:5001']);
  assert.match(refused.kind === 'error' ? refused.reason : '', /--node cannot be combined with/);
});

test.run();
