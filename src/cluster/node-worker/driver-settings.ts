/**
 * Settings of a node's driver, from the config of the cluster.
 *
 * @module
 */

import type { ClusterConfig } from '../../base/config/cluster-config.ts';
import type { DriverLimits, DriverOptions } from '../../store/node/driver-options.ts';
import { nodeIndex, raftIdOf } from '../../store/node/peer-id.ts';
import type { NodeSpec } from '../control/node-protocol.ts';

/**
 * Converts the times of a config into ticks, the time unit of the driver.
 */
interface NodeTiming {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  readonly electionTicksMax: number;
  readonly batchTicks?: number;
  /** Timeout of a request. */
  readonly requestTicks: number;
}

/** Short ticks make it unlikely that two nodes draw the same election timeout. Long ticks cost less CPU time. */
const TICKS_PER_HEARTBEAT = 5;
const MIN_TICK_MS = 5;
const MAX_TICK_MS = 50;

export function nodeTiming(config: ClusterConfig): NodeTiming {
  const wanted = config.heartbeatMs / TICKS_PER_HEARTBEAT;
  const tickMs = Math.min(MAX_TICK_MS, Math.max(MIN_TICK_MS, wanted));
  const heartbeatTicks = Math.max(1, Math.round(config.heartbeatMs / tickMs));
  const electionTicks = Math.max(heartbeatTicks + 1, Math.round(config.electionTimeoutMinMs / tickMs));
  const maxTicks = Math.round(config.electionTimeoutMaxMs / tickMs);
  return {
    tickMs,
    heartbeatTicks,
    electionTicks,
    electionTicksMax: Math.max(electionTicks, maxTicks),
    requestTicks: Math.max(1, Math.ceil(config.rpcTimeoutMs / tickMs)),
  };
}

/** Returns ticks of a millisecond, which only a simulated node can afford. The node still batches its work as often as a real one. */
export const exactTiming = (config: ClusterConfig): NodeTiming => ({
  tickMs: 1,
  heartbeatTicks: config.heartbeatMs,
  electionTicks: config.electionTimeoutMinMs,
  electionTicksMax: config.electionTimeoutMaxMs,
  batchTicks: Math.round(nodeTiming(config).tickMs),
  requestTicks: config.rpcTimeoutMs,
});

/** Returns the config with the times that a real node uses: whole ticks, rounded to milliseconds. */
export function withRealTimes(config: ClusterConfig): ClusterConfig {
  const { tickMs, heartbeatTicks, electionTicks, electionTicksMax, requestTicks } = nodeTiming(config);
  return {
    ...config,
    heartbeatMs: Math.round(heartbeatTicks * tickMs),
    electionTimeoutMinMs: Math.round(electionTicks * tickMs),
    electionTimeoutMaxMs: Math.round(electionTicksMax * tickMs),
    rpcTimeoutMs: Math.floor(requestTicks * tickMs),
  };
}

/** Maximum number of log entries that a node keeps before its snapshot, for followers that are slightly behind. */
const MAX_LOG_TAIL_ENTRIES = 5_000;

/** Interval at which the nodes compare the hashes of their states. */
const AUDIT_MS = 5_000;

/** Returns the limits that are counted in ticks. */
export const tickLimits = (requestTicks: number, tickMs: number): Partial<DriverLimits> => ({
  proposalTimeoutTicks: requestTicks,
  readTimeoutTicks: requestTicks,
  auditTicks: Math.ceil(AUDIT_MS / tickMs),
});

/** @param epoch identity of this start of the node */
export function driverSettings(
  {
    node,
    incarnation,
    config,
    disk,
    hasOtherHosts,
  }: Pick<NodeSpec, 'node' | 'incarnation' | 'config' | 'hasOtherHosts'> & {
    readonly disk: Pick<NodeSpec['disk'], 'kind'>;
  },
  { requestTicks, ...timing }: NodeTiming,
  epoch: number,
): DriverOptions {
  return {
    node: nodeIndex(node),
    raftId: raftIdOf(nodeIndex(node), incarnation),
    epoch,
    leaseReads: config.reads === 'lease',
    mixedConfigs: hasOtherHosts === true || config.servers.length > 1,
    // With redirection, cluster clients read from followers, so followers should learn about commits as early as possible.
    lazyCommitNotice: config.followerWrites !== 'redirect',
    purgesLog: disk.kind === 'real' && config.historyMb === 0,
    ...timing,
    ...config.switches,
    limits: {
      snapshotLogEntries: config.snapshotEntries,
      // On a memory disk, the log uses memory too.
      ...(disk.kind === 'memory' ? { largeStateBytes: Number.POSITIVE_INFINITY } : {}),
      messageBytes: config.messageBytes,
      // The tail saves slightly late followers a snapshot, so it should not cost more than a snapshot: if snapshots are
      // frequent, the tail is short.
      logTailEntries: Math.min(MAX_LOG_TAIL_ENTRIES, Math.floor(config.snapshotEntries / 2)),
      ...tickLimits(requestTicks, timing.tickMs),
    },
  };
}
