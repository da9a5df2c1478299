/** @module Tests which membership changes a leader proposes, which it refuses, and when it promotes a learner. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HostList, ListedNode } from '../../../../src/store/kv/host-list.js';
import type { ControlDone } from '../../../../src/store/node/control.js';
import { Membership, membersOf } from '../../../../src/store/node/membership.js';
import { nodeIndex } from '../../../../src/store/node/peer-id.js';
import type { RollCall } from '../../../../src/store/node/roll-call.js';
import type { ConfChange } from '../../../../src/store/raft/types/conf-change.js';
import { RaftError } from '../../../../src/store/raft/types/errors.js';
import { Calls, id, membership, stub } from '../../../helpers/stubs.js';

/** Node 0 is the only member. */
function removalOf(node: number, hasList: boolean): string {
  const configuration = membership([1]);
  const changes = new Membership(stub({ id: 1, configuration }), stub({}), stub({}), configuration);
  const list = hasList ? { version: 1, founders: 1, hosts: [] } : undefined;
  let outcome = 'queued';
  const done: Parameters<Membership['remove']>[3] = result => {
    outcome = result.ok ? 'ok' : result.code;
  };
  changes.remove(nodeIndex(node), null, 100, done, list);
  return outcome;
}

test('the last voter stays, also if the removal comes with a list', () => {
  assert.equal([removalOf(0, false), removalOf(0, true)], ['refused', 'refused']);
});

test('a node that has never joined can still be removed from the list', () => {
  assert.equal([removalOf(1, false), removalOf(1, true)], ['bad-node', 'queued']);
});

/** Node 0, whose raft id is 1, leads in term 2. Its log ends at entry 10, and it has applied entry 7. */
function setUp(configuration = membership([1, 2, 3]), hosts: HostList | null = null) {
  const calls = new Calls();
  const events: unknown[] = [];
  const proposed: ConfChange[] = [];
  const messages: string[] = [];
  const raft = {
    id: 1,
    role: 'leader',
    term: 2,
    lastIndex: 10,
    appliedIndex: 7,
    commitIndex: 0,
    configuration,
    progress: [] as object[],
    errors: [] as Error[],
    status: () => ({ progress: raft.progress }),
    proposeConfChange: (change: ConfChange) => {
      const error = raft.errors.shift();
      if (error !== undefined) throw error;
      raft.lastIndex++;
      proposed.push(change);
      calls.add(change.operations.map(each => `${each.kind} ${each.id}`).join(', '));
    },
  };
  const machine = { hosts, level: 9, lastTerm: 2 };
  const host = { event: (event: unknown) => events.push(event) };
  const changes = new Membership(stub(raft), stub(host), machine, configuration);
  const done: ControlDone = result => {
    calls.add(result.ok ? `ok ${result.index}` : result.code);
    if (!result.ok) messages.push(result.message);
  };
  const roll = { timeoutTicks: 50, hasTimedOut: false, working: [1], poll: () => roll.working };
  return {
    changes,
    raft,
    machine,
    roll,
    rollCall: stub<RollCall>(roll),
    events,
    proposed,
    messages,
    calls,
    done,
    add: (node: number, incarnation = 0) => changes.add(nodeIndex(node), incarnation, 100, done),
    turn: (): string => {
      changes.propose();
      return calls.take();
    },
    tick: (nowTick: number, applied = 7): string => {
      changes.tick(nowTick, applied);
      return calls.take();
    },
  };
}

const listed = (node: number, more: Partial<ListedNode> = {}): ListedNode => ({
  node,
  host: 'a',
  incarnation: 0,
  isRemoved: false,
  ...more,
});

const listOf = (version: number, nodes?: readonly ListedNode[]): HostList => ({
  version,
  founders: 3,
  hosts: [{ id: 1, name: 'a', nodes: [0, 1, 2], incarnation: 0 }],
  ...(nodes === undefined ? {} : { nodes }),
});

const FOUNDERS = [listed(0), listed(1), listed(2)];

test('the members are the voters and the learners of both halves of a joint change', () => {
  const joint = { ...membership([1], { outgoing: [1, 2], learners: [3] }), learnersNext: [id(4)] };
  assert.equal([...membersOf(joint)], [1, 2, 3, 4]);
});

