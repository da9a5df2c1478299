/** @module Tests on which host an operator's action runs. */
import * as assert from 'node:assert/strict';
import { test } from 'uvu';
import type { AnyAction } from '../../../src/cluster/common/actions/action.js';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.js';
import { HostClients } from '../../../src/cluster/hosts/host-clients.js';
import { HostsControl } from '../../../src/cluster/hosts/hosts-control.js';
import { Calls, stub } from '../../helpers/stubs.js';

/** The host of each node. Node 3 is removed, and node 4 was on a host that has left. */
const HOMES = ['a', 'a', 'b', 'c', 'gone'];

/** Host `a` of `a`, `b` and `c`. */
function setUp() {
  const calls = new Calls();
  const state = { speed: 1, failure: null as Error | null };
  const local = {
    appliedIndex: async () => 5,
    perform: ({ kind, speed = state.speed }: { kind: string; speed?: number }) => {
      state.speed = speed;
      calls.add('here', kind);
    },
  };
  const roster = {
    nodes: [...HOMES.keys()],
    has: (node: number) => node < HOMES.length,
    isLocal: (node: number) => HOMES[node] === 'a',
    get: (node: number) => ({
      host: HOMES[node] ?? assert.fail('no such node'),
      record: { isRemoved: node > 2 },
    }),
  };
  const runtime = {
    roster,
    status: () => state,
    time: { within: (_ms: number, _what: string, reply: Promise<unknown>) => reply },
  };
  const group = {
    self: 'a',
    list: { hosts: ['a', 'b', 'c'].map(name => ({ name })) },
    reached: ['b', 'c'],
    tooOld: [] as string[],
    isReached: (host: string) => host === 'a' || group.reached.includes(host),
    changeFaults: async (change: () => void) => {
      calls.add('everywhere');
      change();
    },
    callHost: async (host: string, operation: string, args: readonly number[]) => {
      if (operation === 'applied-index') return host === 'b' ? 7 : Promise.reject(new Error('too old'));
      return calls.add(host, operation, ...args);
    },
    performThere: async ({ kind, node }: { kind: string; node: number }) => {
      if (state.failure !== null) throw state.failure;
      calls.add('there', kind, node);
    },
  };
  const control = new HostsControl(stub(local), stub(runtime), stub(group));
  const perform = async (kind: string, fields = {}): Promise<string> => {
    await control.perform({ kind, ...fields } as AnyAction);
    return calls.take();
  };
  return { control, group, state, perform };
}

test('an action on a node runs on its host, a change of links on every host, and a change of members here', async () => {
  const { perform } = setUp();
  for (const kind of ['kill', 'kv']) {
    assert.equal(await perform(kind, { node: 1 }), `here ${kind}`);
    assert.equal(await perform(kind, { node: 2 }), `there ${kind} 2`);
  }
  assert.equal(await perform('kv', { node: null }), 'here kv');
  for (const kind of ['matrix', 'link', 'filter', 'heal', 'speed'])
    assert.equal(await perform(kind), `everywhere; here ${kind}`);
  for (const kind of ['remove', 'transfer', 'request', 'follow'])
    assert.equal(await perform(kind, { node: 2 }), `here ${kind}`);
  await assert.rejects(perform('step'), { code: 'unsupported' });
});

test('a node returns to its host, and a new one goes to the reachable host with the fewest members', async () => {
  const { group, perform } = setUp();
  assert.deepEqual(
    [await perform('add', { node: 2 }), await perform('add', { node: 4 })],
    ['b add 2', 'c add 4'],
  );
  assert.equal(await perform('add', { node: 9, host: 'a' }), 'here add');
  group.reached = ['b'];
  assert.equal(await perform('add', { node: 9 }), 'b add 9');
  await assert.rejects(perform('add', { node: 9, host: 'd' }), { code: 'bad-value' });
});

