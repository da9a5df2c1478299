/** @module Tests what a host shows of the nodes on other hosts. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type NodeFacts, StatusBoard } from '../../../src/cluster/control/status/status-board.ts';
import type { HostReport } from '../../../src/cluster/hosts/host-report.ts';
import { RemoteNodes } from '../../../src/cluster/hosts/remote-nodes.ts';
import { Roster } from '../../../src/cluster/runtime/roster.ts';
import { PERFECT_LINK } from '../../../src/contract/link-faults.ts';
import type { LinkStatus } from '../../../src/contract/status/status.ts';
import { Calls, stub } from '../../helpers/stubs.ts';
import { residence } from './hosts-harness.ts';
import { inMemory } from './memory-links.ts';

const reached = (): boolean => true;
const unreached = (): boolean => false;

/** Node 1 lives on b, and node 2 on c. */
function setUp() {
  const calls = new Calls();
  const roster = new Roster({
    config: stub({ portStart: 5000, nodesPerServer: 3 }),
    founders: 3,
    directory: null,
    self: 'a',
    hosts: () => ({ version: 0, founders: 3, hosts: [] }),
    residences: [residence(1, 'b'), residence(2, 'c')],
  });
  const taking =
    (verb: string) =>
    (node: number, { writeLatency }: { writeLatency: Uint32Array | null }) =>
      calls.add(verb, node, writeLatency?.[3]);
  const board = stub<StatusBoard>({
    lastReport: () => null,
    adopt: taking('adopt'),
    report: taking('report'),
    routed: (messages: number, dropped: number, host: string) => totals.push([messages, dropped, host]),
    foreignEvent: ({ text }: { text: string }, atMs: number) => calls.add('event', text, atMs),
  });
  const totals: unknown[] = [];
  const remote = new RemoteNodes(roster);
  const receive = (host: string, report: Partial<HostReport>): string => {
    remote.receive(
      host,
      { sequence: 0, nodes: [], routed: { messages: 30, dropped: 4 }, events: [], ...report },
      board,
    );
    return calls.take();
  };
  return { roster, remote, receive, totals };
}

const unreported = (node: number, host: string): NodeFacts => ({
  state: 'starting',
  sinceMs: 0,
  restarts: 0,
  lastError: null,
  clockOffsetMs: 0,
  diskFault: null,
  mailboxDepth: 0,
  node,
  host,
  port: 5000 + node,
});

const running = (node: number, host: string): NodeFacts => ({
  ...unreported(node, host),
  state: 'up',
  sinceMs: 50,
  restarts: 2,
  mailboxDepth: 6,
});

/** The node has measured nine writes in bucket 3. */
const reportOf = (node: number, host: string): Partial<HostReport> => ({
  nodes: [{ facts: running(node, host), report: stub({ writeLatency: [[3, 9]] }) }],
});

test('a node is starting until its host reports it, and always has the port of the roster', () => {
  const { remote, receive } = setUp();
  assert.equal(remote.facts(1, reached), unreported(1, 'b'));
  assert.is(receive('b', { nodes: [{ facts: { ...running(1, 'b'), port: 1 } }] }), '');
  assert.equal(
    remote.facts(1, host => host === 'b'),
    running(1, 'b'),
  );
  assert.is(receive('b', reportOf(1, 'b')), 'adopt 1 9', 'facts alone are no first report');
});

test('a host reports only for its own nodes', () => {
  const { remote, receive } = setUp();
  assert.equal([receive('b', reportOf(2, 'c')), receive('b', reportOf(7, 'b'))], ['', '']);
  assert.equal(remote.facts(2, reached), unreported(2, 'c'));
});

test('the first report after each connection is adopted, and later ones continue it', () => {
  const { remote, receive } = setUp();
  const both = (): string[] => [receive('b', reportOf(1, 'b')), receive('c', reportOf(2, 'c'))];
  assert.equal(both(), ['adopt 1 9', 'adopt 2 9']);
  assert.equal(both(), ['report 1 9', 'report 2 9']);
  remote.lose('b');
  assert.equal(both(), ['adopt 1 9', 'report 2 9']);
});