test('a node joins as a learner, and the request ends when exactly its entry takes effect', () => {
  const { changes, proposed, calls, add, turn } = setUp();
  assert.is(turn(), '');
  add(3, 2);
  assert.equal([turn(), turn()], ['add-learner 516', '']);
  assert.equal(proposed, [{ transition: 'auto', operations: [{ kind: 'add-learner', id: 516 }] }]);
  changes.changed(membership([1, 2, 3]), 10);
  assert.is(calls.take(), '');
  for (const _ of [1, 2]) changes.changed(membership([1, 2, 3], { learners: [516] }), 11);
  assert.is(calls.take(), 'ok 11');
});

test('changes are made one at a time, and one that is made already ends at once', () => {
  const { changes, calls, add, turn } = setUp();
  for (const node of [1, 3, 4]) add(node);
  assert.equal([turn(), turn(), turn()], ['ok 7', 'add-learner 4', '']);
  changes.changed(membership([1, 2, 3], { learners: [4] }), 11);
  assert.equal([calls.take(), turn()], ['ok 11', 'add-learner 5']);
});

test('only a leader outside joint consensus proposes a change', () => {
  const { raft, add, turn } = setUp(membership([1, 2, 3], { outgoing: [1, 2] }));
  add(3);
  assert.is(turn(), '');
  Object.assign(raft, { role: 'follower', configuration: membership([1, 2, 3]) });
  assert.is(turn(), '');
  raft.role = 'leader';
  assert.is(turn(), 'add-learner 4');
});

test('a dropped proposal is repeated in the next turn, and other errors are not hidden', () => {
  const { raft, add, turn } = setUp();
  add(3);
  const lookalike = Object.assign(new Error('lookalike'), { code: 'proposal-dropped' });
  raft.errors.push(
    new RaftError('invariant-violated', 'broken'),
    lookalike,
    new RaftError('proposal-dropped'),
  );
  assert.throws(turn, /broken/);
  assert.throws(turn, /lookalike/);
  assert.equal([turn(), turn()], ['', 'add-learner 4']);
});

test('a change whose entry was applied without an effect is proposed again', () => {
  const { add, turn, tick } = setUp();
  add(3);
  turn();
  assert.equal([tick(1, 10), turn()], ['', '']);
  assert.equal([tick(2, 11), turn()], ['', 'add-learner 4']);
});

test('a change ends once at its deadline', () => {
  const { add, turn, tick } = setUp();
  add(3);
  assert.equal([tick(99), tick(100), tick(101), turn()], ['', 'timeout', '', '']);
});

test('with the leadership, a proposed change ends as unknown and a waiting one as certainly not made', () => {
  const { changes, calls, add, turn } = setUp();
  for (const node of [3, 4]) add(node);
  turn();
  for (const _ of [1, 2]) changes.abandon();
  assert.is(calls.take(), 'timeout; not-leader');
});

test('at most 64 changes wait', () => {
  const { changes, calls, add } = setUp();
  for (let count = 0; count < 64; count++) add(3);
  assert.is(calls.take(), '');
  add(3);
  assert.is(calls.take(), 'refused');
  changes.abandon();
  assert.is(calls.take(), Array(64).fill('not-leader').join('; '));
});

test('each membership is an event with the numbers of nodes', () => {
  const { changes, events } = setUp();
  changes.changed(membership([1, 258], { outgoing: [1, 2], learners: [4] }), 5);
  assert.equal(events, [{ code: 'voters', voters: [0, 1], outgoing: [0, 1], learners: [3] }]);
});

test('a node has left when it stops being a member or a leader says so, but not before it has joined', () => {
  const [without, within] = [membership([2, 3]), membership([2, 3], { learners: [1] })];
  const hasLeftAfter = (start: typeof within, later: readonly (typeof within)[]): boolean => {
    const { changes } = setUp(start);
    for (const configuration of later) changes.changed(configuration, 5);
    return changes.hasLeft;
  };
  assert.equal(
    [
      hasLeftAfter(within, [within]),
      hasLeftAfter(within, [without]),
      hasLeftAfter(without, [without]),
      hasLeftAfter(without, [within]),
      hasLeftAfter(without, [within, without]),
    ],
    [false, true, false, false, true],
  );
  const { changes } = setUp();
  changes.onRemovedNotice();
  assert.is(changes.hasLeft, true);
});

