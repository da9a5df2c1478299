/** @module Calls each public method on a running, an overloaded, a stopping and a stopped cluster. */
import '../../helpers/virtual/clock.ts';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MAX_UNANSWERED_CALLS } from '../../../src/cluster/common/rpc/rpc.ts';
import type { Cluster } from '../../../src/cluster/library/cluster.ts';
import { withVirtualCluster } from '../../helpers/virtual/cluster.ts';

type Method = Exclude<keyof Cluster & string, 'clients' | 'ended' | 'unresolvedPops' | 'subscribe' | 'stop'>;

/** The arguments of each method, and its error on a running cluster that node 0 leads. */
const CALLS: { readonly [Name in Method]: readonly [unknown[], string?] } = {
  put: [['k', 'v']],
  get: [['k']],
  delete: [['k']],
  command: [[['INCR', 'other']]],
  execute: [['heal']],
  status: [[]],
  findings: [[], 'refused'],
  debug: [['log', 0]],
  snapshot: [[0]],
  pause: [[2]],
  resume: [[2]],
  kill: [[2]],
  revive: [[2]],
  isolate: [[2]],
  partition: [[[[0, 1], [2]]]],
  setMatrix: [
    [
      [
        [0, 0, 0],
        [0, 0, 0],
        [0, 0, 0],
      ],
    ],
  ],
  setLink: [[0, 2, { drop: 1 }]],
  filter: [[0, 2, 'AppendEntries', true]],
  heal: [[]],
  setClock: [[2, 5]],
  setDisk: [[2, { kind: 'ok' }]],
  step: [[]],
  setSpeed: [[1]],
  addNode: [[3]],
  removeNode: [[3]],
  transferLeadership: [[1]],
  addHost: [['127.0.0.2'], 'unsupported'],
  removeHost: [['127.0.0.2'], 'unsupported'],
  readdressHost: [['127.0.0.1', '127.0.0.2'], 'unsupported'],
  checkHostStop: [['127.0.0.2'], 'bad-value'],
  waitFor: [[() => true]],
  waitForLeader: [[]],
  waitForConverged: [[]],
};
const METHODS = Object.keys(CALLS) as Method[];

const endOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'resolved',
    error => error.code ?? String(error),
  );
const call = (cluster: Cluster, name: Method) => endOf(Reflect.apply(cluster[name], cluster, CALLS[name][0]));

async function demandEnds(cluster: Cluster, expected: (name: Method) => RegExp): Promise<void> {
  const ends = await Promise.all(METHODS.map(name => call(cluster, name)));
  for (const [at, name] of METHODS.entries())
    assert.match(ends[at] ?? '', expected(name), `${name}: ${ends[at]}`);
}

const overload = (cluster: Cluster) =>
  Promise.all(Array.from({ length: MAX_UNANSWERED_CALLS }, () => cluster.command(['INCR', 'n'])));

test('a running cluster performs each call', () =>
  withVirtualCluster({}, async cluster => {
    if ((await cluster.waitForLeader()) !== 0) await cluster.transferLeadership(0);
    for (const name of METHODS) assert.is(await call(cluster, name), CALLS[name][1] ?? 'resolved', name);
  }));

test('an overloaded cluster refuses each call, but its waits work', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.status();
    const writes = overload(cluster);
    await demandEnds(cluster, name =>
      name.startsWith('wait') ? /^resolved$/ : /^(?:refused|rpc-overloaded)$/,
    );
    const executed = (await writes).filter(({ ok }) => ok).length;
    assert.equal([(await cluster.get('n')).value, (await cluster.get('k')).value], [`${executed}`, null]);
  }));

test('an overloaded cluster stops, and a sent write is unknown', () =>
  withVirtualCluster({}, async cluster => {
    await cluster.filter(null, null, 'AppendEntriesReply', true);
    await cluster.status();
    const writes = overload(cluster);
    await cluster.stop();
    assert.ok((await writes)[0]?.unknown);
  }));

test('each call ends on a stopping cluster, and fails at once on a stopped one', () =>
  withVirtualCluster({}, async cluster => {
    const stopped = cluster.stop();
    await demandEnds(cluster, () => /^(?:resolved|node-\w+|bad-\w+|no-leader|refused|unsupported)$/);
    await stopped;
    await demandEnds(cluster, () => /^node-(?:down|gone)$/);
  }));

test('a wait awaits its condition, takes its error, and can last without a timeout', () =>
  withVirtualCluster({ nodes: 1 }, async cluster => {
    const stored = cluster.waitFor(async () => (await cluster.get('k')).value === 'v', {
      timeoutMs: Infinity,
    });
    assert.is(await endOf(cluster.waitFor(async () => false, { timeoutMs: 500 })), 'timeout');
    assert.match(await endOf(cluster.waitFor(() => JSON.parse('{'))), /^SyntaxError/);
    await cluster.put('k', 'v');
    assert.is(await endOf(stored), 'resolved');
  }));

test.run();
