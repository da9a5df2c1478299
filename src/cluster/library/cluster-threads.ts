/**
 * Starts one cluster after the other in the same threads, so that only the first clusters run unoptimized code.
 *
 * @module
 */
import { KeptThread } from '../common/threads/kept-thread.ts';
import type { Cluster } from './cluster.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { startClusterIn } from './start-cluster.ts';

export class ClusterThreads {
  /** The runtime keeps the threads of the nodes. */
  readonly #runtime = new KeptThread();

  /**
   * Works like `startCluster`, but the seed chooses the first leader. The previous cluster must have stopped.
   * @throws what `startCluster` throws
   */
  readonly startCluster = async (options: Omit<ClusterOptions, 'host'>): Promise<Cluster> => {
    try {
      return await startClusterIn(this.#runtime.start, { ...options, campaignsAtStart: true });
    } catch (error) {
      // A start that was aborted may still be running in the threads.
      await this.close();
      throw error;
    }
  };

  /** Terminates all threads. */
  close(): Promise<void> {
    return this.#runtime.close();
  }
}
