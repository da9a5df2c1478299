/**
 * Keeps a host without data out of a cluster whose data exceed its limit. The lowest limit holds for all hosts, so it would stop all writes.
 *
 * @module
 */
import type { DataLimitStatus } from '../../contract/status/data-limit.js';
import type { HeldBytes } from '../control/status/node-report.js';
import { autoLimitBytes } from '../node-worker/node-limit.js';
import type { ClusterRuntime } from '../runtime/cluster-runtime.js';
import type { RuntimeSpec } from '../runtime/runtime-protocol.js';

/** What a member tells a joining host. */
export interface HeldData {
  readonly bytes: HeldBytes;
  /** Absent if no member has a limit. */
  readonly limit?: DataLimitStatus | undefined;
}

const MIB = 2 ** 20;
/** Machines of one type differ a little in their memory. */
const SAME_LIMIT_SHARE = 0.99;

/** Returns undefined without a leader, because other nodes may have old data. A host cannot join then anyway. */
export function heldData({ view, board }: ClusterRuntime): HeldData | undefined {
  const leader = view.leader();
  const report = leader === null ? null : board.lastReport(leader);
  return report?.heldBytes && { bytes: report.heldBytes, limit: report.dataLimit };
}

/** Returns why this host must not join, or null. */
export function joinRefusal(
  { config: { dataLimitMb }, memory }: Pick<RuntimeSpec, 'config' | 'memory'>,
  { bytes, limit }: HeldData,
): string | null {
  const isAuto = dataLimitMb === 'auto';
  // The heap of this thread says nothing about those of the nodes.
  const ownBytes = isAuto ? autoLimitBytes(memory, Number.POSITIVE_INFINITY) : dataLimitMb * MIB;
  const neededBytes = isAuto ? bytes.auto : bytes.fixed;
  if (ownBytes === 0 || neededBytes < ownBytes) return null;
  // A full store must be able to replace a host with an equal one.
  if (limit?.isReached === true && ownBytes >= SAME_LIMIT_SHARE * limit.bytes) return null;
  return (
    `this host cannot join: the cluster's data need ${Math.ceil(neededBytes / MIB)} MiB, and this host's data limit of ` +
    `${Math.floor(ownBytes / MIB)} MiB would stop all writes. Start it with ${isAuto ? 'more memory' : 'a higher data_limit_mb'}, or delete keys`
  );
}
