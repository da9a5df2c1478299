/** Tests when a node lets writes wait for each other, with a real forwarding table. */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { NodeAddress } from '../../../src/cluster/control/node-protocol.ts';
import type { NodePlace } from '../../../src/cluster/node-worker/node-place.ts';
import { RoundSharing } from '../../../src/cluster/node-worker/round-sharing.ts';
import { Forwarder, type Peer } from '../../../src/cluster/router/forwarder.ts';
import { createForwardingTable, ForwardingTable } from '../../../src/cluster/router/forwarding-table.ts';

/** Node 0 with two peers in its process. By default, `decide` lets enough time pass for a new decision. */
function busyNode() {
  const shared = createForwardingTable();
  const table = new ForwardingTable(shared);
  const forwarder = new Forwarder(shared);
  const link = (peer: number): void => {
    table.set(0, peer, 1);
    table.set(peer, 0, 1);
  };
  for (const peer of [1, 2]) {
    link(peer);
    forwarder.connect(peer, { generation: 1 } as Peer);
  }
  const state = { nowMs: 0, isBusy: true, promptCalls: 10 };
  const addresses = [0, 1, 2].map(node => ({ node, isUp: true }) as NodeAddress);
  const place = {
    spec: { node: 0 },
    time: { runningMs: () => state.nowMs },
    load: { wasLimit: () => state.isBusy },
    links: { isDirect: (peer: number) => forwarder.isDirect(0, peer) },
  };
  const sharing = new RoundSharing(place as unknown as NodePlace, addresses);
  const decide = (afterMs = 100): boolean => {
    for (let call = 0; call < 10; call++) sharing.countCall(call < state.promptCalls);
    state.nowMs += afterMs;
    return sharing.isOn();
  };
  return { table, link, addresses, state, decide };
}

test('writes wait only while the processors are the limit', () => {
  const { state, decide } = busyNode();
  assert.is(decide(), true);
  state.isBusy = false;
  assert.is(decide(), false);
});

test('writes begin to wait when three in four calls follow a reply at once, and go on while most calls do', () => {
  const { state, decide } = busyNode();
  const decisions = [7, 8, 6, 5, 7, 10].map(promptCalls => {
    state.promptCalls = promptCalls;
    return decide();
  });
  assert.equal(decisions, [false, true, true, false, false, true]);
});

test('a node notices a burst of writes early, and a short gap does not end the sharing', () => {
  const { state, decide } = busyNode();
  const decisions = [false, true, false, false, false, false].map(isBusy => {
    state.isBusy = isBusy;
    return decide(25);
  });
  assert.equal(decisions, [false, true, true, true, true, false]);
});

test('no write waits while a link has a fault in either direction', () => {
  for (const [from, to] of [
    [0, 2],
    [2, 0],
  ] as const) {
    const { table, decide } = busyNode();
    table.set(from, to, null);
    assert.is(decide(), false);
  }
});

test('no write waits beside a node of another host, although its link is direct', () => {
  const { link, addresses, decide } = busyNode();
  link(3);
  addresses.push({ node: 3, isUp: true } as NodeAddress);
  assert.is(decide(), false);
});

test('a node that is down does not count', () => {
  const { table, addresses, decide } = busyNode();
  table.set(0, 2, null);
  addresses[2] = { node: 2, isUp: false } as NodeAddress;
  assert.is(decide(), true);
});

test.run();
