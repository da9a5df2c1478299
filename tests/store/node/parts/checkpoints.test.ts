/** @module Tests when nodes compare their hashes, and what they conclude. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Checkpoints, StateHashes, usualHash } from '../../../../src/store/node/checkpoints.js';
import type { ControlResult } from '../../../../src/store/node/control.js';
import type { StateHash } from '../../../../src/store/node/wire/messages.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';

/** Node 0, whose raft id is 1, has applied the log up to entry 5. Its hash is always `a`. */
function setUp(role: 'leader' | 'follower', voters = [1, 2, 3]) {
  const calls = new Calls();
  const raft = {
    id: 1,
    role,
    leader: role === 'leader' ? 1 : 2,
    term: 2,
    lastIndex: 5,
    configuration: membership(voters),
  };
  const messages: StateHash[] = [];
  const traced = new Calls();
  const comparisons: unknown[] = [];
  const machine = { lastApplied: 5, level: 9, isWithinEntry: false, hash: () => 'a' };
  const checkpoints = new Checkpoints(
    stub({
      raft,
      machine,
      phases: {
        compared: (comparison: { isDifferent: boolean }) => {
          comparisons.push(comparison);
          if (comparison.isDifferent) calls.add('differs');
        },
      },
      tracer: traced.methods('hash'),
      outbox: {
        add: (message: StateHash) => {
          messages.push(message);
          calls.add(`${message.hash || 'ask'} ${message.index} to ${message.to}`);
        },
      },
      host: {
        event: ({ index, nodes }: { index: number; nodes: number[] }) => calls.add(`alarm ${index} ${nodes}`),
      },
      options: {
        node: 0,
        tickMs: 10,
        heartbeatTicks: 4,
        electionTicks: 20,
        limits: { auditTicks: 100, stateHashEvery: 8 },
      },
    }),
  );
  return {
    checkpoints,
    raft,
    machine,
    calls,
    messages,
    traced,
    comparisons,
    receive: (from: number, index: number, hash: string) => checkpoints.receive(stub({ from, index, hash })),
    request: () =>
      checkpoints.request((result: ControlResult) =>
        calls.add(result.ok ? `ok ${result.index}` : result.code),
      ),
    apply: (index: number) => {
      machine.lastApplied = index;
      checkpoints.applied(index);
    },
  };
}

test('an index is evaluated when all members have reported, one repeats itself, or another index shows that no more will', () => {
  for (const [index, member, members, isEvaluated] of [
    [8, 4, 5, false],
    [8, 4, 4, true],
    [8, 1, 5, true],
    [16, 1, 5, true],
  ] as const) {
    const hashes = new StateHashes<number>();
    for (const [each, hash] of ['a', 'a', 'b'].entries())
      assert.equal(hashes.add(8, each + 1, hash, members), []);
    assert.equal(hashes.add(index, member, 'a', members), isEvaluated ? [3] : []);
  }
});

test('a late hash is compared at once, but does not replace a newer result, and a difference is news only once', () => {
  const hashes = new StateHashes<number>();
  for (const index of [8, 16]) for (const member of [1, 2]) hashes.add(index, member, 'a');
  assert.equal([hashes.add(8, 3, 'b'), hashes.add(16, 3, 'b', 3)], [[3], []]);
  hashes.add(8, 3, 'a');
  assert.equal(hashes.resultOf(3), { index: 16, isDifferent: true });
});

test('the hashes of 32 indexes are kept', () => {
  const hashes = new StateHashes<number>();
  for (let index = 1; index <= 33; index++) hashes.add(index, 1, 'a');
  assert.equal([hashes.add(1, 2, 'b'), hashes.resultOf(1)], [[], undefined]);
  assert.equal(hashes.add(2, 2, 'b'), [1, 2]);
  assert.equal(hashes.resultOf(1), { index: 2, isDifferent: true, isTie: true });
});

test('a follower sends each checkpoint to its leader, and its status has the last 16', () => {
  const { checkpoints, raft, calls, apply } = setUp('follower');
  for (const index of [7, 8, 9]) apply(index);
  assert.is(calls.take(), 'a 8 to 2');
  raft.leader = 0;
  for (let index = 16; index <= 136; index += 8) apply(index);
  assert.equal(
    [calls.take(), checkpoints.recent.length, checkpoints.recent[0]],
    ['', 16, { index: 16, hash: 'a' }],
  );
});

test('the leader raises an alarm for an outvoted member, but a tie outvotes nobody', () => {
  const { checkpoints, calls, receive, apply } = setUp('leader');
  apply(8);
  receive(2, 8, 'a');
  receive(3, 8, 'b');
  assert.is(calls.take(), 'alarm 8 2');
  assert.equal(
    [2, 3].map(member => checkpoints.isOutvoted(id(member))),
    [false, true],
  );
  apply(16);
  receive(2, 16, 'c');
  receive(3, 16, 'b');
  assert.equal([calls.take(), checkpoints.isOutvoted(id(3))], ['differs; alarm 16 0,1', false]);
});