test('a removal takes all incarnations of the node, and a second one has nothing left to do', () => {
  const { changes, raft, calls, done, turn } = setUp(membership([1, 2, 3], { learners: [258] }));
  for (const _ of [1, 2]) changes.remove(nodeIndex(1), null, 100, done);
  assert.is(turn(), 'remove 2, remove 258');
  raft.configuration = membership([1, 3]);
  changes.changed(raft.configuration, 11);
  assert.equal([calls.take(), turn()], ['ok 11', 'ok 7']);
});

test('a voter may be removed as long as another node votes', () => {
  const { changes, done, turn } = setUp(membership([1, 2]));
  changes.remove(nodeIndex(0), null, 100, done);
  assert.is(turn(), 'remove 1');
});

test('a removal waits for a majority of the remaining voters, among which the leaving node does not count', () => {
  const { changes, roll, rollCall, done, turn } = setUp(membership([1, 2, 3, 4, 5]));
  changes.remove(nodeIndex(4), rollCall, 100, done);
  roll.working = [1, 2, 5];
  assert.is(turn(), '');
  roll.working = [1, 2, 3];
  assert.is(turn(), 'remove 5');
});

test('a removal is refused once when the roll call ends without a majority, and names the silent nodes', () => {
  const { changes, roll, rollCall, messages, done, turn } = setUp(membership([1, 2, 3, 4]));
  changes.remove(nodeIndex(3), rollCall, 100, done);
  roll.hasTimedOut = true;
  assert.equal([turn(), turn()], ['refused', '']);
  assert.match(messages[0] ?? '', /^without node 3, only 1 of 3 voters .* remove nodes 1, 2, which/);
});

test('the removal of a learner needs no roll call', () => {
  const { changes, rollCall, done, turn } = setUp(membership([1, 2, 3], { learners: [4] }));
  changes.remove(nodeIndex(3), rollCall, 100, done);
  assert.is(turn(), 'remove 4');
});

const HOSTS = ['a', 'a', 'a', 'b', 'b'].map((host, node) => ({ node, host }));

test('the time of a roll call is added to the deadline', () => {
  const [node, host] = [setUp(), setUp(membership([1, 2, 3, 4, 5]))];
  node.changes.remove(nodeIndex(1), node.rollCall, 100, node.done);
  host.changes.checkHostRemoval({ host: 'b', residences: HOSTS }, host.rollCall, 100, host.done);
  for (const { tick } of [node, host]) assert.equal([tick(149), tick(150)], ['', 'timeout']);
});

test('a check of a removal fails as the removal would, and proposes nothing', () => {
  const { changes, roll, rollCall, calls, done, turn } = setUp();
  changes.checkRemoval(nodeIndex(7), rollCall, 100, done);
  assert.is(calls.take(), 'bad-node');
  changes.checkRemoval(nodeIndex(2), rollCall, 100, done);
  assert.is(turn(), '');
  roll.working = [1, 2];
  assert.is(turn(), 'ok 7');
});

test('a host may leave if a majority of the voters on the other hosts works', () => {
  const { changes, roll, rollCall, messages, done, turn } = setUp(membership([1, 2, 3, 4, 5]));
  for (const _ of [1, 2]) changes.checkHostRemoval({ host: 'b', residences: HOSTS }, rollCall, 100, done);
  roll.working = [1, 4, 5];
  assert.is(turn(), '');
  roll.hasTimedOut = true;
  assert.is(turn(), 'refused');
  assert.match(messages[0] ?? '', /^without host b, only 1 of 3 voters/);
  roll.working = [1, 2];
  assert.is(turn(), 'ok 7');
});

test('the host with the last voters may not leave', () => {
  const { changes, rollCall, calls, done, turn } = setUp(membership([1, 2, 3], { learners: [4] }));
  changes.checkHostRemoval({ host: 'a', residences: HOSTS }, rollCall, 100, done);
  assert.is(calls.take(), 'refused');
  changes.abandon();
  assert.is(turn(), '');
});

