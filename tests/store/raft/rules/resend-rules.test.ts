/** Tests the rules for sending messages again over links that lose messages, if `repeatBytes` is on. */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { type Message, raftId } from '../../../../src/store/raft/index.ts';
import { appendReply, heartbeatReply, ofType, rejection, type SingleNode } from '../single-node.ts';
import { inRole, leader, unreachable } from '../standing-nodes.ts';

const rules = suite('sending again');

const REPEAT_BYTES = 100;

const lossy = (): SingleNode => leader({ repeatBytes: REPEAT_BYTES });

/** Formats messages as receiver, previous index, and number of entries. */
const appends = (messages: readonly Message[]): readonly (readonly number[])[] =>
  ofType(messages, 'AppendEntries').map(one => [one.to, one.prevLogIndex, one.entries.length]);

const resent = (node: SingleNode): readonly (readonly number[])[] => {
  node.core.resend();
  return appends(node.flush());
};

rules('a rejection of pipelined entries sends everything after the match again, and sending goes on', () => {
  const node = lossy();
  node.propose('a');
  node.propose('b');
  assert.equal(appends(node.step(rejection(2, 1, 2, 1, 1))), [[2, 1, 2]]);
  assert.equal([node.progress(2).state, node.progress(2).isPaused], ['replicate', false]);
  assert.is(node.progress(2).next, 4);
});

rules('what was on its way at a loss is rejected too, and answered once', () => {
  const node = lossy();
  node.propose('a');
  node.propose('b');
  node.propose('c');
  assert.equal(appends(node.step(rejection(2, 1, 2, 1, 1))), [[2, 1, 3]]);
  assert.equal(appends(node.step(rejection(2, 1, 3, 1, 1))), []);
});

rules(
  'after the answer to a heartbeat a rejection counts again: what was sent again may be lost as well',
  () => {
    const node = lossy();
    node.propose('a');
    node.propose('b');
    node.step(rejection(2, 1, 2, 1, 1));
    node.propose('c'.repeat(REPEAT_BYTES));
    assert.equal(appends(node.step(heartbeatReply(2, 1))), [[2, 4, 0]], 'too much to be repeated');
    assert.equal(appends(node.step(rejection(2, 1, 3, 1, 1))), [[2, 1, 3]]);
  },
);

rules('after a loss the next entries bring along what is not acknowledged', () => {
  const node = lossy();
  node.propose('a');
  node.propose('b');
  node.step(rejection(2, 1, 2, 1, 1));
  assert.equal(appends(node.propose('c')), [
    [2, 1, 3],
    [3, 3, 1],
  ]);
  assert.is(node.progress(2).next, 5);
  node.step(appendReply(2, 1, 3));
  assert.equal(appends(node.propose('d')), [
    [2, 3, 2],
    [3, 4, 1],
  ]);
});

rules('above the limit nothing is repeated', () => {
  const node = lossy();
  node.propose('a');
  node.propose('b');
  node.step(rejection(2, 1, 2, 1, 1));
  node.propose('c'.repeat(REPEAT_BYTES));
  assert.equal(appends(node.propose('d'))[0], [2, 4, 1]);
});

rules('after a loss, entries that need several messages leave once', () => {
  const node = leader({ repeatBytes: REPEAT_BYTES, maxSizePerMessageBytes: 1_000 });
  node.propose('a');
  node.propose('b');
  node.step(rejection(2, 1, 2, 1, 1));
  assert.equal(appends(node.propose('c'.repeat(1_000)))[0], [2, 3, 1]);
  node.step(heartbeatReply(2, 1));
  assert.equal(appends(node.step(rejection(2, 1, 3, 1, 1))), [
    [2, 1, 2],
    [2, 3, 1],
  ]);
});

rules('after many appends without a further loss nothing is repeated', () => {
  const node = lossy();
  node.propose('a');
  node.propose('b');
  node.step(rejection(2, 1, 2, 1, 1));
  for (let index = 4; index < 400; index += 1) {
    node.step(appendReply(2, 1, index - 2));
    node.propose('c');
  }
  assert.equal(appends(node.propose('d'))[0], [2, 399, 1]);
});

rules(
  'when nothing is acknowledged, the oldest entries leave again, without a change of the pipeline',
  () => {
    const node = lossy();
    node.propose('a');
    node.propose('b');
    const before = node.progress(2);
    assert.equal(resent(node), [
      [2, 1, 2],
      [3, 1, 2],
    ]);
    assert.equal(node.progress(2), before);
    assert.equal(appends(node.propose('c'))[0], [2, 3, 1], 'nothing was seen to be lost');
  },
);

