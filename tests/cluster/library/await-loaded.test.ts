/**
 * Tests how long a host that starts waits for its loading node.
 *
 * @module
 */
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ControlError } from '../../../src/cluster/common/rpc/control-error.ts';
import { awaitLoaded, awaitServing } from '../../../src/cluster/library/await-loaded.ts';
import type { ClusterStatus } from '../../../src/contract/status/status.ts';

/** Returns the time that the host waits for a node whose applied index stands still for `stallMs`. */
async function waitedMs(stallMs: number, active: boolean, state = 'ok'): Promise<number> {
  let nowMs = 0;
  const status = async (): Promise<ClusterStatus> => {
    const leader = { node: 0, host: 'other', phase: 'serving', raft: { progress: [{ node: 1, active }] } };
    const phase = nowMs < stallMs ? 'loading' : 'serving';
    const own = { node: 1, host: 'self', state: 'up', phase, health: { state }, raft: { applied: 7 } };
    return { leader: 0, nodes: [leader, own] } as unknown as ClusterStatus;
  };
  const waitFor: Parameters<typeof awaitLoaded>[0]['waitFor'] = async (holds, options) => {
    const next = await status();
    if (holds(next)) return next;
    nowMs += options?.timeoutMs ?? 0;
    throw new ControlError('timeout', 'no progress');
  };
  await awaitLoaded({ status, waitFor }, 'self');
  return nowMs;
}

test('a host is not ready while its node executes a long entry or receives a snapshot, for up to a minute', async () => {
  assert.equal([await waitedMs(20_000, true), await waitedMs(600_000, true)], [20_000, 60_000]);
});

test('a host does not wait for a node that cannot catch up', async () => {
  assert.equal([await waitedMs(20_000, false), await waitedMs(20_000, true, 'disk-full')], [2000, 2000]);
});

test('a host of a full store waits for its loading node', async () => {
  assert.is(await waitedMs(20_000, true, 'memory-full'), 20_000);
  const verdicts: boolean[] = [];
  for (const state of ['memory-full', 'disk-full']) {
    const own = { node: 1, host: 'self', state: 'up', phase: 'loading', health: { state }, raft: null };
    const status = { leader: null, nodes: [own], links: [] } as unknown as ClusterStatus;
    const waitFor: Parameters<typeof awaitServing>[0]['waitFor'] = async isReady => {
      verdicts.push(await isReady(status));
      return status;
    };
    await awaitServing({ waitFor }, 'self');
  }
  assert.equal(verdicts, [false, true]);
});

test.run();
