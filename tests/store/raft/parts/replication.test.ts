/** @module Tests which entries a leader sends, repeats and resends, and which heartbeats are quiet. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { entryBytes, RaftError, raftId } from '../../../../src/store/raft/index.ts';
import {
  broadcastCommitted,
  broadcastHeartbeat,
  broadcastMissing,
  replicate,
  sendAppend,
} from '../../../../src/store/raft/replication.ts';
import { entry, type NodeOptions } from '../single-node.ts';
import { type Bench, leading } from './bench.ts';

const ENTRY_BYTES = entryBytes(entry(2, 1, 'aaa'));

/** The entries 2 and 3 have three bytes each, and are on their way to both followers in one message. */
function inFlight(options: NodeOptions = {}): Bench {
  const bench = leading({ repeatBytes: 100, log: [1, 1, 1], commit: 1, ...options });
  bench.storage.append([entry(2, 1, 'aaa'), entry(3, 1, 'bbb')]);
  for (const id of [2, 3]) bench.member(id).sent(2, 6);
  return bench;
}

/** Calls `sendAppend` for member 2. Returns its result and its messages. */
const sendTo2 = (bench: Bench, allowEmpty = true): readonly unknown[] => [
  sendAppend(bench.state, bench.member(2), allowEmpty),
  ...bench.sent(),
];

test('a repeating message counts only its new entries as in flight, and uses up one repeat', () => {
  const bench = inFlight();
  bench.append('c');
  bench.state.log.commitTo(2);
  bench.set(2, { repeats: 2 });
  assert.equal(sendTo2(bench), [true, '2: after 1 [2,3,4]']);
  const { next, inflights, sentCommit } = bench.member(2);
  const { repeats } = bench.link(2);
  assert.equal([next, inflights.count, inflights.bytes, sentCommit, repeats], [5, 2, 7, 2, 1]);
});

test('entries are repeated only if all of them fit, and a full window takes no new ones', () => {
  for (const [options, sent, repeats] of [
    [{ repeatBytes: 6 }, '2: after 1 [2,3,4]', 0],
    [{ repeatBytes: 5 }, '2: after 3 [4]', 1],
    [{ maxSizePerMessageBytes: 3 * ENTRY_BYTES }, '2: after 1 [2,3,4]', 0],
    [{ maxSizePerMessageBytes: 2 * ENTRY_BYTES }, '2: after 3 [4]', 1],
    [{ maxInflightMessages: 1 }, '2: after 1 [2,3]', 0],
  ] as const) {
    const bench = inFlight(options);
    bench.append('c');
    bench.set(2, { repeats: 1, flowPaused: false });
    assert.equal([...sendTo2(bench), bench.link(2).repeats], [true, sent, repeats]);
  }
});

test('a message uses up no repeat if nothing is in flight, and none leaves only to repeat entries', () => {
  const idle = leading({ repeatBytes: 100 });
  idle.append('a');
  const waiting = inFlight();
  for (const bench of [idle, waiting]) bench.set(2, { repeats: 1 });
  assert.equal([...sendTo2(idle), idle.link(2).repeats], [true, '2: after 1 [2]', 1]);
  assert.equal([sendTo2(waiting, false), sendTo2(waiting)], [[false], [true, '2: after 1 [2,3]']]);
});

test('compacted entries are neither repeated nor resent', () => {
  const bench = inFlight();
  bench.state.log.commitTo(2);
  bench.storage.compact(2);
  bench.append('c');
  bench.set(2, { repeats: 1 });
  assert.equal(sendTo2(bench), [true, '2: after 3 [4]']);
  bench.state.flow.resendTo(bench.member(2));
  assert.equal(bench.sent(), []);
});

test('an empty message leaves only if the caller allows it', () => {
  const probed = leading();
  probed.set(2, { state: 'probe' });
  assert.equal([sendTo2(probed, false), sendTo2(probed)], [[false], [true, '2: after 1 []']]);
  const full = inFlight({ maxInflightMessages: 1 });
  full.append('c');
  full.set(2, { flowPaused: false });
  assert.equal(
    [sendTo2(full, false), sendTo2(full), sendTo2(full)],
    [[false], [true, '2: after 3 []'], [false]],
  );
});

test('a member behind the log gets a snapshot if it has replied and a snapshot exists', () => {
  for (const [recentActive, hasSnapshot, result] of [
    [true, true, [true, '2: InstallSnapshot']],
    [false, true, [false]],
    [true, false, [false]],
  ] as const) {
    const bench = leading({ snapshot: { index: 5, term: 1 } });
    if (!hasSnapshot) bench.storage.available = null;
    bench.set(2, { match: 2, next: 3, recentActive });
    assert.equal(sendTo2(bench), result);
  }
});

test('a member with a full window gets a snapshot if the entry before its next one is compacted', () => {
  const bench = leading({ snapshot: { index: 5, term: 1 }, maxInflightMessages: 1 });
  bench.set(2, { match: 2, next: 4 });
  bench.member(2).inflights.add(3, 1);
  assert.equal(sendTo2(bench), [true, '2: InstallSnapshot']);
});

test('no other error of the storage counts as a compaction', () => {
  const bench = leading({ log: [1, 1], commit: 1 });
  bench.storage.entries = () => {
    throw new RaftError('invariant-violated', 'the log is damaged');
  };
  assert.throws(() => sendTo2(bench), /the log is damaged/);
});

test('a resend counts as unanswered, and a member gets 32 at most', () => {
  const bench = inFlight();
  bench.set(2, { unanswered: 31 });
  bench.set(3, { unanswered: 32 });
  bench.state.flow.resend();
  assert.equal(
    [bench.sent(), [1, 2, 3].map(id => bench.link(id).unanswered)],
    [['2: after 1 [2,3]'], [0, 32, 32]],
  );
});

