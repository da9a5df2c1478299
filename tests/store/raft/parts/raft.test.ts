/** @module Tests the calls by which a driver asks the core about its state, or gives it a hint. */

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeConfChange, type Message, type Role, raftId } from '../../../../src/store/raft/index.ts';
import { assert as check } from '../../../../src/store/raft/types/assert.ts';
import type { Decision } from '../../../../src/store/raft/types/decision.ts';
import { NO_LISTENER } from '../../../../src/store/raft/types/decision.ts';
import { change } from '../group.ts';
import { appendReply, codeOf, confState, heartbeat, ofType, SingleNode } from '../single-node.ts';
import { inRole, leader } from '../standing-nodes.ts';

const routes = (messages: readonly Message[]): readonly string[] =>
  messages.map(({ to, type }) => `${to}: ${type}`);

test('a core starts with what its storage has', () => {
  const { core } = new SingleNode({
    snapshot: { index: 3, term: 1 },
    log: [2, 2, 3],
    term: 4,
    vote: 2,
    commit: 5,
    applied: 4,
  });
  assert.equal([core.term, core.status().vote, core.commitIndex, core.appliedIndex], [4, 2, 5, 4]);
  assert.equal(
    [core.firstIndex, core.lastIndex, core.termAt(6), core.termAt(7), core.campaigns],
    [4, 6, 3, undefined, 0],
  );
  assert.is(core.ticksUntilDue, 15);
});

test('a check finds a log that is ahead of its term, or whose terms decrease', () => {
  for (const [log, term, code] of [
    [[1, 2], 2, undefined],
    [[1, 2], 1, 'invariant-violated'],
    [[2, 1], 2, 'invariant-violated'],
  ] as const)
    assert.is(
      codeOf(() => new SingleNode({ log, term }).core.verify()),
      code,
    );
});

test('a leader is next due at a heartbeat or a quorum check, whichever comes first', () => {
  const node = leader({ heartbeatTicks: 4 });
  const due = Array.from({ length: 11 }, () => {
    const { ticksUntilDue } = node.core;
    node.tick(1);
    return ticksUntilDue;
  });
  assert.equal(due, [4, 3, 2, 1, 4, 3, 2, 1, 2, 1, 2]);
});

test('an owed commit notice is due with the next batch of ticks, unless a heartbeat comes first', () => {
  for (const [batchTicks, due] of [
    [3, 2],
    [9, 4],
  ] as const) {
    const node = leader({ heartbeatTicks: 5, batchTicks, deferCommitNotice: true, lazyCommitNotice: true });
    node.tick(1);
    node.propose('a');
    node.acknowledge(2);
    assert.is(node.core.ticksUntilDue, due);
  }
});

test('a node whose timeout has passed is due with the next tick', () => {
  const node = new SingleNode();
  node.core.mayCampaign = false;
  node.tick(20);
  assert.equal([node.core.role, node.core.ticksUntilDue], ['follower', 1]);
  node.core.mayCampaign = true;
  node.tick(1);
  assert.equal([node.core.role, node.core.campaigns], ['candidate', 1]);
});

test('a leader counts on its own disk only as the only voter, or if another member is ahead of the commit index', () => {
  const node = leader({ voters: [1, 2, 3, 4, 5] });
  node.propose('a');
  assert.not.ok(node.core.countsOnOwnDisk);
  node.acknowledge(2);
  assert.ok(node.core.countsOnOwnDisk);
  const alone = new SingleNode({ voters: [1] });
  alone.lead();
  assert.equal([alone.core.countsOnOwnDisk, inRole('follower').core.countsOnOwnDisk], [true, true]);
});

test('a leader takes no quiet heartbeat, not even its own', () => {
  assert.not.ok(leader().core.onLeaderContact(raftId(1), 1));
});

test('a node that does not lead ignores the hints for a leader', () => {
  for (const role of ['follower', 'candidate'] satisfies Role[]) {
    const { core } = inRole(role, {
      log: [1, 1],
      commit: 1,
      repeatBytes: 100,
      deferCommitNotice: true,
      lazyCommitNotice: true,
    });
    core.resend();
    core.resendTo(raftId(2));
    core.awaitsCommit(raftId(2));
    assert.equal([core.takeCatchUp(), core.hasReady()], [[], false]);
  }
});

test('a member that asks for a resend gets the next commit index at once', () => {
  const node = leader({ repeatBytes: 100, deferCommitNotice: true, lazyCommitNotice: true });
  node.propose('a');
  node.core.resendTo(raftId(3));
  node.flush();
  assert.equal(routes(node.acknowledge(2)), ['3: AppendEntries']);
});

test('a catch-up takes the messages with the commit index, and leaves other messages for the next Ready', () => {
  const node = leader({ deferCommitNotice: true, lazyCommitNotice: true });
  node.propose('a');
  node.core.readIndex('r');
  node.core.step(appendReply(2, 1, 2));
  assert.equal(
    node.core.takeCatchUp().map(({ to, commit }) => [to, commit]),
    [
      [2, 2],
      [3, 2],
    ],
  );
  assert.equal(routes(node.flush()), ['2: Heartbeat', '3: Heartbeat']);
});

test('the listener that a driver sets learns the decisions', () => {
  const node = leader();
  const kinds: Decision['kind'][] = [];
  node.core.listener = { ...NO_LISTENER, decided: ({ kind }) => kinds.push(kind) };
  node.step(heartbeat(2, 5));
  assert.equal(kinds, ['stepped-down']);
});

test('a change in the older format is proposed with its own type', () => {
  const node = inRole('follower');
  node.core.proposeSimpleConfChange({ kind: 'remove', id: raftId(3) });
  const entries = ofType(node.flush(), 'Propose').flatMap(proposal => proposal.entries);
  assert.equal(
    entries.map(one => [one.type, decodeConfChange(one)]),
    [['conf-change', change('remove', 3)]],
  );
});

test('a change in the first entry after a snapshot is applied, and one in the snapshot is skipped', () => {
  const { core } = new SingleNode({ snapshot: { index: 3, term: 1 } });
  assert.equal(core.applyConfChange(change('remove', 3), 3), confState([1, 2, 3]));
  assert.equal(core.applyConfChange(change('remove', 3), 4), confState([1, 2]));
});

test('advance hides no violated invariant', () => {
  const node = new SingleNode({ voters: [1] });
  node.core.campaign();
  node.core.ready();
  node.core.listener = { ...NO_LISTENER, decided: () => check(false, 'the listener is broken') };
  assert.is(
    codeOf(() => node.core.advance()),
    'invariant-violated',
  );
});

test.run();
