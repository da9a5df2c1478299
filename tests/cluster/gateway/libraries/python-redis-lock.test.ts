/**
 * Tests the lock of python-redis-lock 4.0.1 through stalls, leader kills and rolling restarts. Neither Debian nor conda-forge has the library, so
 * the test sends its commands with ioredis.
 *
 * With the default options, the lock never expires, and a waiter has no timeout. A release wakes one waiter with an element that expires after a
 * second. A waiter that misses this signal hangs for ever on a free lock.
 *
 * @module
 */
import '../../../helpers/virtual/clock.ts';
import * as assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis, ReplyError } from 'ioredis';
import { test } from 'uvu';
import type { Cluster } from '../../../../src/cluster/library/cluster.ts';
import { HANG_MS, PATIENTLY } from '../../../helpers/hang-limit.ts';
import { casesOf } from '../../../helpers/long-form.ts';
import { withVirtualCluster } from '../../../helpers/virtual/cluster.ts';
import { portOf } from '../../cluster-helpers.ts';

const NODES = [0, 1, 2];
const LOCK = 'lock:report';
const SIGNAL = 'lock-signal:report';
const SIGNAL_MS = 1000;
/** Calls the same commands in the same order as the library's script. */
const RELEASE = `
local lock, signal = KEYS[1], KEYS[2]
if redis.call('GET', lock) ~= ARGV[1] then return 1 end
redis.call('DEL', signal)
redis.call('LPUSH', signal, 1)
redis.call('PEXPIRE', signal, ARGV[2])
redis.call('DEL', lock)
return 0`;
const WORK_MS = 50;
const RETRY_MS = 200;

/** Repeats a call after an error of the store or of the connection, as the library's user must. */
async function retried(client: Redis, call: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      if (client.status === 'end') await client.connect();
      await call();
      return;
    } catch (error) {
      if (error instanceof ReplyError && !/^(TIMEOUT|CLUSTERDOWN|LOADING)/.test((error as Error).message))
        throw error;
      await sleep(RETRY_MS);
    }
  }
}

const acquire = (client: Redis, id: string): Promise<void> =>
  retried(client, async () => {
    // An earlier attempt may have taken the lock and lost its reply.
    if ((await client.get(LOCK)) === id) return;
    while ((await client.set(LOCK, id, 'NX')) === null) await client.blpop(SIGNAL, 0);
  });

const release = (client: Redis, id: string): Promise<void> =>
  retried(client, () => client.eval(RELEASE, 2, LOCK, SIGNAL, id, SIGNAL_MS));

interface Fault {
  readonly name: string;
  /** @param others the nodes of the waiters, in the order of their arrival */
  readonly play: (cluster: Cluster, others: readonly number[]) => Promise<void>;
  /** Whether the first waiter is at the leader. Otherwise the holder is. */
  readonly waitsAtLeader?: true;
}

async function during(cluster: Cluster, fault: string, durationMs: number, repair: string): Promise<void> {
  assert.equal((await cluster.execute(fault)).kind, 'done');
  await sleep(durationMs);
  assert.equal((await cluster.execute(repair)).kind, 'done');
}

const stall =
  (durationMs: number, stalled: 1 | 2): Fault['play'] =>
  (cluster, others) => {
    const nodes = others.slice(0, stalled).join(',');
    return during(cluster, `pause ${nodes}`, durationMs, `resume ${nodes}`);
  };

const FAULTS: readonly Fault[] = [
  { name: 'the node of the first waiter stalls until the signal has expired', play: stall(1500, 1) },
  { name: 'the node of the first waiter stalls until it counts as silent', play: stall(4000, 1) },
  { name: 'the nodes of all waiters stall', play: stall(4000, 2) },
  {
    name: 'the leader is killed with the first waiter',
    waitsAtLeader: true,
    play: (cluster, [first]) => during(cluster, `kill ${first}`, 5000, `revive ${first}`),
  },
  { name: 'the leader stalls with the first waiter', waitsAtLeader: true, play: stall(4000, 1) },
  {
    name: 'all nodes restart, one after the other',
    async play(cluster) {
      for (const node of NODES) await during(cluster, `kill ${node}`, 500, `revive ${node}`);
    },
  },
];

/** Lets two clients wait at each of two nodes. The holder releases the lock at the third node, `afterMs` after the fault has begun. */
async function passLockOn(cluster: Cluster, fault: Fault, afterMs: number): Promise<void> {
  const leader = await cluster.waitForLeader(PATIENTLY);
  const holderNode = fault.waitsAtLeader === true ? (leader + 2) % NODES.length : leader;
  const others = [1, 2].map(step => (holderNode + step) % NODES.length);
  const clients: Redis[] = [];
  const connect = async (node: number): Promise<Redis> => {
    const client = new Redis(await portOf(cluster, node), { retryStrategy: () => null });
    clients.push(client.on('error', () => {}));
    return client;
  };
  let holders = 1;
  const takeTurn = async (client: Redis, id: string): Promise<void> => {
    await acquire(client, id);
    assert.equal(++holders, 1, 'the lock has one holder');
    await sleep(WORK_MS);
    holders--;
    await release(client, id);
  };
  try {
    const holder = await connect(holderNode);
    await acquire(holder, 'holder');
    const waiters: Promise<void>[] = [];
    for (const node of [...others, ...others]) {
      waiters.push(takeTurn(await connect(node), `waiter ${waiters.length}`));
      await sleep(100);
    }
    const released = sleep(afterMs).then(() => {
      holders--;
      return release(holder, 'holder');
    });
    const ended = Promise.all([fault.play(cluster, others), released, ...waiters]).then(() => 'ended');
    assert.equal(await Promise.race([ended, sleep(HANG_MS, 'a waiter hangs')]), 'ended');
  } finally {
    for (const client of clients) client.disconnect();
  }
}

for (const fault of FAULTS) {
  for (const afterMs of casesOf([100, 0, 400, 900, 1400, 2500, 3900], 1)) {
    test(`every waiter gets the lock if ${fault.name}, and the release comes after ${afterMs} ms`, () =>
      withVirtualCluster({}, cluster => passLockOn(cluster, fault, afterMs)));
  }
}

test.run();
