/**
 * Starts a small cluster in memory for the tour or a script, so that the user's own cluster is not affected.
 *
 * @module
 */
import type { ClusterConfig } from '../../src/base/config/cluster-config.ts';
import type { Cluster } from '../../src/index.ts';

/**
 * Settings with timers so slow that users can see them run out, and that a busy machine does not trigger elections. The
 * log is short, so that a snapshot is soon needed.
 */
export const SLOW_ELECTIONS: Partial<ClusterConfig> = {
  snapshotEntries: 600,
  heartbeatMs: 100,
  electionTimeoutMinMs: 1_200,
  electionTimeoutMaxMs: 2_400,
};

/** Number of nodes in the tour, as in the Raft paper. */
export const TOUR_NODES = 5;

export interface GuestOptions {
  readonly nodes: number;
  readonly gateway?: boolean;
  readonly seed?: number;
  readonly config?: Partial<ClusterConfig>;
}

export async function startGuest({ config = SLOW_ELECTIONS, ...options }: GuestOptions): Promise<Cluster> {
  const { startCluster } = await import('../../src/index.ts');
  return startCluster({ ...options, config, breakable: true });
}
