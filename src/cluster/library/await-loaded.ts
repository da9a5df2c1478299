/**
 * Waits while the nodes of a host catch up, so that a rolling restart stops the next host only when this one can take its place.
 *
 * @module
 */

import { isWell } from '../../contract/status/node-health.ts';
import type { ClusterStatus } from '../../contract/status/status.ts';
import { ControlError } from '../common/rpc/control-error.ts';
import { LONGEST_TIMER_MS } from '../common/time/real-time.ts';
import { canServe } from '../control/status/can-serve.ts';
import { progressOf } from '../control/status/node-lag.ts';
import { futureVoters } from '../control/status/votes.ts';
import { leadingRaft, STALL_LIMIT_MS } from '../runtime/catch-up.ts';
import type { Cluster } from './cluster.ts';

/** Time without progress after which a host no longer waits for loading nodes that are sick or that no leader hears. */
const UNHEARD_LIMIT_MS = 2_000;
/** The nodes of a host join one after the other, and one of them already serves. */
const VOTE_LIMIT_MS = 10_000;

function nullAtTimeout(error: unknown): null {
  if (error instanceof ControlError && error.code === 'timeout') return null;
  throw error;
}

/** `whileCatchingUp` does not fit here: it measures what a node has stored, and a restarted node must still apply that. */
export async function awaitLoaded(cluster: Pick<Cluster, 'status' | 'waitFor'>, self: string): Promise<void> {
  const loading = ({ nodes }: ClusterStatus) =>
    nodes.filter(({ host, phase }) => host === self && phase === 'loading');
  const progress = (status: ClusterStatus): string =>
    loading(status)
      .map(({ raft }) => `${raft?.applied}`)
      .join();
  // A node applies no further entry while it executes a long one or receives a snapshot.
  const isHeard = (status: ClusterStatus): boolean => {
    const raft = leadingRaft(status);
    return loading(status).some(
      one => raft !== null && isWell(one) && progressOf(raft, one.node)?.active === true,
    );
  };
  let status = await cluster.status();
  for (let stalledMs = 0; loading(status).length > 0 && stalledMs < STALL_LIMIT_MS;) {
    const before = progress(status);
    let wasHeard = false;
    const hasAdvanced = (next: ClusterStatus): boolean => {
      wasHeard ||= isHeard(next);
      return progress(next) !== before;
    };
    const advanced = await cluster.waitFor(hasAdvanced, { timeoutMs: UNHEARD_LIMIT_MS }).catch(nullAtTimeout);
    if (advanced === null && !wasHeard) return;
    stalledMs = advanced === null ? stalledMs + UNHEARD_LIMIT_MS : 0;
    status = advanced ?? status;
  }
}

/**
 * Waits until a node of the host can serve. A host whose nodes are all sick or down does not wait, because an operator must repair it.
 * @param self null: all nodes run on this host
 */
export async function awaitServing(cluster: Pick<Cluster, 'waitFor'>, self: string | null): Promise<void> {
  const isReady = (status: ClusterStatus): boolean => {
    const running = status.nodes.filter(
      ({ host, state }) => state === 'up' && (self === null || host === self),
    );
    if (running.length === 0 && futureVoters(status, self).length > 0) return false;
    return !running.some(isWell) || running.some(node => canServe(status, node));
  };
  await cluster.waitFor(isReady, { timeoutMs: LONGEST_TIMER_MS });
}

/**
 * Waits until the leader has given the vote to the new and rebuilt nodes of the host. It does so soon after they have caught up.
 * @param self null: all nodes run on this host
 */
export async function awaitVote(
  cluster: Pick<Cluster, 'status' | 'waitFor'>,
  self: string | null,
): Promise<void> {
  const haveVotes = (status: ClusterStatus): boolean => futureVoters(status, self).length === 0;
  if (haveVotes(await cluster.status())) return;
  await cluster.waitFor(haveVotes, { timeoutMs: VOTE_LIMIT_MS }).catch(nullAtTimeout);
}
