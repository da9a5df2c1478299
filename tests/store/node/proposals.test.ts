/**
 * Tests batches in flight: when they count as exposed, when they are sent again, and when they are answered.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { resolveOptions } from '../../../src/store/node/driver-options.js';
import { nodeIndex, raftIdOf } from '../../../src/store/node/peer-id.js';
import type { Outcome } from '../../../src/store/node/requests/outcome.js';
import { Proposals } from '../../../src/store/node/writes/proposals.js';

const SELF = raftIdOf(nodeIndex(0));
const LEADER = raftIdOf(nodeIndex(1));
const LIMITS = { inFlight: 4, timeoutTicks: 100, largeBytes: 25, largeResendTicks: 10 };

function fixture(count: number, bytes = 10): { readonly proposals: Proposals; readonly outcomes: Outcome[] } {
  const outcomes: Outcome[] = [];
  const proposals = new Proposals(LIMITS, outcome => outcomes.push(outcome));
  for (let i = 1; i <= count; i++) proposals.add(100 + i, i, new Uint8Array(bytes).fill(i), 0);
  return { proposals, outcomes };
}

const sequences = (proposals: Proposals, tick: number): readonly number[] =>
  proposals.toSend(tick).map(({ sequence }) => sequence);

test('no more than the window leave; the next go when the oldest is answered', () => {
  const { proposals, outcomes } = fixture(6);
  assert.equal(sequences(proposals, 0), [1, 2, 3, 4]);
  proposals.markSent(proposals.toSend(0), LEADER, 1, 0);
  assert.equal(sequences(proposals, 0), []);
  proposals.applied(2, [], 7, 1);
  assert.equal(sequences(proposals, 0), [], 'the oldest is still open');
  proposals.applied(1, ['v'], 8, 1);
  assert.equal(sequences(proposals, 0), [5, 6]);
  assert.equal(outcomes[1], { kind: 'done', id: 101, replies: ['v'], index: 8, term: 1 });
  assert.is(proposals.bytes, 40);
});

test('a resend takes the oldest forwarded batches that are still open, up to the size of a large batch', () => {
  const { proposals } = fixture(4);
  const resent = (): readonly unknown[] => proposals.toResend(LEADER).map(data => data[0]);
  assert.equal(resent(), []);
  proposals.markSent(proposals.toSend(0), LEADER, 1, 0);
  assert.equal(resent(), [1, 2]);
  proposals.applied(2, [], 7, 1);
  assert.equal([resent(), proposals.exchange], [[1, 3], { sent: 4, answered: 0 }]);
  proposals.applied(1, [], 8, 1);
  assert.equal([resent(), proposals.exchange], [[3, 4], { sent: 4, answered: 2 }]);
});

test('a large forwarded batch is sent again after a while, each time after twice as long', () => {
  const { proposals } = fixture(1, 30);
  const sentAt: number[] = [];
  for (let tick = 0; tick < 100; tick++) {
    proposals.tick(tick, SELF, 'no-leader');
    const due = proposals.toSend(tick);
    if (due.length === 0) continue;
    sentAt.push(tick);
    proposals.markSent(due, LEADER, 1, tick);
  }
  assert.equal(sentAt, [0, 10, 30, 70]);
});

test('what this node appended itself waits while it leads, and goes out again under another leader', () => {
  const { proposals } = fixture(1);
  proposals.markSent(proposals.toSend(0), SELF, 1, 0);
  for (let tick = 1; tick < 60; tick++) proposals.tick(tick, SELF, 'no-leader');
  assert.equal(sequences(proposals, 60), []);
  proposals.leaderChanged(LEADER, 2, 64);
  assert.equal(sequences(proposals, 63), []);
  assert.equal(
    proposals.toSend(64).map(({ sequence, fresh }) => ({ sequence, fresh })),
    [{ sequence: 1, fresh: false }],
  );
});

test('a batch for a former leader goes out as soon as an entry of the new term is applied', () => {
  const { proposals } = fixture(1);
  proposals.markSent(proposals.toSend(0), SELF, 1, 0);
  proposals.leaderChanged(LEADER, 2, 20);
  proposals.termApplied();
  assert.equal(sequences(proposals, 1), [1]);
  proposals.markSent(proposals.toSend(1), LEADER, 2, 1);
  proposals.notAppended(1, LEADER, 1);
  proposals.termApplied();
  assert.equal(sequences(proposals, 1), [], 'a refused batch still waits for the next tick');
});

test('a refusal of one copy lets the batch be tried again, but only by whom it was sent to', () => {
  const { proposals } = fixture(1);
  proposals.markSent(proposals.toSend(0), LEADER, 1, 0);
  proposals.notAppended(1, SELF, 3);
  assert.equal(sequences(proposals, 5), []);
  proposals.notAppended(1, LEADER, 3);
  assert.equal(sequences(proposals, 3), []);
  assert.equal(sequences(proposals, 4), [1]);
});

test('at the deadline: unknown when exposed, else refused with the reason', () => {
  const { proposals, outcomes } = fixture(2);
  const [first] = proposals.toSend(0);
  assert.ok(first !== undefined);
  proposals.markSent([first], LEADER, 1, 0);
  proposals.tick(100, SELF, 'no-leader');
  assert.equal(
    outcomes.map(({ kind, id }) => [kind, id]),
    [
      ['unknown', 101],
      ['refused', 102],
    ],
  );
  assert.is(proposals.count, 0);
  assert.is(proposals.bytes, 0);
});

test('a batch that was applied while it waited for another try is not sent any more', () => {
  const { proposals, outcomes } = fixture(2);
  proposals.markSent(proposals.toSend(0).slice(0, 1), LEADER, 1, 0);
  proposals.notAppended(1, LEADER, 3);
  proposals.applied(1, [], 5, 1);
  assert.is(outcomes[0]?.kind, 'done');
  assert.equal(sequences(proposals, 10), [2]);
});

test('an applied duplicate or a snapshot leaves exposed batches unknown; unexposed ones wait on', () => {
  const { proposals, outcomes } = fixture(3);
  proposals.markSent(proposals.toSend(0).slice(0, 2), LEADER, 1, 0);
  proposals.applied(1, null, 5, 1);
  proposals.superseded();
  assert.equal(
    outcomes.map(({ kind, id }) => [kind, id]),
    [
      ['unknown', 101],
      ['unknown', 102],
    ],
  );
  assert.equal(sequences(proposals, 0), [3]);
  proposals.refuseUnexposed('read-only', 'full');
  assert.is(outcomes[2]?.kind, 'refused');
});

test('options that make no sense are refused by name', () => {
  const good = {
    node: nodeIndex(0),
    raftId: SELF,
    epoch: 1,
    tickMs: 10,
    electionTicks: 10,
    heartbeatTicks: 2,
  };
  assert.is(resolveOptions(good).limits.proposalTimeoutTicks, 60);
  assert.throws(() => resolveOptions({ ...good, tickMs: 0 }), /tickMs must be positive/);
  assert.throws(() => resolveOptions({ ...good, limits: { batchBytes: -1 } }), /batchBytes/);
  assert.throws(() => resolveOptions({ ...good, electionTicks: 2 }), /greater than heartbeatTicks/);
});

const placeAll = (proposals: Proposals, at = LEADER, tick = 0): void =>
  proposals.markSent(proposals.toSend(tick), at, 1, tick);

/** Takes the outcomes so far, as words such as `refused 101 stopping`. */
const taken = (outcomes: Outcome[]): readonly string[] =>
  outcomes.splice(0).map(one => `${one.kind} ${one.id}${one.kind === 'refused' ? ` ${one.code}` : ''}`);