test('a follower audits the index that its leader names, as soon as it has applied all of that entry', () => {
  const { machine, calls, receive, apply } = setUp('follower');
  receive(3, 5, '');
  machine.isWithinEntry = true;
  for (const index of [5, 8]) receive(2, index, '');
  assert.is(calls.take(), '');
  for (const index of [5, 6, 7, 8]) apply(index);
  assert.is(calls.take(), 'a 5 to 2; a 5 to 3; a 8 to 2; a 8 to 3');
  for (const from of [2, 3]) receive(from, 8, 'b');
  assert.is(calls.take(), 'differs');
});

test('a leader audits at each interval, but only at every sixth while the log does not grow', () => {
  const { checkpoints, raft, calls } = setUp('leader', [1, 2]);
  const audits: number[] = [];
  for (let tick = 0; tick <= 1400; tick++) {
    if (tick === 1350) raft.lastIndex++;
    checkpoints.beat(tick);
    if (calls.take().includes('ask')) audits.push(tick);
  }
  assert.equal(audits, [100, 700, 1300, 1400]);
});

test('a requested audit is repeated with growing pauses while there is a leader, and ends after ten seconds', () => {
  const { checkpoints, raft, calls, request } = setUp('follower');
  checkpoints.tick(100);
  request();
  assert.is(calls.take(), 'ask 5 to 2');
  const said: string[] = [];
  for (let tick = 101; tick <= 1200; tick++) {
    if (tick === 150) raft.leader = 0;
    checkpoints.tick(tick);
    const call = calls.take();
    if (call !== '') said.push(`${tick} ${call.split(' ')[0]}`);
  }
  assert.equal([said, checkpoints.isAwaited], [['104 ask', '112 ask', '128 ask', '1100 timeout'], false]);
});

test('a requested audit ends with a comparison of the present state or a later one, and waits a while after a tie', () => {
  for (const [hashes, result] of [
    [['a', 'b'], 'ok 5'],
    [['b', 'b'], 'refused'],
    [['b', 'c'], ''],
  ] as const) {
    const { checkpoints, calls, receive, request } = setUp('follower');
    request();
    for (const from of [1, 2, 3]) receive(from, 4, 'a');
    receive(2, 5, '');
    assert.ok(checkpoints.isAwaited);
    for (const [at, hash] of hashes.entries()) receive(at + 2, 5, hash);
    assert.is(/ok \d|refused/.exec(calls.take())?.[0] ?? '', result);
    checkpoints.tick(20);
    receive(2, 5, hashes[0]);
    assert.not.ok(checkpoints.isAwaited);
  }
});

test('an audit needs no peer in a cluster of one, needs the leader below level 6, and ends when the node stops', () => {
  const alone = setUp('leader', [1]);
  alone.request();
  assert.is(alone.calls.take(), 'ok 5');
  for (const [role, level, said] of [
    ['follower', 5, 'not-leader'],
    ['follower', 6, 'ask 5 to 2; stopping'],
    ['leader', 5, 'ask 5 to 2; a 5 to 2; stopping'],
  ] as const) {
    const { checkpoints, machine, calls, request } = setUp(role, [1, 2]);
    machine.level = level;
    request();
    checkpoints.abandon();
    assert.equal([calls.take(), checkpoints.isAwaited], [said, false]);
  }
});

test('a leader starts an audit when a follower asks for one', () => {
  const { calls, receive } = setUp('leader', [1, 2]);
  receive(2, 3, '');
  assert.is(calls.take(), 'ask 5 to 2; a 5 to 2');
});

test('the usual hash is the one that is more frequent than all others, wherever it stands', () => {
  for (const [hashes, usual] of [
    ['', null],
    ['a', 'a'],
    ['ab', null],
    ['abb', 'b'],
    ['aab', 'a'],
    ['abcc', 'c'],
    ['cabab', null],
    ['aabbbcc', 'b'],
  ] as const)
    assert.is(usualHash(hashes), usual, hashes);
});

test('a single hash is no comparison, and two are', () => {
  const hashes = new StateHashes<number>();
  for (const _ of [1, 2]) assert.equal(hashes.add(8, 1, 'a', 1), []);
  assert.is(hashes.resultOf(1), undefined);
  assert.equal(hashes.add(8, 2, 'a', 2), []);
  assert.equal(hashes.resultOf(1), { index: 8, isDifferent: false });
});