rules('only to those who lack what is to be committed next, and at most the limit at a time', () => {
  const node = leader({ voters: [1, 2, 3, 4, 5], repeatBytes: REPEAT_BYTES });
  node.propose('a'.repeat(REPEAT_BYTES));
  node.propose('b');
  node.step(appendReply(2, 1, 3));
  assert.equal(resent(node).slice(0, 1), [[3, 1, 1]]);
  node.step(appendReply(3, 1, 3));
  assert.equal(resent(node), [], 'everything is committed');
});

rules('a probe is tried again', () => {
  const node = lossy();
  unreachable(node, 2);
  node.propose('a');
  assert.is(node.progress(2).isPaused, true);
  assert.equal(resent(node)[0], [2, 1, 1]);
  assert.equal(resent(node)[0], [2, 1, 1]);
});

rules('who never answers is left to the heartbeats, until it is heard', () => {
  const node = lossy();
  node.propose('a');
  let times = 0;
  while (resent(node).some(([to]) => to === 2)) {
    times += 1;
    assert.ok(times < 100, 'it ends');
  }
  assert.ok(times > 3);
  node.step(heartbeatReply(2, 1));
  assert.equal(resent(node), [[2, 1, 1]]);
});

rules(
  'a member that still waits gets its unacknowledged entries again, or else only the commit index',
  () => {
    const node = lossy();
    node.propose('a');
    node.step(appendReply(2, 1, 2));
    node.core.resendTo(raftId(3));
    node.core.resendTo(raftId(2));
    const messages = node.flush();
    assert.equal(appends(messages), [
      [3, 1, 1],
      [2, 2, 0],
    ]);
    assert.equal(
      ofType(messages, 'AppendEntries').map(({ commit }) => commit),
      [2, 2],
    );
  },
);

const BUDGET_BYTES = 64 * 1024;
const ENTRY_BYTES = BUDGET_BYTES / 4;

const resentTo2 = (node: SingleNode) => resent(node).filter(([to]) => to === 2);

/** Member 2 has one entry in flight, whose copies have spent its budget. */
function withSpentBudget(): SingleNode {
  const node = leader({ repeatBytes: BUDGET_BYTES });
  node.propose('a'.repeat(ENTRY_BYTES));
  for (let copy = 0; copy < 4; copy++) assert.equal(resentTo2(node), [[2, 1, 1]]);
  return node;
}

rules('without a budget the leader only asks, until delivered bytes pay for a copy', () => {
  const node = withSpentBudget();
  assert.equal(resentTo2(node), [[2, 2, 0]]);
  node.step(appendReply(2, 1, 2));
  node.propose('b'.repeat(ENTRY_BYTES / 8));
  assert.equal([resentTo2(node), resentTo2(node)], [[[2, 2, 1]], [[2, 3, 0]]]);
});

rules('a loss refills the budget only once for the same entries, and then the leader probes', () => {
  const node = withSpentBudget();
  const rejected = () => {
    node.step(heartbeatReply(2, 1));
    return appends(node.step(rejection(2, 1, 2, 1, 1)));
  };
  assert.equal(rejected(), [[2, 1, 1]]);
  let copies = 0;
  for (let round = 0; round < 20; round++) {
    node.core.lossProven(raftId(2));
    copies += rejected().filter(([, , entries]) => entries !== 0).length;
  }
  assert.ok(copies <= 4, `${copies} copies`);
  assert.is(node.progress(2).state, 'probe');
});

rules('without the setting a loss is probed, and nothing is sent again', () => {
  const node = leader();
  node.propose('a');
  node.propose('b');
  assert.equal(resent(node), []);
  node.step(rejection(2, 1, 2, 1, 1));
  assert.equal([node.progress(2).state, node.progress(2).isPaused], ['probe', true]);
});

for (const role of ['pre-candidate', 'candidate'] as const) {
  rules(`a ${role} sends the same vote requests again`, () => {
    const node = inRole('follower', { preVote: role === 'pre-candidate' });
    node.core.campaign();
    const requests = node.flush();
    assert.equal([node.core.role, requests.length], [role, 2]);
    node.core.resendVoteRequests();
    assert.equal(node.flush(), requests);
  });
}

rules.run();