/** Batch 1 is at the leader, batch 2 was refused there and waits for a retry, and batch 3 has never left. */
function inEachState(): ReturnType<typeof fixture> {
  const { proposals, outcomes } = fixture(3);
  proposals.markSent(proposals.toSend(0).slice(0, 2), LEADER, 1, 0);
  proposals.notAppended(2, LEADER, 0);
  return { proposals, outcomes };
}

test('only the bytes of a batch that has never left may be changed in place', () => {
  const bytesOf = (sequence: number): Uint8Array => new Uint8Array(10).fill(sequence);
  assert.equal(inEachState().proposals.toSend(1), [
    { sequence: 3, data: bytesOf(3), fresh: true },
    { sequence: 2, data: bytesOf(2), fresh: false },
  ]);
});

test('a batch gets one timeout more for each 4 MiB', () => {
  const mebibytes = 4 * 1024 * 1024;
  for (const [bytes, deadlineTick] of [
    [mebibytes - 1, 107],
    [mebibytes, 207],
  ] as const) {
    const { proposals, outcomes } = fixture(0);
    proposals.add(1, 1, new Uint8Array(bytes), 7);
    proposals.tick(deadlineTick - 1, SELF, 'no-leader');
    assert.equal([outcomes, proposals.count, proposals.bytes], [[], 1, bytes]);
    proposals.tick(deadlineTick, SELF, 'no-quorum');
    assert.equal([taken(outcomes), sequences(proposals, deadlineTick)], [['refused 1 no-quorum'], []]);
  }
});

test('ticks that passed before a batch arrived do not count for it, and an extension counts for all', () => {
  const { proposals, outcomes } = fixture(2);
  proposals.beginTurn(5);
  proposals.add(103, 3, new Uint8Array(1), 0);
  proposals.beginTurn(7);
  proposals.extendDeadlines();
  const expired = [105, 106, 107, 108].map(tick => {
    proposals.tick(tick, SELF, 'no-leader');
    return [outcomes.splice(0).map(({ id }) => id), sequences(proposals, tick)];
  });
  assert.equal(expired, [
    [[], [1, 2, 3]],
    [[101, 102], [3]],
    [[], [3]],
    [[103], []],
  ]);
});

test('a hold lets only the named batch leave, also from beyond the window', () => {
  const { proposals } = fixture(6);
  proposals.holdAllBut(null);
  assert.equal(sequences(proposals, 0), []);
  proposals.holdAllBut(6);
  assert.equal(sequences(proposals, 0), [6]);
  proposals.releaseHeld();
  assert.equal(sequences(proposals, 0), [1, 2, 3, 4]);
});

