/** Tests changes of the members that a power cut, a lost message or a new leader interrupts. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ControlRequest } from '../../../../src/store/node/control.ts';
import type { NodeMessage } from '../../../../src/store/node/wire/messages.ts';
import { ELECTION_MS, HEARTBEAT_MS, type Script, withLeader } from '../script/script.ts';
import type { ScriptNode } from '../script/script-node.ts';
import { statesOf, times } from '../script/steps.ts';

const add = ({ node }: ScriptNode, incarnation = 0): ControlRequest => ({ kind: 'add', node, incarnation });
const remove = ({ node }: ScriptNode): ControlRequest => ({ kind: 'remove', node });

const acknowledges = (index: number) => (message: NodeMessage) =>
  message.type === 'AppendEntriesReply' && message.index >= index;

/** Cuts the power of all nodes, and waits until the returning ones have a leader. */
function electAfterPowerCut(script: Script, ...returning: readonly ScriptNode[]): void {
  for (const node of script.nodes) node.crash();
  script.heal();
  for (const node of returning) node.restart();
  script.until(() => returning.some(({ driver }) => driver.role === 'leader'));
}

test('an idle cluster that has grown needs only a majority of its new voters after a power cut', () => {
  const { script, a, b, c } = withLeader({ voters: 2 });
  a.control(add(c));
  script.until(() => a.status.raft.voters.length === 3);
  electAfterPowerCut(script, b, c);
});

test('a promotion is reported and answered only when an entry after it is committed', () => {
  const { script, a, d } = withLeader();
  script.ended(a.control(add(d)));
  script.hold({ where: acknowledges(a.driver.lastIndex + 3) });
  script.until(() => a.status.raft.voters.length === 4);
  const again = a.control(add(d));
  assert.equal([again.state, a.status.raft.promoting], ['waiting', [3]]);
  script.heal();
  assert.equal([script.ended(again).state, a.status.raft.promoting], ['done', undefined]);
});

test('joint consensus ends although a failed transfer has dropped the entry that ends it', () => {
  const { script, a, b, c } = withLeader();
  c.replaceDisk();
  script.ended(a.control(add(c, 1)));
  const promotion = a.driver.lastIndex + 2;
  const replies = script.hold({ where: acknowledges(promotion) });
  script.drop({ type: 'TimeoutNow' });
  script.until(() => a.driver.lastIndex === promotion);
  a.control({ kind: 'transfer', to: b.node });
  replies.end();
  script.until(() => a.status.raft.joint);
  script.until(() => !a.status.raft.joint, 3 * ELECTION_MS);
});

test('a demoted voter with the longer log tells the candidate that it needs no vote', () => {
  const { script, a, b } = withLeader({ voters: 2 });
  const replies = script.hold({ where: acknowledges(a.driver.lastIndex + 2) });
  a.control(remove(b));
  a.disk.becomes('full');
  replies.end();
  assert.equal([b.status.isVoter, b.storage.lastIndex()], [false, a.storage.lastIndex() + 1]);
  a.disk.becomes('ok');
  electAfterPowerCut(script, a, b);
});

test('a new voter with the longer log hears of its promotion from the candidates that it rejects', () => {
  const { script, a, b, c, d } = withLeader();
  script.ended(a.control(add(d)));
  const promotion = a.driver.lastIndex + 2;
  const replies = script.hold({ where: acknowledges(promotion) });
  script.until(() => [b, c, d].every(({ driver }) => driver.lastIndex === promotion));
  for (const to of [b, c]) script.drop({ to, type: 'AppendEntries' });
  a.write('incr n');
  script.until(() => d.driver.lastIndex > promotion);
  script.drop({ from: a, to: d });
  replies.end();
  script.until(() => [b, c].every(({ status }) => status.raft.voters.length === 4));
  a.crash();
  script.heal();
  assert.not.ok(d.status.isVoter);
  script.until(() => d.driver.role === 'leader');
});

test('a hint commits only an entry that the log has, and brings its term with it', () => {
  const { script, a, b, c } = withLeader();
  script.drop({ type: 'AppendEntriesReply' });
  a.write('incr n');
  const { lastIndex: index, term } = a.driver;
  script.until(() => b.driver.lastIndex === index);
  const after = (at: number, logTerm: number) => {
    b.receive(c, { type: 'CommitHint', term: term + 2, index: at, logTerm });
    return [b.status.raft.commit, b.driver.term];
  };
  assert.equal(after(index, term + 1), [index - 1, term]);
  assert.equal(after(index + 1, term), [index - 1, term]);
  assert.equal(after(index, term), [index, term + 2]);
});