test('a list of hosts travels with a change that changes no member, and is not set twice', () => {
  const { changes, machine, proposed, calls, done, turn } = setUp();
  const list = listOf(1);
  for (const _ of [1, 2]) changes.setHosts(list, [], 100, done);
  turn();
  const context = new TextEncoder().encode(JSON.stringify(list));
  assert.equal(proposed, [{ transition: 'auto', operations: [{ kind: 'update', id: 1 }], context }]);
  machine.hosts = listOf(1);
  changes.changed(membership([1, 2, 3]), 11);
  assert.equal([calls.take(), turn()], ['ok 11', 'ok 7']);
});

test('a list must be the next version, and a refused one does not hold up the next', () => {
  for (const current of [0, 3]) {
    const { changes, done, turn } = setUp(undefined, current === 0 ? null : { ...listOf(3), founders: 1 });
    for (const step of [0, 2, 1]) changes.setHosts(listOf(current + step), [], 100, done);
    assert.equal([turn(), turn(), turn()], ['outdated', 'outdated', 'update 1']);
  }
});

test('a list waits until the leader has applied its own term, and for level 8, or 9 if it has nodes', () => {
  for (const [list, level] of [
    [listOf(1), 8],
    [listOf(1, FOUNDERS), 9],
  ] as const) {
    const { changes, machine, done, turn } = setUp();
    changes.setHosts(list, [], 100, done);
    machine.level = level - 1;
    assert.is(turn(), '');
    Object.assign(machine, { level, lastTerm: 1 });
    assert.is(turn(), '');
    machine.lastTerm = 2;
    assert.is(turn(), 'update 1');
  }
});

test('a change without a list waits for the own term only if a list has the nodes', () => {
  for (const [hosts, first, second] of [
    [null, 'add-learner 4', ''],
    [listOf(1), 'add-learner 4', ''],
    [listOf(1, [...FOUNDERS, listed(3)]), '', 'add-learner 4'],
  ] as const) {
    const { machine, add, turn } = setUp(undefined, hosts);
    machine.lastTerm = 1;
    add(3);
    assert.is(turn(), first);
    machine.lastTerm = 2;
    assert.is(turn(), second);
  }
});

test('a list removes the learners of the leaving nodes, and is refused if one of them votes', () => {
  const { changes, messages, done, turn } = setUp(membership([1, 2, 3], { learners: [4, 5, 6] }));
  const nodes = [...FOUNDERS, listed(3, { isRemoved: true }), listed(4), listed(5, { isRemoved: true })];
  changes.setHosts(listOf(1, nodes), [2, 3, 5].map(nodeIndex), 100, done);
  changes.setHosts(listOf(1, nodes), [3].map(nodeIndex), 100, done);
  changes.setHosts(listOf(1, nodes), [3, 5].map(nodeIndex), 100, done);
  assert.equal([turn(), turn(), turn()], ['refused', 'refused', 'remove 4, remove 6']);
  assert.match(messages[0] ?? '', /^node 2 has become a voter/);
  assert.match(messages[1] ?? '', /invalid: node 5 is a member/);
});

test('a list that has the leader as removed is refused, although its change names the leader', () => {
  const { changes, done, turn } = setUp();
  changes.setHosts(listOf(1, [listed(0, { isRemoved: true }), listed(1), listed(2)]), [], 100, done);
  assert.is(turn(), 'refused');
});

test('a removal sets its list in the same entry, also for a node that has never joined', () => {
  for (const [node, nodes, change] of [
    [2, [listed(0), listed(1), listed(2, { isRemoved: true })], 'remove 3'],
    [3, [...FOUNDERS, listed(3, { isRemoved: true })], 'update 1'],
  ] as const) {
    const { changes, proposed, done, turn } = setUp(undefined, listOf(1, [...FOUNDERS, listed(3)]));
    changes.remove(nodeIndex(node), null, 100, done, listOf(2, nodes));
    assert.is(turn(), change);
    assert.equal(JSON.parse(new TextDecoder().decode(proposed[0]?.context)), listOf(2, nodes));
  }
});

test('only the listed incarnation of a node may join', () => {
  const nodes = [...FOUNDERS, listed(3, { incarnation: 1 }), listed(4, { isRemoved: true })];
  const { add, turn } = setUp(undefined, listOf(1, nodes));
  add(3, 0);
  add(3, 2);
  add(4);
  add(5);
  add(3, 1);
  assert.equal(Array.from({ length: 5 }, turn), [...Array(4).fill('outdated'), 'add-learner 260']);
});