test('the totals and events of a host reach the board', () => {
  const { receive, totals } = setUp();
  const events = [
    { text: 'one', atMs: 10 },
    { text: 'two', atMs: 20 },
  ];
  assert.is(receive('b', stub({ events })), 'event one 10; event two 20');
  assert.equal(totals, [[30, 4, 'b']]);
});

test(
  'the nodes of a lost host are down since the loss, and starting when it returns',
  inMemory(clock => {
    const { remote, receive } = setUp();
    const down = { ...running(1, 'b'), state: 'down', lastError: 'host b is not reached' };
    receive('b', reportOf(1, 'b'));
    receive('c', reportOf(2, 'c'));
    assert.equal(remote.facts(1, unreached), down);
    clock.tick(700);
    const lostAtMs = Date.now();
    remote.lose('b');
    assert.equal(remote.facts(1, unreached), { ...down, sinceMs: lostAtMs });
    assert.equal(remote.facts(1, reached), { ...running(1, 'b'), state: 'starting' });
    assert.equal(remote.facts(2, reached), running(2, 'c'));
  }),
);

test(
  'a node without a report is starting since the last loss of its host',
  inMemory(clock => {
    const { remote } = setUp();
    clock.tick(700);
    const lostAtMs = Date.now();
    remote.lose('b');
    assert.equal(remote.facts(1, reached), { ...unreported(1, 'b'), sinceMs: lostAtMs });
  }),
);

test('a node that has moved loses the facts from its former host', () => {
  const { roster, remote, receive } = setUp();
  receive('b', reportOf(1, 'b'));
  roster.place(residence(1, 'c', 1));
  assert.equal(remote.facts(1, reached), unreported(1, 'c'));
});

test('a removed node is removed, whether or not its host is reached', () => {
  const { roster, remote } = setUp();
  roster.remove(1);
  for (const isReached of [reached, unreached]) {
    assert.equal(remote.facts(1, isReached), { ...unreported(1, 'b'), state: 'removed' });
  }
});

test('a link is perfect and unused until the host of its sender reports it', () => {
  const { remote, receive } = setUp();
  const own = stub<LinkStatus>({ from: 1, to: 2 });
  receive('b', { links: [own, stub({ from: 2, to: 1 }), stub({ from: 7, to: 1 })] });
  receive('b', {});
  assert.is(remote.link(1, 2), own);
  const counters = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, bytes: 0 };
  for (const [from, to] of [
    [2, 1],
    [1, 0],
    [7, 1],
  ] as const) {
    assert.equal(remote.link(from, to), { from, to, faults: PERFECT_LINK, counters });
  }
});

test('a report is news only if the state or the leader of a node has changed', () => {
  const { remote } = setUp();
  const board = new StatusBoard(stub({}), Date.now);
  const isNews = (state: NodeFacts['state'], leader: number, writes: number): boolean => {
    const raft = { role: 'follower', term: 1, leader, voters: [0, 1, 2], learners: [] } as const;
    const nodes = [{ facts: { ...unreported(1, 'b'), state }, report: { raft, writes, writeLatency: null } }];
    return remote.receive('b', stub({ nodes, routed: { messages: writes, dropped: 0 }, events: [] }), board);
  };
  assert.equal(
    [isNews('up', 0, 1), isNews('up', 0, 2), isNews('up', 2, 2), isNews('paused', 2, 2)],
    [true, false, true, true],
  );
});

test('the report of a reply does not replace a newer one, unless the host has restarted', () => {
  const { remote, receive } = setUp();
  const nodes = [{ facts: unreported(1, 'b') }];
  const keptAt = (sequence: number): number => remote.withoutOutdated(stub({ sequence, nodes })).nodes.length;
  receive('b', { sequence: 5, nodes });
  assert.equal([keptAt(4), keptAt(5)], [0, 1]);
  remote.lose('b');
  assert.is(keptAt(0), 1);
});

test.run();
