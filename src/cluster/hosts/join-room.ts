/**
 * Keeps a host without data out of a cluster whose data exceed its limit. The lowest limit holds for all hosts, so it would stop all writes.
 *
 * @module
 */
import type { DataLimitStatus } from '../../contract/status/data-limit.ts';
import type { MemoryPlan } from '../common/threads/memory-plan.ts';
import type { HeldBytes } from '../control/status/node-report.ts';
import { autoLimitBytes } from '../node-worker/node-limit.ts';
import type { ClusterRuntime } from '../runtime/cluster-runtime.ts';
import type { RuntimeSpec } from '../runtime/runtime-protocol.ts';

/** What a member tells a joining host. */
export interface HeldData {
  readonly bytes: HeldBytes;
  /** Absent if no member has a limit. */
  readonly limit?: DataLimitStatus | undefined;
}

const MIB = 2 ** 20;
/** Machines of one type differ a little in their memory. */
const SAME_MEMORY_SHARE = 0.97;

/** Returns undefined without a leader, because other nodes may have old data. A host cannot join then anyway. */
export function heldData({ view, board }: ClusterRuntime): HeldData | undefined {
  const leader = view.leader();
  const report = leader === null ? null : board.lastReport(leader);
  return report?.heldBytes && { bytes: report.heldBytes, limit: report.dataLimit };
}

/** Returns the heap limit that `--max-old-space-size` gives each node. V8 adds the young generation one and a half times. */
function heapBytesByFlag({ youngMb }: MemoryPlan, nodeFlags: string): number {
  const oldMb = Number(/.*--max[-_]old[-_]space[-_]size=(\d+)/.exec(nodeFlags)?.[1]);
  return oldMb > 0 ? (oldMb + 1.5 * youngMb) * MIB : Number.POSITIVE_INFINITY;
}

/** Returns why this host must not join, or null. */
export function joinRefusal(
  { config: { dataLimitMb }, memory }: Pick<RuntimeSpec, 'config' | 'memory'>,
  { bytes, limit }: HeldData,
  nodeFlags = process.env.NODE_OPTIONS ?? '',
): string | null {
  const isAuto = dataLimitMb === 'auto';
  // The heap of this thread says nothing about those of the nodes.
  const ownBytes = isAuto ? autoLimitBytes(memory, heapBytesByFlag(memory, nodeFlags)) : dataLimitMb * MIB;
  const neededBytes = isAuto ? bytes.auto : bytes.fixed;
  if (ownBytes === 0 || neededBytes < ownBytes) return null;
  // An equal host must be able to replace a member, even in a full store. The leader may also measure more memory than that host needs.
  const isComparable = limit !== undefined && (limit.isReached || limit.isAuto === isAuto);
  if (isComparable && ownBytes >= (isAuto ? SAME_MEMORY_SHARE : 1) * limit.bytes) return null;
  return (
    `this host cannot join: the cluster's data need ${Math.ceil(neededBytes / MIB)} MiB, and this host's data limit of ` +
    `${Math.floor(ownBytes / MIB)} MiB would stop all writes. Start it with ${isAuto ? 'more memory' : 'a higher data_limit_mb'}, or delete keys`
  );
}