test('without a new list, a node may leave only if none of its members is the listed incarnation', () => {
  for (const [entry, result] of [
    [listed(2), 'outdated'],
    [listed(2, { incarnation: 1 }), 'outdated'],
    [listed(2, { incarnation: 2 }), 'remove 3, remove 259'],
    [listed(2, { isRemoved: true }), 'remove 3, remove 259'],
  ] as const) {
    const hosts = listOf(1, [listed(0), listed(1), entry]);
    const { changes, done, turn } = setUp(membership([1, 2, 3], { learners: [259] }), hosts);
    changes.remove(nodeIndex(2), null, 100, done);
    assert.is(turn(), result);
  }
});

const KEEPS_UP = { isLearner: true, recentActive: true, state: 'replicate', match: 8 };

/** The commit index was 8 at the last tick, and is 9 now. */
function withLearners(learners: readonly number[], hosts: HostList | null = null) {
  const node = setUp(membership([1, 2, 3], { learners }), hosts);
  node.raft.commitIndex = 8;
  node.tick(0);
  node.raft.commitIndex = 9;
  node.raft.progress = learners.map(learner => ({ id: learner, ...KEEPS_UP }));
  return node;
}

test('a learner is promoted if it answers, replicates, and has the commit index of the last tick', () => {
  for (const [fields, change] of [
    [{}, 'add-voter 4'],
    [{ match: 7 }, 'add-voter 5'],
    [{ isLearner: false }, 'add-voter 5'],
    [{ recentActive: false }, 'add-voter 5'],
    [{ state: 'probe' }, 'add-voter 5'],
  ] as const) {
    const { raft, turn, tick } = withLearners([4, 5]);
    raft.progress[0] = { id: 4, ...KEEPS_UP, ...fields };
    tick(1);
    assert.is(turn(), change, JSON.stringify(fields));
  }
});

test('a new incarnation replaces the former ones with its promotion', () => {
  const { turn, tick } = withLearners([514, 258]);
  tick(1);
  assert.is(turn(), 'add-voter 514, remove 2, remove 258');
});

test('only the listed incarnation is promoted, if a list has the nodes', () => {
  for (const [learners, hosts, change] of [
    [[4], listOf(1), 'add-voter 4'],
    [[4, 260], listOf(1, [...FOUNDERS, listed(3, { incarnation: 1 })]), 'add-voter 260, remove 4'],
  ] as const) {
    const { turn, tick } = withLearners(learners, hosts);
    tick(1);
    assert.is(turn(), change);
  }
});

test('one tick queues one promotion, and none while another change waits', () => {
  const { changes, raft, turn, tick } = withLearners([4, 5]);
  for (const nowTick of [1, 2]) tick(nowTick);
  assert.is(turn(), 'add-voter 4');
  changes.changed(raft.configuration, 11);
  assert.is(turn(), '');
  const busy = withLearners([4]);
  busy.add(1);
  busy.tick(1);
  assert.equal([busy.turn(), busy.turn()], ['ok 7', '']);
});

test('a follower, and a leader in joint consensus, queue no promotion', () => {
  for (const fields of [
    { role: 'follower' },
    { configuration: membership([1, 2, 3], { outgoing: [1, 2], learners: [4] }) },
    { configuration: membership([1, 2, 3]) },
  ]) {
    const { raft, turn, tick } = withLearners([4]);
    const { role, configuration } = raft;
    Object.assign(raft, fields);
    tick(1);
    Object.assign(raft, { role, configuration });
    assert.is(turn(), '');
  }
});

test('a promotion is given up if the learner has gone, or after a thousand ticks', () => {
  const gone = withLearners([4]);
  gone.tick(1);
  gone.raft.configuration = membership([1, 2, 3]);
  gone.add(4);
  assert.equal([gone.turn(), gone.turn()], ['', 'add-learner 5']);
  for (const [nowTick, change] of [
    [1000, 'add-voter 4'],
    [1001, ''],
  ] as const) {
    const { raft, turn, tick } = withLearners([4]);
    tick(1);
    raft.progress = [];
    tick(nowTick);
    assert.is(turn(), change);
  }
});

test.run();
