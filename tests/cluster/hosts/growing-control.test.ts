/** @module Tests how a running cluster of one host opens its links at the first `hosts add`. */
import '../../helpers/virtual/clock.js';
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { ClusterConfig } from '../../../src/base/config/cluster-config.js';
import type { HostChange } from '../../../src/cluster/common/actions/action.js';
import { GrowingControl } from '../../../src/cluster/hosts/growing-control.js';
import { HostClients } from '../../../src/cluster/hosts/host-clients.js';
import { Roster } from '../../../src/cluster/runtime/roster.js';
import { namesOf } from '../../../src/store/kv/host-list.js';
import type { ControlRequest } from '../../../src/store/node/control.js';
import { Calls, stub } from '../../helpers/stubs.js';
import { configOf } from './list-fixtures.js';
import { A, B, C, OtherHost, onMemoryNetwork } from './memory-hosts.js';

const LOCAL_CLIENTS = {};
const MATRIX = [[0]];

function setUp({ level = 9, isExpected = false } = {}, more: Partial<ClusterConfig> = {}) {
  const calls = new Calls();
  const config = configOf([A], more);
  const roster = new Roster({ config, founders: 1, directory: null, self: null });
  let turn: Promise<unknown> = Promise.resolve();
  const local = {
    clients: LOCAL_CLIENTS,
    appliedIndex: async () => 5,
    perform: ({ kind }: { kind: string }) => `${kind} here`,
    status: () => ({ leader: 0 }),
    matrix: () => MATRIX,
    note: (detail: { code: string }, node: number) => calls.add(detail.code, node),
    inTurn: (work: () => Promise<unknown>) => {
      const result = turn.then(work);
      turn = result.catch(() => {});
      return result;
    },
  };
  const runtime = {
    spec: { config, dataDirectory: null },
    roster,
    router: { size: 0, grow: () => {}, detach: () => {} },
    clients: {},
    board: { event: () => {} },
    supervisor: { nodes: [] },
    view: { leader: () => 0 },
    status: () => ({ leader: 0 }),
    leader: () => 0,
    spreadAddresses: () => {},
    connectTo: () => calls.add('connect'),
    ask: async (_node: number, { list }: ControlRequest & { kind: 'hosts' }) => {
      calls.add('hosts', list.hosts.length);
      return 1;
    },
  };
  const control = new GrowingControl({
    growth: { isExpected, configFile: null, secret: null },
    placement: { clusterId: 'one', level, roster, durable: false, others: null },
    runtime: stub(runtime),
    local: stub(local),
    notify: () => {},
  });
  const add = async (host: string, change: Partial<HostChange> = {}) =>
    control.perform({ kind: 'hosts', add: host, remove: null, force: false, ...change });
  return { control, calls, add };
}

test(
  'a single host performs all other actions itself, and opens no port',
  onMemoryNetwork(async ({ listened }) => {
    const { control, calls } = setUp();
    control.note({ code: 'disk-free' }, 2);
    assert.deepEqual(
      [control.perform({ kind: 'kill', node: 0 }), control.status(), control.matrix(), calls.take()],
      ['kill here', { leader: 0 }, MATRIX, 'disk-free 2'],
    );
    assert.deepEqual([await control.appliedIndex(), control.clients === LOCAL_CLIENTS], [5, true]);
    assert.deepEqual([control.group, listened], [null, []]);
  }),
);

test(
  'the first hosts add opens the links once, and commits the present list before the change',
  onMemoryNetwork(async network => {
    const { control, calls, add } = setUp();
    const lists = await network.afterLoading(Promise.all([add(B), add(C)]));
    assert.deepEqual(lists.map(namesOf), [
      [A, B],
      [A, B, C],
    ]);
    assert.deepEqual([calls.take(), network.listened], ['connect; hosts 1; hosts 2; hosts 3', [A]]);
    assert.ok(control.clients instanceof HostClients);
  }),
);

test(
  'a change that cannot work opens no port',
  onMemoryNetwork(async ({ listened }) => {
    await assert.rejects(setUp().add(B, { remove: A, keepsData: true }), /runs at any address/);
    await assert.rejects(setUp().add(A), /is a host of the cluster already/);
    await assert.rejects(setUp({ level: 8 }).add(B), {
      code: 'unsupported',
      message: /needs format level 9/,
    });
    await assert.rejects(
      setUp({}, { servers: ['0.0.0.0'] }).add('192.0.2.1'),
      /cannot connect to 0\.0\.0\.0/,
    );
    await assert.rejects(setUp({}, { reads: 'lease' }).add(B), /its leases assume/);
    assert.deepEqual(listened, []);
  }),
);

test(
  'a host with leases grows if it was started under its name',
  onMemoryNetwork(async network => {
    const { add } = setUp({ isExpected: true }, { reads: 'lease' });
    assert.deepEqual(namesOf(await network.afterLoading(add(B))), [A, B]);
  }),
);

test(
  'a host whose link port is in use stays single, and can try again',
  onMemoryNetwork(async network => {
    const other = await new OtherHost(A, []).open();
    const { control, calls, add } = setUp();
    await assert.rejects(network.afterLoading(add(B)), {
      code: 'refused',
      message: /^127\.0\.1\.1 cannot open its links: .* in use/,
    });
    assert.deepEqual([control.group, calls.take()], [null, '']);
    await other.links.close();
    assert.deepEqual(namesOf(await network.afterLoading(add(B))), [A, B]);
  }),
);

test.run();