test('a resend skips members that have the next entry or receive a snapshot, and needs an uncommitted entry', () => {
  const bench = inFlight();
  bench.set(2, { match: 2 });
  bench.set(3, { state: 'snapshot' });
  bench.state.flow.resend();
  assert.equal(bench.sent(), []);
  const committed = inFlight();
  committed.state.log.commitTo(3);
  committed.state.flow.resend();
  assert.equal(committed.sent(), []);
});

test('a resend ends the deferral only if a member of the chosen majority has left one unanswered', () => {
  for (const [silent, deferred] of [
    [2, []],
    [3, [3]],
  ] as const) {
    const bench = inFlight();
    bench.set(3, { isDeferred: true });
    bench.set(silent, { unanswered: 1 });
    bench.state.flow.resend();
    assert.equal(bench.those('isDeferred'), deferred);
  }
});

test('a request for a resend counts as a reply', () => {
  const bench = inFlight();
  bench.set(2, { unanswered: 5 });
  bench.state.flow.resendTo(bench.member(2));
  assert.equal([bench.sent(), bench.link(2).unanswered], [['2: after 1 [2,3]'], 0]);
});

test('a rejection goes back to match, untells the commit, and makes the next 256 messages repeat', () => {
  const bench = inFlight();
  const [{ flow }, member] = [bench.state, bench.member(2)];
  member.sentCommit = 3;
  assert.equal([flow.stepBack(member, 1), bench.link(2).repeats, member.next], [false, 0, 4]);
  assert.ok(flow.stepBack(member, 3));
  const { state, next, sentCommit, inflights } = member;
  assert.equal(
    [state, next, sentCommit, inflights.count, bench.link(2).repeats],
    ['replicate', 2, 1, 0, 256],
  );
});

test('after a resend, only the rejection of a later message is news, until a heartbeat is answered', () => {
  const bench = inFlight();
  const [{ flow }, member] = [bench.state, bench.member(2)];
  flow.stepBack(member, 3);
  member.sent(3, 9);
  assert.equal(
    [3, 4, 4].map(rejected => flow.stepBack(member, rejected)),
    [false, true, false],
  );
  flow.heartbeatAnswered(member, 0, false);
  assert.ok(flow.stepBack(member, 2));
});

test('a resend also brings the entries that were never sent, in a message of their own', () => {
  for (const [bench, sent] of [
    [inFlight(), ['2: after 1 [2,3]', '2: after 3 [4]']],
    [leading({ repeatBytes: 100 }), ['2: after 1 [2]']],
  ] as const) {
    bench.append('c');
    bench.state.flow.resendTo(bench.member(2));
    assert.equal(bench.sent(), sent);
  }
});

test('a resend to a probed member is one probe, also if that has no entries', () => {
  for (const [next, sent] of [
    [3, '2: after 2 [3]'],
    [4, '2: after 3 []'],
  ] as const) {
    const bench = inFlight();
    bench.set(2, { state: 'probe', next, flowPaused: true });
    bench.state.flow.resendTo(bench.member(2));
    assert.equal(bench.sent(), [sent]);
  }
});

test('a proposal reaches a member with a full window as an empty message', () => {
  const bench = inFlight({ maxInflightMessages: 1 });
  bench.append('c');
  bench.set(2, { flowPaused: false });
  replicate(bench.state, 1);
  assert.equal(bench.sent(), ['2: after 3 []']);
});

test('a catch-up brings the commit index and all entries to each member that lacks it, also to a deferred one', () => {
  const bench = leading({ voters: [1, 2, 3, 4], log: [1, 1, 1], maxSizePerMessageBytes: 1 });
  bench.set(3, { match: 1, next: 2, sentCommit: 1, isDeferred: true });
  bench.set(4, { sentCommit: 2 });
  broadcastCommitted(bench.state);
  assert.equal(bench.sent(), ['3: after 1 [2]', '3: after 2 [3]', '4: after 3 []']);
});

test('missing entries go neither to the leader, nor to a deferred member, nor to one that has them', () => {
  const bench = leading({ voters: [1, 2, 3, 4] });
  bench.append('a');
  bench.set(3, { isDeferred: true });
  bench.set(4, { next: 3 });
  broadcastMissing(bench.state);
  assert.equal(bench.sent(), ['2: after 1 [2]']);
});

test('a heartbeat is quiet only for a replicating member that has replied or is spared, and knows everything', () => {
  for (const [fields, kind] of [
    [{}, 'quiet'],
    [{ isDeferred: true }, 'quiet'],
    [{ recentActive: false, isReplyOptional: true }, 'quiet'],
    [{ recentActive: false }, 'Heartbeat'],
    [{ state: 'probe' }, 'Heartbeat'],
    [{ match: 0 }, 'Heartbeat'],
    [{ sentCommit: 0 }, 'Heartbeat'],
  ] as const) {
    const bench = leading({ voters: [1, 2] });
    bench.set(2, fields);
    broadcastHeartbeat(bench.state);
    assert.equal(bench.sent(), [`2: ${kind}`], JSON.stringify(fields));
  }
});

test('no heartbeat is quiet during a transfer, or while an entry is not committed', () => {
  const transferring = leading({ voters: [1, 2] });
  transferring.state.transferee = raftId(2);
  const uncommitted = leading({ voters: [1, 2], log: [1, 1], commit: 1 });
  uncommitted.set(2, { match: 2, next: 3 });
  for (const bench of [transferring, uncommitted]) {
    broadcastHeartbeat(bench.state);
    assert.equal([bench.sent(), bench.member(2).sentCommit], [['2: Heartbeat'], 1]);
  }
});

test.run();
