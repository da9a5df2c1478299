/** What the screen shows while a rule of Raft is off, and after its damage. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { BrokenRules } from '../../src/contract/raft-rules.ts';
import type { ClusterStatus } from '../../src/contract/status/status.ts';
import { type LiveView, NOTHING_CHECKED } from '../../src/explain/view/activity-views.ts';
import type { State } from '../../tui/state/state.ts';
import { stateWith, statusOf } from './fixtures.ts';
import { screenLines } from './screen-lines.ts';
import { User } from './user.ts';

const headerWith = (rules: BrokenRules): string =>
  screenLines(stateWith([{ ...statusOf(), rules }]))[0] ?? '';

test('the header names each rule that is off, and remembers one whose damage may stay', () => {
  const off = ['check-quorum', 'read-needs-majority'] as const;
  assert.match(headerWith({ off, everOff: off }), /2 OFF: read-needs-majority.*check-quorum/);
  assert.match(headerWith({ off: [], everOff: off }), 'a rule was off');
  assert.not.match(headerWith({ off: [], everOff: ['pre-vote'] }), /off/i);
});

const BROKEN: ClusterStatus = { ...statusOf(), rules: { off: ['fsync'], everOff: ['fsync'] } };
const OF_LOAD: LiveView = {
  ...NOTHING_CHECKED,
  rate: 4,
  problem: '',
  verdict: 'not-linearizable',
  proof: ['key of the load'],
  violations: 1,
};

const screenOf = (state: State): string => screenLines(state).join('\n');

test('a proof names the rule, waits while the user types, and opens again only for a key of the user', () => {
  const user = new User({}, { status: BROKEN });
  const learn = (check: LiveView): State => {
    user.learns({ kind: 'activity', changed: { check } });
    return user.state;
  };
  user.press(':');
  assert.is(learn(OF_LOAD).mode.kind, 'prompt');
  user.press('escape');
  assert.match(screenOf(learn(OF_LOAD)), /rule off: fsync.*key of the load.*F starts a fresh cluster/s);
  user.press('escape');
  assert.is(learn({ ...OF_LOAD, violations: 2 }).mode.kind, 'panels');
  assert.match(
    screenOf(learn({ ...OF_LOAD, violations: 3, userProofs: 1, proof: ['key city'] })),
    '┃ key city',
  );
});

test('F starts a fresh cluster only after a rule was off', () => {
  assert.equal(new User({}, { status: BROKEN }).press('F').effects(), [{ kind: 'fresh' }]);
  assert.equal(new User().press('F').effects(), []);
});

test('a node with a wrong committed entry looks different from one that is late', () => {
  const screenWith = (commit: number): string => {
    const status = statusOf();
    const nodes = status.nodes.map(node => {
      if (node.node !== 0 || node.raft === null) return node;
      const { lastIndex, tailTerms } = node.raft;
      const raft = { ...node.raft, tailTerms: tailTerms.with(-1, 1), commit: lastIndex + commit };
      return { ...node, raft };
    });
    return screenOf(stateWith([{ ...status, nodes }], { columns: 200, rows: 50 }));
  };
  assert.match(screenWith(0), 'diverged');
  assert.not.match(screenWith(-1), 'diverged');
});

test.run();
