/** Tests which frames take a direct link between hosts, and who may open one. The routers and offers are real, and the network is in memory. */
import '../../helpers/virtual/clock.ts';
import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type ClusterConfig, DEFAULT_CONFIG } from '../../../src/base/config/cluster-config.ts';
import { DirectOffers } from '../../../src/cluster/hosts/direct-offers.ts';
import { DirectSockets } from '../../../src/cluster/hosts/direct-sockets.ts';
import { createForwardingTable, ForwardingTable } from '../../../src/cluster/router/forwarding-table.ts';
import { Router } from '../../../src/cluster/router/router.ts';
import { nodeIndex } from '../../../src/store/node/peer-id.ts';
import { type Frame, MESSAGE_KINDS, type MessageKind } from '../../../src/store/node/wire/frame.ts';
import { stub } from '../../helpers/stubs.ts';
import { A, B, C, onMemoryNetwork } from './memory-hosts.ts';

interface Setup extends Partial<ClusterConfig> {
  readonly secret?: string;
  readonly accepted?: string;
}

/** Host A with node 0, or host B with node 1. */
function hostOf(node: 0 | 1, { secret = 'secret', accepted = secret, ...config }: Setup = {}) {
  const forwarding = createForwardingTable();
  const router = new Router({
    size: 2,
    seed: 1,
    now: () => 0,
    schedule: () => () => {},
    forwarding: new ForwardingTable(forwarding),
  });
  router.attach(node, () => true, 1);
  const received: Frame[] = [];
  const problems: string[] = [];
  const sockets = new DirectSockets({
    node,
    forwarding,
    receive: frame => void received.push(frame),
    onUnreached: remote => void problems.push(`node ${remote.node}`),
  });
  const other = {
    host: node === 0 ? B : (A as string),
    record: { hasStarted: true, isRemoved: false },
    isLinked: true,
  };
  const call = async (method: string, [argument]: [never]) => {
    await sleep(5);
    return method === 'listenForNodes' ? sockets.listen(argument) : sockets.setRemoteRuns(argument);
  };
  const process = { rpc: { call } };
  const offers = new DirectOffers({
    self: node === 0 ? A : B,
    instance: `instance ${node}`,
    config: { ...DEFAULT_CONFIG, directPort: 9000, ...config },
    security: { secret: Buffer.from(secret), acceptedSecrets: [Buffer.from(accepted)], tls: null },
    runtime: stub({
      router,
      roster: { has: () => true, get: () => other, isLocal: () => true },
      supervisor: { nodes: [node], process: () => process, describe: () => ({ state: 'up' }) },
      board: { event: (_node: unknown, detail: unknown) => problems.push(JSON.stringify(detail)) },
    }),
    isLinked: () => other.isLinked,
    isRefused: () => false,
  });
  offers.update();
  const send = (kind: MessageKind = 'AppendEntries'): boolean =>
    sockets.forward({
      from: nodeIndex(node),
      to: nodeIndex(1 - node),
      kinds: [MESSAGE_KINDS.indexOf(kind)],
      ends: [1],
      body: Uint8Array.of(7),
    });
  return { router, sockets, offers, other, received, problems, send };
}

type Host = ReturnType<typeof hostOf>;

const arrival = (): Promise<void> => sleep(20);

async function introduced(a = hostOf(0), b = hostOf(1), changeOfA = {}) {
  await arrival();
  a.offers.hear(B, b.offers.own);
  b.offers.hear(
    A,
    a.offers.own.map(offer => ({ ...offer, ...changeOfA })),
  );
  await arrival();
  assert.is(a.send(), false, 'the first frame takes the router');
  await arrival();
  return { a, b };
}

test(
  'frames travel directly in both directions, and the router counts them',
  onMemoryNetwork(async () => {
    const { a, b } = await introduced();
    await sleep(10_000);
    assert.equal([a.send(), b.send('RequestVote')], [true, true]);
    await arrival();
    assert.equal(
      [a, b].map(({ received }) => received.map(({ from, body }) => [from, ...body])),
      [[[1, 7]], [[0, 7]]],
    );
    assert.is(a.router.counters(0, 1).delivered, 1);
  }),
);

test(
  'a snapshot, a faulty link and a watched link take the router',
  onMemoryNetwork(async () => {
    const { a, b } = await introduced();
    assert.is(a.send('SnapshotChunk'), false);
    a.router.setFaults(0, 1, { drop: 0.1 });
    assert.equal([a.send(), b.send()], [false, true]);
    a.router.setFaults(0, 1, { drop: 0 });
    assert.is(a.send(), true);
    const stops = [a.router.tap.listen(() => {}), a.router.tap.listen(() => {})];
    const sendsAfterStops = stops.map(stop => {
      stop();
      return a.send();
    });
    assert.equal(sendsAfterStops, [false, true]);
    a.router.tap.latest(1);
    assert.is(a.send(), false);
  }),
);

const WITHDRAWALS: Readonly<Record<string, (host: Host) => unknown>> = {
  'refuses the files of its node': ({ router }) => router.admit(1, null),
  'loses the other host': ({ other }) => Object.assign(other, { isLinked: false }),
  'learns that the sender was removed': ({ other }) => Object.assign(other.record, { isRemoved: true }),
  'learns that the sender has moved': ({ other }) => Object.assign(other, { host: C }),
  'is dismissed': ({ offers }) => offers.close(),
};

for (const [name, withdraw] of Object.entries(WITHDRAWALS)) {
  test(
    `when a host ${name}, not even a frame in flight arrives`,
    onMemoryNetwork(async () => {
      const { a, b } = await introduced();
      assert.is(a.send(), true);
      withdraw(b);
      b.offers.update();
      assert.is(b.send(), false);
      await arrival();
      assert.equal(b.received, []);
    }),
  );
}

const MEETINGS: readonly (readonly [name: string, ofB: Setup, changeOfA: object, isLinked: boolean])[] = [
  ['another secret', { secret: 'new' }, {}, false],
  ['a secret that is still accepted', { secret: 'new', accepted: 'secret' }, {}, true],
  ['a run that its host has not offered', {}, { run: 'earlier' }, false],
  ['a free port behind a relay', {}, { isFixed: false, linkPort: 1 }, false],
  ['`direct_port: none`', { directPort: null }, {}, false],
];

for (const [name, ofB, changeOfA, isLinked] of MEETINGS) {
  test(
    `${name} gives ${isLinked ? 'a' : 'no'} direct link`,
    onMemoryNetwork(async () => {
      const { a, b } = await introduced(hostOf(0), hostOf(1, ofB), changeOfA);
      assert.equal([a.send(), b.send()], [isLinked, isLinked]);
    }),
  );
}

test(
  'a closed port is reported once, and is tried ever more rarely',
  onMemoryNetwork(async network => {
    const { a } = await introduced(hostOf(0), hostOf(1, { directPort: 9100 }));
    for (let frame = 0; frame < 600; frame++) {
      assert.is(a.send(), false);
      await sleep(100);
    }
    assert.equal(a.problems, ['node 1']);
    assert.ok(network.dialled.length <= 20);
  }),
);

test(
  'a node whose port is in use says so, and offers nothing',
  onMemoryNetwork(async () => {
    hostOf(0);
    const second = hostOf(0);
    await arrival();
    assert.match(second.problems.join(), 'port 9000 is in use');
    assert.equal(second.offers.own, []);
  }),
);

test.run();