test('the exchange counts the newest batch that has left, and is complete when no batch is open', () => {
  const { proposals } = inEachState();
  assert.equal(proposals.exchange, { sent: 2, answered: 0 });
  placeAll(proposals, LEADER, 1);
  assert.equal(proposals.exchange, { sent: 3, answered: 0 });
  for (const sequence of [1, 2, 3]) proposals.applied(sequence, [], sequence, 1);
  assert.equal(proposals.exchange, { sent: 3, answered: 3 });
});

test('news about a batch that has ended changes nothing', () => {
  const { proposals, outcomes } = fixture(2);
  const batches = proposals.toSend(0);
  proposals.applied(1, [], 5, 1);
  proposals.markSent(batches, LEADER, 1, 0);
  proposals.notAppended(1, LEADER, 0);
  proposals.applied(1, [], 6, 1);
  assert.equal([taken(outcomes), sequences(proposals, 9), proposals.bytes], [['done 101'], [], 10]);
});

test('a resend skips large batches and those of another leader, and ends at the first that does not fit', () => {
  for (const [sizes, resent] of [
    [[25], [25]],
    [
      [26, 10, 15],
      [10, 15],
    ],
    [[10, 16, 1], [10]],
  ] as const) {
    const { proposals } = fixture(0);
    for (const [at, size] of sizes.entries()) proposals.add(at, at + 1, new Uint8Array(size), 0);
    placeAll(proposals);
    assert.equal(
      [proposals.toResend(LEADER).map(({ length }) => length), proposals.toResend(SELF)],
      [resent, []],
    );
  }
});

test('ticks retry no small batch, none in the own log, and none that waits already', () => {
  for (const [bytes, at, due] of [
    [26, LEADER, [1]],
    [25, LEADER, []],
    [26, SELF, []],
  ] as const) {
    const { proposals } = fixture(1, bytes);
    placeAll(proposals, at);
    for (const tick of [10, 11]) proposals.tick(tick, SELF, 'no-leader');
    assert.equal(sequences(proposals, 11), due);
  }
});

test('the pause between the retries of a large batch doubles four times at most', () => {
  const proposals = new Proposals({ ...LIMITS, largeResendTicks: 1 }, () => {});
  proposals.add(1, 1, new Uint8Array(30), 0);
  const sentAt = Array.from({ length: 70 }, (_, tick) => tick).filter(tick => {
    proposals.tick(tick, SELF, 'no-leader');
    const isDue = sequences(proposals, tick).length > 0;
    placeAll(proposals, LEADER, tick);
    return isDue;
  });
  assert.equal(sentAt, [0, 1, 3, 7, 15, 31, 47, 63]);
});

test('a large batch that the leader has refused waits for its own tick', () => {
  const { proposals } = fixture(1, 30);
  placeAll(proposals);
  proposals.tick(9, SELF, 'no-leader');
  proposals.notAppended(1, LEADER, 9);
  assert.equal([sequences(proposals, 9), sequences(proposals, 10)], [[], [1]]);
});

test('a batch leaves again only if its leader or its term has changed', () => {
  for (const [leader, term, due] of [
    [LEADER, 1, [3, 2]],
    [LEADER, 2, [3, 2, 1]],
    [SELF, 1, [3, 2, 1]],
  ] as const) {
    const { proposals } = inEachState();
    proposals.leaderChanged(leader, term, 5);
    assert.equal([sequences(proposals, 4), sequences(proposals, 5)], [[3, 2], due]);
  }
});

test('an entry of the current term hastens no retry unless the leader has changed', () => {
  const { proposals } = inEachState();
  proposals.termApplied();
  assert.equal(sequences(proposals, 0), [3]);
});

test('a snapshot also ends a batch that waits for its retry', () => {
  const { proposals, outcomes } = inEachState();
  proposals.superseded();
  assert.equal(taken(outcomes), ['unknown 101', 'unknown 102']);
  assert.equal([sequences(proposals, 9), proposals.count, proposals.bytes], [[3], 1, 10]);
});

test('a certain refusal spares each batch that has ever left', () => {
  const { proposals, outcomes } = inEachState();
  proposals.refuseUnexposed('read-only', 'full');
  assert.equal(outcomes, [{ kind: 'refused', id: 103, code: 'read-only', message: 'full' }]);
  assert.equal([sequences(proposals, 9), proposals.count, proposals.bytes], [[2], 2, 20]);
});

test('a node that gives up ends every batch, and refuses only those that have never left', () => {
  const { proposals, outcomes } = inEachState();
  proposals.abandon('stopping', 'bye');
  assert.equal(outcomes, [
    { kind: 'unknown', id: 101, message: 'bye' },
    { kind: 'unknown', id: 102, message: 'bye' },
    { kind: 'refused', id: 103, code: 'stopping', message: 'bye' },
  ]);
  assert.equal([proposals.count, proposals.bytes], [0, 0]);
  proposals.add(104, 4, new Uint8Array(1), 0);
  assert.equal(sequences(proposals, 9), [4]);
});

test.run();
