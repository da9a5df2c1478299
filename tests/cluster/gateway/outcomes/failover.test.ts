/**
 * Tests the gateways of a real cluster while leaders are killed, frozen and cut off. The replies that clients received must be true.
 *
 * @module
 */
import { suite } from 'uvu';
import * as assert from 'uvu/assert';
import { ClientError } from '../../../../src/base/client/client-error.ts';
import { type ClientConnection, connect } from '../../../../src/base/client/connection.ts';
import { ClusterClient, type NodeAddress } from '../../../../src/base/client/index.ts';
import { plain } from '../../../../src/base/client/reply.ts';
import type { Cluster } from '../../../../src/index.ts';
import { HANG_MS, PATIENTLY } from '../../../helpers/hang-limit.ts';
import { inLongForm } from '../../../helpers/long-form.ts';
import { openSession } from '../../../helpers/session-client.ts';
import { withCluster } from '../cluster.ts';

const test = suite('failover');
const FAULTS = ['kill', 'isolate', 'pause'] as const;

/**
 * Kills, cuts off or freezes the leader, and repairs it again. Each fault happens at least once, until the clients have seen enough
 * failures.
 */
async function torment(cluster: Cluster, isEnough: () => boolean): Promise<void> {
  const endMs = performance.now() + HANG_MS;
  for (let round = 0; round < FAULTS.length || !isEnough(); round++) {
    assert.ok(performance.now() < endMs, isEnough.toString());
    const fault = FAULTS[round % FAULTS.length] ?? 'kill';
    const { leader } = await cluster.waitFor(status => status.leader !== null, {
      ...PATIENTLY,
      what: 'a leader',
    });
    const line = `${fault} ${leader}`;
    const undo = fault === 'kill' ? `revive ${leader}` : fault === 'pause' ? `resume ${leader}` : 'heal';
    assert.is((await cluster.execute(line)).kind, 'done', line);
    await cluster.waitFor(status => status.leader !== null && status.leader !== leader, {
      ...PATIENTLY,
      what: 'another leader',
    });
    assert.is((await cluster.execute(undo)).kind, 'done', undo);
  }
}

type Told = 'ok' | 'failed' | 'unknown';

function countsOf(told: ReadonlyMap<string, Told>): Record<Told, number> {
  const counts = { ok: 0, failed: 0, unknown: 0 };
  for (const outcome of told.values()) counts[outcome]++;
  return counts;
}

/** Writes unique keys through one node repeatedly, and records the outcome of each write. */
async function writer(
  node: NodeAddress,
  name: string,
  told: Map<string, Told>,
  isOver: () => boolean,
): Promise<void> {
  let connection: ClientConnection | null = null;
  for (let at = 0; !isOver(); at++) {
    try {
      connection ??= await connect({ ...node, timeoutMs: 1000 });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      await new Promise(resolve => setTimeout(resolve, 20));
      continue;
    }
    const key = `${name}.${at}`;
    const outcome = await connection.execute(['SET', key, 'x']);
    told.set(key, outcome.kind);
    if (connection.closed) connection = null;
    if (outcome.kind !== 'ok') await new Promise(resolve => setTimeout(resolve, 5));
  }
  connection?.close();
}

test('what was acknowledged is there, and what certainly failed is not, through kills, freezes and cuts', () =>
  withCluster(false, async (cluster, nodes) => {
    const told = new Map<string, Told>();
    let isOver = false;
    const writers = nodes.flatMap((node, at) =>
      ['a', 'b', 'c'].map(name => writer(node, `${name}${at}`, told, () => isOver)),
    );
    const endMs = performance.now() + 3000;
    await torment(cluster, () => {
      const { ok, failed, unknown } = countsOf(told);
      return performance.now() > endMs && ok > 100 && failed + unknown > 0;
    });
    isOver = true;
    await Promise.all(writers);
    await cluster.waitForConverged(PATIENTLY);
    const client = new ClusterClient({ nodes, timeoutMs: HANG_MS, deadlineMs: HANG_MS });
    const keys = [...told.keys()];
    for (let first = 0; first < keys.length; first += 500) {
      const some = keys.slice(first, first + 500);
      const values = plain(await client.command(['MGET', ...some]));
      assert.ok(Array.isArray(values));
      for (const [at, key] of some.entries()) {
        const outcome = told.get(key) ?? 'unknown';
        if (outcome === 'ok') assert.is(values[at], 'x', `${key} was acknowledged`);
        if (outcome === 'failed') assert.is(values[at], null, `${key} certainly failed`);
      }
    }
    client.close();
  }));

// `contract.test.ts` checks the same with more faults.
inLongForm(test)('the client increments exactly as often as it was told, and writes each token once', () =>
  withCluster(false, async (cluster, nodes) => {
    let isOver = false;
    let increments = 0;
    const tokens: string[] = [];
    const workers = Array.from({ length: 6 }, async (_, worker) => {
      const client = await openSession(nodes);
      for (let at = 0; !isOver; at++) {
        const token = `<${worker}.${at}>`;
        await client.command(['APPEND', 'tokens', token]);
        tokens.push(token);
        await client.command(['INCR', 'count']);
        increments++;
      }
      client.close();
    });
    const endMs = performance.now() + 2500;
    await torment(cluster, () => performance.now() > endMs && increments > 50);
    isOver = true;
    await Promise.all(workers);
    const client = new ClusterClient({ nodes, timeoutMs: HANG_MS, deadlineMs: HANG_MS });
    assert.is(plain(await client.command(['GET', 'count'])), String(increments));
    const written = String(plain(await client.command(['GET', 'tokens']))).match(/<\d+\.\d+>/g) ?? [];
    assert.equal(written.sort(), tokens.sort());
    client.close();
  }),
);

test.run();