test('a deposed leader does not confirm that a newer member is absent', () => {
  const { script, a, b, d, e } = withLeader();
  script.isolate(a);
  script.elect(b);
  script.ended(b.control(add(d)));
  const check = (at: ScriptNode, { node }: ScriptNode) => at.control({ kind: 'check-absence', node });
  const requests = [a.control(remove(d)), check(a, d), check(b, d), check(b, e), b.control(remove(e))];
  for (const request of requests) script.ended(request);
  assert.is(statesOf(...requests), 'not-leader not-leader refused done done');
});

test('a new leader does not promote a learner that is behind', () => {
  const { script, a, b, d } = withLeader();
  script.drop({ to: d, type: 'AppendEntries' });
  script.ended(a.control(add(d)));
  times(5, () => script.ended(a.write('incr n')));
  script.elect(b);
  script.drop({ to: d });
  b.receive(d, { type: 'AppendEntriesReply', index: 1, reject: false, hintIndex: 0, hintTerm: 0 });
  script.advance(3 * HEARTBEAT_MS);
  assert.equal(b.status.raft.learners, [3]);
});

test('the promotion of a learner does not remove a later incarnation of its node', () => {
  const { script, a, c } = withLeader();
  c.replaceDisk();
  script.together(() => [1, 2].map(incarnation => a.control(add(c, incarnation))));
  script.advance(ELECTION_MS);
  c.replaceDisk();
  script.until(() => c.status.isVoter);
});

test('a follower whose torn write has kept only the confirming entry stores the commit before it acknowledges', () => {
  const { script, a, b, c } = withLeader({ voters: 2 });
  script.ended(a.control(add(c)));
  const promotion = a.driver.lastIndex + 2;
  const knowsOfCommit = (message: NodeMessage) => 'commit' in message && message.commit >= promotion;
  script.drop({ to: c, where: knowsOfCommit });
  const toB = script.drop({ to: b, where: knowsOfCommit });
  script.until(() => a.driver.lastIndex > promotion);
  b.storage.append(a.entries.slice(-1), null, () => {});
  b.restart();
  toB.end();
  script.until(() => a.status.raft.promoting === undefined);
  electAfterPowerCut(script, b, c);
});

for (const [voters, state] of [
  [3, 'done'],
  [4, 'timeout'],
  [5, 'done'],
] as const) {
  test(`an unconfirmed forced removal of one of ${voters} voters succeeds only if the majority keeps its size`, () => {
    const { script, a, b } = withLeader({ voters });
    const removal = a.driver.lastIndex + 1;
    script.drop({ where: message => 'commit' in message && message.commit >= removal });
    assert.is(script.ended(a.control({ kind: 'remove', node: b.node, force: true })).state, state);
    if (state === 'done')
      electAfterPowerCut(script, ...script.nodes.filter(node => node !== b).slice(-(voters + 1) / 2));
  });
}

for (const trouble of ['has died', 'has a full disk']) {
  test(`a learner that has caught up and then ${trouble} gets no vote until it works again`, () => {
    const { script, a, b } = withLeader({ voters: 1 });
    script.ended(a.control(add(b)));
    script.until(() => b.storage.lastIndex() === a.driver.lastIndex);
    if (trouble === 'has died') b.crash();
    else b.disk.becomes('full');
    script.advance(3 * ELECTION_MS);
    assert.equal([a.status.raft.learners, script.ended(a.write('incr n')).state], [[1], 'done']);
    b.disk.becomes('ok');
    b.restart();
    script.until(() => a.status.raft.voters.length === 2);
  });
}

for (const [delayMs, voters] of [
  [2 * HEARTBEAT_MS, 4],
  [2 * ELECTION_MS, 3],
] as const) {
  test(`under load, a learner that is ${delayMs} ms behind gets ${voters === 4 ? 'its' : 'no'} vote`, () => {
    const { script, a, d } = withLeader();
    script.delay(delayMs, { to: d });
    a.control(add(d));
    times(200, () => {
      a.write('incr n');
      script.advance(HEARTBEAT_MS / 2);
    });
    assert.is(a.status.raft.voters.length, voters);
    script.until(() => a.status.raft.voters.length === 4);
  });
}

test('two distant learners of an idle cluster do not keep each other behind', () => {
  const { script, a, d, e } = withLeader();
  for (const to of [d, e]) {
    script.delay(1.5 * ELECTION_MS, { to });
    a.control(add(to));
    script.advance(3 * HEARTBEAT_MS);
  }
  script.until(() => a.status.raft.voters.length === 5);
});

test('under load, a learner that is only a little behind slow voters gets its vote', () => {
  const { script, a, b, c, d } = withLeader();
  script.ended(a.control(add(d)));
  for (const from of [b, c]) script.delay(1.25 * ELECTION_MS, { from, type: 'AppendEntriesReply' });
  script.delay(1.75 * ELECTION_MS, { from: d, type: 'AppendEntriesReply' });
  times(200, () => {
    a.write('incr n');
    script.advance(HEARTBEAT_MS / 2);
  });
  assert.is(a.status.raft.voters.length, 4);
});

test.run();