test('the speed returns to normal if a host cannot be slowed down', async () => {
  const { group, state, perform } = setUp();
  await perform('speed', { speed: 0.5 });
  assert.equal(state.speed, 0.5);
  group.tooOld = ['c'];
  await assert.rejects(perform('speed', { speed: 0.1 }), { code: 'unsupported' });
  assert.equal(state.speed, 1);
  await perform('speed', { speed: 1 });
});

test('a command whose host does not reply has an unknown outcome, but any other failure stays an error', async () => {
  const { control, state, perform } = setUp();
  state.failure = new ControlError('timeout', 'no reply');
  const { ok, unknown } = await control.perform({ kind: 'kv', node: 2, args: ['incr', 'x'] });
  assert.deepEqual({ ok, unknown }, { ok: false, unknown: true });
  state.failure = new ControlError('node-down', 'node 2 is down');
  await assert.rejects(perform('kv', { node: 2 }), { code: 'node-down' });
});

test('the applied index is the highest one that any host tells', async () => {
  assert.equal(await setUp().control.appliedIndex(), 7);
});

test('an action without a node runs here, and so do the status, the matrix and notes', () => {
  const calls = new Calls();
  const local = {
    note: ({ code }: { code: string }, node: number) => calls.add('note', code, node),
    perform: () => 'done',
    status: () => ({ leader: 0 }),
    matrix: () => [[0]],
  };
  const control = new HostsControl(stub(local), stub({}), stub({}));
  control.note({ code: 'disk-free' }, 2);
  assert.deepEqual(
    [
      control.perform({ kind: 'pause-all' as string } as AnyAction),
      control.status(),
      control.matrix(),
      calls.take(),
    ],
    ['done', { leader: 0 }, [[0]], 'note disk-free 2'],
  );
  assert.ok(control.clients instanceof HostClients);
});

test('a change of the hosts waits for its turn', async () => {
  const turns: (() => Promise<unknown>)[] = [];
  const local = { inTurn: async (work: () => Promise<unknown>) => void turns.push(work) };
  const control = new HostsControl(
    stub(local),
    stub({ roster: { residences: [] } }),
    stub({ isDismissed: true }),
  );
  await control.perform({ kind: 'hosts', add: 'd', remove: null, force: false });
  assert.equal(turns.length, 1);
  await assert.rejects(async () => turns[0]?.(), /was removed: ask another host/);
});

test('another host gets the arguments of a command, and its result or its failure returns', async () => {
  const { control, group, state } = setUp();
  const action = { kind: 'kv', node: 2, args: ['get', 'x'] } as const;
  state.failure = Object.assign(new Error('of another kind'), { code: 'timeout' });
  await assert.rejects(async () => control.perform(action), /of another kind/);
  state.failure = new ControlError('timeout', 'no reply');
  const startMs = performance.now();
  const { elapsedMs, ...result } = await control.perform(action);
  assert.deepEqual(result, {
    ok: false,
    unknown: true,
    text: 'no reply',
    value: null,
    index: null,
    term: null,
  });
  assert.ok(elapsedMs >= 0 && elapsedMs <= performance.now() - startMs);
  Object.assign(group, { performThere: async (sent: unknown) => sent });
  assert.deepEqual(await control.perform(action), action);
});

test('a node returns to its host even if others have fewer members, and stays here if no host is reached', async () => {
  const { group, perform } = setUp();
  assert.equal(await perform('add', { node: 0 }), 'here add');
  group.isReached = () => false;
  assert.equal(await perform('add', { node: 9 }), 'here add');
});

test('removed nodes do not count when a new node gets its host', async () => {
  const { group, perform } = setUp();
  assert.equal(await perform('add', { node: 9 }), 'c add 9');
  group.list.hosts.reverse();
  assert.equal(await perform('add', { node: 9 }), 'c add 9');
});

test('the applied index of this host counts too', async () => {
  const { control, group } = setUp();
  group.reached = ['c'];
  assert.equal(await control.appliedIndex(), 5);
});

test.run();