test('a late hash does not close the newest index', () => {
  const hashes = new StateHashes<number>();
  for (const member of [1, 2]) hashes.add(16, member, 'a');
  hashes.add(8, 3, 'a');
  hashes.add(16, 4, 'a');
  assert.is(hashes.resultOf(1), undefined);
});

test('a slower member decides a tie at the same index', () => {
  const hashes = new StateHashes<number>();
  hashes.add(8, 1, 'a');
  assert.equal(hashes.add(8, 2, 'b', 2), [1, 2]);
  assert.equal(hashes.add(8, 3, 'a', 2), []);
  assert.equal(
    [hashes.resultOf(1), hashes.resultOf(2)],
    [
      { index: 8, isDifferent: false },
      { index: 8, isDifferent: true },
    ],
  );
});

test('a member that was equal at its last comparison is news when it differs', () => {
  const hashes = new StateHashes<number>();
  for (const member of [1, 2, 3]) hashes.add(8, member, 'a', 3);
  for (const member of [1, 2]) hashes.add(16, member, 'a', 3);
  assert.equal(hashes.add(16, 3, 'b', 3), [3]);
});

test('a new node has no checkpoint, no audit and no outvoted peer', () => {
  const { checkpoints } = setUp('leader');
  const { recent, audited, comparison, isAwaited } = checkpoints;
  assert.equal(
    [recent, audited, comparison, isAwaited, checkpoints.isOutvoted(id(2))],
    [[], null, undefined, false, false],
  );
});

test('checkpoints, requests and audits carry the sender and its term, and checkpoints are traced', () => {
  const { checkpoints, messages, traced, receive, request, apply } = setUp('follower', [1, 2]);
  apply(8);
  request();
  receive(2, 9, '');
  apply(9);
  const envelope = { type: 'StateHash', from: 1, to: 2, term: 2 };
  assert.equal(messages, [
    { ...envelope, index: 8, hash: 'a' },
    { ...envelope, index: 8, hash: '' },
    { ...envelope, index: 9, hash: 'a' },
  ]);
  assert.equal(
    [traced.take(), checkpoints.recent, checkpoints.audited],
    ['hash 8 a', [{ index: 8, hash: 'a' }], { index: 9, hash: 'a' }],
  );
});

test('the phase hears of each comparison of this node once, and of no comparison among others', () => {
  const { checkpoints, calls, comparisons, receive, apply } = setUp('leader');
  for (const from of [2, 3]) receive(from, 4, 'a');
  apply(8);
  assert.equal(comparisons, []);
  for (const from of [2, 3]) receive(from, 8, 'a');
  receive(2, 4, 'a');
  const equal = { index: 8, isDifferent: false };
  assert.equal([comparisons, checkpoints.comparison, calls.take()], [[equal], equal, '']);
});

test('a follower waits for the last 32 audits that its leader has named', () => {
  const { calls, receive, apply } = setUp('follower', [1, 2]);
  for (let index = 9; index <= 41; index++) receive(2, index, '');
  for (const index of [9, 10]) apply(index);
  assert.is(calls.take(), 'a 10 to 2');
});

test('an audit ends the wait for its index and for earlier ones, but not for later ones', () => {
  const { calls, receive, apply } = setUp('follower', [1, 2]);
  for (const index of [6, 7, 9]) receive(2, index, '');
  for (const index of [7, 7, 6, 9]) apply(index);
  assert.is(calls.take(), 'a 7 to 2; a 9 to 2');
});

test('a follower repeats no request below level 6', () => {
  const { checkpoints, raft, machine, calls, request } = setUp('leader', [1, 2]);
  machine.level = 5;
  request();
  calls.take();
  Object.assign(raft, { role: 'follower', leader: 2 });
  checkpoints.tick(50);
  assert.equal([calls.take(), checkpoints.isAwaited], ['', true]);
});

test('a tie refuses a requested audit exactly one election timeout after the request', () => {
  const { checkpoints, calls, receive, request } = setUp('leader', [1, 2]);
  checkpoints.tick(100);
  request();
  for (const [tick, isAwaited] of [
    [119, true],
    [120, false],
  ] as const) {
    checkpoints.tick(tick);
    receive(2, 5, 'b');
    assert.equal([checkpoints.isAwaited, calls.take().includes('refused')], [isAwaited, !isAwaited]);
  }
});

test('a comparison of an earlier state does not end a requested audit, and one of a later state does', () => {
  const { checkpoints, calls, receive, request, apply } = setUp('follower', [1, 2]);
  receive(2, 5, '');
  apply(6);
  request();
  receive(2, 5, 'a');
  assert.equal([checkpoints.comparison?.index, checkpoints.isAwaited], [5, true]);
  receive(2, 7, '');
  apply(7);
  calls.take();
  receive(2, 7, 'a');
  assert.equal([calls.take(), checkpoints.isAwaited], ['ok 7', false]);
});

test.run();
