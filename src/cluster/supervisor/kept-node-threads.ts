/**
 * The threads of nodes in a runtime that hosts one cluster after the other.
 *
 * @module
 */
import { KeptThread } from '../common/threads/kept-thread.ts';
import type { StartTask } from '../common/threads/thread-task.ts';

export class KeptNodeThreads {
  readonly #threads: KeptThread[] = [];

  /**
   * Returns the thread of each node of a new cluster. A leader runs other code than a follower, so the first leader of
   * every cluster gets the same thread. A node that is restarted gets its own thread again.
   */
  forCluster(nodes: number, firstLeader: number): (node: number) => StartTask {
    return node => {
      const position = node < nodes ? (node - firstLeader + nodes) % nodes : node;
      this.#threads[position] ??= new KeptThread();
      return this.#threads[position].start;
    };
  }
}
